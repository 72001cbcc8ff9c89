//! Which metrics a cell keeps.
//!
//! Usually all, so that other `metrics` need no new runs. A large model has hundreds of thousands, so its cells keep
//! those that the experiment names, and those that objectives and reports need. The names are then part of a cell's key.

use measure::schedule::Schedule;
use measure::wanted::Wanted;
use model::Model;

/// `metrics` are those of the experiment.
pub(super) fn kept(model: &Model, metrics: &[String]) -> Wanted {
    if is_limited(model, metrics) {
        Wanted::USERS.and(metrics.iter().map(String::as_str))
    } else {
        Wanted::ALL
    }
}

fn is_limited(model: &Model, metrics: &[String]) -> bool {
    Schedule::is_coarse(model) && !metrics.is_empty()
}

/// For a cell that does not keep all.
pub(super) fn warning(model: &Model, metrics: &[String]) -> Option<String> {
    is_limited(model, metrics).then(|| format!(
        "with {} services, cells keep only the metrics of workloads and queues, and those in `metrics`; for others, \
         add them there and run the sweep again",
        model.services.len()
    ))
}
