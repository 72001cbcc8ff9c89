//! The report of a capacity: the load that the system can carry, as it is and after each loss, and latency
//! against load.

use super::plot::Plots;
use super::sheet::{Cell, Sheet};
use super::shell::{Section, page};
use super::show::ValueFormat::{Milliseconds, Rate, Share};
use super::{About, notes, picture, verdict_mark};
use crate::capacity::{answer, goal_words, imprecision, runs};
use crate::chart;
use crate::units::{count, load, seconds};
use maud::{Markup, html};
use study::capacity::{Capacity, Case};

/// The whole report of a capacity.
pub(super) fn report(record: &Capacity, about: &About) -> String {
    let mut plots = Plots::default();
    let title = about.title(&format!(
        "Capacity of {} for {}",
        record.model, record.workload
    ));
    let head = html! {
        (facts(record))
        @for case in &record.cases { (verdict(record, case)) }
        (notes(record.violations, record.stopped.iter().chain(&record.warnings).chain(&imprecision(record))))
    };
    let body = picture::draw(&chart::of_capacity(record), &mut plots);
    let mut sections = vec![Section::new("curve", "Latency against load", body)];
    let tables = html! { @for (at, case) in record.cases.iter().enumerate() {
        h3 { (name(case)) }
        (table(record, case, at))
    } };
    sections.push(Section::new("loads", "All loads", tables));
    sections.extend(about.sources(None));
    page(&title, &head, &sections, &plots)
}

fn name(case: &Case) -> String {
    match case.without.as_str() {
        "" => "Full system".to_owned(),
        lost => format!("Without {lost}"),
    }
}

fn facts(record: &Capacity) -> Markup {
    html! { div.facts {
        span { "model " b { (record.model) } }
        span { b { (count(runs(record))) } " replications of " b { (seconds(record.simulated_s)) } }
        span { "seed " b { (record.seed) } }
        span { "own load " b { (load(record.own_load)) } }
        span { "objectives " b { (record.objectives.iter().map(|goal| goal_words(record, goal)).collect::<Vec<_>>().join(", ")) } }
    } }
}

fn verdict(record: &Capacity, case: &Case) -> Markup {
    let ((ink, headline), details) = answer(record, case);
    html! { div.verdict.(ink.class()) {
        strong { (name(case)) ": " (headline) }
        ul { @for text in details { li { (text) } } }
    } }
}

fn table(record: &Capacity, case: &Case, at: usize) -> Markup {
    let figure = |show, value, what: &str| {
        let mut goals = record.objectives.iter();
        let own = goals.find(|goal| goal.workload == record.workload && goal.objective == what);
        Cell::estimate(show, &value, own.map(|goal| goal.target))
    };
    let latency = |value, what| figure(Milliseconds, value, &format!("latency.{what}"));
    let mut sheet = Sheet::of(&case.loads)
        .figures("load", "", |one| Cell::written(load, one.load))
        .figures("throughput", "succeeded per second", |one| {
            figure(Rate, one.throughput, "throughput")
        })
        .figures("availability", "succeeded ÷ ended", |one| {
            figure(Share, one.availability, "availability")
        })
        .figures("degraded", "share of degraded answers", |one| {
            figure(Share, one.degraded, "degraded")
        })
        .figures("mean", "latency", |of| latency(of.latency_ms.mean, "mean"))
        .figures("p50", "", |one| latency(one.latency_ms.p50, "p50"))
        .figures("p99", "", |one| latency(one.latency_ms.p99, "p99"));
    for (at, goal) in record.objectives.iter().enumerate() {
        sheet = sheet.words(&goal_words(record, goal), |one| {
            verdict_mark(one.objectives.get(at).map(|found| found.verdict))
        });
    }
    sheet
        .words("objectives", |one| verdict_mark(Some(one.verdict)))
        .figures("runs", "", |one| Cell::count(one.replications.into()))
        .words("note", |one| one.cut.as_deref().unwrap_or_default())
        .draw(&format!("loads-{at}"))
}
