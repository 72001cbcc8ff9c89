//! The share of an error budget that a setting uses, if each scenario happens as often as its `frequency` says.

use super::Reading;
use super::readings::exactly;
use crate::variant::Variant;
use measure::key::{Figure, MetricKey};
use measure::objectives::ObjectiveVerdict;
use record::consequences::Subject;
use record::unit::Unit;
use record::{Estimate, Verdict};
use stats::Summary;

/// A reading for each SLO with a period. `usual` has the runs without a scenario, and each of the `incidents` has those of
/// a scenario, and how often that happens in a second.
pub fn error_budgets(usual: &Variant<'_>, incidents: &[(&Variant<'_>, f64)]) -> Vec<Reading> {
    let slos = usual
        .compliance()
        .filter(|_| !incidents.is_empty())
        .into_iter();
    let slos = slos.flat_map(|all| all.objectives);
    let mut all = Vec::from_iter(slos.filter_map(|slo| error_budget(&slo, usual, incidents)));
    let is_alone = all.len() == 1;
    for budget in &mut all {
        budget.is_needed = is_alone || budget.value.mean > Some(0.0);
    }
    all
}

fn error_budget(
    slo: &ObjectiveVerdict,
    usual: &Variant<'_>,
    incidents: &[(&Variant<'_>, f64)],
) -> Option<Reading> {
    let (period_s, objective) = (slo.objective.period_s?, &slo.objective);
    let (over_period, allowed) =
        Some(objective.bad_requests()).filter(|(_, allowed)| *allowed > 0.0)?;
    let count = incidents
        .iter()
        .map(|(it, _)| it.runs.len())
        .fold(usual.runs.len(), usize::min);
    let base = BadRequests::of(usual, slo, over_period);

    let mut used = Vec::from_iter(
        base.over_period[..count]
            .iter()
            .map(|share| Some((*share)? / allowed)),
    );
    let mut has_ended = vec![true; count];
    for (variant, frequency) in incidents {
        let own = BadRequests::of(variant, slo, over_period);
        for (run, sum) in used.iter_mut().enumerate() {
            has_ended[run] &= own.recovered[run] != Some(0.0);
            let added = own.added_seconds(&base, run);
            *sum = sum
                .zip(added)
                .map(|(sum, seconds)| sum + frequency * seconds / allowed);
        }
    }
    let value = Estimate::of(
        &Summary::from_iter(used.iter().flatten().copied()),
        Unit::Count,
    );
    let ended = has_ended.iter().filter(|it| **it).count() as f64 / count as f64;
    // Runs in which nothing fails agree exactly, so the doubt about the usual share comes on top.
    let doubt = slo.value.half_width().map(|half| 2.0 * half / allowed);
    let verdict = match value.low.zip(value.high) {
        Some((low, _)) if low > 1.0 => Verdict::Missed,
        // An incident that outlasts its run uses more than was measured.
        _ if ended < 1.0 => Verdict::Unclear,
        Some((_, high)) if slo.verdict == Verdict::Met && high + doubt.unwrap_or(0.0) <= 1.0 => {
            Verdict::Met
        }
        _ => Verdict::Unclear,
    };
    Some(Reading {
        runs: used,
        verdict: Some(verdict),
        recovered: Some(Box::new(Reading::new(
            Subject::Budget,
            objective.metric(),
            Unit::Ratio,
            exactly(ended),
        ))),
        target: Some(1.0),
        period_s: Some(period_s),
        ..Reading::new(Subject::Budget, objective.metric(), Unit::Ratio, value)
    })
}

/// By run: what counts against one SLO.
struct BadRequests {
    /// Their share over the period, if the rest of it is like the end of the run.
    over_period: Vec<Option<f64>>,
    /// The milliseconds of a complete outage with as many.
    outage_ms: Vec<Option<f64>>,
    recovered: Vec<Option<f64>>,
    measured_s: f64,
}

impl BadRequests {
    fn of(variant: &Variant<'_>, slo: &ObjectiveVerdict, over_period: MetricKey<'_>) -> Self {
        let used = if slo.objective.is_least() {
            Figure::ErrorBudgetUsed
        } else {
            Figure::DegradedBudgetUsed
        };
        let shares = variant.values(over_period).into_iter();
        Self {
            over_period: shares
                .map(|share| Some(slo.objective.bad_share(share?)))
                .collect(),
            outage_ms: variant.values(over_period.with(used)),
            recovered: variant.values(over_period.with(Figure::Recovered)),
            measured_s: variant.measured_seconds(),
        }
    }

    /// The seconds of a complete outage that one incident adds to the usual failures in its run.
    fn added_seconds(&self, usual: &Self, run: usize) -> Option<f64> {
        let usual_ms = usual.outage_ms[run]? * self.measured_s / usual.measured_s;
        Some((self.outage_ms[run]? - usual_ms) / 1e3)
    }
}
