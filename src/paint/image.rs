//! Converts a drawing to SVG and PNG.

use crate::canvas::{Canvas, Shape, Text};
use crate::color::Rgb;
use crate::{FINENESS, HEIGHT, WIDTH};
use plotters_backend::text_anchor::HPos;
use std::fmt::Write as _;
use tiny_skia::{Color, FillRule, LineCap, LineJoin, Paint, Pixmap, Stroke, Transform};

/// How an SVG has its texts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Letters {
    /// As outlines, which look the same everywhere.
    Shapes,
    /// As text, whose look depends on the fonts of the reader.
    Editable,
}

/// The SVG. It has a view box, so that it scales, and a title for screen readers.
pub fn svg(drawing: &Canvas, title: &str, letters: Letters) -> String {
    let escaped = escaped(title);
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{WIDTH}\" height=\"{HEIGHT}\" \
         viewBox=\"0 0 {WIDTH} {HEIGHT}\" role=\"img\"><title>{escaped}</title>\
         <path fill=\"#fff\" d=\"M0 0h{WIDTH}v{HEIGHT}h-{WIDTH}z\"/>\
         <g transform=\"scale({})\" stroke-linejoin=\"round\" stroke-linecap=\"round\">",
        1.0 / FINENESS,
    );
    for shape in &drawing.shapes {
        // The reader's fonts may have a character that ours lacks.
        let stays_text = |text: &&Text| {
            letters == Letters::Editable || crate::font::missing(&text.words).is_some()
        };
        match shape.text.as_ref().filter(stays_text) {
            Some(text) => add_text(&mut svg, text, shape.color),
            None => add(&mut svg, shape),
        }
    }
    svg.push_str("</g></svg>\n");
    svg
}

/// Whether a character is a control character, or another one that XML cannot contain.
pub fn is_unprintable(letter: char) -> bool {
    letter.is_control() || matches!(letter, '\u{FFFE}' | '\u{FFFF}')
}

fn escaped(text: &str) -> String {
    let text = text.replace(is_unprintable, "").replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;")
}

/// Helvetica and Arial are narrower than Inter, so texts stay apart where that is not installed.
fn add_text(svg: &mut String, text: &Text, Rgb(r, g, b): Rgb) {
    let anchor = match text.anchor {
        HPos::Left => "start",
        HPos::Center => "middle",
        HPos::Right => "end",
    };
    let ((x, y), size, words) = (text.at, text.size, escaped(&text.words));
    let weight = if text.is_bold { 600 } else { 400 };
    // Writing to a string does not fail.
    let _ = write!(
        svg,
        "<text x=\"{x:.0}\" y=\"{y:.0}\" text-anchor=\"{anchor}\" font-family=\"Inter, Helvetica, Arial, sans-serif\" \
         font-size=\"{size:.0}\" font-weight=\"{weight}\" fill=\"#{r:02x}{g:02x}{b:02x}\">{words}</text>"
    );
}

fn add(svg: &mut String, shape: &Shape) {
    let path = shape.outline.svg();
    if path.is_empty() {
        return;
    }
    let (r, g, b) = (shape.color.0, shape.color.1, shape.color.2);
    let (fill, way) = match shape.line {
        Some(width) => (format!(" fill=\"none\" stroke-width=\"{width}\""), "stroke"),
        None => (String::new(), "fill"),
    };
    let alpha = match shape.alpha {
        1.0 => String::new(),
        alpha => format!(" {way}-opacity=\"{alpha}\""),
    };
    // Writing to a string does not fail.
    let _ = write!(
        svg,
        "<path{fill} {way}=\"#{r:02x}{g:02x}{b:02x}\"{alpha} d=\"{path}\"/>"
    );
}

/// The PNG.
///
/// # Errors
/// Those of the encoder.
pub fn png(drawing: &Canvas) -> Result<Vec<u8>, png::EncodingError> {
    let mut pixels = Pixmap::new(WIDTH as u32, HEIGHT as u32).expect("a canvas is not empty");
    pixels.fill(Color::WHITE);
    for shape in &drawing.shapes {
        paint(&mut pixels, shape);
    }
    encode(&pixels)
}

/// Encodes an opaque sheet; its pixels need no conversion for PNG.
fn encode(pixels: &Pixmap) -> Result<Vec<u8>, png::EncodingError> {
    let mut png = Vec::new();
    let mut encoder = png::Encoder::new(&mut png, pixels.width(), pixels.height());
    encoder.set_color(png::ColorType::Rgba);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_deflate_compression(png::DeflateCompression::Level(1));
    encoder.set_filter(png::Filter::NoFilter);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(pixels.data())?;
    writer.finish()?;
    Ok(png)
}

fn paint(pixels: &mut Pixmap, shape: &Shape) {
    let Some(path) = shape.outline.path() else {
        return;
    };
    let alpha = (shape.alpha * 255.0).round() as u8;
    let mut ink = Paint::default();
    ink.set_color_rgba8(shape.color.0, shape.color.1, shape.color.2, alpha);
    let scale = Transform::from_scale(1.0 / FINENESS as f32, 1.0 / FINENESS as f32);
    match shape.line {
        None => pixels.fill_path(&path, &ink, FillRule::Winding, scale, None),
        Some(width) => {
            let stroke = Stroke {
                width: width as f32,
                line_cap: LineCap::Round,
                line_join: LineJoin::Round,
                ..Stroke::default()
            };
            pixels.stroke_path(&path, &ink, &stroke, scale, None);
        }
    }
}
