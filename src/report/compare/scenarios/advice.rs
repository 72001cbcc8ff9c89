//! Which setting to take for all scenarios, and where that is not enough.

use super::cells::TableCell;
use crate::compare::changes;
use crate::media::document::Document;
use crate::style::Tone;
use crate::units::{listed, only_if, quoted};
use crate::words::ranking::{Conditions, choice, reasons};
use itertools::{Itertools, chain};
use study::objectives::Verdict;
use study::{Figure, ScenarioTable, TableRow};

/// The most settings, scenarios or changes that a sentence names.
pub(super) const MAX_NAMED: usize = 3;
/// The advice mentions degraded responses from this share on; the table has all.
const NOTABLE: f64 = 0.01;

/// If it `is_whole`, it is for a record, which names all and has the changes in a table.
pub(super) fn write(table: &ScenarioTable, is_whole: bool, doc: &mut Document) {
    if !table.is_fair {
        return doc.verdict(
            (Tone::Plain, crate::compare::ranking::NO_ADVICE.to_owned()),
            &[],
        );
    }
    let settings = &table.scenarios[0].comparison.settings;
    let (best, baseline) = (&table.settings[0].name, &settings[0].name);
    let mut slos = TableCell::all(table)
        .filter_map(TableCell::compliance)
        .flat_map(|of| &of.objectives);
    let has_slos = slos.any(|slo| slo.objective.harm().is_none());
    let choice = only_if(
        settings.len() > 1,
        choice(&table.decision, best, baseline) + ". ",
    );
    let [own, before] = [best, baseline].map(|name| standing(table, name));
    let is_always_met = TableCell::all(table)
        .all(|cell| cell.column.name != *best || cell.verdict() == Some(Verdict::Met));
    let headline = if !has_slos {
        (
            Tone::Plain,
            format!("{choice}The model has no SLOs (`slo`) to judge by."),
        )
    } else {
        (
            if is_always_met {
                Tone::Good
            } else {
                Tone::Warning
            },
            format!("{choice}Its SLOs are {own}."),
        )
    };
    let against =
        (has_slos && own != before).then(|| format!("Those of `{baseline}` are {before}."));
    let own = settings.iter().find(|setting| setting.name == *best);
    let change = own
        .filter(|_| !is_whole)
        .and_then(|own| listed(changes(own, &settings[0]), MAX_NAMED, "; "))
        .map(|changes| format!("change: {changes}"));
    let scenarios = Conditions {
        is_whole,
        ..Conditions::scenarios(table.scenarios.iter().map(|row| &*row.name))
    };
    let decision = table.decision.map(|name| format!("`{name}`"));
    let reasons = reasons(&decision, &scenarios);
    doc.verdict(
        headline,
        &Vec::from_iter(chain!(against, reasons, degradation(table), change)),
    );
}

/// `met in all 3 scenarios`, `met in 1 and unclear in 2 of 3 scenarios`.
fn standing(table: &ScenarioTable, setting: &str) -> String {
    let cells = TableCell::all(table).filter(|cell| cell.column.name == setting);
    let verdicts = Vec::from_iter(cells.filter_map(TableCell::verdict));
    let counts = [Verdict::Met, Verdict::Unclear, Verdict::Missed].map(|verdict| {
        (
            verdict.name(),
            verdicts.iter().filter(|own| **own == verdict).count(),
        )
    });
    let all = table.scenarios.len();
    if let Some((verdict, _)) = counts.iter().find(|(_, count)| *count == all) {
        return match all {
            2 => format!("{verdict} in both scenarios"),
            _ => format!("{verdict} in all {all} scenarios"),
        };
    }
    let parts = counts.iter().filter(|(_, count)| *count > 0);
    format!(
        "{} of {all} scenarios",
        parts
            .map(|(verdict, count)| format!("{verdict} in {count}"))
            .join(" and ")
    )
}

/// The price of a fallback in the best setting, where it is highest.
fn degradation(table: &ScenarioTable) -> Option<String> {
    let own = table
        .scenarios
        .iter()
        .filter_map(|row| TableCell::of_row(table, row).next());
    let shares = own.filter_map(|cell| Some((cell.highest(Figure::Degraded)?, cell)));
    let (_, cell) = shares
        .filter(|(share, _)| *share >= NOTABLE)
        .max_by(|a, b| a.0.total_cmp(&b.0))?;
    Some(format!(
        "In `{}`, {} of its responses{} are degraded.",
        cell.row.name,
        cell.degraded()?,
        cell.most_degraded()
            .map(|name| format!(" to `{name}`"))
            .unwrap_or_default()
    ))
}

/// Names the scenarios in which all settings miss an SLO, and the command that finds a fix.
pub(super) fn write_next_step(table: &ScenarioTable, most: usize, doc: &mut Document) {
    let is_open = |row: &&TableRow| {
        TableCell::of_row(table, row).all(|cell| cell.verdict() == Some(Verdict::Missed))
    };
    let open = Vec::from_iter(table.scenarios.iter().filter(is_open));
    if let Some(names) = quoted(open.iter().map(|row| &row.name), most) {
        let finding = only_if(
            table.settings.len() > 1,
            format!("No setting meets the SLOs in {names}. "),
        );
        doc.gap();
        doc.say(&format!(
            "{finding}To find fixes for `{}`, run:",
            open[0].name
        ));
        doc.command(&open[0].explain);
    }
}
