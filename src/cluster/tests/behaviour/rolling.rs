//! Rolling updates with bounds, like those of a Kubernetes deployment: the number of instances over time, and
//! what callers notice.

use super::log::{Log, run_for};
use policy::Outcome::{Error, Success};
use stormglass_cluster::DeploymentFact::{Began, Reverted, RolledBack, RolledOut};

fn update(service: &str, deployment: &str) -> Log {
    run_for(
        "60s",
        &format!(
            "
services:
  s: {{workers: 9, startup: 10s, balancer: round_robin, {service}, endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}
deployments: [{{service: s, at: 10s, {deployment}}}]
"
        ),
    )
}

/// The number of instances that are up, with `from` at the start: each change, with the last number at each
/// instant.
fn up(log: &Log, from: i64) -> Vec<(f64, i64)> {
    let mut up: Vec<(f64, i64)> = vec![(0.0, from)];
    for (at, change) in log.up("s") {
        let (last, count) = up[up.len() - 1];
        if last == at {
            up.pop();
        }
        up.push((at, count + change));
    }
    up
}

#[test]
fn the_default_bounds_replace_a_quarter_at_a_time() {
    // With four instances, one more may exist and one fewer may be available. At 10 s one stops and two start.
    // As each of them becomes ready, an old one stops and a new one starts; again at 30 s, when there are four
    // new ones.
    let log = update("instances: 4", "strategy: {rolling: {max_surge: 25%}}");
    let expected = [(0.0, 4), (10_000.0, 3), (20_000.0, 3), (30_000.0, 4)];
    assert_eq!(up(&log, 4), expected);
    assert_eq!(
        log.deployments,
        [(10_000.0, 0, Began), (30_000.0, 0, RolledOut)]
    );
    assert_eq!(log.count("w->s.e", Success), log.calls("w->s.e").len());
}

#[test]
fn without_unavailable_instances_each_one_waits_for_its_successor() {
    let bounds = "max_surge: 1, max_unavailable: 0";
    let strategy = format!("strategy: {{rolling: {{{bounds}}}}}, change: {{slow: 3}}");
    let log = update("instances: 2", &strategy);
    assert_eq!(up(&log, 2), [(0.0, 2), (20_000.0, 2), (30_000.0, 2)]);
    let slow = |from: f64, to: f64| {
        let calls = log.calls("w->s.e").into_iter();
        let during: Vec<_> = calls.filter(|c| c.0 > from && c.0 < to).collect();
        let slow = during.iter().filter(|c| c.1 - c.0 > 20.0).count();
        slow as f64 / during.len() as f64
    };
    assert_eq!(slow(10_000.0, 19_900.0), 0.0);
    assert!((slow(20_000.0, 29_900.0) - 0.5).abs() < 0.01);
    assert_eq!(slow(30_000.0, 60_000.0), 1.0);
    // A new instance counts as available when it has been ready for 5 s.
    let strategy = format!("strategy: {{rolling: {{{bounds}, min_ready: 5s}}}}");
    let log = update("instances: 2", &strategy);
    assert_eq!(log.deployments.last(), Some(&(40_000.0, 0, RolledOut)));
}

#[test]
fn an_update_waits_for_the_readiness_probe() {
    // The endpoint of the probe takes 2 s.
    let service = "instances: 2, discovery: {kubernetes: {propagation: 0s, \
                   readiness: {timeout: 3s, endpoint: slow}}}";
    let text = format!(
        "
services:
  s: {{workers: 9, startup: 10s, {service}, shutdown: {{pre_stop: 10ms}}, endpoints: {{e: [compute: 10ms], slow: [compute: 2s]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}
deployments: [{{service: s, at: 10s, strategy: {{rolling: {{max_surge: 2, max_unavailable: 0}}}}}}]
"
    );
    let log = run_for("60s", &text);
    assert_eq!(log.deployments.last(), Some(&(22_000.0, 0, RolledOut)));
    assert_eq!(log.count("w->s.e", Success), log.calls("w->s.e").len());
}

#[test]
fn a_rollback_starts_the_old_version_beside_the_new_one() {
    let rollback = "rollback: {mode: automatic, detect: {error_rate: 50%, over: 1s, minimum: 5}}";
    let bounds = "max_surge: 1, max_unavailable: 0";
    let log = update(
        "instances: 2",
        &format!("strategy: {{rolling: {{{bounds}}}}}, change: {{errors: 1}}, {rollback}"),
    );
    // The first faulty instance is ready at 20 s, and a good one replaces it some 10 s after the alarm.
    assert!(up(&log, 2).iter().all(|(_, count)| *count >= 2));
    let calls = log.calls("w->s.e").into_iter();
    let failed: Vec<f64> = calls.filter(|c| c.2 == Error).map(|c| c.0).collect();
    let (first, last) = (failed[0], failed[failed.len() - 1]);
    assert!((20_000.0..20_200.0).contains(&first), "{first}");
    let put_back = log
        .deployments
        .iter()
        .find(|(_, _, fact)| *fact == Reverted);
    let put_back = put_back.expect("it was put back").0;
    assert!((30_000.0..32_000.0).contains(&put_back), "{put_back}");
    assert!(last < put_back, "{last}");
    let end = log.deployments.last().map(|(_, _, fact)| *fact);
    assert_eq!(end, Some(RolledBack { verified: false }));
}

#[test]
fn another_strategy_takes_over_with_the_same_number_of_instances() {
    let log = run_for(
        "60s",
        "
services: {s: {instances: 4, startup: 10s, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 1/s}}}}
deployments:
  - {service: s, at: 10s, strategy: {rolling: {max_surge: 50%, max_unavailable: 0}}}
  - {service: s, at: 15s}
",
    );
    assert_eq!(up(&log, 4).last(), Some(&(25_000.0, 4)));
}

/// Ten callers learn within a second that an instance is stopped.
fn rolled(pre_stop: &str) -> usize {
    let log = run_for(
        "60s",
        &format!(
            "
services:
  front: {{instances: 10, workers: 9, endpoints: {{e: [{{call: s.e}}]}}}}
  s:
    instances: 4
    workers: 9
    startup: 2s
    discovery: {{kubernetes: {{propagation: {{uniform: {{low: 100ms, high: 1s}}}}}}}}
    shutdown: {{pre_stop: {pre_stop}}}
    endpoints: {{e: [compute: 1ms]}}
workloads: {{w: {{target: front.e, arrivals: {{deterministic: {{rate: 1000/s}}}}}}}}
deployments: [{{service: s, at: 10s, strategy: {{rolling: {{max_surge: 1, max_unavailable: 0}}}}}}]
"
        ),
    );
    log.calls("w->front.e").len() - log.count("w->front.e", Success)
}

#[test]
fn a_pre_stop_longer_than_the_propagation_loses_nothing() {
    assert_eq!(rolled("1010ms"), 0);
    // Without `pre_stop`, each of the four instances refuses a quarter of 1000 requests a second, from callers
    // that learn of it after 550 ms on average: 550 requests. The mean of 40 draws has a standard error of 41
    // ms.
    let lost = rolled("0s") as f64;
    assert!((lost - 550.0).abs() < 4.0 * 41.0, "{lost}");
}

/// When a deployment of two instances has settled, and how many requests have failed until then. None fails later.
fn settled(service: &str, deployment: &str) -> (f64, u64) {
    let log = update(&format!("instances: 2, {service}"), deployment);
    let &(at, failed) = log.settled.last().expect("it settles");
    let all = log.calls("w->s.e").len() - log.count("w->s.e", Success);
    assert_eq!(failed, all as u64, "{service}, {deployment}");
    (at, failed)
}

/// Checks are 100 ms apart, and the second quiet one counts. Requests come every 50 ms.
#[test]
fn a_deployment_has_settled_when_no_caller_uses_an_old_instance() {
    let surge = "strategy: {rolling: {max_surge: 100%, max_unavailable: 0}}";
    // The old instances stop at 20 s, and the caller learns that 5.03 s later: those from 20 s to 25 s fail.
    let late = "discovery: {kubernetes: {propagation: 5030ms}}";
    assert_eq!(settled(late, surge), (25_200.0, 101));
    // They serve for 3 s more, or for long enough.
    let stays = |time| format!("{late}, shutdown: {{pre_stop: {time}}}");
    assert_eq!(settled(&stays("3020ms"), surge), (25_200.0, 40));
    assert_eq!(settled(&stays("8030ms"), surge), (28_200.0, 0));
    // Replaced in place, both are down from 10 s, and the caller knows the new ones at 25.03 s.
    assert_eq!(settled(late, "strategy: all_at_once"), (25_200.0, 301));
    // The new ones are slow for 10 s.
    let (warm, _) = settled("warm_up: {for: 10s, slow: 2}", surge);
    assert!((30_000.0..=30_200.0).contains(&warm), "{warm}");
    // A fixed list is updated at once.
    assert_eq!(
        settled("threading: blocking", "strategy: {rolling: {batch: 1}}"),
        (30_000.0, 0)
    );
}

#[test]
fn a_rollback_has_settled_when_no_caller_uses_a_bad_instance() {
    let bad = "strategy: {rolling: {max_surge: 100%, max_unavailable: 0}}, change: {errors: 100%}, \
               rollback: {mode: automatic, detect: {error_rate: 50%, over: 2s}}";
    let (at, _) = settled("discovery: {kubernetes: {propagation: 5030ms}}", bad);
    // Requests fail from 20 s on, when the old instances stop. After the alarm, good ones start for 10 s, and are known 5 s later.
    assert!((35_000.0..40_000.0).contains(&at), "{at}");
}
