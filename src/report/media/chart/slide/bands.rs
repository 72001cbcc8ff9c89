//! Shaded spans of the x axis and vertical lines. Their names are above the frame, and do not overlap.

use super::frame::Frame;
use super::labels::{Area, fit, free_row};
use super::sheet::{Sheet, faint, fill, regular, stroke};
use super::theme::{HEIGHT, LABEL, LINE, darkened};
use crate::chart::plot;
use crate::chart::plot::{Axis, Shade, named};
use paint::color::Rgb;
use paint::font::width;
use plotters::style::text_anchor::HPos;

/// The largest number of rows of labels above the frame.
const ROWS: usize = 3;
/// The space between a label and the line from another label to its band.
const INDENT: f64 = 8.0;

/// The bands of a chart at their positions on its x axis.
pub(super) struct Bands(Vec<Band>);

struct Band {
    /// Start and end on the sheet.
    span: (f64, f64),
    color: Rgb,
    strength: f64,
    is_line: bool,
    label: String,
    label_at: f64,
    /// The row of its label, counted upwards from the frame; `None` if there was no room for it.
    row: Option<usize>,
}

impl Bands {
    pub(super) fn of<'a>(
        sheet: &Sheet<'_>,
        bands: impl Iterator<Item = &'a plot::Band>,
        x: &Axis,
        (left, right): (f64, f64),
    ) -> Self {
        // The labels decide where frames begin, so this one has all of the height.
        let frame = Frame::new(sheet, x, x, Area::new((left, right), (0.0, HEIGHT)));
        // From right to left: a label without room moves up, and the line from it to its band runs left of the
        // labels below.
        let mut taken = [f64::INFINITY; ROWS];
        let named = named(bands.filter(|band| x.meets(band.from, band.to)).collect());
        let place = |(at, (band, label)): (usize, &(&plot::Band, String))| {
            let is_line = matches!(band.what, Shade::Line(_));
            let from = frame.x(band.from).min(right - 2.0);
            let to = frame.x(band.to).max(from + 2.0);
            let (color, strength) = band.what.look();
            let label = fit(label, LABEL, right - left);
            let wide = width(&label, LABEL);
            // A label is where its band begins, but leaves room for the line from a label above it.
            let is_near = |(other, label): &(&plot::Band, String)| {
                !label.is_empty() && from - frame.x(other.from) < INDENT
            };
            let indent = if !label.is_empty() && named[..at].iter().any(is_near) {
                INDENT
            } else {
                0.0
            };
            let label_at = (from + indent).min(right - wide).max(left);
            let row = if label.is_empty() {
                None
            } else {
                free_row(&mut taken, label_at, label_at + wide + 16.0)
            };
            Band {
                span: (from, to),
                color: color.rgb(),
                strength,
                is_line,
                label,
                label_at,
                row,
            }
        };
        let mut bands: Vec<Band> = named.iter().enumerate().rev().map(place).collect();
        bands.reverse();
        Self(bands)
    }

    /// The height of the labels above the frame; a small margin if there are none.
    pub(super) fn height(&self) -> f64 {
        let rows = self.0.iter().filter_map(|band| band.row).max();
        rows.map_or(14.0, |row| (row + 1) as f64 * LINE + 4.0)
    }

    /// Draws the bands between the top and bottom of a frame.
    pub(super) fn shade(&self, sheet: &Sheet<'_>, top: f64, bottom: f64) {
        for band in &self.0 {
            let (from, to) = band.span;
            if band.is_line {
                sheet.line([(from, top), (from, bottom)], stroke(band.color, 2.5))
            } else {
                sheet.band((from, top), (to, bottom), fill(band.color, band.strength))
            }
        }
    }

    /// Draws the names above the frame.
    pub(super) fn name(&self, sheet: &Sheet<'_>, top: f64) {
        for band in &self.0 {
            let Some(row) = band.row else {
                continue;
            };
            let middle = top - 4.0 - (row as f64 + 0.5) * LINE;
            let color = darkened(darkened(band.color));
            // If the label is above others, a line connects it with its band, unless it would cross one of them.
            let edge = band.span.0.max(band.label_at) + 1.0;
            let is_crossed = |other: &Band| {
                let across = other.label_at..other.label_at + width(&other.label, LABEL);
                other.row.is_some_and(|below| below < row) && across.contains(&edge)
            };
            if row > 0 && !self.0.iter().any(is_crossed) {
                let leader = faint(color, 1.5, 0.6);
                sheet.line([(edge, top), (edge, middle + LINE / 2.0)], leader);
            }
            let style = &regular(color, LABEL, HPos::Left);
            sheet.text((band.label_at, middle), &band.label, style);
        }
    }
}
