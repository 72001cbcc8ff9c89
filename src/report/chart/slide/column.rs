//! Plots above each other on one x axis, with the names of curves at their right ends.

use super::bands::Bands;
use super::frame::{FOOT, Frame, HEAD, name_below, ticks_width, x_count};
use super::labels::Area;
use super::theme::{HEIGHT, LABEL, MARGIN, SOFT, WIDTH};
use super::{curves, names};
use crate::chart::plot::{Color, CurveKind, Plot};
use paint::canvas::{Anchor, Canvas, text_style};

/// The space between two plots, which has the name of the lower one.
const BETWEEN: f64 = 58.0;
/// The height of a strip in relation to that of a plot.
const STRIP: f64 = 0.26;

/// Draws the plots. The bands of the first one are used for all, as is its x axis.
pub(super) fn draw(canvas: &mut Canvas, plots: &[Plot]) -> String {
    let Some(first) = plots.first() else {
        return String::new();
    };
    let part = |plot: &Plot| if plot.lane { STRIP } else { 1.0 };
    let all: f64 = plots.iter().map(part).sum();
    let ticks = plots.iter().map(|plot| {
        let many = if plot.lane { 2.0 } else { 6.0 };
        plot.y.ticks(many)
    });
    let ticks: Vec<Vec<(f64, String)>> = ticks.collect();
    let names: Vec<Vec<names::Name<'_>>> = (0..plots.len())
        .map(|at| match has_names(plots, at) {
            true => names::of(&plots[at]),
            false => Vec::new(),
        })
        .collect();
    let widths = ticks.iter().map(|ticks| ticks_width(ticks, LABEL));
    let left = MARGIN + widths.fold(0.0, f64::max);
    let widths = names.iter().map(|names| names::room(names));
    let right = WIDTH - MARGIN - widths.fold(0.0, f64::max);
    let bands = Bands::of(first.bands.iter(), &first.x.onto(left, right));
    let (mut top, bottom) = (HEAD + bands.height(), HEIGHT - FOOT);
    let room = bottom - top - BETWEEN * (plots.len() - 1) as f64;
    bands.name(canvas, top);
    for (at, plot) in plots.iter().enumerate() {
        let place = Area {
            left,
            top,
            right,
            bottom: top + room * part(plot) / all,
        };
        let above = if at == 0 { HEAD - 20.0 } else { top - 24.0 };
        let soft = text_style(SOFT, LABEL, Anchor::Start);
        canvas.text((MARGIN, above), &plot.y.name, soft);
        bands.shade(canvas, place.top, place.bottom);
        let frame = Frame::new(&first.x, &plot.y, place);
        frame.y_ticks(canvas, &ticks[at], LABEL);
        // Only the lowest plot has labels on the x axis.
        let x_ticks = match at + 1 == plots.len() {
            true => first.x.ticks(x_count(right - left, LABEL)),
            false => Vec::new(),
        };
        frame.x_ticks(canvas, &x_ticks, LABEL);
        curves::draw(canvas, &frame, plot);
        names::draw(canvas, &frame, &names[at]);
        top = place.bottom + BETWEEN;
    }
    name_below(canvas, &first.x.name, (left, right), bottom);
    String::new()
}

/// Whether a plot needs names at its curves. Strips have their name at the axis, and a plot with the same
/// colours as one above it needs none.
fn has_names(plots: &[Plot], at: usize) -> bool {
    let above = || plots[..at].iter().flat_map(|plot| &plot.curves);
    let known =
        |color: Color| above().any(|curve| curve.color == color && curve.kind != CurveKind::Stack);
    let mut colors = plots[at].curves.iter().map(|curve| curve.color);
    !plots[at].lane && (at == 0 || !colors.all(known))
}
