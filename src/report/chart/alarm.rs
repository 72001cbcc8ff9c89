//! What a slide says beside its title when something is wrong, as its curves may look healthy all the same: a latency
//! is only that of the requests that succeed. Empty if nothing is.

use super::plot::FAILING;
use crate::style::Tone;
use crate::text::verdict::headline;
use crate::units::{joined, percent};
use study::capacity::Capacity;
use study::compare::Comparison;
use study::objectives::Verdict;
use study::record::RunRecord;
use study::sweep::SweepRecord;

/// `1 of 3 objectives missed · 56 % of the requests failed`.
pub(super) fn of_run(record: &RunRecord) -> String {
    let (words, tone) = headline(record);
    let is_fine = tone == Tone::Good || record.slo.is_empty();
    let shares = (record.workloads.iter())
        .filter_map(|(name, w)| Some((name, 1.0 - w.mean("availability")?)));
    let worst = shares.max_by(|a, b| a.1.total_cmp(&b.1));
    let failed = worst
        .filter(|(_, share)| *share > FAILING)
        .map(|(name, share)| {
            if record.workloads.len() > 1 {
                format!("{} of the requests of {name} failed", percent(share))
            } else {
                format!("{} of the requests failed", percent(share))
            }
        });
    let verdict = if is_fine { "" } else { &words };
    joined(&[verdict, &failed.unwrap_or_default()], " · ")
}

/// The settings that miss their objectives: one that is better than the first may still be not good enough.
pub(super) fn of_comparison(record: &Comparison) -> String {
    let settings = record.settings.iter();
    let missed = settings.filter(|one| {
        one.objectives
            .as_ref()
            .is_some_and(|of| of.verdict == Verdict::Missed)
    });
    match Vec::from_iter(missed.map(|one| &*one.name))[..] {
        [] => String::new(),
        [one] => format!("{one} misses an objective"),
        ref many => missing(many.len(), record.settings.len()),
    }
}

/// The systems that miss an objective even at today's load.
pub(super) fn of_capacity(record: &Capacity) -> String {
    let cases = record.cases.iter();
    let missed = cases.filter(|case| case.high.is_some_and(|high| high <= record.own_load));
    let names = Vec::from_iter(missed.map(super::capacity::name));
    match &names[..] {
        [] => String::new(),
        _ if record.cases.len() == 1 => "today's load misses an objective".to_owned(),
        names => format!("{}: today's load misses an objective", names.join(", ")),
    }
}

pub(super) fn of_sweep(record: &SweepRecord) -> String {
    let cells = record.results.len();
    match (0..cells)
        .filter(|cell| record.verdict(*cell) == Some(Verdict::Missed))
        .count()
    {
        0 => String::new(),
        missed => missing(missed, cells),
    }
}

fn missing(missed: usize, all: usize) -> String {
    let verb = if missed == 1 { "misses" } else { "miss" };
    format!("{missed} of {all} settings {verb} an objective")
}
