//! Tests of `measure::windows`.

use measure::figures::service::ServiceTotals;
use measure::windows::*;

#[test]
fn the_interval_of_a_windows_p99_is_students() {
    let mut sum = WorkloadWindow::default();
    for p99 in [100, 110, 90, 120] {
        let mut one = WorkloadWindow::default();
        one.measure([0, 0, 0, p99, 0]);
        assert_eq!(one.p99_half_width(p99), None, "one has no interval");
        sum.add(&one);
    }
    // Mean 105, standard deviation 12.9099, t(0.975, 3) = 3.18245: 3.18245 × 12.9099 / 2.
    let half = sum.p99_half_width(105).unwrap();
    assert!((half - 20.5426).abs() < 1e-3, "{half}");
    sum.p99_squares = u128::MAX;
    assert_eq!(sum.p99_half_width(105), None, "beyond what can be counted");
}

#[test]
fn the_busiest_hour_of_a_day() {
    // 48 windows of half an hour; from the 20th to the 23rd two workers are busy, else one.
    let busy = |window: u128| if (20..24).contains(&window) { 2 } else { 1 };
    let row = |window| ServiceTotals {
        serving: 1800 * busy(window),
        up: 1800,
        ..ServiceTotals::default()
    };
    let mut rows: Vec<ServiceTotals> = (0..48).map(row).collect();
    assert_eq!(busiest(&rows, 0, |row| (row.serving, row.up)), Some(2.0));
    assert_eq!(
        busiest(&rows, 24, |row| (row.serving, row.up)),
        Some(1.0),
        "all of that was warm-up"
    );
    assert_eq!(busiest(&rows, 48, |row| (row.serving, row.up)), None);
    // Where their number changes, it is the share of each: two of four are as busy as one of two.
    for (window, row) in (0..).zip(&mut rows) {
        row.up = 3600 * busy(window);
    }
    assert_eq!(busiest(&rows, 0, |row| (row.serving, row.up)), Some(0.5));
}
