//! Paints charts as slides of 1600 × 900, as SVG and PNG. Text is drawn as shapes, so that it looks the same
//! without the font.

mod bands;
mod column;
mod curves;
mod frame;
mod intervals;
pub(crate) mod labels;
mod map;
mod names;
mod panels;
mod points;
mod steps;
mod strips;
mod theme;

use super::picture::{Body, Picture};
use super::{Chart, Error};
use crate::units::joined;
use paint::canvas::Canvas;
use paint::image;

/// SVG and PNG of a chart.
pub(super) fn draw(picture: &Picture) -> Result<Chart, Error> {
    let mut canvas = Canvas::default();
    // Each function returns a text about what did not fit.
    let left_out = match &picture.body {
        Body::Column(plots) => column::draw(&mut canvas, plots),
        Body::Panels(plots) => panels::draw(&mut canvas, plots),
        Body::Strips(strips) => strips::draw(&mut canvas, strips),
        Body::Maps(maps) => map::draw(&mut canvas, maps),
        Body::Intervals(intervals) => intervals::draw(&mut canvas, intervals),
    };
    let arrows = match &picture.body {
        Body::Strips(strips) if !strips.arrows.is_empty() => {
            "arrows: from a failing callee to its caller"
        }
        _ => "",
    };
    let words = [picture.source.as_str(), &picture.about, arrows, &left_out];
    frame::head(&mut canvas, &picture.title, &joined(&words, " · "));
    Ok(Chart {
        name: picture.name,
        of: picture.of.clone(),
        svg: image::svg(&canvas, &picture.title),
        png: image::png(&canvas).map_err(|error| Error::Chart(error.to_string()))?,
    })
}
