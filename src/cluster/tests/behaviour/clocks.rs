//! Faults of each instance on its own clock and of a part of a service, clients on a clock, and fan-out.

use super::log::{Log, assert_agrees, measure, run};
use policy::Outcome::{Error, Success};

/// Ten instances in turn in two zones with two nodes each: `s-1`, `s-5` and `s-9` are on `a-1`. Requests go to one after
/// the other.
fn hit_by(fault: &str) -> Log {
    run(&format!(
        "
zones: {{a: {{nodes: 2}}, b: {{nodes: 2}}}}
services:
  s: {{instances: 10, balancer: round_robin, endpoints: {{e: [compute: 1ms]}}}}
  other: {{instances: 2, endpoints: {{e: []}}}}
workloads: {{w: {{target: s.e, batch: {{size: 10, at: 1s}}}}}}
faults: [{{{fault}}}]
"
    ))
}

/// The times at which instances of a service went down, each with their number.
fn crashes(log: &Log, service: &str) -> Vec<(f64, usize)> {
    let down = log.up(service).into_iter().filter(|change| change.1 < 0);
    let times = Vec::from_iter(down.map(|change| change.0));
    times
        .chunk_by(|a, b| a == b)
        .map(|same| (same[0], same.len()))
        .collect()
}

#[test]
fn places_narrow_each_other_down() {
    for (place, hit) in [
        ("service: s, zone: a", 5),
        ("service: s, node: a-1", 3),
        ("service: s, share: 30%", 3),
        ("service: s, zone: b, share: 50%", 3),
        ("service: s, share: 1%", 1),
    ] {
        let log = hit_by(&format!("at: 0s, errors: {{{place}, ratio: 1}}"));
        assert_eq!(log.count("w->s.e", Error), hit, "{place}");
        let log = hit_by(&format!("at: 2s, for: 1s, crash: {{{place}}}"));
        assert_eq!(crashes(&log, "s"), [(2_000.0, hit)], "{place}");
        assert_eq!(log.up("s").len(), 2 * hit, "{place}");
        assert_eq!(crashes(&log, "other"), [], "{place}");
    }
    let log = hit_by("at: 0s, loss: {to: {service: s, node: a-1}, ratio: 1}");
    assert_eq!(log.count("w->s.e", Success), 7);
}

#[test]
fn each_clock_has_its_own_phase_and_the_same_period() {
    for (each, mut sizes) in [
        ("instance", vec![1; 10]),
        ("node", vec![2, 2, 3, 3]),
        ("zone", vec![5, 5]),
        ("service", vec![10]),
    ] {
        let log = hit_by(&format!(
            "mtbf: 4999ms, mttr: 1ms, each: {each}, crash: {{service: s}}"
        ));
        let all = crashes(&log, "s");
        assert_eq!(all.len(), 2 * sizes.len(), "{each}");
        let (first, second) = all.split_at(sizes.len());
        for (one, next) in first.iter().zip(second) {
            assert!(
                (next.0 - one.0 - 5_000.0).abs() < 1e-6 && one.1 == next.1,
                "{each}: {all:?}"
            );
            let size = sizes.iter().position(|size| *size == one.1);
            sizes.swap_remove(size.unwrap_or_else(|| panic!("{each}: {all:?}")));
        }
    }
}

/// An instance is paused for 200 ms of 10.2 s, so 1.96 % of the requests wait for a uniform rest of that. The slowest
/// 1 % wait for over 200 × (1 − 1 ÷ 1.96) = 98 ms, and then work for 2. A copy after 10 ms needs 2 more.
#[test]
fn a_hedge_hides_pauses_that_are_independent() {
    let p99 = |policy: &str| {
        measure(&format!(
            "
run: {{duration: 102s, warmup: 0s, replications: 4}}
policies: {{p: [{policy}]}}
services: {{jvm: {{instances: 10, workers: 64, endpoints: {{get: [compute: 2ms]}}}}}}
workloads: {{u: {{target: jvm.get, policy: p, arrivals: {{poisson: {{rate: 200/s}}}}}}}}
faults: [{{mtbf: 10s, mttr: 200ms, each: instance, pause: {{service: jvm}}}}]
"
        ))("u.latency.p99")
    };
    assert_agrees(p99("timeout: 5s"), 100.0, 0.2);
    let hedged = p99("hedge: {delay: 10ms}")[1];
    assert!((hedged - 12.0).abs() < 0.05, "{hedged}");
}

#[test]
fn batches_on_a_clock_stay_in_step() {
    let starts = |keys: &str| {
        let service = "services: {s: {endpoints: {e: []}}}";
        let log = run(&format!(
            "{service}\nworkloads: {{w: {{target: s.e, batch: {{every: 4s, {keys}}}}}}}"
        ));
        log.started("w->s.e")
    };
    // None begins when the run ends.
    assert_eq!(starts("at: 2s, size: 1"), [2e3, 6e3]);
    assert_eq!(starts("at: 1s, size: 2"), [1e3, 1e3, 5e3, 5e3, 9e3, 9e3]);
    let jittered = starts("at: 1s, size: 300, jitter: 600ms");
    assert_eq!(jittered.len(), 900);
    for (batch, at) in jittered.chunks(300).zip([1e3, 5e3, 9e3]) {
        assert!(at <= batch[0] && batch[299] <= at + 600.0, "{batch:?}");
        // The standard error of the mean is 600 ÷ √(12 × 300) = 10 ms.
        let late = batch.iter().sum::<f64>() / 300.0 - at;
        assert!((late - 300.0).abs() < 40.0, "{late}");
    }
}

/// A leaf is slow with a probability of 1 %, so one of 100 is with 1 − 0.99¹⁰⁰ = 63.4 %.
#[test]
fn a_request_waits_for_the_slowest_of_its_branches() {
    let metric = measure(
        "
run: {duration: 10s, warmup: 0s, replications: 8}
policies: {p: [timeout: 5ms]}
services:
  root: {workers: 9, endpoints: {get: [parallel: {times: 100, steps: [call: leaf.get]}]}}
  leaf: {workers: 200, endpoints: {get: [choose: [{weight: 99, steps: [wait: 1ms]}, {weight: 1, steps: [wait: 9ms]}]]}}
workloads: {w: {target: root.get, policy: p, arrivals: {deterministic: {rate: 20/s}}}}
",
    );
    assert_agrees(metric("w.availability"), 0.99_f64.powi(100), 0.15);
}
