//! Lines, areas and text on a sheet of [`WIDTH`](crate::WIDTH) by [`HEIGHT`](crate::HEIGHT), kept
//! as shapes for SVG and PNG.

use crate::color::Rgb;
use crate::font;
use crate::outline::{Outline, Point};

/// Coordinates are stored as whole numbers of this fraction of a unit.
pub(crate) const FINENESS: f64 = 8.0;

/// A white sheet with its shapes, in the order in which they were drawn.
#[derive(Default)]
pub struct Canvas {
    pub(crate) shapes: Vec<Shape>,
}

/// A shape in one colour.
pub(crate) struct Shape {
    /// In units of 1 / [`FINENESS`].
    pub(crate) outline: Outline,
    /// The width of its line in units of 1 / [`FINENESS`]; `None`: the shape is filled.
    pub(crate) line: Option<u32>,
    pub(crate) color: Rgb,
    pub(crate) alpha: f64,
}

/// The style of a line.
#[derive(Clone, Copy)]
pub struct Stroke {
    pub(crate) color: Rgb,
    pub(crate) alpha: f64,
    pub(crate) width: f64,
}

/// The style and position of a text.
#[derive(Clone, Copy)]
pub struct TextStyle {
    pub(crate) color: Rgb,
    pub(crate) size: f64,
    pub(crate) bold: bool,
    pub(crate) anchor: Anchor,
}

/// The end of a text that is at its position. Vertically, the position is the middle of the text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Anchor {
    /// The left end.
    Start,
    /// The middle.
    Middle,
    /// The right end.
    End,
}

/// An opaque line.
pub fn stroke(color: Rgb, width: f64) -> Stroke {
    Stroke {
        color,
        alpha: 1.0,
        width,
    }
}

impl Stroke {
    /// The same with this opacity, from 0 to 1.
    pub fn faint(self, alpha: f64) -> Self {
        Self { alpha, ..self }
    }
}

/// Text in the regular weight.
pub fn text_style(color: Rgb, size: f64, anchor: Anchor) -> TextStyle {
    TextStyle {
        color,
        size,
        bold: false,
        anchor,
    }
}

impl TextStyle {
    /// The same in the weight of titles.
    pub fn bold(self) -> Self {
        Self { bold: true, ..self }
    }
}

impl Canvas {
    /// Draws a filled rectangle between two corners.
    pub fn band(&mut self, from: (f64, f64), to: (f64, f64), color: Rgb, alpha: f64) {
        self.area(&[from, (to.0, from.1), to, (from.0, to.1)], color, alpha);
    }

    /// Draws a line through points.
    pub fn line(&mut self, points: &[(f64, f64)], stroke: Stroke) {
        self.shapes.push(Shape {
            outline: Outline::through(points.iter().copied().map(fine)),
            line: Some((stroke.width * FINENESS).round() as u32),
            color: stroke.color,
            alpha: stroke.alpha,
        });
    }

    /// Draws a filled polygon.
    pub fn area(&mut self, corners: &[(f64, f64)], color: Rgb, alpha: f64) {
        let mut outline = Outline::through(corners.iter().copied().map(fine));
        outline.close();
        self.fill(outline, color, alpha);
    }

    /// Draws a horizontal dashed line.
    pub fn dashes(&mut self, x: (f64, f64), y: f64, stroke: Stroke) {
        const DASH: f64 = 9.0;
        const PERIOD: f64 = 17.0;
        let mut at = x.0;
        while at < x.1 {
            self.line(&[(at, y), ((at + DASH).min(x.1), y)], stroke);
            at += PERIOD;
        }
    }

    /// Draws a filled circle.
    pub fn dot(&mut self, at: (f64, f64), radius: f64, color: Rgb) {
        let radius = (radius * FINENESS).round() as f32;
        self.fill(Outline::circle(fine(at), radius), color, 1.0);
    }

    /// Draws a cross of a horizontal and a vertical line.
    pub fn cross(&mut self, (x, y): (f64, f64), arm: f64, stroke: Stroke) {
        self.line(&[(x - arm, y), (x + arm, y)], stroke);
        self.line(&[(x, y - arm), (x, y + arm)], stroke);
    }

    /// Writes a line of text.
    pub fn text(&mut self, at: (f64, f64), text: &str, text_style: TextStyle) {
        let size = text_style.size * FINENESS;
        let before = match text_style.anchor {
            Anchor::Start => 0.0,
            Anchor::Middle => 0.5,
            Anchor::End => 1.0,
        };
        let left = at.0 * FINENESS - before * font::advance(text, size, text_style.bold);
        // The middle of a text is half of the height of a small letter above its baseline.
        let baseline = at.1 * FINENESS + size / 4.0;
        let outline = font::write(text, (left, baseline), size, text_style.bold);
        self.fill(outline, text_style.color, 1.0);
    }

    fn fill(&mut self, outline: Outline, color: Rgb, alpha: f64) {
        self.shapes.push(Shape {
            outline,
            line: None,
            color,
            alpha,
        });
    }
}

fn fine((x, y): (f64, f64)) -> Point {
    // The conversion limits too large values to the type's range, and turns NaN into 0.
    let whole = |at: f64| (at * FINENESS).round() as i32 as f32;
    (whole(x), whole(y))
}
