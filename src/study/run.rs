//! Runs all replications of a model in parallel, and combines them into a record.
//!
//! Every replication is a world of its own; threads only share sums of whole numbers. Floating-point figures
//! are computed in the order of the replications after all have ended.

use crate::StudyError;
use crate::combine::Combined;
use crate::figures::bulkhead::Places;
use crate::figures::deployment::changes;
use crate::figures::{Parts, kind};
use crate::memory_limit::InFlightShare;
use crate::metrics::Metric;
use crate::observed::{Observed, Pooled};
use crate::pilot::{Pilot, Warmup};
use crate::plan::Plan;
use crate::progress::Progress;
use crate::record::{Estimate, MetricRecord, RunRecord, Violation};
use crate::recorder::Recorder;
use crate::stopwatch::Stopwatch;
use crate::topology::topology;
use crate::within_run::{is_steady, warnings as too_short, within_run};
use clock::Instant;
use cluster::{Edge, Ended, Limits, Reason, TransactionStep, World};
use model::Model;
use rayon::prelude::*;
use stats::Summary;
use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

/// Options of a run that are not in the model.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Options {
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// Replaces the number of replications of the model; at least 1.
    pub replications: Option<u32>,
    /// The limits of each replication. Those that run in parallel take turns in exceeding their share of the
    /// requests in flight.
    pub limits: Limits,
}

/// Runs all replications of a model on the current rayon pool; a single one on this thread.
///
/// The record is the same to the byte for any number of threads, except for `wall_s`. With `warmup: auto`, the
/// first replication is simulated once more, before all others, to find the common warm-up. If `progress`
/// requests a stop, the finished replications count; if there are none, the unfinished one with the lowest
/// number.
///
/// # Errors
///
/// [`StudyError::Stopped`] if it was stopped before the first replication began.
pub fn run(model: &Model, options: &Options, progress: &Progress) -> Result<RunRecord, StudyError> {
    let watch = Stopwatch::start();
    let mut study = Study::new(model, options, progress);
    let replications = options
        .replications
        .unwrap_or(model.run.replications)
        .max(1);
    study.causes = true;
    if replications == 1 {
        study.be_alone();
    }
    let duration = model.run.duration;
    progress.expect_foreseen(duration.saturating_mul(replications.into()));

    let warmup = match model.run.warmup {
        model::Warmup::Fixed(length) => Warmup {
            length,
            warnings: Vec::new(),
        },
        model::Warmup::Auto => study.find_warmup()?,
    };
    let plan = Plan::of(model, warmup.length);
    let pooled = Mutex::new(Pooled::default());
    let replicate = |number| study.replicate(number, &plan, &pooled);
    let all: Vec<_> = match replications {
        1 => replicate(0).into_iter().collect(),
        _ => (0..replications)
            .into_par_iter()
            .filter_map(replicate)
            .collect(),
    };

    let (finished, cut): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.cut.is_none());
    let mut pooled = pooled
        .into_inner()
        .expect("a panic in a replication has ended the run");
    let mut kept = finished;
    if kept.is_empty() {
        let mut partial = cut.into_iter().next().ok_or(StudyError::Stopped)?;
        pooled = partial.cut.take().unwrap_or_default();
        kept.push(partial);
    }
    Ok(study.record(&plan, warmup.warnings, kept, pooled, replications, watch))
}

/// A model and the settings of its run.
pub(crate) struct Study<'a> {
    model: &'a Model,
    options: &'a Options,
    progress: &'a Progress,
    pub(crate) seed: u64,
    /// Whether there is only one replication, so that intervals are computed within it.
    alone: bool,
    /// Whether to record why requests failed.
    causes: bool,
    /// The parts that are the same in every world of the model.
    layout: OnceLock<Layout>,
}

