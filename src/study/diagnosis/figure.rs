//! A measured value with its unit, its subject and its period.

use record::RunRecord;
use record::columns::{Column, Scope, column};
use record::unit::Unit;
use std::ops::Range;

/// One column of `timeseries.csv`, for one component.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Gauge {
    pub(crate) scope: Scope,
    pub(crate) name: String,
    pub(crate) column: Column,
}

impl Gauge {
    pub(crate) fn new(scope: Scope, name: &str, column: Column) -> Self {
        let name = name.to_owned();
        Self {
            scope,
            name,
            column,
        }
    }
}

/// The mean of a gauge over a period. It can only be measured, so its value always belongs to both.
#[derive(Clone, PartialEq, Debug)]
pub struct Figure {
    mean: f64,
    gauge: Gauge,
    period_s: [f64; 2],
}

impl Figure {
    /// `None` if none of these windows has a value.
    pub(super) fn measure(
        record: &RunRecord,
        gauge: &Gauge,
        windows: &Range<usize>,
    ) -> Option<Self> {
        let values = column(record, (gauge.scope, &gauge.name), gauge.column);
        let values = values.iter().take(windows.end).skip(windows.start);
        let known = values.filter(|value| !value.is_nan());
        let mean = known.clone().sum::<f64>() / known.count() as f64;
        mean.is_finite().then(|| Self {
            mean,
            gauge: gauge.clone(),
            period_s: record.span_s(windows),
        })
    }

    /// In its [`unit`](Self::unit).
    pub fn value(&self) -> f64 {
        match self.gauge.column {
            Column::Oldest => 1e3 * self.mean,
            _ => self.mean,
        }
    }

    /// The unit of its value.
    pub fn unit(&self) -> Unit {
        use Column::*;
        match self.gauge.column {
            Rate | Goodput | Degraded | FailedStarts => Unit::PerSecond,
            P50 | P90 | P95 | P99 | P999 | Oldest => Unit::Milliseconds,
            Utilization | FailedShare | DegradedShare | SlowShare | InUse | Wasted => Unit::Ratio,
            QueueLength | BreakersOpen | Instances | ConcurrencyLimit | InstancesUp => Unit::Count,
        }
    }

    /// The start and the end of its period, in simulated seconds.
    pub fn period_s(&self) -> [f64; 2] {
        self.period_s
    }
}
