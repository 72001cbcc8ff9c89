//! Tests of `search::compare::precision`.

use measure::metrics::Unit;
use search::compare::precision::*;

#[test]
fn widths_are_read_with_their_units() {
    let read = |text: &str| text.parse::<Width>();
    assert_eq!(read("0.1%"), Ok(Width::Percent(0.1)));
    assert_eq!(read("5ms"), Ok(Width::Milliseconds(5.0)));
    assert_eq!(read("0.5s"), Ok(Width::Milliseconds(500.0)));
    assert_eq!(read(".5 ms"), Ok(Width::Milliseconds(0.5)));
    assert_eq!(read("120/min"), Ok(Width::PerSecond(2.0)));
    assert_eq!(read("2/s"), Ok(Width::PerSecond(2.0)));
    assert_eq!(read("0.01"), Ok(Width::Plain(0.01)));
    for wrong in [
        "", "0", "0%", "-1", "5 apples", "%", "1%%", "1s%", "2x", "NaN",
    ] {
        assert!(read(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn percentages_are_points_of_shares_and_shares_of_anything_else() {
    let precision: Precision = "w.x=2%".parse().unwrap();
    assert_eq!(precision.target(Unit::Ratio, 0.5), 0.02);
    assert_eq!(precision.target(Unit::Milliseconds, 50.0), 1.0);
    assert_eq!(precision.metric, "w.x");
    assert!("w.x".parse::<Precision>().is_err());
}
