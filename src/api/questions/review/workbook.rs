//! The sheets of an Excel workbook, each as the CSV file that Excel would save.

use super::sheet::MAX_CELLS;
use crate::Error;
use calamine::{DataRef, Reader, SheetVisible, Xlsx, XlsxError};
use std::io::Cursor;

/// A forecast has a few lines, but its workbook may have further sheets.
const MAX_BYTES: usize = 5_000_000;

/// The name and the text of each visible sheet that is no larger than a forecast may be.
pub(super) fn sheets(bytes: &[u8]) -> Result<Vec<(String, String)>, Error> {
    let refused = |why: String| {
        Error::input(why).help("save the forecast's sheet alone, as `.xlsx` or as CSV")
    };
    if bytes.len() > MAX_BYTES {
        return Err(refused(format!(
            "a workbook may have at most {MAX_BYTES} bytes"
        )));
    }
    let unreadable = |error: XlsxError| {
        refused(format!(
            "it is no workbook of Excel that can be read: {error}"
        ))
    };
    let mut book = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut all = Vec::new();
    for sheet in book.sheets_metadata().to_vec() {
        if sheet.visible == SheetVisible::Visible && sheet.typ == calamine::SheetType::WorkSheet {
            let rows = rows(&mut book, &sheet.name).map_err(unreadable)?;
            all.extend(rows.map(|rows| (sheet.name, csv(&rows))));
        }
    }
    if all.is_empty() {
        return Err(refused(format!(
            "the workbook has no visible sheet of 1 to {MAX_CELLS} cells"
        )));
    }
    Ok(all)
}

/// `None` if it is empty or too large.
fn rows(book: &mut Xlsx<Cursor<&[u8]>>, name: &str) -> Result<Option<Vec<Vec<String>>>, XlsxError> {
    let (mut cells, mut rows, mut width) = (
        book.worksheet_cells_reader(name)?,
        Vec::<Vec<String>>::new(),
        0,
    );
    while let Some(cell) = cells.next_cell()? {
        let Some(text) = text(cell.get_value()) else {
            continue;
        };
        let (row, column) = cell.get_position();
        let (row, column) = (row as usize, column as usize);
        width = width.max(column + 1);
        let height = rows.len().max(row + 1);
        if width.saturating_mul(height) > MAX_CELLS {
            return Ok(None);
        }
        rows.resize(height, Vec::new());
        rows[row].resize(width, String::new());
        rows[row][column] = text;
    }
    rows.iter_mut()
        .for_each(|row| row.resize(width, String::new()));
    Ok((!rows.is_empty()).then_some(rows))
}

fn text(value: &DataRef<'_>) -> Option<String> {
    Some(match value {
        DataRef::Empty => return None,
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) if number.fract() == 0.0 => number.to_string(),
        // Three decimals could pass for a separator of thousands.
        DataRef::Float(number) => format!("{number:.6}"),
        DataRef::DateTime(time) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            format!("{year}-{month:02}-{day:02}")
        }
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            text.clone()
        }
        DataRef::SharedString(text) => (*text).to_owned(),
        DataRef::Bool(flag) => flag.to_string(),
        DataRef::Error(error) => error.to_string(),
    })
}

/// Each row is one line, so that errors name the rows of the sheet.
fn csv(rows: &[Vec<String>]) -> String {
    let quoted = |text: &String| {
        format!(
            "\"{}\"",
            text.replace('"', "\"\"").replace(char::is_control, " ")
        )
    };
    let line = |row: &Vec<String>| Vec::from_iter(row.iter().map(quoted)).join(",") + "\n";
    rows.iter().map(line).collect()
}
