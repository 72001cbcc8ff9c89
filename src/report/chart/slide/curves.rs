//! The curves of a plot within a frame.

use super::frame::Frame;
use super::points::{runs, thin};
use super::steps;
use super::theme::SOFT;
use crate::chart::plot::{Color, Curve, CurveKind, Plot, on_top};
use paint::canvas::{Canvas, stroke};

/// The largest number of points of a line: twice the number of positions for them.
const MOST_POINTS: usize = 2400;
/// Lines with at most this many points show a mark at each.
const FEW_POINTS: usize = 24;

/// Draws horizontal lines first, then stacked curves, then all others.
pub(super) fn draw(canvas: &mut Canvas, frame: &Frame, plot: &Plot) {
    for rule in &plot.rules {
        let ends = (frame.place.left, frame.place.right);
        canvas.dashes(ends, frame.y.place(rule.y), stroke(SOFT, 2.0));
    }
    let mut floor: Option<Vec<f64>> = None;
    for curve in plot.curves.iter().filter(|c| c.kind == CurveKind::Stack) {
        let top = on_top(floor.as_deref(), &curve.y);
        let look = (curve.color.rgb(), 1.0);
        steps::fill(canvas, frame, (floor.as_deref(), &top), plot.window, look);
        floor = Some(top);
    }
    for curve in plot.curves.iter().filter(|c| c.kind != CurveKind::Stack) {
        draw_curve(canvas, frame, curve, plot.window);
    }
    if !plot.has_data() {
        frame.message(canvas, "no data");
    }
}

fn draw_curve(canvas: &mut Canvas, frame: &Frame, curve: &Curve, window: f64) {
    let place = |(x, y): (f64, f64)| (frame.x.place(x), frame.y.place(y));
    let color = curve.color.rgb();
    if curve.kind == CurveKind::Area {
        steps::fill(canvas, frame, (None, &curve.y), window, (color, 0.35));
    }
    if let Some(ribbon) = &curve.interval {
        let upper = runs(&ribbon.high, |at| curve.place(at, window));
        let lower = runs(&ribbon.low, |at| curve.place(at, window));
        for (upper, lower) in upper.into_iter().zip(lower) {
            let there = thin(&upper, MOST_POINTS).into_iter();
            let back = thin(&lower, MOST_POINTS).into_iter().rev();
            let corners: Vec<(f64, f64)> = there.chain(back).map(place).collect();
            if corners.len() > 3 {
                canvas.area(&corners, color, 0.18);
            }
        }
    }
    let (alpha, wide) = match curve.kind {
        CurveKind::Strong => (1.0, 3.5),
        CurveKind::Faint => (0.5, 2.0),
        CurveKind::Area | CurveKind::Dash => (1.0, 2.0),
        _ if curve.color == Color::Grey => (0.6, 1.5),
        _ => (1.0, 2.5),
    };
    let has_points = curve.x.is_some() && curve.y.len() <= FEW_POINTS;
    for run in runs(&curve.y, |at| curve.place(at, window)) {
        let places: Vec<(f64, f64)> = thin(&run, MOST_POINTS).into_iter().map(place).collect();
        match (curve.kind, places.as_slice()) {
            (CurveKind::Cross, all) => {
                for at in all {
                    canvas.cross(*at, 9.0, stroke(color, 3.0));
                }
            }
            (CurveKind::Dots, all) => {
                for at in all {
                    canvas.dot(*at, 4.5, color);
                }
            }
            (_, [alone]) => canvas.dot(*alone, wide * 1.2, color),
            (_, all) => canvas.line(all, stroke(color, wide).faint(alpha)),
        }
        if has_points && !matches!(curve.kind, CurveKind::Cross | CurveKind::Dots) {
            for at in &places {
                canvas.dot(*at, wide + 1.0, color);
            }
        }
    }
}
