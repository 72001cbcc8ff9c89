//! The differences of a sweep's cells from the baseline that its experiment states, as a table.

use super::names::{Names, heading};
use itertools::Itertools;
use media::document::{Cell, Document, Table};
use media::style::Tone;
use media::units::amount::Amount;
use media::words::shorten::broken;
use study::CellDifference;
use study::compare::Verdict;
use study::sweep::{Outline, SweepRecord};

/// Further cells are only in the report and in differences.csv.
const MAX_ROWS: usize = 60;
/// About the width of a difference with its interval.
const HEADING_WIDTH: usize = 18;

pub(super) fn write(outline: &Outline, record: &SweepRecord, doc: &mut Document) {
    let stated = &record.design.baseline;
    if stated.is_empty() {
        return;
    }
    let (order, main) = super::choice::in_order(outline, record);
    let all = CellDifference::all(outline, record, &order[..main]);
    let Some(first) = all.first() else { return };
    let (names, axes) = (Names::stated(outline, record), 0..outline.axes.len());
    let fixed = Vec::from_iter(
        outline
            .axes
            .iter()
            .positions(|axis| stated.contains_key(&axis.path)),
    );
    doc.section(
        "differences",
        &format!("Differences from {}", names.of_cell(first.baseline, &fixed)),
    );
    let mut table =
        Table::of(all.chunks(main))
            .id("differences-table")
            .column(&names.axes.join(", "), |row| {
                axes.clone()
                    .map(|axis| names.label(row[0].cell, axis))
                    .join(", ")
            });
    for (column, figure) in order[..main].iter().enumerate() {
        table = table.column(&broken(heading(record, *figure), HEADING_WIDTH), |row| {
            cell(&row[column], record)
        });
    }
    table
        .summary_rows(|at, _| at < MAX_ROWS)
        .in_blocks()
        .write(doc);
    doc.more(all.len() / main, MAX_ROWS, "in differences.csv");
    doc.note("* is more than chance. All intervals hold together with 95 % confidence.");
}

fn cell(own: &CellDifference, record: &SweepRecord) -> Cell {
    let (sign, tone) = match own.verdict {
        Verdict::Better => (" *", Tone::Good),
        Verdict::Worse => (" *", Tone::Bad),
        Verdict::More | Verdict::Less => (" *", Tone::Plain),
        _ => ("", Tone::Plain),
    };
    let half_width = own.difference.half_width();
    let text = own
        .difference
        .mean
        .map(|mean| Amount::of(record.figures[own.figure].unit, mean, half_width).signed() + sign);
    Cell::from(text).toned(tone).sorted_by(own.difference.mean)
}
