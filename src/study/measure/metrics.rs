//! The figures of a model by name, such as `shoppers.latency.p99`, for sweeps and comparisons.

use super::figures::{kind, kinds_of_metrics};
use crate::StudyError;
use crate::measure::figures::times::Statistic;
use crate::measure::figures::{ModelParts, Row, kinds};
use crate::measure::observed::Observed;
use crate::measure::wanted::{Scope, Wanted};
use crate::record::Harm;
use cluster::World;
use itertools::Itertools;
use model::Model;
use std::sync::LazyLock;

pub(crate) use crate::record::unit::{Better, Unit};

/// A figure of a model.
#[derive(Clone, PartialEq, Debug)]
pub struct Metric {
    /// The name in an experiment.
    pub name: String,
    /// Its unit.
    pub unit: Unit,
    /// Whether more of it is better, worse, or neither.
    pub better: Better,
    /// The key of the kind of the measured component.
    kind: &'static str,
    row: &'static Row,
    /// The position of the measured component among its kind.
    number: usize,
}

/// What a metric is computed from, which decides how it gets its interval.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Basis {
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
pub(crate) enum Timed {
    /// The latencies of the workload at this position.
    Latency(usize),
    /// The delays of the message queue at this position.
    Delay(usize),
    /// The times until orders were complete.
    Completion,
}

impl Metric {
    /// Metrics of a model, without simulating it.
    pub(crate) fn of(model: &Model, wanted: &Wanted) -> Vec<Self> {
        let world = World::new(model, model.run.seed, 0);
        let parts = ModelParts::of(model, &world);
        world.discard();
        Self::of_parts(&parts, wanted)
    }

    /// Kind by kind, in the same order whichever are wanted.
    pub(crate) fn of_parts(parts: &ModelParts<'_>, wanted: &Wanted) -> Vec<Self> {
        let is_named = |start: &str| wanted.names.iter().any(|name| name.starts_with(start));
        let mut all = Vec::new();
        for (at, kind) in kinds_of_metrics().iter().enumerate() {
            let (usual, every) = (&wanted.scope.rows()[at], &Scope::All.rows()[at]);
            let has_names = is_named(kind.key);
            if usual.is_empty() && !has_names {
                continue;
            }
            for (number, subject) in kind.subjects(parts) {
                let start = kind.prefix(&subject);
                let has_names = has_names && is_named(&start);
                for &row in if has_names { every } else { usual } {
                    if row.is_of_cascade && !wanted.has_cascade || !row.applies_to(parts, number) {
                        continue;
                    }
                    let name = [&*start, &row.name].concat();
                    if !has_names || usual.contains(&row) || wanted.names.contains(&name) {
                        all.push(Self {
                            name,
                            unit: row.unit,
                            better: row.better,
                            kind: kind.key,
                            row,
                            number,
                        });
                    }
                }
            }
        }
        all
    }

    /// Whether it may be computed from the windows of resources.
    pub(crate) fn may_need_windows(&self) -> bool {
        !Scope::Resources.has(self.kind, self.row)
    }

    /// If it measures a harm: what suffers it, such as `queues.mail`, and its kind.
    pub(crate) fn harm(&self) -> Option<(&str, Harm)> {
        let harm = Harm::of_figure(self.kind, &self.row.key)?;
        Some((self.name.rsplit_once('.')?.0, harm))
    }

    /// Whether it measures a cascade or a recovery.
    pub(crate) fn is_of_cascade(&self) -> bool {
        self.row.is_of_cascade
    }

    /// Whether it is the share of replications that recover.
    pub(crate) fn is_recovered(&self) -> bool {
        self.row.is_of_cascade && self.row.key == "recovered"
    }

