//! The plan from month to month: what changes in each.

use super::mix::MonthLoad;
use super::needs::stated_cores;
use super::planner::Planner;
use super::proposal::advice;
use super::timeline::{PlanStep, PurchasedAmount, PurchasedUnit};
use crate::advice::latest;
use model::Model;
use record::error::StudyError;
use sorted::Ordered;

impl Planner<'_> {
    /// One for each month whose system differs from that of the month before.
    pub(super) fn steps(&self) -> Result<Vec<PlanStep>, StudyError> {
        let (setup, mut steps) = (self.setup, Vec::new());
        let (mut before, mut earlier) = (Vec::new(), None);
        for (month, &load) in self.demand.iter().enumerate() {
            let after = self.system(month);
            let was_bought = |own: MonthLoad<'_>| earlier.is_some_and(|earlier| own <= earlier);
            if after != before {
                let fixes = Vec::from_iter(self.additions.iter().filter_map(|addition| {
                    let is_new = !was_bought(addition.load) && addition.load <= load;
                    addition.fix.as_ref().filter(|_| is_new)
                }));
                let undone = self.additions.iter().filter_map(|addition| {
                    let is_over = was_bought(addition.load) && !addition.load.le(&load);
                    Some(format!(
                        "no longer needed: {}",
                        addition.fix.as_ref().filter(|_| is_over)?.change.words()
                    ))
                });
                // The words of a fix name the instances that it adds.
                let fixed = latest(before.iter().chain(fixes.iter().flat_map(|fix| &fix.sets)));
                let from = self
                    .setup
                    .model(&fixed)
                    .map_or_else(|| self.setup.valid(&before), Ok)?;
                let costs = setup.added_cost_by_name((load, &before), (load, &after));
                let cost = |amount: &PurchasedAmount| match amount.unit {
                    // Instances may need the room of new nodes.
                    PurchasedUnit::Nodes | PurchasedUnit::NodeCores => f64::INFINITY,
                    _ => costs
                        .iter()
                        .find(|(name, _)| *name == amount.name)
                        .and_then(|(_, cost)| *cost)
                        .map_or(0.0, f64::abs),
                };
                let amounts = amounts(&from, &self.setup.valid(&after)?).into_iter();
                steps.push(PlanStep {
                    first: month,
                    advice: advice(self.setup.file, &setup.with_prices(&after)),
                    amounts: amounts
                        .ordered_by(|a, b| cost(b).total_cmp(&cost(a)))
                        .collect(),
                    fixes: fixes
                        .iter()
                        .map(|fix| fix.change.words())
                        .chain(undone)
                        .collect(),
                    cost: setup.added_cost((load, &before), (load, &after)),
                });
            }
            (before, earlier) = (after, Some(load));
        }
        Ok(steps)
    }
}

/// The resources of which two systems have different amounts. The nodes of all zones are summed.
fn amounts(before: &Model, after: &Model) -> Vec<PurchasedAmount> {
    let new = resources(after);
    let each = resources(before)
        .into_iter()
        .filter_map(|(name, unit, from)| {
            let (.., to) = *new.iter().find(|new| new.0 == name && new.1 == unit)?;
            (from != to).then_some(PurchasedAmount {
                name,
                unit,
                from,
                to,
            })
        });
    each.collect()
}

fn resources(model: &Model) -> Vec<(String, PurchasedUnit, f64)> {
    let nodes = model.limited_nodes().count() as f64;
    let mut all = vec![(String::new(), PurchasedUnit::Nodes, nodes)];
    for (id, zone) in model.zones.iter().enumerate() {
        all.extend(
            model.zones[id]
                .node_size
                .cores
                .map(|cores| (zone.name.clone(), PurchasedUnit::NodeCores, cores)),
        );
    }
    for (id, service) in model.services.iter().enumerate() {
        let counts = match &service.autoscale {
            Some(scale) => vec![
                (PurchasedUnit::AutoscalerMinimum, scale.min),
                (PurchasedUnit::AutoscalerMaximum, scale.max),
            ],
            None => vec![(PurchasedUnit::Instances, service.instances)],
        };
        let counts = counts
            .into_iter()
            .chain([(PurchasedUnit::Workers, service.workers)]);
        all.extend(counts.map(|(unit, count)| (service.name.clone(), unit, count.into())));
        all.extend(
            stated_cores(model, id)
                .map(|cores| (service.name.clone(), PurchasedUnit::Cores, cores)),
        );
        all.extend(service.pools.iter().map(|pool| {
            (
                format!("{}.{}", service.name, pool.name),
                PurchasedUnit::Connections,
                pool.size.into(),
            )
        }));
    }
    all
}
