//! The details of an explanation: each burst of failures with its roots and the path to the user.
//! [`study::explain`] finds the explanation.

use itertools::Itertools;
use media::document::{Document, Role};
use media::style::Tone;
use media::units::{clock, count, percent, seconds};
use sorted::Order;
use std::cmp::Reverse;
use study::explain::{Burst, DegradedAnswers, Explanation, FindingKind};
use study::explain::{ChainCount, LeftOut, Peak, Root, RootKind};

/// If there are more chains than this, the others are only counted.
const MAX_CHAINS: usize = 6;
/// The share of a burst from which on a root is named beside the first one.
const MIN_SHARE: f64 = 0.05;
/// If there are more roots than this, the others are only in the JSON.
const MAX_ROOTS: usize = 4;

pub(super) fn details(it: &Explanation, doc: &mut Document) {
    let bursts = match it.bursts.len() {
        0 => "no burst of failed requests".to_owned(),
        1 => "one burst of failed requests".to_owned(),
        n => format!("{n} bursts of failed requests"),
    };
    doc.title(&format!("{}: {bursts}", it.model));
    for (at, one) in it.bursts.iter().enumerate() {
        burst(one, &origins(it, at), doc);
    }
    for one in it
        .findings
        .iter()
        .filter(|one| one.kind != FindingKind::Doubt)
    {
        doc.heading(&one.at);
        doc.entry("problem", Tone::Bad, &one.words);
    }
    doc.gap();
    for (tone, text) in remarks(it) {
        doc.paragraph(tone, 2, &text);
    }
    if let Some(search) = &it.search {
        super::cures::write(&it.cures, search, doc);
    }
}

/// What follows the bursts: other failures, degraded answers, and how counts were combined.
pub(crate) fn remarks(it: &Explanation) -> Vec<(Tone, String)> {
    let when = it.bursts.first().map_or("", |_| " at other times");
    let (failed, all) = (it.background.failed, it.background.requests);
    let mut remarks = Vec::new();
    if all > 0 && failed == 0 {
        let text = format!("None of {} requests failed{when}.", count(all));
        remarks.push((Tone::Faint, text));
    } else if all > 0 {
        remarks.push((Tone::Plain, background(it)));
    }
    if it.warmup_s > 0.0 && all > 0 {
        let text = "The counts of failures include the warm-up, which the run's tables leave out.";
        remarks.push((Tone::Faint, text.to_owned()));
    }
    remarks.extend(it.degraded.iter().map(|it| (Tone::Plain, degraded(it))));
    if let n @ 2.. = it.replications {
        let text = format!("Counts are sums over {n} runs; onsets are the earliest.");
        remarks.push((Tone::Faint, text));
    }
    remarks
}

/// `612 of 29,977 requests failed (2.04 %): 612 × s fails by itself`.
fn background(it: &Explanation) -> String {
    let when = it.bursts.first().map_or("", |_| " at other times");
    let (failed, all) = (it.background.failed, it.background.requests);
    let (share, causes) = (percent(ratio(failed, all)), causes(&it.background.roots));
    format!("{}{when} ({share}): {causes}", failures(failed, all))
}

fn failures(failed: u64, all: u64) -> String {
    format!("{} of {} requests failed", count(failed), count(all))
}

/// `2:00 – 2:30: 3,387 of 5,990 requests failed (56.5 %)`.
pub(crate) fn title(burst: &Burst) -> String {
    let (failed, all) = (burst.failed, burst.requests);
    let (time, share) = (span(burst.from_s, burst.to_s), percent(ratio(failed, all)));
    format!("{time}: {} ({share})", failures(failed, all))
}

/// The causes of a burst and what its requests ran into, as pairs of a label and a text. Only the first line
/// of each kind has a label.
pub(crate) fn origins(it: &Explanation, at: usize) -> Vec<(&'static str, String)> {
    let burst = &it.bursts[at];
    let fail = |failed| match failed {
        0 => "none fail".to_owned(),
        1 => "one fails".to_owned(),
        _ => format!("{} fail", count(failed)),
    };
    let line = |(it, failed): (&LeftOut, u64)| {
        format!(
            "{}: without it, {} during this burst",
            it.cause,
            fail(failed)
        )
    };
    let mut causes = Vec::from_iter(it.causes(at).into_iter().map(line));
    if causes.is_empty() {
        let others = it.unconfirmed(at).into_iter().take(MAX_ROOTS);
        let others = others
            .map(|(it, failed)| format!("{} without {}", fail(failed), it.cause))
            .join("; ");
        if !others.is_empty() {
            causes.push(format!(
                "no single trigger was confirmed; during this incident, {others}"
            ));
        }
    }
    // A few chains end anywhere by chance.
    let matters = |(at, root): &(usize, &Root)| {
        *at == 0 || root.from_s.is_some() || ratio(root.failed, burst.failed) >= MIN_SHARE
    };
    let roots = burst
        .roots
        .iter()
        .enumerate()
        .filter(matters)
        .take(MAX_ROOTS);
    let roots = Vec::from_iter(roots.map(|(_, root)| origin(root, burst.failed)));
    let named = |(name, texts): (_, Vec<String>)| {
        std::iter::once(name)
            .chain(std::iter::repeat(""))
            .zip(texts)
    };
    [("trigger", causes), ("by origin", roots)]
        .into_iter()
        .flat_map(named)
        .collect()
}

