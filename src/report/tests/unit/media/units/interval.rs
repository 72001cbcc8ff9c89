//! Tests of `media::units::interval`.

use Unit::{Milliseconds, Ratio};
use media::units::interval::*;
use study::Unit;
use study::record::Estimate;

#[test]
fn an_interval_shows_both_ends_where_plus_minus_would_mislead() {
    for (values, unit, reference, expected) in [
        (
            [0.9987, 0.998_577, 0.998_823],
            Ratio,
            Some(0.999),
            "99.87 ± 0.01 %",
        ),
        (
            [0.970_04, 0.969_21, 0.970_87],
            Ratio,
            None,
            "97.00 ± 0.08 %",
        ),
        ([320.0, 302.0, 341.0], Milliseconds, None, "320 ± 21 ms"),
        (
            [493.0, 369.0, 1173.0],
            Milliseconds,
            None,
            "493 ms (369 to 1,170)",
        ),
        (
            [4630.0, 3700.0, 9600.0],
            Milliseconds,
            None,
            "4.63 s (3.7 to 9.6)",
        ),
        // These are nearly even, but `±` would pass the target, a timeout, 0 % and 100 %.
        (
            [320.0, 302.0, 341.0],
            Milliseconds,
            Some(300.0),
            "320 ms (302 to 341)",
        ),
        (
            [480.0, 458.0, 500.0],
            Milliseconds,
            None,
            "480 ms (458 to 500)",
        ),
        ([0.02, 0.0, 0.042], Ratio, None, "2 % (0 to 4.2)"),
        ([0.98, 0.958, 1.0], Ratio, None, "98 % (95.8 to 100)"),
        ([10.0, 10.0, 10.0], Milliseconds, None, "10 ms"),
    ] {
        let [mean, low, high] = values.map(Some);
        let estimate = Estimate { mean, low, high };
        assert_eq!(figure_within(estimate, unit, reference), expected);
        let ends = interval(estimate, unit, reference).filter(|text| text.starts_with('('));
        assert_eq!(
            ends.as_deref(),
            expected.find('(').map(|at| &expected[at..])
        );
    }
}
