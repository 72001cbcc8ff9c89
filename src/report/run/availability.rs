//! The availability over time, which is the only figure that is computed here: the share of requests that
//! succeeded, of those that ended in the same window.

use study::record::WorkloadSeries;

/// Availability by window; NaN if no request ended.
pub fn by_window(series: &WorkloadSeries) -> Vec<f64> {
    let windows = series.goodput.iter().zip(failed(series));
    windows
        .map(|(good, failed)| good / (good + failed))
        .collect()
}

/// Failures of all kinds per second, by window.
pub(crate) fn failed(series: &WorkloadSeries) -> Vec<f64> {
    let at = |window: usize| series.failed.values().filter_map(|v| v.get(window)).sum();
    (0..series.goodput.len()).map(at).collect()
}
