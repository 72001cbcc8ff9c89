//! Writes CSV in which texts stay texts, for programs and for spreadsheets.
//!
//! A spreadsheet reads a cell that begins with `=`, `+`, `-` or `@` as a formula, even if it is quoted, and
//! runs it. CSV has no quoting that prevents this, so such a text gets an apostrophe before it, as OWASP
//! recommends (ASVS 5.0, 1.2.10); spreadsheets then show it as text. Programs can undo this: if a text begins
//! with apostrophes and then one of these characters, remove one apostrophe. Numbers are not changed.

use super::{Cells, Column};
use std::borrow::Cow;
use std::fmt::Write as _;
use std::io;

/// Characters that begin a formula, or that spreadsheets skip before one.
const FORMULA: [char; 8] = ['=', '+', '-', '@', '\t', '\r', '\n', '\0'];

/// A line of names, then one for each row. Numbers keep every digit, and what was not measured is empty.
pub fn to_csv(columns: &[Column<'_>]) -> io::Result<Vec<u8>> {
    let (mut writer, mut number) = (CsvWriter::default(), String::new());
    writer.write_record(columns.iter().map(|column| &column.name))?;
    for row in 0..columns.first().map_or(0, |column| column.cells.len()) {
        for column in columns {
            number.clear();
            let written = match &column.cells {
                Cells::Integer(all) => write!(number, "{}", all[row]),
                Cells::Number(all) => all[row].map_or(Ok(()), |it| write!(number, "{it}")),
                Cells::Text(all) | Cells::Typed(all, _) => {
                    writer.write_field(all[row])?;
                    continue;
                }
            };
            written.map_err(io::Error::other)?;
            writer.write_field(&number)?;
        }
        writer.end_record()?;
    }
    writer.finish()
}

/// A table that is being written.
pub struct CsvWriter(csv::Writer<Vec<u8>>);

impl Default for CsvWriter {
    fn default() -> Self {
        Self(csv::Writer::from_writer(Vec::new()))
    }
}

impl CsvWriter {
    /// Adds a row.
    pub fn write_record<T: AsRef<str>>(
        &mut self,
        cells: impl IntoIterator<Item = T>,
    ) -> io::Result<()> {
        for cell in cells {
            self.write_field(cell.as_ref())?;
        }
        self.end_record()
    }

    fn write_field(&mut self, cell: &str) -> io::Result<()> {
        Ok(self.0.write_field(guarded(cell).as_bytes())?)
    }

    fn end_record(&mut self) -> io::Result<()> {
        Ok(self.0.write_record(None::<&[u8]>)?)
    }

    /// Cells as a part of a row.
    pub fn cells<'a>(cells: impl IntoIterator<Item = &'a str>) -> io::Result<Vec<u8>> {
        let mut writer = Self::default();
        writer.write_record(cells)?;
        let mut row = writer.finish()?;
        row.pop();
        Ok(row)
    }

    /// Returns the whole table.
    pub fn finish(self) -> io::Result<Vec<u8>> {
        self.0.into_inner().map_err(|error| error.into_error())
    }
}

/// The cell as it is written.
fn guarded(cell: &str) -> Cow<'_, str> {
    if let [b'0'..=b'9' | b'a'..=b'z', ..] = cell.as_bytes() {
        return cell.into();
    }
    let is_number = || cell.parse::<f64>().is_ok_and(f64::is_finite);
    if cell.trim_start_matches('\'').starts_with(FORMULA) && !is_number() {
        format!("'{cell}").into()
    } else {
        cell.into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    /// The rule for programs, as the documentation has it.
    fn meant(cell: &str) -> &str {
        match cell.strip_prefix('\'') {
            Some(rest) if rest.trim_start_matches('\'').starts_with(FORMULA) => rest,
            _ => cell,
        }
    }

    fn written(cells: &[&str]) -> Vec<String> {
        let mut writer = CsvWriter::default();
        writer.write_record(cells).unwrap();
        let bytes = writer.finish().unwrap();
        let mut reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .from_reader(&*bytes);
        let row = reader.records().next().unwrap().unwrap();
        row.iter().map(str::to_owned).collect()
    }

    #[test]
    fn no_text_is_a_formula_and_numbers_stay_numbers() {
        let row = written(&[
            "=1+1", "-5", "+3.2e-4", "-5 %", "@SUM(A1)", "-inf", "a=b", "'tis", "'=x",
        ]);
        assert_eq!(
            row,
            [
                "'=1+1",
                "-5",
                "+3.2e-4",
                "'-5 %",
                "'@SUM(A1)",
                "'-inf",
                "a=b",
                "'tis",
                "''=x"
            ]
        );
    }

    proptest! {
        #[test]
        fn escaped_formulas_can_be_restored(cell in "['=+@a5 ,\"\n\t-]{0,6}") {
            let row = written(&["first", &cell]);
            let is_safe = !row[1].starts_with(FORMULA) || row[1].parse::<f64>().is_ok();
            prop_assert!(is_safe, "{:?}", row[1]);
            prop_assert_eq!(meant(&row[1]), cell);
        }
    }
}
