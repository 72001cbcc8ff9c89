//! The report of a capacity: the load that the system can carry, as it is and after each loss, and latency
//! against load.

use super::plot::Plots;
use super::shell::{Section, page};
use super::table::{Cell, HtmlTable};
use super::value_format::ValueFormat::{Milliseconds, Rate, Share};
use super::{About, capital, notes, picture, prose, verdict_mark};
use crate::capacity::{answer, imprecision, name, objective_text, runs};
use crate::chart;
use crate::units::{count, load, seconds};
use maud::{Markup, html};
use study::capacity::{Capacity, Case};

/// The whole report of a capacity.
pub fn capacity_html(record: &Capacity, about: &About) -> String {
    let mut plots = Plots::default();
    let title = about.title(&format!(
        "Capacity of {} for {}",
        record.model,
        record.grown()
    ));
    let head = html! {
        (facts(record))
        @for case in &record.cases { (verdict(record, case)) }
        (crate::assumptions::draw(record.assumptions.as_ref()))
        (notes(record.violations, record.stopped.iter().chain(&record.warnings).chain(&imprecision(record))))
    };
    let body = picture::draw(&chart::of_capacity(record), &mut plots);
    let mut sections = vec![Section::new("curve", "Latency against load", body)];
    let tables = html! { @for (at, case) in record.cases.iter().enumerate() {
        h3 { (capital(&name(case))) }
        (table(record, case, at))
    } };
    sections.push(Section::new("loads", "All loads", tables));
    sections.extend(about.sources(None));
    page(&title, &head, &sections, &plots)
}

fn facts(record: &Capacity) -> Markup {
    html! { div.facts {
        span { "model " b { (record.model) } }
        span { b { (count(runs(record))) } " replications of " b { (seconds(record.simulated_s)) } }
        span { "seed " b { (record.seed) } }
        span { "own load " b { (load(record.own_load)) } }
        span { "objectives " b { (record.objectives.iter().map(|objective| objective_text(record, objective)).collect::<Vec<_>>().join(", ")) } }
    } }
}

fn verdict(record: &Capacity, case: &Case) -> Markup {
    let ((tone, headline), details) = answer(record, case);
    html! { div.verdict.(tone.class()) {
        strong { (capital(&name(case))) ": " (prose(&headline)) }
        ul { @for text in details { li { (prose(&text)) } } }
    } }
}

fn table(record: &Capacity, case: &Case, at: usize) -> Markup {
    let figure = |format, value, what: &str| {
        let mut objectives = record.objectives.iter();
        let own = objectives
            .find(|objective| objective.workload == record.workload && objective.objective == what);
        Cell::estimate(format, &value, own.map(|objective| objective.target))
    };
    let latency = |value, what| figure(Milliseconds, value, &format!("latency.{what}"));
    let mut table = HtmlTable::of(&case.loads)
        .figures("load", "", |point| Cell::written(load, point.load))
        .figures("throughput", "succeeded per second", |point| {
            figure(Rate, point.throughput, "throughput")
        })
        .figures("availability", "succeeded ÷ ended", |point| {
            figure(Share, point.availability, "availability")
        })
        .figures("degraded", "share of degraded answers", |point| {
            figure(Share, point.degraded, "degraded")
        })
        .figures("mean", "latency", |of| latency(of.latency_ms.mean, "mean"))
        .figures("p50", "", |point| latency(point.latency_ms.p50, "p50"))
        .figures("p99", "", |point| latency(point.latency_ms.p99, "p99"));
    for (at, objective) in record.objectives.iter().enumerate() {
        table = table.words(&objective_text(record, objective), |point| {
            verdict_mark(point.objectives.get(at).map(|found| found.verdict))
        });
    }
    table
        .words("objectives", |point| verdict_mark(Some(point.verdict)))
        .figures("runs", "", |point| Cell::count(point.replications.into()))
        .words("note", |point| point.cut.as_deref().unwrap_or_default())
        .draw(&format!("loads-{at}"))
}
