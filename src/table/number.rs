//! Numbers as programs and spreadsheets write them: with a decimal point or a decimal comma, with
//! thousands separated by points, commas, spaces or apostrophes, and with a unit. Which sign means what
//! follows from all cells of a column.

use crate::Error;
use crate::error::quoted;

/// The sign before the fraction of a number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Decimal {
    /// `1.5`
    Point,
    /// `1,5`
    Comma,
}

impl Decimal {
    /// That of the cells of a column, each with its line. With `has_comma_locale`, the file's separator is one that programs use
    /// along with decimal commas.
    ///
    /// # Errors
    /// The cells have both signs, or do not show which is which.
    pub fn of<T: AsRef<str>>(
        cells: impl IntoIterator<Item = (u64, T)>,
        has_comma_locale: bool,
    ) -> Result<Self, Error> {
        let (mut known, mut open) = (None::<(Self, u64)>, None);
        for (line, cell) in cells {
            let number = split(cell.as_ref()).0;
            match (Self::shown_by(number), known) {
                (Some(own), Some((other, first))) if own != other => {
                    let why = format!(
                        "{} has another decimal sign than line {first}",
                        quoted(number)
                    );
                    let help = "write all numbers of the column with the same decimal sign";
                    return Err(Error::new(why).at(line).help(help));
                }
                (Some(own), None) => known = Some((own, line)),
                (None, None)
                    if number.contains(',') || has_comma_locale && number.contains('.') =>
                {
                    open.get_or_insert_with(|| either(number).at(line));
                }
                _ => {}
            }
        }
        known
            .map(|(sign, _)| Ok(sign))
            .or(open.map(Err))
            .unwrap_or(Ok(Self::Point))
    }

    /// `None` if a number has neither sign, or may have one between its thousands.
    pub fn shown_by(number: &str) -> Option<Self> {
        let number = number.split(['e', 'E']).next()?;
        let (whole, fraction) = number
            .trim_start_matches(['+', '-'])
            .rsplit_once(['.', ','])?;
        let sign = number.chars().rfind(|sign| matches!(sign, '.' | ','))?;
        let (own, other) = match sign {
            '.' => (Self::Point, Self::Comma),
            _ => (Self::Comma, Self::Point),
        };
        // `1,234`, but not `0,234` or `12,5`.
        let may_be_thousands = (1..=3).contains(&whole.len())
            && !whole.starts_with('0')
            && !whole.contains(['.', ',']);
        if whole.contains(sign) {
            return Some(other);
        }
        (!may_be_thousands || fraction.len() != 3).then_some(own)
    }

    /// The number with which a cell begins, and what follows it.
    pub fn read(self, cell: &str) -> Option<(f64, &str)> {
        let (number, rest) = split(cell);
        let number: f64 = self.plain(number)?.parse().ok()?;
        number.is_finite().then_some((number, rest))
    }

    /// A number with a decimal point and without thousands separators; `None` if it is no number, or has
    /// separators elsewhere.
    pub fn plain(self, number: &str) -> Option<String> {
        let (fraction, thousands) = match self {
            Self::Point => ('.', ','),
            Self::Comma => (',', '.'),
        };
        let (mantissa, exponent) = number.split_at(number.find(['e', 'E']).unwrap_or(number.len()));
        let (whole, rest) = mantissa.split_once(fraction).unwrap_or((mantissa, ""));
        let parts = |sign: char| sign == thousands || separates_thousands(sign);
        let digits = whole.trim_start_matches(['+', '-']);
        if let Some(first) = digits.find(parts) {
            let mut used = digits.chars().filter(|sign| parts(*sign));
            let sign = used.next()?;
            let mut groups = digits[first + sign.len_utf8()..].split(sign);
            let whole_groups = groups.all(|group| group.len() == 3);
            if !(1..=3).contains(&first) || used.any(|other| other != sign) || !whole_groups {
                return None;
            }
        }
        if !rest.bytes().all(|b| b.is_ascii_digit()) || digits.is_empty() && rest.is_empty() {
            return None;
        }
        let whole: String = whole.chars().filter(|sign| !parts(*sign)).collect();
        Some(format!("{whole}.{rest}0{exponent}"))
    }
}

