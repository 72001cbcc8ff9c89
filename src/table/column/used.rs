//! A copy of a table that has only what a model reads. The rest of an access log is nobody's business.

use crate::rows::{NO_SEPARATOR, Rows};

/// A column that a model has read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct UsedColumn {
    pub(super) separator: char,
    /// Counted from 0.
    pub(super) index: usize,
    /// The number of rows before its first value.
    pub(super) first: usize,
}

/// The table with these columns and their headers. All other cells are empty, so that the columns keep their numbers.
pub fn only_columns(text: &str, columns: &[UsedColumn]) -> String {
    let Some(&UsedColumn { separator, .. }) = columns.first() else {
        return String::new();
    };
    let (mut rows, mut number) = (Rows::of_text(text, separator), 0);
    // Both say that a comma may be a decimal sign.
    let separator = if separator == NO_SEPARATOR {
        ';'
    } else {
        separator
    };
    let mut copy = csv::WriterBuilder::new()
        .flexible(true)
        .delimiter(separator as u8)
        .from_writer(format!("sep={separator}\n").into_bytes());
    while let Ok(Some(row)) = rows.next() {
        number += 1;
        let cells = row.cells.iter().enumerate().map(|(index, cell)| {
            let is_read = |it: &UsedColumn| it.index == index && number >= it.first;
            if columns.iter().any(is_read) {
                cell
            } else {
                ""
            }
        });
        if cells.clone().any(|cell| !cell.is_empty()) {
            copy.write_record(cells).expect("it writes into memory");
        }
    }
    let copy = copy.into_inner().expect("it writes into memory");
    String::from_utf8(copy).expect("its cells are text")
}
