//! Tells which settings have no counterpart in a model: those about behaviour for which no reader has asked. And
//! those whose values cannot be read.

use super::tree::{Node, Value};
use super::units;
use crate::sorted_map::SortedMap;
use crate::system::System;

/// Words in the names of settings about behaviour.
const WORDS: [&str; 35] = [
    "timeout",
    "interval",
    "retries",
    "retry",
    "attempts",
    "tries",
    "max",
    "min",
    "limit",
    "connections",
    "threshold",
    "duration",
    "delay",
    "period",
    "backoff",
    "window",
    "percent",
    "ratio",
    "weight",
    "replicas",
    "memory",
    "cpu",
    "grace",
    "pool",
    "ttl",
    "budget",
    "concurren",
    "burst",
    "seconds",
    "mirror",
    "affinity",
    "keepalive",
    "cache",
    "processes",
    "thread",
];
/// Sections about something else.
const OTHERS: [&str; 30] = [
    "metadata",
    "status",
    "labels",
    "annotations",
    "env",
    "environment",
    "command",
    "args",
    "entrypoint",
    "volumes",
    "volumeMounts",
    "volumeClaimTemplates",
    "image",
    "ports",
    "secrets",
    "configs",
    "networks",
    "logging",
    "test",
    "access_log",
    "tracing",
    "admin",
    "transport_socket",
    "tls",
    "strategy",
    "data",
    "selector",
    "x-logging",
    "securityContext",
    "build",
];

/// Notes the settings in a document for which nothing has asked.
pub(super) fn note_unread(node: &Node, system: &mut System) {
    for (key, value) in node.entries() {
        if OTHERS.contains(&&**key) {
            continue;
        }
        match &value.value {
            Value::Text(text) if !value.is_used() && is_behaviour(key, text) => {
                add_unread(key, value, system)
            }
            Value::Text(text)
                if value.is_malformed() && !matches!(&**text, "" | "true" | "false") =>
            {
                system.note_at(value, malformed(key, text));
            }
            _ => note_unread(value, system),
        }
    }
    if let Value::List(items) = &node.value {
        items.iter().for_each(|item| note_unread(item, system));
    }
}

/// The same for a format of directives: those that are not among the ones that are `read`.
pub(super) fn note_unread_directives(directives: &[&Node], read: &[&str], system: &mut System) {
    for directive in directives {
        let text = directive.str();
        let known = |read: &&str| {
            text.strip_prefix(read)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
        };
        let mut words = text.split_whitespace();
        let mut key = words.next().unwrap_or_default().to_owned();
        // HAProxy has such words behind others: `timeout connect`.
        if matches!(&*key, "timeout" | "option" | "stick-table" | "http-request") {
            key += &format!(" {}", words.next().unwrap_or_default());
        }
        let is_number = ["timeout", "tries"].iter().any(|word| key.contains(word));
        let value = words
            .next()
            .unwrap_or_default()
            .trim_matches([';', '"', '\'']);
        if read.iter().any(known) {
            if is_number && !value.is_empty() && units::nanos(value, 1.0).is_none() {
                system.note_at(directive, malformed(&key, value));
            }
        } else if is_behaviour(&key, text) {
            add_unread(&key, directive, system);
        }
    }
}

fn add_unread(key: &str, node: &Node, system: &mut System) {
    let setting = (node.file().to_owned(), key.to_owned());
    system.unread.entry(setting).push(node.line);
}

fn malformed(key: &str, value: &str) -> String {
    format!("`{value}` is not a valid value for `{key}`: the default is used")
}

/// Notes all of them, by file.
pub(super) fn note_all(system: &mut System) {
    let mut files: SortedMap<String, Vec<String>> = SortedMap::default();
    for ((file, key), mut lines) in std::mem::take(&mut system.unread).into_iter() {
        lines.sort_unstable();
        lines.dedup();
        let shown: Vec<String> = lines.iter().take(6).map(usize::to_string).collect();
        let more = if lines.len() > 6 { ", …" } else { "" };
        files
            .entry(file)
            .push(format!("`{key}` ({}{more})", shown.join(", ")));
    }
    for (file, keys) in files.iter() {
        let text = format!(
            "left out as unsupported or without effect (line): {}",
            keys.join(", ")
        );
        system.note(&**file, text);
    }
}

/// Whether a setting with this name and value says how something behaves under load or in a failure.
fn is_behaviour(key: &str, value: &str) -> bool {
    let key = key.to_ascii_lowercase();
    let has_value =
        value.contains(|c: char| c.is_ascii_digit()) || matches!(value, "true" | "ClientIP");
    has_value && WORDS.iter().any(|word| key.contains(word))
}
