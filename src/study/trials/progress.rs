//! What connects a study with its host: its progress, what it knows so far, ways to stop it, and a clock.

use crate::cache::ReplicationCache;
use crate::memory_limit::MemoryBudget;
use crate::time_limit::{Steps, TimeLimit};
use clock::{Duration, Instant};
use cluster::Tick;
use measure::recorder::Watcher;
use record::error::StudyError;
use std::fmt;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

/// The runs that a search expects after the current ones, if it cannot tell.
const RUNS_AHEAD: u64 = 30;

/// Shared between a study and its host, which reads it from another thread or in a callback. All that runs with the
/// same one shares one budget of memory.
///
/// The values are approximate until the study has returned.
#[derive(Default)]
pub struct Progress {
    simulated: AtomicU64,
    total: AtomicU64,
    /// The part of `total` that was estimated in advance and has not been claimed yet.
    reserved: AtomicU64,
    /// Whether a search has outgrown its estimate.
    is_open: AtomicBool,
    finished: AtomicU32,
    cells: AtomicUsize,
    cells_finished: AtomicUsize,
    stop: AtomicBool,
    steps: RwLock<Option<Arc<Steps>>>,
    /// What is known so far, by topic.
    known: Mutex<Vec<(&'static str, String)>>,
    clock: Clock,
    callback: Option<Box<Callback>>,
    budget: Arc<MemoryBudget>,
    cache: RwLock<Option<ReplicationCache>>,
}

type Callback = dyn Fn(&Progress) + Send + Sync;

struct Clock(Option<Arc<dyn Fn() -> f64 + Send + Sync>>);

impl Default for Clock {
    #[cfg(feature = "files")]
    fn default() -> Self {
        let watch = super::machine::Stopwatch::start();
        Self(Some(Arc::new(move || watch.seconds())))
    }

    #[cfg(not(feature = "files"))]
    fn default() -> Self {
        Self(None)
    }
}

impl fmt::Debug for Progress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Progress({} of {})", self.simulated(), self.total())
    }
}

impl Progress {
    /// Nothing is done yet. With the feature `files` it has the clock of the system, otherwise none.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the clock, which tells the seconds since any fixed moment. Only `wall_s` and forecasts need one.
    pub fn with_clock(mut self, seconds: impl Fn() -> f64 + Send + Sync + 'static) -> Self {
        self.clock.0 = Some(Arc::new(seconds));
        self
    }

    /// Sets a function that the simulating threads call whenever they advance, dozens to thousands of times in a run.
    /// It may [`stop`](Self::stop) the study.
    pub fn with_callback(mut self, callback: impl Fn(&Self) + Send + Sync + 'static) -> Self {
        self.callback = Some(Box::new(callback));
        self
    }

    /// Takes replications from this cache where it has them, and adds those of runs.
    pub fn with_cache(mut self, cache: &ReplicationCache) -> Self {
        self.cache = RwLock::new(Some(cache.clone()));
        self
    }

    /// Does some work that needs the same replications more than once, with a cache of its own unless it has one.
    pub fn keeping_replications<T>(&self, work: impl FnOnce() -> T) -> T {
        let set = |cache| *self.cache.write().unwrap_or_else(PoisonError::into_inner) = cache;
        let given = self.cache();
        set(Some(given.clone().unwrap_or_default()));
        let result = work();
        set(given);
        result
    }

    pub(super) fn cache(&self) -> Option<ReplicationCache> {
        let cache = self.cache.read().unwrap_or_else(PoisonError::into_inner);
        cache.clone()
    }

    /// The time of the clock; `None` without one.
    pub fn seconds(&self) -> Option<f64> {
        self.clock.0.as_ref().map(|clock| clock())
    }

    /// Simulated seconds per second of some work, which is stopped after `patience_s`. `None` without a clock, after a
    /// stop, and if nothing was simulated.
    pub fn speed_of(&self, patience_s: f64, work: impl FnOnce(&Self)) -> Option<f64> {
        let clock = self.clock.0.clone().filter(|_| !self.is_stopped())?;
        let started = clock();
        let own = Self::new().with_callback(move |own| {
            if clock() - started >= patience_s {
                own.stop();
            }
        });
        work(&own);
        let simulated = own.simulated().as_secs_f64();
        Some(simulated / (self.seconds()? - started)).filter(|speed| *speed > 0.0)
    }

    pub(super) fn budget(&self) -> &Arc<MemoryBudget> {
        &self.budget
    }

    /// Asks the study to stop soon and to return what it has measured. Safe in a signal handler.
    pub fn stop(&self) {
        self.stop.store(true, Relaxed);
    }

