//! Which figures of a sweep come first, and what is shown beside each.

use media::units::recovered_of;
use sorted::Order;
use study::is_of_workload;
use study::objectives::ObjectiveVerdict;
use study::sweep::{Outline, SweepRecord};

/// What most people ask for, of each workload.
const USUAL: [&str; 4] = [
    ".availability",
    ".latency.p99",
    ".throughput",
    ".latency.p50",
];

/// The indices of all figures: first those with an objective, then the usual ones, then the others. The second value is
/// the number of those before the others.
pub fn by_interest(record: &SweepRecord) -> (Vec<usize>, usize) {
    let compliance = record.results.iter().find_map(|r| r.compliance.as_ref());
    let rank = |at: &usize| {
        let name = &record.figures[*at].name;
        if compliance.is_some_and(|compliance| compliance.target(name).is_some()) {
            return 0;
        }
        let usual = USUAL.iter().position(|end| name.ends_with(end));
        let usual = usual.filter(|_| is_of_workload(name));
        usual.map_or(USUAL.len() + 1, |place| place + 1)
    };
    let mut order: Vec<usize> = (0..record.figures.len()).collect();
    order.order_by_key(rank);
    let first = order.iter().filter(|at| rank(at) <= USUAL.len()).count();
    (order, first)
}

/// The figures that the experiment names, or else all [`by_interest`]; and how many of them come first.
pub(super) fn in_order(outline: &Outline, record: &SweepRecord) -> (Vec<usize>, usize) {
    if outline.metrics.is_empty() {
        by_interest(record)
    } else {
        ((0..record.figures.len()).collect(), record.figures.len())
    }
}

/// The objectives of a cell, with their verdicts.
pub(crate) fn objectives(record: &SweepRecord, cell: usize) -> &[ObjectiveVerdict] {
    let compliance = record.results[cell].compliance.as_ref();
    compliance.map_or(&[], |compliance| &compliance.objectives)
}

/// If a figure is a time to recover: the share of a cell's replications that have one.
pub(crate) fn recovered(record: &SweepRecord, cell: usize, figure: usize) -> Option<f64> {
    let (name, result) = (
        recovered_of(&record.figures[figure].name)?,
        &record.results[cell],
    );
    result
        .estimate(
            result
                .figures
                .iter()
                .position(|figure| figure.name == name)?,
        )
        .mean
}
