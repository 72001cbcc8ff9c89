//! The limits and the bottlenecks that `capacity` finds.

use crate::support::{ask, command, folder, stormglass};
use serde_json::{Value, json};

/// Four slots that each message keeps for 100 ms pass 40 a second.
#[test]
fn the_slots_of_a_consumer_are_named_as_its_limit() {
    let prefetch = "the `prefetch` of `q` is the bottleneck";
    for (consumer, queue, expected) in [
        ("workers: 4, threading: async", "", prefetch),
        ("workers: 2, threading: async", "prefetch: 4", prefetch),
        (
            "workers: 4, threading: async",
            "sharing: exclusive, partitions: 32",
            prefetch,
        ),
        (
            "workers: 4, scheduling: processor_sharing, cores: 2",
            "",
            "`back` runs out of workers",
        ),
        (
            "workers: 16, admission: {concurrency_limit: {fixed: 4}}",
            "redelivery: 200ms",
            "the `concurrency_limit` of `back` is the bottleneck",
        ),
        (
            "workers: 16, admission: {concurrency_limit: {fixed: 4}}",
            "redelivery: 200ms, sharing: exclusive, partitions: 12",
            "the `concurrency_limit` of `back` is the bottleneck",
        ),
    ] {
        let model = format!(
            "run: {{duration: 30s, warmup: 5s}}
slo: {{queues: {{q: {{delay: {{p99: 1s}}}}}}}}
services:
  api: {{workers: 8, endpoints: {{e: [{{compute: 1ms}}, {{publish: q}}]}}}}
  back: {{{consumer}, endpoints: {{do: [{{compute: 1ms}}, {{call: db.get}}]}}}}
  db: {{workers: 100, endpoints: {{get: [{{wait: 99ms}}]}}}}
queues: {{q: {{consumer: back.do, {queue}}}}}
workloads: {{u: {{target: api.e, arrivals: {{poisson: {{rate: 20/s}}}}}}}}"
        );
        let dir = folder(&[("m.yaml", &model)]);
        let (page, _) = stormglass(
            dir.path(),
            "capacity m.yaml --max-replications 4 --replications 4",
            0,
        );
        assert!(page.contains(expected), "{model}\n{page}");
    }
}

/// The core is full at 13.3 req/s. Four workers would carry 15.7 req/s, and two only 7.8.
#[test]
fn workers_that_wait_for_a_core_are_no_bottleneck() {
    for (workers, resource) in [(4, "cores"), (2, "workers")] {
        let model = format!("run: {{duration: 5m, warmup: 5s}}
slo: {{latency: {{p90: 450ms}}}}
services: {{web: {{cores: 1, workers: {workers}, endpoints: {{get: [{{compute: 75ms}}, {{wait: 180ms}}]}}}}}}
workloads: {{users: {{target: web.get, arrivals: {{poisson: {{rate: 5/s}}}}}}}}");
        let dir = folder(&[("m.yaml", &model)]);
        let line = "capacity m.yaml --points 0 --within 10% --max-replications 128 --format json";
        let output = command(dir.path(), line).output().unwrap();
        let found: Value = serde_json::from_slice(&output.stdout).unwrap();
        let case = &found["cases"][0];
        assert_eq!(case["bottleneck"]["resource"], resource);
        assert_eq!(case["bottleneck"]["transaction"], "web.get");
        // A load that is tried right at the capacity stays unclear, which may leave the interval wider than was asked for.
        let [low, high] = ["low", "high"].map(|end| case[end].as_f64().unwrap());
        let code = if high <= 1.1 * low { 0 } else { 4 };
        assert_eq!(output.status.code(), Some(code), "{low} to {high}");
    }
}

/// Each request needs 10 ms of the database, for which all other layers wait; the longest queue is at the gateway.
#[test]
fn a_mix_without_objectives_saturates_at_the_deepest_exhausted_resource() {
    let model = "
run: {duration: 20s}
services:
  gateway: {workers: 24, endpoints: {e: [{call: app.e}]}}
  app: {workers: 12, pools: {db: {size: 6}}, endpoints: {e: [{hold: db, steps: [{call: db.e}]}]}}
  db: {workers: 2, endpoints: {e: [{compute: 10ms}]}}
workloads:
  few: {target: gateway.e, arrivals: {poisson: {rate: 5/s}}}
  many: {target: gateway.e, arrivals: {poisson: {rate: 45/s}}}
";
    let dir = folder(&[("m.yaml", model)]);
    for (set, most, service, resource) in [
        ("db.workers=2", 200.0, "db", "workers"),
        ("db.workers=99", 600.0, "app", "connections"),
        (
            "db={workers: 99, cores: 1, endpoints: {e: [{compute: 10ms}]}}",
            100.0,
            "db",
            "cores",
        ),
    ] {
        let command =
            "capacity m.yaml --replications 4 --max-replications 8 --points 0 --format json --set";
        let mut arguments = Vec::from_iter(command.split(' '));
        let set = format!("services.{set}");
        arguments.push(&set);
        let result: Value = serde_json::from_str(&stormglass(dir.path(), &arguments, 0).0).unwrap();
        let case = &result["cases"][0];
        assert!(
            (case["capacity"].as_f64().unwrap() / most - 1.0).abs() < 0.1,
            "{}",
            case["capacity"]
        );
        let found = &case["bottleneck"];
        assert_eq!(
            (&found["service"], &found["resource"]),
            (&json!(service), &json!(resource))
        );
        assert_eq!(result["mix"][0], json!({"workload": "many", "share": 0.9}));
    }
}

/// In 6,000 runs, 2.2 % of the requests fail at 76/s. Few runs have any failure.
#[test]
fn a_system_that_can_collapse_has_its_capacity_below_that_load() {
    let model = "run: {duration: 60s}
slo: {availability: 99.9%}
policies: {p: [retry: {attempts: 3, backoff: 25ms}, timeout: 250ms]}
services: {a: {workers: 4, endpoints: {e: [compute: {gamma: {mean: 40ms, cv: 0.5}}]}}}
workloads: {u: {target: a.e, policy: p, arrivals: {poisson: {rate: 76/s}}}}";
    let case = &ask(model, "capacity", "--points  0", 0)["cases"][0];
    // 70/s is the lowest load at which 2,000 runs have missed the SLO.
    let [capacity, high] = ["capacity", "high"].map(|key| case[key].as_f64().unwrap());
    assert!((55.0..70.0).contains(&capacity) && high > 70.0, "{case}");
}
