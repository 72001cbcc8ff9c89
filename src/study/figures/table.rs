//! A table of figures: how a row is declared, and what it provides.

use super::bulkhead::Places;
use super::times::{Part, Times};
use crate::metrics::{Better, Unit};
use crate::observed::{Observed, per};
use crate::record;
use cluster::TransactionStep;
use model::Model;
use policy::Outcome;
use serde_json::{Value as Json, json};
use std::fmt;

/// A kind of measured thing, such as message queues, and its figures.
pub struct Kind {
    /// The key of these things in results: `queues`.
    pub key: &'static str,
    /// The name of a single one: `queue`.
    pub one: &'static str,
    /// In the order of the JSON.
    pub rows: Vec<Row>,
    /// A sentence about the kind.
    pub(crate) about: &'static str,
    /// The things of this kind in a model, in its order.
    pub(crate) subjects: fn(&Parts<'_>) -> Vec<Subject>,
}

/// One measured thing.
pub(crate) struct Subject {
    /// Its position among its kind in [`Observed`].
    pub(crate) number: usize,
    /// Its key in results, and in the names of metrics.
    pub(crate) name: String,
}

/// The parts of a model, as far as figures need them.
#[derive(Clone, Copy)]
pub(crate) struct Parts<'a> {
    pub(crate) model: &'a Model,
    /// `caller->service.endpoint`; those of workloads come first.
    pub(crate) edges: &'a [String],
    /// The bulkheads of each edge.
    pub(crate) pools: &'a [Option<Places>],
    pub(crate) transactions: &'a [TransactionStep],
}

/// A figure.
pub struct Row {
    /// Its path in the JSON: `latency_ms.p99`.
    pub key: String,
    /// Its name as a metric, after that of the thing: `latency.p99`.
    pub name: String,
    /// Its unit as a metric. In the JSON, keys that end with `_s` are in seconds.
    pub unit: Unit,
    /// The direction in which it should change.
    pub better: Better,
    /// A sentence about its meaning.
    pub help: &'static str,
    pub(crate) over: Aggregation,
    /// If not every thing has it: those that do.
    only: Option<Condition>,
    /// If it is absent from the JSON when nothing was measured: when something is.
    pub(crate) measured: Option<&'static str>,
    /// If it belongs to a distribution of times: which part.
    pub(crate) part: Option<Part>,
    value: Get,
    /// As a metric, a count can be a share of another count.
    whole: Option<Get>,
}

type Get = Box<dyn Fn(&Observed, usize) -> Option<f64> + Send + Sync>;
type Given = fn(&Parts<'_>, usize) -> Option<record::Value>;

struct Condition {
    words: &'static str,
    is_there: fn(&Parts<'_>, usize) -> bool,
}

/// How the values of replications are combined in the JSON.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Aggregation {
    /// A whole number, added up.
    Sum,
    /// The mean and its interval.
    Mean,
    /// One number for all replications together, as if they were one.
    All,
    /// The counts of the rows below it: `failed` has `failed.timeout` and so on.
    Kinds,
    /// It is in the record of the row above it, and otherwise only a metric.
    OfKinds,
    /// A setting of the model, which is no metric: a value of this JSON type.
    Given(&'static str, Given),
}

impl Kind {
    /// The figure with this key.
    ///
    /// # Panics
    /// When there is none.
    pub fn row(&self, key: &str) -> &Row {
        let row = self.rows.iter().find(|row| row.key == key);
        row.unwrap_or_else(|| panic!("`{}` have no figure `{key}`", self.key))
    }

    /// The name of a metric: `queues.jobs.depth.max`. Those of workloads begin with the name of the workload.
    pub fn metric(&self, subject: &str, row: &Row) -> String {
        let kind = if self.key == "workloads" {
            ""
        } else {
            self.key
        };
        let parts = [kind, subject, &row.name].into_iter();
        let parts: Vec<&str> = parts.filter(|part| !part.is_empty()).collect();
        parts.join(".")
    }

    /// The JSON Schema of the figures of one thing, given that of an estimate.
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
            *object = match row.over {
                Aggregation::Sum | Aggregation::OfKinds => count,
                Aggregation::Mean => estimate.clone(),
                Aggregation::All => json!({"type": ["number", "null"]}),
                Aggregation::Kinds => json!({"type": "object", "additionalProperties": count}),
                Aggregation::Given(json_type, _) => json!({"type": json_type}),
            };
            object["description"] = row.meaning().into();
        }
        schema
    }
}

