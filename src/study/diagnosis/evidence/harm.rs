//! The requests that fail, are degraded or come late in some windows.

use super::bursts::is_burst;
use super::view::View;
use crate::content::diagnosis::Symptom;
use crate::figure::Gauge;
use measure::figures::times::Statistic;
use measure::key::{Figure, MetricKey};
use record::columns::{Column, Scope, column};

/// Numbers of requests.
#[derive(Clone, Copy, Default)]
pub(crate) struct Harmed {
    pub(crate) harmed: u64,
    pub(crate) ended: u64,
}

/// The share of the requests of a workload that have a symptom; `None` if it is not one of requests.
pub(crate) fn share_of(workload: &str, symptom: Symptom) -> Option<Gauge> {
    let column = match symptom {
        Symptom::Failed => Column::FailedShare,
        Symptom::Degraded => Column::DegradedShare,
        Symptom::Slow => Column::SlowShare,
        _ => return None,
    };
    Some(Gauge::new(Scope::Workload, workload, column))
}

impl View<'_> {
    /// The requests of a workload that end in these windows with a symptom, and all that end; in all replications.
    pub(crate) fn harm(&self, workload: &str, symptom: Symptom) -> Option<Harmed> {
        let gauge = share_of(workload, symptom)?;
        let shares = column(self.record, (Scope::Workload, workload), gauge.column);
        let windows = shares.iter().zip(self.record.causes.ended.get(workload)?);
        let mut sums = Harmed::default();
        for (share, ended) in windows.take(self.windows.end).skip(self.windows.start) {
            if *ended > 0 {
                sums.harmed += (share * *ended as f64).round() as u64;
                sums.ended += ended;
            }
        }
        Some(sums)
    }

    /// Whether clearly more requests of a workload have a symptom in these windows than one of its SLOs allows.
    pub(crate) fn misses_slo(&self, workload: &str, symptom: Symptom) -> bool {
        let limit_ms = self
            .record
            .series
            .slow
            .get(workload)
            .map(|slow| slow.limit_ms);
        let own = self
            .record
            .slo
            .iter()
            .filter(|slo| slo.workload == workload);
        let mut allowed = own.filter_map(|slo| match (symptom, MetricKey::from(slo).figure) {
            (Symptom::Failed, Figure::Availability) => Some(1.0 - slo.target),
            (Symptom::Degraded, Figure::Degraded) => Some(slo.target),
            (Symptom::Slow, Figure::Latency(Statistic::Quantile(quantile)))
                if Some(slo.target) <= limit_ms =>
            {
                Some(1.0 - quantile.probability())
            }
            _ => None,
        });
        (self.harm(workload, symptom))
            .is_some_and(|sums| allowed.any(|share| is_burst(sums.harmed, sums.ended, share)))
    }
}
