//! Compares figures of runs with theory or with a real server.

use measure::metrics::Unit;
use record::RunRecord;
use schemars::JsonSchema;
use serde::Serialize;
use sorted::Order;

/// A figure whose correct value is known.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct KnownAnswer {
    /// The source's kind: `closed form`, `server`, ….
    pub group: String,
    /// A description of the figure.
    pub what: String,
    /// Its name among the metrics of the run.
    pub metric: String,
    /// In the metric's unit.
    pub expected: f64,
    /// Half of the 95 % interval of the mean over repeats; 0 where it is exact.
    pub spread: f64,
    /// The allowed relative error, in addition to the spread.
    pub tolerance: f64,
    /// The source of the value.
    pub source: String,
}

/// A known value, and the simulated one.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct CheckedFigure {
    /// The correct value.
    #[serde(flatten)]
    pub known: KnownAnswer,
    /// The mean over replications; `None` if nothing was measured.
    pub simulated: Option<f64>,
    /// Half of its 95 % interval.
    pub half: Option<f64>,
    /// The unit of both.
    pub unit: Unit,
}

impl KnownAnswer {
    /// Compares it with the figure of a run; `None` if the run has no such metric.
    pub fn beside(self, record: &RunRecord) -> Option<CheckedFigure> {
        let metric = record.metrics.get(&self.metric)?;
        Some(CheckedFigure {
            simulated: metric.mean,
            half: metric.estimate().half_width(),
            unit: metric.unit.unwrap_or(Unit::Count),
            known: self,
        })
    }
}

impl CheckedFigure {
    /// The relative error of the simulated value.
    pub fn error(&self) -> Option<f64> {
        let simulated = self.simulated?;
        (self.known.expected != 0.0).then(|| simulated / self.known.expected - 1.0)
    }

    /// Whether the value is correct: within the tolerance, or within the spread of the repeats.
    pub fn agrees(&self) -> bool {
        let allowed = (self.known.expected.abs() * self.known.tolerance).max(self.known.spread);
        self.simulated
            .is_some_and(|simulated| (simulated - self.known.expected).abs() <= allowed)
    }
}

/// The median of the absolute errors.
pub fn median_error(comparisons: &[CheckedFigure]) -> Option<f64> {
    let mut errors: Vec<f64> = comparisons
        .iter()
        .filter_map(|c| c.error().map(f64::abs))
        .collect();
    errors.order_by(f64::total_cmp);
    let middle = errors.len().checked_sub(1)? / 2;
    Some((errors[middle] + errors[errors.len() / 2]) / 2.0)
}
