//! The figures of a model by name, such as `shoppers.latency.p99`, for sweeps and comparisons.

use super::key::{Figure, Kind, MetricKey};
use crate::figures::times::Statistic;
use crate::figures::{ModelParts, Row};
use crate::observed::Observed;
use crate::wanted::{Scope, Wanted};
use cluster::World;
use itertools::Itertools;
use model::Model;
use record::Harm;
use record::error::StudyError;
use sorted::Ordered;
use std::ops::{Deref, Range};
use std::sync::OnceLock;

pub use record::unit::{Better, Unit};

/// A figure of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct Metric {
    /// The name in an experiment.
    pub name: String,
    /// Its unit.
    pub unit: Unit,
    /// Whether more of it is better, worse, or neither.
    pub better: Better,
    kind: Kind,
    /// Where the name of the component is in `name`.
    component: Range<u32>,
    row: &'static Row,
    /// The position of the measured component among its kind.
    number: usize,
}

/// The metrics that were wanted of a model. Each replication has their values in this order.
pub struct Metrics {
    pub list: Vec<Metric>,
    wanted: Wanted,
    /// The positions of each component's metrics, sorted by its kind and name.
    components: OnceLock<Vec<Range<usize>>>,
}

/// What a metric is computed from, which decides how it gets its interval.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Basis {
    /// A share of counted cases; with their latency if they are the requests of a workload.
    Share(Option<Timed>),
    /// A figure of a distribution that is kept for all replications together.
    Time(Timed, Statistic),
    /// The throughput of a workload.
    Throughput,
    Other,
}

/// A distribution of times that an objective can be about.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Timed {
    /// The latencies of the workload at this position.
    Latency(usize),
    /// The delays of the message queue at this position.
    Delay(usize),
    /// The times until orders were complete.
    Completion,
}

impl Metrics {
    /// The metrics of a model, without simulating it.
    pub fn of(model: &Model, wanted: &Wanted) -> Self {
        let world = World::new(model, model.run.seed, 0);
        let parts = ModelParts::of(model, &world);
        world.discard();
        Self::of_parts(&parts, wanted)
    }

    /// Kind by kind, in the same order whichever are wanted.
    pub fn of_parts(parts: &ModelParts<'_>, wanted: &Wanted) -> Self {
        let mut list = Vec::new();
        for kind in Kind::ALL {
            for (number, component) in kind.table().subjects(parts) {
                let subject = kind.table().subject(&component);
                for &row in wanted.rows(kind, &component).iter() {
                    if wanted.allows(row) && row.applies_to(parts, number) {
                        list.push(Metric {
                            name: [&subject, ".", &row.name].concat(),
                            unit: row.unit,
                            better: row.better,
                            kind,
                            component: (subject.len() - component.len()) as u32
                                ..subject.len() as u32,
                            row,
                            number,
                        });
                    }
                }
            }
        }
        Self {
            list,
            wanted: wanted.clone(),
            components: OnceLock::new(),
        }
    }

    /// `None` if the metric does not apply: the model has no such component, or this one has no such figure.
    ///
    /// # Panics
    /// If the search has not asked for the metric, since it would then seem not to apply to any model.
    pub fn position(&self, key: MetricKey<'_>) -> Option<usize> {
        let owner = |range: &Range<usize>| self.list[range.start].owner();
        let components = self.components.get_or_init(|| {
            let mut end = 0;
            let chunks = self
                .list
                .chunk_by(|a, b| a.number == b.number && a.kind == b.kind);
            let ranges = chunks.map(|chunk| {
                end += chunk.len();
                end - chunk.len()..end
            });
            ranges.ordered_by_key(owner).collect()
        });
        let found = components.binary_search_by_key(&(key.kind, key.component), owner);
        let mut own = found.map_or(0..0, |at| components[at].clone());
        let position = own.find(|at| Figure::of_row(self.list[*at].row) == key.figure);
        assert!(
            position.is_some() || !self.wanted.leaves_out(key),
            "`{key}` is read, but is not among the wanted metrics"
        );
        position
    }

    /// The position of a metric without which there is no answer.
    pub fn require(&self, key: MetricKey<'_>) -> Result<usize, StudyError> {
        self.position(key)
            .ok_or_else(|| no_metric(&key.to_string(), self))
    }

    /// The keys of a figure of all components of a kind that have it.
    pub fn keys(&self, kind: Kind, figure: Figure) -> impl Iterator<Item = MetricKey<'_>> {
        assert!(
            !self.wanted.leaves_out(kind.key("", figure)),
            "`{figure}` is read, but is not among the wanted metrics"
        );
        let own = self
            .list
            .iter()
            .filter(move |metric| metric.kind == kind && Figure::of_row(metric.row) == figure);
        own.map(Metric::key)
    }
}

impl Deref for Metrics {
    type Target = [Metric];

    fn deref(&self) -> &[Metric] {
        &self.list
    }
}

impl Metric {
    /// Metrics of a model, without simulating it.
    pub fn of(model: &Model, wanted: &Wanted) -> Vec<Self> {
        Metrics::of(model, wanted).list
    }

