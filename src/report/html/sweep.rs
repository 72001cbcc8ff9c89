//! The report of a sweep: what was varied, how figures depend on it, and for each cell the command that
//! reproduces it.

use super::plot::Plots;
use super::shell::{Section, page};
use super::source::copied;
use super::table::{Cell, HtmlTable};
use super::value_format::ValueFormat;
use super::{About, notes, picture, verdict_mark};
use crate::chart;
use crate::sweep::{by_interest, warnings};
use crate::units::count;
use maud::{Markup, html};
use study::folder::SweepFolder;
use study::objectives::Verdict;
use study::sweep::{Outline, SweepRecord, ValueType};

/// If there are more figures than this, the others are only in the tables.
const MOST: usize = 12;

/// The whole report of a sweep.
pub(super) fn report(sweep: &SweepFolder, about: &About) -> String {
    let (outline, record) = (&sweep.outline, &sweep.record);
    let mut plots = Plots::default();
    let chosen = chosen(record);
    let head = html! {
        (facts(outline, record)) (super::command(&outline.command()))
        (objectives(outline, record)) (ranges(outline, record, &chosen))
        (notes(record.results.iter().map(|result| result.violations).sum(), &warnings(outline, record, 20)))
    };
    let mut sections = vec![Section::new("varied", "What was varied", varied(outline))];
    let pictures = chart::of_sweep(outline, record, MOST);
    let body = html! {
        @if pictures.is_empty() { p.about { "There is one cell: nothing to compare it with." } }
        (picture::draw(&pictures, &mut plots))
    };
    sections.push(Section::new("figures", "Charts", body));
    let body = cells(outline, record, &chosen);
    sections.push(Section::new("cells", "All cells", body));
    sections.extend(about.sources(None));
    page(&about.title(&outline.name), &head, &sections, &plots)
}

/// The figures that are tabulated: all if they are few, otherwise those that most people ask for.
fn chosen(record: &SweepRecord) -> Vec<usize> {
    let all = record.figures.len();
    if all <= MOST {
        return (0..all).collect();
    }
    let (order, first) = by_interest(record);
    let shown = if first == 0 { MOST } else { first.min(MOST) };
    order[..shown].to_vec()
}

fn facts(outline: &Outline, record: &SweepRecord) -> Markup {
    let runs = record.results.iter().map(|result| result.values.len());
    let runs = runs.sum::<usize>() as u64;
    let events: u64 = record.results.iter().map(|result| result.events).sum();
    html! { div.facts {
        span { "model " b { (outline.model.file) } }
        span { b { (count(outline.cells.len() as u64)) } " cells" }
        span { b { (count(runs)) } " replications" }
        span { b { (count(events)) } " events" }
        span { "stormglass " b { (outline.program.version) } }
    } }
}

/// How many cells meet the objectives of the model; nothing if it has none.
fn objectives(outline: &Outline, record: &SweepRecord) -> Markup {
    let verdicts = record.results.iter().filter_map(|r| r.compliance.as_ref());
    let verdicts: Vec<Verdict> = verdicts.map(|compliance| compliance.verdict).collect();
    let count = |wanted: Verdict| verdicts.iter().filter(|one| **one == wanted).count();
    let [met, missed, unclear] = [Verdict::Met, Verdict::Missed, Verdict::Unclear].map(count);
    let class = match (met, missed) {
        (_, 0) if unclear == 0 => "good",
        (0, _) if unclear == 0 => "bad",
        _ => "",
    };
    html! {
        @if !verdicts.is_empty() {
            div.verdict.(class) {
                strong { (met) " of " (outline.cells.len()) " cells meet the objectives" }
                " · " (missed) " miss them"
                @if unclear > 0 { " · " (unclear) " are unclear" }
            }
        }
    }
}

