//! Tests of `measure::figures::pool`.

use crate::unit::testing;
use record::Resource;
use stormglass_study::{Options, Progress, run};

/// One connection; three requests come at once, hold it for 10 ms each, and wait for at most 15.
#[test]
fn requests_wait_for_a_connection_or_fail() {
    let model = testing::model(
        "
name: pool
run: {duration: 1s}
services:
  app:
    workers: 9
    pools: {db: {size: 1, max_wait: 15ms}}
    endpoints: {get: [{hold: db, steps: [{wait: 10ms}]}]}
workloads: {users: {target: app.get, batch: {size: 3, at: 100ms}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let pool = &record.pools["app.db"];
    let counts = ["size", "waited", "refused"].map(|key| pool.count(key));
    assert_eq!(counts, [1, 2, 1]);
    // One waits for 10 ms, the other gives up after 15.
    assert_eq!(pool.mean("wait_ms"), Some(12.5));
    assert_eq!(pool.mean("max"), Some(1.0));
    let utilization = pool.mean("utilization").unwrap();
    assert!((utilization - 0.02).abs() < 1e-9, "{utilization}");
    assert_eq!(record.metrics["pools.app.db.wait"].mean, Some(12.5));
    assert_eq!(record.workloads["users"].count("succeeded"), 2);
}

/// 150 requests a second need one and a half connections.
#[test]
fn a_pool_that_is_used_up_is_named() {
    let model = testing::model(
        "
name: pool
run: {duration: 10s}
services:
  app:
    workers: 100000
    pools: {db: {size: 1}}
    endpoints: {get: [{hold: db, steps: [{wait: 10ms}]}]}
workloads: {users: {target: app.get, arrivals: {deterministic: {rate: 150/s}}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let found = record.exhausted.clone();
    assert_eq!(found.len(), 1, "{found:?}");
    let pool = found[0].pool.as_deref();
    assert_eq!(
        (found[0].resource, pool),
        (Resource::Connections, Some("db"))
    );
    assert!(found[0].time > 0.95, "{found:?}");
}
