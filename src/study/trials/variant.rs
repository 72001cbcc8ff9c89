//! A model with the replications that it has had so far: what every search asks for figures.
//!
//! The same model, seed and replication always give the same result, so none is run twice.

use crate::evaluate::evaluate;
use crate::pilot::warmup;
use crate::progress::Progress;
use crate::run::{Options, run_with_profile};
use crate::simulator::{Simulated, Simulator};
use clock::{Duration, Instant};
use cluster::EndReason;
use measure::history::History;
use measure::key::{Figure, MetricKey};
use measure::metrics::{Metric, Metrics};
use measure::objectives::{Compliance, Judgement, Objective, Objectives};
use measure::observed::Pooled;
use measure::sample::{Sample, Tally};
use measure::schedule::Schedule;
use measure::wanted::Wanted;
use measure::windows::Windowed;
use measure::within_run::within_run;
use model::{Model, Service, has_disturbances};
use record::RunRecord;
use record::error::StudyError;
use record::replication::{ReplicationResult, contributions, summary};
use std::borrow::Cow;
use std::sync::{Mutex, OnceLock, PoisonError};

/// A model that is ready to run: its warm-up is known.
pub struct Variant<'a> {
    pub model: Cow<'a, Model>,
    options: Options,
    progress: &'a Progress,
    schedule: Schedule,
    is_single: bool,
    /// Whether its tally keeps the windows of the workloads.
    has_timeline: bool,

    wanted: Wanted,
    /// Their names need a world: that of the first replication, unless they are asked for earlier.
    metrics: OnceLock<Metrics>,
    /// About the warm-up.
    pub warnings: Vec<String>,
    /// The number of its first replication. Variants with the same one have the same random numbers.
    pub first: u32,
    /// From the first replication on, without a gap.
    pub runs: Vec<ReplicationResult>,
    /// The tally of all replications that were run to their end, or into a limit.
    pub(super) tally: Tally,
}

/// Gets the number of a replication, and the windows of its requests.
pub type Reader<'a> = dyn Fn(u32, History<'_>) + Sync + 'a;

impl<'a> Variant<'a> {
    /// Prepares a model. With `warmup: auto`, replication 0 is simulated once to find the warm-up.
    ///
    /// # Errors
    ///
    /// [`StudyError::Stopped`] if it was stopped in the meantime.
    pub fn new(
        model: &'a Model,
        options: &Options,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        Self::of(Cow::Borrowed(model), Wanted::ALL, options, progress)
    }

    /// Prepares a model with only some metrics, and also for a model that nothing else keeps.
    pub fn of(
        model: Cow<'a, Model>,
        wanted: Wanted,
        options: &Options,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        let warmup = warmup(&model, options, progress)?;
        Ok(Self {
            options: *options,
            progress,
            schedule: Schedule::of(&model, warmup.length),
            is_single: false,
            has_timeline: false,

            wanted,
            metrics: OnceLock::new(),
            warnings: warmup.warnings,
            first: 0,
            runs: Vec::new(),
            tally: Tally::new(&model),
            model,
        })
    }

    /// There will be only one replication, which gets intervals within it.
    pub fn single(mut self) -> Self {
        self.is_single = true;
        self
    }

    /// Its tally will have the windows of the workloads.
    pub fn with_timeline(self) -> Self {
        Self {
            has_timeline: true,
            ..self
        }
    }

    /// The warm-up of each replication.
    pub fn warmup(&self) -> Duration {
        self.schedule.warmup_end.since(Instant::ZERO)
    }

    /// The measured part of each replication that runs to its end.
    pub fn measured_seconds(&self) -> f64 {
        self.schedule.measured_seconds()
    }

    /// Sets the warm-up, whatever was found before.
    pub fn set_warmup(&mut self, length: Duration) {
        self.schedule.warmup_end = Instant::ZERO + length;
    }

    /// The figures that every replication has.
    pub fn metrics(&self) -> &[Metric] {
        self.keyed()
    }

    /// The same, to be looked up by their keys.
    pub fn keyed(&self) -> &Metrics {
        (self.metrics).get_or_init(|| Metrics::of(&self.model, &self.wanted))
    }

