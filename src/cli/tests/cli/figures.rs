//! Figures of a run where two features meet, each against a value that follows from the model.

use crate::support::{ask, assert_near, folder, stormglass, table};
use serde_json::Value;

const TEN_A_SECOND: &str = "arrivals: {deterministic: {rate: 10/s}}";

/// Runs a service `s` with these keys for 100 s. A request computes for 100 ms.
fn service(keys: &str, load: &str, rest: &str) -> Value {
    let model = format!(
        "run: {{duration: 100s}}
services:
  s: {{{keys}, endpoints: {{e: [compute: 100ms]}}}}
workloads: {{w: {{target: s.e, {load}}}}}
{rest}"
    );
    ask(&model, "run", "", 0)
}

fn push(at: &str, key: &str, value: u32) -> String {
    format!("config: {{pushes: [{{at: {at}, set: {{services.s.{key}: {value}}}}}]}}\n")
}

#[test]
fn the_idle_set_of_a_blue_green_service_is_no_capacity() {
    let deployment = "deployments: [{service: s, at: 1s, strategy: blue_green}]";
    let run = service("workers: 2", TEN_A_SECOND, deployment);
    assert_near(&run["services"]["s"]["utilization_peak"]["mean"], 0.5, 0.03);
}

/// One of two workers is busy while the instance is up.
#[test]
fn the_time_in_which_an_instance_is_down_is_no_part_of_its_utilization() {
    let keys = "workers: 100, worker_growth: {min: 2, interval: 1000s}";
    let run = service(
        keys,
        TEN_A_SECOND,
        "faults: [{at: 80s, crash: {service: s}}]",
    );
    assert_near(&run["services"]["s"]["utilization"]["mean"], 0.5, 0.01);
}

#[test]
fn pushed_workers_use_more_of_the_cores() {
    let run = service(
        "workers: 2, cores: 8",
        TEN_A_SECOND,
        &push("1s", "workers", 20),
    );
    assert_near(&run["services"]["s"]["utilization"]["mean"], 0.125, 0.01);
}

#[test]
fn a_queue_is_full_at_the_capacity_that_it_has_then() {
    let full = |before: u32, after: u32| {
        let keys = format!("workers: 1, queue: {{capacity: {before}}}");
        let load = "arrivals: {deterministic: {rate: 100/s}}";
        let run = service(&keys, load, &push("1ms", "queue.capacity", after));
        run["metrics"]["services.s.exhausted.queue"]["mean"].clone()
    };
    assert_near(&full(100_000, 50), 0.99, 0.015);
    assert_eq!(full(5, 100_000), 0.0);
}

/// A caller probes two instances every ten seconds, and each answers.
#[test]
fn callers_know_and_probe_only_instances_that_exist() {
    let keys = "instances: 2, autoscale: {max: 50, metrics: []}, discovery: {health_check: {interval: 10s}}";
    let run = service(keys, TEN_A_SECOND, "");
    assert_near(&run["discovery"]["s"]["known"]["mean"], 2.0, 1e-9);
    assert_near(&run["discovery"]["s"]["messages"], 40.0, 0.06);
}

/// The only worker takes 100 ms for each of 600 messages.
#[test]
fn a_queue_drains_by_the_consumers_that_run() {
    let model = "\
run: {duration: 100s}
services:
  s: {workers: 1, autoscale: {max: 500, metrics: []}, endpoints: {e: [compute: 100ms]}}
  p: {endpoints: {e: [publish: q]}}
queues: {q: {consumer: s.e}}
workloads: {w: {target: p.e, batch: {size: 600, at: 1s}}}
";
    let run = ask(model, "run", "", 0);
    assert_near(
        &run["queues"]["q"]["drain"]["time_ms"]["mean"],
        59_900.0,
        0.01,
    );
}

#[test]
fn the_pool_of_a_crashed_instance_is_not_free() {
    let model = "\
run: {duration: 100s}
services:
  s: {instances: 2, workers: 999, pools: {db: {size: 1, max_wait: 1s}}, endpoints: {e: [{hold: db, steps: [wait: 100ms]}]}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 50/s}}}}