/// A number that may be read in two ways.
fn either(number: &str) -> Error {
    let (whole, fraction) = (number.replace(['.', ','], ""), number.replace(',', "."));
    Error::new(format!("{} may be {fraction} or {whole}", quoted(number)))
        .help("add the decimal sign beside `column`: `decimal: point` or `decimal: comma`")
}

/// Splits a cell into its number and the rest: `1,5 ms` is `1,5` and `ms`.
pub fn split(cell: &str) -> (&str, &str) {
    let mut end = 0;
    let mut signs = cell.char_indices().peekable();
    while let Some((at, sign)) = signs.next() {
        let next = signs.peek().map(|(_, next)| *next);
        let digit = next.is_some_and(|next| next.is_ascii_digit());
        let belongs = match sign {
            '0'..='9' | '.' | ',' => true,
            '+' | '-' => at == 0 || cell[..at].ends_with(['e', 'E']),
            'e' | 'E' => end > 0 && (digit || matches!(next, Some('+' | '-'))),
            _ => end > 0 && digit && separates_thousands(sign),
        };
        if !belongs {
            break;
        }
        end = at + sign.len_utf8();
    }
    (&cell[..end], cell[end..].trim())
}

/// Thousands separators other than points and commas.
fn separates_thousands(sign: char) -> bool {
    matches!(
        sign,
        ' ' | '\u{a0}' | '\u{2009}' | '\u{202f}' | '\'' | '’' | '_'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(cells: &[&str], has_comma_locale: bool) -> Result<Vec<f64>, String> {
        let decimal = Decimal::of((1..).zip(cells), has_comma_locale)
            .map_err(|error| format!("{}: {}", error.line.unwrap(), error.message))?;
        let number = |cell: &&str| {
            decimal
                .read(cell)
                .map(|it| it.0)
                .ok_or(format!("no number: {cell}"))
        };
        cells.iter().map(number).collect()
    }

    #[test]
    fn decimal_signs_follow_from_the_column() {
        for (cells, numbers) in [
            (
                &["1.5", "2.25", "+3", "-4", "1e3", ".5"][..],
                &[1.5, 2.25, 3.0, -4.0, 1000.0, 0.5][..],
            ),
            (
                &["1,5", "2,25", "1.234,5", "2.000"],
                &[1.5, 2.25, 1234.5, 2000.0],
            ),
            (
                &["1,234.5", "2,000", "1,234,567"],
                &[1234.5, 2000.0, 1_234_567.0],
            ),
            (&["1.234.567", "0,25"], &[1_234_567.0, 0.25]),
            (
                &["1 234,5", "12\u{a0}000", "1’000"],
                &[1234.5, 12000.0, 1000.0],
            ),
            (&["0,234", "1,234"], &[0.234, 1.234]),
            // One program writes three digits always; points are decimal where commas part columns.
            (&["1.234", "2.001"], &[1.234, 2.001]),
            (&["1.5E+03", "2e-1"], &[1500.0, 0.2]),
        ] {
            assert_eq!(read(cells, false).as_deref(), Ok(numbers), "{cells:?}");
        }
    }

    #[test]
    fn ambiguous_decimal_signs_are_refused() {
        let message = |cells: &[&str], has_comma_locale| {
            read(cells, has_comma_locale).expect_err("ambiguous")
        };
        assert!(message(&["7", "1,234"], false).contains("2: `1,234` may be 1.234 or 1234"));
        assert!(message(&["1.234"], true).contains("1.234 or 1234"));
        assert!(
            message(&["1.5", "2,25"], false)
                .contains("2: `2,25` has another decimal sign than line 1")
        );
    }

    #[test]
    fn invalid_numbers() {
        for cell in [
            "12,34,5.0",
            "1,23.5",
            "1,2345.5",
            "",
            "-",
            ".",
            "x",
            "1.2.3,4 5",
        ] {
            assert_eq!(Decimal::Point.read(cell), None, "`{cell}`");
        }
    }

    #[test]
    fn units_behind_numbers() {
        assert_eq!(split("1,5 ms"), ("1,5", "ms"));
        assert_eq!(split("12s"), ("12", "s"));
        assert_eq!(split("3 errors"), ("3", "errors"));
    }
}
