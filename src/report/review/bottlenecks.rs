//! The resources of today's system after the loss that the plan is for.
//!
//! Each has one date: the first month in which it lacks the reserve. The plan has tested every month with the reserve, so
//! its purchases give that date. Only what the plan buys nothing for is dated by extrapolation.

use super::limit::Limit;
use super::words::{self, resource, whole_percent};
use itertools::Itertools;
use media::units::listed;
use sorted::{Order, Ordered};
use study::capacity::Resource;
use study::review::{Case, Fill, Review};
use study::{PlanTimeline, Purchase, PurchaseReason, PurchasedAmount, PurchasedUnit};

/// A resource, and what a loss leaves of it.
pub(super) struct Bottleneck<'a> {
    pub(super) fill: &'a Fill,
    /// Its utilization at today's peak.
    pub(super) busy: f64,
    /// The load at which it is full, with autoscalers at their maximum.
    pub(super) full_at: f64,
    /// The same with the instances that run in each month.
    full_at_by_month: &'a [f64],
    /// The months until it lacks the reserve.
    pub(super) months: Option<f64>,
    /// Whether the plan's runs gave that date.
    is_tested: bool,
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
        !plan.has_one_mix && plan.months.iter().any(|it| it.capacity_today.is_some())
    })
}

/// The timeline, if its months have dates.
fn dated(record: &Review) -> Option<&PlanTimeline> {
    record.timeline.as_ref().filter(|it| it.is_dated)
}

/// The purchases without which a month lacks the reserve, the earliest first.
fn needed(timeline: &PlanTimeline) -> impl Iterator<Item = &Purchase> {
    let all = timeline.purchases.iter();
    all.filter(|it| it.reason != PurchaseReason::Ramp)
}

/// The first month in which the plan's runs found today's system to lack the reserve.
fn first_shortage(timeline: &PlanTimeline) -> Option<f64> {
    let missed = timeline.months.iter().position(|month| !month.holds);
    let months = needed(timeline).map(|it| it.first).chain(missed);
    months.min().map(|month| month as f64)
}

/// An extrapolated date, unless the plan's runs have shown the reserve in that month.
fn extrapolated(timeline: &PlanTimeline, months: Option<f64>) -> Option<f64> {
    let month = months?.ceil();
    match first_shortage(timeline) {
        Some(first) => Some(month.max(first)),
        None => (month >= timeline.months.len() as f64).then_some(month),
    }
}

/// The months until today's system lacks the reserve, given those until the demand alone exceeds its capacity.
pub(super) fn months_of_reserve(record: &Review, exceeded: Option<f64>) -> Option<f64> {
    let Some(timeline) = dated(record) else {
        return exceeded;
    };
    first_shortage(timeline).or_else(|| {
        // Only a steady growth gives a date beyond the plan.
        let (exceeded, count) = (exceeded?, timeline.months.len() as f64);
        extrapolated(timeline, Some(exceeded))?;
        let growth = timeline.months.last()?.load / timeline.months[0].load;
        let sooner = (count - 1.0) * (1.0 + timeline.margin).log(growth);
        Some((exceeded - sooner).ceil().max(count))
    })
}

fn adds_to(amount: &PurchasedAmount, fill: &Fill) -> bool {
    let used = &fill.used;
    match amount.unit {
        PurchasedUnit::Nodes | PurchasedUnit::NodeCores => used.node.is_some(),
        PurchasedUnit::Connections => {
            let pool = used
                .pool
                .as_ref()
                .filter(|_| used.resource == Resource::Connections);
            pool.is_some_and(|pool| amount.name == format!("{}.{pool}", used.service))
        }
        _ => used.node.is_none() && amount.name == used.service,
    }
}

impl Bottleneck<'_> {
    /// The load at which it is full with the instances that run on its date, if these are fewer than the maximum.
    pub(super) fn full_on_its_date(&self) -> Option<f64> {
        let month = self.months.filter(|_| self.is_tested)?;
        let load = self.full_at_by_month.get(month as usize).copied();
        load.filter(|load| *load < self.full_at)
    }

    /// Takes the month of its first purchase, or the first in which no plan was found because of it.
    fn date_by(&mut self, timeline: &PlanTimeline) {
        let bought = needed(timeline).find_map(|purchase| {
            let amount = purchase
                .amount
                .as_ref()
                .filter(|it| adds_to(it, self.fill))?;
            Some((purchase.first, amount.unit))
        });
        let blocked = timeline.months.iter().position(|month| {
            let used = month
                .obstacle
                .as_ref()
                .and_then(|it| it.bottleneck.as_ref());
            used.is_some_and(|used| {
                study::is_short(used) && resource(used) == resource(&self.fill.used)
            })
        });
        let tested = bought
            .map(|(month, _)| month)
            .into_iter()
            .chain(blocked)
            .min();
        self.is_tested = tested.is_some();
        self.lacks_room = bought.is_some_and(|(month, unit)| {
            unit == PurchasedUnit::Nodes
                && self.months.is_none_or(|full| (month as f64) < full.ceil())
        });
        self.months = tested
            .map(|month| month as f64)
            .or(extrapolated(timeline, self.months));
    }
}

fn sort_by_date(all: &mut [Bottleneck<'_>]) {
    all.order_by_key(|it| {
        it.months
            .map_or(usize::MAX, |months| months.ceil() as usize)
    });
}

/// The first to lack the reserve comes first.
pub(super) fn all(record: &Review) -> Vec<Bottleneck<'_>> {
    let fills = record.headroom.iter().flat_map(|headroom| &headroom.fills);
    let mut all = Vec::from_iter(fills.enumerate().map(|(at, fill)| {
        let after = record.timeline.as_ref().and_then(|it| it.fills.get(at));
        Bottleneck {
            fill,
            busy: words::busy_today(record, fill) / after.map_or(1.0, |after| after.left_today),
            full_at: after.map_or(fill.full_at, |after| after.full_at),
            full_at_by_month: after.map_or(&[], |after| &after.full_at_by_month),
            months: after.map_or(fill.months, |after| after.months),
            is_tested: false,
            lacks_room: false,
        }
    }));
    if loss(record).is_some() {
        all.order_by(|a, b| a.full_at.total_cmp(&b.full_at));
    }
    let Some(timeline) = dated(record) else {
        return all;
    };
    // Of those with the same date, the one that fills first in the mix of its month stays ahead.
    if is_mixed(record) {
        sort_by_date(&mut all);
    }
    all.iter_mut().for_each(|it| it.date_by(timeline));
    sort_by_date(&mut all);
    // Requests queue before a resource is full, so the capacity dates the first one better than its utilization does.
    if let Some(first) = all.first_mut().filter(|first| !first.is_tested) {
        let of_system = Limit::planned(record).and_then(|limit| limit.months);
        first.months = of_system.or(first.months);
    }
    all
}

/// The first, unless the capacity has so many more of its instances that another one limits it.
pub(super) fn of_capacity(record: &Review) -> Option<Bottleneck<'_>> {
    let mut all = all(record).into_iter();
    let first = all.next()?;
    let scales = words::today(record, &first.fill.used.service).is_some_and(|it| it.min.is_some());
    let full_at = first.full_on_its_date().unwrap_or(first.full_at);
    (!scales || all.all(|other| other.full_at >= full_at)).then_some(first)
}

/// The name of what has the first bottleneck.
pub(super) fn owner(record: &Review) -> Option<String> {
    all(record)
        .first()
        .map(|first| resource(&first.fill.used).0)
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
        .ordered_by(|a, b| b.1.total_cmp(&a.1));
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
