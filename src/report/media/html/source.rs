//! Where the figures come from: the model file and the manifest.

use maud::{Html, html};

/// The content of another file, folded, with line numbers.
pub fn file(name: &str, text: &str) -> Html {
    let lines = text.lines().count();
    html! {
        details {
            summary { (name) " " span.soft { "(" (lines) " lines)" } }
            pre.file { @for line in text.lines() { span { (line) @if line.is_empty() { " " } } } }
        }
    }
}

/// A text with a button that copies it.
pub fn copied(text: &str) -> Html {
    html! { button.copy type="button" data-text=(text) title="copy the command" { "copy" } }
}
