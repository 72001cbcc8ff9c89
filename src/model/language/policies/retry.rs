//! `retry`: attempts, back-off, jitter, and a server's retry hints.

use super::budget::{BudgetShape, DEPOSIT_TTL, FREE_RETRIES, resolve_budget};
use super::custom::{SettingsShape, resolve_custom};
use crate::language::defs::Defs;
use crate::language::quantity::{Count, ExclusiveRatio, Number, PositiveNumber, Ratio};
use crate::language::reader::{
    List, Nullable, Reader, ShortOrMap, Spanned, Value, WithKeySpans, apply_keys,
};
use crate::language::shape::{choice, record, words};
use crate::syntax::problem::Span;
use crate::syntax::tree::Node;
use crate::syntax::tree::truncated;
use clock::Duration;
use policy::config::{
    AdaptiveRate, Backoff, ClampRange, Depositors, Heed, Jitter, LayerConfig, Resends, RetryBudget,
    RetryConfig, RetryLibrary, Role,
};
use policy::{Outcome, OutcomeSet};
use serde_json::{Value as Json, json};

record! {
    /// Tries again when the call fails.
    RetryShape {
        /// Acts as the retry of this library; other keys override its settings.
        optional preset: RetryPreset,
        /// The maximum number of attempts, the first included.
        #[role(Tuning)]
        optional attempts: Count<1, 100>,
        /// The time between the end of an attempt and the start of the next, before jitter.
        #[role(Tuning)]
        optional backoff: BackoffShape = "0s",
        /// How the back-off is randomised.
        #[role(Detail)]
        optional jitter: JitterShape = "none",
        /// The kinds of failure that are retried; all but `rejected` when absent.
        #[role(Tuning)]
        optional retry_on: List<OutcomeSet, 1>,
        /// A limit on the retries of all calls together.
        optional budget: Nullable<BudgetShape> = "none",
        /// How a server's retry hint (`Retry-After`, gRPC pushback) is treated.
        optional heed: HeedMode = "ignore",
        /// The initial back-off after the callee returned `rejected`, if it differs.
        #[role(Detail)]
        optional throttled_initial: Nullable<Duration> = "none",
        /// Whether a call still waits for the back-off before it fails when the budget is exhausted.
        optional pause_when_exhausted: bool = "false",
        /// Whether a retry goes to an instance that the call has not tried, if there is one.
        #[role(Tuning)]
        optional another: bool,
        /// How many more times the balancer picks an instance for a retry when it has picked one that the
        /// call has tried; 0 takes the first pick.
        #[role(Detail)]
        optional repicks: Count<0, 100> = "0",
        /// Whether there are at most as many attempts as instances.
        optional once_per_instance: bool = "false",
        /// Whether all attempts go to the instance of the first. With `another`, the last one does not, and has no backoff.
        #[role(Detail)]
        optional same_instance: bool = "false",
        /// Limits the rate of attempts, and adapts the limit to throttling.
        optional adaptive: Nullable<AdaptiveShape> = "none",
        /// The name of a retry from another crate.
        optional implementation: String,
        /// Settings of that implementation.
        optional with: WithKeySpans<SettingsShape>,
    }
    any_of { "attempts", "preset" }
    requires { "with" => "implementation" }
}

type RetryPreset = RetryConfig;

