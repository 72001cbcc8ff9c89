//! Nodes with cores: how instances share them, and where instances find room.

use super::log::{Log, assert_agrees, measure, run, run_for};
use policy::Outcome::Success;
use stormglass_cluster::{Link, RootCause};

/// When the requests of two services end. Each has 30 ms of work, and arrives at these times.
fn ends(cores: f64, [(a, at_a), (b, at_b)]: [(&str, &str); 2], faults: &str) -> [Vec<f64>; 2] {
    let log = run(&format!(
        "
zones: {{z: {{cores: {cores}}}}}
services:
  a: {{workers: 9, {a} endpoints: {{e: [compute: 30ms]}}}}
  b: {{workers: 9, {b} endpoints: {{e: [compute: 30ms]}}}}
workloads: {{u: {{target: a.e, AT({at_a})}}, v: {{target: b.e, AT({at_b})}}}}
faults: [{faults}]
"
    ));
    ["u->a.e", "v->b.e"].map(|edge| log.ends(edge))
}

#[test]
fn without_requests_each_request_that_computes_gets_an_equal_share() {
    // Three share the core from 0 to 90.
    assert_eq!(
        ends(1.0, [("", "0 0"), ("", "0")], ""),
        [vec![90.0; 2], vec![90.0]]
    );
    // One thread for both requests of `a`: it has half of the core until 60, and 30 ms of work left.
    assert_eq!(
        ends(1.0, [("cores: 1,", "0 0"), ("", "0")], ""),
        [vec![90.0; 2], vec![60.0]]
    );
    // No request is faster than one core.
    assert_eq!(
        ends(8.0, [("", "0 0"), ("", "0")], ""),
        [vec![30.0; 2], vec![30.0]]
    );
}

#[test]
fn requests_are_weights_and_what_one_leaves_goes_to_the_others() {
    let (large, small) = ("requests: {cpu: 0.75},", "requests: {cpu: 0.25},");
    // `a` needs 40 ms at three quarters. `b` has done 10 by then, and is alone.
    assert_eq!(
        ends(1.0, [(large, "0"), (small, "0")], ""),
        [[40.0], [60.0]]
    );
    // `a` could have 1.5 of two cores, but uses one. The two requests of `b` get the other, then one each.
    assert_eq!(
        ends(2.0, [(large, "0"), (small, "0 0")], ""),
        [vec![30.0], vec![45.0; 2]]
    );
}

#[test]
fn only_the_cpu_share_of_work_takes_cores() {
    // Four requests need a quarter of a core each; with a fifth that needs a whole one, all run at half speed.
    let quarter = ("cpu_share: 25%,", "0 0 0 0");
    assert_eq!(
        ends(1.0, [quarter, ("", "0")], ""),
        [vec![60.0; 4], vec![60.0]]
    );
    assert_eq!(
        ends(1.0, [quarter, ("", "100")], ""),
        [vec![30.0; 4], vec![130.0]]
    );
}

#[test]
fn a_quota_throttles_on_top_of_the_share() {
    // At half a core, `a` uses its 20 ms by 40, and does the other 10 from 100. `b` has 10 ms left at 40.
    let limited = ("cores: 0.2, quota: {period: 100ms},", "0");
    assert_eq!(ends(1.0, [limited, ("", "0")], ""), [[110.0], [50.0]]);
    // A tenth of the core is within the quota of every period.
    let nine = ("", "0 0 0 0 0 0 0 0 0");
    assert_eq!(
        ends(1.0, [limited, nine], ""),
        [vec![300.0], vec![300.0; 9]]
    );
}

#[test]
fn a_paused_instance_leaves_its_share_and_a_slow_one_keeps_it() {
    let both = [("", "0"), ("", "0")];
    // 5 ms each by 10. `b` is alone from then on, and `a` from 50.
    let pause = "{at: 10ms, for: 40ms, pause: {service: a}}";
    assert_eq!(ends(1.0, both, pause), [[75.0], [35.0]]);
    // `a` has 60 ms of work, of which it has done half at 60.
    let slow = "{at: 0ms, slow: {service: a, factor: 2}}";
    assert_eq!(ends(1.0, both, slow), [[90.0], [60.0]]);
}

