//! The charts of a review, one for each part that has figures.

use super::picture::{Body, Cell, Column, Interval, Intervals, Map, Maps, Picture};
use super::plot::{Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat};
use crate::review::words::{self, load, months, whole_percent};
use crate::size::metric;
use crate::units::figure;
use paint::color::Rgb;
use study::objectives::Verdict;
use study::review::{self, Overload, Review, SLOWER, Trouble};

/// From harmless to harmful; light, so that black text can be read on them, also on paper.
const HARM: [Rgb; 4] = [
    Rgb(0xF0, 0xF2, 0xF5),
    Rgb(0xFD, 0xF0, 0xC8),
    Rgb(0xFB, 0xCB, 0xA4),
    Rgb(0xF0, 0x96, 0x6E),
];
const MET: Rgb = Rgb(0xC9, 0xEB, 0xDC);
/// The most resources and dependencies on a slide.
const MAX_ROWS: usize = 10;
/// A resource is shown if it fills within this factor of the first.
const FAR: f64 = 10.0;

/// All charts, as slides have room for them.
pub(crate) fn pictures(record: &Review) -> Vec<Picture> {
    let own = [objectives(record), headroom(record)].into_iter().flatten();
    let mut all = Vec::from_iter(own.chain(curves(record)));
    all.extend(dependencies(record, MAX_ROWS));
    all.extend(risks(record).into_iter().chain(overload(record)));
    all
}

/// Latency and availability against load, with the capacity also where only the means give it.
pub(crate) fn curves(record: &Review) -> Vec<Picture> {
    record.headroom.as_ref().map_or(Vec::new(), |it| {
        let mut capacity = it.capacity.clone();
        capacity.cases[0].capacity = it.limit().filter(|_| !it.is_open());
        super::of_capacity(&capacity)
    })
}

/// The weakest points. Their total is on the first screen, and no more exact than its rates.
pub(crate) fn risks(record: &Review) -> Option<Picture> {
    let risks = record
        .risks
        .as_ref()
        .filter(|it| !it.weaknesses.is_empty())?;
    Some(Picture {
        title: "The weakest points".to_owned(),
        source: record.model.clone(),
        ..super::of_weakest(risks)
    })
}

fn picture(record: &Review, name: &'static str, title: &str, about: &str, body: Body) -> Picture {
    Picture {
        name,
        of: None,
        title: title.to_owned(),
        about: about.to_owned(),
        source: record.model.clone(),
        body,
    }
}

/// The verdict at each load, in each case.
pub(crate) fn objectives(record: &Review) -> Option<Picture> {
    let cases = Vec::from_iter(record.loads.first()?.cells.iter().map(|it| it.case));
    let cells = record.loads.iter().map(|row| {
        let of = |case: &review::Case| row.cells.iter().find(|it| it.case == *case);
        cases
            .iter()
            .map(|case| of(case).map(|it| verdict(it, record.has_objectives)))
            .collect()
    });
    let maps = Maps {
        down: "load".to_owned(),
        across: String::new(),
        rows: record
            .loads
            .iter()
            .map(|row| words::level(record, row))
            .collect(),
        columns: cases.iter().map(|it| words::case(*it).to_owned()).collect(),
        maps: vec![Map {
            title: String::new(),
            cells: cells.collect(),
            lines: Vec::new(),
        }],
        key: None,
    };
    let about = "the worst place of each kind, once callers have noticed its loss · margin: what is left of the closest objective";
    Some(picture(
        record,
        "objectives",
        "Do the objectives hold?",
        about,
        Body::Maps(maps),
    ))
}

fn verdict(cell: &review::Cell, has_objectives: bool) -> Cell {
    let mark = match cell.trial.verdict {
        Verdict::Met if !has_objectives => "keeps up",
        other => other.name(),
    };
    let closest = cell.trial.objectives.first().map(|it| {
        let value = figure(
            it.value.mean.unwrap_or(f64::NAN),
            it.objective.unit,
            Some(it.objective.target),
        );
        format!("{} {value}", metric(&it.objective))
    });
    Cell {
        text: if cell.trial.holds && has_objectives {
            format!("{mark}, margin {}", whole_percent(cell.margin))
        } else {
            mark.to_owned()
        },
        more: closest.unwrap_or_default(),
        color: match cell.trial.verdict {
            Verdict::Met => MET,
            Verdict::Unclear => HARM[1],
            Verdict::Missed => HARM[2],
        },
        is_missed: false,
    }
}

