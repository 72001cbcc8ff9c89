//! `policies`: lists of layers, from the words of the model to the configuration of the `policy` crate.

mod breaker;
mod budget;
pub(crate) mod concurrency;
mod cost;
pub(super) mod custom;
pub(crate) mod effective;
pub(crate) mod element;
mod hedge;
pub(crate) mod rate_limit;
mod retry;

use crate::language::distribution::NonZero;
use crate::language::names::Names;
use crate::language::policies::breaker::{BreakerShape, resolve_breaker};
use crate::language::policies::concurrency::{
    ClientThrottleShape, ConcurrencyShape, resolve_concurrency, resolve_throttle,
};
use crate::language::policies::custom::{CustomShape, resolve_custom};
use crate::language::policies::element::PolicyElement;
use crate::language::policies::hedge::{HedgeShape, resolve_hedge};
use crate::language::policies::rate_limit::{RateLimitShape, resolve_rate_limit};
use crate::language::policies::retry::{RetryShape, resolve_retry};
use crate::language::quantity::Count;
use crate::language::reader::{
    List, NamedMap, OptionalKey, Reader, Spanned, WithKeySpans, apply_keys,
};
use crate::language::shape::{choice, record, words};
use crate::syntax::problem::Span as TextSpan;
use crate::types::{Distribution, FallbackCall, Policy};
use clock::Duration;
use policy::config::{
    BulkheadConfig, ClientThrottleConfig, FallbackConfig, LayerConfig, PolicyConfig, Role, Scope,
    Span, TimeoutConfig, TimeoutKind,
};
use policy::{Attempt, Outcome, OutcomeSet};

/// The layers of a policy, outermost first.
pub(crate) type Layers = List<Spanned<PolicyElement>>;

choice! {
    /// One layer of a policy. The layers after it are inside of it.
    "a policy layer": Layer {
        /// All layers that a library or proxy puts around a call, in its order.
        "preset" => Preset(PolicyPreset),
        /// Returns a substitute when the call fails; the response counts as degraded.
        "fallback" => Fallback(FallbackShape),
        /// Tries again when the call fails.
        "retry" => Retry(Box<WithKeySpans<RetryShape>>),
        /// Sends further copies of a slow call.
        "hedge" => Hedge(HedgeShape),
        /// Rejects calls at once while too many fail.
        "circuit_breaker" => CircuitBreaker(Box<WithKeySpans<BreakerShape>>),
        /// Limits the rate of calls.
        "rate_limit" => RateLimit(WithKeySpans<RateLimitShape>),
        /// Limits the number of concurrent calls.
        "bulkhead" => Bulkhead(BulkheadShape),
        /// Limits the number of concurrent calls, and adapts the limit to their latency.
        "concurrency_limit" => ConcurrencyLimit(ConcurrencyShape),
        /// Rejects a share of the calls while the callee rejects many.
        "client_throttle" => ClientThrottle(ClientThrottleShape),
        /// Gives up after this time.
        "timeout" => Timeout(NonZero),
        /// Gives up after this time, and is passed on: all work for the call stops when its caller gives up.
        "deadline" => Deadline(NonZero),
        /// A layer from another crate, or a plugin.
        "custom" => Custom(WithKeySpans<CustomShape>),
    }
}

/// The layers of a library or proxy.
pub(crate) struct PolicyPreset(PolicyConfig);

words! {
    /// A library or proxy with all layers that it puts around a call.
    "a preset": PolicyPreset {
        /// The annotations of Resilience4j, with its defaults.
        "resilience4j" => Self(PolicyConfig::resilience4j()),
        /// .NET's standard resilience handler, with its defaults.
        "dotnet" => Self(PolicyConfig::dotnet()),
        /// A command of Hystrix, with its defaults.
        "hystrix" => Self(PolicyConfig::hystrix()),
        /// A route of Envoy with retries on any 5xx, and the usual limits of its cluster.
        "envoy" => Self(PolicyConfig::envoy()),
        /// A route of Istio over HTTP, with its defaults.
        "istio" => Self(PolicyConfig::istio()),
        /// A route of Linkerd with retries on any 5xx.
        "linkerd" => Self(PolicyConfig::linkerd()),
        /// nginx's `proxy_pass`, with its defaults.
        "nginx" => Self(PolicyConfig::nginx()),
        /// opossum, with its defaults.
        "opossum" => Self(PolicyConfig::opossum()),
        /// The retry that Apache HttpClient 5 makes by itself for a POST or PATCH.
        "apache_httpclient" => Self(PolicyConfig::apache_httpclient()),
        /// A reference of Apache Dubbo, with its defaults.
        "dubbo" => Self(PolicyConfig::dubbo()),
        /// The breaker that go-zero's clients have by default.
        "go_zero" => Self(PolicyConfig { layers: vec![LayerConfig::ClientThrottle(ClientThrottleConfig::go_zero())] }),
        /// The circuit breaker middleware of Kratos.
        "kratos" => Self(PolicyConfig { layers: vec![LayerConfig::ClientThrottle(ClientThrottleConfig::kratos())] }),
    }
}

