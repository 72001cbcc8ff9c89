//! The model without faults, against which all faults are measured.

use super::course::Scale;
use super::glance::Usual;
use super::staged::Staged;
use measure::key::Figure;
use measure::objectives::{Judged, Objective, Verdict};
use model::{Loaded, Set, Source, without_faults};
use record::error::StudyError;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::quantity::significant;

/// With less availability, there is nothing left for faults to break.
const MIN_AVAILABILITY: f64 = 0.5;
/// A lower objective for availability is at most so many points below what was measured.
const MAX_POINTS: f64 = 10.0;
/// All faults are measured against these runs, so they are repeated whatever they cost.
const EFFORT: Effort = Effort::CONFIRM_MISS.up_to(16);

/// Finds a stage on which the model meets its objectives: at the peak of its load, or else at the mean, or else with lower
/// objectives. Returns what is usual there; `None` if most requests fail, or a backlog grows.
pub(super) fn settle(
    staged: &mut Staged<'_>,
    loaded: &Loaded,
    warnings: &mut Vec<String>,
) -> Result<Option<Scale>, StudyError> {
    let why =
        "the model is not valid without its own faults, deployments and config changes".to_owned();
    let invalid = || StudyError::NoFaults { why: why.clone() };
    let mut outcome = staged.test(&[], EFFORT)?.ok_or_else(invalid)?;
    let mut whole_day = None;
    if staged.stage.is_held && !outcome.judgement.holds() {
        staged.stage = staged.stage.at_mean(loaded);
        outcome = staged.test(&[], EFFORT)?.ok_or_else(invalid)?;
        if staged.depth.has_details {
            let day = Conditions::of(without_faults(&loaded.model));
            whole_day = staged.bench.test(&[], &day, Effort::ONCE)?;
        } else {
            warnings.push(
                "the downtime leaves out what fails at the peak without any fault".to_owned(),
            );
        }
        warnings.push(
            "the load is held at its mean, without any batch: at its peak, the SLOs are missed without faults"
                .to_owned(),
        );
    } else if staged.stage.is_held {
        let mut sources = loaded.model.workloads.iter().map(|it| &it.source);
        let text = if sources.any(|it| matches!(it, Source::Times(_))) {
            "recorded arrival times are replaced by a steady load at their mean rate"
        } else {
            "the load is held at its peak"
        };
        warnings.push(text.to_owned());
    }
    let (calm, judgement) = (&outcome.variant, &outcome.judgement);
    if judgement.holds() && calm.share(Figure::Availability).is_none() {
        let why = "the workloads send no requests".to_owned();
        return Err(StudyError::NoFaults { why });
    }
    for idle in judgement.each.iter().filter(|it| it.is_idle()) {
        let metric = idle.one.objective.metric();
        warnings.push(format!("`{metric}` is not judged: it has no traffic"));
    }
    let mut lower = Vec::new();
    for missed in judgement.each.iter().filter(|it| it.margin < 0.0) {
        let (Some((target, text)), of) = (lowered(missed), &missed.one.objective) else {
            return Ok(None);
        };
        if of.can_be_stated() {
            staged.stage.calm.push(Set::new(of.path(), &text));
            lower.push(format!("`{}={text}`", of.path()));
        } else {
            staged.bench.baseline.set(Objective {
                target,
                ..of.clone()
            });
            lower.push(format!("`{}` up to {text}", of.metric()));
        }
    }
    if !lower.is_empty() {
        let lower = lower.join(", ");
        warnings.push(format!(
            "the SLOs are missed without faults, so faults are judged by looser ones: {lower}"
        ));
    }
    let mut scale = Scale::of(&loaded.model, staged, 0..3)?;
    staged.usual = Usual::of(&outcome)?;
    scale.add_failures(&whole_day.unwrap_or(outcome).variant);
    Ok(Some(scale))
}

/// A target that allows twice what was measured, also as a model writes it.
fn lowered(Judged { one, .. }: &Judged) -> Option<(f64, String)> {
    let value = one.value.mean?;
    let percent = |percent: f64| Some((percent / 100.0, format!("{percent}%")));
    match &*one.objective.objective {
        "availability" if value <= MIN_AVAILABILITY => None,
        "availability" => {
            let failed = 100.0 * (1.0 - value);
            let allowed = significant(failed + failed.min(MAX_POINTS), 2);
            percent(significant(100.0 - allowed, 8))
        }
        "growth" if one.verdict == Verdict::Missed => None,
        share if !share.contains('.') => percent(significant(200.0 * value, 2).min(100.0)),
        _ => Some((2.0 * value, format!("{}ms", significant(2.0 * value, 2)))),
    }
}
