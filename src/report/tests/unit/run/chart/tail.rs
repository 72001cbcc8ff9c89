//! Tests of `run::chart::tail`.

use crate::unit::fixture::checkout;
use media::chart::plot::CurveKind;
use stormglass_report::run::chart::tail::*;
use stormglass_report::run::chart::workloads::colored_workloads;

#[test]
fn a_tail_begins_with_all_answers_and_ends_where_there_is_no_slower_one() {
    let points = [(1.0, 0.5), (2.0, 0.1), (3.0, 0.01), (4.0, 0.0)];
    assert_eq!(
        tail(&points),
        [(1.0, 1.0), (1.0, 0.5), (2.0, 0.1), (3.0, 0.01)]
    );
}

#[test]
fn an_objective_is_a_cross_on_both_charts() {
    let record = checkout();
    let plot = by_percentile(&record, &colored_workloads(&record));
    let cross = plot.curves.last().unwrap();
    assert_eq!(
        (cross.kind, cross.name.as_str()),
        (CurveKind::Cross, "SLO p99 ≤ 400 ms")
    );
    assert_eq!(cross.x.as_ref().unwrap()[0].round(), 100.0);
    assert_eq!(cross.y, [400.0]);
    let ticks: Vec<String> = plot.x.ticks(8.0).into_iter().map(|tick| tick.1).collect();
    assert_eq!(ticks[..4], ["p50", "p90", "p99", "p99.9"]);
}
