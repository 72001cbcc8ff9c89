//! Shares that are promised over a period (`slo.period`), for a load that lasts as long.
//!
//! A fault that passes happens once in the period. The rest of the period is like the end of the run, so that a
//! failure that outlives its fault counts for all of it.

use crate::measure::counters::{Counter, succeeded};
use crate::measure::metrics::{Metric, find_metric};
use crate::measure::objectives::{Objective, objectives_of};
use crate::measure::observed::per;
use crate::measure::schedule::Schedule;
use crate::measure::windows::{Windows, WorkloadWindow};
use crate::record::replication::ReplicationResult;

use clock::{Duration, Instant};
use model::{Model, Occurrence};
use policy::Outcome;

/// The promised shares of a model in whose runs faults pass.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Period {
    /// From here on, a run is as it stays.
    settled: Instant,
    shares: Vec<Share>,
}

/// The availability of a workload, or its share of degraded answers.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Share {
    workload: usize,
    is_availability: bool,
    /// The position of its metric in a replication.
    at: usize,
    period_s: f64,
}

impl Period {
    /// `None` if nothing is promised over a period, or if runs show nothing but what lasts. Only otherwise does it ask for the
    /// `metrics`.
    pub(crate) fn of<'m>(model: &Model, metrics: impl Fn() -> &'m [Metric]) -> Option<Self> {
        let last_end = last_fault(model)?;
        let share = |objective: Objective| {
            let mut workloads = model.workloads.iter();
            Some(Share {
                period_s: objective.period_s?,
                workload: workloads.position(|workload| workload.name == objective.workload)?,
                is_availability: objective.is_least(),
                at: find_metric(metrics(), &objective.metric())?,
            })
        };
        let shares: Vec<Share> = objectives_of(model).into_iter().filter_map(share).collect();
        let left = (Instant::ZERO + model.run.duration).since(last_end);
        let settled = last_end + Duration::from_nanos(left.as_nanos() / 2);
        (!shares.is_empty() && !left.is_zero()).then_some(Self { settled, shares })
    }

    /// Replaces the shares of a run by those of the whole period.
    pub(super) fn extend(
        &self,
        run: &mut ReplicationResult,
        windows: &Windows,
        schedule: &Schedule,
    ) {
        let first = self.settled.as_nanos().div_ceil(schedule.window.as_nanos());
        let run_s = schedule.measured_seconds();
        for share in &self.shares {
            let Some(in_run) = run.values[share.at] else {
                continue;
            };
            let end = windows.workloads[share.workload].iter();
            let later = share.of(end.skip(first as usize)).unwrap_or(in_run);
            let rest_s = (share.period_s - run_s).max(0.0);
            let all = (in_run * run_s + later * rest_s) / (run_s + rest_s);
            run.values[share.at] = Some(all);
        }
    }
}

impl Share {
    /// `None` if no request ended.
    fn of<'w>(&self, windows: impl Iterator<Item = &'w WorkloadWindow>) -> Option<f64> {
        let (mut ended, mut unanswered) = ([0; Outcome::ALL.len()], 0);
        for window in windows {
            ended = ended.plus(window.ended);
            unanswered += window.unanswered;
        }
        let all: u64 = ended.iter().sum();
        if self.is_availability {
            per(succeeded(&ended) as f64, (all + unanswered) as f64)
        } else {
            per(ended[Outcome::Degraded as usize] as f64, all as f64)
        }
    }
}

/// When the last of the faults that pass is over.
pub(crate) fn last_fault(model: &Model) -> Option<Instant> {
    let ends = model.faults.iter().filter_map(|fault| match fault.when {
        Occurrence::Once { at, lasts } => Some(at + lasts?),
        Occurrence::Renewal { .. } => None,
    });
    ends.max()
}
