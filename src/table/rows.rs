//! The rows of a CSV file of any length, each with its line.

use crate::Error;
use std::io::{Cursor, Read, Take};

/// Among signs that separate equally well, the last is taken, because a comma is also used within numbers.
pub(crate) const SEPARATORS: [char; 4] = [',', '|', ';', '\t'];
/// A separator that no text has: the whole line is one cell.
pub(crate) const NO_SEPARATOR: char = '\u{1f}';
/// The last row that may be a header.
pub(crate) const MAX_TITLES: usize = 50;
/// Enough that the rows of values outnumber the titles.
const LINES_TO_FIND_SEPARATOR: usize = 2 * MAX_TITLES;
const MAX_ROW_BYTES: u64 = 16 << 20;
/// Blank lines that follow every file. A cell ends with them only if its quotation mark is never closed.
const END_OF_FILE: &str = "\n \t \n";

/// A row that has anything in it.
#[derive(Clone, Default, Debug)]
pub struct Row {
    /// The line in which it begins; the first is 1.
    pub line: u64,
    /// Without the spaces around them.
    pub cells: Vec<String>,
}

impl Row {
    /// Empty if the row is shorter, or there is no such column.
    pub fn cell(&self, column: impl Into<Option<usize>>) -> &str {
        let cell = column.into().and_then(|at| self.cells.get(at));
        cell.map_or("", String::as_str)
    }

    /// The number of cells up to the last one with text.
    pub fn width(&self) -> usize {
        let last = self.cells.iter().rposition(|cell| !cell.is_empty());
        last.map_or(0, |last| last + 1)
    }

    pub(crate) fn filled(&self) -> impl Iterator<Item = &str> {
        self.cells
            .iter()
            .map(String::as_str)
            .filter(|it| !it.is_empty())
    }

    /// Refuses a row that is wider than its header.
    pub(crate) fn check_width(&self, width: usize) -> Result<(), Error> {
        if self.width() <= width {
            return Ok(());
        }
        let why = format!("this row has more cells than the {width} of the header");
        Err(Error::new(why)
            .at(self.line)
            .help("put quotes around cells that have a separator in them"))
    }
}

/// Goes through the rows of a file, with one in memory at a time.
pub struct Rows<'a> {
    reader: csv::Reader<Take<Box<dyn Read + 'a>>>,
    record: csv::ByteRecord,
    pub(crate) row: Row,
    /// Whether the file may end within a cell, as that of a program which was stopped does.
    pub(crate) may_be_cut_off: bool,
}

impl<'a> Rows<'a> {
    pub(crate) fn new(content: impl Read + 'a, separator: char) -> Self {
        let content: Box<dyn Read> = Box::new(content.chain(END_OF_FILE.as_bytes()));
        // With one sign for the end of a line, lines are counted right. A carriage return is trimmed from its cell.
        let reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(separator as u8)
            .terminator(csv::Terminator::Any(b'\n'))
            .from_reader(content.take(0));
        Self {
            reader,
            record: csv::ByteRecord::new(),
            row: Row::default(),
            may_be_cut_off: false,
        }
    }

    pub fn of_text(text: &str, separator: char) -> Self {
        // A quotation mark begins a cell, also after a space.
        let text = text.replace(&format!("{separator} \""), &format!("{separator}\""));
        let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
        if named_separator(&text).is_some() {
            text.drain(..text.find('\n').unwrap_or(text.len()));
        }
        Self::new(Cursor::new(text), separator)
    }

    /// `None` at the end.
    pub(crate) fn next(&mut self) -> Result<Option<&Row>, Error> {
        loop {
            self.reader.get_mut().set_limit(MAX_ROW_BYTES);
            let has_row = self.reader.read_byte_record(&mut self.record);
            if !has_row.map_err(|error| Error::new(error.to_string()))? {
                return Ok(None);
            }
            let bytes = self.record.as_slice();
            let is_open = bytes.ends_with(END_OF_FILE.as_bytes());
            let is_too_long = self.reader.get_ref().limit() == 0;
            let inner = bytes.iter().filter(|byte| **byte == b'\n').count() as u64;
            let has_end = !is_open && !is_too_long;
            self.row.line = self.reader.position().line() - inner - u64::from(has_end);
            if is_too_long {
                let why = format!("this row is longer than {} MiB", MAX_ROW_BYTES >> 20);
                return Err(Error::new(why)
                    .at(self.row.line)
                    .help("look for a quote that is not closed"));
            } else if is_open && !self.may_be_cut_off {
                return Err(Error::new("a quotation mark is never closed").at(self.row.line));
            }
            self.row.cells.resize(self.record.len(), String::new());
            for (cell, bytes) in self.row.cells.iter_mut().zip(&self.record) {
                String::from_utf8_lossy(bytes).trim().clone_into(cell);
            }
            if self.row.width() > 0 {
                return Ok(Some(&self.row));
            }
        }
    }

