//! `slo`: objectives of all workloads, of single ones, of queues, and the period that they hold over.

use super::{around_steps, complaint, model, ms};
use clock::Duration;
use stormglass_model::{LatencyQuantile, WorkloadSlo};

/// A model with the workloads `w` and `robots`, and the queue `jobs`.
fn around(slo: &str) -> String {
    format!(
        "slo: {slo}\n\
         queues: {{jobs: {{consumer: s.e}}}}\n\
         services: {{s: {{endpoints: {{e: []}}}}}}\n\
         workloads:\n  w: {{target: s.e, batch: {{size: 1}}}}\n  robots: {{target: s.e, batch: {{size: 1}}}}\n"
    )
}

#[test]
fn objectives_of_a_workload_replace_the_common_ones() {
    let slo = model(&around(
        "{availability: 99.9%, degraded: 1%, latency: {p50: 20ms, p99: 400ms}, \
          workloads: {robots: {availability: 95%, degraded: none, latency: {p99: 2s, p90: 1s}}}}",
    ))
    .slo;
    use LatencyQuantile::{P50, P90, P99};
    assert_eq!(
        slo.of_workload(0),
        WorkloadSlo {
            availability: Some(0.999),
            degraded: Some(0.01),
            latency: vec![(P50, ms(20)), (P99, ms(400))],
        }
    );
    assert_eq!(
        slo.of_workload(1),
        WorkloadSlo {
            availability: Some(0.95),
            degraded: None,
            latency: vec![(P50, ms(20)), (P90, ms(1000)), (P99, ms(2000))],
        }
    );
    let none = "{latency: {p99: 1s}, workloads: {w: {latency: none}}}";
    assert_eq!(
        model(&around(none)).slo.of_workload(0),
        WorkloadSlo::default()
    );
}

#[test]
fn a_queue_has_a_delay_and_a_period_has_days() {
    let slo = model(&around(
        "{availability: 99.9%, period: 30d, queues: {jobs: {delay: {p99: 1m}}}}",
    ))
    .slo;
    assert_eq!(slo.period, Some(Duration::from_secs(30 * 86_400)));
    assert_eq!(slo.queues, [(0, vec![(LatencyQuantile::P99, ms(60_000))])]);
    let hours = model(&around("{degraded: 1%, period: 12h}")).slo;
    assert_eq!(hours.period, Some(Duration::from_secs(12 * 3600)));
}

#[test]
fn invalid_objectives() {
    for (slo, message) in [
        ("{workloads: {robot: {availability: 9%}}}", "robot"),
        ("{queues: {job: {delay: {p99: 1s}}}}", "job"),
        ("{queues: {jobs: {}}}", "needs `delay` or `lost`"),
        ("{orders: {wrong: 1%}}", "follows no orders"),
        ("{availability: 9%, period: 0d}", "above 0"),
        (
            "{latency: {p99: 1s}, period: 30d}",
            "`period` needs `availability` or `degraded`",
        ),
        ("{availability: 9%, period: soon}", "duration"),
    ] {
        let complaint = complaint(&around(slo));
        assert!(complaint.contains(message), "{slo}: {complaint}");
    }
    let without = format!(
        "slo: {{queues: {{q: {{delay: {{p99: 1s}}}}}}}}\n{}",
        around_steps("[]")
    );
    assert!(complaint(&without).contains("no `queues`"));
}
