//! The SLOs of a run and its recovery, in words.

use crate::units::{self, figure, milliseconds, percent};
use study::internal::Recovered;
use study::record::ObjectiveRecord;

/// `availability`, `p99`, `delay p99`.
pub(crate) fn name(objective: &ObjectiveRecord) -> String {
    units::objective_name(&objective.objective)
}

/// The measured value, with enough digits to distinguish it from the target. An availability is followed by the
/// share of degraded answers: `100 %, with 8.1 % of the finished requests degraded`.
pub(crate) fn measured(objective: &ObjectiveRecord) -> String {
    let Some(value) = objective.value else {
        return "nothing measured".to_owned();
    };
    let value = figure(value, objective.unit(), Some(objective.target));
    match objective.degraded {
        Some(share) => format!(
            "{value}, with {} of the finished requests degraded",
            percent(share)
        ),
        None => value,
    }
}

/// `≥ 99.9 %`, `≥ 99.9 % over 30 days`, `≤ 400 ms`.
pub(crate) fn target(of: &ObjectiveRecord) -> String {
    let period = of.budget.as_ref().map(|budget| budget.period_s);
    units::bound(of.is_least(), of.target, of.unit(), period)
}

/// What follows the name of a workload: `recovers 12 s after the fault`.
pub(crate) fn recovery(&Recovered { share, time_ms }: &Recovered) -> String {
    match time_ms {
        None => "does not recover by the end of the run".to_owned(),
        Some(ms) if share < 1.0 => format!(
            "recovers in only {} of the replications, after {}",
            percent(share),
            milliseconds(ms)
        ),
        Some(0.0) => "is healthy when the fault ends".to_owned(),
        Some(ms) => format!("recovers {} after the fault", milliseconds(ms)),
    }
}

pub(crate) const LOST_MESSAGES: &str =
    "lost messages count as taking the whole run, or twice the SLO's limit";

/// `2 of 5 settings miss an SLO`.
pub(crate) fn missing(missed: usize, all: usize, what: &str) -> String {
    let verb = if missed == 1 { "misses" } else { "miss" };
    format!("{missed} of {all} {what} {verb} an SLO")
}
