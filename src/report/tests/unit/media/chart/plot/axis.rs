//! Tests of `media::chart::plot::axis`.

use media::chart::plot::ValueFormat;
use media::chart::plot::axis::*;
use proptest::prelude::*;
use study::Unit;

fn texts(axis: &Axis, many: f64) -> Vec<String> {
    axis.ticks(many).into_iter().map(|tick| tick.1).collect()
}

#[test]
fn ticks_of_time_are_of_the_clock_and_those_of_latency_lead_with_one() {
    let time = Axis::linear(ValueFormat::Clock, 0.0, 480.0);
    assert_eq!(texts(&time, 8.0)[..3], ["0:00", "1:00", "2:00"]);
    let short = Axis::linear(ValueFormat::Clock, 0.0, 4.0);
    assert_eq!(texts(&short, 4.0), ["0 s", "1 s", "2 s", "3 s", "4 s"]);
    let age = Axis::linear(ValueFormat::Seconds, 0.0, 480.0);
    assert_eq!(texts(&age, 8.0)[..3], ["0 s", "1 min", "2 min"]);
    let latency = Axis::log(ValueFormat::Milliseconds, 3.0, 4000.0);
    assert_eq!(texts(&latency, 4.0), ["10 ms", "100 ms", "1 s"]);
}

#[test]
fn shares_are_linear_or_logarithmic() {
    let linear = Axis::linear(ValueFormat::Count, 0.0, 10.0);
    assert_eq!(linear.share(2.5), 0.25);
    assert!(linear.meets(-5.0, 0.1) && linear.meets(9.0, 20.0) && linear.meets(3.0, 3.0));
    assert!(!linear.meets(-5.0, 0.0) && !linear.meets(10.0, 12.0) && !linear.meets(11.0, 11.0));
    let log = Axis::log(ValueFormat::Count, 1.0, 100.0);
    assert!((log.share(10.0) - 0.5).abs() < 1e-9);
    assert_eq!(log.share(0.0), 0.0);
}

#[test]
fn neighbouring_ticks_never_read_the_same() {
    let shares = Axis::of_availability([0.999_2, 0.999_9].into_iter());
    // Steps of 0.025.
    assert_eq!(texts(&shares, 5.0)[..2], ["99.900 %", "99.925 %"]);
    let rates = Axis::linear(ValueFormat::Rate, 10_500.0, 10_560.0);
    assert_eq!(
        texts(&rates, 3.0),
        ["10,500/s", "10,520/s", "10,540/s", "10,560/s"]
    );
    for (low, high) in [(0.0, 1e-5), (99.0, 99.01), (0.0, 3e9), (1234.0, 1239.0)] {
        for format in [
            ValueFormat::Count,
            ValueFormat::Rate,
            ValueFormat::Share,
            ValueFormat::Milliseconds,
        ] {
            let mut all = texts(&Axis::linear(format, low, high), 5.0);
            let before = all.len();
            all.dedup();
            assert_eq!(all.len(), before, "{format:?} {low} {high}: {all:?}");
        }
    }
}

#[test]
fn a_narrow_axis_has_more_than_one_tick() {
    let shares = Axis::linear(ValueFormat::Share, 0.5, 0.75);
    assert_eq!(texts(&shares, 2.0), ["50 %", "60 %", "70 %"]);
}

#[test]
fn the_range_holds_all_values() {
    let axis = Axis::from_zero(ValueFormat::Rate, [3.0, 205.0, f64::NAN].into_iter());
    assert_eq!((axis.low, axis.high), (0.0, 250.0));
    let narrow = Axis::of_latencies([40.0, 90.0].into_iter());
    assert!(!narrow.log && narrow.high >= 90.0);
    let wide = Axis::of_latencies([3.0, 1900.0].into_iter());
    assert_eq!((wide.low, wide.high, wide.log), (2.0, 2000.0, true));
    assert_eq!(
        Axis::from_zero(ValueFormat::Count, std::iter::empty()).high,
        1.0
    );
}

#[test]
fn an_axis_begins_at_zero_unless_that_wastes_it() {
    let of = |unit, values: &[f64]| {
        let axis = Axis::of(unit, values.iter().copied());
        (axis.low, axis.high)
    };
    assert_eq!(of(Unit::Count, &[3.0, 10.0]), (0.0, 10.0));
    assert_eq!(of(Unit::Count, &[96.0, 100.0]), (96.0, 100.0));
    assert_eq!(of(Unit::Count, &[]), (0.0, 1.0));
    assert_eq!(of(Unit::Count, &[0.0, 0.0]), (0.0, 1.0));
    let shares = Axis::of(Unit::Ratio, [0.93, 1.0].into_iter());
    assert_eq!(texts(&shares, 5.0).last().unwrap(), "100 %");
    assert!(Axis::of(Unit::Milliseconds, [1.0, 900.0].into_iter()).log);
}

proptest! {
    #[test]
    fn every_value_is_on_its_axis(values in proptest::collection::vec(-1e12f64..1e12, 1..9)) {
        for unit in [Unit::Count, Unit::PerSecond] {
            let axis = Axis::of(unit, values.iter().copied());
            let slack = (axis.high - axis.low) * 1e-3;
            prop_assert!(axis.low < axis.high);
            for value in &values {
                prop_assert!((axis.low - slack..=axis.high + slack).contains(value));
            }
            prop_assert!((1..=14).contains(&axis.ticks(5.0).len()));
            prop_assert!(axis.ticks(2.0).len() >= 2);
        }
    }
}
