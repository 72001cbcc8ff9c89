//! Tests of `run::csv_files::timeseries`.

use crate::unit::fixture::{checkout, empty};
use crate::unit::run::csv_files::tests::rows;
use stormglass_report::run::csv_files::timeseries::*;

#[test]
fn a_window_has_a_row_per_subject() {
    let mut record = checkout();
    record.series.window_s = 0.1;
    let shoppers = record.series.workloads.get_mut("shoppers").unwrap();
    shoppers.issued[3] = 201.5;
    shoppers.goodput[3] = 200.0;
    shoppers.degraded[3] = 0.0;
    for values in shoppers.failed.values_mut() {
        values[3] = 0.75;
    }
    shoppers.p50_ms[3] = 40.0;
    shoppers.p90_ms[3] = 50.0;
    shoppers.p95_ms[3] = 60.0;
    shoppers.p99_9_ms[3] = 90.0;
    shoppers.p99_ms[3] = f64::NAN;
    let rows = rows(&timeseries(&record).unwrap());
    assert_eq!(
        rows[0].join(","),
        "time_s,scope,name,rate,goodput,degraded,failed_timeout,failed_rejected,\
         failed_unavailable,failed_error,failed_aborted,p50_ms,p90_ms,p95_ms,p99_ms,\
         p99_9_ms,queue_length,utilization,breakers_open,failed_share,degraded_share,slow_share,\
         in_use,wasted,instances_up,failed_starts,oldest_s"
    );
    // Two workloads, four services, one edge with a breaker.
    assert_eq!(rows.len(), 1 + 600 * 7);
    let find = |scope: &str, name: &str| {
        let row = rows.iter().find(|r| r[..3] == ["0.3", scope, name]);
        row.unwrap()[3..19].join(",")
    };
    assert_eq!(
        find("workload", "shoppers"),
        "201.5,200,0,0.75,0.75,0,0,0,40,50,60,,90,,,"
    );
    assert_eq!(find("service", "order"), "220,219,,,1,,,,,,,,,2.5,0.64,");
    assert_eq!(find("call", "gateway->order.create"), ",,,,,,,,,,,,,,,0.25");
}

#[test]
fn a_run_without_measurements_has_headings_alone() {
    assert_eq!(rows(&timeseries(&empty()).unwrap()).len(), 1);
}
