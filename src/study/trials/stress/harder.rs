//! A model's own incident with larger or smaller triggers, and under another load.
//!
//! A config change, a recorded load or delay, and a crash without an end have no size, and so do not get harder.

use crate::diagnosis::content::fix_table::Stress;
use crate::measure::causes::event_label;
use crate::record::limits::short_location;
use crate::trials::bench::Bench;
use crate::trials::conditions::{Conditions, LoadLevel};
use crate::trials::quantity::{number, written};
use crate::trials::times::Times;
use itertools::{Itertools, chain};
use model::{Dimension, Key, Loaded, Set, keys_within, parse_quantity, timeline};
use std::collections::BTreeMap;

/// A real processor drifts by so much within an hour.
const SLOWER: f64 = 1.2;

/// The change with which all work takes a fifth longer.
pub(crate) fn slower(loaded: &Loaded) -> Set {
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
pub(crate) fn doubled(loaded: &Loaded) -> Vec<[String; 3]> {
    let sets = triggers(loaded, Stress::HarderTriggers.factors().0).into_iter();
    Vec::from_iter(sets.map(|set| {
        let today = loaded.sources.value(&set.path).unwrap_or_default();
        [set.path, today, set.value]
    }))
}

/// How readers find each fault and deployment, by its path: its file and line, or its label if a set has added it.
pub(crate) fn event_names(Loaded { model, sources }: &Loaded) -> BTreeMap<String, String> {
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
fn triggers(Loaded { model, sources }: &Loaded, size: f64) -> Vec<Set> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use model::schema_definitions;

    /// Each kind of fault with its settings, and what changes in them at twice the size.
    const FAULTS: [(&str, &str, &[&str]); 12] = [
        ("crash", "{service: web}", &[]),
        ("stop", "{service: web}", &[]),
        ("drain", "{zone: a}", &[]),
        ("pause", "{service: web}", &[]),
        ("slow", "{service: web, factor: 4}", &["factor=7"]),
        (
            "slow_disk",
            "{service: web, factor: 3, add: 5ms}",
            &["add=10ms", "factor=5"],
        ),
        ("errors", "{service: web, ratio: 20%}", &["ratio=0.4"]),
        (
            "latency",
            "{to: web, add: {gamma: {mean: 30ms, cv: 0.5}}}",
            &["add.gamma.mean=60ms"],
        ),
        ("loss", "{to: web, ratio: 70%}", &["ratio=1"]),
        ("partition", "{groups: [[a], [b]]}", &[]),
        ("surge", "{workload: users, factor: 1.5}", &["factor=2"]),
        ("config", "{set: {services.web.workers: 1}}", &[]),
    ];

    fn doubled(text: &str) -> Vec<String> {
        let loaded = model::read(text, "model.yaml", &(), &[]).unwrap();
        Vec::from_iter(triggers(&loaded, 2.0).iter().map(Set::to_string).sorted())
    }

    fn doubled_fault(fault: &str) -> Vec<String> {
        doubled(&format!(
            "
zones: {{a: {{nodes: 1, cores: 4}}, b: {{nodes: 1, cores: 4}}}}
services: {{web: {{instances: 2, endpoints: {{get: []}}}}}}
workloads: {{users: {{target: web.get, arrivals: {{poisson: {{rate: 10/s}}}}}}}}
faults: [{{{fault}}}]"
        ))
    }

    #[test]
    fn every_kind_of_trigger_gets_harder() {
        for (kind, settings, changes) in FAULTS {
            let own = changes.iter().map(|set| format!("faults.0.{kind}.{set}"));
            let right = chain!(own, ["faults.0.for=4s".to_owned()]).sorted();
            let fault = format!("at: 1s, for: 2s, {kind}: {settings}");
            assert_eq!(doubled_fault(&fault), Vec::from_iter(right));
        }
    }

    #[test]
    fn no_kind_of_fault_is_left_out() {
        let keys = schema_definitions()["FaultShape"]["properties"]
            .as_object()
            .unwrap();
        let when = ["at", "for", "mtbf", "mttr", "each"];
        let known = chain!(when, FAULTS.map(|(kind, ..)| kind)).sorted();
        assert_eq!(Vec::from_iter(keys.keys().sorted()), Vec::from_iter(known));
    }

    #[test]
    fn a_recurring_fault_lasts_longer_and_comes_as_often() {
        let fault = "mtbf: 1m, mttr: {exponential: {mean: 3s}}, crash: {service: web}";
        assert_eq!(doubled_fault(fault), ["faults.0.mttr.exponential.mean=6s"]);
    }

    #[test]
    fn releases_batches_and_steps_in_the_load_get_harder() {
        let text = "
services: {web: {startup: 3s, endpoints: {get: []}}}
workloads:
  step: {target: web.get, arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 5s, rate: 30/s}]}}}
  batch: {target: web.get, batch: {size: 7}}
  job: {target: web.get, batch: {size: 1}}
deployments: [{service: web, at: 9s, change: {errors: 60%, corrupt: 10%, slow: 2}}]";
        let right = [
            "deployments.0.change.corrupt=0.2",
            "deployments.0.change.errors=1",
            "deployments.0.change.slow=3",
            "services.web.startup=6s",
            "workloads.batch.batch.size=14",
            "workloads.step.arrivals.poisson.rate.1.rate=50/s",
        ];
        assert_eq!(doubled(text), right);
    }
}
