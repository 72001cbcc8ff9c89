//! The course of an incident: the bad requests of its onset, of the time that it lasts, and of the recovery.
//!
//! A request is bad if it fails, hangs, or takes longer than the highest latency limit of its workload.

use super::bench::Bench;
use crate::StudyError;
use crate::measure::counters::succeeded;
use crate::measure::recorder::Watcher;
use crate::search::catalogue::Entry;
use crate::trials::progress::Ticker;
use crate::trials::trial::Trial;
use clock::{Duration, Instant};
use cluster::{Counters, EndReason, Observer, Tick};
use model::{Model, Source};
use std::ops::Range;

/// Recovery is watched in slices, of which the measured part has so many.
const SLICES: f64 = 6.0;
/// It is over after so many good slices in a row.
const GOOD_SLICES: usize = 3;
/// A slice is good if its share of bad requests is within the error budget, kept within these bounds.
const TOLERANCE: (f64, f64) = (0.005, 0.05);
/// Smaller changes, in standard deviations, are noise.
const NOISE: f64 = 3.0;

/// What one incident costs, beyond the bad requests without faults.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Course {
    /// Bad seconds from the onset until it has recovered; if it does not, until the faults end.
    pub(super) bad_s: f64,
    /// The share of bad requests in the measured part.
    pub(super) loss: f64,
    /// The share that stays if it does not recover.
    pub(super) left: f64,
    pub(super) recovery_s: f64,
    /// From the onset to the end of the measured part.
    pub(super) length_s: f64,
}

impl Course {
    pub(super) fn mean(all: &[Self]) -> Self {
        let mean = |of: fn(&Self) -> f64| all.iter().map(of).sum::<f64>() / all.len().max(1) as f64;
        Self {
            bad_s: mean(|it| it.bad_s),
            loss: mean(|it| it.loss),
            left: mean(|it| it.left),
            recovery_s: mean(|it| it.recovery_s),
            length_s: mean(|it| it.length_s),
        }
    }

    /// Whether most of them do not recover.
    pub(super) fn is_stuck(all: &[Self]) -> bool {
        2 * all.iter().filter(|it| it.left > 0.0).count() > all.len()
    }
}

/// How bad requests are counted.
#[derive(Clone, Debug)]
pub(super) struct Scale {
    workloads: Vec<Counted>,
    /// The share of bad requests that the objectives allow.
    pub(super) allowed: Option<f64>,
    /// The share without faults.
    pub(super) usual: f64,
}

#[derive(Clone, Debug)]
struct Counted {
    /// Its share of all requests that count.
    weight: f64,
    limit: Option<Duration>,
    is_closed: bool,
}

impl Scale {
    /// Workloads count by the requests that they have `issued`; those without an objective only if none has one.
    pub(super) fn of(model: &Model, issued: &[f64]) -> Self {
        let slos = Vec::from_iter((0..issued.len()).map(|at| model.slo.of_workload(at)));
        let targets = slos.iter().map(|slo| {
            let quantile = slo
                .latency
                .last()
                .map(|(quantile, _)| quantile.probability());
            slo.availability.or(quantile)
        });
        let targets = Vec::from_iter(targets);
        let has_any = targets.iter().any(Option::is_some);
        let requests = |at: usize| {
            if has_any && targets[at].is_none() {
                0.0
            } else {
                issued[at]
            }
        };
        let all = (0..issued.len())
            .map(requests)
            .sum::<f64>()
            .max(f64::MIN_POSITIVE);
        let workloads = (0..issued.len()).map(|at| Counted {
            weight: requests(at) / all,
            limit: slos[at].latency.last().map(|(_, limit)| *limit),
            is_closed: matches!(model.workloads[at].source, Source::Closed { .. }),
        });
        let workloads = Vec::from_iter(workloads);
        let allowed = workloads.iter().zip(&targets);
        let allowed = allowed.map(|(it, target)| it.weight * (1.0 - target.unwrap_or(1.0)));
        Self {
            allowed: has_any.then(|| allowed.sum()),
            workloads,
            usual: 0.0,
        }
    }

    /// The courses of some replications, in which the faults end with the measured part, and may have a shorter `length`;
    /// none if they cannot happen together.
    pub(super) fn watch(
        &self,
        bench: &Bench<'_>,
        entries: &[&Entry],
        length: Option<Duration>,
        replications: Range<u32>,
    ) -> Result<Vec<Course>, StudyError> {
        let (stage, progress) = (bench.stage.fitted(entries), bench.progress);
        let length = length.unwrap_or(stage.length());
        let passed = entries.iter().filter_map(|entry| entry.passes);
        let passed = passed.map(|time| stage.settled.saturating_add(time));
        let over = passed.fold(stage.end, Duration::max);
        let duration = over.saturating_add(stage.awaited);
        let Some(model) = bench.model(&stage.sets_for(entries, Some(length), duration)) else {
            return Ok(Vec::new());
        };
        let slice = stage.measured().mul_f64(1.0 / SLICES);
        let course = |replication| {
            progress.claim(duration);
            let mut watch = Watch {
                scale: self,
                ticker: Ticker::every(slice.mul_f64(0.25), progress),
                edges: [stage.onset, stage.settled, stage.end].map(|time| Instant::ZERO + time),
                slice,
                started: Instant::ZERO + over.saturating_add(stage.starting),
                before: vec![Totals::default(); self.workloads.len()],
                shares: Vec::new(),
                has_recovered: false,
            };
            let mut trial = Trial::new(&model, &bench.options, progress, replication);
            let ended = trial.run(&mut watch);
            trial.discard();
            if progress.is_stopped() {
                return Err(StudyError::Stopped);
            }
            progress.advance((Instant::ZERO + duration).since(ended.at));
            progress.finish_one();
            bench.meter.add(ended.events, ended.violations.len() as u64);
            Ok(watch.course(matches!(ended.reason, EndReason::Limit(_))))
        };
        replications.map(course).collect()
    }

