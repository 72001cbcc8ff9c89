//! Tests of `search::cure::screen`.

use diagnosis::diagnose;
use model::{LatencyQuantile, Set};
use search::cure::screen::*;
use stormglass_study::{Options, Progress};
use trials::incident::RunCost;

/// Requests fail from 60 to 70 s and from 200 to 210 s. Margins of 5 s leave 40 s of the 300.
#[test]
fn quiet_time_is_left_out() {
    let model = crate::unit::testing::model(
        "
run: {duration: 300s, warmup: 20s}
slo: {availability: 99%}
services: {app: {endpoints: {get: []}}}
workloads: {users: {target: app.get, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 200s, for: 10s, errors: {service: app, ratio: 100%}}, {at: 60s, for: 10s, errors: {service: app, ratio: 100%}}]",
    );
    let diagnosis =
        diagnose(&stormglass_study::run(&model, &Options::default(), &Progress::new()).unwrap());
    let Cut {
        conditions, kept, ..
    } = cut(&model, &diagnosis, 20.0, RunCost(1_000_000)).unwrap();
    let sets = conditions.sets();
    let expected = [
        "faults.1.at=5s",
        "faults.0.at=25s",
        "run.duration=40s",
        "run.warmup=5s",
    ];
    assert_eq!(Vec::from_iter(sets.iter().map(Set::to_string)), expected);
    assert_eq!(kept, Some(35.0 / 280.0));
}

#[test]
fn quantiles_allow_as_many_slow_requests_as_in_the_whole_run() {
    use LatencyQuantile::{P50, P90, P95, P99};
    let limit = clock::Duration::from_secs(1);
    let limits = vec![(P50, limit), (P99, limit)];
    assert_eq!(concentrated(&limits, 0.1, true), [(P90, limit)]);
    assert_eq!(concentrated(&limits, 0.13, true), [(P95, limit)]);
    assert_eq!(concentrated(&limits, 0.13, false), [(P90, limit)]);
    assert_eq!(concentrated(&limits, 1.0, true), limits);
}
