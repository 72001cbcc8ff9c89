//! A cell of a forecast, and its number.

use crate::Error;
use model::CsvColumns;

/// The units of a demand, in lower case.
const UNITS: [&str; 15] = [
    "/s",
    "/sec",
    "r/s",
    "req/s",
    "req/sec",
    "requests/s",
    "rps",
    "qps",
    "tps",
    "per second",
    "per_second",
    "pro sekunde",
    "par seconde",
    "por segundo",
    "每秒",
];
/// What people and programs write where they have no number, in lower case.
const PLACEHOLDERS: [&str; 9] = ["", "-", "–", "?", "tbd", "n/a", "na", "nan", "null"];
/// A quoted cell is cut after so many characters.
const MAX_QUOTED: usize = 60;
pub(super) const EXAMPLE: &str =
    "write a line for each month with its peak in requests per second, such as `2027-03,650`";

#[derive(Clone, Debug)]
pub(super) struct Cell {
    pub(super) line: usize,
    pub(super) text: String,
}

impl Cell {
    pub(super) fn is_number(&self) -> bool {
        self.figure()
            .starts_with(|sign: char| sign.is_ascii_digit())
    }

    pub(super) fn is_blank(&self) -> bool {
        PLACEHOLDERS.contains(&&*self.text.to_lowercase())
    }

    /// Its text without a sign for "about", and without a comment.
    fn figure(&self) -> &str {
        let text = self
            .text
            .split_once(" #")
            .map_or(&*self.text, |(figure, _)| figure);
        text.trim_start_matches(['~', '≈']).trim()
    }

    /// An error that quotes it, and goes on to say what it is.
    pub(super) fn wrong(&self, what: &str) -> Error {
        Error::input(format!("{} {what}", quoted(&self.text))).at_line(self.line)
    }
}

pub(super) fn quoted(text: &str) -> String {
    let shown = String::from_iter(text.chars().take(MAX_QUOTED));
    let rest = if shown.len() < text.len() { "…" } else { "" };
    match text {
        "" => "an empty cell".to_owned(),
        _ => format!("`{}{rest}`", shown.replace(char::is_control, " ")),
    }
}

/// Whether a heading in lower case says that its numbers are per second.
pub(super) fn names_unit(heading: &str) -> bool {
    UNITS.iter().any(|unit| heading.contains(unit))
}

/// The requests per second of each cell; `None` where it has no such number above 0.
pub(super) fn loads(columns: CsvColumns, cells: &[&Cell]) -> Result<Vec<Option<f64>>, Error> {
    let read = |text: fn(&Cell) -> String| {
        let texts = Vec::from_iter(cells.iter().map(|cell| (cell.line as u64, text(cell))));
        let found = columns.leading_numbers(&Vec::from_iter(
            texts.iter().map(|(line, text)| (*line, &**text)),
        ))?;
        let each = found.into_iter().map(|number| {
            let (load, unit) = number?;
            let unit = unit.to_lowercase();
            let (factor, unit) = unit
                .strip_prefix('k')
                .map_or((1.0, &*unit), |rest| (1000.0, rest.trim()));
            (load > 0.0 && (unit.is_empty() || UNITS.contains(&unit))).then_some(factor * load)
        });
        Ok::<_, String>(each.collect())
    };
    read(|cell| cell.figure().to_owned())
        .or_else(|_| read(without_thousands_separator))
        .map_err(Error::input)
}

/// No forecast has three decimals, so `1,050` is above a thousand.
fn without_thousands_separator(cell: &Cell) -> String {
    match cell.figure().split_once([',', '.']) {
        Some((thousands, rest)) if rest.chars().take_while(char::is_ascii_digit).count() == 3 => {
            format!("{thousands}{rest}")
        }
        _ => cell.figure().to_owned(),
    }
}
