//! What a reader of a decision needs beside its figures: the system, and its settings and scenarios in words.

use crate::diagnosis::settings::events;
use crate::diagnosis::units::{count, duration, figure};
use crate::measure::topology::topology;
use crate::record::Topology;
use crate::trials::changed::changed_paths;
use itertools::{Itertools, chain};
use model::{
    Caller, Event, EventId, Loaded, Model, Set, Source, Workload, call_sites, peak_offered_rate,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

/// What a comparison is about.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct DecisionContext {
    /// The parts of the first model.
    pub topology: Topology,
    /// A sentence for each of its workloads.
    pub load: Vec<String>,
    /// In the order of the comparison.
    pub settings: Vec<Described>,
    /// In the order of the table.
    pub scenarios: Vec<Described>,
    /// Sentences on the settings and scenarios that were added without being named.
    pub added: Vec<String>,
    /// The command that repeats the comparison; null if no command can.
    pub command: Option<String>,
}

/// A setting or a scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Described {
    /// Its name in the comparison.
    pub name: String,
    /// What it changes, in sentences.
    pub words: String,
    /// Its file if that is another one, and its changes as PATH=VALUE.
    pub keys: Vec<String>,
}

impl DecisionContext {
    /// It has no settings and scenarios yet.
    pub fn of(model: &Model) -> Self {
        Self {
            topology: topology(model),
            load: Vec::from_iter(model.workloads.iter().map(|own| load(model, own))),
            ..Self::default()
        }
    }
}

impl Described {
    /// A setting: what `new` has in place of `old`, after these `sets`.
    pub fn setting(name: &str, models: [&Loaded; 2], sets: &[Set]) -> Self {
        let [old, new] = models.map(happenings);
        let added = new.iter().filter(|own| !old.contains(own)).cloned();
        // Of an event that both have, only the changed values are told.
        let is_rewritten = |path: &String| is_of_events(path) && !path.contains('.');
        let paths = changed_paths(models, sets.iter());
        let has_others = paths.iter().any(is_rewritten) && added.clone().next().is_some();
        let paths = (paths.iter()).filter(|path| !(has_others && is_of_events(path)));
        let sentences = chain(added.filter(|_| has_others), changes(models, paths));
        Self::of(name, sentences, "It changes no value.", sets)
    }

    /// The model itself, with what it has at the `paths` that other settings change.
    pub fn baseline(name: &str, model: &Loaded, paths: &[String]) -> Self {
        let values = paths.iter().filter_map(|path| {
            let value = plain(&model.sources.json(path)?);
            Some(match Vec::from_iter(path.split('.'))[..] {
                ["policies", name] => format!("{} have: {value}.", calls(&model.model, name)),
                _ => format!("It has {value} as the {}.", subject(path)),
            })
        });
        let first = "It is the model as it is written.".to_owned();
        Self::of(name, chain([first], values), "", &[])
    }

    /// A scenario: all that happens in `new`, and what else it has in place of `old`.
    pub fn scenario(name: &str, models: [&Loaded; 2], sets: &[Set]) -> Self {
        let paths = changed_paths(models, sets.iter());
        let others = changes(models, paths.iter().filter(|path| !is_of_events(path)));
        let sentences = chain(happenings(models[1]), others);
        Self::of(name, sentences, "No fault is injected.", sets)
    }

    fn of(name: &str, sentences: impl Iterator<Item = String>, or: &str, sets: &[Set]) -> Self {
        let words = sentences.unique().join(" ");
        Self {
            name: name.to_owned(),
            words: if words.is_empty() { or.into() } else { words },
            keys: sets.iter().map(Set::to_string).collect(),
        }
    }
}

fn load(model: &Model, Workload { name, source, .. }: &Workload) -> String {
    let most = match source {
        Source::Poisson(rates) | Source::Deterministic(rates) if rates.0.len() > 1 => "up to ",
        _ => "",
    };
    match (source, peak_offered_rate(source, model.run.duration)) {
        (Source::Closed { users, .. }, _) => {
            format!("`{name}` has {} users.", count((*users).into()))
        }
        (_, Some(rate)) => format!("`{name}` sends {most}{} req/s.", figure(rate)),
        (_, None) => format!("`{name}` sends one batch."),
    }
}

fn is_of_events(path: &str) -> bool {
    matches!(path.split('.').next(), Some("faults" | "deployments"))
}

/// A sentence for each fault or change of a model.
fn happenings(Loaded { model, sources, .. }: &Loaded) -> Vec<String> {
    let sentence = |event: Event| {
        let when = match event.start.map(|start| start.as_secs_f64()) {
            Some(0.0) => "From the start".to_owned(),
            Some(start_s) => format!("After {}", duration(1e3 * start_s)),
            None => "Repeatedly".to_owned(),
        };
        let details = match (event.id, sources.json(&event.path)) {
            (EventId::Deployment(_), Some(Json::Object(mut keys))) => {
                keys.retain(|key, _| !matches!(&**key, "service" | "at" | "restart"));
                (!keys.is_empty()).then(|| format!(", with {}", plain(&keys.into())))
            }
            _ => None,
        };
        let what = events::words(model, &event);
        format!("{when}, {what}{}.", details.unwrap_or_default())
    };
    let all = events::events(model, 0.0).filter(|event| !event.id.is_load());
    all.map(sentence).collect()
}

