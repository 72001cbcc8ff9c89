//! Finds a column in a sheet, and where its values begin: below a header, which may have titles above
//! it, or in the first row.

use crate::error::quoted;
use crate::rows::{MAX_TITLES, NO_SEPARATOR, Row, Rows, first_lines, separator_of};
use crate::words::{is_formula_error, is_in, is_placeholder};
use crate::{Decimal, Error};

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
    let mut lines = above
        .iter()
        .skip(1)
        .map(|next| next.line)
        .chain([head.line]);
    above.iter().all(|title| {
        let gap = lines.next().is_some_and(|next| next > title.line + 1);
        gap || title.filled().count() < head.filled().count()
    })
}

fn by_name(
    top_rows: &[Row],
    name: &str,
    suggest: impl Fn(&[&str]) -> String,
) -> Result<ColumnPosition, Error> {
    let same = |cell: &String| cell == name;
    let alike = |cell: &String| cell.to_lowercase() == name.trim().to_lowercase();
    let found = |is: &dyn Fn(&String) -> bool| {
        let headers = top_rows.iter().enumerate();
        let mut headers = headers.filter(|(row, head)| {
            // A header may have several rows, as those of CloudWatch have.
            let above = &top_rows[..*row];
            may_follow(above, head) || !above.iter().flat_map(Row::filled).any(is_value)
        });
        headers.find(|(_, head)| head.cells.iter().any(is))
    };
    let exact = found(&same);
    let is: &dyn Fn(&String) -> bool = if exact.is_some() { &same } else { &alike };
    let Some((row, head)) = exact.or_else(|| found(&alike)) else {
        // The header is the first row that has the most cells.
        let header = top_rows
            .iter()
            .rev()
            .max_by_key(|head| head.filled().count());
        let known = Vec::from_iter(header.into_iter().flat_map(Row::filled));
        let message = format!("the file has no column {}", quoted(name));
        return Err(Error::new(message).help(suggest(&known)));
    };
    let mut columns = (0..head.cells.len()).filter(|index| is(&head.cells[*index]));
    match (columns.next(), columns.next()) {
        (Some(index), None) => Ok(ColumnPosition {
            index,
            first: row + 1,
            width: head.width(),
            header: head.clone(),
        }),
        (first, second) => {
            let number = |index: Option<usize>| index.map_or(0, |index| index + 1);
            let (first, second) = (number(first), number(second));
            Err(
                Error::new(format!("the file has two columns {}", quoted(name))).help(format!(
                    "use the column's number instead: {first} or {second}"
                )),
            )
        }
    }
}

fn by_number(top_rows: &[Row], index: usize) -> Result<ColumnPosition, Error> {
    let most = top_rows
        .iter()
        .map(|head| head.cells.len())
        .max()
        .unwrap_or(0);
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
    let head = &top_rows[first.saturating_sub(1)];
    Ok(ColumnPosition {
        index,
        first,
        width: head.width(),
        header: if first > 0 {
            head.clone()
        } else {
            Row::default()
        },
    })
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
    let (mut with, mut without) = (None, false);
    for line in first_lines(text) {
        let digits = |part: &str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit());
        let line = line.trim();
        match line.split_once(',') {
            None => without = true,
            Some((whole, fraction))
                if digits(whole.trim_start_matches('-')) && digits(fraction) =>
            {
                with = with.or(Some(line));
            }
            // A time of day with a fraction, not a second column.
            Some((time, fraction))
                if time.contains(':')
                    && time.ends_with(|c: char| c.is_ascii_digit())
                    && digits(fraction) =>
            {
                (with, without) = (with.or(Some(line)), true);
            }
            Some(_) => return Ok(separator),
        }
    }
    let Some(line) = with else {
        return Ok(separator);
    };
    if !without && given.is_none() {
        let number = line.replace(',', ".");
        return Err(Error::new(format!("`{line}` may be the number {number}, or two columns")).help(
            "add `decimal: comma` for a decimal comma, or `decimal: point` for two columns; or add a header to \
             the file",
        ));
    }
    Ok(NO_SEPARATOR)
}
