//! The result of a cell: the values of every figure in every replication.

use measure::metrics::{Metric, Unit};
use measure::objectives::Compliance;
use record::Estimate;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stats::Ratio;
use std::collections::BTreeMap;

/// The results of a cell: plain numbers, which a file stores without loss.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CellResult {
    /// The cell's key.
    pub key: String,
    /// The metrics that the values belong to, in order.
    pub figures: Vec<Figure>,
    /// By replication, then by metric; `None` if nothing was measured.
    pub values: Vec<Vec<Option<f64>>>,
    /// By the position of the metric, then by replication: the cases that a value was taken over. Absent where that makes
    /// no difference.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub weights: BTreeMap<usize, Vec<u64>>,
    /// The number of events in all replications.
    pub events: u64,
    /// The hash of the trajectories of all replications.
    pub fingerprint: String,
    /// Whether the requested precision was reached; `None` if none was requested.
    pub precise: Option<bool>,
    /// Warnings, such as limits that were reached or a warm-up that was not found.
    pub warnings: Vec<String>,
    /// Violated invariants of stormglass itself.
    pub violations: u64,
    /// By metric: the ends of its 95 % interval within the only replication, by batch means. Absent with
    /// several replications, and if the model changes at a set time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub within: Option<Vec<Option<[f64; 2]>>>,
    /// By the position of the metric: the estimates that do not follow from `values` alone, such as percentiles of all
    /// replications together, and shares that their counts bound.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub estimates: BTreeMap<usize, Estimate>,
    /// Whether it meets the SLOs of its model; absent if there are none.
    #[serde(default, rename = "standing", skip_serializing_if = "Option::is_none")]
    pub compliance: Option<Compliance>,
}

keywords! {
    /// The method of an interval.
    Method {
        /// Over replications, by Student's t.
        Replications = "replications",
        /// Within the only replication, by batch means.
        BatchMeans = "batch_means",
    }
}

/// The figure of a column of values.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Figure {
    /// Such as `shoppers.latency.p99`.
    pub name: String,
    /// Its unit.
    pub unit: Unit,
}

impl From<&Metric> for Figure {
    fn from(metric: &Metric) -> Self {
        Self {
            name: metric.name.clone(),
            unit: metric.unit,
        }
    }
}

impl CellResult {
    /// The values of a metric over the replications that have one.
    pub fn observations(&self, figure: usize) -> impl Iterator<Item = f64> {
        self.values.iter().filter_map(move |values| values[figure])
    }

    fn weighted(&self, figure: usize) -> impl Iterator<Item = (Option<f64>, u64)> + Clone {
        let weights = self.weights.get(&figure).into_iter().flatten().copied();
        let values = self.values.iter().map(move |values| values[figure]);
        values.zip(weights.chain(std::iter::repeat(1)))
    }

    /// By replication: what it [adds to the estimate](Ratio::linearized) of a metric.
    pub(super) fn contributions(&self, figure: usize) -> Vec<Option<f64>> {
        Ratio::linearized(self.weighted(figure))
    }

    /// The mean and 95 % interval of a metric, cut to its possible range.
    pub fn estimate(&self, figure: usize) -> Estimate {
        self.estimate_and_method(figure).0
    }

    /// The same with the method of its interval, if there is one.
    pub fn estimate_and_method(&self, figure: usize) -> (Estimate, Option<Method>) {
        let between = self.over_replications(figure);
        match (between.low, between.mean, self.within_only(figure)) {
            (Some(_), ..) => (between, Some(Method::Replications)),
            (None, mean @ Some(_), Some([low, high])) => {
                let (low, high) = (Some(low), Some(high));
                (Estimate { mean, low, high }, Some(Method::BatchMeans))
            }
            _ => (between, None),
        }
    }

    fn over_replications(&self, figure: usize) -> Estimate {
        if let Some(estimate) = self.estimates.get(&figure) {
            return *estimate;
        }
        let summary = Ratio::of(self.weighted(figure)).summary();
        Estimate::of(&summary, self.figures[figure].unit)
    }

    fn within_only(&self, figure: usize) -> Option<[f64; 2]> {
        *self.within.as_ref()?.get(figure)?
    }
}
