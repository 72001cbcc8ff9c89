//! Tests of `measure::figures::service`.

use crate::unit::testing;
use record::Resource;
use stormglass_study::{Options, Progress, run};

#[test]
fn the_service_time_is_how_long_a_request_keeps_a_worker_busy() {
    let model = testing::model(
        "
name: work
run: {duration: 1s}
services:
  s: {workers: 1, endpoints: {short: [{compute: 10ms}], long: [{wait: 5ms}, {compute: 40ms}]}}
workloads:
  a: {target: s.short, batch: {size: 3, at: 100ms}}
  b: {target: s.long, batch: {size: 1, at: 500ms}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    // A blocking worker is busy while it waits: (3 × 10 + 45) ÷ 4.
    let time = record.services["s"].mean("service_time_ms").unwrap();
    assert!((time - 18.75).abs() < 1e-9, "{time}");
}

/// Four requests of 10 ms at once, one worker, callers that wait for 25 ms: the third is being served and the
/// fourth waits when they give up.
#[test]
fn requests_whose_callers_give_up_are_counted() {
    let model = testing::model(
        "
name: impatient
run: {duration: 1s}
services: {s: {workers: 1, endpoints: {e: [{compute: 10ms}]}}}
policies: {p: [{timeout: 25ms}]}
workloads: {w: {target: s.e, policy: p, batch: {size: 4, at: 100ms}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    assert_eq!(record.services["s"].count("abandoned"), 2);
}

/// 30 ms of work, of which the quota allows 20 in each 100: it is interrupted for 80 ms.
#[test]
fn a_quota_counts_its_periods_and_the_time_that_it_costs() {
    let model = testing::model(
        "
name: quota
run: {duration: 1s}
services: {s: {cores: 0.2, quota: {period: 100ms}, endpoints: {e: [{compute: 30ms}]}}}
workloads: {w: {target: s.e, batch: {size: 1, at: 100ms}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let service = &record.services["s"];
    let counts = ["periods", "throttled"].map(|key| service.count(&format!("quota.{key}")));
    assert_eq!(counts, [2, 1]);
    let close = |value: f64, expected: f64| assert!((value - expected).abs() < 1e-9, "{value}");
    close(service.mean("quota.throttled_time").unwrap(), 0.08);
    // 30 ms of the 200 that 0.2 cores do in a second.
    close(service.mean("utilization").unwrap(), 0.15);
    let found = record.exhausted.clone();
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!(found[0].resource, Resource::Quota);
    close(found[0].time, 0.08);
    close(found[0].used, 0.15);
}
