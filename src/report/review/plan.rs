//! The plan as a timeline: its months, what is spent in them, and what it achieves.

use super::costs::{self, HORIZON, NOW, TODAY, running};
use super::{dates, words};
use crate::sections::assumptions::open_bottleneck;
use itertools::{Itertools, chain};
use media::units::{only_if, plural};
use media::words::by_key;
use sorted::Ordered;
use std::borrow::Cow;
use std::ops::Range;
use study::review::{self, Case, Footprint, Need, Review};
use study::{
    NotSizedReason, PartitionedConsumer, PlanTimeline, PlannedMonth, Purchase, PurchaseReason,
    PurchasedAmount, PurchasedUnit,
};

pub struct Plan<'a> {
    pub(super) record: &'a Review,
    pub ends: &'a review::Plan,
    pub timeline: Cow<'a, PlanTimeline>,
}

/// The money of some months.
#[derive(Clone, Copy, Default, PartialEq, Debug)]
pub struct Spend {
    /// What today's system costs at today's peak.
    pub today: f64,
    pub purchases: f64,
    /// What is given back of today's system.
    pub savings: f64,
    /// What autoscalers add or give up by themselves.
    pub autoscaling: f64,
}

impl Spend {
    pub fn added(self) -> f64 {
        self.purchases - self.savings + self.autoscaling
    }

    pub(super) fn total(self) -> f64 {
        self.today + self.added()
    }
}

/// What the purchases of a month amount to.
pub struct Bought {
    pub(super) instances: f64,
    pub(super) nodes: f64,
    /// The cores and workers that single machines get on top.
    pub(super) cores: f64,
    /// Of those that have a price.
    pub cost: f64,
}

fn is_active(purchase: &Purchase, month: usize) -> bool {
    (purchase.first..=purchase.last.unwrap_or(usize::MAX)).contains(&month)
}

impl<'a> Plan<'a> {
    pub fn of(record: &'a Review) -> Option<Self> {
        let ends = record.plan.as_ref()?;
        let timeline = record
            .timeline
            .as_ref()
            .map_or_else(|| Cow::Owned(two_steps(record, ends)), Cow::Borrowed);
        (!timeline.months.is_empty()).then_some(Self {
            record,
            ends,
            timeline,
        })
    }

    /// The plan, unless it buys for a bottleneck that the real system may not have.
    pub(super) fn advised(record: &'a Review) -> Option<Self> {
        Self::of(record).filter(Self::is_advised)
    }

    pub(super) fn is_advised(&self) -> bool {
        open_bottleneck(self.record.assumptions.as_ref()).is_none()
    }

    /// The months that are budgeted. The files also have the month after them, if the record has one.
    pub fn months(&self) -> Range<usize> {
        0..self.timeline.budgeted()
    }

    pub fn bought_for(&self, month: usize) -> Bought {
        use PurchasedUnit::{AutoscaledInstances, Cores, Instances, NodeCores, Nodes, Workers};
        let active = self.active(month);
        let count = |units: &[PurchasedUnit]| {
            let amounts = active
                .iter()
                .flat_map(|purchase| &purchase.amount)
                .filter(|amount| units.contains(&amount.unit));
            amounts.map(|amount| amount.to - amount.from).sum()
        };
        Bought {
            instances: count(&[Instances, AutoscaledInstances]),
            nodes: count(&[Nodes]),
            cores: count(&[Cores, NodeCores, Workers]),
            cost: active.iter().filter_map(|purchase| purchase.cost).sum(),
        }
    }

    pub(super) fn active(&self, month: usize) -> Vec<&Purchase> {
        self.timeline
            .purchases
            .iter()
            .filter(|purchase| is_active(purchase, month))
            .collect()
    }

    /// `None` without dates or prices. Each month is rounded to cents, so that the figures shown add up.
    pub fn spend(&self, mut months: Range<usize>) -> Option<Spend> {
        let periods = costs::periods_per_month(self.record).filter(|_| self.timeline.is_dated)?;
        let money = |cost: f64| (cost * periods * 100.0).round() / 100.0;
        let today = self.ends.cost_today?;
        months.try_fold(Spend::default(), |sum, month| {
            let (bought, planned) = (self.bought_for(month).cost, &self.timeline.months[month]);
            Some(Spend {
                today: sum.today + money(today),
                purchases: sum.purchases + money(bought),
                savings: sum.savings + money(planned.saved),
                autoscaling: sum.autoscaling
                    + money(planned.cost? - today - bought + planned.saved),
            })
        })
    }

