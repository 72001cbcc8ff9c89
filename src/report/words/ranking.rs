//! Why a setting is first, and where a rival is better, in the same words for `compare`, `sweep`, `tune` and fixes.

use super::by_key;
use crate::units::amount::Amount;
use crate::units::{listed, only_if, significant};
use crate::words::metric::metric;
use itertools::{Itertools, chain};
use study::{Criterion, Lead, MetricKey, Placing, Rationale, TradeOff};

/// The most settings or conditions that a sentence names.
const MAX_NAMED: usize = 3;
/// The most trade-offs that get sentences; the JSON has more.
const MAX_TRADE_OFFS: usize = 2;
/// The most sentences on settings that do not recover, and the most names in one. A sweep may have thousands.
const MAX_COLLAPSES: usize = 6;

/// The names of the scenarios, or of the combinations of conditions. A single one needs no name.
#[derive(Default)]
pub(crate) struct Conditions {
    /// Such as "in" or "at".
    pub(crate) preposition: &'static str,
    pub(crate) names: Vec<String>,
    /// Whether sentences name all, however many there are.
    pub(crate) is_whole: bool,
}

impl Conditions {
    pub(crate) fn scenarios<'a>(names: impl Iterator<Item = &'a str>) -> Self {
        Self {
            preposition: "in",
            names: names.map(|name| format!("`{name}`")).collect(),
            is_whole: false,
        }
    }

    /// How many things a sentence names, of which a screen has room for so many.
    pub(crate) fn most(&self, on_screen: usize) -> usize {
        if self.is_whole { usize::MAX } else { on_screen }
    }

    fn listed(&self, positions: impl IntoIterator<Item = usize>) -> Option<String> {
        let names = positions.into_iter().filter_map(|at| self.names.get(at));
        let names = Vec::from_iter(names.filter(|_| self.names.len() > 1));
        series(&names, self.most(MAX_NAMED))
    }

    /// Such as " in `surge` and `crash`".
    fn phrase(&self, positions: impl IntoIterator<Item = usize>) -> String {
        let names = self.listed(positions);
        names.map_or_else(String::new, |names| {
            format!(" {} {names}", self.preposition)
        })
    }
}

/// What to do with the first setting. It is advised only if no rival is clearly better anywhere, and if it clearly beats the baseline.
pub(crate) fn choice(decision: &Rationale<String>, first: &str, baseline: &str) -> String {
    if !decision.trade_offs.is_empty() {
        format!("It is a trade-off, and `{first}` ranks first")
    } else if first == baseline {
        format!("Keep `{first}`")
    } else if chain(&decision.equal, &decision.undecided).any(|tied| tied == baseline) {
        format!("`{first}` ranks first, but is not clearly better than `{baseline}`")
    } else {
        format!("Take `{first}`")
    }
}

/// Sentences on what decided, on ties, on rivals that are better somewhere, and on which settings do not recover.
pub(crate) fn reasons(decision: &Rationale<String>, conditions: &Conditions) -> Vec<String> {
    let names = |settings: &[String]| listed(settings, conditions.most(MAX_NAMED), "; ");
    let equal = names(&decision.equal).map(|names| format!("It is as good as {names}."));
    let undecided = names(&decision.undecided).map(|names| {
        format!("These runs cannot tell whether it ranks above {names}; more replications might.")
    });
    let lead = decision.lead.as_ref().map(|it| lead("It", it, conditions));
    let trade_offs = decision
        .trade_offs
        .iter()
        .take(conditions.most(MAX_TRADE_OFFS));
    let trade_offs = trade_offs.map(|it| trade_off(it, conditions));
    chain!(
        lead,
        equal,
        undecided,
        trade_offs,
        collapses(&decision.standings, conditions)
    )
    .collect()
}

