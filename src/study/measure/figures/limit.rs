//! Concurrency limits, of the callers of an edge or in the admission of a service. They are read at the end of each
//! window.

use super::{ModelParts, Row, Table};
use crate::metrics::Better::Neither;
use crate::metrics::Unit::Count;
use crate::observed::{Observed, per};
use cluster::LimitOwner;

/// Limits are added in so many parts of a request, as whole numbers.
const PARTS: f64 = 1e3;

/// A limit at the end of a window, summed over replications.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct LimitWindow {
    sum: u64,
    /// The replications in which an instance with the limit was up.
    readings: u64,
}

impl LimitWindow {
    pub(crate) fn of(limit: Option<f64>) -> Self {
        Self {
            sum: limit.map_or(0, |limit| (limit * PARTS).round() as u64),
            readings: limit.is_some().into(),
        }
    }

    pub(crate) fn add(&mut self, other: &Self) {
        self.sum += other.sum;
        self.readings += other.readings;
    }

    pub(crate) fn mean(&self) -> Option<f64> {
        per(self.sum as f64 / PARTS, self.readings as f64)
    }
}

/// A limit in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limit {
    mean: f64,
    min: f64,
    max: f64,
}

impl Limit {
    /// `None` if it was read in none of these windows.
    pub(crate) fn of(windows: &[LimitWindow]) -> Option<Self> {
        let values = windows.iter().filter_map(LimitWindow::mean);
        Some(Self {
            mean: per(values.clone().sum(), values.clone().count() as f64)?,
            min: values.clone().reduce(f64::min)?,
            max: values.reduce(f64::max)?,
        })
    }
}

pub(super) fn of_calls() -> Vec<Row> {
    rows(
        |observed, edge| observed.limits.get(&LimitOwner::Call(edge)),
        "with a `concurrency_limit` in the policy",
        |parts, edge| parts.limits.contains(&LimitOwner::Call(edge)),
    )
}

pub(super) fn of_services() -> Vec<Row> {
    rows(
        |observed, s| observed.limits.get(&LimitOwner::Service(s)),
        "with a `concurrency_limit` in `admission`",
        |parts, s| parts.limits.contains(&LimitOwner::Service(s)),
    )
}

fn rows(
    of: fn(&Observed, usize) -> Option<&Limit>,
    only: &'static str,
    is_there: fn(&ModelParts<'_>, usize) -> bool,
) -> Vec<Row> {
    let mut t = Table::new(of);
    t.mean("concurrency_limit.mean", Count, Neither, |it| Some(it.mean));
    t.mean("concurrency_limit.min", Count, Neither, |it| Some(it.min));
    t.mean("concurrency_limit.max", Count, Neither, |it| Some(it.max));
    t.from(0)
        .help("The limit at the ends of the windows, averaged over the instances that keep one")
        .only(only, is_there);
    t.finish()
}
