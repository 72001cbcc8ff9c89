//! A sheet of [`WIDTH`] by [`HEIGHT`] for plotters to draw on, kept as shapes for SVG and PNG.
//!
//! The coordinates of plotters are whole numbers. So that lines are smooth and text is evenly spaced, they count in
//! parts of a pixel: see [`FINENESS`].

use crate::color::Rgb;
use crate::outline::{Outline, Point};
use crate::{FINENESS, HEIGHT, WIDTH, font};
use plotters_backend::text_anchor::{HPos, VPos};
use plotters_backend::{
    BackendColor, BackendCoord, BackendStyle, BackendTextStyle, DrawingBackend, DrawingErrorKind,
    FontStyle,
};
use std::convert::Infallible;

/// How far capitals reach above the baseline, and letters such as `g` below it, as shares of the text's size.
const ASCENT: f64 = 0.73;
const DESCENT: f64 = 0.2;

/// A white sheet with its shapes, in the order in which they were drawn. `&mut Canvas` is a backend of plotters.
#[derive(Default)]
pub struct Canvas {
    pub(crate) shapes: Vec<Shape>,
    labels: Vec<Label>,
}

/// A shape in one colour.
pub(crate) struct Shape {
    pub(crate) outline: Outline,
    /// The width of its line; `None`: the shape is filled.
    pub(crate) line: Option<u32>,
    pub(crate) color: Rgb,
    pub(crate) alpha: f64,
    /// The text of which it is the outline, if any.
    pub(crate) text: Option<Text>,
}

/// A line of text as it was written.
pub(crate) struct Text {
    pub(crate) words: String,
    /// The point of its baseline to which `anchor` refers.
    pub(crate) at: (f64, f64),
    pub(crate) anchor: HPos,
    pub(crate) size: f64,
    pub(crate) is_bold: bool,
}

/// A line of text on a canvas, and the pixels that it covers.
#[derive(Clone, PartialEq, Debug)]
pub struct Label {
    /// What it says.
    pub text: String,
    /// Its left and right end.
    pub across: (f64, f64),
    /// Its top and bottom.
    pub down: (f64, f64),
}

impl Canvas {
    /// All text, with its place.
    pub fn labels(&self) -> &[Label] {
        &self.labels
    }

    fn add(&mut self, outline: Outline, line: Option<u32>, color: BackendColor) -> Drawn {
        let BackendColor { rgb, alpha } = color;
        if alpha > 0.0 {
            self.shapes.push(Shape {
                outline,
                line,
                color: Rgb(rgb.0, rgb.1, rgb.2),
                alpha,
                text: None,
            });
        }
        Ok(())
    }

    fn closed(&mut self, outline: Outline, style: &impl BackendStyle, fill: bool) -> Drawn {
        let line = (!fill).then(|| style.stroke_width());
        self.add(outline, line, style.color())
    }
}

type Drawn = Result<(), DrawingErrorKind<Infallible>>;

impl DrawingBackend for &mut Canvas {
    type ErrorType = Infallible;

    fn get_size(&self) -> (u32, u32) {
        ((WIDTH * FINENESS) as u32, (HEIGHT * FINENESS) as u32)
    }

    fn ensure_prepared(&mut self) -> Drawn {
        Ok(())
    }

    fn present(&mut self) -> Drawn {
        Ok(())
    }

    fn draw_pixel(&mut self, (x, y): BackendCoord, color: BackendColor) -> Drawn {
        self.draw_rect((x, y), (x + 1, y + 1), &color, true)
    }

    fn draw_line<S: BackendStyle>(
        &mut self,
        from: BackendCoord,
        to: BackendCoord,
        style: &S,
    ) -> Drawn {
        self.draw_path([from, to], style)
    }

    fn draw_rect<S: BackendStyle>(
        &mut self,
        from: BackendCoord,
        to: BackendCoord,
        style: &S,
        fill: bool,
    ) -> Drawn {
        let corners = [from, (to.0, from.1), to, (from.0, to.1)];
        self.closed(polygon(corners), style, fill)
    }

    fn draw_path<S: BackendStyle, I: IntoIterator<Item = BackendCoord>>(
        &mut self,
        path: I,
        style: &S,
    ) -> Drawn {
        let outline = Outline::through(path.into_iter().map(point));
        self.add(outline, Some(style.stroke_width()), style.color())
    }

    fn draw_circle<S: BackendStyle>(
        &mut self,
        center: BackendCoord,
        radius: u32,
        style: &S,
        fill: bool,
    ) -> Drawn {
        self.closed(Outline::circle(point(center), radius as f32), style, fill)
    }

    fn fill_polygon<S: BackendStyle, I: IntoIterator<Item = BackendCoord>>(
        &mut self,
        corners: I,
        style: &S,
    ) -> Drawn {
        self.closed(polygon(corners), style, true)
    }

    /// Writes horizontally in the embedded font, whatever family and rotation the style has.
    fn draw_text<S: BackendTextStyle>(
        &mut self,
        text: &str,
        style: &S,
        (x, y): BackendCoord,
    ) -> Drawn {
        if text.is_empty() {
            return Ok(());
        }
        let (size, bold) = (style.size(), is_bold(style));
        let wide = font::advance(text, size, bold);
        let left = f64::from(x)
            - match style.anchor().h_pos {
                HPos::Left => 0.0,
                HPos::Center => wide / 2.0,
                HPos::Right => wide,
            };
        // The middle of a text is half of the height of a small letter above its baseline.
        let baseline = f64::from(y)
            + match style.anchor().v_pos {
                VPos::Top => 0.75 * size,
                VPos::Center => 0.25 * size,
                VPos::Bottom => -0.25 * size,
            };
        let pixels = |from: f64, to: f64| (from / FINENESS, to / FINENESS);
        self.labels.push(Label {
            text: text.to_owned(),
            across: pixels(left, left + wide),
            down: pixels(baseline - ASCENT * size, baseline + DESCENT * size),
        });
        let outline = font::write(text, (left, baseline), size, bold);
        let earlier = self.shapes.len();
        self.add(outline, None, style.color())?;
        if let Some(shape) = self.shapes.get_mut(earlier) {
            shape.text = Some(Text {
                words: text.to_owned(),
                at: (f64::from(x), baseline),
                anchor: style.anchor().h_pos,
                size,
                is_bold: bold,
            });
        }
        Ok(())
    }

    fn estimate_text_size<S: BackendTextStyle>(
        &self,
        text: &str,
        style: &S,
    ) -> Result<(u32, u32), DrawingErrorKind<Infallible>> {
        let wide = font::advance(text, style.size(), is_bold(style));
        Ok((wide.ceil() as u32, style.size().ceil() as u32))
    }
}

fn is_bold(style: &impl BackendTextStyle) -> bool {
    matches!(style.style(), FontStyle::Bold)
}

fn polygon(corners: impl IntoIterator<Item = BackendCoord>) -> Outline {
    let mut outline = Outline::through(corners.into_iter().map(point));
    outline.close();
    outline
}

fn point((x, y): BackendCoord) -> Point {
    (x as f32, y as f32)
}
