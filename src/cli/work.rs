//! Runs a study on several threads, while standard error shows its progress and signals can stop it.

use crate::ending::Ending;
use crate::interrupt;
use crate::progress::watched;
use rayon::ThreadPool;
use std::sync::Arc;
use study::Progress;

/// Runs a study on this many threads; without a number, on one for each core.
///
/// # Errors
/// That of the study, or a failure of the operating system.
pub(crate) fn run<T: Send, E: Into<Ending> + Send>(
    threads: Option<u16>,
    progress: &Arc<Progress>,
    study: impl FnOnce() -> Result<T, E> + Send,
) -> Result<T, Ending> {
    interrupt::stops(progress)?;
    let pool = pool(threads)?;
    watched(progress, "finished", || pool.install(study)).map_err(Into::into)
}

/// Runs a study that needs one thread on this one, whose allocator still has the memory in which the model was read.
///
/// # Errors
/// As [`run`].
pub(crate) fn run_here<T, E: Into<Ending>>(
    progress: &Arc<Progress>,
    study: impl FnOnce() -> Result<T, E>,
) -> Result<T, Ending> {
    interrupt::stops(progress)?;
    watched(progress, "finished", study).map_err(Into::into)
}

pub(crate) fn pool(threads: Option<u16>) -> Result<ThreadPool, Ending> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from));
    pool.build()
        .map_err(|error| Ending::Failed(format!("cannot start threads: {error}")))
}
