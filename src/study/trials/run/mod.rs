//! Runs all replications of a model in parallel, and combines them into a record.
//!
//! Every replication is a world of its own; threads only share sums of whole numbers. Floating-point figures
//! are computed in the order of the replications as they end.

pub mod ended;

use crate::effort::Effort;
use crate::evaluate::{batch_size, evaluate};
use crate::pilot::warmup;
use crate::progress::Progress;
use crate::quantity::significant;
use crate::simulator::{Simulated, Simulator};
use clock::Instant;
use cluster::{EndReason, Limits};
use diagnosis::settings::written::written_limits;
use ended::EndedRuns;
use measure::causes::profile::{PooledProfiles, needs_profile};
use measure::combine::Combined;
use measure::exhausted::Exhaustion;
use measure::figures::kind;
use measure::key::MetricKey;
use measure::metrics::{Metric, Metrics};
use measure::objectives;
use measure::observed::{Observed, Pooled};
use measure::sample::Sample;
use measure::schedule::Schedule;
use measure::topology::topology;
use measure::totals::Totals;
use measure::wanted::Wanted;
use measure::within_run::{warnings as too_short, within_run};
use model::Model;
use record::error::StudyError;
use record::replication::fingerprint;
use record::{Clues, MetricRecord, RunRecord, Verdict};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Mutex;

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

impl Options {
    /// The defaults, with this seed in the place of that of the model.
    pub fn seeded(seed: Option<u64>) -> Self {
        Self {
            seed,
            ..Self::default()
        }
    }

    pub fn seed_for(&self, model: &Model) -> u64 {
        self.seed.unwrap_or(model.run.seed)
    }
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
    run_with_profile(model, options, progress, needs_profile(model))
}

/// The number of replications that give an interval to the SLOs which a single run has met without one; `None` if it has
/// no such SLO.
pub fn replications_for_intervals(record: &RunRecord) -> Option<u32> {
    let within = record.within_run.iter().flat_map(|within| &within.metrics);
    let reliable = BTreeSet::from_iter(within.filter(|(_, it)| it.reliable).map(|(name, _)| name));
    let mut open = record
        .slo
        .iter()
        .filter(|slo| slo.met && slo.verdict == Verdict::Unclear);
    let lacks_interval = open.any(|slo| !reliable.contains(&MetricKey::from(slo).to_string()));
    (record.replications == 1 && lacks_interval)
        .then(|| Effort::INTERVAL.replications(record.events).0)
}

/// As [`run`]; unless the profile `is_complete`, it leaves out what the fastest event loop can simulate.
pub fn run_with_profile(
    model: &Model,
    options: &Options,
    progress: &Progress,
    is_complete: bool,
) -> Result<RunRecord, StudyError> {
    let started = progress.seconds();
    let asked = options.replications.unwrap_or(model.run.replications);
    let asked = asked.max(1);
    progress.reserve_at_least(model.run.duration.saturating_mul(asked.into()));
    let warmup = warmup(model, options, progress)?;
    let schedule = Schedule::of(model, warmup.length);
    let mut simulator = Simulator::new(model, options, progress, schedule);
    (simulator.causes, simulator.has_complete_profile) = (true, is_complete);
    simulator.windowed.latencies = asked > 1;
    if asked == 1 {
        simulator.expect_single();
    }
    let mut variant = [(simulator, 0..0)];
    let ended = progress.step(|| simulate(&mut variant, asked)).flatten();
    let (runs, pooled) = ended.ok_or(StudyError::Stopped)?;
    let mut record = record(&variant[0].0, warmup.warnings, runs, pooled, asked);
    record.wall_s = (progress.seconds().zip(started)).map_or(0.0, |(now, started)| now - started);
    Ok(record)
}

