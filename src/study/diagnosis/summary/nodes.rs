//! Nodes that run out of cores, and instances that find no room.

use crate::content::explanation::{Finding, FindingKind};
use crate::units::{figure, share};
use record::RunRecord;

/// A node that is out of cores for a smaller share of the time is not reported.
const MIN_TIME: f64 = 0.01;

/// The node that was out of cores for longest, and the services whose instances had no room.
pub(super) fn findings(record: &RunRecord) -> Vec<Finding> {
    let waited = record.services.iter().filter_map(|(name, service)| {
        let count = service
            .mean("unplaced")
            .filter(|count| *count >= MIN_TIME)?;
        let words = format!(
            "on average, {} instances of `{name}` wait for room on a node",
            figure(count)
        );
        Some(Finding::new(FindingKind::NoRoom, name, words))
    });
    full_node(record).into_iter().chain(waited).collect()
}

fn full_node(record: &RunRecord) -> Option<Finding> {
    let times = record
        .nodes
        .iter()
        .filter_map(|it| Some((it, it.1.mean("exhausted")?)));
    let full = Vec::from_iter(times.filter(|(_, time)| *time >= MIN_TIME));
    let &((name, node), time) = full.iter().rev().max_by(|a, b| a.1.total_cmp(&b.1))?;
    let words = format!(
        "node `{name}` has no free cores for {} of the time: `{}` does {} of its work",
        share(time),
        node.word("largest.name"),
        share(node.mean("largest.share")?),
    );
    Some(Finding::new(FindingKind::FullNode, name, words))
}
