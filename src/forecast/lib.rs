//! A forecast as spreadsheets save it: months down a column or along a row, and beside them the peak demand, in all or by
//! workload. Where two sheets or columns may be meant, the user has to say.

mod calendar;
mod choice;
mod demand;
mod grid;
mod layout;
#[cfg(test)]
mod tests;
#[cfg(feature = "workbooks")]
mod workbook;

use grid::Grid;
use itertools::Itertools;
use layout::{Column, Layout};
use table::error::quoted;
use table::{Error, Unit, decode};

/// A forecast has a few lines, but its workbook may have further sheets.
pub const MAX_BYTES: u64 = 5_000_000;
const EXAMPLE: &str =
    "write a line for each month with its peak in requests per second, such as `2027-03,650`";

/// What the user has said of a forecast.
#[derive(Clone, Copy, Default, Debug)]
pub struct Wanted<'a> {
    /// The name of a sheet.
    pub sheet: Option<&'a str>,
    /// The heading or the number of a column, or a part that the headings of several workloads share.
    pub column: Option<&'a str>,
    /// The first month, counted from January of the year 0.
    pub start: Option<u32>,
    /// The names of the workloads that have a rate.
    pub workloads: &'a [&'a str],
}

/// What was read.
#[derive(Debug, Default)]
pub struct Forecast {
    /// The name of the sheet, if the file is a workbook.
    pub sheet: Option<String>,
    /// The demand of all workloads together; `None` if there are only those `by_workload`.
    pub total: Option<Demand>,
    /// Each with the name of its workload.
    pub by_workload: Vec<(String, Demand)>,
    /// What was left out.
    pub warnings: Vec<String>,
}

/// The demand in one column.
#[derive(Clone, Debug)]
pub struct Demand {
    /// Its heading or its number, or those of its years.
    pub column: String,
    /// That of its numbers in the file; `None` for multiples of today's peak.
    pub unit: Option<Unit>,
    /// At least two, in their order.
    pub months: Vec<Month>,
}

/// The peak of a month.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Month {
    /// The line of the file that has it.
    pub line: u64,
    /// Counted from January of the year 0.
    pub month: u32,
    /// In requests per second, or as a multiple of today's peak.
    pub load: f64,
}

/// Reads a CSV file or a workbook.
///
/// # Errors
/// It has no forecast, or can be read in several ways.
pub fn read(bytes: &[u8], wanted: Wanted<'_>) -> Result<Forecast, Error> {
    if bytes.len() as u64 > MAX_BYTES {
        let error = Error::new(format!("a forecast may have at most {MAX_BYTES} bytes"));
        return Err(error.help("save only the sheet with the months"));
    }
    #[cfg(feature = "workbooks")]
    if bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0") {
        return workbook::read(bytes, wanted);
    }
    if wanted.sheet.is_some() {
        return Err(Error::new("only a workbook has sheets").help("leave out `--demand-sheet`"));
    }
    let text = decode(bytes).map_err(|why| Error::new(why.to_string()))?;
    of_grid(&Grid::of_text(&text)?, wanted)
}

fn of_grid(grid: &Grid, wanted: Wanted<'_>) -> Result<Forecast, Error> {
    let layout = Layout::of(grid)?;
    let (mut forecast, columns) = (Forecast::default(), layout.columns());
    let chosen = choice::choose(&columns, wanted)?;
    let warnings = &mut forecast.warnings;
    for (name, column) in &chosen.parts {
        let own = layout.demand(&[column], wanted, &|_| true, warnings)?;
        forecast.by_workload.push(((*name).to_owned(), own));
    }
    if !chosen.total.is_empty() {
        let owners = workloads_of_rows(&layout, &columns, wanted.workloads)?;
        let mut dated = layout.dated_rows().map(|row| owners[row]);
        for name in dated.clone().flatten().unique() {
            let is_own = |row: usize| owners[row] == Some(name);
            let own = layout.demand(&chosen.total, wanted, &is_own, warnings)?;
            forecast.by_workload.push((name.to_owned(), own));
        }
        let named = forecast.by_workload.len();
        let has_total = dated.any(|owner| owner.is_none());
        if has_total && (named == 0 || named < wanted.workloads.len()) {
            let is_total = |row: usize| owners[row].is_none();
            forecast.total = Some(layout.demand(&chosen.total, wanted, &is_total, warnings)?);
        } else if has_total {
            let warning =
                "the forecast was read without its totals, as each workload has lines of its own";
            warnings.push(warning.to_owned());
        }
    }
    warnings.extend(chosen.left_out(&columns));
    forecast.warnings = forecast.warnings.into_iter().unique().collect();
    Ok(forecast)
}

/// By row: the workload that a column of names gives it; `None` for a total, and without such a column.
fn workloads_of_rows<'w>(
    layout: &Layout<'_>,
    columns: &[Column<'_>],
    workloads: &[&'w str],
) -> Result<Vec<Option<&'w str>>, Error> {
    for Column { cells, .. } in columns.iter().filter(|_| workloads.len() > 1) {
        let owners = Vec::from_iter(cells.iter().map(|it| choice::workload(&it.text, workloads)));
        if layout.dated_rows().all(|row| owners[row].is_none()) {
            continue;
        }
        let mut others = layout.dated_rows().filter(|row| owners[*row].is_none());
        let Some(row) = others.find(|row| !choice::is_total(&cells[*row].text)) else {
            return Ok(owners);
        };
        let names = workloads.iter().map(|it| quoted(it)).join(", ");
        let error = cells[row].wrong("is no workload of the model");
        return Err(error.help(format!("name one of {names}")));
    }
    Ok(vec![None; layout.dates.len()])
}
