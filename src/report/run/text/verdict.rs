//! The first lines of the page: whether the objectives were met. The verdicts themselves come from the record.

use super::orders;
use crate::media::document::{Document, Role};
use crate::sections::assumptions::DEPENDS;
use crate::style::{Style, Tone, verdict_mark};
use crate::units::{count, percent, seconds, three_digits};
use crate::words::shorten::distinct;
use crate::words::slo::{measured, name, target};
use std::collections::BTreeMap;
use study::Unit;
use study::internal::{Figure, Kind, MetricKey};
use study::objectives::Verdict;
use study::record::{Budget, Entry, Harm, ObjectiveRecord, RunRecord};

/// If more objectives than this are met, or unclear, the others are only counted.
const MAX_LINES: usize = 8;

pub(super) fn write(record: &RunRecord, style: &Style, doc: &mut Document) {
    let (idle, judged): (Vec<&ObjectiveRecord>, Vec<&ObjectiveRecord>) =
        stated(record).partition(|o| is_without_data(record, o));
    let with = |verdict| Vec::from_iter(judged.iter().copied().filter(|o| o.verdict() == verdict));
    let [missed, unclear, met] = [Verdict::Missed, Verdict::Unclear, Verdict::Met].map(with);
    let (words, tone) = headline(record);
    let sign = tone.sign();
    let headline = format!("{sign} {}: {words}{}", record.model, caveat(record));
    doc.text(Role::Title, tone, 0, &headline);
    for (objective, text) in harms(record) {
        let tone = mark(objective).1;
        doc.item(tone, 2, &format!("{} {text}", tone.sign()));
        doc.paragraph(
            Tone::Faint,
            4,
            objective.doubt.as_deref().unwrap_or_default(),
        );
    }

    let shown = [
        &missed,
        &unclear[..unclear.len().min(MAX_LINES)],
        &met[..met.len().min(MAX_LINES)],
    ]
    .concat();
    let names: Vec<String> = shown.iter().map(|o| o.workload.clone()).collect();
    let names = distinct(&names, style.columns() / 2, style);
    let width = if unclear.is_empty() { 9 } else { 10 };
    for (at, (objective, name)) in shown.iter().zip(names).enumerate() {
        line(objective, &name, width, doc);
        let key = MetricKey::from(*objective);
        let queue = record.queues.get(key.component);
        if matches!(key.figure, Figure::Delay(_))
            && queue.is_some_and(|it| super::is_delay_of_lost(it, objective.value))
        {
            doc.paragraph(Tone::Faint, 4, crate::words::slo::LOST_MESSAGES);
        }
        // Lines with the same reason share it, below the last of them.
        let is_last = shown
            .get(at + 1)
            .is_none_or(|next| next.doubt != objective.doubt);
        if let Some(doubt) = objective
            .doubt
            .as_ref()
            .filter(|_| is_last && record.stopped.is_none())
        {
            doc.paragraph(Tone::Faint, 4, doubt);
        }
    }
    if !idle.is_empty() {
        let mut names: Vec<&str> = idle.iter().map(|o| &*o.workload).collect();
        names.dedup();
        let text = format!("· no requests to judge: {}", names.join(", "));
        doc.item(Tone::Plain, 2, &text);
    }
    degraded(record, doc);
    if let Some(text) = allowed_wrong_orders(record) {
        doc.item(Tone::Warning, 2, &format!("! {text}"));
    }
    doc.more(unclear.len(), MAX_LINES, "unclear");
    doc.more(met.len(), MAX_LINES, "met");
}

/// The objectives that the model states.
pub(crate) fn stated(record: &RunRecord) -> impl Iterator<Item = &ObjectiveRecord> + Clone {
    record.slo.iter().filter(|it| it.implied().is_none())
}

/// The harms that no objective allows, each in a sentence.
pub(crate) fn harms(record: &RunRecord) -> impl Iterator<Item = (&ObjectiveRecord, String)> {
    record.slo.iter().filter_map(|one| {
        let (kind, name) = Kind::of_subject(&one.workload);
        let (share, of) = (percent(one.value?), |all: &BTreeMap<String, Entry>, key| Some(count(all.get(name)?.count(key))));
        let undos = if kind == Kind::Transaction { "undos of " } else { "" };
        let text = match one.implied()? {
            Harm::Wrong => orders::wrong(record.orders.as_ref()?)?,
            Harm::Lost => format!("{} messages of {name} are lost ({share})", of(&record.queues, "lost")?),
            Harm::Stuck => format!(
                "{} transactions of {name} are stuck ({share}): their undo or confirmation keeps failing",
                of(&record.transactions, "stuck")?
            ),
            Harm::Hanging => format!("{share} of the users of {name} hang"),
            _ if one.verdict() == Verdict::Unclear => format!("the backlog of {undos}{name} grows in the last third of some replications"),
            _ if record.replications > 1 => format!("the backlog of {undos}{name} grows in the last third of some or all replications, on average by {share} or more of what arrives"),
            _ => format!("the backlog of {undos}{name} grows in the last third of the run, by at least {share} of what arrives"),
        };
        Some((one, text))
    })
}

/// The line about wrong orders, unless it is among the harms.
pub(crate) fn allowed_wrong_orders(record: &RunRecord) -> Option<String> {
    let is_said = record
        .slo
        .iter()
        .any(|it| it.implied() == Some(Harm::Wrong));
    orders::wrong(record.orders.as_ref().filter(|_| !is_said)?)
}

