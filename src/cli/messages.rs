//! Errors and warnings of `api`, in the words of the command line.

use crate::{run, terminal};
use api::{Diagnostic, Error, ErrorKind};
use std::error::Error as _;

/// The first line of an error, with flags in the place of the keys of requests.
pub(crate) fn worded(error: &Error) -> String {
    let mut first = error.diagnostics[0].clone();
    if let Some(source) = error.source() {
        first.message = source.to_string();
    }
    let what = &first.message;
    match &error.kind {
        ErrorKind::NoScenario => format!("{what} and `{}`", run::ALL),
        ErrorKind::NothingToCompare => {
            format!("{what}; add a second model, or a change with `--with PATH=VALUE`")
        }
        ErrorKind::SameName => format!(
            "{what}; name each file once, and write `--with \"NAME: PATH=VALUE\"` to name a change"
        ),
        ErrorKind::NoEffect => {
            format!("{what}: measure under more load, or name values with `--unknown`")
        }
        ErrorKind::NoUnknowns { examples } => {
            let options: String = examples
                .iter()
                .map(|it| format!("\n  --unknown {it}"))
                .collect();
            format!("{what}; name the values to find with `--unknown`, such as{options}")
        }
        _ => first.to_string(),
    }
}

/// For standard error: those about a file with its lines.
pub(crate) fn draw(diagnostics: &[Diagnostic]) -> String {
    let (width, color) = terminal::error_style();
    let drawn = diagnostics.iter().map(|one| match one.origin() {
        Some(origin) => origin.render(width, color) + "\n",
        None => format!("error: {one}\n"),
    });
    drawn.collect()
}

/// Prints a line for each warning on standard error.
pub(crate) fn warn(warnings: &[Diagnostic]) {
    for warning in warnings {
        let line = warning
            .origin()
            .map_or_else(|| warning.to_string(), model::Diagnostic::line);
        terminal::eprint(&format!("warning: {line}\n"));
    }
}

/// Prints a remark on standard error.
pub(crate) fn note(text: &str) {
    terminal::eprint(&format!("note: {text}\n"));
}
