//! Values over two axes as coloured cells with the values in them; for a third axis, several maps side by side.

use super::frame::{Frame, Marks};
use super::labels::{Area, fit, widest};
use super::panels::split;
use super::sheet::{Sheet, bold, fill, fine, regular, stroke};
use super::theme::{GRID, HEIGHT, LABEL, LINE, MARGIN, SOFT, TEXT, WIDTH, text_color_on};
use crate::chart::picture::{Cell, Map, Maps};
use crate::chart::plot::{Axis, MISSED, ValueFormat};
use paint::color::{WHITE, viridis};
use paint::font::advance;
use plotters::prelude::Rectangle;
use plotters::style::text_anchor::HPos;

/// Text sizes of values; the largest that fits is used.
const SIZES: [f64; 5] = [22.0, 19.0, 16.0, 14.0, 12.0];
/// The space between two cells.
const GAP: f64 = 2.0;
/// The largest height of a cell.
const TALLEST: f64 = 180.0;
/// The height of the titles.
const TOP: f64 = 146.0;
/// The largest width of row names.
const WIDEST_NAME: f64 = 320.0;
/// The width of the colour scale and its labels, at the right.
const BAR: f64 = 130.0;
/// The space below the cells for the column labels and their name.
const FOOT: f64 = 72.0;

/// The dimensions of a map, which are the same for all maps of a chart.
struct Sizes {
    names: f64,
    label: f64,
    cell: (f64, f64),
    /// The text size of the values; `None` if cells are too small for text.
    value: Option<f64>,
    has_more: bool,
}

pub(super) fn draw(sheet: &Sheet<'_>, maps: &Maps) -> String {
    let right = WIDTH - MARGIN - if maps.key.is_some() { BAR } else { 0.0 };
    let whole = Area::new((MARGIN, right), (TOP, HEIGHT - 24.0));
    let places = split(maps.maps.len(), whole, (36.0, 30.0));
    let Some(first) = places.first() else {
        return String::new();
    };
    let sizes = Sizes::of(maps, *first);
    for (map, place) in maps.maps.iter().zip(&places) {
        sizes.map(sheet, maps, map, *place);
    }
    if let Some(key) = &maps.key {
        let bottom = match places.len() {
            1 => first.top + LINE + maps.rows.len() as f64 * sizes.cell.1,
            _ => whole.bottom - FOOT,
        };
        bar(sheet, key, whole.top + LINE, bottom);
    }
    if maps.cells().any(|cell| cell.is_missed) {
        return format!("×: {MISSED}");
    }
    String::new()
}

/// Draws the colour scale.
fn bar(sheet: &Sheet<'_>, key: &Axis, top: f64, bottom: f64) {
    const PIECES: u32 = 64;
    let left = WIDTH - MARGIN - BAR + 24.0;
    let place = Area::new((left, left + 20.0), (top, bottom));
    let shares = Axis::linear(ValueFormat::Share, 0.0, 1.0);
    let mut frame = Frame::new(sheet, &shares, &shares, place);
    // Each piece reaches up to the top, so that no seams show.
    frame.draw((0..PIECES).map(|piece| {
        let share = |piece: f64| piece / f64::from(PIECES);
        let color = viridis(share(f64::from(piece) + 0.5));
        Rectangle::new([(0.0, share(piece.into())), (1.0, 1.0)], fill(color, 1.0))
    }));
    for (value, text) in key.ticks(5.0) {
        let text = fit(&text, 18.0, BAR - 28.0);
        let at = (left + 28.0, frame.y(key.share(value)));
        sheet.text(at, &text, &regular(SOFT, 18.0, HPos::Left));
    }
}

/// An axis with a unit for each name. One in `every` names is a label, shortened to the width `room`.
fn named<'a>(
    names: impl ExactSizeIterator<Item = &'a String>,
    every: usize,
    size: f64,
    room: f64,
) -> Axis {
    let axis = Axis::linear(ValueFormat::Count, 0.0, names.len() as f64);
    let marks = names.enumerate().step_by(every);
    axis.marked(
        marks
            .map(|(at, name)| (at as f64 + 0.5, fit(name, size, room)))
            .collect(),
    )
}

impl Sizes {
    fn of(maps: &Maps, place: Area) -> Self {
        let label = if maps.maps.len() > 2 { 17.0 } else { LABEL };
        let most = ((place.right - place.left) * 0.3).min(WIDEST_NAME);
        let names = widest(maps.rows.iter(), label).min(most) + 14.0;
        let (columns, rows) = (maps.columns.len() as f64, maps.rows.len() as f64);
        let cell = (
            (place.right - place.left - names) / columns,
            ((place.bottom - place.top - LINE - FOOT) / rows).min(TALLEST),
        );
        let width = |of: fn(&Cell) -> &str, size| widest(maps.cells().map(of), size);
        let room = cell.0 - GAP - 4.0;
        let value = SIZES
            .into_iter()
            .find(|size| width(|c| &c.text, *size) <= room && size * 1.15 <= cell.1 - GAP);
        let has_more = value.is_some_and(|size| {
            let widest = width(|c| &c.more, size * 0.8);
            widest > 0.0 && widest <= room && size * 2.3 <= cell.1 - GAP
        });
        Self {
            names,
            label,
            cell,
            value,
            has_more,
        }
    }

