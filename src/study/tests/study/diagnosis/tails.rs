//! Where slow requests and messages spend their time, against closed forms.

use super::Case;
use stormglass_study::{Mechanism, Tail};

/// The time that slow and ordinary requests spend on a mechanism.
fn times(tail: &Tail, mechanism: Mechanism) -> [f64; 2] {
    let part = tail
        .parts
        .iter()
        .find(|part| part.reason.mechanism == mechanism);
    part.map_or([0.0; 2], |part| [part.slow_ms, part.ordinary_ms])
}

/// In M/M/1 with λ = 50/s and μ = 100/s, the latency is exponential with a mean of 20 ms. So those over 40 ms are e⁻² of all,
/// and take 60 ms. A request that takes t has found a Poisson number of others with the mean λt, and has an equal part in t:
/// its own work is (1 − exp(−λt)) ÷ λ. Over t > 40 ms that is 20 ms × (1 − e⁻² ÷ 2).
#[test]
fn the_tail_of_one_queue_is_that_of_theory() {
    let model = "
run: {duration: 40m}
slo: {latency: {p99: 40ms}}
services: {db: {endpoints: {get: [compute: {exponential: {mean: 10ms}}]}}}
workloads: {users: {target: db.get, arrivals: {poisson: {rate: 50/s}}}}";
    let tail = Case::of(model).diagnose().tails.remove(0);
    let share = tail.slow.count as f64 / (tail.slow.count + tail.ordinary.count) as f64;
    assert!((share / (-2f64).exp() - 1.0).abs() < 0.08, "{share}");
    let work = 20.0 * (1.0 - (-2f64).exp() / 2.0);
    // About 1,200 samples are slow, so a share has a standard error of 1.3 points, which is 0.8 ms; the mean has 0.7 ms.
    for (mechanism, expected) in [
        (Mechanism::SelfTime, work),
        (Mechanism::Workers, 60.0 - work),
    ] {
        let [slow, _] = times(&tail, mechanism);
        assert!((slow - expected).abs() < 3.2, "{mechanism:?}: {slow}");
    }
}

/// Each message takes 10 ms. One in twenty meets an error, and is delivered again after 2 s.
#[test]
fn late_messages_wait_for_their_redelivery() {
    let model = "
run: {duration: 2m}
slo: {queues: {jobs: {delay: {p99: 1s}}}}
services:
  api: {endpoints: {post: [publish: jobs]}}
  clerk: {workers: 50, endpoints: {handle: [compute: 10ms, fail: 5%]}}
queues: {jobs: {consumer: clerk.handle, redelivery: 2s}}
workloads: {users: {target: api.post, arrivals: {poisson: {rate: 50/s}}}}";
    let tail = Case::of(model).diagnose().tails.remove(0);
    assert_eq!(tail.subject, "queues.jobs");
    // A message that has failed once fails 1 ÷ 0.95 times in all.
    let [slow, ordinary] = times(&tail, Mechanism::Redelivery);
    assert!(
        (slow / (2_000.0 / 0.95) - 1.0).abs() < 0.05 && ordinary == 0.0,
        "{tail:?}"
    );
}
