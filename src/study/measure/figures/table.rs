//! A table of figures: what a kind and each of its rows provide.

use super::ModelParts;
use super::times::Statistic;
use crate::key::Figure;
use crate::metrics::{Better, Unit};
use crate::observed::{Observed, per};
use serde_json::{Value as Json, json};
use std::fmt;

/// A kind of measured component, such as message queues, and its figures.
pub struct ComponentKind {
    /// The key of these components in results: `queues`.
    pub key: &'static str,
    /// The name of a single one: `queue`.
    pub singular: &'static str,
    /// In the order of the JSON.
    pub rows: Vec<Row>,
    /// A sentence about the kind.
    pub(crate) about: &'static str,
    /// The names of the components of this kind in a model, by their positions in [`Observed`]; `None` for one without
    /// figures.
    pub(crate) names: fn(&ModelParts<'_>) -> Vec<Option<String>>,
}

/// A figure.
pub struct Row {
    /// Its path in the JSON: `latency_ms.p99`.
    pub key: String,
    /// Its name as a metric, after that of the component: `latency.p99`.
    pub name: String,
    /// Its unit as a metric. In the JSON, keys that end with `_s` are in seconds.
    pub unit: Unit,
    /// The direction in which it should change.
    pub better: Better,
    /// A sentence about its meaning.
    pub help: &'static str,
    /// `None` if only users ask for it.
    pub(crate) figure: Option<Figure>,
    pub(crate) aggregation: Aggregation,
    /// If not every component has it: those that do.
    pub(super) only: Option<Condition>,
    /// If it is absent from the JSON when nothing was measured: when something is.
    pub(crate) measured: Option<&'static str>,
    /// Whether it grows with the measured time.
    pub(super) is_total: bool,
    /// Whether it measures a cascade or a recovery.
    pub is_of_cascade: bool,
    /// If it belongs to a distribution of times: which part.
    pub(crate) statistic: Option<Statistic>,
    pub(super) value: Getter,
    /// As a metric, a count can be a share of another count.
    pub(super) denominator: Option<Getter>,
    /// For any other share or mean: the cases that it was taken over.
    pub(super) cases: Option<Getter>,
}

pub(super) type Getter = Box<dyn Fn(&Observed, usize) -> Option<f64> + Send + Sync>;
pub(super) type IsThere = Box<dyn Fn(&ModelParts<'_>, usize) -> bool + Send + Sync>;
pub(super) type LabelGetter = fn(&ModelParts<'_>, &Observed, usize) -> Option<record::Value>;

pub(super) struct Condition {
    pub(super) words: &'static str,
    pub(super) is_there: IsThere,
}

/// How the values of replications are combined in the JSON.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Aggregation {
    /// A whole number, added up.
    Sum,
    /// The mean and its interval.
    Mean,
    /// One number for all replications together, as if they were one.
    Pooled,
    /// The highest value of any replication. It is no metric, as it grows with their number.
    Highest,
    /// The counts of the rows below it: `failed` has `failed.timeout` and so on.
    Kinds,
    /// It is in the record of the row above it, and otherwise only a metric.
    OneKind,
    /// A setting of the model, or what the first replication names. It is no metric, but a value of this JSON type.
    Label(&'static str, LabelGetter),
}

impl ComponentKind {
    /// The figure with this key.
    ///
    /// # Panics
    /// When there is none.
    pub fn row(&self, key: &str) -> &Row {
        let row = self.rows.iter().find(|row| row.key == key);
        row.unwrap_or_else(|| panic!("`{}` have no metric `{key}`", self.key))
    }

    /// The components of this kind that have figures: the position of each in [`Observed`], and its name in results.
    pub(crate) fn subjects(
        &self,
        parts: &ModelParts<'_>,
    ) -> impl Iterator<Item = (usize, String)> + use<> {
        let names = (self.names)(parts).into_iter().enumerate();
        names.filter_map(|(number, name)| Some((number, name?)))
    }

    /// The name of a metric: `queues.jobs.depth.max`. Those of workloads begin with the name of the workload.
    pub fn metric(&self, subject: &str, row: &Row) -> String {
        self.subject(subject) + "." + &row.name
    }

    /// How the names of the metrics of a component begin: `queues.jobs`.
    pub(crate) fn subject(&self, subject: &str) -> String {
        match (self.key, subject) {
            (only, "") | ("workloads", only) => only.to_owned(),
            (kind, _) => format!("{kind}.{subject}"),
        }
    }

    /// The JSON Schema of the figures of one component, given that of an estimate.
    pub(crate) fn schema(&self, estimate: &Json) -> Json {
        let mut schema = json!({"type": "object", "description": self.about});
        for row in self.rows.iter().filter(|row| row.is_recorded()) {
            let mut object = &mut schema;
            for key in row.key.split('.') {
                if row.only.is_none() && row.measured.is_none() {
                    require(object, key);
                }
                object = &mut object["properties"][key];
                if object.is_null() {
                    *object = json!({"type": "object"});
                }
            }
            let count = json!({"type": "integer", "minimum": 0});
            *object = match row.aggregation {
                Aggregation::Sum | Aggregation::OneKind => count,
                Aggregation::Mean => estimate.clone(),
                Aggregation::Pooled | Aggregation::Highest => json!({"type": ["number", "null"]}),
                Aggregation::Kinds => json!({"type": "object", "additionalProperties": count}),
                Aggregation::Label(json_type, _) => json!({"type": json_type}),
            };
            object["description"] = row.meaning().into();
        }
        schema
    }
}

/// Marks a key of an object as required.
fn require(schema: &mut Json, key: &str) {
    if schema["required"].is_null() {
        schema["required"] = json!([]);
    }
    if let Some(required) = schema["required"].as_array_mut()
        && required.iter().all(|known| known != key)
    {
        required.push(key.into());
    }
}

impl Row {
    /// Whether a component of a model has it.
    pub(crate) fn applies_to(&self, parts: &ModelParts<'_>, number: usize) -> bool {
        let only = self.only.as_ref();
        only.is_none_or(|only| (only.is_there)(parts, number))
    }

    pub fn is_metric(&self) -> bool {
        !matches!(
            self.aggregation,
            Aggregation::Label(..) | Aggregation::Highest
        )
    }

    pub(crate) fn is_recorded(&self) -> bool {
        !matches!(self.aggregation, Aggregation::OneKind)
    }

    /// The value in one replication; `None` where nothing was measured.
    pub fn value(&self, observed: &Observed, number: usize) -> Option<f64> {
        (self.value)(observed, number)
    }

    /// The value as a metric.
    pub(crate) fn metric(&self, observed: &Observed, number: usize) -> Option<f64> {
        let value = self.value(observed, number)?;
        match &self.denominator {
            Some(denominator) => per(value, denominator(observed, number)?),
            None => Some(value),
        }
    }

    /// The cases that its value was taken over, which are its weight among replications; 1 if it counts none.
    pub(crate) fn weight(&self, observed: &Observed, number: usize) -> u64 {
        match self.cases.as_ref().or(self.denominator.as_ref()) {
            Some(cases) => cases(observed, number).unwrap_or_default() as u64,
            None => 1,
        }
    }

    pub fn is_weighted(&self) -> bool {
        self.cases.is_some() || self.is_share()
    }

    /// The divisor of its value in the JSON, which has seconds if the key says so.
    pub(crate) fn divisor(&self) -> f64 {
        if self.key.ends_with("_s") { 1e3 } else { 1.0 }
    }

    /// Whether it also has a value for a part of a replication: counts and extremes have none.
    pub(crate) fn is_in_sections(&self) -> bool {
        let is_mean = matches!(self.aggregation, Aggregation::Mean | Aggregation::Pooled);
        let is_extreme = self.statistic.is_some_and(Statistic::is_extreme);
        (self.is_share() || is_mean && !is_extreme) && !self.is_total
    }

    /// The components that have it, if not all do: "where …", "with …".
    pub(crate) fn only(&self) -> Option<&'static str> {
        let only = self.only.as_ref().map(|only| only.words);
        only.or(self.measured)
    }

    /// Whether its metric is a share of counted cases.
    pub fn is_share(&self) -> bool {
        self.denominator.is_some()
    }

    /// What it means, and which components have it.
    pub fn meaning(&self) -> String {
        match self.only() {
            Some(words) => format!("{}; only {words}", self.help),
            None => self.help.to_owned(),
        }
    }
}

impl fmt::Debug for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.key)
    }
}

impl PartialEq for Row {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}
