//! Draws charts as slides of 1600 × 900: plotters draws them on a canvas of `paint`, which makes SVG and PNG. Text is
//! drawn as shapes, so that it looks the same without the font.

mod bands;
pub mod column;
pub mod curves;
pub mod frame;
pub mod intervals;
pub mod labels;
mod map;
mod names;
pub mod panels;
pub mod points;
pub mod sheet;
mod strips;
pub mod theme;
mod titles;

use super::Chart;
use super::picture::{Body, Picture};
use crate::Error;
use crate::units::joined;
use paint::canvas::Canvas;
use paint::image::{self, Letters};
use sheet::Sheet;

/// SVG and PNG of a chart. A slide is shown without the verdict of its page: `alarm` says what is wrong with the system,
/// or is empty.
pub fn draw(picture: &Picture, alarm: &str) -> Result<Chart, Error> {
    let chart = files(&canvas(picture, alarm), picture.name, &picture.title)?;
    Ok(Chart {
        of: picture.of.clone(),
        ..chart
    })
}

/// The same with text that can be edited in the SVG. Its look then depends on the fonts of the reader.
pub fn draw_editable(picture: &Picture, alarm: &str) -> Result<Chart, Error> {
    let canvas = canvas(picture, alarm);
    Ok(Chart {
        name: picture.name,
        of: picture.of.clone(),
        svg: image::svg(&canvas, &picture.title, Letters::Editable),
        png: png(&canvas)?,
    })
}

pub fn png(canvas: &Canvas) -> Result<Vec<u8>, Error> {
    image::png(canvas).map_err(|error| Error::Chart(error.to_string()))
}

pub fn files(canvas: &Canvas, name: &'static str, title: &str) -> Result<Chart, Error> {
    Ok(Chart {
        name,
        of: None,
        svg: image::svg(canvas, title, Letters::Shapes),
        png: png(canvas)?,
    })
}

pub fn canvas(picture: &Picture, alarm: &str) -> Canvas {
    let mut canvas = Canvas::default();
    draw_on(&Sheet::on(&mut canvas), picture, alarm);
    canvas
}

fn draw_on(sheet: &Sheet<'_>, picture: &Picture, alarm: &str) {
    // Each function returns a remark about its marks, or about what did not fit.
    let remark = match &picture.body {
        Body::Column(plots) => column::draw(sheet, plots, 0.0),
        Body::Panels(plots) => panels::draw(sheet, plots),
        Body::Strips(strips) => strips::draw(sheet, strips),
        Body::Maps(maps) => map::draw(sheet, maps),
        Body::Intervals(intervals) => intervals::draw(sheet, intervals),
    };
    let arrows = match &picture.body {
        Body::Strips(strips) if !strips.arrows.is_empty() => {
            "arrows: from a failing callee to its caller"
        }
        _ => "",
    };
    let words = [picture.source.as_str(), &picture.about, arrows, &remark];
    titles::head(sheet, &picture.title, &joined(&words, " · "), alarm);
}

pub fn draw_all(pictures: &[Picture], alarm: &str) -> Result<Vec<Chart>, Error> {
    pictures.iter().map(|one| draw(one, alarm)).collect()
}
