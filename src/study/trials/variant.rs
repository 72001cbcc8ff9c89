//! A model with the replications that it has had so far: what every search asks for figures.
//!
//! The same model, seed and replication always give the same result, so none is run twice.

use crate::StudyError;
use crate::measure::history::History;
use crate::measure::key::{Figure, MetricKey};
use crate::measure::metrics::{Metric, Metrics};
use crate::measure::objectives::{Compliance, Judgement, Objective, Objectives};
use crate::measure::observed::Pooled;
use crate::measure::sample::{Sample, Tally};
use crate::measure::schedule::Schedule;
use crate::measure::wanted::Wanted;
use crate::measure::windows::Windowed;
use crate::measure::within_run::within_run;
use crate::record::RunRecord;
use crate::record::replication::{ReplicationResult, contributions, summary};
use crate::trials::evaluate::evaluate;
use crate::trials::pilot::warmup;
use crate::trials::progress::Progress;
use crate::trials::run::{Options, run_with_profile};
use crate::trials::simulator::{Simulated, Simulator};
use clock::{Duration, Instant};
use cluster::EndReason;
use model::{Model, Service, has_disturbances};
use std::borrow::Cow;
use std::sync::{Mutex, OnceLock, PoisonError};

/// A model that is ready to run: its warm-up is known.
pub struct Variant<'a> {
    pub(crate) model: Cow<'a, Model>,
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
    pub(crate) warnings: Vec<String>,
    /// The number of its first replication. Variants with the same one have the same random numbers.
    pub(crate) first: u32,
    /// From the first replication on, without a gap.
    pub(crate) runs: Vec<ReplicationResult>,
    /// The tally of all replications that were run to their end, or into a limit.
    pub(super) tally: Tally,
}

