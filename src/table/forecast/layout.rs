//! Finds the months, the headings and the notes among the cells of a forecast, and reads the demand beside the months.

use super::calendar::{self, Date, YearHints};
use super::{Demand, EXAMPLE, Month, Wanted};
use crate::error::quoted;
use crate::unit::{is_in, words};
use crate::{Decimal, Error, Unit, split};
use itertools::Itertools;
use std::collections::BTreeMap;

/// What people and programs write where they have no number.
const PLACEHOLDERS: &str = " - – ? tbd n/a na nan null";
/// A row whose label has one of these words sums up others, or stands for no month of the plan.
const SUMMARIES: &str = "total sum average avg mean max min peak fy h year actual actuals baseline today current gesamt summe 合计 总计 合計 平均";

#[derive(Clone, Default, Debug)]
pub(super) struct Cell {
    pub(super) line: u64,
    /// The first is 1.
    pub(super) column: u32,
    pub(super) text: String,
}

impl Cell {
    /// Its text without a sign for "about", and without a comment.
    fn figure(&self) -> &str {
        let text = self.text.split(" #").next().unwrap_or_default();
        text.trim_start_matches(['~', '≈'])
            .trim_end_matches('*')
            .trim()
    }

    /// A number with at most a unit, or a formula that should have given one.
    pub(super) fn is_number(&self) -> bool {
        let (number, rest) = split(self.figure());
        let has_digit = number.contains(|sign: char| sign.is_ascii_digit());
        let is_broken = self.text.starts_with('=')
            || self.text.starts_with('#') && self.text.ends_with(['!', '?', 'A']);
        is_broken
            || has_digit
                && !rest.contains(char::is_numeric)
                && Unit::with_other_words(rest).1.is_empty()
    }

    /// An error that quotes it, and goes on to say what it is.
    pub(super) fn wrong(&self, what: &str) -> Error {
        Error::new(format!("{} {what}", quoted(&self.text))).at(self.line)
    }
}

/// The cells of a sheet, without its empty rows and columns.
pub(super) struct Grid {
    pub(super) rows: Vec<Vec<Cell>>,
    columns: Vec<Vec<Cell>>,
    /// The sign that goes with the file's separator, for numbers such as `1,050`.
    decimal: Decimal,
}

impl Grid {
    pub(super) const MAX_CELLS: usize = 200_000;

    pub(super) fn of(cells: impl Iterator<Item = Cell>, decimal: Decimal) -> Result<Self, Error> {
        let filled = cells
            .filter(|it| !it.text.is_empty())
            .take(Self::MAX_CELLS + 1);
        let mut texts = BTreeMap::from_iter(filled.map(|it| ((it.line, it.column), it.text)));
        let lines = Vec::from_iter(texts.keys().map(|it| it.0).dedup());
        let numbers = Vec::from_iter(texts.keys().map(|it| it.1).sorted().dedup());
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

/// A column beside the months, or a row if they run along one.
pub(super) struct Column<'a> {
    /// That of the column in its sheet, or the line of the row.
    pub(super) number: u64,
    /// It may be empty.
    pub(super) heading: Cell,
    /// The cells that make up the heading.
    pub(super) labels: Vec<&'a str>,
    pub(super) cells: &'a [Cell],
    /// Whether several months have a number in it that is no share.
    pub(super) has_numbers: bool,
}

impl Column<'_> {
    /// The requests of a longer time say nothing of its peak.
    pub(super) const LONGEST_PERIOD_S: f64 = 3600.0;

    /// As `--demand-column` takes it.
    pub(super) fn name(&self) -> String {
        match &*self.heading.text {
            "" => self.number.to_string(),
            text => text.split_whitespace().join(" "),
        }
    }
}

/// A grid, turned so that the months run down a column.
pub(super) struct Layout<'a> {
    grid: &'a Grid,
    is_turned: bool,
    /// The position of the column of months, and that of the column of years if there is one.
    months: usize,
    years: Option<usize>,
    /// By row.
    dates: Vec<Option<Date>>,
    /// The first row with a month and a number beside it.
    first: usize,
}

impl<'a> Layout<'a> {
    /// Its months are in the column or row that has the most different ones.
    pub(super) fn of(grid: &'a Grid) -> Result<Self, Error> {
        let columns = (0..grid.columns.len()).map(|at| Self::new(grid, false, at));
        let rows = (0..grid.rows.len()).map(|at| Self::new(grid, true, at));
        let count = |it: &Self| it.dates.iter().flatten().sorted().dedup().count();
        let best = columns
            .chain(rows)
            .min_by_key(|it| std::cmp::Reverse(count(it)));
        best.filter(|it| count(it) > 1).ok_or_else(|| {
            let error = match grid.rows.iter().find(|row| row.iter().any(Cell::is_number)) {
                Some(row) if Date::of(&row[0].text).is_none() => {
                    row[0].wrong("is no month, and no row or column has two")
                }
                _ => Error::new("the forecast has fewer than two months"),
            };
            error.help(format!(
                "{EXAMPLE}; in a spreadsheet, format the months as dates"
            ))
        })
    }

