//! The ready instances of services that are deployed, scaled, stopped or rescheduled.

use super::{Row, Table};
use crate::metrics::Better::{Less, More};
use crate::metrics::Unit::Count;
use clock::Instant;
use cluster::{CensusExtremes, Counters};
use model::{Disruption, disruptions_of, has_instance_turnover};
use sorted::SortedMap;

/// The instances of a service in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Census {
    extremes: Option<CensusExtremes>,
    /// `None` if a drain has not finished.
    drain_ms: Option<f64>,
}

impl Census {
    /// By service, for the measured time between these two.
    pub(crate) fn all(counters: &Counters, from: Instant, end: Instant) -> SortedMap<usize, Self> {
        let mut all = SortedMap::new();
        for (&service, own) in &counters.census {
            let drain_ms = (own.draining.level() == 0)
                .then(|| own.draining.integral(end.as_nanos()) as f64 / 1e6);
            let extremes = own.extremes(from, end);
            all.insert(service, Self { extremes, drain_ms });
        }
        all
    }
}

/// Instances × nanoseconds of one service, by window.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct CensusWindows {
    /// All instances, and then the ready ones of each version.
    pub(crate) rows: Vec<Vec<u128>>,
    /// The sum of each row.
    sums: Vec<u128>,
}

impl CensusWindows {
    pub(crate) fn close(&mut self, end: Instant, own: &cluster::Census) {
        self.rows.resize(1 + own.ready.len(), Vec::new());
        self.sums.resize(1 + own.ready.len(), 0);
        for (at, gauge) in std::iter::once(&own.pods).chain(&own.ready).enumerate() {
            let sum = gauge.integral(end.as_nanos());
            self.rows[at].push(sum - std::mem::replace(&mut self.sums[at], sum));
        }
    }
}

pub(super) fn of_services() -> Vec<Row> {
    let mut t = Table::<Census>::new(|observed, service| observed.census.get(&service));
    t.mean("fewest_ready", Count, More, |own| {
        Some(own.extremes?.fewest_ready as f64)
    })
    .help("The fewest instances that were ready at a time");
    t.mean("most_pods", Count, Less, |own| {
        Some(own.extremes?.most_pods as f64)
    })
    .help("The most instances at a time, including pending and starting ones, and those that take a second or more to stop");
    t.from(0).only(
        "if it is deployed, scaled, stopped or rescheduled",
        |parts, service| has_instance_turnover(parts.model, service),
    );
    t.time("drain_s", |own| own.drain_ms)
        .help("How long drains waited for its instances to leave; absent if one still waits at the end")
        .only("with a `drain`", |parts, service| {
            disruptions_of(parts.model, service).any(|kind| kind == Disruption::Drain)
        });
    t.finish()
}
