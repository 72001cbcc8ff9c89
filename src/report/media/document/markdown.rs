//! Writes a document as Markdown, in which users' names stay text.

use super::table::{Cell, Column, Grid};
use super::{Block, Document, Media, Role, Text};
use crate::style::Tone;
use crate::units::{NOTHING, only_if};
use crate::words::shorten::clean;

impl Document {
    /// The summary in the Markdown of GitHub and GitLab, with headings, lists and tables.
    pub fn markdown(&self) -> String {
        let mut writer = Writer {
            is_comment: self.is_comment,
            ..Writer::default()
        };
        let mut blocks = self.shown(Media::MARKDOWN).into_iter().peekable();
        while let Some(block) = blocks.next() {
            match (block, blocks.peek()) {
                (Block::Text(title), Some(Block::Text(verdict)))
                    if self.is_comment
                        && let Role::Verdict(sign) = verdict.role =>
                {
                    let (title, verdict) = (inline(&title.words), inline(&verdict.words));
                    let sign = only_if(sign != "·", format!("{sign} "));
                    writer.block(&format!("**{sign}{title}: {verdict}**"));
                    blocks.next();
                }
                (Block::Text(text), _) => writer.write(text),
                (Block::Table(grid), _) => writer.table(&grid.part(Media::MARKDOWN)),
                (Block::Drawing(lines), _) => writer.block(&code_block("text", lines)),
                (Block::Mermaid(lines), _) => writer.block(&code_block("mermaid", lines)),
                (Block::Gap, _) => writer.open.clear(),
                (Block::Pictures(_) | Block::File(..) | Block::Fold(_) | Block::Html(_), _) => {}
            }
        }
        writer.text
    }
}

#[derive(Default)]
struct Writer {
    text: String,
    is_comment: bool,
    is_in_appendix: bool,
    /// The indents of the last item and of those that it belongs to; empty outside of a list.
    open: Vec<usize>,
}

impl Writer {
    fn write(&mut self, text: &Text) {
        let (indent, words) = (text.indent, at_line_start(inline(text.without_bullet())));
        let is_below_item = self.open.first().is_some_and(|first| indent > *first);
        match &text.role {
            Role::Title | Role::Section(_) | Role::Heading if self.is_comment => {
                self.block(&format!("**{}**", inline(&text.words)));
            }
            Role::Title => self.block(&format!("# {}", inline(&text.words))),
            Role::Section(_) | Role::Heading => {
                let level = if self.is_in_appendix { "###" } else { "##" };
                self.is_in_appendix |= matches!(text.role, Role::Section("appendix"));
                self.block(&format!("{level} {}", inline(&text.words)));
            }
            Role::Verdict("·") => self.block(&format!("**{}**", inline(&text.words))),
            Role::Verdict(sign) => self.block(&format!("**{sign} {}**", inline(&text.words))),
            Role::Paragraph if is_below_item => self.item(indent, "-", &words),
            Role::Paragraph | Role::Note | Role::Facts => self.block(&words),
            Role::Warning => self.block(&format!("> **Warning:** {}", inline(&text.words))),
            // A fence takes two more lines, but indented code would become a part of a list.
            Role::Command if self.is_comment && self.open.is_empty() => {
                self.block(&format!("    {}", clean(&text.words)));
            }
            Role::Command => self.block(&code_block("sh", &clean(&text.words))),
            Role::Item => self.item(indent, "-", &words),
            Role::Numbered(number) => self.item(indent, &format!("{number}."), &words),
            // Entries belong to the numbered item before them, which the terminal writes in the same column.
            Role::Entry(name) if name.is_empty() => self.item(indent + 2, "-", &words),
            Role::Entry(name) => self.item(indent + 1, "-", &format!("**{name}:** {words}")),
            Role::Row(_, figures) => self.item(indent + 2, "-", &format!("{words}{figures}")),
            Role::Step(count, note) => {
                self.item(indent + 2, "-", &format!("→ {words} ({count})"));
                if !note.is_empty() {
                    self.item(indent + 3, "-", &at_line_start(inline(note)));
                }
            }
        }
    }

