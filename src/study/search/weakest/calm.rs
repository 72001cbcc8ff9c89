//! The model without faults, against which all faults are measured.

use super::bench::{Bench, Judged};
use crate::StudyError;
use crate::measure::objectives::ObjectiveVerdict;
use crate::search::catalogue::{Level, Stage};
use crate::trials::quantity::significant;
use model::{Loaded, Set, Source};

/// With less availability, there is nothing left for faults to break.
const MIN_AVAILABILITY: f64 = 0.5;
/// A lower objective for availability is at most so many points below what was measured.
const MAX_POINTS: f64 = 10.0;

/// Puts the bench on a stage on which the model meets its objectives: at the peak of its load, or else at the mean, or
/// else with lower objectives. Returns its test there; `None` if most requests fail.
pub(super) fn settle(
    bench: &mut Bench<'_>,
    loaded: &Loaded,
    warnings: &mut Vec<String>,
) -> Result<Option<Judged>, StudyError> {
    let test = |bench: &Bench<'_>| {
        let why =
            "the model is not valid without its own faults, deployments and pushes".to_owned();
        bench.confirm(&[], 2)?.ok_or(StudyError::NoFaults { why })
    };
    let mut calm = test(bench)?;
    if bench.stage.is_held && calm.margin() < 0.0 {
        bench.stage = Stage::of(loaded, Level::Mean);
        calm = test(bench)?;
        warnings.push(
            "the load is held at its mean, without any batch: at its peak, the objectives are missed without faults"
                .to_owned(),
        );
    } else if bench.stage.is_held {
        let mut sources = loaded.model.workloads.iter().map(|it| &it.source);
        let text = if sources.any(|it| matches!(it, Source::Times(_))) {
            "recorded arrival times are replaced by a steady load at their mean rate"
        } else {
            "the load is held at its peak"
        };
        warnings.push(text.to_owned());
    }
    if calm.issued.iter().sum::<f64>() == 0.0 {
        let why = "the workloads send no requests".to_owned();
        return Err(StudyError::NoFaults { why });
    }
    bench.usual_events = calm.events / u64::from(calm.replications);
    let mut lower = Vec::new();
    for (_, missed) in calm.each.iter().filter(|(margin, _)| *margin < 0.0) {
        let Some(set) = lowered(missed) else {
            return Ok(None);
        };
        lower.push(set);
    }
    if !lower.is_empty() {
        let sets = Vec::from_iter(lower.iter().map(|set| format!("`{set}`")));
        warnings.push(format!(
            "objectives are missed without faults, so faults are judged by lower ones: {}",
            sets.join(", ")
        ));
    }
    bench.stage.calm.extend(lower);
    Ok(Some(calm))
}

/// An objective that allows twice what was measured.
fn lowered(missed: &ObjectiveVerdict) -> Option<Set> {
    let (objective, value) = (&missed.objective, missed.value.mean?);
    let target = match &*objective.objective {
        "availability" if value <= MIN_AVAILABILITY => return None,
        "availability" => {
            let failed = 100.0 * (1.0 - value);
            let allowed = significant(failed + failed.min(MAX_POINTS), 2);
            format!("{}%", significant(100.0 - allowed, 8))
        }
        "degraded" => format!("{}%", significant(200.0 * value, 2).min(100.0)),
        _ => format!("{}ms", significant(2.0 * value, 2)),
    };
    let within = if objective.workload.starts_with("queues.") {
        ""
    } else {
        "workloads."
    };
    Some(Set::new(
        format!("slo.{within}{}", objective.metric()),
        target,
    ))
}
