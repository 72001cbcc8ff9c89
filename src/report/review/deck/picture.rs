//! Draws the shapes of a page on a canvas, for SVG and PNG.

use super::shapes::{Align, LINE_SPACING, Shape, Text};
use media::chart::plot::Color;
use media::chart::slide::column;
use media::chart::slide::labels::Area;
use media::chart::slide::sheet::{Pixel, Sheet, bold, fill, regular, stroke};
use media::chart::slide::theme::{GRID, HEIGHT};
use paint::canvas::Canvas;
use paint::font::advance;
use plotters::style::text_anchor::HPos;

/// The length of the tip of an arrow.
const TIP: f64 = 9.0;

pub(super) fn canvas(shapes: &[Shape<'_>]) -> Canvas {
    let mut canvas = Canvas::default();
    let sheet = Sheet::on(&mut canvas);
    for shape in shapes {
        match shape {
            Shape::Text(_, area, text) => draw_text(&sheet, *area, text),
            Shape::Table(rows, _) => {
                for (area, text) in rows.iter().flatten() {
                    draw_text(&sheet, *area, text);
                    let rule = [(area.left, area.bottom), (area.right, area.bottom)];
                    sheet.line(rule, stroke(GRID, 1.5));
                }
            }
            Shape::Arrow(points) => draw_arrow(&sheet, points),
            Shape::Chart { plots, area, .. } => {
                column::draw(&sheet, plots, HEIGHT - area.bottom);
            }
        }
    }
    drop(sheet);
    canvas
}

fn draw_text(sheet: &Sheet<'_>, area: Area, text: &Text) {
    let face = text.fill.map(|color| fill(color, 1.0));
    let edge = text.border.map(|(color, width)| stroke(color, width));
    for style in [face, edge].into_iter().flatten() {
        sheet.band((area.left, area.top), (area.right, area.bottom), style);
    }
    let room = area.right - area.left - 2.0 * text.inset.0;
    let mut top = area.top + text.inset.1;
    if !text.is_at_top {
        top += (area.bottom - area.top - text.height(area.right - area.left)) / 2.0;
    }
    for paragraph in &text.paragraphs {
        let (size, height) = (paragraph.size, paragraph.size * LINE_SPACING);
        let style = if paragraph.is_bold {
            bold(paragraph.color, size)
        } else {
            regular(paragraph.color, size, HPos::Left)
        };
        for line in paragraph.lines(room) {
            let spare = room - advance(&line, size, paragraph.is_bold);
            let indent = match text.align {
                Align::Left => 0.0,
                Align::Center => spare / 2.0,
                Align::Right => spare,
            };
            sheet.text(
                (area.left + text.inset.0 + indent, top + height / 2.0),
                &line,
                &style,
            );
            top += height;
        }
    }
}

fn draw_arrow(sheet: &Sheet<'_>, points: &[Pixel]) {
    let [.., from, to] = *points else { return };
    sheet.path(points, None, stroke(Color::Grey.rgb(), 1.5));
    let (across, down) = (to.0 - from.0, to.1 - from.1);
    let scale = TIP / (across * across + down * down).sqrt().max(1.0);
    let (across, down) = (scale * across, scale * down);
    let corner = |side: f64| (to.0 - across + side * down, to.1 - down - side * across);
    sheet.triangle(
        [to, corner(0.4), corner(-0.4)],
        fill(Color::Grey.rgb(), 1.0),
    );
}
