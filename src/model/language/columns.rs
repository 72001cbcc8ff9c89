//! Columns of the CSV files that a model names.

use crate::language::reader::{Reader, Spanned};
use crate::language::shape::words;
use crate::syntax::files::MAX_CSV;
use crate::syntax::problem::Problem;
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::truncated;
use table::Decimal;

const NOT_QUOTED: &str = "errors do not quote a file outside of the model's folder; copy it into that folder to see the details";

/// A column of a file, as a model names it.
pub(crate) struct Column<'a> {
    pub(crate) file: &'a Spanned<String>,
    /// A name in the header, or a number counted from 1.
    pub(crate) name: &'a Spanned<String>,
    pub(crate) decimal: Option<Decimal>,
}

impl Column<'_> {
    /// Reads the file, finds the column, and passes its cells on; reports what is wrong.
    pub(crate) fn read<T>(
        &self,
        cx: &mut Reader<'_>,
        values: impl FnOnce(&table::Column<'_>) -> Result<T, table::Error>,
    ) -> Option<T> {
        let file = self.file;
        let text = match cx.files.read(file) {
            Ok(text) if text.len() <= MAX_CSV => text,
            Ok(_) => {
                let most = MAX_CSV >> 20;
                cx.problem(file.span, format!("the file is larger than {most} MiB"));
                return None;
            }
            Err(error) => {
                let shown = truncated(file).into_owned();
                let missing = error.kind() == std::io::ErrorKind::NotFound;
                let problem = cx.problem(file.span, format!("`{shown}` cannot be read: {error}"));
                if missing {
                    problem.help("the path is relative to the model file");
                }
                return None;
            }
        };
        let suggest =
            |known: &[&str]| did_you_mean(self.name, known, "the file has", "the header is empty");
        let read = table::Column::find(&text, self.name, self.decimal, suggest).and_then(|cells| {
            cx.files.note_column(file, cells.used());
            values(&cells)
        });
        match read {
            Ok(values) => Some(values),
            Err(error) if !cx.files.may_quote(file) => {
                let message = match error.line {
                    Some(line) => {
                        format!("line {line} of the file has no valid value in this column")
                    }
                    None => "this column is missing in the file, or cannot be read".to_owned(),
                };
                cx.problem(self.name.span, message).help(NOT_QUOTED);
                None
            }
            Err(error) => {
                let message = match error.line {
                    Some(line) => format!("in line {line} of the file, {}", error.message),
                    None => error.message,
                };
                let mut problem = Problem::new(self.name.span, message);
                problem.help = error.help;
                cx.problems.push(problem);
                None
            }
        }
    }
}

/// A unit of time, in nanoseconds.
#[derive(Clone, Copy)]
pub(crate) struct TimeUnit(pub(crate) f64);

words! {
    /// The unit of a column of times.
    "a unit of time": TimeUnit {
        /// Seconds.
        "s" => Self(1e9),
        /// Milliseconds.
        "ms" => Self(1e6),
        /// Microseconds.
        "us" => Self(1e3),
        /// Nanoseconds.
        "ns" => Self(1.0),
    }
}

words! {
    /// The sign before the fraction of a number.
    "a decimal sign": Decimal {
        /// `1.5`; a comma separates thousands.
        "point" => Self::Point,
        /// `1,5`; a point separates thousands.
        "comma" => Self::Comma,
    }
}
