//! New instances: their work takes longer at first, and balancers send them fewer requests.

use super::log::run_for;
use policy::Outcome::Success;

#[test]
fn the_slowdown_of_a_cold_instance_decreases() {
    // Down from 10 s to 15 s; then 5 times as slow, and 20 s later at full speed.
    let log = run_for(
        "60s",
        "
services: {s: {workers: 9, startup: 5s, warm_up: {for: 20s, slow: 5}, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 10s, for: 1us, crash: {service: s}}]
",
    );
    let calls = log.calls("w->s.e").into_iter();
    for (from, to, _) in calls.filter(|call| call.2 == Success) {
        let age = (from - 15_000.0) / 20_000.0;
        let factor = match age {
            0.0..1.0 => 5.0 - 4.0 * age,
            _ => 1.0,
        };
        // The factor falls in 50 steps, whose error is at most half a step.
        let time = to - from;
        assert!(
            (time - 10.0 * factor).abs() <= 10.0 * 4.0 / 100.0 + 1e-3,
            "{time} ms at {from}, expected {}",
            10.0 * factor
        );
    }
}

#[test]
fn a_paused_instance_stays_cold() {
    let log = run_for(
        "60s",
        "
services: {s: {warm_up: {for: 20s, slow: 5}, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, AT(50000)}}
faults: [{at: 10s, for: 1us, crash: {service: s}}, {at: 15s, for: 30s, pause: {service: s}}]
",
    );
    // It has run for 10 s of 20 s. One of the 50 steps is 0.8 ms.
    let took = log.ends("w->s.e")[0] - 50_000.0;
    assert!((took - 30.0).abs() <= 0.8, "{took}");
}

/// The share of requests that a new instance, one of four, gets in each quarter of its slow start of 40 s.
fn shares(balancer: &str) -> [f64; 4] {
    // Only the new version takes 3 ms.
    let log = run_for(
        "60s",
        &format!(
            "
services:
  s: {{instances: 4, workers: 99, startup: 1us, balancer: {balancer}, endpoints: {{e: [compute: 1ms]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 1000/s}}}}}}}}
deployments: [{{service: s, at: 10s, change: {{slow: 3}}, strategy: {{canary: {{share: 25%, for: 1h}}}}}}]
"
        ),
    );
    let mut counts = [(0.0, 0.0); 4];
    for (from, to, _) in log.calls("w->s.e") {
        let quarter = ((from - 10_000.0) / 10_000.0).floor();
        if (0.0..4.0).contains(&quarter) {
            let (new, all) = &mut counts[quarter as usize];
            *all += 1.0;
            *new += f64::from(u8::from(to - from > 2.0));
        }
    }
    counts.map(|(new, all)| new / all)
}

#[test]
fn a_new_instance_gets_its_weight_in_slow_start() {
    // The weight w rises from 0 to 1, and is at least 0.1; the share is w ÷ (3 + w). The means over the
    // quarters follow from the integral, 1 - 3 ln(3 + w); in the first quarter, the weight is 0.1 for 4 s.
    let share = |from: f64, to: f64| 1.0 - 3.0 * ((3.0 + to) / (3.0 + from)).ln() / (to - from);
    let first = 0.4 * (0.1 / 3.1) + 0.6 * share(0.1, 0.25);
    let expected = [first, share(0.25, 0.5), share(0.5, 0.75), share(0.75, 1.0)];
    for balancer in ["random", "round_robin"] {
        let shares = shares(&format!("{{{balancer}: {{}}, slow_start: 40s}}"));
        for (share, expected) in shares.into_iter().zip(expected) {
            // Of 10,000 requests.
            let error = (expected * (1.0 - expected) / 10_000.0).sqrt();
            assert!(
                (share - expected).abs() < 4.0 * error,
                "{balancer}: {share}, expected {expected}"
            );
        }
    }
    let least = shares("{least_requests: {}, slow_start: 40s}");
    assert!(least.is_sorted() && least[0] < 0.1, "{least:?}");
}
