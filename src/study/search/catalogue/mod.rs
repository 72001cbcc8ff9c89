//! What can go wrong in a model. An `Entry` is one such thing, `rates` say how often it happens, and a `Stage` is a
//! short run in which entries are tried.
//!
//! A new kind of fault is a variant of `Kind`, a function here that lists its entries, and a row of defaults in `rates`.

mod entry;
mod lost;
mod mirrors;
mod own;
mod places;
mod rates;
mod stage;
mod standard;
mod yaml;

pub(crate) use entry::{DEPLOYMENTS, Entry, FAULTS, Hit, PUSHES, Size, Way};
pub use entry::{Kind, Scope};
pub use lost::Survive;
pub(crate) use mirrors::{Mirrors, Shape};
pub(crate) use places::dependencies;
pub use rates::Rate;
pub(crate) use rates::{SECTION, YEAR, manual_recovery, paths_of};
pub(crate) use stage::{Level, Stage};
pub(crate) use standard::{
    SLOW, double_load, faults_of_instance, faults_of_service, incoming_calls,
};
pub(crate) use yaml::yaml;

use clock::Duration;
use entry::Element;
use itertools::{Itertools, chain};
use model::{Discovery, Loaded, Model, Place, ServiceId, Source, Strategy, Workload};
use places::{groups, inside, instances};
use rates::stated;
use serde_json::{Value, json};
use sorted::SortedMap;
use trials::scales;

/// The entries of the `wanted` kinds and scopes. Those that are the same, such as a zone and its only node, are one.
pub(crate) fn catalogue(
    loaded: &Loaded,
    wanted: &dyn Fn(Kind, Option<Scope>) -> bool,
) -> Vec<Entry> {
    let implied = [failures, surges, failovers, deployments].map(|list| list(loaded));
    let (mut entries, mut positions) = (Vec::<Entry>::new(), SortedMap::new());
    for entry in implied.into_iter().flatten() {
        if !wanted(entry.kind, entry.scope) {
            continue;
        }
        let key = identity(&loaded.model, &entry);
        let at = *positions.entry(key).or_insert(entries.len());
        let Some(same) = entries.get_mut(at) else {
            entries.push(entry);
            continue;
        };
        // The default for a dependency is not about the only instance of a service, which has its own.
        let is_alone = entry.scope == Some(Scope::Dependency);
        let rates = entry.rates.into_iter();
        (same.rates).extend(rates.filter(|rate| !(is_alone && rate.assumed)));
    }
    for (entry, recurs) in own::entries(loaded) {
        match positions.get(&identity(&loaded.model, &entry)) {
            Some(at) if recurs => {
                let rates = &mut entries[*at].rates;
                rates.retain(|rate| !rate.key.starts_with(SECTION));
                rates.extend(entry.rates);
            }
            None if wanted(Kind::Own, None) => {
                positions.insert(identity(&loaded.model, &entry), entries.len());
                entries.push(entry);
            }
            _ => {}
        }
    }
    entries
}

/// A key that is equal for entries which do the same at the same place.
fn identity(model: &Model, entry: &Entry) -> (String, Option<Scope>, Vec<Hit>) {
    let is_only_node = |hit: &Hit| {
        let Hit::Instance(service, number) = *hit else {
            return false;
        };
        let place = model.places()[service][number as usize];
        place.is_some_and(|(zone, _)| model.zones[zone].nodes == Some(1))
    };
    let scope = match entry.scope {
        Some(Scope::Dependency) if entry.hits.len() == 1 => Some(Scope::Instance),
        Some(Scope::Node) if entry.hits.first().is_some_and(is_only_node) => Some(Scope::Zone),
        other => other,
    };
    (entry.whole_effect(), scope, entry.hits.clone())
}

/// Each place, in each way.
fn failures(Loaded { model, sources }: &Loaded) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (scope, service, places) in groups(model) {
        let service = service.map(|service| &*model.services[service].name);
        use Kind::{Failing, Paused, Refusing, Silent, Slow};
        for kind in [Refusing, Silent, Paused, Slow, Failing] {
            let key = format!("{}.{}", scope.name(), kind.name());
            let Some(stated) = stated(sources, service, &key) else {
                continue;
            };
            let way = match kind {
                Refusing => Way::Refusing,
                Silent => Way::Silent,
                Paused => Way::Paused(Some(Duration::from_secs_f64(stated.rate.mttr_s))),
                Slow => Way::Slow(stated.factor),
                _ => Way::Failing(stated.ratio),
            };
            entries.extend(places.iter().map(|place| Entry {
                rates: vec![stated.rate.clone()],
                ..Entry::at(model, *place, way)
            }));
        }
    }
    entries
}

