//! What all questions share: a request becomes a job, and a job an answer.

use crate::{Diagnostic, Error, Progress, Project};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeSet;
use std::path::Path;

/// A request.
pub trait Question {
    /// What it finds.
    type Result;

    /// Reads the files and checks the request; nothing is simulated yet.
    ///
    /// # Errors
    /// Mistakes in the files or in the request.
    fn prepare(self, project: &Project) -> Result<Job<Self::Result>, Error>;
}

/// A question that is ready to be answered.
pub struct Job<R> {
    /// What is probably unintended in the model. The answer has them, too.
    pub warnings: Vec<Diagnostic>,
    /// What a folder for its result is named after.
    pub destination: Destination,
    /// Whether it can use more than one thread.
    pub is_parallel: bool,
    /// Which libraries or plugins decide in its models, as sentences.
    pub real_code: BTreeSet<String>,
    work: Box<Work<R>>,
}

type Work<R> = dyn FnOnce(&Progress) -> Result<Answer<R>, Error> + Send;

/// What a result is of.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Destination {
    /// A name for its folder.
    pub name: String,
    /// The models, or the experiment.
    pub from: Vec<String>,
    /// The text of the model, if that is saved with the result.
    pub model: Option<String>,
    /// Whether it is the verdict on a change, whose folder has other files than that of any other comparison.
    pub is_under_faults: bool,
}

/// A result, and how far it can be trusted.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Answer<R> {
    /// What was found.
    pub result: R,
    /// What is probably unintended in the model.
    pub warnings: Vec<Diagnostic>,
    /// Whether the work was stopped, so that the result has only what was finished.
    pub stopped: bool,
    /// False if the request asked for a precision that was not reached, or its time has run out.
    pub precise: bool,
    /// Broken invariants of the simulation: any is a bug in stormglass.
    pub violations: u64,
}

impl<R: 'static> Job<R> {
    pub(crate) fn new(
        warnings: Vec<Diagnostic>,
        destination: Destination,
        work: impl FnOnce(&Progress) -> Result<Answer<R>, Error> + Send + 'static,
    ) -> Self {
        Self {
            warnings,
            destination,
            is_parallel: true,
            real_code: BTreeSet::new(),
            work: Box::new(work),
        }
    }

    /// For a result that has no folder.
    pub(crate) fn unsaved(
        warnings: Vec<Diagnostic>,
        work: impl FnOnce(&Progress) -> Result<Answer<R>, Error> + Send + 'static,
    ) -> Self {
        Self::new(warnings, Destination::default(), work)
    }

    /// Does the work, on the current rayon pool.
    ///
    /// # Errors
    /// The request does not fit the model, or it was stopped before there was a result.
    pub fn answer(self, progress: &Progress) -> Result<Answer<R>, Error> {
        let answer = (self.work)(progress)?;
        Ok(Answer {
            warnings: self.warnings,
            stopped: answer.stopped || progress.is_stopped(),
            ..answer
        })
    }

    pub(crate) fn with_real_code(self, real_code: BTreeSet<String>) -> Self {
        Self { real_code, ..self }
    }

    /// The same job for a request with the key `time`.
    pub(crate) fn within(self, limit: Option<study::TimeLimit>) -> Self {
        let Some(limit) = limit else { return self };
        let work = move |progress: &Progress| {
            let timed = progress.within(limit, || ((self.work)(progress), progress.is_stopped()));
            let refusal = |why| Error::input(why).of_key("time");
            match timed.ok_or_else(|| refusal("needs a clock, and this host has none"))? {
                (Ok(answer), stopped) => Ok(Answer {
                    stopped,
                    precise: answer.precise && !stopped,
                    ..answer
                }),
                (Err(error), _)
                    if error.kind == crate::ErrorKind::Stopped && !progress.is_stopped() =>
                {
                    Err(refusal("is too short for any result; allow more time"))
                }
                (Err(error), _) => Err(error),
            }
        };
        Self {
            work: Box::new(work),
            ..self
        }
    }

    pub(crate) fn map<T: 'static>(self, change: impl FnOnce(R) -> T + Send + 'static) -> Job<T> {
        let work = move |progress: &Progress| Ok((self.work)(progress)?.map(change));
        Job {
            is_parallel: self.is_parallel,
            real_code: self.real_code,
            ..Job::new(self.warnings, self.destination, work)
        }
    }
}

impl Destination {
    pub(crate) fn new(name: String, file: &Path) -> Self {
        Self {
            name,
            from: vec![file.display().to_string()],
            ..Self::default()
        }
    }
}

impl<R> Answer<R> {
    pub(crate) fn new(violations: u64, precise: bool, result: R) -> Self {
        Self {
            result,
            warnings: Vec::new(),
            stopped: false,
            precise,
            violations,
        }
    }

    /// Of a result that has neither a precision nor a count of violations.
    pub(crate) fn plain(result: R) -> Self {
        Self::new(0, true, result)
    }

    /// The same answer with its result changed.
    pub fn map<T>(self, change: impl FnOnce(R) -> T) -> Answer<T> {
        Answer {
            result: change(self.result),
            warnings: self.warnings,
            stopped: self.stopped,
            precise: self.precise,
            violations: self.violations,
        }
    }

    /// An answer like this one, with another result.
    pub fn with_result<T>(&self, result: T) -> Answer<T> {
        Answer {
            result,
            warnings: self.warnings.clone(),
            stopped: self.stopped,
            precise: self.precise,
            violations: self.violations,
        }
    }
}
