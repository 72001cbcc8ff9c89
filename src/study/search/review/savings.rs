//! What can be given back: instances and nodes, from the month on after which no demand needs them.
//!
//! Machines are never made smaller, nor are services that may hold data, or those for which a lost instance already
//! breaks the SLOs.

use super::Saving;
use super::mix::MonthLoad;
use super::planner::Planner;
use super::timeline::{
    NotSized, NotSizedReason, Purchase, PurchaseReason, PurchasedAmount, PurchasedUnit,
};
use crate::advice::latest;
use crate::size::{Rigor, Search, Survive, Tester, scales_out, zones_in_use};
use crate::{is_within, price};
use itertools::Itertools;
use measure::exhausted::QUEUEING;
use model::Set;
use record::error::StudyError;
use sorted::Ordered;
use trials::quantity::number;

impl<'a> Planner<'a> {
    /// By month, what neither it nor a later one needs. Nothing is given back only to be bought again.
    pub(super) fn find_reductions(&self) -> Result<Vec<Vec<Set>>, StudyError> {
        let mut by_month = vec![Vec::new(); self.demand.len()];
        if self.is_unprotected
            || self
                .demand
                .iter()
                .any(|load| self.obstacle(*load).is_some())
        {
            return Ok(by_month);
        }
        let (mut current, mut alone) = (Vec::new(), vec![None; self.demand.len()]);
        for (month, reductions) in by_month.iter_mut().enumerate() {
            let highest = self.highest_from(month);
            if let [only] = highest[..] {
                if month == 0 || highest != self.highest_from(month - 1) {
                    current = self.fewer(self.demand[only], current)?;
                }
            } else {
                for &one in &highest {
                    if alone[one].is_none() {
                        alone[one] = Some(self.fewer(self.demand[one], Vec::new())?);
                    }
                }
                let each = highest.iter().filter_map(|one| alone[*one].clone());
                current = each.reduce(common).unwrap_or_default();
            }
            reductions.clone_from(&current);
        }
        // A month before a higher one has fewer purchases, which have not been tested with the reductions yet.
        let by_falling_demand = (0..by_month.len())
            .ordered_by(|a, b| self.demand[*b].factor.total_cmp(&self.demand[*a].factor));
        let mut tested = Vec::new();
        for month in by_falling_demand {
            let (load, highest) = (self.demand[month], self.highest_from(month));
            let system = [self.sets(load), by_month[month].clone()].concat();
            let covers = |one: &usize| {
                load <= self.demand[*one] && self.sets(load) == self.sets(self.demand[*one])
            };
            if by_month[month].is_empty() || highest.iter().any(covers) || tested.contains(&system)
            {
                continue;
            }
            let tester = Tester {
                max_losses: 1,
                ..self.tester_of_savings(load, &system)
            };
            let found = tester.test(&[], Rigor::Quick, &self.usage(load).instances)?;
            if !found.is_some_and(|found| found.trial.holds) {
                // They then wait for the highest month, with whose purchases they have been tested.
                by_month[..highest[0].max(month + 1)].fill(Vec::new());
            }
            tested.push(system);
        }
        Ok(by_month)
    }