faults: [{at: 1s, crash: {instance: s-1}}]
";
    let run = ask(model, "run", "", 0);
    assert_near(&run["metrics"]["pools.s.db.exhausted"]["mean"], 1.0, 0.02);
}

/// When the warm-up ends, four requests wait for another 0.5 to 3.5 s. The fifth, the only one after it, waits for 4 s.
#[test]
fn a_wait_that_began_in_the_warm_up_counts_with_its_rest() {
    let model = "\
run: {duration: 20s, warmup: 10s}
services:
  s: {workers: 9, pools: {db: {size: 1}}, endpoints: {e: [{hold: db, steps: [wait: 1s]}]}}
workloads: {a: {target: s.e, batch: {size: 5, at: 9500ms}}, b: {target: s.e, batch: {size: 1, at: 10500ms}}}
";
    let run = ask(model, "run", "", 0);
    assert_near(
        &run["pools"]["s.db"]["wait_ms"]["mean"],
        12_000.0 / 5.0,
        0.01,
    );
}

/// One of ten messages finds room.
#[test]
fn a_refused_message_is_lost_if_its_producer_does_not_wait() {
    let model = "\
run: {duration: 10s}
services: {s: {workers: 99, endpoints: {put: [publish: q], job: [wait: 1s]}}}
queues: {q: {consumer: s.job, capacity: 1, producer: {wait: false}}}
workloads: {w: {target: s.put, batch: {size: 10, at: 1s}}}
";
    assert_near(
        &ask(model, "run", "", 0)["metrics"]["queues.q.lost"]["mean"],
        0.9,
        1e-9,
    );
}

#[test]
fn a_standby_does_not_hide_that_its_primary_is_full() {
    let keys = "instances: 2, workers: 1, replication: {protocol: standby}";
    let run = service(keys, "arrivals: {deterministic: {rate: 20/s}}", "");
    assert_near(
        &run["metrics"]["services.s.exhausted.workers"]["mean"],
        1.0,
        0.01,
    );
    assert_eq!(run["discovery"]["s"]["kind"], "static");
}

/// Three requests at once, and one connection.
#[test]
fn no_request_waits_at_a_pool_that_refuses_at_once() {
    let model = "\
run: {duration: 1s}
services: {s: {workers: 3, pools: {db: {size: 1, max_wait: 0s}}, endpoints: {e: [{hold: db, steps: [wait: 10ms]}]}}}
workloads: {w: {target: s.e, batch: {size: 3, at: 100ms}}}
";
    let pool = &ask(model, "run", "", 0)["pools"]["s.db"];
    assert_eq!([&pool["waited"], &pool["refused"]], [0, 2]);
}

#[test]
fn an_instance_that_fits_nowhere_has_no_node() {
    let model = "\
zones: {a: {nodes: 1, cores: 2}}
services: {s: {instances: 2, requests: {cpu: 2}, endpoints: {e: []}}}
workloads: {w: {target: s.e, batch: {size: 1}}}
";
    let found = ask(model, "check", "--places", 0);
    let places = &found["files"][0]["places"];
    assert_eq!(places[0]["node"], "a-1");
    assert_eq!(places[1]["node"], Value::Null);
}

#[test]
fn a_higher_percentile_is_not_rounded_below_a_lower_one() {
    let model = "\
run: {duration: 20s}
slo: {latency: {p99: 5s}}
services: {s: {workers: 99, endpoints: {e: [wait: 5004ms]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 5/s}}}}
";
    let dir = folder(&[("m.yaml", model)]);
    let (page, _) = stormglass(dir.path(), "run m.yaml --verbose", 0);
    let is_row = |line: &str| line.matches("5.004 s").count() == 4;
    assert!(page.lines().any(is_row), "{page}");
}

/// The broker is down for 4 of 10 s.
#[test]
fn a_message_to_a_broker_that_is_down_is_lost_if_its_producer_does_not_wait() {
    for mode in ["blackhole", "refuse"] {
        let model = format!(
            "\
run: {{duration: 10s}}
services: {{s: {{endpoints: {{put: [publish: q], job: []}}}}, b: {{endpoints: {{e: []}}}}}}
queues: {{q: {{broker: b, consumer: s.job, producer: {{wait: false}}}}}}
workloads: {{w: {{target: s.put, {TEN_A_SECOND}}}}}
faults: [{{at: 2050ms, for: 4s, crash: {{service: b, mode: {mode}}}}}]
"
        );
        let run = ask(&model, "run", "", 0);
        assert_near(&run["metrics"]["queues.q.lost"]["mean"], 0.4, 0.02);
    }
}

