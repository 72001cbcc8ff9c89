//! The error budget: what a run says about a share that is promised over a longer period (`slo.period`).
//!
//! An incident that ends counts once. The rest of the period is like the run outside of its incidents, so failures without
//! a fault, those of recurring faults, and an outage that has not ended count for all of it.

use super::{Bounds, ERROR, Sample};
use crate::counters::succeeded;
use crate::metrics::{Basis, Timed};
use crate::observed::per;
use crate::schedule::Schedule;
use crate::windows::{Windows, WorkloadWindow};
use clock::Instant;
use model::{Model, Source, timeline};
use policy::Outcome;
use record::unit::Better;
use stats::{Ratio, share_interval};
use std::ops::Range;

/// The system gets this share of the time after the last scheduled change to recover.
const RECOVERY_SHARE: f64 = 0.5;
/// From this share of that time on, a run shows how it ends.
const ENDING_SHARE: f64 = 0.9;

/// The requests of a workload in one replication, outside of its incidents.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Phases {
    /// Empty if a change stays, since the system is another one after it.
    before: Requests,
    after: Requests,
    /// The last part of `after`.
    ending: Requests,
    /// Whether a load has its peak only during the incidents, so that their failures may be those of every peak.
    lacks_peak: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
struct Requests {
    ended: u64,
    unanswered: u64,
    succeeded: u64,
    degraded: u64,
    /// The nanoseconds in which they came.
    nanos: u128,
}

/// A period beyond the run of one replication, if it goes on as that does after its incidents.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct RestOfPeriod {
    /// The share of the period's requests that the run has.
    pub(crate) run_share: f64,
    pub(crate) period_s: f64,
    pub(crate) availability: f64,
    pub(crate) degraded: f64,
}

impl RestOfPeriod {
    /// A share over the whole period.
    pub(crate) fn mixed(self, run: f64, rest: f64) -> f64 {
        rest + self.run_share * (run - rest)
    }
}

impl Phases {
    /// `None` if a run of these seconds and requests covers the period, or has no requests after its incidents.
    pub(crate) fn rest(&self, model: &Model, seconds: f64, requests: u64) -> Option<RestOfPeriod> {
        let period_s = model.slo.period?.as_secs_f64();
        let after = self.after;
        let all = (after.ended + after.unanswered) as f64;
        Some(RestOfPeriod {
            run_share: run_share(&[self], requests as f64, period_s - seconds)?,
            period_s,
            availability: per(after.succeeded as f64, all)?,
            degraded: after.degraded as f64 / all,
        })
    }

    /// By workload. Empty without a period, and if nothing is scheduled in the measured time.
    pub(crate) fn all(model: &Model, schedule: &Schedule, windows: &Windows) -> Vec<Self> {
        let events = model.slo.period.iter().flat_map(|_| timeline(model));
        let (mut first, mut last, mut is_undone) = (schedule.end, Instant::ZERO, true);
        for event in events.filter(|event| !event.id.is_load()) {
            if let Some(start) = event.start.filter(|start| *start < schedule.end) {
                let end = event.end.filter(|end| *end < schedule.end);
                (first, last) = (first.min(start), last.max(end.unwrap_or(start)));
                is_undone &= end.is_some();
            }
        }
        if last < schedule.warmup_end || first == schedule.end {
            return Vec::new();
        }
        let [recovered, ending] = [RECOVERY_SHARE, ENDING_SHARE]
            .map(|share| last + schedule.end.since(last).mul_f64(share));
        let first = if is_undone { first } else { Instant::ZERO };
        let lacks_peak = model
            .workloads
            .iter()
            .any(|workload| peaks_only_between(&workload.source, first, recovered));
        let window = |time: Instant| schedule.window_of(time);
        let phases = windows.workloads.iter().map(|rows| Self {
            before: Requests {
                // They were in flight when the first incident began.
                unanswered: 0,
                ..Requests::of(
                    rows,
                    windows,
                    window(schedule.warmup_end) + 1..window(first),
                )
            },
            after: Requests::of(rows, windows, window(recovered)..rows.len()),
            ending: Requests::of(rows, windows, window(ending)..rows.len()),
            lacks_peak,
        });
        phases.collect()
    }
}

/// The share of a period's requests that a run has. The seconds of the rest have the rate outside of its incidents.
fn run_share(phases: &[&Phases], requests: f64, rest_s: f64) -> Option<f64> {
    let usual = phases.iter().flat_map(|it| [it.before, it.after]);
    let seconds = usual.clone().map(|it| it.nanos).sum::<u128>() as f64 / 1e9;
    let rate = per(
        usual.map(|it| it.ended + it.unanswered).sum::<u64>() as f64,
        seconds,
    )?;
    per(requests, requests + rate * rest_s).filter(|share| rest_s > 0.0 && *share > 0.0)
}

