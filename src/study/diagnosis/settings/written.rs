//! Finds the limits and timers in the text of a model, with those that it leaves to defaults and presets.

use super::declared::is_limit;
use super::events::written_events;
use crate::record::limits::{Limit, Limits, Origin, file_name, short_location};
use crate::record::{RunRecord, edge};
use itertools::{Itertools, chain};
use model::{
    Key, Model, Sources, call_sites, effective_value, forms_in_schema, keys_within, parse_quantity,
    pool_conflicts,
};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The place of the keys of config changes, and that of the keys of zones.
pub(crate) const CONFIG: &str = "config";
pub(crate) const ZONES: &str = "zones";

/// The limits of the parts of a model that the chains of its run name; a large model has far more.
pub(crate) fn written_limits(model: &Model, record: &RunRecord) -> Limits {
    let is_uneventful = record.causes.chains.is_empty()
        && record.causes.events.is_empty()
        && record.queues.is_empty()
        && record.slo.iter().all(|objective| objective.met);
    let Some(sources) = model.sources().filter(|_| !is_uneventful) else {
        return Limits::default();
    };
    let profiles = record
        .subjects()
        .filter_map(|(subject, _)| record.profile(&subject));
    let chains = profiles
        .flat_map(|profile| &profile.chains)
        .chain(&record.causes.chains);
    let mut named = BTreeSet::from_iter(
        chains
            .flatten()
            .flat_map(|link| [edge::caller(&link.at), edge::callee(&link.at)]),
    );
    named.extend(record.workloads.keys().map(String::as_str));
    named.extend(record.transactions.keys().map(|step| edge::service(step)));
    if record
        .services
        .values()
        .any(|service| service.mean("unplaced") > Some(0.0))
    {
        // Any service may have taken the room.
        named.extend(record.services.keys().map(String::as_str));
    }
    let consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
    named.extend(consumers.map(|target| &*model.services[target.service].name));

    let mut owners = Vec::new();
    let mut add = |path: String, places| {
        let value = effective_value(model, sources, &path);
        owners.push((path, places, value));
    };
    let mut edges = BTreeMap::<_, BTreeSet<_>>::new();
    for site in call_sites(model) {
        let caller = site.caller.name(model).to_owned();
        if let Some(policy) = site.policy_in(model).filter(|_| named.contains(&*caller)) {
            let call = format!("{caller}->{}", model.target_name(site.target));
            edges.entry(policy.name.clone()).or_default().insert(call);
        }
    }
    for (name, edges) in edges {
        add(format!("policies.{name}"), Vec::from_iter(edges));
    }
    for service in model
        .services
        .iter()
        .filter(|service| named.contains(&*service.name))
    {
        add(
            format!("services.{}", service.name),
            vec![service.name.clone()],
        );
    }
    for queue in &model.queues {
        add(format!("queues.{}", queue.name), vec![queue.name.clone()]);
    }
    for (section, place) in [
        ("deployments", ""),
        ("faults", ""),
        (CONFIG, CONFIG),
        (ZONES, ZONES),
    ] {
        add(section.to_owned(), vec![place.to_owned()]);
    }
    Limits {
        written: Some((sources.clone(), owners, pool_conflicts(model))),
        events: written_events(model, sources, record.warmup_s),
        ..Limits::default()
    }
}

impl RunRecord {
    /// The limits and timers of the parts of the model that the run names.
    pub(crate) fn limits(&self) -> &[Limit] {
        let Limits { written, found, .. } = &*self.clues.limits;
        found.get_or_init(|| {
            let Some((sources, owners, conflicts)) = written else {
                return Vec::new();
            };
            let (mut found, mut changes) = (Vec::new(), Vec::new());
            for (path, places, value) in owners {
                for key in value.iter().flat_map(|value| keys_within(path, value)) {
                    found.extend(limit(sources, (path, places), &key));
                    changes.extend(key.id.ends_with(".set").then_some(key));
                }
            }
            for limit in &mut found {
                let conflict = conflicts
                    .iter()
                    .find(|conflict| conflict.path == limit.path);
                limit.conflict = conflict.map(|conflict| conflict.message.replace('`', ""));
            }
            let changed = Vec::from_iter(
                changes
                    .iter()
                    .flat_map(|set| changed_by(sources, set, &found)),
            );
            [found, changed].concat()
        })
    }
}

/// A quantity as a number; of a distribution, its longest time.
fn amount(value: &Value) -> Option<f64> {
    match value {
        Value::String(text) => Some(parse_quantity(text)?.1),
        Value::Object(inner) => inner.values().filter_map(amount).reduce(f64::max),
        _ => value.as_f64(),
    }
}

fn yaml(value: &Value) -> String {
    value
        .to_string()
        .replace('"', "")
        .replace(':', ": ")
        .replace(',', ", ")
}

/// The endpoints that some steps call.
fn targets(steps: &Value) -> Vec<&str> {
    match steps {
        Value::Array(items) => items.iter().flat_map(targets).collect(),
        Value::Object(keys) => keys
            .values()
            .flat_map(targets)
            .chain(steps["call"].as_str())
            .collect(),
        _ => Vec::new(),
    }
}

