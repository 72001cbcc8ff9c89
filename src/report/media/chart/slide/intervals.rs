//! Means with their intervals, each metric on its own scale. The metrics are below each other or, if there is
//! no room for that, in a table with a row for each setting.

use super::frame::{Frame, Marks};
use super::labels::{Area, abridged, fit, widest, wrap};
use super::sheet::{Sheet, bold, fill, fine, regular, stroke};
use super::theme::{GRID, HEIGHT, LABEL, LINE, MARGIN, SOFT, STRIPE, TEXT, WIDTH, darkened};
use super::titles::heading;
use crate::chart::picture::{Column, Interval, Intervals};
use crate::chart::plot::{Axis, Color, ValueFormat};
use paint::color::{Rgb, WHITE};
use paint::font::width;
use plotters::prelude::{ErrorBar, LineSeries};
use plotters::style::text_anchor::HPos;

/// The height of the titles.
const TOP: f64 = 142.0;
/// The smallest and largest height of a row.
const LOWEST: f64 = 24.0;
const TALLEST: f64 = 100.0;
/// The space below the rows, for the ticks.
const FOOT: f64 = 44.0;
/// The largest width of the names at the left.
const WIDEST_NAME: f64 = 420.0;
/// The same for the names of metrics, if there is one setting.
const WIDEST_METRIC: f64 = 560.0;
/// The space between two columns.
const GAP: f64 = 44.0;
/// How far the labels of a column may reach into that space.
const REACH: f64 = 14.0;
/// The same for values, which may need the room beside the line of an SLO.
const VALUE_REACH: f64 = GAP / 2.0 - 3.0;
/// The space between a value and the line of the SLO.
const SLO_CLEARANCE: f64 = 5.0;
/// The largest number of columns in a table.
const MAX_COLUMNS: usize = 6;
/// The text size of values and of column names.
const SMALL: f64 = 18.0;

/// Draws the intervals, and returns a text about what did not fit.
pub(super) fn draw(sheet: &Sheet<'_>, intervals: &Intervals) -> String {
    let rows = intervals.rows.len();
    let heading = if rows > 1 { LINE } else { 0.0 };
    let least = heading + rows as f64 * LINE + FOOT;
    let fits = intervals.columns.len() as f64 * least <= HEIGHT - TOP - MARGIN;
    if fits || rows == 1 {
        list(sheet, intervals, heading)
    } else {
        table(sheet, intervals)
    }
}

/// A block for each metric, with wide intervals and their values as text.
fn list(sheet: &Sheet<'_>, intervals: &Intervals, head: f64) -> String {
    let rows = intervals.rows.len() as f64;
    let room = HEIGHT - TOP - MARGIN;
    let most = (room / (head + rows * LOWEST + FOOT)) as usize;
    let shown = &intervals.columns[..intervals.columns.len().min(most)];
    let high = room / shown.len().max(1) as f64;
    let tall = ((high - head - FOOT) / rows).min(TALLEST);
    let text = |cell: &Option<Interval>| cell.as_ref().map_or("–".to_owned(), |c| c.text.clone());
    let metrics = Vec::from_iter(shown.iter().map(|column| &*column.name));
    let metrics = abridged(&metrics, |name| width(name, LABEL) <= WIDEST_METRIC);
    let names = if head > 0.0 {
        widest(intervals.rows.iter(), LABEL).min(WIDEST_NAME) + verdicts_width(intervals)
    } else {
        widest(metrics.iter(), LABEL).min(WIDEST_METRIC)
    };
    let texts = shown.iter().flat_map(|column| &column.cells).map(text);
    let left = MARGIN + names + 32.0;
    let right = WIDTH - MARGIN - widest(texts, LABEL) - 32.0;
    for (at, column) in shown.iter().enumerate() {
        let top = TOP + at as f64 * (head + rows * tall + FOOT) + head;
        let bottom = top + rows * tall;
        if head > 0.0 {
            heading(sheet, (MARGIN, top - head / 2.0), &column.name, WIDTH / 2.0);
        }
        let place = Area::new((left, right), (top, bottom));
        let frame = draw_column(sheet, column, (intervals.rows.len(), 0.5), place, 6);
        for (row, cell) in column.cells.iter().enumerate() {
            let y = frame.y(-0.5 - row as f64);
            let name = if head > 0.0 {
                verdict(sheet, intervals, row, (left - 32.0, y));
                fit(&intervals.rows[row], LABEL, WIDEST_NAME)
            } else {
                fit(&metrics[at], LABEL, WIDEST_METRIC)
            };
            sheet.text((MARGIN, y), &name, &regular(TEXT, LABEL, HPos::Left));
            let color = cell.as_ref().map_or(SOFT, |cell| cell.color.rgb());
            let style = regular(darkened(color), LABEL, HPos::Left);
            sheet.text((right + 32.0, y), &text(cell), &style);
        }
    }
    left_out(intervals.columns.len() - shown.len(), "metrics")
}

