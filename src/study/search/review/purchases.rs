//! Turns what each demand needs into purchases with dates and costs.

use super::mix::{MonthLoad, merged};
use super::needs::stated_cores;
use super::planner::{Addition, Planner};
use super::timeline::*;
use super::{Review, ReviewPlan};
use crate::rounded;
use crate::size::{Supply, Survive, Unit};
use itertools::Itertools;
use measure::exhausted::QUEUEING;
use model::{Model, Set, Sharing};
use record::error::StudyError;
use sorted::{Order, Ordered};

/// The changes of one resource, or one fix.
#[derive(Clone)]
struct Item<'a> {
    addition: &'a Addition<'a>,
    resource: Option<(String, PurchasedUnit)>,
    sets: Vec<Set>,
}

impl<'p> Planner<'p> {
    pub(super) fn timeline(
        &self,
        plan: &ReviewPlan,
        record: &Review,
    ) -> Result<PlanTimeline, StudyError> {
        let setup = self.setup;
        let misses = record.peak().is_some_and(|row| !row.cells[0].trial.holds);
        let (mut months, mut purchases, mut owned) = (Vec::new(), Vec::new(), Vec::<Item>::new());
        for (month, &load) in self.demand.iter().enumerate() {
            let (system, peak) = (self.system(month), plan.forecast.peak(month));
            months.push(PlannedMonth {
                month: plan
                    .start
                    .filter(|_| plan.is_dated())
                    .map(|start| start.after(month as f64)),
                load: rounded(load.rate()),
                peak,
                cost: setup.cost(load, &system),
                saved: setup
                    .added_cost((load, &self.sets(load)), (load, &system))
                    .map_or(0.0, f64::abs),
                capacity: None,
                capacity_today: None,
                holds: self.obstacle(load).is_none(),
                obstacle: self.obstacle(load).cloned(),
            });
            let is_kept =
                |item: &Item<'_>, load| self.items(load).iter().any(|it| it.sets == item.sets);
            let before = owned.clone();
            owned.retain(|item| is_kept(item, load));
            let mut new = self.items(load);
            new.retain(|item| owned.iter().all(|own| own.sets != item.sets));
            let last = |item: &Item<'_>| {
                self.demand[month..]
                    .iter()
                    .position(|later| !is_kept(item, *later))
                    .map(|count| month + count - 1)
            };
            for group in grouped(new, |a, b| last(a) == last(b)) {
                let Some(mut purchase) = self.purchase(load, &owned, &group)? else {
                    continue;
                };
                let is_overloaded = misses
                    && self
                        .utilization(load, &owned, &group[0], None)?
                        .is_none_or(|share| share >= QUEUEING);
                purchase.utilization = self.utilization(load, &before, &group[0], self.loss)?;
                (purchase.first, purchase.last) = (month, last(&group[0]));
                purchase.reason = match month {
                    _ if group[0].addition.is_for_ramp => PurchaseReason::Ramp,
                    0 if peak.is_none() || purchase.last.is_none() => {
                        if is_overloaded {
                            PurchaseReason::Load
                        } else {
                            PurchaseReason::Loss
                        }
                    }
                    _ if peak.is_some() || purchase.last.is_some() && !self.is_mixed() => {
                        PurchaseReason::Peak
                    }
                    _ => PurchaseReason::Growth,
                };
                purchases.push(purchase);
                owned.extend(group);
            }
        }
        let cost = |purchase: &Purchase| purchase.cost.unwrap_or(0.0);
        purchases.order_by(|a, b| a.first.cmp(&b.first).then(cost(b).total_cmp(&cost(a))));
        let spared = self
            .spared
            .iter()
            .filter(|id| !setup.model.is_external(**id));
        Ok(PlanTimeline {
            margin: plan.forecast.margin(),
            is_dated: plan.is_dated(),
            demand_file: plan.forecast.file.as_ref().map(|file| file.name.clone()),
            demand_column: plan.forecast.file.as_ref().map(|file| file.column.clone()),
            demand_sheet: plan.forecast.file.as_ref().and_then(|it| it.sheet.clone()),
            demand_total: plan.forecast.file.as_ref().and_then(|it| it.total.clone()),
            spared: spared
                .map(|id| setup.model.services[*id].name.clone())
                .collect(),
            months,
            purchases,
            savings: self.dated_savings(),
            workloads: self.workloads(plan),
            fills: self
                .fills_after_loss(record.headroom.as_ref().map_or(&[], |it| &it.fills), plan)?,
            warnings_of_risks: Vec::new(),
            without_savings: None,
            capacity_running: None,
            has_one_mix: !self.is_mixed(),
            steps: self.steps()?,
            busiest: None,
            recovery: None,
            not_sized: self.not_sized(),
            consumers: consumers(&setup.model),
        })
    }

    /// What a demand needs beyond a lower one, or beyond today's system, in words.
    pub(super) fn clauses(
        &self,
        lower: Option<MonthLoad<'p>>,
        load: MonthLoad<'p>,
    ) -> Result<Vec<String>, StudyError> {
        let (owned, new): (Vec<_>, Vec<_>) = self
            .items(load)
            .into_iter()
            .partition(|item| Some(item.addition.load) <= lower);
        let (before, after) = (
            self.running(lower.unwrap_or(self.today()), &owned)?,
            self.running(load, &self.items(load))?,
        );
        Ok(grouped(new, |_, _| true)
            .iter()
            .map(|group| group[0].words(&before, &after))
            .collect())
    }

    fn items(&self, load: MonthLoad<'p>) -> Vec<Item<'_>> {
        let mut items = Vec::new();
        for addition in self
            .additions
            .iter()
            .filter(|addition| addition.load <= load)
        {
            let resource =
                |set: &Set| resource(&self.setup.model, set).filter(|_| addition.fix.is_none());
            for sets in addition.sets.chunk_by(|a, b| resource(a) == resource(b)) {
                items.push(Item {
                    addition,
                    resource: resource(&sets[0]),
                    sets: sets.to_vec(),
                });
            }
        }
        items
    }

    fn running(&self, load: MonthLoad<'p>, items: &[Item<'_>]) -> Result<Model, StudyError> {
        Ok(load
            .setup
            .settled(self.setup.valid(&sets(items))?, load.factor))
    }

    /// `None` if it changes nothing at this demand, as a minimum below what an autoscaler runs anyway.
    fn purchase(
        &self,
        load: MonthLoad<'p>,
        owned: &[Item<'_>],
        group: &[Item<'_>],
    ) -> Result<Option<Purchase>, StudyError> {
        let (item, all) = (&group[0], [owned, group].concat());
        let (before, after) = (self.running(load, owned)?, self.running(load, &all)?);
        let amount = item.amount(&before, &after);
        let is_needed = item.addition.load == load
            || amount.as_ref().is_none_or(|amount| amount.to > amount.from);
        Ok(is_needed.then_some(Purchase {
            first: 0,
            last: None,
            change: item.words(&before, &after),
            amount: amount.filter(|amount| amount.to > amount.from),
            cost: self
                .setup
                .added_cost((load, &sets(owned)), (load, &sets(&all))),
            reason: PurchaseReason::Growth,
            utilization: None,
        }))
    }

    fn utilization(
        &self,
        load: MonthLoad<'p>,
        owned: &[Item<'_>],
        item: &Item<'_>,
        loss: Option<Survive>,
    ) -> Result<Option<f64>, StudyError> {
        let model = self.running(load, owned)?;
        let share = |supply: Supply| {
            self.usage(load).utilization_at_loss(
                &model,
                supply,
                loss.filter(|_| !self.spared.contains(&supply.service)),
            )
        };
        Ok(item
            .supply(&model)
            .and_then(share)
            .map(|share| load.factor * share))
    }
}

impl Item<'_> {
    /// `None` for a fix and for nodes.
    fn supply(&self, model: &Model) -> Option<Supply> {
        let (name, unit) = self.resource.as_ref()?;
        let (name, pool) = name.split_once('.').unwrap_or((name, ""));
        let (id, service) = model
            .services
            .iter()
            .find_position(|service| service.name == name)?;
        let unit = match unit {
            PurchasedUnit::Instances
            | PurchasedUnit::AutoscaledInstances
            | PurchasedUnit::AutoscalerMinimum
            | PurchasedUnit::AutoscalerMaximum => Unit::Instances,
            PurchasedUnit::Cores => Unit::Cores,
            PurchasedUnit::Workers => Unit::Workers,
            PurchasedUnit::Connections => {
                Unit::Pool(service.pools.iter().position(|own| own.name == pool)?)
            }
            PurchasedUnit::Nodes | PurchasedUnit::NodeCores => return None,
        };
        Some(Supply { service: id, unit })
    }

    fn amount(&self, before: &Model, after: &Model) -> Option<PurchasedAmount> {
        let (name, unit) = self.resource.clone()?;
        let of = |model: &Model| {
            let zone = model.zones.iter().position(|zone| zone.name == name);
            match self
                .supply(model)
                .map(|supply| (supply.unit, supply.service))
            {
                Some((Unit::Cores, id)) => stated_cores(model, id),
                Some((Unit::Workers, id)) => Some(model.services[id].workers.into()),
                Some((Unit::Pool(pool), id)) => Some(model.services[id].pools[pool].size.into()),
                Some((_, id)) => Some(model.services[id].instances.into()),
                None if unit == PurchasedUnit::Nodes => {
                    Some(model.zones[zone?].nodes.unwrap_or(1).into())
                }
                None => model.zones[zone?].node_size.cores,
            }
        };
        Some(PurchasedAmount {
            from: of(before)?,
            to: of(after)?,
            name,
            unit,
        })
    }

    fn words(&self, before: &Model, after: &Model) -> String {
        let Some(PurchasedAmount {
            name,
            unit,
            from,
            to,
        }) = self.amount(before, after)
        else {
            return self
                .addition
                .fix
                .as_ref()
                .map_or_else(|| self.sets.iter().join(", "), |fix| fix.change.words());
        };
        let bounds = |model: &Model| {
            model.services[self.supply(model)?.service]
                .autoscale
                .as_ref()
                .map(|scale| (scale.min, scale.max))
        };
        match (unit, bounds(before).zip(bounds(after))) {
            (PurchasedUnit::AutoscaledInstances, Some((old, new))) if old.0 == new.0 => format!(
                "raise the autoscaler maximum of `{name}` from {} to {}",
                old.1, new.1
            ),
            (PurchasedUnit::AutoscaledInstances, Some((old, new))) => format!(
                "raise the autoscaler minimum of `{name}` from {} to {}",
                old.0, new.0
            ),
            (PurchasedUnit::Connections, _) => {
                format!("raise the pool `{name}` from {from} to {to}")
            }
            (PurchasedUnit::Nodes, _) => format!("scale zone `{name}` from {from} to {to} nodes"),
            (PurchasedUnit::NodeCores, _) => {
                format!("scale the nodes of zone `{name}` from {from} to {to} cores")
            }
            _ => format!("scale `{name}` from {from} to {to} {}", unit.name()),
        }
    }
}

fn consumers(model: &Model) -> Vec<PartitionedConsumer> {
    let queues = model
        .queues
        .iter()
        .filter(|queue| matches!(queue.sharing, Sharing::Exclusive { .. }));
    let each = queues.flat_map(|queue| {
        queue.consumers.iter().map(|target| PartitionedConsumer {
            service: model.services[target.service].name.clone(),
            queue: queue.name.clone(),
            partitions: queue.partitions,
        })
    });
    each.collect()
}

/// The resource whose amount a change of the sizer sets.
fn resource(model: &Model, set: &Set) -> Option<(String, PurchasedUnit)> {
    let is_autoscaled = |name: &str| {
        model
            .services
            .iter()
            .any(|service| service.name == name && service.autoscale.is_some())
    };
    Some(match set.path.split('.').collect_vec()[..] {
        ["zones", name, "nodes"] => (name.to_owned(), PurchasedUnit::Nodes),
        ["zones", name, _] => (name.to_owned(), PurchasedUnit::NodeCores),
        [_, name, "pools", pool, _] => (format!("{name}.{pool}"), PurchasedUnit::Connections),
        [_, name, "cores" | "requests", ..] => (name.to_owned(), PurchasedUnit::Cores),
        [_, name, "workers"] => (name.to_owned(), PurchasedUnit::Workers),
        [_, name, ..] if is_autoscaled(name) => {
            (name.to_owned(), PurchasedUnit::AutoscaledInstances)
        }
        [_, name, ..] => (name.to_owned(), PurchasedUnit::Instances),
        _ => return None,
    })
}

/// Joins the items of each resource that are `alike`. Nodes come first, since the others may need their room.
fn grouped<'a>(
    items: Vec<Item<'a>>,
    alike: impl Fn(&Item<'_>, &Item<'_>) -> bool,
) -> Vec<Vec<Item<'a>>> {
    let mut groups = Vec::<Vec<Item>>::new();
    for item in items {
        match groups.iter_mut().find(|group| {
            item.resource.is_some() && group[0].resource == item.resource && alike(&group[0], &item)
        }) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups.order_by_key(|group| {
        !matches!(
            group[0].resource,
            Some((_, PurchasedUnit::Nodes | PurchasedUnit::NodeCores))
        )
    });
    groups
}

/// What a higher demand needs replaces what a lower one does.
fn sets(items: &[Item<'_>]) -> Vec<Set> {
    let rising = items
        .iter()
        .ordered_by(|a, b| a.addition.load.factor.total_cmp(&b.addition.load.factor));
    merged(rising.flat_map(|item| item.sets.iter().map(|set| (item.resource.is_some(), set))))
}