/// Parts of a model that are known only when its world is built.
struct Layout {
    /// `caller->service.endpoint`, by edge.
    edges: Vec<String>,
    /// The bulkheads of each edge.
    pools: Vec<Option<Places>>,
    /// By number of the step.
    transactions: Vec<TransactionStep>,
}

impl Layout {
    fn of(model: &Model, world: &World) -> Self {
        let edges = world.edges().iter();
        let name = |edge: &Edge| format!("{}->{}", edge.caller, edge.target);
        Self {
            edges: edges.clone().map(name).collect(),
            pools: edges.map(|edge| Places::of(model, edge)).collect(),
            transactions: world.transactions().to_vec(),
        }
    }
}

/// One replication that has ended.
pub(crate) struct Replication {
    number: u32,
    pub(crate) ended: Ended,
    pub(crate) observed: Observed,
    /// What a stopped replication would have added to the pool.
    cut: Option<Pooled>,
    /// Violated invariants of the world.
    pub(crate) violations: Vec<Violation>,
}

impl<'a> Study<'a> {
    pub(crate) fn new(model: &'a Model, options: &'a Options, progress: &'a Progress) -> Self {
        Self {
            model,
            options,
            progress,
            seed: options.seed.unwrap_or(model.run.seed),
            alone: false,
            causes: false,
            layout: OnceLock::new(),
        }
    }

    /// There will be only one replication. Intervals are computed within it, unless the model changes at a set
    /// time.
    pub(crate) fn be_alone(&mut self) {
        self.alone = is_steady(self.model);
    }