#[test]
fn a_timeout_names_the_neighbour_that_took_the_core() {
    let log = run("
zones: {z: {cores: 1}}
policies: {short: [timeout: 40ms]}
services: {web: {endpoints: {e: [compute: 30ms]}}, batch: {endpoints: {e: [compute: 1s]}}}
workloads: {u: {target: web.e, policy: short, AT(5)}, v: {target: batch.e, AT(0)}}
");
    let (service, why) = (0, RootCause::Neighbour(1));
    assert_eq!(log.causes, [(45.0, vec![Link::Computing { service, why }])]);
}

/// 30 and 40 requests a second of 10 ms: together they are one M/M/1 queue, with a mean of 10 ms ÷ (1 − 0.7).
#[test]
fn two_services_on_one_core_are_one_queue() {
    let service = "{workers: 1000, endpoints: {e: [compute: {exponential: {mean: 10ms}}]}}";
    let metric = measure(&format!(
        "
run: {{duration: 200s, warmup: 5s, replications: 24}}
zones: {{z: {{cores: 1}}}}
services: {{a: {service}, b: {service}}}
workloads:
  u: {{target: a.e, arrivals: {{poisson: {{rate: 30/s}}}}}}
  v: {{target: b.e, arrivals: {{poisson: {{rate: 40/s}}}}}}
"
    ));
    for workload in ["u", "v"] {
        assert_agrees(
            metric(&format!("{workload}.latency.mean")),
            10.0 / 0.3,
            0.03,
        );
    }
    assert_agrees(metric("nodes.z-1.utilization"), 0.7, 0.01);
    // Work waits while there are two or more requests.
    assert_agrees(metric("nodes.z-1.full"), 0.49, 0.02);
}

/// Two that never rest share the core as their requests: 3 to 1 of 100 requests a second.
#[test]
fn busy_services_share_a_core_as_their_requests() {
    let work = "endpoints: {e: [compute: {exponential: {mean: 10ms}}]}";
    let metric = measure(&format!(
        "
run: {{duration: 100s, warmup: 1s, replications: 8}}
zones: {{z: {{cores: 1}}}}
services: {{a: {{requests: {{cpu: 0.6}}, {work}}}, b: {{requests: {{cpu: 0.2}}, workers: 5, {work}}}}}
workloads:
  u: {{target: a.e, closed: {{users: 2, think: 0s}}}}
  v: {{target: b.e, closed: {{users: 5, think: 0s}}}}
"
    ));
    assert_agrees(metric("u.throughput"), 75.0, 0.03);
    assert_agrees(metric("v.throughput"), 25.0, 0.03);
}

/// Instances of one core each, which take 50 ms to start.
fn placed(zones: &str, instances: u32, faults: &str) -> Log {
    run(&format!(
        "
zones: {{{zones}}}
services:
  s: {{instances: {instances}, requests: {{cpu: 1}}, startup: 50ms, balancer: round_robin, endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: s.e, AT(0 20 40 60 500 520 540 560)}}}}
faults: [{faults}]
"
    ))
}

const LOSS: &str = "{at: 100ms, for: 1s, crash: {node: a-1}}";

#[test]
fn an_instance_without_room_waits_and_gets_no_requests() {
    let log = run("
zones: {a: {cores: 2}}
services: {s: {instances: 3, requests: {cpu: 1}, balancer: round_robin, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, AT(0 1 2)}}
");
    // The third request waits for the first instance.
    assert_eq!(log.ends("w->s.e"), [10.0, 11.0, 20.0]);
    assert_eq!(log.count("w->s.e", Success), 3);
}

#[test]
fn the_instances_of_a_lost_node_start_where_there_is_room() {
    for (zones, back) in [
        ("a: {nodes: 2, cores: 2, reschedule_after: 0s}", 150.0),
        ("a: {cores: 1, reschedule_after: 0s}, b: {cores: 2}", 150.0),
        ("a: {nodes: 2, cores: 2, reschedule_after: 200ms}", 350.0),
        // The node is back first, or the other one is full.
        ("a: {nodes: 2, cores: 2, reschedule_after: 2s}", 1150.0),
        ("a: {nodes: 2, cores: 1, reschedule_after: 0s}", 1150.0),
        // Nothing says that instances move.
        ("a: {nodes: 2, cores: 2}", 1150.0),
    ] {
        assert_eq!(
            placed(zones, 2, LOSS).up("s"),
            [(100.0, -1), (back, 1)],
            "{zones}"
        );
    }
    // The crash of an instance is no loss of its node.
    let crash = "{at: 100ms, for: 1s, crash: {instance: s-1}}";
    assert_eq!(
        placed("a: {nodes: 2, cores: 2, reschedule_after: 0s}", 2, crash).up("s"),
        [(100.0, -1), (1150.0, 1)]
    );
}

#[test]
fn the_instances_of_a_frozen_node_leave_it_too() {
    let zones = "a: {nodes: 2, cores: 2, reschedule_after: 200ms}";
    let paused = |lasts| {
        placed(
            zones,
            2,
            &format!("{{at: 100ms, for: {lasts}, pause: {{node: a-1}}}}"),
        )
    };
    let log = paused("1s");
    assert_eq!(log.up("s"), [(300.0, -1), (350.0, 1)]);
    assert_eq!(log.ends("w->s.e")[4..], [510.0, 530.0, 550.0, 570.0]);
    assert_eq!(paused("150ms").up("s"), []);
}

#[test]
fn cores_that_are_never_short_do_not_change_what_a_lost_node_costs() {
    let calls = |size: &str, discovery: &str, fault: &str| {
        let text = format!(
            "
zones: {{a: {{nodes: 2, {size}}}}}
policies: {{p: [timeout: 1s]}}
services:
  s: {{instances: 2, workers: 8, startup: 5s, balancer: round_robin, discovery: {discovery}, endpoints: {{e: [compute: 5ms]}}}}
workloads: {{w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 2/s}}}}}}}}
faults: [{{at: 60250ms, for: 8m, {fault}}}]
"
        );
        run_for("10m", &text).calls("w->s.e")
    };
    let (kubernetes, vanishes) = (
        "{kubernetes: {propagation: 0s}}",
        "crash: {node: a-1, mode: blackhole}",
    );
    // Every second call fails during the 50 s of `node_timeout`.
    let failed = calls("cores: 4", kubernetes, vanishes)
        .into_iter()
        .filter(|call| call.2 != Success);
    assert_eq!(failed.count(), 50);
    for discovery in [
        "static",
        kubernetes,
        "{health_check: {}}",
        "{dns: {ttl: 5s}}",
    ] {
        for fault in [vanishes, "crash: {node: a-1}", "pause: {node: a-1}"] {
            let failures = |size| {
                calls(size, discovery, fault)
                    .into_iter()
                    .filter(|call| call.2 != Success)
            };
            assert!(failures("cores: 8").eq(failures("")), "{discovery} {fault}");
        }
    }
}

