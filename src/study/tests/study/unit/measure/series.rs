//! Tests of `measure::series`.

use measure::figures::service::{ServiceTotals, WorkerCount};
use measure::series::*;
use measure::windows::WorkloadWindow;
use stats::{Histogram, SparseHistogram};
use std::collections::BTreeMap;

#[test]
fn rates_and_quantiles_of_windows() {
    let rows = [
        WorkloadWindow {
            late: 0,
            overdue: 0,
            issued: 6,
            ended: [3, 1, 2, 0, 0, 0, 0, 0],
            quantiles: [4_000_000, 5_000_000, 5_500_000, 6_000_000, 7_000_000],
            // Of 2 ms and 4 ms.
            p99_squares: 20_000_000_000_000,
            measured: 2,
            unanswered: 1,
        },
        WorkloadWindow::default(),
    ];
    // Two replications of half a second each.
    let mut successes = Histogram::new();
    successes.record_times(2_000_000, 3);
    successes.record(4_000_000);
    let latencies = [SparseHistogram::of(&successes), SparseHistogram::default()];
    let series = workload_series(&rows, &latencies, &[1.0, 1.0], &successes, f64::INFINITY);
    assert_eq!(
        (series.issued[0], series.goodput[0], series.degraded[0]),
        (6.0, 4.0, 1.0)
    );
    assert_eq!(
        series.failed,
        BTreeMap::from([
            ("timeout".into(), vec![2.0, 0.0]),
            ("unanswered".into(), vec![1.0, 0.0])
        ])
    );
    // Those of all four successes, where the mean of the runs' own p99 is 3 ms.
    assert!((series.p50_ms[0] - 2.0).abs() < 0.002 && (series.p99_ms[0] - 4.0).abs() < 0.004);
    // t(0.975, 1) = 12.7062 times √((2² + 0²) / 1 / 2).
    assert!((series.p99_half_ms[0] - 17.97).abs() < 0.05);
    let limited = workload_series(&rows, &latencies, &[1.0, 1.0], &successes, 21.0);
    assert!(limited.p99_half_ms[0].is_nan());
    assert!(series.p50_ms[1].is_nan(), "nothing succeeded");
    let rows = [ServiceTotals {
        arrived: 4,
        completed: 2,
        refused: 1,
        queue: 6_000_000_000,
        busy: 3_000_000_000,
        up: 2_000_000_000,
        ..ServiceTotals::default()
    }];
    let series = service_series(
        &rows,
        &[2.0],
        WorkerCount {
            each: 3.0,
            instances: Some(1.0),
            are_workers: true,
        },
    );
    assert_eq!(
        (series.arrivals[0], series.completed[0], series.refused[0]),
        (2.0, 1.0, 0.5)
    );
    assert_eq!((series.queue_length[0], series.utilization[0]), (3.0, 0.5));
    assert!(series.instances.is_empty());
    // Two instances of three workers each for the first half, one for the second.
    let rows = [ServiceTotals {
        busy: 3_000_000_000,
        up: 3_000_000_000,
        instances: 3_000_000_000,
        ..ServiceTotals::default()
    }];
    let series = service_series(
        &rows,
        &[2.0],
        WorkerCount {
            each: 3.0,
            instances: None,
            are_workers: true,
        },
    );
    assert_eq!(
        (series.instances[0], series.utilization[0]),
        (1.5, 1.0 / 3.0)
    );
}
