//! Enters into the ledger what no reader took from a document: every key, unless a reader has dismissed it, and every
//! value that cannot be parsed.

pub(crate) mod harmless;
mod keys;

pub(crate) use keys::{failure_handling_in, is_failure_handling, is_of_container};

use super::tree::{Node, Value};
use crate::document::Notes;
use keys::{is_descriptive, shown};
use system::notation::Words;
use system::{System, Weight};

/// The most keys by which a section with a single setting is named.
const MAX_PATH: usize = 4;

/// Accounts for all keys of a document. Of a section of which nothing was read, only the section is named, or its
/// settings for failure handling.
pub(crate) fn note_unread(node: &Node, system: &mut System) {
    settle(node, system);
    audit_entries(node, Weight::Unknown, system);
}

/// The same where users invent the keys, so that only those count whose names are about failure handling.
pub(crate) fn note_unread_by_name(node: &Node, system: &mut System) {
    settle(node, system);
    audit_entries(node, Weight::Harmless, system);
}

/// Records that nothing more is to be said about a node, which may be merged from several files.
pub(crate) fn settle(node: &Node, system: &mut System) {
    system.ledger.settle(node.file(), node.line);
    node.children().for_each(|child| settle(child, system));
}

fn audit_entries(node: &Node, outer: Weight, system: &mut System) {
    for (key, value) in node.entries().iter().filter(|_| !node.is_dismissed()) {
        audit(key, value, weigh(key, value, outer), system);
    }
}

fn audit(key: &str, value: &Node, weight: Weight, system: &mut System) {
    match &value.value {
        // Only `--verbose` shows a note, which is not enough for failure handling.
        _ if value.is_only_noted()
            && weight_within(value, weight) == Some(Weight::FailureHandling) =>
        {
            enter(shown(key), value, weight, system)
        }
        _ if value.is_dismissed() => {}
        Value::Text(text) if value.is_malformed() => system.doubt_at(value, malformed(key, text)),
        _ if !is_touched(value) => enter(shown(key), value, weight, system),
        Value::List(items) => items
            .iter()
            .for_each(|item| audit(key, item, weight, system)),
        // `periodSeconds` alone does not say of which probe it is.
        Value::Map(entries) if key.ends_with("Probe") => {
            for (inner, value) in entries {
                audit(&format!("{key}.{inner}"), value, weight, system);
            }
        }
        _ => audit_entries(value, weight, system),
    }
}

/// A key has the weight of its section, unless its own name says more.
fn weigh(key: &str, value: &Node, outer: Weight) -> Weight {
    if value.children().next().is_none() && is_descriptive(key) {
        Weight::Harmless
    } else if outer == Weight::Container || is_of_container(key) {
        Weight::Container
    } else if is_failure_handling(key) {
        Weight::FailureHandling
    } else if key == "annotations" {
        Weight::Harmless
    } else if Words(harmless::EXCEPT_TRAFFIC).occur_in(key) {
        outer.min(Weight::Unknown)
    } else {
        outer
    }
}

/// The weight of the weightiest value in a node. An empty map may switch something on; an empty text or list does not.
fn weight_within(node: &Node, weight: Weight) -> Option<Weight> {
    match &node.value {
        Value::Null => None,
        Value::Text(text) => (!text.is_empty()).then_some(weight),
        Value::List(items) => items
            .iter()
            .filter_map(|item| weight_within(item, weight))
            .min(),
        Value::Map(entries) if entries.is_empty() => Some(weight),
        Value::Map(entries) => entries
            .iter()
            .filter_map(|(key, value)| weight_within(value, weigh(key, value, weight)))
            .min(),
    }
}

/// Whether anything in a node was read or dismissed.
fn is_touched(node: &Node) -> bool {
    node.is_used() || node.is_dismissed() || node.children().any(is_touched)
}

/// Enters a setting that a reader has found and does not take.
pub(crate) fn add_unread(key: &str, node: &Node, system: &mut System) {
    enter(shown(key), node, weigh(key, node, Weight::Unknown), system);
}

fn enter(path: &str, node: &Node, weight: Weight, system: &mut System) {
    let Some(within) = weight_within(node, weight) else {
        return;
    };
    // `cloud` alone says little, and `redis` does not show the timeout in it.
    let is_single = node.entries().len() == 1 && path.split('.').count() < MAX_PATH;
    if is_single || within < weight {
        for (key, value) in node.entries() {
            enter(
                &format!("{path}.{}", shown(key)),
                value,
                weigh(key, value, weight),
                system,
            );
        }
        if let Value::List(items) = &node.value {
            items
                .iter()
                .for_each(|item| enter(path, item, weight, system));
        }
    } else {
        enter_key(within, node.file(), (path.to_owned(), node.line), system);
    }
}

/// Enters the settings for failure handling in a text that no reader knows, such as a file in a ConfigMap.
pub(crate) fn add_unread_text(node: &Node, system: &mut System) {
    for key in failure_handling_in(node.peek(), node.line) {
        enter_key(Weight::FailureHandling, node.file(), key, system);
    }
}

fn enter_key(weight: Weight, file: &str, key: (String, usize), system: &mut System) {
    let reason = match weight {
        Weight::FailureHandling => "some failure handling is not read",
        Weight::Container => "some settings of probes and resources are not read",
        _ => "other settings are not read, and may change the results",
    };
    system.ledger.enter(weight, reason, file, [key]);
}

pub(crate) fn malformed(key: &str, value: &str) -> String {
    const SECRETS: Words = Words("pass pwd secret key token credential");
    let name = key.to_ascii_lowercase();
    // A mistyped number or word is shown, and what may be a key is not.
    let is_mistyped = value.starts_with(|c: char| c.is_ascii_digit()) && value.len() <= 8
        || value.chars().filter(char::is_ascii_digit).count() <= 2
        || value.parse::<f64>().is_ok();
    let is_safe = (1..=16).contains(&value.len()) && is_mistyped && !SECRETS.occur_in(&name);
    let value = if is_safe {
        format!("`{value}`")
    } else {
        "this".into()
    };
    format!(
        "{value} is not a valid value for `{}`: the default is used",
        shown(key)
    )
}