fn peaks_only_between(source: &Source, from: Instant, to: Instant) -> bool {
    let (Source::Poisson(profile) | Source::Deterministic(profile)) = source else {
        return false;
    };
    let ends = profile.0.iter().skip(1).map(|next| next.at);
    let mut parts = profile.0.iter().zip(ends.chain([Instant::NEVER]));
    parts.all(|(part, end)| {
        Some(part.rate) < source.rate() || from <= part.at + part.ramp && end <= to
    })
}

impl Requests {
    fn of(rows: &[WorkloadWindow], windows: &Windows, span: Range<usize>) -> Self {
        let mut sum = Self::default();
        for (row, nanos) in rows
            .iter()
            .zip(&windows.covered)
            .take(span.end)
            .skip(span.start)
        {
            sum.nanos += nanos;
            sum.ended += row.ended.iter().sum::<u64>();
            sum.unanswered += row.unanswered;
            sum.succeeded += succeeded(&row.ended);
            sum.degraded += row.ended[Outcome::Degraded as usize];
        }
        sum
    }
}

impl Sample<'_> {
    /// The bounds of an availability, or of a share of degraded responses, over a period. `None` if they are those of the
    /// run, as it has no incident that counts only once.
    pub fn over_period(&self, at: usize, period_s: f64, error: f64) -> Option<Bounds> {
        let run_share = self.share_of_period(at, period_s)?;
        let run = self.bounds(at, error)?;
        let rest = self.outside_incidents(at, &run, error)?;
        let mixed = |run: f64, rest: f64| rest + run_share * (run - rest);
        Some(Bounds {
            value: mixed(run.value, rest.value),
            low: mixed(run.low, rest.low),
            high: mixed(run.high, rest.high),
            ..rest
        })
    }

    /// The share of a period's requests that one replication has. `None` if it has no incident that counts only once.
    pub(crate) fn share_of_period(&self, at: usize, period_s: f64) -> Option<f64> {
        let requests = self.tally.trials(at) as f64 / f64::from(self.tally.replications);
        run_share(
            &self.phases(at)?.1,
            requests,
            period_s - self.tally.seconds(),
        )
    }

    /// For a share of the requests of a workload: their latency, and their phases in each replication.
    fn phases(&self, at: usize) -> Option<(Option<Timed>, Vec<&Phases>)> {
        let Basis::Share(of @ Some(Timed::Latency(workload))) = self.metrics[at].basis() else {
            return None;
        };
        Some((
            of,
            self.tally
                .phases
                .iter()
                .filter_map(|phases| phases.get(workload))
                .collect(),
        ))
    }

    fn outside_incidents(&self, at: usize, run: &Bounds, error: f64) -> Option<Bounds> {
        let (of, all) = self.phases(at)?;
        let count = |requests: Requests| match self.metrics[at].better {
            Better::More => (requests.succeeded, requests.ended + requests.unanswered),
            _ => (requests.degraded, requests.ended),
        };
        // The share in each replication, and the requests in all.
        let measure = |parts: &[fn(&Phases) -> Requests]| {
            let counts = all.iter().map(|phases| {
                let counts = parts.iter().map(|part| count(part(phases)));
                counts.fold((0.0, 0.0), |sum, (hits, all)| {
                    (sum.0 + hits as f64, sum.1 + all as f64)
                })
            });
            let shares = Ratio::of(
                counts
                    .clone()
                    .map(|(hits, all)| (per(hits, all), all as u64)),
            )
            .summary();
            Some((
                shares.mean()?,
                counts.map(|(_, all)| all).sum::<f64>(),
                shares,
            ))
        };
        let after = measure(&[|phases| phases.after])?;
        let usual = share_interval(after.0, after.1, ERROR);
        let if_different = |part: fn(&Phases) -> Requests| {
            let (share, requests, _) = measure(&[part])?;
            Some(share_interval(share, requests, ERROR))
                .filter(|own| own.low > usual.high || own.high < usual.low)
        };
        let is_better = |share: f64| (share > after.0) == (self.metrics[at].better == Better::More);
        // An outage that has not ended is not diluted by the time before it.
        let (share, requests, shares) = match if_different(|phases| phases.before) {
            Some(before) if is_better(before.low) => after,
            _ => measure(&[|phases| phases.before, |phases| phases.after])?,
        };
        let mut bounds = self.share((at, of), (share, requests), self.spread(at, &shares), error);
        // Where the run cannot tell what goes on, the bounds cover both readings.
        let still_changing =
            if_different(|phases| phases.ending).map(|ending| (ending.low, ending.high));
        for (low, high) in still_changing
            .into_iter()
            .chain(all[0].lacks_peak.then_some((run.low, run.high)))
        {
            (bounds.low, bounds.high) = (bounds.low.min(low), bounds.high.max(high));
        }
        Some(bounds)
    }
}
