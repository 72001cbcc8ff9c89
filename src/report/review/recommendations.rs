//! The section of a review's report on the recommendations: what they need, achieve and cost.

use super::findings::list;
use super::fixes;
use super::plan::Plan;
use super::slides::{needs, spend};
use crate::review::words::{self, load, minutes};
use crate::sections::advice::{DIFF, PATCH};
use media::document::{Cell, Document, Table};
use media::html::{command, prose, source};

use maud::{Html, html};
use media::units::listed;
use media::words::capital;
use study::advice::Advice;
use study::review::{Concern, Recommendation, Review, Together};

pub(super) fn write(record: &Review, doc: &mut Document) {
    doc.section("recommendations", "Recommendations");
    let plan = Plan::of(record);
    for slide in [
        plan.as_ref().and_then(spend::chart),
        plan.as_ref().and_then(spend::table),
        needs::needs(record, usize::MAX),
    ]
    .into_iter()
    .flatten()
    {
        slide.write(doc);
    }
    doc.heading("The changes");
    if record.skipped_risks {
        doc.say("No fixes were sought, because of `--no-risks`.");
        if !record.advice.settings.is_empty() {
            doc.embed(advice(&record.advice));
        }
    } else if record.recommendations.is_empty() {
        doc.say(match plan {
            Some(plan) if !plan.steps().is_empty() => "No change is recommended beyond the plan.",
            _ => fixes::none(record),
        });
    } else {
        doc.say("Each change was tried alone, and confirmed in further runs. Its effect is that without the others.");
        doc.embed(html! { ol.changes { @for one in &record.recommendations { (recommendation(record, one)) } } });
    }
    if let Some(all) = &record.together {
        together(record, all, doc);
        doc.embed(advice(record.advice_of_all()));
    }
    Table::of(&record.not_recommended)
        .id("tried")
        .column("change", |it| &*it.change)
        .column("result", |it| words::rejection(record, it))
        .section("Also tried", doc);
}

fn recommendation(record: &Review, it: &Recommendation) -> Html {
    let not_if = it.not_if.iter().map(|sets| format!("`{sets}`"));
    let not_if = listed(not_if, usize::MAX, ", or ");

    let plan = record
        .plan
        .as_ref()
        .filter(|_| it.against == Concern::Capacity);
    let unabridged = plan.and_then(|plan| listed(&plan.horizon.changes, usize::MAX, "; "));
    html! { li {
        b { (prose(&capital(unabridged.as_ref().unwrap_or(&it.fix.change)))) }
        dl.why {
            dt { "effect" } dd { (prose(&fixes::effect(record, it))) @if let Some(interval) = words::interval(it) { " " small.soft { "(" (interval) ")" } } }
            dt { "cost" } dd { (fixes::cost(record, it)) @if it.is_optional { "; optional" } }
            @if let Some(values) = not_if { dt { "unless" } dd { (prose(&values)) ": with that instead of the assumed value, it helps less than half as much" } }
        }
        (advice(&it.fix.advice))
    } }
}

fn advice(advice: &Advice) -> Html {
    let export = advice.export.as_ref();
    let lines = export.into_iter().flat_map(crate::sections::advice::lines);
    let lines = Vec::from_iter(lines.map(|(name, _, text)| format!("{name}: {text}")));
    html! { (Document::write(|doc| list(&lines, doc)).markup()) details {
        summary { "To try it" }
        @if let Some(line) = &advice.command { (command(line)) }
        @if let Some(patch) = &advice.patch { (source::file(PATCH, patch)) }
        @else { p.about { "There is no patch: the change cannot be written into the file." } }
        @if let Some(it) = export.filter(|it| !it.diff.is_empty()) { (source::file(DIFF, &it.diff)) }
    } }
}

/// Today beside all changes.
fn together(record: &Review, all: &Together, doc: &mut Document) {
    let mut rows: Vec<(String, [Cell; 2])> = Vec::new();
    for today in record.peak().into_iter().flat_map(|row| &row.cells) {
        if let Some(after) = all.peak.cells.iter().find(|cell| cell.case == today.case) {
            let name = format!("SLOs at today's peak, {}", words::case(today.case));
            rows.push((name, [today, after].map(|cell| words::verdict(cell).into())));
        }
    }
    let mut add =
        |name: &str, both: [Option<String>; 2]| rows.push((name.into(), both.map(Cell::from)));
    if let Some(headroom) = &record.headroom {
        let both = [headroom.limit(), all.capacity];
        add(
            "capacity with everything up and fully scaled out, ±5 %",
            both.map(|it| it.map(load)),
        );
    }
    if let Some(risks) = &record.risks {
        let both = [Some(risks.bad_minutes_per_year), all.bad_minutes_per_year];
        let name = if words::is_estimate(record) {
            "estimated minutes of downtime a year"
        } else {
            "minutes of downtime a year"
        };
        add(name, both.map(|it| it.map(minutes)));
    }
    if let Some(surge) = record.overloads.last() {
        let both = [Some(surge), all.overload.as_ref()].map(|it| it.map(words::recovery));
        add(&format!("after a surge from {}", load(surge.load)), both);
    }

    Table::of(&rows)
        .id("together")
        .column("", |(name, _)| name.clone())
        .column("today", |(_, [today, _])| today.clone())
        .column("with all of them", |(_, [_, after])| after.clone())
        .section("The final plan and the recommended changes together", doc);
}
