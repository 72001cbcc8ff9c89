//! A sweep as tidy tables: one with a row for each cell and metric, one with a row for each replication, and the differences from the baseline.

use super::chart;
use super::effects::EffectTable;
use itertools::Itertools;
use media::chart::Chart;
use media::data::{Cells, DataTable, Values};
use media::{Error, File};
use study::CellDifference;
use study::sweep::{Method, Outline, SweepRecord, ValueType};

/// The tables of a sweep whose cells are complete, as CSV and Parquet; and
/// its charts. They are made on the current rayon pool.
///
/// # Errors
/// When a table or a chart cannot be formed, which is a defect of this crate.
pub fn sweep_files(outline: &Outline, record: &SweepRecord) -> Result<Vec<File>, Error> {
    let tables = || rayon::join(|| cells(outline, record), || replications(outline, record));
    let ((cells, replications), charts) = rayon::join(tables, || chart::draw(outline, record));
    let mut files = cells?;
    files.extend(replications?);
    files.extend(differences(outline, record)?);
    files.extend(criteria(outline, record)?);
    if let Ok(effects) = EffectTable::of(outline, record) {
        files.extend(effects.data().files("effects", &about(outline))?);
    }
    files.extend(charts?.into_iter().flat_map(Chart::files));
    files.extend(chart::paper_figures(outline, record));
    Ok(files)
}

/// The criteria and the consequences. They name settings and conditions by their values: `PATH=VALUE; PATH=VALUE`.
fn criteria(outline: &Outline, record: &SweepRecord) -> Result<Vec<File>, Error> {
    let ranking = record.ranking(outline);
    let name = |cell: &usize, axes: &[usize]| {
        let (values, axes) = (&outline.cells[*cell].values, axes.iter());
        axes.map(|at| format!("{}={}", outline.axes[*at].path, values[*at]))
            .join("; ")
    };
    let conditions = ranking
        .of_conditions
        .iter()
        .map(|cell| name(cell, &ranking.conditions));
    let decision = ranking.decision.map(|cell| name(cell, &ranking.choices));
    let conditions = conditions.collect_vec();
    let table = crate::sections::criteria::table(&decision.standings, &conditions);
    let mut files = table.map_or(Ok(Vec::new()), |it| it.files("criteria", &about(outline)))?;
    if let Some(table) = ranking.consequences(outline, record, &|cell, axes| name(&cell, axes)) {
        let data = crate::sections::consequences::data(&table);
        files.extend(data.files("consequences", &about(outline))?);
    }
    Ok(files)
}

/// The metadata of a typed file: the plan, and the paths of the axes' columns.
fn about(outline: &Outline) -> [(&'static str, String); 2] {
    let axes = outline.axes.iter();
    let axes: Vec<String> = axes
        .map(|axis| format!("{}: {}", axis.path, axis.kind.name()))
        .collect();
    [
        ("stormglass.plan", outline.plan.clone()),
        ("stormglass.axes", axes.join("\n")),
    ]
}

/// A table that begins with the cell and its settings. A row is the index of a cell, and more.
fn settings<T: Copy + Sync>(outline: &Outline, rows: Vec<(usize, T)>) -> DataTable<'_, (usize, T)> {
    let cell = |(cell, _): (usize, T)| &outline.cells[cell];
    let mut table = DataTable::of(rows).integer("cell", |row| cell(row).index as i64);
    for (at, axis) in outline.axes.iter().enumerate() {
        let label = |row| &*cell(row).labels[at];
        table = table.column(&axis.path, label, |labels| typed(axis.kind, labels));
    }
    table
}

/// Adds a column `PATH_UNIT` of bare numbers for each path whose values are written with a unit.
fn with_numbers<'a, T: Copy + Sync>(
    mut table: DataTable<'a, (usize, T)>,
    outline: &Outline,
) -> DataTable<'a, (usize, T)> {
    for (at, axis) in outline.axes.iter().enumerate() {
        let values = || outline.cells.iter().map(|cell| &*cell.values[at]);
        let numbers = Vec::from_iter(values().map(|value| axis.kind.number(value)));
        // Factors, such as `2x`, are of the type `number`.
        let has_unit = matches!(
            axis.kind,
            ValueType::Ratio | ValueType::Ms | ValueType::PerS
        ) || axis.kind == ValueType::Number
            && values().any(|value| value.parse::<f64>().is_err());
        if has_unit {
            let name = format!("{}_{}", axis.path, axis.kind.name());
            table = table.number(&name, |(cell, _)| numbers[cell]);
        }
    }
    table
}

