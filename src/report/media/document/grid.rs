//! A table on the terminal. If it is too wide, names are shortened and optional columns left out; if that is not
//! enough, each row becomes a paragraph.

use super::Media;
use super::table::{Cell, Grid};
use crate::page::Page;
use crate::style::{Style, Tone};
use crate::words::shorten::{broken, clean, distinct, shorten};
use itertools::Itertools;
use unicode_width::UnicodeWidthStr;

/// Between two columns.
const GAP: &str = "  ";
/// Names are not shortened below this length.
const MIN_NAME: usize = 8;
/// A table in blocks does not break its names below this length.
const READABLE_NAME: usize = 18;
/// The number of spaces before every line.
const INDENT: usize = 2;

impl Grid {
    /// Adds the lines of the table, none wider than the page.
    pub(super) fn write(&self, page: &mut Page) {
        let (mut grid, style) = (self.part(Media::TERMINAL), page.style);
        if let Some(narrow) = self.narrow.as_ref().filter(|_| !grid.fits(&style)) {
            return narrow.write(page);
        }
        let all = grid.columns.len();
        for heading in &self.optional {
            let last = grid.columns.iter().rposition(|it| it.heading == *heading);
            if let Some(at) = last.filter(|_| !grid.fits(&style)) {
                grid.columns.remove(at);
            }
        }
        for (number, block) in grid.blocks(&style).iter().enumerate() {
            if number > 0 {
                page.blank();
            }
            if block.fits(&style) {
                block.lines(page);
            } else {
                block.paragraphs(page);
            }
        }
        if let Some(what) = self.left_out {
            page.more(all, grid.columns.len(), what);
        }
    }

    /// The table itself, or as few blocks of equally many columns as leave room for the names.
    fn blocks(&self, style: &Style) -> Vec<Self> {
        let count = self.columns.len() - 1;
        if !self.has_blocks || count == 0 {
            return vec![self.clone()];
        }
        let block = |columns: &[_]| Self {
            columns: [&self.columns[..1], columns].concat(),
            ..self.clone()
        };
        let has_room = |block: &Self| {
            let widths = block.widths(style);
            block.fits(style)
                && INDENT + widths[0].min(READABLE_NAME) + figures(&widths) <= style.columns()
        };
        let layouts = (1..=count).map(|blocks| {
            Vec::from_iter(self.columns[1..].chunks(count.div_ceil(blocks)).map(block))
        });
        layouts
            .find_or_first(|blocks| blocks.iter().all(has_room))
            .unwrap_or_default()
    }

    /// Whether the table fits if names are shortened as far as they may be.
    pub(super) fn fits(&self, style: &Style) -> bool {
        let widths = self.widths(style);
        let name = if self.has_whole_names {
            widths[0]
        } else if self.has_wrapped_names {
            let words = self.columns[0]
                .cells
                .iter()
                .map(|cell| broken(&style.printable(&cell.text), 0));
            words
                .filter_map(|name| name.lines().map(|line| line.width() + 1).max())
                .max()
                .unwrap_or(0)
        } else {
            widths[0].min(MIN_NAME)
        };
        INDENT + name + figures(&widths) <= style.columns()
    }

    fn lines(&self, page: &mut Page) {
        let mut widths = self.widths(&page.style);
        widths[0] = widths[0].min(page.style.columns() - INDENT - figures(&widths));
        let headings = self.columns.iter().map(|column| column.heading.lines());
        for below in (0..headings.clone().map(Iterator::count).max().unwrap_or(0)).rev() {
            let parts = headings.clone().map(|lines| lines.rev().nth(below));
            let cells = parts.map(|part| (part.unwrap_or_default(), Tone::Faint).into());
            line(&widths, cells, page);
        }
        let names = if self.has_wrapped_names {
            let wrapped = |cell: &Cell| {
                (
                    broken(&clean(&page.style.printable(&cell.text)), widths[0]),
                    cell.tone,
                )
                    .into()
            };
            self.columns[0].cells.iter().map(wrapped).collect()
        } else {
            self.names(widths[0], &page.style)
        };
        for (row, name) in names.into_iter().enumerate() {
            let figures = self.columns[1..].iter().map(|it| it.cells[row].clone());
            let mut parts = name
                .text
                .split('\n')
                .map(|part| Cell::from((part, name.tone)));
            line(&widths, parts.next().into_iter().chain(figures), page);
            parts.for_each(|part| {
                page.line(part.tone, INDENT + self.hanging(row).max(1), &part.text)
            });
            self.note(row, page);
        }
    }

