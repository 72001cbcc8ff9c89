//! Finds a column in a sheet, and where its values begin: below a header, which may have titles above
//! it, or in the first row.

use crate::error::quoted;
use crate::rows::{MAX_TITLES, NO_SEPARATOR, Row, Rows, first_lines, separator_of};
use crate::words::{is_formula_error, is_in, is_placeholder};
use crate::{Decimal, Error};
use itertools::Itertools;

/// A column of a sheet.
pub(super) struct ColumnPosition {
    /// Counted from 0.
    pub(super) index: usize,
    /// The number of rows before its first value.
    pub(super) first: usize,
    /// The number of columns in the header, or in the first row.
    pub(super) width: usize,
    /// Empty without one.
    pub(super) header: Row,
}

impl ColumnPosition {
    fn below(top_rows: &[Row], first: usize, index: usize) -> Self {
        let header = top_rows[..first].last();
        Self {
            index,
            first,
            width: header.unwrap_or(&top_rows[0]).width(),
            header: header.cloned().unwrap_or_default(),
        }
    }
}

/// Finds a column by its name in the header, or by its number from 1. `suggest` gives the help for a name that is not among some.
pub(super) fn find(
    rows: Rows<'_>,
    column: &str,
    suggest: impl Fn(&[&str]) -> String,
) -> Result<ColumnPosition, Error> {
    let top_rows = rows.all(MAX_TITLES)?;
    let first = top_rows.first().ok_or(Error::new("the file is empty"))?;
    if first.cell(0).starts_with("```") {
        let error = Error::new("this is a Markdown code fence").at(first.line);
        return Err(error.help("remove it, and the one at the end"));
    }
    match column.parse::<usize>() {
        Ok(number) if number > 0 => by_number(&top_rows, number - 1),
        _ => by_name(&top_rows, column, suggest),
    }
}

/// Whether a row may follow these titles: titles have fewer cells, or an empty line after them.
fn may_follow(above: &[Row], head: &Row) -> bool {
    let mut with_next = above.iter().chain([head]).tuple_windows();
    with_next.all(|(title, next)| {
        next.line > title.line + 1 || title.filled().count() < head.filled().count()
    })
}

fn by_name(
    top_rows: &[Row],
    name: &str,
    suggest: impl Fn(&[&str]) -> String,
) -> Result<ColumnPosition, Error> {
    // A header may have several rows, as those of CloudWatch have.
    let headers = top_rows.iter().enumerate().filter(|(row, head)| {
        let above = &top_rows[..*row];
        may_follow(above, head) || !above.iter().flat_map(Row::filled).any(is_value)
    });
    let lower = name.trim().to_lowercase();
    let exact = first_with(headers.clone(), |cell| cell == name);
    let Some((row, indices)) =
        exact.or_else(|| first_with(headers, |cell| cell.to_lowercase() == lower))
    else {
        // The header is the first row that has the most cells.
        let header = top_rows.iter().rev().max_by_key(|it| it.filled().count());
        let known = Vec::from_iter(header.into_iter().flat_map(Row::filled));
        let message = format!("the file has no column {}", quoted(name));
        return Err(Error::new(message).help(suggest(&known)));
    };
    if let Some((one, other)) = indices.iter().map(|index| index + 1).next_tuple() {
        let error = Error::new(format!("the file has two columns {}", quoted(name)));
        return Err(error.help(format!("use the column's number instead: {one} or {other}")));
    }
    Ok(ColumnPosition::below(top_rows, row + 1, indices[0]))
}

/// The position of the first of some rows that has such cells, and their positions in it.
fn first_with<'r>(
    rows: impl Iterator<Item = (usize, &'r Row)>,
    is_wanted: impl Fn(&String) -> bool,
) -> Option<(usize, Vec<usize>)> {
    rows.map(|(at, row)| (at, Vec::from_iter(row.cells.iter().positions(&is_wanted))))
        .find(|(_, cells)| !cells.is_empty())
}

fn by_number(top_rows: &[Row], index: usize) -> Result<ColumnPosition, Error> {
    let most = top_rows.iter().map(|it| it.cells.len()).fold(0, usize::max);
    if index >= most {
        return Err(Error::new(format!("the file has no column {}", index + 1))
            .help(format!("its columns are numbered from 1 to {most}")));
    }
    // An empty cell belongs to a header if no other cell of its row is a value.
    let is_text = |head: &Row| match head.cell(index) {
        "" => !head.cells.iter().any(|cell| is_value(cell)),
        cell => !is_value(cell),
    };
    let texts = top_rows.iter().take_while(|head| is_text(head)).count();
    // The last text above the values is the header, if the others may be titles. Any other text is a
    // damaged value, and is reported as one.
    let first = match texts {
        0 => 0,
        _ if may_follow(&top_rows[..texts - 1], &top_rows[texts - 1]) => texts,
        _ => 1,
    };
    Ok(ColumnPosition::below(top_rows, first, index))
}

/// Whether a cell is a value (a number, a date, or a sign for a missing one) rather than a name.
fn is_value(cell: &str) -> bool {
    const ABOUT: &str = "about around ca circa approx roughly";
    let begins =
        cell.trim_start_matches(['+', '-', '.', ',', '[', '−', '~', '≈', '<', '>', '$', '€']);
    // A fraction among words is a value with a remark; a name has whole numbers at most.
    let mut words = cell.split_whitespace();
    let fraction = |word: &str| word.parse::<f64>().is_ok() && word.contains('.');
    let written_on = words.clone().any(fraction)
        || words.next().is_some_and(|first| {
            let first = first.trim_end_matches('.').to_lowercase();
            is_in(ABOUT, &first) && words.any(|word| word.parse::<f64>().is_ok())
        });
    begins.starts_with(|c: char| c.is_numeric())
        || written_on
        || cell.parse::<f64>().is_ok()
        || is_formula_error(cell)
        || is_placeholder(cell)
}

/// The separator of a file, whose commas may be the decimal signs of its only column. If they may as well separate two
/// columns, the model has to say.
pub(super) fn separator(text: &str, column: &str, given: Option<Decimal>) -> Result<char, Error> {
    let separator = separator_of(text);
    let other_column = column.parse::<usize>().is_ok_and(|number| number > 1);
    if separator != ',' || other_column || given == Some(Decimal::Point) {
        return Ok(separator);
    }
    let lines = first_lines(text).map(str::trim);
    let with_commas = Vec::from_iter(lines.clone().filter(|line| line.contains(',')));
    let Some(line) = with_commas
        .first()
        .filter(|_| with_commas.iter().all(|it| has_decimal_comma(it)))
    else {
        return Ok(separator);
    };
    // A line without a comma, or a time of the day, shows that there is one column.
    if given.is_none()
        && lines
            .clone()
            .all(|it| it.contains(',') && !it.contains(':'))
    {
        let number = line.replace(',', ".");
        return Err(Error::new(format!("`{line}` may be the number {number}, or two columns")).help(
            "add `decimal: comma` for a decimal comma, or `decimal: point` for two columns; or add a header to \
             the file",
        ));
    }
    Ok(NO_SEPARATOR)
}

/// Whether a line is a number or a time of the day, with a fraction after a comma.
fn has_decimal_comma(line: &str) -> bool {
    let (whole, fraction) = line.split_once(',').unwrap_or_default();
    let is_time = whole.contains(':') && whole.ends_with(|it: char| it.is_ascii_digit());
    are_digits(fraction) && (is_time || are_digits(whole.trim_start_matches('-')))
}

fn are_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit())
}
