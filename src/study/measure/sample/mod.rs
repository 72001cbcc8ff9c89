//! The estimate of a metric and its bounds, from all that a model's replications have shown.
//!
//! Most metrics get Student's interval. That fails for what is rare: replications without a failure agree perfectly,
//! and short ones miss the slowest requests. So shares are also bounded by their counts (`shares.rs`), and quantiles are
//! those of all replications together (`times.rs`). Every command gets its intervals, and so its verdicts, from here.

pub mod ceiling;
mod faults;
mod heavy_tails;
mod period;
mod shares;
mod spells;
mod tally;
mod times;
mod warm_up;

pub use ceiling::latency_ceiling;
pub(crate) use faults::{ENOUGH_STRIKES, Recurring};
pub(crate) use period::{Phases, RestOfPeriod};
pub use tally::{Tally, is_near_a_limit};

use crate::figures::times::Statistic;
use crate::key::MetricKey;
use crate::metrics::{Basis, Metric, Metrics, Timed};
use record::replication::{ReplicationResult, summary};
use record::{Estimate, MetricRecord, Withheld};
use sorted::SortedMap;
use stats::{Interval, Summary, student_t_quantile};

/// The error at each end of a 95 % interval.
pub const ERROR: f64 = 0.025;

/// One replication without sections shows no variation. It is trusted to this factor in the odds of a bad request.
const LEEWAY: f64 = 2.0;

/// The replications of a model.
pub struct Sample<'a> {
    pub metrics: &'a Metrics,
    pub tally: &'a Tally,
    /// The values of the metric at a position.
    values: Box<dyn Fn(usize) -> Summary + 'a>,
    /// The position of the mean of each distribution.
    means: SortedMap<Timed, usize>,
}

/// How a metric varies between parts: replications, or the sections of the only one.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Spread {
    /// The standard error of the estimate.
    pub(crate) error: f64,
    /// At least 2.
    pub(crate) parts: u32,
    pub(crate) is_independent: bool,
}

/// An estimate, and between which values the truth is.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Bounds {
    pub value: f64,
    pub(crate) low: f64,
    /// May be infinite.
    pub(crate) high: f64,
    /// Whether they hold with the probability that was asked for; otherwise they rest on [`LEEWAY`].
    pub(crate) is_sure: bool,
    /// Why they are no interval to be shown.
    pub(crate) withheld: Option<Withheld>,
}

impl<'a> Sample<'a> {
    pub fn new(
        metrics: &'a Metrics,
        tally: &'a Tally,
        values: impl Fn(usize) -> Summary + 'a,
    ) -> Self {
        let mean = |(at, metric): (usize, &Metric)| Some((metric.mean_of()?, at));
        Self {
            metrics,
            tally,
            values: Box::new(values),
            means: metrics.iter().enumerate().filter_map(mean).collect(),
        }
    }

    pub fn of(metrics: &'a Metrics, tally: &'a Tally, runs: &'a [ReplicationResult]) -> Self {
        Self::new(metrics, tally, move |at| summary(runs, at))
    }

    /// The metric at a position, with its 95 % interval over replications.
    pub fn record(&self, at: usize) -> MetricRecord {
        let unit = self.metrics[at].unit;
        let values = (self.values)(at);
        let bounds = (values.count() > 1).then(|| self.bounds(at, ERROR));
        let Some(bounds) = bounds.flatten() else {
            return MetricRecord::new(Estimate::of(&values, unit), unit);
        };
        MetricRecord {
            reliable: bounds.withheld.map(|_| false),
            withheld: bounds.withheld,
            ..MetricRecord::new(bounds.estimate(), unit)
        }
    }

    /// The mean of a metric over the replications.
    pub(crate) fn mean(&self, key: MetricKey<'_>) -> Option<f64> {
        (self.values)(self.metrics.position(key)?).mean()
    }

    /// About which share of the replications has a metric that is otherwise 0: mean² ÷ mean square.
    pub(crate) fn frequency(&self, at: usize) -> f64 {
        let values = (self.values)(at);
        let (square, count) = (values.mean().unwrap_or(0.0).powi(2), values.count() as f64);
        let variance = values.variance().unwrap_or(0.0) * (count - 1.0) / count;
        square / (square + variance).max(f64::MIN_POSITIVE)
    }

    /// Each end is wrong with at most this probability. `None` if nothing was measured.
    pub(crate) fn bounds(&self, at: usize, error: f64) -> Option<Bounds> {
        let metric = &self.metrics[at];
        let values = (self.values)(at);
        let (mean, spread) = (values.mean()?, self.spread(at, &values));
        let bounds = match metric.basis() {
            Basis::Share(of) => self.share(
                (at, of),
                (mean, self.tally.trials(at).max(1) as f64),
                spread,
                error,
            ),
            Basis::Time(of, Statistic::Quantile(quantile)) => {
                self.quantile(of, quantile.probability(), &values, spread, error)?
            }
            Basis::Time(of, Statistic::Mean) => self.mean_time(of, mean, spread, error),
            Basis::Throughput => Bounds {
                withheld: self.tally.seldom().next().map(|_| Withheld::RareFault),
                ..Bounds::student(mean, spread, error)
            },
            Basis::Time(..) | Basis::Other => Bounds::student(mean, spread, error),
        };
        let (least, most) = self.range(at);
        Some(Bounds {
            low: bounds.low.max(least),
            high: bounds.high.min(most),
            ..bounds
        })
    }

    /// The values that the metric at a position can have.
    pub fn range(&self, at: usize) -> (f64, f64) {
        match self.metrics[at].basis() {
            Basis::Time(of, _) => (0.0, self.ceiling(of)),
            _ => self.metrics[at].unit.bounds(),
        }
    }

    fn spread(&self, at: usize, values: &Summary) -> Option<Spread> {
        let Some(variance) = values.variance() else {
            return *self.tally.sections.get(at)?;
        };
        Some(Spread {
            error: (variance / values.count() as f64).sqrt(),
            parts: values.count() as u32,
            is_independent: true,
        })
    }
}

impl Spread {
    /// Half the width of Student's interval.
    fn half_width(&self, error: f64) -> f64 {
        student_t_quantile(1.0 - error, f64::from(self.parts - 1)) * self.error
    }
}

impl Bounds {
    /// Student's interval; only the value if nothing is known of its spread.
    fn student(value: f64, spread: Option<Spread>, error: f64) -> Self {
        let half = spread.map_or(0.0, |spread| spread.half_width(error));
        Self {
            value,
            low: value - half,
            high: value + half,
            is_sure: spread.is_some(),
            withheld: None,
        }
    }

    /// The ends are absent unless they are an interval.
    pub(crate) fn estimate(&self) -> Estimate {
        let is_shown = self.is_sure && self.withheld.is_none();
        Estimate {
            mean: Some(self.value),
            low: is_shown.then_some(self.low),
            high: is_shown.then_some(self.high),
        }
    }
}

/// The shares whose odds are [`LEEWAY`] times less, and more.
fn leeway(share: f64) -> Interval {
    let times = |factor: f64| factor * share / (factor * share + 1.0 - share);
    Interval {
        low: times(1.0 / LEEWAY),
        high: times(LEEWAY),
    }
}
