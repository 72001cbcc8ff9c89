//! Why a table cannot be read.

use std::fmt;

/// A quoted cell is cut after so many characters.
const MAX_QUOTED: usize = 60;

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

pub(crate) fn quoted(text: &str) -> String {
    let shown = String::from_iter(text.chars().take(MAX_QUOTED));
    let rest = if shown.len() < text.len() { "…" } else { "" };
    match text {
        "" => "an empty cell".to_owned(),
        _ => format!("`{}{rest}`", shown.replace(char::is_control, " ")),
    }
}
