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

/// The start of an axis of availability, chosen so that its lowest value is visible: a round share below it. If
/// nothing failed, 99 %.
pub(crate) fn floor(lowest: f64) -> f64 {
    const FLOORS: [f64; 12] = [
        0.999, 0.998, 0.995, 0.99, 0.98, 0.95, 0.9, 0.8, 0.6, 0.5, 0.25, 0.0,
    ];
    let wanted = if lowest < 1.0 {
        // Leaves some space below it.
        lowest - (1.0 - lowest) * 0.05
    } else {
        0.99
    };
    FLOORS
        .into_iter()
        .find(|floor| *floor <= wanted)
        .unwrap_or(0.0)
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

    #[test]
    fn the_floor_is_below_the_lowest() {
        assert_eq!(floor(1.0), 0.99);
        assert_eq!(floor(0.9995), 0.999);
        assert_eq!(floor(0.999), 0.998);
        assert_eq!(floor(0.93), 0.9);
        assert_eq!(floor(0.0), 0.0);
    }
}
