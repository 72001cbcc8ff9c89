//! Levers for the keys that have no amount: words and flags, lists of words, and names.

use super::keys::Setting;
use super::site::Site;
use crate::search::catalogue::yaml;
use crate::search::cure::change::{Id, Lever};
use itertools::{Itertools, chain};
use model::{Role, forms_in_schema, word};
use serde_json::{Value, json};

/// `name` is that of the key in a sentence.
pub(super) fn levers(site: &Site<'_>, setting: &Setting, name: &str) -> Vec<Lever> {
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
        Some(Value::String(today))
            if choices.is_empty()
                && setting.amount().is_none()
                && matches!(setting.role, Role::Tuning | Role::Design) =>
        {
            vec![lever(
                Id::Mend(key()),
                format!("remove `{name}: {today}` from"),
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
