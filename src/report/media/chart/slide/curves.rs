//! The curves of a plot within a frame, as series of plotters.

use super::frame::{Frame, Values};
use super::points::{runs, steps, thin};
use super::sheet::{Pixel, Sheet, faint, fill, fine, regular, stroke};
use super::theme::{SOFT, TITLE};
use crate::chart::plot::measure::FAILED;
use crate::chart::plot::{Color, Curve, CurveKind, Pattern, Plot, on_top};
use paint::color::Rgb;
use plotters::prelude::{AreaSeries, Circle, Cross, LineSeries, PointSeries, Polygon, ShapeStyle};
use plotters::style::text_anchor::HPos;

/// The largest number of points of a line: twice the number of positions for them.
const MAX_POINTS: usize = 2400;
/// Lines with at most this many points show a mark at each.
const FEW_POINTS: usize = 24;

/// Draws horizontal lines first, then stacked curves, then all others.
pub(super) fn draw(sheet: &Sheet<'_>, frame: &mut Frame<'_>, plot: &Plot) {
    for rule in &plot.rules {
        let x = frame.x_range();
        frame.dashes(vec![(x.start, rule.y), (x.end, rule.y)], stroke(SOFT, 2.0));
    }
    let mut floor = Vec::new();
    for curve in plot.curves.iter().filter(|c| c.kind == CurveKind::Stack) {
        let top = on_top(&floor, &curve.y);
        floor.resize(top.len(), 0.0);
        let edges = [&top, &floor].map(|edge| steps(edge, plot.window));
        between(frame, edges, fill(curve.color.rgb(), 1.0));
        floor = top;
    }
    for curve in plot.curves.iter().filter(|c| c.kind != CurveKind::Stack) {
        draw_curve(sheet, frame, curve, plot.window);
    }
    if !plot.has_data() {
        let style = regular(SOFT, TITLE, HPos::Center);
        sheet.text(frame.place.middle(), "no data", &style);
    }
}

/// Fills from the bottom of the frame up to the value of each window.
pub(super) fn area(frame: &mut Frame<'_>, curve: &Curve, window: f64, alpha: f64) {
    let (bottom, style) = (frame.y_range().start, fill(curve.color.rgb(), alpha));
    if !curve.y.is_empty() {
        frame.draw(AreaSeries::new(steps(&curve.y, window), bottom, style));
    }
}

/// Fills the space between an upper and a lower edge.
fn between(frame: &mut Frame<'_>, [upper, lower]: [Vec<Values>; 2], style: ShapeStyle) {
    let corners: Vec<Values> = upper.into_iter().chain(lower.into_iter().rev()).collect();
    if corners.len() > 3 {
        frame.draw([Polygon::new(corners, style)]);
    }
}

fn draw_curve(sheet: &Sheet<'_>, frame: &mut Frame<'_>, curve: &Curve, window: f64) {
    let color = curve.color.rgb();
    let runs = |values: &[f64]| {
        let runs = runs(values, |at| curve.place(at, window));
        Vec::from_iter(runs.iter().map(|run| thin(run, MAX_POINTS)))
    };
    if curve.kind == CurveKind::Area {
        area(frame, curve, window, 0.35);
    }
    match &curve.interval {
        Some(bars) if curve.kind == CurveKind::Dots => {
            for at in (0..curve.y.len()).filter(|at| bars.low[*at] < bars.high[*at]) {
                let ends = [bars.low[at], bars.high[at]].map(|y| (curve.place(at, window), y));
                frame.draw(LineSeries::new(ends, stroke(color, 2.5)));
            }
        }
        Some(ribbon) => {
            for edges in runs(&ribbon.high).into_iter().zip(runs(&ribbon.low)) {
                between(frame, edges.into(), fill(color, 0.18));
            }
        }
        None => {}
    }
    let (alpha, wide) = match curve.kind {
        CurveKind::Strong => (1.0, 3.5),
        CurveKind::Faint => (0.5, 2.0),
        CurveKind::Area | CurveKind::Dash => (1.0, 2.0),
        _ if curve.color == Color::Grey => (0.6, 1.5),
        _ => (1.0, 2.5),
    };
    let has_points = has_points(curve);
    let (sound, missed) = (
        runs(&curve.where_missed(false)),
        runs(&curve.where_missed(true)),
    );
    match (curve.kind, curve.pattern) {
        (_, Some(pattern)) => {
            for run in runs(&curve.y) {
                let points = Vec::from_iter(run.into_iter().map(|values| frame.at(values)));
                let marked = if has_points || points.len() == 1 {
                    &points[..]
                } else {
                    &[]
                };
                patterned(sheet, curve, pattern, &points, marked);
            }
        }
        (CurveKind::Cross, _) => {
            for at in sound.concat() {
                sheet.plus(frame.at(at), 9.0, stroke(color, 3.0));
            }
        }
        (CurveKind::Dots, _) => dots(frame, sound.concat(), 4.5, color),
        _ => {
            // The solid line covers the dashes where no objective is missed.
            for run in runs(&curve.y).into_iter().filter(|_| !missed.is_empty()) {
                frame.dashes(run, stroke(color, 2.5));
            }
            for run in sound {
                if has_points || run.len() == 1 {
                    dots(frame, run.clone(), wide + 1.0, color);
                }
                frame.draw(LineSeries::new(run, faint(color, wide, alpha)));
            }
        }
    }
    if has_points || curve.kind == CurveKind::Dots {
        let style = stroke(FAILED.color.rgb(), 2.5);
        let crosses = PointSeries::<_, _, Cross<_, _>, _>::new(missed.concat(), fine(5.5), style);
        frame.draw(crosses);
    }
}

fn has_points(curve: &Curve) -> bool {
    curve.x.is_some() && curve.y.len() <= FEW_POINTS
}

/// Dashes are for the SLO, and for lines that have no markers to tell them apart.
pub fn dashes(curve: &Curve) -> Option<[f64; 2]> {
    curve.pattern.filter(|_| !has_points(curve))?.dashes()
}

/// Draws a line in the look of a curve, and the markers of its pattern at some points.
pub(super) fn patterned(
    sheet: &Sheet<'_>,
    curve: &Curve,
    pattern: Pattern,
    line: &[Pixel],
    marked: &[Pixel],
) {
    const LINE_WIDTH: f64 = 2.5;
    let color = curve.color.rgb();
    if curve.kind != CurveKind::Dots {
        let dashes = dashes(curve).map(|lengths| lengths.map(|length| length * LINE_WIDTH));
        sheet.path(line, dashes, stroke(color, LINE_WIDTH));
    }
    for at in marked {
        let mut corners = pattern.marker(*at, 6.5);
        if pattern.is_filled() {
            sheet.polygon(&corners, fill(color, 1.0));
        }
        corners.push(corners[0]);
        sheet.path(&corners, None, stroke(color, 2.0));
    }
}

fn dots(frame: &mut Frame<'_>, points: Vec<Values>, radius: f64, color: Rgb) {
    let dots = PointSeries::<_, _, Circle<_, _>, _>::new(points, fine(radius), fill(color, 1.0));
    frame.draw(dots);
}
