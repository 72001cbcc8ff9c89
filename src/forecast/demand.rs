//! Reads the demand beside the months of a forecast, and converts its unit.

use super::calendar::{self, Date, YearHints};
use super::grid::Cell;
use super::layout::{Column, Layout};
use super::{Demand, EXAMPLE, Month, Wanted};
use itertools::{Itertools, izip};
use sorted::Order;
use std::collections::BTreeMap;
use table::error::quoted;
use table::words::{is_in, is_placeholder, sums_up, words};
use table::{Decimal, Error, Unit, split};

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
            let why = "may be a rate or a number of requests";
            return Err(column.heading.wrong(why).help(RENAME));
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
        let rows = self.rows_of_months(counts)?;
        let left_out = self.other_labels(cells, &rows, counts)?;
        let dates = rows
            .iter()
            .filter_map(|row| Some((&labels[*row], self.dates[*row]?)));
        let dates = Vec::from_iter(dates);
        let hints = YearHints {
            start: wanted.start,
            in_title: column.year.or(self.year_in_titles(column)),
        };
        let firsts = calendar::months(&dates, hints)?;
        let decimal = self.decimal(rows.iter().map(|row| &cells[*row]))?;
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
                let error = label.wrong(&format!("is also the date in line {line}"));
                return Err(error.help(help));
            }
            let (load, line) = (load(cell, decimal, &mut unit)?, cell.line);
            months.extend((first..first + date.months()).map(|month| Month { line, month, load }));
        }
        let period_s = unit.period_s.unwrap_or(1.0);
        if period_s > Column::LONGEST_PERIOD_S {
            let help = "give the peak per second, minute or hour; the requests of a day or a month do not show it";
            return Err(column.heading.wrong("has no peak rate").help(help));
        }
        months.iter_mut().for_each(|it| it.load /= period_s);
        warnings.extend(warning("has no demand for", &empty));
        warnings.extend(warning("was read without what is no month:", &left_out));
        Ok((months, unit))
    }

    fn year_in_titles(&self, column: &Column<'_>) -> Option<u32> {
        let titles = self.notes().chain([&column.heading]);
        let numbers = titles.flat_map(|it| it.text.split(|sign: char| !sign.is_ascii_digit()));
        numbers.filter_map(calendar::year).all_equal_value().ok()
    }

    /// The sign that some cells show, or else that of the file.
    fn decimal<'c>(&self, cells: impl Iterator<Item = &'c Cell> + Clone) -> Result<Decimal, Error> {
        let mut numbers = cells.clone().map(|it| split(it.figure()).0);
        match numbers.find_map(Decimal::shown_by) {
            Some(_) => Decimal::of(cells.map(|it| (it.line, it.figure())), true),
            None => Ok(self.grid.decimal),
        }
    }

    /// Of the rows that `count`: those with a month, or all if they are quarters.
    fn rows_of_months(&self, counts: &dyn Fn(usize) -> bool) -> Result<Vec<usize>, Error> {
        let (quarters, months): (Vec<_>, Vec<_>) = self
            .dated_rows()
            .filter(|row| counts(*row))
            .partition(|row| self.dates[*row].is_some_and(|date| date.months() > 1));
        // Quarters beside months are their subtotals.
        if !months.is_empty() {
            return Ok(months);
        }
        let why = "suggests that the quarters are not those of the calendar";
        match self.notes().find(|it| is_fiscal(&it.text)) {
            Some(note) => Err(note.wrong(why).help(EXAMPLE)),
            None => Ok(quarters),
        }
    }

    /// The labels of the rows that `count` and are not `read`, but have a number in these `cells`.
    fn other_labels(
        &self,
        cells: &[Cell],
        read: &[usize],
        counts: &dyn Fn(usize) -> bool,
    ) -> Result<Vec<&Cell>, Error> {
        let mut labels = Vec::new();
        for (row, (label, cell)) in izip!(&self.all()[self.months], cells).enumerate() {
            let is_heading = row < self.first && calendar::year(&cell.text).is_some();
            let has_demand = cell.is_number() && !cell.text.ends_with('%') && !is_heading;
            if !has_demand || !counts(row) || read.binary_search(&row).is_ok() {
                continue;
            }
            let is_between = (1..read.len()).contains(&read.partition_point(|it| *it < row));
            let may_be_month = is_between || label.text.contains(char::is_numeric);
            if may_be_month && self.dates[row].is_none() && !self.is_summary(row) {
                let why = format!("is no month, but has the demand {}", quoted(&cell.text));
                return Err(label.wrong(&why).help(EXAMPLE));
            }
            labels.push(label);
        }
        Ok(labels)
    }

    /// Its label may be in the column of the years. A year alone is its total.
    fn is_summary(&self, row: usize) -> bool {
        let label = &self.all()[self.months][row].text;
        let year = self.years.map_or("", |at| &self.all()[at][row].text);
        calendar::year(label).is_some() || names_summary(label) || names_summary(year)
    }
}

fn names_summary(label: &str) -> bool {
    let is_month = label.split_whitespace().next().and_then(Date::of).is_some();
    let words = words(label);
    let mut stems = words.iter().map(|it| it.trim_end_matches(char::is_numeric));
    !is_month && stems.any(|it| sums_up(it) || is_in(NO_MONTHS, it))
}

fn is_fiscal(note: &str) -> bool {
    words(note)
        .iter()
        .any(|it| it == "fiscal" || it.starts_with("fy"))
}

fn warning(what: &str, labels: &[&Cell]) -> Option<String> {
    let mut each = labels
        .iter()
        .map(|it| format!("{} in line {}", quoted(&it.text), it.line));
    (!labels.is_empty()).then(|| format!("the forecast {what} {}", each.join(", ")))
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
        let error = cell.wrong("has another unit than its column");
        return Err(error.help("write all its numbers in one unit"));
    }
    Ok(number * own.factor * unit.factor)
}

/// The peak of a month is the highest of its days or weeks.
fn in_order(mut months: Vec<Month>, column: &Column<'_>) -> Result<Vec<Month>, Error> {
    let different = months.iter().dedup_by(|a, b| a.month == b.month);
    let jump = different.tuple_windows().find_map(|(a, b, c)| {
        let turns = (a.month < b.month) != (b.month < c.month);
        turns.then_some(c.line)
    });
    months.order_by(|a, b| a.month.cmp(&b.month).then(b.load.total_cmp(&a.load)));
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
