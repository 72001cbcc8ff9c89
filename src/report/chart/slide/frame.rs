//! The parts around the data: title, axes and grid.

use super::labels::{Area, squeeze, widest};
use super::theme::{GRID, HEIGHT, LABEL, MARGIN, SOFT, SUBTITLE, TEXT, TITLE, WIDTH};
use crate::chart::plot::Axis;
use crate::chart::scale::Scale;
use paint::canvas::{Anchor, Canvas, stroke, text_style};
use paint::font::width;

/// The height of the titles; the chart begins below.
pub(super) const HEAD: f64 = 162.0;
/// The space below the chart for ticks and the name of the axis.
pub(super) const FOOT: f64 = 96.0;
/// The smallest space between two labels of an axis.
const PADDING: f64 = 10.0;
/// The space between ticks and the axis.
const TICK: f64 = 12.0;

/// The rectangle in which data are drawn, and its scales.
pub(super) struct Frame {
    pub(super) x: Scale,
    pub(super) y: Scale,
    pub(super) place: Area,
}

/// The title and the line below it.
pub(super) fn head(canvas: &mut Canvas, title: &str, words: &str) {
    let room = WIDTH - 2.0 * MARGIN;
    // The title is semi-bold, which is wider than the weight that is measured.
    let (title, size) = squeeze(title, TITLE, room / 1.06);
    let bold = text_style(TEXT, size, Anchor::Start).bold();
    canvas.text((MARGIN, 58.0), &title, bold);
    let (words, size) = squeeze(words, SUBTITLE, room);
    canvas.text(
        (MARGIN, 100.0),
        &words,
        text_style(SOFT, size, Anchor::Start),
    );
}

/// The width of the ticks at the left of a frame.
pub(super) fn ticks_width(ticks: &[(f64, String)], size: f64) -> f64 {
    widest(ticks.iter().map(|(_, text)| text), size) + TICK + 2.0
}

/// The name of the x axis below its ticks.
pub(super) fn name_below(canvas: &mut Canvas, name: &str, (left, right): (f64, f64), bottom: f64) {
    let at = ((left + right) / 2.0, (bottom + 62.0).min(HEIGHT - 20.0));
    canvas.text(at, name, text_style(SOFT, SUBTITLE, Anchor::Middle));
}

impl Frame {
    pub(super) fn new(x: &Axis, y: &Axis, place: Area) -> Self {
        Self {
            x: x.onto(place.left, place.right),
            y: y.onto(place.bottom, place.top),
            place,
        }
    }

    /// Shows a message instead of data.
    pub(super) fn message(&self, canvas: &mut Canvas, text: &str) {
        let (x, y) = self.place.middle();
        canvas.text((x, y), text, text_style(SOFT, TITLE, Anchor::Middle));
    }

    /// Draws grid lines, with their values at the left.
    pub(super) fn y_ticks(&self, canvas: &mut Canvas, ticks: &[(f64, String)], size: f64) {
        for (value, text) in ticks {
            let y = self.y.place(*value);
            let ends = [(self.place.left, y), (self.place.right, y)];
            canvas.line(&ends, stroke(GRID, 1.5));
            let soft = text_style(SOFT, size, Anchor::End);
            canvas.text((self.place.left - TICK, y), text, soft);
        }
    }

    /// Draws the line at the bottom, with its ticks.
    pub(super) fn x_ticks(&self, canvas: &mut Canvas, ticks: &[(f64, String)], size: f64) {
        let Area {
            left,
            right,
            bottom,
            ..
        } = self.place;
        let line = stroke(SOFT, 2.0);
        canvas.line(&[(left, bottom), (right, bottom)], line);
        let mut free = f64::NEG_INFINITY;
        for (value, text) in ticks {
            let x = self.x.place(*value);
            canvas.line(&[(x, bottom), (x, bottom + 7.0)], line);
            let half = width(text, size) / 2.0;
            // The last label is moved left if it would cross the edge of the sheet.
            let middle = x.min(WIDTH - 8.0 - half);
            // Uneven values may be close to each other: a tick whose label would overlap another one gets no
            // label.
            if middle - half >= free {
                let soft = text_style(SOFT, size, Anchor::Middle);
                canvas.text((middle, bottom + 14.0 + size / 2.0), text, soft);
                free = middle + half + PADDING;
            }
        }
    }
}

/// The number of labels of this size that fit on an x axis.
pub(super) fn x_count(room: f64, size: f64) -> f64 {
    (room / (size * 5.0)).clamp(2.0, 10.0).floor()
}

/// A heading within the sheet.
pub(super) fn heading(canvas: &mut Canvas, at: (f64, f64), text: &str, room: f64) {
    let (text, size) = squeeze(text, LABEL, room / 1.06);
    canvas.text(at, &text, text_style(TEXT, size, Anchor::Start).bold());
}
