//! Tests of `media::chart::slide::points`.

use media::chart::slide::points::*;

#[test]
fn a_gap_splits_a_line() {
    let middle = |at: usize| (at as f64 + 0.5) * 10.0;
    let runs = runs(&[f64::NAN, 1.0, 2.0, f64::NAN, 3.0], middle);
    assert_eq!(runs, [vec![(15.0, 1.0), (25.0, 2.0)], vec![(45.0, 3.0)]]);
}

#[test]
fn a_level_line_has_two_corners() {
    let corners = [(0.0, 1.0), (10.0, 1.0), (10.0, 0.0), (15.0, 0.0)];
    assert_eq!(steps(&[1.0, 1.0, f64::NAN], 5.0), corners);
}

#[test]
fn thinning_keeps_order_and_peaks() {
    let mut run: Vec<(f64, f64)> = (0..10_000)
        .map(|i| (f64::from(i), f64::from(i % 7)))
        .collect();
    run[5_123].1 = 99.0;
    let kept = thin(&run, 500);
    assert!(kept.len() <= 500);
    assert!(kept.contains(&(5_123.0, 99.0)));
    assert!(kept.windows(2).all(|pair| pair[0].0 < pair[1].0));
    assert_eq!(thin(&run[..3], 500), run[..3]);
}
