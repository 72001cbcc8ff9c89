//! Latency and availability against load: the curve rises steeply where the system reaches its limit. Shows the figures
//! that limit the load with their objectives, the loads that miss any objective, and today's load.

use super::{FARTHEST, misses_at_any_load, name};
use itertools::Itertools;
use media::Error;
use media::chart::picture::{Body, Picture};
use media::chart::plot::axis::{extent, plottable};
use media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, FAILING, Plot, Rule, Shade, ValueFormat, failing_up_to,
    measure, places, values,
};
use media::chart::round::round_log_range;
use media::chart::{Chart, slide};
use media::units;
use media::units::only_if;
use study::capacity::{Bounded, Capacity, Case, LoadRecord, Outcome};
use study::objectives::Objective;
use study::record::Estimate;
use study::{MetricKey, Unit};

/// The largest number of figures in a chart, each in a plot of its own.
const MAX_FIGURES: usize = 2;
/// Latency gets a log scale if it rises to this multiple of its objective, so that the crossing stays visible.
const FAR_BEYOND: f64 = 8.0;

/// What a plot shows: `latency.p99` of `shoppers`.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Figure<'a> {
    workload: &'a str,
    name: &'a str,
}

/// What has a curve: a design, complete or after a loss. It has the same colour in both charts.
struct System<'a> {
    name: String,
    record: &'a Capacity,
    case: &'a Case,
    color: Color,
}

/// Latency and availability.
pub fn pictures(record: &Capacity) -> Vec<Picture> {
    of_designs(&[("", record)])
}

