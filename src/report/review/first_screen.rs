//! The first screen of a review's report, for those who decide.

use super::{slides, summary, words};
use maud::{Html, html};
use media::document::Document;
use media::html::{notes, prose};
use media::words::capital;
use study::review::Review;

pub(super) fn draw(record: &Review) -> Html {
    let (tone, headline) = summary::headline(record);
    let lacks = summary::lacks(record).map(|line| format!("{}: see Assumptions.", capital(&line)));
    let decision = slides::decision::in_full(record);

    html! { div.review {
        div.verdict.(tone.class()) {
            strong { (prose(&headline)) }
            ul { @for line in summary::concerns(record) { li { (prose(&line)) } } }
        }
        (notes(record.violations, &record.warnings))
        div.tiles { @for tile in summary::tiles(record) {
            div.tile {
                span { (tile.name) }
                b.(tile.tone.class()) { (tile.value) }
                @for note in &tile.notes { small { (prose(note)) } }
            }
        } }
        h3 { "What to do" }
        (Document::write(|doc| decision.write_body(doc)).markup())
        p.about { (capital(&words::facts(record))) ". " (lacks.unwrap_or_default()) }
    } }
}
