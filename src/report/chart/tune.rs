//! The best setting beside today's, and with two goals the front.

use super::picture::{Body, Column, Interval, Intervals, Picture};
use super::plot::{Axis, Color, Curve, CurveKind, Plot};
use super::size::objective_column;
use crate::tune::words::{best_heading, changes, headline, title, value};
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
    let mut rows = vec![("today".to_owned(), &record.today)];
    if let Some(best) = &record.best {
        rows.push((best_heading(record).to_owned(), best));
        let others = record.ties.iter().chain(&record.unsure).take(6);
        rows.extend(others.map(|it| (format!("with {}", changes(record, it, best)), it)));
    }
    let mut columns = Vec::from_iter(record.goals.iter().enumerate().map(|(at, goal)| {
        let cells = Vec::from_iter(rows.iter().map(|(_, tested)| {
            let estimate = tested.goals[at];
            let mean = estimate.mean?;
            Some(Interval {
                mean,
                low: estimate.low.unwrap_or(mean),
                high: estimate.high.unwrap_or(mean),
                text: value(record, tested, at),
                color: Color::Blue,
                is_hollow: false,
            })
        }));
        let ends = cells.iter().flatten().flat_map(|it| [it.low, it.high]);
        Column {
            name: goal.name.clone(),
            axis: Axis::of(goal.unit, ends),
            target: None,
            cells,
        }
    }));
    let deciding = record
        .best
        .as_ref()
        .unwrap_or(&record.today)
        .objectives
        .iter()
        .map(|it| &it.objective);
    let deciding = deciding.filter(|it| record.goals.iter().all(|goal| goal.name != it.metric()));
    columns.extend(
        deciding.map(|it| objective_column(it, rows.iter().map(|(_, tested)| &*tested.objectives))),
    );
    columns.truncate(COLUMNS);
    Picture {
        name: "tune",
        of: None,
        title: format!("{}: {}", record.experiment, headline(record).1),
        about: "the goals, and the closest objectives in the worst case · mean and 95 % interval, dashed: objective".to_owned(),
        source: String::new(),
        body: Body::Intervals(Intervals {
            verdicts: rows.iter().map(|(_, it)| Some(it.verdict)).collect(),
            rows: rows.into_iter().map(|(name, _)| name).collect(),
            columns,
        }),
    }
}

/// Apart from today's, only settings that meet the objectives are drawn.
fn front(record: &Tune) -> Option<Picture> {
    let best = record.best.as_ref().filter(|_| !record.front.is_empty())?;
    let curve = |name: &str, color, kind, settings: Vec<&Tested>| {
        let means = |goal: usize| {
            Vec::from_iter(
                settings
                    .iter()
                    .map(|it| it.goals[goal].mean.unwrap_or(f64::NAN)),
            )
        };
        Curve::new(name, color, kind, means(1)).at(means(0))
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
        "today"
    } else {
        "today (misses)"
    };
    let mut curves = vec![
        curve(
            "beaten",
            Color::Grey,
            CurveKind::Dots,
            record.tried.iter().filter(is_behind).collect(),
        ),
        curve(
            "front",
            Color::Blue,
            CurveKind::Line,
            record.front.iter().collect(),
        ),
        curve("balanced", Color::Green, CurveKind::Cross, vec![best]),
        curve(
            today,
            Color::Vermilion,
            CurveKind::Cross,
            vec![&record.today],
        ),
    ];
    curves.retain(|curve| !curve.y.is_empty());
    let axis = |goal: usize, values: Vec<f64>| {
        Axis::of(record.goals[goal].unit, values.into_iter()).named(&record.goals[goal].name)
    };
    let x = axis(
        0,
        curves
            .iter()
            .flat_map(|it| it.x.clone().unwrap_or_default())
            .collect(),
    );
    let y = axis(1, curves.iter().flat_map(|it| it.y.clone()).collect());
    let plot = Plot::new(&record.goals[1].name, x, y, curves);
    Some(Picture {
        name: "front",
        of: None,
        title: title(record),
        about: "settings that meet the objectives; on the front, no other is better in both goals"
            .to_owned(),
        source: String::new(),
        body: Body::Panels(vec![plot]),
    })
}
