//! Reads the demand beside the months of a forecast, and converts its unit.

use super::calendar::{self, Date, YearHints};
use super::grid::Cell;
use super::layout::{Column, Layout};
use super::{Demand, EXAMPLE, Month, Wanted};
use crate::error::quoted;
use crate::words::{is_in, is_placeholder, sums_up, words};
use crate::{Decimal, Error, Unit, split};
use itertools::{Itertools, izip};
use std::collections::BTreeMap;

/// A row whose label has one of these words sums up others, or stands for no month of the plan.
const NO_MONTHS: &str = "max min peak fy h year actual actuals baseline today current";

impl Layout<'_> {
    /// The unit of a column: that of its heading, completed by the notes. The heading of a column that the user has named
    /// overrules a factor in a note.
    fn unit(&self, column: &Column<'_>, is_named: bool) -> Result<Unit, Error> {
        const RENAME: &str = "put the unit of the peak into its heading, as in `peak req/s` or `peak (1000 req/min)`";
        let mut unit = column.unit;
        let is_complete = unit.period_s.is_some();
        for cell in self.notes().filter(|_| !column.has_multiples()) {
            // A note may as well have the growth per month, or the budget in millions.
            let note = Unit::of(&cell.text);
            let is_of_demand = |seconds: &f64| {
                *seconds <= Column::LONGEST_PERIOD_S || Unit::names_requests(&cell.text)
            };
            let period = note.period_s.filter(|it| !is_complete && is_of_demand(it));
            let scales = note.factor != 1.0 && !cell.text.contains(['$', '€', '£']);
            if scales && !is_complete && unit.factor == 1.0 {
                unit.factor = note.factor;
            }
            if !unit.adopt(period) || scales && note.factor != unit.factor && !is_named {
                let help = format!(
                    "{RENAME}, and confirm it with `--demand-column {}`",
                    column.number
                );
                return Err(cell.wrong("names another unit").help(help));
            }
        }
        if unit.is_unclear && (is_complete || unit.period_s.is_none()) {
            return Err(column
                .heading
                .wrong("may be a rate or a number of requests")
                .help(RENAME));
        }
        Ok(unit)
    }

    /// The demand in at least one column; several have it for different years.
    pub(super) fn demand(
        &self,
        columns: &[&Column<'_>],
        wanted: Wanted<'_>,
        counts: &dyn Fn(usize) -> bool,
        warnings: &mut Vec<String>,
    ) -> Result<Demand, Error> {
        // The start says nothing of the other years.
        let start = wanted.start.filter(|_| columns.len() == 1);
        let (mut months, mut units) = (Vec::new(), Vec::new());
        for column in columns {
            let (own, unit) = self.loads(column, Wanted { start, ..wanted }, counts, warnings)?;
            months.extend(own);
            units.push(unit);
        }
        Ok(Demand {
            column: columns.iter().map(|it| it.name()).join(", "),
            unit: (!columns[0].has_multiples()).then_some(units[0]),
            months: in_order(months, columns[0])?,
        })
    }

    /// Every row that `counts` and has a month or a number is read, refused, or named in a warning.
    fn loads(
        &self,
        column: &Column<'_>,
        wanted: Wanted<'_>,
        counts: &dyn Fn(usize) -> bool,
        warnings: &mut Vec<String>,
    ) -> Result<(Vec<Month>, Unit), Error> {
        let (labels, cells) = (&self.all()[self.months], column.cells);
        let (rows, left_out) = self.rows(cells, counts)?;
        let dates = Vec::from_iter(
            rows.iter()
                .filter_map(|row| Some((&labels[*row], self.dates[*row]?))),
        );
        let titles = self
            .notes()
            .chain([&column.heading])
            .flat_map(|it| it.text.split(|sign: char| !sign.is_ascii_digit()));
        let hints = YearHints {
            start: wanted.start,
            in_title: column
                .year
                .or(titles.filter_map(calendar::year).all_equal_value().ok()),
        };
        let firsts = calendar::months(&dates, hints)?;
        let figures = rows
            .iter()
            .map(|row| (cells[*row].line, cells[*row].figure()));
        let shows_sign = figures
            .clone()
            .any(|(_, it)| Decimal::shown_by(split(it).0).is_some());
        let decimal = if shows_sign {
            Decimal::of(figures, true)?
        } else {
            self.grid.decimal
        };
        let mut unit = self.unit(column, wanted.column.is_some())?;
        let (mut months, mut empty) = (Vec::<Month>::new(), Vec::new());
        let mut lines = BTreeMap::new();
        for (&row, first, &(label, date)) in izip!(&rows, firsts, &dates) {
            let (cell, without_remark) = (&cells[row], label.text.split('(').next().map(str::trim));
            if cell.text.is_empty() || is_placeholder(&cell.text) {
                empty.push(label);
                continue;
            } else if let Some(line) = lines.insert((first, without_remark), label.line) {
                let help = "keep one line for each date: the sum of regions or products, or one scenario; lines that name the model's workloads may stay apart";
                return Err(label
                    .wrong(&format!("is also the date in line {line}"))
                    .help(help));
            }
            let (load, line) = (load(cell, decimal, &mut unit)?, cell.line);
            months.extend((first..first + date.months()).map(|month| Month { line, month, load }));
        }
        if unit
            .period_s
            .is_some_and(|seconds| seconds > Column::LONGEST_PERIOD_S)
        {
            let help = "give the peak per second, minute or hour; the requests of a day or a month do not show it";
            return Err(column.heading.wrong("has no peak rate").help(help));
        }
        months
            .iter_mut()
            .for_each(|it| it.load /= unit.period_s.unwrap_or(1.0));
        for (what, labels) in [
            ("has no demand for", empty),
            ("was read without what is no month:", left_out),
        ] {
            let mut each = labels
                .iter()
                .map(|it| format!("{} in line {}", quoted(&it.text), it.line));
            warnings.extend(
                (!labels.is_empty()).then(|| format!("the forecast {what} {}", each.join(", "))),
            );
        }
        Ok((months, unit))
    }

    /// Of the rows that `count`: those with a month, and the labels of others that have a number in these `cells`.
    fn rows(
        &self,
        cells: &[Cell],
        counts: &dyn Fn(usize) -> bool,
    ) -> Result<(Vec<usize>, Vec<&Cell>), Error> {
        let labels = &self.all()[self.months];
        let mut rows = Vec::from_iter(self.dated_rows().filter(|row| counts(*row)));
        // Quarters beside months are their subtotals.
        let is_quarter = |row: &usize| self.dates[*row].is_some_and(|date| date.months() > 1);
        if !rows.iter().all(is_quarter) {
            rows.retain(|row| !is_quarter(row));
        } else if let Some(note) = self.notes().find(|it| {
            words(&it.text)
                .iter()
                .any(|word| word == "fiscal" || word.starts_with("fy"))
        }) {
            return Err(note
                .wrong("suggests that the quarters are not those of the calendar")
                .help(EXAMPLE));
        }
        let mut left_out = Vec::new();
        for row in (0..labels.len()).filter(|row| counts(*row) && rows.binary_search(row).is_err())
        {
            let (label, cell) = (&labels[row], &cells[row]);
            if !cell.is_number()
                || cell.text.ends_with('%')
                || row < self.first && calendar::year(&cell.text).is_some()
            {
                continue;
            }
            let is_between =
                rows.first().is_some_and(|it| *it < row) && rows.last().is_some_and(|it| *it > row);
            if self.dates[row].is_none()
                && !self.is_summary(row)
                && (is_between || label.text.contains(char::is_numeric))
            {
                return Err(label
                    .wrong(&format!(
                        "is no month, but has the demand {}",
                        quoted(&cell.text)
                    ))
                    .help(EXAMPLE));
            }
            left_out.push(label);
        }
        Ok((rows, left_out))
    }

    /// Its label may be in the column of the years. A year alone is its total.
    fn is_summary(&self, row: usize) -> bool {
        let mut labels = self
            .years
            .into_iter()
            .chain([self.months])
            .map(|at| &self.all()[at][row].text);
        let is_listed = |word: &str| sums_up(word) || is_in(NO_MONTHS, word);
        calendar::year(&self.all()[self.months][row].text).is_some()
            || labels.any(|label| {
                let is_month =
                    Date::of(label.split_whitespace().next().unwrap_or_default()).is_some();
                !is_month
                    && words(label)
                        .iter()
                        .any(|word| is_listed(word.trim_end_matches(char::is_numeric)))
            })
    }
}

