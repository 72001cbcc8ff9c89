//! Client-side throttling, after Google's SRE book, chapter 21 ("Handling Overload").
//!
//! A client whose requests are mostly refused sends fewer of them: about `k` for each one that the callee
//! accepts, which limits the callee's cost of refusing. No request is throttled while the callee accepts one in
//! `k`, and some requests are always sent, to notice when it accepts them again.
//!
//! By default, a request is accepted unless its outcome is [`Outcome::Rejected`] or [`Outcome::Unavailable`]: errors and
//! timeouts come from callees that accepted it. Requests count when they end, so that a slow callee is not
//! taken for one that refuses. Throttled requests count immediately, as not accepted; this is how the throttled
//! share grows with the demand.
//!
//! The breakers of go-zero (`core/breaker/googlebreaker.go`) and Kratos (aegis, `circuitbreaker/sre/sre.go`) are such
//! throttles, with further rules.

use crate::config::{ClientThrottleConfig, ThrottleLibrary};
use crate::driver::Env;
use crate::frame::{Frame, Root};
use crate::layer::Descend;
use crate::outcome::{Outcome, OutcomeSet};
use crate::rejected::Rejected;
use crate::scoped::Scoped;
use crate::slices::Slices;
use clock::{Duration, Instant};
use core::ops::{AddAssign, SubAssign};

/// Refuses a share of the requests of one client, `max(0, (requests - k * accepts)/(requests + 1))`.
///
/// ```
/// use clock::Instant;
/// use stormglass_policy::config::ClientThrottleConfig;
/// use stormglass_policy::{ClientThrottle, Outcome};
///
/// let mut throttle = ClientThrottle::new(&ClientThrottleConfig::default());
/// let now = Instant::ZERO;
/// for _ in 0..3 {
///     throttle.record(now, Outcome::Rejected);
/// }
/// assert_eq!(throttle.refusal_probability(now), 0.75);
/// ```
#[derive(Clone, Debug)]
pub struct ClientThrottle {
    k: f64,
    history: Slices<Counts>,
    library: Option<ThrottleLibrary>,
    failure_on: OutcomeSet,
    /// go-zero: when a request last passed while others were refused.
    last_pass: Option<Instant>,
}

/// The window advances in steps of a twelfth: 10 s with the book's two minutes.
const SLICES: u32 = 12;

const KRATOS_SLICES: u32 = 10;
/// Kratos refuses nothing while its window has fewer requests.
const KRATOS_MINIMUM: u64 = 100;

const GO_ZERO_SLICES: u32 = 40;
/// go-zero does not hold this many requests against the callee.
const GO_ZERO_PROTECTED: f64 = 5.0;
/// Its `k` falls to this when a whole window has only failures.
const GO_ZERO_LEAST_K: f64 = 1.1;
/// It lets a request pass if none has for longer than this.
const GO_ZERO_PROBE: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    requests: u64,
    accepts: u64,
    /// Those that were sent, and not accepted.
    failures: u64,
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Self) {
        self.requests += other.requests;
        self.accepts += other.accepts;
        self.failures += other.failures;
    }
}

impl SubAssign for Counts {
    fn sub_assign(&mut self, other: Self) {
        self.requests -= other.requests;
        self.accepts -= other.accepts;
        self.failures -= other.failures;
    }
}

impl ClientThrottle {
    /// Creates a throttle without history. `config.scope` is ignored: it is for callers that keep several.
    pub fn new(config: &ClientThrottleConfig) -> Self {
        let slices = match config.library {
            Some(ThrottleLibrary::GoZero) => GO_ZERO_SLICES,
            Some(ThrottleLibrary::Kratos) => KRATOS_SLICES,
            _ => SLICES,
        };
        Self {
            k: config.k,
            history: Slices::new(config.window, slices),
            library: config.library,
            failure_on: config.failure_on,
            last_pass: None,
        }
    }

