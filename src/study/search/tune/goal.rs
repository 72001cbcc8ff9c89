//! What is made small or large, how it is read from a replication, and how two settings compare in it.

use super::space::Space;
use super::{Goal, GoalDifference, Standing, refused};
use crate::StudyError;
use crate::measure::metrics::{Metric, Unit, find_metric};
use crate::record::Estimate;
use crate::record::replication::ReplicationResult;
use crate::search::price;
use crate::trials::quantity::ValueType;
use itertools::Itertools;
use model::{Loaded, Placement};
use stats::Paired;

/// The name of the goal that adds up prices.
pub(super) const COST: &str = "cost";
/// In the place of a workload, this makes a goal the mean of all workloads.
pub(super) const ALL_WORKLOADS: &str = "*.";
/// The confidence of a difference. It is looked at several times, and advice to change a setting should seldom be due to chance.
const CONFIDENCE: f64 = 0.99;
/// A measured difference does not matter below this share of the value; of a share near 100 %, of what it lacks.
const NEGLIGIBLE: f64 = 0.002;
/// Users do not notice a smaller share of a time.
const UNNOTICED: f64 = 0.03;
/// The share of a goal, or of what a ratio lacks, by which a change of a policy must improve it.
const WORTH_A_CHANGE: f64 = 0.05;

/// The value of a goal in the replications of one model: a constant, plus metrics by their positions, with factors.
pub(super) struct Formula {
    constant: Option<f64>,
    metrics: Vec<(usize, f64)>,
}

/// The values of a goal with one setting.
#[derive(Clone, Debug)]
pub(super) struct Values {
    /// By replication.
    pub(super) each: Vec<Option<f64>>,
    /// Whether they follow from the setting alone.
    pub(super) is_exact: bool,
}

impl Values {
    /// False if a replication has no value, as when it does not recover. The mean of the others would then flatter the setting.
    pub(super) fn is_complete(&self) -> bool {
        self.each.iter().all(Option::is_some)
    }
}

impl Goal {
    /// The goal that a user has named.
    pub(super) fn named(
        name: &str,
        maximize: bool,
        space: &Space<'_>,
        loaded: &Loaded,
        metrics: &[Metric],
    ) -> Result<Self, StudyError> {
        let knob = space.knobs.iter().find(|it| it.axis.path == name);
        let (name, unit) = match (knob.map(|it| it.kind), find_metric(metrics, name)) {
            (Some(ValueType::Text | ValueType::Boolean), _) => {
                return Err(refused(format!(
                    "`{name}` cannot be a goal: its values are not numbers of one kind"
                )));
            }
            (Some(ValueType::Ratio), _) => (name, Unit::Ratio),
            (Some(ValueType::Ms), _) => (name, Unit::Milliseconds),
            (Some(ValueType::PerS), _) => (name, Unit::PerSecond),
            (Some(_), _) => (name, Unit::Count),
            (None, Some(at)) => (&*metrics[at].name, metrics[at].unit),
            (None, None) if let Some(at) = of_all_workloads(name, metrics).next() => {
                (name, metrics[at].unit)
            }
            (None, None) if name == COST => (name, Unit::Count),
            (None, None) if loaded.sources.value(name).is_some() => {
                return Err(refused(format!(
                    "`{name}` cannot be a goal: the search does not vary it; add it to `vary` in an experiment file"
                )));
            }
            (None, None) => {
                let paths = space.knobs.iter().map(|it| &*it.axis.path);
                let known = paths
                    .chain([COST])
                    .chain(metrics.iter().map(|it| &*it.name));
                let (name, known) = (name.to_owned(), known.map(str::to_owned).collect());
                return Err(StudyError::NoMetric { name, known });
            }
        };
        let name = name.to_owned();
        Ok(Self {
            name,
            maximize,
            unit,
        })
    }

    /// The value as something of which less is better; infinite if nothing was measured.
    pub(super) fn loss(&self, value: Option<f64>) -> f64 {
        let sign = if self.maximize { -1.0 } else { 1.0 };
        value.map_or(f64::INFINITY, |value| sign * value)
    }

    /// Whether `own` is better than `other` by enough to be worth one more changed value.
    pub(super) fn gains(&self, own: &Values, other: &Values) -> bool {
        if own.is_complete() != other.is_complete() {
            return own.is_complete();
        }
        let pairs = own.each.iter().zip(&other.each);
        let pairs: Paired = pairs.filter_map(|(own, other)| other.zip(*own)).collect();
        let base = pairs.first().mean().unwrap_or_default();
        let base = if self.unit == Unit::Ratio {
            base.min(1.0 - base)
        } else {
            base
        };
        -self.loss(pairs.difference().mean()) > WORTH_A_CHANGE * base.abs()
    }

