//! Results in readable form: a [`Document`] for the terminal, Markdown and HTML, CSV for spreadsheets and notebooks,
//! charts for slides.
//!
//! Everything here turns a record of `study` into text or bytes. It neither reads nor writes files and does not
//! print, and the same record gives the same bytes.
//!
//! The modules are floors, and each uses only those below it: `units`, `style` and `words`; `media`; the `sections` that
//! commands share; then a module for each command. This file gives their items the public paths.

mod capacity;
mod change;
mod compare;
mod explain;
pub mod fit;
#[cfg(test)]
mod fixture;
#[cfg(test)]
mod floors;
mod media;
mod review;
mod run;
mod sections;
mod size;
mod stability;
mod style;
mod sweep;
mod trace;
mod tune;
mod units;
pub mod validation;
pub mod view;
mod weakest;
mod words;

pub use capacity::{capacity_document, capacity_files, capacity_html, capacity_page};
pub use change::{change_document, change_files, change_html, change_markdown, change_page};
pub use compare::{compare_document, compare_files, compare_html, compare_markdown, compare_page};
pub use media::document::{Document, code_block};
pub use media::html::About;
pub use media::{Error, File};
pub use review::{review_document, review_files, review_html, review_page};
pub use run::{csv_files, files, tables};
pub use sections::advice::{export_document, export_page};
pub use sections::assumptions;
pub use size::{size_document, size_files, size_html, size_page};
pub use stability::{stability_document, stability_files, stability_html, stability_page};
pub use style::Style;
pub use sweep::{sweep_document, sweep_files, sweep_page};
pub use trace::{trace_document, trace_files, trace_page};
pub use tune::{tune_document, tune_files, tune_html, tune_page};
pub use weakest::{weakest_document, weakest_files, weakest_html, weakest_page};

use study::folder::SavedResult;

/// The charts of each command, as SVG and PNG.
pub mod chart {
    pub use crate::capacity::chart::draw as capacity;
    pub use crate::change::chart::draw as change;
    pub use crate::compare::chart::draw as differences;
    pub use crate::media::chart::Chart;
    pub use crate::review::deck::draw as review;
    pub use crate::run::chart::draw as all;
    pub use crate::size::chart::draw as size;
    pub use crate::stability::chart::draw as stability;
    pub use crate::sweep::chart::draw as sweep;
    pub use crate::tune::chart::draw as tune;
    pub use crate::weakest::chart::draw as weakest;
}

/// The pages of a run, of its explanation and of its replay.
pub mod text {
    pub use crate::explain::cures::cure_files;
    pub use crate::explain::details::{explanation, explanation_document};
    pub use crate::run::text::{
        document, document_in, files, page, page_in, replay, replay_document,
    };
}

/// The report about the content of a folder.
pub fn html(found: &SavedResult, about: &About) -> String {
    match found {
        SavedResult::Run(run) => run::html::report(run, about),
        SavedResult::Sweep(sweep) => sweep::sweep_report(&sweep.outline, &sweep.record).html(about),
        SavedResult::Comparison(record) => compare_html(record, about),
        SavedResult::Capacity(record) => capacity_html(record, about),
        SavedResult::Stability(record) => stability_html(record, about),
    }
}

pub use capacity::designs::{designs_document, designs_files};
pub use compare::latex::{ranking_latex, scenarios_latex};
pub use compare::ranking::{ranking_charts, ranking_document, ranking_record, ranking_tables};
pub use compare::scenarios::{
    scenarios_charts, scenarios_document, scenarios_record, scenarios_tables,
};
pub use explain::diagnosis::diagnosis_document;
pub use media::chart::missing_character;
pub use media::latex::Latex;
pub use run::text::verbose_page;
pub use sweep::latex::sweep_latex;
pub use weakest::verbose_weakest_document;

/// Those of a model's doubts that lead every page, as the terminal shows them.
pub fn open_questions(doubts: &[String], style: &crate::Style) -> String {
    let leading = doubts
        .iter()
        .filter(|it| crate::words::doubts::is_leading(it));
    Document::write(|doc| leading.for_each(|it| doc.warning(it))).page(style)
}
use media::page::Page;
use study::fit::FittedValue;
use style::Tone;

/// [`crate::fit::summary`] without a verdict.
pub fn unjudged_summary(
    title: &str,
    values: &[FittedValue],
    lines: &[String],
    style: &Style,
) -> String {
    crate::fit::judged_summary(title, None, values, lines, style)
}

/// A heading and the first items of a list, each wrapped; nothing if there are none.
pub fn short_list(heading: &str, items: &[String], shown: usize, style: &Style) -> String {
    if items.is_empty() {
        return String::new();
    }
    Page::write(style, |page| {
        page.line(Tone::Heading, 0, heading);
        for item in items.iter().take(shown) {
            page.item(Tone::Plain, 2, item);
        }
        page.more(items.len(), shown, "lines");
    })
}

/// A bottleneck's owner and its resource, such as `catalog` and `workers`.
pub fn resource(used: &study::capacity::Bottleneck) -> (String, String) {
    crate::review::words::resource(used)
}

/// The range of a capacity if it is wide, with some lines below it.
pub fn wide_capacity(
    ranges: Option<&study::assumptions::Ranges>,
    lines: &[String],
    style: &Style,
) -> Option<String> {
    let range = crate::sections::assumptions::wide_capacity(ranges)?;
    Some(unjudged_summary(&range, &[], lines, style))
}

/// A rate as reports write it.
pub fn rate(per_second: f64) -> String {
    crate::units::rate(per_second)
}

/// A document as a report.
pub fn document_html(document: &Document, title: Option<&str>) -> String {
    document.html(&crate::media::html::About {
        title: title.map(str::to_owned),
        manifest: None,
    })
}

/// A document for the terminal.
pub fn page(document: &Document, style: &Style) -> String {
    document.page(style)
}

pub use explain::chart::diagnosis_files;

/// The group of the known answers that only repeat an input of their model.
pub const REPEATED_INPUT: &str = crate::validation::REPEATED_INPUT;

/// Notes as paragraphs of Markdown, each after an empty line, in which users' names stay text.
pub fn markdown_notes(notes: &[String]) -> String {
    let paragraph =
        |note: &String| crate::media::document::Document::write(|doc| doc.say(note)).markdown();
    notes
        .iter()
        .map(|note| format!("\n{}", paragraph(note)))
        .collect()
}