/// The load at which each resource is full.
pub(crate) fn headroom(record: &Review) -> Option<Picture> {
    let headroom = record.headroom.as_ref()?;
    let (peak, first) = (headroom.capacity.own_load, headroom.fills.first()?);
    let near = headroom
        .fills
        .iter()
        .filter(|it| it.full_at <= FAR * first.full_at.max(peak));
    let fills = Vec::from_iter(near.take(MAX_ROWS));
    let cell = |at: f64, left: Option<f64>, color| {
        let date = left.map(|left| format!(", {}", months(left)));
        Some(Interval {
            mean: at,
            low: 0.0,
            high: at,
            text: format!("{}{}", load(at), date.unwrap_or_default()),
            color,
            is_hollow: false,
        })
    };
    let limit = headroom.limit().filter(|_| !headroom.is_open());
    let missed = limit.map(|it| cell(it, headroom.months, Color::Black));
    let cells = missed.into_iter().chain(fills.iter().map(|it| {
        cell(
            it.full_at,
            it.months,
            if it.fixed.is_some() {
                Color::Vermilion
            } else {
                Color::Blue
            },
        )
    }));
    let column = Column {
        name: "load at which it is full".to_owned(),
        axis: Axis::from_zero(
            ValueFormat::Rate,
            fills.iter().map(|it| it.full_at).chain([peak]).chain(limit),
        ),
        target: Some(peak),
        cells: cells.collect(),
    };
    let name = |it: &&review::Fill| {
        words::resource(&it.used)
            .replace('`', "")
            .replacen("the ", "", 1)
    };
    let missed = limit.map(|_| "capacity: objectives are missed".to_owned());
    let rows = Vec::from_iter(missed.into_iter().chain(fills.iter().map(name)));
    let body = Body::Intervals(Intervals {
        verdicts: vec![None; rows.len()],
        rows,
        columns: vec![column],
    });
    let about = format!(
        "if use grows in proportion to the load · dashed: the peak of {} · orange: more instances do not help",
        load(peak)
    );
    Some(picture(
        record,
        "headroom",
        "The order in which things fill",
        &about,
        body,
    ))
}

/// What each trouble of the `most` harmful dependencies does to each workload.
pub(crate) fn dependencies(record: &Review, most: usize) -> Option<Picture> {
    record.dependencies.first()?;
    let shown = &record.dependencies[..record.dependencies.len().min(most)];
    let cell = |of: &review::Dependency, trouble: Trouble, workload: &str| {
        let mut effects = of.effects.iter();
        let (harm, text) =
            words::effect(effects.find(|it| it.trouble == trouble && it.workload == workload)?);
        Some(Cell {
            text,
            more: String::new(),
            color: HARM[harm],
            is_missed: false,
        })
    };
    let workloads = Vec::from_iter(record.workloads.iter().map(|it| it.name.clone()));
    let map = |trouble: Trouble| {
        let row = |of| {
            workloads
                .iter()
                .map(|name| cell(of, trouble, name))
                .collect()
        };
        let title = match trouble {
            Trouble::Down => "down: refuses connections".to_owned(),
            Trouble::Silent => "silent: does not answer".to_owned(),
            Trouble::Slow => format!("slow: takes {SLOWER} times as long"),
        };
        Map {
            title,
            cells: shown.iter().map(row).collect(),
            lines: Vec::new(),
        }
    };
    let maps = Maps {
        down: "dependency".to_owned(),
        across: "workload".to_owned(),
        rows: shown.iter().map(|it| it.service.clone()).collect(),
        maps: Trouble::ALL.map(map).into(),
        columns: workloads,
        key: None,
    };
    let about = "all its instances, at the peak, in one run each · the most harmful first · slower: the median · a dot: no effect";
    Some(picture(
        record,
        "dependencies",
        "What users lose with each dependency",
        about,
        Body::Maps(maps),
    ))
}

/// The answers in time during and after each surge; the hardest first, and also with the changes.
pub(crate) fn overload(record: &Review) -> Option<Picture> {
    let last = record.overloads.len().checked_sub(1)?;
    let plots = record.overloads.iter().enumerate().rev().map(|(at, it)| {
        let changed = record
            .together
            .as_ref()
            .and_then(|all| all.overload.as_ref());
        surge(it, changed.filter(|_| at == last))
    });
    let about = "requests per second that are answered in time · mean over replications";
    Some(picture(
        record,
        "overload",
        "Twice the load, and after it",
        about,
        Body::Panels(plots.collect()),
    ))
}

fn surge(today: &Overload, changed: Option<&Overload>) -> Plot {
    /// The points of a curve, each the mean of some windows.
    const POINTS: usize = 50;
    let windows = (today.offered.len() / POINTS).max(1);
    let curve = |name: &str, color, kind, values: &[f64]| {
        let means = values
            .chunks_exact(windows)
            .map(|part| part.iter().sum::<f64>() / windows as f64);
        Curve::new(name, color, kind, means.collect())
    };
    let mut curves = vec![
        curve("requests", Color::Grey, CurveKind::Dash, &today.offered),
        curve("answered", Color::Blue, CurveKind::Strong, &today.answered),
    ];
    curves.extend(changed.map(|it| {
        curve(
            "with all changes",
            Color::Green,
            CurveKind::Line,
            &it.answered,
        )
    }));
    let x = Axis::linear(
        ValueFormat::Clock,
        0.0,
        today.from_s + today.lasts_s + today.watched_s,
    );
    let y = Axis::from_zero(
        ValueFormat::Rate,
        curves.iter().flat_map(|it| it.y.iter().copied()),
    );
    Plot {
        window: today.window_s * windows as f64,
        bands: vec![Band {
            label: "surge".to_owned(),
            from: today.from_s,
            to: today.from_s + today.lasts_s,
            what: Shade::Fault,
        }],
        ..Plot::new(format!("From {}", load(today.load)), x, y, curves)
    }
}
