//! The parts of a report as one HTML file: drawings, interactive charts and sortable tables.
//!
//! It needs no network and allows no access to it. Names from models can only appear as text: `maud` escapes
//! them in elements, and `script` in the data for the script. No files are read or written here, and the same
//! record gives the same bytes.

pub mod layered;
pub mod picture;
pub mod plot;
pub mod script;
pub mod shell;
pub mod source;
pub mod topology;

use crate::units::count;
use maud::{Html, html as markup};
use shell::Section;
use study::objectives::Verdict;

/// What a report contains beyond the records.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct About {
    /// The title; by default, the name of the model or the experiment.
    pub title: Option<String>,
    /// The text of the folder's manifest, if it has one.
    pub manifest: Option<String>,
}

impl About {
    /// Of a result that has no manifest.
    pub fn titled(title: Option<&str>) -> Self {
        Self {
            title: title.map(str::to_owned),
            manifest: None,
        }
    }

    pub fn title(&self, usual: &str) -> String {
        self.title.clone().unwrap_or_else(|| usual.to_owned())
    }

    /// The section that says where the figures come from.
    pub fn sources(&self, model: Option<&str>) -> Option<Section> {
        if self.manifest.is_none() && model.is_none() {
            return None;
        }
        let body = markup! {
            @if let Some(text) = model { (source::file("model.yaml", text)) }
            @if let Some(text) = &self.manifest { (source::file("manifest.json", text)) }
        };
        Some(Section::new("sources", "Inputs and command", body))
    }
}

/// A command that reproduces the figures.
pub fn command(text: &str) -> Html {
    markup! { div.facts { span { code { (text) } " " (source::copied(text)) } } }
}

/// Whether objectives are met.
fn verdict_mark(verdict: Option<Verdict>) -> Html {
    let (word, tone) = crate::style::verdict_mark(verdict);
    markup! { span.(tone.class()) { (word) } }
}

/// The number of broken invariants, if there are any, and warnings.
pub fn notes(violations: u64, warnings: &[String]) -> Html {
    markup! {
        @if let Some(text) = broken_invariants(violations) { p.note.bad { (text) } }
        @for warning in warnings { p.note { (prose(warning)) } }
    }
}

pub(crate) fn broken_invariants(violations: u64) -> Option<String> {
    let number = (violations > 0).then(|| count(violations))?;
    Some(number + " broken invariants: this is a bug in stormglass.")
}

/// A sentence of the terminal, with what it has in backquotes as code.
pub fn prose(text: &str) -> Html {
    let parts = Vec::from_iter(text.split('`'));
    markup! { @if parts.len() % 2 == 0 { (text) } @else {
        @for (at, part) in parts.iter().enumerate() { @if at % 2 == 1 { code { (part) } } @else { (part) } }
    } }
}

/// The lines of a verdict. Those after the first `shown` are folded, so that a picture is on the first screen.
pub fn lines(lines: &[Html], shown: usize) -> Html {
    let (shown, folded) = lines.split_at(shown.min(lines.len()));
    let list = |lines: &[Html]| markup! { ul { @for line in lines { li { (line) } } } };
    markup! {
        @if !shown.is_empty() { (list(shown)) }
        @if !folded.is_empty() { details { summary { (folded.len()) " more" } (list(folded)) } }
    }
}
