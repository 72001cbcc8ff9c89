//! How close a setting is to its objectives, in all cases together.

use super::Goal;
use crate::measure::metrics::{Unit, find_metric};
use crate::measure::objectives::{Objective, ObjectiveVerdict, Objectives, Verdict, objectives_of};
use crate::record::MetricRecord;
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
    /// Whether it is a guard, and not missed; readers are not shown those.
    pub(super) is_kept_guard: bool,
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
pub(super) fn judge(case: usize, variant: &Variant<'_>, guards: &[Guard]) -> Vec<Judged> {
    let (model, metrics) = (&*variant.model, variant.metrics());
    let objectives = if has_budget(model) {
        Objectives::in_run(model, metrics, variant.measured_seconds())
    } else {
        Objectives::lasting(model, metrics)
    };
    let guards = Vec::from_iter(guards.iter().map(|guard| guard.of(variant)));
    let judgement = (objectives.and(&guards, metrics)).judge(&variant.sample(), true, ERROR);
    let all = judgement.margins.into_iter().zip(judgement.each);
    let judged = all.filter_map(|(margin, objective)| {
        let is_kept_guard = guards.contains(&objective.objective) && margin >= 0.0;
        // A guard needs no certainty, and neither does what the judge has left out.
        let is_enough = is_kept_guard || judgement.verdict == Verdict::Met;
        let verdict = if is_enough {
            Verdict::Met
        } else {
            objective.verdict
        };
        let has_no_requests =
            objective.value.mean.is_none() && objective.verdict == Verdict::Unclear;
        let margin = margin.max(WORST);
        (!has_no_requests).then_some(Judged {
            case,
            margin,
            verdict,
            is_kept_guard,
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

/// A limit for a workload's share of answered or of degraded requests, near today's. Without one, latency, load and cost
/// could all be bought with these.
#[derive(Clone)]
pub(super) struct Guard {
    pub(super) objective: Objective,
    /// Of the workload, today.
    availability: f64,
}

impl Guard {
    /// For the shares that are no goal, and that no objective limits.
    pub(super) fn all(today: &Variant<'_>, goals: &[Goal]) -> Vec<Self> {
        let mut taken = Vec::from_iter(goals.iter().map(|goal| goal.name.clone()));
        if !has_budget(&today.model) {
            taken.extend(objectives_of(&today.model).iter().map(Objective::metric));
        }
        let workloads = today.model.workloads.iter();
        let all = workloads
            .flat_map(|it| ["availability", "degraded"].map(|key| Self::new(today, &it.name, key)));
        all.flatten()
            .filter(|it| !taken.contains(&it.objective.metric()))
            .collect()
    }

    /// `None` if nothing could miss it.
    fn new(today: &Variant<'_>, workload: &str, key: &str) -> Option<Self> {
        let mean = |key| figure(today, workload, key)?.mean;
        // Behind a backlog, most requests neither succeed nor fail before the run ends.
        let availability = mean("availability")?.min(mean("succeeded")? / mean("issued")?);
        let now = figure(today, workload, key)?;
        let limit = if key == "availability" {
            now.low.unwrap_or(availability).min(availability) - LEEWAY
        } else {
            now.high.or(now.mean)? + LEEWAY
        };
        let objective = Objective {
            objective: key.to_owned(),
            workload: workload.to_owned(),
            target: rounded(limit),
            unit: Unit::Ratio,
            period_s: None,
        };
        (limit > 0.0 && limit < 1.0).then_some(Self {
            objective,
            availability,
        })
    }

    /// The limit for a setting: requests that fail today may be degraded instead.
    fn of(&self, variant: &Variant<'_>) -> Objective {
        let mut objective = self.objective.clone();
        let own = variant.mean(&format!("{}.availability", objective.workload));
        if let Some(own) = own.filter(|own| *own > self.availability && !objective.is_least()) {
            objective.target = rounded(objective.target + own - self.availability);
        }
        objective
    }
}

fn figure(variant: &Variant<'_>, workload: &str, key: &str) -> Option<MetricRecord> {
    let at = find_metric(variant.metrics(), &format!("{workload}.{key}"))?;
    Some(variant.sample().record(at))
}

/// To a tenth of a point.
fn rounded(share: f64) -> f64 {
    (share * 1e3).round() / 1e3
}
