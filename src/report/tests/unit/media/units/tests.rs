//! Tests of `media::units`.

use media::units::*;
use study::Unit;

#[test]
fn durations_take_the_unit_that_leaves_few_digits() {
    assert_eq!(milliseconds(0.0), "0 ms");
    assert_eq!(milliseconds(0.000_85), "850 ns");
    assert_eq!(milliseconds(0.25), "250 µs");
    assert_eq!(milliseconds(4.2), "4.2 ms");
    assert_eq!(milliseconds(212.4), "212 ms");
    assert_eq!(milliseconds(1310.0), "1.31 s");
    assert_eq!(milliseconds(1000.0), "1 s");
    assert_eq!(milliseconds(0.999_9), "1 ms");
    assert_eq!(milliseconds(999.9), "1 s");
    assert_eq!(seconds(90.0), "90 s");
    assert_eq!(seconds(600.0), "10 min");
    assert_eq!(seconds(5400.0), "90 min");
    assert_eq!(seconds(9000.0), "2.5 h");
    assert_eq!(milliseconds(f64::NAN), NOTHING);
}

#[test]
fn availability_never_hides_a_failure() {
    assert_eq!(availability(0.9993), "99.93 %");
    assert_eq!(availability(0.999_992), "99.9992 %");
    assert_eq!(availability(1.0 - 1e-12), "99.999999 %");
    assert_eq!(availability(1.0), "100 %");
    assert_eq!(availability(0.5), "50 %");
    assert_eq!(availability(0.0), "0 %");
    assert_eq!(availability(0.123_456), "12.35 %");
}

#[test]
fn three_digits_and_no_more() {
    assert_eq!(three_digits(9.996), "10");
    assert_eq!(three_digits(12_345.0), "12,300");
    assert_eq!(three_digits(0.052_04), "0.052");
    assert_eq!(three_digits(-1234.0), "-1,230");
    assert_eq!(three_digits(1.5e12), "1,500,000,000,000");
    assert_eq!(three_digits(1.11e-8), "<0.000001");
    assert_eq!(three_digits(99_951.0), "100,000");
    assert_eq!(rate(0.52), "0.52/s");
    assert_eq!(percent(0.631), "63.1 %");
    assert_eq!(percent(0.9991), "99.9 %");
    assert_eq!(percent(0.999_58), "99.96 %");
    assert_eq!(count(1_234_567), "1,234,567");
    assert_eq!(count(12), "12");
}

#[test]
fn targets_are_shown_as_they_were_written() {
    let share = |value| target(value, Unit::Ratio);
    let time = |value| target(value, Unit::Milliseconds);
    assert_eq!(share(0.99875), "99.875 %");
    assert_eq!(share(0.999), "99.9 %");
    assert_eq!(share(0.999_999), "99.9999 %");
    assert_eq!(share(0.0), "0 %");
    assert_eq!(time(299.999), "299.999 ms");
    assert_eq!(time(400.0), "400 ms");
    assert_eq!(time(1234.5), "1.2345 s");
    assert_eq!(time(150_000.0), "2.5 min");
}

#[test]
fn digits_tell_on_which_side_of_an_objective_a_figure_is() {
    let share = |value, objective| figure(value, Unit::Ratio, Some(objective));
    // 0.13 % of the requests fail: 99.87 %, which misses 99.9 %.
    assert_eq!(share(0.9987, 0.999), "99.87 %");
    assert_eq!(share(0.999_58, 0.999), "99.958 %");
    assert_eq!(share(0.998_999, 0.999), "99.8999 %");
    assert_eq!(share(0.999, 0.999), "99.9 %");
    assert_eq!(share(1.0, 0.999), "100 %");
    assert_eq!(share(1.0 - 1e-12, 0.999), "99.999999999 %");
    assert_eq!(share(0.0104, 0.01), "1.04 %");
    assert_eq!(share(0.010_004, 0.01), "1.0004 %");
    assert_eq!(share(0.25, 0.999), "25 %");
    let time = |value, objective| figure(value, Unit::Milliseconds, Some(objective));
    assert_eq!(time(400.2, 400.0), "400.2 ms");
    assert_eq!(time(399.96, 400.0), "399.96 ms");
    assert_eq!(time(1001.0, 1000.0), "1.001 s");
    assert_eq!(time(236.4, 400.0), "236 ms");
    assert_eq!(
        figure(12_345.6, Unit::PerSecond, Some(12_345.0)),
        "12,350/s"
    );
    assert_eq!(figure(1.11e-8, Unit::Count, None), "<0.001");
    assert_eq!(figure(f64::NAN, Unit::Ratio, Some(0.9)), NOTHING);
}

proptest::proptest! {
    /// Every text can be read back, and is on the same side as the figure itself.
    #[test]
    fn rounding_never_crosses_an_objective(value in 0.0..1.0f64, objective in 0.0..1.0f64) {
        let shown = figure(value, Unit::Ratio, Some(objective));
        let read: f64 = shown.trim_end_matches(" %").parse().unwrap();
        let apart = value - objective;
        proptest::prop_assume!(apart.abs() > 1e-9);
        proptest::prop_assert_eq!(read > objective * 100.0, apart > 0.0, "{}", shown);
    }
}
