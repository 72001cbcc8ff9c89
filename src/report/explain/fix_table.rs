//! The SLO at stake without a change and with each fix, under each condition of its test.

use super::cures::{price_of, title};
use crate::sections::slo_cells::{marked, short_percent, signs, slo_cell};
use itertools::{Itertools, chain};
use media::document::{Document, Table};
use media::units::{NOTHING, joined, listed};
use media::words::capital;
use media::words::ranking::lead;
use media::words::slo::label_of;
use study::explain::{Cure, CureSearch};
use study::objectives::{Objective, Verdict};
use study::{Criterion, FixTable, Stress, StressResult, at_stake};

/// Below this share of a loss, readers see a difference.
const MAX_SHARE_OF_LOSS: f64 = 0.9;
const MAX_DOUBLED: usize = 3;

#[derive(Clone, Copy)]
enum Row<'a> {
    NoChange,
    Fix(usize, &'a Cure),
    Declined(&'a Cure),
}

/// The SLO that the table shows; without one, it shows the lost work.
pub(crate) fn stake(search: &CureSearch) -> Option<&Objective> {
    Some(&at_stake(&search.table.as_ref()?.today.first()?.slos)?.objective)
}

/// A table with these fixes, the best policy if they all add capacity, and the user's changes that are no fixes.
pub(super) fn write(fixes: &[&Cure], search: &CureSearch, has_prices: bool, doc: &mut Document) {
    let Some(table) = search
        .table
        .as_ref()
        .filter(|_| fixes.len() + search.declined.len() > 0)
    else {
        return;
    };
    let fixes = Vec::from_iter(fixes.iter().copied().chain(&search.partial));
    let numbered = (1..).zip(&fixes).map(|(number, fix)| Row::Fix(number, fix));
    let rows = Vec::from_iter(chain!(
        [Row::NoChange],
        numbered,
        search.declined.iter().map(Row::Declined)
    ));
    let stake = stake(search);
    let cell = |row, column: usize| {
        let results = match row {
            Row::NoChange => &table.today,
            Row::Fix(_, fix) | Row::Declined(fix) => &fix.row.results,
        };
        results
            .get(column)
            .map_or((NOTHING.into(), None), |result| cell(result, stake))
    };
    let metric = stake.map_or("failed or late".to_owned(), label_of);
    let mut filled = Table::of(rows.iter().copied()).column(&metric, |row| match row {
        Row::NoChange => "no change".to_owned(),
        Row::Fix(number, fix) => format!("{number}. {}", title(fix)),
        Row::Declined(fix) => title(fix),
    });
    for (column, today) in table.today.iter().enumerate() {
        filled = filled.column(heading(today.condition, table), |row| {
            let (text, verdict) = cell(row, column);
            marked(text, verdict)
        });
    }
    let notes = |row| match row {
        Row::Fix(_, fix) => chain(
            price_of(fix, stake).into_iter().filter(|_| has_prices),
            ties(fix),
        )
        .collect(),
        Row::Declined(fix) => Vec::from_iter(
            fix.row
                .objection
                .iter()
                .map(|why| format!("no fix, because {why}")),
        ),
        Row::NoChange => Vec::from_iter(paradox(table)),
    };
    filled.notes(notes).with_wrapped_names().write(doc);
    let cells = rows.iter().cartesian_product(0..table.today.len());
    let signs = signs(&Vec::from_iter(
        cells.map(|(row, column)| cell(*row, column)),
    ));
    doc.note(&joined(
        &[
            &order(&fixes, table),
            &doubled(table).unwrap_or_default(),
            &signs,
        ],
        " ",
    ));
}

/// What the column of the larger fault has changed.
fn doubled(table: &FixTable) -> Option<String> {
    let mut cells = table.today.iter();
    let cell = cells.find(|cell| cell.condition == Stress::HarderTriggers)?;
    let changes = table.doubled.iter().map(|[path, today, new]| {
        let mut events = table.event_names.iter();
        let located = events
            .find_map(|(event, name)| Some((path.strip_prefix(event)?.strip_prefix('.')?, name)));
        match located {
            Some((key, name)) => format!("`{key}` {today} → {new} ({name})"),
            None => format!("`{path}` {today} → {new}"),
        }
    });
    let changes = listed(changes, MAX_DOUBLED, ", ")?;
    Some(format!(
        "{} is {changes}.",
        capital(heading(cell.condition, table))
    ))
}

/// A remark if the baseline does better with the larger fault, which would look like a mistake.
fn paradox(table: &FixTable) -> Option<String> {
    let cell = |condition| table.today.iter().find(|cell| cell.condition == condition);
    let (own, larger) = cell(Stress::AsWritten).zip(cell(Stress::HarderTriggers))?;
    let remark = if larger.simulated_s > own.simulated_s {
        "the larger fault has a longer run"
    } else {
        "the larger fault does less harm here"
    };
    (larger.lost_work.mean? < MAX_SHARE_OF_LOSS * own.lost_work.mean?).then(|| remark.to_owned())
}

fn heading(condition: Stress, table: &FixTable) -> &'static str {
    let has_fault = table
        .today
        .iter()
        .any(|cell| cell.condition == Stress::HarderTriggers);
    match condition {
        Stress::AsWritten if has_fault => "this fault",
        Stress::AsWritten => "this load",
        Stress::HarderTriggers => "fault ×2",
        Stress::MoreLoad => "load ×1.5",
    }
}