/// A sentence for each changed policy, and for each other changed value.
fn changes<'a>(models: [&Loaded; 2], paths: impl Iterator<Item = &'a String>) -> Vec<String> {
    Vec::from_iter(paths.map(|path| match Vec::from_iter(path.split('.'))[..] {
        ["policies", _, _, _, _, ..] => of_value(models, path),
        ["policies", name, ..] if let Some(sentence) = of_policy(models, name) => sentence,
        _ => of_value(models, path),
    }))
}

/// What is at a path, in words: ``transaction protocol of `order.place` ``.
fn subject(path: &str) -> String {
    let (owner, keys) = match &Vec::from_iter(path.split('.'))[..] {
        ["services", name, "endpoints", endpoint, keys @ ..] if keys.len() > 1 => {
            (format!(" of `{name}.{endpoint}`"), keys.to_vec())
        }
        [
            "services" | "workloads" | "queues" | "stores",
            name,
            keys @ ..,
        ] if !keys.is_empty() => (format!(" of `{name}`"), keys.to_vec()),
        ["policies", name, keys @ ..] if keys.len() > 1 => {
            (format!(" of the policy `{name}`"), keys.to_vec())
        }
        keys => (String::new(), keys.to_vec()),
    };
    let words = keys.iter().filter(|key| key.parse::<usize>().is_err());
    words.tail(2).join(" ").replace('_', " ") + &owner
}

fn of_value(models: [&Loaded; 2], path: &str) -> String {
    let what = subject(path);
    match models.map(|model| model.sources.json(path).as_ref().map(plain)) {
        [Some(old), Some(new)] => format!("It sets the {what} to {new} instead of {old}."),
        [None, Some(new)] => format!("It sets the {what} to {new}."),
        [_, None] => format!("It leaves out the {what}."),
    }
}

/// `None` unless layers come, go or change, and each is of another kind.
fn of_policy(models: [&Loaded; 2], name: &str) -> Option<String> {
    let [old, new] = models.map(|model| {
        let layers = model.sources.json(&format!("policies.{name}"))?;
        let layers = layers.as_array()?.iter().map(|layer| match layer {
            Json::String(kind) => Some((kind.clone(), String::new())),
            _ => (layer.as_object()?.iter().exactly_one().ok())
                .map(|(kind, value)| (kind.replace('_', " "), bracketed(value))),
        });
        let layers = layers.collect::<Option<Vec<_>>>()?;
        (layers.iter().map(|(kind, _)| kind).all_unique()).then_some(layers)
    });
    let (old, new) = old.zip(new)?;
    let added = new.iter().filter(|layer| !old.contains(layer));
    let added = added.map(
        |(kind, value)| match old.iter().find(|own| own.0 == *kind) {
            Some((_, before)) => format!("have the {kind}{value} instead of{before}"),
            None => format!("get a {kind}{value}"),
        },
    );
    let removed = (old
        .iter()
        .filter(|(kind, _)| new.iter().all(|own| own.0 != *kind)))
    .map(|(kind, _)| format!("lose their {kind}"));
    let clauses = chain(added, removed).join(", and ");
    (!clauses.is_empty()).then(|| format!("{} {clauses}.", calls(&models[1].model, name)))
}

/// The calls that have a policy.
fn calls(model: &Model, policy: &str) -> String {
    let sites = call_sites(model).into_iter();
    let own = sites.filter(|site| {
        site.policy
            .is_some_and(|id| model.policies[id].name == policy)
    });
    let mut ends = own.map(|site| {
        let from = match site.caller {
            Caller::Workload(id) => Some(&model.workloads[id].name),
            Caller::Endpoint(own) => Some(&model.services[own.service].name),
            _ => None,
        };
        Some((from?, &model.services[site.target.service].name))
    });
    match ends.all_equal_value() {
        Ok(Some((from, to))) => format!("Calls from `{from}` to `{to}`"),
        _ => format!("Calls with the policy `{policy}`"),
    }
}

/// A value without the syntax of YAML: `attempts 3, window (count 20)`.
fn plain(value: &Json) -> String {
    match value {
        Json::String(text) => text.clone(),
        Json::Array(items) if items.is_empty() => "none".to_owned(),
        Json::Array(items) => items.iter().map(plain).join("; "),
        Json::Object(keys) if keys.is_empty() => "its defaults".to_owned(),
        Json::Object(keys) => (keys.iter())
            .map(|(key, value)| key.replace('_', " ") + &bracketed(value))
            .join(", "),
        other => other.to_string(),
    }
}

/// The same after a name, with a space before it.
fn bracketed(value: &Json) -> String {
    match value {
        Json::Object(keys) if keys.is_empty() => String::new(),
        Json::Object(_) | Json::Array(_) => format!(" ({})", plain(value)),
        _ => format!(" {}", plain(value)),
    }
}
