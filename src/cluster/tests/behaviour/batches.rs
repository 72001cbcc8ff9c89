//! Workers that compute for several requests at once.

use super::log::{Log, assert_agrees, measure, run};
use policy::Outcome::{Rejected, Success, Timeout, Unavailable};

const CALLS: &str = "w->gpu.infer";

/// A batch of n takes 10 + n ms; it has at most three requests, of which the first waits for at most 5 ms.
fn gpu(keys: &str, workload: &str, fault: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: 8ms]}}
services:
  gpu: {{{keys} batching: {{max_size: 3, max_wait: 5ms, per_item: 1ms}}, endpoints: {{infer: [compute: 10ms]}}}}
workloads: {{w: {{target: gpu.infer, {workload}}}}}
faults: [{fault}]
"
    ))
}

#[test]
fn a_batch_begins_when_it_is_full_or_its_oldest_request_has_waited() {
    assert_eq!(gpu("", "AT(0 1 2)", "").ends(CALLS), [15.0; 3]);
    let log = gpu("", "AT(0 4)", "");
    assert_eq!(log.ends(CALLS), [17.0; 2]);
    assert_eq!(log.served("gpu"), [(0.0, 5.0), (4.0, 5.0)]);
    assert_eq!(log.busy("gpu"), [(5.0, 1), (17.0, 0)]);
}

#[test]
fn requests_gather_while_the_workers_are_busy() {
    // The fourth has waited long enough at 13, when the worker is free; the last one waits from 24 to 29.
    let log = gpu("", "AT(0 0 0 1 24)", "");
    assert_eq!(log.ends(CALLS), [13.0, 13.0, 13.0, 24.0, 40.0]);
    let log = gpu("workers: 2,", "AT(0 0 0 1)", "");
    assert_eq!(log.ends(CALLS), [13.0, 13.0, 13.0, 17.0]);
}

#[test]
fn only_requests_that_wait_for_a_worker_need_room_in_the_queue() {
    let log = gpu("queue: {capacity: 1},", "AT(0 0 0 1 2)", "");
    assert_eq!(log.refused("gpu"), [2.0]);
    assert_eq!(
        (log.count(CALLS, Success), log.count(CALLS, Rejected)),
        (4, 1)
    );
}

#[test]
fn faults_act_on_a_batch_in_progress() {
    let full = |fault| gpu("", "AT(0 0 0)", fault);
    assert_eq!(
        full("{at: 3ms, for: 20ms, pause: {service: gpu}}").ends(CALLS),
        [33.0; 3]
    );
    assert_eq!(
        full("{at: 3ms, slow: {service: gpu, factor: 2}}").ends(CALLS),
        [23.0; 3]
    );
    let log = gpu(
        "",
        "AT(0 0 0 6)",
        "{at: 3ms, for: 1ms, crash: {service: gpu}}",
    );
    assert_eq!(
        log.calls(CALLS)[2..],
        [(0.0, 3.0, Unavailable), (6.0, 22.0, Success)]
    );
}

#[test]
fn a_batch_keeps_its_worker_when_its_requests_are_cancelled() {
    let log = gpu("abandoned: cancel,", "policy: short, AT(0 0 0)", "");
    assert_eq!(log.count(CALLS, Timeout), 3);
    assert_eq!(log.busy("gpu"), [(0.0, 1), (13.0, 0)]);
    // Cancelled or served, they waste all of it.
    for log in [log, gpu("", "policy: short, AT(0 0 0)", "")] {
        let wasted = log.wasted("gpu");
        assert!((wasted - 13.0).abs() < 1e-5, "{wasted}");
    }
}

/// One server takes up to b requests for an exponential time. While it is busy, the number that wait is geometric with
/// the ratio r for which r + r² + … + r^b = λ/μ. It is idle with the probability p = (1 − r) ÷ (1 − r + λ/μ), and
/// p (λ/μ) r ÷ (1 − r)² requests wait. With b = 4 and r = 0.8, λ/μ is 2.3616.
#[test]
fn batches_agree_with_the_bulk_service_queue() {
    let metric = measure(
        "
run: {duration: 60s, warmup: 2s, replications: 10}
services: {gpu: {batching: {max_size: 4}, endpoints: {infer: [compute: {exponential: {mean: 10ms}}]}}}
workloads: {w: {target: gpu.infer, arrivals: {poisson: {rate: 236.16/s}}}}
",
    );
    let (load, r) = (2.3616, 0.8);
    let idle = (1.0 - r) / (1.0 - r + load);
    let waiting = idle * load * r / ((1.0 - r) * (1.0 - r));
    assert_agrees(
        metric("w.latency.mean"),
        1e3 * waiting / 236.16 + 10.0,
        0.06,
    );
    assert_agrees(metric("services.gpu.utilization"), 1.0 - idle, 0.01);
    assert_agrees(
        metric("services.gpu.batches.size"),
        load / (1.0 - idle),
        0.02,
    );
}
