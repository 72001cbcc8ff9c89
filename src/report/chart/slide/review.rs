//! The two slides of a review that are no charts: what to decide, and the system.

use super::labels::squeeze;
use super::sheet::{Pixel, Sheet, bold, fill, regular, stroke};
use super::theme::{GRID, HEIGHT, LABEL, LINE, MARGIN, SOFT, STRIPE, TEXT, WIDTH};
use super::titles::{HEAD, head};
use super::{Chart, Error, files};
use crate::html::capital;
use crate::html::layered::{Spacing, layout};
use crate::page::wrap;
use crate::review::{summary, words};
use crate::units::plural;
use paint::canvas::Canvas;
use paint::color::Rgb;
use plotters::style::text_anchor::HPos;
use study::record::{Node, NodeKind};
use study::review::Review;

/// A larger system gets no slide: its names could not be read.
const MAX_PARTS: usize = 60;
/// Of a service whose loss fails most requests of a workload.
const NEEDED: Rgb = Rgb(0xFB, 0xCB, 0xA4);
/// The left column of the decision, and the letters that fit into each column.
const LEFT: f64 = 600.0;
const LETTERS: (usize, usize) = (44, 74);

/// The verdict, the first changes, and their price.
pub(in crate::chart) fn decision(record: &Review) -> Result<Chart, Error> {
    let (mut canvas, title) = (Canvas::default(), capital(&summary::headline(record).1));
    let sheet = Sheet::on(&mut canvas);
    head(
        &sheet,
        &title,
        &format!("{} · {}", record.model, words::facts(record)),
        "",
    );
    let mut left = Column {
        sheet: &sheet,
        at: (MARGIN, HEAD),
        letters: LETTERS.0,
    };
    for tile in summary::tiles(record) {
        left.item(
            &format!("{}: {}", tile.name, tile.value),
            &tile.notes[..tile.notes.len().min(3)],
        );
    }
    sheet.line(
        [(LEFT, HEAD - LINE / 2.0), (LEFT, HEIGHT - MARGIN)],
        stroke(GRID, 2.0),
    );
    let mut right = Column {
        sheet: &sheet,
        at: (LEFT + MARGIN, HEAD),
        letters: LETTERS.1,
    };
    let (concerns, changes) = (summary::concerns(record), summary::changes(record));
    if !concerns.is_empty() {
        right.item("What is wrong", &concerns[..concerns.len().min(3)]);
    }
    for (at, (change, notes)) in changes.iter().enumerate() {
        right.item(&format!("{}. {}", at + 1, capital(change)), notes);
    }
    let last = if changes.is_empty() {
        Some("No change is recommended.".to_owned())
    } else {
        summary::together(record)
    };
    right.item(&last.unwrap_or_default(), &[]);
    drop(sheet);
    files(&canvas, "decision", &title)
}

/// Lines of text below each other.
struct Column<'s, 'a> {
    sheet: &'s Sheet<'a>,
    at: Pixel,
    letters: usize,
}

impl Column<'_, '_> {
    /// A heading and its notes. What does not fit ends in dots.
    fn item(&mut self, heading: &str, notes: &[String]) {
        let notes = notes
            .iter()
            .map(|it| (capital(it), regular(SOFT, LABEL, HPos::Left)));
        for (text, style) in [(heading.to_owned(), bold(TEXT, LABEL))]
            .into_iter()
            .chain(notes)
        {
            for line in wrap(&text.replace('`', ""), self.letters) {
                match (HEIGHT - self.at.1) / LINE {
                    ..1.0 => return,
                    ..2.0 => self.sheet.text(self.at, "…", &style),
                    _ => self.sheet.text(self.at, &line, &style),
                }
                self.at.1 += LINE;
            }
        }
        self.at.1 += LINE / 2.0;
    }
}

/// Who calls whom, with the instances of each service.
pub(in crate::chart) fn system(record: &Review) -> Option<Result<Chart, Error>> {
    let (parts, title) = (&record.system.nodes, "The system");
    if !(1..=MAX_PARTS).contains(&parts.len()) {
        return None;
    }
    let links = Vec::from_iter(record.system.links.iter().map(|it| (it.from, it.to)));
    let drawing = layout(
        parts.len(),
        &links,
        Spacing {
            layer: 1.0,
            node: 1.0,
            edge: 0.3,
        },
    );
    let across = (WIDTH - 2.0 * MARGIN) / drawing.layers as f64;
    let down = ((HEIGHT - HEAD - MARGIN) / (drawing.height + 1.0)).min(140.0);
    let top = (HEAD + HEIGHT - MARGIN - down * drawing.height) / 2.0;
    let place = |(x, y): Pixel| (MARGIN + (x + 0.5) * across, top + y * down);
    let half = ((0.38 * across).min(150.0), (0.42 * down).min(34.0));
    let mut canvas = Canvas::default();
    let sheet = Sheet::on(&mut canvas);
    let about =
        "calls lead from left to right · orange: its loss fails most requests of a workload";
    head(&sheet, title, &format!("{} · {about}", record.model), "");
    for points in &drawing.edges {
        for (at, pair) in points.windows(2).enumerate() {
            let [from, to] = [pair[0], pair[1]].map(place);
            let side = half.0 * (to.0 - from.0).signum();
            let (from, to) = ((from.0 + side, from.1), (to.0 - side, to.1));
            sheet.line([from, to], stroke(SOFT, 1.5));
            if at + 2 < points.len() {
                sheet.line([to, (to.0 + 2.0 * side, to.1)], stroke(SOFT, 1.5));
            } else {
                sheet.dot(to, 4.0, SOFT);
            }
        }
    }
    for ((number, part), at) in parts.iter().enumerate().zip(&drawing.nodes) {
        let mut own = record
            .dependencies
            .iter()
            .filter(|it| it.service == part.name && part.kind == NodeKind::Service);
        let is_entry = links
            .iter()
            .any(|(from, to)| *to == number && parts[*from].kind == NodeKind::Workload);
        let is_needed = is_entry || own.any(words::is_fatal);
        draw_part(
            &sheet,
            part,
            place(*at),
            half,
            if is_needed { NEEDED } else { STRIPE },
        );
    }
    drop(sheet);
    Some(files(&canvas, "system", title))
}

fn draw_part(sheet: &Sheet<'_>, part: &Node, (x, y): Pixel, half: Pixel, color: Rgb) {
    let corners = ((x - half.0, y - half.1), (x + half.0, y + half.1));
    sheet.band(corners.0, corners.1, fill(color, 1.0));
    sheet.band(corners.0, corners.1, stroke(SOFT, 1.0));
    let note = match part.kind {
        NodeKind::Service => plural(part.count.into(), "instance"),
        NodeKind::Workload => "users".to_owned(),
        NodeKind::Queue => "queue".to_owned(),
        NodeKind::Store => "store".to_owned(),
    };
    let lines = if half.1 >= LINE {
        vec![(&part.name, -0.4, TEXT), (&note, 0.45, SOFT)]
    } else {
        vec![(&part.name, 0.0, TEXT)]
    };
    for (text, below, color) in lines {
        let (text, size) = squeeze(text, LABEL.min(1.5 * half.1), 2.0 * half.0 - 12.0);
        sheet.text(
            (x, y + below * half.1),
            &text,
            &regular(color, size, HPos::Center),
        );
    }
}
