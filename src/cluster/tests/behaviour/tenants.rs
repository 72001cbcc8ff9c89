//! Tenants that share a service or a queue: shards, turns, and weights.

use super::log::{Log, assert_agrees, measure, run};
use policy::Outcome::{Rejected, Success};
use stormglass_cluster::MessageFact::Acknowledged;

/// One tenant keeps all workers of its 2 of 8 instances. Of the 28 pairs, 1 is the same and 12 more overlap with it.
fn beside_a_bad_tenant(policy: &str, keys: u32) -> impl Fn(&str) -> [f64; 3] + use<> {
    measure(&format!(
        "
run: {{duration: 1s, warmup: 0s, replications: 30}}
policies: {{p: [{policy}]}}
services:
  s: {{instances: 8, queue: {{capacity: 0}}, balancer: {{shuffle_shard: {{size: 2}}}}, endpoints: {{e: [], hang: [wait: 1h]}}}}
workloads:
  bad: {{target: s.hang, batch: {{size: 50}}}}
  w: {{target: s.e, policy: p, keys: {{count: {keys}}}, arrivals: {{deterministic: {{rate: 2000/s}}}}}}
"
    ))
}

#[test]
fn one_key_in_28_shares_both_instances_with_a_bad_one() {
    let once = beside_a_bad_tenant("timeout: 1s", 100);
    assert_agrees(once("w.keys.hurt"), 13.0 / 28.0, 0.1);
    assert_agrees(once("w.availability"), 0.75, 0.02);
    let twice = beside_a_bad_tenant(
        "retry: {attempts: 2, backoff: 0s, retry_on: [rejected], another: true}",
        1_000,
    );
    assert_agrees(twice("w.keys.hurt"), 1.0 / 28.0, 0.1);
    assert_eq!(twice("w.keys.down"), twice("w.keys.hurt"));
}

#[test]
fn a_key_is_hurt_if_it_misses_the_objective_after_the_warm_up() {
    let hurt = |slo: &str, fault: &str| {
        measure(&format!(
            "
run: {{duration: 11s, warmup: 1s, replications: 1}}
{slo}
services: {{s: {{endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, keys: {{count: 5}}, arrivals: {{deterministic: {{rate: 200/s}}}}}}}}
faults: [{{{fault}}}]
"
        ))("w.keys.hurt")[1]
    };
    // Each key loses about 40 of its 400 requests, with a standard deviation of 6.
    let tenth = "at: 5s, for: 1s, crash: {service: s}";
    assert_eq!(hurt("", tenth), 1.0);
    assert_eq!(hurt("slo: {availability: 97%}", tenth), 1.0);
    assert_eq!(hurt("slo: {availability: 80%}", tenth), 0.0);
    assert_eq!(hurt("", "at: 0s, for: 900ms, crash: {service: s}"), 0.0);
    assert_eq!(hurt("", "at: 5s, pause: {service: s}"), 1.0);
}

#[test]
fn tenants_take_turns_at_an_instance_and_each_has_the_capacity() {
    let log = run("
services: {s: {queue: {discipline: fair, capacity: 3}, endpoints: {e: [compute: 10ms]}}}
workloads:
  greedy: {target: s.e, batch: {size: 5}}
  modest: {target: s.e, AT(1 2)}
");
    let greedy = [
        (0.0, Rejected),
        (10.0, Success),
        (20.0, Success),
        (40.0, Success),
        (60.0, Success),
    ];
    let calls = log.calls("greedy->s.e").into_iter();
    assert_eq!(Vec::from_iter(calls.map(|call| (call.1, call.2))), greedy);
    assert_eq!(log.ends("modest->s.e"), [30.0, 50.0]);
}

/// Messages take 10 ms. Four of `greedy` are published at 0, one of `modest` at 1.
#[test]
fn a_fair_queue_does_not_keep_one_workload_behind_the_backlog_of_another() {
    for (keys, modest, greedy) in [
        ("", 49.0, 25.0),
        ("discipline: fair", 19.0, 32.5),
        ("discipline: fair, broker: web", 19.0, 32.5),
    ] {
        let metric = measure(&format!(
            "
run: {{duration: 1s, warmup: 0s, replications: 1}}
services:
  web: {{workers: 9, endpoints: {{send: [publish: jobs]}}}}
  worker: {{endpoints: {{job: [compute: 10ms]}}}}
queues: {{jobs: {{consumer: worker.job, {keys}}}}}
workloads:
  greedy: {{target: web.send, batch: {{size: 4}}}}
  modest: {{target: web.send, batch: {{size: 1, at: 1ms}}}}
  late: {{target: web.send, keys: {{count: 5000}}, batch: {{size: 1, at: 995ms}}}}
"
        ));
        let of = |name: &str| metric(&format!("queue_workloads.jobs.{name}"))[1];
        assert_eq!(
            [of("modest.delay.mean"), of("greedy.delay.mean")],
            [modest, greedy],
            "{keys}"
        );
        assert_eq!(
            [of("late.in_queue"), of("late.delay.mean")],
            [1.0, 10.0],
            "{keys}"
        );
    }
}

/// Both queues get 8 messages of 10 ms while the consumer is down; it is back at 100.
fn weighted(urgent: &str, bulk: &str, instances: u32) -> Log {
    run(&format!(
        "
services:
  web: {{workers: 9, endpoints: {{send: [publish: bulk, publish: urgent]}}}}
  worker: {{instances: {instances}, endpoints: {{job: [compute: 10ms]}}}}
queues:
  urgent: {{consumer: worker.job, {urgent}}}
  bulk: {{consumer: worker.job, {bulk}}}
workloads: {{w: {{target: web.send, batch: {{size: 8, at: 1ms}}}}}}
faults: [{{at: 0s, for: 100ms, crash: {{service: worker}}}}]
"
    ))
}

#[test]
fn queues_share_their_consumers_by_weight() {
    // The first message is from the queue that the instance connects to first. Then one in four is of `bulk`, which
    // gets all turns once `urgent` is empty.
    let log = weighted("weight: 3", "", 1);
    assert_eq!(
        log.messages("bulk", Acknowledged),
        [140.0, 180.0, 210.0, 220.0, 230.0, 240.0, 250.0, 260.0]
    );
    assert_eq!(log.queue("worker"), []);
    for (urgent, bulk) in [("", "weight: 0"), ("weight: 0", "weight: 0")] {
        let log = weighted(urgent, bulk, 2);
        let done = |queue| log.messages(queue, Acknowledged);
        assert_eq!(
            (done("urgent")[7], done("bulk")[0], done("bulk")[7]),
            (140.0, 150.0, 180.0)
        );
    }
}
