//! The best setting as a document, and as files.

pub(crate) mod chart;
pub(crate) mod words;

use crate::sections::advice::to_try;
use crate::sections::{consequences, criteria};
use itertools::Itertools;
use media::chart::Chart;
use media::data::{Cells, DataTable};
use media::document::{Cell, Document, Media, Table};
use media::style::verdict_mark;
use media::{Error, File};
use study::tune::{Tested, Tune};
use words::{advice, best_heading, details, facts, headline, names, title, value, warnings};

/// With more tuned values, a summary has only those that change.
const MAX_PATHS: usize = 4;

/// The answer, its difference to today's setting, the front, and how to apply it.
pub fn tune_document(record: &Tune) -> Document {
    Document::write(|doc| {
        doc.title(&title(record));
        doc.verdict(headline(record), &details(record));
        if let Some(table) = &record.consequences {
            consequences::write(table, "consequences.csv", doc);
            doc.note(&words::runner_up(record).unwrap_or_default());
        }
        doc.html_section("goals", "Goals");
        doc.pictures(chart::pictures(record));
        doc.html_section("setting", "Setting");
        doc.gap();
        let best = |at: usize| record.best.as_ref()?.labels[at].clone();
        let is_shown =
            |at: usize| record.paths.len() <= MAX_PATHS || best(at) != record.today.labels[at];
        let media = Media::in_summary_if((0..record.paths.len()).any(is_shown));
        doc.only(media, |doc| {
            Table::of(record.paths.iter().enumerate())
                .id("values")
                .column("", |(_, it)| it.path.clone())
                .about("path")
                .column("baseline", |(at, _)| record.today.labels[at].clone())
                .column(best_heading(record), |(at, _)| best(at))
                .detail("bound of the space", |(_, it)| {
                    it.bound.map(|bound| bound.name().to_owned())
                })
                .summary_rows(|at, _| is_shown(at))
                .write(doc);
        });
        if !record.front.is_empty() {
            doc.section("front", "Pareto front");
            table(record, &record.front, "balanced")
                .id("of-front")
                .write(doc);
        }
        to_try(advice(record), doc);
        doc.only(Media::HTML, |doc| {
            doc.section("tried", "Tried");
            doc.note("These results of the search favour the luckiest settings.");
            table(record, &record.tried, best_heading(record))
                .id("of-search")
                .write(doc);
        });
        doc.facts(&facts(record));
        doc.violations(record.violations);
        doc.warnings(&warnings(record));
    })
}

/// A numbered row for each setting; the best one has a name. A summary has only the paths that differ.
fn table<'a>(record: &Tune, settings: &'a [Tested], best: &str) -> Table<(usize, &'a Tested)> {
    let name = |(at, tested): (usize, &Tested)| match &record.best {
        Some(it) if it.settings == tested.settings => best.to_owned(),
        _ => (at + 1).to_string(),
    };
    let heading = |name: &str| name.replace('.', ".\n");
    let mut table = Table::of(settings.iter().enumerate())
        .column("", name)
        .about("setting");
    for (at, goal) in record.goals.iter().enumerate() {
        table = table.column(&heading(&goal.name), |(_, tested)| {
            Cell::from(value(record, tested, at)).sorted_by(tested.goals[at].mean)
        });
    }
    for (at, name) in names(record).iter().enumerate() {
        let differs = settings
            .iter()
            .any(|it| it.labels[at] != settings[0].labels[at]);
        let media = Media::in_summary_if(differs);
        table = table.column_in(media, &heading(name), |(_, it)| it.labels[at].clone());
    }
    table
        .detail("SLOs", |(_, it)| verdict_mark(Some(it.verdict)))
        .detail("replications", |(_, it)| Cell::count(it.replications))
}

/// The patch, the tables and the charts.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn tune_files(record: &Tune) -> Result<Vec<File>, Error> {
    let mut files = crate::sections::advice::patches(advice(record), 1);
    files.push(data(record, &record.tried).csv("tune")?);
    if let Some(table) = &record.consequences {
        files.push(consequences::data(table).csv("consequences")?);
    }
    if !record.front.is_empty() {
        files.push(data(record, &record.front).csv("front")?);
    }
    if let Some(decision) = &record.decision {
        let named = decision.map(|labels| {
            let values = record.paths.iter().zip(labels);
            values
                .filter_map(|(it, label)| Some(format!("{}={}", it.path, label.as_ref()?)))
                .join("; ")
        });
        files.extend(criteria::file(&named.standings, &record.cases)?);
    }
    files.extend(chart::draw(record)?.into_iter().flat_map(Chart::files));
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
