//! Why a setting is first, in the same words for `compare`, `sweep` and `tune`.

use crate::units::amount::Amount;
use crate::units::{listed, only_if};
use crate::words::metric::metric;
use study::internal::{Criterion, Evidence, Lead, MetricKey, Rationale};
use study::objectives::Verdict;

/// The most settings that a sentence names.
const MAX_NAMED: usize = 3;

/// A sentence on what decided, and one for each kind of tie. `conditions` has words such as "at rate 80/s" for each, if there are several.
pub(crate) fn reasons(
    decision: &Rationale<String>,
    conditions: &[String],
) -> impl Iterator<Item = String> + use<> {
    let names = |settings: &[String]| listed(settings.iter().cloned(), MAX_NAMED, "; ");
    let equal = names(&decision.equal).map(|names| format!("It is as good as {names}."));
    let undecided = names(&decision.undecided)
        .map(|names| format!("These runs cannot tell it from {names}; more replications might."));
    [
        decision.lead.as_ref().map(|it| lead(it, conditions)),
        equal,
        undecided,
    ]
    .into_iter()
    .flatten()
}

fn lead(
    Lead {
        over,
        criterion,
        difference,
        evidence,
    }: &Lead<String>,
    conditions: &[String],
) -> String {
    if let Some(evidence) = evidence.as_ref().filter(|_| difference.mean.is_none()) {
        let condition = conditions
            .get(evidence.condition)
            .filter(|_| conditions.len() > 1);
        let condition = condition.map_or_else(String::new, |words| format!(" {words}"));
        return with_evidence(over, criterion, evidence, &condition);
    }
    let reason = match criterion {
        Criterion::Slos => "it is surer to meet the SLOs",
        Criterion::Goal(goal) if goal.maximize => &format!("its {} is higher", goal.name),
        Criterion::Goal(goal) => &format!("its {} is lower", goal.name),
        Criterion::Recovery => "it recovers more often",
        Criterion::Harm => "it does less lasting harm",
        Criterion::Cost => "it needs fewer resources",
        Criterion::LostWork => "less work fails or is late",
        Criterion::Degraded => "fewer responses are degraded",
        Criterion::TimeToRecover => "it recovers sooner",
        Criterion::TailLatency => "its p99 is lower",
    };
    let Some(mean) = difference.mean else {
        let mean = only_if(
            conditions.len() > 1 && matches!(criterion, Criterion::Goal(_)),
            " on average",
        );
        return format!("It is ahead of {over} because {reason}{mean}.");
    };
    let amount = Amount::of(
        criterion.unit(),
        mean,
        difference.half_width().filter(|half| *half > 0.0),
    );
    format!(
        "It is ahead of {over} because {reason}, by {}.",
        amount.size()
    )
}

/// Names the one metric that counts most, because a table may show others in which the first setting is worse.
fn with_evidence(
    over: &str,
    criterion: &Criterion,
    evidence: &Evidence,
    condition: &str,
) -> String {
    let what = metric(&evidence.metric, true);
    match (evidence.verdict, MetricKey::parse(&evidence.metric)) {
        (Some(Verdict::Missed), _) => {
            format!("It is ahead of {over}, which misses the SLO for {what}{condition}.")
        }
        (Some(_), _) => {
            format!("It is ahead of {over}, which may miss the SLO for {what}{condition}.")
        }
        (None, Some(key)) if *criterion == Criterion::LostWork => {
            format!(
                "It is ahead of {over}, mainly because less work of {} fails or is late{condition}.",
                key.component
            )
        }
        (None, _) if *criterion == Criterion::Recovery => {
            format!("It is ahead of {over}, mainly because more of its runs recover{condition}.")
        }
        (None, _) => format!("It is ahead of {over}, mainly in {what}{condition}."),
    }
}
