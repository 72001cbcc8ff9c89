//! The tables of a document, declared column by column for all writers.

use super::{Block, Document, Media};
use crate::chart::plot::ValueFormat;
use crate::style::{Style, Tone};
use crate::units::{NOTHING, count};
use maud::Html;
use study::record::Estimate;

/// A table with a row for each `R`. Its first column has names.
#[derive(Clone)]
pub struct Table<R> {
    rows: Vec<R>,
    grid: Grid,
}

/// A table as its writers see it.
#[derive(Clone, Default)]
pub(super) struct Grid {
    /// Unique in the HTML.
    pub(super) id: String,
    pub(super) columns: Vec<Column>,
    pub(super) rows: Vec<Row>,
    /// Whether the terminal must not shorten names to make the table fit.
    pub(super) has_whole_names: bool,
    /// Whether it breaks them into lines instead.
    pub(super) has_wrapped_names: bool,
    /// Whether the columns that do not fit follow in further blocks, each with the names.
    pub(super) has_blocks: bool,
    /// The headings of the columns that a narrow terminal leaves out, one after the other.
    pub(super) optional: Vec<String>,
    /// What these columns are, if the terminal is to count them.
    pub(super) left_out: Option<&'static str>,
    /// What a terminal shows if the table does not fit.
    pub(super) narrow: Option<Box<Grid>>,
}

#[derive(Clone)]
pub(super) struct Column {
    /// It may have several lines.
    pub(super) heading: String,
    /// What the column has, if the heading does not say it.
    pub(super) about: String,
    pub(super) cells: Vec<Cell>,
    media: Media,
}

#[derive(Clone)]
pub(super) struct Row {
    /// A remark; it may be empty, or have several lines.
    pub(super) note: String,
    media: Media,
}

#[derive(Clone)]
pub struct Cell {
    pub(super) text: String,
    pub(super) tone: Tone,
    /// The exact figure, by which HTML sorts; NaN if it was not measured.
    pub(super) value: Option<f64>,
    /// Its interval, for which the terminal has no room.
    pub(super) interval: Option<String>,
    /// Whether HTML shows only a button that copies the text.
    pub(super) is_command: bool,
}

impl Cell {
    /// A figure in this format.
    pub fn number(format: fn(f64) -> String, value: impl Into<Option<f64>>) -> Self {
        let value = value.into();
        Self::from(value.map(format)).sorted_by(value)
    }

    /// A figure as values of its kind are written.
    pub fn of(kind: ValueFormat, value: impl Into<Option<f64>>) -> Self {
        let value = value.into().unwrap_or(f64::NAN);
        Self::from(kind.text(value)).sorted_by(Some(value))
    }

    /// A mean with its interval, and with enough digits to see on which side of a target it is.
    pub fn beside(kind: ValueFormat, of: Estimate, target: Option<f64>) -> Self {
        let mean = of.mean.unwrap_or(f64::NAN);
        let cell = Self::from(kind.beside(mean, target)).sorted_by(Some(mean));
        cell.within(kind.interval(of, target))
    }

    pub fn command(line: String) -> Self {
        Self {
            is_command: true,
            ..line.into()
        }
    }

    pub fn count(n: impl Into<u64>) -> Self {
        let n = n.into();
        Self::from(count(n)).sorted_by(Some(n as f64))
    }

    /// A mean in this format, with its interval as values of this kind have it.
    pub fn estimate(format: fn(f64) -> String, kind: ValueFormat, of: Estimate) -> Self {
        Self::number(format, of.mean).within(kind.interval(of, None))
    }

    pub fn sorted_by(self, value: Option<f64>) -> Self {
        Self { value, ..self }
    }

    fn within(self, interval: Option<String>) -> Self {
        Self { interval, ..self }
    }

    pub fn toned(self, tone: Tone) -> Self {
        Self { tone, ..self }
    }

    pub fn bad_if(self, is_bad: bool) -> Self {
        if is_bad { self.toned(Tone::Bad) } else { self }
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self {
            text,
            tone: Tone::Plain,
            value: None,
            interval: None,
            is_command: false,
        }
    }
}

impl<T: Into<String>> From<(T, Tone)> for Cell {
    fn from((text, tone): (T, Tone)) -> Self {
        Self::from(text.into()).toned(tone)
    }
}

impl From<Option<String>> for Cell {
    fn from(text: Option<String>) -> Self {
        text.unwrap_or_else(|| NOTHING.into()).into()
    }
}

impl<R: Copy> Table<R> {
    /// A table without columns.
    pub fn of(rows: impl IntoIterator<Item = R>) -> Self {
        let (rows, mut grid) = (Vec::from_iter(rows), Grid::default());
        let (note, media) = (String::new(), Media::ALL);
        grid.rows.resize(rows.len(), Row { note, media });
        Self { rows, grid }
    }

    /// Sets its id in the HTML: letters, digits and `-`.
    pub fn id(mut self, id: &str) -> Self {
        self.grid.id = id.to_owned();
        self
    }

    pub fn column<C: Into<Cell>>(self, heading: &str, cell: impl Fn(R) -> C) -> Self {
        self.column_in(Media::ALL, heading, cell)
    }

    /// Adds a column that only HTML has.
    pub fn detail<C: Into<Cell>>(self, heading: &str, cell: impl Fn(R) -> C) -> Self {
        self.column_in(Media::HTML, heading, cell)
    }

