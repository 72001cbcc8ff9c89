//! The one sheet of an Excel workbook that is the forecast, with its cells as Excel shows them.

use super::grid::{Cell, Grid};
use super::layout::Layout;
use super::{Forecast, Wanted, of_grid};
use calamine::{DataRef, Reader, Sheet, SheetType, SheetVisible, Xlsx, XlsxError};
use itertools::{Itertools, iproduct};
use std::collections::BTreeMap;
use std::io::Cursor;
use table::error::quoted;
use table::words::is_in;
use table::{Decimal, Error};

/// A sheet with such a heading may be a forecast, also if its months cannot be read.
const OF_MONTHS: &str = "month months date period quarter monat mois mes";

/// Only the library's reader of `.xlsx` tells the formats of numbers and the merged cells. With that of `.ods`, a cell that shows
/// `600 req/min` would be 600 req/s.
type Book<'a> = Xlsx<Cursor<&'a [u8]>>;

pub(super) fn read(bytes: &[u8], wanted: Wanted<'_>) -> Result<Forecast, Error> {
    let mut book = Xlsx::new(Cursor::new(bytes)).map_err(|_| {
        Error::new("it is no `.xlsx` workbook, or has a password")
            .help("save it as `.xlsx` without one, or its sheet as CSV")
    })?;
    let mut sheets = book.sheets_metadata().to_vec();
    sheets.retain(|sheet| sheet.typ == SheetType::WorkSheet);
    let mut named = Vec::from_iter(&sheets);
    if let Some(name) = wanted.sheet {
        named.retain(|it| it.name.trim().to_lowercase() == name.trim().to_lowercase());
    }
    let all = Vec::from_iter(named.iter().map(|it| (*it, grid(&mut book, &it.name))));
    let (rivals, others): (Vec<_>, Vec<_>) = all.iter().partition(|(_, grid)| match grid {
        Ok(grid) => all.len() == 1 || may_be_forecast(grid, wanted),
        // One that cannot be read may be the forecast as well.
        Err(_) => true,
    });
    let (sheet, grid) = match (&rivals[..], wanted.sheet) {
        ([only], _) => only,
        ([], None) => {
            return Err(ask(
                "no sheet has months with a demand beside them",
                &sheets,
            ));
        }
        ([], Some(name)) => {
            let why = format!("the workbook has no sheet {}", quoted(name));
            return Err(ask(&why, &sheets));
        }
        _ => {
            let why = format!("{} sheets may be the forecast", rivals.len());
            return Err(ask(&why, rivals.iter().map(|it| it.0)));
        }
    };
    let read = grid.as_ref().map_err(Error::clone);
    let mut forecast = read
        .and_then(|grid| of_grid(grid, wanted))
        .map_err(|error| Error {
            message: format!("in the sheet {}, {}", quoted(&sheet.name), error.message),
            ..error
        })?;
    for (other, grid) in others {
        if grid.as_ref().is_ok_and(|it| Layout::of(it).is_ok()) {
            let name = quoted(&other.name);
            forecast.warnings.push(format!(
                "the sheet {name} is left out, as no heading beside its months names a demand"
            ));
        }
    }
    forecast.sheet = Some(sheet.name.clone());
    Ok(forecast)
}

/// An error that lets the user choose among some sheets.
fn ask<'s>(why: &str, among: impl IntoIterator<Item = &'s Sheet>) -> Error {
    let mut names = among.into_iter().map(|sheet| match sheet.visible {
        SheetVisible::Visible => quoted(&sheet.name),
        _ => format!("{} (hidden)", quoted(&sheet.name)),
    });
    let names = names.join(", ");
    Error::new(why).help(format!(
        "give `--demand-sheet` the name of the forecast: {names}"
    ))
}

