//! Simulated figures beside known ones.

use media::document::{Cell, Document, Media, Table};
use media::page::Page;
use media::style::{Style, Tone};
use media::units::NOTHING;
use media::units::interval::figure_within;
use study::Unit;
use study::record::Estimate;
use study::validation::{CheckedFigure, median_error};

/// The group of the known answers that only repeat an input of their model.
pub const REPEATED_INPUT: &str = "input";

/// The number of figures that agree, and a table for each group.
pub fn document(comparisons: &[CheckedFigure]) -> Document {
    Document::write(|doc| write(comparisons, doc))
}

pub(crate) fn write(comparisons: &[CheckedFigure], doc: &mut Document) {
    let mark = |c: &CheckedFigure| mark(c.agrees());
    let counted = comparisons
        .iter()
        .filter(|figure| figure.known.group != REPEATED_INPUT);
    doc.paragraph(Tone::Plain, 0, &headline(&Vec::from_iter(counted.cloned())));
    for group in groups(comparisons) {
        Table::of(group)
            .column("metric", |c| c.known.what.clone())
            .column("expected", |c| cells(c)[0].clone())
            .column("simulated", |c| {
                Cell::beside(c.unit.into(), around(c.simulated, c.half, c.unit), None)
            })
            .column("error", |c| (cells(c)[2].clone(), mark(c).1))
            .column("", mark)
            .about("agrees")
            .column_in(Media::WIDE, "source", |c| c.known.source.clone())
            .section(title(&group[0].known.group), doc);
    }
}

/// A few lines: how many figures agree with traces, and the first that do not. `undecided` others cannot be judged.
pub fn summary(comparisons: &[CheckedFigure], undecided: usize, style: &Style) -> String {
    const SHOWN: usize = 4;
    let out: Vec<&CheckedFigure> = comparisons.iter().filter(|c| !c.agrees()).collect();
    Page::write(style, |page| {
        if comparisons.is_empty() {
            let text = "not checked: the traces have too few requests";
            return page.line(Tone::Warning, 0, text);
        }
        let (mark, tone) = mark(out.is_empty());
        let mut text = format!(
            "{mark} latency against the traces: {}",
            headline(comparisons)
        );
        if undecided > 0 {
            text += &format!("; {undecided} more cannot be judged");
        }
        page.line(tone, 0, &text);
        for comparison in out.iter().take(SHOWN) {
            let (what, [traced, simulated, _]) = (&comparison.known.what, cells(comparison));
            let text = format!("{what}: {traced} traced, {simulated} in the model");
            page.line(Tone::Plain, 2, &text);
        }
    })
}

fn mark(agrees: bool) -> (&'static str, Tone) {
    let tone = if agrees { Tone::Good } else { Tone::Bad };
    (tone.sign(), tone)
}

/// How many figures disagree, and the one that is furthest off; `None` if all agree.
pub fn disagreement(comparisons: &[CheckedFigure]) -> Option<String> {
    let out = Vec::from_iter(comparisons.iter().filter(|c| !c.agrees()));
    let distance = |figure: &CheckedFigure| figure.error().map_or(f64::INFINITY, f64::abs);
    let worst = out
        .iter()
        .max_by(|a, b| distance(a).total_cmp(&distance(b)))?;
    let [measured, simulated, _] = cells(worst);
    Some(format!(
        "{} of {} metrics disagree; {}: {measured} measured, {simulated} in the model",
        out.len(),
        comparisons.len(),
        worst.known.what
    ))
}

/// The number of figures that agree, and the errors.
fn headline(comparisons: &[CheckedFigure]) -> String {
    let agree = comparisons.iter().filter(|c| c.agrees()).count();
    let percent = |error: f64| format!("{:.1} %", error * 100.0);
    let median = median_error(comparisons).map_or(NOTHING.into(), percent);
    format!(
        "{agree} of {} metrics agree; the median error is {median}",
        comparisons.len()
    )
}

fn groups(comparisons: &[CheckedFigure]) -> impl Iterator<Item = &[CheckedFigure]> {
    comparisons.chunk_by(|a, b| a.known.group == b.known.group)
}

fn title(group: &str) -> &str {
    match group {
        "closed form" => "Exact results of queueing and reliability theory",
        "server" => "Real servers",
        REPEATED_INPUT => "Not counted: metrics that only repeat an input of their model",
        "trace" => "Traces",
        "step" => "Steps of load",
        "fitted" => "Metrics that were fitted",
        "held back" => "Metrics that were not used for fitting",
        other => other,
    }
}

/// The expected and the simulated value with their intervals, and the error.
fn cells(comparison: &CheckedFigure) -> [String; 3] {
    let known = &comparison.known;
    let with =
        |mean, half| figure_within(around(mean, half, comparison.unit), comparison.unit, None);
    let percent = |error: f64| format!("{:+.1} %", error * 100.0);
    [
        with(Some(known.expected), Some(known.spread)),
        with(comparison.simulated, comparison.half),
        comparison.error().map_or(NOTHING.into(), percent),
    ]
}

/// The possible values within a half-width of a mean.
fn around(mean: Option<f64>, half: Option<f64>, unit: Unit) -> Estimate {
    let (least, most) = unit.bounds();
    let [low, high] = [-1.0, 1.0].map(|sign| Some((mean? + sign * half?).clamp(least, most)));
    Estimate { mean, low, high }
}
