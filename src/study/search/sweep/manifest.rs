//! The manifest of a sweep: the origin of its tables, and for each cell the command that repeats its rows.

use super::cell::Figure;
use super::outline::{AxisOutline, Cell, Outline, Program, ReplicationRange, Source};
use super::record::SweepRecord;
use itertools::{Itertools, izip};
use measure::json::{schema_of, to_json};
use measure::objectives::Compliance;
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;

/// The origin of a sweep's tables. It does not depend on when or where they were created, except for the paths
/// in the commands.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
struct Manifest<'a> {
    /// The format of this file: 1. A change that breaks readers increases it.
    manifest_format: u32,
    /// The experiment's name.
    name: &'a str,
    /// The command that repeats the sweep.
    command: String,
    /// The program that ran it.
    program: &'a Program,
    /// The hash of the plan: of cells, seeds, replications, metrics, and the program.
    plan: &'a str,
    /// The experiment file.
    experiment: &'a Source,
    /// The model file.
    model: &'a Source,
    /// The seed of all cells; absent if they differ.
    #[serde(skip_serializing_if = "Option::is_none")]
    seed: Option<u64>,
    /// The number of replications of each cell.
    replications: &'a ReplicationRange,
    /// The values that all cells have in common, by path.
    set: BTreeMap<&'a str, &'a str>,
    /// The varied paths.
    axes: &'a [AxisOutline],
    /// The metrics in the tables.
    metrics: &'a [Figure],
    /// In the order of the tables.
    cells: Vec<CellEntry<'a>>,
}

/// One cell.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
struct CellEntry<'a> {
    /// The number of the cell in the tables.
    cell: usize,
    /// The values of the axes by path, as YAML.
    settings: BTreeMap<&'a str, &'a str>,
    /// The labels of these values in the tables, if they differ.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    labels: BTreeMap<&'a str, &'a str>,
    /// The seed of its runs.
    seed: u64,
    /// The number of its replications.
    replications: usize,
    /// Whether the requested precision was reached; absent if none was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    precise: Option<bool>,
    /// Whether it meets the SLOs of the model; absent if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    objectives: Option<&'a Compliance>,
    /// The number of events in all replications.
    events: u64,
    /// The hash of the event trajectories of all replications, as in `run`.
    fingerprint: &'a str,
    /// Warnings.
    #[serde(skip_serializing_if = "<[String]>::is_empty")]
    warnings: &'a [String],
    /// The name of its file in `cells/`.
    key: &'a str,
    /// The command that repeats its metrics.
    run: String,
}

/// The manifest as indented JSON, without a newline at the end.
#[inline]
pub fn manifest(outline: &Outline, record: &SweepRecord) -> String {
    let cells = outline.cells.iter().zip(&record.results);
    let cells = cells.map(|(cell, result)| CellEntry {
        cell: cell.index,
        settings: settings(outline, cell),
        labels: labels(outline, cell),
        seed: cell.seed,
        replications: result.values.len(),
        precise: result.precise,
        objectives: result.compliance.as_ref(),
        events: result.events,
        fingerprint: &result.fingerprint,
        warnings: &result.warnings,
        key: &cell.key,
        run: outline.run_command(cell, result.values.len()) + &record.design.flags,
    });
    let mut seeds = outline.cells.iter().map(|cell| cell.seed);
    let manifest = Manifest {
        manifest_format: 1,
        name: &outline.name,
        command: outline.command() + &record.design.flags,
        program: &outline.program,
        plan: &outline.plan,
        experiment: &outline.experiment,
        model: &outline.model,
        seed: seeds.all_equal_value().ok(),
        replications: &outline.replications,
        set: outline.set.iter().map(|(p, v)| (&**p, &**v)).collect(),
        axes: &outline.axes,
        metrics: &record.figures,
        cells: cells.collect(),
    };
    to_json(&manifest)
}

/// The JSON Schema (2020-12) of what [`manifest`] writes.
#[inline]
pub fn manifest_schema() -> String {
    schema_of::<Manifest<'static>>()
}

/// The values of the axes by path.
pub fn settings<'a>(outline: &'a Outline, cell: &'a Cell) -> BTreeMap<&'a str, &'a str> {
    let paths = outline.axes.iter().map(|axis| &*axis.path);
    paths.zip(cell.values.iter().map(|v| &**v)).collect()
}

/// The labels of the values that have one.
pub fn labels<'a>(outline: &'a Outline, cell: &'a Cell) -> BTreeMap<&'a str, &'a str> {
    let all = izip!(&outline.axes, &cell.values, &cell.labels);
    let labelled = all.filter(|(_, value, label)| value != label);
    BTreeMap::from_iter(labelled.map(|(axis, _, label)| (&*axis.path, &**label)))
}
