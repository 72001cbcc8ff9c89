//! A page for the terminal that is being written: lines and wrapped paragraphs in a [`Style`].

use crate::style::{Style, Tone};
use crate::words::shorten::clean;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

pub struct Page {
    pub style: Style,
    pub(crate) text: String,
}

impl Page {
    /// The text that `write` adds to an empty page.
    pub fn write(style: &Style, write: impl FnOnce(&mut Self)) -> String {
        let (style, text) = (*style, String::new());
        let mut page = Self { style, text };
        write(&mut page);
        page.text
    }

    /// Adds a line as it is.
    pub fn line(&mut self, tone: Tone, indent: usize, text: &str) {
        self.text += &format!("{:indent$}{}\n", "", self.style.paint(tone, text));
    }

    pub fn blank(&mut self) {
        self.text.push('\n');
    }

    /// The lines of a text, if this many columns of the page are taken.
    pub(crate) fn wrapped(&self, taken: usize, text: &str) -> Vec<String> {
        wrap(&self.style.printable(text), self.style.columns() - taken)
    }

    /// Adds a wrapped text.
    pub fn paragraph(&mut self, tone: Tone, indent: usize, text: &str) {
        for line in self.wrapped(indent, text) {
            self.line(tone, indent, &line);
        }
    }

    /// Adds a wrapped text with a hanging indent.
    pub fn item(&mut self, tone: Tone, indent: usize, text: &str) {
        for (at, line) in self.wrapped(indent + 2, text).iter().enumerate() {
            self.line(tone, indent + 2 * at.min(1), line);
        }
    }

    /// Says how many of all things are not shown, if any.
    pub fn more(&mut self, all: usize, shown: usize, what: &str) {
        if all > shown {
            self.item(Tone::Faint, 2, &more(all - shown, what));
        }
    }
}

pub(crate) fn more(count: usize, what: &str) -> String {
    format!("… and {count} more {what}")
}

/// What is not separated from the number before it.
const UNITS: [&str; 8] = ["%", "ns", "µs", "us", "ms", "s", "min", "h"];

/// How a command begins in a sentence.
const COMMAND: &str = "`stormglass ";

/// Wraps a text to lines of at most `width` columns, but not between a number and its unit. A command stays on one line,
/// however long, so that it can be copied.
pub fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut current = String::new();
    for word in words(&clean(text)) {
        if !current.is_empty() && current.width() + 1 + word.width() > width {
            lines.push(std::mem::take(&mut current));
        }
        if !current.is_empty() {
            current.push(' ');
        }
        for letter in word.chars() {
            if current.width() + letter.width().unwrap_or(0) > width && !word.starts_with(COMMAND) {
                lines.push(std::mem::take(&mut current));
            }
            current.push(letter);
        }
    }
    if !current.is_empty() {
        lines.push(current);
    }
    lines
}

/// The words of a text, each number with its unit, and with `≥` or `≤` before it. A command is one word.
fn words(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in text.split(' ').filter(|word| !word.is_empty()) {
        let unit = word.trim_end_matches(|letter: char| letter != '%' && !letter.is_alphanumeric());
        let belongs_to = |last: &String| {
            let is_number = last.ends_with(|letter: char| letter.is_ascii_digit());
            let is_in_command =
                last.starts_with(COMMAND.trim_end()) && last.matches('`').count() == 1;
            is_in_command || is_number && UNITS.contains(&unit) || last.ends_with(['≥', '≤', '='])
        };
        match words.last_mut() {
            Some(last) if belongs_to(last) => {
                last.push(' ');
                last.push_str(word);
            }
            _ => words.push(word.to_owned()),
        }
    }
    words
}
