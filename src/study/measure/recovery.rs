//! The definition of recovery: whether a replication is healthy at its end, and since when.
//!
//! In a healthy system, a large enough share of requests is answered, and half of the answers come soon enough.
//! Requests are counted when they are issued or when they end, whichever gives more, so that neither failures
//! nor a growing backlog are missed. A window with fewer answers is bad only if that is not due to chance with
//! so few requests; otherwise the windows before it are added to it until it is clear. A replication is healthy
//! if the last tenth of the time after the trigger is. After a scheduled event, [`Steps`] take the place of windows.
//!
//! From then on, its SLOs must hold, too. They are so strict that any cluster of failures misses them, so only misses
//! that go on from the trouble, or last to the end, are blamed on the trigger.

use crate::counters::succeeded;
use crate::sample::ERROR;
use crate::windows::WorkloadWindow;
use clock::{Duration, Instant};
use model::{LatencyQuantile, Model, Source};
use policy::Outcome;
use stats::share_interval;
use std::borrow::Cow;
use std::ops::Range;

/// The requirements for a window.
#[derive(Clone, Copy, Debug)]
pub struct Health {
    /// The minimum share of requests that are answered.
    pub share: f64,
    /// The maximum median latency.
    pub slowest: Option<Duration>,
    /// Whether users wait for their responses, so that they send nothing while they hang.
    pub is_closed: bool,
    /// By [`Promise`]: the minimum share of requests that keep it.
    pub promised: [f64; Promise::ALL.len()],
}

/// What an SLO promises of most requests.
#[derive(Clone, Copy)]
pub(crate) enum Promise {
    Succeeds,
    IsNotDegraded,
    IsInTime,
}

impl Promise {
    const ALL: [Self; 3] = [Self::Succeeds, Self::IsNotDegraded, Self::IsInTime];

    /// The requests of some windows that keep it, and all that it is about.
    fn counts(self, windows: &[WorkloadWindow]) -> [f64; 2] {
        let mut sum = [0, 0];
        for window in windows {
            let answered = succeeded(&window.ended);
            let [kept, all] = match self {
                Self::Succeeds => [answered, window.ended.iter().sum()],
                Self::IsNotDegraded => [
                    answered - window.ended[Outcome::Degraded as usize],
                    answered,
                ],
                Self::IsInTime => [window.good(), answered],
            };
            sum = [sum[0] + kept, sum[1] + all];
        }
        sum.map(|count| count as f64)
    }
}

/// Windows that begin anew at the end of each scheduled event, and grow with the time since then. So they are the same
/// in runs of any length.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Steps {
    pub(crate) ends: Vec<Instant>,
    /// By workload and then queue. Those of a workload have no quantiles, and `late` is by its [`Health`].
    pub(crate) rows: Vec<Vec<WorkloadWindow>>,
}

/// A workload or a queue in one replication.
pub struct Subject<'a> {
    pub health: Health,
    /// The length of a window, and all of them.
    pub windows: (Duration, Cow<'a, [WorkloadWindow]>),
    /// The ends of its steps, and their rows.
    pub steps: (&'a [Instant], &'a [WorkloadWindow]),
}

impl Subject<'_> {
    /// The time from `from` to the end of the window or step after which it was healthy; `None` if it was not
    /// before `end`.
    pub fn recovery(&self, (from, end): (Instant, Instant)) -> Option<Duration> {
        let ((length, windows), (ends, steps)) = (&self.windows, self.steps);
        // A run that was stopped early has not reached its end.
        let windows = windows.get(..end.as_nanos().div_ceil(length.as_nanos()) as usize)?;
        let count = ends.partition_point(|step| *step <= end);
        if ends
            .binary_search(&from)
            .is_ok_and(|first| first + (LAST as usize) < count)
        {
            return self
                .health
                .recovery(&steps[..count], &ends[..count], (from, end));
        }
        let ends = (1..=windows.len()).map(|i| Instant::ZERO + length.saturating_mul(i as u64));
        self.health
            .recovery(windows, &Vec::from_iter(ends), (from, end))
    }
}

/// So many more responses than before a fault may be degraded afterwards.
const MORE_DEGRADED: f64 = 0.01;
/// The SLOs hold again if they have held for as long as the trouble took, and for this time.
const MIN_HOLD: Duration = Duration::from_secs(2);
/// A healthy system answers at least this share of its requests, unless its SLO asks for less.
const HEALTHY: f64 = 0.9;
/// Without a latency SLO, responses are late if they take so many times as long as the slowest before the fault.
const LATE_FACTOR: u128 = 4;
/// A fault must be over before this part of a run, or the run cannot show that the system does not recover.
pub const LATEST_END: f64 = 0.8;

/// The part of the time after the trigger that is judged at the end.
const LAST: u64 = 10;

/// Deviations above this many standard deviations are not chance: a replication has hundreds of windows, and
/// there are many replications, of which hardly one may be wrong.
pub const CHANCE: f64 = 4.0;
/// That threshold as a probability: the logarithm of one in this many.
const ODDS: f64 = 10.0;

