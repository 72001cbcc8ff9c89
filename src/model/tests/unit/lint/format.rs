//! Tests of `lint::format`.

use stormglass_model::lint::format::*;

#[test]
fn three_digits() {
    assert_eq!(figure(1.333_333), "1.33");
    assert_eq!(figure(0.05), "0.05");
    assert_eq!(figure(123_456.0), "123000");
    assert_eq!(at_least(1.000_1), "1.01");
    assert_eq!(at_least(1.25), "1.25");
    assert_eq!(rate(0.001_234_56), "0.00123/s");
    assert_eq!(format_ns(24_510_000.0), "24.6ms");
    assert_eq!(format_ns(24_500_000.0), "24.5ms");
    assert_eq!(format_ns(3.0), "3ns");
    assert_eq!(format_ns(0.0), "0s");
    assert_eq!(format_ns(1e9 + 1.0), "1.01s");
    assert_eq!(format_ns(90.0 * 1e9), "90s");
    assert_eq!(format_ns(f64::INFINITY), "an unlimited time");
}
