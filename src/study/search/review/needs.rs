//! The size and cost of each service and pool of nodes: as it is, as today's load needs it, and as the last load does.

use super::mix::MonthLoad;
use super::setup::Setup;
use crate::cure::{Hardware, nodes_on_demand};
use crate::{price, rounded};
use diagnosis::Price;
use model::{Model, Scheduling, Set};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::quantity::{number, significant};

/// A service with a `cpu_share` and without `cores` is simulated with this many.
const UNLIMITED_CORES: f64 = 1e6;

/// What a service, or the nodes of a zone, need.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Need {
    /// The service or the zone.
    pub name: String,
    /// Whether it is a zone, whose nodes are counted.
    pub is_zone: bool,
    /// As the model is.
    pub today: Footprint,
    /// In the first month of the plan.
    pub now: Footprint,
    /// In its last month.
    pub horizon: Footprint,
}

/// Some instances or nodes.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Footprint {
    /// Their number; with an autoscaler, its maximum.
    pub count: u32,
    /// The cores of each; null if the model states none.
    pub cores: Option<f64>,
    /// The workers of each; null for nodes.
    pub workers: Option<u32>,
    /// Whether one is the primary, and the others are standbys.
    pub has_standby: bool,
    /// The cost of all; null without a `price`.
    pub cost: Option<f64>,
    /// The minimum of the autoscaler; null without one.
    #[serde(default)]
    pub min: Option<u32>,
    /// The number that runs at the peak.
    #[serde(default)]
    pub running: Option<u32>,
    /// The cost of these; null without a `price`.
    #[serde(default)]
    pub running_cost: Option<f64>,
}

impl Footprint {
    fn costing(self, each: Option<f64>) -> Self {
        let of = |count: u32| Some(each? * f64::from(count));
        Self {
            cost: of(self.count),
            running_cost: self.running.and_then(of),
            ..self
        }
    }
}

