//! Means with their intervals, each metric on its own scale. The metrics are below each other or, if there is
//! no room for that, in a table with a row for each setting.

use super::labels::{fit, widest, wrap};
use super::theme::{GRID, HEIGHT, LABEL, LINE, MARGIN, SOFT, TEXT, WIDTH, darkened};
use crate::chart::picture::{Column, Interval, Intervals};
use paint::canvas::{Anchor, Canvas, stroke, text_style};
use paint::color::WHITE;
use paint::font::width;

/// The height of the titles.
const TOP: f64 = 142.0;
/// The smallest and largest height of a row.
const LOWEST: f64 = 24.0;
const TALLEST: f64 = 100.0;
/// The space below the rows, for the ticks.
const FOOT: f64 = 40.0;
/// The largest width of the names at the left.
const WIDEST_NAME: f64 = 420.0;
/// The space between two columns.
const GAP: f64 = 44.0;
/// The largest number of columns in a table.
const MOST_COLUMNS: usize = 6;
/// The text size of values and of column names.
const SMALL: f64 = 18.0;

/// Draws the intervals, and returns a text about what did not fit.
pub(super) fn draw(canvas: &mut Canvas, intervals: &Intervals) -> String {
    let rows = intervals.rows.len();
    let heading = if rows > 1 { LINE } else { 0.0 };
    let least = heading + rows as f64 * LINE + FOOT;
    let fits = intervals.columns.len() as f64 * least <= HEIGHT - TOP - MARGIN;
    match fits || rows == 1 {
        true => list(canvas, intervals, heading),
        false => table(canvas, intervals),
    }
}

/// A block for each metric, with wide intervals and their values as text.
fn list(canvas: &mut Canvas, intervals: &Intervals, heading: f64) -> String {
    let rows = intervals.rows.len() as f64;
    let room = HEIGHT - TOP - MARGIN;
    let most = (room / (heading + rows * LOWEST + FOOT)) as usize;
    let shown = &intervals.columns[..intervals.columns.len().min(most)];
    let high = room / shown.len().max(1) as f64;
    let tall = ((high - heading - FOOT) / rows).min(TALLEST);
    let name = |column: &'_ Column, row: usize| match heading > 0.0 {
        true => intervals.rows[row].clone(),
        false => column.name.clone(),
    };
    let text = |cell: &Option<Interval>| cell.as_ref().map_or("–".to_owned(), |c| c.text.clone());
    let cells = || {
        shown
            .iter()
            .flat_map(|c| c.cells.iter().enumerate().map(move |cell| (c, cell)))
    };
    let names = cells().map(|(column, (row, _))| name(column, row));
    let texts = cells().map(|(_, (_, cell))| text(cell));
    let left = MARGIN + widest(names, LABEL).min(WIDEST_NAME) + 32.0;
    let right = WIDTH - MARGIN - widest(texts, LABEL) - 32.0;
    for (at, column) in shown.iter().enumerate() {
        let top = TOP + at as f64 * (heading + rows * tall + FOOT) + heading;
        if heading > 0.0 {
            let middle = top - heading / 2.0;
            super::frame::heading(canvas, (MARGIN, middle), &column.name, WIDTH / 2.0);
        }
        grid(canvas, column, (left, right), (top, top + rows * tall), 6.0);
        for (row, cell) in column.cells.iter().enumerate() {
            let y = top + (row as f64 + 0.5) * tall;
            let name = fit(&name(column, row), LABEL, WIDEST_NAME);
            canvas.text((MARGIN, y), &name, text_style(TEXT, LABEL, Anchor::Start));
            let color = cell.as_ref().map_or(SOFT, |cell| cell.color.rgb());
            if let Some(cell) = cell {
                draw_interval(canvas, column, cell, (left, right), y);
            }
            let style = text_style(darkened(color), LABEL, Anchor::Start);
            canvas.text((right + 32.0, y), &text(cell), style);
        }
    }
    left_out(intervals.columns.len() - shown.len(), "metrics")
}

