//! Writes a document as a page for the terminal.

use super::{Block, Document, Media, Role, Text};
use crate::page::Page;
use crate::style::{Style, Tone};
use unicode_width::UnicodeWidthStr;

/// The width of the names of entries.
const NAMES: usize = 12;
/// With less room for its name, a row is not indented.
const MIN_ROW_NAME: usize = 20;

impl Document {
    /// The text for a terminal.
    pub fn page(&self, style: &Style) -> String {
        Page::write(style, |page| {
            for block in self.shown(Media::TERMINAL) {
                match block {
                    Block::Text(text) => write(text, page),
                    Block::Table(grid) => grid.write(page),
                    Block::Drawing(lines) => page.text += lines,
                    Block::Gap => page.blank(),
                    Block::Pictures(_)
                    | Block::File(..)
                    | Block::Fold(_)
                    | Block::Html(_)
                    | Block::Mermaid(_) => {}
                }
            }
        })
    }
}

fn write(text: &Text, page: &mut Page) {
    let (tone, indent, words) = (text.tone, text.indent, &*text.words);
    match &text.role {
        Role::Section(_) | Role::Heading => {
            if !page.text.is_empty() {
                page.blank();
            }
            page.paragraph(tone, indent, words);
        }
        Role::Title | Role::Paragraph => page.paragraph(tone, indent, words),
        Role::Facts if indent == 0 => page.paragraph(tone, indent, words),
        Role::Facts | Role::Note | Role::Item => page.item(tone, indent, words),
        Role::Verdict(sign) => page.item(tone, indent, &format!("{sign} {words}")),
        Role::Warning => page.item(tone, indent, &format!("! {words}")),
        Role::Numbered(number) => page.item(tone, indent, &format!("{number}. {words}")),
        Role::Command => page.line(tone, indent, &page.style.printable(words)),
        Role::Entry(name) => entry(name, text, page),
        Role::Step(count, note) => step(count, note, text, page),
        Role::Row(width, figures) => row(*width, figures, text, page),
    }
}

/// A name at the left, and the text beside it.
fn entry(name: &str, text: &Text, page: &mut Page) {
    let name = &*page.style.printable(name);
    let width = NAMES.max(name.width() + 1);
    let lines = page.wrapped(text.indent + width, &text.words);
    for (at, line) in lines.iter().enumerate() {
        let name = if at == 0 { name } else { "" };
        let name = page.style.paint(Tone::Faint, &format!("{name:width$}"));
        let line = page.style.paint(text.tone, line);
        page.line(Tone::Plain, text.indent, &(name + &line));
    }
}

/// A name below the texts of entries, and its figures after the widest name. A longer name takes several lines.
fn row(width: usize, figures: &str, text: &Text, page: &mut Page) {
    let figures = &*page.style.printable(figures);
    let room = page.style.columns().saturating_sub(figures.width());
    let indent = if room >= NAMES + MIN_ROW_NAME {
        NAMES
    } else {
        0
    };
    let width = width.min(room - indent);
    let mut lines = page.wrapped(page.style.columns() - width.max(MIN_ROW_NAME), &text.words);
    let last = lines
        .pop_if(|last| last.width() <= width)
        .unwrap_or_default();
    for line in lines {
        page.line(text.tone, indent, &line);
    }
    let gap = " ".repeat(width - last.width());
    page.line(
        text.tone,
        indent,
        format!("{last}{gap}{figures}").trim_end(),
    );
}

/// An arrow below the texts of entries, the text, and its count at the right.
fn step(count: &str, note: &str, text: &Text, page: &mut Page) {
    let (arrow, left) = (page.style.printable("→ "), text.indent + NAMES);
    let indent = left + arrow.width();
    let taken = indent + 2 + count.width();
    for (at, line) in page.wrapped(taken, &text.words).iter().enumerate() {
        let gap = " ".repeat((page.style.columns() + 2).saturating_sub(taken + line.width()));
        match at {
            0 => page.line(text.tone, left, &format!("{arrow}{line}{gap}{count}")),
            _ => page.line(text.tone, indent, line),
        }
    }
    for line in page.wrapped(taken, note) {
        page.line(Tone::Faint, indent, &line);
    }
}