/// The criterion as what the better setting does, and as what the worse one does.
fn comparatives(criterion: &Criterion) -> [String; 2] {
    let words = match criterion {
        Criterion::Goal(goal) => {
            let [better, worse] = if goal.maximize {
                ["higher", "lower"]
            } else {
                ["lower", "higher"]
            };
            return [better, worse].map(|word| format!("has a {word} {}", goal.name));
        }
        Criterion::Slos => ["meets the SLOs with more certainty", "misses an SLO"],
        Criterion::Recovery => ["recovers more often", "recovers less often"],
        Criterion::Harm => ["does less lasting harm", "does more lasting harm"],
        Criterion::Shortfall => ["comes closer to the SLOs", "falls further short"],
        Criterion::Served => ["serves more requests in time and in full", "serves fewer"],
        Criterion::Cost => ["needs fewer resources", "needs more resources"],
        Criterion::LostWork => [
            "has less failed or late work",
            "has more failed or late work",
        ],
        Criterion::Degraded => ["degrades fewer responses", "degrades more responses"],
        Criterion::TimeToRecover => ["recovers sooner", "recovers later"],
        Criterion::TailLatency => ["has a lower p99", "has a higher p99"],
    };
    words.map(str::to_owned)
}

/// Why a `subject` is ahead. Of several metrics, it names the one that counts most, as a table may show others that are worse.
pub(crate) fn lead(subject: &str, lead: &Lead<String>, conditions: &Conditions) -> String {
    let (start, [reason, _]) = (
        format!("{subject} is ahead of {}", lead.over),
        comparatives(&lead.criterion),
    );
    if let Some([probable, _]) = lead.probable.as_ref().map(comparatives) {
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
        conditions.phrase([evidence.condition]),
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

fn trade_off(own: &TradeOff<String>, conditions: &Conditions) -> String {
    let [gains, losses] = [(&own.gains, 0), (&own.losses, 1)].map(|(cases, side)| {
        let grouped = by_key(cases.iter().map(|(at, criterion)| (criterion, *at)));
        let mut clauses = grouped.into_iter().map(|(criterion, positions)| {
            comparatives(criterion)[side].clone() + &conditions.phrase(positions)
        });
        clauses.join(", and ")
    });
    let losses = only_if(!losses.is_empty(), format!(", but {losses}"));
    let gained = conditions.listed(own.gains.iter().map(|(at, _)| *at));
    let verb = if own.gains.len() > 1 { "are" } else { "is" };
    let price = match own.break_even.zip(gained) {
        Some((factor, gained)) if factor > 1.0 => format!(
            " It pays only if {gained} {verb} over {} times as frequent as the rest.",
            significant(factor, 2)
        ),
        Some(_) => " By its mean shortfall alone, it would be ahead.".to_owned(),
        None => String::new(),
    };
    format!("{} {gains}{losses}.{price}", own.rival)
}

/// Names each setting that does not recover. Those that fail under the same conditions share a sentence.
fn collapses(settings: &[Placing<String>], conditions: &Conditions) -> Vec<String> {
    let failures = settings.iter().filter_map(|own| {
        let terms = own
            .inputs
            .iter()
            .filter(|it| it.criterion == Criterion::Recovery);
        let failed = terms.filter(|it| it.loss > Some(0.0));
        let never = Vec::from_iter(
            failed
                .clone()
                .filter(|it| it.loss == Some(1.0))
                .filter_map(|it| it.condition)
                .dedup(),
        );
        let sometimes = failed
            .filter_map(|it| it.condition)
            .filter(|at| !never.contains(at));
        let sometimes = Vec::from_iter(sometimes.dedup());
        let [always, at_times] = [&never, &sometimes].map(|cases| conditions.phrase(cases.clone()));
        let text = match (never.is_empty(), sometimes.is_empty()) {
            (true, true) => return None,
            (false, true) => format!("not recover{always}"),
            (true, false) => format!("not always recover{at_times}"),
            (false, false) => format!("not recover{always}, and not always{at_times}"),
        };
        Some((text, &own.setting))
    });
    let (all, most) = (by_key(failures), conditions.most(MAX_COLLAPSES));
    let rest: usize = all.iter().skip(most).map(|(_, names)| names.len()).sum();
    let sentences = all.iter().take(most).map(|(text, names)| {
        let verb = if names.len() > 1 { "do" } else { "does" };
        format!("{} {verb} {text}.", series(names, most).unwrap_or_default())
    });
    let more =
        (rest > 0).then(|| format!("criteria.csv names {rest} more that do not always recover."));
    sentences.chain(more).collect()
}

/// `a, b and c`, or the first `most` names and the number of the others.
fn series(names: &[&String], most: usize) -> Option<String> {
    match names {
        [first @ .., last] if (1..most).contains(&first.len()) => {
            Some(format!("{} and {last}", first.iter().format(", ")))
        }
        _ => listed(names, most, ", "),
    }
}
