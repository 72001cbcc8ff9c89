//! Plots above each other on one x axis, with the names of curves at their right ends.

use super::bands::Bands;
use super::frame::{Frame, Marks, x_count, y_width};
use super::labels::Area;
use super::sheet::{Sheet, regular};
use super::theme::{HEIGHT, LABEL, MARGIN, SOFT, WIDTH};
use super::titles::{FOOT, HEAD, name_below};
use super::{curves, names};
use crate::chart::plot::{Color, CurveKind, Plot};
use plotters::style::text_anchor::HPos;

/// The space between two plots, which has the name of the lower one.
const BETWEEN: f64 = 62.0;
/// The height of a strip in relation to that of a plot.
const STRIP: f64 = 0.26;

/// Draws the plots. The bands of the first one are used for all, as is its x axis. `spare` is the height
/// that is left free at the bottom.
pub fn draw(sheet: &Sheet<'_>, plots: &[Plot], spare: f64) -> String {
    let Some(first) = plots.first() else {
        return String::new();
    };
    let part = |plot: &Plot| if plot.lane { STRIP } else { 1.0 };
    let all: f64 = plots.iter().map(part).sum();
    let ticks = |plot: &Plot| match plots.iter().filter(|plot| !plot.lane).count() {
        _ if plot.lane => 2,
        ..=2 => 6,
        _ => 3,
    };
    let names = |at| has_names(plots, at).then(|| names::of(&plots[at]));
    let names = Vec::from_iter((0..plots.len()).map(|at| names(at).unwrap_or_default()));
    let widths = plots
        .iter()
        .map(|plot| y_width(&plot.y, ticks(plot), LABEL));
    let left = MARGIN + widths.fold(0.0, f64::max);
    let widths = names.iter().map(|names| names::room(names));
    let right = WIDTH - MARGIN - widths.fold(0.0, f64::max);
    let bands = Bands::of(sheet, first.bands.iter(), &first.x, (left, right));
    let (mut top, bottom) = (HEAD + bands.height(), HEIGHT - FOOT - spare);
    let room = bottom - top - BETWEEN * (plots.len() - 1) as f64;
    bands.name(sheet, top);
    for (at, plot) in plots.iter().enumerate() {
        let place = Area::new((left, right), (top, top + room * part(plot) / all));
        let above = if at == 0 { HEAD - 20.0 } else { top - 28.0 };
        let soft = &regular(SOFT, LABEL, HPos::Left);
        sheet.text((MARGIN, above), &plot.y.name, soft);
        let mut frame = Frame::new(sheet, &first.x, &plot.y, place);
        frame.y_axis(ticks(plot), LABEL, Marks::Grid);
        bands.shade(sheet, place.top, place.bottom);
        // Only the lowest plot has labels on the x axis.
        let is_last = at + 1 == plots.len();
        let many = if is_last {
            x_count(right - left, LABEL)
        } else {
            0
        };
        frame.x_axis(many, LABEL, Marks::Ticks);
        curves::draw(sheet, &mut frame, plot);
        names::draw(sheet, &frame, &names[at]);
        top = place.bottom + BETWEEN;
    }
    name_below(sheet, &first.x.name, (left, right), bottom);
    String::new()
}

/// Whether a plot needs names at its curves. Strips have their name at the axis, and a plot with the same
/// colours as one above it needs none, unless it has an objective.
fn has_names(plots: &[Plot], at: usize) -> bool {
    let above = || plots[..at].iter().flat_map(|plot| &plot.curves);
    let known =
        |color: Color| above().any(|curve| curve.color == color && curve.kind != CurveKind::Stack);
    let mut colors = plots[at].curves.iter().map(|curve| curve.color);
    !plots[at].lane && (at == 0 || !plots[at].rules.is_empty() || !colors.all(known))
}