/// The same for several designs, each with its name. The first one's SLOs and load are marked.
pub(super) fn of_designs(designs: &[(&str, &Capacity)]) -> Vec<Picture> {
    let cases = designs
        .iter()
        .flat_map(|&(design, record)| record.cases.iter().map(move |case| (design, record, case)));
    let all = Vec::from_iter(cases.enumerate().map(|(at, (design, record, case))| {
        let loss = only_if(design.is_empty() || !case.without.is_empty(), name(case));
        System {
            name: units::joined(&[design, &loss], " "),
            record,
            case,
            color: Color::own(at),
        }
    }));
    let record = designs[0].1;
    let has_interval = all.iter().any(|it| it.case.outcome == Outcome::Found);
    let shaded = only_if(has_interval, " · shaded: interval of the capacity");
    let about = format!("ribbons: 95 % intervals{shaded}");
    let picture = |name, unit, usual, plot: fn(&Capacity, &[System<'_>], Figure<'_>) -> Plot| {
        let figures = limiting(record, unit, usual).into_iter();
        let plots = Vec::from_iter(figures.map(|figure| plot(record, &all, figure)));
        let title = match &plots[..] {
            [one, other] if one.title != other.title => "What limits the load".to_owned(),
            _ => plots[0].title.clone(),
        };
        Picture::new(name, &title, &about, Body::Column(plots)).with_source(&record.model)
    };
    vec![
        picture("latency_load", Unit::Milliseconds, "latency.p99", of_time),
        picture("availability_load", Unit::Ratio, "availability", of_share),
    ]
}

/// The figures in this unit that limit the load, that of the complete system first. If none does, the usual one.
fn limiting<'a>(record: &'a Capacity, unit: Unit, usual: &'a str) -> Vec<Figure<'a>> {
    let worst = |case: &'a Case| case.limits.iter().find(|limit| limit.unit == unit);
    let figures = record.cases.iter().filter_map(worst).map(Figure::of);
    let mut figures = Vec::from_iter(figures.unique().take(MAX_FIGURES));
    if figures.is_empty() {
        // Other workloads than the largest are only measured by their SLOs.
        let limited = record.cases.iter().flat_map(|case| &case.limits).next();
        let own = limited.and_then(|limit| {
            record.objectives.iter().find(|slo| {
                slo.workload == limit.workload && slo.unit == unit && slo.harm().is_none()
            })
        });
        figures.push(own.map_or(
            Figure {
                workload: &record.workload,
                name: usual,
            },
            Figure::of,
        ));
    }
    figures
}

impl<'a> Figure<'a> {
    fn of(objective: &'a Objective) -> Self {
        Self {
            workload: &objective.workload,
            name: &objective.objective,
        }
    }

    fn at(self, record: &Capacity, point: &LoadRecord) -> Estimate {
        match (self.workload == record.workload, self.name) {
            (true, "latency.p50") => point.latency_ms.p50,
            (true, "latency.p99") => point.latency_ms.p99,
            (true, "availability") => point.availability,
            _ => {
                let mut all = record.objectives.iter().zip(&point.objectives);
                let found = all.find(|(objective, _)| Figure::of(objective) == self);
                found.map(|(_, found)| found.value).unwrap_or_default()
            }
        }
    }

    /// The line of its objective, if it has one.
    fn rule(self, record: &Capacity) -> Option<Rule> {
        let mut objectives = record.objectives.iter();
        let own = objectives.find(|objective| Figure::of(objective) == self)?;
        Some(Rule::of(self.name, own.target))
    }
}

fn of_time(record: &Capacity, all: &[System<'_>], figure: Figure<'_>) -> Plot {
    let (mut curves, mut knees) = (Vec::new(), Vec::new());
    let mut rules = Vec::from_iter(figure.rule(record));
    let target = rules.first().map_or(f64::INFINITY, |rule| rule.y);
    let what = units::objective_name(figure.name);
    for system in all {
        let case = system.case;
        let line = curve(all, system, (&what, system.color), |it| {
            figure.at(system.record, it)
        });
        knees.extend(case.knee.and_then(|knee| cross(&line, knee)));
        let name = line.name.clone() + &failing(case).unwrap_or_default();
        curves.push(Curve { name, ..line });
    }
    // A single system leaves room for its other usual percentile.
    if let ([only], true) = (all, figure.workload == record.workload) {
        let (name, label) = match figure.name {
            "latency.p50" => ("latency.p99", "p99"),
            _ => ("latency.p50", "p50"),
        };
        let other = Figure { name, ..figure };
        let (look, kind) = ((label, measure::P50.color), CurveKind::Line);
        let line = curve(all, only, look, |it| other.at(record, it));
        // A cross on a percentile without an SLO would suggest that it has one.
        let missed = only_if(other.rule(record).is_some(), line.missed.clone());
        curves.insert(
            0,
            Curve {
                kind,
                missed,
                ..line
            },
        );
        rules.extend(other.rule(record));
    }
    curves.extend(knees);
    let drawn = values(&curves).chain(rules.iter().map(|rule| rule.y));
    let (low, high) = extent(
        drawn
            .filter(|ms| ms.is_finite() && *ms > 0.0)
            .map(plottable),
    );
    let y = if high > FAR_BEYOND * target {
        let (low, high) = round_log_range(low, high);
        Axis::log(ValueFormat::Milliseconds, low, high)
    } else {
        Axis::of_latencies([low, high].into_iter())
    };
    let is_delay = !MetricKey::of_slo(figure.workload, figure.name).is_latency();
    let (title, of) = if is_delay {
        ("Delay", "")
    } else {
        ("Latency", " of successes")
    };
    let scale = if y.log { ", log scale" } else { "" };
    let y = y.named(format!("{what}{of}{scale}"));
    plot(record, all, (title, figure), y, curves, rules)
}

/// `: up to 99 % fail`, if many requests fail at every load. The latency is only that of the others.
fn failing(case: &Case) -> Option<String> {
    let shares = case
        .loads
        .iter()
        .filter_map(|point| point.availability.mean);
    let (least, most) = extent(shares.map(|available| 1.0 - available));
    (least > FAILING && least <= most).then(|| format!(": {}", failing_up_to(most)))
}

fn of_share(record: &Capacity, all: &[System<'_>], figure: Figure<'_>) -> Plot {
    let is_availability = figure.name == "availability";
    let mut curves = Vec::from_iter(all.iter().map(|system| {
        curve(all, system, (figure.name, system.color), |it| {
            figure.at(system.record, it)
        })
    }));
    let is_degraded = |point: &LoadRecord| point.degraded.mean.is_some_and(|share| share > 0.0);
    if let [only] = all
        && is_availability
        && figure.workload == record.workload
        && only.case.loads.iter().any(is_degraded)
    {
        let look = (measure::IN_FULL.name, measure::IN_FULL.color);
        curves.push(curve(all, only, look, |point| Estimate {
            mean: (point.availability.mean.zip(point.degraded.mean)).map(|(all, part)| all - part),
            ..Estimate::default()
        }));
    }
    let rules = Vec::from_iter(figure.rule(record));
    let drawn = values(&curves).chain(rules.iter().map(|rule| rule.y));
    let (title, y) = if is_availability {
        ("Availability", Axis::of_availability(drawn))
    } else {
        let y = Axis::from_zero(ValueFormat::Share, drawn);
        ("Degraded responses", y.named("degraded responses"))
    };
    plot(record, all, (title, figure), y, curves, rules)
}

/// The curve of a case. It is named by `what` it shows if there is no other case.
fn curve(
    all: &[System<'_>],
    System {
        name, record, case, ..
    }: &System<'_>,
    (what, color): (&str, Color),
    of: impl Fn(&LoadRecord) -> Estimate,
) -> Curve {
    // Above its own capacity a curve is very steep, and crosses the labels of the others.
    let far = case
        .capacity
        .map_or(farthest(record), |load| load * FARTHEST);
    let shown = || case.loads.iter().filter(|point| point.load <= far);
    let estimates = Vec::from_iter(shown().map(of));
    let name = if all.len() == 1 { what } else { name };
    Curve::of_estimates(name, color, CurveKind::Strong, &estimates)
        .at(shown().map(|point| point.load).collect())
        .judged(shown().map(|point| Some(point.verdict)))
}

/// A mark on the curve where latency begins to rise faster than throughput; `None` if the curve does not reach
/// that load.
fn cross(line: &Curve, knee: Bounded) -> Option<Curve> {
    let places = line.x.as_ref()?;
    let after = places.iter().position(|load| *load >= knee.value)?;
    let before = after.saturating_sub(1);
    let (from, to) = (places[before], places[after]);
    let share = if to > from {
        ((knee.value - from) / (to - from)).clamp(0.0, 1.0)
    } else {
        0.0
    };
    let value = line.y[before] + share * (line.y[after] - line.y[before]);
    let name = format!("knee at {}", units::load(knee.value));
    let cross = Curve::new(name, line.color, CurveKind::Cross, vec![value]);
    value.is_finite().then(|| cross.at(vec![knee.value]))
}

fn farthest(record: &Capacity) -> f64 {
    let capacities = record.cases.iter().filter_map(|case| case.capacity);
    let most = capacities.fold(0.0, f64::max);
    if most > 0.0 {
        most * FARTHEST
    } else {
        f64::INFINITY
    }
}

/// A plot with today's load and each capacity marked.
fn plot(
    record: &Capacity,
    all: &[System<'_>],
    (what, figure): (&str, Figure<'_>),
    y: Axis,
    curves: Vec<Curve>,
    rules: Vec<Rule>,
) -> Plot {
    let line = |label: String, load, color| Band::new(&label, [load; 2], Shade::Line(color));
    let today = format!("baseline {}", units::load(record.own_load));
    let mut bands = vec![line(today, record.own_load, Color::Black)];
    for &System {
        ref name,
        case,
        color,
        ..
    } in all
    {
        if let (Some(low), Some(high), Outcome::Found) = (case.low, case.high, case.outcome) {
            bands.push(Band::new("", [low, high], Shade::Interval(color)));
        }
        let name = if all.len() == 1 { "capacity" } else { name };
        if let Some(capacity) = case.capacity {
            let label = format!("{name} {}", units::load(capacity));
            bands.push(line(label, capacity, color));
        } else if misses_at_any_load(case) {
            let label = match case.without.as_str() {
                "" if all.len() == record.cases.len() => "no capacity".to_owned(),
                _ => format!("no capacity {name}"),
            };
            bands.push(line(label, 0.0, color));
        }
    }
    let most = places(&curves).chain(bands.iter().map(|band| band.to));
    let x = Axis::from_zero(ValueFormat::Rate, most);
    let x = x.named(format!("load of {}", record.grown()));
    let title = format!("{what} of {} against load", figure.workload);
    let y = if figure.workload == record.workload && record.mix.len() < 2 {
        y
    } else {
        let name = format!("{}: {}", figure.workload, y.name);
        y.named(name)
    };
    Plot {
        group: "load",
        bands,
        rules,
        ..Plot::new(title, x, y, curves)
    }
}

/// The charts of a capacity, `latency_load` and `availability_load`.
///
/// # Errors
/// When one cannot be drawn, which is a defect of this crate.
pub fn draw(record: &Capacity) -> Result<Vec<Chart>, Error> {
    slide::draw_all(&pictures(record), &alarm(record))
}

/// The systems that miss an objective even at today's load.
fn alarm(record: &Capacity) -> String {
    let cases = record.cases.iter();
    let missed = cases.filter(|case| super::is_overloaded(record, case));
    let names = Vec::from_iter(missed.map(super::name));
    match &names[..] {
        [] => String::new(),
        _ if record.cases.len() == 1 => "the baseline load misses an SLO".to_owned(),
        names => format!("{}: the baseline load misses an SLO", names.join(", ")),
    }
}
