//! A step of steady load as runs of a model, with the figures that they should give.

use super::steps::{Step, typical};
use super::{TAIL_PROBABILITY, TOLERANCE, first_at_work, quantile};
use clock::{Duration, Instant};
use import::{Pace, StepRequests};
use model::{Distribution, Model, RateProfile, RateSegment, Source};
use sorted::Order;
use stats::{Interval, Summary, share_interval};
use study::Figure;
use study::fit::MeasuredLoad;
use study::validation::KnownAnswer;

/// The simulated requests of a step that make its figures comparable.
pub(crate) const REQUESTS: f64 = 6_000.0;
/// A run for slow requests is not made longer than this: a model that is too slow keeps them all in memory.
const MAX_RUN_REQUESTS: f64 = 150_000.0;
const MAX_REPLICATIONS: f64 = 40.0;
/// The quantiles that are compared. For each: its name, the requests that it needs, and the half of its 95 % interval as
/// a share of it, times the root of the requests. That is the one of a lognormal time with a sigma of 0.6.
const QUANTILES: [(f64, &str, f64, f64); 2] = [(0.5, "p50", 10.0, 1.5), (0.95, "p95", 40.0, 2.5)];
const OF_MEAN: f64 = 1.3;
/// How little an overload says: the spread of its times as a share of them, and that of its availability.
const OF_OVERLOAD: (f64, f64) = (0.6, 0.2);
/// Times are no longer than a day.
const LONGEST: f64 = 86_400.0;

impl Step {
    /// Such as `at 40/s`.
    pub(crate) fn title(&self) -> String {
        let rate = self.measured.rate();
        let load = match self.measured.pace {
            Pace::Closed { users: 1, .. } => "with 1 user".into(),
            Pace::Closed { users, .. } => format!("with {users} users"),
            _ => format!(
                "at {rate:.*}/s",
                if rate < 1.0 {
                    2
                } else {
                    usize::from(rate < 100.0)
                }
            ),
        };
        let remark = match (self.is_overload, self.measured.is_traced) {
            (true, _) => ", overloaded",
            (_, true) => ", traced",
            _ => "",
        };
        load + remark
    }

    /// Whether it has enough requests for a figure.
    pub(crate) fn has_figures(&self) -> bool {
        self.measured
            .requests
            .iter()
            .any(|kind| kind.count >= QUANTILES[0].2)
    }

    /// Runs with about so many requests. Their figures belong to this group.
    pub(crate) fn load(&self, model: &Model, requests: f64, group: &str) -> MeasuredLoad {
        let step = &self.measured;
        let slowest = step.requests.iter().filter_map(typical).fold(0.0, f64::max);
        let slowest = (slowest / 1e3).min(LONGEST);
        // No longer than the step: near its capacity, a system gets slower the longer a load lasts.
        let seconds = (requests / 2.0 / step.rate())
            .max((MAX_RUN_REQUESTS / step.rate()).clamp(2.0 * slowest, 20.0 * slowest))
            .min(step.seconds)
            .clamp(0.001, LONGEST);
        let warmup = if self.is_overload {
            0.1 * seconds
        } else {
            (0.1 * seconds).max(3.0 * slowest)
        };
        let replications = (requests / step.rate() / seconds)
            .round()
            .clamp(2.0, MAX_REPLICATIONS);
        let mut sources = vec![poisson(0.0); model.workloads.len()];
        let mut is_replayed = true;
        for (kind, workloads) in step.requests.iter().zip(&self.workloads) {
            // The part that is run may lack a rare kind.
            let has_starts = kind.starts_s.iter().any(|start| *start < seconds);
            is_replayed &= has_starts;
            for (at, share) in workloads {
                let rate = share * kind.count / step.seconds;
                sources[*at] = match step.pace {
                    _ if has_starts => replayed(&kind.starts_s, warmup, seconds),
                    Pace::Closed { think_ms, .. } => closed(
                        rate,
                        mean(kind) - self.outside_ms,
                        think_ms + self.outside_ms,
                    ),
                    _ => poisson(rate),
                };
            }
        }
        // The test has waited for its last answers.
        let rest = if is_replayed { 5.0 * slowest } else { 0.0 };
        let [warmup, duration] = [warmup, warmup + seconds + rest].map(Duration::from_secs_f64);
        let mut load = MeasuredLoad::new(sources, warmup, duration, replications as u32)
            .delayed(self.outside_ms);
        for (kind, workloads) in step.requests.iter().zip(&self.workloads) {
            self.expect(&mut load, model, (kind, workloads), group);
        }
        load
    }