    /// The key of its kind, and its name within its component: `("workloads", "latency.p99")`.
    pub(crate) fn figure(&self) -> (&'static str, &'static str) {
        (self.kind, &self.row.name)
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
    pub(crate) fn value(&self, observed: &Observed) -> Option<f64> {
        self.row.metric(observed, self.number)
    }

    pub(crate) fn basis(&self) -> Basis {
        let (key, latency) = (self.row.key.as_str(), Timed::Latency(self.number));
        match (self.kind, self.row.statistic) {
            _ if self.is_recovered() => Basis::Share(None),
            ("workloads", Some(statistic)) => Basis::Time(latency, statistic),
            ("workloads", _) if key == "throughput" => Basis::Throughput,
            ("workloads", _) if key.starts_with("keys.") || self.harm().is_some() => Basis::Other,
            ("workloads", _) if self.unit == Unit::Ratio => Basis::Share(Some(latency)),
            ("queues", Some(statistic)) if key.starts_with("delay") => {
                Basis::Time(Timed::Delay(self.number), statistic)
            }
            ("orders", Some(statistic)) => Basis::Time(Timed::Completion, statistic),
            _ if self.row.is_share() => Basis::Share(None),
            _ => Basis::Other,
        }
    }

    /// For a share: the cases of which it was counted in one replication. Otherwise 0.
    pub(crate) fn trials(&self, observed: &Observed) -> u64 {
        if self.is_recovered() {
            return self.value(observed).is_some().into();
        }
        if self.kind == "workloads" && self.row.key == "availability" {
            return observed.workloads[self.number].judged();
        }
        self.row.cases(observed, self.number).unwrap_or_default() as u64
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
        workload.is_some_and(|w| w.requests.succeeded() as f64 * above >= 5.0)
    }
}

/// The position of the metric with this name, or with this path in the JSON of results.
pub fn find_metric(metrics: &[Metric], word: &str) -> Option<usize> {
    let position = |name: &str| metrics.iter().position(|metric| metric.name == name);
    position(word).or_else(|| position(&plain_name(word)))
}

/// The position of a metric, or the error for a name that the user has given.
pub(crate) fn require_metric(metrics: &[Metric], word: &str) -> Result<usize, StudyError> {
    find_metric(metrics, word).ok_or_else(|| StudyError::no_metric(word, metrics))
}

impl StudyError {
    /// For one unknown name or several.
    pub(crate) fn no_metrics(names: Vec<&String>, known: &[Metric]) -> Self {
        match Vec::from_iter(names.into_iter().unique())[..] {
            [name] => Self::no_metric(name, known),
            ref names => Self::NoMetrics {
                names: names.iter().copied().cloned().collect(),
                known: known.iter().map(|metric| metric.name.clone()).collect(),
            },
        }
    }

    pub(crate) fn no_metric(name: &str, known: &[Metric]) -> Self {
        Self::NoMetric {
            name: name.to_owned(),
            known: known.iter().map(|metric| metric.name.clone()).collect(),
        }
    }
}

/// Whether the metric with this name belongs to a workload; all others begin with the kind of component.
pub fn is_of_workload(name: &str) -> bool {
    let first = name.split('.').next();
    // A workload may be called `cascade`.
    let is_cascade = |rest| kind("cascade").rows.iter().any(|row| row.name == rest);
    kinds().iter().all(|kind| first != Some(kind.key))
        && !name.strip_prefix("cascade.").is_some_and(is_cascade)
}

/// The name of a metric, given that name or its path in the JSON of results, which may begin with `workloads.`
/// and has units in its keys.
pub(crate) fn plain_name(word: &str) -> String {
    static RENAMED: LazyLock<Vec<&Row>> = LazyLock::new(|| {
        let rows = Scope::All.rows().iter().flatten().copied();
        rows.filter(|row| row.key != row.name).collect()
    });
    let word = word.strip_prefix("workloads.").unwrap_or(word);
    let mut of = RENAMED.iter().filter_map(|row| {
        let start = word.strip_suffix(&row.key)?;
        start.ends_with('.').then(|| format!("{start}{}", row.name))
    });
    of.next().unwrap_or_else(|| word.to_owned())
}

/// Whether the metric with this name measures a cascade or a recovery.
pub(crate) fn is_of_cascade(name: &str) -> bool {
    let Some((subject, last)) = name.rsplit_once('.') else {
        return false;
    };
    let is_among = |key| {
        kind(key)
            .rows
            .iter()
            .any(|row| row.is_of_cascade && row.name == last)
    };
    is_among("workloads") || subject == "cascade" && is_among("cascade")
}
