//! Tests of `measure::combine`.

use measure::metrics::Unit;
use record::Estimate;

fn of(values: &[f64], unit: Unit) -> Estimate {
    Estimate::of(&values.iter().copied().collect(), unit)
}

#[test]
fn estimates_by_hand() {
    // Mean 0.5, s² = 0.01, half-width 4.30265 × 0.1/√3 = 0.248414.
    let found = of(&[0.4, 0.5, 0.6], Unit::Ratio);
    assert!((found.mean.unwrap() - 0.5).abs() < 1e-12);
    assert!((found.low.unwrap() - 0.251586).abs() < 1e-6);
    assert!((found.high.unwrap() - 0.748414).abs() < 1e-6);
    let single = of(&[0.9], Unit::Ratio);
    assert_eq!(
        (single.mean, single.low, single.high),
        (Some(0.9), None, None)
    );
    assert_eq!(of(&[], Unit::Ratio), Estimate::default());
}

#[test]
fn intervals_stay_in_the_range_of_their_unit() {
    // Mean 0.75, half-width 12.7062 × 0.25 > 3.
    let found = of(&[0.5, 1.0], Unit::Ratio);
    assert_eq!((found.low, found.high), (Some(0.0), Some(1.0)));
    let times = of(&[1.0, 9.0], Unit::Milliseconds);
    assert_eq!(times.low, Some(0.0));
    assert!(times.high.unwrap() > 50.0);
}