/// Each workload, and all together.
fn surges(Loaded { model, sources }: &Loaded) -> Vec<Entry> {
    let Some(stated) = stated(sources, None, Kind::Surge.name()) else {
        return Vec::new();
    };
    let all = surging(model);
    let together = (all.len() > 1).then_some(&all[..]);
    let surge = |workloads| Entry {
        rates: vec![stated.rate.clone()],
        ..Entry::surge(model, workloads, stated.factor)
    };
    chain(together, all.chunks(1)).map(surge).collect()
}

/// The workloads that can surge: all but batches.
pub(crate) fn surging(model: &Model) -> Vec<usize> {
    let has_rate = |it: &Workload| !matches!(it.source, Source::Batch { .. });
    model.workloads.iter().positions(has_rate).collect()
}

/// The worst failover of each service with a standby: the old primary is back before its name has moved, so that new
/// connections still reach it. With an agent, such a primary would keep its role, so it stays down until it is replaced.
fn failovers(Loaded { model, sources }: &Loaded) -> Vec<Entry> {
    let failover = |(at, service): (usize, &model::Service)| {
        let promotion = &service.standby.as_ref()?.promotion;
        let stated = stated(sources, Some(&service.name), Kind::Failover.name())?;
        let element = Element::of(FAULTS, json!({"crash": {"leader": service.name}}));
        let name = format!("{} failover", service.name);
        let down_s = match model.services[at].failover_agent() {
            Some(_) => scales::promotion(service).ceil(),
            None => (promotion.mean_ns() / 3e9).ceil().clamp(1.0, 10.0),
        };
        Some(Entry {
            service: Some(at),
            passes: Some(Duration::from_secs_f64(down_s)),
            rates: vec![stated.rate],
            ..Entry::new(name, Kind::Failover, vec![element])
        })
    };
    let services = model.services.iter().enumerate();
    services.filter_map(failover).collect()
}

/// A restart and a bad push of each service, with the strategy and the rollback of its deployments in the model.
fn deployments(loaded: &Loaded) -> Vec<Entry> {
    let Loaded { model, sources } = loaded;
    let own = own::list(sources, DEPLOYMENTS);
    let mut entries = Vec::new();
    for service in inside(model) {
        let name = &model.services[service].name;
        let own_key = |key: &str| {
            let mut own = own.iter().filter(|one| one["service"] == **name);
            own.find_map(|one| one.get(key).cloned())
        };
        let mut keys = json!({"service": name});
        if let Some(strategy) = own_key("strategy").or_else(|| strategy(model, service)) {
            keys["strategy"] = strategy;
        }
        let label = |kind: Kind| format!("{name} {}", kind.name().replace('_', " "));
        let entry = |kind: Kind, element, rate| Entry {
            service: Some(service),
            effect: kind.name().to_owned(),
            hits: instances(model, Place::Service(service)),
            rates: vec![rate],
            ..Entry::new(label(kind), kind, vec![element])
        };
        if let Some(stated) = stated(sources, Some(name), Kind::Restart.name()) {
            let element = Element::of(DEPLOYMENTS, keys.clone());
            entries.push(Entry {
                passes: Some(ROLLOUT),
                ..entry(Kind::Restart, element, stated.rate)
            });
        }
        if let Some(stated) = stated(sources, Some(name), Kind::BadPush.name()) {
            // Without a rollback, the errors last until a person ends them.
            let (element, passes) = if let Some(rollback) = own_key("rollback") {
                (keys["rollback"], keys["change"]) = (rollback, json!({"errors": 0}));
                let element = Element::of(DEPLOYMENTS, keys);
                (element.sized("/change/errors"), Some(ROLLOUT))
            } else {
                let element = Element::of(FAULTS, json!({"errors": {"service": name, "ratio": 0}}));
                (element.sized("/errors/ratio"), None)
            };
            entries.push(Entry {
                size: Some(Size::Ratio(stated.ratio)),
                passes,
                ..entry(Kind::BadPush, element, stated.rate)
            });
        }
    }
    entries
}

/// About how long a deployment or a push takes.
const ROLLOUT: Duration = Duration::from_secs(60);

/// Kubernetes' default where that finds the instances and new ones can start beside them, else one at a time. `None` if
/// the service has a strategy that it can follow.
fn strategy(model: &Model, at: ServiceId) -> Option<Value> {
    let service = &model.services[at];
    let is_fixed =
        service.has_leader() || model.queues.iter().any(|queue| queue.broker == Some(at));
    let can_follow = |own| match own {
        Strategy::RollingUpdate { .. } => !is_fixed,
        Strategy::BlueGreen => !is_fixed && service.autoscale.is_none(),
        _ => true,
    };
    if model.services[at]
        .lifecycle
        .reconciler
        .strategy
        .is_some_and(can_follow)
    {
        None
    } else if matches!(service.discovery, Discovery::Kubernetes(_)) && !is_fixed {
        Some(json!({"rolling": {"max_surge": "25%"}}))
    } else {
        Some(json!({"rolling": {"batch": 1}}))
    }
}
