//! Finds the months, the headings and the rows among the cells of a forecast.

use super::calendar::{self, Date, YearHints};
use super::cell::{self, Cell, EXAMPLE, quoted};
use super::column::{self, Column};
use super::sheet::{MAX_BYTES, MAX_CELLS, Row, Sheet, Wanted};
use crate::Error;
use itertools::Itertools;
use model::{CsvColumns, csv_rows};

/// A row whose label has one of these words sums up others.
const SUMMARIES: [&str; 14] = [
    "gesamt", "total", "sum", "average", "avg", "mean", "max", "min", "peak", "schnitt", "合计",
    "总计", "合計", "平均",
];
const ONE_LINE: &str = "keep one line for each month: the sum of products, or the highest of days; lines that name the \
    model's workloads may stay apart";
/// A total may differ by this share from the sum of its rounded parts.
const MAX_ROUNDING_OF_TOTAL: f64 = 0.002;

/// By column, and by row.
pub(super) fn cells(text: &str) -> Result<[Vec<Vec<Cell>>; 2], Error> {
    let too_large = || {
        Error::input(format!(
            "a forecast may have at most {MAX_BYTES} bytes and {MAX_CELLS} cells"
        ))
        .help("keep one line for each month, and remove empty columns")
    };
    if text.len() > MAX_BYTES {
        return Err(too_large());
    }
    let lines = csv_rows(text).map_err(Error::input)?;
    let width = lines
        .iter()
        .map(|(_, cells)| cells.len())
        .max()
        .unwrap_or(0);
    if width * lines.len() > MAX_CELLS {
        return Err(too_large());
    }
    let rows = Vec::from_iter(lines.iter().map(|(line, cells)| {
        Vec::from_iter((0..width).map(|at| Cell {
            line: *line as usize,
            text: cells.get(at).cloned().unwrap_or_default(),
        }))
    }));
    let columns = (0..width).map(|at| Vec::from_iter(rows.iter().map(|row| row[at].clone())));
    Ok([columns.collect(), rows])
}

/// The cells, turned so that the months run down a column.
pub(super) struct Table<'a> {
    pub(super) all: &'a [Vec<Cell>],
    /// The position of the column of months, and that of the column of years if there is one.
    pub(super) months: usize,
    years: Option<usize>,
    /// By row.
    dates: Vec<Option<Date>>,
}

impl<'a> Table<'a> {
    /// Its months are in the column or row that has the most different ones.
    pub(super) fn find(columns: &'a [Vec<Cell>], rows: &'a [Vec<Cell>]) -> Result<Self, Error> {
        let tables = [columns, rows]
            .into_iter()
            .flat_map(|all| (0..all.len()).map(move |at| Self::new(all, at)));
        let best = tables.min_by_key(|table| {
            std::cmp::Reverse(table.dates.iter().flatten().sorted().dedup().count())
        });
        best.filter(|table| table.dates.iter().flatten().count() > 0)
            .ok_or_else(|| {
                let figures = rows.iter().find(|row| row.iter().any(Cell::is_number));
                let error = match figures {
                    Some(row) => row[0].wrong("is no month, and the forecast has no other"),
                    None => Error::input("the forecast has no months"),
                };
                error.help(EXAMPLE)
            })
    }

    fn new(all: &'a [Vec<Cell>], months: usize) -> Self {
        let own = all[months].iter().map(|cell| Date::of(&cell.text));
        let mut table = Self {
            all,
            months,
            years: None,
            dates: own.collect(),
        };
        if table
            .dates
            .iter()
            .flatten()
            .all(|date| matches!(date, Date::WithoutYear { .. }))
        {
            let mut beside = [months.wrapping_sub(1), months + 1].into_iter();
            table.years = beside.find(|at| all.get(*at).is_some_and(|cells| are_years(cells)));
        }
        if let Some(years) = table.years {
            let both = all[months].iter().zip(&all[years]);
            table.dates = both
                .map(|(month, year)| Date::beside_year(&month.text, calendar::year(&year.text)))
                .collect();
        }
        table
    }

    fn others(&self) -> impl Iterator<Item = (usize, &'a Vec<Cell>)> {
        let all = self.all.iter().enumerate();
        all.filter(|(at, _)| *at != self.months && Some(*at) != self.years)
    }

