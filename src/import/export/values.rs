//! A model as single values, by which two models are compared. Policies count by the calls that have them, since their
//! names depend on which calls have the same.

use config::{Node, yaml};
use model::{Dimension, Sources, parse_quantity};
use serde_json::Value as Json;
use sorted::{SortedMap, SortedSet};

/// The name of the value that lists the layers of a call.
pub(super) const ORDER: &str = "";

/// A line of an imported model, or all layers of a call; and a value within that.
pub(super) type Key = (String, String);
pub(super) type Values = SortedMap<Key, Value>;

#[derive(Clone, Debug)]
pub(super) struct Value {
    pub(super) text: String,
    /// The path of its service, zone or policy.
    pub(super) base: String,
    /// Its path from there, such as `retry.attempts`.
    pub(super) name: String,
    /// The service that has it, or that makes the call.
    pub(super) owner: String,
    /// The service that has it, or that is called.
    pub(super) subject: String,
}

impl Value {
    pub(super) fn path(&self) -> String {
        joined(&self.base, &self.name)
    }

    /// The path of the line that it is on.
    pub(super) fn line(&self) -> String {
        joined(&self.base, self.name.split('.').next().unwrap_or_default())
    }

    pub(super) fn quantity(&self) -> Option<(Dimension, f64)> {
        parse_quantity(&self.text)
    }
}

fn joined(one: &str, other: &str) -> String {
    let dot = if one.is_empty() || other.is_empty() {
        ""
    } else {
        "."
    };
    format!("{one}{dot}{other}")
}

/// Whether two values are the same, however they are written.
pub(super) fn is_same(one: Option<&Value>, other: Option<&Value>) -> bool {
    let (Some(one), Some(other)) = (one, other) else {
        return one.is_none() && other.is_none();
    };
    match (one.quantity(), other.quantity()) {
        (Some((kind, a)), Some((same, b))) => kind == same && (a - b).abs() <= 1e-9 * a.abs(),
        _ => one.text == other.text,
    }
}

/// The keys whose values differ.
pub(super) fn differences<'a>(one: &'a Values, other: &'a Values) -> Vec<&'a Key> {
    let keys = SortedSet::from_iter(one.keys().chain(other.keys())).into_iter();
    keys.filter(|key| !is_same(one.get(key), other.get(key)))
        .collect()
}

/// Whether an item says what is done to the system, and not what the system is.
pub(super) fn is_experiment(item: &str) -> bool {
    item.starts_with("workloads.") || item.starts_with("faults.")
}

/// Whether an item has the layers of a call.
pub(super) fn is_call(item: &str) -> bool {
    item.contains(" calls ")
}

/// The entries of a map, or the elements of a list by their indexes.
pub(super) fn entries(json: &Json) -> Vec<(String, &Json)> {
    match json {
        Json::Object(map) => map.iter().map(|(key, it)| (key.clone(), it)).collect(),
        Json::Array(list) => (0..).map(|at: u32| at.to_string()).zip(list).collect(),
        _ => Vec::new(),
    }
}

pub(super) fn text(json: &Json) -> String {
    (json.as_str()).map_or_else(|| json.to_string(), str::to_owned)
}

/// Takes the policies out of some steps. Adds the target of each call with its policy.
pub(super) fn take_calls(steps: &mut Json, calls: &mut Vec<(String, Json)>) {
    match steps {
        Json::Array(list) => list.iter_mut().for_each(|it| take_calls(it, calls)),
        Json::Object(map) => {
            if let Some(target) = map.get("call").or(map.get("target")).map(text) {
                calls.push((target, map.remove("policy").unwrap_or_default()));
            }
            map.values_mut().for_each(|it| take_calls(it, calls));
        }
        _ => {}
    }
}