/// A table; many columns are split into several tables below each other.
fn table(canvas: &mut Canvas, intervals: &Intervals) -> String {
    let columns = &intervals.columns;
    let tables = columns.len().div_ceil(MOST_COLUMNS).max(1);
    let in_each = columns.len().div_ceil(tables).max(1);
    let high = (HEIGHT - TOP - MARGIN / 2.0) / tables as f64;
    // The names of columns take up to three lines.
    let head = 3.0 * SMALL;
    let room = high - head - FOOT;
    let rows = &intervals.rows[..intervals.rows.len().min((room / LOWEST) as usize)];
    let tall = (room / rows.len().max(1) as f64).min(TALLEST);
    let left = MARGIN + widest(rows.iter(), LABEL).min(WIDEST_NAME) + 28.0;
    let wide = (WIDTH - MARGIN - left + GAP) / in_each as f64 - GAP;
    for (at, columns) in columns.chunks(in_each).enumerate() {
        let top = TOP + head + at as f64 * high;
        for (row, name) in rows.iter().enumerate() {
            let y = top + (row as f64 + 0.5) * tall;
            let below = top + (row as f64 + 1.0) * tall;
            let size = LABEL.min(tall * 0.8);
            let lines = wrap(name, size, WIDEST_NAME, (tall / size / 1.2) as usize);
            for (line, text) in lines.iter().enumerate() {
                let up = (lines.len() as f64 - 1.0) / 2.0 - line as f64;
                let style = text_style(TEXT, size, Anchor::Start);
                canvas.text((MARGIN, y - up * size * 1.2), text, style);
            }
            let ends = [(MARGIN, below), (WIDTH - MARGIN, below)];
            canvas.line(&ends, stroke(GRID, 1.0));
        }
        for (at, column) in columns.iter().enumerate() {
            let from = left + at as f64 * (wide + GAP);
            let span = (from, from + wide);
            let lines = wrap(&column.name, SMALL * 1.04, wide + GAP - 12.0, 3);
            for (line, text) in lines.iter().enumerate() {
                let up = (lines.len() - line) as f64 - 0.4;
                let bold = text_style(TEXT, SMALL, Anchor::Start).bold();
                canvas.text((from, top - up * SMALL * 1.15), text, bold);
            }
            let bottom = top + rows.len() as f64 * tall;
            grid(canvas, column, span, (top, bottom), 2.0);
            for (row, cell) in column.cells.iter().take(rows.len()).enumerate() {
                let y = top + (row as f64 + 0.62) * tall;
                let Some(cell) = cell else {
                    let middle = ((span.0 + span.1) / 2.0, y);
                    canvas.text(middle, "–", text_style(SOFT, SMALL, Anchor::Middle));
                    continue;
                };
                let x = draw_interval(canvas, column, cell, span, y);
                if tall >= 2.0 * SMALL {
                    let half = width(&cell.text, SMALL) / 2.0;
                    let x = x
                        .min(span.1 + GAP / 2.0 - half)
                        .max(span.0 - GAP / 2.0 + half);
                    let style = text_style(TEXT, SMALL, Anchor::Middle);
                    canvas.text((x, y - SMALL * 0.5 - 9.0), &cell.text, style);
                }
            }
        }
    }
    left_out(intervals.rows.len() - rows.len(), "settings")
}

fn left_out(count: usize, what: &str) -> String {
    match count {
        0 => String::new(),
        _ => format!("{count} more {what} in the tables"),
    }
}

/// The centre of a label, moved so that it does not reach into the next column.
fn within(x: f64, half: f64, span: (f64, f64)) -> f64 {
    let padding = GAP / 2.0 - 9.0;
    x.min(span.1 + padding - half).max(span.0 - padding + half)
}

/// Grid lines with their values below; a strong line at zero.
fn grid(
    canvas: &mut Canvas,
    column: &Column,
    span: (f64, f64),
    (top, bottom): (f64, f64),
    many: f64,
) {
    let x = column.axis.onto(span.0, span.1);
    let ticks = column.axis.ticks(many);
    let mut free = f64::NEG_INFINITY;
    for (value, text) in &ticks {
        let at = x.place(*value);
        let line = if *value == 0.0 && column.axis.low < 0.0 {
            stroke(TEXT, 2.0)
        } else {
            stroke(GRID, 1.5)
        };
        canvas.line(&[(at, top), (at, bottom)], line);
        let half = width(text, SMALL) / 2.0;
        let middle = within(at, half, span);
        if middle - half > free {
            let soft = text_style(SOFT, SMALL, Anchor::Middle);
            canvas.text((middle, bottom + 16.0), text, soft);
            free = middle + half + 8.0;
        }
    }
}

/// Draws an interval as a line and its mean as a dot; returns the position of the mean.
fn draw_interval(
    canvas: &mut Canvas,
    column: &Column,
    cell: &Interval,
    span: (f64, f64),
    y: f64,
) -> f64 {
    let x = column.axis.onto(span.0, span.1);
    let color = cell.color.rgb();
    let (low, mean, high) = (x.place(cell.low), x.place(cell.mean), x.place(cell.high));
    if low < high {
        canvas.line(&[(low, y), (high, y)], stroke(color, 4.0));
        for end in [low, high] {
            canvas.line(&[(end, y - 6.0), (end, y + 6.0)], stroke(color, 3.0));
        }
    }
    canvas.dot((mean, y), 7.0, color);
    if cell.is_hollow {
        canvas.dot((mean, y), 4.0, WHITE);
    }
    mean
}
