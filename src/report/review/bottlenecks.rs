//! The resources of today's system after the loss that the plan is for.

use super::words::{self, resource, whole_percent};
use crate::units::listed;
use itertools::Itertools;
use study::PurchasedUnit;
use study::review::{Case, Fill, Review};

/// A resource, and what a loss leaves of it.
pub(super) struct Bottleneck<'a> {
    pub(super) fill: &'a Fill,
    /// Its utilization at today's peak.
    pub(super) busy: f64,
    /// The load at which it is full, and the months until then.
    pub(super) full_at: f64,
    pub(super) months: Option<f64>,
    /// Whether that date is when the nodes have no room for what their instances request.
    pub(super) lacks_room: bool,
}

/// The kind of loss that [`all`] describes; `None` with everything up.
pub(super) fn loss(record: &Review) -> Option<&'static str> {
    record.timeline.as_ref()?.fills.first()?;
    Some(record.plan.as_ref()?.survives?.name())
}

/// Whether the workloads have forecasts of their own, so that a load says something only together with its month.
pub(super) fn is_mixed(record: &Review) -> bool {
    record.timeline.as_ref().is_some_and(|plan| {
        plan.months
            .iter()
            .any(|month| month.capacity_today.is_some())
    })
}

/// The first to run out comes first.
pub(super) fn all(record: &Review) -> Vec<Bottleneck<'_>> {
    let timeline = record.timeline.as_ref();
    let purchases = timeline.iter().flat_map(|it| &it.purchases);
    let more_nodes = purchases.filter(|it| {
        it.amount
            .as_ref()
            .is_some_and(|it| it.unit == PurchasedUnit::Nodes)
    });
    let more_nodes = more_nodes
        .map(|it| it.first as f64)
        .next()
        .filter(|_| timeline.is_some_and(|it| it.is_dated));
    let fills = record.headroom.iter().flat_map(|headroom| &headroom.fills);
    let mut all = Vec::from_iter(fills.enumerate().map(|(at, fill)| {
        let after = timeline.and_then(|it| it.fills.get(at));
        let months = after.map_or(fill.months, |after| after.months);
        let no_room = more_nodes.filter(|first| {
            fill.used.node.is_some() && months.is_none_or(|full| *first < full.ceil())
        });
        Bottleneck {
            fill,
            busy: words::busy_today(record, fill) / after.map_or(1.0, |after| after.left_today),
            full_at: after.map_or(fill.full_at, |after| after.full_at),
            months: no_room.or(months),
            lacks_room: no_room.is_some(),
        }
    }));
    if loss(record).is_some() {
        all.sort_by(|a, b| a.full_at.total_cmp(&b.full_at));
    }
    if is_mixed(record) {
        all.sort_by(|a, b| {
            a.months
                .unwrap_or(f64::INFINITY)
                .total_cmp(&b.months.unwrap_or(f64::INFINITY))
        });
    }
    all
}

/// `` `db` needs 147 % of its CPU ``, for each resource that a load in today's mix overfills in today's system.
pub(super) fn overloaded(record: &Review, case: Case, load: f64) -> Option<String> {
    let is_planned = loss(record) == Some(case.name());
    let each = all(record)
        .into_iter()
        .filter(|it| it.fill.used.queue.is_none());
    let each = each.map(|it| {
        (
            resource(&it.fill.used),
            load / if is_planned {
                it.full_at
            } else {
                it.fill.full_at
            },
        )
    });
    let full = each
        .filter(|(_, share)| *share > 1.0)
        .sorted_by(|a, b| b.1.total_cmp(&a.1));
    let texts = full
        .unique_by(|((owner, _), _)| owner.clone())
        .map(|((owner, kind), share)| {
            let at_least = if is_planned || case == Case::AllUp {
                ""
            } else {
                "at least "
            };
            format!(
                "`{owner}` needs {at_least}{} of its {kind}",
                whole_percent(share)
            )
        });
    listed(texts, 2, ", ")
}