    /// The first rows, up to a number.
    pub fn all(mut self, most: usize) -> Result<Vec<Row>, Error> {
        let mut all = Vec::new();
        while all.len() < most
            && let Some(row) = self.next()?
        {
            all.push(row.clone());
        }
        Ok(all)
    }
}

/// The first lines that are not empty.
pub(crate) fn first_lines(text: &str) -> impl Iterator<Item = &str> + Clone {
    let lines = text
        .split(['\n', '\r'])
        .filter(|line| !line.trim().is_empty());
    lines
        .skip(named_separator(text).iter().len())
        .take(LINES_TO_FIND_SEPARATOR)
}

/// Spreadsheets may name the separator in a first line, which is no row.
fn named_separator(text: &str) -> Option<char> {
    let (key, rest) = text
        .trim_start_matches(['\u{feff}', '"'])
        .split_at_checked(4)?;
    rest.chars()
        .next()
        .filter(|sign| key.eq_ignore_ascii_case("sep=") && sign.is_ascii())
}

/// The sign that most lines have equally often outside of quotes.
pub fn separator_of(text: &str) -> char {
    let steadiness = |sign: &char| {
        let count = |line: &str| {
            line.split('"')
                .step_by(2)
                .map(|part| part.matches(*sign).count())
                .sum()
        };
        let mut counts: Vec<usize> = first_lines(text).map(count).filter(|it| *it > 0).collect();
        counts.sort_unstable();
        counts.chunk_by(|a, b| a == b).map(<[usize]>::len).max()
    };
    let best = SEPARATORS.into_iter().max_by_key(steadiness);
    (named_separator(text).or(best.filter(|sign| steadiness(sign).is_some()))).unwrap_or(',')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(text: &str) -> Vec<(u64, Vec<String>)> {
        let all = Rows::of_text(text, separator_of(text))
            .all(usize::MAX)
            .unwrap();
        Vec::from_iter(all.into_iter().map(|row| (row.line, row.cells)))
    }

    fn row(line: u64, cells: &[&str]) -> (u64, Vec<String>) {
        (line, cells.iter().map(|cell| (*cell).to_owned()).collect())
    }

    #[test]
    fn the_separator_is_found() {
        let expected = [
            row(1, &["at", "ms"]),
            row(2, &["1", "2.5"]),
            row(3, &["2", "3"]),
        ];
        for text in [
            "at,ms\n1,2.5\n2,3\n",
            "at;ms\n1;2.5\n2;3",
            "at\tms\r\n1\t2.5\r\n2\t3\r\n",
            "at|ms\r1|2.5\r2|3\r",
            "\u{feff}\"at\" , \"ms\"\n\"1\",\"2.5\"\n2,3\n",
        ] {
            assert_eq!(rows(text), expected, "{text:?}");
        }
        assert_eq!(
            rows("a;b\n1,5;2,5\n"),
            [row(1, &["a", "b"]), row(2, &["1,5", "2,5"])]
        );
        assert_eq!(rows("sep=;\na;b\n"), [row(2, &["a", "b"])]);
        assert_eq!(rows("\"sep=,\"\na,b\n"), [row(2, &["a", "b"])]);
    }

    #[test]
    fn lines_are_those_of_the_file() {
        let text = "\r\na,b\r\n\r\n , \r\n\"x\r\ny\",1\r\n;,2\r\n";
        let expected = [
            row(2, &["a", "b"]),
            row(5, &["x\ny", "1"]),
            row(7, &[";", "2"]),
        ];
        assert_eq!(rows(text), expected);
    }

    #[test]
    fn an_unclosed_quotation_mark_is_reported() {
        let error = Rows::of_text("a,b\n1,\"x\n2,y\n3,z\n", ',').all(9);
        assert_eq!(error.unwrap_err().line, Some(2));
    }
}
