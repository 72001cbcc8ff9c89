//! Paints lines, areas and text as SVG and PNG.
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
