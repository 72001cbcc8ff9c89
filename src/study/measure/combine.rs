//! Combines all replications into the record of a run: sums, means and their intervals.

use crate::figures::{Aggregation, ComponentKind, ModelParts, Row};
use crate::observed::{Observed, Pooled};
use crate::totals::{RowTotals, Total};
use clock::Duration;
use record::{Entry, Estimate, MetricRecord, RunRecord, Value};
use std::collections::BTreeMap;

/// All replications of a model.
pub struct Combined<'a> {
    pub parts: &'a ModelParts<'a>,
    /// The first replication, which gives what cannot be added, such as names and the times of faults.
    pub first: &'a Observed,
    pub pooled: Pooled,
    /// All replications as if they were one.
    pub all: Observed,
    pub window: Duration,
    pub warmup: Duration,
}

impl Combined<'_> {
    /// The figures of all components of a kind with their names, in the order of the model.
    pub fn entries(
        &self,
        kind: &'static ComponentKind,
        totals: &RowTotals,
        metrics: &BTreeMap<String, MetricRecord>,
    ) -> impl Iterator<Item = (String, Entry)> {
        kind.subjects(self.parts).map(move |(number, name)| {
            let metric = |row: &Row| metrics.get(&kind.metric(&name, row)).copied();
            let entry = self.entry(kind, number, totals, metric);
            (name, entry)
        })
    }

    fn entry(
        &self,
        kind: &'static ComponentKind,
        number: usize,
        totals: &RowTotals,
        metric: impl Fn(&Row) -> Option<MetricRecord>,
    ) -> Entry {
        // Their figures are more than means of replications. Only they are looked up, which takes time in a large model.
        let has_objectives = matches!(kind.key, "workloads" | "queues");
        let rows = totals.of(kind, number);
        let rows = rows.filter(|(row, _)| row.applies_to(self.parts, number));
        let figures = rows.filter_map(|(row, total)| {
            let value = match (&row.aggregation, total) {
                (Aggregation::Label(_, label), _) => label(self.parts, self.first, number),
                (Aggregation::Sum, Total::Sum(sum)) => sum.map(Value::Count),
                (Aggregation::Mean, _) if has_objectives && row.divisor() == 1.0 => {
                    metric(row).map(|metric| Value::Estimate(metric.estimate()))
                }
                (_, Total::Mean(ratio)) => {
                    Some(Value::Estimate(Estimate::of(&ratio.summary(), row.unit)))
                }
                (_, Total::Highest(highest)) => highest.map(|_| Value::Number(highest)),
                (Aggregation::Pooled, _) => Some(Value::Number(row.value(&self.all, number))),
                (Aggregation::Kinds, _) => Some(Value::Kinds(kinds(row, totals.of(kind, number)))),
                (
                    Aggregation::OneKind
                    | Aggregation::Sum
                    | Aggregation::Mean
                    | Aggregation::Highest,
                    _,
                ) => None,
            };
            let is_empty = matches!(value, Some(Value::Estimate(Estimate { mean: None, .. })));
            let value = value.filter(|_| !is_empty || row.measured.is_none())?;
            Some((row.key.as_str(), value))
        });
        figures.collect()
    }
}

/// The counts of the kinds that occurred, among the rows of a component.
fn kinds<'r>(all: &Row, rows: impl Iterator<Item = (&'r Row, Total)>) -> BTreeMap<String, u64> {
    let kinds = rows.filter_map(|(row, total)| {
        let name = row.key.strip_prefix(&all.key)?.strip_prefix('.')?;
        match total {
            Total::Sum(Some(count @ 1..)) => Some((name.to_owned(), count)),
            _ => None,
        }
    });
    kinds.collect()
}

/// The components of a kind by their names, and their figures.
pub fn entries<'r>(record: &'r RunRecord, kind: &ComponentKind) -> Vec<(String, &'r Entry)> {
    let by_name = match kind.key {
        "workloads" => &record.workloads,
        "services" => &record.services,
        "nodes" => &record.nodes,
        "pools" => &record.pools,
        "calls" => &record.calls,
        "transactions" => &record.transactions,
        "groups" => &record.groups,
        "discovery" => &record.discovery,
        "stores" => &record.stores,
        "queues" => &record.queues,
        "queue_workloads" => &record.queue_workloads,
        "cascade" => return Vec::new(),
        "orders" => {
            let orders = record.orders.iter();
            return orders
                .map(|orders| (orders.word("workload").to_owned(), orders))
                .collect();
        }
        _ => {
            let changes = record.deployments.iter();
            return changes.map(|change| (change.label(), change)).collect();
        }
    };
    let by_name = by_name.iter();
    by_name.map(|(name, entry)| (name.clone(), entry)).collect()
}
