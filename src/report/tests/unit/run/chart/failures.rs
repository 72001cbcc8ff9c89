//! Tests of `run::chart::failures`.

use media::chart::plot::stacked;
use std::collections::BTreeMap;
use stormglass_report::run::chart::failures::*;
use study::record::WorkloadSeries;

#[test]
fn kinds_are_stacked_the_most_frequent_lowest() {
    let one = WorkloadSeries {
        failed: BTreeMap::from([
            ("error".into(), vec![1.0, 0.0]),
            ("timeout".into(), vec![1.0, 2.0]),
        ]),
        ..WorkloadSeries::default()
    };
    let two = WorkloadSeries {
        failed: BTreeMap::from([("error".into(), vec![0.5])]),
        ..WorkloadSeries::default()
    };
    let curves = by_kind([&one, &two].into_iter());
    let kinds: Vec<&str> = curves.iter().map(|c| c.name.as_str()).collect();
    // 3 and 1.5 of 4.5.
    assert_eq!(kinds, ["timeout 67 %", "error 33 %"]);
    assert_eq!(stacked(&curves), [2.5, 2.0]);
}