/// The harms, then the objectives. Nothing is called met beside a harm.
pub(crate) fn headline(record: &RunRecord) -> (String, Tone) {
    let (words, tone) = of_objectives(record);
    let harms = record.slo.iter().filter(|_| record.stopped.is_none());
    let harms = harms.filter_map(|it| Some((it.verdict(), it.implied()?)));
    let Some((verdict, harm)) =
        harms.min_by_key(|(verdict, harm)| (verdict.strength(), *harm as u8))
    else {
        return (words, tone);
    };
    let harm = match harm {
        Harm::Wrong => "orders go wrong",
        Harm::Lost => "messages are lost",
        Harm::Stuck => "transactions are stuck",
        Harm::Hanging => "users hang",
        _ if verdict == Verdict::Unclear => "a backlog may grow",
        _ => "a backlog grows",
    };
    match tone {
        Tone::Bad => (format!("{words}; {harm}"), tone),
        _ if verdict == Verdict::Missed => (harm.to_owned(), Tone::Bad),
        _ => (harm.to_owned(), Tone::Warning),
    }
}

/// `2 of 3 objectives missed`: the weakest verdict, and how many have it.
fn of_objectives(record: &RunRecord) -> (String, Tone) {
    let all = stated(record).count();
    let judged = stated(record).filter(|o| !is_without_data(record, o));
    let count = |verdict| judged.clone().filter(|o| o.verdict() == verdict).count();
    let [met, missed, unclear] = [Verdict::Met, Verdict::Missed, Verdict::Unclear].map(count);
    let idle = all - met - missed - unclear;
    let some = |n: usize, word: &str| match n {
        _ if all == 1 => format!("the SLO is {word}"),
        2 if all == 2 => format!("both SLOs are {word}"),
        _ if n == all => format!("all {all} SLOs are {word}"),
        _ => format!("{n} of {all} SLOs {word}"),
    };
    let (mut words, tone) = match (missed, unclear, idle) {
        _ if all == 0 => return ("no SLO was set".to_owned(), Tone::Heading),
        _ if record.stopped.is_some() => {
            return (
                "no verdict, as the run did not finish".to_owned(),
                Tone::Warning,
            );
        }
        _ if idle == all => return ("no SLO could be judged".to_owned(), Tone::Heading),
        (0, 0, 0) => (some(met, "met"), Tone::Good),
        (0, 0, _) => (some(met, "are met"), Tone::Heading),
        (0, ..) if judged.clone().filter(|o| o.depends()).count() == unclear => {
            (some(unclear, "decided by assumptions"), Tone::Warning)
        }
        (0, ..) => (some(unclear, "unclear"), Tone::Warning),
        (_, 0, _) => (some(missed, "missed"), Tone::Bad),
        _ => (
            format!("{}, {unclear} unclear", some(missed, "missed")),
            Tone::Bad,
        ),
    };
    if idle > 0 {
        words += &format!(", {idle} without data");
    }
    (words, tone)
}

/// The objectives that are missed.
pub(crate) fn missed(record: &RunRecord) -> impl Iterator<Item = &ObjectiveRecord> {
    stated(record).filter(|o| o.verdict() == Verdict::Missed && !is_without_data(record, o))
}

/// Whether an objective is about a workload without requests.
pub(crate) fn is_without_data(record: &RunRecord, objective: &ObjectiveRecord) -> bool {
    let workload = record.workloads.get(&objective.workload);
    objective.verdict() != Verdict::Missed
        && objective.value.is_none()
        && workload.is_some_and(|workload| workload.count("issued") == 0)
}

fn line(objective: &ObjectiveRecord, workload: &str, width: usize, doc: &mut Document) {
    let (mark, tone) = mark(objective);
    let [name, measured, target] = [name, measured, target].map(|words| words(objective));
    let text = format!("{workload} {name} {measured} (target {target})");
    doc.text(Role::Marked(format!("{mark:width$}")), tone, 2, &text);
    if let Some(budget) = &objective.budget {
        doc.paragraph(Tone::Faint, 4, &spent(budget));
    }
}

pub(crate) fn mark(objective: &ObjectiveRecord) -> (&'static str, Tone) {
    if objective.depends() {
        return DEPENDS;
    }
    verdict_mark(Some(objective.verdict()))
}

/// What follows the headline if the verdict rests on a single replication.
pub(crate) fn caveat(record: &RunRecord) -> &'static str {
    match record.within_run {
        _ if record.slo.is_empty() || record.replications != 1 || record.stopped.is_some() => "",
        Some(_) => " (one replication)",
        None => " (one replication: no interval)",
    }
}

/// `error budget 43.2 min, or 518,000 requests; used 4.1 s, or 820: 0.16 %`.
pub(crate) fn spent(budget: &Budget) -> String {
    let used = match budget.used {
        Some(share) => percent(share),
        None => "there is none".to_owned(),
    };
    format!(
        "error budget {}, or {} requests; this run used {}, or {}: {used}",
        seconds(budget.allowed_s),
        three_digits(budget.allowed_requests),
        seconds(budget.used_s),
        three_digits(budget.used_requests),
    )
}

/// Workloads with degraded answers, unless an objective above mentions them.
fn degraded(record: &RunRecord, doc: &mut Document) {
    for (name, workload) in &record.workloads {
        let is_shown = |o: &ObjectiveRecord| o.workload == *name && o.unit() == Unit::Ratio;
        let degraded = workload.count("degraded");
        if degraded == 0 || stated(record).any(is_shown) {
            continue;
        }
        let ended = workload.count("succeeded") + workload.failed();
        let share = degraded as f64 / ended as f64;
        let text = format!(
            "! {name}: {} of the requests get a degraded response",
            percent(share)
        );
        doc.item(Tone::Warning, 2, &text);
    }
}