#[cfg(test)]
impl Kind {
    /// The figure with this key of the first thing in one replication.
    pub(super) fn value(&self, observed: &Observed, key: &str) -> Option<f64> {
        self.row(key).value(observed, 0)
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

impl Subject {
    /// All things of a kind, by their names.
    pub(crate) fn all<'a>(names: impl Iterator<Item = &'a String>) -> Vec<Self> {
        let numbered = names.cloned().enumerate();
        numbered
            .map(|(number, name)| Self { number, name })
            .collect()
    }
}

impl Row {
    /// Whether a thing of a model has it.
    pub(crate) fn is_of(&self, parts: &Parts<'_>, number: usize) -> bool {
        let only = self.only.as_ref();
        only.is_none_or(|only| (only.is_there)(parts, number))
    }

    pub(crate) fn is_metric(&self) -> bool {
        !matches!(self.over, Aggregation::Given(..))
    }

    pub(crate) fn is_recorded(&self) -> bool {
        !matches!(self.over, Aggregation::OfKinds)
    }

    /// The value in one replication; `None` where nothing was measured.
    pub(crate) fn value(&self, observed: &Observed, number: usize) -> Option<f64> {
        (self.value)(observed, number)
    }

    /// The value as a metric.
    pub(crate) fn metric(&self, observed: &Observed, number: usize) -> Option<f64> {
        let value = self.value(observed, number)?;
        match &self.whole {
            Some(whole) => per(value, whole(observed, number)?),
            None => Some(value),
        }
    }

    /// The divisor of its value in the JSON, which has seconds if the key says so.
    pub(crate) fn divisor(&self) -> f64 {
        if self.key.ends_with("_s") { 1e3 } else { 1.0 }
    }

    /// Whether it also has a value for a part of a replication: counts and extremes have none.
    pub(crate) fn is_of_parts(&self) -> bool {
        let is_mean = matches!(self.over, Aggregation::Mean | Aggregation::All);
        let is_extreme = self.part.is_some_and(Part::is_extreme);
        self.is_share() || is_mean && !is_extreme
    }

    /// The things that have it, if not all do: "where …", "with …".
    pub(crate) fn only(&self) -> Option<&'static str> {
        let only = self.only.as_ref().map(|only| only.words);
        only.or(self.measured)
    }

    /// Whether it is a count in the JSON, and a share of another count as a metric.
    pub(crate) fn is_share(&self) -> bool {
        self.whole.is_some()
    }

    /// What it means, and which things have it.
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

/// Rows that are being declared; `S` is what one replication measured of a thing.
pub(super) struct Table<S> {
    rows: Vec<Row>,
    of: fn(&Observed, usize) -> Option<&S>,
}

impl<S: 'static> Table<S> {
    pub(super) fn new(of: fn(&Observed, usize) -> Option<&S>) -> Self {
        let rows = Vec::new();
        Self { rows, of }
    }

    pub(super) fn finish(self) -> Vec<Row> {
        self.rows
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    /// The rows from this one on.
    pub(super) fn from(&mut self, first: usize) -> Declared<'_> {
        Declared(&mut self.rows[first..])
    }

