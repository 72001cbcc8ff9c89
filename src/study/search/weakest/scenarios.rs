//! Weaknesses as scenarios: commands, YAML for a model, and a patch of its file.

use super::Scenario;
use super::staged::Staged;
use crate::advice::{ModelFile, diff, latest};
use crate::catalogue::{Entry, FAULTS, yaml};
use crate::shell::run_command;
use measure::objectives::{Judgement, Objective};
use model::{Set, Template};
use policy::custom::Registry;
use serde_json::Value;
use std::path::Path;
use trials::quantity::significant;

/// The letters of a name; a model allows 100.
const MAX_NAME: usize = 90;
const SECTION: &str = "scenarios:";

/// The changes with which a run shows a weakness. If it does not recover, the faults end, and the run goes on.
pub(super) fn shown(staged: &Staged<'_>, entries: &[&Entry], is_stuck: bool) -> Vec<Set> {
    let stage = staged.stage.fitted(entries);
    if is_stuck {
        stage.ending(entries, stage.length(), stage.awaited).sets()
    } else {
        stage.lasting(entries).sets()
    }
}

/// States the implied objectives that are missed, so that a scenario fails a build.
pub(super) fn implied(judgement: &Judgement) -> Vec<Set> {
    let missed = judgement.only(|it| it.is_implied && it.margin < 0.0);
    let objectives = missed.each.iter().map(|it| &it.one.objective);
    let set =
        |it: &Objective| Set::new(it.path(), format!("{}%", significant(100.0 * it.target, 6)));
    objectives
        .filter(|it| it.can_be_stated())
        .map(set)
        .collect()
}

/// `number` tells it from others whose names are cut to the same.
pub(super) fn scenario(
    staged: &Staged<'_>,
    file: ModelFile<'_>,
    (name, number): (&str, usize),
    shown: Vec<Set>,
    replications: u32,
) -> Scenario {
    let seed = staged.bench.options.seed;
    let seed = seed.map(|seed| Set::new("run.seed", seed.to_string()));
    let count = Set::new("run.replications", replications.to_string());
    let is_kept = |set: &&Set| !set.path.starts_with("scenarios") && set.path != "name";
    let asked = file.sets.iter().filter(is_kept);
    let sets = latest(asked.chain(&shown).chain(&seed).chain([&count]));
    let (mut values, mut faults) = (String::new(), String::new());
    for Set { path, value } in &sets {
        let is_added = path == FAULTS && value != "[]";
        if is_added {
            faults = format!("{FAULTS}: {value}\n");
        }
        // The faults of a scenario add to those of the model.
        let value = if is_added { "[]" } else { value };
        let (path, value) = (yaml(&path.as_str().into()), value.replace('\n', "\n    "));
        values += &format!("  {path}: {value}\n");
    }
    let mut short: String = name.chars().take(MAX_NAME).collect();
    if short != name {
        short += &format!(" {number}");
    }
    Scenario {
        name: short,
        yaml: format!("set:\n{values}{faults}"),
        command: run_command(file.name, &sets, &[]),
    }
}

/// The section `scenarios` with these.
pub(super) fn section(scenarios: &[&Scenario]) -> String {
    format!("{SECTION}\n{}", entries(scenarios, "  "))
}

fn entries(scenarios: &[&Scenario], indent: &str) -> String {
    let mut text = String::new();
    for scenario in scenarios {
        text += &format!("{indent}{}:\n", yaml(&Value::from(&*scenario.name)));
        for line in scenario.yaml.lines() {
            text += &format!("{indent}  {line}\n");
        }
    }
    text
}

/// A diff that adds those which the file does not have; `None` if that is none, or would not be valid YAML.
pub(super) fn patch(
    file: ModelFile<'_>,
    has: &dyn Fn(&str) -> bool,
    scenarios: &[&Scenario],
) -> Option<String> {
    let new = Vec::from_iter(scenarios.iter().copied().filter(|it| !has(&it.name)));
    let mut lines = Vec::from_iter(file.text.split_inclusive('\n'));
    let (at, added) = match lines.iter().position(|line| line.starts_with(SECTION)) {
        Some(at) => {
            let is_entry =
                |line: &&&str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
            let first = lines[at + 1..].iter().find(is_entry)?;
            let indent = &first[..first.len() - first.trim_start().len()];
            (at + 1, entries(&new, indent))
        }
        None if file.text.ends_with('\n') => (lines.len(), section(&new)),
        None => (lines.len(), format!("\n{}", section(&new))),
    };
    let added = if file.text.contains("\r\n") {
        added.replace('\n', "\r\n")
    } else {
        added
    };
    lines.insert(at, &added);
    let text = lines.concat();
    Template::of_text(text.clone(), Path::new(file.name), &Registry::new()).ok()?;
    (!new.is_empty()).then(|| diff(file, &text))
}