/// What a changed system costs.
impl Setup<'_> {
    /// The hardware that some changes add, with autoscalers at their maximum.
    pub(super) fn added_hardware(&self, sets: &[Set]) -> Price {
        let changed = self.model(sets);
        changed
            .map(|model| Hardware::between(self.own, &model).price)
            .unwrap_or_default()
    }

    /// What runs at a load with some changes, beyond what runs at the peak today.
    pub(super) fn beyond_today(&self, load: MonthLoad<'_>, sets: &[Set]) -> Price {
        let instances = |load: MonthLoad<'_>, sets| {
            let services = self
                .footprints(load, sets)
                .into_iter()
                .filter(|(_, is_zone, _)| !is_zone);
            services
                .filter_map(|(.., footprint)| footprint.running)
                .sum::<u32>()
        };
        Price {
            instances: instances(load, sets).saturating_sub(instances(MonthLoad::today(self), &[])),
            cost: self.added_cost((MonthLoad::today(self), &[]), (load, sets)),
            ..self.added_hardware(sets)
        }
    }

    /// The cost of all that runs and has a price; `None` if nothing has one, or something without one grows.
    pub(super) fn cost(&self, load: MonthLoad<'_>, sets: &[Set]) -> Option<f64> {
        let today = self
            .footprints(MonthLoad::today(self), &[])
            .into_iter()
            .filter_map(|(.., footprint)| footprint.running_cost);
        Some(today.sum::<f64>() + self.added_cost((MonthLoad::today(self), &[]), (load, sets))?)
            .filter(|sum| *sum > 0.0)
    }

    /// How much more one system costs than another; `None` if it has more of something without a price.
    pub(super) fn added_cost(
        &self,
        before: (MonthLoad<'_>, &[Set]),
        after: (MonthLoad<'_>, &[Set]),
    ) -> Option<f64> {
        self.added_cost_by_name(before, after)
            .into_iter()
            .map(|(_, cost)| cost)
            .sum()
    }

    /// The same for each service and zone.
    pub(super) fn added_cost_by_name(
        &self,
        before: (MonthLoad<'_>, &[Set]),
        after: (MonthLoad<'_>, &[Set]),
    ) -> Vec<(String, Option<f64>)> {
        let both = self
            .footprints(before.0, before.1)
            .into_iter()
            .zip(self.footprints(after.0, after.1));
        let each = both.map(|((name, _, old), (.., new))| {
            let is_no_larger =
                new.running <= old.running && new.cores <= old.cores && new.workers <= old.workers;
            let priced = new
                .running_cost
                .zip(old.running_cost)
                .map(|(new, old)| new - old);
            (name, priced.or(is_no_larger.then_some(0.0)))
        });
        each.collect()
    }

    /// The needs now and at the horizon.
    pub(super) fn needs(&self, stages: [(MonthLoad<'_>, &[Set]); 2]) -> Vec<Need> {
        let [now, horizon] = stages.map(|(load, sets)| self.footprints(load, sets));
        let each = itertools::izip!(self.footprints(MonthLoad::today(self), &[]), now, horizon);
        each.map(|((name, is_zone, today), (.., now), (.., horizon))| Need {
            name,
            is_zone,
            today,
            now,
            horizon,
        })
        .collect()
    }

    /// Some changes, and the new prices of the machines that they enlarge.
    pub(super) fn with_prices(&self, sets: &[Set]) -> Vec<Set> {
        let prices = self
            .footprints(MonthLoad::today(self), &[])
            .into_iter()
            .filter_map(|(name, is_zone, today)| {
                let owner = owner(&name, is_zone);
                let (path, added) = (
                    format!("{owner}.price"),
                    self.surcharge(&owner, today.count, sets),
                );
                let price = number(&self.own.sources.value(&path)?)?;
                (added > 0.0).then(|| Set::new(path, significant(price + added, 6).to_string()))
            });
        sets.iter().cloned().chain(prices).collect()
    }

    /// What some changes add to the price of each machine of a service or a zone, which has so many today.
    fn surcharge(&self, owner: &str, count: u32, sets: &[Set]) -> f64 {
        let sizes = ["cores", "workers", "memory"].map(|key| format!("{owner}.{key}"));
        let larger = Vec::from_iter(sets.iter().filter(|set| sizes.contains(&set.path)).cloned());
        let added = larger
            .first()
            .and_then(|_| self.added_hardware(&larger).cost);
        added.map_or(0.0, |added| added / f64::from(count))
    }

    /// The services, and then the zones whose nodes have a size, each with its name and whether it is a zone.
    fn footprints(&self, load: MonthLoad<'_>, sets: &[Set]) -> Vec<(String, bool, Footprint)> {
        let today = &self.model;
        let changed = sets.first().and_then(|_| self.model(sets));
        let model = load
            .setup
            .settled(changed.unwrap_or_else(|| today.clone()), load.factor);
        let footprint = |name: &String,
                         is_zone,
                         each: Option<f64>,
                         size: fn(&Model, usize) -> Footprint,
                         id| {
            let added = self.surcharge(&owner(name, is_zone), size(today, id).count, sets);
            (
                name.clone(),
                is_zone,
                size(&model, id).costing(each.map(|each| each + added)),
            )
        };
        let services = today
            .services
            .iter()
            .enumerate()
            .filter(|(id, _)| !today.is_external(*id))
            .map(|(id, service)| {
                // On nodes of a stated size, the nodes are what is paid for.
                let each = price(self.own, service).or(today.needs_room(id).then_some(0.0));
                footprint(&service.name, false, each, of_service, id)
            });
        let zones = today
            .zones
            .iter()
            .enumerate()
            .filter(|(_, zone)| zone.node_size.is_limited());
        services
            .chain(
                zones.map(|(id, zone)| {
                    footprint(&zone.name, true, zone.node_size.price, of_zone, id)
                }),
            )
            .collect()
    }
}

fn owner(name: &str, is_zone: bool) -> String {
    format!("{}.{name}", if is_zone { "zones" } else { "services" })
}

fn of_zone(model: &Model, id: usize) -> Footprint {
    Footprint {
        count: model.zones[id].nodes.unwrap_or(0),
        cores: model.zones[id].node_size.cores,
        workers: None,
        has_standby: false,
        min: None,
        running: model.zones[id]
            .nodes
            .map(|stated| stated + nodes_on_demand(model)[id]),
        running_cost: None,
        cost: None,
    }
}

/// The `cores` of a service's instances, as the model states them.
pub(super) fn stated_cores(model: &Model, id: usize) -> Option<f64> {
    match model.services[id].server.scheduling {
        Scheduling::ProcessorSharing { cores } if cores < UNLIMITED_CORES => {
            Some(rounded(cores * model.services[id].server.cpu_share))
        }
        _ => None,
    }
}

fn of_service(model: &Model, id: usize) -> Footprint {
    let service = &model.services[id];
    Footprint {
        count: service.max_replicas(),
        cores: stated_cores(model, id),
        workers: Some(service.workers),
        has_standby: service.standby.is_some(),
        min: service.autoscale.as_ref().map(|scale| scale.min),
        running: Some(service.instances),
        running_cost: None,
        cost: None,
    }
}
