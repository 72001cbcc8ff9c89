//! Part 8 of a review: the changes with their gains and prices, what was not covered, and the commands.

use super::list;
use crate::export::DIFF;
use crate::html::table::HtmlTable;
use crate::html::{capital, command, prose, source, verdict_mark};
use crate::review::words::{self, load, minutes};
use crate::size::PATCH;
use crate::units::{NOTHING, listed};
use maud::{Markup, html};
use study::advice::Advice;
use study::review::{Recommendation, Review, Together};

pub(super) fn draw(record: &Review) -> Markup {
    let others = HtmlTable::of(&record.not_recommended)
        .words("change", |it| prose(&it.change))
        .words("result", |it| words::rejection(record, it));
    html! {
        @if record.recommendations.is_empty() { p { "No change was found whose gain is certain." } } @else {
            p { "Each change was tried alone, and its gain confirmed on seeds that the search had not seen." }
            ol.changes { @for one in &record.recommendations { (recommendation(record, one)) } }
        }
        @if let Some(all) = &record.together {
            h3 { "All of them together" }
            (together(record, all))
            (advice(&record.advice))
        }
        @if !record.not_recommended.is_empty() { h3 { "Also tried" } (others.draw("tried")) }
        @if !record.not_covered.is_empty() { h3 { "Not covered" } (list(&record.not_covered)) }
        h3 { "Commands" }
        @for one in &record.commands { p { (capital(&one.purpose)) ":" } (command(&one.line)) }
    }
}

fn recommendation(record: &Review, it: &Recommendation) -> Markup {
    let not_if = listed(
        it.not_if.iter().map(|sets| format!("`{sets}`")),
        usize::MAX,
        ", or ",
    );
    html! { li {
        b { (prose(&capital(&it.change))) }
        dl.why {
            dt { "gain" } dd { (words::gain(record, it)) @if let Some(interval) = words::interval(it) { " " small.soft { "(" (interval) ")" } } }
            dt { "price" } dd { (words::price((it.instances, it.nodes, it.cores), it.cost, it.drawback.as_deref())) }
            @if let Some(values) = not_if { dt { "unless" } dd { (prose(&values)) ": with that instead of the assumed value, it gains less than half as much" } }
        }
        (advice(&it.advice))
    } }
}

fn advice(advice: &Advice) -> Markup {
    let export = advice.export.as_ref();
    let lines = export.into_iter().flat_map(crate::export::lines);
    let lines = Vec::from_iter(lines.map(|(name, _, text)| format!("{name}: {text}")));
    html! { @if !lines.is_empty() { (list(&lines)) } details {
        summary { "To try it" }
        @if let Some(line) = &advice.command { (command(line)) }
        @if let Some(patch) = &advice.patch { (source::file(PATCH, patch)) }
        @else { p.about { "There is no patch: the change cannot be written into the file." } }
        @if let Some(it) = export.filter(|it| !it.diff.is_empty()) { (source::file(DIFF, &it.diff)) }
    } }
}

/// Today beside all changes.
fn together(record: &Review, all: &Together) -> Markup {
    let text = |text: Option<String>| html! { (text.as_deref().unwrap_or(NOTHING)) };
    let cells = record
        .peak()
        .into_iter()
        .flat_map(|row| &row.cells)
        .map(|today| {
            let after = all.peak.cells.iter().find(|it| it.case == today.case);
            let why = after
                .filter(|it| !it.trial.holds)
                .map(|it| crate::size::what(&it.trial));
            let after = html! {
                (verdict_mark(after.map(|it| it.trial.verdict)))
                @if let Some(why) = why { ": " (prose(&why)) }
            };
            (
                format!("the peak with {}", words::case(today.case)),
                verdict_mark(Some(today.trial.verdict)),
                after,
            )
        });
    let mut rows = Vec::from_iter(cells);
    rows.extend(record.headroom.as_ref().map(|it| {
        (
            "capacity".to_owned(),
            text(it.limit().map(load)),
            text(all.capacity.map(load)),
        )
    }));
    rows.extend(record.risks.as_ref().map(|it| {
        let [before, after] = [Some(it.bad_minutes_per_year), all.bad_minutes_per_year]
            .map(|it| text(it.map(minutes)));
        ("bad minutes a year".to_owned(), before, after)
    }));
    rows.extend(record.overloads.last().map(|it| {
        let [before, after] =
            [Some(it), all.overload.as_ref()].map(|it| text(it.map(words::comes_back)));
        (format!("a surge from {}", load(it.load)), before, after)
    }));
    rows.push((
        "price".to_owned(),
        text(None),
        text(Some(words::price(
            (all.instances, all.nodes, all.cores),
            all.cost,
            None,
        ))),
    ));
    HtmlTable::of(&rows)
        .words("", |(name, ..)| name.clone())
        .words("today", |(_, today, _)| today.clone())
        .words("with all changes", |(.., after)| after.clone())
        .draw("together")
}
