//! Results in readable form: a [`Document`] for the terminal, Markdown and HTML, CSV for spreadsheets and notebooks,
//! charts for slides.
//!
//! Everything here turns a record of `study` into text or bytes. It neither reads nor writes files and does not
//! print, and the same record gives the same bytes.

pub mod assumptions;
mod availability;
mod capacity;
mod change;
pub mod chart;
mod columns;
mod compare;
pub mod csv_files;
mod csv_writer;
mod document;
mod export;
pub mod fit;
#[cfg(test)]
mod fixture;
mod html;
mod interval;
mod page;
mod parquet_table;
mod review;
mod shorten;
mod size;
mod sparkline;
mod stability;
mod style;
mod sweep;
pub mod text;
mod trace;
mod tune;
mod units;
pub mod validation;
mod weakest;

pub use capacity::{capacity_document, capacity_files, capacity_html, capacity_page};
pub use change::{change_document, change_files, change_html, change_markdown, change_page};
pub use compare::{compare_document, compare_files, compare_html, compare_markdown, compare_page};
pub use document::{Document, code_block};
pub use export::{export_document, export_page};
pub use html::{About, html, view};
pub use review::{review_document, review_files, review_html, review_page};
pub use size::{size_document, size_files, size_html, size_page};
pub use stability::{stability_document, stability_files, stability_html, stability_page};
pub use style::Style;
pub use sweep::{sweep_document, sweep_files, sweep_page};
pub use trace::{trace_document, trace_files, trace_page};
pub use tune::{tune_document, tune_files, tune_html, tune_page};
pub use weakest::{weakest_document, weakest_files, weakest_html, weakest_page};

use crate::chart::Chart;
use study::record::RunRecord;

/// A file of a run: its name, without a folder, and its content.
#[derive(Clone, PartialEq, Debug)]
pub struct File {
    /// `summary.csv`, `latency.png`, ….
    pub name: String,
    /// Its contents.
    pub bytes: Vec<u8>,
}

impl File {
    pub(crate) fn new(name: &str, bytes: Vec<u8>) -> Self {
        let name = name.to_owned();
        Self { name, bytes }
    }
}

/// The items with the same key, in the order in which the keys first occur.
fn by_key<K: PartialEq, T>(items: impl IntoIterator<Item = (K, T)>) -> Vec<(K, Vec<T>)> {
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for (key, item) in items {
        match groups.iter_mut().find(|(known, _)| *known == key) {
            Some((_, all)) => all.push(item),
            None => groups.push((key, vec![item])),
        }
    }
    groups
}

/// Why a file could not be created; always a defect of this crate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A table could not be formed.
    #[error("cannot create a CSV table: {0}")]
    Csv(#[from] csv::Error),
    /// A typed table could not be formed.
    #[error("cannot create a Parquet table: {0}")]
    Parquet(#[from] snap::Error),
    /// A chart could not be drawn.
    #[error("cannot draw a chart: {0}")]
    Chart(String),
}

/// Every table and chart of a run, in the order in which people look for them.
///
/// # Errors
/// When a table or a chart cannot be formed, which is a defect of this crate.
pub fn files(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = tables(record)?;
    files.extend(chart::all(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}

/// The tables among the [`files`] of a run, which take much less time than its charts.
///
/// # Errors
/// Only by a bug.
pub fn tables(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = csv_files::figures(record)?;
    let timeseries = File::new("timeseries.csv", csv_files::timeseries(record)?);
    // After `summary.csv`.
    files.insert(1, timeseries);
    Ok(files)
}

/// What only the other crates of stormglass need. It may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::capacity::designs::{designs_document, designs_file};
    pub use crate::compare::ranking::{ranking_document, ranking_files};
    pub use crate::text::diagnosis::diagnosis_document;
    pub use crate::weakest::verbose_weakest_document;

    use crate::page::Page;
    use crate::style::{Style, Tone};
    use crate::{Document, Error, File, chart};
    use study::fit::FittedValue;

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

    /// A rate as reports write it.
    pub fn rate(per_second: f64) -> String {
        crate::units::rate(per_second)
    }

    /// A document as a report.
    pub fn html(document: &Document, title: Option<&str>) -> String {
        document.html(&crate::About {
            title: title.map(str::to_owned),
            manifest: None,
        })
    }

    /// A document for the terminal.
    pub fn page(document: &Document, style: &Style) -> String {
        document.page(style)
    }

    /// The chart of the first tail of a diagnosis, if that belongs to an incident.
    ///
    /// # Errors
    /// Only by a bug.
    pub fn diagnosis_files(
        diagnosis: &study::internal::Diagnosis,
        model: &str,
    ) -> Result<Vec<File>, Error> {
        let mut slow = (diagnosis.incidents.iter())
            .filter(|incident| incident.symptom == study::internal::Symptom::Slow);
        let Some(tail) = slow.find_map(|incident| {
            diagnosis
                .tails
                .iter()
                .find(|tail| tail.subject == incident.subject)
        }) else {
            return Ok(Vec::new());
        };
        let mut picture = chart::slow_requests::picture(tail);
        picture.source = model.to_owned();
        Ok(chart::slide::draw(&picture, "")?.files().into())
    }

    /// The group of the known answers that only repeat an input of their model.
    pub const REPEATED_INPUT: &str = "input";

    /// Notes as paragraphs of Markdown, each after an empty line, in which users' names stay text.
    pub fn markdown_notes(notes: &[String]) -> String {
        let paragraph = |note: &String| crate::Document::write(|doc| doc.say(note)).markdown();
        notes
            .iter()
            .map(|note| format!("\n{}", paragraph(note)))
            .collect()
    }
}
