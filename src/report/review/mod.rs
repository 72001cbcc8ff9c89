//! A capacity review as a document, and as files. `summary` has its answer, `slides` its tables and charts, and `words` its figures.

mod actions;
pub(crate) mod costs;
mod dates;
pub(crate) mod deck;
mod findings;
mod first_screen;
mod recommendations;
pub(crate) mod slides;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
pub(crate) mod words;

use crate::media::chart::Chart;
use crate::media::data::DataTable;
use crate::media::document::{Document, Media, Role, Table};
use crate::media::html::About;
use crate::media::{Error, File};
use crate::style::{Style, Tone, verdict_mark};
use crate::words::capital;
use study::review::{Concern, Review};

/// With the list of its files, a review then takes at most 40 lines.
const TERMINAL_LINES: usize = 32;

/// [`review_document`] for the terminal, with as many findings and actions as fit on one screen.
pub fn review_page(record: &Review, style: &Style) -> String {
    let page = |(findings, actions)| document(record, findings, actions).page(style);
    let mut pages = [(3, 3), (1, 3), (1, 2)].into_iter().map(page);
    let fitting = pages.find(|page| page.lines().count() <= TERMINAL_LINES);
    fitting.unwrap_or_else(|| page((0, 1)))
}

/// The report about a review: one screen for those who decide, then what was simulated, then what was estimated.
pub fn review_html(record: &Review, about: &About) -> String {
    let report = Document::write(|doc| {
        doc.title(&summary::title(record));
        doc.embed(first_screen::draw(record));
        findings::capacity(record, doc);
        recommendations::write(record, doc);
        findings::others(record, doc);
    });
    report.html(about)
}

/// The answer, the SLOs by load and case, and the first actions.
pub fn review_document(record: &Review) -> Document {
    document(record, usize::MAX, actions::MAX_ACTIONS)
}

/// With at most so many findings below the headline, and so many actions.
fn document(record: &Review, findings: usize, actions: usize) -> Document {
    Document::write(|doc| {
        doc.title(&summary::title(record));
        let concerns = summary::concerns(record);
        let (first, others) = concerns.split_at(concerns.len().min(findings));
        doc.verdict(summary::headline(record), first);
        doc.more(others.len(), 0, "in the report");
        doc.warnings(&record.warnings);
        doc.gap();
        // The table below says what the first tile does.
        for tile in summary::tiles(record).iter().skip(1) {
            doc.entry(
                tile.name,
                Tone::Plain,
                &format!("{} ({})", tile.value, tile.notes.join("; ")),
            );
        }
        let mut table = Table::of(&record.loads).column("SLOs at", |row| dates::level(record, row));
        let cases = record.loads.iter().take(1).flat_map(|row| &row.cells);
        for (at, cell) in cases.enumerate() {
            table = table.column(cell.case.name().replace('_', " ").as_str(), |row| {
                verdict_mark(row.cells.get(at).map(|cell| cell.trial.verdict))
            });
        }
        if !record.loads.is_empty() {
            doc.gap();
            table.write(doc);
        }
        doc.heading("What to do");
        for (number, action) in (1..=actions).zip(actions::all(record)) {
            doc.text(Role::Numbered(number), Tone::Plain, 2, &action.line());
            doc.item(
                Tone::Faint,
                5,
                &format!("Cost: {}. {}.", action.cost, capital(&action.effect)),
            );
        }
        doc.say(&actions::totals(record, actions).join(" "));
        doc.only(Media::MARKDOWN, |doc| {
            crate::sections::advice::section(&record.advice, doc)
        });
        doc.gap();
        if let Some(downtime) = slides::downtime::slide(record) {
            doc.paragraph(Tone::Plain, 0, &downtime.title);
        }
        let facts = [words::facts(record)]
            .into_iter()
            .chain(summary::lacks(record));
        doc.text(
            Role::Facts,
            Tone::Faint,
            0,
            &Vec::from_iter(facts).join(" · "),
        );
    })
}

/// The review as one HTML file and as a PowerPoint deck, the patch, the table of recommendations, and each slide as pictures.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn review_files(record: &Review) -> Result<Vec<File>, Error> {
    let report = review_html(record, &About::default());
    let mut files = vec![File::new("review.html", report.into_bytes())];
    let deck = deck::deck(record, &slides::all(record))?;
    files.push(File::new("review.pptx", deck));
    files.extend(crate::sections::advice::patches(&record.advice, 1));
    let table = DataTable::of(&record.recommendations)
        .text("against", |it| it.against.name())
        .text("change", |it| &it.change)
        .number("before", |it| Some(it.before))
        .number("after", |it| Some(it.after))
        .estimate("gain", |it| it.gain)
        .integer("instances", |it| it.instances.into())
        .number("cost", |it| it.cost)
        .integer("nodes", |it| it.nodes.into())
        .number("cores", |it| Some(it.cores))
        .text("unit", |it| match it.against {
            Concern::Capacity => "requests a second",
            Concern::Outages => words::downtime_unit(record),
            _ => "share of requests that fail or are too slow",
        })
        .number("added_cost", |fix| fix.added_cost)
        .number("lowers_capacity_to", |fix| fix.lowers_capacity_to);
    files.push(table.csv("recommendations")?);
    files.extend(deck::draw(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}