    /// Adds the figures of one kind of requests.
    fn expect(
        &self,
        load: &mut MeasuredLoad,
        model: &Model,
        (kind, workloads): (&StepRequests, &[(usize, f64)]),
        group: &str,
    ) {
        let name = |at: usize| &model.workloads[at].name;
        let whose = if workloads.len() == 1 {
            name(workloads[0].0)
        } else {
            "all requests"
        };
        let mut add = |key: &str, expected: f64, spread: f64, tolerance: f64| {
            let metric = |at: usize| format!("{}.{key}", name(at));
            let mut terms =
                Vec::from_iter(workloads.iter().map(|(at, share)| (metric(*at), *share)));
            if self.measured.is_at_server && matches!(Figure::named(key), Some(Figure::Latency(_)))
            {
                // The server's clock starts when a worker takes the request.
                let first = |at: usize| first_at_work(model, model.workloads[at].target);
                terms.extend(
                    workloads
                        .iter()
                        .map(|(at, share)| (format!("services.{}.wait.mean", first(*at)), -share)),
                );
            }
            let known = KnownAnswer {
                group: group.into(),
                what: format!(
                    "{whose} {} {}",
                    key.trim_start_matches("latency."),
                    self.title()
                ),
                metric: metric(workloads[0].0),
                expected,
                spread,
                tolerance,
                source: format!("{}: {:.0} requests", self.measured.source, kind.count),
            };
            load.expect(known, terms);
        };
        let succeeded = kind.count - kind.failed;
        let least = if self.is_overload {
            OF_OVERLOAD
        } else {
            (0.0, 0.0)
        };
        for (share, name, needed, of_root) in QUANTILES {
            let stated = kind.quantiles_ms.iter().find(|(own, _)| *own == share);
            let stated = stated.map(|(_, ms)| (*ms, ms * of_root / succeeded.sqrt()));
            let time = of_times(&kind.latency_ms, share).or(stated);
            if let Some((ms, spread)) =
                time.filter(|(ms, _)| *ms > 0.0 && succeeded >= needed && workloads.len() == 1)
            {
                add(
                    &format!("latency.{name}"),
                    ms,
                    spread.max(least.0 * ms),
                    TOLERANCE,
                );
            }
        }
        if let Some(ms) = kind
            .mean_ms
            .filter(|ms| *ms > 0.0 && succeeded >= QUANTILES[0].2)
        {
            add(
                "latency.mean",
                ms,
                ms * least.0.max(OF_MEAN / succeeded.sqrt()),
                TOLERANCE,
            );
        }
        if kind.count >= QUANTILES[0].2 {
            let share = (succeeded / kind.count).clamp(0.0, 1.0);
            let Interval { low, high } = share_interval(share, kind.count, 0.025);
            add(
                "availability",
                share,
                (share - low).max(high - share).max(least.1),
                0.01,
            );
        }
    }
}

/// A quantile of times in their order, and half of its 95 % interval. Under load, slow requests come in runs, so the
/// interval is at least that of the fifths of the step.
fn of_times(times: &[f64], share: f64) -> Option<(f64, f64)> {
    let of = |times: &[f64]| {
        let mut sorted = times.to_vec();
        sorted.order_by(f64::total_cmp);
        quantile(0, &sorted, share, TAIL_PROBABILITY)
    };
    let (ms, low, high) = of(times)?;
    let fifths = times.chunks_exact((times.len() / 5).max(1)).filter_map(of);
    let fifths = Summary::from_iter(fifths.map(|(ms, ..)| ms));
    let spread = (high.unwrap_or(ms) - low) / 2.0;
    Some((ms, spread.max(fifths.half_width(0.95).unwrap_or(0.0))))
}

/// The mean time of requests.
fn mean(kind: &StepRequests) -> f64 {
    let of_times = Summary::from_iter(kind.latency_ms.iter().copied()).mean();
    kind.mean_ms.or(of_times).unwrap_or(0.0)
}

fn poisson(rate: f64) -> Source {
    let (at, ramp) = (Instant::ZERO, Duration::ZERO);
    Source::Poisson(RateProfile(vec![RateSegment {
        at,
        rate: rate.min(1e9),
        ramp,
    }]))
}

/// A workload has one kind of request, so each kind gets the users that it kept busy. Their pauses make up for the
/// rounding.
fn closed(rate: f64, mean_ms: f64, think_ms: f64) -> Source {
    let users = (rate * (mean_ms + think_ms) / 1e3).round().clamp(1.0, 1e6);
    let think_ms = (1e3 * users / rate - mean_ms).clamp(0.001, 1e3 * LONGEST);
    Source::Closed {
        users: users as u32,
        think: Distribution::Exponential {
            mean: 1e6 * think_ms,
        },
    }
}

/// The requests of the first seconds. The last of them also come before, as a warm-up.
fn replayed(starts: &[f64], warmup: f64, seconds: f64) -> Source {
    let own = starts.iter().filter(|start| **start < seconds);
    let before = own
        .clone()
        .map(|start| start - seconds + warmup)
        .filter(|start| *start >= 0.0);
    let all = before.chain(own.map(|start| start.max(0.0) + warmup));
    let mut times = Vec::from_iter(all.map(|start| Instant::ZERO + Duration::from_secs_f64(start)));
    times.order();
    Source::Times(times)
}
