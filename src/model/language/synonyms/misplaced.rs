//! Help for a valid key in the wrong map: `partitions` belongs to a queue, not to a service.

use crate::language::defs::Defs;
use serde_json::Value as Json;
use std::collections::{BTreeMap, VecDeque};

/// For each key, the maps that have it.
pub(crate) type Places = BTreeMap<String, Vec<String>>;

/// Help for a key that other maps have, such as "`partitions` belongs in `queues.NAME`".
pub(crate) fn belongs(word: &str, places: &Places) -> Option<String> {
    const MAX: usize = 3;
    let word = super::normalized(word);
    let (key, places) = places
        .iter()
        .find(|(key, _)| super::normalized(key) == word)?;
    let shown: Vec<String> = places.iter().take(MAX).cloned().collect();
    let (last, others) = shown.split_last()?;
    let places = match others {
        [] => last.clone(),
        _ => format!("{} or {last}", others.join(", ")),
    };
    Some(format!("`{key}` belongs {places}"))
}

/// The places in the schema of a model, the least deep first. Each kind of map counts once.
pub(crate) fn places(defs: Defs) -> Places {
    let mut defs = defs.made;
    let mut found = Places::new();
    let mut next = VecDeque::from([(String::new(), defs.remove("Root").unwrap_or_default())]);
    while let Some((path, schema)) = next.pop_front() {
        let Json::Object(schema) = schema else {
            continue;
        };
        for (word, value) in schema {
            match (word.as_str(), value) {
                ("$ref", Json::String(name)) => {
                    let name = name.rsplit('/').next().unwrap_or_default();
                    next.extend(defs.remove(name).map(|schema| (path.clone(), schema)));
                }
                ("properties", Json::Object(keys)) => {
                    for (key, value) in keys {
                        // Its keys repeat those of faults and services, which are meant far more often.
                        if key != "failure_rates" {
                            next.push_back((joined(&path, &key), value));
                        }
                        let place = match path.as_str() {
                            "" => "at the top of the model".to_owned(),
                            path => format!("in `{path}`"),
                        };
                        let places = found.entry(key).or_default();
                        if !places.contains(&place) {
                            places.push(place);
                        }
                    }
                }
                ("additionalProperties", value) => next.push_back((joined(&path, "NAME"), value)),
                ("items", value) => next.push_back((path.clone(), value)),
                ("oneOf" | "anyOf", Json::Array(choices)) => {
                    next.extend(choices.into_iter().map(|value| (path.clone(), value)));
                }
                _ => {}
            }
        }
    }
    found
}

fn joined(path: &str, key: &str) -> String {
    match path {
        "" => key.to_owned(),
        _ => format!("{path}.{key}"),
    }
}