/// The path of the deployment, the fault or the config change that a key is in.
fn event_of(path: &str) -> Option<&str> {
    let list = ["deployments.", "faults.", "config.pushes."]
        .into_iter()
        .find(|list| path.starts_with(list))?;
    Some(&path[..list.len() + path[list.len()..].find('.')?])
}

/// Whether a key has one of its words, and not its default.
fn is_choice(key: &Key<'_>, value: &Value) -> bool {
    let mut words = forms_in_schema(key.schema).into_iter();
    *value != "none"
        && *value != key.schema["default"]
        && words.any(|(_, form)| form["const"] == *value)
}

/// `None` unless the key is a limit, and has an amount, is a switch or a choice, or names what a probe calls.
fn limit(sources: &Sources, (owner, places): (&str, &[String]), key: &Key<'_>) -> Option<Limit> {
    let value = key.value.filter(|_| is_limit(&key.id))?;
    let has_amount = match value {
        Value::Bool(is_on) => *is_on || !key.id.starts_with("step."),
        Value::Object(kinds) => forms_in_schema(key.schema).iter().any(|(name, form)| {
            *name == "DistributionShape"
                && kinds
                    .keys()
                    .any(|kind| form["properties"][kind].is_object())
        }),
        _ => amount(value).is_some() || key.id.ends_with(".endpoint") || is_choice(key, value),
    };
    let fits_all_keys = key.id == "cache.capacity"
        && amount(&key.block["keys"]["count"]).is_some_and(|all| Some(all) <= amount(value));
    if !has_amount || fits_all_keys {
        return None;
    }
    let (event, places) = (event_of(&key.path), places_of(sources, key, places));
    let outer = key
        .step
        .as_ref()
        .map(|(step, _)| &**step)
        .or(event)
        .unwrap_or(owner);
    let shown = if places == [ZONES] {
        &key.path
    } else {
        &key.path[outer.len() + 1..]
    };
    let variable = key.block["if"].as_str().map(|name| format!("if {name} "));
    Some(Limit {
        path: key.path.clone(),
        key: variable.unwrap_or_default() + shown,
        id: key.id.clone(),
        value: yaml(value),
        amount: amount(value),
        usual: amount(&key.schema["default"]),
        origin: origin(sources, &key.path, key.preset.map(str::to_owned)),
        places,
        event: event.map(str::to_owned),
        conflict: None,
    })
}

/// Where a key acts. That of a step acts at its service, and on the calls and the pool of the step.
fn places_of(sources: &Sources, key: &Key<'_>, of_owner: &[String]) -> Vec<String> {
    let service = &of_owner[0];
    if let Some(event) = event_of(&key.path) {
        let service = sources
            .json(&format!("{event}.service"))
            .unwrap_or_default();
        return vec![service.as_str().unwrap_or(CONFIG).to_owned()];
    }
    if let Some((_, step)) = key.step {
        let calls = targets(step.get("then").unwrap_or(step))
            .into_iter()
            .unique()
            .map(|target| format!("{service}->{target}"));
        let pool = step["hold"]
            .as_str()
            .map(|pool| format!("{service}.{pool}"));
        return chain!([service.clone()], calls, pool).collect();
    }
    match Vec::from_iter(key.path.split('.'))[..] {
        ["services", _, "pools", pool, ..] => chain!(
            [format!("{service}.{pool}")],
            key.block["to"].as_str().map(str::to_owned)
        )
        .collect(),
        ["services", _, "requests", ..] => vec![ZONES.to_owned()],
        _ => of_owner.to_vec(),
    }
}

fn origin(sources: &Sources, path: &str, preset: Option<String>) -> Origin {
    let paths = std::iter::successors(Some(path), |path| Some(path.rsplit_once('.')?.0));
    let nearest = paths
        .enumerate()
        .find_map(|(levels, path)| Some((levels, sources.locate(path)?)));
    let is_default = nearest.as_ref().is_none_or(|(levels, _)| *levels > 0);
    let place = nearest
        .map(|(_, place)| place)
        .filter(|place| place.file != "--set");
    let line = place
        .as_ref()
        .and_then(|place| sources.text().lines().nth(place.line - 1));
    let declared = line.and_then(|line| line.split_once("# declared: ")?.1.split(';').next());
    Origin {
        location: place.as_ref().and_then(short_location),
        is_default,
        preset,
        declared_at: declared.map(file_name),
    }
}

/// The values that the `set` of a deployment or a config change gives some limits.
fn changed_by(sources: &Sources, set: &Key<'_>, limits: &[Limit]) -> Vec<Limit> {
    let values = set.value.and_then(Value::as_object).into_iter().flatten();
    let changed = values
        .cartesian_product(limits)
        .filter_map(|((path, value), limit)| {
            let below = limit
                .path
                .strip_prefix(path)
                .filter(|rest| rest.is_empty() || rest.starts_with('.'))?;
            let path = format!("{}.{path}{below}", set.path);
            let value = if below.is_empty() {
                value.clone()
            } else {
                sources.json(&path)?
            };
            Some(Limit {
                value: yaml(&value),
                amount: amount(&value),
                usual: limit.amount,
                event: event_of(&set.path).map(str::to_owned),
                origin: origin(sources, &path, limit.origin.preset.clone()),
                path,
                ..limit.clone()
            })
        });
    changed.collect()
}
