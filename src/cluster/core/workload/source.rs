//! The sources of arrivals: when a workload makes its requests.
//!
//! Poisson and even arrivals are one process: each request takes one unit of work (exponential or constant),
//! which is done at the current rate. So any change of the rate is exact, also an unexpected one (a surge).

use super::mmpp::Mmpp;
use crate::core::sampler;
use clock::{Duration, Instant, SECOND};
use engine::{Sampler, Stream, quickly_rounded, standard_exponential};
use model::RateProfile;

/// Determines when the next request is made.
#[derive(Debug)]
#[repr(u8)] // quicker to tell apart than by unused values of a field
pub(crate) enum Source {
    Rate(RateProcess),
    Renewal(Renewal),
    Mmpp(Mmpp),
    Times {
        times: Box<[Instant]>,
        next: usize,
    },
    /// Requests follow answers; the workload only asks for the think time.
    Closed {
        think: Sampler,
        /// The time of a request on an idle system.
        usual_time: Duration,
    },
    /// One event makes all requests of a batch.
    Batch {
        every: Option<Duration>,
        jitter: Duration,
        /// The end of the run: a batch at that instant would only count as issued.
        end: Instant,
    },
}

impl Source {
    /// The next request after one at `now` (or after the start); `None`: never.
    #[inline(always)]
    pub(crate) fn next(
        &mut self,
        now: Instant,
        surge: f64,
        stream: &mut Stream,
    ) -> Option<Instant> {
        match self {
            Self::Rate(process) => process.next(now, surge, stream),
            _ => self.next_of_any(now, surge, stream),
        }
    }

    #[inline(never)]
    fn next_of_any(&mut self, now: Instant, surge: f64, stream: &mut Stream) -> Option<Instant> {
        match self {
            Self::Rate(process) => process.next(now, surge, stream),
            Self::Renewal(process) => process.next(now, surge, stream),
            Self::Mmpp(process) => process.next(now, surge, stream),
            Self::Times { times, next } => {
                let at = times.get(*next).copied();
                *next += 1;
                at
            }
            Self::Batch { every, end, .. } => {
                // A batch that is due at the end of the run belongs to the time after it.
                let at = now + (*every)?;
                Some(at + Duration::from_nanos((at == *end).into()))
            }
            Self::Closed { .. } => None,
        }
    }

    /// The surge factor changed at `now` from `old` to `new`: when the next request comes instead. `None` if a
    /// surge does not move it; `Some(None)` if it does not come before the next change.
    pub(crate) fn surge_changed(
        &mut self,
        now: Instant,
        old: f64,
        new: f64,
    ) -> Option<Option<Instant>> {
        match self {
            Self::Rate(process) => {
                process.advance(now, old);
                Some(process.due(new))
            }
            Self::Renewal(process) => {
                process.advance(now, old);
                Some(process.due(new))
            }
            Self::Mmpp(process) => {
                process.advance(now, old);
                Some(process.due(new))
            }
            _ => None,
        }
    }

    /// Whether the last returned time is not that of a request, but a time to ask again.
    #[inline]
    pub(crate) fn is_wake_up(&self) -> bool {
        matches!(self, Self::Mmpp(process) if process.is_wake_up)
    }
}

/// Independent gaps. A surge changes how fast the current one passes.
#[derive(Debug)]
pub(crate) struct Renewal {
    gap: Sampler,
    /// The rest of the current gap without a surge, as of `since`; nanoseconds.
    left: f64,
    since: Instant,
}

impl Renewal {
    pub(crate) fn new(gap: &model::Distribution) -> Self {
        Self {
            gap: sampler::lower(gap),
            left: 0.0,
            since: Instant::ZERO,
        }
    }

    #[inline]
    fn next(&mut self, now: Instant, surge: f64, stream: &mut Stream) -> Option<Instant> {
        let gap = self.gap.sample(stream);
        self.left = gap.as_nanos() as f64;
        self.since = now;
        if surge == 1.0 {
            return Some(now + gap);
        }
        self.due(surge)
    }

    fn advance(&mut self, now: Instant, surge: f64) {
        let passed = surge * now.since(self.since).as_nanos() as f64;
        self.left = (self.left - passed).max(0.0);
        self.since = now;
    }

    fn due(&self, surge: f64) -> Option<Instant> {
        (surge > 0.0).then(|| self.since + Duration::from_nanos_f64(self.left / surge))
    }
}

/// Arrivals at a rate that follows a profile.
#[derive(Debug)]
pub struct RateProcess {
    profile: RateProfile,
    even: bool,
    /// Work until the next request, as of `since`.
    left: f64,
    since: Instant,
    /// The work of the requests after that and their gaps at the steady rate, the last one first.
    /// Draws are quicker in batches.
    ahead: Vec<(f64, Duration)>,
    /// The last segment that began at or before `since`.
    segment: usize,
    /// Nanoseconds per request, where the rate never changes.
    steady: Option<f64>,
}

