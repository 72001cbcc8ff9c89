//! The forms that a result can take: text for the terminal, data files, charts, HTML, and the document that joins them.
//! `units`, `style` and `words` say how figures and terms are written in them. Nothing here knows a command.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod chart;
pub mod data;
pub mod document;
pub mod html;
pub mod latex;
pub mod page;
pub mod sparkline;
pub mod style;
pub mod units;
pub mod words;

/// A file of a run: its name, without a folder, and its content.
#[derive(Clone, PartialEq, Debug)]
pub struct File {
    /// `summary.csv`, `latency.png`, ….
    pub name: String,
    /// Its contents.
    pub bytes: Vec<u8>,
}

impl File {
    pub fn new(name: &str, bytes: Vec<u8>) -> Self {
        let name = name.to_owned();
        Self { name, bytes }
    }
}

/// Why a file could not be created; always a defect of this crate.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A table could not be formed.
    #[error("cannot create a table: {0}")]
    Table(#[from] std::io::Error),
    /// A chart could not be drawn.
    #[error("cannot draw a chart: {0}")]
    Chart(String),
}