    /// The parts of the model that have figures.
    pub(crate) fn parts(&self) -> Parts<'_> {
        let any = || Layout::of(self.model, &World::new(self.model, self.seed, 0));
        let layout = self.layout.get_or_init(any);
        Parts {
            model: self.model,
            edges: &layout.edges,
            pools: &layout.pools,
            transactions: &layout.transactions,
        }
    }

    pub(crate) fn find_warmup(&self) -> Result<Warmup, StudyError> {
        let duration = self.model.run.duration;
        self.progress.expect(duration);
        let mut pilot = Pilot::new(duration, self.progress);
        let mut world = World::new(self.model, self.seed, 0);
        Pilot::prepare(&mut world.counters);
        let ended = world.run(&mut pilot, Instant::ZERO + duration, &self.options.limits);
        if ended.reason == Reason::Stopped {
            return Err(StudyError::Stopped);
        }
        let names = self
            .model
            .workloads
            .iter()
            .map(|workload| workload.name.as_str());
        Ok(pilot.finish(ended.at, &world.counters, names))
    }

    /// Runs a replication and adds it to the pool, unless it was stopped. `None` if a stop came before it
    /// began.
    fn replicate(&self, number: u32, plan: &Plan, pool: &Mutex<Pooled>) -> Option<Replication> {
        let (mut one, own) = self.measure(number, plan)?;
        if one.ended.reason == Reason::Stopped {
            one.cut = Some(own);
        } else {
            pool.lock().expect("no one panics while adding").add(own);
        }
        Some(one)
    }

    /// Runs a replication; the second part can be added over replications. `None` if a stop came before it
    /// began.
    pub(crate) fn measure(&self, number: u32, plan: &Plan) -> Option<(Replication, Pooled)> {
        if self.progress.is_stopped() {
            return None;
        }
        let room = InFlightShare::default();
        let mut world = World::new(self.model, self.seed, number);
        room.bound(&mut world, &self.options.limits);
        self.layout.get_or_init(|| Layout::of(self.model, &world));
        let parts = self.parts();
        let breakers: Vec<bool> = world.edges().iter().map(|edge| edge.has_breaker).collect();
        let (workloads, services) = (self.model.workloads.len(), &self.model.services);
        let sizes = [workloads, services.len(), parts.transactions.len()];
        let watched = 0..services.len();
        let watched = watched.map(|s| (world.watchers(s), self.model.slots(s)));
        let mut recorder = Recorder::new(plan.clone(), sizes, &breakers, self.progress)
            .with_groups(self.model.replicated())
            .watched(watched)
            .with_queues(self.model.queues.iter().map(|queue| queue.consumers.len()))
            .draining(crate::drain::at_once(self.model))
            .with_pools(self.model.pools().count())
            .with_stores(self.model.stores.len())
            .with_deployments(changes(self.model).len());
        if self.alone {
            recorder = recorder.in_sections();
        }
        if self.causes {
            recorder = recorder.with_causes();
        }
        world.counters.measure_from(plan.warmup_end);
        let ended = world.run(&mut recorder, plan.end, &self.options.limits);
        let violations = violations(number, &ended, &world, parts.edges);
        for queue in 0..self.model.queues.len() {
            recorder.left_in_queue(ended.at, queue, world.messages_in_queue(queue));
        }
        recorder.left_waiting(world.waiting_requests());
        recorder.left_queued(world.queued_requests());
        let mut measured = recorder.finish(ended.at, &mut world.counters);
        let causes = measured.causes.take();
        let unanswered = measured.unanswered.clone();
        let (mut own, mut observed) = Observed::split(measured, &parts);
        if let Some(mut causes) = causes {
            let is_unanswered = |workload: usize, issued: Instant| {
                issued >= plan.warmup_end && unanswered[workload].includes(issued)
            };
            for (workload, issued, chain) in world.causes_of_waiting(is_unanswered) {
                causes.count_unanswered(issued, plan.window, workload, chain);
            }
            own.causes = causes.pooled(world.chains());
        }
        observed.orders = world.orders();
        if ended.reason != Reason::Stopped {
            self.progress.finish_one();
        }
        let one = Replication {
            number,
            ended,
            observed,
            cut: None,
            violations,
        };
        Some((one, own))
    }

    fn record(
        &self,
        plan: &Plan,
        mut warnings: Vec<String>,
        kept: Vec<Replication>,
        pooled: Pooled,
        asked: u32,
        watch: Stopwatch,
    ) -> RunRecord {
        let stopped = stopped(&kept, asked);
        let mut fingerprint = None;
        let (mut events, mut reached) = (0, Instant::ZERO);
        let (mut replications, mut violations) = (Vec::new(), Vec::new());
        for one in kept {
            events += one.ended.events;
            reached = reached.max(one.ended.at);
            fingerprint = Some(match fingerprint {
                None => one.ended.fingerprint,
                Some(before) => chain(before, one.ended.fingerprint),
            });
            replications.push(one.observed);
            violations.extend(one.violations);
        }
        let parts = self.parts();
        let mut combined = Combined {
            parts,
            replications: &replications,
            all: Observed::all(&replications, &pooled),
            pooled,
            window: plan.window,
            warmup: plan.warmup_end.since(Instant::ZERO),
        };
        let (exhausted, series, causes) =
            (combined.exhausted(), combined.series(), combined.causes());
        // With many services the windows are most of the memory, which the figures can use again.
        combined.pooled = Pooled::default();
        let metrics = Metric::all(&parts);
        let within_run = match &*replications {
            [one] if self.alone => within_run(&metrics, one),
            _ => None,
        };
        let metrics = estimates(metrics, &replications);
        if self.alone && stopped.is_none() {
            warnings.extend(too_short(self.model, within_run.as_ref(), &metrics));
        }
        let by_name = |key| combined.entries(kind(key)).collect();
        let in_order = |key| combined.entries(kind(key)).map(|(_, entry)| entry);
        RunRecord {
            model: self.model.name.clone(),
            seed: self.seed,
            replications: replications.len() as u32,
            simulated_s: reached.as_secs_f64(),
            warmup_s: combined.warmup.as_secs_f64(),
            events,
            fingerprint: format!("{:016x}", fingerprint.unwrap_or_default()),
            stopped,
            warnings,
            slo: combined.objectives(&metrics),
            workloads: by_name("workloads"),
            services: by_name("services"),
            pools: by_name("pools"),
            calls: by_name("calls"),
            transactions: by_name("transactions"),
            metrics,
            exhausted,
            within_run,
            groups: by_name("groups"),
            deployments: in_order("deployments").collect(),
            discovery: by_name("discovery"),
            stores: by_name("stores"),
            orders: in_order("orders").next(),
            queues: by_name("queues"),
            violations,
            series,
            topology: topology(self.model),
            causes,
            wall_s: watch.seconds(),
        }
    }
}

