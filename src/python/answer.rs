//! An answer stays in Rust, so that its JSON, tables and charts are made only when Python asks for them.

use crate::session::Policies;
use crate::task::Task;
use api::{AnyResult, Destination, Error, Render, Style};
use pyo3::prelude::*;
use std::path::PathBuf;
use std::sync::Arc;

/// An answer of `api`.
#[pyclass(frozen, module = "stormglass._native")]
pub(crate) struct Answer {
    answer: Arc<api::Answer<AnyResult>>,
    destination: Destination,
    /// As JSON.
    #[pyo3(get)]
    warnings: String,
    #[pyo3(get)]
    precise: bool,
    #[pyo3(get)]
    violations: u64,
}

impl Answer {
    pub(crate) fn new(answer: api::Answer<AnyResult>, destination: Destination) -> Self {
        Self {
            destination,
            warnings: serde_json::to_string(&answer.warnings).expect("plain data"),
            precise: answer.precise,
            violations: answer.violations,
            answer: Arc::new(answer),
        }
    }

    /// Makes something of the result, on all cores.
    fn make<T: for<'py> IntoPyObject<'py> + Send>(
        &self,
        make: impl FnOnce(&AnyResult) -> Result<T, Error> + Send + 'static,
    ) -> PyResult<Task> {
        let answer = Arc::clone(&self.answer);
        Task::start(&Policies::default(), move |runner| {
            runner.on(0, || make(&answer.result))
        })
    }
}

#[pymethods]
impl Answer {
    fn json(&self, py: Python<'_>) -> String {
        let json = py.detach(|| serde_json::to_string(&self.answer.result));
        json.expect("the maps of results have names as keys")
    }

    fn page(&self, color: bool, width: usize) -> PyResult<Task> {
        let style = Style {
            color,
            width,
            unicode: true,
        };
        self.make(move |result| Ok(result.page(&style)))
    }

    fn files(&self, needs_charts: bool) -> PyResult<Task> {
        self.make(move |result| {
            let files = match result {
                AnyResult::Run(run) if !needs_charts => api::report::run_tables(run.record())?,
                _ => result.files()?,
            };
            let files = files.into_iter();
            Ok(Vec::from_iter(files.map(|file| (file.name, file.bytes))))
        })
    }

    fn report(&self, title: Option<String>) -> PyResult<Task> {
        self.make(move |result| Ok(result.report(title.as_deref())))
    }

    fn save(&self, out: Option<PathBuf>) -> PyResult<Task> {
        let (answer, to) = (Arc::clone(&self.answer), self.destination.clone());
        self.make(move |_| answer.save(&to, out.as_deref()))
    }

    fn explain(&self) -> Option<Self> {
        let AnyResult::Run(run) = &self.answer.result else {
            return None;
        };
        let explained = AnyResult::Explain(api::ExplainResult::of_run(run).into());
        let answer = self.answer.with_result(explained);
        Some(Self::new(answer, Destination::default()))
    }
}
