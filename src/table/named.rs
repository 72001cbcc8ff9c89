//! A table whose columns have the names that another program gives them. Its errors quote only numbers and dates, as other
//! text may be a secret.

use crate::date::{DayOrder, Timestamp, spreadsheet_seconds, unix_seconds};
use crate::rows::{MAX_TITLES, Row, Rows, SEPARATORS, separator_of};
use crate::{Decimal, Error, split};
use std::io::{Cursor, Read};

/// The start of a long file in which its header is looked for: over 1 KiB for each of [`MAX_TITLES`] lines.
const HEADER_SEARCH_BYTES: u64 = 64 << 10;

/// The rows below a header, which may have titles above it.
pub struct Table<'a> {
    rows: Rows<'a>,
    /// The names of the columns.
    pub header: Row,
    /// Whether its separator is one that programs use along with decimal commas.
    pub has_comma_locale: bool,
}

impl<'a> Table<'a> {
    /// The table of a text, below the first row that `is_header`; `None` without one.
    ///
    /// # Errors
    /// The text is not CSV.
    pub fn of_text(text: &str, is_header: impl Fn(&Row) -> bool) -> Result<Option<Self>, Error> {
        let separator = separator_of(text);
        Self::below(Rows::of_text(text, separator), separator, is_header)
    }

    /// The same for a file of any length that has these columns. Its last row may be cut off.
    ///
    /// # Errors
    /// The file cannot be read, or is not CSV.
    pub fn with_columns(
        mut content: impl Read + 'a,
        names: &[&str],
    ) -> Result<Option<Self>, Error> {
        let mut head = Vec::new();
        (content
            .by_ref()
            .take(HEADER_SEARCH_BYTES)
            .read_to_end(&mut head))
        .map_err(|why| Error::new(why.to_string()))?;
        let Some(separator) = Self::separator(&String::from_utf8_lossy(&head), names) else {
            return Ok(None);
        };
        let has_line_feeds = head.contains(&b'\n');
        let content = Cursor::new(head).chain(content);
        let mut rows = if has_line_feeds {
            Rows::new(content, separator)
        } else {
            Rows::new(CarriageReturns(content), separator)
        };
        rows.may_be_cut_off = true;
        Self::below(rows, separator, |row| {
            names.iter().all(|name| row.column(name).is_some())
        })
    }

    /// The separator with which a line at the `head` of a file names these columns.
    pub fn separator(head: &str, names: &[&str]) -> Option<char> {
        head.lines().take(MAX_TITLES).find_map(|line| {
            SEPARATORS.into_iter().find(|separator| {
                let has = |name: &&str| line.split(*separator).any(|cell| is_called(cell, name));
                names.iter().all(has)
            })
        })
    }

    fn below(
        mut rows: Rows<'a>,
        separator: char,
        is_header: impl Fn(&Row) -> bool,
    ) -> Result<Option<Self>, Error> {
        while let Some(row) = rows.next()? {
            if is_header(row) {
                let mut header = row.clone();
                header.cells.truncate(header.width());
                let has_comma_locale = separator != ',';
                return Ok(Some(Self {
                    rows,
                    header,
                    has_comma_locale,
                }));
            }
        }
        Ok(None)
    }

    /// Moves to the next row; false at the end.
    ///
    /// # Errors
    /// The row is not CSV, or is wider than the header.
    pub fn advance(&mut self) -> Result<bool, Error> {
        while let Some(row) = self.rows.next()? {
            row.check_width(self.header.cells.len())?;
            // Files that were joined repeat the header.
            if !row.cells.starts_with(&self.header.cells) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The row that it has moved to.
    pub fn row(&self) -> &Row {
        &self.rows.row
    }

    /// All further rows.
    ///
    /// # Errors
    /// As for [`Self::advance`].
    pub fn rest(&mut self) -> Result<Vec<Row>, Error> {
        let mut all = Vec::new();
        while self.advance()? {
            all.push(self.row().clone());
        }
        Ok(all)
    }

    /// For each cell of a column, with its line: the number with which it begins and what follows; `None` without one.
    ///
    /// # Errors
    /// The cells do not show which sign is the decimal one.
    pub fn numbers<'c>(
        &self,
        cells: &[(u64, &'c str)],
    ) -> Result<Vec<Option<(f64, &'c str)>>, Error> {
        let numbers = cells.iter().map(|(line, cell)| (*line, split(cell).0));
        let decimal = Decimal::of(numbers, self.has_comma_locale).map_err(|error| {
            error.help("export the table with commas between the columns, and numbers that are not formatted")
        })?;
        Ok(cells.iter().map(|(_, cell)| decimal.read(cell)).collect())
    }

    /// The same for dates, times of the day, Unix times or the days of spreadsheets, in seconds.
    ///
    /// # Errors
    /// A cell is no time, or the cells do not show whether day or month comes first.
    pub fn times(&self, cells: &[(u64, &str)]) -> Result<Vec<f64>, Error> {
        const WRITE: &str = "write times as `2026-03-01 12:00:00`";
        let order = DayOrder::of(cells.iter().copied())?;
        let bare = cells.iter().map(|&(line, cell)| match split(cell) {
            (number, "") => (line, number),
            _ => (line, ""),
        });
        let numbers = self.numbers(&Vec::from_iter(bare))?;
        let days = numbers.iter().map(|it| spreadsheet_seconds(it.as_ref()?.0));
        if let Some(seconds) = Option::<Vec<f64>>::from_iter(days) {
            let (line, cell) = cells.first().ok_or(Error::new("the table has no rows"))?;
            if numbers.iter().flatten().all(|(day, _)| day.fract() == 0.0) {
                let why = format!("`{cell}` may be seconds, or the days of a spreadsheet");
                return Err(Error::new(why).at(*line).help(WRITE));
            }
            return Ok(seconds);
        }
        let each = cells.iter().zip(numbers).map(|(&(line, cell), number)| {
            let unix = number.filter(|it| it.0 >= 0.0).map(|it| unix_seconds(it.0));
            let time = unix.or_else(|| Some(Timestamp::read(cell, order)?.ok()?.seconds()));
            time.ok_or_else(|| {
                Error::new("this row has no complete time")
                    .at(line)
                    .help(WRITE)
            })
        });
        each.collect()
    }
}

/// Makes line feeds of the carriage returns with which the lines of a file end.
struct CarriageReturns<R>(R);

impl<R: Read> Read for CarriageReturns<R> {
    fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
        let count = self.0.read(buffer)?;
        let ends = buffer[..count].iter_mut().filter(|byte| **byte == b'\r');
        ends.for_each(|byte| *byte = b'\n');
        Ok(count)
    }
}

impl Row {
    /// The position of the first cell with this name, in any case.
    pub fn column(&self, name: &str) -> Option<usize> {
        self.cells.iter().position(|cell| is_called(cell, name))
    }
}

fn is_called(cell: &str, name: &str) -> bool {
    cell.trim()
        .trim_matches(['\u{feff}', '"'])
        .eq_ignore_ascii_case(name)
}