#[test]
fn cores_move_no_instance_that_requests_nothing() {
    for size in ["", "cores: 8"] {
        let log = run(&format!(
            "
zones: {{a: {{nodes: 3, {size}}}}}
services: {{s: {{instances: 2, endpoints: {{e: []}}}}, t: {{endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, AT(0)}}}}
faults: [{{at: 1s, crash: {{node: a-2}}}}]
"
        ));
        // The second service begins on the second node.
        assert_eq!(log.up("t"), [(1000.0, -1)], "{size}");
    }
}

#[test]
fn reschedule_says_where_an_instance_of_a_lost_node_starts() {
    // The node is back at 1100 ms, and a start takes 50 ms.
    for (nodes, mode, back) in [
        (2, "own_zones", 150.0),
        (2, "never", 1150.0),
        (1, "own_zones", 1150.0),
        (1, "any_zone", 150.0),
    ] {
        let log = run(&format!(
            "
zones: {{a: {{nodes: {nodes}, cores: 1, reschedule_after: 0s}}, b: {{cores: 1}}}}
services: {{s: {{zone: a, reschedule: {mode}, startup: 50ms, endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, AT(0 500)}}}}
faults: [{LOSS}]
"
        ));
        assert_eq!(log.up("s"), [(100.0, -1), (back, 1)], "{nodes} {mode}");
    }
}

#[test]
fn an_instance_that_has_moved_has_the_faults_of_its_new_node() {
    let faults = format!(
        "{{at: 0ms, slow: {{node: a-1, factor: 2}}}}, {{at: 0ms, slow: {{node: a-2, factor: 1.5}}}}, {LOSS}, \
         {{at: 2s, for: 1s, crash: {{node: a-1}}}}, {{at: 4s, for: 1s, crash: {{node: a-2}}}}"
    );
    let log = placed("a: {nodes: 2, cores: 1, reschedule_after: 0s}", 1, &faults);
    assert_eq!(
        log.ends("w->s.e"),
        [20.0, 40.0, 60.0, 80.0, 515.0, 535.0, 555.0, 575.0]
    );
    assert_eq!(
        log.up("s"),
        [(100.0, -1), (150.0, 1), (4000.0, -1), (4050.0, 1)]
    );
}

/// The work needs 0.7 cores, and the target is half of a request of 0.5: three instances. Two fit on the node.
fn scaled(more: &str) -> Log {
    let text = format!(
        "
zones: {{a: {{cores: 1}}}}
services:
  s: {{workers: 8, requests: {{cpu: 0.5}}, autoscale: {{max: 9, utilization: 50%, interval: 1s{more}}}, endpoints: {{e: [compute: 7ms]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
"
    );
    run_for("5s", &text)
}

#[test]
fn an_autoscaler_aims_at_a_share_of_the_request_and_needs_room() {
    let log = scaled("");
    assert_eq!(log.scaled("s").last(), Some(&(1000.0, 1, 3)));
    assert_eq!(log.up("s"), [(1000.0, 1)]);
    assert_eq!(
        scaled(", node_startup: 2s").up("s"),
        [(1000.0, 1), (3000.0, 1)]
    );
}