    fn new(grid: &'a Grid, is_turned: bool, months: usize) -> Self {
        let all = if is_turned { &grid.rows } else { &grid.columns };
        let mut dates = Vec::from_iter(all[months].iter().map(|cell| Date::of(&cell.text)));
        let lack_years = dates.iter().flatten().all(|date| date.lacks_year());
        let mut beside = [months.wrapping_sub(1), months + 1].into_iter();
        let years =
            beside.find(|at| lack_years && all.get(*at).is_some_and(|cells| are_years(cells)));
        if let Some(years) = years {
            let both = all[months].iter().zip(&all[years]);
            dates = both
                .map(|(month, year)| Date::beside_year(&month.text, calendar::year(&year.text)))
                .collect();
        }
        let mut layout = Self {
            grid,
            is_turned,
            months,
            years,
            dates,
            first: 0,
        };
        // A title may be a month.
        let has_number = |row: &usize| layout.others().any(|cells| cells[*row].is_number());
        let first = layout
            .dated_rows()
            .find(has_number)
            .or(layout.dated_rows().next())
            .unwrap_or(0);
        layout.first = first;
        layout.dates[..first].fill(None);
        layout
    }

    fn all(&self) -> &'a [Vec<Cell>] {
        if self.is_turned {
            &self.grid.rows
        } else {
            &self.grid.columns
        }
    }

    fn others(&self) -> impl Iterator<Item = &'a Vec<Cell>> + Clone {
        let all = self.all().iter().enumerate();
        all.filter(|(at, _)| *at != self.months && Some(*at) != self.years)
            .map(|(_, cells)| cells)
    }

    pub(super) fn dated_rows(&self) -> impl Iterator<Item = usize> + Clone {
        self.dates.iter().positions(Option::is_some)
    }

    /// A text, or a year above a column.
    fn may_be_heading(&self, cell: &Cell) -> bool {
        !cell.text.is_empty() && !cell.is_number()
            || !self.is_turned && calendar::year(&cell.text).is_some()
    }

    /// The rows above the months that have headings, each of which may be a part of one. A title is a single text that begins at the left.
    fn heading_rows(&self) -> Vec<usize> {
        let above = (0..self.first)
            .filter(|row| self.others().any(|cells| self.may_be_heading(&cells[*row])));
        if self.is_turned {
            return above.collect();
        }
        let mut rows = Vec::<usize>::new();
        for row in above.rev() {
            let cells = &self.grid.rows[row];
            let texts = cells
                .iter()
                .filter(|it| !it.text.is_empty())
                .map(|it| &it.text);
            let is_title = texts.dedup().count() < 2
                && cells[..=self.months].iter().any(|it| !it.text.is_empty());
            if let Some(below) = rows.last()
                && (is_title || cells[0].line + 1 < self.grid.rows[*below][0].line)
            {
                break;
            }
            rows.push(row);
        }
        rows.into_iter().rev().collect()
    }

    pub(super) fn columns(&self) -> Vec<Column<'a>> {
        let (headings, needed) = (self.heading_rows(), self.dated_rows().count().min(2));
        // Above months that run across, a line without numbers is a title.
        let is_title = |cells: &[Cell]| {
            self.is_turned
                && cells[0].line < self.all()[self.months][0].line
                && !cells.iter().any(Cell::is_number)
        };
        let each = self.others().filter(|cells| !is_title(cells)).map(|cells| {
            let is_load = |cell: &&Cell| {
                let is_date = cell.text.parse::<f64>().is_err() && Date::of(&cell.text).is_some();
                cell.is_number() && !cell.text.ends_with('%') && !is_date
            };
            let parts = headings.iter().filter_map(|row| {
                // A heading above several others stands only in the first of their columns.
                let is_above = !self.is_turned && Some(row) != headings.last();
                let left = self
                    .others()
                    .map(|other| &other[*row])
                    .filter(|it| is_above && it.column < cells[*row].column);
                left.chain([&cells[*row]])
                    .filter(|it| self.may_be_heading(it))
                    .last()
            });
            let mut heading = cells[headings.last().copied().unwrap_or(self.first)].clone();
            let labels = Vec::from_iter(parts.map(|it| &*it.text).dedup());
            heading.text = labels.join(" ");
            Column {
                number: if self.is_turned {
                    heading.line
                } else {
                    heading.column.into()
                },
                heading,
                labels,
                cells,
                has_numbers: self
                    .dated_rows()
                    .map(|row| &cells[row])
                    .filter(is_load)
                    .count()
                    >= needed,
            }
        });
        each.collect()
    }

    /// The titles and remarks: the texts in the lines of the sheet that have no number, apart from the headings of columns.
    fn notes(&self) -> impl Iterator<Item = &'a Cell> {
        let headings = if self.is_turned {
            Vec::new()
        } else {
            self.heading_rows()
        };
        let rows = self.grid.rows.iter().enumerate();
        let rows = rows.filter(|(_, row)| !row.iter().any(Cell::is_number));
        let notes = rows.flat_map(move |(at, row)| {
            if headings.contains(&at) {
                &row[self.months..=self.months]
            } else {
                &row[..]
            }
        });
        notes.filter(|cell| !cell.text.is_empty())
    }

    /// That of the heading, or else of the notes. It says whether the user has `named` the column.
    fn unit(&self, column: &Column<'_>, is_named: bool) -> Result<Unit, Error> {
        const RENAME: &str = "put the unit of the peak into its heading, as in `peak req/s` or `peak (1000 req/min)`";
        let mut unit = Unit::of(&column.heading.text);
        let is_complete = unit.period_s.is_some();
        for cell in self.notes() {
            let mut note = Unit::of(&cell.text);
            let is_about_requests = Unit::names_requests(&cell.text);
            // A note may as well have the growth per month, or the budget in millions.
            note.period_s = note
                .period_s
                .filter(|it| is_about_requests || *it <= Column::LONGEST_PERIOD_S);
            let scales = note.factor != 1.0
                && !cell.text.contains(['$', '€', '£'])
                && !column.has_multiples();
            if !is_complete
                && note
                    .period_s
                    .is_some_and(|own| *unit.period_s.get_or_insert(own) != own)
                || scales
                    && note.factor != unit.factor
                    && (is_complete || unit.factor != 1.0)
                    && !is_named
            {
                let help = format!(
                    "{RENAME}, and confirm it with `--demand-column {}`",
                    column.number
                );
                return Err(cell.wrong("names another unit").help(help));
            } else if scales && !is_complete && unit.factor == 1.0 {
                unit.factor = note.factor;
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

    /// Every row that `counts` and has a month or a number is read, refused, or named in a warning.
    pub(super) fn demand(
        &self,
        column: &Column<'_>,
        wanted: Wanted<'_>,
        counts: &dyn Fn(usize) -> bool,
        warnings: &mut Vec<String>,
    ) -> Result<Demand, Error> {
        let (labels, cells) = (&self.all()[self.months], column.cells);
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
            in_title: titles.filter_map(calendar::year).all_equal_value().ok(),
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
        for (at, (&row, first)) in rows.iter().zip(firsts).enumerate() {
            let (cell, (label, date)) = (&cells[row], dates[at]);
            if is_in(PLACEHOLDERS, &cell.text.to_lowercase()) {
                empty.push(label);
                continue;
            } else if let Some((same, _)) = dates[..at]
                .iter()
                .find(|(it, own)| *own == date && it.text == label.text && !date.lacks_year())
            {
                let help = "keep one line for each date: the sum of regions or products, or one scenario; lines that name the model's workloads may stay apart";
                return Err(label
                    .wrong(&format!("is also the date in line {}", same.line))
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
        Ok(Demand {
            column: column.name(),
            unit: (!column.has_multiples()).then_some(unit),
            months: in_order(months, column)?,
        })
    }

    /// Its label may be in the column of the years. A year alone is its total.
    fn is_summary(&self, row: usize) -> bool {
        let mut labels = self
            .years
            .into_iter()
            .chain([self.months])
            .map(|at| &self.all()[at][row].text);
        let is_listed = |word: &String| is_in(SUMMARIES, word.trim_end_matches(char::is_numeric));
        calendar::year(&self.all()[self.months][row].text).is_some()
            || labels.any(|label| {
                let is_month =
                    Date::of(label.split_whitespace().next().unwrap_or_default()).is_some();
                !is_month && words(label).iter().any(is_listed)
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
    let has_other_period = own
        .period_s
        .is_some_and(|it| *unit.period_s.get_or_insert(it) != it);
    if own.is_unclear || has_other_period || own.factor != 1.0 && unit.factor != 1.0 {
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

/// Whether all numbers of a column are years that follow each other.
fn are_years(cells: &[Cell]) -> bool {
    let numbers = cells.iter().filter(|cell| cell.is_number());
    let years = Option::<Vec<u32>>::from_iter(numbers.map(|cell| calendar::year(&cell.text)));
    years.is_some_and(|years| {
        !years.is_empty() && years.windows(2).all(|pair| pair[0].abs_diff(pair[1]) <= 1)
    })
}
