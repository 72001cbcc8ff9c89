//! Curves over two axes, with shaded spans and horizontal and vertical lines. Each has a name, a unit and a
//! colour. Positions on the page are computed elsewhere.

use crate::units;
use sorted::Order;
use study::Unit;
use study::objectives::Verdict;
use study::record::Estimate;

pub mod axis;
pub mod color;
pub mod measure;
pub mod pattern;
pub mod value_format;

pub use axis::Axis;
pub use color::Color;
pub use measure::Measure;
pub use pattern::Pattern;
pub use value_format::ValueFormat;

/// A workload or service is failing while more than this share of its requests does.
pub const FAILING: f64 = 0.05;
/// What the mark of a missed objective is called.
pub(crate) const MISSED: &str = "misses an SLO";

/// How a curve looks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CurveKind {
    Line,
    /// The curve to look at.
    Strong,
    /// A curve for comparison.
    Faint,
    Dash,
    /// Filled down to zero.
    Area,
    /// Filled down to the curve below it.
    Stack,
    /// Points without a line.
    Dots,
    /// Points that mark something on other curves.
    Cross,
}

/// A named series of values.
#[derive(Clone, PartialEq, Debug)]
pub struct Curve {
    pub name: String,
    pub color: Color,
    pub kind: CurveKind,
    /// The x values; `None`: the middle of each window.
    pub x: Option<Vec<f64>>,
    /// The y values; NaN if nothing was measured.
    pub y: Vec<f64>,
    /// The intervals of the values.
    pub interval: Option<IntervalBand>,
    /// By value: whether the system misses any of its objectives there. Empty if it has none.
    pub missed: Vec<bool>,
    /// Its dashes and markers on a slide, if colour alone must not tell it from the others.
    pub pattern: Option<Pattern>,
}

/// An interval around each value.
#[derive(Clone, PartialEq, Debug)]
pub struct IntervalBand {
    pub low: Vec<f64>,
    pub high: Vec<f64>,
}

/// A shaded part of the x axis.
#[derive(Clone, PartialEq, Debug)]
pub struct Band {
    pub label: String,
    pub from: f64,
    pub to: f64,
    pub what: Shade,
}

impl Band {
    pub fn new(label: &str, [from, to]: [f64; 2], what: Shade) -> Self {
        Self {
            label: label.to_owned(),
            from,
            to,
            what,
        }
    }
}

/// The meaning of a band.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shade {
    /// Faults, changes and deployments.
    Fault,
    Warmup,
    /// A replicated service has no leader.
    Leaderless,
    /// Messages wait, but none is acknowledged.
    Standstill,
    /// More than a twentieth of the calls or requests failed.
    Failing,
    /// The interval of a figure whose mark has this colour.
    Interval(Color),
    /// A vertical line at its beginning.
    Line(Color),
}

impl Shade {
    /// Its colour, and how opaque it is.
    pub(crate) fn look(self) -> (Color, f64) {
        match self {
            Self::Fault => (Color::Ochre, 0.16),
            Self::Warmup => (Color::Grey, 0.13),
            Self::Leaderless => (Color::Pink, 0.16),
            Self::Standstill | Self::Failing => (Color::Vermilion, 0.16),
            Self::Interval(color) => (color, 0.2),
            Self::Line(color) => (color, 1.0),
        }
    }
}

/// Bands in the order in which they begin, with their names; a name that repeats is shown once.
pub(crate) fn named(mut bands: Vec<&Band>) -> Vec<(&Band, String)> {
    bands.order_by(|a, b| a.from.total_cmp(&b.from));
    let named = bands.iter().enumerate().map(|(at, band)| {
        let same = |other: &&&Band| other.label == band.label;
        let label = match bands.iter().filter(same).count() {
            _ if band.label.is_empty() => String::new(),
            _ if bands[..at].iter().any(|other| other.label == band.label) => String::new(),
            1 => band.label.clone(),
            n => format!("{} ({n} times)", band.label),
        };
        (*band, label)
    });
    named.collect()
}

/// A horizontal line at a value.
#[derive(Clone, PartialEq, Debug)]
pub struct Rule {
    pub label: String,
    pub y: f64,
}

impl Rule {
    /// The line of an objective, such as `availability` or `latency.p99`.
    pub fn of(objective: &str, target: f64) -> Self {
        let bound = match objective {
            "availability" => units::bound(true, target, Unit::Ratio, None),
            "degraded" => units::bound(false, target, Unit::Ratio, None),
            quantile => {
                let bound = units::bound(false, target, Unit::Milliseconds, None);
                format!("{} {bound}", units::objective_name(quantile))
            }
        };
        Self {
            label: format!("SLO {bound}"),
            y: target,
        }
    }
}

/// Curves over two axes.
#[derive(Clone, PartialEq, Debug)]
pub struct Plot {
    pub title: String,
    /// What readers must know to understand the plot.
    pub about: String,
    /// Plots of one group have the same x axis, and are zoomed together.
    pub group: &'static str,
    /// The length of a window.
    pub window: f64,
    pub x: Axis,
    pub y: Axis,
    pub curves: Vec<Curve>,
    pub bands: Vec<Band>,
    pub rules: Vec<Rule>,
    /// Whether it is a low strip: its text is beside it, and the x axis has no labels.
    pub lane: bool,
}

impl Curve {
    /// A curve with values in the middle of windows; `at` sets other places.
    pub fn new(name: impl Into<String>, color: Color, kind: CurveKind, y: Vec<f64>) -> Self {
        Self {
            name: name.into(),
            color,
            kind,
            x: None,
            y,
            interval: None,
            missed: Vec::new(),
            pattern: None,
        }
    }

