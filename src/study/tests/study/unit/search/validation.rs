//! Tests of `search::validation`.

use measure::metrics::Unit;
use search::validation::*;

fn comparison(expected: f64, spread: f64, simulated: Option<f64>) -> CheckedFigure {
    CheckedFigure {
        known: KnownAnswer {
            group: "server".into(),
            what: "a figure".into(),
            metric: "users.latency.mean".into(),
            expected,
            spread,
            tolerance: 0.1,
            source: "a test".into(),
        },
        simulated,
        half: None,
        unit: Unit::Milliseconds,
    }
}

#[test]
fn a_figure_agrees_within_the_tolerance_or_the_spread() {
    let agrees = [
        (100.0, 0.0, 109.0),
        (100.0, 30.0, 125.0),
        (100.0, 0.0, 111.0),
        (100.0, 5.0, 80.0),
    ]
    .map(|(expected, spread, simulated)| comparison(expected, spread, Some(simulated)).agrees());
    assert_eq!(agrees, [true, true, false, false]);
    assert!(!comparison(100.0, 0.0, None).agrees());
}

#[test]
fn the_median_error_has_no_sign() {
    let all = [90.0, 102.0, 104.0, 100.0].map(|simulated| comparison(100.0, 0.0, Some(simulated)));
    let median = median_error(&all).expect("there are errors");
    assert!((median - 0.03).abs() < 1e-9, "{median}");
    assert_eq!(median_error(&[]), None);
}
