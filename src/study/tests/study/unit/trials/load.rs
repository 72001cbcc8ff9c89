//! Tests of `trials::load`.

use crate::unit::testing;
use model::Model;
use proptest::prelude::*;
use stormglass_study::StudyError;
use trials::load::*;

fn model_of(source: &str) -> Model {
    testing::model(&format!(
        "services: {{s: {{endpoints: {{e: [{{compute: 1ms}}]}}}}}}\n\
         workloads: {{users: {{target: s.e, {source}}}}}\n"
    ))
}

#[test]
fn rates_by_hand() {
    let own = |source: &str| Load::of(&model_of(source), None).map(|load| load.own());
    assert_eq!(own("arrivals: {poisson: {rate: 120/s}}").unwrap(), 120.0);
    let profile = "arrivals: {deterministic: {rate: [{at: 0s, rate: 5/s}, {at: 9s, rate: 8/s}]}}";
    assert_eq!(own(profile).unwrap(), 8.0);
    assert_eq!(
        own("arrivals: {renewal: {uniform: {low: 10ms, high: 30ms}}}").unwrap(),
        50.0
    );
    // 3 s of 10/s and 1 s of 50/s: 80 requests in 4 s.
    let mmpp = "arrivals: {mmpp: {states: [{rate: 10/s, hold: 3s}, {rate: 50/s, hold: 1s}]}}";
    assert_eq!(own(mmpp).unwrap(), 20.0);
    for none in [
        "closed: {users: 3, think: 1s}",
        "batch: {size: 5}",
        "arrivals: {poisson: {rate: 0/s}}",
    ] {
        let error = own(none).unwrap_err();
        assert!(
            matches!(error, StudyError::NoRate { .. }),
            "{none}: {error}"
        );
        assert!(error.to_string().contains("poisson"), "{error}");
    }
}

#[test]
fn all_grow_unless_one_is_named() {
    let model = testing::model(
        "services: {s: {endpoints: {e: []}}}\n\
         workloads:\n  users: {target: s.e, arrivals: {poisson: {rate: 1/s}}}\n  \
         robots: {target: s.e, arrivals: {poisson: {rate: 2/s}}}\n",
    );
    let all = Load::of(&model, None).unwrap();
    assert_eq!((all.own(), all.name()), (3.0, "robots"));
    let grown = all.at(&model, 12.0).workloads;
    assert_eq!(
        [0, 1].map(|at| grown[at].source.rate()),
        [Some(4.0), Some(8.0)]
    );
    assert_eq!(Load::of(&model, Some("robots")).unwrap().own(), 2.0);
    let error = Load::of(&model, Some("user")).unwrap_err().to_string();
    assert!(error.contains("did you mean `users`"), "{error}");
}

proptest! {
    /// A workload gets the requested rate, whatever its own rate is.
    #[test]
    fn a_load_is_reached(source in prop::sample::select(vec![
        "arrivals: {poisson: {rate: 120/s}}",
        "arrivals: {deterministic: {rate: [{at: 0s, rate: 5/s}, {at: 9s, rate: 8/s, ramp: 2s}]}}",
        "arrivals: {renewal: 20ms}",
        "arrivals: {renewal: {lognormal: {p50: 20ms, p99: 90ms}}}",
        "arrivals: {renewal: {gamma: {mean: 20ms, cv: 0.5}}}",
        "arrivals: {renewal: {weibull: {scale: 20ms, shape: 0.7}}}",
        "arrivals: {renewal: {pareto: {minimum: 2ms, shape: 1.5, maximum: 1s}}}",
        "arrivals: {renewal: {hyperexponential: {mean: 20ms, cv: 3}}}",
        "arrivals: {renewal: {normal: {mean: 20ms, sd: 15ms}}}",
        "arrivals: {renewal: {mixture: [{weight: 1, value: 2ms}, {weight: 2, value: {erlang: {k: 3, mean: 9ms}}}]}}",
        "arrivals: {mmpp: {states: [{rate: 10/s, hold: 3s}, {rate: 50/s, hold: {exponential: {mean: 1s}}}]}}",
    ]), rate in 0.01..1e5f64) {
        let model = model_of(source);
        let load = Load::of(&model, None).unwrap();
        prop_assert_eq!(&load.at(&model, load.own()), &model);
        let other = Load::of(&load.at(&model, rate), None).unwrap();
        // Constant gaps are whole nanoseconds.
        prop_assert!((other.own() / rate - 1.0).abs() < 1e-4, "{} for {rate}", other.own());
    }
}
