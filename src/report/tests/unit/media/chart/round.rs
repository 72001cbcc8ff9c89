//! Tests of `media::chart::round`.

use media::chart::round::*;

#[test]
fn ticks_are_round() {
    assert_eq!(round_step(600.0, 6.0), 100.0);
    assert_eq!(round_step(10.0, 5.0), 2.0);
    assert_eq!(round_step(0.7, 5.0), 0.2);
    assert_eq!(multiples(0.0, 1.0, 0.25), [0.0, 0.25, 0.5, 0.75, 1.0]);
    assert_eq!(decimals(0.25), 2);
    assert_eq!(decimals(20.0), 0);
    assert_eq!(
        log_ticks(1.0, 100.0),
        [1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0]
    );
    assert_eq!(log_ticks(1.0, 1e5).len(), 6);
    assert_eq!(round_log_range(3.0, 1900.0), (2.0, 2000.0));
    assert_eq!(round_log_range(5.0, 5.0), (2.5, 10.0));
}

#[test]
fn the_floor_is_below_the_lowest() {
    assert_eq!(availability_floor(1.0), 0.99);
    assert_eq!(availability_floor(0.9995), 0.999);
    assert_eq!(availability_floor(0.999), 0.998);
    assert_eq!(availability_floor(0.93), 0.9);
    assert_eq!(availability_floor(0.0), 0.0);
}
