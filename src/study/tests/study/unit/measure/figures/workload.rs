//! Tests of `measure::figures::workload`.

use crate::unit::testing;
use stormglass_study::{Options, Progress, run};

#[test]
fn the_spread_of_latencies_is_their_standard_deviation() {
    let model = testing::model(
        "
name: spread
run: {duration: 1s}
services: {s: {workers: 1, endpoints: {e: [{compute: 10ms}]}}}
workloads: {w: {target: s.e, batch: {size: 2, at: 100ms}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    // One waits for the other: 10 and 20 ms, each 5 away from the mean. Buckets are 0.1 % wide.
    let spread = record.workloads["w"].mean("latency_ms.sd").unwrap();
    assert!((spread - 5.0).abs() < 0.02, "{spread}");
}

/// 6,000 requests in 60 s, of which 20 % fail: as much as 12 s of outage. The standard error of the share is
/// √(0.2 × 0.8 ÷ 6,000) = 0.005, or 0.31 s. With `optional`, the same requests get a degraded answer.
#[test]
fn the_used_error_budget_is_a_metric() {
    for (optional, at, name) in [
        (false, 0, "u.error_budget_used"),
        (true, 1, "u.degraded_budget_used"),
    ] {
        let model = testing::model(&format!(
            "
run: {{duration: 60s, warmup: 0s, replications: 1}}
slo: {{availability: 99%, degraded: 1%, period: 24h}}
services:
  app: {{workers: 9, endpoints: {{get: [{{call: db.get, optional: {optional}}}]}}}}
  db: {{workers: 9, endpoints: {{get: [{{fail: 20%}}]}}}}
workloads: {{u: {{target: app.get, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
"
        ));
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        let used_s = record.metrics[name].mean.unwrap() / 1e3;
        assert!((used_s - 12.0).abs() < 4.0 * 0.31, "{name}: {used_s}");
        assert!((record.slo[at].budget.unwrap().used_s - used_s).abs() < 1e-9);
        // A section of the run uses less than the whole run.
        assert!(!record.within_run.unwrap().metrics.contains_key(name));
    }
}
