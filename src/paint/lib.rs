//! A backend of plotters that paints lines, areas and text as SVG and PNG, with an embedded font. This crate is a part
//! of the program, and not meant for other programs: use `stormglass-api`.
//!
//! It knows nothing of charts. It is a crate of its own so that quick builds can optimise it, and not all of `report`.

pub mod canvas;
pub mod color;
pub mod font;
pub mod image;
mod outline;

/// The width of a canvas, in pixels.
pub const WIDTH: f64 = 1600.0;
/// Its height.
pub const HEIGHT: f64 = 900.0;
/// The number of units of plotters in a pixel: of coordinates, widths of lines and sizes of text.
pub const FINENESS: f64 = 8.0;
