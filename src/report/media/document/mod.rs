//! A result as a list of blocks: texts, tables and pictures. It is laid out once, and has a writer for the terminal,
//! one for Markdown and one for HTML.

mod grid;
mod html;
mod markdown;
mod table;
mod terminal;

pub use markdown::code_block;
pub use table::{Cell, Table};

use crate::chart::Picture;
use crate::page::{Page, more};
use crate::style::{Style, Tone};
use crate::words::doubts::{by_kind, is_incomplete, is_leading};
use maud::Html;
use table::Grid;

/// A result, laid out for people.
#[derive(Clone)]
pub struct Document {
    blocks: Vec<(Media, Block)>,
    /// Where the next block is shown.
    media: Media,
    /// Whether its Markdown is a short comment on a pull request, with bold lines in place of headings.
    pub is_comment: bool,
}

/// The writers that show a block, a column or a row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Media(u8);

impl Media {
    pub const TERMINAL: Self = Self(1);
    pub const MARKDOWN: Self = Self(2);
    pub const HTML: Self = Self(4);
    /// What a command prints.
    pub const SUMMARY: Self = Self(1 | 2);
    /// Where lines have no limit of width.
    pub const WIDE: Self = Self(2 | 4);
    pub const ALL: Self = Self(1 | 2 | 4);

    /// All, or only HTML for what a summary has no room for.
    pub fn in_summary_if(has_room: bool) -> Self {
        if has_room { Self::ALL } else { Self::HTML }
    }

    fn has(self, medium: Self) -> bool {
        self.0 & medium.0 != 0
    }
}

