//! The weaknesses with most bad minutes a year, and the share of requests that each loses.

use super::{Group, few_digits, has_assumed_rates, plainly, title};
use crate::media::Error;
use crate::media::chart::picture::{Body, Column, Interval, Picture};
use crate::media::chart::plot::{Axis, Color, ValueFormat};
use crate::media::chart::{Chart, slide};
use crate::style::Tone;
use crate::units::percent;
use study::weakest::Weakest;

const ROWS: usize = 10;

pub(crate) fn picture(record: &Weakest) -> Picture {
    let groups = record.groups();
    let rows = Vec::from_iter(groups.iter().take(ROWS).map(|group| Group(group)));
    let column = |name: &str, format, cell: &dyn Fn(Group<'_>) -> ([f64; 3], String)| {
        let cells = rows.iter().map(|group| {
            let (values, text) = cell(*group);
            let color = if group.tone() == Tone::Bad {
                Color::Vermilion
            } else {
                Color::Blue
            };
            Some(Interval::new(values, text, color))
        });
        let cells = Vec::from_iter(cells);
        Column {
            name: name.to_owned(),
            axis: Axis::from_zero(format, cells.iter().flatten().map(|it| it.high)),
            target: None,
            cells,
        }
    };
    let minutes = column("minutes of downtime a year", ValueFormat::Count, &|group| {
        let [low, high] = [0, 1].map(|end| group.sum(|it| it.noise[end]));
        ([low, group.minutes(), high], few_digits(group.minutes()))
    });
    let loss = column(
        "failed or slow requests during the fault",
        ValueFormat::Share,
        &|group| ([group.first().loss; 3], percent(group.first().loss)),
    );
    let budget = record.budget_minutes_per_year;
    let budget = budget.map(|minutes| format!(", with an error budget of {}", few_digits(minutes)));
    let is_assumed = has_assumed_rates(record);
    let (title, total) = (title(record), few_digits(record.bad_minutes_per_year));
    let title =
        format!("{title}: {total} minutes of downtime a year") + &budget.unwrap_or_default();
    let about = format!(
        "at {} failure rates · mean and 95 % interval · orange: above a quarter of the budget · (+N): N more \
         like it",
        if is_assumed { "assumed" } else { "the model's" }
    );
    let names = rows.iter().map(|it| it.counted(plainly(it.first())));
    let body = Body::intervals(names.map(|name| (name, None)), vec![minutes, loss]);
    Picture::new("weakest", &title, &about, body)
}

/// The chart of the weakest points, `weakest`: those with most bad minutes a year.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub fn draw(record: &Weakest) -> Result<Chart, Error> {
    slide::draw(&picture(record), "")
}
