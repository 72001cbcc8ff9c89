use crate::unit::testing;
use ::search::fit::*;
use ::search::validation::{CheckedFigure, KnownAnswer};
use model::Set;
use stormglass_study::to_json;
use trials::progress::Progress;

fn target(metric: &str, expected: f64) -> Target {
    Target {
        known: KnownAnswer {
            group: "fitted".into(),
            what: metric.into(),
            metric: metric.into(),
            expected,
            spread: 0.0,
            tolerance: 0.1,
            source: "theory".into(),
        },
        during: None,
    }
}

/// A server of exponential work, at which 50 requests arrive a second.
fn search(unknown: &[&str], fitted: Vec<Target>, held_back: Vec<Target>) -> Fit {
    let plan = FitPlan {
        unknowns: unknown.iter().map(|text| text.parse().unwrap()).collect(),
        fitted,
        held_back,
        replications: 4,
    };
    let model = |sets: &[Set]| {
        let text = "run: {duration: 100s, warmup: 5s}\n\
             services: {s: {workers: 1, endpoints: {e: [{compute: {exponential: {mean: 10ms}}}]}}}\n\
             workloads: {w: {target: s.e, arrivals: {poisson: {rate: 50/s}}}}\n";
        let loaded = model::read(text, "test.yaml", &(), sets);
        loaded.ok().map(|loaded| loaded.model)
    };
    fit(&plan, [&[], &[]], &model, &Progress::new()).unwrap()
}

/// In an M/M/1 queue the time is exponential with the rate 1/10 ms - 50/s: its mean is 20 ms.
#[test]
fn the_service_time_is_fitted_from_the_latency() {
    let quantile = |share: f64| -20.0 * (1.0 - share).ln();
    let path = "services.s.endpoints.e.0.compute.exponential.mean";
    let it = search(
        &[&format!("{path}=1ms..100ms")],
        vec![
            target("w.latency.p50", quantile(0.5)),
            target("w.latency.p95", quantile(0.95)),
        ],
        vec![target("w.latency.p90", quantile(0.9))],
    );
    let number = |text: &Option<String>| {
        let text = text.as_ref().expect("the data limit it");
        model::parse_duration(text).unwrap().as_millis_f64()
    };
    let found = &it.found[0];
    assert_eq!(found.path, path);
    let (low, high) = (number(&found.low), number(&found.high));
    assert!(low < 10.0 && 10.0 < high, "{found:?}");
    assert!(high / low < 1.2, "{found:?}");
    assert_eq!(it.comparisons.len(), 3);
    assert!(it.comparisons.iter().all(CheckedFigure::agrees), "{it:?}");
    let json: serde_json::Value = serde_json::from_str(&to_json(&it)).unwrap();
    assert_eq!(json["comparisons"][2]["metric"], "w.latency.p90");
    testing::matches_its_schema(&it);
}

/// With four workers, nearly no request waits; with more of them, none does.
#[test]
fn an_undetermined_value_has_an_open_interval() {
    let it = search(
        &["services.s.workers=1..64"],
        vec![target("w.latency.p50", 10.0 * std::f64::consts::LN_2)],
        vec![],
    );
    let found = &it.found[0];
    assert_eq!(found.high, None, "{found:?}");
    // Of one worker the median would be 13.9 ms.
    assert!(
        ["2", "3"].contains(&found.low.as_deref().unwrap()),
        "{found:?}"
    );
}

#[test]
fn a_figure_that_does_not_exist_is_named() {
    let plan = FitPlan {
        unknowns: vec!["run.duration=1s..2s".parse().unwrap()],
        fitted: vec![target("w.latency.p12", 1.0)],
        held_back: vec![],
        replications: 2,
    };
    let model = |_: &[Set]| {
        Some(testing::model(
            "run: {duration: 1s}\n\
             services: {s: {endpoints: {e: [{compute: 1ms}]}}}\n\
             workloads: {w: {target: s.e, arrivals: {poisson: {rate: 50/s}}}}\n",
        ))
    };
    let error = fit(&plan, [&[], &[]], &model, &Progress::new()).unwrap_err();
    assert!(error.to_string().contains("w.latency.p12"), "{error}");
}
