//! Random configurations.
//!
//! Each is made of a list of random numbers by ordinary functions, as strategies for dozens of settings take long to
//! compile. Proptest makes the numbers smaller when it looks for a simpler case: 0 chooses the first and the least.

use crate::config::*;
use crate::custom::erratic;
use crate::{Outcome, OutcomeSet};
use clock::{Duration, SECOND};
use proptest::prelude::*;
use std::ops::Range;

/// More than six layers and a hedge need.
const NUMBERS: usize = 256;

/// Any layers, a hedge among them or not.
pub(crate) fn layers() -> impl Strategy<Value = Vec<LayerConfig>> {
    let numbers = proptest::collection::vec(any::<u64>(), NUMBERS);
    numbers.prop_map(|numbers| Choices(numbers.into_iter()).layers())
}

pub(super) fn is_hedge(layer: &LayerConfig) -> bool {
    matches!(layer, LayerConfig::Hedge(_))
}

struct Choices(std::vec::IntoIter<u64>);

impl Choices {
    fn number(&mut self) -> u64 {
        self.0.next().expect("there are enough numbers")
    }

    fn int(&mut self, range: Range<u32>) -> u32 {
        let width = u128::from(range.end - range.start);
        range.start + ((u128::from(self.number()) * width) >> 64) as u32
    }

    fn float(&mut self, range: Range<f64>) -> f64 {
        range.start + (self.number() >> 11) as f64 / (1u64 << 53) as f64 * (range.end - range.start)
    }

    fn coin(&mut self) -> bool {
        self.int(0..2) == 1
    }