    /// `own` minus `other`, from the replications that both have.
    pub(super) fn difference(&self, own: &Values, other: &Values) -> GoalDifference {
        let pairs = other.each.iter().zip(&own.each);
        let pairs: Paired = pairs.filter_map(|(other, own)| other.zip(*own)).collect();
        let difference = pairs.difference();
        let (mean, interval) = (difference.mean(), difference.interval(CONFIDENCE));
        let base = pairs.first().mean().unwrap_or_default();
        let negligible = match self.unit {
            _ if own.is_exact && other.is_exact => 1e-12 * base,
            Unit::Ratio => NEGLIGIBLE * base.min(1.0 - base),
            Unit::Milliseconds => UNNOTICED * base,
            _ => NEGLIGIBLE * base,
        };
        let verdict = match mean.zip(interval) {
            _ if own.is_complete() && !other.is_complete() => Standing::Better,
            _ if other.is_complete() && !own.is_complete() => Standing::Worse,
            None => Standing::Unknown,
            Some((mean, it)) if it.low * it.high <= 0.0 || mean.abs() <= negligible.abs() => {
                Standing::Tie
            }
            Some(_) if self.loss(mean) < 0.0 => Standing::Better,
            Some(_) => Standing::Worse,
        };
        let (low, high) = (interval.map(|it| it.low), interval.map(|it| it.high));
        let estimate = Estimate { mean, low, high };
        GoalDifference { estimate, verdict }
    }
}

impl Formula {
    pub(super) fn constant(constant: Option<f64>) -> Self {
        let metrics = Vec::new();
        Self { constant, metrics }
    }

    pub(super) fn metric(name: &str, metrics: &[Metric]) -> Self {
        let all = Vec::from_iter(
            find_metric(metrics, name)
                .into_iter()
                .chain(of_all_workloads(name, metrics)),
        );
        Self {
            constant: (!all.is_empty()).then_some(0.0),
            metrics: all.iter().map(|at| (*at, 1.0 / all.len() as f64)).collect(),
        }
    }

    /// The prices of all instances; an autoscaled service counts with its mean number.
    pub(super) fn cost(loaded: &Loaded, metrics: &[Metric]) -> Self {
        let (mut fixed, mut scaled) = (0.0, Vec::new());
        for (service, price) in loaded.model.services.iter().zip(prices(loaded).0) {
            let mean = format!("services.{}.instances.mean", service.name);
            match find_metric(metrics, &mean).filter(|_| service.autoscale.is_some()) {
                Some(at) => scaled.push((at, price)),
                None => fixed += price * f64::from(service.instances),
            }
        }
        Self {
            constant: Some(fixed),
            metrics: scaled,
        }
    }

    pub(super) fn is_exact(&self) -> bool {
        self.metrics.is_empty()
    }

    pub(super) fn value(&self, run: &ReplicationResult) -> Option<f64> {
        let parts = self
            .metrics
            .iter()
            .map(|(at, factor)| Some(factor * run.values[*at]?));
        parts.chain([self.constant]).sum()
    }
}

/// The positions of the metrics whose mean is a goal such as `*.availability`.
fn of_all_workloads(goal: &str, metrics: &[Metric]) -> impl Iterator<Item = usize> {
    let figure = goal
        .strip_prefix(ALL_WORKLOADS)
        .map(|name| ("workloads", name));
    metrics
        .iter()
        .positions(move |metric| Some(metric.figure()) == figure)
}

/// By service, the price of an instance; and a warning about those that the model does not state. They are the mean of the
/// others, or 1; an external service is free.
pub(super) fn prices(loaded: &Loaded) -> (Vec<f64>, Option<String>) {
    let services = &loaded.model.services;
    let stated = Vec::from_iter(services.iter().map(|it| price(loaded, it)));
    let known = Vec::from_iter(stated.iter().flatten().copied());
    let sum = known.iter().copied().reduce(|a, b| a + b);
    let usual = sum.map_or(1.0, |sum| sum / known.len() as f64);
    let (mut prices, mut missing) = (Vec::new(), 0);
    for (service, price) in services.iter().zip(stated) {
        let price = price.or((service.placement == Placement::External).then_some(0.0));
        missing += usize::from(price.is_none());
        prices.push(price.unwrap_or(usual));
    }
    let warning = if known.is_empty() {
        "no service has a `price`, so the cost is the number of instances".to_owned()
    } else {
        format!("services without a `price` ({missing}) are assumed to cost the mean of the others")
    };
    (prices, (missing > 0).then_some(warning))
}