    /// The first row below the titles and headings. A title may be a month, and a heading a year.
    fn top(&self) -> usize {
        let beside = |row: usize| self.others().map(move |(_, cells)| &cells[row]);
        let first = (0..self.dates.len())
            .find(|row| self.dates[*row].is_some() && beside(*row).any(Cell::is_number));
        let first = first
            .or(self.dates.iter().position(Option::is_some))
            .unwrap_or(0);
        let is_heading = |row: &usize| {
            // A mistyped first month has digits, and must not pass for a heading.
            let is_dated = self.all[self.months][*row]
                .text
                .contains(|sign: char| sign.is_ascii_digit());
            self.dates[*row].is_none()
                && beside(*row).any(|cell| !cell.text.is_empty())
                && beside(*row).all(|cell| {
                    !cell.is_number() || !is_dated && calendar::year(&cell.text).is_some()
                })
        };
        (0..first)
            .rfind(is_heading)
            .map_or(0, |heading| heading + 1)
    }

    pub(super) fn columns(&self) -> Vec<Column<'a>> {
        let top = self.top();
        // Units may have a row of their own below the names.
        let has_units = top > 1
            && self.all[self.months][top - 1].text.is_empty()
            && self.others().all(|(_, cells)| {
                cells[top - 1].text.is_empty() || !cells[top - 2].text.is_empty()
            });
        let headings = top.saturating_sub(1 + usize::from(has_units))..top;
        let each = self.others().map(|(at, cells)| {
            let beside_months = cells
                .iter()
                .zip(&self.dates)
                .skip(top)
                .filter(|(_, date)| date.is_some());
            let numbers = beside_months.filter(|(cell, _)| may_be_load(cell));
            Column {
                number: at + 1,
                heading: Cell {
                    line: cells[top.saturating_sub(1)].line,
                    text: cells[headings.clone()]
                        .iter()
                        .map(|cell| &cell.text)
                        .join(" ")
                        .trim()
                        .to_owned(),
                },
                cells,
                has_numbers: numbers.count() >= self.dates[top..].iter().flatten().count().min(2),
            }
        });
        each.collect()
    }

    fn year_in_title(&self) -> Option<u32> {
        let top = self.top();
        let titles = self.all.iter().flat_map(|cells| &cells[..top]);
        let numbers = titles.flat_map(|cell| cell.text.split(|sign: char| !sign.is_ascii_digit()));
        numbers.filter_map(calendar::year).all_equal_value().ok()
    }

    /// Adds the one column of the demand. Another of the `columns` may say to which workload each row belongs.
    pub(super) fn add(
        &self,
        demand: &Column<'_>,
        (columns, numbers): (&[Column<'_>], CsvColumns),
        wanted: Wanted<'_>,
        sheet: &mut Sheet,
    ) -> Result<(), Error> {
        (sheet.has_unit, sheet.has_multiples) = (demand.is_per_second(), demand.has_multiples());
        if wanted.column.is_none() && demand.is_about_something_else() {
            sheet.warnings.push(format!(
                "the column {} was read as the peak demand, although its heading names something else",
                quoted(&demand.name())
            ));
        }
        let dated =
            Vec::from_iter((self.top()..self.dates.len()).filter(|row| self.dates[*row].is_some()));
        let workload = |cell: &Cell| column::workload(&cell.text, wanted.workloads);
        let names = columns
            .iter()
            .find(|it| dated.iter().any(|row| workload(&it.cells[*row]).is_some()));
        let Some(Column { cells: names, .. }) = names else {
            sheet.rows = self.rows(
                demand,
                (numbers, wanted.start),
                |_| true,
                &mut sheet.warnings,
            )?;
            return Ok(());
        };
        let is_total = |row: usize| workload(&names[row]).is_none() && is_summary(&names[row]);
        if let Some(row) = dated
            .iter()
            .find(|row| workload(&names[**row]).is_none() && !is_total(**row))
        {
            let help = format!("name one of `{}`", wanted.workloads.join("`, `"));
            return Err(names[*row].wrong("is no workload of the model").help(help));
        }
        for name in dated
            .iter()
            .filter_map(|row| workload(&names[*row]))
            .unique()
        {
            let is_own = |row: usize| workload(&names[row]) == Some(name);
            let rows = self.rows(demand, (numbers, wanted.start), is_own, &mut sheet.warnings)?;
            sheet.by_workload.push((name.to_owned(), rows));
        }
        if sheet.by_workload.len() < wanted.workloads.len()
            && dated.iter().any(|row| is_total(*row))
        {
            sheet.rows = self.rows(
                demand,
                (numbers, wanted.start),
                is_total,
                &mut sheet.warnings,
            )?;
        }
        Ok(())
    }

    /// Every row that `counts` and has a month or a demand is read, refused, or named in a warning.
    pub(super) fn rows(
        &self,
        demand: &Column<'_>,
        (numbers, start): (CsvColumns, Option<u32>),
        counts: impl Fn(usize) -> bool,
        warnings: &mut Vec<String>,
    ) -> Result<Vec<Row>, Error> {
        let labels = &self.all[self.months];
        let body = Vec::from_iter((self.top()..labels.len()).filter(|row| {
            counts(*row) && (self.dates[*row].is_some() || demand.cells[*row].is_number())
        }));
        let loads = cell::loads(
            numbers,
            &Vec::from_iter(body.iter().map(|row| &demand.cells[*row])),
        )?;
        let dates = Vec::from_iter(
            body.iter()
                .filter_map(|row| Some((&labels[*row], self.dates[*row]?))),
        );
        let hints = YearHints {
            start,
            in_title: self.year_in_title(),
        };
        let mut months = calendar::months(&dates, hints)?.into_iter();

        let (mut rows, mut empty, mut summaries) = (Vec::<Row>::new(), Vec::new(), Vec::new());
        for (row, load) in body.into_iter().zip(loads) {
            let (label, cell) = (&labels[row], &demand.cells[row]);
            let month = self.dates[row].and_then(|_| months.next());
            match (month, load) {
                (None, _)
                    if self.is_summary(row) || load.is_some_and(|load| is_total(load, &rows)) =>
                {
                    summaries.push(label)
                }
                (None, _) => {
                    return Err(label
                        .wrong(&format!(
                            "is no month, but has the demand {}",
                            quoted(&cell.text)
                        ))
                        .help(EXAMPLE));
                }
                (Some(_), None) if cell.is_blank() => empty.push(label),
                (Some(_), None) => {
                    return Err(cell
                        .wrong("is no number of requests per second above 0")
                        .help(EXAMPLE));
                }
                (Some(month), _) if let Some(same) = rows.iter().find(|row| row.month == month) => {
                    let error = label.wrong(&format!(
                        "is in the same month as a date in line {}",
                        same.line
                    ));
                    return Err(error.help(ONE_LINE));
                }
                (Some(first), Some(load)) => {
                    let months = first..first + self.dates[row].map_or(1, Date::months);
                    rows.extend(months.map(|month| Row {
                        line: cell.line,
                        month,
                        load,
                    }));
                }
            }
        }
        if rows.len() < 2 {
            let why = format!(
                "the column {} has a demand for fewer than two months",
                quoted(&demand.name())
            );
            return Err(Error::input(why).at_line(demand.heading.line).help(EXAMPLE));
        }
        let jump = rows
            .iter()
            .tuple_windows()
            .find(|(a, b, c)| (a.month < b.month) != (b.month < c.month))
            .map(|(.., row)| row.line);
        rows.sort_by_key(|row| row.month);
        // Rows out of order that also leave a gap are how a wrong year looks.
        if let Some(line) =
            jump.filter(|_| rows[rows.len() - 1].month - rows[0].month >= rows.len() as u32)
        {
            let error =
                Error::input("the months are out of order, and some are missing").at_line(line);
            return Err(error.help("check their years, or sort the lines"));
        }
        let left_out = [
            ("has no demand for", empty),
            ("was read without what looks like a total:", summaries),
        ];
        let left_out = left_out
            .into_iter()
            .filter(|(_, labels)| !labels.is_empty())
            .map(|(what, labels)| {
                let mut each = labels
                    .iter()
                    .map(|label| format!("{} in line {}", quoted(&label.text), label.line));
                format!("the forecast {what} {}", each.join(", "))
            });
        warnings.extend(left_out);
        Ok(rows)
    }

    /// Its label may be in the column of the years. One that begins with a digit is a month with a remark.
    fn is_summary(&self, row: usize) -> bool {
        let mut labels = self
            .years
            .into_iter()
            .chain([self.months])
            .map(|at| &self.all[at][row]);
        labels.any(is_summary)
    }
}

fn is_summary(label: &Cell) -> bool {
    let text = label.text.to_lowercase();
    Date::of(text.split_whitespace().next().unwrap_or_default()).is_none()
        && SUMMARIES.iter().any(|word| text.contains(word))
}

/// A share is none, and neither is a second date, such as the end of the month.
fn may_be_load(cell: &Cell) -> bool {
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

/// Whether a load is the sum of the last two or more rows, or the highest or the mean of all.
fn is_total(load: f64, above: &[Row]) -> bool {
    let sums = above.iter().rev().scan(0.0, |sum, row| {
        *sum += row.load;
        Some(*sum)
    });
    let loads = above.iter().map(|row| row.load);
    let of_all = [
        loads.clone().fold(0.0, f64::max),
        loads.sum::<f64>() / above.len() as f64,
    ];
    sums.skip(1)
        .chain(of_all.into_iter().filter(|_| above.len() > 1))
        .any(|total| (load / total - 1.0).abs() <= MAX_ROUNDING_OF_TOTAL)
}
