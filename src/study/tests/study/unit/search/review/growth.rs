//! Tests of `search::review::growth`.

use search::review::growth::*;

#[test]
fn growth_compounds() {
    let growth = |text: &str| text.parse::<Growth>();
    let doubling = growth("100 % / year").unwrap();
    assert!((doubling.months_until(4.0).unwrap() - 24.0).abs() < 1e-9);
    assert!((growth("10%/quarter").unwrap().after(6.0) - 1.21).abs() < 1e-9);
    assert_eq!(doubling.months_until(0.5), Some(0.0));
    assert!((growth("-50%/quarter").unwrap().after(6.0) - 0.25).abs() < 1e-9);
    assert_eq!(growth("0%/month").unwrap().months_until(1.1), None);
    for wrong in [
        "5%",
        "5/month",
        "-100%/year",
        "-50%/month",
        "NaN%/year",
        "inf%/year",
        "5%/day",
    ] {
        assert!(growth(wrong).is_err(), "{wrong}");
    }
}