    /// Warnings about the warm-up, and about those of these replications that a limit ended early.
    pub fn warnings(&self, runs: &[ReplicationResult]) -> Vec<String> {
        let cut = runs.iter().filter_map(|run| {
            let cut = run.cut.as_ref()?;
            Some(format!("replication {}: {cut}", run.replication))
        });
        let warnings = Vec::from_iter(self.warnings.iter().cloned().chain(cut));
        if warnings.is_empty() && !self.runs.is_empty() && !has_disturbances(&self.model) {
            let sample = self.sample();
            return sample.short_warm_ups(&self.model, &sample.tally.timeline);
        }
        warnings
    }

    /// Runs any one replication, and does not keep it.
    ///
    /// # Errors
    /// [`StudyError::Stopped`] when it was stopped before its end.
    pub fn run(&self, replication: u32) -> Result<ReplicationResult, StudyError> {
        let simulator = self.simulator(false);
        let measured = simulator.measure(replication);
        let result =
            measured.and_then(|(simulated, mut own)| self.result(&simulator, simulated, &mut own));
        Ok(result.ok_or(StudyError::Stopped)?.0)
    }

    /// Runs the replications that are missing to have this many.
    pub fn run_up_to(&mut self, count: u32) -> Result<(), StudyError> {
        run_variants(vec![(self, count)], None)
    }

    /// The estimates of its metrics, by the replications so far.
    pub fn sample(&self) -> Sample<'_> {
        Sample::of(self.keyed(), &self.tally, &self.runs)
    }

    /// The mean of a metric over the replications so far; `None` if it does not apply, or nothing was measured.
    pub fn mean(&self, key: MetricKey<'_>) -> Option<f64> {
        summary(&self.runs, self.keyed().position(key)?).mean()
    }

    /// The mean of a count that the component must have, such as the requests of a workload.
    pub fn count(&self, key: MetricKey<'_>) -> Result<f64, StudyError> {
        // Every replication has every count, and only a stop leaves a variant without replications.
        summary(&self.runs, self.keyed().require(key)?)
            .mean()
            .ok_or(StudyError::Stopped)
    }

    /// The [`contributions`] of the replications to a metric.
    pub fn values(&self, key: MetricKey<'_>) -> Vec<Option<f64>> {
        match self.keyed().position(key) {
            Some(at) => contributions(&self.runs, at),
            None => vec![None; self.runs.len()],
        }
    }

    /// The mean number of instances of a service that could work, of which its utilization is a share.
    pub fn instances_up(&self, service: &Service) -> f64 {
        self.mean(Figure::InstancesUp.of(service))
            .unwrap_or(service.instances.into())
    }

    /// A share of those instances, such as their utilization, as a number of them. A service that was never up has none.
    pub fn in_instances(&self, share: Figure, service: &Service) -> f64 {
        self.mean(share.of(service)).unwrap_or(0.0) * self.instances_up(service)
    }

    /// The share of the requests of all workloads that are available, or degraded; `None` without requests.
    pub fn share(&self, figure: Figure) -> Option<f64> {
        let (mut issued, mut sum) = (0.0, 0.0);
        for workload in &self.model.workloads {
            let own = self.mean(Figure::Issued.of(workload))?;
            issued += own;
            // A workload has no share if none of its requests has ended.
            sum += self
                .mean(figure.of(workload))
                .map_or(0.0, |share| own * share);
        }
        (issued > 0.0).then(|| sum / issued)
    }

    /// The first limit that has ended a replication early.
    pub fn cut(&self) -> Option<String> {
        self.runs.iter().find_map(|run| run.cut.clone())
    }

    pub fn is_finished(&self) -> bool {
        self.cut().is_none()
    }

    /// The number of events in the replications so far.
    pub fn events(&self) -> u64 {
        self.runs.iter().map(|run| run.events).sum()
    }

    /// Whether it meets its objectives; `None` for a model without any, and without harm.
    pub fn compliance(&self) -> Option<Compliance> {
        self.objectives()
            .compliance(&self.sample(), self.is_finished())
    }

    /// Judges the objectives for a search, with further implied objectives. A wrong verdict has at most this probability.
    pub fn judge(&self, limits: &[Objective], error: f64) -> Judgement {
        let objectives = self.objectives().and(limits, self.keyed());
        objectives.judge(&self.sample(), self.is_finished(), error)
    }

    fn objectives(&self) -> Objectives {
        Objectives::of(&self.model, self.keyed())
    }

    /// Another model with the same options and random numbers, after one replication.
    pub(super) fn rerun(&self, model: Model) -> Result<Self, StudyError> {
        let mut other = Self::of(
            Cow::Owned(model),
            self.wanted.clone(),
            &self.options,
            self.progress,
        )?;
        other.run_up_to(1).map(|()| other)
    }

    /// One replication with the causes of its failures, and the profile of its slow requests.
    pub fn profiled(&self) -> Result<RunRecord, StudyError> {
        let options = Options {
            replications: Some(1),
            ..self.options
        };
        let record = run_with_profile(&self.model, &options, self.progress, true)?;
        self.progress.go_on().map(|()| record)
    }

    /// `requests`: whether the caller reads their windows.
    pub fn simulator(&self, requests: bool) -> Simulator<'_> {
        let schedule = self.schedule.clone();
        let mut simulator = Simulator::new(&self.model, &self.options, self.progress, schedule);
        if self.is_single {
            simulator.expect_single();
        }
        if !simulator.single {
            let has_cascade = self.wanted.has_cascade && has_disturbances(&self.model);
            let resources = self.wanted.needs_windows(|| self.metrics());
            simulator.windowed = Windowed {
                requests: requests || self.has_timeline || has_cascade,
                services: resources || has_cascade,
                resources,
                latencies: false,
            };
        }
        simulator
    }

    /// The number of the first replication that it does not have.
    fn next(&self) -> u32 {
        self.first + self.runs.len() as u32
    }

    /// `None` if the replication was stopped.
    fn result(
        &self,
        simulator: &Simulator<'_>,
        simulated: Simulated,
        own: &mut Pooled,
    ) -> Option<(ReplicationResult, Tally)> {
        let cut = match simulated.ended.reason {
            EndReason::Stopped => return None,
            EndReason::Limit(what) => Some(what),
            EndReason::Finished => None,
        };
        let parts = simulator.parts().expect("a replication has run");
        let metrics = (self.metrics).get_or_init(|| Metrics::of_parts(parts, &self.wanted));
        let observed = std::slice::from_ref(&simulated.observed);
        let mut tally = Tally::of(&self.model, metrics, observed, own);
        if self.has_timeline {
            tally.timeline.covered.clone_from(&own.windows.covered);
            tally.timeline.workloads.clone_from(&own.windows.workloads);
            tally.timeline.queues.clone_from(&own.windows.queues);
        }
        let values = metrics.iter().map(|m| m.value(&simulated.observed));
        let run = ReplicationResult {
            replication: simulated.number,
            values: values.collect(),
            weights: metrics
                .iter()
                .map(|it| it.weight(&simulated.observed))
                .collect(),
            events: simulated.ended.events,
            fingerprint: simulated.ended.fingerprint,
            cut,
            violations: simulated.violations,
            within: within_run(metrics, &simulated.observed, &mut tally),
        };
        Some((run, tally))
    }
}

