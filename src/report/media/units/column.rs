//! The figures of one metric in a table, which share their unit and the form of their intervals.

use super::interval::{is_lopsided, with_ends, with_half_width};
use super::{Scale, figure_in, scale};
use itertools::Itertools;
use study::Unit;
use study::record::Estimate;

/// How a column writes its figures.
#[derive(Clone, Copy)]
pub struct ColumnFormat {
    unit: Unit,
    scale: Scale,
    /// Whether intervals show both ends, because `±` would mislead for one of them.
    has_ends: bool,
}

impl ColumnFormat {
    /// For these estimates, each with the target of its SLO. The unit suits the geometric middle of their range.
    pub fn of(unit: Unit, all: impl IntoIterator<Item = (Estimate, Option<f64>)>) -> Self {
        let all = Vec::from_iter(all);
        let sizes = all
            .iter()
            .filter_map(|(estimate, _)| estimate.mean)
            .filter(|mean| mean.is_normal());
        let middle = sizes
            .minmax()
            .into_option()
            .map_or(0.0, |(least, most)| (least * most).abs().sqrt());
        Self {
            unit,
            scale: scale(middle, unit),
            has_ends: all
                .iter()
                .any(|(estimate, target)| is_lopsided(*estimate, unit, *target)),
        }
    }

    /// The same without the unit, and that unit for a heading.
    pub(crate) fn bare(self) -> (Self, &'static str) {
        let name = if self.unit == Unit::PerSecond {
            "1/s"
        } else {
            self.scale.1.trim()
        };
        (
            Self {
                scale: (self.scale.0, ""),
                ..self
            },
            name,
        )
    }

    pub fn value(self, value: f64, target: Option<f64>) -> String {
        figure_in(self.scale, value, self.unit, target)
    }

    /// A mean with its interval, if it has one.
    pub fn estimate(self, of: Estimate, target: Option<f64>) -> String {
        let write = if self.has_ends {
            with_ends
        } else {
            with_half_width
        };
        write(self.scale, of, self.unit, target)
    }
}

/// ` in 6 of 10 runs`, unless all or none of them had something.
pub(crate) fn in_runs(with_it: usize, all: usize) -> String {
    super::only_if(
        0 < with_it && with_it < all,
        format!(" in {with_it} of {all} runs"),
    )
}

/// ` (0 in 4 of 10 runs)`, after a mean of all runs; nothing if it is 0 in all or none of them.
pub fn zero_in_runs(zeros: usize, all: usize) -> String {
    let runs = in_runs(zeros, all);
    super::only_if(!runs.is_empty(), format!(" (0{runs})"))
}
