//! The slides of a review in their order, and those of them that are plots. Each title is a finding.

use super::picture::{Body, Cell, Map, Maps, Picture};
use super::plot::{Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, mean, values};
use super::round::round_log_range;
use super::slide::review::plain;
use crate::review::boards::{self, Board};
use crate::review::summary;
use crate::review::words::{self, load, lost, months, whole_percent};
use crate::size::metric;
use crate::units::{figure, joined, only_if, target};
use paint::color::Rgb;
use study::Unit;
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
/// The most rows of a table on a slide.
const MAX_ROWS: usize = 10;
/// The months that the demand is drawn for, at least and at most.
const MONTHS: (f64, f64) = (12.0, 60.0);
/// The demand gets a log scale if it rises to this multiple of the capacity, so that the crossing stays visible.
const LOG_SCALE_RATIO: f64 = 8.0;

/// A slide of a review.
pub(crate) enum Slide {
    Decision,
    System,
    Demand(Picture),
    Board(Board),
    Picture(Picture),
}

impl Slide {
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Decision => "decision",
            Self::System => "system",
            Self::Board(board) => board.name,
            Self::Demand(picture) | Self::Picture(picture) => picture.name,
        }
    }

    pub(crate) fn title(&self, record: &Review) -> String {
        plain(&match self {
            Self::Decision => summary::headline(record).1,
            Self::System => system_title(record),
            Self::Board(board) => board.title.clone(),
            Self::Demand(picture) | Self::Picture(picture) => picture.title.clone(),
        })
    }
}

/// The six slides of the meeting, then the backup. What rests on guessed failure rates comes last.
pub(crate) fn deck(record: &Review) -> Vec<Slide> {
    let [latency, availability] = curves(record).map(|curve| curve.map(Slide::Picture));
    let slides = [
        Some(Slide::Decision),
        (demand(record).map(Slide::Demand)).or_else(|| boards::capacity(record).map(Slide::Board)),
        boards::utilization(record, MAX_ROWS).map(Slide::Board),
        boards::needs(record, MAX_ROWS).map(Slide::Board),
        latency,
        (!record.system.nodes.is_empty()).then_some(Slide::System),
        objectives(record).map(Slide::Picture),
        availability,
        dependencies(record, MAX_ROWS).map(Slide::Picture),
        overload(record).map(Slide::Picture),
        boards::downtime(record).map(Slide::Board),
    ];
    slides.into_iter().flatten().collect()
}

fn system_title(record: &Review) -> String {
    let first = record
        .headroom
        .as_ref()
        .and_then(|headroom| headroom.fills.first());
    let bottleneck =
        first.map(|fill| format!("`{}` is the bottleneck", words::resource(&fill.used).0));
    let cells = record.peak().into_iter().flat_map(|row| &row.cells);
    let mut losses = cells.filter(|cell| cell.case == review::Case::Instance);
    let none = losses
        .any(|cell| cell.trial.holds)
        .then(|| "no service is a single point of failure".to_owned());
    let findings = Vec::from_iter(
        bottleneck
            .into_iter()
            .chain(summary::single_points(record).or(none)),
    );
    match findings.join("; ") {
        text if text.is_empty() => "The system".to_owned(),
        text => crate::html::capital(&text),
    }
}