    /// Writes each row as its name, and below it every figure with its heading.
    fn paragraphs(&self, page: &mut Page) {
        let style = page.style;
        let room = style.columns() - INDENT - 2;
        let width = if self.has_whole_names {
            usize::MAX
        } else {
            room + 2
        };
        for (row, name) in self.names(width, &style).iter().enumerate() {
            page.paragraph(name.tone, INDENT, &name.text);
            let (mut parts, mut used) = (Vec::new(), 0);
            for column in &self.columns[1..] {
                let cell = &column.cells[row];
                // The figure gets up to half of the line, or more if the heading is short.
                let heading = style.printable(&column.in_one_line());
                let most = room.saturating_sub(heading.width() + 1).max(room / 2);
                let figure = shorten(&style.printable(&cell.text), most, &style);
                let heading = shorten(&heading, room - 1 - figure.width(), &style);
                let width = heading.width() + 1 + figure.width();
                if used > 0 && used + width > room {
                    page.line(Tone::Plain, INDENT + 2, &parts.join(GAP));
                    (parts, used) = (Vec::new(), 0);
                }
                let heading = style.paint(Tone::Faint, &heading);
                parts.push(format!("{heading} {}", style.paint(cell.tone, &figure)));
                used += width + GAP.len();
            }
            page.line(Tone::Plain, INDENT + 2, &parts.join(GAP));
            self.note(row, page);
        }
    }

    /// The width of the number before a name, such as `2. `.
    fn hanging(&self, row: usize) -> usize {
        let number = self.columns[0].cells[row]
            .text
            .split_once(". ")
            .filter(|(number, _)| number.parse::<u8>().is_ok());
        number.map_or(0, |(number, _)| number.len() + 2)
    }

    fn note(&self, row: usize, page: &mut Page) {
        for text in self.rows[row].note.lines() {
            page.paragraph(Tone::Faint, INDENT + self.hanging(row).max(2), text);
        }
    }

    /// The names of all rows, with at most this width.
    fn names(&self, width: usize, style: &Style) -> Vec<Cell> {
        let cells = &self.columns[0].cells;
        let names: Vec<_> = cells
            .iter()
            .map(|cell| style.printable(&cell.text))
            .collect();
        let names = distinct(&names, width, style).into_iter().zip(cells);
        names.map(|(name, cell)| (name, cell.tone).into()).collect()
    }

    fn widths(&self, style: &Style) -> Vec<usize> {
        let widths = self.columns.iter().map(|column| {
            let texts = column
                .cells
                .iter()
                .map(|cell| &*cell.text)
                .chain(column.heading.lines());
            let widths = texts.map(|text| clean(&style.printable(text)).width());
            widths.max().unwrap_or(0)
        });
        widths.collect()
    }
}

/// The width of all columns but the first, gaps included.
fn figures(widths: &[usize]) -> usize {
    widths[1..].iter().map(|w| w + GAP.len()).sum()
}

fn line(widths: &[usize], cells: impl Iterator<Item = Cell>, page: &mut Page) {
    let (mut text, style) = (String::new(), page.style);
    for (column, cell) in cells.enumerate() {
        let tone = cell.tone;
        let cell = shorten(&style.printable(&cell.text), widths[column], &style);
        let padding = " ".repeat(widths[column].saturating_sub(cell.width()));
        text += &match column {
            0 => format!("{}{padding}", style.paint(tone, &cell)),
            _ => format!("{GAP}{padding}{}", style.paint(tone, &cell)),
        };
    }
    page.line(Tone::Plain, INDENT, text.trim_end());
}