    /// Whether the study was asked to stop, or has reached its [limit](Self::within).
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed) || self.steps().is_some_and(|it| it.taken().is_some())
    }

    /// Does a search, and stops it at a limit. `None` for a limit in seconds without a clock.
    pub fn within<T>(&self, limit: TimeLimit, search: impl FnOnce() -> T) -> Option<T> {
        let set = |steps| *self.steps.write().unwrap_or_else(PoisonError::into_inner) = steps;
        set(Some(Arc::new(Steps::new(limit, self.seconds())?)));
        let result = search();
        set(None);
        Some(result)
    }

    /// Does work that a result needs however short its time is. Only a [stop](Self::stop) ends it.
    pub fn without_limit<T>(&self, work: impl FnOnce() -> T) -> T {
        let steps = || self.steps.write().unwrap_or_else(PoisonError::into_inner);
        let limit = steps().take();
        let result = work();
        *steps() = limit;
        result
    }

    /// Says what is being done, in work whose number of runs is not known in advance.
    pub fn begin_open_part(&self, what: &str) {
        self.is_open.store(true, Relaxed);
        self.tell("now", what.to_owned());
    }

    /// Names a step of such work, in place of what was being done.
    pub fn begin_step(&self, number: usize, count: usize, what: &str) {
        self.is_open.store(true, Relaxed);
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known.retain(|(topic, _)| !["now", "step"].contains(topic));
        known.push(("step", format!("{number} of {count}, {what}")));
    }

    pub fn has_limit(&self) -> bool {
        self.steps().is_some()
    }

    fn steps(&self) -> Option<Arc<Steps>> {
        self.steps
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Does some runs at the same time. `None` if the limit is reached before their end: none of them counts then.
    pub fn step<T>(&self, runs: impl FnOnce() -> T) -> Option<T> {
        let Some(steps) = self.steps().filter(|it| it.begin()) else {
            return Some(runs());
        };
        steps.check(self.seconds());
        let (before, result) = (self.finished(), steps.taken().is_none().then(runs));
        if steps.end() {
            return result;
        }
        self.finished.store(before, Relaxed);
        None
    }

    /// What the record of a stopped search says.
    pub fn why_stopped(&self) -> String {
        match self.steps().and_then(|it| it.taken()) {
            Some(steps) => {
                format!("stopped by the time limit (`--time {steps}steps` reproduces this result)")
            }
            None => "stopped by the user".to_owned(),
        }
    }

    /// Ends a search with its `result`. If it was stopped, returns a warning with the parts that are still `open`.
    pub fn end_search(
        &self,
        result: Result<(), StudyError>,
        open: &[&str],
    ) -> Result<Option<String>, StudyError> {
        self.reserve_at_most(Duration::ZERO);
        let (why, parts) = (self.why_stopped(), open.join(", "));
        match result {
            Err(StudyError::Stopped) if open.is_empty() => Ok(Some(why)),
            Err(StudyError::Stopped) => Ok(Some(format!("{why}; left open: {parts}"))),
            other => other.map(|()| None),
        }
    }

    /// What a search has found so far, in lines. Later findings may replace them.
    pub fn so_far(&self) -> Vec<String> {
        let known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known
            .iter()
            .map(|(topic, text)| format!("{topic}: {text}"))
            .collect()
    }

    /// Replaces what is known of a topic.
    pub fn tell(&self, topic: &'static str, text: String) {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known.retain(|it| it.0 != topic);
        known.push((topic, text));
    }

    /// [`StudyError::Stopped`] if it was.
    pub fn go_on(&self) -> Result<(), StudyError> {
        (!self.is_stopped())
            .then_some(())
            .ok_or(StudyError::Stopped)
    }

    /// Simulated time so far, over all replications.
    pub fn simulated(&self) -> Duration {
        Duration::from_nanos(self.simulated.load(Relaxed))
    }

    /// Replications that have ended.
    pub fn finished(&self) -> u32 {
        self.finished.load(Relaxed)
    }

    /// For a sweep: the number of cells that have ended, and the number to run.
    pub fn cells(&self) -> (usize, usize) {
        (self.cells_finished.load(Relaxed), self.cells.load(Relaxed))
    }

    /// The total time to simulate, as far as that is known.
    pub fn total(&self) -> Duration {
        Duration::from_nanos(self.total.load(Relaxed))
    }

    /// Whether the [total](Self::total) is only a lower bound, because a search has outgrown its estimate.
    pub fn is_open_ended(&self) -> bool {
        self.is_open.load(Relaxed)
    }

    /// The share of the simulated time that is done, 0..=1; 0 before the study has begun.
    pub fn fraction(&self) -> f64 {
        match self.total.load(Relaxed) {
            0 => 0.0,
            total => (self.simulated().as_nanos() as f64 / total as f64).min(1.0),
        }
    }

    /// Adds time to simulate.
    pub fn expect(&self, time: Duration) {
        add(&self.total, time);
    }

    /// Adds an estimate of time to simulate, such as that of several runs. Each of them then claims its part of it.
    pub fn reserve(&self, time: Duration) {
        add(&self.reserved, time);
        add(&self.total, time);
    }

    /// Adds time to simulate, out of the reserve as long as that lasts.
    pub fn claim(&self, time: Duration) {
        self.expect(time.saturating_sub(take(&self.reserved, time)));
    }

    /// Removes time from the reserve, which is not needed after all.
    pub fn release(&self, time: Duration) {
        take(&self.total, take(&self.reserved, time));
    }

    pub(crate) fn reserve_at_least(&self, time: Duration) {
        self.reserve(time.saturating_sub(self.reserved()));
    }

    /// Reserves the next runs of a search that does not know how many will follow them.
    pub fn reserve_ahead(&self, time: Duration) {
        self.is_open.fetch_or(time > self.reserved(), Relaxed);
        self.reserve_at_least(time);
    }

    /// The same for the usual number of runs, each of this length.
    pub fn reserve_more_runs(&self, length: Duration) {
        self.reserve_ahead(length.saturating_mul(RUNS_AHEAD));
    }

    pub fn reserve_at_most(&self, time: Duration) {
        self.release(self.reserved().saturating_sub(time));
    }

    fn reserved(&self) -> Duration {
        Duration::from_nanos(self.reserved.load(Relaxed))
    }

    /// Shows the progress of cells that other machines run: `finished` of `all`.
    pub fn set_cells(&self, finished: usize, all: usize) {
        self.cells_finished.store(finished, Relaxed);
        self.cells.store(all, Relaxed);
        self.simulated.store(finished as u64, Relaxed);
        self.total.store(all as u64, Relaxed);
    }

    pub fn expect_cells(&self, count: usize) {
        self.cells.fetch_add(count, Relaxed);
    }

    pub fn finish_cell(&self) {
        self.cells_finished.fetch_add(1, Relaxed);
    }

    pub(crate) fn finish_one(&self) {
        self.finished.fetch_add(1, Relaxed);
    }
}

