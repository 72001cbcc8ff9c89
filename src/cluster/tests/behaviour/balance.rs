//! Balancers as callers use them. An instance has one worker and no queue, so that it refuses a request while
//! it serves another one.

use super::log::{Log, run};
use policy::Outcome::{Rejected, Success};

fn balanced(balancer: &str, instances: u32, times: &str, faults: &str) -> Log {
    run(&format!(
        "
services:
  s:
    instances: {instances}
    queue: {{capacity: 0}}
    balancer: {balancer}
    endpoints: {{e: [compute: 10ms]}}
workloads: {{w: {{target: s.e, AT({times})}}}}
faults: [{faults}]
"
    ))
}

fn refused(balancer: &str, instances: u32, times: &str) -> usize {
    balanced(balancer, instances, times, "").refused("s").len()
}

#[test]
fn round_robin_takes_one_after_the_other() {
    assert_eq!(refused("round_robin", 3, "0 1 2"), 0);
    // The fourth request goes to the instance of the first.
    assert_eq!(
        balanced("round_robin", 3, "0 1 2 3", "").refused("s"),
        [3.0]
    );
    assert_eq!(refused("round_robin", 3, "0 1 2 10 11 12 20 21 22"), 0);
}

#[test]
fn least_requests_picks_idle_instances() {
    let slow = "{at: 0s, slow: {instance: s-2, factor: 100}}";
    let log = balanced("{least_requests: {}}", 3, "0 0 0 20 40 60 80 100", slow);
    // The slow instance gets one request, and no more after it.
    let mut times: Vec<_> = log
        .calls("w->s.e")
        .iter()
        .map(|call| call.1 - call.0)
        .collect();
    times.sort_by(f64::total_cmp);
    assert_eq!(times, [10.0, 10.0, 10.0, 10.0, 10.0, 10.0, 10.0, 1000.0]);
}

#[test]
fn least_requests_knows_what_its_caller_sent_and_nothing_else() {
    let log = run("
services:
  s:
    instances: 2
    queue: {capacity: 0}
    balancer: {least_requests: {}}
    endpoints: {e: [compute: 10ms]}
workloads:
  w: {target: s.e, AT(0 1)}
  v: {target: s.e, AT(2 3)}
");
    // Both are busy, but the second caller does not know.
    assert_eq!(log.count("w->s.e", Success), 2);
    assert_eq!(log.count("v->s.e", Rejected), 2);
}

#[test]
fn a_consistent_hash_sends_a_key_to_one_instance() {
    assert_eq!(refused("{consistent_hash: {keys: 1}}", 5, "0 1 2 3 4"), 4);
    // Of a thousand keys, some belong to other instances: all five go to the same one with a probability of 1
    // in 5^4.
    assert!(refused("{consistent_hash: {keys: 1000}}", 5, "0 1 2 3 4") < 4);
}

#[test]
fn weights_are_shares() {
    assert_eq!(refused("{weighted: [0, 1]}", 2, "0 1 2"), 2);
    assert_eq!(refused("{weighted: [1, 1, 1]}", 3, "0 1 2"), 0);
    // Of three, two go to the first.
    assert_eq!(refused("{weighted: [2, 1]}", 2, "0 1 2"), 1);
    assert_eq!(refused("{weighted: [2, 1]}", 2, "0 10 20 30 40 50"), 0);
}

#[test]
fn a_crashed_instance_stays_in_the_list() {
    let crash = "{at: 0s, crash: {instance: s-1}}";
    let log = balanced("round_robin", 2, "1 2 3 4 5 6 7 8", crash);
    assert_eq!(log.count("w->s.e", policy::Outcome::Unavailable), 4);
}

#[test]
fn random_is_even() {
    let log = run("
services: {s: {instances: 4, endpoints: {e: []}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 1000/s}}}}
faults: [{at: 0s, crash: {instance: s-3}}]
");
    // 10 000 draws with p = 1/4; five standard deviations of 43.3.
    let failed = log.count("w->s.e", policy::Outcome::Unavailable);
    assert!((failed as f64 - 2500.0).abs() < 217.0, "{failed}");
}

/// The share of requests that leave zone a, where one of the two instances of `s` is down. A message between zones takes
/// 10 ms.
fn leaves(balancer: &str, notices: &str) -> f64 {
    let log = run(&format!(
        "
zones: {{a: {{}}, b: {{}}}}
network: {{between_zones: {{latency: 10ms}}}}
services:
  web: {{zone: a, workers: 999, endpoints: {{e: [call: s.e]}}}}
  s:
    instances: 4
    zones: [a, b]
    workers: 999
    balancer: {balancer}
    {notices}
    endpoints: {{e: [compute: 1ms]}}
workloads: {{w: {{target: web.e, arrivals: {{deterministic: {{rate: 500/s}}}}}}}}
faults: [{{at: 0s, crash: {{instance: s-1}}}}]
"
    ));
    let calls = log.calls("web->s.e");
    let later = calls.iter().filter(|call| call.0 > 1000.0);
    let times: Vec<f64> = later.map(|call| call.1 - call.0).collect();
    let far = times.iter().filter(|&&time| time > 20.0).count();
    far as f64 / times.len() as f64
}