    /// Adds lines after an empty one, which ends a list.
    fn block(&mut self, lines: &str) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        self.text += lines;
        self.text.push('\n');
        self.open.clear();
    }

    fn item(&mut self, indent: usize, marker: &str, words: &str) {
        if self.open.is_empty() && !self.text.is_empty() {
            self.text.push('\n');
        }
        self.open.retain(|outer| *outer < indent);
        let left = 4 * self.open.len();
        self.text += &format!("{:left$}{marker} {words}\n", "");
        self.open.push(indent);
    }

    fn table(&mut self, grid: &Grid) {
        let line = |cell: &dyn Fn(usize, &Column) -> String| {
            let columns = grid.columns.iter().enumerate();
            let cells = columns.map(|(at, column)| cell(at, column));
            format!("| {} |", Vec::from_iter(cells).join(" | "))
        };
        let rule = |at, column: &Column| {
            let is_right = at > 0 && column.cells.iter().all(is_figure);
            if is_right { "---:" } else { "---" }.to_owned()
        };
        let head = [line(&|_, column| in_table(&column.name())), line(&rule)];
        let rows = (0..grid.rows.len()).map(|row| line(&|_, column| cell(&column.cells[row])));
        if !grid.rows.is_empty() {
            self.block(&Vec::from_iter(head.into_iter().chain(rows)).join("\n"));
        }
    }
}

fn is_figure(cell: &Cell) -> bool {
    let unsigned = cell
        .text
        .trim_start_matches(['+', '-', '<', '?', '✗', '!', ' ']);
    cell.text == NOTHING || unsigned.starts_with(|letter: char| letter.is_ascii_digit())
}

fn cell(cell: &Cell) -> String {
    let text = match &cell.interval {
        Some(interval) => in_table(&format!("{} {interval}", cell.text)),
        None => in_table(&cell.text),
    };
    match cell.tone {
        Tone::Bad => format!("**{text}**"),
        _ => text,
    }
}

/// In a table, a bar ends the cell even inside of code; so a text with one has no code.
fn in_table(text: &str) -> String {
    if text.contains('|') {
        escaped(text)
    } else {
        inline(text)
    }
}

/// A text in which only what stands in backquotes is markup: code.
fn inline(text: &str) -> String {
    let parts = Vec::from_iter(text.trim().split('`'));
    // A name with backquotes of its own, within ours, turns the spans inside out. Then one of them ends in a space.
    let is_inverted = parts
        .iter()
        .skip(1)
        .step_by(2)
        .any(|code| code.trim() != *code);
    if parts.len() % 2 == 0 || text.contains("``") || is_inverted {
        return escaped(text.trim());
    }
    let parts = parts.iter().enumerate().map(|(at, part)| match at % 2 {
        0 => escaped(part),
        _ => format!("`{}`", clean(part)),
    });
    parts.collect()
}

/// A text that is shown as it is.
fn escaped(text: &str) -> String {
    let letters = Vec::from_iter(clean(text).chars());
    let is_letter = |at: usize| letters.get(at).is_some_and(|it| it.is_alphanumeric());
    let mut escaped = String::new();
    for (at, letter) in letters.iter().enumerate() {
        let is_markup = match letter {
            '_' => !(is_letter(at.wrapping_sub(1)) && is_letter(at + 1)),
            '>' => !escaped.ends_with('-'),
            _ => "\\`*[]<|&~#$".contains(*letter),
        };
        if is_markup {
            escaped.push('\\');
        }
        escaped.push(*letter);
    }
    escaped
}

/// Escapes what would begin a list or a rule at the start of a line.
fn at_line_start(mut text: String) -> String {
    let rest = text.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let is_numbered = matches!(rest.split(' ').next(), Some("." | ")"));
    if is_numbered || text.starts_with(['-', '+']) {
        text.insert(text.len() - rest.len(), '\\');
    }
    text
}

/// A block of code in Markdown, whose fence is longer than any in it.
pub fn code_block(language: &str, lines: &str) -> String {
    let longest = lines.split(|letter| letter != '`').map(str::len).max();
    let fence = "`".repeat(longest.unwrap_or(0).max(2) + 1);
    format!("{fence}{language}\n{}\n{fence}", lines.trim_end())
}