impl Watcher for Progress {
    fn advance(&self, time: Duration) {
        add(&self.simulated, time);
        if let Some(steps) = self.steps() {
            steps.check(self.seconds());
        }
        if let Some(callback) = &self.callback {
            callback(self);
        }
    }

    fn is_stopped(&self) -> bool {
        self.is_stopped()
    }
}

/// Reports the progress of one world at regular times, and stops the world on request.
pub(crate) struct Ticker<'a> {
    progress: &'a Progress,
    interval: Duration,
    reported: Instant,
}

impl<'a> Ticker<'a> {
    /// How often a run checks whether to stop.
    const TICKS: u64 = 2000;

    /// For a run of this length.
    pub(crate) fn new(duration: Duration, progress: &'a Progress) -> Self {
        let interval = Duration::from_nanos((duration.as_nanos() / Self::TICKS).max(1));
        Self::every(interval, progress)
    }

    pub(crate) fn every(interval: Duration, progress: &'a Progress) -> Self {
        Self {
            progress,
            interval,
            reported: Instant::ZERO,
        }
    }

    /// Reports the time until now, and answers [`cluster::Observer::tick`].
    pub(crate) fn tick(&mut self, now: Instant) -> Tick {
        self.progress.advance(now.since(self.reported));
        self.reported = now;
        if self.progress.is_stopped() {
            return Tick::Stop;
        }
        Tick::At(now + self.interval)
    }

    /// Answers [`cluster::Observer::should_stop`].
    pub(crate) fn should_stop(&self) -> bool {
        self.progress.poll()
    }
}

/// Saturates: ten thousand replications of ten years each leave the range of nanoseconds.
fn add(sum: &AtomicU64, time: Duration) {
    let _ = sum.try_update(Relaxed, Relaxed, |ns| {
        Some(ns.saturating_add(time.as_nanos()))
    });
}

/// Subtracts as much of the time as there is, and returns that.
fn take(sum: &AtomicU64, time: Duration) -> Duration {
    let (Ok(had) | Err(had)) = sum.try_update(Relaxed, Relaxed, |ns| {
        Some(ns.saturating_sub(time.as_nanos()))
    });
    time.min(Duration::from_nanos(had))
}
