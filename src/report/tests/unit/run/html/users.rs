//! Tests of `run::html::users`.

use stormglass_report::run::html::users::*;
use study::record::WorkloadSeries;

#[test]
fn a_distribution_has_every_success_once() {
    // Half take 1 ms, half between 1 and 100.
    let workload = WorkloadSeries {
        ccdf: vec![(1.0, 0.5), (10.0, 0.25), (100.0, 0.0)],
        ..WorkloadSeries::default()
    };
    let plot = distribution(&workload).unwrap();
    let sum: f64 = plot.curves[0].y.iter().sum();
    assert!((sum - 1.0).abs() < 1e-12, "{sum}");
    assert!((slower(&workload.ccdf, 55.0) - 0.125).abs() < 1e-12);
    assert_eq!(slower(&workload.ccdf, 0.0), 1.0);
    assert_eq!(slower(&workload.ccdf, 1e9), 0.0);
}
