//! A column that a model names, by its heading or its number.

mod counts;
mod dated;
mod header;
mod total;
mod used;

use crate::error::quoted;
use crate::rows::{NO_SEPARATOR, Row, Rows};
use crate::{DayOrder, Decimal, Error, nanoseconds, split};
use header::ColumnPosition;
use total::Tally;

pub use counts::{Counts, Period};
pub use used::{UsedColumn, only_columns};

/// A column that was found.
pub struct Column<'t> {
    text: &'t str,
    separator: char,
    position: ColumnPosition,
    /// The decimal sign, if the model states it.
    given: Option<Decimal>,
}

impl<'t> Column<'t> {
    /// Finds a column by its name in the header, or its number, counted from 1. `suggest` gives the help for a name that is
    /// not among those of the header.
    ///
    /// # Errors
    /// The file has no such column, or several.
    pub fn find(
        text: &'t str,
        name: &str,
        given: Option<Decimal>,
        suggest: impl Fn(&[&str]) -> String,
    ) -> Result<Self, Error> {
        let separator = header::separator(text, name, given)?;
        let position = header::find(Rows::of_text(text, separator), name, suggest)?;
        Ok(Self {
            text,
            separator,
            position,
            given,
        })
    }

    /// What a copy of the file needs to have of it.
    pub fn used(&self) -> UsedColumn {
        UsedColumn {
            separator: self.separator,
            index: self.position.index,
            first: self.position.first,
        }
    }

    /// The decimal sign of its numbers.
    ///
    /// # Errors
    /// Neither the model nor the cells show it.
    pub fn decimal(&self) -> Result<Decimal, Error> {
        let has_comma_locale = matches!(self.separator, ';' | '\t' | NO_SEPARATOR);
        self.given
            .map_or_else(|| Decimal::of(self.cells(), has_comma_locale), Ok)
    }

    /// The order of day and month in its dates.
    ///
    /// # Errors
    /// The cells do not show it.
    pub fn day_order(&self) -> Result<DayOrder, Error> {
        DayOrder::of(self.cells())
    }

    fn heading(&self) -> &str {
        self.position.header.cell(self.position.index)
    }

    /// From the first value on.
    fn rows(&self) -> Rows<'t> {
        let mut rows = Rows::of_text(self.text, self.separator);
        for _ in 0..self.position.first {
            rows.next().expect("these rows were read before");
        }
        rows
    }

    /// Each with its line. They end before a row that is not CSV, which [`Self::each`] reports.
    fn cells(&self) -> impl Iterator<Item = (u64, String)> {
        let mut rows = self.rows();
        std::iter::from_fn(move || {
            let row = rows.next().ok()??;
            Some((row.line, row.cell(self.position.index).to_owned()))
        })
    }

    /// Passes on every value with its row, and gets its number back. Numbers without a unit have so many nanoseconds.
    ///
    /// # Errors
    /// Those of `value`; a row does not fit or is a total; or the file names another unit.
    pub fn each(
        &self,
        unit: Option<f64>,
        mut value: impl FnMut(&str, &Row) -> Result<f64, Error>,
    ) -> Result<(), Error> {
        let mut tally = Tally::default();
        let (mut rows, mut is_first, index) = (self.rows(), true, self.position.index);
        while let Some(row) = rows.next()? {
            let cell = row.cell(index);
            if std::mem::take(&mut is_first) {
                // Units may have a row of their own.
                if let Some(own) = nanoseconds(cell) {
                    if Some(own) == unit {
                        continue;
                    }
                    let why = format!("the unit `{cell}` differs from the model's");
                    return Err(Error::new(why)
                        .at(row.line)
                        .help("correct `unit`, or remove the line"));
                } else if split(cell).1.is_empty() {
                    self.check_heading(unit)?;
                }
            }
            row.check_width(self.position.width)?;
            if cell.is_empty() {
                let error = Error::new("this column has an empty cell").at(row.line);
                return Err(error.help("fill it in, or remove the line from the file"));
            }
            let number = value(cell, row).map_err(|error| error.at(row.line))?;
            tally.add(row, index, number);
        }
        if let Some(line) = tally.total {
            let error = Error::new("the last row looks like a total of the others").at(line);
            return Err(error.help("remove it from the file"));
        } else if tally.count == 0 {
            return Err(Error::new("the file has no rows"));
        }
        Ok(())
    }

    /// Checks that a unit in the heading, as in `latency (s)`, agrees with the model.
    fn check_heading(&self, unit: Option<f64>) -> Result<(), Error> {
        let name = self.heading().trim_end_matches([')', ']', ' ']);
        let last = name
            .rsplit_once([' ', '_', '-', '.', '(', '['])
            .map(|(_, word)| word);
        // As in `durationMs`.
        let last = last.or_else(|| {
            name.get(name.rfind(char::is_uppercase).filter(|at| *at > 0)?..)
                .filter(|it| it.len() > 1)
        });
        // A whole name such as `s` may mean something else, and `min` also the minimum.
        let own = last
            .filter(|word| !word.eq_ignore_ascii_case("min"))
            .and_then(nanoseconds);
        if own.zip(unit).is_none_or(|(own, unit)| own == unit) {
            return Ok(());
        }
        let why = format!(
            "the name of the column {} implies a different unit from the model's",
            quoted(self.heading())
        );
        Err(Error::new(why).help("correct `unit`, or rename the column in the file"))
    }
}
