//! The first part of the report: whether the objectives were met, and by how much.

use super::snapshot::Snapshot;
use crate::run::chart::workloads::worst_first;
use crate::run::text::highlights;
use crate::run::text::verdict::{harms, headline, mark, remarks, stated};
use crate::run::text::violation;
use media::chart::plot::value_format::ValueFormat;
use media::html::{lines, prose};
use media::units::{availability, count, milliseconds, request_rate};
use media::words::capital;
use media::words::slo::{label, measured, target};
use sorted::Order;

use maud::{Html, html};
use study::record::{Entry, ObjectiveRecord, RunRecord};

/// The number of objectives that are not folded; the weakest are first.
const SHOWN: usize = 6;

/// The verdict, the most important figures, also as they were `before`, and the warnings.
pub(crate) fn draw(record: &RunRecord, before: &Snapshot) -> Html {
    let (words, tone) = headline(record);
    let mut objectives: Vec<&ObjectiveRecord> = stated(record).collect();
    objectives.order_by_key(|o| o.verdict.strength());
    let harms = harms(record).into_iter().map(|((sign, tone), text)| html! { span.mark.(tone.class()) { (sign) } " " b { (prose(&text)) } });
    let objectives = objectives
        .into_iter()
        .map(|objective| line(record, objective));
    let objectives = Vec::from_iter(harms.chain(objectives));
    html! {
        div.verdict.(tone.class()) role="status" {
            strong { (prose(&words)) }
            (lines(&objectives, SHOWN))
        }
        (crate::sections::assumptions::draw(record.assumptions.as_ref()))
        (tiles(record, before))
        (notes(record))
    }
}

fn line(record: &RunRecord, objective: &ObjectiveRecord) -> Html {
    let (sign, tone) = mark(objective);
    html! {
        span.mark.(tone.class()) { (sign) } " " (label(objective)) " " b { (measured(objective)) }
        span.soft { " (SLO " (target(objective)) ")" @for remark in remarks(record, objective) { " · " (prose(&remark)) } }
    }
}

/// Figures of the worst workload.
fn tiles(record: &RunRecord, before: &Snapshot) -> Html {
    let Some(&name) = worst_first(record, record.workloads.keys()).first() else {
        return html! {};
    };
    html! {
        @if record.workloads.len() > 1 { p.about { "Metrics of " b { (name) } ", the worst workload." } }
        div.tiles { @for (at, [what, value, more]) in figures(&record.workloads[name], record.replications).iter().enumerate() {
            div.tile {
                span { (what) } b { (value) } small { (more) }
                @if let Some(old) = before.figure(name, at) { small.before { "before: " (old) } }
            }
        } }
    }
}

/// The name, the value and a remark of each tile of a workload.
pub(crate) fn figures(w: &Entry, replications: u32) -> [[String; 3]; 6] {
    let per_run = |all: u64| count(all.div_ceil(replications.max(1).into()));
    let figure = |what: &str, key: &str, format: ValueFormat, text: fn(f64) -> String| {
        let figure = w.estimate(key);
        let interval = format.interval(figure, None);
        let value = figure.mean.map_or("–".to_owned(), text);
        [what.to_owned(), value, interval.unwrap_or_default()]
    };
    let latency = |what, key| figure(what, key, ValueFormat::Milliseconds, milliseconds);
    [
        figure(
            "availability",
            "availability",
            ValueFormat::Share,
            availability,
        ),
        latency("p50", "latency_ms.p50"),
        latency("p99", "latency_ms.p99"),
        latency("p99.9", "latency_ms.p99_9"),
        figure("throughput", "throughput", ValueFormat::Rate, request_rate),
        [
            "requests per run".to_owned(),
            per_run(w.count("issued")),
            format!("{} failed", per_run(w.failed())),
        ],
    ]
}

fn notes(record: &RunRecord) -> Html {
    html! {
        @if let Some(reason) = &record.stopped {
            p.note { "Cut short: " (prose(reason)) "; the results below are partial." }
        }
        @for one in record.violations.iter().take(20) { p.note.bad { (violation(one)) } }
        @if record.violations.len() > 20 { p.note.bad { "… and " (record.violations.len() - 20) " more broken invariants." } }
        @for text in highlights::all(record) { p { (prose(&capital(&text))) "." } }
        @for warning in &record.warnings { p.note { (prose(&capital(warning))) } }
    }
}