/// Runs the replications in batches, and sets the range of the variant to each. `None` if none has begun.
fn simulate(
    variant: &mut [(Simulator<'_>, Range<u32>); 1],
    asked: u32,
) -> Option<(EndedRuns, Pooled)> {
    let pool = Mutex::new(Pooled::default());
    let read = |_, simulated: Simulated, own| {
        if simulated.ended.reason == EndReason::Stopped {
            return Some((simulated, Some(own)));
        }
        pool.lock().expect("no one panics while adding").add(own);
        Some((simulated, None))
    };
    let (mut runs, mut cut) = (EndedRuns::new(&variant[0].0), None);
    for first in (0..asked).step_by(batch_size() as usize) {
        if variant[0].0.progress.is_stopped() {
            break;
        }
        runs.add_up(&variant[0].0);
        variant[0].1 = first..asked.min(first.saturating_add(batch_size()));
        for (simulated, own) in evaluate(variant, &read).into_iter().flatten() {
            match own {
                None => runs.push(simulated),
                Some(own) => cut = cut.or(Some((simulated, own))),
            }
        }
    }
    if runs.count == 0 {
        let (simulated, own) = cut?;
        runs.push(simulated);
        return Some((runs, own));
    }
    Some((
        runs,
        pool.into_inner().expect("a panic would have ended the run"),
    ))
}

/// By position; the names are moved, because they take tens of megabytes in a large model.
fn by_name(metrics: Vec<Metric>, records: Vec<MetricRecord>) -> BTreeMap<String, MetricRecord> {
    // One by one: `collect` would first put them all into another list.
    let mut by_name = BTreeMap::new();
    for (metric, record) in metrics.into_iter().zip(records) {
        by_name.insert(metric.name, record);
    }
    by_name
}

fn record(
    simulator: &Simulator<'_>,
    mut warnings: Vec<String>,
    mut runs: EndedRuns,
    pooled: Pooled,
    asked: u32,
) -> RunRecord {
    let stopped = runs.why_stopped(asked);
    let parts = simulator.parts().expect("a replication has run");
    let schedule = &simulator.schedule;
    let exhaustion = Exhaustion::of(parts, &pooled.windows, schedule);
    let exhausted = exhaustion.list();
    let mut combined = Combined {
        parts,
        first: (runs.first.as_ref()).unwrap_or_else(|| &runs.latest[0]),
        all: Observed::all(runs.calls, &pooled, exhaustion),
        pooled,
        window: schedule.window,
        warmup: schedule.warmup_end.since(Instant::ZERO),
    };
    let (series, causes) = (combined.series(), combined.causes());
    let tails = PooledProfiles::tails(&combined.pooled);
    // With many services the windows are most of the memory, which the figures can use again.
    let mut times = Pooled {
        latencies: std::mem::take(&mut combined.pooled.latencies),
        delays: std::mem::take(&mut combined.pooled.delays),
        completion: combined.pooled.completion.take(),
        ..Pooled::default()
    };
    times.windows.covered = std::mem::take(&mut combined.pooled.windows.covered);
    times.windows.workloads = std::mem::take(&mut combined.pooled.windows.workloads);
    let profiles = std::mem::take(&mut combined.pooled.profiles);
    combined.pooled = Pooled::default();
    let metrics = Metrics::of_parts(parts, &Wanted::ALL);
    runs.totals.add(parts, &metrics, &runs.latest);
    let Totals {
        mut tally,
        metrics: ratios,
        rows,
    } = runs.totals;
    tally.take_times(&mut times);
    let within_run = (simulator.single)
        .then(|| within_run(&metrics, combined.first, &mut tally))
        .flatten();
    let sample = Sample::new(&metrics, &tally, move |at| ratios[at].summary());
    let slo = objectives::records(simulator.model, &sample, stopped.is_none());
    let records = (0..metrics.len()).map(|at| sample.record(at)).collect();
    if stopped.is_none() && warnings.is_empty() {
        warnings = sample.short_warm_ups(simulator.model, &times.windows);
    }
    drop(sample);
    let metrics = by_name(metrics.list, records);
    if stopped.is_none() {
        if let Some(fault) = tally.seldom().next() {
            // An unclear objective says the same.
            let is_said = slo
                .iter()
                .any(|it| it.doubt.is_some() && it.implied().is_none());
            warnings.extend((!is_said).then(|| objectives::seldom(fault, &tally)));
        } else if simulator.single {
            warnings.extend(too_short(simulator.model, within_run.as_ref(), &metrics));
        }
    }
    let entries = |key| combined.entries(kind(key), &rows, &metrics);
    let by_name = |key| entries(key).collect();
    let in_order = |key| entries(key).map(|(_, entry)| entry);
    let orders = in_order("orders").next();
    let mut record = RunRecord {
        assumptions: None,
        model: simulator.model.name.clone(),
        seed: simulator.options.seed_for(simulator.model),
        replications: runs.count,
        simulated_s: runs.reached.as_secs_f64(),
        warmup_s: combined.warmup.as_secs_f64(),
        events: runs.events,
        fingerprint: fingerprint(runs.fingerprint.into_iter()),
        stopped,
        warnings,
        slo,
        workloads: by_name("workloads"),
        services: by_name("services"),
        nodes: by_name("nodes"),
        pools: by_name("pools"),
        calls: by_name("calls"),
        transactions: by_name("transactions"),
        exhausted,
        within_run,
        groups: by_name("groups"),
        deployments: in_order("deployments").collect(),
        discovery: by_name("discovery"),
        stores: by_name("stores"),
        orders,
        queues: by_name("queues"),
        queue_workloads: by_name("queue_workloads"),
        metrics,
        violations: runs.violations,
        series,
        topology: topology(simulator.model),
        causes,
        clues: Clues::default(),
        wall_s: 0.0,
    };
    record.clues.profiles = profiles.named(parts, &tails, &record.slo);
    record.clues.limits = written_limits(simulator.model, &record).into();
    record.warnings.extend(low_throughputs(&record));
    record.warnings.extend(sessions(simulator.model));
    drop_ample_pools(&mut record);
    record
}

/// No key states that requests are sessions, so users are told.
fn sessions(model: &Model) -> impl Iterator<Item = String> {
    let all = (0..model.workloads.len()).filter(|at| model.has_sessions(*at));
    all.map(|at| {
        let name = &model.workloads[at].name;
        format!(
            "the requests of `{name}` are treated as sessions: in their last `wait` they do not count as unanswered; if they \
             hang there, give `{name}` a latency SLO"
        )
    })
}

/// A pool with a connection for each worker can be fully in use. It has not run out unless a request found it so.
fn drop_ample_pools(record: &mut RunRecord) {
    record.exhausted.retain(|it| {
        let pool = it
            .pool
            .as_ref()
            .and_then(|pool| record.pools.get(&format!("{}.{pool}", it.service)));
        pool.zip(record.causes.workers.get(&it.service))
            .is_none_or(|(pool, workers)| {
                (pool.count("size") as f64) < *workers
                    || pool.count("waited") + pool.count("refused") > 0
            })
    });
}

/// Warnings of workloads whose throughput leaves out many answers, because their requests began in the warm-up.
fn low_throughputs(record: &RunRecord) -> Vec<String> {
    let (seconds, window) = (record.simulated_s - record.warmup_s, record.series.window_s);
    let whole = (record.warmup_s / window).ceil() as usize..(record.simulated_s / window) as usize;
    let warnings = record.series.workloads.iter().filter_map(|(name, series)| {
        let answers = series.goodput.get(whole.clone())?.iter().sum::<f64>() * window;
        let counted = record.workloads[name].mean("throughput")? * seconds;
        (answers > 1.05 * counted + 10.0).then(|| {
            let all = significant(answers / (whole.len() as f64 * window), 3);
            format!("the throughput of `{name}` leaves out responses to requests from the warm-up; with them it is {all}/s")
        })
    });
    warnings.collect()
}
