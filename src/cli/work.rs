//! Answers a question, while standard error shows its progress and signals can stop it.

use crate::exit::Exit;
use crate::interrupt;
use crate::messages::{note, warn};
use crate::progress::with_progress;
use api::{Answer, Job, Progress, Project, Question};
use std::sync::Arc;

/// [`prepare`], then [`answer`].
pub(crate) fn ask<Q: Question<Result: Send + 'static>>(
    project: &Project,
    request: Q,
) -> Result<Answer<Q::Result>, Exit> {
    answer(prepare(project, request)?)
}

/// Reads the files, and prints the warnings about them.
pub(crate) fn prepare<Q: Question>(project: &Project, request: Q) -> Result<Job<Q::Result>, Exit> {
    let job = request.prepare(project)?;
    warn(&job.warnings);
    job.real_code.iter().for_each(|sentence| note(sentence));
    Ok(job)
}

/// Does a job.
pub(crate) fn answer<R: Send + 'static>(job: Job<R>) -> Result<Answer<R>, Exit> {
    Ok(watched(|progress| job.answer(progress))??)
}

/// The same for other work. Its errors are failures of the operating system.
pub(crate) fn watched<T>(work: impl FnOnce(&Progress) -> T) -> Result<T, Exit> {
    let progress = Arc::new(Progress::new());
    interrupt::stop_on_signal(&progress)?;
    Ok(with_progress(&progress, "finished", || work(&progress)))
}
