//! The cells of a sweep for workers that share no disk with it. All that travels is text, which only the same build reads.

use super::PlannedSweep;
use crate::{Error, ErrorKind, Progress, Project};
use model::Replications;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use study::Options;
use study::sweep::{Cell, CellResult, Cells, Outline, cell_key, run_cell};

/// The cells that a store lacks. A host sends [`shared`](Self::shared) and a [`batch`](Self::batch) to a worker, which
/// calls [`Project::run_batch`], and gives the reply to [`keep`](Self::keep). [`PlannedSweep::run`] then finds all cells
/// in the store.
pub struct Batches {
    shared: String,
    missing: Vec<Cell>,
    store: Arc<dyn Cells + Send>,
}

/// What all batches need.
#[derive(Serialize, Deserialize)]
struct Shared {
    /// Without cells.
    outline: Outline,
    model: PathBuf,
    files: BTreeMap<PathBuf, String>,
}

impl PlannedSweep {
    /// The cells that `store` lacks. `project` is the one that was planned.
    ///
    /// # Errors
    /// A metric that no model has, or a file that cannot be read again.
    pub fn batches(
        &self,
        project: &Project,
        store: Arc<dyn Cells + Send>,
    ) -> Result<Batches, Error> {
        // Checks the metrics before any worker begins.
        self.run(|_| false, &*store, &Progress::new())?;
        let mut outline = self.outline().clone();
        let mut missing = std::mem::take(&mut outline.cells);
        let mut seen = BTreeSet::new();
        missing.retain(|cell| seen.insert(cell.key.clone()) && store.get(&cell.key).is_none());
        let read = |name: &PathBuf| Ok((name.clone(), project.text(name)?));
        let shared = Shared {
            outline,
            model: self.files[0].clone(),
            files: self.files.iter().map(read).collect::<Result<_, Error>>()?,
        };
        Ok(Batches {
            shared: serde_json::to_string(&shared).map_err(Error::input)?,
            missing,
            store,
        })
    }
}

impl Batches {
    /// The number of missing cells.
    pub fn missing(&self) -> usize {
        self.missing.len()
    }

    /// What every worker needs: the model, its data files, and what the cells have in common.
    pub fn shared(&self) -> &str {
        &self.shared
    }

    /// A batch of the missing cells with these numbers, which count from 0.
    pub fn batch(&self, numbers: &[usize]) -> String {
        let cells = numbers.iter().filter_map(|at| self.missing.get(*at));
        write(&Vec::from_iter(cells))
    }

    /// Stores the cells in the reply of a worker.
    ///
    /// # Errors
    /// It is no such reply, or they cannot be stored.
    pub fn keep(&self, reply: &str) -> Result<(), Error> {
        let results: Vec<CellResult> = read(reply)?;
        Ok(results.iter().try_for_each(|it| self.store.put(it))?)
    }
}

impl Project {
    /// Runs a batch of [`Batches`] with this project's policies and program; the files come from `shared`.
    ///
    /// # Errors
    /// The batch is from another build, a model is too large for this machine, or it was stopped.
    pub fn run_batch(
        &self,
        shared: &str,
        batch: &str,
        progress: &Progress,
    ) -> Result<String, Error> {
        let (shared, cells): (Shared, Vec<Cell>) = (read(shared)?, read(batch)?);
        let add = |project: Self, (name, text)| project.with_file(name, text);
        let project = shared.files.into_iter().fold(self.clone(), add);
        let template = project.template(&shared.model)??;
        let replications = Replications::from(&shared.outline.replications);
        let metrics = &shared.outline.metrics;
        let (options, mut results) = (Options::default(), Vec::new());
        for cell @ Cell { key, .. } in &cells {
            let model = model::model_of_cell(&template, &shared.outline.sets(cell))?.model;
            // One key is enough to tell other code or other files.
            if results.is_empty()
                && cell_key(model.clone(), metrics, &replications, &self.program) != *key
            {
                let why = "a worker's cell is not the planned one: its build differs, or a file changed while the sweep started";
                return Err(Error::input(why));
            }
            let result = run_cell(key, &model, metrics, &replications, &options, progress);
            results.push(result?);
        }
        Ok(write(&results))
    }
}

fn write(data: &impl Serialize) -> String {
    serde_json::to_string(data).expect("plain data can be serialised")
}

fn read<T: DeserializeOwned>(text: &str) -> Result<T, Error> {
    serde_json::from_str(text).map_err(|error| {
        let why = format!("a message between a sweep and its worker cannot be read: {error}");
        Error::new(ErrorKind::System, why)
    })
}