/// Ten new instances start one after another, so that one is always starting for ten times as long as each takes.
#[test]
fn unhealthy_for_is_the_time_of_one_instance() {
    for (startup, alarms) in [("3s", 0), ("12s", 1)] {
        let deployment = "deployments: [{service: s, at: 1s, change: {slow: 1}, strategy: {rolling: {max_surge: 1, max_unavailable: 0}}, \
                          rollback: {mode: automatic, detect: {unhealthy_for: 10s}}}]";
        let keys = format!("instances: 10, startup: {startup}");
        let run = service(&keys, TEN_A_SECOND, deployment);
        assert_eq!(run["deployments"][0]["detected"], alarms, "{startup}");
    }
}

/// Checks every 10 s would need more than that to notice.
#[test]
fn a_health_check_does_not_detect_an_instance_that_was_already_evicted() {
    for (reschedule_after, detected) in [("0s", 0), ("1h", 1)] {
        let keys = "requests: {cpu: 1}, discovery: {health_check: {interval: 10s}}";
        let rest = format!(
            "zones: {{a: {{nodes: 1, cores: 2, reschedule_after: {reschedule_after}}}}}\n\
             faults: [{{at: 20s, crash: {{node: a-1}}}}]"
        );
        let run = service(keys, TEN_A_SECOND, &rest);
        let count = &run["discovery"]["s"]["down_detected_ms"]["count"];
        assert_eq!(*count, detected, "{}", run["discovery"]);
    }
}

#[test]
fn sessions_that_hold_a_connection_are_no_backlog_and_do_not_fail() {
    let model = format!(
        "\
run: {{duration: 30s}}
services: {{s: {{threading: async, pools: {{p: {{size: 999}}}}, endpoints: {{e: [{{hold: p, steps: [wait: 5m]}}]}}}}}}
workloads: {{w: {{target: s.e, {TEN_A_SECOND}}}}}
"
    );
    let (page, _) = stormglass(folder(&[("m.yaml", &model)]).path(), "run m.yaml", 0);
    assert!(page.contains("treated as sessions"), "{page}");
    for wrong in ["backlog of", "count as failed"] {
        assert!(!page.contains(wrong), "{page}");
    }
}

#[test]
fn too_few_messages_for_a_verdict_are_called_messages() {
    let model = format!(
        "\
run: {{duration: 5s}}
slo: {{queues: {{q: {{lost: 0.01%}}}}}}
services: {{s: {{endpoints: {{put: [publish: q], job: []}}}}}}
queues: {{q: {{consumer: s.job}}}}
workloads: {{w: {{target: s.put, {TEN_A_SECOND}}}}}
"
    );
    let (page, _) = stormglass(folder(&[("m.yaml", &model)]).path(), "run m.yaml", 0);
    assert!(page.contains("messages was lost"), "{page}");
}

/// A run has 5 requests in a window, and so mostly none of the slow 5 %. All runs together have enough for a p99.
#[test]
fn the_percentile_of_a_window_is_that_of_all_runs() {
    let model = "\
run: {duration: 60s, warmup: 0s, replications: 200}
services: {s: {workers: 99, endpoints: {e: [wait: {mixture: [{weight: 95, value: 1ms}, {weight: 5, value: 100ms}]}]}}}
workloads: {w: {target: s.e, arrivals: {poisson: {rate: 20/s}}}}";
    let dir = folder(&[("m.yaml", model)]);
    stormglass(dir.path(), "run m.yaml --out out", 0);
    let rows = table(&dir, "out/timeseries.csv");
    let last = rows.iter().rfind(|row| row["scope"] == "workload").unwrap();
    assert_near(&last["p99_ms"].parse().unwrap(), 100.0, 0.01);
}