fn cell(result: &StressResult, stake: Option<&Objective>) -> (String, Option<Verdict>) {
    match stake {
        Some(stake) => slo_cell(stake, &result.slos),
        None => (lost_work(result), Some(result.verdict)),
    }
}

fn lost_work(result: &StressResult) -> String {
    result.lost_work.mean.map_or(NOTHING.into(), short_percent)
}

fn ties(fix: &Cure) -> Option<String> {
    listed(&fix.row.ties, usize::MAX, "; ")
        .map(|changes| format!("equally good in these runs: {changes}"))
}

/// What the cells do not show of the order: the ties, and the first place that the SLOs have not decided.
fn order(fixes: &[&Cure], table: &FixTable) -> String {
    let mut ranks = Vec::<Vec<usize>>::new();
    for (number, fix) in (1..).zip(fixes) {
        match ranks.last_mut().filter(|_| fix.row.is_tied) {
            Some(rank) => rank.push(number),
            None => ranks.push(vec![number]),
        }
    }
    let ties = ranks.iter().filter_map(|rank| {
        let (last, others) = rank.split_last().filter(|_| rank.len() > 1)?;
        Some(format!(
            "These runs cannot rank fixes {} and {last}.",
            others.iter().format(", ")
        ))
    });
    let columns = table
        .today
        .iter()
        .map(|cell| heading(cell.condition, table));
    let columns = Vec::from_iter(columns.map(str::to_owned));
    let reason = (1..)
        .zip(&fixes[1.min(fixes.len())..])
        .find_map(|(above, fix)| {
            let (row, number) = (&fix.row, above + 1);
            let is_visible = |it: &Criterion| matches!(it, Criterion::Slos | Criterion::Shortfall);
            let behind = row
                .behind
                .as_ref()
                .filter(|it| !is_visible(it.probable.as_ref().unwrap_or(&it.criterion)))?;
            Some(lead(
                &format!("Fix {above}"),
                &behind.named(format!("fix {number}")),
                &columns,
            ))
        });
    ties.chain(reason).join(" ")
}

/// A row of that table in one line.
pub(crate) fn in_words(fix: &Cure, search: &CureSearch) -> Option<String> {
    let (table, stake) = search.table.as_ref().zip(stake(search))?;
    let each = fix.row.results.iter().map(|result| {
        let (text, _) = slo_cell(stake, &result.slos);
        format!("{text} ({})", heading(result.condition, table))
    });
    listed(each, usize::MAX, "; ").map(|all| format!("{}: {all}", label_of(stake)))
}
