//! Walks through the demands of all months, from the lowest to the highest, and has the search of `size` add what each needs.
//!
//! Each demand is tested on the system as it is planned so far, so nothing is bought twice, or before a month needs it. A
//! month inherits the purchases of the months in which no workload is higher.

use super::after_loss::expected_capacity;
use super::harms::only_missed_harms;
use super::mix::{MonthLoad, merged};
use super::planned_capacity::KnownCapacity;
use super::proposal::Proposal;
use super::ramp::Rise;
use super::setup::Setup;
use super::{Case, Ramp, Review, ReviewPlan};
use crate::advice::latest;
use crate::bottleneck::is_consumer;
use crate::size::{
    Demand, Rigor, Running, Search, SizedKnob, Supply, Survive, Tester, Trial, instances,
    other_change, redundancy,
};
use itertools::Itertools;
use measure::exhausted::{NEARLY_ALL, SATURATED};
use model::{Discovery, Model, ServiceId, Set};
use record::error::StudyError;
use sorted::Ordered;
use std::cell::RefCell;
use std::sync::Arc;

/// A search for a size runs a quarter of these replications before it judges an unclear case by its means.
const MAX_REPLICATIONS: u32 = 64;
/// The most searches for a fix where no amount is enough. Each takes as long as several months.
const MAX_FIX_SEARCHES: u32 = 2;
/// The most minimums that are raised for a ramp.
const MAX_RAISES: u32 = 8;

/// What is needed from some demand on.
pub(super) struct Addition<'a> {
    /// That demand.
    pub(super) load: MonthLoad<'a>,
    pub(super) sets: Vec<Set>,
    /// `None` for amounts of resources.
    pub(super) fix: Option<Proposal>,
    pub(super) is_for_ramp: bool,
}

/// A test of a planned system at a higher demand than it was planned for.
struct Look<'a> {
    system: Vec<Set>,
    load: MonthLoad<'a>,
    holds: bool,
}

/// Sizes a system for a series of demands.
pub(super) struct Planner<'a> {
    pub(super) setup: &'a Setup<'a>,
    /// What today's peak keeps busy.
    usage: &'a Demand,
    /// By month.
    pub(super) demand: Vec<MonthLoad<'a>>,
    pub(super) margin: f64,
    pub(super) loss: Option<Survive>,
    pub(super) spared: Vec<ServiceId>,
    /// Whether a lost instance breaks the SLOs, with the plan as without it.
    pub(super) is_unprotected: bool,
    /// By rising demand.
    pub(super) additions: Vec<Addition<'a>>,
    /// By month: what of today's system is given back.
    pub(super) reductions: Vec<Vec<Set>>,
    /// The capacities after the loss that have been measured.
    pub(super) known_capacities: RefCell<Vec<KnownCapacity>>,
    /// The demands that nothing was found to carry, each with what still fails.
    obstacles: Vec<(MonthLoad<'a>, Trial)>,
    /// The steepest ramp at the horizon.
    pub(super) ramp: Option<Ramp>,
}

