//! The style of a page: its width, colours and characters. The caller finds out what the terminal supports.

use crate::units::NOTHING;
use study::objectives::Verdict;

/// What the reader's terminal supports.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Style {
    /// Whether escape sequences for colour are written.
    pub color: bool,
    /// The number of columns; less than 40 counts as 40.
    pub width: usize,
    /// Whether characters beyond ASCII are written, except for those in names.
    pub unicode: bool,
}

impl Default for Style {
    /// Plain text for a file or a pipe: 80 columns, no colour, Unicode.
    fn default() -> Self {
        Self {
            color: false,
            width: 80,
            unicode: true,
        }
    }
}

/// The colours of a page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tone {
    Plain,
    Good,
    Bad,
    Warning,
    Heading,
    Faint,
}

impl Tone {
    /// The sign before a verdict of this colour.
    pub fn sign(self) -> &'static str {
        match self {
            Self::Good => "✓",
            Self::Bad => "✗",
            _ => "·",
        }
    }

    /// The class of the same colour in HTML.
    pub fn class(self) -> &'static str {
        match self {
            Self::Good => "good",
            Self::Bad => "bad",
            Self::Warning => "warn",
            _ => "",
        }
    }
}

/// Whether objectives are met, as every page shows it.
pub fn verdict_mark(verdict: Option<Verdict>) -> (&'static str, Tone) {
    match verdict {
        Some(Verdict::Met) => ("✓ met", Tone::Good),
        Some(Verdict::Missed) => ("✗ missed", Tone::Bad),
        Some(Verdict::Unclear) => ("? unclear", Tone::Plain),
        None => (NOTHING, Tone::Faint),
    }
}

impl Style {
    /// The number of columns to fill.
    pub fn columns(&self) -> usize {
        self.width.max(40)
    }

    /// The text in this colour; unchanged if colours are off.
    pub fn paint(&self, tone: Tone, text: &str) -> String {
        let code = match tone {
            Tone::Plain => return text.to_owned(),
            _ if !self.color || text.is_empty() => return text.to_owned(),
            Tone::Good => "1;32",
            Tone::Bad => "1;31",
            Tone::Warning => "33",
            Tone::Heading => "1",
            Tone::Faint => "2",
        };
        format!("\u{1b}[{code}m{text}\u{1b}[0m")
    }

    /// A text of the program, in characters that the terminal supports.
    pub fn printable(&self, text: &str) -> String {
        if self.unicode {
            return text.to_owned();
        }
        let mut plain = String::with_capacity(text.len());
        for letter in text.chars() {
            match letter {
                '±' => plain.push_str("+-"),
                'µ' => plain.push('u'),
                '×' => plain.push('x'),
                '≥' => plain.push_str(">="),
                '≤' => plain.push_str("<="),
                '…' => plain.push('~'),
                '·' => plain.push('|'),
                '✓' => plain.push('+'),
                '✗' => plain.push('x'),
                '–' | '─' => plain.push('-'),
                '━' => plain.push('='),
                '→' => plain.push_str("->"),
                '↑' => plain.push('^'),
                '↓' => plain.push('v'),
                other => plain.push(other),
            }
        }
        plain
    }
}
