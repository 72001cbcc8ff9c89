//! The results of a load test in a CSV file of any length, row by row.

use ::table::{DayOrder, Decimal, Timestamp, unix_seconds};
use std::io::BufRead;
use system::ParseError;

pub(super) struct Table<'a> {
    table: ::table::Table<'a>,
    /// Whether the file ends in the middle of a row.
    pub(super) is_cut_off: bool,
}

impl<'a> Table<'a> {
    /// Begins at the header that has the first two of these columns, and returns the positions of all.
    pub(super) fn new<const N: usize>(
        content: &'a mut dyn BufRead,
        columns: [&str; N],
    ) -> Result<(Self, [usize; N]), ParseError> {
        let why = || {
            format!(
                "no line names the columns `{}` and `{}`",
                columns[0], columns[1]
            )
        };
        let table = ::table::Table::with_columns(content, &columns[..2])?;
        let table = table.ok_or_else(|| ParseError::at(1, why()))?;
        let (table, mut positions) = (
            Self {
                table,
                is_cut_off: false,
            },
            [0; N],
        );
        for (position, name) in positions.iter_mut().zip(columns) {
            let why = format!("the column `{name}` is missing: export the results with it");
            *position = table.column(name).ok_or_else(|| table.mistake(why))?;
        }
        Ok((table, positions))
    }

    pub(super) fn column(&self, name: &str) -> Option<usize> {
        self.table.header.column(name)
    }

    /// Moves to the next row that has data; `false` at the end.
    pub(super) fn next(&mut self) -> Result<bool, ParseError> {
        let has_row = self.table.advance()?;
        if has_row && self.table.row().cells.len() < self.table.header.cells.len() {
            let short =
                self.mistake("this row has fewer cells than the header: correct or remove it");
            self.is_cut_off = !self.table.advance()?;
            return if self.is_cut_off {
                Ok(false)
            } else {
                Err(short)
            };
        }
        Ok(has_row)
    }

    /// A cell of the row; empty without such a column.
    pub(super) fn text(&self, column: impl Into<Option<usize>>) -> &str {
        self.table.row().cell(column)
    }

    /// A number that is not negative.
    pub(super) fn number(&self, column: usize) -> Result<f64, ParseError> {
        let text = self.text(column);
        let with_comma = || match Decimal::of([(0, text)], true).ok()?.read(text) {
            Some((number, "")) if self.table.has_comma_locale => Some(number),
            _ => None,
        };
        let number = text.parse().ok().or_else(with_comma);
        let allowed = "a number of at least 0 without separators of thousands, such as 1234.5";
        (number.filter(|number| (0.0..1e19).contains(number)))
            .ok_or_else(|| self.wrong(column, allowed))
    }

    /// A number that its tool writes without decimals, so that `1.234` is a thousand.
    pub(super) fn whole(&self, column: usize) -> Result<f64, ParseError> {
        match self.text(column).split_once('.') {
            Some((_, rest)) if rest.len() == 3 => {
                Err(self.wrong(column, "a whole number without separators of thousands"))
            }
            _ => self.number(column),
        }
    }

    /// A time in seconds.
    pub(super) fn time(&self, column: usize) -> Result<f64, ParseError> {
        let text = self.text(column);
        // A spreadsheet has rounded it.
        let is_rounded = text.contains("E+") && text.len() < 14;
        let time = self
            .number(column)
            .ok()
            .map(unix_seconds)
            .or_else(|| date(text));
        let allowed = "a Unix time with all its digits, or a date such as 2026-03-01 12:00:00.250";
        time.filter(|_| !is_rounded)
            .ok_or_else(|| self.wrong(column, allowed))
    }

    pub(super) fn wrong(&self, column: usize, allowed: &str) -> ParseError {
        self.mistake(format!(
            "`{}` must be {allowed}",
            self.table.header.cell(column)
        ))
    }

    fn mistake(&self, message: impl ToString) -> ParseError {
        ParseError::at(self.table.row().line as usize, message)
    }
}

/// The seconds of a date that begins with its year.
pub(super) fn date(text: &str) -> Option<f64> {
    text.get(..4)?.parse::<u16>().ok()?;
    Some(Timestamp::read(text, DayOrder::DayFirst)?.ok()?.seconds())
}
