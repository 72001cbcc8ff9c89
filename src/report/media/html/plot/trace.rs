//! The shapes of curves in a plot: lines, which are interrupted where nothing was measured, areas and points.

use super::{WIDE, up};
use crate::chart::plot::{Curve, CurveKind, Plot, on_top};
use maud::{Html, html};

pub(super) fn trace(plot: &Plot, at: usize, curve: &Curve) -> Html {
    let (class, path) = match curve.kind {
        CurveKind::Line => ("", line(plot, curve)),
        CurveKind::Strong => ("strong", line(plot, curve)),
        CurveKind::Faint => ("faint", line(plot, curve)),
        CurveKind::Dash => ("dash", line(plot, curve)),
        CurveKind::Dots => ("dots", dots(plot, curve)),
        CurveKind::Cross => ("dots big", dots(plot, curve)),
        CurveKind::Area => {
            let top = on_top(&[], &curve.y);
            ("wash", area(plot, curve, &top, &vec![0.0; top.len()]))
        }
        CurveKind::Stack => {
            let base = below(plot, at);
            let top = on_top(&base, &curve.y);
            ("area", area(plot, curve, &top, &base))
        }
    };
    html! {
        @if let Some(ribbon) = &curve.interval {
            path.ribbon.(curve.color.class()) data-c=(at) data-r="" d=(area(plot, curve, &ribbon.high, &ribbon.low)) {}
        }
        path.(class).(curve.color.class()) data-c=(at) d=(path) {}
        @if curve.missed.contains(&true) {
            @let missed = Curve { y: curve.where_missed(true), ..curve.clone() };
            path.missed data-c=(at) data-m="" d=(dots(plot, &missed)) {}
        }
    }
}

/// The upper edge of the curves that are stacked below a curve.
pub fn below(plot: &Plot, at: usize) -> Vec<f64> {
    let floor = vec![0.0; plot.curves[at].y.len()];
    let before = plot.curves[..at]
        .iter()
        .filter(|c| c.kind == CurveKind::Stack);
    before.fold(floor, |floor, curve| on_top(&floor, &curve.y))
}

fn across(plot: &Plot, place: f64) -> f64 {
    (plot.x.share(place) * WIDE).round()
}

/// The positions of measured values; `None` for each that is missing.
fn points(plot: &Plot, curve: &Curve) -> impl Iterator<Item = Option<(f64, f64)>> {
    curve.y.iter().enumerate().map(|(at, value)| {
        let x = across(plot, curve.place(at, plot.window));
        (x.is_finite() && value.is_finite()).then(|| (x, up(plot, *value)))
    })
}

pub fn line(plot: &Plot, curve: &Curve) -> String {
    let mut path = String::new();
    let mut before = None;
    for point in points(plot, curve) {
        match (before, point) {
            // A single value is drawn as a dot: a line of length 0 with round ends.
            (None, Some((x, y))) => path.push_str(&format!("M{x} {y}h0")),
            (Some(_), Some((x, y))) => path.push_str(&format!("L{x} {y}")),
            (_, None) => {}
        }
        before = point;
    }
    path
}

fn dots(plot: &Plot, curve: &Curve) -> String {
    let points = points(plot, curve).flatten();
    points.map(|(x, y)| format!("M{x} {y}h0")).collect()
}

/// The area between two lines with the same x values. Values of windows are drawn as steps that are one window
/// wide.
pub fn area(plot: &Plot, curve: &Curve, top: &[f64], base: &[f64]) -> String {
    let steps = curve.x.is_none() && matches!(curve.kind, CurveKind::Area | CurveKind::Stack);
    let corners = |values: &[f64]| -> Vec<(f64, f64)> {
        let values = values.iter().enumerate().filter(|(_, v)| v.is_finite());
        let corners = values.flat_map(|(at, value)| {
            let places = if steps {
                [at as f64 * plot.window, (at + 1) as f64 * plot.window]
            } else {
                [curve.place(at, plot.window); 2]
            };
            places.map(|place| (across(plot, place), up(plot, *value)))
        });
        corners.filter(|(x, _)| x.is_finite()).collect()
    };
    let corners = corners(top)
        .into_iter()
        .chain(corners(base).into_iter().rev());
    let mut path = String::new();
    let mut last = None;
    for (x, y) in corners {
        match last {
            None => path.push_str(&format!("M{x} {y}")),
            Some(at) if at == (x, y) => {}
            Some((_, b)) if b == y => path.push_str(&format!("H{x}")),
            Some((a, _)) if a == x => path.push_str(&format!("V{y}")),
            Some(_) => path.push_str(&format!("L{x} {y}")),
        }
        last = Some((x, y));
    }
    if !path.is_empty() {
        path.push('Z');
    }
    path
}
