//! A figure against two axes, as a map with the value in each cell; for further axes, several maps side by
//! side. Bright colours are high values, whether that is good or bad.

use super::design::Design;
use super::words::heading;
use crate::sweep::choice::recovered;
use media::chart::picture::{Body, Cell, Map, Maps, Picture};
use media::chart::plot::axis::extent;
use media::chart::plot::{Axis, ValueFormat};
use media::units::{milliseconds, recovery_time};
use paint::color::{Rgb, viridis};
use study::objectives::Verdict;

/// The largest number of values that are drawn of the first two axes.
const MAX_LEVELS: [usize; 2] = [48, 30];
/// Colours follow a log scale if the largest value is at least this many times the smallest.
const WIDE: f64 = 30.0;
pub(super) const NOT_MEASURED: Rgb = Rgb(0xDD, 0xE1, 0xE6);

pub(super) fn picture(design: &Design<'_>, figure: usize) -> Picture {
    let (name, unit) = design.figure(figure);
    let means = (0..design.cells()).filter_map(|cell| design.estimate(cell, figure)?.mean);
    let colors = colors(means, unit.into(), !name.ends_with("availability"));
    let has_interval = |cell| {
        design
            .written(cell, figure)
            .is_some_and(|it| it.interval.is_some())
    };
    let words = [
        "heatmap",
        if (0..design.cells()).any(has_interval) {
            "mean, and 95 % interval where it fits"
        } else {
            "mean"
        },
    ];
    Picture {
        of: Some(name.to_owned()),
        ..maps(
            design,
            words,
            &design.words(figure),
            Some(colors.clone()),
            &|number| cell(design, number, figure, &colors),
        )
    }
}

fn cell(design: &Design<'_>, number: usize, figure: usize, colors: &Axis) -> Cell {
    let mean = design.record.estimate(number, figure).mean;
    let cell = match design.written(number, figure).zip(mean) {
        Some((text, mean)) => Cell::new(text.mean, text.interval, viridis(colors.share(mean))),
        None => {
            let share = recovered(design.record, number, figure);
            Cell::new(
                recovery_time(mean.map(milliseconds), share),
                None,
                NOT_MEASURED,
            )
        }
    };
    let is_missed = matches!(design.judged(number, figure), Some((_, Verdict::Missed)));
    Cell { is_missed, ..cell }
}

/// A chart with a name and a remark, in which each cell of the sweep has a colour.
pub(super) fn maps(
    design: &Design<'_>,
    [name, remark]: [&'static str; 2],
    subject: &str,
    key: Option<Axis>,
    cell: &dyn Fn(usize) -> Cell,
) -> Picture {
    let [columns, rows] = [0, 1].map(|axis| &design.axes[axis]);
    let count = |axis: usize| design.axes[axis].levels.len().min(MAX_LEVELS[axis]);
    let at = |levels: &[usize]| design.cell(levels).map(cell);
    // Numbers are sorted upwards, other values downwards.
    let mut down: Vec<usize> = (0..count(1)).collect();
    if rows.is_numeric() {
        down.reverse();
    }
    let maps = design.panels().into_iter().map(|(title, panel)| {
        let row = |row: &usize| {
            (0..count(0))
                .map(|column| at(&[&[column, *row], &panel[..]].concat()))
                .collect()
        };
        Map {
            title,
            cells: down.iter().map(row).collect(),
            lines: Vec::new(),
        }
    });
    let labels = rows.labels();
    let maps = Maps {
        down: heading(&rows.name),
        across: heading(&columns.name),
        rows: down.iter().map(|row| labels[*row].clone()).collect(),
        columns: columns.labels()[..count(0)].to_vec(),
        maps: maps.collect(),
        key,
    };
    let mut about = vec![remark.to_owned(), design.about_panels()];
    for (at, axis) in design.axes.iter().enumerate().take(2) {
        let (some, all) = (count(at), axis.levels.len());
        if some < all {
            about.push(format!("the first {some} of {all} values of {}", axis.name));
        }
    }
    about.push(design.left_out());
    let title = format!("{subject} against {} and {}", columns.name, rows.name);
    super::picture(design, name, title, &about, Body::Maps(maps))
}

/// The colour scale, from the least value to the largest. On a log scale, an availability of 60 % would look like 100 %.
fn colors(values: impl Iterator<Item = f64>, format: ValueFormat, may_be_log: bool) -> Axis {
    match extent(values) {
        (low, high) if may_be_log && low > 0.0 && high > WIDE * low => Axis::log(format, low, high),
        (low, high) if low < high => Axis::linear(format, low, high),
        (low, high) if low == high => Axis::linear(format, low - low.abs().max(1.0) * 0.1, high),
        _ => Axis::linear(format, 0.0, 1.0),
    }
}
