//! The metrics of a cascade against known answers.

use crate::unit::testing::model;
use record::RunRecord;
use trials::progress::Progress;
use trials::run::{Options, run};

fn simulate(text: &str) -> RunRecord {
    run(&model(text), &Options::default(), &Progress::new()).unwrap()
}

#[track_caller]
fn assert_near(record: &RunRecord, metric: &str, expected: f64, tolerance: f64) {
    let found = record.metrics[metric].mean;
    assert!(
        found.is_some_and(|found| (found - expected).abs() <= tolerance),
        "{metric} is {found:?}, not {expected}"
    );
}

/// A server for 100 requests a second, in a run with windows of half a second.
fn server(rate: f64, rest: &str) -> RunRecord {
    simulate(&format!(
        "run: {{duration: 2m, warmup: 0s, replications: 4}}
policies: {{client: [{{retry: {{attempts: 2, backoff: 0s}}}}, {{timeout: 1s}}]}}
services: {{db: {{workers: 1, endpoints: {{get: [compute: 10ms]}}}}}}
workloads:
  users:
    target: db.get
    arrivals: {{deterministic: {{rate: {rate}/s}}}}
{rest}"
    ))
}

const PAUSE: &str = "faults: [{at: 20s, for: 10s, pause: {service: db}}]";

#[test]
fn a_backlog_drains_at_the_spare_capacity() {
    for utilization in [0.2, 0.5, 0.8] {
        let record = server(100.0 * utilization, PAUSE);
        assert_near(
            &record,
            "users.time_to_recover",
            10e3 * utilization / (1.0 - utilization),
            500.0,
        );
        assert_near(&record, "users.recovered", 1.0, 0.0);
        assert_near(&record, "cascade.amplification", 1.0, 0.0);
    }
}

#[test]
fn the_longest_of_several_recoveries_counts() {
    let faults = "faults: [{at: 10s, for: 15s, pause: {service: db}}, {at: 70s, for: 5s, pause: {service: db}}]";
    assert_near(&server(50.0, faults), "users.time_to_recover", 15e3, 500.0);
}

#[test]
fn a_run_that_ends_too_soon_does_not_know() {
    // After a fault without an end, the whole rest of the run is watched.
    for (times, recovered) in [("at: 100s, for: 15s", None), ("at: 20s", Some(0.0))] {
        let record = server(
            80.0,
            &format!("faults: [{{{times}, pause: {{service: db}}}}]"),
        );
        assert_eq!(record.metrics["users.recovered"].mean, recovered);
    }
}

#[test]
fn a_metastable_failure_has_no_time_to_recover() {
    let record = server(80.0, &format!("    policy: client\n{PAUSE}"));
    assert_eq!(record.metrics["users.time_to_recover"].mean, None);
    assert_near(&record, "users.recovered", 0.0, 0.0);
    // Four replications cannot rule out that nearly half recover.
    assert!(record.metrics["users.recovered"].high > Some(0.4));
    assert_near(&record, "cascade.amplification", 2.0, 0.02);
}

#[test]
fn goodput_leaves_out_late_responses() {
    // A request that comes t after the start of the pause waits for 10 s − t/2, so those of 18 s are late.
    let record = server(50.0, &format!("slo: {{latency: {{p99: 1s}}}}\n{PAUSE}"));
    assert_near(&record, "users.goodput", 50.0 * 102.0 / 120.0, 0.05);
    assert_near(&record, "users.throughput", 50.0, 0.05);
}

#[test]
fn three_layers_of_three_attempts_give_27_times_the_load() {
    let record = simulate(
        "run: {duration: 1m, warmup: 0s}
policies: {thrice: [retry: {attempts: 3, backoff: 0s, retry_on: [error]}]}
services:
  a: {workers: 99, endpoints: {get: [{call: b.get, policy: thrice}]}}
  b: {workers: 99, endpoints: {get: [{call: c.get, policy: thrice}]}}
  c: {workers: 99, endpoints: {get: [compute: 100us]}}
workloads: {users: {target: a.get, policy: thrice, arrivals: {poisson: {rate: 50/s}}}}
faults: [{at: 20s, for: 20s, errors: {service: c, ratio: 100%}}]",
    );
    // One request may straddle an end of the fault, which has a thousand.
    assert_near(&record, "cascade.amplification", 27.0, 0.1);
    // `a` and `b` only pass the errors on.
    assert_near(&record, "cascade.services", 0.0, 0.0);
    assert_eq!(record.metrics["cascade.collateral"].mean, None);
}

