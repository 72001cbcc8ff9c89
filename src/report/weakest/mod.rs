//! The smallest sets of faults that hurt, as a page for the terminal and as files.

mod words;

pub(crate) use words::*;

use crate::chart::{self, Chart};
use crate::columns::{Cells, DataTable};
use crate::page::Page;
use crate::style::{Style, Tone};
use crate::table::Table;
use crate::units::percent;
use crate::{Error, File};
use study::weakest::{Weakest, WeakestOutcome};

/// The number of rows on the page, and of those with details.
const ROWS: usize = 15;
const DETAILED: usize = 5;

/// The ranking, the causes of the worst, and how sure it is.
pub fn weakest_page(record: &Weakest, style: &Style) -> String {
    Page::write(style, |page| {
        page.heading(&title(record));
        let (tone, headline) = headline(record);
        page.item(tone, 2, &format!("{} {headline}", tone.sign()));
        let groups = record.groups();
        if !groups.is_empty() {
            page.blank();
            Table::of(groups.iter().take(ROWS).map(|group| Group(group)))
                .column("", |group| group.name())
                .column("loss", |group| percent(group.first().loss))
                .column("times\na year", |group| few_digits(group.times_per_year()))
                .column("bad min\na year", |group| few_digits(group.minutes()))
                .column("of the\nbudget", |group| {
                    (group.share_in_words(), group.tone())
                })
                .with_whole_names()
                .narrowed(&["times\na year", "loss"], style)
                .write(page);
            page.more(groups.len(), ROWS, "in the report and the CSV file");
        }
        for group in groups.iter().take(DETAILED).map(|group| Group(group)) {
            page.heading(&group.name());
            for line in group.details(record) {
                page.item(Tone::Plain, 2, &line);
            }
        }
        if record.outcome != WeakestOutcome::MissedWithoutFaults {
            for (heading, lines) in sections(record) {
                page.heading(heading);
                for line in lines {
                    page.item(Tone::Plain, 2, &line);
                }
            }
        }
        if let Some(scenario) = groups.first().and_then(|group| group[0].scenario.as_ref()) {
            page.heading("To run the first; scenarios.yaml has all");
            // One line, so that it can be copied.
            page.line(Tone::Plain, 2, &style.printable(&scenario.command));
        }
        page.blank();
        page.paragraph(Tone::Faint, 0, &facts(record));
        page.warnings(&record.warnings);
    })
}

/// The scenarios, the patch that adds them, the table and the chart.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn weakest_files(record: &Weakest) -> Result<Vec<File>, Error> {
    let texts = [
        ("scenarios.yaml", &record.scenarios),
        ("model.patch", &record.patch),
    ];
    let file =
        |(name, text): (&str, &Option<String>)| Some(File::new(name, text.clone()?.into_bytes()));
    let mut files = Vec::from_iter(texts.into_iter().filter_map(file));
    let table = DataTable::of(&record.weaknesses)
        .text("weakness", |it| &it.name)
        .integer("faults", |it| it.parts.len() as i64)
        .number("bad_minutes_per_year", |it| Some(it.bad_minutes_per_year))
        .number("low", |it| Some(it.noise[0]))
        .number("high", |it| Some(it.noise[1]))
        .number("budget_share", |it| it.budget_share)
        .number("times_per_year", |it| Some(it.times_per_year))
        .number("times_per_year_for_budget", |it| {
            it.times_per_year_for_budget
        })
        .column("assumed", |it| it.assumed, Cells::boolean)
        .number("loss", |it| Some(it.loss))
        .number("recovery_s", |it| it.recovery_s)
        .text("smallest", |it| it.smallest.as_deref().unwrap_or(""))
        .number("shortest_s", |it| it.shortest_s)
        .text("like", |it| it.like.as_deref().unwrap_or(""))
        .text("workload", |it| &it.workload);
    files.push(table.csv("weakest")?);
    if !record.weaknesses.is_empty() {
        files.extend(Chart::files(chart::weakest(record)?));
    }
    Ok(files)
}
