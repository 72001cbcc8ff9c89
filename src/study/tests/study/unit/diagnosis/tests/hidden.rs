//! What a mean over instances or partitions hides, and limits that move.

use super::*;

#[track_caller]
fn close(entry: &Entry, key: &str, expected: f64, within: f64) {
    let found = entry.mean(key).unwrap_or_else(|| panic!("no {key}"));
    assert!((found - expected).abs() <= within, "{key}: {found}");
}

/// A consumer that takes 10 ms, so that a partition delivers 100/s.
fn events(queue: &str, workers: u32, load: &str) -> (RunRecord, Explanation) {
    explained(&format!(
        "
services:
  api: {{workers: 50, endpoints: {{track: [{{publish: events}}]}}}}
  consumer: {{instances: 2, workers: {workers}, endpoints: {{handle: [{{compute: 10ms}}]}}}}
queues: {{events: {{consumer: consumer.handle, {queue}}}}}
workloads: {{users: {{target: api.track, {load}}}}}
"
    ))
}

const FAST: &str = "arrivals: {deterministic: {rate: 150/s}}";

/// 50/s more arrive than leave: 3,000 at the end, 1,500 on average.
#[test]
fn one_key_fills_one_partition() {
    let load = format!("keys: {{count: 1}}, {FAST}");
    for workers in [1, 4] {
        let (record, it) = events("partitions: 8, sharing: exclusive", workers, &load);
        let queue = &record.queues["events"];
        close(queue, "busiest_partition.share", 1.0, 0.0);
        close(queue, "busiest_partition.utilization", 1.0, 0.001);
        close(queue, "busiest_partition.depth", 1_500.0, 2.0);
        let [finding] = &it.findings[..] else {
            panic!("{:?}", it.findings)
        };
        assert_eq!(finding.kind, FindingKind::HotPartition);
        assert!(
            finding
                .words
                .contains("more than its share of the messages")
        );
    }
}

/// The first of two keys has 1 ÷ (1 + 1/4) of 9,000 messages; the standard error of that share is 0.004.
#[test]
fn the_busiest_partition_has_the_share_of_the_hottest_key() {
    let load = format!("keys: {{count: 2, zipf: 2}}, {FAST}");
    let (record, it) = events("preset: kafka, partitions: 48", 4, &load);
    close(
        &record.queues["events"],
        "busiest_partition.share",
        0.8,
        0.016,
    );
    // It gets 120 of the 150 messages a second, and 100 are handled.
    close(&record.queues["events"], "growth", 20.0 / 150.0, 0.03);
    assert_eq!(it.findings[0].kind, FindingKind::HotPartition);
}

#[test]
fn other_backlogs_have_other_causes() {
    for (queue, workers, load, why) in [
        ("sharing: exclusive", 4, FAST, Mechanism::Partition),
        ("poll_every: 100ms, prefetch: 5", 4, FAST, Mechanism::Poll),
        (
            "prefetch: 1",
            4,
            "arrivals: {deterministic: {rate: 220/s}}",
            Mechanism::Prefetch,
        ),
        (
            "partitions: 8",
            1,
            "arrivals: {deterministic: {rate: 220/s}}",
            Mechanism::Workers,
        ),
        (
            "partitions: 4, sharing: exclusive, poison: 0.1%, redelivery: 1s",
            4,
            FAST,
            Mechanism::Redelivery,
        ),
    ] {
        let (record, it) = events(queue, workers, load);
        let finding = &it.findings[0];
        assert_eq!(finding.kind, FindingKind::Backlog);
        assert_eq!(root_cause(&record).mechanism, why, "{finding:?}");
    }
    let (_, it) = events("partitions: 8, sharing: exclusive", 4, FAST);
    assert_eq!(it.findings, []);
}

/// One key brings 150/s of 10 ms to an instance that serves 100/s; the other three get nothing.
#[test]
fn a_hot_key_overloads_one_instance() {
    for (balancer, size) in [
        ("maglev", "workers: 1"),
        ("{consistent_hash: {}}", "workers: 50, cores: 1"),
    ] {
        let (record, it) = explained(&format!(
            "
policies: {{p: [timeout: 200ms]}}
services: {{s: {{instances: 4, {size}, balancer: {balancer}, endpoints: {{e: [{{compute: 10ms}}]}}}}}}
workloads: {{u: {{target: s.e, policy: p, keys: {{count: 1}}, {FAST}}}}}
"
        ));
        let service = &record.services["s"];
        close(service, "busiest_instance.utilization", 1.0, 0.001);
        close(service, "busiest_instance.exhausted", 1.0, 0.01);
        close(service, "utilization_up", 0.25, 0.001);
        rooted(
            &it,
            RootKind::HotInstance,
            "overload at some instances of s",
            1.0,
        );
        assert!(
            it.findings[0]
                .words
                .contains(service.word("busiest_instance.name"))
        );
    }
}

