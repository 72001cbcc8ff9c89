//! Tests of `measure::figures::group`.

use crate::unit::testing::value_of;
use clock::{Duration, Instant};
use cluster::GroupFact;
use measure::figures::group::*;
use measure::observed::Observed;

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(ms)
}

#[test]
fn times_without_a_leader_are_those_between_the_facts() {
    let leads = |ms| GroupFact::Leads {
        leaderless: Duration::from_millis(ms),
    };
    let mut recorder = GroupRecorder {
        since: Some(Instant::ZERO),
        ..GroupRecorder::default()
    };
    // The first is over before the warm-up is.
    recorder.count(at(200), leads(200), false);
    recorder.count(at(1000), GroupFact::Leaderless, true);
    recorder.count(at(1300), GroupFact::Candidate, true);
    recorder.count(at(1400), leads(400), true);
    // Another instance leads, without a time in between.
    recorder.count(at(2000), leads(0), true);
    recorder.count(at(3000), GroupFact::Leaderless, true);
    let (group, times) = recorder.finish(at(3100), true);
    let spans = [(0, 200), (1000, 1400), (3000, 3100)];
    let spans = spans.map(|(from, to)| (at(from), at(to)));
    assert_eq!(group.leaderless_spans, spans);
    assert_eq!(times.leaderless.count(), 2);
    let observed = Observed {
        groups: vec![group],
        ..Observed::default()
    };
    let value = |key| value_of(&kind(), &observed, key);
    assert_eq!(value("elections"), Some(2.0));
    assert_eq!(value("leaderless_ms.count"), Some(2.0));
    assert_eq!(value("leaderless_ms.total"), Some(500.0));
    assert_eq!(value("leaderless_ms.mean"), Some(250.0));
    assert_eq!(value("leaderless_ms.max"), Some(400.0));
    assert_eq!(value("staleness_ms.max"), None);
}
