//! Tests of `broker::deduplicator`.

use clock::{Duration, Instant};
use stormglass_protocol::broker::Message;
use stormglass_protocol::broker::deduplicator::*;

#[test]
fn it_remembers_for_as_long_as_it_is_told() {
    let at = |s| Instant::ZERO + Duration::from_secs(s);
    let mut seen = Deduplicator::new(Duration::from_secs(10));
    seen.consumed(at(0), Message(1));
    seen.consumed(at(5), Message(2));
    seen.consumed(at(5), Message(1));
    assert!(seen.knows(at(14), Message(1)));
    assert!(!seen.knows(at(15), Message(1)));
    assert!(!seen.knows(at(15), Message(2)));
    assert!(seen.order.is_empty() && seen.last.is_empty());
    let mut nothing = Deduplicator::new(Duration::ZERO);
    nothing.consumed(at(1), Message(1));
    assert!(!nothing.knows(at(1), Message(1)));
}
