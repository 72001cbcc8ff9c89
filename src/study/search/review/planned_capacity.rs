//! The capacity of a system in a month of the plan.
//!
//! The plan tests a loss before autoscalers react. So after a loss, a capacity has the instances that run in its month, and the
//! demand crosses it in the month in which the plan buys.

use super::after_loss::{capacity_without, expected_capacity, hardest};
use super::gauges::OfCapacity;
use super::mix::MonthLoad;
use super::planner::Planner;
use super::timeline::PlanTimeline;
use crate::advice::latest;
use crate::rounded;
use crate::size::{Supply, Survive};
use itertools::chain;
use measure::exhausted::{QUEUEING, SATURATED};
use model::{Model, Set};
use record::error::StudyError;

/// A search for a capacity begins at no more than this multiple of the planned load: runs beyond the capacity cost most.
const MAX_EXPECTED: f64 = 2.0;
/// A resource with this share of the bottleneck's utilization adds to the queueing at the capacity. It is chosen, not measured.
const NEARLY_AS_FULL: f64 = 0.85;

/// The measured capacity of a system in a mix.
pub(super) struct KnownCapacity {
    system: System,
    capacity: Option<f64>,
    /// The utilization of its bottleneck at that load, if requests queue for it. Otherwise something else is the limit.
    limit: Option<f64>,
}

/// What a capacity depends on.
struct System {
    hardware: Vec<Set>,
    mix: Vec<f64>,
    model: Model,
    /// The changes that are no amounts.
    fixes: Vec<Set>,
    /// The bottleneck, and then the resources that are nearly as full.
    fullest: Vec<Supply>,
}