/// Gets the number of a replication, and the windows of its requests.
pub(crate) type Reader<'a> = dyn Fn(u32, History<'_>) + Sync + 'a;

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
    pub(crate) fn of(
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
    pub(crate) fn single(mut self) -> Self {
        self.is_single = true;
        self
    }

    /// Its tally will have the windows of the workloads.
    pub(crate) fn with_timeline(self) -> Self {
        Self {
            has_timeline: true,
            ..self
        }
    }

    /// The warm-up of each replication.
    pub(crate) fn warmup(&self) -> Duration {
        self.schedule.warmup_end.since(Instant::ZERO)
    }

    /// The measured part of each replication that runs to its end.
    pub(crate) fn measured_seconds(&self) -> f64 {
        self.schedule.measured_seconds()
    }

    /// Sets the warm-up, whatever was found before.
    pub(crate) fn set_warmup(&mut self, length: Duration) {
        self.schedule.warmup_end = Instant::ZERO + length;
    }

    /// The figures that every replication has.
    pub fn metrics(&self) -> &[Metric] {
        self.keyed()
    }

    /// The same, to be looked up by their keys.
    pub(crate) fn keyed(&self) -> &Metrics {
        (self.metrics).get_or_init(|| Metrics::of(&self.model, &self.wanted))
    }

    /// Warnings about the warm-up, and about those of these replications that a limit ended early.
    pub(crate) fn warnings(&self, runs: &[ReplicationResult]) -> Vec<String> {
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
    pub(crate) fn run_up_to(&mut self, count: u32) -> Result<(), StudyError> {
        run_variants(vec![(self, count)], None)
    }

    /// The estimates of its metrics, by the replications so far.
    pub(crate) fn sample(&self) -> Sample<'_> {
        Sample::of(self.keyed(), &self.tally, &self.runs)
    }

    /// The mean of a metric over the replications so far; `None` if it does not apply, or nothing was measured.
    pub(crate) fn mean(&self, key: MetricKey<'_>) -> Option<f64> {
        summary(&self.runs, self.keyed().position(key)?).mean()
    }

    /// The mean of a count that the component must have, such as the requests of a workload.
    pub(crate) fn count(&self, key: MetricKey<'_>) -> Result<f64, StudyError> {
        // Every replication has every count, and only a stop leaves a variant without replications.
        summary(&self.runs, self.keyed().require(key)?)
            .mean()
            .ok_or(StudyError::Stopped)
    }

    /// The [`contributions`] of the replications to a metric.
    pub(crate) fn values(&self, key: MetricKey<'_>) -> Vec<Option<f64>> {
        match self.keyed().position(key) {
            Some(at) => contributions(&self.runs, at),
            None => vec![None; self.runs.len()],
        }
    }

    /// The mean number of instances of a service that could work, of which its utilization is a share.
    pub(crate) fn instances_up(&self, service: &Service) -> f64 {
        self.mean(Figure::InstancesUp.of(service))
            .unwrap_or(service.instances.into())
    }

    /// A share of those instances, such as their utilization, as a number of them. A service that was never up has none.
    pub(crate) fn in_instances(&self, share: Figure, service: &Service) -> f64 {
        self.mean(share.of(service)).unwrap_or(0.0) * self.instances_up(service)
    }

    /// The share of the requests of all workloads that are available, or degraded; `None` without requests.
    pub(crate) fn share(&self, figure: Figure) -> Option<f64> {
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
    pub(crate) fn cut(&self) -> Option<String> {
        self.runs.iter().find_map(|run| run.cut.clone())
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.cut().is_none()
    }

    /// The number of events in the replications so far.
    pub(crate) fn events(&self) -> u64 {
        self.runs.iter().map(|run| run.events).sum()
    }

    /// Whether it meets its objectives; `None` for a model without any, and without harm.
    pub(crate) fn compliance(&self) -> Option<Compliance> {
        self.objectives()
            .compliance(&self.sample(), self.is_finished())
    }

    /// Judges the objectives for a search, with further implied objectives. A wrong verdict has at most this probability.
    pub(crate) fn judge(&self, limits: &[Objective], error: f64) -> Judgement {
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
    pub(crate) fn profiled(&self) -> Result<RunRecord, StudyError> {
        let options = Options {
            replications: Some(1),
            ..self.options
        };
        let record = run_with_profile(&self.model, &options, self.progress, true)?;
        self.progress.go_on().map(|()| record)
    }

    /// `requests`: whether the caller reads their windows.
    fn simulator(&self, requests: bool) -> Simulator<'_> {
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
pub(crate) fn run_variants(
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::figures::times::Statistic;
    use crate::measure::key::Kind;
    use crate::testing;

    const MODEL: &str = "
run: {duration: 1s}
services: {s: {endpoints: {e: [{compute: {exponential: {mean: 1ms}}}]}}}
workloads: {u: {target: s.e, arrivals: {poisson: {rate: 100/s}}}}
";

    #[test]
    fn only_missing_replications_are_run() {
        let (model, progress) = (testing::model(MODEL), Progress::new());
        let new = || Variant::new(&model, &Options::default(), &progress).unwrap();
        let (mut early, mut late) = (new(), new());
        early.run_up_to(2).unwrap();
        late.first = 2;
        run_variants(vec![(&mut early, 4), (&mut late, 2)], None).unwrap();
        early.run_up_to(3).unwrap();
        assert_eq!((progress.finished(), progress.fraction()), (6, 1.0));
        assert_eq!(early.runs[2..], late.runs);
        assert_eq!(early.runs[1], new().run(1).unwrap());
        assert_eq!(early.sample().tally.replications, 4);
    }

    /// Has figures of every kind that needs windows, and a warm-up that ends within a window.
    const SHOP: &str = "
run: {duration: 4s, warmup: 510ms}
policies:
  few: [{bulkhead: {max_concurrent: 2, queue: 5}}, {timeout: 200ms}]
  limited: [{concurrency_limit: {aimd: {}}}]
services:
  app:
    instances: 2
    workers: 8
    queue: {capacity: 4}
    balancer: {consistent_hash: {}}
    pools: {db: {size: 3, max_wait: 50ms}}
    endpoints: {get: [{hold: db, steps: [{call: db.get, policy: few}]}, {publish: jobs}]}
  db: {workers: 8, scheduling: processor_sharing, cores: 1, endpoints: {get: [{compute: {exponential: {mean: 4ms}}}]}}
  mail: {endpoints: {send: [{compute: 1ms}]}}
queues: {jobs: {consumer: mail.send}}
workloads: {u: {target: app.get, policy: limited, keys: {count: 20}, arrivals: {poisson: {rate: 100/s}}}}
faults: [{at: 1s, for: 2s, slow: {service: db, factor: 20}}, {at: 3s, for: 500ms, crash: {instance: app-1}}]
";

    #[test]
    fn a_metric_has_the_same_value_whichever_others_are_wanted() {
        let (model, progress) = (testing::model(SHOP), Progress::new());
        let values = |wanted: Wanted, read: Option<&Reader<'_>>| {
            let model = Cow::Borrowed(&model);
            let mut variant = Variant::of(model, wanted, &Options::default(), &progress).unwrap();
            run_variants(vec![(&mut variant, 1)], read).unwrap();
            let names = variant.metrics().iter().map(|it| it.name.clone());
            Vec::from_iter(names.zip(variant.runs[0].values.clone()))
        };
        let all = values(Wanted::ALL, Some(&|_, _| {}));
        assert_eq!(values(Wanted::ALL, None), all);
        for name in [
            "services.db.utilization_peak",
            "services.db.exhausted.cores",
            "services.app.wait.mean",
            "services.app.busiest_instance.utilization",
            "pools.app.db.exhausted",
            "calls.app->db.get.bulkhead.exhausted",
            "calls.u->app.get.concurrency_limit.min",
        ] {
            let found = all.iter().find(|(other, _)| other == name);
            assert!(
                found.is_some_and(|it| it.1 > Some(0.0)),
                "{name}: {found:?}"
            );
        }
        let [users, resources] = [Wanted::USERS, Wanted::RESOURCES].map(|it| values(it, None));
        assert!(users.len() < resources.len() && resources.len() < all.len() / 2 + users.len());
        assert!(resources.iter().all(|it| all.contains(it)), "{resources:?}");
        let is_of_cascade = |name| MetricKey::parse(name).unwrap().row().unwrap().is_of_cascade;
        for one in &all {
            let expected = all.iter().filter(|it| {
                *it == one || users.contains(it) || is_of_cascade(&one.0) && is_of_cascade(&it.0)
            });
            let found = values(Wanted::USERS.and([&*one.0]), None);
            assert_eq!(found, Vec::from_iter(expected.cloned()), "{}", one.0);
        }
    }

    #[test]
    fn each_metric_is_found_by_the_key_that_its_name_gives() {
        let metrics = Metrics::of(&testing::model(SHOP), &Wanted::ALL);
        for (at, metric) in metrics.iter().enumerate() {
            assert_eq!(MetricKey::parse(&metric.name), Some(metric.key()));
            assert_eq!(metrics.position(metric.key()), Some(at));
        }
    }

    #[test]
    fn a_missing_count_is_an_error_and_an_unmeasured_time_has_no_value() {
        let mut model = testing::model(MODEL);
        model.workloads[0].source.scale(1e-9);
        let progress = Progress::new();
        let mut variant = Variant::new(&model, &Options::default(), &progress).unwrap();
        variant.run_up_to(1).unwrap();
        let issued = Figure::Issued.of(&model.workloads[0]);
        assert_eq!(variant.count(issued).unwrap(), 0.0);
        let latency = issued.with(Figure::Latency(Statistic::P99));
        assert!(variant.keyed().position(latency).is_some() && variant.mean(latency).is_none());
        // Only closed workloads can hang.
        assert_eq!(variant.keyed().position(issued.with(Figure::Hanging)), None);
        let missing = variant.count(Kind::Workload.key("nobody", Figure::Issued));
        assert!(matches!(missing, Err(StudyError::NoMetric { .. })));
    }

    #[test]
    #[should_panic = "services.s.utilization"]
    fn a_search_cannot_read_a_metric_that_it_has_not_asked_for() {
        let model = testing::model(MODEL);
        Metrics::of(&model, &Wanted::USERS).position(Figure::Utilization.of(&model.services[0]));
    }

    #[test]
    fn only_the_windows_that_are_read_are_recorded() {
        let (model, progress) = (testing::model(SHOP), Progress::new());
        let rows = |wanted: Wanted, requests: bool| {
            let model = Cow::Borrowed(&model);
            let variant = Variant::of(model, wanted, &Options::default(), &progress).unwrap();
            let windows = variant.simulator(requests).measure(0).unwrap().1.windows;
            (windows.workloads[0].len(), windows.services[0].len())
        };
        assert_eq!(rows(Wanted::RESOURCES, false), (0, 0));
        assert_eq!(rows(Wanted::RESOURCES, true), (200, 0));
        assert_eq!(rows(Wanted::ALL.with_cascade(false), false), (0, 200));
        assert_eq!(rows(Wanted::ALL, false), (200, 200));
        let named = |name| rows(Wanted::USERS.and([name]), false);
        assert_eq!(named("services.db.utilization"), (0, 0));
        assert_eq!(named("services.db.utilization_peak"), (0, 200));
    }

    /// On one thread, which is all that a browser has.
    #[test]
    fn a_stop_leaves_the_first_replications_of_all_variants() {
        let model = testing::model(MODEL);
        let progress = testing::stopping(|progress| progress.finished() == 4);
        let new = || Variant::new(&model, &Options::default(), &progress).unwrap();
        let (mut a, mut b) = (new(), new());
        let both = || run_variants(vec![(&mut a, 9), (&mut b, 9)], None);
        let result = testing::on_threads(1, both);
        assert!(matches!(result, Err(StudyError::Stopped)));
        assert_eq!((a.runs.len(), b.runs.len()), (2, 2));
    }
}
