//! The figures of a distribution of times: the same ones wherever times are measured.

use crate::observed::per;
use clock::Duration;
use model::{LatencyQuantile, Model};
use stats::Histogram;

/// A distribution of times, in milliseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Times {
    pub count: u64,
    pub(crate) total: f64,
    pub mean: f64,
    pub(crate) standard_deviation: f64,
    pub(crate) min: f64,
    pub(crate) quantiles: [f64; LatencyQuantile::ALL.len()],
    pub max: f64,
}

/// A figure of a distribution.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[allow(missing_docs, reason = "the names are the usual ones")]
pub enum Statistic {
    Mean,
    StandardDeviation,
    Min,
    Quantile(LatencyQuantile),
    Max,
}

impl Statistic {
    /// The parts that results have for most distributions.
    pub(crate) const ALL: [Self; 10] = [
        Self::Mean,
        Self::StandardDeviation,
        Self::Min,
        Self::P50,
        Self::Quantile(LatencyQuantile::P90),
        Self::P95,
        Self::P99,
        Self::Quantile(LatencyQuantile::P99_9),
        Self::Quantile(LatencyQuantile::P99_99),
        Self::Max,
    ];
    /// The parts for distributions of less interest.
    pub(super) const FEW: [Self; 3] = [Self::Mean, Self::P99, Self::Max];

    /// The median.
    pub const P50: Self = Self::Quantile(LatencyQuantile::P50);
    pub const P95: Self = Self::Quantile(LatencyQuantile::P95);
    /// The 99th percentile.
    pub const P99: Self = Self::Quantile(LatencyQuantile::P99);

    /// How the name of a metric ends: `p99`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mean => "mean",
            Self::StandardDeviation => "sd",
            Self::Min => "min",
            Self::Quantile(quantile) => quantile.name(),
            Self::Max => "max",
        }
    }

    /// For a quantile: the share of the values above it. Otherwise 1.
    pub(crate) fn tail(self) -> f64 {
        match self {
            Self::Quantile(quantile) => 1.0 - quantile.probability(),
            _ => 1.0,
        }
    }

    /// Whether it has no meaning for a part of a replication.
    pub(super) const fn is_extreme(self) -> bool {
        matches!(self, Self::Min | Self::Max)
    }

    pub(super) fn of(self, times: &Times) -> f64 {
        match self {
            Self::Mean => times.mean,
            Self::StandardDeviation => times.standard_deviation,
            Self::Min => times.min,
            Self::Quantile(quantile) => times.quantiles[quantile as usize],
            Self::Max => times.max,
        }
    }
}

impl Times {
    /// `None` if nothing was measured.
    pub(crate) fn of(histogram: &Histogram) -> Option<Self> {
        let quantiles =
            histogram.quantiles(LatencyQuantile::ALL.map(LatencyQuantile::probability))?;
        Some(Self {
            count: histogram.count(),
            total: histogram.sum() as f64 / 1e6,
            mean: histogram.mean()? / 1e6,
            standard_deviation: histogram.standard_deviation()? / 1e6,
            min: millis(histogram.min()?),
            quantiles: quantiles.map(millis),
            max: millis(histogram.max()?),
        })
    }
}

/// By percentile: the share of the times above the limit of its SLO, and the number of times.
pub(crate) type AboveSlo = [Option<(f64, u64)>; LatencyQuantile::ALL.len()];

/// `also_late` are further cases, which are above every limit.
pub(crate) fn above_slo(
    times: &Histogram,
    also_late: u64,
    limits: &[(LatencyQuantile, Duration)],
) -> AboveSlo {
    let (mut shares, all) = (AboveSlo::default(), times.count() + also_late);
    for (quantile, limit) in limits {
        let above = times.count_above(limit.as_nanos()) + also_late;
        shares[*quantile as usize] = per(above as f64, all as f64).map(|share| (share, all));
    }
    shares
}

/// Converts nanoseconds to milliseconds.
pub fn millis(ns: u64) -> f64 {
    ns as f64 / 1e6
}

/// The time of what never ends: longer than any that a run can show, and than these objectives allow.
pub(super) fn for_ever(model: &Model, limits: &[(LatencyQuantile, Duration)]) -> Duration {
    let limits = limits.iter().map(|(_, limit)| limit.saturating_mul(2));
    limits.fold(model.run.duration, Duration::max)
}
