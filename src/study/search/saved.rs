//! A run and a sweep, as folders keep them and reports show them.

use super::shell::run_command;
use super::sweep::{Outline, Program, Source, SweepRecord};
use model::{Model, Set};
use record::RunRecord;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// A run and its origin.
#[derive(Clone, PartialEq, Debug)]
pub struct RunFolder {
    /// With its series and its topology.
    pub record: RunRecord,
    /// Its origin.
    pub manifest: RunManifest,
    /// The text of the model file, without the changes that are listed in the manifest.
    pub model: String,
}

/// A sweep.
#[derive(Clone, Debug)]
pub struct SweepFolder {
    /// Its cells and their settings.
    pub outline: Outline,
    /// Their results.
    pub record: SweepRecord,
}

/// The origin of the results of a run. It does not depend on when or where the run took place, except for the path of
/// the file.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RunManifest {
    /// The format of this file: 1. A change that breaks readers increases it.
    pub manifest_format: u32,
    /// The command that repeats the run.
    pub command: String,
    /// The program that ran it.
    pub program: Program,
    /// The model file.
    pub model: Source,
    /// The changes to the model, as PATH=VALUE.
    pub set: Vec<String>,
    /// The seed.
    pub seed: u64,
    /// The requested number of replications.
    pub replications: u32,
}

impl RunManifest {
    /// For a run of this file, which had this text when it was read, with these changes; seed and replications
    /// are among them.
    pub fn new(file: &Path, text: &str, sets: &[Set], model: &Model, program: Program) -> Self {
        let source = Source::new(&file.display().to_string(), text.as_bytes());
        Self {
            manifest_format: 1,
            command: run_command(&source.file, sets, &[]),
            program,
            model: source,
            set: sets.iter().map(Set::to_string).collect(),
            seed: model.run.seed,
            replications: model.run.replications,
        }
    }
}
