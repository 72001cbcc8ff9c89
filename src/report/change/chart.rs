//! What a change does to shares and to times, in the cases in which it does most.

use super::{difference, headline, title};
use crate::compare::chart::around_zero;
use media::Error;
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Color, measure};
use media::chart::{Chart, slide};
use study::Unit;
use study::change::{Change, ChangeOutcome, ChangedFigure};

/// The most cases that are shown.
const ROWS: usize = 10;

pub(crate) fn picture(record: &Change) -> Picture {
    let cases = &record.cases[..record.cases.len().min(ROWS)];
    let column = |(name, unit, is_harm): (&str, Unit, bool)| {
        let decides = |it: &&ChangedFigure| it.unit == unit && it.harm().is_some() == is_harm;
        let deciding = cases.iter().map(|case| case.figures.iter().find(decides));
        let cells = Vec::from_iter(deciding.map(|one| one.map(interval)));
        let ends = cells.iter().flatten().flat_map(|it| [it.low, it.high]);
        let far = ends.map(f64::abs).reduce(f64::max)?;
        Some(Column {
            name: name.to_owned(),
            axis: around_zero(unit, far),
            target: None,
            cells,
        })
    };
    let columns = [
        ("availability", Unit::Ratio, false),
        ("wrong, lost or stuck", Unit::Ratio, true),
        ("latency", Unit::Milliseconds, false),
    ];
    let title = format!("{}: {}", title(record), headline(record));
    let about = "the deciding success rate and percentile · difference and its 95 % interval · green: better, orange: \
                worse, hollow: unclear";
    let rows = cases.iter().map(|case| (case.name.clone(), None));
    let columns = columns.into_iter().filter_map(column).collect();
    Picture::new("change", &title, about, Body::intervals(rows, columns))
}

fn interval(one: &ChangedFigure) -> Interval {
    let mean = one.new - one.old;
    Interval {
        mean,
        low: mean - one.half_width,
        high: mean + one.half_width,
        text: difference(one),
        color: match one.outcome {
            ChangeOutcome::Better => measure::SUCCEEDED.color,
            ChangeOutcome::Worse => measure::FAILED.color,
            ChangeOutcome::Unclear | ChangeOutcome::Same => Color::Grey,
        },
        is_hollow: one.outcome == ChangeOutcome::Unclear,
    }
}

/// The chart of a change, `change`: its differences in the cases in which they are largest.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Change) -> Result<Chart, Error> {
    slide::draw(&picture(record), "")
}
