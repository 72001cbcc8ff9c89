//! The number of instances over time: what an autoscaler measures, how late it does, and what happens to
//! instances that are removed.
//!
//! A request takes 10 ms, so that 100/s keep one worker busy.

use super::log::{Log, run, run_for};
use policy::Outcome::Success;
use stormglass_cluster::DeploymentFact::RolledOut;

/// A service with this load, these keys and these sections.
fn at_rate(rate: &str, service: &str, sections: &str) -> Log {
    run(&format!(
        "
services:
  s: {{{service}, balancer: round_robin, endpoints: {{get: [{{compute: 10ms}}]}}}}
workloads: {{w: {{target: s.get, arrivals: {{deterministic: {{rate: {rate}}}}}}}}}
{sections}
"
    ))
}

/// A load that changes from one level to another.
fn step(from: &str, at: &str, to: &str) -> String {
    format!("[{{at: 0s, rate: {from}}}, {{at: {at}, rate: {to}}}]")
}

#[test]
fn scaling_up_takes_an_interval_and_a_startup() {
    let log = at_rate(
        &step("100/s", "2500ms", "300/s"),
        "instances: 2, startup: 500ms, autoscale: {max: 6, utilization: 50%, interval: 1s}",
        "",
    );
    // Until 2500 each is half busy; in the second before 3000, three quarters: 2 × 0.75 ÷ 0.5. The
    // third is ready at 3500, and is set aside at 4000: four are needed for the two others, which are full.
    assert_eq!(log.scaled("s")[..2], [(3000.0, 2, 3), (4000.0, 3, 4)]);
    let busy = log.busy("s");
    let first = |level: u32| busy.iter().find(|(_, busy)| *busy == level);
    let third = first(3).expect("three work").0;
    assert!((3500.0..3520.0).contains(&third), "{third}");
    let fourth = first(4).expect("four work").0;
    assert!((4500.0..4520.0).contains(&fourth), "{fourth}");
}

#[test]
fn scaling_down_waits_for_the_cooldown() {
    let log = at_rate(
        &step("400/s", "2950ms", "100/s"),
        "instances: 8, autoscale: {max: 8, utilization: 50%, interval: 1s, cooldown: 3s}",
        "",
    );
    // The last check that wanted eight instances was at 3000, and counts until 6000.
    assert_eq!(log.scaled("s"), [(7000.0, 8, 2)]);
    let ended = log.calls("w->s.get");
    assert!(ended.iter().all(|call| call.2 == Success));
    assert!(log.sent_to_dead("w->s.get").is_empty());
}

