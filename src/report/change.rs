//! The verdict on a change in words: as a page for the terminal, as Markdown for a pull request, and as files.

use crate::chart::{self, Chart};
use crate::columns::DataTable;
use crate::compare::sentences::{Amount, metric};
use crate::page::Page;
use crate::style::{Style, Tone};
use crate::units::{figure, listed, plural};
use crate::{Error, File, markdown};
use study::change::{Change, ChangeCase, ChangeOutcome, ChangedFigure};

/// The most cases of each outcome that a summary shows.
const SHOWN: usize = 4;

/// The verdict, and the cases that differ.
pub fn change_page(record: &Change, style: &Style) -> String {
    Page::write(style, |page| {
        page.heading(&title(record));
        let verdict = tone(record.outcome);
        page.item(
            verdict,
            2,
            &format!("{} {}", verdict.sign(), headline(record)),
        );
        for (at, (case, one)) in differing(record).enumerate() {
            if at == 0 {
                page.blank();
            }
            let (tone, (old, new)) = (tone(case.outcome), values(one));
            let (name, outcome) = (&case.name, case.outcome.name());
            let figure = format!("{} {old} → {new} ({})", name_of(one), difference(one));
            page.item(
                tone,
                2,
                &format!("{} {name}: {outcome}, {figure}", tone.sign()),
            );
        }
        for line in depends(record) {
            page.item(Tone::Plain, 2, &line);
        }
        if let Some(command) = command(record) {
            page.heading("To see it");
            // One line, so that it can be copied.
            page.line(Tone::Plain, 2, &style.printable(command));
        }
        page.blank();
        page.paragraph(Tone::Faint, 0, &facts(record));
        page.warnings(&warnings(record));
    })
}

/// The same in a few lines of Markdown.
pub fn change_markdown(record: &Change) -> String {
    let sign = tone(record.outcome).sign();
    let [title, headline] = [title(record), headline(record)].map(|it| markdown::text(&it));
    let mut parts = vec![format!("**{sign} {title}: {headline}**")];
    let rows = differing(record).map(|(case, one)| {
        let ((old, new), outcome) = (values(one), case.outcome.name().to_owned());
        let cells = [
            case.name.clone(),
            outcome,
            name_of(one),
            old,
            new,
            difference(one),
        ];
        format!("\n| {} |", cells.map(|it| markdown::text(&it)).join(" | "))
    });
    let rows = String::from_iter(rows);
    if !rows.is_empty() {
        let head = "| case | verdict | figure | before | after | difference |";
        parts.push(format!(
            "{head}\n| --- | --- | --- | ---: | ---: | ---: |{rows}"
        ));
    }
    let notes = depends(record).chain(warnings(record));
    let notes =
        Vec::from_iter(notes.map(|it| format!("- {}", markdown::text(&it.replace('`', "")))));
    parts.extend((!notes.is_empty()).then(|| notes.join("\n")));
    parts.push(markdown::text(&facts(record)));
    parts.extend(command(record).map(markdown::command));
    parts.join("\n\n") + "\n"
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
    let summary = File::new("change.md", change_markdown(record).into_bytes());
    let mut files = vec![summary, table.csv("change")?];
    files.extend(Chart::files(chart::change(record)?));
    Ok(files)
}

pub(crate) fn all_figures(record: &Change) -> Vec<(&ChangeCase, &ChangedFigure)> {
    let cases = record.cases.iter();
    Vec::from_iter(cases.flat_map(|case| case.figures.iter().map(move |one| (case, one))))
}

/// The first cases of each outcome but `same`, each with the figure that decides.
fn differing(record: &Change) -> impl Iterator<Item = (&ChangeCase, &ChangedFigure)> {
    let alike = record.cases.chunk_by(|a, b| a.outcome == b.outcome);
    let shown = alike.flat_map(|cases| cases.iter().take(SHOWN));
    let shown = shown.filter(|case| case.outcome != ChangeOutcome::Same);
    shown.filter_map(|case| Some((case, case.figures.first()?)))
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
        let of = if at == 0 {
            format!(" of {all}")
        } else {
            String::new()
        };
        format!("{} in {}{of}", cases[0].outcome.name(), cases.len())
    });
    match (listed(counts, 3, ", "), record.outcome) {
        (Some(counts), ChangeOutcome::Unclear) => format!("no regression was found; {counts}"),
        (Some(counts), _) => counts,
        (None, ChangeOutcome::Same) => format!("the same within the tolerances, in all {all}"),
        (None, _) => format!("no regression was found in {all} so far"),
    }
}

pub(crate) const fn tone(outcome: ChangeOutcome) -> Tone {
    match outcome {
        ChangeOutcome::Worse => Tone::Bad,
        ChangeOutcome::Better | ChangeOutcome::Same => Tone::Good,
        ChangeOutcome::Unclear => Tone::Warning,
    }
}

pub(crate) fn name_of(one: &ChangedFigure) -> String {
    match one.metric.strip_suffix(".full_answers") {
        Some(workload) => format!("full answers of {workload}"),
        None if one.metric == "orders.lost" => {
            "incomplete orders that are reported as done".to_owned()
        }
        None => metric(&one.metric, true),
    }
}

/// Before and after.
pub(crate) fn values(one: &ChangedFigure) -> (String, String) {
    let shown = |value| figure(value, one.unit, None);
    (shown(one.old), shown(one.new))
}

pub(crate) fn difference(one: &ChangedFigure) -> String {
    Amount::of(one.unit, one.new - one.old, Some(one.half_width)).signed()
}

pub(crate) fn depends(record: &Change) -> impl Iterator<Item = String> {
    record.depends.iter().take(SHOWN).map(|it| {
        let (case, outcome) = (&it.case, it.outcome.name());
        format!(
            "if the assumed `{}` is {}, {case} is {outcome}",
            it.path, it.value
        )
    })
}

/// That of the worst case.
pub(crate) fn command(record: &Change) -> Option<&str> {
    let worst = record
        .cases
        .first()
        .filter(|it| it.outcome == ChangeOutcome::Worse);
    worst.map(|case| &*case.command)
}

pub(crate) fn facts(record: &Change) -> String {
    let runs = plural(record.runs.into(), "run");
    format!(
        "{runs}, in pairs with the same requests · seed {}",
        record.seed
    )
}

pub(crate) fn warnings(record: &Change) -> Vec<String> {
    let names = listed(record.not_run.iter().cloned(), 2, ", ");
    let is_stopped = record.warnings.iter().any(|it| it.starts_with("stopped"));
    let why = if is_stopped {
        ""
    } else {
        ", to keep this quick"
    };
    let not_run = names.map(|names| format!("not run{why}: {names}"));
    let not_judged = listed(record.not_judged.iter().cloned(), SHOWN, "; ")
        .map(|it| format!("not judged: {it}"));
    record
        .warnings
        .iter()
        .cloned()
        .chain(not_run)
        .chain(not_judged)
        .collect()
}