/// The demand by month against the capacity, also after each loss that leaves some; `None` without a growth.
pub(crate) fn demand(record: &Review) -> Option<Picture> {
    let (headroom, monthly) = (record.headroom.as_ref()?, words::monthly_growth(record)?);
    let (peak, limit, left) = (
        headroom.capacity.own_load,
        headroom.limit()?,
        headroom.months?,
    );
    let end = (3.0 * (1.2 * left / 3.0).ceil()).clamp(MONTHS.0, MONTHS.1);
    let all_months = Vec::from_iter((0..=4 * end as u32).map(|quarter| f64::from(quarter) / 4.0));
    let rates = std::iter::successors(Some(peak), |rate| Some(rate * monthly.sqrt().sqrt()));
    let rates = Vec::from_iter(rates.take(all_months.len()));
    let last = *rates.last()?;
    let name = format!("demand in {end} months: {}", load(last));
    let mut curves =
        vec![Curve::new(name, Color::Black, CurveKind::Strong, rates).at(all_months.clone())];
    let mut bands = Vec::new();
    let mut add = |name: String, capacity: f64, crossing: Option<f64>, color| {
        let line = vec![capacity; all_months.len()];
        curves.push(Curve::new(plain(&name), color, CurveKind::Line, line).at(all_months.clone()));
        if let Some(month) = crossing.filter(|month| *month > 0.0 && *month <= end) {
            bands.push(Band::new(&months(month), [month; 2], Shade::Line(color)));
        }
    };
    let (is_open, over) = (headroom.is_open(), only_if(headroom.is_open(), "over "));
    add(
        format!("capacity: {over}{}", load(limit)),
        limit,
        (!is_open).then_some(left),
        Color::Blue,
    );
    let losses = headroom
        .after_loss
        .iter()
        .filter(|loss| loss.capacity > 0.0);
    for (loss, color) in losses.zip([Color::Vermilion, Color::Ochre, Color::Pink]) {
        let name = format!("{}: {}", lost(&loss.without), load(loss.capacity));
        add(name, loss.capacity, loss.months, color);
    }
    let step = if end > 24.0 { 6 } else { 3 };
    let ticks = (0..=end as u32)
        .step_by(step)
        .map(|month| (f64::from(month), month.to_string()));
    let x = Axis::linear(ValueFormat::Count, 0.0, end)
        .marked(ticks.collect())
        .named("months from now");
    let y = if last > LOG_SCALE_RATIO * limit.max(peak) {
        let (low, high) = round_log_range(values(&curves).fold(peak, f64::min), last);
        Axis::log(ValueFormat::Rate, low, high).named("requests per second, log scale")
    } else {
        Axis::from_zero(ValueFormat::Rate, values(&curves)).named("requests per second")
    };
    let title = match left {
        ..=0.0 => format!(
            "Demand of {} already exceeds the capacity of {}",
            load(peak),
            load(limit)
        ),
        _ => {
            let date = format!(
                "Capacity runs out {}",
                words::capacity_months(headroom, left)
            );
            joined(
                &[date, words::runway_after_loss(headroom).unwrap_or_default()],
                "; ",
            )
        }
    };
    let about = format!(
        "demand is {} today and grows by {} · capacity is the highest load that meets the SLOs",
        load(peak),
        record.growth.as_ref()?
    );
    let plot = Plot {
        bands,
        ..Plot::new("Demand and capacity", x, y, curves)
    };
    Some(
        Picture::new("demand", &plain(&title), &about, Body::Column(vec![plot]))
            .with_source(&record.model),
    )
}

