//! Tests of `search::capacity::crossing`.

use search::capacity::crossing::*;

fn reading(load: f64, balance: f64, runs: u32) -> Reading {
    Reading {
        least_runs: 0.0,
        load,
        balance,
        variance: 0.01,
        runs,
    }
}

#[test]
fn the_crossing_is_interpolated_between_its_neighbours() {
    let all = [
        reading(120.0, -0.1, 2),
        reading(100.0, 0.3, 2),
        reading(50.0, 0.9, 2),
    ];
    let found = zero_crossing(&all).unwrap();
    assert!((found.load - 115.0).abs() < 1e-9, "{found:?}");

    // 0.1 of balance are 5/s.
    assert!((found.deviation - 5.0).abs() < 1e-9, "{found:?}");
}

#[test]
fn neighbours_in_the_wrong_order_are_pooled() {
    let all = [
        reading(80.0, 0.4, 4),
        reading(100.0, -0.1, 1),
        reading(102.0, 0.3, 3),
        reading(120.0, -0.2, 4),
    ];
    // (-0.1 + 3 × 0.3)/4 = 0.2 at 101.5/s, half way down to -0.2 at 120/s.
    let found = zero_crossing(&all).unwrap();
    assert!((found.load - 110.75).abs() < 1e-9, "{found:?}");
}

#[test]
fn all_may_be_on_one_side() {
    assert_eq!(zero_crossing(&[]), Err(Side::Above));
    let of = |a, b| zero_crossing(&[reading(1.0, a, 1), reading(2.0, b, 1)]);
    assert_eq!(of(0.2, 0.1), Err(Side::Below));
    assert_eq!(of(-1.0, -1.0), Err(Side::Above));
}