/// Runs the replications that each variant is missing to have its number, all at the same time.
///
/// # Errors
/// [`StudyError::Stopped`]; each variant then keeps its finished replications, up to the first gap.
pub fn run_variants(
    wanted: Vec<(&mut Variant<'_>, u32)>,
    read: Option<&Reader<'_>>,
) -> Result<(), StudyError> {
    let (mut missing, mut tallies) = (Vec::new(), Vec::new());
    for (variant, count) in &wanted {
        missing.push((
            variant.simulator(read.is_some() || variant.model.slo.period.is_some()),
            variant.next()..variant.first + count,
        ));
        tallies.push(Mutex::new(Tally::new(&variant.model)));
    }
    let results = evaluate(&missing, &|at, simulated, mut own| {
        let variant = &wanted[at].0;
        let (run, tally) = variant.result(&missing[at].0, simulated, &mut own)?;
        if let Some(read) = read {
            let history = History {
                model: &variant.model,
                schedule: &variant.schedule,
                windows: &own.windows,
                is_cut: run.cut.is_some(),
            };
            read(run.replication, history);
        }
        // Added at once, because a tally has whole histograms.
        let all = tallies[at].lock();
        all.unwrap_or_else(PoisonError::into_inner).add(tally);
        Some(run)
    });
    drop(missing);
    let mut is_complete = true;
    for (((variant, count), runs), tally) in wanted.into_iter().zip(results).zip(tallies) {
        let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
        // A time limit takes back runs that have ended.
        if !runs.is_empty() {
            variant.tally.add(tally);
        }
        for run in runs {
            if run.replication == variant.next() {
                variant.runs.push(run);
            }
        }
        is_complete &= variant.runs.len() >= count as usize;
    }
    is_complete.then_some(()).ok_or(StudyError::Stopped)
}
