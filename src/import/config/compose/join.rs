//! Several Compose files about the same services (`docker compose -f a -f b`, `extends`), joined by the rules of the
//! Compose specification.

use super::super::files::Files;
use super::super::tree::{Node, Value};
use super::Service;
use crate::system::System;

/// Each service once.
pub(super) fn joined(mut all: Vec<Service>, files: &Files, system: &mut System) -> Vec<Service> {
    // `compose.override.yaml` follows `compose.yaml`, whatever their order in the folder.
    let additions = |service: &Service| {
        let path = &files.names[service.file];
        path.rsplit('/').next().unwrap_or(path).matches('.').count()
    };
    all.sort_by_key(additions);
    for at in 0..all.len() {
        if let Some(node) = extended(&all, at, files) {
            all[at].node = node;
        }
    }
    let mut services: Vec<Service> = Vec::new();
    for service in all {
        let Some(known) = (services.iter_mut()).find(|known| known.name == service.name) else {
            services.push(service);
            continue;
        };
        let folder = |file: usize| files.names[file].rsplit_once('/').map(|(folder, _)| folder);
        let place = known.node.location();
        if folder(known.file) == folder(service.file) {
            let text = "is also in a later file: they are merged, as with `docker compose -f`";
            system.note(place, text);
            known.node = merged(&known.node, &service.node, "");
        } else {
            let text =
                "is overridden by a file in another folder: import one application at a time";
            system.note(place, text);
            *known = service;
        }
    }
    services
}

/// The service at this position with what it takes over from the one in `extends`.
fn extended(all: &[Service], at: usize, files: &Files) -> Option<Node> {
    let own = &all[at];
    let extends = own.node.get("extends");
    let name = extends.text().or(extends.get("service").text())?;
    let file = extends.get("file").text();
    let base = all.iter().enumerate().find(|(place, base)| {
        let known = match file {
            Some(file) => files.names[base.file].ends_with(file.trim_start_matches("./")),
            None => base.file == own.file,
        };
        *place != at && base.name == name && known
    });
    let (_, base) = base?;
    Some(merged(&base.node, &own.node, ""))
}

/// The values of both, those of `later` where they contradict each other.
fn merged(first: &Node, later: &Node, key: &str) -> Node {
    // Commands are replaced as a whole.
    const WHOLE: [&str; 3] = ["command", "entrypoint", "test"];
    let value = match (&first.value, &later.value) {
        (_, Value::Null) => return first.clone(),
        (Value::Map(_), Value::Map(_)) => {
            let mut entries = first.entries().to_vec();
            for (key, value) in later.entries() {
                match entries.iter_mut().find(|(known, _)| known == key) {
                    Some((_, known)) => *known = merged(known, value, key),
                    None => entries.push((key.clone(), value.clone())),
                }
            }
            Value::Map(entries)
        }
        (Value::List(_), Value::List(_)) if !WHOLE.contains(&key) => {
            // Of two variables with one name, the last counts.
            let name = |node: &Node| {
                let text = node.text()?;
                text.split_once('=').map(|(name, _)| name.to_owned())
            };
            let replaced = |item: &&Node| {
                let mut others = later.items().iter();
                name(item).is_some() && others.any(|other| name(other) == name(item))
            };
            let mut items: Vec<Node> = Vec::new();
            for item in first.items().iter().filter(|item| !replaced(item)) {
                items.push(item.clone());
            }
            for item in later.items() {
                if !items.iter().any(|known| known.value == item.value) {
                    items.push(item.clone());
                }
            }
            Value::List(items)
        }
        // Variables and dependencies may be a list in one file and a map in the other.
        (Value::Map(_), Value::List(_)) => return merged(first, &as_map(later), key),
        (Value::List(_), Value::Map(_)) if !later.entries().is_empty() => {
            return merged(&as_map(first), later, key);
        }
        _ => return later.clone(),
    };
    first.with(value)
}

/// `[A=1, b]` as `{A: 1, b: }`.
fn as_map(list: &Node) -> Node {
    let mut entries = Vec::new();
    for item in list.items() {
        let text = item.str();
        let (key, value) = text.split_once('=').unwrap_or((text, ""));
        let value = match value {
            "" => Value::Null,
            value => Value::Text(value.to_owned()),
        };
        entries.push((key.to_owned(), item.with(value)));
    }
    list.with(Value::Map(entries))
}
