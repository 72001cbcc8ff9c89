//! Finds the end of the warm-up in a first run, which records only latencies.

use crate::progress::{Progress, Ticker};
use crate::run::Options;
use crate::trial::Trial;
use clock::{Duration, Instant};
use cluster::{Counters, EndReason, Observer, Tick};
use model::Model;
use record::error::StudyError;
use stats::{BoundedSeries, Truncation, mser};

/// The warm-up of a model. With `warmup: auto`, replication 0 is simulated once to find it.
pub(crate) fn warmup(
    model: &Model,
    options: &Options,
    progress: &Progress,
) -> Result<Warmup, StudyError> {
    if let model::Warmup::Fixed(length) = model.run.warmup {
        let warnings = Vec::new();
        return Ok(Warmup { length, warnings });
    }
    progress.expect(model.run.duration);
    let mut ticker = Ticker::new(model.run.duration, progress);
    let mut trial = Trial::new(model, options, progress, 0);
    keep_latencies(&mut trial.world.counters);
    let ended = trial.run(&mut ticker);
    if ended.reason == EndReason::Stopped {
        return Err(StudyError::Stopped);
    }
    // The rest of a run that ended early counts as done.
    ticker.tick(Instant::ZERO + model.run.duration);
    let names = model.workloads.iter().map(|w| w.name.as_str());
    Ok(find_warmup(ended.at, &trial.world.counters, names))
}

/// MSER-5 begins with batches of five.
const BATCH: u64 = 5;
/// Enough batches to determine the cut to a thousandth of the run.
const MAX_BATCHES: usize = 2000;
/// The minimum number of batches for a decision.
const MIN_BATCHES: usize = 10;

/// What the pilot found.
#[derive(Clone, PartialEq, Debug)]
pub struct Warmup {
    /// The longest warm-up of all workloads.
    pub length: Duration,
    /// Warnings, if it is not reliable.
    pub warnings: Vec<String>,
}

/// Makes a world keep the latencies of each workload's successful requests, in the order in which they ended, as
/// batch means.
pub fn keep_latencies(counters: &mut Counters) {
    for latencies in &mut counters.latencies {
        latencies.series = Some(BoundedSeries::new(BATCH, MAX_BATCHES));
    }
}

/// The warm-up of a run that lasted until `end`, by MSER-5 on each of the named workloads.
///
/// If a series has not settled after half of the run, that half is cut, with a warning. If it is too short
/// to decide, nothing is cut, with a warning.
pub fn find_warmup<'n>(
    end: Instant,
    counters: &Counters,
    names: impl IntoIterator<Item = &'n str>,
) -> Warmup {
    let mut warmup = Warmup {
        length: Duration::ZERO,
        warnings: Vec::new(),
    };
    for (latencies, name) in counters.latencies.iter().zip(names) {
        let series = latencies.series.as_ref();
        let batches = series.map_or(&[][..], BoundedSeries::batches);
        if batches.len() < MIN_BATCHES {
            warmup.warnings.push(format!(
                "workload `{name}` has too few responses to estimate its warm-up (fewer than {}); set `run.warmup` to \
                 a duration",
                MIN_BATCHES as u64 * BATCH
            ));
            continue;
        }
        let means: Vec<f64> = batches.iter().map(|batch| batch.mean).collect();
        let cut = match mser(&means) {
            Truncation::At(0) => Instant::ZERO,
            // After the last batch that is dropped.
            Truncation::At(cut) => Instant::from_nanos(batches[cut - 1].end + 1),
            Truncation::TooShort => {
                warmup.warnings.push(format!(
                    "the latency of workload `{name}` had not settled after half of the run, which is dropped as \
                     warm-up; increase `run.duration`, or set `run.warmup`"
                ));
                Instant::from_nanos(end.as_nanos() / 2)
            }
        };
        warmup.length = warmup.length.max(cut.since(Instant::ZERO));
    }
    warmup
}

/// On its own, it observes nothing but the time.
impl Observer for Ticker<'_> {
    fn tick(&mut self, now: Instant, _: &mut Counters) -> Tick {
        Ticker::tick(self, now)
    }

    fn should_stop(&mut self) -> bool {
        Ticker::should_stop(self)
    }

    fn wants_details(&self) -> bool {
        false
    }
}

/// A warm-up that needs no run, and so is the same for all variants: the model's own, or a tenth of the run.
pub fn fixed_warmup(model: &Model) -> Duration {
    match model.run.warmup {
        model::Warmup::Fixed(length) => length,
        model::Warmup::Auto => model.run.duration.mul_f64(0.1),
    }
}