fn may_be_forecast(grid: &Grid, wanted: Wanted<'_>) -> bool {
    let Ok(layout) = Layout::of(grid) else {
        let mut cells = grid.rows.iter().flatten();
        return cells.clone().any(Cell::is_number)
            && cells.any(|it| is_in(OF_MONTHS, &it.text.to_lowercase()));
    };
    // Figures above the months are a table of their own, such as the inputs of formulas.
    let mut columns = layout.columns().into_iter();
    columns.any(|it| it.may_be_demand(wanted.workloads) && !layout.is_above_months(it.cells))
}

fn grid(book: &mut Book<'_>, name: &str) -> Result<Grid, Error> {
    let texts =
        texts(book, name).map_err(|why| Error::new(format!("the cells cannot be read: {why}")))?;
    let cells = texts.into_iter().map(|((row, column), text)| Cell {
        line: u64::from(row) + 1,
        column: column.saturating_add(1),
        text: text.split_whitespace().join(" "),
    });
    Grid::of(cells, Decimal::Point)
}

/// By row and column. It ends soon after a grid is too large.
fn texts(book: &mut Book<'_>, name: &str) -> Result<BTreeMap<(u32, u32), String>, XlsxError> {
    let (mut texts, merged) = (BTreeMap::new(), book.merge_cells_by_sheet_name(name)?);
    let mut cells = book.worksheet_cells_reader(name)?;
    while texts.len() <= Grid::MAX_CELLS
        && let Some((cell, style)) = cells.next_cell_with_style_id()?
    {
        let format = cells
            .styles()
            .get(style)
            .and_then(|it| it.number_format.as_ref());
        let text = text(cell.get_value(), format.map_or("", |it| &it.format_code));
        texts.extend(text.map(|text| (cell.get_position(), text)));
    }
    drop(cells);
    let mut cells = book.worksheet_cells_reader(name)?;
    while texts.len() <= Grid::MAX_CELLS
        && let Some(cell) = cells.next_cell_with_formula()?
    {
        if let Some(formula) = cell.formula {
            texts
                .entry(cell.pos)
                .or_insert_with(|| format!("={formula}"));
        }
    }
    for range in merged {
        let Some(text) = texts.get(&range.start).cloned() else {
            continue;
        };
        let places = iproduct!(range.start.0..=range.end.0, range.start.1..=range.end.1);
        let room = (Grid::MAX_CELLS + 1).saturating_sub(texts.len());
        texts.extend(places.take(room).map(|place| (place, text.clone())));
    }
    Ok(texts)
}

/// A number has the per cent sign or the unit that its `format` shows.
fn text(value: &DataRef<'_>, format: &str) -> Option<String> {
    let number = match value {
        DataRef::Empty => return None,
        DataRef::Int(number) => *number as f64,
        DataRef::Float(number) => *number,
        DataRef::DateTime(time) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            return Some(format!("{year}-{month:02}-{day:02}"));
        }
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            return Some(text.clone());
        }
        DataRef::SharedString(text) => return Some((*text).to_owned()),
        DataRef::Bool(flag) => return Some(flag.to_string()),
        DataRef::Error(error) => return Some(error.to_string()),
    };
    let format = format.split(';').next().unwrap_or_default();
    let (pattern, unit) = format.split_once('"').unwrap_or((format, ""));
    // After a comma, the unit only says that the number is shown in thousands.
    let unit = unit
        .split('"')
        .next()
        .filter(|_| !pattern.trim_end_matches([' ', '\\']).ends_with(','));
    Some(match unit.unwrap_or_default() {
        _ if pattern.contains('%') => format!("{}%", (1e4 * number).round() / 100.0),
        unit if number.fract() == 0.0 => format!("{number} {unit}"),
        // Three decimals could pass for a separator of thousands.
        unit => format!("{number:.6} {unit}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_above_the_months_make_no_forecast_of_a_sheet() {
        let with_last_line = |label: &str| {
            let text = format!("peak req/s,60,70\nmonth,2027-03,2027-04\n{label},1,2");
            may_be_forecast(&Grid::of_text(&text).unwrap(), Wanted::default())
        };
        assert!(!with_last_line("seasonality"));
        assert!(with_last_line("peak req/s"));
    }
}