/// All values that describe the system, its load and its faults.
pub(super) fn of(sources: &Sources) -> Values {
    let section = |name| sources.json(name).unwrap_or_default();
    let (mut all, mut calls) = (Values::new(), SortedMap::<String, Vec<_>>::new());
    let at = |base: &str, service: &str| Value {
        text: String::new(),
        base: base.to_owned(),
        name: String::new(),
        owner: service.to_owned(),
        subject: service.to_owned(),
    };
    for kind in ["services", "zones", "queues"] {
        for (name, keys) in entries(&section(kind)) {
            let base = format!("{kind}.{name}");
            for (key, value) in entries(keys) {
                // These describe the system, and no file sets them.
                if matches!(&*key, "stateful" | "endpoint_kinds" | "proxy") {
                    continue;
                }
                let item = format!("{base}.{key}");
                if key != "endpoints" {
                    add(&item, "", &key, value, &at(&base, &name), &mut all);
                    continue;
                }
                for (endpoint, steps) in entries(value) {
                    let (item, mut steps) = (format!("{item}.{endpoint}"), steps.clone());
                    take_calls(&mut steps, calls.entry(name.clone()).or_default());
                    add(
                        &item,
                        "",
                        "",
                        &text(&steps).into(),
                        &at(&item, &name),
                        &mut all,
                    );
                }
            }
        }
    }
    // Earlier versions imported injected faults into the model itself.
    let injected = format!("scenarios.{}.faults", crate::write::INJECTED);
    for (kind, path) in [
        ("workloads", "workloads"),
        ("faults", &injected),
        ("faults", "faults"),
    ] {
        for (name, keys) in entries(&section(path)) {
            let (item, mut keys) = (format!("{kind}.{name}"), keys.clone());
            take_calls(&mut keys, calls.entry(String::new()).or_default());
            add(
                &item,
                "",
                "",
                &keys,
                &at(&format!("{path}.{name}"), ""),
                &mut all,
            );
        }
    }
    for kind in ["network", "stores", "config", "deployments"] {
        if let Some(whole) = sources.json(kind) {
            add(kind, "", "", &text(&whole).into(), &at(kind, ""), &mut all);
        }
    }
    let policies = section("policies");
    for (from, calls) in calls {
        let mut seen = SortedMap::<String, Vec<Json>>::new();
        for (target, policy) in calls.into_iter().filter(|(_, policy)| !policy.is_null()) {
            let others = seen.entry(target.clone()).or_default();
            if !others.contains(&policy) {
                let item = format!("{from} calls {target}{}", "'".repeat(others.len()));
                let name = text(&policy);
                let mut place = at(&format!("policies.{name}"), &from);
                place.subject = target.split('.').next().unwrap_or_default().to_owned();
                add_layers(
                    &item,
                    policies.get(&name).unwrap_or(&policy),
                    place,
                    &mut all,
                );
                others.push(policy);
            }
        }
    }
    all
}

/// A layer is known by its kind, and by its side of the retry. A retry with one attempt is none, unless another one
/// follows, which would then be taken for it.
fn add_layers(item: &str, policy: &Json, place: Value, all: &mut Values) {
    let list = policy
        .as_array()
        .map_or(std::slice::from_ref(policy), |it| it);
    let layers = (list.iter().enumerate()).map(|(at, layer)| match entries(layer).pop() {
        Some((kind, keys)) => (at, kind, keys),
        None => (at, text(layer), &Json::Null),
    });
    let layers = Vec::from_iter(layers);
    let mut kinds = Vec::new();
    let is_void = |(_, kind, keys): &&(_, String, &Json)| kind == "retry" && keys["attempts"] == 1;
    let last = layers
        .iter()
        .rposition(|layer| layer.1 == "retry" && !is_void(&layer));
    let active = layers
        .iter()
        .filter(|layer| !is_void(layer) || Some(layer.0) < last);
    let retry = active.clone().rfind(|(_, kind, _)| kind == "retry");
    for (at, kind, keys) in active {
        let is_outer = kind != "retry" && retry.is_some_and(|(retry, ..)| at < retry);
        let side = if is_outer { "outer " } else { "" };
        let before = kinds.iter().filter(|it| **it == (side, kind)).count();
        let mut place = place.clone();
        if layers.iter().filter(|(_, other, _)| other == kind).count() > 1 {
            place.base += &format!(".{at}");
        }
        add(item, &format!("{side}{before} "), kind, keys, &place, all);
        kinds.push((side, kind));
    }
    if kinds.len() > 1 {
        let kinds = Vec::from_iter(kinds.iter().map(|(_, kind)| kind.as_str()));
        add(item, "", ORDER, &kinds.join(", ").into(), &place, all);
    }
}

/// Adds the values in `json`, which is at `name`.
fn add(item: &str, prefix: &str, name: &str, json: &Json, place: &Value, all: &mut Values) {
    let within = entries(json);
    let is_words = json.is_array() && within.iter().all(|(_, it)| it.is_string());
    if within.is_empty() || is_words {
        let value = Value {
            text: text(json),
            name: name.to_owned(),
            ..place.clone()
        };
        all.insert((item.to_owned(), format!("{prefix}{name}")), value);
        return;
    }
    // How long a connection is held is in the code, and no file sets it.
    for (key, value) in within.into_iter().filter(|(key, _)| key != "held_per") {
        add(item, prefix, &joined(name, &key), value, place, all);
    }
}

/// The comments of a model, which say where its values come from.
pub(super) struct Origins<'a>(Vec<&'a str>, Node);

impl<'a> Origins<'a> {
    pub(super) fn new(model: &'a str) -> Self {
        let document = yaml::parse(model).unwrap_or_default().pop();
        Self(model.lines().collect(), document.unwrap_or_default())
    }

    /// Such as `declared: compose.yaml:23`; empty for a value without a comment.
    pub(super) fn of(&self, value: &Value) -> &'a str {
        let node = value.line().split('.').fold(&self.1, |node, key| {
            let mut within = node.items().iter().map(|item| item.get(key));
            let by_index = key.parse().ok().and_then(|at: usize| node.items().get(at));
            (by_index.or_else(|| within.find(|it| it.line > 0))).unwrap_or(node.get(key))
        });
        let line = node.line.checked_sub(1).and_then(|at| self.0.get(at));
        let comment = line.and_then(|line| line.split_once("  # "));
        comment.map_or("", |(_, comment)| comment)
    }
}
