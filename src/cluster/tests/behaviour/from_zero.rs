//! Scaling from and to zero, by requests in flight, and onto nodes that take time.

use super::log::{Log, run_for};
use policy::Outcome::{Success, Timeout};
use stormglass_cluster::{Link, MessageFact, RootCause};

fn function(keys: &str, load: &str) -> Log {
    run_for(
        "100s",
        &format!(
            "
policies: {{p: [timeout: 1s]}}
services:
  f:
    instances: 0
    startup: 2s
    autoscale: {{min: 0, max: 9, concurrency: 1, interval: 10s, idle: 20s}}
    endpoints: {{e: [compute: 100ms]}}
    {keys}
workloads: {{w: {{target: f.e, {load}}}}}
"
        ),
    )
}

#[test]
fn requests_wait_for_the_first_instance_in_their_order() {
    let log = function("", "AT(1000 1500 5000 60000)");
    let expected = [
        (1000.0, 3100.0),
        (1500.0, 3200.0),
        (5000.0, 5100.0),
        (60_000.0, 62_100.0),
    ];
    assert_eq!(
        log.calls("w->f.e"),
        expected.map(|(from, to)| (from, to, Success))
    );
    // At the first evaluation that is 20 s after the last answer.
    let scaled = [
        (1000.0, 0, 1),
        (30_000.0, 1, 0),
        (60_000.0, 0, 1),
        (90_000.0, 1, 0),
    ];
    assert_eq!(log.scaled("f"), scaled);
}

#[test]
fn they_also_wait_until_their_caller_knows_it() {
    let log = function(
        "discovery: {kubernetes: {propagation: 500ms}}",
        "AT(1000 30100)",
    );
    // The second comes before its caller has learned that the instance is gone.
    let expected = [(1000.0, 3600.0, Success), (30_100.0, 32_700.0, Success)];
    assert_eq!(log.calls("w->f.e"), expected);
}

#[test]
fn a_caller_may_give_up_the_wait() {
    let log = function("", "policy: p, AT(1000 2500)");
    let expected = [(1000.0, 2000.0, Timeout), (2500.0, 3100.0, Success)];
    assert_eq!(log.calls("w->f.e"), expected);
    assert_eq!(log.arrived("f"), [3000.0]);
    let why = RootCause::Nothing;
    assert_eq!(
        log.causes,
        [(2000.0, vec![Link::AwaitingInstance { service: 0, why }])]
    );
}

#[test]
fn concurrency_counts_requests_that_hold_no_worker() {
    // 10/s × 1.15 s = 11.5 in flight, a little less in the first interval: 3 instances at 4 each.
    let log = run_for(
        "60s",
        "
services:
  f: {threading: async, autoscale: {max: 9, concurrency: 4}, endpoints: {e: [wait: 1150ms]}}
workloads: {w: {target: f.e, arrivals: {deterministic: {rate: 10/s}}}}
",
    );
    assert_eq!(log.scaled("f"), [(15_000.0, 1, 3)]);
}

#[test]
fn a_message_starts_its_consumer_at_the_next_evaluation() {
    let log = run_for(
        "100s",
        "
services:
  web: {endpoints: {e: [publish: q]}}
  f:
    instances: 0
    startup: 2s
    autoscale: {min: 0, max: 9, interval: 10s, idle: 30s, metrics: [{queue: q, per_instance: 5}]}
    endpoints: {e: [compute: 100ms]}
queues: {q: {consumer: f.e}}
workloads: {w: {target: web.e, AT(11000)}}
",
    );
    assert_eq!(log.scaled("f"), [(20_000.0, 0, 1), (50_000.0, 1, 0)]);
    assert_eq!(log.messages("q", MessageFact::Acknowledged), [22_100.0]);
}

/// When 20 requests of 1 s each are answered, in seconds after they have come at 5 s.
fn burst(instances: u32, max: u32) -> Vec<f64> {
    let model = format!(
        "
services:
  f:
    instances: {instances}
    startup: 10s
    autoscale: {{min: 0, max: {max}, concurrency: 1, interval: 2s}}
    endpoints: {{e: [compute: 1s]}}
workloads: {{w: {{target: f.e, batch: {{size: 20, at: 5s}}}}}}
"
    );
    let calls = run_for("60s", &model).calls("w->f.e");
    calls
        .iter()
        .map(|(from, to, _)| (to - from) / 1e3)
        .collect()
}

#[test]
fn requests_wait_for_a_free_worker_at_any_instance() {
    // One instance starts at once, and the others at the evaluation a second later.
    assert_eq!(burst(0, 20), [&[11.0][..], &[12.0; 19]].concat());
    assert_eq!(
        burst(0, 10),
        [&[11.0][..], &[12.0; 10], &[13.0; 9]].concat()
    );
    assert_eq!(
        burst(5, 5),
        [[1.0; 5], [2.0; 5], [3.0; 5], [4.0; 5]].concat()
    );
}

