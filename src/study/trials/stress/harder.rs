//! A model's own incident with larger or smaller triggers, and under another load.
//!
//! A config change, a recorded load or delay, and a crash without an end have no size, and so do not get harder.

use crate::bench::Bench;
use crate::conditions::{Conditions, LoadLevel};
use crate::quantity::{number, written};
use crate::times::Times;
use diagnosis::content::fix_table::Stress;
use itertools::{Itertools, chain};
use measure::causes::event_label;
use model::{Dimension, Key, Loaded, Set, keys_within, parse_quantity, timeline};
use record::limits::short_location;
use std::collections::BTreeMap;

/// A real processor drifts by so much within an hour.
const SLOWER: f64 = 1.2;

/// The change with which all CPU time takes a fifth longer.
pub fn slower(loaded: &Loaded) -> Set {
    let today = loaded
        .sources
        .value("run.work")
        .and_then(|factor| number(&factor));
    Set::new("run.work", (SLOWER * today.unwrap_or(1.0)).to_string())
}

/// The triggers at a multiple of their `size`, under a multiple of the `load`. `None` if the model has nothing to scale.
pub(super) fn scaled(
    bench: &Bench<'_>,
    (loaded, as_written): (&Loaded, &Conditions),
    (size, load): (f64, f64),
) -> Option<Conditions> {
    let mut conditions = as_written.clone();
    if size != 1.0 {
        conditions.scenario = Some(triggers(loaded, size)).filter(|sets| !sets.is_empty())?;
        conditions.times =
            Times::outlasting_faults(&bench.model(&conditions.sets())?).or(conditions.times);
    }
    if let LoadLevel::Rate(_, rate) = &mut conditions.load {
        *rate *= load;
    } else if load != 1.0 {
        let (dimension, today) =
            parse_quantity(loaded.sources.value("run.load").as_deref().unwrap_or("1x"))?;
        conditions
            .scenario
            .push(Set::new("run.load", written(dimension, load * today, 6)));
    }
    Some(conditions)
}

/// The keys that make the triggers twice as hard, each with its value in the model and the new one.
pub fn doubled(loaded: &Loaded) -> Vec<[String; 3]> {
    let sets = triggers(loaded, Stress::HarderTriggers.factors().0).into_iter();
    Vec::from_iter(sets.map(|set| {
        let today = loaded.sources.value(&set.path).unwrap_or_default();
        [set.path, today, set.value]
    }))
}

/// How readers find each fault and deployment, by its path: its file and line, or its label if a set has added it.
pub fn event_names(Loaded { model, sources }: &Loaded) -> BTreeMap<String, String> {
    let events = timeline(model).into_iter();
    let named = events.filter(|event| !event.id.is_load()).map(|event| {
        let location = sources
            .locate(&event.path)
            .as_ref()
            .and_then(short_location);
        (
            event.path,
            location.unwrap_or_else(|| event_label(model, event.id)),
        )
    });
    named.collect()
}

/// Scales faults, releases, batches and steps in the load. A rollout gets harder by slower starts and colder code.
pub fn triggers(Loaded { model, sources }: &Loaded, size: f64) -> Vec<Set> {
    let rolled_out = model
        .deployments
        .iter()
        .map(|release| format!("services.{}", model.services[release.service].name));
    let mut sets = Vec::new();
    for owner in chain!(
        ["faults", "deployments", "workloads"].map(str::to_owned),
        rolled_out.unique()
    ) {
        let value = sources.json(&owner).unwrap_or_default();
        for key in keys_within(&owner, &value) {
            let first_rate =
                || number(&sources.value(&format!("{}.0.rate", key.path.rsplitn(3, '.').last()?))?);
            if let Some((dimension, today)) = sources
                .value(&key.path)
                .and_then(|value| parse_quantity(&value))
                && let Some(new) =
                    resized(&key, (dimension, today), size, first_rate).filter(|new| *new != today)
            {
                sets.push(Set::new(&key.path, written(dimension, new, 6)));
            }
        }
    }
    sets
}

/// Of a factor and of a step, it is the rise that grows.
fn resized(
    key: &Key<'_>,
    (dimension, today): (Dimension, f64),
    size: f64,
    first_rate: impl Fn() -> Option<f64>,
) -> Option<f64> {
    let rise_from = |usual: f64| (today > usual).then_some(usual + size * (today - usual));
    match Vec::from_iter(key.name.split('.'))[..] {
        ["for" | "mttr", ..]
        | ["latency" | "slow_disk", "add", ..]
        | ["startup"]
        | ["warm_up", "for"]
        | ["startup", "boot", ..] => (dimension == Dimension::Duration).then_some(size * today),
        ["slow" | "slow_disk" | "surge", "factor"] | ["change" | "warm_up", "slow"] => {
            rise_from(1.0)
        }
        ["errors" | "loss", "ratio"] | ["change", "errors" | "corrupt"] => {
            Some((size * today).min(1.0))
        }
        // A batch of one is a job, such as a migration.
        ["batch", "size"] if today > 1.0 => Some((size * today).ceil()),
        ["arrivals", _, "rate", "rate"] => rise_from(first_rate()?),
        _ => None,
    }
}