words! {
    /// A kind of failure.
    "a kind of failure": OutcomeSet {
        /// The caller stopped waiting.
        "timeout" => Self::NONE.with(Outcome::Timeout),
        /// Refused before any work was done: by a full queue, a limit, a breaker or a bulkhead.
        "rejected" => Self::NONE.with(Outcome::Rejected),
        /// Refused by a layer of the caller's own policy, such as a circuit breaker.
        "rejected_by_caller" => Self::REJECTED_BY_CALLER,
        /// Refused by the called instance, such as by a full queue.
        "rejected_by_callee" => Self::REJECTED_BY_CALLEE,
        /// No instance could be reached, or the connection was lost.
        "unavailable" => Self::NONE.with(Outcome::Unavailable),
        /// The handler failed.
        "error" => Self::NONE.with(Outcome::Error),
        /// A transaction was aborted.
        "aborted" => Self::NONE.with(Outcome::Aborted),
        /// A conditional write found that the record had changed.
        "conflict" => Self::NONE.with(Outcome::Conflict),
    }
}

record! {
    /// Returns a substitute when the call fails.
    FallbackShape {
        /// The kinds of failure that are replaced; all when absent.
        optional on: List<OutcomeSet, 1>,
        /// The endpoint, as SERVICE.ENDPOINT, that is called for the substitute; it is there at once when absent.
        optional call: String,
        /// The policy of that call; without one there is no retry and no timeout.
        optional policy: String,
        /// `false` if that call gives a full response, as a second provider does; `true` when absent.
        optional degraded: bool,
    }
    requires { "policy" => "call", "degraded" => "call" }
}

words! {
    /// What shares the state of a layer.
    "a scope": Scope {
        /// One state for each caller instance and target service.
        "service" => Self::Service,
        /// One state for each caller instance and target instance.
        "instance" => Self::Instance,
    }
}

record! {
    /// Limits the number of concurrent calls.
    BulkheadShape {
        /// With `envoy`, it is a pool of HTTP/1.1 connections: a call gets its instance first, and waits for a connection
        /// to that one.
        optional preset: BulkheadPreset,
        /// The maximum number of concurrent calls; with 0 no call passes.
        #[role(Capacity)]
        optional max_concurrent: Count<0, 1_000_000> = "25",
        /// How many more may wait; with 0 they are rejected at once. With `max_wait` the default is no limit.
        #[role(Capacity)]
        optional queue: Count<0, 10_000_000> = "0",
        /// The longest wait; unlimited when absent.
        #[role(Tuning)]
        optional max_wait: Duration,
        /// What shares the limit.
        #[role(Detail)]
        default scope: Scope = "service",
    }
}

/// Envoy's connection pool.
pub(crate) struct BulkheadPreset;

words! {
    /// The proxy whose limits are imitated.
    "a preset": BulkheadPreset {
        /// `max_concurrent` is Envoy's `max_connections`, and `queue` its `max_pending_requests`; both are 1024 when absent.
        "envoy" => Self,
    }
}

/// Envoy's default for both limits of its pool.
const ENVOY_POOL_LIMIT: u32 = 1024;

fn resolve_bulkhead(shape: &BulkheadShape, cx: &mut Reader<'_>) -> BulkheadConfig {
    let of_preset = shape.preset.as_ref().map(|_| ENVOY_POOL_LIMIT);
    if of_preset.is_some() && *shape.scope == Scope::Instance {
        cx.problem(
            shape.scope.span,
            "the limits of `preset: envoy` hold for all instances together",
        )
        .help("remove `scope` or `preset`");
    }
    let unstated_queue = shape.max_wait.as_ref().map_or(0, |_| u32::MAX);
    BulkheadConfig {
        max_concurrent: shape.max_concurrent.plain().or(of_preset).unwrap_or(25),
        queue: shape.queue.plain().or(of_preset).unwrap_or(unstated_queue),
        max_wait: shape.max_wait.plain(),
        scope: *shape.scope,
        is_connection_pool: shape.preset.is_some(),
    }
}

