//! The sums and means of a run's replications so far, so that these need not be kept.
//!
//! Replications are added in their order, whichever thread ran them, so that floating-point sums have the same bytes.

use crate::figures::{Aggregation, ComponentKind, ModelParts, Row, kinds};
use crate::metrics::Metric;
use crate::observed::Observed;
use crate::sample::Tally;
use model::Model;
use sorted::SortedMap;
use stats::Ratio;

pub struct Totals {
    pub tally: Tally,
    /// By metric.
    pub metrics: Vec<Ratio>,
    pub rows: RowTotals,
}

/// By the key of a kind and the number of a component, and then in the order of the kind's rows.
#[derive(Default)]
pub struct RowTotals(SortedMap<(&'static str, usize), Vec<Total>>);

/// One row of one component.
#[derive(Clone, Copy)]
pub(crate) enum Total {
    /// It is neither summed nor averaged, or the component lacks it.
    Unused,
    /// `None` if no replication has a value.
    Sum(Option<u64>),
    Mean(Ratio),
    Highest(Option<f64>),
}

impl Totals {
    pub fn new(model: &Model) -> Self {
        Self {
            tally: Tally::new(model),
            metrics: Vec::new(),
            rows: RowTotals::default(),
        }
    }

    /// Adds the next replications. The metrics must be the same each time.
    pub fn add(&mut self, parts: &ModelParts<'_>, metrics: &[Metric], replications: &[Observed]) {
        self.tally.count(parts.model, metrics, replications);
        self.metrics.resize(metrics.len(), Ratio::default());
        for (ratio, metric) in self.metrics.iter_mut().zip(metrics) {
            for one in replications {
                if let Some(value) = metric.value(one) {
                    ratio.add(value, metric.weight(one));
                }
            }
        }
        for kind in kinds() {
            for (number, _) in kind.subjects(parts) {
                let empty = || {
                    kind.rows
                        .iter()
                        .map(|row| Total::empty(row, parts, number))
                        .collect()
                };
                let totals = self.rows.0.entry((kind.key, number)).or_insert_with(empty);
                for (total, row) in totals.iter_mut().zip(&kind.rows) {
                    total.add(row, number, replications);
                }
            }
        }
    }
}

impl RowTotals {
    /// Each row of a component with its total.
    pub(crate) fn of(
        &self,
        kind: &'static ComponentKind,
        number: usize,
    ) -> impl Iterator<Item = (&'static Row, Total)> {
        kind.rows
            .iter()
            .zip(self.0[&(kind.key, number)].iter().copied())
    }
}

impl Total {
    fn empty(row: &Row, parts: &ModelParts<'_>, number: usize) -> Self {
        match row.aggregation {
            Aggregation::OneKind => Self::Sum(None),
            Aggregation::Sum if row.applies_to(parts, number) => Self::Sum(None),
            Aggregation::Mean if row.applies_to(parts, number) => Self::Mean(Ratio::default()),
            Aggregation::Highest => Self::Highest(None),
            _ => Self::Unused,
        }
    }

    fn add(&mut self, row: &Row, number: usize, replications: &[Observed]) {
        match self {
            Self::Unused => {}
            Self::Sum(sum) => {
                for count in replications.iter().filter_map(|one| row.value(one, number)) {
                    *sum.get_or_insert(0) += count as u64;
                }
            }
            Self::Highest(highest) => {
                let values = replications.iter().filter_map(|one| row.value(one, number));
                *highest = values.chain(*highest).reduce(f64::max);
            }
            Self::Mean(ratio) => {
                let divisor = row.divisor();
                for one in replications {
                    if let Some(value) = row.metric(one, number) {
                        ratio.add(value / divisor, row.weight(one, number));
                    }
                }
            }
        }
    }
}