/// Each instance has a load of 60 %, and is at times busy for seconds.
#[test]
fn chance_makes_no_instance_hot() {
    let (_, it) = explained(
        "
services: {s: {instances: 20, balancer: maglev, endpoints: {e: [{compute: {exponential: {mean: 100ms}}}]}}}
workloads: {u: {target: s.e, keys: {count: 1000000}, arrivals: {poisson: {rate: 120/s}}}}
",
    );
    assert_eq!(it.findings, []);
}

/// An instance that restarts works five times as long, so its load is 200 %. One of a hundred fails too few requests
/// for a burst.
#[test]
fn a_cold_instance_is_found_among_any_number() {
    for instances in [4, 100] {
        let (_, it) = explained(&format!(
            "
policies: {{client: [{{timeout: 1s}}]}}
services:
  app:
    instances: {instances}
    warm_up: {{for: 30s, slow: 5}}
    balancer: round_robin
    endpoints: {{get: [{{compute: 200ms}}]}}
workloads: {{u: {{target: app.get, policy: client, arrivals: {{deterministic: {{rate: {}/s}}}}}}}}
faults: [{{at: 5s, for: 1ms, crash: {{instance: app-4}}}}]
",
            2 * instances
        ));
        let finding = &it.findings[0];
        assert!(
            finding.words.starts_with("`app-4` has a utilization"),
            "{finding:?}"
        );
    }
}

/// 300/s come to 4 cores that serve 200/s. The instances that the autoscaler asks for are not ready before the end.
#[test]
fn instances_that_start_do_not_hide_an_overload() {
    let (_, it) = explained(
        "
policies: {client: [timeout: 500ms]}
services:
  shop:
    instances: 4
    workers: 200
    cores: 1
    abandoned: cancel
    startup: 10m
    autoscale: {min: 4, max: 20, utilization: 50%, interval: 5s}
    endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}
workloads: {u: {target: shop.get, policy: client, arrivals: {poisson: {rate: 300/s}}}}
",
    );
    rooted(&it, RootKind::Capacity, "overload at shop", 1.0);
}

/// Every call times out from 20 s on, and each halves the limit, until it is at its minimum.
#[test]
fn an_adaptive_limit_has_a_curve() {
    let aimd =
        "{concurrency_limit: {aimd: {initial: 40, min: 5, max: 40, backoff: 0.5, timeout: 1s}}}";
    for (policy, admission, place) in [(aimd, "{}", "u->s.e"), ("{timeout: 9s}", aimd, "s")] {
        let (record, _) = explained(&format!(
            "
policies: {{p: [{policy}]}}
services: {{s: {{workers: 100, admission: {admission}, endpoints: {{e: [{{compute: 10ms}}]}}}}}}
workloads: {{u: {{target: s.e, policy: p, arrivals: {{poisson: {{rate: 50/s}}}}}}}}
faults: [{{at: 20s, slow: {{service: s, factor: 200}}}}]
"
        ));
        let limit = &record.series.limits[place].limit;
        assert_eq!((limit.len(), limit[30], limit[119]), (120, 40.0, 5.0));
        let entry = record.calls.get(place).unwrap_or(&record.services["s"]);
        close(entry, "concurrency_limit.min", 5.0, 0.0);
        close(entry, "concurrency_limit.max", 40.0, 0.0);
    }
}

/// Answers take 1 s, so that some begin in the warm-up and end after it, and some do not end.
#[test]
fn degraded_answers_are_counted_as_in_the_table_of_workloads() {
    let (record, it) = explained_with(
        "
services:
  web: {workers: 100, endpoints: {e: [{wait: 1s}, {call: db.get, optional: true}]}}
  db: {endpoints: {get: [{fail: 50%}]}}
workloads: {u: {target: web.e, arrivals: {poisson: {rate: 20/s}}}}
",
        &["run.warmup=10250ms"],
    );
    let (degraded, table) = (it.degraded.unwrap(), &record.workloads["u"]);
    assert_eq!(degraded.requests, table.count("issued"));
    assert_eq!(degraded.degraded, table.count("degraded"));
}