    /// A saving must not cost the system its spare instances, even if the plan is for everything up.
    fn tester_of_savings(&self, load: MonthLoad<'a>, changes: &[Set]) -> Tester<'_> {
        self.tester_for(self.loss.or(Some(Survive::Instance)), load, changes)
    }

    /// The months from this one on that no other of them exceeds; of equal ones, the last.
    fn highest_from(&self, month: usize) -> Vec<usize> {
        let (all, later) = (&self.demand, month..self.demand.len());
        let is_covered = |one: usize| {
            later
                .clone()
                .any(|other| all[one] < all[other] || other > one && all[one] == all[other])
        };
        later.clone().filter(|one| !is_covered(*one)).collect()
    }

    /// The reductions for a demand, if they go beyond the `known` ones; or else those. They leave nothing so busy that requests
    /// queue after the model's largest loss, so that no saving gives up what the plan was not asked for.
    fn fewer(&self, load: MonthLoad<'a>, known: Vec<Set>) -> Result<Vec<Set>, StudyError> {
        let (model, planned) = (&self.setup.model, self.sets(load));
        let tester = self.tester_of_savings(load, &planned);
        let mut knobs = self.knobs(&tester, load, |running| running.removals());
        let spared = Vec::from_iter(
            self.spared
                .iter()
                .map(|id| format!("services.{}", model.services[*id].name)),
        );
        // A node that one zone gives up would not be saved while another buys one.
        let buys_nodes = planned.iter().any(|set| is_within(&set.path, "zones"));
        knobs.retain(|knob| {
            let owner = knob.path.rsplit_once('.').map_or("", |(owner, _)| owner);
            !(spared.iter().any(|own| own == owner)
                || planned.iter().any(|set| is_within(&set.path, owner))
                || buys_nodes && is_within(owner, "zones"))
        });
        let mut search = Search::knowing(&tester, &knobs, self.usage(load).times(load.factor));
        let largest = if model.zones.len() > 1 {
            Survive::Zone
        } else {
            Survive::Node
        };
        let start = search.by_utilization(QUEUEING, Some(largest));
        if !self.saves_more(load, &search.sets(&start), &known) {
            return Ok(known);
        }
        let found = search.ascend(start)?.map(|enough| search.sets(&enough));
        Ok(found
            .filter(|found| self.saves_more(load, found, &known) && keeps_zones(&tester, found))
            .unwrap_or(known))
    }

    /// Whether some reductions include the `known` ones, and cost less. Without prices, fewer machines are enough.
    fn saves_more(&self, load: MonthLoad<'a>, reductions: &[Set], known: &[Set]) -> bool {
        let is_included = |old: &Set| {
            reductions
                .iter()
                .any(|new| new.path == old.path && number(&new.value) <= number(&old.value))
        };
        let [before, after] = [known, reductions]
            .map(|sets| self.setup.cost(load, &[&self.sets(load), sets].concat()));
        reductions != known && known.iter().all(is_included) && (before.is_none() || after < before)
    }

    /// The changes of today's system in a month: what is bought for it, and what has been given back.
    pub(super) fn system(&self, month: usize) -> Vec<Set> {
        latest(
            self.sets(self.demand[month])
                .iter()
                .chain(&self.reductions[month]),
        )
    }

    /// What is given back in the first month, the largest saving first.
    pub(super) fn savings(&self) -> Vec<Saving> {
        let cost = |saving: &Saving| saving.cost.unwrap_or(0.0);
        let each = self.reductions[0].iter().filter_map(|set| self.saving(set));
        each.ordered_by(|a, b| cost(b).total_cmp(&cost(a)))
            .collect()
    }

    /// All that is given back, each time from the amount of the month before.
    pub(super) fn dated_savings(&self) -> Vec<Purchase> {
        let (setup, mut all, mut given) = (self.setup, Vec::new(), Vec::<Set>::new());
        for (month, reductions) in self.reductions.iter().enumerate() {
            let (load, bought) = (self.demand[month], self.sets(self.demand[month]));
            for set in reductions.iter().filter(|set| !given.contains(set)) {
                let Some(Saving {
                    name,
                    is_zone,
                    from,
                    to,
                    ..
                }) = self.saving(set)
                else {
                    continue;
                };
                let earlier = given.iter().find(|old| old.path == set.path);
                let from = earlier
                    .and_then(|old| self.saving(old))
                    .map_or(from, |old| old.to);
                let (unit, noun) = match set.path.ends_with(".min") {
                    true => (
                        PurchasedUnit::AutoscalerMinimum,
                        "as its autoscaler minimum",
                    ),
                    false if is_zone => (PurchasedUnit::Nodes, "nodes"),
                    false => (PurchasedUnit::Instances, "instances"),
                };
                let [before, after] =
                    [&given, reductions].map(|sets| latest(bought.iter().chain(sets)));
                let costs = setup.added_cost_by_name((load, &before), (load, &after));
                all.push(Purchase {
                    first: month,
                    last: None,
                    change: format!("scale `{name}` from {from} to {to} {noun}"),
                    cost: costs
                        .iter()
                        .find(|(own, _)| *own == name)
                        .and_then(|(_, cost)| *cost),
                    amount: Some(PurchasedAmount {
                        name,
                        unit,
                        from: from.into(),
                        to: to.into(),
                    }),
                    reason: PurchaseReason::Saving,
                    utilization: None,
                });
            }
            given.clone_from(reductions);
        }
        all
    }

    /// `None` for the instances with which an autoscaler starts, which only follow its minimum.
    fn saving(&self, set: &Set) -> Option<Saving> {
        let model = &self.setup.model;
        let (section, name, key) = set.path.splitn(3, '.').collect_tuple()?;
        let (is_zone, to) = (section == "zones", set.value.parse::<u32>().ok()?);
        let (from, each) = if is_zone {
            let id = model.zones.iter().position(|zone| zone.name == name)?;
            (model.zones[id].nodes?, model.zones[id].node_size.price)
        } else {
            let service = model.services.iter().find(|service| {
                service.name == name && service.autoscale.is_none() == (key == "instances")
            })?;
            let least = service
                .autoscale
                .as_ref()
                .map_or(service.instances, |scale| scale.min);
            (least, price(self.setup.own, service))
        };
        Some(Saving {
            name: name.to_owned(),
            is_zone,
            from,
            to,
            cost: each.map(|each| each * f64::from(from - to)),
            setting: set.to_string(),
        })
    }

    /// The services that are never made smaller, however idle they are.
    pub(super) fn not_sized(&self) -> Vec<NotSized> {
        let model = &self.setup.model;
        let each = model
            .services
            .iter()
            .enumerate()
            .filter_map(|(id, service)| {
                let reason = match id {
                    _ if model.is_external(id) => {
                        price(self.setup.own, service).map(|_| NotSizedReason::External)?
                    }
                    _ if !scales_out(model, id)
                        || model::infrastructure_services(model).any(|used| used == id) =>
                    {
                        NotSizedReason::MayHoldData
                    }
                    _ if (self.is_unprotected || self.spared.contains(&id))
                        && service.max_replicas() > 1 =>
                    {
                        NotSizedReason::Unprotected
                    }
                    _ => return None,
                };
                Some(NotSized {
                    service: service.name.clone(),
                    reason,
                })
            });
        each.collect()
    }
}

/// Whether each service stays in all its zones. With fewer nodes, an instance may find room only in another zone.
fn keeps_zones(tester: &Tester<'_>, reductions: &[Set]) -> bool {
    let both = tester.model(&[]).zip(tester.model(reductions));
    both.is_some_and(|(before, after)| {
        let mut each = zones_in_use(&before).into_iter().zip(zones_in_use(&after));
        each.all(|(before, after)| before.is_subset(&after))
    })
}

/// What two demands both allow to be given back.
fn common(own: Vec<Set>, other: Vec<Set>) -> Vec<Set> {
    let milder = |set: Set| {
        let same = other.iter().find(|it| it.path == set.path)?;
        Some(if number(&same.value) > number(&set.value) {
            same.clone()
        } else {
            set
        })
    };
    own.into_iter().filter_map(milder).collect()
}
