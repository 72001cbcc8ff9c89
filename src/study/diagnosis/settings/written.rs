//! Finds the settings in the text of a model, with those that it leaves to defaults and presets.

use super::events::written_events;
use itertools::{Itertools, chain};
use model::{
    Key, Model, Role, call_sites, effective_value, forms_in_schema, keys_within, parse_quantity,
};
use record::limits::{Limit, Limits};
use record::{RunRecord, edge};
use serde_json::Value;
use sorted::{SortedMap, SortedSet};

/// The limits of the parts of a model that the chains of its run name; a large model has far more.
pub fn written_limits(model: &Model, record: &RunRecord) -> Limits {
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
    let mut named = SortedSet::from_iter(
        chains
            .flatten()
            .flat_map(|link| [edge::caller(&link.at), edge::callee(&link.at)]),
    );
    named.extend(record.workloads.keys().map(String::as_str));
    named.extend(record.transactions.keys().map(|step| edge::service(step)));
    let consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
    named.extend(consumers.map(|target| &*model.services[target.service].name));

    let mut owners = Vec::new();
    let mut add = |path: String, places| {
        let value = effective_value(model, sources, &path);
        owners.push((path, places, value));
    };
    let mut edges = SortedMap::<_, SortedSet<_>>::new();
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
    Limits {
        written: Some(owners),
        events: written_events(model, sources, record.warmup_s),
        ..Limits::default()
    }
}

/// The limits and timers of the parts of the model that the run names.
pub fn named_limits(record: &RunRecord) -> &[Limit] {
    let Limits { written, found, .. } = &*record.clues.limits;
    found.get_or_init(|| {
        let Some(owners) = written else {
            return Vec::new();
        };
        let mut found = Vec::new();
        for (path, places, value) in owners {
            let keys = value.iter().flat_map(|value| keys_within(path, value));
            found.extend(keys.filter_map(|key| limit(places, &key)));
        }
        found
    })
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

/// Whether a key has one of its words, and not its default.
fn is_choice(key: &Key<'_>, value: &Value) -> bool {
    let mut words = forms_in_schema(key.schema).into_iter();
    *value != "none"
        && *value != key.schema["default"]
        && words.any(|(_, form)| form["const"] == *value)
}

/// `None` unless the key is a setting, and has an amount, is a switch or a choice, or names what a probe calls.
fn limit(places: &[String], key: &Key<'_>) -> Option<Limit> {
    let is_setting = key.role.is_some_and(|role| role != Role::World);
    let value = key.value.filter(|_| is_setting)?;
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
    has_amount.then(|| Limit {
        path: key.path.clone(),
        id: key.id.clone(),
        value: yaml(value),
        amount: amount(value),
        places: places_of(key, places),
    })
}

/// Where a key acts. That of a step acts at its service, and on the calls and the pool of the step.
fn places_of(key: &Key<'_>, of_owner: &[String]) -> Vec<String> {
    let service = &of_owner[0];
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
        _ => of_owner.to_vec(),
    }
}