    /// A setting of the model, as a value of this JSON type.
    pub(super) fn given(
        &mut self,
        key: &str,
        json_type: &'static str,
        given: Given,
    ) -> Declared<'_> {
        let over = Aggregation::Given(json_type, given);
        self.row(key, Unit::Count, Better::Neither, over, |_| None)
    }

    /// A count that is added up over replications.
    pub(super) fn sum(&mut self, key: &str, better: Better, count: fn(&S) -> u64) -> Declared<'_> {
        self.row(key, Unit::Count, better, Aggregation::Sum, move |s| {
            Some(count(s) as f64)
        })
    }

    /// The same, if some replications may have no value.
    pub(super) fn sum_if(
        &mut self,
        key: &str,
        better: Better,
        count: fn(&S) -> Option<u64>,
    ) -> Declared<'_> {
        self.row(key, Unit::Count, better, Aggregation::Sum, move |s| {
            count(s).map(|n| n as f64)
        })
    }

    /// A count that is part of another one. The metric is the share.
    pub(super) fn share(
        &mut self,
        key: &str,
        better: Better,
        count: fn(&S) -> u64,
        whole: fn(&S) -> u64,
    ) -> Declared<'_> {
        let whole = self.value(move |s| Some(whole(s) as f64));
        let row = self.row(key, Unit::Ratio, better, Aggregation::Sum, move |s| {
            Some(count(s) as f64)
        });
        row.0[0].whole = Some(whole);
        row
    }

    /// Failures by their kind, given the number of each outcome. The metrics are shares of all that ended.
    pub(super) fn failures(&mut self, key: &str, ended: fn(&S) -> &Ended) -> Declared<'_> {
        let first = self.rows.len();
        let all = |ended: &Ended| ended.iter().sum::<u64>() as f64;
        let failed = move |s: &S| {
            let kinds = Outcome::FAILURES.iter();
            Some(kinds.map(|kind| ended(s)[*kind as usize]).sum::<u64>() as f64)
        };
        self.row(key, Unit::Ratio, Better::Less, Aggregation::Kinds, failed);
        for kind in Outcome::FAILURES {
            let key = format!("{key}.{}", kind.name());
            let of_kind = move |s: &S| Some(ended(s)[kind as usize] as f64);
            self.row(
                &key,
                Unit::Ratio,
                Better::Less,
                Aggregation::OfKinds,
                of_kind,
            );
        }
        for at in first..self.rows.len() {
            self.rows[at].whole = Some(self.value(move |s| Some(all(ended(s)))));
        }
        Declared(&mut self.rows[first..])
    }

    /// A figure with a mean over replications, and an interval.
    pub(super) fn mean(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        value: fn(&S) -> Option<f64>,
    ) -> Declared<'_> {
        self.row(key, unit, better, Aggregation::Mean, value)
    }

    /// A figure that is computed for all replications together.
    pub(super) fn of_all(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        value: fn(&S) -> Option<f64>,
    ) -> Declared<'_> {
        self.row(key, unit, better, Aggregation::All, value)
    }

    /// These parts of a distribution of times, each with a mean over replications and an interval.
    pub(super) fn times(
        &mut self,
        key: &str,
        parts: &[Part],
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        self.distribution(key, parts, Aggregation::Mean, times)
    }

    /// These parts of the distribution of the times of all replications together.
    pub(super) fn times_of_all(
        &mut self,
        key: &str,
        parts: &[Part],
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        self.distribution(key, parts, Aggregation::All, times)
    }

    fn distribution(
        &mut self,
        key: &str,
        parts: &[Part],
        over: Aggregation,
        times: fn(&S) -> Option<Times>,
    ) -> Declared<'_> {
        let first = self.rows.len();
        for part in parts.iter().copied() {
            let key = format!("{key}.{}", part.name());
            let value = move |s: &S| Some(part.of(&times(s)?));
            let row = self.row(&key, Unit::Milliseconds, Better::Less, over, value);
            row.0[0].part = Some(part);
        }
        Declared(&mut self.rows[first..])
    }

    fn value(&self, value: impl Fn(&S) -> Option<f64> + Send + Sync + 'static) -> Get {
        let of = self.of;
        Box::new(move |observed, number| value(of(observed, number)?))
    }

    fn row(
        &mut self,
        key: &str,
        unit: Unit,
        better: Better,
        over: Aggregation,
        value: impl Fn(&S) -> Option<f64> + Send + Sync + 'static,
    ) -> Declared<'_> {
        let row = Row {
            key: key.to_owned(),
            name: without_units(key),
            unit,
            better,
            help: "",
            over,
            only: None,
            measured: None,
            part: None,
            value: self.value(value),
            whole: None,
        };
        self.rows.push(row);
        let last = self.rows.len() - 1;
        Declared(&mut self.rows[last..])
    }
}

/// How many ended with each outcome, by the number of the outcome.
pub(crate) type Ended = [u64; Outcome::ALL.len()];

/// Rows that were declared together.
pub(super) struct Declared<'a>(&'a mut [Row]);

impl Declared<'_> {
    pub(super) fn help(self, help: &'static str) -> Self {
        self.each(|row| row.help = help)
    }

    /// Sets its name as a metric, if that is not its key without units.
    pub(super) fn named(self, name: &'static str) -> Self {
        self.each(|row| row.name = name.to_owned())
    }

    /// Not every thing has it. `words` says which ones do: "where …", "with …".
    pub(super) fn only(self, words: &'static str, is_there: fn(&Parts<'_>, usize) -> bool) -> Self {
        self.each(|row| row.only = Some(Condition { words, is_there }))
    }

    /// It is absent from the JSON if nothing was measured. `words` says when something is.
    pub(super) fn only_measured(self, words: &'static str) -> Self {
        self.each(|row| row.measured = Some(words))
    }

    fn each(self, change: impl Fn(&mut Row)) -> Self {
        self.0.iter_mut().for_each(change);
        self
    }
}

/// The name of the metric whose key in the JSON this is: `latency.p99` of `latency_ms.p99`.
pub(super) fn without_units(key: &str) -> String {
    let parts = key.split('.').map(|part| {
        let time = part.strip_suffix("_ms").or(part.strip_suffix("_s"));
        time.unwrap_or(part)
    });
    parts.collect::<Vec<_>>().join(".")
}