/// A table; many columns are split into several tables below each other.
fn table(sheet: &Sheet<'_>, intervals: &Intervals) -> String {
    let columns = &intervals.columns;
    let tables = columns.len().div_ceil(MAX_COLUMNS).max(1);
    let in_each = columns.len().div_ceil(tables).max(1);
    let high = (HEIGHT - TOP - MARGIN / 2.0) / tables as f64;
    // The names of columns take up to three lines.
    let head = 3.0 * SMALL;
    let room = high - head - FOOT;
    let rows = &intervals.rows[..intervals.rows.len().min((room / LOWEST) as usize)];
    let tall = (room / rows.len().max(1) as f64).min(TALLEST);
    let size = LABEL.min(tall * 0.8);
    let lines = (tall / size / 1.2) as usize;
    // Names that can be broken into lines leave more room for the columns.
    let most = if lines > 1 { 0.7 } else { 1.0 } * WIDEST_NAME;
    let names = Vec::from_iter(rows.iter().map(|name| wrap(name, size, most, lines)));
    let left = MARGIN + widest(names.iter().flatten(), size) + verdicts_width(intervals) + GAP;
    let wide = (WIDTH - MARGIN - left + GAP) / in_each as f64 - GAP;
    let broken = |name: &str, most| wrap(name, SMALL * 1.04, wide + 2.0 * REACH - 4.0, most);
    let headings = Vec::from_iter(columns.iter().map(|column| &*column.name));
    let headings = abridged(&headings, |name| broken(name, 4).len() < 4);
    for (at, (columns, headings)) in columns
        .chunks(in_each)
        .zip(headings.chunks(in_each))
        .enumerate()
    {
        let top = TOP + head + at as f64 * high;
        let bottom = top + rows.len() as f64 * tall;
        for (row, lines) in names.iter().enumerate() {
            let y = top + (row as f64 + 0.5) * tall;
            for (line, text) in lines.iter().enumerate() {
                let up = (lines.len() as f64 - 1.0) / 2.0 - line as f64;
                let style = regular(TEXT, size, HPos::Left);
                sheet.text((MARGIN, y - up * size * 1.2), text, &style);
            }
            verdict(sheet, intervals, row, (left - GAP, y));
        }
        for (at, column) in columns.iter().enumerate() {
            let left = left + at as f64 * (wide + GAP);
            let ground = if at % 2 == 0 { STRIPE } else { WHITE };
            let (from, to) = (left - GAP / 2.0, left + wide + GAP / 2.0);
            sheet.band(
                (from, top - head - 10.0),
                (to, bottom + FOOT - 12.0),
                fill(ground, 1.0),
            );
            let lines = broken(&headings[at], 3);
            for (line, text) in lines.iter().enumerate() {
                let up = (lines.len() - line) as f64 - 0.4;
                sheet.text(
                    (left - REACH, top - up * SMALL * 1.15),
                    text,
                    &bold(TEXT, SMALL),
                );
            }
            let place = Area::new((left, left + wide), (top, bottom));
            table_column(sheet, column, rows.len(), place, ground);
        }
        for row in 1..=rows.len() {
            let below = top + row as f64 * tall;
            sheet.line(
                [(MARGIN, below), (WIDTH - MARGIN + GAP / 2.0, below)],
                stroke(GRID, 1.0),
            );
        }
    }
    left_out(intervals.rows.len() - rows.len(), "settings")
}