    pub fn column_in<C: Into<Cell>>(
        self,
        media: Media,
        heading: &str,
        cell: impl Fn(R) -> C,
    ) -> Self {
        self.with_cells(media, heading, &|row| cell(row).into())
    }

    /// Not generic over the closure, which keeps the WebAssembly small.
    fn with_cells(mut self, media: Media, heading: &str, cell: &dyn Fn(R) -> Cell) -> Self {
        self.grid.columns.push(Column {
            heading: heading.to_owned(),
            about: String::new(),
            cells: self.rows.iter().copied().map(cell).collect(),
            media,
        });
        self
    }

    /// Says what the last column has: a hint in HTML, and the heading in Markdown and HTML if it has none.
    pub fn about(mut self, text: &str) -> Self {
        if let Some(column) = self.grid.columns.last_mut() {
            column.about = text.to_owned();
        }
        self
    }

    /// Sets the remarks on each row.
    pub fn notes<N: IntoIterator<Item = String>>(mut self, of: impl Fn(R) -> N) -> Self {
        for (row, own) in self.rows.iter().zip(&mut self.grid.rows) {
            own.note = Vec::from_iter(of(*row)).join(" · ");
        }
        self
    }

    /// Leaves all other rows to the HTML.
    pub fn summary_rows(mut self, is_shown: impl Fn(usize, R) -> bool) -> Self {
        for (at, (row, own)) in self.rows.iter().zip(&mut self.grid.rows).enumerate() {
            own.media = Media::in_summary_if(is_shown(at, *row));
        }
        self
    }

    /// The same table, which fits a terminal only if its names do.
    pub fn with_whole_names(mut self) -> Self {
        self.grid.has_whole_names = true;
        self
    }

    /// The same table, whose names a terminal breaks into lines if it has to.
    pub fn with_wrapped_names(mut self) -> Self {
        self.grid.has_wrapped_names = true;
        self
    }

    /// The same table, which a terminal splits into blocks of columns if it has to.
    pub fn in_blocks(mut self) -> Self {
        self.grid.has_blocks = true;
        self.with_wrapped_names()
    }

    /// A terminal leaves out the columns with these headings, one after the other, until the table fits.
    pub fn optional(mut self, headings: &[impl AsRef<str>]) -> Self {
        self.grid.optional = headings.iter().map(|it| it.as_ref().to_owned()).collect();
        self
    }

    /// A terminal says how many of `what` it has left out.
    pub fn counting(mut self, what: &'static str) -> Self {
        self.grid.left_out = Some(what);
        self
    }

    /// A terminal shows `narrow` if this table does not fit.
    pub fn or(mut self, narrow: Self) -> Self {
        self.grid.narrow = Some(Box::new(narrow.grid));
        self
    }

    /// Adds a column for the first item, and for the next ones while the table fits. Also returns their number.
    pub fn widened<T>(
        mut self,
        items: &[T],
        style: &Style,
        add: impl Fn(Self, &T) -> Self,
    ) -> (usize, Self) {
        for (added, item) in items.iter().enumerate() {
            self = add(self, item);
            if added > 0 && !self.fits(style) {
                self.grid.columns.pop();
                return (added, self);
            }
        }
        (items.len(), self)
    }

    /// Whether all columns fit if names are shortened as far as they may be.
    pub fn fits(&self, style: &Style) -> bool {
        self.grid.fits(style)
    }

    pub fn write(self, doc: &mut Document) {
        doc.add(Block::Table(self.grid));
    }

    /// The table as a part of a report that has its own layout.
    pub fn markup(self) -> Html {
        super::html::table(&self.grid)
    }

    /// Adds the table under a heading, unless it has no rows.
    pub fn section(self, heading: &str, doc: &mut Document) {
        if !self.rows.is_empty() {
            doc.heading(heading);
            self.write(doc);
        }
    }
}

impl Grid {
    /// The rows and columns that a writer shows. Where there is room, the notes are a column.
    pub(super) fn part(&self, medium: Media) -> Self {
        let mut part = self.clone();
        part.rows.retain(|row| row.media.has(medium));
        part.columns.retain(|column| column.media.has(medium));
        for column in &mut part.columns {
            let mut rows = self.rows.iter();
            column
                .cells
                .retain(|_| rows.next().is_some_and(|row| row.media.has(medium)));
        }
        if medium != Media::TERMINAL && part.rows.iter().any(|row| !row.note.is_empty()) {
            let notes = part.rows.iter().map(|row| row.note.replace('\n', ". "));
            part.columns.push(Column {
                heading: "notes".to_owned(),
                about: String::new(),
                cells: notes.map(Cell::from).collect(),
                media: medium,
            });
        }
        part
    }
}

impl Column {
    /// The heading without its breaks, which stand for a space, or follow a sign within a name.
    pub(super) fn in_one_line(&self) -> String {
        let mut text = String::new();
        for line in self.heading.lines() {
            if !text.is_empty() && !text.ends_with(['.', '>', '_', '-']) {
                text.push(' ');
            }
            text += line;
        }
        text
    }

    /// Its heading in Markdown and HTML.
    pub(super) fn name(&self) -> String {
        if self.heading.is_empty() {
            self.about.clone()
        } else {
            self.in_one_line()
        }
    }
}
