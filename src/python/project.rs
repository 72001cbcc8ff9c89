//! A model or an experiment with its changes, and the questions about it.

use crate::answer::Answer;
use crate::error::exception;
use crate::session::Policies;
use crate::sweep::Sweep;
use crate::task::Task;
use api::{CheckRequest, Error, ErrorKind, Question, Request, Set};
use pyo3::prelude::*;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// A project of `api`, and the policies in Python that its models can name.
#[pyclass(frozen, module = "stormglass._native")]
pub(crate) struct Project {
    project: api::Project,
    policies: Policies,
}

#[pymethods]
impl Project {
    #[new]
    fn new(
        main: PathBuf,
        files: BTreeMap<PathBuf, Vec<u8>>,
        sets: Vec<String>,
        policies: BTreeMap<String, Py<PyAny>>,
        revision: &str,
    ) -> PyResult<Self> {
        let sets: Result<Vec<Set>, _> = sets.iter().map(|set| set.parse()).collect();
        let sets = sets.map_err(|why| exception(Error::new(ErrorKind::Model, why)))?;
        let policies = Policies::new(policies);
        let mut program = crate::build();
        program.hash.push_str(revision);
        let mut project = api::Project::open(main)
            .with_sets(sets)
            .with_program(program)
            .with_registry(|registry| policies.register(registry));
        for (name, content) in files {
            project = project.with_file(name, content);
        }
        Ok(Self { project, policies })
    }

    fn check(&self) -> PyResult<Task> {
        let project = self.project.clone();
        Task::start(&self.policies, move |runner| {
            let checked =
                runner.on(1, || project.ask(CheckRequest::default(), &runner.progress))?;
            let mut mistakes = checked.result.errors;
            // As for the command, a scenario has to fit only when it is run.
            mistakes.retain(|it| {
                !it.key.as_ref().is_some_and(|key| {
                    key.starts_with("scenarios.") || key.starts_with("decisions.")
                })
            });
            if mistakes.is_empty() {
                return Ok(());
            }
            let mut error = Error::new(ErrorKind::Model, "");
            error.diagnostics = mistakes;
            Err(error)
        })
    }

    fn json(&self) -> PyResult<Task> {
        let project = self.project.clone();
        Task::start(&self.policies, move |runner| {
            runner.on(1, || project.to_json())
        })
    }

    fn ask(&self, request: &str, threads: usize) -> PyResult<Task> {
        let request = read(request).map_err(|why| exception(Error::new(ErrorKind::Input, why)))?;
        let project = self.project.clone();
        Task::start(&self.policies, move |runner| {
            let job = runner.on(1, || request.prepare(&project))?;
            let destination = job.destination.clone();
            let threads = if job.is_parallel { threads } else { 1 };
            let answer = runner.on(threads, || job.answer(&runner.progress))?;
            Ok(Answer::new(answer, destination))
        })
    }

    fn plan(&self, threads: usize, keep: bool, out: Option<PathBuf>) -> PyResult<Task> {
        let (project, policies) = (self.project.clone(), self.policies.clone());
        Task::start(&self.policies, move |runner| {
            runner.on(threads, || {
                let sweep = Sweep::new(project, policies, &runner.progress)?;
                if keep {
                    sweep.kept_in(out.as_deref())
                } else {
                    Ok(sweep)
                }
            })
        })
    }

    fn run_batch(&self, shared: String, batch: String) -> PyResult<Task> {
        let project = self.project.clone();
        Task::start(&self.policies, move |runner| {
            runner.on(1, || project.run_batch(&shared, &batch, &runner.progress))
        })
    }
}

/// Why this JSON is no request; `None` if it is one.
#[pyfunction]
pub(crate) fn mistake_in(request: &str) -> Option<String> {
    read(request).err()
}

fn read(request: &str) -> Result<Request, String> {
    serde_json::from_str(request).map_err(|error| {
        // Users have not seen the JSON.
        let place = format!(" at line {} column {}", error.line(), error.column());
        error.to_string().replace(&place, "")
    })
}
