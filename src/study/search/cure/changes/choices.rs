//! Levers for the keys that have no amount: words and flags, lists of words, names, and maps with examples.

use super::keys::Setting;
use super::owner::Part;
use super::site::{Site, edit};
use crate::catalogue::yaml;
use crate::cure::change::{Id, Lever};
use crate::is_within;
use itertools::{Itertools, chain};
use model::{EndpointKind, Role, Target, endpoint_kind, forms_in_schema, word};
use serde_json::{Value, json};

/// `name` is that of the key in a sentence.
pub(super) fn levers(site: &Site<'_>, setting: &Setting, name: &str) -> Vec<Lever> {
    let mut levers = switches(site, setting, name);
    let examples = setting.schema["examples"].as_array().into_iter().flatten();
    // The keys of a map that the model has already are moved one by one.
    let today = setting.value.as_ref().and_then(Value::as_object);
    let examples = examples
        .filter(|example| today.is_none_or(|own| own.keys().any(|key| example.get(key).is_none())));
    let values = chain(examples.cloned(), of_model(site, setting));
    let rungs = values
        .filter(|value| Some(value) != setting.value.as_ref())
        .map(|value| {
            let after = format!("to {}", yaml(&value));
            edit(format!("set `{name}` of"), after, [setting.set(value)])
        });
    levers.push(Lever {
        id: Id::Set(setting.key.clone()),
        ..site.lever(rungs)
    });
    levers
}

/// The value for a key that is not set, and can only name what the model has.
fn of_model(site: &Site<'_>, setting: &Setting) -> Option<Value> {
    let (model, key) = (site.model, &setting.key);
    match site.owner.part {
        _ if setting.value.is_some() => None,
        _ if key.ends_with("rate_limit.keys") => {
            let counts = model.workloads.iter().filter_map(|it| Some(it.keys?.count));
            counts.max().map(Value::from)
        }
        Part::Service(service) if is_within(key, "discovery") && key.ends_with(".endpoint") => {
            let mut endpoints = model.services[service].endpoints.iter().enumerate();
            let (_, safe) = endpoints.find(|&(endpoint, _)| {
                endpoint_kind(model, Target { service, endpoint }) <= Some(EndpointKind::Read)
            })?;
            Some(safe.name.clone().into())
        }
        _ => None,
    }
}

fn switches(site: &Site<'_>, setting: &Setting, name: &str) -> Vec<Lever> {
    let key = || setting.key.clone();
    let lever = |id, before: String, after: String, new: Value| Lever {
        id,
        ..site.switch(before, after, [setting.set(new)])
    };
    let (words, items) = (words_in(setting.schema), items_in(setting.schema));
    if !items.is_empty() {
        // Only a kind that occurs can make a difference.
        let occurring = items
            .iter()
            .filter(|kind| kind.as_str().is_some_and(|kind| site.leads.may_fail(kind)));
        let without = |all: &[Value], kind: &Value| {
            Value::from_iter(all.iter().filter(|own| *own != kind).cloned())
        };
        let Some(Value::Array(today)) = &setting.value else {
            return Vec::new();
        };
        return Vec::from_iter(occurring.map(|kind| {
            let (id, words, new) = if today.contains(kind) {
                (
                    Id::Lower(key()),
                    format!("remove `{}` from `{name}` of", yaml(kind)),
                    without(today, kind),
                )
            } else {
                (
                    Id::Raise(key()),
                    format!("add `{}` to `{name}` of", yaml(kind)),
                    chain(today, [kind]).cloned().collect(),
                )
            };
            lever(id, words, String::new(), new)
        }));
    }
    let flags = [json!(true), json!(false)]
        .into_iter()
        .filter(|_| setting.has_type("boolean"));
    let choices = chain(words, flags).collect_vec();
    match &setting.value {
        Some(today @ (Value::String(_) | Value::Array(_)))
            if choices.is_empty()
                && setting.amount().is_none()
                && matches!(setting.role, Role::Tuning | Role::Design) =>
        {
            vec![lever(
                Id::Mend(key()),
                format!("remove `{name}: {}` from", yaml(today)),
                String::new(),
                Value::Null,
            )]
        }
        today => {
            let now = today
                .as_ref()
                .map(|now| word(now).map_or(now.clone(), Value::from));
            let others = choices
                .into_iter()
                .filter(|other| Some(other) != now.as_ref());
            others
                .map(|other| {
                    lever(
                        Id::Set(key()),
                        format!("set `{name}` of"),
                        format!("to {}", yaml(&other)),
                        other,
                    )
                })
                .collect()
        }
    }
}

fn words_in(schema: &'static Value) -> Vec<Value> {
    let all = forms_in_schema(schema)
        .into_iter()
        .filter_map(|(_, form)| form.get("const"));
    all.filter(|word| *word != "none").cloned().collect()
}

/// The words that a list may have.
fn items_in(schema: &'static Value) -> Vec<Value> {
    let lists = forms_in_schema(schema)
        .into_iter()
        .filter_map(|(_, form)| form.get("items"));
    lists.flat_map(words_in).collect()
}
