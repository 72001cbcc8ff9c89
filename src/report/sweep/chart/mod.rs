//! The charts of a sweep. If its settings form a grid: lines against one axis, a heat map against two, and
//! panels of both against more. If they are samples: a scatter plot for each axis. If the only axis has values that
//! are not numbers: a row for each.

pub mod design;
mod heatmap;
pub mod lines;
mod places;
mod recovery;
mod rows;
pub mod scatter;
pub mod words;

use super::effects::EffectTable;
use design::Design;
use media::chart::paper::Figure;
use media::chart::picture::{Body, Picture};
use media::chart::{Chart, slide, stem};
use media::units::{joined, only_if, plural};
use media::words::slo::missing;
use media::{Error, File};
use rayon::prelude::*;
use study::Unit;
use study::objectives::Verdict;
use study::sweep::{Outline, SweepRecord, ValueType};

/// The charts of at most `most` metrics; empty if nothing was varied or measured.
pub fn pictures(outline: &Outline, record: &SweepRecord, most: usize) -> Vec<Picture> {
    let mut pictures = of_metrics(outline, record, most);
    pictures.extend(
        EffectTable::of(outline, record)
            .ok()
            .and_then(|table| table.picture()),
    );
    pictures
}

fn of_metrics(outline: &Outline, record: &SweepRecord, most: usize) -> Vec<Picture> {
    let design = Design::of(outline, record, most);
    if design.axes.is_empty() || design.figures.is_empty() {
        return Vec::new();
    }
    let each = |of: fn(&Design<'_>, usize) -> Picture| {
        let figures = design.figures.iter();
        figures
            .map(|figure| of(&design, *figure))
            .collect::<Vec<_>>()
    };
    if !design.is_grid() {
        return each(scatter::picture);
    }
    let mut pictures = Vec::new();
    // Axes with numbers come first.
    if design.axes[0].is_numeric() {
        pictures.extend(lines::pictures(&design));
    } else if design.axes.len() == 1 {
        pictures.push(rows::picture(&design));
    }
    if design.lines().is_some() {
        pictures.extend(each(heatmap::picture));
        pictures.extend(recovery::picture(&design));
    }
    pictures
}

/// A figure for each of at most `most` metrics, with the name of the metric.
pub fn figures<'a>(
    outline: &'a Outline,
    record: &'a SweepRecord,
    most: usize,
) -> Vec<(&'a str, Figure)> {
    let design = Design::of(outline, record, most);
    let figure = |metric: &usize| {
        let mut figure = if design.is_grid() {
            lines::figure(&design, *metric)
        } else {
            scatter::figure(&design, *metric)
        };
        for plot in &mut figure.panels {
            plot.y.name = words::heading(&design.words(*metric));
        }
        (design.figure(*metric).0, figure)
    };
    let metrics = design.figures.iter().filter(|_| !design.axes.is_empty());
    metrics.map(figure).collect()
}

/// Warnings if the charts cannot be laid out as the experiment's `figure` says.
pub(super) fn unused_keys(outline: &Outline, record: &SweepRecord) -> Vec<String> {
    let stated = &record.design;
    let has_places = stated.places.iter().any(Option::is_some);
    let [is_x_log, is_y_log] =
        [stated.is_x_log, stated.is_y_log].map(|is_log| is_log == Some(true));
    let mut warnings = Vec::new();
    if has_places && !Design::of(outline, record, 0).is_grid() {
        warnings.push("`x`, `lines` and `panels` of the `figure` need a grid, so these cells are drawn as scatter plots".to_owned());
    }
    if is_x_log || is_y_log {
        let all = figures(outline, record, SLIDES);
        if is_x_log && all.iter().any(|(_, figure)| !figure.panels[0].x.log) {
            warnings.push("`x_scale: log` needs numbers above 0, so the axis is linear".to_owned());
        }
        let linear = all
            .iter()
            .filter(|(_, figure)| is_y_log && !figure.panels[0].y.log);
        warnings.extend(linear.map(|(metric, _)| {
            format!("`y_scale: log` needs values above 0, so the axis of `{metric}` is linear")
        }));
    }
    if stated.y_range.is_some() {
        let all = figures(outline, record, SLIDES).into_iter();
        let limited = all.filter_map(|(metric, mut figure)| {
            Some((metric, limit(&mut figure, y_range(record, metric)?)))
        });
        let limited = Vec::from_iter(limited);
        if limited.is_empty() {
            warnings.push("no metric with a figure has the unit of `y_range`".to_owned());
        }
        warnings.extend(
            limited
                .iter()
                .filter(|(_, count)| *count > 0)
                .map(|(metric, count)| {
                    format!(
                        "`y_range` leaves {} out of the figure of `{metric}`",
                        plural(*count as u64, "point")
                    )
                }),
        );
    }
    warnings
}

