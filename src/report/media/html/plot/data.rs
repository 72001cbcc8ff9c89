//! The data of a chart for the page's script; names are short to keep the page small.

use crate::chart::plot::{Axis, Band, Curve, CurveKind, Plot, ValueFormat};
use crate::html::script::short;
use serde::Serialize;

#[derive(Serialize)]
pub(super) struct Data<'a> {
    #[serde(rename = "g", skip_serializing_if = "str::is_empty")]
    group: &'a str,
    #[serde(rename = "w")]
    window: f64,
    x: Range<'a>,
    y: Range<'a>,
    #[serde(rename = "c")]
    curves: Vec<Values<'a>>,
    /// Label, from, to.
    #[serde(rename = "b", skip_serializing_if = "Vec::is_empty")]
    bands: Vec<(&'a str, f64, f64)>,
}

#[derive(Serialize)]
struct Range<'a> {
    #[serde(rename = "u")]
    format: ValueFormat,
    #[serde(rename = "lo")]
    low: f64,
    #[serde(rename = "hi")]
    high: f64,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    log: bool,
    #[serde(rename = "fix", skip_serializing_if = "std::ops::Not::not")]
    fixed: bool,
    #[serde(rename = "t", skip_serializing_if = "<[_]>::is_empty")]
    marks: &'a [(f64, String)],
}

#[derive(Serialize)]
struct Values<'a> {
    #[serde(rename = "k")]
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    x: Option<Numbers<'a>>,
    y: Numbers<'a>,
    #[serde(rename = "lo", skip_serializing_if = "Option::is_none")]
    low: Option<Numbers<'a>>,
    #[serde(rename = "hi", skip_serializing_if = "Option::is_none")]
    high: Option<Numbers<'a>>,
    /// The positions of the values at which an objective is missed.
    #[serde(rename = "m", skip_serializing_if = "Vec::is_empty")]
    missed: Vec<usize>,
}

#[derive(Serialize)]
struct Numbers<'a>(#[serde(serialize_with = "short")] &'a [f64]);

impl<'a> Data<'a> {
    pub(super) fn of(plot: &'a Plot) -> Self {
        let band = |band: &'a Band| (&*band.label, band.from, band.to);
        Self {
            group: plot.group,
            window: plot.window,
            x: Range::of(&plot.x),
            y: Range::of(&plot.y),
            curves: plot.curves.iter().map(Values::of).collect(),
            bands: plot.bands.iter().map(band).collect(),
        }
    }
}

impl<'a> Range<'a> {
    fn of(axis: &'a Axis) -> Self {
        Self {
            format: axis.format,
            low: axis.low,
            high: axis.high,
            log: axis.log,
            fixed: axis.fixed,
            marks: &axis.marks,
        }
    }
}

impl<'a> Values<'a> {
    fn of(curve: &'a Curve) -> Self {
        Self {
            kind: match curve.kind {
                CurveKind::Line | CurveKind::Strong | CurveKind::Faint | CurveKind::Dash => "line",
                CurveKind::Area => "area",
                CurveKind::Stack => "stack",
                CurveKind::Dots | CurveKind::Cross => "dots",
            },
            x: curve.x.as_deref().map(Numbers),
            y: Numbers(&curve.y),
            low: curve.interval.as_ref().map(|ribbon| Numbers(&ribbon.low)),
            high: curve.interval.as_ref().map(|ribbon| Numbers(&ribbon.high)),
            missed: (0..curve.missed.len())
                .filter(|at| curve.missed[*at])
                .collect(),
        }
    }
}