impl<'a> Planner<'a> {
    pub(super) fn new(
        setup: &'a Setup<'a>,
        (usage, demand): (&'a Demand, &[MonthLoad<'a>]),
        plan: &ReviewPlan,
        record: &Review,
    ) -> Result<Self, StudyError> {
        let mut planner = Self::buying(setup, (usage, demand), plan, record)?;
        let after_loss = record.peak().and_then(|row| row.cell(Case::Instance));
        planner.is_unprotected =
            planner.loss.is_none() && after_loss.is_some_and(|cell| !cell.trial.holds);
        planner.reductions = planner.find_reductions()?;
        Ok(planner)
    }

    /// Plans for the loss that was asked for. Without one, it plans for that of an instance where spare ones help.
    fn buying(
        setup: &'a Setup<'a>,
        (usage, demand): (&'a Demand, &[MonthLoad<'a>]),
        plan: &ReviewPlan,
        record: &Review,
    ) -> Result<Self, StudyError> {
        let planned = |loss, spared| {
            let (demand, margin) = (demand.to_vec(), plan.forecast.margin());
            let mut planner = Self {
                setup,
                usage,
                demand,
                margin,
                loss,
                spared,
                is_unprotected: false,
                additions: Vec::new(),
                reductions: Vec::new(),
                known_capacities: RefCell::default(),
                obstacles: Vec::new(),
                ramp: None,
            };
            planner.plan(record.lags()).map(|()| planner)
        };
        let services = &setup.model.services;
        let spared = Vec::from_iter(services.iter().positions(|service| {
            let is_blind = service.discovery == Discovery::Static
                && service.balancing.outlier_ejection.is_none()
                && !is_consumer(&setup.model, &service.name);
            service.max_replicas() == 1 || service.has_leader() || is_blind
        }));
        let helps = record
            .headroom
            .iter()
            .any(|headroom| headroom.is_open() || headroom.without_instance().is_some())
            && spared.len() < services.len();
        if plan.survive.is_some() || !helps {
            return planned(plan.survive, Vec::new());
        }
        let with_loss = planned(Some(Survive::Instance), spared)?;
        let without = (!with_loss.obstacles.is_empty())
            .then(|| planned(None, Vec::new()))
            .transpose()?;
        Ok(without
            .filter(|without| without.obstacles.is_empty())
            .unwrap_or(with_loss))
    }

    pub(super) fn today(&self) -> MonthLoad<'a> {
        MonthLoad::today(self.setup)
    }

    /// Whether the mix of the workloads changes.
    pub(super) fn is_mixed(&self) -> bool {
        self.demand.iter().any(|load| load.is_mixed())
    }

    /// What the peak keeps busy in the mix of a demand.
    pub(super) fn usage(&self, load: MonthLoad<'a>) -> &'a Demand {
        if load.is_mixed() {
            &load.setup.demand
        } else {
            self.usage
        }
    }

    /// What is bought for a demand.
    pub(super) fn sets(&self, load: MonthLoad<'_>) -> Vec<Set> {
        self.sets_of(|addition| addition.load <= load)
    }

    /// What some additions buy together.
    pub(super) fn sets_of(&self, counts: impl Fn(&Addition<'_>) -> bool) -> Vec<Set> {
        let own = self.additions.iter().filter(|addition| counts(addition));
        merged(own.flat_map(|it| it.sets.iter().map(|set| (it.fix.is_none(), set))))
    }

    pub(super) fn obstacle(&self, load: MonthLoad<'_>) -> Option<&Trial> {
        self.obstacles
            .iter()
            .find(|(own, _)| *own == load)
            .map(|(_, trial)| trial)
    }

    pub(super) fn horizon(&self) -> MonthLoad<'a> {
        self.demand[self.demand.len() - 1]
    }

    /// The first of so many months in which the fullest resource of today's system is fullest.
    pub(super) fn busiest(&self, months: usize) -> usize {
        let strains = self.demand[..months].iter().map(|load| {
            load.rate() / expected_capacity(load.setup, self.usage(*load), &self.setup.model, None)
        });
        strains.position_min_by(|a, b| b.total_cmp(a)).unwrap_or(0)
    }

    fn highest(&self) -> MonthLoad<'a> {
        self.demand[self.busiest(self.demand.len())]
    }

    /// Runs of a ramp are long, so each month has one only if the autoscalers lag today or at the highest demand.
    fn plan(&mut self, lags: bool) -> Result<(), StudyError> {
        let today = Rise::steepest(self.setup)?;
        let of_mix = |load: MonthLoad<'_>| {
            if load.is_mixed() && today.is_some() {
                Rise::steepest(load.setup)
            } else {
                Ok(None)
            }
        };
        (self.additions, self.obstacles) = Default::default();
        let mut searches = MAX_FIX_SEARCHES;
        let rising = self.demand.iter().copied();
        let rising = Vec::from_iter(
            rising
                .ordered_by(|a, b| a.factor.total_cmp(&b.factor))
                .dedup(),
        );
        let mut looks = Vec::new();
        for &load in &rising {
            if !self.is_met_ahead(load, &rising, &mut looks)? {
                self.carry(load, &mut searches)?;
            }
            if lags && let Some(rise) = of_mix(load)?.as_ref().or(today.as_ref()) {
                self.keep_up(rise, load)?;
            }
        }
        for load in [self.highest(), self.horizon()].into_iter().dedup() {
            if let Some(rise) = of_mix(load)?.as_ref().or(today.as_ref()) {
                let ramp = rise.run(load.setup, load.factor, &self.sets(load))?;
                if self.ramp.insert(ramp).keeps_up == Some(false) && !lags {
                    return self.plan(true);
                }
            }
        }
        Ok(())
    }

    /// Whether the system that is planned for a demand meets one in which no workload is lower, so that it needs no search.
    ///
    /// The utilization law tells how far the system is likely to last, and the highest such demand is tested. After a miss,
    /// the one half-way there is. A demand at which autoscalers run more instances says nothing of this one.
    fn is_met_ahead(
        &self,
        load: MonthLoad<'a>,
        rising: &[MonthLoad<'a>],
        looks: &mut Vec<Look<'a>>,
    ) -> Result<bool, StudyError> {
        let planned = self.sets(load);
        let system = self.setup.valid(&planned)?;
        let running = load.setup.settled(system.clone(), load.factor);
        let mut ahead = Vec::from_iter(rising.iter().copied().filter(|other| {
            let fullest = self.utilizations(*other, &running).first().copied();
            load <= *other
                && fullest.is_none_or(|(_, share)| share * (1.0 + self.margin) <= NEARLY_ALL)
                && other.setup.settled(system.clone(), other.factor) == running
        }));
        loop {
            let known = looks.iter().filter(|look| look.system == planned);
            let (met, missed): (Vec<_>, Vec<_>) = known.partition(|look| look.holds);
            if met.iter().any(|look| ahead.contains(&look.load)) {
                return Ok(true);
            }
            ahead.retain(|other| !missed.iter().any(|look| look.load <= *other));
            let next = if missed.is_empty() {
                ahead.last()
            } else {
                ahead.get(ahead.len() / 2)
            };
            // The search begins with a test of the demand itself.
            let Some(&next) = next.filter(|next| **next != load) else {
                return Ok(false);
            };
            let tester = self.tester(next, &planned);
            let tested = tester.test(&[], Rigor::Quick, &self.usage(next).instances)?;
            looks.push(Look {
                system: planned.clone(),
                load: next,
                holds: tested.is_some_and(|it| it.trial.holds && it.trial.no_room.is_empty()),
            });
        }
    }

    /// The utilization of each resource at a demand after the loss, by the utilization law. The highest is first.
    pub(super) fn utilizations(&self, load: MonthLoad<'a>, model: &Model) -> Vec<(Supply, f64)> {
        let usage = self.usage(load);
        let each = usage.busy.iter().filter_map(|&(supply, _)| {
            let share = usage.utilization(model, supply, self.loss_of(supply))?;
            Some((supply, load.factor * share))
        });
        each.ordered_by(|a, b| b.1.total_cmp(&a.1)).collect()
    }

    /// The loss that the plan is for, unless a supply is spared.
    pub(super) fn loss_of(&self, supply: Supply) -> Option<Survive> {
        self.loss.filter(|_| !self.spared.contains(&supply.service))
    }

    /// Tests the instances that run at a demand, under that demand and the reserve.
    pub(super) fn tester(&self, load: MonthLoad<'a>, changes: &[Set]) -> Tester<'a> {
        self.tester_for(self.loss, load, changes)
    }

    /// The same after another kind of loss than that of the plan.
    pub(super) fn tester_for(
        &self,
        loss: Option<Survive>,
        load: MonthLoad<'a>,
        changes: &[Set],
    ) -> Tester<'a> {
        let MonthLoad { setup, factor } = load;
        let sets = [
            &setup.steady,
            changes,
            &setup.timed(factor),
            &setup.load(factor * (1.0 + self.margin)),
        ]
        .concat();
        let bench = |when| setup.allowing_harm(when).with(&sets);
        let mut tester = setup.tester(bench, loss, MAX_REPLICATIONS);
        tester.spared.clone_from(&self.spared);
        tester.settle = Some(Arc::new(move |model| setup.settled(model, factor)));
        tester
    }

    pub(super) fn knobs(
        &self,
        tester: &Tester<'_>,
        load: MonthLoad<'a>,
        of: impl Fn(Running<'_>) -> Vec<SizedKnob>,
    ) -> Vec<SizedKnob> {
        let Some((written, model)) = &tester.bench.loaded(&[]).zip(tester.model(&[])) else {
            return Vec::new();
        };
        let wanted = model
            .services
            .iter()
            .enumerate()
            .map(|(id, service)| load.setup.work.wanted(id, service, load.factor));
        of(Running {
            written,
            model,
            wanted: wanted.collect(),
        })
    }

    /// Adds what a demand needs. If nothing is enough, it adds what the utilization law asks for, and notes what still fails.
    fn carry(&mut self, load: MonthLoad<'a>, searches: &mut u32) -> Result<(), StudyError> {
        // The additions before the first fix that a search has proposed. Such a fix stays only if it leads to a plan.
        let mut before_search = None;
        loop {
            let planned = self.sets(load);
            let tester = self.tester(load, &planned);
            let demand = self.usage(load).times(load.factor * (1.0 + self.margin));
            let knobs = self.knobs(&tester, load, |running| {
                running.additions(&tester.bench, &demand)
            });
            let mut search = Search::knowing(&tester, &knobs, demand);
            let start = search.by_utilization(NEARLY_ALL, self.loss);
            let enough = match search.ascend(start.clone())? {
                None => search.ascend_without_moves()?,
                found => found,
            };
            // The search may have bought something only to dodge a harm that no amount prevents.
            let harmed = search
                .valid_points()
                .filter(|(_, it)| !only_missed_harms(&it.trial).is_empty())
                .min_by(|a, b| a.1.shortfall.total_cmp(&b.1.shortfall));
            if let Some((point, tested)) = harmed
                && let Some(model) = tester.model(&search.sets(point))
                && load.setup.examine_harm(&tested.trial, &model)?
            {
                continue;
            }
            if let Some(enough) = enough {
                let cheapest = search.improve(enough)?;
                self.add(load, search.sets(&cheapest), None);
                return Ok(());
            }
            let closest = search.sets(search.closest().map_or(&start, |(point, _)| point));
            let model = load.setup.settled(
                load.setup
                    .valid(&[&tester.bench.sets[..], &closest].concat())?,
                load.factor,
            );
            let tested = tester.test_model(model, Rigor::Thorough, &self.usage(load).instances)?;
            if tested.trial.holds {
                self.add(load, closest, None);
                return Ok(());
            }
            let mut changes = redundancy(&self.setup.bench.with(&planned), &tested.trial);
            if changes.is_empty() && *searches > 0 {
                *searches -= 1;
                before_search.get_or_insert(self.additions.len());
                let running = [
                    closest.clone(),
                    load.setup
                        .scaled(load.factor, &[&planned[..], &closest].concat()),
                ]
                .concat();
                changes.extend(other_change(&tester, [&closest, &running], &tested)?);
            }
            let known = self.additions.len();
            for fix in changes
                .iter()
                .filter_map(|change| Proposal::of(self.setup, change))
            {
                let sets = self.sets(load);
                if fix.sets.iter().any(|set| !sets.contains(set))
                    && self.setup.model(&fix.after(&sets)).is_some()
                {
                    self.add(load, fix.sets.clone(), Some(fix));
                }
            }
            if self.additions.len() == known {
                self.additions.truncate(before_search.unwrap_or(known));
                self.add(load, search.sets(&start), None);
                self.obstacles.push((load, tested.trial));
                *searches = 0;
                return Ok(());
            }
        }
    }

    fn add(&mut self, load: MonthLoad<'a>, sets: Vec<Set>, fix: Option<Proposal>) {
        self.additions.push(Addition {
            load,
            sets,
            fix,
            is_for_ramp: false,
        });
    }

    /// Raises the minimums of the autoscalers that lag behind a rise, if that is enough.
    fn keep_up(&mut self, rise: &Rise, load: MonthLoad<'a>) -> Result<(), StudyError> {
        let mut sets = Vec::new();
        for _ in 0..=MAX_RAISES {
            let all = [self.sets(load), sets.clone()].concat();
            let ramp = rise.run(load.setup, load.factor, &all)?;
            if ramp.keeps_up == Some(true) {
                self.additions.push(Addition {
                    load,
                    sets,
                    fix: None,
                    is_for_ramp: true,
                });
                break;
            }
            let raised = ramp.lagging.and_then(|name| {
                let model = self.setup.model(&all)?;
                let (id, service) = model
                    .services
                    .iter()
                    .find_position(|service| service.name == name)?;
                let scale = service.autoscale.as_ref()?;
                let unaided =
                    (load.factor * self.usage(load).instances.get(id)? / SATURATED).ceil() as u32;
                let count = scale.min.midpoint(unaided + 1).max(scale.min + 1);
                (count <= scale.max).then(|| instances(service, count, 0))
            });
            let Some(raised) = raised else { break };
            sets.extend(raised);
        }
        Ok(())
    }

    /// Whether the highest demand is missed with these changes, although its purchases alone are enough.
    pub(super) fn is_undone_by(&self, changes: &[Set]) -> Result<bool, StudyError> {
        let highest = self.highest();
        let tester = Tester {
            max_losses: 1,
            ..self.tester(highest, &latest(changes.iter().chain(&self.sets(highest))))
        };
        let tested = self
            .obstacle(highest)
            .is_none()
            .then(|| tester.test(&[], Rigor::Quick, &self.usage(highest).instances));
        Ok(tested
            .transpose()?
            .flatten()
            .is_some_and(|tested| !tested.trial.holds))
    }
}
