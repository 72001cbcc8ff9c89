//! Circuit breakers with the defaults of other stacks. Names, values and edge cases were read in each stack's
//! source.

use super::{
    Alignment, BreakerConfig, BreakerLibrary, Counts, EndOfOpen, Judged, Late, Opens, Released,
    SlowCall, Window,
};
use crate::outcome::Outcome;
use clock::Duration;

impl BreakerConfig {
    /// Resilience4j 2: 50 % of the last 100 calls, or all of them slower than 60 s; 60 s open, then ten probes.
    /// Defaults of `CircuitBreakerConfig.java`, edge cases of `internal/CircuitBreakerStateMachine.java` and
    /// `internal/CircuitBreakerMetrics.java`.
    ///
    /// Its `TIME_BASED` window of N seconds is [`Window::Time`] in N buckets. The states that are set by hand
    /// are not implemented.
    pub fn resilience4j() -> Self {
        Self {
            window: Window::Count(100),
            failure_rate: 0.5,
            minimum_calls: 100,
            slow_call: Some(SlowCall {
                longer_than: Duration::from_secs(60),
                rate: 1.0,
            }),
            open_for: Duration::from_secs(60),
            half_open_calls: 10,
            half_open_minimum: Some(100),
            end_of_open: EndOfOpen::After,
            judged: Judged::EveryCall,
            alignment: Alignment::Epoch,
            late: Late::Counts,
            released: Released::GivesBack,
            library: Some(BreakerLibrary::Resilience4j),
            ..Self::default()
        }
    }

    /// Polly v8: 10 % of at least 100 calls in 30 s; 5 s open, then one probe. Defaults of
    /// `CircuitBreakerConstants.cs`, edge cases of `Controller/CircuitStateController.cs`,
    /// `Controller/AdvancedCircuitBehavior.cs` and `Health/RollingHealthMetrics.cs` in
    /// `src/Polly.Core/CircuitBreaker`.
    ///
    /// A probe that neither ends nor is cancelled keeps it half-open forever. Not implemented: the generator of
    /// break durations, and the single bucket of sampling durations below 200 ms, which its own validation (at
    /// least 500 ms) excludes.
    pub fn polly() -> Self {
        Self {
            window: Window::Time {
                length: Duration::from_secs(30),
                buckets: 10,
            },
            failure_rate: 0.1,
            minimum_calls: 100,
            slow_call: None,
            open_for: Duration::from_secs(5),
            half_open_calls: 1,
            half_open_minimum: None,
            end_of_open: EndOfOpen::At,
            judged: Judged::OnFailure,
            alignment: Alignment::FirstCall,
            late: Late::Counts,
            released: Released::Succeeds,
            ..Self::default()
        }
    }

    /// .NET's standard resilience handler: Polly's breaker, but an aborted transaction or a conflict (409) is
    /// not a failure (`HttpClientResiliencePredicates.cs`).
    pub fn dotnet() -> Self {
        let polly = Self::polly();
        Self {
            failure_on: polly
                .failure_on
                .without(Outcome::Aborted)
                .without(Outcome::Conflict),
            ..polly
        }
    }

    /// opossum: more than 50 % of the calls that started in the last 10 s, however few; 30 s open, then one
    /// probe. Defaults of `lib/circuit.js` and `lib/status.js`. Its timeout of 10 s is a separate layer inside.
    pub fn opossum() -> Self {
        Self {
            window: Window::Time {
                length: Duration::from_secs(10),
                buckets: 10,
            },
            failure_rate: 0.5,
            minimum_calls: 1,
            open_for: Duration::from_secs(30),
            half_open_calls: 1,
            end_of_open: EndOfOpen::At,
            judged: Judged::OnFailure,
            opens: Opens::Above,
            counts: Counts::Started,
            ..Self::default()
        }
    }

    /// cockatiel as in its documentation, since it has no defaults: five failures in a row, 10 s open, then one
    /// probe (`ConsecutiveBreaker.ts`, `CircuitBreakerPolicy.ts`). Other calls wait for the probe.
    pub fn cockatiel() -> Self {
        Self {
            window: Window::Consecutive(5),
            minimum_calls: 1,
            open_for: Duration::from_secs(10),
            half_open_calls: 1,
            end_of_open: EndOfOpen::At,
            library: Some(BreakerLibrary::Cockatiel),
            ..Self::default()
        }
    }

    /// Alibaba Sentinel's rule for the share of errors: more than 50 % of at least five calls in the current second; 10 s
    /// open, then one probe. The share and the open time have no default there. Defaults of `DegradeRule.java`, edge cases of
    /// `AbstractCircuitBreaker.java` and its two subclasses.
    pub fn alibaba_sentinel() -> Self {
        Self {
            window: Window::Time {
                length: Duration::from_secs(1),
                buckets: 1,
            },
            minimum_calls: 5,
            open_for: Duration::from_secs(10),
            half_open_calls: 1,
            end_of_open: EndOfOpen::At,
            opens: Opens::Above,
            released: Released::Fails,
            library: Some(BreakerLibrary::AlibabaSentinel),
            ..Self::default()
        }
    }

    /// gobreaker: six failures in a row, 60 s open, then one probe (`gobreaker.go`). A cancelled context is an error like
    /// any other. With a window of time, it stands for the usual `ReadyToTrip` that divides `TotalFailures` by `Requests`.
    pub fn gobreaker() -> Self {
        Self {
            window: Window::Consecutive(6),
            minimum_calls: 1,
            half_open_calls: 1,
            judged: Judged::OnFailure,
            late: Late::Ignored,
            released: Released::Fails,
            library: Some(BreakerLibrary::Gobreaker),
            ..Self::default()
        }
    }

    /// Hystrix: 50 % of at least 20 calls in 10 s, evaluated every 500 ms; 5 s open, then one probe. Defaults
    /// of `HystrixCommandProperties.java`, edge cases of `HystrixCircuitBreaker.java`,
    /// `metric/consumer/HealthCountsStream.java` (whose buckets are as long as the time between two
    /// evaluations, and count only when full) and `AbstractCommand.java`.
    ///
    /// It is version 1.5.18, the last release, which went back to an earlier breaker. Without its `library` it is close
    /// to 1.5.12. Refusals by a full thread pool are failures, as here.
    pub fn hystrix() -> Self {
        Self {
            window: Window::Time {
                length: Duration::from_secs(10),
                buckets: 20,
            },
            failure_rate: 0.5,
            minimum_calls: 20,
            slow_call: None,
            open_for: Duration::from_secs(5),
            half_open_calls: 1,
            half_open_minimum: None,
            end_of_open: EndOfOpen::After,
            judged: Judged::Every(Duration::from_millis(500)),
            alignment: Alignment::Epoch,
            late: Late::Counts,
            released: Released::Reopens,
            library: Some(BreakerLibrary::Hystrix),
            ..Self::default()
        }
    }
}
