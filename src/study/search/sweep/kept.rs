//! Which metrics a cell keeps.
//!
//! Usually all, so that other `metrics` need no new runs. A large model has hundreds of thousands, so its cells keep
//! those that the experiment names, and those that objectives and reports need. The names are then part of a cell's key.

use crate::measure::schedule::Schedule;
use crate::measure::wanted::Wanted;
use model::Model;

/// `None`: all of them. `metrics` are those of the experiment.
pub(super) fn kept(model: &Model, metrics: &[String]) -> Option<Wanted> {
    let is_limited = Schedule::is_coarse(model) && !metrics.is_empty();
    is_limited.then(|| Wanted::USERS.and(metrics.iter().map(String::as_str)))
}

/// For a cell that does not keep all.
pub(super) fn warning(model: &Model) -> String {
    format!(
        "with {} services, cells keep only the metrics of workloads and queues, and those in `metrics`; for others, \
         add them there and run the sweep again",
        model.services.len()
    )
}