words! {
    /// The library whose retry is imitated.
    "a preset": RetryPreset {
        /// Resilience4j, with its defaults.
        "resilience4j" => Self::resilience4j(),
        /// Polly 8, with its defaults.
        "polly" => Self::polly(),
        /// .NET's standard resilience handler, with its defaults.
        "dotnet" => Self::dotnet(),
        /// Spring Retry, with its defaults.
        "spring_retry" => Self::spring_retry(),
        /// `@Retryable` of Spring Framework 7, with its defaults.
        "spring_framework" => Self::spring_framework(),
        /// gRPC, as in the example of its design document.
        "grpc" => Self::grpc(),
        /// Envoy's retry on any 5xx, with its defaults.
        "envoy" => Self::envoy(),
        /// Istio's default for a route over HTTP. Over gRPC, add `retry_on: [unavailable]`.
        "istio" => Self::istio(),
        /// Linkerd's retry on any 5xx, with its defaults.
        "linkerd" => Self::linkerd(),
        /// HAProxy with `option redispatch`.
        "haproxy" => Self::haproxy(),
        /// nginx's `proxy_next_upstream` for idempotent requests, with its defaults.
        "nginx" => Self::nginx(),
        /// Apache HttpClient 5 for an idempotent request, such as a GET.
        "apache_httpclient_get" => Self::apache_httpclient_get(),
        /// cockatiel, as in the example of its documentation.
        "cockatiel" => Self::cockatiel(),
        /// Finagle's requeues, with its fail-fast, failure accrual and nack admission.
        "finagle" => Self::finagle(),
        /// The standard mode of the AWS SDKs, as in botocore.
        "aws_standard" => Self::aws_standard(),
        /// The standard mode of the AWS SDK for JavaScript.
        "aws_javascript" => Self::aws_javascript(),
        /// The standard mode of the AWS SDK for Java 2.40.
        "aws_java" => Self::aws_java(),
        /// The legacy mode of botocore, which was boto3's default until 1.43.
        "aws_legacy" => Self::aws_legacy(),
        /// The standard mode of the AWS SDKs of 2026.
        "aws_standard_2026" => Self::aws_standard_2026(),
        /// The adaptive mode of the AWS SDKs.
        "aws_adaptive" => Self::aws_adaptive(),
    }
}

type HeedMode = Heed;

words! {
    /// How a server's retry hint (`Retry-After`, gRPC pushback) is treated.
    "a `heed` mode": HeedMode {
        /// It is ignored.
        "ignore" => Self::Ignore,
        /// Its time replaces the back-off, which starts again; "never" ends the call (gRPC).
        "replace" => Self::Replace,
        /// Its time is used, but at least the back-off and at most 5 s more; "never" is ignored (AWS SDKs of
        /// 2026).
        "clamp" => Self::Clamp(ClampRange::NEAR),
        /// Its time replaces the back-off, which goes on growing; "never" is ignored (.NET).
        "override" => Self::Clamp(ClampRange::ANY),
        /// The longer of its time and the back-off; "never" is ignored (AWS SDK for Java).
        "at_least" => Self::Clamp(ClampRange::AT_LEAST),
    }
}

record! {
    /// A token bucket for attempts, whose rate follows a cubic curve after each throttling (the AWS
    /// SDKs' adaptive mode).
    AdaptiveShape {
        /// The factor by which throttling cuts the rate.
        default beta: ExclusiveRatio = "0.7",
        /// How fast the cubic curve grows.
        default scale: PositiveNumber = "0.4",
    }
}

/// A duration, or a back-off that grows.
type BackoffShape = ShortOrMap<Duration, GrowingBackoff>;

choice! {
    /// A back-off that grows from retry to retry.
    "a back-off": GrowingBackoff {
        /// `initial * factor^(n-1)` before the n-th retry.
        "exponential" => Exponential(ExponentialBackoff),
        /// `initial + (n-1) * increment` before the n-th retry.
        "linear" => Linear(LinearBackoff),
    }
}

record! {
    /// A back-off that is multiplied from retry to retry.
    ExponentialBackoff {
        /// The back-off before the first retry.
        required initial: Duration,
        /// The factor for each further retry.
        #[role(Detail)]
        default factor: Number<1> = "2",
        /// The maximum; unlimited when absent.
        #[role(Detail)]
        optional max: Duration,
    }
}

record! {
    /// A back-off that grows by the same amount from retry to retry.
    LinearBackoff {
        /// The back-off before the first retry.
        required initial: Duration,
        /// What each further retry adds; `initial` when absent.
        #[role(Detail)]
        optional increment: Duration,
        /// The maximum; unlimited when absent.
        #[role(Detail)]
        optional max: Duration,
    }
}

/// A jitter by name, or a ratio.
pub(crate) struct JitterShape(Jitter);

type JitterMode = Jitter;