/// Turns what was read into policies; names keep their places.
pub(crate) fn resolve(layers: NamedMap<Layers>, names: &Names, cx: &mut Reader<'_>) -> Vec<Policy> {
    let mut policies = Vec::with_capacity(layers.0.len());
    for (name, layers) in layers.0 {
        let layers = layers.map_or_else(Vec::new, |list| list.0);
        let mut config = PolicyConfig::default();
        let mut hedge = None;
        for Spanned { value, span } in layers {
            let PolicyElement { layer, cancels } = value;
            if let Layer::Preset(stack) = layer {
                config.layers.extend(stack.value.0.layers);
                continue;
            }
            let Some(layer) = resolve_layer(layer, cancels, names, cx) else {
                continue;
            };
            if layer.fallback_call().is_some() && !config.layers.is_empty() {
                cx.problem(span, "a `fallback` with a `call` must be the first layer")
                    .help("move it to the top; its own `policy` has the layers around the second call");
            }
            if matches!(layer, LayerConfig::Hedge(_))
                && let Some(first) = hedge.replace(span)
            {
                cx.problem(span, "a policy has at most one `hedge`")
                    .note(first, "the first is here");
            }
            config.layers.push(layer);
        }
        if (config.layers.iter()).any(|layer| matches!(layer, LayerConfig::Fallback(_))) {
            cx.policies_with_fallback.push(name.value.clone());
        }
        let policy = Policy {
            name: name.value,
            config,
        };
        check_sizes(&policy, name.span, cx);
        policies.push(policy);
    }
    policies
}

/// Checks that attempts and timers fit into a call's state: nested retries multiply them.
fn check_sizes(policy: &Policy, at: TextSpan, cx: &mut Reader<'_>) {
    let (config, attempts) = (&policy.config, policy.max_attempts(u32::MAX));
    let hedges = Vec::from_iter(config.layers.iter().filter_map(|layer| match layer {
        LayerConfig::Hedge(copies) => Some(copies.attempts),
        _ => None,
    }));
    if attempts > u64::from(Attempt::MAX) {
        let layers = if hedges.is_empty() {
            "nested retries"
        } else {
            "nested retries and hedges"
        };
        cx.problem(
            at,
            format!("{layers} multiply to {attempts} attempts per call"),
        )
        .help(format!("at most {} are allowed", Attempt::MAX));
    }
    let most = PolicyConfig::MOST_SLOTS;
    if config.layers.len() > most {
        cx.problem(at, format!("a policy has at most {most} layers"));
    } else if let ([copies], None) = (&hedges[..], config.slots()) {
        let message = format!("{copies} copies by the `hedge` make this policy too large");
        cx.problem(at, message).help(format!(
            "at most {most} layers are allowed, where each copy counts as a layer and repeats those inside \
             the `hedge`"
        ));
    }
}

fn resolve_layer(
    layer: Layer,
    cancels: bool,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Option<LayerConfig> {
    Some(match layer {
        Layer::Preset(_) => unreachable!("a preset is several layers"),
        Layer::Fallback(fallback) => {
            let mut config = FallbackConfig::default();
            apply_keys!(fallback => config: on);
            if let Some(call) = &fallback.call {
                let policy = fallback
                    .policy
                    .as_ref()
                    .and_then(|name| names.policy(name, cx));
                let call = FallbackCall {
                    target: names.target(call, cx)?,
                    policy,
                    is_degraded: fallback
                        .degraded
                        .as_ref()
                        .is_none_or(|degraded| degraded.value),
                };
                config.call = Some(index_of(call, &mut cx.fallback_calls));
            }
            LayerConfig::Fallback(config)
        }
        Layer::Retry(retry) => resolve_retry(*retry.value, cx)?,
        Layer::Hedge(hedge) => LayerConfig::Hedge(resolve_hedge(&hedge, cx)?),
        Layer::CircuitBreaker(breaker) => resolve_breaker(*breaker.value, cx)?,
        Layer::RateLimit(limit) => resolve_rate_limit(limit.value, cx)?,
        Layer::Bulkhead(bulkhead) => LayerConfig::Bulkhead(resolve_bulkhead(&bulkhead, cx)),
        Layer::ConcurrencyLimit(limit) => {
            LayerConfig::ConcurrencyLimit(resolve_concurrency(&limit, cx)?)
        }
        Layer::ClientThrottle(throttle) => LayerConfig::ClientThrottle(resolve_throttle(&throttle)),
        Layer::Timeout(time) if cancels => timeout(time.value, TimeoutKind::Cancelling, cx),
        Layer::Timeout(time) => timeout(time.value, TimeoutKind::Detaching, cx),
        Layer::Deadline(time) => timeout(time.value, TimeoutKind::Deadline, cx),
        Layer::Custom(custom) => {
            let WithKeySpans { value: shape, keys } = custom.value;
            resolve_custom(&shape.implementation, shape.with, [Role::Other], &keys, cx)?
        }
    })
}

fn timeout(time: NonZero, kind: TimeoutKind, cx: &mut Reader<'_>) -> LayerConfig {
    let after = match time.0 {
        Distribution::Constant(duration) => Span::Constant(duration),
        distribution => Span::Sampled(index_of(distribution, &mut cx.policy_spans)),
    };
    LayerConfig::Timeout(TimeoutConfig { after, kind })
}

/// The index of a distribution, a cost or a call among those of all policies. Equal ones share one, so that equal
/// policies are equal.
fn index_of<T: PartialEq>(item: T, known: &mut Vec<T>) -> u32 {
    let index = known.iter().position(|other| *other == item);
    let index = index.unwrap_or_else(|| {
        known.push(item);
        known.len() - 1
    });
    index as u32
}
