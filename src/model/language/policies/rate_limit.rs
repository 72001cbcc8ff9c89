//! `rate_limit`, of callers and of servers.

use super::cost::{self, Cost};
use super::custom::{SettingsShape, resolve_custom};
use crate::language::quantity::{Count, Number, PositiveDuration, PositiveRate};
use crate::language::reader::{OptionalKey, Reader, Spanned, WithKeySpans};
use crate::language::shape::{choice, record, words};
use clock::Duration;
use policy::config::{
    AdmissionLayer, LayerConfig, LimiterLibrary, RateAlgorithm, RateLimitConfig, Role, Scope,
};

/// How many calls a sliding log may remember, over all keys.
const MAX_LOGGED: u64 = 10_000_000;

/// Declares a rate limit with the algorithms that callers and servers share.
macro_rules! rate_limit {
    (
        $(#[doc = $doc:literal])*
        $name:ident { $($keys:tt)* }
        $(one_of { $($algorithm:literal),* })?
        $(requires $requires:tt)?
    ) => {
        record! {
            $(#[doc = $doc])*
            $name {
                /// Tokens arrive at a steady rate, and a request takes one.
                optional token_bucket: TokenBucketShape,
                /// The generic cell rate algorithm: even gaps, with a burst after a pause.
                optional gcra: GcraShape,
                /// A number of requests in each window; windows begin at multiples of their length.
                optional fixed_window: FixedWindowShape,
                /// A number of requests in any period of the window's length.
                optional sliding_window: SlidingWindowShape,
                /// Resilience4j's: a number of requests in each cycle. A caller may wait for a later cycle.
                optional cycles: CyclesShape,
                $($keys)*
                /// Applies the limit to each of this many keys of requests; to all requests together when absent.
                #[role(Tuning)]
                optional keys: Count<1, 100_000>,
                /// The tokens that a request takes from a `token_bucket` or a `fixed_window`; 1 when absent.
                optional cost: Cost,
            }
            one_of { "token_bucket", "gcra", "fixed_window", "sliding_window", "cycles" $($(, $algorithm)*)? }
            $(requires $requires)?
        }

        impl $name {
            /// The index of its `cost` among the distributions of policies.
            pub(crate) fn resolve_cost(&self, cx: &mut Reader<'_>) -> Option<u32> {
                let burst = self.token_bucket.as_ref().map(|it| ("burst", it.burst.0));
                let limit = self.fixed_window.as_ref().map(|it| ("limit", f64::from(it.limit.0)));
                resolve_cost(self.cost.as_ref()?, burst.or(limit), cx)
            }

            fn algorithm(&self, cx: &mut Reader<'_>) -> Option<RateAlgorithm> {
                Some(if let Some(bucket) = &self.token_bucket {
                    let (rate, burst) = (bucket.rate.0, bucket.burst.0);
                    RateAlgorithm::TokenBucket { rate, burst }
                } else if let Some(gcra) = &self.gcra {
                    let (rate, burst) = (gcra.rate.0, gcra.burst.0);
                    RateAlgorithm::Gcra { rate, burst }
                } else if let Some(fixed) = &self.fixed_window {
                    let (limit, window) = (fixed.limit.0, fixed.window.0);
                    RateAlgorithm::FixedWindow { limit, window }
                } else if let Some(sliding) = &self.sliding_window {
                    resolve_sliding(sliding, self.keys.plain(), cx)
                } else {
                    let cycles = self.cycles.as_ref()?;
                    let (limit, period) = (cycles.limit.0, cycles.period.0);
                    RateAlgorithm::Cycles { limit, period }
                })
            }
        }
    };
}

rate_limit! {
    /// Limits the rate of calls by one of these algorithms.
    RateLimitShape {
        /// A queue that releases one call at a time, at even gaps.
        optional leaky_bucket: LeakyBucketShape,
        /// Acts as the limiter of this library, at the `rate`.
        optional preset: RateLimitPreset,
        /// The rate that the `preset` allows.
        #[role(Capacity)]
        optional rate: PositiveRate,
        /// After a pause, the limit rises from a third of the rate to the whole within this time. For the `preset`, or for a
        /// `token_bucket`, which is then Guava's.
        #[role(Tuning)]
        optional warm_up: PositiveDuration,
        /// The longest time that a call may wait. With 0 it is rejected at once; in a `leaky_bucket` only
        /// the capacity limits the wait then.
        #[role(Tuning)]
        default max_wait: Duration = "0s",
        /// What shares the limit.
        #[role(Detail)]
        default scope: Scope = "service",
        /// The name of a rate limiter from another crate.
        optional implementation: String,
        /// Settings of that implementation.
        optional with: WithKeySpans<SettingsShape>,
    }
    one_of { "leaky_bucket", "rate" }
    requires { "with" => "implementation", "preset" => "rate" }
}

pub(crate) struct RateLimitPreset(LimiterLibrary);

words! {
    /// The library whose rate limiter is imitated.
    "a preset": RateLimitPreset {
        /// Alibaba Sentinel's flow rule. It counts calls in two buckets of 500 ms, or paces them if they have a `max_wait`.
        "alibaba_sentinel" => Self(LimiterLibrary::AlibabaSentinel),
    }
}

rate_limit! {
    /// Limits the rate of requests that an instance accepts by one of these algorithms.
    AdmissionRateShape {
        /// The longest time that a request may wait for its turn; when absent it is rejected at once.
        #[role(Tuning)]
        optional max_wait: Duration,
    }
}

record! {
    /// A bucket that holds up to `burst` tokens and starts full.
    TokenBucketShape {
        /// The rate at which tokens arrive.
        #[role(Capacity)]
        required rate: PositiveRate,
        /// The size of the bucket.
        #[role(Capacity)]
        default burst: Number<1> = "1",
    }
}

record! {
    /// Even gaps, and up to `burst` at once after a pause.
    GcraShape {
        /// The long-term rate.
        #[role(Capacity)]
        required rate: PositiveRate,
        /// How many may come at once after a pause.
        #[role(Capacity)]
        default burst: Count<1, 1_000_000> = "1",
    }
}

record! {
    /// A number in each window.
    FixedWindowShape {
        /// The number.
        #[role(Capacity)]
        required limit: Count<1, 1_000_000_000>,
        /// The length of a window.
        #[role(Detail)]
        required window: PositiveDuration,
    }
}

record! {
    /// A number in any period of the window's length.
    SlidingWindowShape {
        /// The number.
        #[role(Capacity)]
        required limit: Count<1, 1_000_000_000>,
        /// The length of the window.
        #[role(Detail)]
        required window: PositiveDuration,
        /// How the calls in the window are counted.
        default kind: SlidingKind = "log",
        /// Whether rejected calls count, too. A client that goes on calling too often then stays locked out.
        #[role(Tuning)]
        default count_rejected: bool = "false",
    }
}

choice! {
    /// How the calls in a sliding window are counted.
    #[derive(Clone, Copy, PartialEq, Eq)]
    "a kind of sliding window": SlidingKind {
        /// By the times of the last `limit` calls: exact.
        "log" => Log,
        /// By the count of the current window and a share of the last one's: approximate.
        "counter" => Counter,
    }
}

record! {
    /// A queue that releases one call every `1/rate`.
    LeakyBucketShape {
        /// The rate at which calls are released.
        #[role(Capacity)]
        required rate: PositiveRate,
        /// How many calls may wait.
        #[role(Capacity)]
        required capacity: Count<0, 10_000_000>,
    }
}

record! {
    /// A number in each cycle; cycles count from the start.
    CyclesShape {
        /// The number.
        #[role(Capacity)]
        default limit: Count<1, 1_000_000_000> = "50",
        /// The length of a cycle.
        #[role(Detail)]
        default period: PositiveDuration = "500ns",
    }
}

/// The configuration of a policy's rate limit.
pub(super) fn resolve_rate_limit(
    limit: WithKeySpans<RateLimitShape>,
    cx: &mut Reader<'_>,
) -> Option<LayerConfig> {
    let WithKeySpans { value: shape, keys } = limit;
    let config = configure(&shape, cx)?;
    let is_even = shape
        .token_bucket
        .as_ref()
        .is_some_and(|it| it.burst.0 == 1.0);
    if let Some(warm_up) = &shape.warm_up
        && shape.preset.is_none()
        && !is_even
    {
        let message = "`warm_up` needs a `preset`, or a `token_bucket` without `burst`";
        cx.problem(warm_up.span, message)
            .help("Guava's limiter is `{token_bucket: {rate: 100/s}, warm_up: 10s}`");
    }
    if let (Some(rate), None) = (&shape.rate, &shape.preset) {
        cx.problem(
            rate.span,
            "`rate` needs an algorithm around it, or a `preset` beside it",
        )
        .help("write `token_bucket: {rate: 100/s, burst: 10}`, for example");
    }
    let is_built_in_only =
        |(key, _): &&(String, _)| ["cost", "preset", "warm_up"].contains(&&**key);
    match (&shape.implementation, keys.iter().find(is_built_in_only)) {
        (None, _) => Some(LayerConfig::RateLimit(config)),
        (Some(_), Some((key, span))) => {
            cx.problem(
                *span,
                format!("`{key}` does not work with an `implementation`"),
            )
            .help("remove one of them");
            None
        }
        (Some(name), None) => {
            resolve_custom(name, shape.with, [Role::RateLimit(config)], &keys, cx)
        }
    }
}

fn configure(shape: &RateLimitShape, cx: &mut Reader<'_>) -> Option<RateLimitConfig> {
    let cost = shape.resolve_cost(cx);
    let keys = shape.keys.as_ref().map(|keys| keys.0);
    let algorithm = match (&shape.leaky_bucket, &shape.rate) {
        // The bucket that is closest to the preset, for all that reads limits without running them.
        (_, Some(rate)) => RateAlgorithm::TokenBucket {
            rate: rate.0,
            burst: if shape.max_wait.is_zero() {
                rate.0.max(1.0)
            } else {
                1.0
            },
        },
        (Some(bucket), _) => RateAlgorithm::LeakyBucket {
            rate: bucket.rate.0,
            capacity: bucket.capacity.0,
        },
        (None, None) => shape.algorithm(cx)?,
    };
    Some(RateLimitConfig {
        algorithm,
        max_wait: *shape.max_wait,
        scope: *shape.scope,
        keys,
        cost,
        warm_up: shape.warm_up.plain(),
        library: shape.preset.as_ref().map(|preset| preset.0),
    })
}

/// The configuration of a service's rate limit.
pub(crate) fn resolve_admission_rate(
    shape: &AdmissionRateShape,
    cx: &mut Reader<'_>,
) -> Option<AdmissionLayer> {
    let keys = shape.keys.as_ref().map(|keys| keys.0);
    let algorithm = shape.algorithm(cx)?;
    Some(AdmissionLayer::RateLimit { algorithm, keys })
}

fn resolve_sliding(
    sliding: &SlidingWindowShape,
    keys: Option<u32>,
    cx: &mut Reader<'_>,
) -> RateAlgorithm {
    let (limit, window) = (sliding.limit.0, sliding.window.0);
    let counts_rejected = *sliding.count_rejected;
    if *sliding.kind == SlidingKind::Counter {
        return RateAlgorithm::SlidingCounter {
            limit,
            window,
            counts_rejected,
        };
    }
    let logged = u64::from(limit) * u64::from(keys.unwrap_or(1));
    if logged > MAX_LOGGED {
        let message = format!("a log of {logged} calls is too large");
        cx.problem(sliding.limit.span, message).help(format!(
            "`limit` times `keys` is at most {MAX_LOGGED}; use `kind: counter` for more"
        ));
    }
    RateAlgorithm::SlidingLog {
        limit,
        window,
        counts_rejected,
    }
}

/// `size` is the key and the value of the most tokens that the limit can hold, if it counts tokens.
fn resolve_cost(
    cost: &Spanned<Cost>,
    size: Option<(&str, f64)>,
    cx: &mut Reader<'_>,
) -> Option<u32> {
    let Some((key, size)) = size else {
        cx.problem(
            cost.span,
            "`cost` needs a `token_bucket` or a `fixed_window`",
        );
        return None;
    };
    let tokens = cost::resolve(cost, cx)?;
    if tokens.mean().round() > size {
        cx.problem(
            cost.span,
            format!("a request of this `cost` never passes: `{key}` is {size}"),
        )
        .help(format!("raise `{key}`, which counts tokens"));
    }
    Some(super::index_of(tokens, &mut cx.token_costs))
}