/// The lowest and the highest value of each figure, with their cells, in words.
fn ranges(outline: &Outline, record: &SweepRecord, chosen: &[usize]) -> Markup {
    let settings = |cell: usize| -> String {
        let labels = outline.cells[cell].labels.iter();
        let pairs = outline.axes.iter().zip(labels);
        let pairs = pairs.map(|(axis, label)| {
            let short = axis.path.rsplit('.').next().unwrap_or(&axis.path);
            format!("{short} {label}")
        });
        pairs.collect::<Vec<_>>().join(", ")
    };
    html! {
        div.verdict {
            strong { "Effect on the results" }
            ul { @for at in chosen {
                @let means = (0..outline.cells.len()).filter_map(|cell| Some((record.estimate(cell, *at).mean?, cell)));
                @let means: Vec<(f64, usize)> = means.collect();
                @let least = means.iter().min_by(|a, b| a.0.total_cmp(&b.0));
                @let most = means.iter().max_by(|a, b| a.0.total_cmp(&b.0));
                @let format = ValueFormat::from(record.figures[*at].unit);
                li {
                    b { (record.figures[*at].name) } " "
                    @match (least, most) {
                        (Some(least), Some(most)) if least.0 < most.0 => {
                            "from " b { (format.text(least.0)) } span.soft { " (" (settings(least.1)) ")" }
                            " to " b { (format.text(most.0)) } span.soft { " (" (settings(most.1)) ")" }
                        },
                        (Some(least), _) => { b { (format.text(least.0)) } " in every cell" },
                        _ => "was not measured",
                    }
                }
            } }
        }
    }
}

fn varied(outline: &Outline) -> Markup {
    html! {
        div.scroll { table {
            thead { tr { th scope="col" { span { "path" } } th scope="col" { span { "values" } } } }
            tbody {
                @for (at, axis) in outline.axes.iter().enumerate() {
                    @let values = distinct(outline, at);
                    tr { th scope="row" { code { (axis.path) } }
                        td { @if values.len() > 24 { (values.len()) " values, from " (values[0]) " to " (values[values.len() - 1]) }
                            @else { (values.join(" · ")) } } }
                }
                @for (path, value) in &outline.set {
                    tr { th scope="row" { code { (path) } } td { (value) span.soft { " in every cell" } } }
                }
            }
        } }
    }
}

/// The labels of an axis: numbers in ascending order, others in the order of the plan.
fn distinct(outline: &Outline, axis: usize) -> Vec<&str> {
    let mut values: Vec<&str> = Vec::new();
    for cell in &outline.cells {
        if !values.contains(&&*cell.labels[axis]) {
            values.push(&cell.labels[axis]);
        }
    }
    let kind = outline.axes[axis].kind;
    if !matches!(kind, ValueType::Text | ValueType::Boolean) {
        let number = |label: &str| kind.number(label).unwrap_or(f64::NAN);
        values.sort_by(|a, b| number(a).total_cmp(&number(b)));
    }
    values
}

fn cells(outline: &Outline, record: &SweepRecord, chosen: &[usize]) -> Markup {
    let (cells, results) = (&outline.cells, &record.results);
    let number = |cell: usize| Cell::count(cells[cell].index as u64);
    let mut table = HtmlTable::of(0..results.len()).figures("cell", "", number);
    for (at, axis) in outline.axes.iter().enumerate() {
        let help = (!matches!(axis.kind, ValueType::Text | ValueType::Boolean)).then_some("");
        table = table.column(&axis.path, help, &|cell| {
            let label = &cells[cell].labels[at];
            Cell::labelled(label, axis.kind.number(label))
        });
    }
    let runs = |cell: usize| results[cell].values.len();
    table = table.figures("runs", "replications", |cell| {
        Cell::count(runs(cell) as u64).bad_if(results[cell].precise == Some(false))
    });
    if results.iter().any(|result| result.compliance.is_some()) {
        table = table.words("objectives", |cell| verdict_mark(record.verdict(cell)));
    }
    for &at in chosen {
        table = table.figures(&record.figures[at].name, "", |cell| {
            let value = record.estimate(cell, at);
            Cell::estimate(record.figures[at].unit.into(), &value, None)
        });
    }
    let command = |cell: usize| copied(&outline.run_command(&cells[cell], runs(cell)));
    table = table.words("run", command);
    let more = record.figures.len() - chosen.len();
    html! {
        p.about { "± is half of the 95 % interval over the replications of a cell. The last column copies the command \
                   that reproduces the cell." }
        (table.draw("sheet"))
        @if more > 0 { p.about { "… and " (count(more as u64)) " more figures of each cell in sweep.csv." } }
    }
}