#[derive(Clone)]
enum Block {
    Text(Text),
    Table(Grid),
    /// Lines that need letters of a fixed width.
    Drawing(String),
    /// A diagram for Markdown.
    Mermaid(String),
    /// An empty line on the terminal, and the end of a list.
    Gap,
    Pictures(Vec<Picture>),
    /// The name and the content of a file.
    File(&'static str, String),
    /// The label under which HTML folds the rest of a verdict or a section.
    Fold(String),
    /// A part of the HTML with a layout of its own.
    Html(Html),
}

#[derive(Clone)]
struct Text {
    role: Role,
    tone: Tone,
    /// Its column on the terminal. An item belongs to the last one that begins further left.
    indent: usize,
    /// What stands in backquotes is code.
    words: String,
}

/// What a text is in its document.
#[derive(Clone, PartialEq)]
pub enum Role {
    Title,
    /// The heading of a section of HTML, with its id.
    Section(&'static str),
    Heading,
    /// An answer, with its sign. The items after it explain it.
    Verdict(&'static str),
    Paragraph,
    /// A remark on what stands above it.
    Note,
    /// What was run, in parts between ` · `.
    Facts,
    Warning,
    /// It stays one line, so that it can be copied.
    Command,
    Item,
    Numbered(usize),
    /// An item with a name at its left; without a name, it continues the entry before it.
    Entry(String),
    /// A step of a path below an entry, with its count and a remark.
    Step(String, String),
    /// On the terminal, a row below an entry: the width of the widest name among such rows, and its figures.
    Row(usize, String),
}

/// The style in which a document for Markdown is drawn, where a layout needs a width.
pub const WIDE: Style = Style {
    color: false,
    width: 100,
    unicode: true,
};

impl Document {
    /// The blocks that `write` adds to an empty document.
    pub fn write(write: impl FnOnce(&mut Self)) -> Self {
        let mut document = Self {
            blocks: Vec::new(),
            media: Media::ALL,
            is_comment: false,
        };
        write(&mut document);
        document.lead_with_open_questions();
        document
    }

    /// Moves what the model leaves open to the top of the terminal. If it is incomplete, nothing gets a tick.
    fn lead_with_open_questions(&mut self) {
        let mut open = Vec::new();
        for (media, block) in &mut self.blocks {
            if let Block::Text(text) = block
                && text.role == Role::Warning
                && is_leading(&text.words)
                && media.has(Media::TERMINAL)
            {
                media.0 &= !Media::TERMINAL.0;
                open.push(text.words.clone());
            }
        }
        if open.iter().any(|warning| is_incomplete(warning)) {
            self.blocks
                .iter_mut()
                .for_each(|(_, block)| block.remove_ticks());
        }
        let rest = std::mem::take(&mut self.blocks);
        self.only(Media::TERMINAL, |doc| {
            by_kind(&open).iter().for_each(|text| doc.warning(text))
        });
        self.blocks.extend(rest);
    }

    /// The first of ever shorter layouts that has at most so many lines on a usual terminal, or else the last.
    pub fn first_within(lines: usize, layouts: impl Iterator<Item = Self>) -> Self {
        let fits = |layout: &Self| layout.page(&Style::default()).lines().count() <= lines;
        itertools::Itertools::find_or_last(layouts, fits).expect("there is a layout")
    }

    fn shown(&self, medium: Media) -> Vec<&Block> {
        let shown = self.blocks.iter().filter(|(media, _)| media.has(medium));
        shown.map(|(_, block)| block).collect()
    }

    fn add(&mut self, block: Block) {
        self.blocks.push((self.media, block));
    }

    /// Adds blocks that only some writers show.
    pub fn only(&mut self, media: Media, write: impl FnOnce(&mut Self)) {
        let outer = self.media;
        self.media.0 &= media.0;
        write(self);
        self.media = outer;
    }

    /// Adds a text, unless it is empty.
    pub fn text(&mut self, role: Role, tone: Tone, indent: usize, words: &str) {
        if !words.is_empty() {
            self.add(Block::Text(Text {
                role,
                tone,
                indent,
                words: words.to_owned(),
            }));
        }
    }

    pub fn title(&mut self, text: &str) {
        self.text(Role::Title, Tone::Heading, 0, text);
    }

    pub fn section(&mut self, id: &'static str, text: &str) {
        self.text(Role::Section(id), Tone::Heading, 0, text);
    }

    /// Begins a section whose heading a summary does without.
    pub fn html_section(&mut self, id: &'static str, text: &str) {
        self.only(Media::HTML, |doc| doc.section(id, text));
    }

    pub fn heading(&mut self, text: &str) {
        self.text(Role::Heading, Tone::Heading, 0, text);
    }

    /// Adds an answer, and the lines that explain it.
    pub fn verdict(&mut self, (tone, headline): (Tone, String), details: &[String]) {
        self.text(Role::Verdict(tone.sign()), tone, 2, &headline);
        self.items(4, details);
    }

    pub fn paragraph(&mut self, tone: Tone, indent: usize, text: &str) {
        self.text(Role::Paragraph, tone, indent, text);
    }

    /// Adds a plain paragraph.
    pub fn say(&mut self, text: &str) {
        self.paragraph(Tone::Plain, 2, text);
    }

    pub fn item(&mut self, tone: Tone, indent: usize, text: &str) {
        self.text(Role::Item, tone, indent, text);
    }

    pub fn items(&mut self, indent: usize, texts: &[String]) {
        for text in texts {
            self.item(Tone::Plain, indent, text);
        }
    }

    pub fn entry(&mut self, name: &str, tone: Tone, text: &str) {
        self.text(Role::Entry(name.to_owned()), tone, 2, text);
    }

    pub fn note(&mut self, text: &str) {
        self.text(Role::Note, Tone::Faint, 2, text);
    }

    /// Says how many of all things a summary does not show, if any.
    pub fn more(&mut self, all: usize, shown: usize, what: &str) {
        if all > shown {
            self.only(Media::SUMMARY, |doc| doc.note(&more(all - shown, what)));
        }
    }

    pub fn facts(&mut self, text: &str) {
        self.gap();
        self.text(Role::Facts, Tone::Faint, 0, text);
    }

    /// Adds facts, and notes on how certain the figures are.
    pub fn method(&mut self, facts: &str, notes: &[String]) {
        self.gap();
        self.text(Role::Facts, Tone::Plain, 2, facts);
        notes.iter().for_each(|text| self.note(text));
    }

    pub fn warning(&mut self, text: &str) {
        self.text(Role::Warning, Tone::Warning, 0, text);
    }

    /// Adds warnings as a block of their own. The terminal has one line for each kind of doubt.
    pub fn warnings(&mut self, texts: &[String]) {
        if !texts.is_empty() {
            self.gap();
        }
        self.only(Media::TERMINAL, |doc| {
            by_kind(texts).iter().for_each(|text| doc.warning(text))
        });
        self.only(Media::WIDE, |doc| {
            texts.iter().for_each(|text| doc.warning(text))
        });
    }

    /// Adds the number of broken invariants to the HTML, if there are any. A command reports them itself.
    pub fn violations(&mut self, count: u64) {
        if let Some(text) = crate::html::broken_invariants(count) {
            self.only(Media::HTML, |doc| {
                doc.text(Role::Warning, Tone::Bad, 0, &text)
            });
        }
    }

    pub fn command(&mut self, line: &str) {
        self.text(Role::Command, Tone::Plain, 2, line);
    }

    pub fn gap(&mut self) {
        self.add(Block::Gap);
    }

    /// Adds the lines that `draw` writes in this style.
    pub fn drawing(&mut self, style: &Style, draw: impl FnOnce(&mut Page)) {
        self.add(Block::Drawing(Page::write(style, draw)));
    }

    /// Adds a diagram to the Markdown.
    pub fn mermaid(&mut self, lines: String) {
        self.add(Block::Mermaid(lines));
    }

    /// Adds charts to the HTML.
    pub fn pictures(&mut self, pictures: impl IntoIterator<Item = Picture>) {
        self.add(Block::Pictures(Vec::from_iter(pictures)));
    }

    /// Adds the content of a file to the HTML.
    pub fn file(&mut self, name: &'static str, text: &str) {
        self.add(Block::File(name, text.to_owned()));
    }

    /// Folds what follows in the verdict or the section of the HTML.
    pub fn fold_under(&mut self, label: &str) {
        self.add(Block::Fold(label.to_owned()));
    }

    /// Folds so many things that follow.
    pub fn fold(&mut self, count: usize) {
        self.fold_under(&format!("{count} more"));
    }

    pub fn embed(&mut self, markup: Html) {
        self.add(Block::Html(markup));
    }
}

impl Block {
    fn remove_ticks(&mut self) {
        match self {
            Self::Text(text) if text.tone == Tone::Good => {
                text.tone = Tone::Plain;
                text.words = without_tick(&text.words);
                if let Role::Verdict(sign) = &mut text.role {
                    *sign = Tone::Plain.sign();
                }
            }
            Self::Table(grid) => {
                let cells = grid.columns.iter_mut().flat_map(|column| &mut column.cells);
                for cell in cells.filter(|cell| cell.tone == Tone::Good) {
                    (cell.text, cell.tone) = (without_tick(&cell.text), Tone::Plain);
                }
            }
            _ => {}
        }
    }
}

fn without_tick(text: &str) -> String {
    text.replacen(Tone::Good.sign(), Tone::Plain.sign(), 1)
}

impl Text {
    /// Its words, without the dot that stands for a bullet on the terminal.
    fn without_bullet(&self) -> &str {
        self.words.strip_prefix("· ").unwrap_or(&self.words)
    }
}
