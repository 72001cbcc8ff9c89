//! The description of a sweep without its models: its cells, their settings, and their origin.
//!
//! This is plain data, which a shard carries from one machine to another, and from which tables take everything
//! but the figures.

use super::design::SweepDesign;
use crate::hash::{digest, sha256};
use crate::shell::{bare_run_command, shell_line};
use model::{Experiment, Replications, Set, Until};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::quantity::ValueType;

/// The program that runs the cells. Results of another program are not reused.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Program {
    /// Such as `0.1.0`.
    pub version: String,
    /// The hash of the executable.
    pub hash: String,
}

/// A file and the hash of its content.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Source {
    /// Its path, relative to the folder in which the sweep was started.
    pub file: String,
    /// SHA-256 of its bytes, as printed by `sha256sum`.
    pub sha256: String,
}

/// The number of replications of each cell.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ReplicationRange {
    /// The minimum.
    pub min: u32,
    /// The maximum.
    pub max: u32,
    /// The precision at which to stop; absent: `max` equals `min`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Precision>,
}

/// The requested precision of an interval.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Precision {
    /// Such as `shoppers.availability`.
    pub metric: String,
    /// Half of the width of its 95 % interval, in the unit of the metric, or as a share of its mean.
    pub half_width: f64,
    /// Whether it is a share of the mean.
    pub relative: bool,
}

/// A varied path.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct AxisOutline {
    /// Such as `policies.interactive.retry.attempts`.
    pub path: String,
    /// The type of its values, which is that of the column in typed tables; `text` if they have labels.
    #[serde(rename = "type")]
    pub kind: ValueType,
}

/// One setting of the model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Cell {
    /// Its position in the plan, from 0.
    pub index: usize,
    /// The hash of everything that determines its results: the model, the seed, the replications, the program.
    pub key: String,
    /// The seed of its runs.
    pub seed: u64,
    /// The values of the axes, as YAML.
    pub values: Vec<String>,
    /// Their labels in tables; the values themselves if there are none.
    pub labels: Vec<String>,
}

/// The description of a sweep.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Outline {
    /// The experiment's name.
    pub name: String,
    /// The hash of everything that determines the results and the tables, except for the paths of files: two
    /// sweeps with the same hash give the same figures.
    pub plan: String,
    /// The program that runs it.
    pub program: Program,
    /// The experiment file.
    pub experiment: Source,
    /// The model file.
    pub model: Source,
    /// The number of replications of each cell.
    pub replications: ReplicationRange,
    /// The metrics in the tables; empty: all.
    pub metrics: Vec<String>,
    /// The values that all cells have in common, as path and YAML.
    pub set: Vec<(String, String)>,
    /// The varied paths.
    pub axes: Vec<AxisOutline>,
    /// In order.
    pub cells: Vec<Cell>,
    /// Why cells are missing; absent if none are.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// How the cells are compared, drawn and repeated. It changes no figure, so files have it beside the outline.
    #[serde(skip)]
    pub design: SweepDesign,
}

impl Outline {
    /// Collects what the cells have in common, and computes the hash.
    pub(crate) fn new(
        experiment: &Experiment,
        design: SweepDesign,
        experiment_file: Source,
        model_file: Source,
        program: &Program,
        cells: Vec<Cell>,
    ) -> Self {
        let axes = experiment.vary.iter().enumerate().map(|(at, axis)| {
            let labelled = cells.iter().any(|c| c.labels[at] != c.values[at]);
            AxisOutline {
                path: axis.path.clone(),
                kind: if labelled {
                    ValueType::Text
                } else {
                    ValueType::of(cells.iter().map(move |cell| cell.values[at].as_str()))
                },
            }
        });
        let axes = axes.collect();
        let set = experiment.set.iter();
        let outline = Self {
            name: experiment.name.clone(),
            plan: String::new(),
            program: program.clone(),
            experiment: experiment_file,
            model: model_file,
            replications: ReplicationRange::from(&experiment.replications),
            metrics: experiment.metrics.clone(),
            set: set.map(|s| (s.path.clone(), s.value.clone())).collect(),
            axes,
            cells,
            stopped: None,
            design,
        };
        outline.hashed()
    }

