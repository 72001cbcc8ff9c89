//! Why a table cannot be read.

use std::borrow::Cow;
use std::fmt;

/// With this much of a user's text, a message still fits a line or two.
const MAX_QUOTED_CHARACTERS: usize = 60;

/// Why a table cannot be read.
#[derive(Clone, Debug)]
pub struct Error {
    /// The line of the file or the row of the sheet, if one is at fault.
    pub line: Option<u64>,
    /// What is wrong.
    pub message: String,
    /// What to do.
    pub help: Option<String>,
}

impl Error {
    /// One without a line and without help.
    pub fn new(message: impl Into<String>) -> Self {
        Self {
            line: None,
            message: message.into(),
            help: None,
        }
    }

    /// A cell that does not hold what is `expected`, such as "number".
    pub fn of_cell(cell: &str, expected: &str) -> Self {
        Self::new(format!("{} is no {expected}", quoted(cell)))
            .help("correct the line, or remove it from the file")
    }

    /// The same error in a line.
    #[must_use]
    pub fn at(self, line: u64) -> Self {
        let line = Some(line);
        Self { line, ..self }
    }

    /// The same error with what to do.
    #[must_use]
    pub fn help(self, help: impl Into<String>) -> Self {
        let help = Some(help.into());
        Self { help, ..self }
    }
}

/// The message and the help, without the line.
impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        self.help.iter().try_for_each(|help| write!(f, "; {help}"))
    }
}

/// The start of a text, on one line.
pub fn truncated(text: &str) -> Cow<'_, str> {
    const ELLIPSIS: &str = "...";
    if text.chars().count() <= MAX_QUOTED_CHARACTERS && !text.contains(char::is_control) {
        return Cow::Borrowed(text);
    }
    let start = String::from_iter(text.chars().take(MAX_QUOTED_CHARACTERS - ELLIPSIS.len()));
    Cow::Owned(start.replace(char::is_control, " ") + ELLIPSIS)
}

pub fn quoted(cell: &str) -> String {
    match cell {
        "" => "an empty cell".to_owned(),
        _ => format!("`{}`", truncated(cell)),
    }
}