#[test]
fn a_zone_with_half_of_its_instances_sends_away_what_they_cannot_take() {
    let checks = "discovery: {health_check: {interval: 100ms, timeout: 50ms, unhealthy: 1}}";
    let ejection = "outlier_ejection: {max_ejection: 100%, base_ejection_time: 300s}";
    // Half of 140 % stay, or half of 100 %. Of 4400 requests that is ±5 standard deviations of 0.7 %.
    for notices in [checks, ejection] {
        let share = leaves("priority", notices);
        assert!((share - 0.3).abs() < 0.035, "{share}");
    }
    let share = leaves("{priority: {overflow: 100%}}", checks);
    assert!((share - 0.5).abs() < 0.038, "{share}");
    // Callers that do not notice do not leave.
    assert_eq!(leaves("priority", ""), 0.0);
}

/// With one of two primaries down, Envoy keeps 1/2 × 140 % of the requests there.
#[test]
fn backups_get_what_the_primaries_cannot_take() {
    let to_backups = |faults: &str| {
        let log = run(&format!(
            "
services:
  web: {{workers: 999, endpoints: {{e: [call: s.e]}}}}
  s:
    instances: 3
    workers: 999
    balancer: {{priority: {{primaries: 2}}}}
    discovery: {{health_check: {{interval: 10ms, unhealthy: 1}}}}
    endpoints: {{e: [compute: 1ms]}}
workloads: {{w: {{target: web.e, batch: {{size: 900, at: 1s}}}}}}
faults: [{{at: 0s, slow: {{instance: s-3, factor: 10}}}}, {faults}]
"
        ));
        let calls = log.calls("web->s.e");
        calls.iter().filter(|call| call.1 - call.0 > 5.0).count() as f64 / 900.0
    };
    assert_eq!(to_backups(""), 0.0);
    // Three standard errors.
    let share = to_backups("{at: 0s, crash: {instance: s-1}}");
    assert!((share - 0.3).abs() < 0.046, "{share}");
}

#[test]
fn a_zone_aware_caller_stays_in_its_zone_where_that_is_fair() {
    // Two of each service in each zone; a message between zones takes 100 ms.
    let times = |balancer: &str| {
        let log = run(&format!(
            "
zones: {{a: {{}}, b: {{}}}}
network: {{between_zones: {{latency: 100ms}}}}
services:
  web: {{instances: 4, workers: 99, endpoints: {{e: [call: s.e]}}}}
  s:
    instances: 4
    workers: 99
    balancer: {balancer}
    endpoints: {{e: [compute: 1ms]}}
workloads: {{w: {{target: web.e, batch: {{size: 64, at: 0s}}}}}}
"
        ));
        let calls = log.calls("web->s.e");
        let quick = calls.iter().filter(|call| call.1 == 1.0).count();
        let far = calls.iter().filter(|call| call.1 == 201.0).count();
        assert_eq!(quick + far, 64);
        far
    };
    assert_eq!(times("{zone_aware: {min_cluster_size: 1}}"), 0);
    assert!(times("random") > 0);
    // With so few instances, zones are ignored.
    assert!(times("{zone_aware: {min_cluster_size: 5}}") > 0);
}

/// The share of calls that fail while one of four instances is down.
fn failing(balancer: &str, retry: &str) -> f64 {
    let log = run(&format!(
        "
zones: {{a: {{}}, b: {{}}}}
policies: {{p: [retry: {{{retry}}}]}}
services:
  web: {{instances: 2, workers: 999, endpoints: {{e: [{{call: s.e, policy: p}}]}}}}
  s: {{instances: 4, workers: 99, balancer: {balancer}, endpoints: {{e: [compute: 20ms]}}}}
workloads: {{w: {{target: web.e, keys: {{count: 1000000}}, arrivals: {{poisson: {{rate: 500/s}}}}}}}}
faults: [{{at: 0s, crash: {{instance: s-1}}}}]
"
    ));
    1.0 - log.count("web->s.e", Success) as f64 / log.calls("web->s.e").len() as f64
}

/// Every retry of a key begins at the same place, so it fails if the first place and all further picks have the dead
/// instance. The standard error of 5,000 calls is 0.006 at most; the 128 places of an instance on the ring add 0.02
/// to a quarter, and 0.015 to a sixteenth.
#[test]
fn each_further_pick_of_a_retry_hashes_to_another_place() {
    for (balancer, tolerance) in [("maglev", 0.015), ("{consistent_hash: {}}", 0.04)] {
        for (repicks, expected) in [(0, 0.25), (1, 0.0625)] {
            let seen = failing(balancer, &format!("attempts: 3, repicks: {repicks}"));
            assert!(
                (seen - expected).abs() < tolerance,
                "{balancer}, {repicks}: {seen}"
            );
        }
        // Istio picks five more times: one key in 4,096.
        assert!(
            failing(balancer, "preset: istio, retry_on: [unavailable]") < 0.002,
            "{balancer}"
        );
    }
}

#[test]
fn a_retry_at_another_instance_finds_one_with_every_balancer() {
    let in_zone = |within| format!("{{zone_aware: {{min_cluster_size: 1, within: {within}}}}}");
    for balancer in [
        "{consistent_hash: {}}",
        "{maglev: {}, max_per_instance: 50}",
        "{priority: {within: maglev}}",
        &in_zone("{consistent_hash: {}}"),
        // The dead instance has the fewest requests, and the lowest latency.
        "{least_requests: {choices: 4}}",
        "peak_ewma",
        &in_zone("least_requests"),
    ] {
        assert_eq!(
            failing(balancer, "attempts: 2, another: true"),
            0.0,
            "{balancer}"
        );
    }
}