/// A column of a table, with each value above its mark if the rows are high enough.
fn table_column(sheet: &Sheet<'_>, column: &Column, rows: usize, place: Area, ground: Rgb) {
    const DOWN: f64 = 0.66;
    let has_values = (place.bottom - place.top) / rows as f64 >= 2.0 * SMALL;
    // The labels of the first and the last tick stay within the column's reach.
    let ticks = column.axis.ticks(2.0);
    let inset = (widest(ticks.iter().map(|tick| &tick.1), SMALL) / 2.0 - REACH).max(0.0);
    let inset = inset.min((place.right - place.left) / 3.0);
    let inner = Area {
        left: place.left + inset,
        right: place.right - inset,
        ..place
    };
    let frame = draw_column(sheet, column, (rows, DOWN), inner, 2);
    for (row, cell) in column.cells.iter().take(rows).enumerate() {
        let y = frame.y(-DOWN - row as f64);
        match cell {
            None => sheet.text(
                (place.middle().0, y),
                "–",
                &regular(SOFT, SMALL, HPos::Center),
            ),
            Some(cell) if has_values => {
                let (left, right) = (place.left - VALUE_REACH, place.right + VALUE_REACH);
                let text = fit(&cell.text, SMALL, right - left);
                let half = width(&text, SMALL) / 2.0;
                let slo = column.target.map(|target| frame.x(target));
                let x = beside(frame.x(cell.mean), half, (left, right), slo);
                // The value covers the lines behind it.
                sheet.band(
                    (x - half - 3.0, y - 1.65 * SMALL),
                    (x + half + 3.0, y - 0.5 * SMALL),
                    fill(ground, 1.0),
                );
                sheet.text((x, y - SMALL), &text, &regular(TEXT, SMALL, HPos::Center));
            }
            Some(_) => {}
        }
    }
}

/// The middle of a value that is twice `half` wide: as near to its mark as the edges and the line of the SLO allow.
pub fn beside(mark: f64, half: f64, (left, right): (f64, f64), slo: Option<f64>) -> f64 {
    let (least, most, clear) = (left + half, right - half, half + SLO_CLEARANCE);
    let above = mark.min(most).max(least);
    let crossed = slo.filter(|line| (line - above).abs() < clear);
    let sides = crossed
        .into_iter()
        .flat_map(|line| [line - clear, line + clear]);
    sides
        .filter(|x| (least..=most).contains(x))
        .min_by(|a, b| (a - mark).abs().total_cmp(&(b - mark).abs()))
        .unwrap_or(above)
}

/// Draws the grid with about `many` lines, zero, the objective, and the intervals of the first rows, each this far
/// `down` in its row. The y axis counts rows from 0 downwards.
fn draw_column<'a>(
    sheet: &Sheet<'a>,
    column: &Column,
    (rows, down): (usize, f64),
    place: Area,
    many: usize,
) -> Frame<'a> {
    let y = Axis::linear(ValueFormat::Count, -(rows as f64), 0.0);
    let mut frame = Frame::new(sheet, &column.axis, &y, place);
    frame.x_axis(many, SMALL, Marks::Grid);
    let upright = |x: f64| vec![(x, y.high), (x, y.low)];
    if column.axis.low < 0.0 {
        frame.draw(LineSeries::new(upright(0.0), stroke(TEXT, 2.0)));
    }
    if let Some(target) = column.target {
        frame.dashes(upright(target), stroke(SOFT, 2.0));
    }
    for (row, cell) in column.cells.iter().take(rows).enumerate() {
        let Some(cell) = cell else { continue };
        let (y, style) = (-down - row as f64, stroke(cell.color.rgb(), 3.5).filled());
        let width = fine(13.0) as u32;
        let bar = ErrorBar::new_horizontal(y, cell.low, cell.mean, cell.high, style, width);
        frame.draw([bar]);
        if cell.is_hollow {
            sheet.dot(frame.at((cell.mean, y)), 3.5, WHITE);
        }
    }
    frame
}

/// The width of the verdicts beside the names.
fn verdicts_width(intervals: &Intervals) -> f64 {
    let words = intervals
        .verdicts
        .iter()
        .flatten()
        .map(|verdict| verdict.name());
    words
        .map(|word| width(word, SMALL) + 16.0)
        .fold(0.0, f64::max)
}

/// Says whether the setting of a row meets its objectives; the word ends at `at`.
fn verdict(sheet: &Sheet<'_>, intervals: &Intervals, row: usize, at: (f64, f64)) {
    if let Some(verdict) = intervals.verdicts[row] {
        let color = darkened(Color::of(verdict).rgb());
        sheet.text(at, verdict.name(), &regular(color, SMALL, HPos::Right));
    }
}

fn left_out(count: usize, what: &str) -> String {
    match count {
        0 => String::new(),
        _ => format!("{count} more {what} in the tables"),
    }
}