    /// A curve with the name and colour of a measure, which are the same in every chart.
    pub fn of(measure: Measure, kind: CurveKind, y: Vec<f64>) -> Self {
        Self::new(measure.name, measure.color, kind, y)
    }

    /// The means of some estimates, with their intervals.
    pub fn of_estimates(
        name: impl Into<String>,
        color: Color,
        kind: CurveKind,
        estimates: &[Estimate],
    ) -> Self {
        let column = |end: fn(&Estimate) -> Option<f64>| -> Vec<f64> {
            let values = estimates.iter().map(|e| end(e).or(e.mean));
            values.map(|value| value.unwrap_or(f64::NAN)).collect()
        };
        Self::new(name, color, kind, column(|e| e.mean))
            .within(column(|e| e.low), column(|e| e.high))
    }

    /// Sets the x values.
    pub fn at(self, x: Vec<f64>) -> Self {
        Self { x: Some(x), ..self }
    }

    /// Adds intervals, if any value has one.
    pub fn within(self, low: Vec<f64>, high: Vec<f64>) -> Self {
        let known = low.iter().zip(&high).any(|(low, high)| low < high);
        Self {
            interval: known.then_some(IntervalBand { low, high }),
            ..self
        }
    }

    /// Sets the verdict at each value.
    pub fn judged(self, verdicts: impl Iterator<Item = Option<Verdict>>) -> Self {
        let missed = verdicts
            .map(|verdict| verdict == Some(Verdict::Missed))
            .collect();
        Self { missed, ..self }
    }

    /// The values where an objective is missed, or those where none is; NaN in place of the others.
    pub(crate) fn where_missed(&self, is_missed: bool) -> Vec<f64> {
        let missed = self.missed.iter().chain(std::iter::repeat(&false));
        let keep = |(value, missed): (&f64, &bool)| {
            if *missed == is_missed {
                *value
            } else {
                f64::NAN
            }
        };
        self.y.iter().zip(missed).map(keep).collect()
    }

    /// The x value of a point.
    pub(crate) fn place(&self, at: usize, window: f64) -> f64 {
        match &self.x {
            Some(x) => x.get(at).copied().unwrap_or(f64::NAN),
            None => (at as f64 + 0.5) * window,
        }
    }
}

impl Plot {
    /// A plot without bands and rules, which is zoomed by itself.
    pub fn new(title: impl Into<String>, x: Axis, y: Axis, curves: Vec<Curve>) -> Self {
        Self {
            title: title.into(),
            about: String::new(),
            group: "",
            window: 1.0,
            x,
            y,
            curves,
            bands: Vec::new(),
            rules: Vec::new(),
            lane: false,
        }
    }

    /// The same with what readers must know.
    pub fn about(self, about: impl Into<String>) -> Self {
        let about = about.into();
        Self { about, ..self }
    }

    /// Whether an objective is missed at any point.
    pub(crate) fn has_missed(&self) -> bool {
        self.curves.iter().any(|curve| curve.missed.contains(&true))
    }

    /// Whether there is a value to show.
    pub(crate) fn has_data(&self) -> bool {
        values(&self.curves).any(f64::is_finite)
    }
}

/// `up to 76 % fail`; 100 % only if all do.
pub fn failing_up_to(share: f64) -> String {
    if share > 0.99 {
        format!("up to {} fail", units::percent(share))
    } else {
        format!("up to {} fail", units::rounded_percent(share))
    }
}

/// The largest measured value; 0 if there is none.
pub fn highest(values: &[f64]) -> f64 {
    let finite = values.iter().copied().filter(|v| v.is_finite());
    finite.fold(0.0, f64::max)
}

/// The mean of the measured values; 0 if there are none.
pub fn mean(values: &[f64]) -> f64 {
    let finite = values.iter().copied().filter(|v| v.is_finite());
    let count = finite.clone().count().max(1);
    finite.sum::<f64>() / count as f64
}

/// Adds one series to another, window by window.
pub fn add(sum: &mut Vec<f64>, more: &[f64]) {
    if sum.len() < more.len() {
        sum.resize(more.len(), 0.0);
    }
    for (a, b) in sum.iter_mut().zip(more) {
        *a += b;
    }
}

/// All values that the y axis of these curves must include.
pub fn values(curves: &[Curve]) -> impl Iterator<Item = f64> {
    let own = curves.iter().flat_map(|curve| curve.y.iter().copied());
    own.chain(stacked(curves))
}

/// All x values of curves that have their own.
pub fn places(curves: &[Curve]) -> impl Iterator<Item = f64> {
    curves.iter().flat_map(|it| it.x.iter().flatten().copied())
}

/// The upper edge of a series that is stacked on another; a gap adds nothing.
pub(crate) fn on_top(below: &[f64], values: &[f64]) -> Vec<f64> {
    let windows = values.len().max(below.len());
    let at = |values: &[f64], window: usize| values.get(window).copied().unwrap_or(0.0);
    let finite = |value: f64| if value.is_finite() { value } else { 0.0 };
    let height = |window| at(below, window) + finite(at(values, window)).max(0.0);
    (0..windows).map(height).collect()
}

/// The upper edge of the whole stack.
pub fn stacked(curves: &[Curve]) -> Vec<f64> {
    let stack = curves.iter().filter(|curve| curve.kind == CurveKind::Stack);
    stack.fold(Vec::new(), |floor, curve| on_top(&floor, &curve.y))
}
