//! The names of curves in a column at the right of the frame, each as near as possible to the height where its
//! curve ends, without overlaps.

use super::frame::Frame;
use super::labels::{fit, spread, squeeze};
use super::sheet::{Sheet, faint, fill, regular, stroke};
use super::theme::{LABEL, LINE, SOFT, TEXT, darkened};
use crate::chart::plot::measure::FAILED;
use crate::chart::plot::{Color, Curve, CurveKind, MISSED, Plot};
use paint::color::Rgb;
use paint::font::width;
use plotters::style::text_anchor::HPos;

/// The largest width of a name.
const WIDEST: f64 = 420.0;
/// The space between the frame and the names.
const LEADER: f64 = 26.0;

pub(super) struct Name<'a> {
    text: &'a str,
    color: Rgb,
    /// The value on the y axis.
    value: f64,
    sample: Sample,
}

/// The mark between the frame and a name.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sample {
    /// A line from the name to the end of the curve at the frame's edge.
    Joint,
    Line,
    Plus,
    Cross,
    Block,
}

impl<'a> Name<'a> {
    fn of(curve: &'a Curve, value: f64, sample: Sample) -> Self {
        Self {
            text: &curve.name,
            color: curve.color.rgb(),
            value,
            sample,
        }
    }
}

/// The names of a plot's curves and rules; curves in grey have none.
pub(super) fn of(plot: &Plot) -> Vec<Name<'_>> {
    // The names of stacked curves are listed from top to bottom.
    let stacked = plot
        .curves
        .iter()
        .rev()
        .filter(|c| c.kind == CurveKind::Stack);
    let stacked = stacked.map(|curve| Name::of(curve, plot.y.high, Sample::Block));
    let others = plot.curves.iter();
    let others =
        others.filter(|curve| curve.color != Color::Grey && curve.kind != CurveKind::Stack);
    let others = others.filter_map(|curve| {
        let last = curve.y.iter().rposition(|v| v.is_finite())?;
        let at_the_edge = plot.x.share(curve.place(last, plot.window)) > 0.97;
        let sample = match curve.kind {
            CurveKind::Cross => Sample::Plus,
            _ if at_the_edge => Sample::Joint,
            _ => Sample::Line,
        };
        Some(Name::of(curve, curve.y[last], sample))
    });
    let rules = plot.rules.iter().map(|rule| Name {
        text: &rule.label,
        color: SOFT,
        value: rule.y,
        sample: Sample::Joint,
    });
    let missed = plot.has_missed().then(|| Name {
        text: MISSED,
        color: FAILED.color.rgb(),
        value: plot.y.high,
        sample: Sample::Cross,
    });
    let names = missed.into_iter().chain(stacked);
    names.chain(others).chain(rules).collect()
}

/// The width of the names at the right of a frame.
pub(super) fn room(names: &[Name<'_>]) -> f64 {
    let widths = names.iter().map(|name| width(name.text, LABEL) + LEADER);
    widths.fold(0.0, f64::max).min(WIDEST + LEADER)
}

/// Draws the names; they are smaller if there are too many for the height.
pub(super) fn draw(sheet: &Sheet<'_>, frame: &Frame<'_>, names: &[Name<'_>]) {
    let (right, top, bottom) = (frame.place.right, frame.place.top, frame.place.bottom - 8.0);
    let wanted: Vec<f64> = names.iter().map(|n| frame.y(n.value)).collect();
    let gaps = names.len().saturating_sub(1).max(1) as f64;
    let gap = LINE.min((bottom - top) / gaps);
    let places = spread(&wanted, gap, top, bottom);
    // All names have the same size, which is that of the longest.
    let sizes = names.iter();
    let sizes = sizes.map(|name| squeeze(name.text, LABEL * gap / LINE, WIDEST).1);
    let size = sizes.fold(LABEL, f64::min);
    for ((name, from), to) in names.iter().zip(wanted).zip(places) {
        let (start, end) = (right + 4.0, right + LEADER - 6.0);
        let middle = ((start + end) / 2.0, to);
        match name.sample {
            Sample::Joint => {
                let joint = faint(name.color, 1.5, 0.6);
                sheet.line([(right + 3.0, from), (end, to)], joint);
            }
            Sample::Line => sheet.line([(start, to), (end, to)], stroke(name.color, 4.0)),
            Sample::Plus => sheet.plus(middle, 7.0, stroke(name.color, 3.0)),
            Sample::Cross => sheet.cross(middle, 5.5, stroke(name.color, 2.5)),
            Sample::Block => {
                let half = gap * 0.3;
                sheet.band((start, to - half), (end, to + half), fill(name.color, 1.0));
            }
        }
        let text = fit(name.text, size, WIDEST);
        let color = match name.sample {
            Sample::Block => TEXT,
            _ => darkened(name.color),
        };
        let style = &regular(color, size, HPos::Left);
        sheet.text((right + LEADER, to), &text, style);
    }
}
