//! Finds the months, the headings and the notes among the cells of a forecast.

use super::EXAMPLE;
use super::calendar::{self, Date};
use super::grid::{Cell, Grid};
use itertools::Itertools;
use sorted::Ordered;
use table::{Error, Unit};

/// A column beside the months, or a row if they run along one.
pub(super) struct Column<'a> {
    /// That of the column in its sheet, or the line of the row.
    pub(super) number: u64,
    pub(super) is_row: bool,
    /// It may be empty.
    pub(super) heading: Cell,
    /// The cells that make up the heading.
    pub(super) labels: Vec<&'a str>,
    pub(super) cells: &'a [Cell],
    /// That of its heading, and the other words of that.
    pub(super) unit: Unit,
    pub(super) words: Vec<String>,
    /// The year in the last cell of its heading, if the months have none.
    pub(super) year: Option<u32>,
    /// How many months have a number in it that is no share and no date.
    pub(super) numbers: usize,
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
    pub(super) grid: &'a Grid,
    is_turned: bool,
    /// The position of the column of months, and that of the column of years if there is one.
    pub(super) months: usize,
    pub(super) years: Option<usize>,
    /// By row.
    pub(super) dates: Vec<Option<Date>>,
    /// The first row with a month and a number beside it.
    pub(super) first: usize,
}

impl<'a> Layout<'a> {
    /// Its months are in the column or row that has the most different ones.
    pub(super) fn of(grid: &'a Grid) -> Result<Self, Error> {
        let columns = (0..grid.columns.len()).map(|at| Self::new(grid, false, at));
        let rows = (0..grid.rows.len()).map(|at| Self::new(grid, true, at));
        let count = |it: &Self| it.dates.iter().flatten().ordered().dedup().count();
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

    pub(super) fn all(&self) -> &'a [Vec<Cell>] {
        if self.is_turned {
            &self.grid.rows
        } else {
            &self.grid.columns
        }
    }

    fn others(&self) -> impl DoubleEndedIterator<Item = &'a Vec<Cell>> + Clone {
        let all = self.all().iter().enumerate();
        all.filter(|(at, _)| *at != self.months && Some(*at) != self.years)
            .map(|(_, cells)| cells)
    }

    /// Whether the months run across, and these cells are a line above them.
    pub(super) fn is_above_months(&self, cells: &[Cell]) -> bool {
        self.is_turned && cells[0].line < self.all()[self.months][0].line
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
        let headings = self.heading_rows();
        let lack_years = self.dates.iter().flatten().all(|date| date.lacks_year());
        // Above months that run across, a line without numbers is a title.
        let others = self
            .others()
            .filter(|cells| !self.is_above_months(cells) || cells.iter().any(Cell::is_number));
        let each = others.map(|cells| {
            let parts = headings.iter().filter_map(|row| {
                // A heading above several others stands only in the first of their columns.
                let is_above = !self.is_turned && Some(row) != headings.last();
                let left = self
                    .others()
                    .map(|other| &other[*row])
                    .filter(|it| is_above && it.column < cells[*row].column);
                left.chain([&cells[*row]])
                    .rfind(|it| self.may_be_heading(it))
            });
            let mut heading = cells[headings.last().copied().unwrap_or(self.first)].clone();
            let labels = Vec::from_iter(parts.map(|it| &*it.text).dedup());
            heading.text = labels.join(" ");
            let (unit, words) = Unit::with_other_words(&heading.text);
            Column {
                number: if self.is_turned {
                    heading.line
                } else {
                    heading.column.into()
                },
                is_row: self.is_turned,
                year: labels
                    .last()
                    .and_then(|it| calendar::year(it))
                    .filter(|_| lack_years),
                heading,
                labels,
                cells,
                unit,
                words,
                numbers: self
                    .dated_rows()
                    .filter(|row| is_load(&cells[*row]))
                    .count(),
            }
        });
        each.collect()
    }

    /// The titles and remarks: the texts in the lines of the sheet that have no number, apart from the headings of columns.
    pub(super) fn notes(&self) -> impl Iterator<Item = &'a Cell> {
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
}

fn is_load(cell: &Cell) -> bool {
    let is_date = cell.text.parse::<f64>().is_err() && Date::of(&cell.text).is_some();
    cell.is_number() && !cell.text.ends_with('%') && !is_date
}

/// Whether all numbers of a column are years that follow each other.
fn are_years(cells: &[Cell]) -> bool {
    let numbers = cells.iter().filter(|cell| cell.is_number());
    let years = Option::<Vec<u32>>::from_iter(numbers.map(|cell| calendar::year(&cell.text)));
    years.is_some_and(|years| {
        !years.is_empty() && years.windows(2).all(|pair| pair[0].abs_diff(pair[1]) <= 1)
    })
}