#[test]
fn the_polling_interval_rules_only_the_steps_from_and_to_zero() {
    let scaled = |metric: &str| {
        let model = format!("
services:
  web: {{endpoints: {{e: [publish: q]}}}}
  f:
    instances: 0
    autoscale: {{min: 0, max: 9, poll_every: 40s, idle: 30s, metrics: [{{queue: q, per_instance: 1, {metric}}}]}}
    endpoints: {{e: [compute: 8s]}}
queues: {{q: {{consumer: f.e}}}}
workloads: {{w: {{target: web.e, AT(1 1 1)}}}}
");
        run_for("100s", &model).scaled("f")
    };
    // At the evaluation of 45 s, one message is at the consumer and two wait.
    for (metric, most) in [("", 3), ("only_waiting: true", 2)] {
        assert_eq!(
            scaled(metric),
            [(40_000.0, 0, 1), (45_000.0, 1, most), (80_000.0, most, 0)]
        );
    }
}

#[test]
fn a_deployment_at_zero_is_over_at_once() {
    let log = run_for(
        "60s",
        "
services:
  f: {instances: 0, startup: 2s, autoscale: {min: 0, max: 2, concurrency: 1}, endpoints: {e: [compute: 100ms]}}
workloads: {w: {target: f.e, AT(5000)}}
deployments: [{service: f, at: 1s, strategy: all_at_once, change: {slow: 3}}]
",
    );
    assert_eq!(log.calls("w->f.e"), [(5000.0, 7300.0, Success)]);
}

/// When instances came up, if four requests are in flight for 100 s from 0 s on, and again from `again` ms on.
fn started_on_nodes(again: u32) -> Vec<f64> {
    let log = run_for(
        "20m",
        &format!(
            "
services:
  f:
    workers: 9
    startup: 2s
    autoscale: {{max: 4, concurrency: 1, interval: 10s, cooldown: 0s, spare: 1, node_startup: 60s}}
    endpoints: {{e: [wait: 100s]}}
workloads: {{w: {{target: f.e, AT(0 0 0 0 {again} {again} {again} {again})}}}}
"
        ),
    );
    let up = log.up("f").into_iter().filter(|(_, change)| *change > 0);
    up.map(|(ms, _)| ms / 1e3).collect()
}

#[test]
fn instances_beyond_the_spare_room_wait_for_nodes_that_stay_for_ten_minutes() {
    // Three are added after 10 s, and removed at 110 s.
    assert_eq!(
        started_on_nodes(300_000),
        [12.0, 72.0, 72.0, 312.0, 312.0, 312.0]
    );
    assert_eq!(
        started_on_nodes(800_000),
        [12.0, 72.0, 72.0, 812.0, 872.0, 872.0]
    );
}

#[test]
fn a_call_that_ends_with_the_holder_of_its_slot_is_not_sent() {
    let log = run_for(
        "10s",
        "
policies: {client: [deadline: 100ms]}
services:
  api:
    instances: 1
    workers: 1
    autoscale: {min: 0, max: 1, concurrency: 1}
    endpoints: {outer: [call: api.inner], inner: [compute: 10ms]}
workloads: {w: {target: api.outer, policy: client, AT(1000)}}
",
    );
    assert_eq!(log.lost("api->api.inner"), [(1000.0, 1100.0)]);
    assert!(log.attempts("api->api.inner").is_empty());
}

/// Four requests wait for the only instance, which starts in 10 s.
#[test]
fn requests_wait_for_any_instance_in_the_order_of_the_queue_discipline() {
    let ends = |discipline: &str| {
        let model = format!(
            "
services:
  f:
    instances: 0
    startup: 10s
    queue: {{discipline: {discipline}}}
    autoscale: {{min: 0, max: 2, concurrency: 1, interval: 11500ms}}
    endpoints: {{e: [compute: 10s]}}
workloads: {{w: {{target: f.e, AT(1000 2000 3000 4000)}}}}
"
        );
        let calls = run_for("60s", &model).calls("w->f.e");
        Vec::from_iter(calls.iter().map(|(from, to, _)| (from / 1e3, to / 1e3)))
    };
    // The second instance is up at 21.5 s, and takes a request that the first one has not begun.
    assert_eq!(
        ends("fifo"),
        [(1.0, 21.0), (2.0, 31.0), (3.0, 31.5), (4.0, 41.0)]
    );
    assert_eq!(
        ends("lifo"),
        [(4.0, 21.0), (3.0, 31.0), (2.0, 31.5), (1.0, 41.0)]
    );
}
