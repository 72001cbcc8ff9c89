//! Latency and availability against load: the curve rises steeply where the system reaches its limit. Shows the
//! objectives, the loads that miss them, and today's load.

use super::picture::{Body, Picture};
use super::plot::{
    Axis, Band, Color, Curve, CurveKind, Measure, Plot, Rule, Shade, ValueFormat, measure, values,
};
use crate::units;
use study::capacity::{Bounded, Capacity, Case, LoadRecord, Outcome};
use study::record::Estimate;

/// Loads above this multiple of the capacity are left out.
const SHOWN: f64 = 1.25;

/// Latency and availability.
pub(crate) fn pictures(record: &Capacity) -> Vec<Picture> {
    let quantiles = match record.cases.len() {
        0 | 1 => "p99 and p50",
        _ => "p99",
    };
    let pictures = [
        ("latency_load", quantiles, of_latency(record)),
        (
            "availability_load",
            "succeeded ÷ ended",
            of_availability(record),
        ),
    ];
    let pictures = pictures.map(|(name, what, plot)| Picture {
        name,
        of: None,
        title: plot.title.clone(),
        about: format!("{what} · ribbons: 95 % intervals · shaded: interval of the capacity"),
        source: record.model.clone(),
        body: Body::Column(vec![plot]),
    });
    pictures.into()
}

fn of_latency(record: &Capacity) -> Plot {
    let mut curves = Vec::new();
    let mut knees = Vec::new();
    let alone = record.cases.len() == 1;
    for (case, color) in colored(record) {
        let color = if alone { measure::P99.color } else { color };
        let p99 = curve(record, case, (measure::P99, color), |point| {
            point.latency_ms.p99
        });
        knees.extend(case.knee.and_then(|knee| cross(&p99, knee)));
        if alone {
            let look = (measure::P50, measure::P50.color);
            curves.push(curve(record, case, look, |point| point.latency_ms.p50));
        }
        curves.push(p99);
    }
    curves.extend(knees);
    let rules = rules(record, "latency.");
    let y = Axis::of_latencies(values(&curves).chain(rules.iter().map(|rule| rule.y)));
    plot(record, "Latency", y, curves, rules)
}

fn of_availability(record: &Capacity) -> Plot {
    let what = measure::AVAILABILITY;
    let mut curves: Vec<Curve> = colored(record)
        .map(|(case, color)| curve(record, case, (what, color), |point| point.availability))
        .collect();
    let is_degraded = |point: &LoadRecord| point.degraded.mean.is_some_and(|share| share > 0.0);
    if let [case] = &record.cases[..]
        && case.loads.iter().any(is_degraded)
    {
        let look = (measure::IN_FULL, measure::IN_FULL.color);
        curves.push(curve(record, case, look, |point| Estimate {
            mean: (point.availability.mean.zip(point.degraded.mean)).map(|(all, part)| all - part),
            ..Estimate::default()
        }));
    }
    let rules = rules(record, "availability");
    let y = Axis::of_availability(values(&curves).chain(rules.iter().map(|rule| rule.y)));
    plot(record, "Availability", y, curves, rules)
}

/// The objectives of the workload whose names begin like this.
fn rules(record: &Capacity, prefix: &str) -> Vec<Rule> {
    let objectives = record.objectives.iter();
    let own =
        objectives.filter(|g| g.workload == record.workload && g.objective.starts_with(prefix));
    own.map(|g| Rule::of(&g.objective, g.target)).collect()
}

/// Each case has its colour in both charts.
fn colored(record: &Capacity) -> impl Iterator<Item = (&Case, Color)> {
    let cases = record.cases.iter().enumerate();
    cases.map(|(at, case)| (case, Color::own(at)))
}

/// `full system`, `without node:a-1`.
fn name(case: &Case) -> String {
    match case.without.as_str() {
        "" => "full system".to_owned(),
        lost => format!("without {lost}"),
    }
}

fn curve(
    record: &Capacity,
    case: &Case,
    (what, color): (Measure, Color),
    of: impl Fn(&LoadRecord) -> Estimate,
) -> Curve {
    // Above its own capacity a curve is very steep, and crosses the labels of the others.
    let far = case.capacity.map_or(farthest(record), |load| load * SHOWN);
    let shown: Vec<&LoadRecord> = case
        .loads
        .iter()
        .filter(|point| point.load <= far)
        .collect();
    let estimates = Vec::from_iter(shown.iter().map(|point| of(point)));
    let name = match record.cases.len() {
        1 => what.name.to_owned(),
        _ => name(case),
    };
    let loads = shown.iter().map(|point| point.load).collect();
    Curve::of_estimates(name, color, CurveKind::Strong, &estimates).at(loads)
}

/// A mark on the curve where latency begins to rise faster than throughput; `None` if the curve does not reach
/// that load.
fn cross(line: &Curve, knee: Bounded) -> Option<Curve> {
    let places = line.x.as_ref()?;
    let after = places.iter().position(|load| *load >= knee.value)?;
    let before = after.saturating_sub(1);
    let (from, to) = (places[before], places[after]);
    let share = match to > from {
        true => ((knee.value - from) / (to - from)).clamp(0.0, 1.0),
        false => 0.0,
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
        most * SHOWN
    } else {
        f64::INFINITY
    }
}

/// A plot with today's load and each capacity marked.
fn plot(record: &Capacity, what: &str, y: Axis, curves: Vec<Curve>, rules: Vec<Rule>) -> Plot {
    let line = |label: String, load: f64, color| Band {
        label,
        from: load,
        to: load,
        what: Shade::Line(color),
    };
    let today = format!("today {}", units::load(record.own_load));
    let mut bands = vec![line(today, record.own_load, Color::Black)];
    for (case, color) in colored(record) {
        if let (Some(low), Some(high), Outcome::Found) = (case.low, case.high, case.outcome) {
            bands.push(Band {
                label: String::new(),
                from: low,
                to: high,
                what: Shade::Interval(color),
            });
        }
        bands.extend(case.capacity.map(|capacity| {
            let name = match record.cases.len() {
                1 => "capacity".to_owned(),
                _ => name(case),
            };
            line(format!("{name} {}", units::load(capacity)), capacity, color)
        }));
    }
    let loads = curves.iter().flat_map(|curve| curve.x.iter().flatten());
    let most = loads.copied().chain(bands.iter().map(|band| band.to));
    let x = Axis::from_zero(ValueFormat::Rate, most);
    let x = x.named(format!("load of {}", record.grown()));
    let title = format!("{what} of {} against load", record.workload);
    Plot {
        group: "load",
        bands,
        rules,
        ..Plot::new(title, x, y, curves)
    }
}
