//! The resources that a setting needs, and when it is cheaper than another.

use super::UNNOTICED;
use crate::consequences::Reading;
use itertools::Itertools;
use model::Model;
use stats::Summary;
use std::collections::BTreeMap;

/// The keys of a model of which less is cheaper.
pub const RESOURCES: [&str; 4] = ["instances", "workers", "cores", "nodes"];

/// The mean instances of an autoscaler vary by chance, so a smaller difference counts as none.
const INSTANCES_BY_CHANCE: f64 = 0.5;

/// The [`RESOURCES`] of a setting, by their paths.
#[derive(Clone, Default)]
pub struct Cost(BTreeMap<String, Resource>);

#[derive(Clone, Default)]
struct Resource {
    stated: f64,
    /// By condition: the mean instances or nodes that an autoscaler has run.
    measured: Summary,
    price: Option<f64>,
    /// Workers are free, because the cores that they need are a resource of their own.
    is_free: bool,
}

/// What one setting needs less than another of a resource.
struct Saving {
    amount: f64,
    money: Option<f64>,
    is_free: bool,
}

impl Resource {
    fn amount(&self) -> f64 {
        self.measured.mean().unwrap_or(self.stated)
    }

    /// `None` if the two are the same.
    fn saving(&self, other: &Self) -> Option<Saving> {
        let is_measured = self.measured.count() + other.measured.count() > 0;
        let amount = other.amount() - self.amount();
        let is_chance = is_measured && amount.abs() < INSTANCES_BY_CHANCE;
        let prices = self.price.zip(other.price);
        let is_same = (amount == 0.0 || is_chance) && self.price == other.price;
        (!is_same).then(|| Saving {
            amount: if is_chance { 0.0 } else { amount },
            money: prices.map(|(own, theirs)| theirs * other.amount() - own * self.amount()),
            is_free: self.is_free || other.is_free,
        })
    }
}

impl Cost {
    pub(super) fn of(model: &Model) -> Self {
        let mut cost = Self::default();
        for (id, service) in model.services.iter().enumerate() {
            let path = |key| format!("services.{}.{key}", service.name);
            let (instances, price) = (f64::from(service.instances), model.services[id].price);
            cost.add(path("instances"), instances).price = price;
            cost.add(path("workers"), service.workers.into()).is_free = true;
            // The price of an instance includes its cores.
            cost.add(
                path("cores"),
                service.cores() * price.map_or(instances, |_| 1.0),
            );
        }
        for (id, zone) in model.zones.iter().enumerate() {
            if let Some(nodes) = zone.nodes {
                let path = format!("zones.{}.nodes", zone.name);
                cost.add(path, nodes.into()).price = model.zones[id].node_size.price;
            }
        }
        cost
    }

    fn add(&mut self, path: String, stated: f64) -> &mut Resource {
        let resource = self.0.entry(path).or_default();
        resource.stated = stated;
        resource
    }

    /// Adds the mean instances that the autoscaler of a service has run under one condition.
    pub(super) fn add_scaled(&mut self, service: &str, instances: f64) {
        let resource = self.0.entry(format!("services.{service}.instances"));
        resource.or_default().measured.add(instances);
    }

    /// Adds the mean nodes that the cluster has added to the zone of a node, such as `a-1`, under one condition.
    pub(super) fn add_nodes(&mut self, node: &str, added: f64) {
        let zone = node.rsplit_once('-').map_or(node, |(zone, _)| zone);
        let resource = self.0.entry(format!("zones.{zone}.nodes")).or_default();
        resource.measured.add(resource.stated + added);
    }

    /// The paths of the resources in which any of these settings differ.
    pub(super) fn differing<'a>(all: &[&'a Self]) -> Vec<&'a String> {
        let paths = all.iter().flat_map(|cost| cost.0.keys()).unique();
        Vec::from_iter(paths.filter(|path| !all.iter().map(|cost| cost.amount(path)).all_equal()))
    }

    pub(super) fn amount(&self, path: &str) -> f64 {
        self.0.get(path).map_or(0.0, Resource::amount)
    }

    /// Each resource that is not free, and as `cost` the sum of those with a price.
    pub(super) fn readings(&self) -> Vec<Reading> {
        let paid = self.0.iter().filter(|(_, it)| !it.is_free);
        let money = paid
            .clone()
            .filter_map(|(_, it)| Some(it.price? * it.amount()))
            .reduce(|a, b| a + b);
        let each = paid.map(|(path, it)| {
            // Cores are shown for all instances that have run.
            let owner = path
                .strip_suffix(".cores")
                .and_then(|service| self.0.get(&format!("{service}.instances")));
            let (units, each) = match owner {
                Some(all) if all.price.is_some() => (all, it.stated),
                Some(all) => (all, it.stated / all.stated.max(1.0)),
                None => (it, 1.0),
            };
            let mut reading = Reading::cost(path.clone(), units.amount() * each);
            if units.measured.count() > 0 {
                reading.negligible = INSTANCES_BY_CHANCE * each;
            }
            reading
        });
        let money = money.map(|money| {
            let mut reading = Reading::cost("cost".to_owned(), money);
            reading.negligible = UNNOTICED * money;
            reading
        });
        money.into_iter().chain(each).collect()
    }

    fn savings(&self, other: &Self) -> Vec<Saving> {
        let none = Resource::default();
        let pairs = (self.0.iter()).merge_join_by(&other.0, |own, theirs| own.0.cmp(theirs.0));
        let savings = pairs.filter_map(|pair| {
            let (own, theirs) = pair.map_any(|it| it.1, |it| it.1).or(&none, &none);
            own.saving(theirs)
        });
        savings.collect()
    }

    pub(super) fn differs_from(&self, other: &Self) -> bool {
        !self.savings(other).is_empty()
    }

    /// Prices decide if all that differs has one. Otherwise a setting is cheaper only if it needs more of nothing.
    pub(super) fn is_below(&self, other: &Self) -> bool {
        let mut savings = self.savings(other);
        if savings.iter().any(|saving| !saving.is_free) {
            savings.retain(|saving| !saving.is_free);
        }
        let money: Option<f64> = savings.iter().map(|saving| saving.money).sum();
        match money {
            Some(money) => money > 0.0,
            None => {
                savings.iter().all(|saving| saving.amount >= 0.0)
                    && savings.iter().any(|saving| saving.amount > 0.0)
            }
        }
    }
}

impl FromIterator<(String, f64)> for Cost {
    fn from_iter<I: IntoIterator<Item = (String, f64)>>(amounts: I) -> Self {
        let mut cost = Self::default();
        for (path, amount) in amounts {
            cost.add(path, amount);
        }
        cost
    }
}