/// The counts of a window, from the end of the trigger on.
#[derive(Clone, Copy, Debug, Default)]
struct WindowCounts {
    issued: f64,
    answered: f64,
    ended: f64,
    /// By how many more than half of the answers were late; negative if they were soon enough.
    late: f64,
    /// Requests in progress at the start and at the end of the window.
    in_flight: (f64, f64),
}

/// When the part of the time after the trigger begins that is judged at the end.
pub fn last_part((from, end): (Instant, Instant)) -> Instant {
    Instant::from_nanos(
        end.as_nanos()
            .saturating_sub(end.since(from).as_nanos() / LAST),
    )
}

impl Health {
    /// What the SLOs of a workload require.
    pub fn of(model: &Model, workload: usize) -> Self {
        let slo = model.slo.of_workload(workload);
        let tails = slo
            .latency
            .iter()
            .filter(|(quantile, _)| *quantile != LatencyQuantile::P50);
        let in_time = tails
            .max_by_key(|(_, limit)| *limit)
            .map(|(quantile, _)| quantile.probability());
        Self {
            promised: [
                slo.availability,
                slo.degraded.map(|share| 1.0 - share),
                in_time,
            ]
            .map(|share| share.unwrap_or(0.0)),
            share: slo.availability.unwrap_or(HEALTHY).min(HEALTHY),
            slowest: slo.latency.iter().map(|(_, limit)| *limit).max(),
            is_closed: matches!(model.workloads[workload].source, Source::Closed { .. }),
        }
    }

    /// Takes from the windows before a fault what no SLO states. An SLO that was missed then asks for no more than those have.
    pub(crate) fn as_before(self, before: &[WorkloadWindow]) -> Self {
        let measured = before.iter().filter(|window| window.measured > 0);
        let slowest = measured.filter_map(|window| window.quantiles.last()).max();
        let usual = slowest.map(|ns| Duration::from_nanos((LATE_FACTOR * ns) as u64));
        let promised = Promise::ALL.map(|promise| {
            let ([kept, all], mut least) =
                (promise.counts(before), self.promised[promise as usize]);
            if all > 0.0 && matches!(promise, Promise::IsNotDegraded) {
                least = least.max(1.0 - MORE_DEGRADED);
            }
            if kept < least * all {
                share_interval(kept / all, all, ERROR).low
            } else {
                least
            }
        });
        Self {
            slowest: self.slowest.or(usual),
            promised,
            ..self
        }
    }

    /// [`Subject::recovery`] in windows with these ends.
    fn recovery(
        &self,
        all: &[WorkloadWindow],
        ends: &[Instant],
        (from, end): (Instant, Instant),
    ) -> Option<Duration> {
        let start = |i: usize| i.checked_sub(1).map_or(Instant::ZERO, |i| ends[i]);
        let window_of = |at: Instant| ends.iter().position(|end| *end > at);
        let first = window_of(from)?;
        // In the window in which the trigger ends, only the part after it has to be answered.
        let skipped =
            from.since(start(first)).as_secs_f64() / ends[first].since(start(first)).as_secs_f64();
        let counts = self.counts(all, first, skipped);
        let last = window_of(last_part((from, end)))? - first..counts.len();
        let half = window_of(from + end.since(from).mul_f64(0.5))? - first;
        let hangs = |window: &WindowCounts| window.ended == 0.0 && window.in_flight.0 > 0.0;
        let is_stalled = self.is_closed && counts[half..].iter().all(hangs);
        if is_stalled || self.is_bad(&counts, last.clone(), 0.0) {
            return None;
        }
        // This many requests are in progress in a healthy system, so they are no backlog.
        let in_flight = counts[last.clone()].iter().map(|window| window.in_flight.1);
        let usual = in_flight.sum::<f64>() / last.len() as f64;
        let bad = (0..last.start).rfind(|i| self.is_bad(&counts, *i..i + 1, usual));
        let time = |next: usize| {
            if next > first {
                ends[next - 1].since(from)
            } else {
                Duration::ZERO
            }
        };
        let healthy = bad.map_or(first, |i| first + i + 1);
        // The window in which the trigger ends also has its failures.
        let judged = healthy.max(first + usize::from(skipped > 0.0));
        let mut recovered = healthy;
        for promise in Promise::ALL {
            if self.is_broken_to_the_end(promise, &all[(first + half).max(judged).min(all.len())..])
            {
                return None;
            }
            recovered = recovered.max(
                self.last_broken(promise, all, judged, &time)
                    .map_or(healthy, |i| i + 1),
            );
        }
        (recovered <= first + last.start).then(|| time(recovered))
    }

    fn is_broken_to_the_end(&self, promise: Promise, windows: &[WorkloadWindow]) -> bool {
        let halves = <[_; 2]>::from(windows.split_at(windows.len() / 2));
        halves.into_iter().all(|half| {
            let [kept, all] = promise.counts(half);
            falls_short(kept, all, self.promised[promise as usize])
        })
    }