/// The requests in a cell, per period of the `unit`. A period in the cell becomes that of the unit.
fn load(cell: &Cell, decimal: Decimal, unit: &mut Unit) -> Result<f64, Error> {
    let read = decimal
        .read(cell.figure())
        .filter(|(number, rest)| *number > 0.0 && cell.is_number() && !rest.contains('%'));
    if cell.text.starts_with('=') {
        let error = cell.wrong("is a formula without a value");
        return Err(error.help("open the workbook in a spreadsheet, and save it"));
    }
    let (number, rest) =
        read.ok_or_else(|| cell.wrong("is no number of requests above 0").help(EXAMPLE))?;
    let own = Unit::of(rest);
    if own.is_unclear || !unit.adopt(own.period_s) || own.factor != 1.0 && unit.factor != 1.0 {
        return Err(cell
            .wrong("has another unit than its column")
            .help("write all its numbers in one unit"));
    }
    Ok(number * own.factor * unit.factor)
}

/// The peak of a month is the highest of its days or weeks.
fn in_order(mut months: Vec<Month>, column: &Column<'_>) -> Result<Vec<Month>, Error> {
    let steps = months
        .iter()
        .dedup_by(|a, b| a.month == b.month)
        .tuple_windows();
    let jump = steps
        .filter(|(a, b, c)| (a.month < b.month) != (b.month < c.month))
        .map(|(.., it)| it.line)
        .next();
    months.sort_by(|a, b| a.month.cmp(&b.month).then(b.load.total_cmp(&a.load)));
    months.dedup_by_key(|it| it.month);
    let [first, .., last] = months[..] else {
        let why = format!(
            "the column {} has a demand for fewer than two months",
            quoted(&column.name())
        );
        return Err(Error::new(why).at(column.heading.line).help(EXAMPLE));
    };
    // Rows out of order that also leave a gap are how a wrong year looks.
    if let Some(line) = jump.filter(|_| last.month - first.month >= months.len() as u32) {
        let error = Error::new("the months are out of order, and some are missing").at(line);
        return Err(error.help("check their years, or sort the lines"));
    }
    Ok(months)
}
