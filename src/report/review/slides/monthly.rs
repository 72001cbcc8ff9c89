//! Values by month. PowerPoint gets them as a chart of its own, and the report and the pictures as a plot.

use crate::review::dates;
use crate::review::words::plain;
use media::chart::plot::{Axis, Color, Curve, CurveKind, Plot, ValueFormat, values};
use study::review::Review;

/// The most months that are named on the axis of the plot.
const MAX_TICKS: usize = 7;

pub struct MonthlyChart {
    pub(crate) months: Vec<String>,
    pub(crate) series: Vec<Series>,
    pub(crate) plot: Plot,
}

pub(crate) struct Series {
    pub(crate) name: String,
    pub(crate) look: Look,
    pub(crate) color: Color,
    /// By month; NaN if it is not known.
    pub(crate) values: Vec<f64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Look {
    /// Columns without gaps.
    Staircase,
    /// Columns with their values.
    Columns,
    Line,
    /// The same value in every month.
    Level,
}

impl Series {
    pub(super) fn new(name: &str, look: Look, color: Color, values: Vec<f64>) -> Self {
        Self {
            name: plain(name),
            look,
            color,
            values,
        }
    }

    /// All but a line are steps that span their months.
    fn curve(&self) -> Curve {
        let mut points = Vec::from_iter((0..).map(f64::from).zip(self.values.iter().copied()));
        if self.look != Look::Line {
            let steps = points.chunk_by(|a, b| a.1 == b.1);
            points = steps
                .flat_map(|step| {
                    [
                        (step[0].0 - 0.5, step[0].1),
                        (step[step.len() - 1].0 + 0.5, step[0].1),
                    ]
                })
                .collect();
        }
        let kind = if self.look == Look::Level {
            CurveKind::Line
        } else {
            CurveKind::Strong
        };
        let (months, values) = points.into_iter().unzip();
        Curve::new(&self.name, self.color, kind, values).at(months)
    }
}

impl MonthlyChart {
    /// All series have the same length.
    pub(super) fn new(record: &Review, unit: &str, series: Vec<Series>) -> Self {
        let count = series[0].values.len();
        let months = Vec::from_iter((0..count).map(|month| dates::month(record, month)));
        let ticks = months.iter().enumerate().step_by(count.div_ceil(MAX_TICKS));
        let x = Axis::linear(ValueFormat::Count, -0.5, count as f64 - 0.5)
            .marked(ticks.map(|(at, name)| (at as f64, name.clone())).collect());
        let curves = Vec::from_iter(series.iter().map(Series::curve));
        let y = Axis::from_zero(ValueFormat::Count, values(&curves)).named(plain(unit));
        Self {
            months,
            series,
            plot: Plot::new(plain(unit), x, y, curves),
        }
    }
}
