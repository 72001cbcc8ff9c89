//! The whole slide as a drawing area of plotters, for what is placed in pixels and not by its values: titles, names,
//! arrows. Also the styles of lines and text.

use paint::FINENESS;
use paint::canvas::Canvas;
use paint::color::Rgb;
use plotters::coord::Shift;
use plotters::drawing::DrawingAreaErrorKind;
use plotters::element::DashedPathElement;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::convert::Infallible;

/// x and y, in pixels from the top left.
pub type Pixel = (f64, f64);

pub struct Sheet<'a>(pub(crate) DrawingArea<&'a mut Canvas, Shift>);

impl<'a> Sheet<'a> {
    pub fn on(canvas: &'a mut Canvas) -> Self {
        Self(canvas.into_drawing_area())
    }

    /// Draws a filled rectangle between two corners.
    pub fn band(&self, from: Pixel, to: Pixel, style: ShapeStyle) {
        drawn(self.0.draw(&Rectangle::new([from, to].map(point), style)));
    }

    pub fn line(&self, ends: [Pixel; 2], style: ShapeStyle) {
        drawn(self.0.draw(&PathElement::new(ends.map(point), style)));
    }

    /// Draws a line through points; `dashes` are the lengths of a dash and of a gap.
    pub fn path(&self, points: &[Pixel], dashes: Option<[f64; 2]>, style: ShapeStyle) {
        let points = Vec::from_iter(points.iter().copied().map(point));
        drawn(match dashes {
            Some([dash, gap]) => self.0.draw(&DashedPathElement::new(
                points,
                fine(dash),
                fine(gap),
                style,
            )),
            None => self.0.draw(&PathElement::new(points, style)),
        });
    }

    pub(crate) fn polygon(&self, corners: &[Pixel], style: ShapeStyle) {
        let corners = Vec::from_iter(corners.iter().copied().map(point));
        drawn(self.0.draw(&Polygon::new(corners, style)));
    }

    pub fn triangle(&self, corners: [Pixel; 3], style: ShapeStyle) {
        drawn(self.0.draw(&Polygon::new(corners.map(point), style)));
    }

    pub(crate) fn dot(&self, at: Pixel, radius: f64, color: Rgb) {
        drawn(
            self.0
                .draw(&Circle::new(point(at), fine(radius), fill(color, 1.0))),
        );
    }

    /// Draws `+`, which marks a point of interest.
    pub(crate) fn plus(&self, (x, y): Pixel, arm: f64, style: ShapeStyle) {
        self.line([(x - arm, y), (x + arm, y)], style);
        self.line([(x, y - arm), (x, y + arm)], style);
    }

    /// Draws `×`, which marks what misses an objective.
    pub(crate) fn cross(&self, at: Pixel, arm: f64, style: ShapeStyle) {
        drawn(self.0.draw(&Cross::new(point(at), fine(arm), style)));
    }

    /// Writes a line of text; its middle is at the height of `at`.
    pub fn text(&self, at: Pixel, text: &str, style: &TextStyle<'_>) {
        drawn(self.0.draw_text(text, style, point(at)));
    }
}

/// An opaque line.
pub fn stroke(color: Rgb, width: f64) -> ShapeStyle {
    faint(color, width, 1.0)
}

/// A line with an opacity from 0 to 1.
pub(crate) fn faint(color: Rgb, width: f64, alpha: f64) -> ShapeStyle {
    ink(color).mix(alpha).stroke_width(fine(width) as u32)
}

/// An area with an opacity from 0 to 1.
pub fn fill(color: Rgb, alpha: f64) -> ShapeStyle {
    ink(color).mix(alpha).filled()
}

/// Text in the regular weight; `anchor` is the end of it that is at its position.
pub fn regular(color: Rgb, size: f64, anchor: HPos) -> TextStyle<'static> {
    font(color, size, FontStyle::Normal).pos(Pos::new(anchor, VPos::Center))
}

/// Text in the weight of titles, which begins at its position.
pub fn bold(color: Rgb, size: f64) -> TextStyle<'static> {
    font(color, size, FontStyle::Bold).pos(Pos::new(HPos::Left, VPos::Center))
}

fn font(color: Rgb, size: f64, weight: FontStyle) -> TextStyle<'static> {
    FontDesc::new(FontFamily::SansSerif, size * FINENESS, weight).color(&ink(color))
}

fn ink(Rgb(red, green, blue): Rgb) -> RGBColor {
    RGBColor(red, green, blue)
}

/// Pixels in the unit of plotters.
pub(crate) fn fine(pixels: f64) -> i32 {
    debug_assert!(pixels.is_finite(), "{pixels} is not a position");
    (pixels * FINENESS).round() as i32
}

pub(crate) fn point((x, y): Pixel) -> (i32, i32) {
    (fine(x), fine(y))
}

/// What plotters returns for a drawing.
pub(crate) fn drawn<T>(result: Result<T, DrawingAreaErrorKind<Infallible>>) -> T {
    result.expect("a canvas takes every shape, and is given one at a time")
}
