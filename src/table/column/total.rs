//! Finds a total in the last row, which spreadsheets often add.

use crate::{Error, Row};

/// The last row, which may be a total of the others.
#[derive(Default)]
pub(super) struct LastRow {
    line: u64,
    is_sum: bool,
    /// Whether its label is a word for a total.
    is_named: bool,
    /// How many rows have such a label; if several do, they are data.
    named: u64,
    /// Whether an earlier row has a label.
    labelled: bool,
}

impl LastRow {
    /// Replaces the last row; `sum` and `count` are those of the rows before it.
    pub(super) fn keep(&mut self, number: f64, sum: f64, count: u64, index: usize, row: &Row) {
        self.line = row.line;
        let others = row
            .cells
            .iter()
            .enumerate()
            .filter(|(other, _)| *other != index);
        let label = others
            .map(|(_, cell)| &**cell)
            .find(|cell| !cell.is_empty());
        self.is_named = label.is_some_and(names_a_total);
        self.named += u64::from(self.is_named);
        let alone = self.labelled && label.is_none();
        self.is_sum = alone && count > 1 && (number - sum).abs() <= 1e-9 * sum.abs();
        self.labelled |= label.is_some();
    }

    pub(super) fn check(&self) -> Result<(), Error> {
        let is_total = self.is_sum || self.is_named && self.named == 1;
        if !is_total {
            return Ok(());
        }
        let error = Error::new("the last row looks like a total of the others").at(self.line);
        Err(error.help("remove it from the file"))
    }
}

pub(super) fn names_a_total(label: &str) -> bool {
    const TOTALS: [&str; 16] = [
        "total",
        "totals",
        "grand total",
        "sum",
        "subtotal",
        "average",
        "avg",
        "mean",
        "median",
        "summe",
        "gesamt",
        "mittelwert",
        "somme",
        "moyenne",
        "suma",
        "media",
    ];
    let label = label.trim_end_matches([':', ' ']);
    TOTALS.iter().any(|total| total.eq_ignore_ascii_case(label))
}
