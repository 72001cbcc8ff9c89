//! Tests of `trials::progress`.

use clock::Duration;
use measure::recorder::Watcher;
use trials::progress::*;

#[test]
fn the_fraction_is_of_the_expected_time() {
    let progress = Progress::new();
    assert_eq!(progress.fraction(), 0.0);
    progress.expect(Duration::from_secs(8));
    progress.advance(Duration::from_secs(2));
    assert_eq!(progress.fraction(), 0.25);
    // Half of what is left was reserved, so that nothing comes on top until it is used up.
    progress.reserve(Duration::from_secs(8));
    assert_eq!(progress.fraction(), 0.125);
    progress.claim(Duration::from_secs(6));
    assert_eq!(progress.fraction(), 0.125);
    progress.claim(Duration::from_secs(18));
    assert_eq!(progress.fraction(), 0.0625);
    progress.advance(Duration::MAX);
    assert_eq!(progress.fraction(), 1.0);
}

#[test]
fn the_end_is_open_once_a_search_outgrows_its_estimate() {
    let progress = Progress::new();
    progress.reserve(Duration::from_secs(8));
    progress.reserve_ahead(Duration::from_secs(8));
    assert!(!progress.is_open_ended());
    progress.reserve_ahead(Duration::from_secs(9));
    assert!(progress.is_open_ended());
}

#[test]
fn an_unused_estimate_is_dropped() {
    let progress = Progress::new();
    progress.expect(Duration::from_secs(2));
    progress.reserve(Duration::from_secs(18));
    progress.advance(Duration::from_secs(2));
    assert_eq!(progress.fraction(), 0.1);
    progress.reserve_at_most(Duration::from_secs(8));
    assert_eq!(progress.fraction(), 0.2);
    progress.release(Duration::from_secs(100));
    assert_eq!(progress.fraction(), 1.0);
}
