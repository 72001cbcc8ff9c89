//! Tests of `run::chart::cascade`.

use crate::unit::fixture::checkout;
use itertools::chain;
use media::chart::plot::highest;
use stormglass_report::run::chart::cascade::*;
use stormglass_report::run::chart::graph::{Graph, Part};
use study::record::Series;

#[test]
fn users_are_above_whom_they_call_and_arrows_lead_from_cause_to_effect() {
    let record = checkout();
    let graph = Graph::of(&record);
    let rows = rows(&graph, &record.series);
    let names: Vec<&str> = rows.iter().map(|row| row.name).collect();
    // Of the calls of admins one in a hundred failed, of those to inventory none.
    assert_eq!(names, ["shoppers", "gateway", "order", "payment"]);
    assert_eq!(rows[3].spans, [(120, 150)]);
    assert_eq!(arrows(&graph, &rows), [(1, 0), (2, 1), (3, 2)]);
}

#[test]
fn a_service_that_is_down_behind_a_fallback_has_no_failed_calls() {
    let mut record = checkout();
    let inventory = record.series.services.get_mut("inventory").unwrap();
    inventory.instances_up = vec![1.0; inventory.arrivals.len()];
    inventory.instances_up[120..140].fill(0.0);
    let graph = Graph::of(&record);
    let rows = rows(&graph, &record.series);
    let position = rows.iter().position(|row| row.name == "inventory").unwrap();
    assert_eq!(highest(rows[position].failing), 0.0);
    assert_eq!(Vec::from_iter(rows[position].outages()), [(120, 140)]);
    assert!(
        arrows(&graph, &rows)
            .iter()
            .all(|(callee, _)| *callee != position)
    );
}

#[test]
fn the_part_that_failed_first_is_never_left_out() {
    let parts = (0..MAX_ROWS + 2).map(|depth| Part {
        name: "",
        is_workload: false,
        depth,
        failing: vec![1.0],
        ended: vec![1000.0 - depth as f64],
        masked: Vec::new(),
        is_shielded: false,
        open: Vec::new(),
    });
    let graph = Graph {
        parts: parts.collect(),
        calls: Vec::new(),
    };
    let mut rows = rows(
        &graph,
        &Series {
            faults: Vec::new(),
            ..checkout().series
        },
    );
    assert_eq!(keep_worst(&graph, &mut rows, MAX_ROWS + 1), 2);
    let kept = rows.iter().map(|row| row.part);
    itertools::assert_equal(kept, chain(0..MAX_ROWS - 1, [MAX_ROWS + 1]));
}

#[test]
fn a_callee_that_failed_after_its_caller_has_no_arrow() {
    let mut record = checkout();
    let late = record
        .series
        .edges
        .get_mut("order->payment.charge")
        .unwrap();
    late.failed.get_mut("timeout").unwrap()[..140].fill(0.0);
    let graph = Graph::of(&record);
    let rows = rows(&graph, &record.series);
    assert_eq!(arrows(&graph, &rows), [(1, 0), (2, 1)]);
}