    /// `now`, `Apr 2027`, `at +50 % load`.
    pub(super) fn date(&self, month: usize) -> String {
        match month {
            _ if self.timeline.is_dated && self.record.start.is_some() => {
                dates::month(self.record, month)
            }
            0 => "now".to_owned(),
            _ if self.timeline.is_dated => dates::month(self.record, month),
            _ if self.record.growth.is_some() => {
                format!("by {}", dates::month(self.record, dates::YEAR))
            }
            _ => dates::horizon(self.record),
        }
    }

    /// `with one zone lost and 5 % in reserve`.
    pub(super) fn conditions(&self) -> String {
        let loss = self
            .ends
            .survives
            .map_or("everything up".to_owned(), |loss| {
                words::any_lost(loss.name())
            });
        let spared = Vec::from_iter(&self.timeline.spared);
        let except = match &spared[..] {
            [one] => format!(" (except `{one}`)"),
            all => format!(" (except {})", plural(all.len() as u64, "service")),
        };
        let reserve = format!(
            " and a {} reserve",
            words::whole_percent(self.timeline.margin)
        );
        format!(
            "with {loss}{}{}",
            only_if(!spared.is_empty() && self.ends.survives.is_some(), except),
            only_if(self.timeline.margin > 0.0, reserve)
        )
    }

    /// Whether the SLOs are met with it, or else when and why not.
    pub(super) fn outcome(&self) -> String {
        let (months, conditions) = (&self.timeline.months[self.months()], self.conditions());
        if let Some((at, month)) = months.iter().find_position(|month| !month.holds) {
            let why = month
                .obstacle
                .as_ref()
                .map(|trial| format!(": {}", words::cause(trial)));
            let others = months[at + 1..].iter().filter(|month| !month.holds).count();
            let others = only_if(
                others > 0 && self.timeline.is_dated,
                format!(" and in {}", plural(others as u64, "later month")),
            );
            return format!(
                "No plan was found for {} ({}{others}) {conditions}{}.",
                words::load(month.load),
                self.date(at),
                why.unwrap_or_default()
            );
        }
        let subject = if self.steps().is_empty() {
            "Today's system"
        } else {
            "The plan"
        };
        let reach = if self.timeline.is_dated {
            format!(
                "in every month through {}",
                dates::month(self.record, months.len() - 1)
            )
        } else {
            format!("up to {}", words::load(self.ends.horizon.load))
        };
        format!("{subject} meets the SLOs {reach}, {conditions}.")
    }

    /// Why a case that the plan covers missed the SLOs when the planned system was run again.
    pub(super) fn second_test(&self) -> Option<String> {
        let covered = self
            .ends
            .survives
            .filter(|_| self.timeline.spared.is_empty());
        let is_covered = |case: Case| {
            case == Case::AllUp || covered.is_some_and(|loss| loss.name() == case.name())
        };
        let busiest = self
            .timeline
            .busiest
            .iter()
            .flat_map(|month| &month.planned);
        let mut checked = chain(&self.ends.check, busiest).flat_map(|row| &row.cells);
        let missed = checked.find(|cell| is_covered(cell.case) && !cell.trial.holds)?;
        self.holds().then(|| {
            format!(
                "A second test of the plan missed the SLOs: {}.",
                words::cause(&missed.trial)
            )
        })
    }

    /// Whether every month that is budgeted meets the SLOs.
    pub(super) fn holds(&self) -> bool {
        self.timeline.months[self.months()]
            .iter()
            .all(|month| month.holds)
    }

    /// The services that are never made smaller, in a sentence for each reason.
    pub(super) fn not_sized(&self) -> Vec<String> {
        let each = self
            .timeline
            .not_sized
            .iter()
            .map(|one| (one.reason, &one.service));
        let sentences = by_key(each).into_iter().map(|(reason, services)| {
            let why = match reason {
                NotSizedReason::MayHoldData => {
                    "memory and disks are not simulated, and data may need them"
                }
                NotSizedReason::External => "external services are outside the plan and its sums",
                NotSizedReason::Unprotected => {
                    "with fewer instances, the loss of one would hurt more"
                }
            };
            format!(
                "No saving was sought for {}: {why}.",
                words::names_or_count(&services, "service")
            )
        });
        sentences.collect()
    }