    /// Whether to send a request; its outcome is reported to [`record`](Self::record). `random` is 64 uniform
    /// bits.
    ///
    /// # Errors
    ///
    /// [`Rejected`] if the request is throttled. The next one can pass at any time.
    #[inline]
    pub fn admit(&mut self, now: Instant, random: u64) -> Result<(), Rejected> {
        let uniform = (random >> 11) as f64 / (1u64 << 53) as f64;
        let passes = match self.library {
            Some(ThrottleLibrary::GoZero) => self.go_zero_passes(now, uniform),
            Some(ThrottleLibrary::Kratos) if self.history.sum(now).requests < KRATOS_MINIMUM => {
                true
            }
            _ => uniform >= self.refusal_probability(now),
        };
        if passes {
            return Ok(());
        }
        let refused = Counts {
            requests: 1,
            ..Counts::default()
        };
        self.history.add(now, refused);
        Err(Rejected {
            retry_at: Some(now),
        })
    }

    /// A request that was sent ended. One that was given up without an outcome is not recorded.
    #[inline]
    pub fn record(&mut self, now: Instant, outcome: Outcome) {
        self.count(now, !self.failure_on.contains(outcome));
    }

    /// The share of requests that is refused just now, 0 to below 1.
    #[inline]
    pub fn refusal_probability(&mut self, now: Instant) -> f64 {
        let Counts {
            requests, accepts, ..
        } = self.history.sum(now);
        let (requests, accepts) = (requests as f64, accepts as f64);
        ((requests - self.k * accepts) / (requests + 1.0)).max(0.0)
    }

    /// The longer only failures have come, the more it refuses. The longer none has, the less.
    fn go_zero_passes(&mut self, now: Instant, uniform: f64) -> bool {
        let sum = self.history.sum(now);
        // The share of the slices that have one kind of result, since the last that had the other.
        let streak = |own: fn(&Counts) -> u64, other: fn(&Counts) -> u64| {
            let since = self.history.newest_first().take_while(|it| other(it) == 0);
            since.filter(|it| own(it) > 0).count() as f64 / f64::from(GO_ZERO_SLICES)
        };
        let failing = streak(|it| it.failures, |it| it.accepts);
        let k = (self.k - (self.k - GO_ZERO_LEAST_K) * failing).max(GO_ZERO_LEAST_K);
        let excess = sum.requests as f64 - GO_ZERO_PROTECTED - k * sum.accepts as f64;
        if excess <= 0.0 {
            return true;
        }
        let working = streak(|it| it.accepts, |it| it.failures);
        let passes = self
            .last_pass
            .is_some_and(|last| now.since(last) > GO_ZERO_PROBE)
            || uniform >= excess / (sum.requests + 1) as f64 * (1.0 - working);
        if passes {
            self.last_pass = Some(now);
        }
        passes
    }

    #[inline]
    fn count(&mut self, now: Instant, accepted: bool) {
        let one = Counts {
            requests: 1,
            accepts: u64::from(accepted),
            failures: u64::from(!accepted),
        };
        self.history.add(now, one);
    }
}

const ADMITTED: u32 = 1;

/// The throttles of a pipeline.
#[derive(Clone, Debug)]
pub(crate) struct ClientThrottleLayer {
    throttles: Scoped<ClientThrottle>,
}

impl ClientThrottleLayer {
    pub(crate) fn new(config: &ClientThrottleConfig, instances: u32) -> Self {
        let fresh = ClientThrottle::new(config);
        Self {
            throttles: Scoped::new(config.scope, instances, fresh),
        }
    }

    #[inline]
    pub(crate) fn admit(
        &mut self,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
    ) -> Descend {
        let Some(index) = self.throttles.select(root, env) else {
            return Descend::Pass;
        };
        match self.throttles.get(index).admit(now, env.random()) {
            Ok(()) => {
                *frame = Frame {
                    state: ADMITTED,
                    index,
                    word: 0,
                };
                Descend::Pass
            }
            Err(_) => Descend::Refuse,
        }
    }

    #[inline]
    pub(crate) fn record(
        &mut self,
        now: Instant,
        outcome: Outcome,
        by_caller: bool,
        frame: &mut Frame,
    ) {
        let Frame { state, index, .. } = core::mem::take(frame);
        if state == ADMITTED {
            let throttle = self.throttles.get(index);
            throttle.count(now, !throttle.failure_on.covers(outcome, by_caller));
        }
    }

    /// A cancelled call counts neither as accepted nor as refused.
    pub(crate) fn release(&self, frame: &mut Frame) {
        *frame = Frame::default();
    }
}
