//! The availability over time, which is the only figure that is computed here: the share of requests that
//! succeeded, of those that ended in the same window.

use study::record::WorkloadSeries;

/// Availability by window; NaN if no request ended.
pub(crate) fn by_window(series: &WorkloadSeries) -> Vec<f64> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn every_failure_counts_and_an_empty_window_has_no_share() {
        let series = WorkloadSeries {
            goodput: vec![8.0, 0.0, 3.0],
            failed: BTreeMap::from([
                ("error".into(), vec![1.0, 0.0, 0.0]),
                ("timeout".into(), vec![1.0, 0.0, 0.0]),
            ]),
            ..WorkloadSeries::default()
        };
        let share = by_window(&series);
        assert_eq!(share[0], 0.8);
        assert!(share[1].is_nan());
        assert_eq!(share[2], 1.0);
    }
}
