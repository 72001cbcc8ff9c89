//! Tests of `trials::pace`.

use clock::Duration;
use trials::pace::*;

#[test]
fn the_time_left_follows_the_recent_speed() {
    let mut pace = Pace::default();
    let total = Duration::from_secs(1000);
    assert_eq!(pace.left(total), None);
    // For 10 s, 10 s are simulated in each second, then one.
    for second in 0..=60 {
        let simulated = if second <= 10 {
            10 * second
        } else {
            90 + second
        };
        pace.observe(second as f64, Duration::from_secs(simulated));
        if second < 2 {
            assert_eq!(pace.left(total), None, "no ground yet");
        }
        if second == 10 {
            assert_eq!(pace.left(total), Some(90.0));
        }
    }
    assert_eq!(pace.left(total), Some(850.0));
}

/// Ten years of a busy system: the estimate is never much too short.
#[test]
fn no_progress_gives_no_estimate() {
    let mut pace = Pace::default();
    let total = Duration::from_secs(1000);
    for second in 0..10_000 {
        pace.observe(f64::from(second), Duration::ZERO);
    }
    assert_eq!(pace.left(total), None);
    pace.observe(10_000.0, Duration::from_secs(1));
    let left = pace.left(total).unwrap();
    assert!((left / (999.0 * 5000.0) - 1.0).abs() < 0.01, "{left}");
    // It makes no progress again: the longer that lasts, the later the end.
    pace.observe(20_000.0, Duration::from_secs(1));
    assert!(pace.left(total).unwrap() > 1.9 * left);
}