    fn one<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.int(0..of.len() as u32) as usize]
    }

    fn maybe<T>(&mut self, some: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.coin().then(|| some(self))
    }

    fn span(&mut self) -> Duration {
        Duration::from_nanos(self.int(0..40).into())
    }

    fn scope(&mut self) -> Scope {
        self.one(&[Scope::Service, Scope::Instance])
    }

    fn outcomes(&mut self) -> OutcomeSet {
        let length = self.int(0..8);
        (0..length).map(|_| self.one(&Outcome::ALL)).collect()
    }

    fn layers(&mut self) -> Vec<LayerConfig> {
        let length = self.int(0..6);
        let mut layers: Vec<_> = (0..length).map(|_| self.layer()).collect();
        if self.coin() {
            let at = self.int(0..length + 1) as usize;
            layers.insert(at, self.hedge());
        }
        layers
    }

    fn layer(&mut self) -> LayerConfig {
        match self.int(0..10) {
            0 => LayerConfig::timeout(self.span()),
            1 => LayerConfig::Timeout(Span::Sampled(self.int(0..40)).into()),
            2 => LayerConfig::Fallback(FallbackConfig {
                on: self.outcomes(),
                call: None,
            }),
            3 => LayerConfig::Bulkhead(BulkheadConfig {
                max_concurrent: self.int(1..4),
                queue: self.int(0..4),
                max_wait: self.maybe(Self::span),
                scope: self.scope(),
                ..BulkheadConfig::default()
            }),
            4 => LayerConfig::ConcurrencyLimit(ConcurrencyConfig {
                algorithm: self.concurrency(),
                scope: self.scope(),
            }),
            5 => LayerConfig::ClientThrottle(ClientThrottleConfig {
                k: self.float(0.5..4.0),
                window: self.span(),
                scope: self.scope(),
                ..ClientThrottleConfig::default()
            }),
            6 => LayerConfig::RateLimit(RateLimitConfig {
                algorithm: self.rate(),
                max_wait: self.span(),
                scope: self.scope(),
                keys: self.maybe(|c| c.int(1..200)),
                ..RateLimitConfig::default()
            }),
            7 => erratic::layer(self.scope()),
            8 => LayerConfig::CircuitBreaker(self.breaker()),
            _ => LayerConfig::Retry(self.retry()),
        }
    }

    fn hedge(&mut self) -> LayerConfig {
        LayerConfig::Hedge(HedgeConfig {
            attempts: self.int(1..5),
            delay: match self.int(0..3) {
                0 => HedgeDelay::OnFailure,
                1 => HedgeDelay::After(self.span()),
                _ => HedgeDelay::Quantile {
                    quantile: self.share(),
                    initial: self.span(),
                },
            },
            hedge_on: self.outcomes(),
            all_failed: self.one(&[AllFailed::First, AllFailed::Last]),
            heed_pushback: self.coin(),
            budget: self.budget(),
        })
    }

    /// From 0 to 1, often one of the two.
    fn share(&mut self) -> f64 {
        match self.int(0..8) {
            0 => 0.0,
            1 => 1.0,
            _ => self.float(0.0..1.0),
        }
    }

    fn retry(&mut self) -> RetryConfig {
        RetryConfig {
            attempts: self.int(1..5),
            backoff: self.backoff(),
            jitter: self.jitter(),
            retry_on: self.outcomes(),
            budget: self.budget(),
            heed: {
                let range = self.one(&[ClampRange::NEAR, ClampRange::ANY, ClampRange::AT_LEAST]);
                self.one(&[Heed::Ignore, Heed::Replace, Heed::Clamp(range)])
            },
            repicks: self.int(0..3),
            once_per_instance: self.coin(),
            throttled_initial: self.maybe(Self::span),
            pause_when_exhausted: self.coin(),
            adaptive: (self.int(0..5) == 4).then(|| AdaptiveRate {
                beta: self.float(0.0..1.0),
                scale: self.float(0.0..1.0),
            }),
            ..RetryConfig::default()
        }
    }

    fn backoff(&mut self) -> Backoff {
        let (initial, max) = (self.span(), self.span());
        match self.int(0..3) {
            0 => Backoff::Constant(initial),
            1 => Backoff::Linear {
                initial,
                increment: self.span(),
                max,
            },
            _ => Backoff::Exponential {
                initial,
                factor: self.float(1.0..3.0),
                max,
            },
        }
    }

    fn jitter(&mut self) -> Jitter {
        let ratio = Jitter::Ratio(self.float(0.0..1.0));
        self.one(&[
            Jitter::None,
            Jitter::Full,
            Jitter::Equal,
            Jitter::Decorrelated,
            ratio,
            Jitter::Polly,
        ])
    }

    fn budget(&mut self) -> Option<RetryBudget> {
        Some(match self.int(0..6) {
            0 => return None,
            1 => RetryBudget::Ratio {
                ratio: self.float(0.0..1.0),
                min_per_second: self.float(0.0..1e9),
                ttl: self.span(),
                depositors: self.one(&[Depositors::Calls, Depositors::Successes]),
            },
            2 => {
                let refund = self.float(0.0..2.0);
                RetryBudget::Tokens {
                    capacity: self.float(0.0..9.0),
                    cost: self.float(0.0..4.0),
                    refund,
                    deposit: refund / 2.0,
                }
            }
            3 => RetryBudget::Grpc {
                max_tokens: self.float(1.0..9.0),
                token_ratio: self.float(0.001..2.0),
            },
            4 => RetryBudget::Aws {
                capacity: self.float(0.0..30.0),
                cost: self.float(0.0..9.0),
                timeout_cost: self.float(0.0..9.0),
                throttled_cost: self.float(0.0..9.0),
            },
            _ => RetryBudget::Envoy {
                share: self.float(0.0..1.0),
                min_concurrency: self.int(0..4),
            },
        })
    }

    fn breaker(&mut self) -> BreakerConfig {
        BreakerConfig {
            window: match self.int(0..3) {
                0 => Window::Consecutive(self.int(1..4)),
                1 => Window::Count(self.int(1..6)),
                _ => Window::Time {
                    length: Duration::from_nanos(self.int(1..99).into()),
                    buckets: self.int(1..5),
                },
            },
            failure_rate: self.float(0.0..1.0),
            minimum_calls: self.int(1..4),
            slow_call: self.maybe(|c| SlowCall {
                longer_than: c.span(),
                rate: c.float(0.0..1.0),
            }),
            open_for: self.span(),
            half_open_calls: self.int(1..4),
            scope: self.scope(),
            // Where the stacks' breakers differ.
            end_of_open: self.one(&[EndOfOpen::After, EndOfOpen::At]),
            judged: match self.int(0..3) {
                0 => Judged::EveryCall,
                1 => Judged::OnFailure,
                _ => Judged::Every(self.span()),
            },
            alignment: self.one(&[Alignment::Epoch, Alignment::FirstCall]),
            half_open_minimum: self.maybe(|c| c.int(1..5)),
            late: self.one(&[Late::Counts, Late::Ignored]),
            released: self.one(&[Released::GivesBack, Released::Succeeds, Released::Reopens]),
            library: self.one(&[None, None, Some(BreakerLibrary::Cockatiel)]),
            ..BreakerConfig::default()
        }
    }

    fn concurrency(&mut self) -> ConcurrencyAlgorithm {
        match self.int(0..4) {
            0 => ConcurrencyAlgorithm::Fixed(self.int(0..4)),
            1 => ConcurrencyAlgorithm::Aimd {
                initial: self.int(1..4),
                min: 1,
                max: 5,
                backoff: 0.5,
                timeout: self.span(),
            },
            2 => ConcurrencyAlgorithm::Vegas {
                initial: self.int(1..4),
                max: 5,
                alpha: None,
                beta: None,
                smoothing: 1.0,
            },
            _ => ConcurrencyAlgorithm::Gradient {
                sample_interval: self.span(),
                min_rtt_interval: self.span(),
                min_rtt_requests: 3,
                min_concurrency: 1,
                max_concurrency: 5,
                buffer: 0.25,
                quantile: 0.5,
            },
        }
    }

    fn rate(&mut self) -> RateAlgorithm {
        let rate = SECOND as f64 / self.one(&[1.0, 2.0, 8.0, 16.0]);
        let limit = self.int(1..5);
        let window = Duration::from_nanos(self.int(1..40).into());
        match self.int(0..8) {
            0 => RateAlgorithm::TokenBucket {
                rate,
                burst: self.float(1.0..4.0),
            },
            1 => RateAlgorithm::TokenBucket {
                rate: self.float(1e6..1e9),
                burst: self.float(1.0..4.0),
            },
            2 => RateAlgorithm::Gcra { rate, burst: limit },
            3 => RateAlgorithm::LeakyBucket {
                rate,
                capacity: self.int(0..5),
            },
            4 => RateAlgorithm::FixedWindow { limit, window },
            5 => RateAlgorithm::SlidingLog {
                limit,
                window,
                counts_rejected: false,
            },
            6 => RateAlgorithm::SlidingCounter {
                limit,
                window,
                counts_rejected: false,
            },
            _ => RateAlgorithm::Cycles {
                limit,
                period: window,
            },
        }
    }
}
