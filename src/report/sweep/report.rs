//! The report of a sweep: which setting to take, how figures depend on what was varied, and for each cell the command
//! that reproduces it.

use super::chart;
use super::page::warnings;
use super::{Names, advice, by_interest};
use itertools::Itertools;
use media::document::{Cell, Document, Table};
use media::html::About;
use media::style::verdict_mark;
use media::units::{count, plural};
use sorted::Ordered;
use study::sweep::{Outline, SweepRecord};

/// If there are more figures than this, the others are only in the tables.
const MAX_CHARTS: usize = 12;

/// The whole report of a sweep.
pub fn sweep_html(outline: &Outline, record: &SweepRecord, about: &About) -> String {
    let chosen = chosen(record);
    let (names, ranking) = (Names::of(outline), record.ranking(outline));
    Document::write(|doc| {
        doc.title(&outline.name);
        doc.facts(&facts(outline, record));
        doc.command(&(outline.command() + &record.design.flags));
        advice::write(outline, record, ranking, doc);
        doc.violations(record.results.iter().map(|result| result.violations).sum());
        doc.warnings(&warnings(outline, record, 20));
        doc.section("figures", "Charts");
        let pictures = chart::pictures(outline, record, MAX_CHARTS);
        if pictures.is_empty() {
            doc.note("There is one cell, so there is nothing to compare.");
        }
        doc.pictures(pictures);
        doc.section("varied", "What was varied");
        varied(outline, doc);
        ranges(&names, record, &chosen).section("Effect on the results", doc);
        super::effects::write(outline, record, doc);
        super::differences::write(outline, record, doc);
        doc.section("cells", "All cells");
        doc.note(
            "Values are means over the runs of a cell, also for a maximum, with 95 % confidence intervals. The last column copies the command \
             that reproduces the cell.",
        );
        cells(outline, record, (&names, ranking.order()), &chosen).write(doc);
        if let more @ 1.. = record.figures.len() - chosen.len() {
            let more = count(more as u64);
            doc.note(&format!(
                "… and {more} more metrics of each cell in sweep.csv."
            ));
        }
    }).html(about)
}

/// The figures that are tabulated: all if they are few, otherwise those that most people ask for.
fn chosen(record: &SweepRecord) -> Vec<usize> {
    match by_interest(record) {
        (all, _) if all.len() <= MAX_CHARTS => (0..all.len()).collect(),
        (order, first @ 1..MAX_CHARTS) => order[..first].to_vec(),
        (order, _) => order[..MAX_CHARTS].to_vec(),
    }
}

fn facts(outline: &Outline, record: &SweepRecord) -> String {
    let cells = plural(outline.cells.len() as u64, "cell");
    let runs = record.results.iter().map(|it| it.values.len() as u64);
    let runs = plural(runs.sum(), "replication");
    let events = count(record.results.iter().map(|it| it.events).sum());
    let (model, version) = (&outline.model.file, &outline.program.version);
    format!("model {model} · {cells} · {runs} · {events} events · stormglass {version}")
}

/// The lowest and the highest value of each figure, with their cells.
fn ranges(names: &Names, record: &SweepRecord, chosen: &[usize]) -> Table<usize> {
    let axes = Vec::from_iter(0..names.axes.len());
    let ends = |figure: usize| {
        let mean = |cell| Some((record.estimate(cell, figure).mean?, cell));
        let means = (0..record.results.len()).filter_map(mean);
        means.minmax().into_option().map(<[_; 2]>::from)
    };
    let figures = &record.figures;
    let mut table = Table::of(chosen.iter().copied()).column("metric", |at| &*figures[at].name);
    for (end, heading) in ["lowest", "highest"].into_iter().enumerate() {
        let value = |at| ends(at).map(|both| both[end].0);
        table = table
            .column(heading, |at| Cell::of(figures[at].unit.into(), value(at)))
            .column("where", |at| match ends(at) {
                None => "not measured".to_owned(),
                Some([least, most]) if least.0 == most.0 => "in every cell".to_owned(),
                Some(both) => names.of_cell(both[end].1, &axes),
            });
    }
    table
}

fn varied(outline: &Outline, doc: &mut Document) {
    let mut rows = Vec::new();
    for (at, axis) in outline.axes.iter().enumerate() {
        let labels = outline.cells.iter().map(|cell| &*cell.labels[at]);
        // Numbers rise; other values stay in the order of the plan.
        let number = |label: &str| axis.kind.number(label).unwrap_or(f64::NAN);
        let labels = labels
            .unique()
            .ordered_by(|a, b| number(a).total_cmp(&number(b)));
        let values = match labels.as_slice() {
            all @ [first, .., last] if all.len() > 24 => {
                format!("{} values, from {first} to {last}", all.len())
            }
            all => all.join(" · "),
        };
        rows.push((&axis.path, values));
    }
    for (path, value) in &outline.set {
        rows.push((path, format!("{value} in every cell")));
    }
    Table::of(&rows)
        .column("path", |(path, _)| format!("`{path}`"))
        .column("values", |(_, values)| values.clone())
        .write(doc);
}

fn cells(
    outline: &Outline,
    record: &SweepRecord,
    (names, rows): (&Names, Vec<usize>),
    chosen: &[usize],
) -> Table<usize> {
    let (cells, results) = (&outline.cells, &record.results);
    let number = |cell: usize| Cell::count(cells[cell].index as u64);
    let mut table = Table::of(rows).id("sheet").column("cell", number);
    for (at, axis) in outline.axes.iter().enumerate() {
        table = table.column(&axis.path, |cell| {
            let label = names.label(cell, at);
            Cell::from(label).sorted_by(axis.kind.number(label))
        });
    }
    let runs = |cell: usize| results[cell].values.len();
    table = table.column("runs", |cell| {
        Cell::count(runs(cell) as u64).bad_if(results[cell].precise == Some(false))
    });
    table = table.about("replications");
    if results.iter().any(|result| result.compliance.is_some()) {
        table = table.column("SLOs", |cell| verdict_mark(record.verdict(cell)));
    }
    for &at in chosen {
        table = table.column(&record.figures[at].name, |cell| {
            let value = record.estimate(cell, at);
            let compliance = results[cell].compliance.as_ref();
            let target = compliance.and_then(|of| of.target(&record.figures[at].name));
            Cell::beside(record.figures[at].unit.into(), value, target)
        });
    }
    let command = |cell: usize| {
        Cell::command(outline.run_command(&cells[cell], runs(cell)) + &record.design.flags)
    };
    table.column("run", command)
}
