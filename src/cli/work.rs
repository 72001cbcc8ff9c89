//! Answers a question on several threads, while standard error shows its progress and signals can stop it.

use crate::exit::Exit;
use crate::interrupt;
use crate::messages::{note, warn};
use crate::progress::with_progress;
use api::{Answer, Job, Progress, Project, Question};
use rayon::ThreadPool;
use std::sync::Arc;

/// [`prepare`], then [`answer`].
pub(crate) fn ask<Q: Question<Result: Send + 'static>>(
    project: &Project,
    request: Q,
    threads: Option<u16>,
) -> Result<Answer<Q::Result>, Exit> {
    answer(prepare(project, request)?, threads)
}

/// Reads the files, and prints the warnings about them.
pub(crate) fn prepare<Q: Question>(project: &Project, request: Q) -> Result<Job<Q::Result>, Exit> {
    let job = request.prepare(project)?;
    warn(&job.warnings);
    job.real_code.iter().for_each(|sentence| note(sentence));
    Ok(job)
}

/// Does a job on this many threads; without a number, on one for each core.
pub(crate) fn answer<R: Send + 'static>(
    job: Job<R>,
    threads: Option<u16>,
) -> Result<Answer<R>, Exit> {
    if job.is_parallel {
        Ok(run(threads, |progress| job.answer(progress))??)
    } else {
        // The allocator of this thread still has the memory in which the model was read.
        Ok(watched(|progress| job.answer(progress))??)
    }
}

/// The same for other work. Its errors are failures of the operating system.
pub(crate) fn run<T: Send>(
    threads: Option<u16>,
    work: impl FnOnce(&Progress) -> T + Send,
) -> Result<T, Exit> {
    let pool = pool(threads)?;
    watched(|progress| pool.install(|| work(progress)))
}

fn watched<T>(work: impl FnOnce(&Progress) -> T) -> Result<T, Exit> {
    let progress = Arc::new(Progress::new());
    interrupt::stop_on_signal(&progress)?;
    Ok(with_progress(&progress, "finished", || work(&progress)))
}

pub(crate) fn pool(threads: Option<u16>) -> Result<ThreadPool, Exit> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from));
    pool.build()
        .map_err(|error| Exit::Failed(format!("cannot start threads: {error}")))
}
