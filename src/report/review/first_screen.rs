//! The first screen of a review's report, for those who decide.

use super::summary::{self, Item};
use super::words::{facts, nodes};
use crate::html::{capital, notes, prose};
use maud::{Markup, html};
use study::review::Review;

pub(super) fn draw(record: &Review) -> Markup {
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
