//! The search over the assumptions of a model, after its result is known.

use crate::args::Threads;
use crate::exit::Exit;
use crate::work;
use std::sync::Arc;
use study::Progress;
use study::assumptions::{Assumed, Ranges};

/// Whether other values than the assumed ones are tried.
#[derive(clap::Args, Clone, Copy, Debug)]
pub(crate) struct Assumptions {
    /// Only run the model with its assumed values, and do not try their ranges.
    #[arg(long)]
    as_assumed: bool,
}

impl Assumptions {
    /// Runs `search` if it is wanted; `None` if the models assume nothing.
    pub(crate) fn search(
        self,
        models: &[Assumed<'_>],
        threads: Threads,
        progress: &Arc<Progress>,
        search: impl FnOnce() -> Option<Ranges> + Send,
    ) -> Result<Option<Ranges>, Exit> {
        let untried = Ranges::untried(models);
        if untried.is_none() || self.as_assumed || progress.is_stopped() {
            return Ok(untried);
        }
        let found = work::run(threads.threads, progress, || Ok::<_, Exit>(search()))?;
        Ok(found.or(untried))
    }
}