#[test]
fn a_removed_instance_drains_its_requests() {
    let log = run("
services:
  s:
    instances: 2
    workers: 4
    balancer: round_robin
    autoscale: {max: 2, utilization: 50%, interval: 1s, cooldown: 0s}
    endpoints: {get: [{compute: 2500ms}]}
workloads: {w: {target: s.get, AT(0 0 1500 1500 1500 1500)}}
");
    // A quarter of each is busy, so that one is enough. The four later requests have only three free workers.
    assert_eq!(log.scaled("s")[0], (1000.0, 2, 1));
    let mut took: Vec<_> = log
        .calls("w->s.get")
        .iter()
        .map(|c| (c.1 - c.0, c.2))
        .collect();
    took.sort_by(|a, b| a.0.total_cmp(&b.0));
    let at_once = (2500.0, Success);
    let expected = [
        at_once,
        at_once,
        at_once,
        at_once,
        at_once,
        (3500.0, Success),
    ];
    assert_eq!(took, expected);
}

/// The surge needs ten instances for a moment, and Kubernetes' autoscaler without a `behavior` creates them.
#[test]
fn a_surge_that_is_over_still_brings_the_instances_that_it_needed() {
    let log = run_for(
        "2m",
        "
services:
  api:
    workers: 10
    startup: 1s
    autoscale: {max: 40, utilization: 10%}
    endpoints: {get: [{compute: 100ms}]}
workloads:
  users:
    target: api.get
    arrivals: {deterministic: {rate: [{at: 0s, rate: 1/s}, {at: 60s, rate: 95/s}, {at: 76s, rate: 1/s}]}}
",
    );
    assert_eq!(
        log.scaled("api"),
        [(75_000.0, 1, 4), (90_000.0, 4, 8), (105_000.0, 8, 10)]
    );
}

#[test]
fn the_bounds_are_kept() {
    let most = at_rate(
        "1000/s",
        "queue: {capacity: 5}, autoscale: {max: 3, utilization: 50%, interval: 1s}",
        "",
    );
    // One busy worker needs two instances, two need four.
    assert_eq!(most.scaled("s"), [(1000.0, 1, 2), (2000.0, 2, 3)]);
    let least = at_rate(
        "1/s",
        "instances: 4, autoscale: {min: 2, max: 4, utilization: 50%, interval: 1s, cooldown: 0s}",
        "",
    );
    assert_eq!(least.scaled("s"), [(1000.0, 4, 2)]);
}

#[test]
fn requests_that_wait_bring_instances_too() {
    let log = run("
services:
  s:
    autoscale: {max: 9, queue_length: 5, interval: 1s}
    endpoints: {get: [{compute: 100ms}]}
workloads: {w: {target: s.get, batch: {size: 21, at: 0s}}}
");
    // From 20 to 11 in a second: 15.5 in the mean, for which it takes 3.1.
    assert_eq!(log.scaled("s"), [(1000.0, 1, 4)]);
}

#[test]
fn instances_that_are_down_are_neither_idle_nor_replaced() {
    let log = at_rate(
        "150/s",
        "instances: 3, autoscale: {max: 9, utilization: 50%, interval: 1s, cooldown: 0s}",
        "faults: [{at: 2500ms, for: 4s, crash: {instance: s-3}}]",
    );
    assert_eq!(log.scaled("s"), []);
    assert!(log.calls("w->s.get").iter().any(|call| call.2 != Success));
}

#[test]
fn starting_instances_are_removed_first() {
    let log = at_rate(
        &step("150/s", "1s", "30/s"),
        "instances: 2, startup: 9s, autoscale: {max: 4, utilization: 50%, interval: 1s, cooldown: 0s}",
        "",
    );
    // Three instances are needed, then 0.6. If the one that is still starting were kept, there would be no
    // ready instance until 10 s.
    assert_eq!(log.scaled("s"), [(1000.0, 2, 3), (2000.0, 3, 1)]);
    assert!(log.calls("w->s.get").iter().all(|call| call.2 == Success));
}

#[test]
fn a_service_scales_between_two_batches() {
    let log = at_rate(
        "140/s",
        "instances: 2, autoscale: {max: 6, utilization: 50%, interval: 1s}",
        "deployments: [{service: s, at: 500ms, strategy: {rolling: {pause: 3s}}, change: {slow: 1}}]",
    );
    let everywhere = log.deployments.iter().find(|fact| fact.2 == RolledOut);
    let everywhere = everywhere.expect("the version is out").0;
    // At 1000, the new instance is still set aside. The one that is added at 2000 has the new version, too.
    assert!((3500.0..4000.0).contains(&everywhere), "{everywhere}");
    assert_eq!(log.scaled("s"), [(2000.0, 2, 3)]);
}

/// 45 messages of 110 ms each: after a second 9 are handled, and four instances would have 10 each.
fn backlog(queue: &str, metrics: &str) -> Log {
    run(&format!(
        "
services:
  shop: {{workers: 99, endpoints: {{order: [publish: mail]}}}}
  post:
    autoscale: {{max: 9, interval: 1s, cooldown: 0s, metrics: [{metrics}]}}
    endpoints: {{send: [{{compute: 110ms}}]}}
queues: {{mail: {{consumer: post.send, {queue}}}}}
workloads: {{w: {{target: shop.order, keys: {{count: 99}}, batch: {{size: 45, at: 0s}}}}}}
"
    ))
}

#[test]
fn the_backlog_of_a_queue_brings_instances() {
    let log = backlog("", "{queue: mail, per_instance: 10}");
    // The four have handled the rest at 1990.
    assert_eq!(log.scaled("post"), [(1000.0, 1, 4), (2000.0, 4, 1)]);
    assert_eq!(log.depth("mail"), 0);
}

#[test]
fn the_metric_that_needs_the_most_instances_decides() {
    let log = backlog("", "{queue: mail, per_instance: 10}, {utilization: 90%}");
    // By its utilization, two would be enough at first; then the four are busy.
    assert_eq!(log.scaled("post"), [(1000.0, 1, 4), (3000.0, 4, 1)]);
}

#[test]
fn a_queue_brings_no_more_consumers_than_it_has_partitions() {
    let exclusive = "partitions: 2, sharing: {exclusive: {rebalance: 0s}}";
    let log = backlog(exclusive, "{queue: mail, per_instance: 1}");
    assert_eq!(log.scaled("post")[0], (1000.0, 1, 2));
}

#[test]
fn a_behavior_limits_how_fast_instances_come() {
    let log = at_rate(
        "1000/s",
        "queue: {capacity: 5}, autoscale: {max: 5, utilization: 50%, interval: 1s, \
         behavior: {up: {policies: [{instances: 1, period: 2s}]}}}",
        "",
    );
    // All workers are always busy: twice as many are needed each time.
    let expected = [
        (1000.0, 1, 2),
        (3000.0, 2, 3),
        (5000.0, 3, 4),
        (7000.0, 4, 5),
    ];
    assert_eq!(log.scaled("s"), expected);
}

#[test]
fn within_the_tolerance_nothing_changes() {
    let scaled = |keys: &str| {
        let keys =
            format!("instances: 2, autoscale: {{max: 9, utilization: 50%, interval: 1s, {keys}}}");
        at_rate("150/s", &keys, "").scaled("s")
    };
    // Three quarters of the workers are busy: one and a half times the target.
    assert_eq!(scaled(""), [(1000.0, 2, 3)]);
    assert_eq!(scaled("tolerance: 51%"), []);
    let up = "tolerance: 0, behavior: {up: {tolerance: 51%}}";
    assert_eq!(scaled(up), []);
}

#[test]
fn a_push_scales_at_once() {
    let scaled = |metric: &str, key: &str| {
        let log = super::log::run(&format!(
            "
services: {{s: {{autoscale: {{max: 9, interval: 1s, cooldown: 0s, {metric}}}, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, AT(0)}}}}
config: {{pushes: [{{at: 2.5s, set: {{services.s.{key}: 7}}}}, {{at: 6.5s, set: {{services.s.{key}: 3}}}}]}}
"
        ));
        log.scaled("s")
    };
    assert_eq!(
        scaled("metrics: []", "instances"),
        [(2_500.0, 1, 7), (6_500.0, 7, 3)]
    );
    // The idle service shrinks at the next evaluation after its minimum has fallen.
    assert_eq!(
        scaled("utilization: 50%", "autoscale.min"),
        [(2_500.0, 1, 7), (7_000.0, 7, 3)]
    );
}

#[test]
fn a_paused_instance_reports_no_queue() {
    let log = super::log::run_for(
        "120s",
        "
policies: {p: [timeout: 500ms]}
services:
  s:
    instances: 2
    balancer: round_robin
    autoscale: {min: 2, max: 10, queue_length: 5}
    endpoints: {e: [compute: 10ms]}
workloads: {w: {target: s.e, policy: p, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 20s, pause: {instance: s-1}}]
",
    );
    assert_eq!(log.scaled("s"), []);
}

#[test]
fn new_instances_avoid_a_zone_that_is_down() {
    let log = super::log::run(
        "
zones: {a: {}, b: {}}
services: {s: {instances: 2, autoscale: {min: 2, max: 6, metrics: []}, endpoints: {e: []}}}
workloads: {w: {target: s.e, AT(0)}}
faults: [{at: 1s, crash: {zone: b}}]
config: {pushes: [{at: 2s, set: {services.s.instances: 4}}]}
",
    );
    // Both new instances start, beside the one that is left.
    assert_eq!(
        log.up("s")
            .iter()
            .filter(|it| it.0 >= 2_000.0)
            .map(|it| it.1)
            .sum::<i64>(),
        2
    );
}

/// Five of ten instances are hit from the start, and each of the others is busy for this share of the time.
fn half_of_ten(fault: &str, target: &str, busy_percent: u32) -> Vec<(f64, u32, u32)> {
    let faults = (6..=10).map(|number| format!("{{at: 0s, {fault}: {{instance: s-{number}}}}}"));
    let service = format!(
        "instances: 10, discovery: {{health_check: {{interval: 1ms}}}}, autoscale: {{max: 10, interval: 1s, cooldown: 0s, {target}}}"
    );
    let text = format!(
        "
services: {{s: {{{service}, balancer: round_robin, endpoints: {{get: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.get, arrivals: {{deterministic: {{rate: {}/s}}}}}}}}
faults: [{}]
",
        5 * busy_percent,
        Vec::from_iter(faults).join(", ")
    );
    run_for("1500ms", &text).scaled("s")
}

/// By `GetResourceReplicas` and `calcPlainMetricReplicas` of Kubernetes 1.33.
#[test]
fn instances_without_metrics_count_as_busy_before_a_service_shrinks() {
    // (5 × 40 % + 5 × 100 %) ÷ 70 % = 10, and (5 × 10 % + 5 × 100 %) ÷ 70 % = 7.9.
    assert_eq!(half_of_ten("crash", "utilization: 70%", 40), []);
    assert_eq!(
        half_of_ten("crash", "utilization: 70%", 10),
        [(1000.0, 10, 8)]
    );
    // For another metric, they are on target, and the others have no queue.
    assert_eq!(
        half_of_ten("crash", "queue_length: 2", 10),
        [(1000.0, 10, 5)]
    );
    assert_eq!(
        half_of_ten("pause", "queue_length: 2", 10),
        [(1000.0, 10, 5)]
    );
    // The kubelet knows that a paused process uses no CPU: 5 × 40 % ÷ 70 % = 2.9.
    assert_eq!(
        half_of_ten("pause", "utilization: 70%", 40),
        [(1000.0, 10, 3)]
    );
}

#[test]
fn a_pushed_number_below_the_minimum_holds_until_the_next_evaluation() {
    let pushed = |instances: u32| {
        let service = "instances: 6, startup: 2s, autoscale: {min: 6, max: 12, utilization: 70%, interval: 3s}";
        let push =
            format!("config: {{pushes: [{{at: 4s, set: {{services.s.instances: {instances}}}}}]}}");
        at_rate("10/s", service, &push)
    };
    let log = pushed(1);
    assert_eq!(log.scaled("s"), [(4000.0, 6, 1), (6000.0, 1, 6)]);
    assert_eq!(log.up("s").last().map(|it| it.0), Some(8000.0));
    // Kubernetes does not scale a Deployment that has no replicas.
    assert_eq!(pushed(0).scaled("s"), [(4000.0, 6, 0)]);
}