fn typed(kind: ValueType, labels: Vec<&str>) -> Cells<'_> {
    let texts = labels.iter();
    let values = match kind {
        ValueType::Text => return Cells::Text(labels),
        ValueType::Boolean => Values::Boolean(texts.map(|text| *text == "true").collect()),
        // The values of an integer axis are all integers.
        ValueType::Integer => Values::Integer(texts.filter_map(|text| text.parse().ok()).collect()),
        kind => {
            // The rows of a cell follow each other: their label is read once.
            let numbers = |rows: &[&str]| vec![kind.number(rows[0]); rows.len()];
            Values::Number(labels.chunk_by(|a, b| a == b).flat_map(numbers).collect())
        }
    };
    Cells::Typed(labels, values)
}

fn cells(outline: &Outline, record: &SweepRecord) -> Result<Vec<File>, Error> {
    let mut rows = Vec::new();
    for (cell, result) in record.results.iter().enumerate() {
        for (at, figure) in record.figures.iter().enumerate() {
            let place = record.place(cell, at);
            let runs = place.map_or(0, |place| result.observations(place).count() as i64);
            let (estimate, method) =
                place.map_or_else(Default::default, |place| result.estimate_and_method(place));
            rows.push((cell, (figure, runs, estimate, method)));
        }
    }
    let verdict = |cell: usize| Some(record.verdict(cell)?.name());
    let table = settings(outline, rows)
        .text("metric", |(_, (figure, ..))| &figure.name)
        .text("unit", |(_, (figure, ..))| figure.unit.name())
        .integer("replications", |(_, (_, runs, ..))| runs)
        .estimate("mean", |(_, (.., estimate, _))| estimate)
        .text("method", |(_, (.., by))| by.map_or("", Method::name))
        .text("objectives", |(cell, _)| verdict(cell).unwrap_or_default());
    with_numbers(table, outline).files("sweep", &about(outline))
}

fn replications(outline: &Outline, record: &SweepRecord) -> Result<Vec<File>, Error> {
    let mut rows = Vec::new();
    for (cell, result) in record.results.iter().enumerate() {
        for (replication, values) in (0..).zip(&result.values) {
            for (at, figure) in record.figures.iter().enumerate() {
                let place = record.place(cell, at);
                let weights = place.and_then(|place| result.weights.get(&place));
                let weight = weights.map_or(1, |weights| weights[replication as usize]);
                rows.push((
                    cell,
                    (
                        replication,
                        figure,
                        place.and_then(|place| values[place]),
                        weight,
                    ),
                ));
            }
        }
    }
    let table = settings(outline, rows)
        .integer("replication", |(_, (replication, ..))| replication)
        .text("metric", |(_, (_, figure, ..))| &figure.name)
        .text("unit", |(_, (_, figure, ..))| figure.unit.name())
        .number("value", |(_, (.., value, _))| value)
        .integer("weight", |(_, (.., weight))| weight as i64);
    with_numbers(table, outline).files("replications", &about(outline))
}

/// Each test weakens the others, so an experiment that names no metrics gets only the main ones. There are no files if no cell has a baseline.
fn differences(outline: &Outline, record: &SweepRecord) -> Result<Vec<File>, Error> {
    let (order, main) = super::choice::in_order(outline, record);
    let all = CellDifference::all(outline, record, &order[..main]);
    if all.is_empty() {
        return Ok(Vec::new());
    }
    let table = settings(outline, all.iter().map(|own| (own.cell, own)).collect())
        .integer("baseline_cell", |(_, own)| {
            outline.cells[own.baseline].index as i64
        })
        .text("metric", |(_, own)| &record.figures[own.figure].name)
        .text("unit", |(_, own)| record.figures[own.figure].unit.name())
        .integer("pairs", |(_, own)| own.pairs as i64)
        .number("baseline", |(_, own)| own.means[0])
        .number("value", |(_, own)| own.means[1])
        .estimate("difference", |(_, own)| own.difference)
        .number("p", |(_, own)| own.p)
        .number("p_adjusted", |(_, own)| own.p_adjusted)
        .text("verdict", |(_, own)| own.verdict.name());
    with_numbers(table, outline).files("differences", &about(outline))
}
