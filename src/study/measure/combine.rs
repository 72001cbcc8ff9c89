//! Combines all replications into the record of a run: sums, means and their intervals.

use crate::measure::figures::{Aggregation, ComponentKind, ModelParts, Row};
use crate::measure::observed::{Observed, Pooled};
use crate::measure::totals::{RowTotals, Total};
use crate::record::{Entry, Estimate, MetricRecord, RunRecord, Value};
use clock::Duration;
use std::collections::BTreeMap;

/// All replications of a model.
pub(crate) struct Combined<'a> {
    pub(crate) parts: &'a ModelParts<'a>,
    /// The first replication, which gives what cannot be added, such as names and the times of faults.
    pub(crate) first: &'a Observed,
    pub(crate) pooled: Pooled,
    /// All replications as if they were one.
    pub(crate) all: Observed,
    pub(crate) window: Duration,
    pub(crate) warmup: Duration,
}

impl Combined<'_> {
    /// The figures of all components of a kind with their names, in the order of the model.
    pub(crate) fn entries(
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

impl RunRecord {
    /// The components of a kind by their names, and their figures.
    pub fn of(&self, kind: &ComponentKind) -> Vec<(String, &Entry)> {
        let by_name = match kind.key {
            "workloads" => &self.workloads,
            "services" => &self.services,
            "nodes" => &self.nodes,
            "pools" => &self.pools,
            "calls" => &self.calls,
            "transactions" => &self.transactions,
            "groups" => &self.groups,
            "discovery" => &self.discovery,
            "stores" => &self.stores,
            "queues" => &self.queues,
            "queue_workloads" => &self.queue_workloads,
            "cascade" => return Vec::new(),
            "orders" => {
                let orders = self.orders.iter();
                return orders
                    .map(|orders| (orders.word("workload").to_owned(), orders))
                    .collect();
            }
            _ => {
                let changes = self.deployments.iter();
                return changes.map(|change| (change.label(), change)).collect();
            }
        };
        let by_name = by_name.iter();
        by_name.map(|(name, entry)| (name.clone(), entry)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::metrics::Unit;

    fn of(values: &[f64], unit: Unit) -> Estimate {
        Estimate::of(&values.iter().copied().collect(), unit)
    }

    #[test]
    fn estimates_by_hand() {
        // Mean 0.5, s² = 0.01, half-width 4.30265 × 0.1/√3 = 0.248414.
        let found = of(&[0.4, 0.5, 0.6], Unit::Ratio);
        assert!((found.mean.unwrap() - 0.5).abs() < 1e-12);
        assert!((found.low.unwrap() - 0.251586).abs() < 1e-6);
        assert!((found.high.unwrap() - 0.748414).abs() < 1e-6);
        let single = of(&[0.9], Unit::Ratio);
        assert_eq!(
            (single.mean, single.low, single.high),
            (Some(0.9), None, None)
        );
        assert_eq!(of(&[], Unit::Ratio), Estimate::default());
    }

    #[test]
    fn intervals_stay_in_the_range_of_their_unit() {
        // Mean 0.75, half-width 12.7062 × 0.25 > 3.
        let found = of(&[0.5, 1.0], Unit::Ratio);
        assert_eq!((found.low, found.high), (Some(0.0), Some(1.0)));
        let times = of(&[1.0, 9.0], Unit::Milliseconds);
        assert_eq!(times.low, Some(0.0));
        assert!(times.high.unwrap() > 50.0);
    }
}
