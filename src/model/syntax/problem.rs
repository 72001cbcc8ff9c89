//! Problems that are found while a model is read, before they become a [`crate::Report`].

use crate::syntax::report::DiagnosticKind;

/// A range of bytes in one of the texts of a model. Spans are ordered by text, start and end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Span {
    /// 0 is the file; the `--set`s follow in order.
    pub(crate) source: u32,
    pub(crate) start: u32,
    pub(crate) end: u32,
    /// Whether it marks only the beginning of a list or map of several lines.
    pub(crate) block: bool,
}

impl Span {
    /// The very beginning of the file.
    pub const START: Self = Self {
        source: 0,
        start: 0,
        end: 0,
        block: false,
    };

    /// Whether `other` lies within it.
    pub(crate) fn holds(self, other: Self) -> bool {
        self.source == other.source && self.start <= other.start && other.end <= self.end
    }
}

/// A mistake.
#[derive(Clone, Debug)]
pub struct Problem {
    pub(crate) span: Span,
    pub message: String,
    pub help: Option<String>,
    pub(crate) kind: DiagnosticKind,
    /// Related places.
    pub(crate) notes: Vec<(Span, String)>,
    /// Whether it follows from another problem, and is not shown.
    pub(crate) implied: bool,
}

impl Problem {
    pub(crate) fn new(span: Span, message: impl Into<String>) -> Self {
        Self {
            span,
            message: message.into(),
            help: None,
            kind: DiagnosticKind::Other,
            notes: Vec::new(),
            implied: false,
        }
    }

    pub(crate) fn help(&mut self, help: impl Into<String>) -> &mut Self {
        self.help = Some(help.into());
        self
    }

    pub(crate) fn note(&mut self, at: Span, note: impl Into<String>) -> &mut Self {
        self.notes.push((at, note.into()));
        self
    }
}
