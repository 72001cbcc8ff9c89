//! Columns of a table that another program has exported, and that no model describes. Errors quote only numbers and
//! dates: other text may be a secret.

use super::date::DayOrderEvidence;
use super::number::{Decimal, DecimalEvidence, plain, split};
use super::rows::Sheet;
use super::time::parse_time;

/// The cells of a column, each with its line.
type Cells<'a> = [(u64, &'a str)];

/// Reads the columns of one file.
#[derive(Clone, Copy, Debug)]
pub struct CsvColumns {
    /// Whether its separator is one that programs use along with decimal commas.
    has_comma_locale: bool,
}

impl CsvColumns {
    /// For the text of a file.
    pub fn new(text: &str) -> Self {
        Self {
            has_comma_locale: Sheet::new(text).separator != ',',
        }
    }

    /// For each cell, the number with which it begins and what follows; `None` without one.
    ///
    /// # Errors
    /// The cells do not show which sign is the decimal one.
    pub fn leading_numbers<'a>(
        self,
        cells: &Cells<'a>,
    ) -> Result<Vec<Option<(f64, &'a str)>>, String> {
        let decimal = self.decimal(cells)?;
        let number = |&(_, cell): &(u64, &'a str)| {
            let (number, rest) = split(cell);
            let number: f64 = plain(number, decimal)?.parse().ok()?;
            number.is_finite().then_some((number, rest))
        };
        Ok(cells.iter().map(number).collect())
    }

    /// Dates, times of the day, Unix times or the days of spreadsheets, in seconds.
    ///
    /// # Errors
    /// A cell is no time, or the cells do not show whether day or month comes first.
    pub fn times(self, cells: &Cells<'_>) -> Result<Vec<f64>, String> {
        let mut days = DayOrderEvidence::default();
        for (line, cell) in cells {
            let date = cell.split(char::is_alphabetic).next().unwrap_or_default();
            days.see(*line, date.trim_end());
        }
        let order = days
            .decide()
            .map_err(|error| format!("{}; {}", error.message, error.help.unwrap_or_default()))?;
        let bare = cells.iter().filter(|(_, cell)| split(cell).1.is_empty());
        let decimal = self.decimal(&bare.copied().collect::<Vec<_>>())?;
        let number = |cell: &str| plain(cell, decimal)?.parse::<f64>().ok();
        // Spreadsheets count days from 1900; these are the years from 2000 to 2064.
        let day =
            |(_, cell): &(u64, &str)| number(cell).filter(|day| (36_526.0..60_000.0).contains(day));
        if let Some(days) = cells.iter().map(day).collect::<Option<Vec<_>>>() {
            let (line, cell) = cells.first().ok_or("the table has no rows")?;
            if days.iter().all(|day| day.fract() == 0.0) {
                return Err(format!(
                    "`{cell}` in line {line} may be seconds, or the days of a spreadsheet; write times as `2026-03-01 12:00:00`"
                ));
            }
            return Ok(days.iter().map(|day| (day * 86_400.0).round()).collect());
        }
        let time = |&(line, cell): &(u64, &str)| {
            // Today's Unix times have 10 digits in seconds, and 13, 16 or 19 in smaller units.
            let is_unit = |unit: &f64| number(cell).unwrap_or(0.0) * unit < 1e20;
            let unit = [1e9, 1e6, 1e3].into_iter().find(is_unit).unwrap_or(1.0);
            match parse_time(line, cell, unit, decimal, order) {
                Ok((_, _, ns)) => Ok((ns / 1000) as f64 / 1e6),
                Err(_) => Err(format!(
                    "line {line} has no complete time; write it as `2026-03-01 12:00:00`, or remove the line"
                )),
            }
        };
        cells.iter().map(time).collect()
    }

    fn decimal(self, cells: &Cells<'_>) -> Result<Decimal, String> {
        let mut signs = DecimalEvidence::default();
        cells
            .iter()
            .for_each(|(line, cell)| signs.see(*line, split(cell).0));
        let help =
            "export the table with commas between the columns, and numbers that are not formatted";
        signs
            .decide(None, self.has_comma_locale)
            .map_err(|error| format!("{}; {help}", error.message))
    }
}
