//! Tests of `measure::exhausted`.

use crate::unit::testing;
use record::Resource;
use stormglass_study::{Options, Progress, run};

fn found(text: &str) -> Vec<(String, Resource, f64, f64)> {
    let record = run(&testing::model(text), &Options::default(), &Progress::new()).unwrap();
    let found = record.exhausted.into_iter();
    found
        .map(|e| (e.service, e.resource, e.time, e.since_s))
        .collect()
}

/// Threads that wait for a slow network: from 20 s to 60 s an answer takes 1 s, so that 200 requests per
/// second need 200 workers. There are 80, and 8 cores, half of which are used.
#[test]
fn workers_that_wait_are_not_idle() {
    let found = found(
        "
name: idle-threads
run: {duration: 100s}
services:
  web:
    instances: 2
    workers: 40
    scheduling: processor_sharing
    cores: 4
    queue: {capacity: 100}
    endpoints: {page: [{compute: 20ms}, {call: back.get}]}
  back: {workers: 1000, endpoints: {get: [{compute: 1ms}]}}
workloads: {u: {target: web.page, arrivals: {deterministic: {rate: 200/s}}}}
faults: [{at: 20s, for: 40s, latency: {from: web, to: back, add: 999ms}}]
",
    );
    let workers = &found[0];
    assert_eq!((&*workers.0, workers.1), ("web", Resource::Workers));
    // 40 of 100 s; they fill within half a second.
    assert!((workers.2 - 0.4).abs() < 0.02, "{found:?}");
    assert!((20.0..21.5).contains(&workers.3), "{found:?}");
    // A hundred more a second than are served, and room for 200: full after some two seconds.
    assert!(
        found[1..].iter().any(|e| e.1 == Resource::Queue),
        "{found:?}"
    );
}

#[test]
fn cores_and_connections_have_their_names() {
    let steady = |service: &str, steps: &str| {
        format!(
            "
name: one
run: {{duration: 10s}}
policies: {{pool: [{{bulkhead: {{max_concurrent: 2, queue: 1000000}}}}]}}
services:
  app: {{{service}, endpoints: {{get: [{steps}]}}}}
  db: {{workers: 99, endpoints: {{get: [{{compute: 10ms}}]}}}}
workloads: {{users: {{target: app.get, arrivals: {{deterministic: {{rate: 300/s}}}}}}}}
"
        )
    };
    let cores = "workers: 99, scheduling: processor_sharing, cores: 2";
    let cores = found(&steady(cores, "{compute: 10ms}"));
    assert_eq!(cores.len(), 1, "{cores:?}");
    assert_eq!((&*cores[0].0, cores[0].1), ("app", Resource::Cores));
    // 200 calls a second have a connection, 300 want one.
    let pool = found(&steady("workers: 100000", "{call: db.get, policy: pool}"));
    assert_eq!(pool.len(), 1, "{pool:?}");
    assert_eq!((&*pool[0].0, pool[0].1), ("app", Resource::Connections));
    assert!(pool[0].2 > 0.95 && pool[0].3 < 0.5, "{pool:?}");
    let enough = found(&steady("workers: 9", "{compute: 10ms}"));
    assert_eq!(enough, []);
}

/// Two of three instances are down: the last one works all the time, and has too little.
#[test]
fn only_instances_that_are_up_have_workers() {
    let found = found(
        "
name: crash
run: {duration: 100s}
services: {s: {instances: 3, discovery: {health_check: {interval: 500ms, timeout: 100ms, unhealthy: 1}}, endpoints: {e: [{compute: 10ms}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 150/s}}}}
faults:
  - {at: 50s, for: 50s, crash: {instance: s-1}}
  - {at: 50s, for: 50s, crash: {instance: s-2}}
",
    );
    assert_eq!(found.len(), 1, "{found:?}");
    assert_eq!((&*found[0].0, found[0].1), ("s", Resource::Workers));
    assert!((50.0..53.0).contains(&found[0].3), "{found:?}");
}

/// A request every 10 ms needs 5 ms, but 25 ms from 20 s to 50 s. Then the only worker, core, slot or
/// connection is always taken, and the queue is full.
#[test]
fn the_time_without_a_resource_is_a_metric() {
    for (app, db, step, metric) in [
        (
            "",
            "workers: 1, queue: {capacity: 40}",
            "{call: db.get}",
            "services.db.exhausted.workers",
        ),
        (
            "",
            "workers: 1, queue: {capacity: 20}",
            "{call: db.get}",
            "services.db.exhausted.queue",
        ),
        (
            "",
            "workers: 20, queue: {capacity: 0}, scheduling: processor_sharing, cores: 1",
            "{call: db.get}",
            "services.db.exhausted.cores",
        ),
        (
            "",
            "workers: 9",
            "{call: db.get, policy: one}",
            "calls.app->db.get.bulkhead.exhausted",
        ),
        (
            "pools: {db: {size: 1, max_wait: 50ms}},",
            "workers: 9",
            "{hold: db, steps: [{call: db.get}]}",
            "pools.app.db.exhausted",
        ),
    ] {
        let model = testing::model(&format!(
            "
run: {{duration: 100s, warmup: 0s, replications: 2}}
policies: {{one: [{{bulkhead: {{max_concurrent: 1, queue: 5}}}}]}}
services:
  app: {{workers: 999, {app} endpoints: {{get: [{step}]}}}}
  db: {{{db}, endpoints: {{get: [{{compute: 5ms}}]}}}}
workloads: {{u: {{target: app.get, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
faults: [{{at: 20s, for: 30s, slow: {{service: db, factor: 5}}}}]
"
        ));
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        // 30 of 100 s, give or take a few windows of 0.5 s.
        let time = record.metrics[metric].mean.unwrap();
        assert!((time - 0.3).abs() < 0.02, "{metric}: {time}");
        assert!(record.exhausted.iter().any(|e| e.time == time), "{metric}");
        assert_eq!(
            record.metrics["services.app.exhausted.workers"].mean,
            Some(0.0)
        );
    }
}
