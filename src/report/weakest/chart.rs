//! The weaknesses with most bad minutes a year, and the share of requests that each loses.

use super::{Group, few_digits, has_assumed_rates, plainly, title};
use media::Error;
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Axis, Color, ValueFormat};
use media::chart::{Chart, slide};
use media::style::Tone;
use media::units::percent;
use study::weakest::Weakest;

const ROWS: usize = 10;
/// A smaller share of the total is lost in its rounding.
const VISIBLE: f64 = 0.005;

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
    let mut minutes = column("minutes of downtime a year", ValueFormat::Count, &|group| {
        let [low, high] = [0, 1].map(|end| group.sum(|it| it.noise[end]));
        ([low, group.minutes(), high], few_digits(group.minutes()))
    });
    let mut loss = column(
        "failed or slow requests during the fault",
        ValueFormat::Share,
        &|group| ([group.first().loss; 3], percent(group.first().loss)),
    );
    let rest = rest(record, &rows);
    for (_, value) in &rest {
        minutes.cells.push(Some(Interval::new(
            [*value; 3],
            few_digits(*value),
            Color::Grey,
        )));
        loss.cells.push(None);
    }
    minutes.axis = Axis::from_zero(
        ValueFormat::Count,
        minutes.cells.iter().flatten().map(|cell| cell.high),
    );
    let budget = record.budget_minutes_per_year;
    let budget = budget.map(|minutes| format!("; the budget is {}", few_digits(minutes)));
    let is_assumed = has_assumed_rates(record);
    let (title, total) = (title(record), few_digits(record.bad_minutes_per_year));
    let title =
        format!("{title}: {total} minutes of downtime a year") + &budget.unwrap_or_default();
    let whose = media::units::only_if(
        record.budgets.len() > 1,
        format!("for {} · ", record.workload),
    );
    let about = format!(
        "{whose}at {} failure rates · mean and 95 % interval · orange: above a quarter of the budget · (+N): N more \
         like it",
        if is_assumed { "assumed" } else { "the model's" }
    );
    let names = rows
        .iter()
        .map(|group| match &group.first().workload {
            own if *own == record.workload => group.counted(plainly(group.first())),
            // Its minutes are not those of the title.
            other => format!("{}, for {other}", group.counted(plainly(group.first()))),
        })
        .chain(rest.iter().map(|(name, _)| name.to_string()));
    let body = Body::intervals(names.map(|name| (name, None)), vec![minutes, loss]);
    Picture::new("weakest", &title, &about, body)
}

/// The parts of the total that are in none of these rows.
fn rest(record: &Weakest, rows: &[Group<'_>]) -> Vec<(&'static str, f64)> {
    let calm = super::minutes_without_faults(record).unwrap_or_default();
    let shown: f64 = rows
        .iter()
        .filter(|group| group.first().workload == record.workload)
        .map(|group| group.minutes())
        .sum();
    let parts = [
        (
            "all other faults",
            record.bad_minutes_per_year - calm - shown,
        ),
        ("without any fault", calm),
    ];
    parts
        .into_iter()
        .filter(|(_, minutes)| *minutes > VISIBLE * record.bad_minutes_per_year)
        .collect()
}

/// The chart of the weakest points, `weakest`: those with most bad minutes a year.
///
/// # Errors
/// When it cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Weakest) -> Result<Chart, Error> {
    slide::draw(&picture(record), "")
}