    /// The same sweep with only these cells, in order; `stopped` says why others are missing.
    pub(crate) fn of_cells(&self, cells: Vec<Cell>, stopped: Option<String>) -> Self {
        if cells.len() == self.cells.len() {
            return self.clone();
        }
        let part = Self {
            cells,
            stopped,
            ..self.clone()
        };
        part.hashed()
    }

    /// Updates the hash.
    pub fn hashed(mut self) -> Self {
        self.plan = self.hash();
        self
    }

    /// The hash of a plan is that of its outline without paths of files, which differ between machines.
    fn hash(&self) -> String {
        let mut bare = self.clone();
        bare.plan.clear();
        bare.experiment.file.clear();
        bare.model.file.clear();
        digest(&serde_json::to_vec(&bare).expect("plain data can be serialised"))
    }

    /// Whether it is unchanged since it was written.
    pub fn is_sound(&self) -> bool {
        self.hash() == self.plan
    }

    /// All changes to the model for a cell.
    pub fn sets(&self, cell: &Cell) -> Vec<Set> {
        let varied = self.axes.iter().zip(&cell.values);
        let varied = varied.map(|(axis, value)| Set::new(&axis.path, value));
        let common = self.set.iter().map(|(path, value)| Set::new(path, value));
        common.chain(varied).collect()
    }

    /// The command that repeats the whole sweep.
    pub fn command(&self) -> String {
        format!("stormglass sweep {}", self.arguments())
    }

    /// The experiment file, and the seed if one is set, quoted for a shell.
    pub fn arguments(&self) -> String {
        let seed = self.set.iter().rfind(|(path, _)| path == "run.seed");
        let seed = seed.into_iter().flat_map(|(_, seed)| ["--seed", seed]);
        shell_line([&*self.experiment.file].into_iter().chain(seed))
    }

    /// The command that repeats one cell, with this many replications.
    pub fn run_command(&self, cell: &Cell, replications: usize) -> String {
        let options = [
            ("--seed", cell.seed),
            ("--replications", replications as u64),
        ];
        let (scenario, sets) = model::split_scenario(&self.sets(cell));
        let scenario = scenario.map(|name| format!(" {}", shell_line(["--scenario", &name])));
        bare_run_command(&self.model.file, &sets, &options) + &scenario.unwrap_or_default()
    }

    /// The shard, from 1, that a cell belongs to. Cells are assigned in turn, so that values that change along
    /// the plan, such as the load, are spread evenly.
    pub fn shard_of(cell: usize, of: u32) -> u32 {
        (cell % of as usize) as u32 + 1
    }

    /// The cells of a shard, from 1.
    pub fn cells_of(&self, shard: u32, of: u32) -> impl Iterator<Item = &Cell> {
        let is_its = move |cell: &&Cell| Self::shard_of(cell.index, of) == shard;
        self.cells.iter().filter(is_its)
    }
}

impl Source {
    /// A file with these bytes.
    pub fn new(file: &str, bytes: &[u8]) -> Self {
        Self {
            file: file.to_owned(),
            sha256: sha256(bytes),
        }
    }
}

impl From<&ReplicationRange> for Replications {
    fn from(range: &ReplicationRange) -> Self {
        Self {
            min: range.min,
            max: range.max,
            until: range.until.as_ref().map(|until| Until {
                metric: until.metric.clone(),
                half_width: until.half_width,
                relative: until.relative,
            }),
        }
    }
}

impl From<&Replications> for ReplicationRange {
    fn from(replications: &Replications) -> Self {
        Self {
            min: replications.min,
            max: replications.max,
            until: replications.until.as_ref().map(|until| Precision {
                metric: until.metric.clone(),
                half_width: until.half_width,
                relative: until.relative,
            }),
        }
    }
}
