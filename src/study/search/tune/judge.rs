//! How close a setting is to its objectives, in all cases together.

use super::Goal;
use crate::measure::metrics::{Unit, find_metric};
use crate::measure::objectives::{Objective, ObjectiveVerdict, Objectives, Verdict, objectives_of};
use crate::trials::variant::Variant;
use model::Model;

/// The probability of a wrong verdict at one look.
const ERROR: f64 = 0.01;
/// The margin of an objective of which nothing was measured, because no request was answered.
const WORST: f64 = -1e6;
/// A guard lets a share be worse than today's interval by this much.
const LEEWAY: f64 = 0.01;

/// An objective in a case.
pub(super) struct Judged {
    pub(super) case: usize,
    /// The share of what it allows that is left; below 0 if it is missed.
    pub(super) margin: f64,
    /// Its part in the verdict of the setting.
    verdict: Verdict,
    pub(super) objective: ObjectiveVerdict,
}

/// Several objectives together.
#[derive(Clone, Copy, Debug)]
pub(super) struct Margins {
    pub(super) verdict: Verdict,
    pub(super) least: f64,
    /// How far all of them are from being met.
    pub(super) shortfall: f64,
}

impl Margins {
    pub(super) fn of<'j>(all: impl Iterator<Item = &'j Judged> + Clone, is_finished: bool) -> Self {
        let cut = (!is_finished).then_some((Verdict::Missed, WORST));
        let all = all.map(|it| (it.verdict, it.margin)).chain(cut);
        let margins = all.clone().map(|(_, margin)| margin);
        Self {
            verdict: Verdict::weakest(all.map(|(verdict, _)| verdict)).unwrap_or(Verdict::Met),
            least: margins.clone().fold(1.0, f64::min),
            shortfall: margins
                .map(|it| libm::log1p(-it.min(0.0)))
                .sum::<f64>()
                .abs(),
        }
    }

    /// By the means where the verdict is unclear.
    pub(super) fn holds(&self) -> bool {
        self.verdict != Verdict::Missed && self.least >= 0.0
    }

    pub(super) fn is_met(&self) -> bool {
        self.verdict == Verdict::Met
    }
}

/// The objectives and guards of a case. An error budget pays for faults, but not for what lasts.
pub(super) fn judge(case: usize, variant: &Variant<'_>, guards: &[Objective]) -> Vec<Judged> {
    let (model, metrics) = (&*variant.model, variant.metrics());
    let objectives = if has_budget(model) {
        Objectives::in_run(model, metrics, variant.measured_seconds())
    } else {
        Objectives::lasting(model, metrics)
    };
    let judgement = (objectives.and(guards, metrics)).judge(&variant.sample(), true, ERROR);
    let all = judgement.margins.into_iter().zip(judgement.each);
    let judged = all.filter_map(|(margin, objective)| {
        let mean = objective.value.mean;
        let is_unclear = objective.verdict == Verdict::Unclear;
        // A guard needs no certainty, and neither does what the judge has left out.
        let is_enough = guards.contains(&objective.objective) && margin >= 0.0
            || judgement.verdict == Verdict::Met;
        let verdict = if is_enough {
            Verdict::Met
        } else {
            objective.verdict
        };
        let has_no_requests = mean.is_none() && is_unclear;
        let margin = margin.max(WORST);
        (!has_no_requests).then_some(Judged {
            case,
            margin,
            verdict,
            objective,
        })
    });
    judged.collect()
}

fn has_budget(model: &Model) -> bool {
    let has_events =
        !model.faults.is_empty() || !model.deployments.is_empty() || model.config.is_some();
    model.slo.period.is_some() && has_events
}

/// Latency, load and cost can all be bought with failed or degraded requests. So these shares are held near today's
/// wherever they are no goal, and no objective limits them.
pub(super) fn guards(today: &Variant<'_>, goals: &[Goal]) -> Vec<Objective> {
    let (model, sample) = (&*today.model, today.sample());
    let mut taken = Vec::from_iter(goals.iter().map(|goal| goal.name.clone()));
    if !has_budget(model) {
        taken.extend(objectives_of(model).iter().map(Objective::metric));
    }
    let guard = |workload: &str, share: &str| {
        let mut guard = Objective {
            objective: share.to_owned(),
            workload: workload.to_owned(),
            target: 0.0,
            unit: Unit::Ratio,
            period_s: None,
        };
        let now = sample.record(find_metric(today.metrics(), &guard.metric())?);
        guard.target = if guard.is_least() {
            ((now.low.or(now.mean)? - LEEWAY) * 1e3).round() / 1e3
        } else {
            ((now.high.or(now.mean)? + LEEWAY) * 1e3).round() / 1e3
        };
        let is_needed =
            !taken.contains(&guard.metric()) && guard.target > 0.0 && guard.target < 1.0;
        is_needed.then_some(guard)
    };
    let shares = model
        .workloads
        .iter()
        .flat_map(|it| ["availability", "degraded"].map(|share| guard(&it.name, share)));
    shares.flatten().collect()
}
