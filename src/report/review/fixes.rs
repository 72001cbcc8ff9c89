//! The recommendations beside the plan: what each changes, achieves and costs.

use super::{costs, words};
use itertools::{Itertools, chain};
use media::units::{joined, only_if};
use sorted::Ordered;
use study::review::{Concern, Headroom, Recommendation, Review, ReviewOutcome};

/// Those that the timeline does not show, the optional ones last.
pub fn all(record: &Review) -> Vec<&Recommendation> {
    let others = record
        .recommendations
        .iter()
        .filter(|fix| fix.against != Concern::Capacity || record.timeline.is_none());
    others.ordered_by_key(|fix| fix.is_optional).collect()
}

/// Why nothing is recommended.
pub(super) fn none(record: &Review) -> &'static str {
    match record.outcome {
        ReviewOutcome::Holds => "No change is needed.",
        ReviewOutcome::Unfinished => "No fix was confirmed before the review was stopped.",
        _ => "None of the fixes that were tried helps.",
    }
}

/// The benefit, and any trade-offs.
pub(super) fn effect(record: &Review, fix: &Recommendation) -> String {
    let today = record.headroom.as_ref().and_then(Headroom::limit);
    let lower = today
        .zip(fix.lowers_capacity_to)
        .map(|(before, after)| words::capacity_change(before, after));
    let trade_offs = chain(lower, fix.drawback.clone()).join("; ");
    let trade_offs = only_if(!trade_offs.is_empty(), format!("Trade-off: {trade_offs}"));
    joined(&[words::benefit(record, fix), trade_offs], ". ")
}

pub(super) fn cost(record: &Review, fix: &Recommendation) -> String {
    match fix.cost.filter(|cost| *cost > 0.0) {
        _ if fix.against == Concern::Capacity && record.plan.is_some() => "see the plan".to_owned(),
        Some(cost) => costs::difference(record, cost),
        None => words::hardware(fix.instances, fix.nodes, fix.cores),
    }
}

/// The change for readers who do not know the model's keys.
pub(super) fn change(fix: &Recommendation) -> String {
    let each = fix.fix.advice.settings.iter().map(|(path, value)| {
        let (service, key) = path.strip_prefix("services.")?.split_once('.')?;
        let what = match (key, value.as_str()?) {
            ("abandoned", "cancel") => "cancel requests whose callers have given up".to_owned(),
            ("abandoned", "drop_queued") => {
                "drop queued requests whose callers have given up".to_owned()
            }
            ("shutdown.pre_stop", time) => format!("keep serving for {time} before shutting down"),
            _ => return None,
        };
        Some((what, service.to_owned()))
    });
    match each
        .collect::<Option<Vec<_>>>()
        .map(media::words::by_key)
        .as_deref()
    {
        Some([(what, services)]) => format!("let {} {what}", words::names(services)),
        _ => fix.fix.change.clone(),
    }
}