/// Latency and availability against load, with the capacity also where only the means give it.
pub(crate) fn curves(record: &Review) -> [Option<Picture>; 2] {
    let Some(headroom) = &record.headroom else {
        return [None, None];
    };
    let (mut capacity, limit) = (headroom.capacity.clone(), headroom.limit());
    // With the digits of all other slides.
    let rounded = |rate: f64| format!("{rate:.2e}").parse().unwrap_or(rate);
    let limit = limit.filter(|_| !headroom.is_open()).map(rounded);
    capacity.own_load = rounded(capacity.own_load);
    let case = &mut capacity.cases[0];
    (case.capacity, case.knee) = (limit, None);
    // As in the rest of a review, the means decide where the intervals do not.
    for point in case
        .loads
        .iter_mut()
        .filter(|point| point.verdict == Verdict::Unclear)
    {
        let slos = capacity.objectives.iter().zip(&point.objectives);
        let mut stated = slos.filter(|(slo, _)| slo.harm().is_none());
        if stated.any(|(slo, found)| found.value.mean.is_some_and(|mean| !slo.is_met_by(mean))) {
            point.verdict = Verdict::Missed;
        }
    }
    // Far beyond the capacity, other SLOs are missed as well. Only the first says where the limit is.
    let first = case.limits.iter().find(|slo| slo.harm().is_none()).cloned();
    case.limits = Vec::from_iter(first.clone());
    let mut pictures = super::of_capacity(&capacity).into_iter();
    [
        (Unit::Milliseconds, "Latency"),
        (Unit::Ratio, "Availability"),
    ]
    .map(|(unit, what)| {
        let title = match (&first, limit) {
            (_, None) => "No load meets the SLOs".to_owned(),
            (Some(slo), Some(limit)) if slo.unit == unit => {
                format!(
                    "Above {}, {} misses its SLO of {}",
                    load(limit),
                    metric(slo),
                    target(slo.target, unit)
                )
            }
            (Some(slo), Some(limit)) => {
                format!(
                    "Capacity ends at {}; beyond it, {} suffers most",
                    load(limit),
                    metric(slo)
                )
            }
            (None, Some(limit)) => format!("{what} is within its SLOs up to {}", load(limit)),
        };
        pictures.next().map(|picture| Picture { title, ..picture })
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
    let about = "the worst loss of each kind, once callers have noticed it · margin: how far the closest SLO is from its target";
    let peak = record.peak()?;
    let at = peak
        .load
        .map_or(String::new(), |rate| format!(" at {}", load(rate)));
    let title = match [Verdict::Missed, Verdict::Unclear]
        .map(|verdict| summary::cases_with(peak, verdict))
    {
        _ if !peak.cells.first()?.trial.holds => {
            format!("The SLOs are missed{at} even without faults")
        }
        [Some(cases), _] => format!("The SLOs are missed{at} under {cases}"),
        [None, Some(cases)] => format!("No case clearly misses the SLOs{at}; unclear: {cases}"),
        [None, None] => format!("The SLOs are met{at} under every loss and deployment"),
    };
    Some(Picture::new("objectives", &title, about, Body::Maps(maps)).with_source(&record.model))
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

/// What each trouble of the `most` harmful dependencies does to the workload that it hurts most.
pub(crate) fn dependencies(record: &Review, most: usize) -> Option<Picture> {
    record.dependencies.first()?;
    let shown = &record.dependencies[..record.dependencies.len().min(most)];
    let cell = |dependency: &review::Dependency, trouble: Trouble| {
        let effects = dependency
            .effects
            .iter()
            .filter(|effect| effect.trouble == trouble);
        let worst = effects.max_by(|a, b| {
            let harm = |effect| words::effect(effect).0;
            harm(a).cmp(&harm(b)).then(a.failed.total_cmp(&b.failed))
        })?;
        let (harm, text) = words::effect(worst);
        let text = if harm > 0 && record.workloads.len() > 1 {
            format!("{}: {text}", worst.workload)
        } else {
            text
        };
        Some(Cell::new(text, None, HARM[harm]))
    };
    let name = |trouble| match trouble {
        Trouble::Down => "down".to_owned(),
        Trouble::Silent => "unresponsive".to_owned(),
        Trouble::Slow => format!("{SLOWER} times slower"),
    };
    let row = |dependency| Trouble::ALL.map(|trouble| cell(dependency, trouble)).into();
    let maps = Maps {
        down: "dependency".to_owned(),
        across: String::new(),
        rows: shown
            .iter()
            .map(|dependency| dependency.service.clone())
            .collect(),
        columns: Trouble::ALL.map(name).into(),
        maps: vec![Map {
            title: String::new(),
            cells: shown.iter().map(row).collect(),
            lines: Vec::new(),
        }],
        key: None,
    };
    let about = "the effect on the workload that suffers most, while all instances of a service are affected · the most harmful first";
    let fatal = record
        .dependencies
        .iter()
        .filter(|dependency| words::is_fatal(dependency))
        .count();
    let title = match (fatal, record.dependencies.len()) {
        (0, _) => "No dependency fails most requests of a workload".to_owned(),
        (1, _) => format!(
            "An outage of {} fails most requests of a workload",
            record
                .dependencies
                .iter()
                .find(|dependency| words::is_fatal(dependency))?
                .service
        ),
        (fatal, all) if fatal == all => {
            "An outage of any dependency fails most requests of a workload".to_owned()
        }
        (fatal, all) => {
            format!("{fatal} of {all} dependencies can each fail most requests of a workload")
        }
    };
    Some(Picture::new("dependencies", &title, about, Body::Maps(maps)).with_source(&record.model))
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
    let about = "goodput: requests per second that succeed within their latency SLO · mean over replications";
    let stuck = record.overloads.iter().find(|surge| !surge.comes_back());
    let shown = stuck.unwrap_or(&record.overloads[last]);
    let title = format!(
        "After a surge from {} to twice that, it {}",
        load(shown.load),
        words::recovery(shown)
    );
    Some(
        Picture::new("overload", &title, about, Body::Panels(plots.collect()))
            .with_source(&record.model),
    )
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
        curve("goodput", Color::Blue, CurveKind::Strong, &today.answered),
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
