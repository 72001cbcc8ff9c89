//! A backend of plotters that paints lines, areas and text as SVG and PNG, with an embedded font.
//!
//! It knows nothing of charts. It is a crate of its own so that quick builds can optimise it, and not all of `report`.
//!
//! This crate is a part of the program, and not meant for other programs: use `stormglass-api`.

pub mod canvas;
pub mod color;
pub mod font;
pub mod image;
mod outline;

/// [`crate::image::svg`] with text as text, which can be edited, and not as shapes.
pub fn editable_svg(drawing: &crate::canvas::Canvas, title: &str) -> String {
    crate::image::svg_of(drawing, title, true)
}

/// The first character of a text that the font lacks.
pub fn missing_character(text: &str) -> Option<char> {
    crate::font::missing(text)
}

/// The width of a canvas, in pixels.
pub const WIDTH: f64 = 1600.0;
/// Its height.
pub const HEIGHT: f64 = 900.0;
/// The number of units of plotters in a pixel: of coordinates, widths of lines and sizes of text.
pub const FINENESS: f64 = 8.0;
