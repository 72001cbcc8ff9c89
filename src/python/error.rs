//! Errors of `api` as the exceptions of `stormglass.errors`.

use api::{Diagnostic, Error};
use pyo3::prelude::*;

/// The width to which the lines of a file are drawn.
const WIDTH: usize = 100;

/// The exception for an error. Its text shows the lines of the files.
pub(crate) fn exception(error: Error) -> PyErr {
    let text = Vec::from_iter(error.diagnostics.iter().map(drawn)).join("\n");
    let json = serde_json::to_string(&error).expect("plain data can be serialised");
    Python::attach(|py| {
        let errors = py.import("stormglass.errors")?;
        errors
            .call_method1("_of", (text, json))
            .map(PyErr::from_value)
    })
    .unwrap_or_else(|failure| failure)
}

fn drawn(diagnostic: &Diagnostic) -> String {
    let is_change = diagnostic.file.as_deref() == Some("set");
    match diagnostic.origin() {
        Some(origin) if !is_change => origin.render(WIDTH, false).trim_end().to_owned(),
        // A change has no file, and its key tells which one it is.
        _ if is_change => {
            let mut plain = diagnostic.clone();
            plain.file = None;
            plain.to_string()
        }
        _ => diagnostic.to_string(),
    }
}
