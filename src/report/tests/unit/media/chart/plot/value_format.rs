//! Tests of `media::chart::plot::value_format`.

use media::chart::plot::value_format::*;
use media::units::NOTHING;
use study::record::Estimate;

#[test]
fn a_value_has_its_unit_and_an_interval_its_own() {
    assert_eq!(ValueFormat::Share.text(0.999), "99.9 %");
    assert_eq!(ValueFormat::Share.text(0.25), "25 %");
    assert_eq!(ValueFormat::Quantile.text(1000.0), "p99.9");
    assert_eq!(ValueFormat::Quantile.text(2.0), "p50");
    assert_eq!(ValueFormat::Clock.text(125.0), "2:05");
    assert_eq!(ValueFormat::Rate.text(f64::NAN), NOTHING);
    assert_eq!(ValueFormat::Share.beside(0.9987, Some(0.999)), "99.87 %");
    assert_eq!(
        ValueFormat::Milliseconds.beside(500.4, Some(500.0)),
        "500.4 ms"
    );
    assert_eq!(ValueFormat::Milliseconds.beside(500.4, None), "500 ms");
    let estimate = |low, high| Estimate {
        mean: Some(0.5),
        low,
        high,
    };
    let even = estimate(Some(0.25), Some(0.75));
    assert_eq!(ValueFormat::Share.interval(even, None).unwrap(), "± 25 pts");
    assert_eq!(
        ValueFormat::Seconds.interval(even, None).unwrap(),
        "± 250 ms"
    );
    assert_eq!(estimate(None, None).half_width(), None);
}