fn estimates(metrics: Vec<Metric>, replications: &[Observed]) -> BTreeMap<String, MetricRecord> {
    let estimate_of = |metric: Metric| {
        let observed: Summary = replications
            .iter()
            .filter_map(|one| metric.value(one))
            .collect();
        let estimate = Estimate::of(&observed, metric.unit);
        (metric.name, MetricRecord::new(estimate, metric.unit))
    };
    metrics.into_iter().map(estimate_of).collect()
}

/// A simulated time for messages: `16 days`, `283 s`.
fn shown_time(s: f64) -> String {
    let (time, unit) = match s {
        s if s >= 2.0 * 86_400.0 => (s / 86_400.0, "days"),
        s if s >= 7200.0 => (s / 3600.0, "h"),
        s if s >= 600.0 => (s / 60.0, "min"),
        s => (s, "s"),
    };
    let time = if time < 100.0 {
        format!("{time:.1}")
    } else {
        format!("{time:.0}")
    };
    format!("{} {unit}", time.trim_end_matches(".0"))
}

/// Why the run was stopped early: a limit, or the user.
fn stopped(kept: &[Replication], asked: u32) -> Option<String> {
    let limit = kept.iter().find_map(|one| match &one.ended.reason {
        Reason::Limit(what) => Some((one.number, what)),
        _ => None,
    });
    let interrupted = match kept {
        [one] if one.ended.reason == Reason::Stopped => Some(format!(
            "stopped by the user after {} of its first replication",
            shown_time(one.ended.at.as_secs_f64())
        )),
        _ if kept.len() < asked as usize => Some(format!(
            "stopped by the user after {} of {asked} replications",
            kept.len()
        )),
        _ => None,
    };
    match (limit, interrupted) {
        (Some((0, what)), None) => Some(what.clone()),
        (Some((number, what)), None) => Some(format!("replication {number}: {what}")),
        (Some((_, what)), Some(interrupted)) => Some(format!("{what}; {interrupted}")),
        (None, interrupted) => interrupted,
    }
}

/// The violated invariants that the world has found, and edges on which calls did not end exactly once.
fn violations(replication: u32, ended: &Ended, world: &World, edges: &[String]) -> Vec<Violation> {
    let seen = ended.violations.iter().map(|violation| Violation {
        checker: violation.checker.to_owned(),
        replication,
        at_s: violation.at.as_secs_f64(),
        event: violation.event,
        what: violation.what.clone(),
    });
    let held = world.in_flight().into_iter();
    let both = held.zip(&world.counters.calls).zip(edges);
    let mismatches = both.filter_map(|((held, counters), name)| {
        let counted = counters.in_flight();
        let counted_in_words = counted.map_or("more ended than began".to_owned(), |n| {
            format!("{n} have not ended")
        });
        (counted != Some(held)).then(|| Violation {
            checker: "every call ends once".to_owned(),
            replication,
            at_s: ended.at.as_secs_f64(),
            event: ended.events,
            what: format!(
                "{name}: {held} calls in flight, but of those that were counted {counted_in_words}"
            ),
        })
    });
    seen.chain(mismatches).collect()
}

/// Continues the fingerprint of a run with that of its next replication (FNV-1a over its bytes).
pub(crate) fn chain(before: u64, next: u64) -> u64 {
    next.to_le_bytes().iter().fold(before, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3)
    })
}

#[cfg(test)]
mod tests;