impl RateProcess {
    pub fn new(profile: RateProfile, even: bool) -> Self {
        let steady = match profile.0[..] {
            [only] if only.rate > 0.0 && only.ramp.is_zero() => Some(SECOND as f64 / only.rate),
            _ => None,
        };
        Self {
            profile,
            even,
            left: 0.0,
            since: Instant::ZERO,
            ahead: Vec::new(),
            segment: 0,
            steady,
        }
    }

    #[inline(always)]
    pub fn next(&mut self, now: Instant, surge: f64, stream: &mut Stream) -> Option<Instant> {
        let (work, gap) = self.ahead.pop().unwrap_or_else(|| self.draw_ahead(stream));
        (self.left, self.since) = (work, now);
        // A rate that never changes is the common case, and has a shortcut.
        if self.steady.is_some() && surge.to_bits() == 1.0_f64.to_bits() {
            return Some(now + gap);
        }
        self.next_in_profile(surge)
    }

    /// Draws the work of the next requests, and returns that of the first.
    #[cold]
    fn draw_ahead(&mut self, stream: &mut Stream) -> (f64, Duration) {
        const BATCH: usize = 64;
        let (even, mean) = (self.even, self.steady.unwrap_or(0.0));
        self.ahead.resize(BATCH, Default::default());
        for (work, gap) in self.ahead.iter_mut().rev() {
            *work = if even {
                1.0
            } else {
                standard_exponential(stream)
            };
            let long = || Duration::from_nanos((*work * mean + 0.5) as u64);
            *gap = quickly_rounded(*work * mean).unwrap_or_else(long);
        }
        self.ahead.swap_remove(BATCH - 1)
    }

    #[inline(never)]
    fn next_in_profile(&mut self, surge: f64) -> Option<Instant> {
        self.segment = self.segment_at(self.segment, self.since);
        self.due(surge)
    }

    /// Does the work until `now`.
    pub fn advance(&mut self, now: Instant, surge: f64) {
        let mut at = self.since;
        while at < now {
            self.segment = self.segment_at(self.segment, at);
            let piece = self.piece(self.segment, at);
            let end = piece.end.min(now);
            self.left -= surge * piece.work(end.since(at).as_secs_f64());
            at = end;
        }
        self.left = self.left.max(0.0);
        self.since = now;
    }

    /// When the work is done with this surge. Changes nothing, as the surge may change before.
    pub fn due(&self, surge: f64) -> Option<Instant> {
        let mut at = self.since;
        let mut left = self.left;
        let mut segment = self.segment;
        loop {
            segment = self.segment_at(segment, at);
            let piece = self.piece(segment, at);
            let time = piece.time_for(left / surge);
            let end = at + Duration::from_secs_f64(time);
            if time.is_finite() && end <= piece.end {
                return Some(end);
            }
            if piece.end == Instant::NEVER {
                return None;
            }
            left = (left - surge * piece.work(piece.end.since(at).as_secs_f64())).max(0.0);
            at = piece.end;
        }
    }

    /// The segment that holds at `at`; it is this one or a later one.
    fn segment_at(&self, segment: usize, at: Instant) -> usize {
        let later = &self.profile.0[segment + 1..];
        segment + later.iter().take_while(|segment| segment.at <= at).count()
    }

    /// The straight piece of the profile that begins at `at`, in the segment of this index.
    fn piece(&self, index: usize, at: Instant) -> Ramp {
        let current = self.profile.0[index];
        let next = self
            .profile
            .0
            .get(index + 1)
            .map_or(Instant::NEVER, |next| next.at);
        let ramp_end = current.at + current.ramp;
        if at < ramp_end {
            let before = if index == 0 {
                0.0
            } else {
                self.profile.0[index - 1].rate
            };
            let slope = (current.rate - before) / current.ramp.as_secs_f64();
            let rate = before + slope * at.since(current.at).as_secs_f64();
            return Ramp {
                rate,
                slope,
                end: ramp_end.min(next),
            };
        }
        Ramp {
            rate: current.rate,
            slope: 0.0,
            end: next,
        }
    }
}

/// A rate that moves in a straight line; seconds and requests per second.
struct Ramp {
    rate: f64,
    slope: f64,
    end: Instant,
}

impl Ramp {
    /// Requests in the first `time` seconds.
    fn work(&self, time: f64) -> f64 {
        (self.rate + 0.5 * self.slope * time) * time
    }

    /// Seconds until `work` requests; infinite when the line never gets there.
    fn time_for(&self, work: f64) -> f64 {
        let discriminant = self.rate * self.rate + 2.0 * self.slope * work;
        if discriminant < 0.0 {
            return f64::INFINITY;
        }
        // The form without cancellation of 2·work = rate·t + ….
        let time = 2.0 * work / (self.rate + discriminant.sqrt());
        if time.is_nan() { f64::INFINITY } else { time }
    }
}
