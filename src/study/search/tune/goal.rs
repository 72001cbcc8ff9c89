//! What is made small or large, how it is read from a replication, and how two settings compare in it.

use super::space::Space;
use super::{Goal, GoalDifference, Standing, refused};
use crate::price;
use itertools::Itertools;
use measure::key::{Figure, Kind, MetricKey};
use measure::metrics::{Metric, Metrics, Unit, find_metric};
use measure::sample::Sample;
use model::{Loaded, Placement};
use record::Estimate;
use record::error::StudyError;
use record::replication::ReplicationResult;
use trials::difference::{Difference, paired};
use trials::quantity::ValueType;
use trials::ranking::Score;

/// The name of the goal that adds up prices.
pub(super) const COST: &str = "cost";
/// In the place of a workload, this makes a goal the mean of all workloads.
pub(super) const ALL_WORKLOADS: &str = "*";
/// The confidence of the interval of a difference. It is high, because that is looked at several times.
const CONFIDENCE: f64 = 0.99;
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
    pub(super) score: Score,
}

impl Values {
    /// Whether their mean is better than that of `other` by enough to be worth one more changed value.
    pub(super) fn gains(&self, other: &Self) -> bool {
        let [is_known, was_known] = [self, other].map(|values| values.score.total().is_finite());
        let pairs = self.score.after(&other.score);
        match pairs.first().mean().zip(pairs.difference().mean()) {
            Some((loss, change)) if is_known == was_known => -change > WORTH_A_CHANGE * loss.abs(),
            _ => is_known,
        }
    }

    /// These values minus those of `other`, in the replications that both have.
    pub(super) fn minus(&self, other: &Self) -> GoalDifference {
        let difference = *paired(&other.each, &self.each).difference();
        let (low, high) = difference
            .interval(CONFIDENCE)
            .map(|ends| (ends.low, ends.high))
            .unzip();
        let verdict = match self.score.against(&other.score) {
            Difference::Better(_) => Standing::Better,
            Difference::Worse(_) => Standing::Worse,
            Difference::Unknown if low.is_none() => Standing::Unknown,
            Difference::Same | Difference::Unknown => Standing::Tie,
        };
        let mean = difference.mean();
        GoalDifference {
            estimate: Estimate { mean, low, high },
            verdict,
        }
    }
}

/// The goal that a user has named.
pub(super) fn named_goal(
    name: &str,
    maximize: bool,
    space: &Space<'_>,
    loaded: &Loaded,
    metrics: &[Metric],
) -> Result<Goal, StudyError> {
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
    Ok(Goal {
        name,
        maximize,
        unit,
    })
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
    pub(super) fn cost(loaded: &Loaded, metrics: &Metrics) -> Self {
        let (mut fixed, mut scaled) = (0.0, Vec::new());
        for (service, price) in loaded.model.services.iter().zip(prices(loaded).0) {
            match metrics
                .position(Figure::MeanInstances.of(service))
                .filter(|_| service.autoscale.is_some())
            {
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

    /// The highest value that is possible, such as the timeout for a latency.
    pub(super) fn ceiling(&self, sample: &Sample<'_>) -> f64 {
        let parts = self.metrics.iter().filter(|(_, factor)| *factor > 0.0);
        parts
            .map(|(at, factor)| factor * sample.range(*at).1)
            .chain(self.constant)
            .sum()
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
    let all = MetricKey::parse(goal)
        .filter(|key| (key.kind, key.component) == (Kind::Workload, ALL_WORKLOADS));
    metrics.iter().positions(move |metric| {
        Some(MetricKey {
            component: ALL_WORKLOADS,
            ..metric.key()
        }) == all
    })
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