fn burst(burst: &Burst, origins: &[(&'static str, String)], doc: &mut Document) {
    doc.heading(&title(burst));
    for (at, (name, text)) in origins.iter().enumerate() {
        doc.entry(name, [Tone::Bad, Tone::Plain][at.min(1)], text);
    }
    if let Some(after) = burst.root_to_user_s {
        doc.entry("onset", Tone::Plain, &onset(after));
    }
    if let Some(root) = burst.roots.first() {
        doc.entry("path", Tone::Plain, &name(root));
        for step in &burst.path {
            let role = Role::Step(count(step.failed), step.note.clone().unwrap_or_default());
            doc.text(role, Tone::Plain, 2, &step.words);
        }
    }
    let affected = burst.impact.iter().map(|hit| {
        let (worst, since) = (percent(hit.worst), clock(hit.from_s));
        let calls = if hit.workload { "" } else { "calls to " };
        format!("{calls}{} from {since} (worst stretch {worst})", hit.name)
    });
    let affected = Vec::from_iter(affected).join(", ");
    doc.entry("affected", Tone::Plain, &affected);
    doc.entry("peak", Tone::Plain, &worst(&burst.peak));
    doc.entry("end", Tone::Plain, &ended(burst));
    let several = burst.workloads.len() > 1;
    // The same chain can have different roots.
    let mut chains = Vec::<ChainCount>::new();
    for chain in &burst.chains {
        match chains
            .iter_mut()
            .find(|it| (&it.workload, &it.words) == (&chain.workload, &chain.words))
        {
            Some(same) => same.failed += chain.failed,
            None => chains.push(chain.clone()),
        }
    }
    chains.order_by_key(|it| Reverse(it.failed));
    let (chains, rest) = chains.split_at(MAX_CHAINS.min(chains.len()));
    for (at, chain) in chains.iter().enumerate() {
        let workload = if several {
            &format!(" {}:", chain.workload)
        } else {
            ""
        };
        let text = format!("{} ×{workload} {}", count(chain.failed), chain.words);
        doc.entry(if at == 0 { "chains" } else { "" }, Tone::Plain, &text);
    }
    if let rest @ 1.. = rest.iter().map(|chain| chain.failed).sum::<u64>() {
        let text = format!("{} for other reasons: --format json lists all", count(rest));
        doc.entry("", Tone::Faint, &text);
    }
}

pub(crate) fn onset(after_s: f64) -> String {
    format!(
        "its first failure in this incident came {} after it began",
        seconds(after_s)
    )
}

/// The label of a root. Requests do not run into a surge itself, but into an overload or a limit while it lasts.
pub(crate) fn name(root: &Root) -> String {
    if root.kind == RootKind::Surge && root.from_s.is_some() {
        format!("an overload or a limit during {}", root.label)
    } else {
        root.label.clone()
    }
}

/// `1,109 of 6,133 responses were degraded (18.1 %): 1,029 × bank crash, 80 × bank responds too slowly`.
fn degraded(it: &DegradedAnswers) -> String {
    format!(
        "{} of {} requests got a degraded response ({}): {}",
        count(it.degraded),
        count(it.requests),
        percent(ratio(it.degraded, it.requests)),
        causes(&it.roots)
    )
}

/// The most frequent roots with their counts.
fn causes(roots: &[Root]) -> String {
    let roots = roots.iter().take(MAX_ROOTS);
    let roots = roots.map(|root| format!("{} × {}", count(root.failed), name(root)));
    roots.collect::<Vec<_>>().join(", ")
}

fn origin(root: &Root, all: u64) -> String {
    let mut text = name(root);
    if let (Some(from), Some(to)) = (root.from_s, root.to_s) {
        text.push_str(&format!(", {}", span(from, to)));
    }
    format!(
        "{text}: {} of the failures",
        percent(ratio(root.failed, all))
    )
}

pub(crate) fn worst(peak: &Peak) -> String {
    let mut text = format!(
        "most failures at {} ({})",
        clock(peak.at_s),
        percent(peak.failed)
    );
    if let Some(retries) = peak.retries.filter(|it| *it > 0.0) {
        let when = peak.until_s.map_or("", |_| " from then on");
        text += &format!(
            ";{when} {} of all attempts were retries or hedges",
            percent(retries)
        );
    }
    text
}

pub(crate) fn ended(burst: &Burst) -> String {
    let end = &burst.end;
    if end.idle {
        return "not known: the workloads that failed made no further request".to_owned();
    }
    if let Some(remains) = &end.remains {
        return format!("the incident ends, but {remains}");
    }
    let events = burst.roots.iter().filter(|it| it.from_s.is_some()).count();
    let cause = if events > 1 {
        "the last trigger"
    } else {
        "the trigger"
    };
    match (end.recovered, end.after_root_s) {
        (true, Some(after)) if after > 0.0 => {
            format!("failures stopped {} after {cause} ended", seconds(after))
        }
        (true, Some(after)) if after < 0.0 => format!("failures stopped before {cause} ended"),
        (true, Some(_)) => format!("failures stopped when {cause} ended"),
        (true, None) => "failures stopped".to_owned(),
        (false, Some(after)) if after > 0.0 => format!(
            "still failing at the end of the run, {} after {cause} ended",
            seconds(after)
        ),
        (false, _) => "still failing at the end of the run".to_owned(),
    }
}

fn ratio(part: u64, of: u64) -> f64 {
    part as f64 / of.max(1) as f64
}

fn span(from: f64, to: f64) -> String {
    format!("{} – {}", clock(from), clock(to))
}
