//! A figure of sampled settings: a scatter plot for each axis, beginning with the axis that correlates most
//! with the figure.

use super::design::{Design, Dimension};
use super::words::heading;
use media::chart::paper::Figure;
use media::chart::picture::{Body, Picture};
use media::chart::plot::{Color, Curve, CurveKind, Plot};
use sorted::{Order, Ordered};

/// The largest number of axes that are drawn.
const MAX_AXES: usize = 6;
/// The largest number of points in a panel.
const MAX_POINTS: usize = 4000;

pub(super) fn picture(design: &Design<'_>, figure: usize) -> Picture {
    let more = match design.axes.len().saturating_sub(MAX_AXES) {
        0 => String::new(),
        n => format!("{n} more axes in sweep.csv"),
    };
    let about = [
        "a point is a setting; r is the rank correlation, from -1 to 1".to_owned(),
        more,
        design.left_out(),
    ];
    let title = format!(
        "{} of {} sampled settings",
        design.words(figure),
        design.cells()
    );
    let body = Body::Panels(plots(design, figure));
    Picture {
        of: Some(design.figure(figure).0.to_owned()),
        ..super::picture(design, "scatter", title, &about, body)
    }
}

/// One metric against the axis that correlates most with it, for a paper.
pub(super) fn figure(design: &Design<'_>, metric: usize) -> Figure {
    let plot = plots(design, metric).swap_remove(0);
    let is_its_axis = |axis: &&Dimension| axis.axis() == plot.x;
    Figure {
        has_rows: design
            .axes
            .iter()
            .find(is_its_axis)
            .is_some_and(|axis| !axis.is_numeric()),
        panels: vec![plot.about(
            "each point is the mean of one sampled setting, in which the other factors vary, too",
        )],
        legend: String::new(),
    }
}

fn plots(design: &Design<'_>, figure: usize) -> Vec<Plot> {
    let name = design.figure(figure).0;
    let axes = design.axes.iter();
    let mut axes: Vec<(&Dimension, Option<f64>)> = axes
        .map(|axis| (axis, correlation(design, axis, figure)))
        .collect();
    let strength = |r: Option<f64>| r.map_or(0.0, f64::abs);
    axes.order_by(|a, b| strength(b.1).total_cmp(&strength(a.1)));
    axes.truncate(MAX_AXES);
    let points = (0..design.cells())
        .filter_map(|cell| Some((cell, design.estimate(cell, figure)?.mean?)))
        .take(MAX_POINTS);
    let points: Vec<(usize, f64)> = points.collect();
    let y = design.y_axis(
        figure,
        &Vec::from_iter(points.iter().map(|(_, mean)| *mean)),
    );
    let plots = axes.iter().map(|(axis, r)| {
        let place = |(cell, _): &(usize, f64)| {
            let level = axis.of_cell[*cell];
            axis.levels[level].number.unwrap_or(level as f64)
        };
        let means = points.iter().map(|(_, mean)| *mean).collect();
        let cloud = Curve::new(name, Color::Blue, CurveKind::Dots, means);
        let cloud = cloud.judged(points.iter().map(|(cell, _)| design.verdict(*cell)));
        let curves = vec![cloud.at(points.iter().map(place).collect())];
        let about = r.map_or_else(String::new, |r| format!("r {r:+.2}"));
        Plot::new(heading(&axis.name), axis.axis(), y.clone(), curves).about(about)
    });
    plots.collect()
}

/// Spearman's correlation: that of the ranks, where equal values share a rank. `None` unless both are numbers
/// and vary.
fn correlation(design: &Design<'_>, dimension: &Dimension, figure: usize) -> Option<f64> {
    if !dimension.is_numeric() {
        return None;
    }
    let pairs = (0..design.cells()).filter_map(|cell| {
        let x = dimension.levels[dimension.of_cell[cell]].number?;
        Some((x, design.estimate(cell, figure)?.mean?))
    });
    let (x, y): (Vec<f64>, Vec<f64>) = pairs.unzip();
    spearman(&x, &y)
}

pub fn spearman(x: &[f64], y: &[f64]) -> Option<f64> {
    let (x, y) = (ranks(x), ranks(y));
    let count = x.len() as f64;
    let mean = (count + 1.0) / 2.0;
    let product = |a: &[f64], b: &[f64]| -> f64 {
        let pairs = a.iter().zip(b);
        pairs.map(|(a, b)| (a - mean) * (b - mean)).sum()
    };
    let spread = (product(&x, &x) * product(&y, &y)).sqrt();
    (spread > 0.0).then(|| product(&x, &y) / spread)
}

/// The ranks of values, from 1; equal values get the mean of their ranks.
pub fn ranks(values: &[f64]) -> Vec<f64> {
    let sorted = Vec::from_iter(values.iter().copied().ordered_by(f64::total_cmp));
    let first = |value: &f64| sorted.partition_point(|other| other < value) + 1;
    let last = |value: &f64| sorted.partition_point(|other| other <= value);
    Vec::from_iter(values.iter().map(|it| (first(it) + last(it)) as f64 / 2.0))
}