    fn tolerance(&self) -> f64 {
        self.allowed.unwrap_or(0.0).clamp(TOLERANCE.0, TOLERANCE.1)
    }
}

/// The requests of a workload so far.
#[derive(Clone, Copy, Default)]
struct Totals {
    issued: f64,
    failed: f64,
    waiting: f64,
}

/// Watches a run, and ends it when it has recovered.
struct Watch<'a> {
    scale: &'a Scale,
    ticker: Ticker<'a>,
    /// The ends of the lead-in, the onset and the measured part; slices follow.
    edges: [Instant; 3],
    slice: Duration,
    /// From here on, all instances are back.
    started: Instant,
    before: Vec<Totals>,
    /// By part of the run: the share of bad requests among those that are usually good.
    shares: Vec<f64>,
    has_recovered: bool,
}

impl Watch<'_> {
    fn end_of(&self, part: usize) -> Instant {
        let slices = part.saturating_sub(2);
        self.edges[part - slices] + self.slice.saturating_mul(slices as u64)
    }

    fn close_part(&mut self, counters: &mut Counters) {
        let (mut share, mut requests) = (0.0, 0.0);
        for (at, (workload, before)) in self
            .scale
            .workloads
            .iter()
            .zip(&mut self.before)
            .enumerate()
        {
            let ended = counters.calls[at].ended_in_all();
            let now = Totals {
                issued: counters.calls[at].started as f64,
                failed: (ended.iter().sum::<u64>() - succeeded(&ended)) as f64,
                waiting: counters.calls[at].in_flight().unwrap_or(0) as f64,
            };
            let mut bad = now.failed - before.failed;
            for latencies in &mut counters.latencies[at].recent {
                let slow = workload
                    .limit
                    .map(|limit| latencies.count_above(limit.as_nanos()));
                bad += slow.unwrap_or(0) as f64;
                latencies.clear();
            }
            // Requests that pile up count at once, and so not again when they end.
            let piled = now.waiting - before.waiting;
            if piled.abs() > NOISE * (now.waiting + before.waiting + 1.0).sqrt() {
                bad += piled;
            }
            let issued = now.issued - before.issued;
            let all_hang = workload.is_closed && issued == 0.0 && piled == 0.0 && now.waiting > 0.0;
            let own = if all_hang {
                1.0
            } else {
                (bad / issued.max(1.0)).clamp(0.0, 1.0)
            };
            share += workload.weight * own;
            requests += issued;
            *before = now;
        }
        let usual = self.scale.usual;
        let noise = NOISE * (usual * (1.0 - usual) / requests.max(1.0)).sqrt();
        let beyond = share - usual;
        self.shares.push(if beyond > noise {
            beyond / (1.0 - usual)
        } else {
            0.0
        });
    }

    /// The slices so far.
    fn recovery(&self) -> &[f64] {
        self.shares.get(self.edges.len()..).unwrap_or_default()
    }

    /// In a run that a limit of the simulator has `cut`, all further requests are bad.
    fn course(mut self, is_cut: bool) -> Course {
        if is_cut {
            let parts = self.shares.len().max(self.edges.len()) + GOOD_SLICES;
            self.shares.resize(parts, 1.0);
        }
        let share = |part: usize| self.shares.get(part).copied().unwrap_or(0.0);
        let seconds = |part: usize| self.end_of(part).since(self.end_of(part - 1)).as_secs_f64();
        let (slices, tolerance) = (self.recovery(), self.scale.tolerance());
        let last = slices.iter().rev().take(GOOD_SLICES).sum::<f64>() / GOOD_SLICES as f64;
        let is_stuck = !self.has_recovered && last > tolerance;
        let parts = if is_stuck {
            self.edges.len()
        } else {
            self.shares.len()
        };
        let bad_slices = slices.iter().rposition(|share| *share > tolerance);
        Course {
            bad_s: (1..parts).map(|part| share(part) * seconds(part)).sum(),
            loss: share(2),
            length_s: seconds(1) + seconds(2),
            left: if is_stuck { last } else { 0.0 },
            recovery_s: bad_slices.map_or(0.0, |at| (at + 1) as f64 * self.slice.as_secs_f64()),
        }
    }
}

impl Observer for Watch<'_> {
    fn tick(&mut self, now: Instant, counters: &mut Counters) -> Tick {
        let Tick::At(next) = self.ticker.tick(now) else {
            return Tick::Stop;
        };
        while self.end_of(self.shares.len()) <= now {
            self.close_part(counters);
        }
        let slices = self.recovery().iter().rev();
        let good = slices.take_while(|share| **share <= self.scale.tolerance());
        self.has_recovered = good.count() >= GOOD_SLICES && now >= self.started + self.slice;
        if self.has_recovered {
            return Tick::Stop;
        }
        Tick::At(next.min(self.end_of(self.shares.len())))
    }

    fn wants_details(&self) -> bool {
        false
    }
}
