//! What a slide says beside its title when something is wrong, as its curves may look healthy all the same: a latency
//! is only that of the requests that succeed. Empty if nothing is.

use super::plot::FAILING;
use crate::style::Tone;
use crate::text::verdict::{headline, missed, name};
use crate::units::{joined, listed, load, percent};
use crate::{capacity, stability};
use study::capacity::Capacity;
use study::compare::Comparison;
use study::objectives::Verdict;
use study::record::RunRecord;
use study::stability::Stability;
use study::sweep::SweepRecord;

/// `objective missed: p99 of admins · 56 % of the requests of shoppers failed`.
pub(super) fn of_run(record: &RunRecord) -> String {
    let is_several = record.workloads.len() > 1;
    let of = |workload: &str| {
        let is_only = !is_several && record.workloads.contains_key(workload);
        if is_only {
            String::new()
        } else {
            format!(" of {workload}")
        }
    };
    let missed = missed(record).map(|one| name(one) + &of(&one.workload));
    // Names of workloads may be long.
    let most = if is_several { 1 } else { 3 };
    let verdict = match (listed(missed, most, ", "), headline(record)) {
        (Some(missed), _) => format!("SLO missed: {missed}"),
        (None, (words, tone)) if tone != Tone::Good && !record.slo.is_empty() => words,
        _ => String::new(),
    };
    let shares = (record.workloads.iter())
        .filter_map(|(name, w)| Some((name, 1.0 - w.mean("availability")?)));
    let worst = shares.max_by(|a, b| a.1.total_cmp(&b.1));
    let failed = worst.filter(|(_, share)| *share > FAILING);
    let failed = failed
        .map(|(name, share)| format!("{} of the requests{} failed", percent(share), of(name)));
    joined(&[verdict, failed.unwrap_or_default()], " · ")
}

/// The settings that miss their objectives: one that is better than the first may still be not good enough.
pub(crate) fn of_comparison(record: &Comparison) -> String {
    let settings = record.settings.iter();
    let missed = settings.filter(|one| {
        one.objectives
            .as_ref()
            .is_some_and(|of| of.verdict == Verdict::Missed)
    });
    match Vec::from_iter(missed.map(|one| &*one.name))[..] {
        [] => String::new(),
        [one] => format!("{one} misses an SLO"),
        ref many => missing(many.len(), record.settings.len(), "settings"),
    }
}

/// The systems that miss an objective even at today's load.
pub(super) fn of_capacity(record: &Capacity) -> String {
    let cases = record.cases.iter();
    let missed = cases.filter(|case| capacity::is_overloaded(record, case));
    let names = Vec::from_iter(missed.map(capacity::name));
    match &names[..] {
        [] => String::new(),
        _ if record.cases.len() == 1 => "the baseline load misses an SLO".to_owned(),
        names => format!("{}: the baseline load misses an SLO", names.join(", ")),
    }
}

/// Whether the model's own load is vulnerable or overloaded; with several settings, for how many it is not stable.
pub(crate) fn of_stability(record: &Stability) -> String {
    let states = record
        .settings
        .iter()
        .map(|setting| stability::own_state(record, setting));
    let states = Vec::from_iter(states.filter(|(_, tone)| *tone != Tone::Good));
    let today = format!("the baseline load of {}", load(record.own_load));
    match (&states[..], record.settings.len()) {
        ([], _) => String::new(),
        ([(state, _)], 1) => format!("{today} is {state}"),
        (some, all) => format!(
            "{today} is not known to be stable with {} of {all} settings",
            some.len()
        ),
    }
}

pub(super) fn of_sweep(record: &SweepRecord) -> String {
    let cells = record.results.len();
    match (0..cells)
        .filter(|cell| record.verdict(*cell) == Some(Verdict::Missed))
        .count()
    {
        0 => String::new(),
        missed => missing(missed, cells, "cells"),
    }
}

fn missing(missed: usize, all: usize, what: &str) -> String {
    let verb = if missed == 1 { "misses" } else { "miss" };
    format!("{missed} of {all} {what} {verb} an SLO")
}
