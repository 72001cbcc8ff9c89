//! Fractions of cores, CPU quotas, and contention between requests.

use super::log::run;

/// Start and end of requests of 30 ms at these times, at one instance with these settings.
fn calls(settings: &str, times: &str, faults: &str) -> Vec<(f64, f64)> {
    let log = run(&format!(
        "
services: {{s: {{{settings}, endpoints: {{e: [compute: 30ms]}}}}}}
workloads: {{w: {{target: s.e, AT({times})}}}}
faults: [{faults}]
"
    ));
    let calls = log.calls("w->s.e");
    calls
        .into_iter()
        .map(|(began, ended, _)| (began, ended))
        .collect()
}

const QUOTA: &str = "cores: 0.2, quota: {period: 100ms}";

#[test]
fn a_fraction_of_a_core_slows_work_in_proportion() {
    assert_eq!(calls("cores: 0.5", "0", ""), [(0.0, 60.0)]);
    // Two share half a core, and three one and a half.
    let two = calls("workers: 2, cores: 0.5", "0 0", "");
    assert_eq!(two, [(0.0, 120.0); 2]);
    let three = calls("workers: 3, cores: 1.5", "0 0 0", "");
    assert_eq!(three, [(0.0, 60.0); 3]);
    // Alone, none is faster than one core.
    assert_eq!(calls("workers: 3, cores: 1.5", "0", ""), [(0.0, 30.0)]);
}

#[test]
fn work_is_throttled_when_the_quota_is_used_up() {
    // 20 ms, a wait of 80, and the other 10.
    assert_eq!(calls(QUOTA, "0", ""), [(0.0, 110.0)]);
    // A quota that is enough costs nothing.
    let enough = "cores: 0.3, quota: {period: 100ms}";
    assert_eq!(calls(enough, "0", ""), [(0.0, 30.0)]);
}

#[test]
fn quota_periods_start_with_the_first_work() {
    // The second has 10 ms of the period from 210 to 310 ms, and the 20 of the next.
    let expected = [(10.0, 120.0), (300.0, 330.0)];
    assert_eq!(calls(QUOTA, "10 300", ""), expected);
}

#[test]
fn concurrent_requests_share_the_quota() {
    // Two cores use 20 ms in 10: 20 ms of each are left, of which 10 are done from 100 to 110 ms, and 10 from 200.
    let two = format!("workers: 2, {QUOTA}");
    assert_eq!(calls(&two, "0 0", ""), [(0.0, 210.0); 2]);
    // On a machine with one core they take turns: 10 ms each in 20.
    let one_core = "workers: 2, cores: 0.2, quota: {period: 100ms, node_cores: 1}";
    assert_eq!(calls(one_core, "0 0", ""), [(0.0, 220.0); 2]);
}

#[test]
fn a_request_that_arrives_during_throttling_waits() {
    // At 100 ms, 10 ms of the first are left and 30 of the second. They share the quota until both have done 10;
    // 20 ms are left of the second for the period from 200 on.
    let two = format!("workers: 2, {QUOTA}");
    let expected = [(0.0, 110.0), (50.0, 220.0)];
    assert_eq!(calls(&two, "0 50", ""), expected);
}

#[test]
fn slow_work_uses_more_of_a_quota_and_paused_work_none() {
    // 60 ms of core time.
    let slow = "{at: 0s, slow: {service: s, factor: 2}}";
    assert_eq!(calls(QUOTA, "0", slow), [(0.0, 220.0)]);
    // 10 ms by 10; from 210 on it has the whole quota of that period.
    let pause = "{at: 10ms, for: 200ms, pause: {service: s}}";
    assert_eq!(calls(QUOTA, "0", pause), [(0.0, 230.0)]);
}

#[test]
fn requests_in_service_slow_each_other_down() {
    for scheduling in ["", "scheduling: processor_sharing, cores: 9, "] {
        let found = |contention: &str, times: &str| {
            let settings = format!("workers: 9, {scheduling}contention: {contention}");
            calls(&settings, times, "")
        };
        // 1 + 0.1 × 1, and 1 + 0.1 × 2 + 0.05 × 3 × 2 times as long.
        assert_eq!(found("{alpha: 10%}", "0"), [(0.0, 30.0)]);
        assert_eq!(found("{alpha: 10%}", "0 0"), [(0.0, 33.0); 2]);
        let both = "{alpha: 10%, beta: 5%}";
        assert_eq!(found(both, "0 0 0"), [(0.0, 45.0); 3]);
        // The first is alone for 8 ms, and then has 22 left; so has the second when that has ended.
        let expected = [(0.0, 32.2), (8.0, 40.2)];
        assert_eq!(found("{alpha: 10%}", "0 8"), expected);
    }
}

#[test]
fn waiting_does_not_slow_other_work() {
    let log = run("
services:
  s: {workers: 9, contention: {alpha: 50%}, endpoints: {e: [wait: 10ms, compute: 10ms]}}
workloads: {w: {target: s.e, AT(0 10)}}
");
    // The second waits while the first computes. Busy workers are those that hold a request, as without it.
    let calls: Vec<_> = log.calls("w->s.e").iter().map(|c| (c.0, c.1)).collect();
    assert_eq!(calls, [(0.0, 20.0), (10.0, 30.0)]);
    assert_eq!(log.busy("s"), [(0.0, 1), (10.0, 2), (20.0, 1), (30.0, 0)]);
}

#[test]
fn a_slower_processor_stretches_only_our_own_cpu_time() {
    let latency = |settings: &str, requests: u32| {
        let metric = super::log::measure(&format!(
            "run: {{duration: 9s, work: 2}}
services: {{s: {{workers: 99, {settings}, endpoints: {{e: [compute: 100ms]}}}}}}
workloads: {{w: {{target: s.e, batch: {{size: {requests}}}}}}}"
        ));
        metric("w.latency.mean")[1].round()
    };
    assert_eq!(latency("cores: 1", 1), 200.0);
    assert_eq!(latency("external: true", 1), 100.0);
    assert_eq!(latency("cores: 1, cpu_share: 10%", 1), 110.0);
    // Each request takes 20 ms of the one core.
    assert_eq!(latency("cores: 1, cpu_share: 10%", 50), 1000.0);
}
