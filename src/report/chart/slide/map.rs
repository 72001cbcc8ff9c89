//! Values over two axes as coloured cells with the values in them; for a third axis, several maps side by side.

use super::labels::{Area, fit, widest};
use super::panels::split;
use super::theme::{HEIGHT, LABEL, LINE, MARGIN, SOFT, TEXT, WIDTH, text_color_on};
use crate::chart::picture::{Cell, Map, Maps};
use crate::chart::plot::Axis;
use paint::canvas::{Anchor, Canvas, stroke, text_style};
use paint::color::{WHITE, viridis};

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
const FOOT: f64 = 62.0;

/// The dimensions of a map, which are the same for all maps of a chart.
struct Sizes {
    names: f64,
    label: f64,
    cell: (f64, f64),
    /// The text size of the values; `None` if cells are too small for text.
    value: Option<f64>,
    has_more: bool,
}

pub(super) fn draw(canvas: &mut Canvas, maps: &Maps) -> String {
    let right = WIDTH - MARGIN - if maps.key.is_some() { BAR } else { 0.0 };
    let sheet = Area {
        left: MARGIN,
        top: TOP,
        right,
        bottom: HEIGHT - 24.0,
    };
    let places = split(maps.maps.len(), sheet, (36.0, 30.0));
    let Some(first) = places.first() else {
        return String::new();
    };
    let sizes = Sizes::of(maps, *first);
    for (map, place) in maps.maps.iter().zip(&places) {
        sizes.map(canvas, maps, map, *place);
    }
    if let Some(key) = &maps.key {
        let bottom = match places.len() {
            1 => first.top + LINE + maps.rows.len() as f64 * sizes.cell.1,
            _ => sheet.bottom - FOOT,
        };
        bar(canvas, key, sheet.top + LINE, bottom);
    }
    String::new()
}

/// Draws the colour scale.
fn bar(canvas: &mut Canvas, key: &Axis, top: f64, bottom: f64) {
    const PIECES: u32 = 64;
    let left = WIDTH - MARGIN - BAR + 24.0;
    let high = (bottom - top) / f64::from(PIECES);
    for piece in 0..PIECES {
        let share = (f64::from(piece) + 0.5) / f64::from(PIECES);
        let at = bottom - f64::from(piece) * high;
        let from = (left, at - high - 0.5);
        canvas.band(from, (left + 20.0, at), viridis(share), 1.0);
    }
    let places = key.onto(bottom, top);
    for (value, text) in key.ticks(5.0) {
        let text = fit(&text, 18.0, BAR - 28.0);
        let soft = text_style(SOFT, 18.0, Anchor::Start);
        canvas.text((left + 28.0, places.place(value)), &text, soft);
    }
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
        let cells = maps.maps.iter().flat_map(|map| &map.cells).flatten();
        let cells: Vec<&Cell> = cells.flatten().collect();
        let width = |of: fn(&Cell) -> &str, size| widest(cells.iter().map(|cell| of(cell)), size);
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

    fn map(&self, canvas: &mut Canvas, maps: &Maps, map: &Map, place: Area) {
        let (left, top) = (place.left + self.names, place.top + LINE);
        let (wide, high) = self.cell;
        let soft = |anchor| text_style(SOFT, self.label, anchor);
        let room = place.right - place.left;
        let down = fit(&maps.down, self.label, room * 0.45);
        let above = place.top + 6.0;
        canvas.text((place.left, above), &down, soft(Anchor::Start));
        let title = fit(&map.title, self.label, room * 0.5);
        let style = text_style(TEXT, self.label, Anchor::End);
        canvas.text((place.right, above), &title, style);
        for (row, name) in maps.rows.iter().enumerate() {
            let y = top + row as f64 * high;
            if self.label * 1.1 <= high || row % 2 == 0 {
                let name = fit(name, self.label, self.names - 14.0);
                canvas.text((left - 10.0, y + high / 2.0), &name, soft(Anchor::End));
            }
            for (column, cell) in map.cells[row].iter().enumerate() {
                if let Some(cell) = cell {
                    self.cell(canvas, cell, (left + column as f64 * wide, y));
                }
            }
            if let Some(Some(at)) = map.lines.get(row) {
                let x = left + at * wide - GAP / 2.0;
                let ends = [(x, y + 4.0), (x, y + high - GAP - 4.0)];
                canvas.line(&ends, stroke(WHITE, 8.0));
                canvas.line(&ends, stroke(TEXT, 4.0));
            }
        }
        let bottom = top + maps.rows.len() as f64 * high;
        self.columns(canvas, maps, (left, bottom));
    }

    fn cell(&self, canvas: &mut Canvas, cell: &Cell, from: (f64, f64)) {
        let to = (from.0 + self.cell.0 - GAP, from.1 + self.cell.1 - GAP);
        canvas.band(from, to, cell.color, 1.0);
        let Some(size) = self.value else {
            return;
        };
        let (x, y) = ((from.0 + to.0) / 2.0, (from.1 + to.1) / 2.0);
        let style = |size| text_style(text_color_on(cell.color), size, Anchor::Middle);
        if self.has_more && !cell.more.is_empty() {
            canvas.text((x, y - size * 0.5), &cell.text, style(size));
            canvas.text((x, y + size * 0.55), &cell.more, style(size * 0.8));
        } else {
            canvas.text((x, y), &cell.text, style(size));
        }
    }

    /// Draws as many column labels as fit, and their name.
    fn columns(&self, canvas: &mut Canvas, maps: &Maps, (left, bottom): (f64, f64)) {
        let wide = self.cell.0;
        let soft = text_style(SOFT, self.label, Anchor::Middle);
        let widest = widest(maps.columns.iter(), self.label).min(160.0);
        let every = ((widest + 10.0) / wide).ceil().max(1.0) as usize;
        for (column, name) in maps.columns.iter().enumerate().step_by(every) {
            let middle = left + (column as f64 + 0.5) * wide;
            let name = fit(name, self.label, wide * every as f64 - 8.0);
            canvas.text((middle, bottom + 16.0), &name, soft);
        }
        let room = maps.columns.len() as f64 * wide;
        let name = fit(&maps.across, self.label, room);
        canvas.text((left + room / 2.0, bottom + 46.0), &name, soft);
    }
}
