//! The report of a review: one screen for those who decide, and seven parts for the meeting.

mod findings;
mod recommendations;

use super::plot::Plots;
use super::shell::{Section, page};
use super::{About, capital, notes, prose};
use crate::review::summary::{self, Item};
use crate::review::words::{facts, nodes};
use maud::{Markup, html};
use study::review::Review;

/// The report about a review.
pub fn review_html(record: &Review, about: &About) -> String {
    let mut plots = Plots::default();
    let parts = [
        ("assumed", "2 Assumptions", findings::assumed(record)),
        (
            "objectives",
            "3 Loads and losses",
            findings::objectives(record, &mut plots),
        ),
        (
            "headroom",
            "4 Headroom",
            findings::headroom(record, &mut plots),
        ),
        (
            "dependencies",
            "5 Dependencies",
            findings::dependencies(record, &mut plots),
        ),
        ("risks", "6 Risks", findings::risks(record, &mut plots)),
        (
            "overload",
            "7 Overload",
            findings::overload(record, &mut plots),
        ),
        (
            "recommendations",
            "8 Recommendations",
            recommendations::draw(record),
        ),
    ];
    let sections = parts.map(|(id, title, body)| Section::new(id, title, body));
    page(
        &about.title(&summary::title(record)),
        &first_screen(record),
        &sections,
        &plots,
    )
}

fn first_screen(record: &Review) -> Markup {
    let (tone, headline) = summary::headline(record);
    let lacks = summary::lacks(record).map(|line| format!("{}: see part 2.", capital(&line)));
    html! { div.review {
        div.verdict.(tone.class()) {
            strong { (capital(&headline)) }
            ul { @for line in summary::concerns(record) { li { (prose(&line)) } } }
        }
        (notes(record.violations, &record.warnings))
        div.tiles { @for tile in summary::tiles(record) {
            div.tile {
                span { (tile.name) }
                b.(tile.tone.class()) { (capital(&tile.value)) }
                @for note in &tile.notes { small { (prose(note)) } }
            }
        } }
        @if let Some(nodes) = nodes(record) { p { "It runs on " (nodes) "." } }
        div.pair {
            (ranked("The largest risks", &summary::risks(record), "None was found."))
            (ranked("The first changes to make", &summary::changes(record), "None of those that were tried helps."))
        }
        @if let Some(line) = summary::together(record) { p { (line) } }
        p.about {
            "A bad minute is a minute in which all requests fail or are too slow. All figures are " (facts(record).replace(" · ", ", with ")) ". "
            (lacks.unwrap_or_default())
        }
    } }
}

fn ranked(heading: &str, items: &[Item], empty: &str) -> Markup {
    html! { div {
        h3 { (heading) }
        @if items.is_empty() { p.soft { (empty) } }
        ol { @for (what, notes) in items {
            li { b { (prose(&capital(what))) } @for note in notes { div.soft { (prose(&capital(note))) } } }
        } }
    } }
}

/// Sentences as a list.
fn list<T: AsRef<str>>(lines: impl IntoIterator<Item = T>) -> Markup {
    html! { ul { @for line in lines { li { (prose(&capital(line.as_ref()))) } } } }
}
