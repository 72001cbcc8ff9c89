//! Tests of `measure::recovery`.

use clock::{Duration, Instant};
use measure::recovery::*;
use measure::windows::WorkloadWindow;
use policy::Outcome;

const LENGTH: Duration = Duration::from_secs(1);

/// For each window: issued, answered, failed, median in ms.
fn recovery(health: Health, rows: &[(u64, u64, u64, u64)], from: u64, end: u64) -> Option<u64> {
    let window = |&(issued, answered, failed, median): &(u64, u64, u64, u64)| {
        let mut window = WorkloadWindow {
            issued,
            quantiles: [u128::from(median) * 1_000_000; 5],
            measured: u32::from(answered > 0),
            ..Default::default()
        };
        window.ended[Outcome::Success as usize] = answered;
        window.ended[Outcome::Timeout as usize] = failed;
        window
    };
    let subject = Subject {
        health,
        windows: (LENGTH, rows.iter().map(window).collect()),
        steps: (&[], &[]),
    };
    let at = |s| Instant::ZERO + Duration::from_secs(s);
    let time = subject.recovery((at(from), at(end)))?;
    Some(time.as_nanos() / 1_000_000_000)
}

const NINETY: Health = Health {
    is_closed: false,
    promised: [0.0; 3],
    share: 0.9,
    slowest: None,
};
const GOOD: (u64, u64, u64, u64) = (100, 100, 0, 5);
const BAD: (u64, u64, u64, u64) = (100, 10, 90, 5);

fn rows(bad: std::ops::Range<usize>, all: usize) -> Vec<(u64, u64, u64, u64)> {
    (0..all)
        .map(|i| if bad.contains(&i) { BAD } else { GOOD })
        .collect()
}

#[test]
fn the_last_bad_window_ends_the_recovery() {
    assert_eq!(recovery(NINETY, &rows(5..12, 40), 10, 40), Some(2));
    assert_eq!(recovery(NINETY, &rows(5..10, 40), 10, 40), Some(0));
    assert_eq!(recovery(NINETY, &rows(5..40, 40), 10, 40), None);
    // Healthy at the end, but a run that was stopped early has no end.
    assert_eq!(recovery(NINETY, &rows(5..12, 30), 10, 40), None);
}

#[test]
fn one_bad_window_at_the_end_is_chance() {
    let mut rows = rows(5..12, 110);
    rows[105] = (100, 85, 15, 5);
    assert_eq!(recovery(NINETY, &rows, 10, 110), Some(2));
}

#[test]
fn a_backlog_and_late_answers_are_unhealthy() {
    let full = vec![(100, 80, 0, 5); 40];
    assert_eq!(recovery(NINETY, &full, 10, 40), None);
    let late = vec![(100, 100, 0, 400); 40];
    let soon = Health {
        slowest: Some(Duration::from_millis(300)),
        ..NINETY
    };
    assert_eq!(recovery(NINETY, &late, 10, 40), Some(0));
    assert_eq!(recovery(soon, &late, 10, 40), None);
    let idle = vec![(0, 0, 0, 0); 40];
    assert_eq!(recovery(soon, &idle, 10, 40), Some(0));
}