words! {
    /// How a back-off `b` is randomised.
    "a jitter": JitterMode {
        /// Not at all: `b`.
        "none" => Self::None,
        /// Uniform from 0 to `b`.
        "full" => Self::Full,
        /// Uniform from `b/2` to `b`.
        "equal" => Self::Equal,
        /// Uniform from `initial` to three times the last back-off, at most `max`.
        "decorrelated" => Self::Decorrelated,
        /// As Polly 8: its own formula for exponential back-offs, 25 % for others.
        "polly" => Self::Polly,
        /// As `random` in Spring Retry: uniform from `b` to `b` times the factor, at most `max`.
        "spring_retry" => Self::UpToNext,
    }
}

impl Value for JitterShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let begins_number = |c: char| c.is_ascii_digit() || matches!(c, '.' | '-' | '+');
        Some(Self(if node.text().starts_with(begins_number) {
            Jitter::Ratio(Ratio::read(node, cx)?.0)
        } else {
            Jitter::read(node, cx)?
        }))
    }

    fn schema(defs: &mut Defs) -> Json {
        json!({"oneOf": [Jitter::schema(defs), Ratio::schema(defs)]})
    }
}

/// The configuration of a policy's retry.
pub(super) fn resolve_retry(
    retry: WithKeySpans<RetryShape>,
    cx: &mut Reader<'_>,
) -> Option<LayerConfig> {
    let WithKeySpans { value: shape, keys } = retry;
    if let (Some(another), Some(repicks)) = (&shape.another, &shape.repicks) {
        cx.problem(another.span, "`another` and `repicks` cannot be combined")
            .help("keep `repicks` to limit how often the balancer picks, else `another`")
            .note(repicks.span, "`repicks` is here");
    }
    let repicks = shape.repicks.as_ref().filter(|repicks| repicks.0 > 0);
    let same = shape.same_instance.as_ref().filter(|flag| flag.value);
    if let (Some(same), Some(other)) = (same, repicks.map(|repicks| repicks.span)) {
        cx.problem(
            other,
            "a retry cannot go to another instance and to the same",
        )
        .help("remove this or `same_instance`")
        .note(same.span, "`same_instance` is here");
    }
    let defaults = shape.preset.as_deref().cloned().unwrap_or_default();
    if let Some(jitter) = shape.jitter.as_ref().filter(|it| it.0 == Jitter::UpToNext) {
        let grows = matches!(
            shape.backoff.as_deref(),
            Some(BackoffShape::Map(GrowingBackoff::Exponential(_)))
        );
        if !grows
            || defaults.library != Some(RetryLibrary::SpringRetry)
            || shape.implementation.is_some()
        {
            let message = "this jitter needs `preset: spring_retry` and an `exponential` backoff";
            cx.problem(jitter.span, message)
                .help("add those, or write a ratio such as `50%`");
            return None;
        }
    }
    let Some(name) = &shape.implementation else {
        return Some(LayerConfig::Retry(configure(defaults, &shape, cx)));
    };
    if let Some(span) = key_about_instances(&shape) {
        let name = truncated(name);
        let why = "it does not see to which instances attempts go";
        cx.problem(span, format!("`{name}` does not support this: {why}"))
            .help("remove this key, or `implementation`");
        return None;
    }
    // A preset's rule for the caller's own refusals is dropped if the implementation does not support it.
    let retry_on = if defaults.retry_on.splits_rejected() {
        defaults.retry_on.with(Outcome::Rejected)
    } else {
        defaults.retry_on
    };
    let plain = RetryConfig {
        retry_on,
        ..defaults.clone()
    };
    let mut bases = vec![defaults, plain];
    if shape.preset.is_none() {
        // An implementation may not work without a growing back-off or a budget. Where the model sets
        // none, it gets those of the stack that it comes from.
        let aws = RetryConfig::aws_standard();
        bases.push(RetryConfig {
            backoff: aws.backoff,
            jitter: aws.jitter,
            budget: aws.budget,
            ..RetryConfig::default()
        });
        bases.push(RetryConfig {
            budget: Some(RetryBudget::Ratio {
                ratio: 0.2,
                min_per_second: FREE_RETRIES,
                ttl: DEPOSIT_TTL,
                depositors: Depositors::Calls,
            }),
            ..RetryConfig::default()
        });
    }
    let mut roles = Vec::with_capacity(bases.len());
    for base in bases {
        roles.push(Role::Retry(configure(base, &shape, cx)));
    }
    resolve_custom(name, shape.with, roles, &keys, cx)
}

