//! The best setting beside today's, and with two goals the front.

use super::words::{best_heading, changes, headline, title, value};
use crate::sections::objectives::objective_column;
use media::Error;
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::{Axis, Color, Curve, CurveKind, Plot, places, values};
use media::chart::{Chart, slide};
use study::tune::{Tested, Tune};

/// The most goals and objectives that are shown.
const COLUMNS: usize = 3;

pub(crate) fn pictures(record: &Tune) -> Vec<Picture> {
    front(record)
        .into_iter()
        .chain([beside_today(record)])
        .collect()
}

fn beside_today(record: &Tune) -> Picture {
    let mut rows = vec![("baseline".to_owned(), &record.today)];
    if let Some(best) = &record.best {
        rows.push((best_heading(record).to_owned(), best));
        let others = record.ties.iter().chain(&record.unsure).take(6);
        rows.extend(others.map(|it| (format!("with {}", changes(record, it, best)), it)));
    }
    let mut columns = Vec::from_iter(record.goals.iter().enumerate().map(|(at, goal)| {
        let cell = |it: &Tested| Interval::of(it.goals[at], value(record, it, at), Color::Blue);
        let cells = rows.iter().map(|(_, tested)| cell(tested));
        Column::of(&goal.name, goal.unit, None, cells.collect())
    }));
    let best = record.best.as_ref().unwrap_or(&record.today);
    let deciding = best.objectives.iter().map(|it| &it.objective);
    let deciding = deciding.filter(|it| record.goals.iter().all(|goal| goal.name != it.metric()));
    columns.extend(
        deciding.map(|it| objective_column(it, rows.iter().map(|(_, tested)| &*tested.objectives))),
    );
    columns.truncate(COLUMNS);
    let title = format!("{}: {}", record.experiment, headline(record).1);
    let about =
        "the goals, and the tightest SLOs in the worst case · mean and 95 % interval, dashed: SLO";
    let rows = rows.into_iter().map(|(name, it)| (name, Some(it.verdict)));
    Picture::new("tune", &title, about, Body::intervals(rows, columns))
}

/// Apart from today's, only settings that meet the objectives are drawn.
fn front(record: &Tune) -> Option<Picture> {
    let best = record.best.as_ref().filter(|_| !record.front.is_empty())?;
    let curve = |name: &str, color, kind, settings: &[&Tested]| {
        let mean = |of: &Tested, goal: usize| of.goals[goal].mean.unwrap_or(f64::NAN);
        let (x, y) = settings.iter().map(|it| (mean(it, 0), mean(it, 1))).unzip();
        Curve::new(name, color, kind, y).at(x)
    };
    let is_behind = |it: &&Tested| {
        let is_beaten_by = |other: &Tested| {
            record.goals.iter().enumerate().all(|(at, goal)| {
                let (own, other) = (it.goals[at].mean, other.goals[at].mean);
                if goal.maximize {
                    own <= other
                } else {
                    own >= other
                }
            })
        };
        it.holds
            && record
                .front
                .iter()
                .all(|other| other.settings != it.settings)
            && record.front.iter().any(is_beaten_by)
    };
    let today = if record.today.holds {
        "baseline"
    } else {
        "baseline (misses an SLO)"
    };
    let beaten = Vec::from_iter(record.tried.iter().filter(is_behind));
    let front = Vec::from_iter(&record.front);
    let mut curves = vec![
        curve("dominated", Color::Grey, CurveKind::Dots, &beaten),
        curve("Pareto front", Color::Blue, CurveKind::Line, &front),
        curve("balanced", Color::Green, CurveKind::Cross, &[best]),
        curve(today, Color::Vermilion, CurveKind::Cross, &[&record.today]),
    ];
    curves.retain(|curve| !curve.y.is_empty());
    let (across, up) = (&record.goals[0], &record.goals[1]);
    let x = Axis::of(across.unit, places(&curves)).named(&across.name);
    let y = Axis::of(up.unit, values(&curves)).named(&up.name);
    let body = Body::Panels(vec![Plot::new(&up.name, x, y, curves)]);
    let about =
        "settings that meet the SLOs; on the Pareto front, no other is better in both goals";
    Some(Picture::new("front", &title(record), about, body))
}

/// The charts of a tuning: `tune`, the best setting beside today's, and before it `front` if there is one.
///
/// # Errors
/// When one cannot be drawn, which is a defect of this crate.
pub(crate) fn draw(record: &Tune) -> Result<Vec<Chart>, Error> {
    slide::draw_all(&pictures(record), "")
}