    /// The last window from the `first` on in which the trouble still breaks a promise. `time` gives the start of a window,
    /// from the end of the trigger.
    fn last_broken(
        &self,
        promise: Promise,
        windows: &[WorkloadWindow],
        first: usize,
        time: &dyn Fn(usize) -> Duration,
    ) -> Option<usize> {
        let least = Some(self.promised[promise as usize]).filter(|least| *least > 0.0)?;
        let (mut last, mut since, mut kept, mut all) = (None, first, 0.0, 0.0);
        for i in first..windows.len() {
            let own = promise.counts(&windows[i..=i]);
            (kept, all) = (kept + own[0], all + own[1]);
            if own[0] < own[1] && falls_short(kept, all, least) {
                (last, since, kept, all) = (Some(i), i + 1, 0.0, 0.0);
            } else if all > 0.0
                && kept >= least * all
                && time(i + 1) > time(since).saturating_mul(2).saturating_add(MIN_HOLD)
            {
                break;
            }
        }
        last
    }

    /// From window `first` on, part of which is not judged.
    fn counts(&self, all: &[WorkloadWindow], first: usize, skipped: f64) -> Vec<WindowCounts> {
        let mut in_flight = 0.0;
        let mut counts = Vec::with_capacity(all.len());
        for (i, window) in all.iter().enumerate() {
            let part = if i == first { 1.0 - skipped } else { 1.0 };
            let answered = succeeded(&window.ended) as f64;
            let issued = window.issued as f64;
            let ended = window.ended.iter().sum::<u64>() as f64;
            let before = in_flight;
            in_flight = (before + issued - ended).max(0.0);
            let median = window.quantiles[0].checked_div(window.measured.into());
            let most = self.slowest.map(|most| u128::from(most.as_nanos()));
            let is_late = match median {
                Some(median) => most.is_some_and(|most| median > most),
                None => 2.0 * window.late as f64 > answered,
            };
            counts.push(WindowCounts {
                issued: part * issued,
                answered,
                ended: (part * ended).max(answered),
                late: if is_late { 0.5 } else { -0.5 } * answered,
                in_flight: (before, in_flight),
            });
        }
        counts.split_off(first)
    }

    /// Whether consecutive windows are bad beyond chance, or together with those before them. What comes before
    /// a healthy end does not count against it.
    fn is_bad(&self, counts: &[WindowCounts], windows: Range<usize>, usual: f64) -> bool {
        let Some(last) = counts[..windows.end].last() else {
            return false;
        };
        let mut sum = WindowCounts {
            in_flight: last.in_flight,
            ..WindowCounts::default()
        };
        let mut open = [true; 3];
        for (i, window) in counts[..windows.end].iter().enumerate().rev() {
            sum.issued += window.issued;
            sum.answered += window.answered;
            sum.ended += window.ended;
            sum.late += window.late;
            sum.in_flight.0 = window.in_flight.0;
            if i > windows.start {
                continue;
            }
            for (open, found) in open.iter_mut().zip(self.judge(&sum, usual)) {
                match found {
                    Some(true) if *open => return true,
                    Some(true) | None => {}
                    Some(false) => *open = false,
                }
            }
            if open == [false; 3] {
                return false;
            }
        }
        false
    }

    /// By failures, by backlog, by late answers: whether the requests fall short by more than chance, or not at
    /// all; `None` if it may be chance.
    fn judge(&self, sum: &WindowCounts, usual: f64) -> [Option<bool>; 3] {
        let verdict = |lack: f64, is_more_than_chance: bool| {
            if lack > 0.0 {
                is_more_than_chance.then_some(true)
            } else {
                Some(false)
            }
        };
        let failures = self.share * sum.ended - sum.answered;
        let (before, after) = sum.in_flight;
        let filled = (after.min(usual) - before.min(usual)).max(0.0);
        let backlog = self.share * sum.issued - sum.answered - filled;
        // Without a backlog, the number in progress is about Poisson distributed; the number of late answers is
        // binomial.
        let failed = sum.ended * self.share * (1.0 - self.share);
        let drift = (sum.in_flight.0 + sum.in_flight.1 + failed).sqrt();
        let deviation = (sum.answered / 4.0).sqrt();

        [
            verdict(failures, falls_short(sum.answered, sum.ended, self.share)),
            verdict(backlog, backlog > CHANCE * drift),
            verdict(sum.late, sum.late > CHANCE * deviation),
        ]
    }
}

/// Whether fewer than a share of all requests were answered, by more than chance.
pub fn falls_short(answered: f64, all: f64, share: f64) -> bool {
    answered < share * all && surprise(answered, all, share) > ODDS
}

/// How unlikely it is that so few of all requests were answered if each is with the probability `share`: at
/// least the logarithm of one in this many (W. Hoeffding, "Probability inequalities for sums of bounded random
/// variables", 1963).
fn surprise(answered: f64, all: f64, share: f64) -> f64 {
    let part = |of: f64, expected: f64| {
        if of > 0.0 {
            of * libm::log(of / (expected * all))
        } else {
            0.0
        }
    };
    part(answered, share) + part(all - answered, 1.0 - share)
}