/// The location of a key that makes the retry depend on the instances that it has tried.
fn key_about_instances(shape: &RetryShape) -> Option<Span> {
    let repicks = shape.repicks.iter().filter(|repicks| repicks.0 > 0);
    let flags = shape.another.iter().chain(&shape.once_per_instance);
    let flags = flags.chain(&shape.same_instance);
    let flags = flags.filter(|flag| flag.value).map(|flag| flag.span);
    repicks.map(|repicks| repicks.span).chain(flags).next()
}

/// Enough picks to find another instance, if the balancer ever picks one.
pub(super) const MAX_REPICKS: u32 = 100;

/// gRPC caps the number of attempts at this (gRFC A6).
const MAX_GRPC_ATTEMPTS: u32 = 5;

/// A retry with what the model sets.
fn configure(mut config: RetryConfig, shape: &RetryShape, cx: &mut Reader<'_>) -> RetryConfig {
    apply_keys!(shape => config: attempts, retry_on, throttled_initial, pause_when_exhausted);
    apply_keys!(shape => config: repicks, once_per_instance, same_instance);
    config.moves_last_attempt = config.same_instance && shape.another.as_deref() == Some(&true);
    if shape.retry_on.is_some() {
        config.resends = Resends::All;
        // This is Istio over gRPC, whose requests share a connection instead of opening their own.
        if config.library == Some(RetryLibrary::Istio)
            && config.retry_on == RetryConfig::istio().retry_on
        {
            config.library = None;
        }
    }
    if shape.preset.as_deref() == Some(&RetryConfig::grpc()) {
        config.attempts = config.attempts.min(MAX_GRPC_ATTEMPTS);
    }
    if let Some(backoff) = &shape.backoff {
        config.backoff = resolve_backoff(&backoff.value, cx);
    }
    if let Some(jitter) = &shape.jitter {
        config.jitter = jitter.0;
    }
    if let Some(budget) = &shape.budget {
        config.budget = budget.0.as_ref().and_then(|b| resolve_budget(b, cx));
    }
    if let Some(heed) = &shape.heed {
        config.heed = heed.value;
    }
    if let Some(another) = &shape.another {
        config.repicks = if another.value { MAX_REPICKS } else { 0 };
    }
    if let Some(adaptive) = &shape.adaptive {
        config.adaptive = adaptive.0.as_ref().map(|adaptive| AdaptiveRate {
            beta: adaptive.beta.0,
            scale: adaptive.scale.0,
        });
    }
    config
}

fn resolve_backoff(shape: &BackoffShape, cx: &mut Reader<'_>) -> Backoff {
    match shape {
        BackoffShape::Short(duration) => Backoff::Constant(*duration),
        BackoffShape::Map(GrowingBackoff::Exponential(shape)) => Backoff::Exponential {
            initial: *shape.initial,
            factor: shape.factor.0,
            max: checked_max(*shape.initial, shape.max.as_ref(), cx),
        },
        BackoffShape::Map(GrowingBackoff::Linear(shape)) => Backoff::Linear {
            initial: *shape.initial,
            increment: shape.increment.as_ref().unwrap_or(&shape.initial).value,
            max: checked_max(*shape.initial, shape.max.as_ref(), cx),
        },
    }
}

fn checked_max(
    initial: Duration,
    max: Option<&Spanned<Duration>>,
    cx: &mut Reader<'_>,
) -> Duration {
    let Some(max) = max else { return Duration::MAX };
    if max.value < initial {
        let message = format!("`max` is below `initial`, which is {initial}");
        cx.problem(max.span, message);
    }
    max.value
}
