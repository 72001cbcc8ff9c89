//! Tests of `measure::schedule`.

use clock::Duration;
use measure::schedule::*;
use proptest::prelude::*;

#[test]
fn windows_have_lengths_that_people_read() {
    let length = |s| window_length(Duration::from_secs_f64(s), MAX_WINDOWS).as_secs_f64();
    assert_eq!(length(600.0), 5.0);
    assert_eq!(length(60.0), 0.5);
    assert_eq!(length(1251.0), 10.0);
    assert_eq!(length(86_400.0), 500.0);
    assert_eq!(length(0.001), 5e-6);
    // 10,000 services: a tenth of the windows.
    let most = MAX_WINDOWS * MANY_SERVICES / 10_000;
    assert_eq!(
        window_length(Duration::from_secs(30), most),
        Duration::from_secs(2)
    );
}

proptest! {
    #[test]
    fn there_are_enough_windows_and_not_too_many(ns in 96..u64::MAX / 2) {
        let schedule = crate::unit::testing::schedule(Duration::from_nanos(ns), Duration::ZERO);
        prop_assert!((96..=240).contains(&schedule.windows()), "{} windows", schedule.windows());
    }
}
