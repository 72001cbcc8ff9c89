//! Adds, renames and removes decisions, options and scenarios, and changes what describes them.
//!
//! | id | value |
//! | --- | --- |
//! | `entry add` | for an option whose decision is new, too: the question |
//! | `entry rename` | the new name |
//! | `entry remove` | |
//! | `entry question`, `entry today`, `entry frequency` | any text; without one, the key is removed |
//! | `entry face`, `entry skip` | the name of a scenario that a decision is to have, or not |

use super::references::Draft;
use crate::Error;
use itertools::Itertools;
use model::{Document, VariantName, yaml_text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A decision, an option or a scenario of a model.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, deny_unknown_fields)]
pub enum Entry {
    /// An option of a decision.
    Option {
        /// The name of its decision.
        decision: String,
        /// Its name.
        option: String,
    },
    /// A decision.
    Decision {
        /// Its name.
        decision: String,
    },
    /// A scenario.
    Scenario {
        /// Its name.
        scenario: String,
    },
}

impl Entry {
    /// `None` for a decision, which changes no value.
    pub(super) fn variant(&self) -> Option<VariantName> {
        match self.clone() {
            Self::Option { decision, option } => Some(VariantName::Option(decision, option)),
            Self::Scenario { scenario } => Some(VariantName::Scenario(scenario)),
            Self::Decision { .. } => None,
        }
    }

    /// The path of the map that has it, and its name there.
    fn place(&self) -> (String, &str) {
        match self {
            Self::Option { decision, option } => (format!("decisions.{decision}.options"), option),
            Self::Decision { decision } => ("decisions".to_owned(), decision),
            Self::Scenario { scenario } => ("scenarios".to_owned(), scenario),
        }
    }
}

impl Draft<'_> {
    pub(super) fn change_entry(
        &mut self,
        entry: &Entry,
        verb: &str,
        value: &str,
    ) -> Result<(), Error> {
        let (document, (map, name)) = (self.document()?, entry.place());
        let (siblings, path) = (names_in(&document, &map), format!("{map}.{name}"));
        if verb != "add" && !siblings.iter().any(|it| it == name) {
            return Err(Error::input(format!(
                "the model has no `{name}` under `{map}`"
            )));
        }
        let new = if verb == "add" { name } else { value };
        if (verb == "add" || verb == "rename" && new != name) && siblings.iter().any(|it| it == new)
        {
            return Err(Error::input(format!("the name `{new}` is taken")).help("choose another"));
        }
        let had_valid_names = self.check_decisions().is_ok();
        match (verb, entry) {
            ("add", Entry::Option { decision, option }) if siblings.is_empty() => {
                self.write(&|document| {
                    let (question, option) = (yaml_text(value), yaml_text(option));
                    let own = format!("{{question: {question}, options: {{{option}: {{}}}}}}");
                    with_named(document, "decisions", decision, &own)
                })
            }
            ("add", _) => self.write(&|document| with_named(document, &map, name, "{}")),
            ("rename", _) => self.write(&|document| {
                let renamed = document.with_keys_renamed(&map, &[(name, value.to_owned())])?;
                with_mentions(renamed, entry, &yaml_text(value))
            }),
            ("remove", Entry::Option { decision, .. }) if siblings.len() == 1 => {
                self.removed.push(format!(
                    "the decision `{decision}`, which has no other option"
                ));
                let decision = decision.clone();
                self.change_entry(&Entry::Decision { decision }, verb, value)
            }
            ("remove", _) => self.write(&|document| {
                let removed = document.remove(if siblings.len() == 1 { &map } else { &path })?;
                with_mentions(removed, entry, "null")
            }),
            ("question" | "today" | "frequency", _) => self.write(&|document| {
                let key = format!("{path}.{verb}");
                if value.is_empty() {
                    document.remove(&key)
                } else {
                    document.set(&key, &yaml_text(value))
                }
            }),
            ("face" | "skip", Entry::Decision { .. }) => self.write(&|document| {
                let (all, key) = (
                    names_in(&document, "scenarios"),
                    format!("{path}.scenarios"),
                );
                let listed = document.get(&key).map(|list| list.children());
                let is_wanted = |name: &&String| match &listed {
                    _ if *name == value => verb == "face",
                    Some(listed) => listed.iter().any(|(_, it)| it.word() == *name),
                    None => true,
                };
                let wanted = all.iter().filter(is_wanted).map(|name| yaml_text(name));
                document.set(&key, &format!("[{}]", wanted.format(", ")))
            }),
            _ => Err(Error::input(format!("`{name}` has no `{verb}`"))),
        }?;
        if had_valid_names {
            self.check_decisions()
        } else {
            Ok(())
        }
    }

    fn check_decisions(&self) -> Result<(), Error> {
        model::decisions(&self.template()?.loaded(&[])?.sources)?;
        Ok(())
    }
}

fn names_in(document: &Document, map: &str) -> Vec<String> {
    let entries = document
        .get(map)
        .map(|map| map.children())
        .unwrap_or_default();
    entries.into_iter().map(|(name, _)| name).collect()
}

/// Adds the section, too, if it is missing.
fn with_named(document: Document, map: &str, name: &str, value: &str) -> Option<Document> {
    match document.get(map) {
        Some(_) => document.with_key(map, name, value),
        None => document.with_section(map, &format!("{}: {value}", yaml_text(name))),
    }
}

/// Sets each place where a decision lists a scenario.
fn with_mentions(document: Document, entry: &Entry, value: &str) -> Option<Document> {
    let Entry::Scenario { scenario } = entry else {
        return Some(document);
    };
    names_in(&document, "decisions")
        .iter()
        .try_fold(document, |document, decision| {
            let list = format!("decisions.{decision}.scenarios");
            let listed = document
                .get(&list)
                .map(|list| list.children())
                .unwrap_or_default();
            let mut own = listed.iter().filter(|(_, it)| it.word() == scenario);
            own.try_rfold(document, |document, (at, _)| {
                document.set(&format!("{list}.{at}"), value)
            })
        })
}
