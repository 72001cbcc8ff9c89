//! The slides of a review as plain data. The report, the pictures and the PowerPoint file all show these.

mod basis;
pub(super) mod capacity;
pub(super) mod day;
pub mod decision;
pub(super) mod demand;
pub(super) mod dependencies;
pub mod downtime;
pub(super) mod monthly;
pub(super) mod needs;
pub(super) mod objectives;
pub(super) mod overload;
pub(super) mod spend;

use super::plan::Plan;
use super::summary::Tile;
use super::words::plain;
use itertools::{Itertools, chain};
use media::chart::picture::{Body, Picture};
use media::chart::plot::Plot;
use media::document::{Document, Table};
use media::style::Tone;
use media::units::joined;
use monthly::MonthlyChart;
use study::Unit;
use study::review::Review;

/// The most services that a slide lists one by one, where it can sum up the others.
const MAX_ROWS: usize = 10;

/// The slides of the PowerPoint file. They are about capacity alone.
pub fn of_deck(record: &Review) -> Vec<Slide> {
    let mut slides = main(record);
    slides.retain(|slide| slide.has_news);
    slides
}

fn main(record: &Review) -> Vec<Slide> {
    let utilization = (1..=MAX_ROWS)
        .rev()
        .filter_map(|rows| capacity::utilization(record, rows));
    let others = [
        demand::slide(record),
        demand::by_workload(record),
        capacity::system(record),
        objectives::losses(record),
        first_that_fits(record, utilization),
        Plan::advised(record).as_ref().and_then(spend::chart),
        day::slide(record),
    ];
    chain(decision::slides(record), others.into_iter().flatten()).collect()
}

/// Those of the deck, and then those that only the report and the pictures have.
pub fn all(record: &Review) -> Vec<Slide> {
    let others = [
        Plan::advised(record).as_ref().and_then(spend::table),
        needs::needs(record, MAX_ROWS),
        needs::savings(record),
        decision::changes(record),
        capacity::curve(record, Unit::Milliseconds),
        capacity::curve(record, Unit::Ratio),
        objectives::deployments(record),
        dependencies::slide(record),
        overload::slide(record),
        downtime::slide(record),
        objectives::workloads(record),
    ];
    chain(main(record), others.into_iter().flatten()).collect()
}

/// The first of ever shorter layouts that takes one page.
fn first_that_fits(record: &Review, layouts: impl Iterator<Item = Slide>) -> Option<Slide> {
    layouts.find_or_last(|slide| super::deck::fits(record, slide))
}

pub struct Slide {
    /// The name of its files.
    pub name: &'static str,
    /// Its finding.
    pub(crate) title: String,
    /// What its figures are.
    pub(crate) about: String,
    pub(crate) tiles: Vec<Tile>,
    pub content: Content,
    /// Sentences below the content.
    pub notes: Vec<String>,
    /// Without any, it is left out of the deck. Its pictures are still written.
    pub(crate) has_news: bool,
    /// How its figures were found, for the speaker's notes.
    pub(crate) method: &'static str,
}

pub enum Content {
    Table(Rows),
    /// Plots above each other. They become a picture, so the user's names belong in the text around them.
    Plots(Vec<Plot>),
    Monthly(Box<MonthlyChart>),
    /// The call graph.
    System,
}

pub struct Rows {
    pub(crate) columns: Vec<Column>,
    pub rows: Vec<Row>,
}

pub(crate) struct Column {
    pub(crate) heading: String,
    pub(crate) is_number: bool,
}

pub struct Row {
    pub cells: Vec<Cell>,
}

pub struct Cell {
    /// It may have several lines.
    pub text: String,
    /// A second paragraph in smaller letters; it may be empty.
    pub(crate) detail: String,
    pub(crate) tone: Tone,
}

impl Slide {
    fn new(name: &'static str, title: String, about: impl Into<String>, content: Content) -> Self {
        Self {
            name,
            title,
            about: about.into(),
            tiles: Vec::new(),
            content,
            notes: Vec::new(),
            has_news: true,
            method: "",
        }
    }

    fn with_notes(mut self, notes: impl IntoIterator<Item = String>) -> Self {
        self.notes.extend(notes);
        self
    }

    fn with_method(self, method: &'static str) -> Self {
        Self { method, ..self }
    }

    fn shown_if(self, has_news: bool) -> Self {
        Self { has_news, ..self }
    }

    /// Adds it to the report.
    pub(super) fn write(self, doc: &mut Document) {
        if let Content::Table(_) = self.content {
            doc.heading(&plain(&self.title));
            doc.note(&self.about);
        }
        self.write_body(doc);
    }

    pub(super) fn write_body(self, doc: &mut Document) {
        let (title, about) = (plain(&self.title), plain(&self.about));
        match self.content {
            Content::Plots(plots) => {
                doc.pictures([Picture::new(self.name, &title, &about, Body::Column(plots))])
            }
            Content::Monthly(chart) => doc.pictures([Picture::new(
                self.name,
                &title,
                &about,
                Body::Column(vec![chart.plot]),
            )]),
            Content::Table(Rows { columns, rows }) => {
                let mut table = Table::of(&rows).id(&format!("{}-table", self.name));
                for (at, column) in columns.iter().enumerate() {
                    table = table.column(&column.heading, |row| {
                        let cell = &row.cells[at];
                        (
                            plain(&joined(&[&cell.text, &cell.detail], " · ")),
                            cell.tone,
                        )
                    });
                }
                table.write(doc);
            }
            Content::System => doc.heading(&title),
        }
        doc.say(&self.notes.join(" "));
    }
}

impl Content {
    /// Columns without any text are left out.
    fn table(
        columns: impl IntoIterator<Item = Column>,
        rows: impl IntoIterator<Item = Row>,
    ) -> Self {
        let (mut columns, mut rows) = (Vec::from_iter(columns), Vec::from_iter(rows));
        for at in (2..columns.len()).rev() {
            if rows.iter().all(|row| row.cells[at].text.is_empty()) {
                columns.remove(at);
                for row in &mut rows {
                    row.cells.remove(at);
                }
            }
        }
        Self::Table(Rows { columns, rows })
    }
}

impl Column {
    fn text(heading: impl Into<String>) -> Self {
        Self {
            heading: heading.into(),
            is_number: false,
        }
    }

    fn number(heading: impl Into<String>) -> Self {
        Self {
            heading: heading.into(),
            is_number: true,
        }
    }
}

impl Row {
    fn of(cells: impl IntoIterator<Item = Cell>) -> Self {
        Self {
            cells: Vec::from_iter(cells),
        }
    }
}

impl Cell {
    pub(crate) fn new(text: impl Into<String>, tone: Tone) -> Self {
        Self {
            text: text.into(),
            detail: String::new(),
            tone,
        }
    }

    fn plain(text: impl Into<String>) -> Self {
        Self::new(text, Tone::Plain)
    }

    fn with_detail(self, detail: String) -> Self {
        Self { detail, ..self }
    }
}
