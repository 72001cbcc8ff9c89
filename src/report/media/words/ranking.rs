//! Why a fix is ahead of another.

use crate::units::amount::Amount;
use crate::words::metric::metric;
use study::{Criterion, Lead, MetricKey};

/// The criterion as what the better setting does.
fn comparative(criterion: &Criterion) -> String {
    let words = match criterion {
        Criterion::Goal(goal) if goal.maximize => return format!("has a higher {}", goal.name),
        Criterion::Goal(goal) => return format!("has a lower {}", goal.name),
        Criterion::Slos => "meets the SLOs with more certainty",
        Criterion::Recovery => "recovers more often",
        Criterion::Harm => "does less lasting harm",
        Criterion::Shortfall => "comes closer to the SLOs",
        Criterion::Served => "serves more requests in time and in full",
        Criterion::Cost => "needs fewer resources",
        Criterion::Budget => "uses less of the error budget",
        Criterion::LostWork => "has less failed or late work",
        Criterion::Degraded => "degrades fewer responses",
        Criterion::TimeToRecover => "recovers sooner",
        Criterion::TailLatency => "has a lower p99",
    };
    words.to_owned()
}

/// Why a `subject` is ahead. Of several metrics, it names the one that counts most, as a table may show others that are worse.
pub fn lead(subject: &str, lead: &Lead<String>, conditions: &[String]) -> String {
    let (start, reason) = (
        format!("{subject} is ahead of {}", lead.over),
        comparative(&lead.criterion),
    );
    if let Some(probable) = lead.probable.as_ref().map(comparative) {
        return format!("{start}: it probably {probable}, and clearly {reason}.");
    }
    if let Some(mean) = lead
        .difference
        .mean
        .filter(|_| lead.criterion != Criterion::Recovery)
    {
        let half_width = lead.difference.half_width().filter(|half| *half > 0.0);
        let amount = Amount::of(lead.criterion.unit(), mean, half_width);
        return format!("{start} because it {reason}, by {}.", amount.size());
    }
    let Some(evidence) = &lead.evidence else {
        return format!("{start} because it {reason}.");
    };
    let (what, place) = (
        metric(&evidence.metric, true),
        conditions
            .get(evidence.condition)
            .filter(|_| conditions.len() > 1)
            .map_or_else(String::new, |name| format!(" in `{name}`")),
    );
    match lead.criterion {
        Criterion::Slos => format!("{start}, which does not meet the SLO for {what}{place}."),
        Criterion::Recovery => format!("{start} because it {reason}{place}."),
        Criterion::Goal(_) => format!("{start} because it {reason} on average."),
        Criterion::Harm | Criterion::Shortfall => {
            format!("{start} because it {reason}, mainly in {what}{place}.")
        }
        _ => {
            let subject = MetricKey::parse(&evidence.metric).map_or(what, MetricKey::subject);
            format!("{start} because it {reason}, mainly for `{subject}`{place}.")
        }
    }
}
