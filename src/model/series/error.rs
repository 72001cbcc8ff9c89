//! Why a column of a CSV file cannot be read.

use crate::syntax::tree::truncated;

/// Help for a single bad value.
pub(super) const FIX_OR_REMOVE: &str = "correct the line, or remove it from the file";

/// Why a column cannot be read.
#[derive(Debug)]
pub(crate) struct ColumnError {
    /// Whether it is about the file as a whole, and not about the column.
    pub(crate) of_file: bool,
    /// The line of the file, if one cell is at fault.
    pub(crate) line: Option<u64>,
    pub(crate) message: String,
    pub(crate) help: Option<String>,
}

impl ColumnError {
    pub(super) fn of_file(message: impl Into<String>) -> Self {
        Self {
            of_file: true,
            line: None,
            message: message.into(),
            help: None,
        }
    }

    pub(super) fn of_column(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            of_file: false,
            line: None,
            message: message.into(),
            help: Some(help.into()),
        }
    }

    pub(super) fn no_csv(why: String) -> Self {
        Self::of_file(format!("the file is not CSV: {why}"))
    }

    pub(super) fn no_number(line: u64, cell: &str) -> Self {
        Self::of_cell(line, cell, "number", FIX_OR_REMOVE)
    }

    /// `expected` is what the cell should hold, such as "number".
    pub(super) fn of_cell(line: u64, cell: &str, expected: &str, help: &str) -> Self {
        let shown = truncated(cell);
        Self::of_column(
            format!("line {line} of the file has no {expected} in this column: `{shown}`"),
            help,
        )
    }
}