impl<'a> Planner<'a> {
    /// Adds the capacities after the loss that the plan is for. `scaled_out` is today's with autoscalers at their maximum.
    pub(super) fn add_capacities(
        &self,
        timeline: &mut PlanTimeline,
        gauge: &OfCapacity<'_>,
        scaled_out: Option<f64>,
    ) -> Result<(), StudyError> {
        let is_held = timeline.is_dated && self.loss.is_some();
        let capacity = |load: MonthLoad<'a>, sets: &[Set]| {
            let is_todays = self.hardware(sets).is_empty() && !load.is_mixed();
            let held = is_held.then(|| self.held(load, sets)).transpose()?;
            let held = held.unwrap_or_default();
            if is_todays && (held.is_empty() || scaled_out.is_none()) {
                return Ok(scaled_out);
            }
            self.capacity_after_loss(gauge, (load, &latest(chain(sets, &held))))
        };
        // The last month of a system is usually its tightest, so that is where its capacity is measured.
        for (month, &load) in self.demand.iter().enumerate().rev() {
            if self.obstacle(load).is_none() {
                // The plan's own test is the more thorough one, and has met this load.
                let tested = rounded(load.rate() * (1.0 + self.margin));
                let found = capacity(load, &self.system(month))?;
                timeline.months[month].capacity = found.map(|found| found.max(tested));
            }
        }
        let saving = timeline.savings.iter().map(|saving| saving.first);
        if let Some(month) = saving.filter(|month| *month < timeline.budgeted()).max() {
            let load = self.demand[month];
            timeline.without_savings = capacity(load, &self.sets(load))?.map(|it| (month, it));
        }
        if is_held && !self.held(self.today(), &[])?.is_empty() {
            timeline.capacity_running = capacity(self.today(), &[])?;
        }
        if self.is_mixed() || timeline.capacity_running.is_some() {
            for (at, month) in timeline.months.iter_mut().enumerate() {
                let planned = month.capacity.filter(|_| self.system(at).is_empty());
                let measure = || capacity(self.demand[at], &[]);
                month.capacity_today = planned.map_or_else(measure, |same| Ok(Some(same)))?;
            }
        }
        Ok(())
    }

    /// The changes that hold each autoscaler at the instances that it runs at a demand, unless that is its maximum.
    fn held(&self, load: MonthLoad<'a>, sets: &[Set]) -> Result<Vec<Set>, StudyError> {
        let running = load.setup.settled(self.setup.valid(sets)?, load.factor);
        let services = running.services.iter();
        let below = services.filter(|it| it.instances < it.max_replicas());
        let each = below.flat_map(|service| {
            ["instances", "autoscale.min", "autoscale.max"].map(|key| {
                let path = format!("services.{}.{key}", service.name);
                Set::new(path, service.instances.to_string())
            })
        });
        Ok(each.collect())
    }

    /// The changes that a capacity depends on. It is measured with autoscalers at their maximum, whatever their minimum is.
    fn hardware(&self, sets: &[Set]) -> Vec<Set> {
        let services = self.setup.model.services.iter();
        let autoscaled = services.filter(|service| service.autoscale.is_some());
        let minimums = Vec::from_iter(autoscaled.flat_map(|service| {
            ["instances", "autoscale.min"].map(|key| format!("services.{}.{key}", service.name))
        }));
        let others = sets.iter().filter(|set| !minimums.contains(&set.path));
        others.cloned().collect()
    }

    /// After the loss that the plan is for, with autoscalers at their maximum.
    ///
    /// It is measured once for each bottleneck and amount of the fullest resources. For another mix or system with the same, it is
    /// the load at which the bottleneck is as utilized.
    pub(super) fn capacity_after_loss(
        &self,
        gauge: &OfCapacity<'_>,
        (load, sets): (MonthLoad<'a>, &[Set]),
    ) -> Result<Option<f64>, StudyError> {
        let model = load.setup.scaled_out(load.factor, sets)?;
        let shares = self.utilizations(load, &model);
        let share = shares.first().map_or(f64::NAN, |(_, share)| *share);
        let fullest = shares.iter().filter(|it| it.1 >= NEARLY_AS_FULL * share);
        let fixes = self.sets_of(|addition| addition.fix.is_some());
        let system = System {
            hardware: self.hardware(sets),
            mix: load.setup.mix.clone(),
            model,
            fixes: Vec::from_iter(fixes.into_iter().filter(|set| sets.contains(set))),
            fullest: fullest.map(|(supply, _)| *supply).collect(),
        };
        let mut all = self.known_capacities.borrow_mut();
        if let Some(same) = all.iter().find(|known| known.system.is(&system)) {
            return Ok(same.capacity);
        }
        let alike = all.iter().filter(|it| self.are_alike(&it.system, &system));
        if let Some(limit) = alike.filter_map(|known| known.limit).next() {
            return Ok(Some(rounded(load.rate() * limit / share)));
        }
        let capacity = self.capacity(gauge, (load, sets), self.loss)?;
        let limit = capacity.map(|capacity| share * capacity / load.rate());
        all.push(KnownCapacity {
            system,
            capacity,
            limit: limit.filter(|limit| *limit >= QUEUEING),
        });
        Ok(capacity)
    }

    fn are_alike(&self, one: &System, other: &System) -> bool {
        one.fixes == other.fixes
            && one.fullest.first() == other.fullest.first()
            && chain(&one.fullest, &other.fullest).all(|supply| {
                let left = |system: &System| supply.amount(&system.model, self.loss_of(*supply));
                left(one) == left(other)
            })
    }

    /// The capacity of a system that was sized for a demand, in its mix and after the hardest loss of a kind.
    pub(super) fn capacity(
        &self,
        gauge: &OfCapacity<'_>,
        (load, sets): (MonthLoad<'a>, &[Set]),
        loss: Option<Survive>,
    ) -> Result<Option<f64>, StudyError> {
        let (setup, usage) = (load.setup, self.usage(load));
        let model = setup.scaled_out(load.factor, sets)?;
        let by_law = expected_capacity(setup, usage, &model, loss);
        let expected = by_law.min(MAX_EXPECTED * load.rate());
        let lost = loss.and_then(|place| hardest(&model, place, usage, &self.spared));
        if lost.is_some() || load.is_mixed() {
            return Ok(Some(
                capacity_without(setup, sets, lost.as_ref(), [expected, by_law])?.0,
            ));
        }
        let Some(found) = gauge.near(expected, sets)? else {
            return Ok(None);
        };
        let lower = setup.sustainable(found.value, by_law / SATURATED, sets, None)?;
        Ok(lower.or(Some(found.value)))
    }
}

impl System {
    fn is(&self, other: &Self) -> bool {
        (&self.hardware, &self.mix) == (&other.hardware, &other.mix)
    }
}
