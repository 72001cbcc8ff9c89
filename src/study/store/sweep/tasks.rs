//! The plan of a sweep for a program that distributes it over machines: tasks, each of which is one command,
//! and the files that they write.

use super::cells::{CellStore, file_of_cell, file_of_shard};
use measure::json::{schema_of, to_json};
use schemars::JsonSchema;
use search::sweep::manifest::{labels, settings};
use search::sweep::{Cell, Outline, Program, ReplicationRange, Source};
use serde::Serialize;
use std::collections::BTreeMap;

/// A sweep as tasks.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
struct TaskList<'a> {
    /// The format of this object: 1. A change that breaks readers increases it.
    plan_format: u32,
    /// The experiment's name.
    name: &'a str,
    /// The hash of the plan. It must be the same on all machines: `merge` refuses a shard of another plan.
    plan: &'a str,
    /// The program that must run it: another build gives another study.
    program: &'a Program,
    /// The experiment file.
    experiment: &'a Source,
    /// The model file.
    model: &'a Source,
    /// The number of replications of each cell.
    replications: &'a ReplicationRange,
    /// In order.
    cells: Vec<PlannedCell<'a>>,
    /// They can be run in any order, also in parallel.
    tasks: Vec<Task>,
    /// The folder in which all files of all tasks must be before they are merged.
    folder: String,
    /// The command that merges the results, as a list of words.
    merge: Vec<String>,
}

/// A cell to run.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
struct PlannedCell<'a> {
    /// The number of the cell in the tables.
    cell: usize,
    /// The values of the axes by path, as YAML.
    settings: BTreeMap<&'a str, &'a str>,
    /// The labels of these values in the tables, if they differ.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    labels: BTreeMap<&'a str, &'a str>,
    /// The seed of its runs.
    seed: u64,
    /// The name of its file in `cells/`.
    key: &'a str,
    /// Whether its result is in the folder.
    finished: bool,
}

/// One command, and the files that it writes.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
struct Task {
    /// Its number, from 1.
    shard: u32,
    /// The number of tasks.
    of: u32,
    /// The cells that it runs.
    cells: Vec<usize>,
    /// The command, as a list of words; running it again changes nothing.
    command: Vec<String>,
    /// The files that it writes, which have to be copied to where they are merged.
    files: Vec<String>,
    /// Whether all of them are in the folder.
    finished: bool,
}

/// The plan with this number of tasks as indented JSON, without a newline at the end. `sets` are those of the command line.
#[inline]
pub fn tasks(outline: &Outline, store: &CellStore, shards: u32, sets: &[model::Set]) -> String {
    let folder = store.folder().display().to_string();
    let is_there = |cell: &Cell| store.get(&cell.key).is_some();
    let there = Vec::from_iter(outline.cells.iter().map(is_there));
    let words = |words: &[&str]| Vec::from_iter(words.iter().map(|word| (*word).to_owned()));
    let task = |shard: u32| {
        let own = || outline.cells_of(shard, shards);
        let cells = Vec::from_iter(own().map(|cell| cell.index));
        let mut files = Vec::from_iter(own().map(|cell| file_of_cell(&cell.key)));
        files.push(file_of_shard(shard, shards));
        let record = store.shard(shard, shards);
        let is_recorded = record.is_some_and(|record| record.sweep.plan == outline.plan);
        let mut command = words(&["stormglass", "sweep", &outline.experiment.file]);
        command.extend(words(&["--shard", &format!("{shard}/{shards}")]));
        command.extend(words(&["--out", &folder]));
        for set in sets {
            command.extend(["--set".to_owned(), set.to_string()]);
        }
        Task {
            shard,
            of: shards,
            command,
            finished: is_recorded && cells.iter().all(|cell| there[*cell]),
            cells,
            files,
        }
    };
    let cells = outline.cells.iter().zip(&there);
    let cells = cells.map(|(cell, there)| PlannedCell {
        cell: cell.index,
        settings: settings(outline, cell),
        labels: labels(outline, cell),
        seed: cell.seed,
        key: &cell.key,
        finished: *there,
    });
    let plan = TaskList {
        plan_format: 1,
        name: &outline.name,
        plan: &outline.plan,
        program: &outline.program,
        experiment: &outline.experiment,
        model: &outline.model,
        replications: &outline.replications,
        cells: cells.collect(),
        tasks: (1..=shards).map(task).collect(),
        merge: words(&["stormglass", "merge", &folder, "--out", &folder]),
        folder,
    };
    to_json(&plan)
}

/// The JSON Schema (2020-12) of what [`tasks`] writes.
#[inline]
pub fn plan_schema() -> String {
    schema_of::<TaskList<'static>>()
}