    pub fn key(&self) -> MetricKey<'_> {
        let (kind, component) = self.owner();
        kind.key(component, Figure::of_row(self.row))
    }

    fn owner(&self) -> (Kind, &str) {
        let Range { start, end } = self.component;
        (self.kind, &self.name[start as usize..end as usize])
    }

    /// Whether it may be computed from the windows of resources.
    pub(crate) fn may_need_windows(&self) -> bool {
        !Scope::Resources.has(self.kind, Figure::of_row(self.row))
    }

    /// If it measures a harm: what suffers it, such as `queues.mail`, and its kind.
    pub(crate) fn harm(&self) -> Option<(&str, Harm)> {
        let harm = self.kind.key("", self.row.figure?).harm()?;
        Some((&self.name[..self.component.end as usize], harm))
    }

    /// Whether it measures a cascade or a recovery.
    pub fn is_of_cascade(&self) -> bool {
        self.row.is_of_cascade
    }

    /// Whether it is the share of replications that recover.
    pub fn is_recovered(&self) -> bool {
        matches!(self.row.figure, Some(Figure::Recovered))
    }

    /// The distribution of which it is the mean.
    pub(crate) fn mean_of(&self) -> Option<Timed> {
        // Few have a statistic, and that is quicker to see than the basis.
        match (self.row.statistic?, self.basis()) {
            (Statistic::Mean, Basis::Time(of, _)) => Some(of),
            _ => None,
        }
    }

    /// The value in one replication; `None` if nothing was measured.
    pub fn value(&self, observed: &Observed) -> Option<f64> {
        self.row.metric(observed, self.number)
    }

    pub fn basis(&self) -> Basis {
        let latency = Timed::Latency(self.number);
        match (self.kind, Figure::of_row(self.row)) {
            (_, Figure::Recovered) => Basis::Share(None),
            (Kind::Workload, Figure::Latency(statistic)) => Basis::Time(latency, statistic),
            (Kind::Workload, Figure::Throughput) => Basis::Throughput,
            (
                Kind::Workload,
                Figure::KeysHurt | Figure::KeysDown | Figure::Growth | Figure::Hanging,
            ) => Basis::Other,
            (_, Figure::AvailabilityOverPeriod | Figure::DegradedOverPeriod) => Basis::Other,
            (_, Figure::AboveSlo(_)) => Basis::Other,
            (Kind::Workload, _) if self.unit == Unit::Ratio => Basis::Share(Some(latency)),
            (Kind::Queue, Figure::Delay(statistic)) => {
                Basis::Time(Timed::Delay(self.number), statistic)
            }
            (_, Figure::Completion(statistic)) => Basis::Time(Timed::Completion, statistic),
            _ if self.row.is_share() => Basis::Share(None),
            _ => Basis::Other,
        }
    }

    /// The cases that its value in one replication was taken over; 1 if it counts none.
    pub fn weight(&self, observed: &Observed) -> u64 {
        self.row.weight(observed, self.number)
    }

    pub fn is_weighted(&self) -> bool {
        self.row.is_weighted()
    }

    /// For a share: the cases of which it was counted in one replication.
    pub(crate) fn trials(&self, observed: &Observed) -> u64 {
        match self.row.figure {
            Some(Figure::Recovered) => self.value(observed).is_some().into(),
            _ if self.is_weighted() => self.weight(observed),
            _ => 0,
        }
    }

    /// Whether it also has a value in a part of a replication, as a maximum has not.
    pub(crate) fn is_in_sections(&self) -> bool {
        self.row.is_in_sections()
    }

    /// Whether a part of a replication has enough data for the figure: five answers above a quantile. With
    /// fewer, von Neumann's test of far quantiles sees mostly noise (docs/statistics.md).
    pub(crate) fn fills(&self, section: &Observed) -> bool {
        let Some(Statistic::Quantile(quantile)) = self.row.statistic else {
            return true;
        };
        let above = 1.0 - quantile.probability();
        let workload = section.workloads.get(self.number);
        workload.is_some_and(|w| w.fates.requests.succeeded() as f64 * above >= 5.0)
    }
}

/// The position of the metric with this name, or with this path in the JSON of results.
pub fn find_metric(metrics: &[Metric], word: &str) -> Option<usize> {
    let position = |name: &str| metrics.iter().position(|metric| metric.name == name);
    position(word).or_else(|| position(&plain_name(word)))
}

/// The position of a metric, or the error for a name that the user has given.
pub fn require_metric(metrics: &[Metric], word: &str) -> Result<usize, StudyError> {
    find_metric(metrics, word).ok_or_else(|| no_metric(word, metrics))
}

/// For one unknown name or several.
pub fn no_metrics(names: Vec<&String>, known: &[Metric]) -> StudyError {
    match Vec::from_iter(names.into_iter().unique())[..] {
        [name] => no_metric(name, known),
        ref names => StudyError::NoMetrics {
            names: names.iter().copied().cloned().collect(),
            known: known.iter().map(|metric| metric.name.clone()).collect(),
        },
    }
}

pub fn no_metric(name: &str, known: &[Metric]) -> StudyError {
    StudyError::NoMetric {
        name: name.to_owned(),
        known: known.iter().map(|metric| metric.name.clone()).collect(),
    }
}

/// Whether the metric with this name belongs to a workload; all others begin with the kind of component.
pub fn is_of_workload(name: &str) -> bool {
    MetricKey::parse(name).map_or(Kind::of_subject(name).0, |key| key.kind) == Kind::Workload
}

/// The name of a metric, given that name or its path in the JSON of results, which may begin with `workloads.`
/// and has units in its keys.
pub fn plain_name(word: &str) -> String {
    MetricKey::parse(word).map_or_else(|| word.to_owned(), |key| key.to_string())
}
