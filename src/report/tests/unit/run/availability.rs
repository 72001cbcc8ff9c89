//! Tests of `run::availability`.

use std::collections::BTreeMap;
use stormglass_report::run::availability::*;
use study::record::WorkloadSeries;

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
