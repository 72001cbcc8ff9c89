//! A planned sweep, whose cells run here or in batches elsewhere.

use crate::answer::Answer;
use crate::error::exception;
use crate::session::{Policies, Session};
use crate::task::Task;
use api::disk::Saved;
use api::study::sweep::{CellResult, CellStore, Cells, MemoryCells};
use api::study::{OutDir, StudyError};
use api::{AnyResult, Error, PlannedSweep, Progress, Project, Render, SweepResult};
use pyo3::prelude::*;
use std::path::Path;
use std::sync::Arc;

/// A sweep, and where its cells are kept.
#[pyclass(frozen, module = "stormglass._native")]
#[derive(Clone)]
pub(crate) struct Sweep {
    project: Project,
    policies: Policies,
    planned: Arc<PlannedSweep>,
    store: Arc<dyn Cells + Send>,
    out_dir: Option<Arc<OutDir>>,
}

impl Sweep {
    /// With its cells in memory.
    pub(crate) fn new(
        project: Project,
        policies: Policies,
        progress: &Progress,
    ) -> Result<Self, Error> {
        Ok(Self {
            planned: Arc::new(PlannedSweep::new(&project, progress)?),
            project,
            policies,
            store: Arc::new(MemoryCells::default()),
            out_dir: None,
        })
    }

    /// With its cells and tables in this folder, or in the one that the command would take.
    pub(crate) fn kept_in(self, out: Option<&Path>) -> Result<Self, Error> {
        let out_dir = self.planned.destination().open::<SweepResult>(out)?;
        Ok(Self {
            store: Arc::new(CellStore::new(out_dir.folder())),
            out_dir: Some(Arc::new(out_dir)),
            ..self
        })
    }
}

#[pymethods]
impl Sweep {
    fn batches(&self) -> PyResult<Task> {
        let it = self.clone();
        Task::start(&self.policies, move |runner| {
            runner.on(1, || it.planned.batches(&it.project, it.store).map(Batches))
        })
    }

    fn run(&self, threads: usize) -> PyResult<Task> {
        let it = self.clone();
        Task::start(&self.policies, move |runner| {
            runner.on(threads, || {
                let store = UntilFailure(&*it.store, &runner.session);
                let answer = it.planned.run(|_| true, &store, &runner.progress)?;
                let save = |to: &Arc<OutDir>| {
                    answer
                        .result
                        .save(answer.result.files()?, &answer.folder(to))
                };
                let saved = it.out_dir.as_ref().map(save).transpose()?;
                let answer = answer.map(|result| AnyResult::Sweep(result.into()));
                let answer = Answer::new(answer, it.planned.destination());
                Ok((answer, saved.map(|saved| saved.folder)))
            })
        })
    }
}

/// Keeps no cell after an exception in Python: the run may have reached its end without the user's code.
struct UntilFailure<'a>(&'a dyn Cells, &'a Session);

impl Cells for UntilFailure<'_> {
    fn get(&self, key: &str) -> Option<CellResult> {
        self.0.get(key)
    }

    fn put(&self, result: &CellResult) -> Result<(), StudyError> {
        if self.1.has_failed() {
            return Err(StudyError::Stopped);
        }
        self.0.put(result)
    }

    fn clean_up(&self, keys: &[&str]) {
        self.0.clean_up(keys);
    }
}

/// The missing cells of a sweep.
#[pyclass(frozen, module = "stormglass._native")]
pub(crate) struct Batches(pub(crate) api::Batches);

#[pymethods]
impl Batches {
    fn __len__(&self) -> usize {
        self.0.missing()
    }

    fn shared(&self) -> &str {
        self.0.shared()
    }

    fn batch(&self, numbers: Vec<usize>) -> String {
        self.0.batch(&numbers)
    }

    fn keep(&self, py: Python<'_>, reply: &str) -> PyResult<()> {
        py.detach(|| self.0.keep(reply)).map_err(exception)
    }
}
