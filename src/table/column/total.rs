//! Finds a total in the last row, which spreadsheets often add.

use crate::Row;
use crate::words::sums_up;

/// The rows so far.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) count: u64,
    sum: f64,
    has_labels: bool,
    /// If several rows are labelled as a total, they are data.
    has_named_total: bool,
    /// The line of the last row, if that looks like a total of the others.
    pub(super) total: Option<u64>,
}

impl Tally {
    /// Adds a row, whose cell at `index` has this number.
    pub(super) fn add(&mut self, row: &Row, index: usize, number: f64) {
        let mut cells = row.cells.iter().enumerate();
        let label = cells.find(|(at, cell)| *at != index && !cell.is_empty());
        let is_named = label.is_some_and(|(_, cell)| names_a_total(cell));
        let is_sum = self.count > 1 && (number - self.sum).abs() <= 1e-9 * self.sum.abs();
        let lacks_label = self.has_labels && label.is_none();
        let is_total = is_named && !self.has_named_total || is_sum && lacks_label;
        self.total = is_total.then_some(row.line);
        self.count += 1;
        self.sum += number;
        self.has_labels |= label.is_some();
        self.has_named_total |= is_named;
    }
}

pub(super) fn names_a_total(label: &str) -> bool {
    let label = label.trim_end_matches([':', ' ']).to_lowercase();
    sums_up(label.trim_start_matches("grand "))
}
