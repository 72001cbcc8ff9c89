//! Runs a study on several threads, while standard error shows its progress and signals can stop it.

use crate::exit::Exit;
use crate::interrupt;
use crate::progress::with_progress;
use rayon::ThreadPool;
use std::sync::Arc;
use study::Progress;

/// Runs a study on this many threads; without a number, on one for each core.
///
/// # Errors
/// That of the study, or a failure of the operating system.
pub(crate) fn run<T: Send, E: Into<Exit> + Send>(
    threads: Option<u16>,
    progress: &Arc<Progress>,
    study: impl FnOnce() -> Result<T, E> + Send,
) -> Result<T, Exit> {
    interrupt::stop_on_signal(progress)?;
    let pool = pool(threads)?;
    with_progress(progress, "finished", || pool.install(study)).map_err(Into::into)
}

/// Runs a study that needs one thread on this one, whose allocator still has the memory in which the model was read.
///
/// # Errors
/// As [`run`].
pub(crate) fn run_here<T, E: Into<Exit>>(
    progress: &Arc<Progress>,
    study: impl FnOnce() -> Result<T, E>,
) -> Result<T, Exit> {
    interrupt::stop_on_signal(progress)?;
    with_progress(progress, "finished", study).map_err(Into::into)
}

pub(crate) fn pool(threads: Option<u16>) -> Result<ThreadPool, Exit> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.map_or(0, usize::from));
    pool.build()
        .map_err(|error| Exit::Failed(format!("cannot start threads: {error}")))
}
