//! Tests of `measure::figures::bulkhead`.

use crate::unit::testing;
use stormglass_study::{Options, Progress, Unit, run};

/// A pool of one connection, for which one call may wait. Three calls come at once and take 10 ms each.
#[test]
fn calls_wait_for_a_slot_or_are_refused() {
    let record = run(
        &testing::model(
            "
name: pool
run: {duration: 1s}
policies: {pool: [{bulkhead: {max_concurrent: 1, queue: 1}}]}
services:
  app: {workers: 9, endpoints: {get: [{call: db.get, policy: pool}]}}
  db: {workers: 9, endpoints: {get: [{compute: 10ms}]}}
workloads: {users: {target: app.get, batch: {size: 3, at: 100ms}}}
",
        ),
        &Options::default(),
        &Progress::new(),
    )
    .unwrap();
    let call = &record.calls["app->db.get"];
    // The first takes the place, the second waits its 10 ms, the third is refused.
    let counts = ["places", "waited", "refused"].map(|key| call.count(&format!("bulkhead.{key}")));
    assert_eq!(counts, [1, 1, 1]);
    assert_eq!(call.mean("bulkhead.wait_ms"), Some(10.0));
    assert_eq!(call.mean("bulkhead.max"), Some(1.0));
    let utilization = call.mean("bulkhead.utilization").unwrap();
    assert!((utilization - 0.02).abs() < 1e-9);
    assert_eq!(record.calls["users->app.get"].get("bulkhead.places"), None);
    let metric = record.metrics["calls.app->db.get.bulkhead.wait"];
    assert_eq!(
        (metric.mean, metric.unit),
        (Some(10.0), Some(Unit::Milliseconds))
    );
}
