//! The cells of a forecast, from a CSV file or a sheet.

use itertools::Itertools;
use sorted::Ordered;
use std::collections::BTreeMap;
use table::error::quoted;
use table::rows::{Row, Rows, separator_of};
use table::words::is_formula_error;
use table::{Decimal, Error, Unit, split};

#[derive(Clone, Default, Debug)]
pub(super) struct Cell {
    pub(super) line: u64,
    /// The first is 1.
    pub(super) column: u32,
    pub(super) text: String,
}

impl Cell {
    /// Its text without a sign for "about", and without a comment.
    pub(super) fn figure(&self) -> &str {
        let text = self.text.split(" #").next().unwrap_or_default();
        text.trim_start_matches(['~', '≈'])
            .trim_end_matches('*')
            .trim()
    }

    /// A number with at most a unit, or a formula that should have given one.
    pub(super) fn is_number(&self) -> bool {
        let (number, rest) = split(self.figure());
        let has_digit = number.contains(|sign: char| sign.is_ascii_digit());
        let has_only_unit =
            !rest.contains(char::is_numeric) && Unit::with_other_words(rest).1.is_empty();
        has_digit && has_only_unit || self.text.starts_with('=') || is_formula_error(&self.text)
    }

    /// An error that quotes it, and goes on to say what it is.
    pub(super) fn wrong(&self, what: &str) -> Error {
        Error::new(format!("{} {what}", quoted(&self.text))).at(self.line)
    }
}

/// The cells of a sheet, without its empty rows and columns.
pub(super) struct Grid {
    pub(super) rows: Vec<Vec<Cell>>,
    pub(super) columns: Vec<Vec<Cell>>,
    /// The sign that goes with the file's separator, for numbers such as `1,050`.
    pub(super) decimal: Decimal,
}

impl Grid {
    pub(super) const MAX_CELLS: usize = 200_000;

    pub(super) fn of_text(text: &str) -> Result<Self, Error> {
        let separator = separator_of(text);
        let rows = Rows::of_text(text, separator).all(Self::MAX_CELLS + 1)?;
        let cells = rows.into_iter().flat_map(|Row { line, cells }| {
            let numbered = (1..).zip(cells);
            numbered.map(move |(column, text)| Cell { line, column, text })
        });
        match separator {
            ';' => Self::of(cells, Decimal::Comma),
            _ => Self::of(cells, Decimal::Point),
        }
    }

    pub(super) fn of(cells: impl Iterator<Item = Cell>, decimal: Decimal) -> Result<Self, Error> {
        let filled = cells
            .filter(|it| !it.text.is_empty())
            .take(Self::MAX_CELLS + 1);
        let mut texts = BTreeMap::from_iter(filled.map(|it| ((it.line, it.column), it.text)));
        let lines = Vec::from_iter(texts.keys().map(|it| it.0).dedup());
        let numbers = Vec::from_iter(texts.keys().map(|it| it.1).ordered().dedup());
        if lines.len() * numbers.len() > Self::MAX_CELLS {
            let error = Error::new(format!(
                "a forecast may have at most {} cells",
                Self::MAX_CELLS
            ));
            return Err(error.help("keep one line for each month"));
        }
        let rows = Vec::from_iter(lines.iter().map(|&line| {
            Vec::from_iter(numbers.iter().map(|&column| {
                let text = texts.remove(&(line, column)).unwrap_or_default();
                Cell { line, column, text }
            }))
        }));
        let columns =
            (0..numbers.len()).map(|at| Vec::from_iter(rows.iter().map(|row| row[at].clone())));
        Ok(Self {
            columns: columns.collect(),
            rows,
            decimal,
        })
    }
}
