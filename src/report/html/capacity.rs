//! The report of a capacity: the load that the system can carry, as it is and after each loss, and latency
//! against load.

use super::About;
use super::picture;
use super::plot::Plots;
use super::sheet::{Cell, Sheet};
use super::shell::{Section, page};
use super::show::ValueFormat;
use crate::capacity::{capacity_answer, goal_words, load};
use crate::chart;
use crate::style::Ink;
use crate::units::{count, seconds};
use maud::{Markup, html};
use study::capacity::{Capacity, Case, Outcome, Verdict};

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
        (notes(record))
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
    let runs = record.cases.iter().flat_map(|case| &case.loads);
    let runs: u64 = runs.map(|one| u64::from(one.replications)).sum();
    html! { div.facts {
        span { "model " b { (record.model) } }
        span { b { (count(runs)) } " replications of " b { (seconds(record.simulated_s)) } }
        span { "seed " b { (record.seed) } }
        span { "own load " b { (load(record.own_load)) } }
        span { "objectives " b { (record.objectives.iter().map(|goal| goal_words(record, goal)).collect::<Vec<_>>().join(", ")) } }
    } }
}

fn verdict(record: &Capacity, case: &Case) -> Markup {
    let said = capacity_answer(record, case);
    let class = match said.first() {
        Some((Ink::Good, _)) => "good",
        Some((Ink::Bad, _)) => "bad",
        _ => "",
    };
    html! {
        div.verdict.(class) {
            strong { (name(case)) ": " @if let Some((_, first)) = said.first() { (first) } }
            ul { @for (ink, text) in said.iter().skip(1) {
                li.soft[*ink == Ink::Faint] { (text) }
            } }
        }
    }
}

fn notes(record: &Capacity) -> Markup {
    let found = record
        .cases
        .iter()
        .any(|case| case.outcome == Outcome::Found);
    html! {
        @if record.violations > 0 { p.note.bad { (count(record.violations)) " broken invariants: this is a bug in \
            stormglass." } }
        @if let Some(stopped) = &record.stopped { p.note { (stopped) "." } }
        @for warning in &record.warnings { p.note { (warning) } }
        @if !record.precise && found {
            p.note { "An interval is wider than " (ValueFormat::Share.text(record.within)) " of its load: more replications or longer runs narrow it." }
        }
    }
}

fn table(record: &Capacity, case: &Case, at: usize) -> Markup {
    let mut sheet = Sheet::new(&format!("loads-{at}"))
        .figures("load", "requests per second")
        .figures("throughput", "succeeded per second")
        .figures("availability", "succeeded ÷ ended")
        .figures("degraded", "share of the requests with a degraded answer")
        .figures("mean", "of the latency")
        .figures("p50", "")
        .figures("p99", "");
    for goal in &record.objectives {
        sheet = sheet.words(goal_words(record, goal));
    }
    sheet = sheet
        .words("objectives")
        .figures("runs", "replications")
        .words("note");
    let target = |what: &str| {
        let mut goals = record.objectives.iter();
        let own = goals.find(|goal| goal.workload == record.workload && goal.objective == what);
        own.map(|goal| goal.target)
    };
    for one in &case.loads {
        let mut row = vec![
            Cell::labelled(&load(one.load), Some(one.load)),
            Cell::estimate(ValueFormat::Rate, &one.throughput),
            Cell::beside(
                ValueFormat::Share,
                &one.availability,
                target("availability"),
            ),
            Cell::beside(ValueFormat::Share, &one.degraded, target("degraded")),
            Cell::estimate(ValueFormat::Milliseconds, &one.latency_ms.mean),
            Cell::beside(
                ValueFormat::Milliseconds,
                &one.latency_ms.p50,
                target("latency.p50"),
            ),
            Cell::beside(
                ValueFormat::Milliseconds,
                &one.latency_ms.p99,
                target("latency.p99"),
            ),
        ];
        row.extend(
            one.objectives
                .iter()
                .map(|goal| Cell::markup(verdict_mark(goal.verdict))),
        );
        row.push(Cell::markup(verdict_mark(one.verdict)));
        row.push(Cell::count(one.replications.into()));
        row.push(Cell::text(one.cut.as_deref().unwrap_or("")));
        sheet.row(row);
    }
    sheet.draw()
}

/// Whether objectives are met.
pub(super) fn verdict_mark(verdict: Verdict) -> Markup {
    let (word, class) = match verdict {
        Verdict::Met => ("✓ met", "good"),
        Verdict::Missed => ("✗ missed", "bad"),
        Verdict::Unclear => ("· unclear", ""),
    };
    html! { span.(class) { (word) } }
}
