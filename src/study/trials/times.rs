//! How long a run is. A search says what it wants to see, and the scales of the model decide how long that takes.

use crate::peak::at_peak;
use crate::pilot::fixed_warmup;
use crate::quantity::significant;
use crate::scales::{JOBS_PER_RUN, slowest_job};
use clock::Duration;
use measure::topology::has_cache;
use measure::within_run::is_steady;
use model::{Model, Set, Source, Warmup};

/// A steady run warms up for this share of its time, and one at a peak for at least so long.
const WARMUP_SHARE: f64 = 0.1;
const MIN_WARMUP: Duration = Duration::from_secs(10);
/// A short run has so many requests, which show a p99 roughly, and at least this share of the whole run.
pub(super) const SHORT_RUN_REQUESTS: f64 = 4000.0;
const MIN_SHORT_RUN_SHARE: f64 = 0.05;
/// A run needs so many requests to show an overload of a few percent.
const OVERLOAD_REQUESTS: f64 = 10_000.0;

/// One of the many runs of a review is measured for about so many events, within these seconds. It is longer only if the
/// model's own run is, or for so many times the longest time that an SLO allows.
const BRIEF_EVENTS: f64 = 300_000.0;
const BRIEF_SECONDS: (f64, f64) = (20.0, 600.0);
const LIMITS_PER_RUN: f64 = 5.0;

/// A run is measured from the end of its warm-up until its duration is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Times {
    pub warmup: Duration,
    pub duration: Duration,
}

impl Times {
    /// The model's own times, with a warm-up that needs no run and so is the same for all choices.
    pub fn of(model: &Model) -> Self {
        Self {
            warmup: fixed_warmup(model),
            duration: model.run.duration,
        }
    }

    /// The model's own times, with the warm-up that another run has `found` in the place of `warmup: auto`.
    pub fn with_found_warmup(model: &Model, found: Duration) -> Self {
        let mut times = Self::of(model);
        if model.run.warmup == Warmup::Auto {
            times.warmup = found.min(times.duration.mul_f64(0.5));
        }
        times
    }

    /// The times of a measurement or of a run that is repeated.
    pub fn given(warmup: Duration, duration: Duration) -> Self {
        Self { warmup, duration }
    }

    pub(super) fn measuring(warmup: Duration, measured: Duration) -> Self {
        Self {
            warmup,
            duration: warmup.saturating_add(measured),
        }
    }

    /// A run under a constant load. Its warm-up is short, unless more than its queues have to fill.
    pub(super) fn steady(model: &Model, measured: Duration) -> Self {
        let mut services = model.services.iter();
        let warms_slowly = has_cache(model)
            || services.any(|service| {
                service.lifecycle.warm_up.is_some() || service.balancing.slow_start.is_some()
            });
        let measured = measured.max(shortest(model));
        let mut warmup = fixed_warmup(model);
        if !warms_slowly {
            warmup = warmup.min(measured.mul_f64(WARMUP_SHARE).max(MIN_WARMUP));
        }
        Self::measuring(warmup, measured)
    }

    /// A share of the model's run, for measuring utilizations.
    pub fn share(model: &Model, share: f64) -> Self {
        let duration = model.run.duration.mul_f64(share).max(shortest(model));
        Self {
            warmup: duration.mul_f64(WARMUP_SHARE),
            duration,
        }
    }

    /// The part of a run that gives a first idea of so many requests per second; `None` if the model changes over time.
    pub fn short(model: &Model, rate: f64) -> Option<Self> {
        let whole = model.run.duration;
        let measured = Duration::from_secs_f64(SHORT_RUN_REQUESTS / rate);
        let measured = measured
            .max(shortest(model))
            .clamp(whole.mul_f64(MIN_SHORT_RUN_SHARE), whole);
        let warmup = Self::with_found_warmup(model, Duration::ZERO)
            .warmup
            .min(measured.mul_f64(0.5));
        let duration = warmup.saturating_add(measured).min(whole);
        is_steady(model).then_some(Self { warmup, duration })
    }

    /// A longer run that shows a slight overload at this rate; `None` if the model's own has half of the requests for
    /// that, or changes over time.
    pub fn for_overload(model: &Model, rate: f64) -> Option<Self> {
        let needed = Duration::from_secs_f64((OVERLOAD_REQUESTS / rate).ceil());
        let is_short = is_steady(model) && model.run.duration < needed.mul_f64(0.5);
        is_short.then(|| Self::measuring(fixed_warmup(model), needed))
    }

    /// The same warm-up, with a multiple of the measured time.
    pub fn longer(self, factor: f64) -> Self {
        Self::measuring(self.warmup, self.measured().mul_f64(factor))
    }

    pub(crate) fn measured(self) -> Duration {
        self.duration.saturating_sub(self.warmup)
    }

    pub fn sets(self) -> [Set; 2] {
        Self::written(&self.warmup.to_string(), &self.duration.to_string())
    }

    /// Times that a user has written, which are checked with the model.
    pub fn written(warmup: &str, duration: &str) -> [Set; 2] {
        [
            Set::new("run.duration", duration),
            Set::new("run.warmup", warmup),
        ]
    }

    pub fn apply(self, model: &mut Model) {
        (model.run.warmup, model.run.duration) = (Warmup::Fixed(self.warmup), self.duration);
    }
}

/// No run is shortened to less than this.
pub(super) fn shortest(model: &Model) -> Duration {
    Duration::from_secs_f64(JOBS_PER_RUN * slowest_job(model)).min(model.run.duration)
}

/// The fewest seconds in which an SLO with a limit of so many seconds can be judged.
pub fn to_judge(model: &Model, limit: f64) -> f64 {
    BRIEF_SECONDS
        .0
        .max((LIMITS_PER_RUN * limit).min(model.run.duration.as_secs_f64()))
}

/// The seconds for which a steady load with so many events per second is measured briefly, times an `effort`.
pub fn brief(model: &Model, events: f64, limit: f64, effort: f64) -> f64 {
    let paid = (BRIEF_EVENTS / events).min(BRIEF_SECONDS.1.max(model.run.duration.as_secs_f64()));
    significant(
        to_judge(model, limit)
            .max(shortest(model).as_secs_f64())
            .max(effort * paid),
        2,
    )
}

/// The seconds that the batches of a model get; `None` without any. A day is long for its profile, and not for its batches.
pub fn for_batches(model: &Model) -> Option<f64> {
    model
        .workloads
        .iter()
        .find(|workload| matches!(workload.source, Source::Batch { .. }))?;
    let own = model.run.duration.as_secs_f64();
    Some(at_peak(model).map_or(own, |_| own.min(BRIEF_SECONDS.1)))
}
