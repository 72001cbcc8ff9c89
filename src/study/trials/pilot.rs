//! Finds the end of the warm-up in a first run, which records only latencies.

use crate::StudyError;
use crate::trials::progress::{Progress, Ticker};
use crate::trials::run::Options;
use crate::trials::trial::Trial;
use clock::{Duration, Instant};
use cluster::{Counters, EndReason, Observer, Tick};
use model::Model;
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
pub(crate) struct Warmup {
    /// The longest warm-up of all workloads.
    pub(crate) length: Duration,
    /// Warnings, if it is not reliable.
    pub(crate) warnings: Vec<String>,
}

/// Makes a world keep the latencies of each workload's successful requests, in the order in which they ended, as
/// batch means.
fn keep_latencies(counters: &mut Counters) {
    for latencies in &mut counters.latencies {
        latencies.series = Some(BoundedSeries::new(BATCH, MAX_BATCHES));
    }
}

/// The warm-up of a run that lasted until `end`, by MSER-5 on each of the named workloads.
///
/// If a series has not settled after half of the run, that half is cut, with a warning. If it is too short
/// to decide, nothing is cut, with a warning.
fn find_warmup<'n>(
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
pub(crate) fn fixed_warmup(model: &Model) -> Duration {
    match model.run.warmup {
        model::Warmup::Fixed(length) => length,
        model::Warmup::Auto => model.run.duration.mul_f64(0.1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use policy::Outcome;

    /// One request per millisecond, with a latency of `latency(i)` nanoseconds.
    fn found(requests: u64, latency: impl Fn(u64) -> u64) -> Warmup {
        let end = Instant::from_nanos(requests * 1_000_000);
        let mut counters = Counters::new(1, 2, 0);
        keep_latencies(&mut counters);
        for i in 0..requests {
            let started = Instant::from_nanos(i * 1_000_000);
            let ended = started + Duration::from_nanos(latency(i));
            counters.call_ended(ended, 0, started, Outcome::Success);
            counters.call_ended(ended, 1, started, Outcome::Success);
        }
        find_warmup(end, &counters, ["shoppers"])
    }

    /// Noise of 0..1000 ns.
    fn noise(i: u64) -> u64 {
        i.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 54
    }

    #[test]
    fn the_transient_is_cut_where_it_ends() {
        let warmup = found(10_000, |i| {
            noise(i) + if i < 2_000 { 500_000 } else { 1_000 }
        });
        assert_eq!(warmup.warnings, [] as [String; 0]);
        let ms = warmup.length.as_millis_f64();
        assert!((1999.0..2050.0).contains(&ms), "cut at {ms} ms");
    }

    #[test]
    fn a_long_series_is_cut_as_exactly_as_its_batches_allow() {
        let warmup = found(400_000, |i| {
            noise(i) + if i < 100_000 { 500_000 } else { 1_000 }
        });
        let seconds = warmup.length.as_secs_f64();
        assert!((99.99..100.5).contains(&seconds), "cut at {seconds} s");
    }

    #[test]
    fn a_series_that_never_settles_gives_a_warning() {
        let warmup = found(1_000, |i| i * 1_000);
        assert_eq!(warmup.length, Duration::from_nanos(500_000_000));
        assert!(warmup.warnings[0].contains("`shoppers` had not settled"));
    }

    #[test]
    fn a_handful_of_requests_is_not_judged() {
        let warmup = found(40, |i| i * 1_000);
        assert_eq!(warmup.length, Duration::ZERO);
        assert!(warmup.warnings[0].contains("too few responses"));
    }
}
