//! What the mean of a metric hides: the worst of the runs, and how many of them had something.

use crate::units::column::{ColumnFormat, in_runs, zero_in_runs};
use crate::words::metric::is_maximum;
use study::Unit;
use study::compare::Comparison;

/// A run has had the worst value, too, if it reaches this share of it.
const AS_BAD: f64 = 0.95;
/// The worst value is rare if another run stays below this share of it.
const FAR_BELOW: f64 = 0.5;

/// One metric in one setting, as a table shows it.
pub(super) struct Shown {
    /// The worst run's value of a maximum, and otherwise the mean.
    pub(super) value: f64,
    remark: String,
}

impl Shown {
    pub(super) fn of(
        record: &Comparison,
        setting: &str,
        metric: &str,
        unit: Unit,
        mean: f64,
    ) -> Self {
        let runs = runs(record, setting, metric).unwrap_or_default();
        let count = |has_it: &dyn Fn(f64) -> bool| {
            runs.iter().filter(|run| run.is_some_and(has_it)).count()
        };
        let worst = runs.iter().flatten().copied().reduce(f64::max);
        let (value, remark) = match worst {
            // A stored result has only the means.
            None if is_maximum(metric) => (mean, " on average".to_owned()),
            Some(worst) if is_maximum(metric) && count(&|value| value < FAR_BELOW * worst) > 0 => (
                worst,
                in_runs(count(&|value| value >= AS_BAD * worst), runs.len()),
            ),
            Some(worst) if is_maximum(metric) => (worst, String::new()),
            _ if unit == Unit::Count => {
                (mean, zero_in_runs(count(&|value| value == 0.0), runs.len()))
            }
            _ => (mean, String::new()),
        };
        Self { value, remark }
    }

    /// `30.5 s in 6 of 10 runs`.
    pub(super) fn text(&self, format: ColumnFormat, target: Option<f64>) -> String {
        format.value(self.value, target) + &self.remark
    }

    /// One unit for all these values of a metric.
    pub(super) fn format(unit: Unit, all: impl Iterator<Item = Self>) -> ColumnFormat {
        let estimate = |shown: Self| study::record::Estimate {
            mean: Some(shown.value),
            ..Default::default()
        };
        ColumnFormat::of(unit, all.map(|shown| (estimate(shown), None)))
    }
}

pub(super) fn runs<'r>(
    record: &'r Comparison,
    setting: &str,
    metric: &str,
) -> Option<&'r [Option<f64>]> {
    let at = record.settings.iter().position(|own| own.name == setting)?;
    let (_, values) = record.values.iter().find(|(name, _)| name == metric)?;
    Some(values.get(at)?)
}