fn shop(payment_policy: &str, fault: &str) -> RunRecord {
    simulate(&format!("run: {{duration: 1m, warmup: 0s}}
policies: {{user: [timeout: 1s], pay: [{payment_policy}]}}
services:
  web: {{workers: 10, endpoints: {{list: [call: db.get], buy: [{{repeat: {{times: 9, steps: [call: db.get]}}}}, {{call: pay.charge, policy: pay}}]}}}}
  db: {{workers: 99, endpoints: {{get: [compute: 1ms]}}}}
  pay: {{workers: 99, endpoints: {{charge: [compute: 1ms]}}}}
workloads:
  browse: {{target: web.list, policy: user, arrivals: {{deterministic: {{rate: 100/s}}}}}}
  buy: {{target: web.buy, policy: user, arrivals: {{deterministic: {{rate: 20/s}}}}}}
faults: [{{at: 20s, for: 20s, {fault}}}]"))
}

#[test]
fn a_bulkhead_below_the_workers_ends_collateral_failures() {
    let with = |slots| {
        shop(
            &format!("bulkhead: {{max_concurrent: {slots}}}"),
            "pause: {service: pay}",
        )
    };
    // The workers are taken after 0.5 s, and the requests of the last second are served in time, but for the drain of 0.6 s.
    assert_near(
        &with(10),
        "cascade.collateral",
        (20.0 - 0.5 - 1.0 + 0.6) / 20.6,
        0.01,
    );
    assert_near(&with(9), "cascade.collateral", 0.0, 0.0);
}

/// Every second attempt fails for 5 s, so a request makes 1 + 1/2 + 1/4 of them. A pause only delays requests.
#[test]
fn the_amplification_does_not_depend_on_the_length_of_the_run() {
    for (fault, expected) in [
        ("errors: {service: back, ratio: 50%}", 1.75),
        ("pause: {service: back}", 1.0),
    ] {
        for duration in ["1m", "10m"] {
            let record = simulate(&format!(
                "run: {{duration: {duration}}}
policies: {{thrice: [retry: {{attempts: 3, backoff: 0s, retry_on: [error]}}]}}
services:
  front: {{workers: 4, endpoints: {{get: [{{call: back.get, policy: thrice}}, call: other.get]}}}}
  back: {{workers: 4, endpoints: {{get: [compute: 1ms]}}}}
  other: {{workers: 4, endpoints: {{get: [compute: 1ms]}}}}
workloads: {{users: {{target: front.get, arrivals: {{deterministic: {{rate: 200/s}}}}}}}}
faults: [{{at: 22s, for: 5s, {fault}}}]"
            ));
            assert_near(&record, "cascade.amplification", expected, 0.05 * expected);
        }
    }
}

#[test]
fn only_a_service_that_is_in_trouble_itself_is_in_the_blast_radius() {
    for (policy, fault, expected) in [
        ("timeout: 1s", "errors: {service: pay, ratio: 10%}", 0.0),
        ("timeout: 1s", "crash: {service: pay}", 0.0),
        (
            "circuit_breaker: {window: {count: 10}}",
            "crash: {service: pay}",
            0.0,
        ),
        ("timeout: 1s", "pause: {service: pay}", 1.0),
        (
            "rate_limit: {token_bucket: {rate: 30/s, burst: 5}}",
            "surge: {workload: buy, factor: 5}",
            1.0,
        ),
    ] {
        assert_near(&shop(policy, fault), "cascade.services", expected, 0.0);
    }
}

#[test]
fn a_surge_of_expensive_requests_is_no_amplification() {
    let record = shop("timeout: 1s", "surge: {workload: buy, factor: 5}");
    assert_near(&record, "cascade.amplification", 1.0, 0.0);
    assert_near(&record, "cascade.services", 0.0, 0.0);
}

#[test]
fn a_queue_recovers_when_its_consumer_has_caught_up() {
    let record = simulate(
        "run: {duration: 2m, warmup: 0s}
queues: {jobs: {consumer: worker.run}}
services:
  web: {endpoints: {post: [publish: jobs]}}
  worker: {workers: 1, endpoints: {run: [compute: 10ms]}}
workloads: {cascade: {target: web.post, arrivals: {deterministic: {rate: 50/s}}}}
faults: [{at: 20s, for: 10s, pause: {service: worker}}]",
    );
    // The age of the oldest message falls from 10 s by a second each second, and 1 s is normal.
    assert_near(&record, "queues.jobs.time_to_recover", 9e3, 500.0);
    assert_near(&record, "cascade.collateral", 0.0, 0.0);
    assert!(
        stormglass_study::is_of_workload("cascade.recovered")
            && !stormglass_study::is_of_workload("cascade.services")
    );
}

#[test]
fn a_backlog_within_its_slo_has_recovered_only_if_it_no_longer_grows() {
    for (factor, recovered) in [(1.5, 1.0), (3.0, 0.0)] {
        let record = simulate(&format!(
            "run: {{duration: 1m, warmup: 0s}}
slo: {{queues: {{jobs: {{delay: {{p99: 5m}}}}}}}}
queues: {{jobs: {{consumer: worker.run}}}}
services:
  web: {{endpoints: {{post: [publish: jobs]}}}}
  worker: {{workers: 1, endpoints: {{run: [compute: 10ms]}}}}
workloads: {{users: {{target: web.post, arrivals: {{deterministic: {{rate: 50/s}}}}}}}}
faults:
  - {{at: 10s, for: 5s, pause: {{service: worker}}}}
  - {{at: 10s, slow: {{service: worker, factor: {factor}}}}}"
        ));
        assert_near(&record, "queues.jobs.recovered", recovered, 0.0);
    }
}
