//! The best setting as a page for the terminal, and as files.

pub(crate) mod words;

use crate::chart::{self, Chart};
use crate::columns::{Cells, DataTable};
use crate::page::Page;
use crate::size::patch_file;
use crate::style::{Style, Tone};
use crate::table::Table;
use crate::{Error, File};
use study::tune::{Tested, Tune};
use words::{advice, best_heading, details, facts, headline, names, title, value, warnings};

/// The answer, its difference to today's setting, and how to apply it.
pub fn tune_page(record: &Tune, style: &Style) -> String {
    Page::write(style, |page| {
        page.heading(&title(record));
        let (tone, headline) = headline(record);
        page.item(tone, 2, &format!("{} {headline}", tone.sign()));
        for line in details(record) {
            page.item(Tone::Plain, 4, &line);
        }
        page.blank();
        let best = |at: usize| record.best.as_ref()?.labels[at].clone();
        Table::of(record.paths.iter().enumerate())
            .column("", |(_, it)| it.path.clone())
            .column("today", |(at, _)| record.today.labels[at].clone())
            .column(best_heading(record), |(at, _)| best(at))
            .write(page);
        front(record).section("Front", page);
        if let Some(command) = &advice(record).command {
            page.heading("To try it");
            // One line, so that it can be copied.
            page.line(Tone::Plain, 2, &style.printable(command));
        }
        page.blank();
        page.paragraph(Tone::Faint, 0, &facts(record));
        page.warnings(&warnings(record));
    })
}

/// Only the paths that differ have a column.
fn front(record: &Tune) -> Table<(usize, &Tested)> {
    let name = |(at, it): (usize, &Tested)| {
        if record
            .best
            .as_ref()
            .is_some_and(|best| best.settings == it.settings)
        {
            "balanced".to_owned()
        } else {
            (at + 1).to_string()
        }
    };
    let heading = |name: &str| name.replace('.', ".\n");
    let mut table = Table::of(record.front.iter().enumerate()).column("", name);
    for (at, goal) in record.goals.iter().enumerate() {
        table = table.column(&heading(&goal.name), |(_, it)| value(record, it, at));
    }
    for (at, name) in names(record).iter().enumerate() {
        let mut labels = record.front.iter().map(|it| &it.labels[at]);
        if labels.any(|label| *label != record.front[0].labels[at]) {
            table = table.column(&heading(name), |(_, it)| it.labels[at].clone());
        }
    }
    table
}

/// The patch, the tables and the charts.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn tune_files(record: &Tune) -> Result<Vec<File>, Error> {
    let mut files = Vec::from_iter(patch_file(advice(record)));
    files.push(data(record, &record.tried).csv("tune")?);
    if !record.front.is_empty() {
        files.push(data(record, &record.front).csv("front")?);
    }
    files.extend(chart::tune(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}

/// A row for each setting and goal.
fn data<'a>(record: &'a Tune, settings: &'a [Tested]) -> DataTable<'a, (&'a Tested, usize)> {
    let rows = settings
        .iter()
        .flat_map(|it| (0..record.goals.len()).map(move |goal| (it, goal)));
    let mut table = DataTable::of(rows);
    for (at, path) in record.paths.iter().enumerate() {
        table = table.text(&path.path, |(it, _)| it.labels[at].as_deref().unwrap_or(""));
    }
    table
        .column("holds", |(it, _)| it.holds, Cells::boolean)
        .text("objectives", |(it, _)| it.verdict.name())
        .integer("replications", |(it, _)| it.replications.into())
        .text("goal", |(_, goal)| &record.goals[goal].name)
        .text("unit", |(_, goal)| record.goals[goal].unit.name())
        .estimate("mean", |(it, goal)| it.goals[goal])
}
