//! The charts of a review, one for each part that has figures.

use super::picture::{Body, Cell, Column, Interval, Map, Maps, Picture};
use super::plot::{Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, mean, values};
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
    let (title, body) = ("Do the objectives hold?", Body::Maps(maps));
    Some(Picture::new("objectives", title, about, body).with_source(&record.model))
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
    let text = if cell.trial.holds && has_objectives {
        format!("{mark}, margin {}", whole_percent(cell.margin))
    } else {
        mark.to_owned()
    };
    let color = match cell.trial.verdict {
        Verdict::Met => MET,
        Verdict::Unclear => HARM[1],
        Verdict::Missed => HARM[2],
    };
    Cell::new(text, closest, color)
}

/// The load at which each resource is full.
pub(crate) fn headroom(record: &Review) -> Option<Picture> {
    let headroom = record.headroom.as_ref()?;
    let (peak, first) = (headroom.capacity.own_load, headroom.fills.first()?);
    let near = headroom
        .fills
        .iter()
        .filter(|it| it.full_at <= FAR * first.full_at.max(peak));
    let bar = |at: f64, left: Option<f64>, color| {
        let date = left.map(|left| format!(", {}", months(left)));
        let text = load(at) + &date.unwrap_or_default();
        Some(Interval::new([0.0, at, at], text, color))
    };
    let (mut rows, mut cells) = (Vec::new(), Vec::new());
    if let Some(limit) = headroom.limit().filter(|_| !headroom.is_open()) {
        rows.push("capacity: objectives are missed".to_owned());
        cells.push(bar(limit, headroom.months, Color::Black));
    }
    for fill in near.take(MAX_ROWS) {
        let name = words::resource(&fill.used).replace('`', "");
        let color = match fill.fixed {
            Some(_) => Color::Vermilion,
            None => Color::Blue,
        };
        rows.push(name.replacen("the ", "", 1));
        cells.push(bar(fill.full_at, fill.months, color));
    }
    let loads = cells.iter().flatten().map(|it| it.high).chain([peak]);
    let column = Column {
        name: "load at which it is full".to_owned(),
        axis: Axis::from_zero(ValueFormat::Rate, loads),
        target: Some(peak),
        cells,
    };
    let body = Body::intervals(rows.into_iter().map(|name| (name, None)), vec![column]);
    let about = format!(
        "if use grows in proportion to the load · dashed: the peak of {} · orange: more instances do not help",
        load(peak)
    );
    let title = "The order in which things fill";
    Some(Picture::new("headroom", title, &about, body).with_source(&record.model))
}

/// What each trouble of the `most` harmful dependencies does to each workload.
pub(crate) fn dependencies(record: &Review, most: usize) -> Option<Picture> {
    record.dependencies.first()?;
    let shown = &record.dependencies[..record.dependencies.len().min(most)];
    let cell = |of: &review::Dependency, trouble: Trouble, workload: &str| {
        let mut effects = of.effects.iter();
        let (harm, text) =
            words::effect(effects.find(|it| it.trouble == trouble && it.workload == workload)?);
        Some(Cell::new(text, None, HARM[harm]))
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
    let (title, body) = ("What users lose with each dependency", Body::Maps(maps));
    Some(Picture::new("dependencies", title, about, body).with_source(&record.model))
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
    let (title, body) = (
        "Twice the load, and after it",
        Body::Panels(plots.collect()),
    );
    Some(Picture::new("overload", title, about, body).with_source(&record.model))
}

fn surge(today: &Overload, changed: Option<&Overload>) -> Plot {
    /// The points of a curve, each the mean of some windows.
    const POINTS: usize = 50;
    let windows = (today.offered.len() / POINTS).max(1);
    let curve = |name: &str, color, kind, values: &[f64]| {
        let means = values.chunks_exact(windows).map(mean);
        Curve::new(name, color, kind, means.collect())
    };
    let mut curves = vec![
        curve("requests", Color::Grey, CurveKind::Dash, &today.offered),
        curve("answered", Color::Blue, CurveKind::Strong, &today.answered),
    ];
    let changed = changed.map(|it| &it.answered);
    curves.extend(changed.map(|it| curve("with all changes", Color::Green, CurveKind::Line, it)));
    let end = today.from_s + today.lasts_s;
    let x = Axis::linear(ValueFormat::Clock, 0.0, end + today.watched_s);
    let y = Axis::from_zero(ValueFormat::Rate, values(&curves));
    Plot {
        window: today.window_s * windows as f64,
        bands: vec![Band::new("surge", [today.from_s, end], Shade::Fault)],
        ..Plot::new(format!("From {}", load(today.load)), x, y, curves)
    }
}