    fn map(&self, sheet: &Sheet<'_>, maps: &Maps, map: &Map, place: Area) {
        let (room, above) = (place.right - place.left, place.top + 6.0);
        let down = fit(&maps.down, self.label, room * 0.45);
        sheet.text((place.left, above), &down, &bold(TEXT, self.label));
        let title = fit(
            &map.title,
            self.label,
            room * 0.95 - advance(&down, self.label, true),
        );
        sheet.text(
            (place.right, above),
            &title,
            &regular(TEXT, self.label, HPos::Right),
        );
        let mut frame = self.frame(sheet, maps, place);
        let rows = maps.rows.len() as f64;
        for (row, cells) in map.cells.iter().enumerate() {
            let top = rows - row as f64;
            for (column, cell) in cells.iter().enumerate() {
                if let Some(cell) = cell {
                    self.cell(sheet, &mut frame, cell, (column as f64, top));
                }
            }
            if let Some(Some(at)) = map.lines.get(row) {
                let (x, y) = frame.at((*at, top));
                let ends = [(x, y + 5.0), (x, y + self.cell.1 - 5.0)];
                sheet.line(ends, stroke(WHITE, 8.0));
                sheet.line(ends, stroke(TEXT, 4.0));
            }
        }
        let seconds = maps.columns.iter().map(|it| self.lines(maps, it).1);
        if seconds.clone().any(|it| !it.is_empty()) {
            for (column, text) in seconds.enumerate() {
                let at = (
                    frame.at((column as f64 + 0.5, 0.0)).0,
                    frame.place.bottom + 42.0,
                );
                sheet.text(
                    at,
                    &fit(text, self.label, self.cell.0 - GAP),
                    &regular(SOFT, self.label, HPos::Center),
                );
            }
            return;
        }
        let name = fit(&maps.across, self.label, room - self.names);
        // A line below all columns keeps the name of the axis from reading as part of the one above it.
        let Area {
            left,
            right,
            bottom,
            ..
        } = frame.place;
        sheet.line([left, right].map(|x| (x, bottom + 42.0)), stroke(GRID, 1.5));
        let start = (left + right - advance(&name, self.label, true)) / 2.0;
        sheet.text((start, bottom + 62.0), &name, &bold(TEXT, self.label));
    }

    /// A few columns all get a label, as they may be names that have no order.
    fn has_few(&self, maps: &Maps) -> bool {
        maps.columns.len() <= 6 && self.cell.0 >= 60.0
    }

    /// The two lines of the name of a column. A long one is broken near its middle.
    fn lines<'n>(&self, maps: &Maps, name: &'n str) -> (&'n str, &'n str) {
        let is_long = self.has_few(maps) && fit(name, self.label, self.cell.0 - 12.0) != name;
        let breaks = name.match_indices(['_', '-', ' ']).map(|(at, _)| at + 1);
        let at = breaks
            .filter(|_| is_long)
            .min_by_key(|at| at.abs_diff(name.len() / 2));
        name.split_at(at.unwrap_or(name.len()))
    }

    /// Draws the labels of rows and columns, as many as fit. A cell is a unit of each axis.
    fn frame<'a>(&self, sheet: &Sheet<'a>, maps: &Maps, place: Area) -> Frame<'a> {
        let (wide, high) = self.cell;
        let every = |needed: f64, room: f64| (needed / room).ceil().max(1.0) as usize;
        let needed = widest(maps.columns.iter(), self.label).min(160.0) + 12.0;
        let across = if self.has_few(maps) {
            1
        } else {
            every(needed, wide)
        };
        let firsts = Vec::from_iter(
            maps.columns
                .iter()
                .map(|it| self.lines(maps, it).0.to_owned()),
        );
        let x = named(
            firsts.iter(),
            across,
            self.label,
            wide * across as f64 - 12.0,
        );
        let down = every(self.label * 1.1, high);
        let y = named(maps.rows.iter().rev(), down, self.label, self.names - 14.0);
        let top = place.top + LINE;
        let bottom = top + maps.rows.len() as f64 * high;
        let place = Area::new((place.left + self.names, place.right), (top, bottom));
        let mut frame = Frame::new(sheet, &x, &y, place);
        frame.x_axis(x.marks.len(), self.label, Marks::Nothing);
        frame.y_axis(y.marks.len(), self.label, Marks::Nothing);
        frame
    }

    fn cell(&self, sheet: &Sheet<'_>, frame: &mut Frame<'_>, cell: &Cell, (left, top): (f64, f64)) {
        let corners = [(left, top), (left + 1.0, top - 1.0)];
        let mut tile = Rectangle::new(corners, fill(cell.color, 1.0));
        let gap = fine(GAP / 2.0) as u32;
        tile.set_margin(gap, gap, gap, gap);
        frame.draw([tile]);
        let color = text_color_on(cell.color);
        if cell.is_missed {
            let arm = (self.cell.0.min(self.cell.1) / 12.0).clamp(2.0, 8.0);
            let (x, y) = frame.at((left + 1.0, top));
            let at = (x - 2.0 * arm - 1.0, y + 2.0 * arm + 1.0);
            sheet.cross(at, arm, stroke(color, (arm / 2.5).max(1.2)));
        }
        let Some(size) = self.value else {
            return;
        };
        let (x, y) = frame.at((left + 0.5, top - 0.5));
        let style = |size| regular(color, size, HPos::Center);
        if self.has_more && !cell.more.is_empty() {
            sheet.text((x, y - size * 0.5), &cell.text, &style(size));
            sheet.text((x, y + size * 0.55), &cell.more, &style(size * 0.8));
        } else {
            sheet.text((x, y), &cell.text, &style(size));
        }
    }
}
