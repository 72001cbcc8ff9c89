//! What can be given back: instances and nodes, from the month on after which no demand needs them.
//!
//! Machines are never made smaller, nor are services that may hold data, or those for which a lost instance already
//! breaks the SLOs.

use super::Saving;
use super::planner::Planner;
use super::timeline::{NotSized, NotSizedReason};
use crate::StudyError;
use crate::measure::exhausted::QUEUEING;
use crate::search::advice::latest;
use crate::search::size::{Rigor, Search, Survive, Tester, scales_out};
use crate::search::{is_within, price};
use crate::trials::quantity::number;
use itertools::Itertools;
use model::Set;

impl Planner<'_> {
    /// By month, what neither it nor a later one needs. Nothing is given back only to be bought again.
    pub(super) fn find_reductions(&self) -> Result<Vec<Vec<Set>>, StudyError> {
        let mut by_month = vec![Vec::new(); self.demand.len()];
        if self.is_unprotected
            || self
                .demand
                .iter()
                .any(|factor| self.obstacle(*factor).is_some())
        {
            return Ok(by_month);
        }
        let mut current = Vec::new();
        for (month, reductions) in by_month.iter_mut().enumerate() {
            if month == 0 || self.highest_from(month) < self.highest_from(month - 1) {
                current = self.fewer(self.highest_from(month), current)?;
            }
            reductions.clone_from(&current);
        }
        // A month before a higher one has fewer purchases, which have not been tested with the reductions yet.
        let by_falling_demand =
            (0..by_month.len()).sorted_by(|a, b| self.demand[*b].total_cmp(&self.demand[*a]));
        let mut tested = Vec::new();
        for month in by_falling_demand {
            let (factor, highest) = (self.demand[month], self.highest_from(month));
            let system = [self.sets(factor), by_month[month].clone()].concat();
            if by_month[month].is_empty()
                || self.sets(factor) == self.sets(highest)
                || tested.contains(&system)
            {
                continue;
            }
            let tester = Tester {
                max_losses: 1,
                ..self.tester_of_savings(factor, &system)
            };
            let found = tester.test(&[], Rigor::Quick, &self.usage.instances)?;
            if !found.is_some_and(|found| found.trial.holds) {
                // They then wait for the highest month, with whose purchases they have been tested.
                let until = (month..by_month.len()).find(|later| self.demand[*later] == highest);
                by_month[..until.unwrap_or(month + 1)].fill(Vec::new());
            }
            tested.push(system);
        }
        Ok(by_month)
    }

    /// A saving must not cost the system its spare instances, even if the plan is for everything up.
    fn tester_of_savings(&self, factor: f64, changes: &[Set]) -> Tester<'_> {
        Tester {
            survive: self.loss.or(Some(Survive::Instance)),
            ..self.tester(factor, changes)
        }
    }

    fn highest_from(&self, month: usize) -> f64 {
        self.demand[month..].iter().copied().fold(0.0, f64::max)
    }

    /// The reductions for a demand, if they go beyond the `known` ones; or else those. They leave nothing so busy that requests
    /// queue after the model's largest loss, so that no saving gives up what the plan was not asked for.
    fn fewer(&self, factor: f64, known: Vec<Set>) -> Result<Vec<Set>, StudyError> {
        let (model, planned) = (&self.setup.model, self.sets(factor));
        let tester = self.tester_of_savings(factor, &planned);
        let mut knobs = self.knobs(&tester, factor, |running| running.removals());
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
        let mut search = Search::knowing(&tester, &knobs, self.usage.times(factor));
        let largest = if model.zones.len() > 1 {
            Survive::Zone
        } else {
            Survive::Node
        };
        let start = search.by_utilization(QUEUEING, Some(largest));
        if !self.saves_more(factor, &search.sets(&start), &known) {
            return Ok(known);
        }
        let found = search.ascend(start)?.map(|enough| search.sets(&enough));
        Ok(found
            .filter(|found| self.saves_more(factor, found, &known))
            .unwrap_or(known))
    }

    /// Whether some reductions include the `known` ones, and cost less. Without prices, fewer machines are enough.
    fn saves_more(&self, factor: f64, reductions: &[Set], known: &[Set]) -> bool {
        let is_included = |old: &Set| {
            reductions
                .iter()
                .any(|new| new.path == old.path && number(&new.value) <= number(&old.value))
        };
        let [before, after] = [known, reductions].map(|sets| {
            self.bill()
                .total(factor, &[&self.sets(factor), sets].concat())
        });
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
        each.sorted_by(|a, b| cost(b).total_cmp(&cost(a))).collect()
    }

    /// `None` for the instances with which an autoscaler starts, which only follow its minimum.
    fn saving(&self, set: &Set) -> Option<Saving> {
        let model = &self.setup.model;
        let (section, name, key) = set.path.splitn(3, '.').collect_tuple()?;
        let (is_zone, to) = (section == "zones", set.value.parse::<u32>().ok()?);
        let (from, each) = if is_zone {
            let id = model.zones.iter().position(|zone| zone.name == name)?;
            (model.zones[id].nodes?, model.node_size(id).price)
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
                        || model::internal::infrastructure(model).any(|used| used == id) =>
                    {
                        NotSizedReason::MayHoldData
                    }
                    _ if (self.is_unprotected || self.spared.contains(&id))
                        && service.max_instances() > 1 =>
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
