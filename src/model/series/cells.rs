//! The cells of a column, and what they show of its numbers and dates.

use super::date::{DayOrder, DayOrderEvidence};
use super::error::ColumnError;
use super::header::{self, ColumnPosition};
use super::number::{Decimal, DecimalEvidence, split, unit};
use super::rows::{NO_SEPARATOR, Sheet};
use super::total::LastRow;
use super::used::UsedColumn;
use crate::syntax::tree::truncated;

/// The cells of a column that was found.
pub(crate) struct Cells<'t> {
    sheet: Sheet<'t>,
    position: ColumnPosition,
    /// The decimal sign, if the model states it.
    given: Option<Decimal>,
}

impl<'t> Cells<'t> {
    /// Finds a column by its name in the header, or its number, counted from 1.
    pub(crate) fn find(
        text: &'t str,
        name: &str,
        given: Option<Decimal>,
    ) -> Result<Self, ColumnError> {
        let mut sheet = Sheet::new(text);
        header::check_commas(&mut sheet, name, given)?;
        let position = header::find(&sheet, name)?;
        Ok(Self {
            sheet,
            position,
            given,
        })
    }

    pub(crate) fn used(&self) -> UsedColumn {
        UsedColumn {
            separator: self.sheet.separator,
            index: self.position.index,
            first: self.position.first,
        }
    }

    /// The decimal sign of its numbers.
    pub(super) fn decimal(&self) -> Result<Decimal, ColumnError> {
        let mut signs = DecimalEvidence::default();
        self.cells(&mut |line, cell, _| {
            signs.see(line, cell);
            Ok(())
        })?;
        let has_comma_locale = matches!(self.sheet.separator, ';' | '\t' | NO_SEPARATOR);
        signs.decide(self.given, has_comma_locale)
    }

    pub(super) fn day_order(&self) -> Result<DayOrder, ColumnError> {
        let mut days = DayOrderEvidence::default();
        self.cells(&mut |line, cell, _| {
            if cell.contains(':') {
                days.see(line, cell);
            }
            Ok(())
        })?;
        days.decide()
    }

    /// Every cell from the first value on, with its line and its row.
    fn cells(
        &self,
        each: &mut dyn FnMut(u64, &str, &csv::StringRecord) -> Result<(), ColumnError>,
    ) -> Result<(), ColumnError> {
        let mut rows = self.sheet.rows();
        for _ in 0..self.position.first {
            rows.next().map_err(ColumnError::no_csv)?;
        }
        while let Some((line, row)) = rows.next().map_err(ColumnError::no_csv)? {
            let cell = row.get(self.position.index).unwrap_or("");
            each(line, cell, row).map_err(|error| ColumnError {
                line: Some(line),
                ..error
            })?;
        }
        Ok(())
    }

    /// Passes on every value, and gets its number back; refuses rows that do not fit, and totals.
    pub(super) fn each(
        &self,
        unit_of_numbers: Option<f64>,
        value: &mut dyn FnMut(u64, &str) -> Result<f64, ColumnError>,
    ) -> Result<(), ColumnError> {
        let (mut count, mut sum) = (0u64, 0.0);
        let mut last = LastRow::default();
        let mut first = true;
        self.cells(&mut |line, cell, row| {
            if std::mem::take(&mut first) {
                if cell.parse::<f64>().is_err() && unit(cell).is_some() {
                    return same_unit(line, cell, unit_of_numbers);
                }
                if split(cell).1.is_empty() {
                    self.check_header(unit_of_numbers)?;
                }
            }
            self.check_width(line, row)?;
            if cell.is_empty() {
                return Err(ColumnError::of_column(
                    format!("line {line} of the file has an empty cell in this column"),
                    "fill it in, or remove the line from the file",
                ));
            }
            let number = value(line, cell)?;
            last.keep(line, number, sum, count, self.position.index, row);
            count += 1;
            sum += number;
            Ok(())
        })?;
        if count == 0 {
            return Err(ColumnError::of_file("the file has no rows"));
        }
        last.check()
    }

    /// Checks that a unit in the header, as in `latency (s)`, agrees with the model.
    fn check_header(&self, unit_of_numbers: Option<f64>) -> Result<(), ColumnError> {
        let name = self.position.name.trim_end_matches([')', ']', ' ']);
        // A whole name such as `s` may mean something else, and `min` also the minimum.
        let word = name.rsplit_once([' ', '_', '-', '.', '(', '[']);
        let word = word.filter(|(_, word)| !word.eq_ignore_ascii_case("min"));
        let given = word.and_then(|(_, word)| unit(word));
        if given.is_none() || unit_of_numbers.is_none() || given == unit_of_numbers {
            return Ok(());
        }
        Err(ColumnError::of_column(
            format!(
                "the name of the column `{}` implies a different unit from the model's",
                truncated(&self.position.name)
            ),
            "correct `unit`, or rename the column in the file",
        ))
    }

    fn check_width(&self, line: u64, row: &csv::StringRecord) -> Result<(), ColumnError> {
        let (width, cells) = (self.position.width, row.len());
        if cells <= width || row.iter().skip(width).all(str::is_empty) {
            return Ok(());
        }
        Err(ColumnError::of_column(
            format!(
                "line {line} of the file has {cells} cells, more than the {width} of its header"
            ),
            "a separator within a number or a string begins a new cell: put such cells in quotes, or separate the \
             cells by semicolons",
        ))
    }
}

/// Checks that a row of units below the header agrees with the model.
fn same_unit(line: u64, cell: &str, unit_of_numbers: Option<f64>) -> Result<(), ColumnError> {
    if unit(cell) == unit_of_numbers {
        return Ok(());
    }
    Err(ColumnError::of_column(
        format!(
            "line {line} of the file gives this column the unit `{cell}`, which differs from the model's"
        ),
        "correct `unit`, or remove the line from the file",
    ))
}
