//! A capacity review as a page for the terminal, and as files. `summary` words its first screen, and `words` the rest.

pub(crate) mod summary;
pub(crate) mod words;

use crate::chart::{self, Chart};
use crate::columns::DataTable;
use crate::page::Page;
use crate::style::{Style, Tone, verdict_mark};
use crate::table::Table;
use crate::{About, Error, File, review_html};
use study::review::Review;

/// The first screen, the objectives by load and case, and how to try the changes.
pub fn review_page(record: &Review, style: &Style) -> String {
    Page::write(style, |page| {
        page.heading(&summary::title(record));
        let (tone, headline) = summary::headline(record);
        page.item(tone, 2, &format!("{} {headline}", tone.sign()));
        for line in summary::concerns(record) {
            page.item(Tone::Plain, 4, &line);
        }
        page.warnings(&record.warnings);
        page.blank();
        for tile in summary::tiles(record) {
            let line = format!("{}: {}; {}", tile.name, tile.value, tile.notes.join("; "));
            page.item(tile.tone, 2, &format!("{} {line}", tile.tone.sign()));
        }
        if let Some(nodes) = words::nodes(record) {
            page.item(Tone::Plain, 4, &format!("It runs on {nodes}."));
        }
        let mut table = Table::of(&record.loads).column("", |row| words::level(record, row));
        for (at, cell) in record
            .loads
            .iter()
            .take(1)
            .flat_map(|row| row.cells.iter().enumerate())
        {
            table = table.column(cell.case.name().replace('_', " ").as_str(), |row| {
                verdict_mark(row.cells.get(at).map(|it| it.trial.verdict))
            });
        }
        table.section("Objectives", page);
        for (heading, items) in [
            ("Largest risks", summary::risks(record)),
            ("First changes", summary::changes(record)),
        ] {
            for (at, (what, notes)) in items.iter().enumerate() {
                if at == 0 {
                    page.heading(heading);
                }
                page.item(Tone::Plain, 2, &format!("{}. {what}", at + 1));
                page.item(Tone::Faint, 5, &notes.join("; "));
            }
        }
        if let Some(line) = summary::together(record) {
            page.item(Tone::Plain, 2, &line);
        }
        page.blank();
        page.paragraph(Tone::Faint, 0, &words::facts(record));
        page.warnings(&summary::lacks(record));
    })
}

/// The review as one HTML file, the patch, the table of recommendations, and the charts as slides.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn review_files(record: &Review) -> Result<Vec<File>, Error> {
    let mut files = vec![File::new(
        "review.html",
        review_html(record, &About::default()).into_bytes(),
    )];
    files.extend(crate::size::patch_file(&record.advice));
    let table = DataTable::of(&record.recommendations)
        .text("against", |it| it.against.name())
        .text("change", |it| &it.change)
        .number("before", |it| Some(it.before))
        .number("after", |it| Some(it.after))
        .estimate("gain", |it| it.gain)
        .integer("instances", |it| it.instances.into())
        .number("cost", |it| it.cost)
        .integer("nodes", |it| it.nodes.into())
        .number("cores", |it| Some(it.cores));
    files.push(table.csv("recommendations")?);
    files.extend(chart::review(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}