/// Creates a chart; `about` is a list of remarks, some of which may be empty.
fn picture(
    design: &Design<'_>,
    name: &'static str,
    title: String,
    about: &[String],
    body: Body,
) -> Picture {
    Picture::new(name, &words::heading(&title), &joined(about, " · "), body)
        .with_source(design.name)
}

/// The charts of a sweep: `lines` or `rows` against one axis, and for each of its first metrics
/// `heatmap` against two or three, or `scatter` if settings were sampled; and `effects` for several factors. Empty if nothing was varied.
///
/// # Errors
/// When one cannot be drawn, which is a defect of this crate.
pub fn draw(outline: &Outline, record: &SweepRecord) -> Result<Vec<Chart>, Error> {
    let pictures = pictures(outline, record, SLIDES);
    let alarm = alarm(outline, record);
    pictures
        .par_iter()
        .map(|one| slide::draw_editable(one, &alarm))
        .collect()
}

/// For each of the first metrics of a sweep, `figure-METRIC.svg` for a paper. Further pages of panels have a number.
pub fn paper_figures(outline: &Outline, record: &SweepRecord) -> Vec<File> {
    let mut files = Vec::new();
    for (metric, mut figure) in figures(outline, record, SLIDES) {
        if let Some(range) = y_range(record, metric) {
            limit(&mut figure, range);
        }
        for (page, number) in figure.pages().iter().zip(1..) {
            let name = stem("figure", metric) + &only_if(number > 1, format!("-{number}"));
            files.push(File::new(&format!("{name}.svg"), page.svg().into_bytes()));
        }
    }
    files
}

/// The experiment's `y_range`, if it has the unit of a metric. Bare numbers suit every metric.
fn y_range(record: &SweepRecord, metric: &str) -> Option<[f64; 2]> {
    let ends = record.design.y_range.as_ref()?;
    let kind = ValueType::of(ends.iter().map(String::as_str));
    let unit = record
        .figures
        .iter()
        .find(|figure| figure.name == metric)?
        .unit;
    let suits = matches!(
        (kind, unit),
        (ValueType::Integer | ValueType::Number, _)
            | (ValueType::Ratio, Unit::Ratio)
            | (ValueType::Ms, Unit::Milliseconds)
            | (ValueType::PerS, Unit::PerSecond)
    );
    suits.then_some([kind.number(&ends[0])?, kind.number(&ends[1])?])
}

/// Gives a figure these ends. Returns the number of points that lie beyond them, and are left out.
fn limit(figure: &mut Figure, [low, high]: [f64; 2]) -> usize {
    let mut left_out = 0;
    for plot in &mut figure.panels {
        (plot.y.log, plot.y.low, plot.y.high) = (plot.y.log && low > 0.0, low, high);
        plot.rules.retain(|rule| (low..=high).contains(&rule.y));
        let values = plot.curves.iter_mut().flat_map(|curve| &mut curve.y);
        for value in values.filter(|value| **value < low || **value > high) {
            (*value, left_out) = (f64::NAN, left_out + 1);
        }
    }
    left_out
}

/// The metrics of a sweep that have slides; pages have room for more.
const SLIDES: usize = 6;

pub fn alarm(outline: &Outline, record: &SweepRecord) -> String {
    let cells = record.results.len();
    match (0..cells)
        .filter(|cell| record.verdict(*cell) == Some(Verdict::Missed))
        .count()
    {
        0 => String::new(),
        missed if record.ranking(outline).has_slos => missing(missed, cells, "cells"),
        harmed => format!("lasting harm in {harmed} of {cells} cells"),
    }
}