    /// Why a number of consumers that the plan changes may look odd.
    pub(super) fn partitions(&self) -> Option<String> {
        let steps = self.steps();
        let is_changed = |name: &String| {
            steps
                .iter()
                .flat_map(|step| &step.amounts)
                .any(|amount| amount.name == *name)
        };
        let PartitionedConsumer {
            service,
            queue,
            partitions,
        } = self
            .timeline
            .consumers
            .iter()
            .find(|one| is_changed(&one.service))?;
        Some(format!(
            "`{queue}` has {}, so at most {partitions} instances of `{service}` work, and the one with the most partitions sets the capacity.",
            plural((*partitions).into(), "partition")
        ))
    }
}

/// Folders of older versions have only the sizes for now and for the horizon.
fn two_steps(record: &Review, ends: &review::Plan) -> PlanTimeline {
    let months = [&ends.now, &ends.horizon].map(|end| PlannedMonth {
        month: None,
        load: end.load,
        peak: None,
        cost: end.cost,
        saved: 0.0,
        capacity: None,
        capacity_today: None,
        holds: end.holds,
        obstacle: end.obstacle.clone(),
    });
    let step = |first, from: costs::Stage, to: costs::Stage, reason| {
        let changes = record
            .needs
            .iter()
            .flat_map(move |need| differences(need, from(need), to(need)));
        changes
            .ordered_by(|a, b| b.1.unwrap_or(0.0).total_cmp(&a.1.unwrap_or(0.0)))
            .map(move |(amount, cost)| Purchase {
                first,
                last: None,
                change: super::steps::resized(&amount).join(" "),
                amount: Some(amount),
                cost,
                reason,
                utilization: None,
            })
    };
    let reason = if ends.survives.is_some() {
        PurchaseReason::Loss
    } else {
        PurchaseReason::Load
    };
    PlanTimeline {
        margin: 0.0,
        is_dated: false,
        demand_file: None,
        demand_column: None,
        demand_sheet: None,
        demand_total: None,
        spared: only_if(
            record.survive.is_none(),
            Vec::from_iter(words::single_points_left(record).cloned()),
        ),
        months: months.into(),
        purchases: chain(
            step(0, TODAY, NOW, reason),
            step(1, NOW, HORIZON, PurchaseReason::Growth),
        )
        .collect(),
        steps: Vec::new(),
        busiest: None,
        recovery: None,
        not_sized: Vec::new(),
        consumers: Vec::new(),
        savings: Vec::new(),
        workloads: Vec::new(),
        fills: Vec::new(),
        warnings_of_risks: Vec::new(),
        without_savings: None,
        capacity_running: None,
        has_one_mix: true,
    }
}

/// More machines at their old price, then larger ones for the rest of the cost.
fn differences(
    need: &Need,
    old: &Footprint,
    new: &Footprint,
) -> Vec<(PurchasedAmount, Option<f64>)> {
    use PurchasedUnit::{Cores, Instances, NodeCores, Nodes, Workers};
    let (machines, cores) = if need.is_zone {
        (Nodes, NodeCores)
    } else {
        (Instances, Cores)
    };
    let counts = [old, new].map(|size| f64::from(running(size)));
    let more = costs::cost(old).map(|cost| cost / counts[0].max(1.0) * (counts[1] - counts[0]));
    let larger = more.and_then(|more| Some(costs::cost(new)? - costs::cost(old)? - more));
    let size = match old.cores.zip(new.cores).filter(|(from, to)| from != to) {
        Some(sizes) => (cores, sizes.into(), larger),
        None => (
            Workers,
            [old, new].map(|size| size.workers.unwrap_or(0).into()),
            larger,
        ),
    };
    let changed = [(machines, counts, more), size]
        .into_iter()
        .filter(|(_, [from, to], _)| from != to);
    changed
        .map(|(unit, [from, to], cost)| {
            (
                PurchasedAmount {
                    name: need.name.clone(),
                    unit,
                    from,
                    to,
                },
                cost,
            )
        })
        .collect()
}
