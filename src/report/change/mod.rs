//! The verdict on a change in words: as a document, and as files.

pub(crate) mod chart;

use crate::sections::consequences;
use media::chart::Chart;
use media::data::DataTable;
use media::document::{Document, Media};
use media::style::Tone;
use media::units::amount::Amount;
use media::units::{joined, listed, only_if, plural};
use media::words::metric::{from_to, metric};
use media::{Error, File};
use study::change::{Change, ChangeCase, ChangeOutcome, ChangedFigure};

/// The most changes and remarks that a summary shows.
const SHOWN: usize = 4;

/// The verdict, and the cases that differ.
pub fn change_document(record: &Change) -> Document {
    Document::write(|doc| {
        doc.is_comment = true;
        doc.title(&title(record));
        let verdict = joined(
            &[headline(record), effect(record).unwrap_or_default()],
            "; ",
        );
        doc.verdict((tone(record.outcome), verdict), &changes(record));
        doc.only(Media::HTML, |doc| doc.items(2, &depends(record)));
        doc.pictures(vec![chart::picture(record)]);
        doc.html_section("figures", "Metrics");
        consequences::write(&record.consequences(), "change.csv", doc);
        doc.only(Media::SUMMARY, |doc| doc.items(2, &depends(record)));
        if let Some(worst) = record
            .cases
            .first()
            .filter(|it| it.outcome == ChangeOutcome::Worse)
        {
            doc.html_section("worst", "To reproduce the worst case");
            doc.only(Media::TERMINAL, |doc| doc.heading("To reproduce it"));
            doc.command(&worst.command);
        }
        doc.facts(&facts(record));
        doc.violations(record.violations);
        doc.warnings(&warnings(record));
    })
}

/// The Markdown, the table and the chart.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn change_files(record: &Change) -> Result<Vec<File>, Error> {
    let table = DataTable::of(all_figures(record))
        .text("case", |(case, _)| &case.name)
        .integer("replications", |(case, _)| case.replications.into())
        .text("metric", |(_, one)| &one.metric)
        .text("unit", |(_, one)| one.unit.name())
        .number("old", |(_, one)| Some(one.old))
        .number("new", |(_, one)| Some(one.new))
        .number("half_width", |(_, one)| Some(one.half_width))
        .number("tolerance", |(_, one)| Some(one.tolerance))
        .text("outcome", |(_, one)| one.outcome.name());
    let summary = File::new("change.md", change_document(record).markdown().into_bytes());
    let mut files = vec![summary, table.csv("change")?];
    files.extend(Chart::files(chart::draw(record)?));
    Ok(files)
}

fn all_figures(record: &Change) -> Vec<(&ChangeCase, &ChangedFigure)> {
    let cases = record.cases.iter();
    Vec::from_iter(cases.flat_map(|case| case.figures.iter().map(move |one| (case, one))))
}

pub(crate) fn title(record: &Change) -> String {
    format!("{} against {}", record.new, record.old)
}

/// `worse in 3 of 31 cases, better in 1`.
pub(crate) fn headline(record: &Change) -> String {
    let all = plural(record.cases.len() as u64, "case");
    let alike = record.cases.chunk_by(|a, b| a.outcome == b.outcome);
    let differing = alike.filter(|cases| cases[0].outcome != ChangeOutcome::Same);
    let counts = differing.enumerate().map(|(at, cases)| {
        let of = only_if(at == 0, format!(" of {all}"));
        format!("{} in {}{of}", cases[0].outcome.name(), cases.len())
    });
    match (listed(counts, 3, ", "), record.outcome) {
        (Some(counts), ChangeOutcome::Unclear) => format!("no regression was found; {counts}"),
        (Some(counts), _) => counts,
        (None, ChangeOutcome::Same) => format!("the same within the tolerances, in all {all}"),
        (None, _) => format!("no regression was found in {all} so far"),
    }
}

/// The metric that decides the first case with the verdict of the whole change.
fn effect(record: &Change) -> Option<String> {
    let is_clear = matches!(record.outcome, ChangeOutcome::Worse | ChangeOutcome::Better);
    let case = record
        .cases
        .iter()
        .find(|case| is_clear && case.outcome == record.outcome)?;
    let one = case.figures.first()?;
    let effect = from_to(&metric(&one.metric, true), one.unit, one.old, one.new);
    Some(format!("{effect} ({})", case.name))
}

fn changes(record: &Change) -> Vec<String> {
    let mut lines = Vec::from_iter(record.changes.iter().take(SHOWN).cloned());
    let rest = record.changes.len() - lines.len();
    lines.extend((rest > 0).then(|| format!("… and {rest} more in change.json")));
    lines
}

const fn tone(outcome: ChangeOutcome) -> Tone {
    match outcome {
        ChangeOutcome::Worse => Tone::Bad,
        ChangeOutcome::Better | ChangeOutcome::Same => Tone::Good,
        ChangeOutcome::Unclear => Tone::Warning,
    }
}

pub(crate) fn difference(one: &ChangedFigure) -> String {
    Amount::of(one.unit, one.new - one.old, Some(one.half_width)).signed()
}

fn depends(record: &Change) -> Vec<String> {
    let lines = record.depends.iter().take(SHOWN).map(|other| {
        let (path, case, outcome) = (&other.path, &other.case, other.outcome.name());
        format!(
            "if the assumed `{path}` is {}, {case} is {outcome}",
            other.value
        )
    });
    lines.collect()
}

fn facts(record: &Change) -> String {
    let runs = plural(record.runs.into(), "run");
    format!(
        "{runs}, in pairs with the same requests · seed {}",
        record.seed
    )
}

fn warnings(record: &Change) -> Vec<String> {
    let names = listed(&record.not_run, 2, ", ");
    let not_run = names.map(|names| format!("not run: {names}"));
    let not_judged = listed(&record.not_judged, SHOWN, "; ").map(|it| format!("not judged: {it}"));
    let own = record.warnings.iter().cloned();
    own.chain(not_run).chain(not_judged).collect()
}
