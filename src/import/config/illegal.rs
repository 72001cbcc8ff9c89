//! Settings that a model could have, but that their software refuses or takes for something else.
//!
//! An import has a doubt about them, and an export writes none.

use super::document::Node;
use crate::document::Notes;
use system::System;
use system::notation::units;

/// The longest time that Polly accepts.
const DAY_NS: f64 = 86_400e9;

/// Notes a setting that no export may produce.
pub(super) fn note_illegal(system: &mut System, node: &Node, text: &str) {
    system.doubt_at(node, text);
    if let Some(sites) = &mut system.sites {
        sites.illegal.push(text.to_owned());
    }
}

/// `rule` says what is wrong with an entry, given its key, its number if it is one, and its node.
fn check_entries(
    system: &mut System,
    map: &Node,
    rule: impl Fn(&str, Option<f64>, &Node) -> Option<&'static str>,
) {
    map.walk_entries(&mut |key, node| {
        if let Some(text) = rule(key, number(node), node) {
            note_illegal(system, node, text);
        }
    });
}

/// A count, or a time in seconds. The node does not count as read by this.
fn number(node: &Node) -> Option<f64> {
    Some(units::nanos(node.peek(), 1e9)? / 1e9)
}

/// As Envoy 1.40.2 behaves.
pub(super) fn envoy(document: &Node, system: &mut System) {
    check_entries(system, document, |key, value, node| {
        Some(match key {
            "choice_count" if value? < 2.0 => {
                "Envoy refuses a `choice_count` below 2; for one choice, use `lb_policy: RANDOM`"
            }
            "clusters" if node.items().iter().any(has_two_balancers) => {
                "Envoy refuses a cluster with the settings of two balancers; remove the `*_lb_config` that its `lb_policy` does not use"
            }
            "max_pending_requests" if value? == 0.0 => {
                "with `max_pending_requests: 0`, Envoy opens no connection and refuses every request; for a limit without a queue, use `max_requests`"
            }
            "fill_interval" if value? < 0.05 => "Envoy refuses a `fill_interval` below 50 ms",
            "retry_back_off"
                if number(node.get("base_interval"))? > number(node.get("max_interval"))? =>
            {
                "Envoy refuses a `base_interval` above `max_interval`; raise that, too"
            }
            _ if node.peek().ends_with('s') && value? > 0.0 && value? < 0.001 => {
                "Envoy takes a time below 1 ms for 0, which turns a timeout off; use at least 1 ms"
            }
            _ => return None,
        })
    });
}

/// These keys of a cluster are one `oneof`.
fn has_two_balancers(cluster: &Node) -> bool {
    let keys = cluster.entries().iter().map(|(key, _)| key);
    let own = keys.filter(|key| key.ends_with("_lb_config") && *key != "common_lb_config");
    own.count() > 1
}

/// The `behavior` of a HorizontalPodAutoscaler, as the API server 1.34.3 validates it.
pub(super) fn autoscaler(behavior: &Node, system: &mut System) {
    check_entries(system, behavior, |key, value, _| {
        Some(match key {
            "stabilizationWindowSeconds" if value? > 3600.0 => {
                "Kubernetes refuses a `stabilizationWindowSeconds` above 3600"
            }
            "periodSeconds" if value? > 1800.0 => {
                "Kubernetes refuses a scaling policy with a `periodSeconds` above 1800"
            }
            _ => return None,
        })
    });
}

/// A service config, by gRFC A6.
pub(super) fn grpc(document: &Node, system: &mut System) {
    check_entries(system, document, |key, value, _| {
        Some(match key {
            "maxAttempts" if value? < 2.0 => {
                "gRPC requires a `maxAttempts` of at least 2; for one attempt, remove the policy"
            }
            _ => return None,
        })
    });
}

/// An option with one of Polly 8's names, in small letters, by its `Range` attribute. `nanos` is its value as a time.
pub(super) fn polly(key: &str, node: &Node, nanos: Option<f64>, system: &mut System) {
    let is_below = |minimum: f64| number(node).is_some_and(|count| count < minimum);
    let is_breaker_time = key.contains("breakduration") || key.contains("samplingduration");
    let text = match key {
        "maxretryattempts" if is_below(1.0) => {
            "Polly refuses a `MaxRetryAttempts` of 0; turn the retry off in the code"
        }
        "minimumthroughput" if is_below(2.0) => "Polly refuses a `MinimumThroughput` below 2",
        "timeout" if nanos.is_some_and(|nanos| !(10e6..=DAY_NS).contains(&nanos)) => {
            "Polly refuses a `Timeout` below 10 ms or above a day"
        }
        _ if is_breaker_time && nanos.is_some_and(|nanos| !(500e6..=DAY_NS).contains(&nanos)) => {
            "Polly refuses a `BreakDuration` or `SamplingDuration` below 500 ms or above a day"
        }
        _ => return,
    };
    note_illegal(system, node, text);
}

/// The options of .NET's standard resilience handler, by `HttpStandardResilienceOptionsCustomValidator.cs`.
pub(super) fn standard_handler(options: &Node, system: &mut System) {
    let seconds =
        |strategy, key, default| number(options.named(strategy).named(key)).unwrap_or(default);
    let attempt = seconds("AttemptTimeout", "Timeout", 10.0);
    if attempt > seconds("TotalRequestTimeout", "Timeout", 30.0) {
        let text = ".NET does not start with an `AttemptTimeout` above the `TotalRequestTimeout`; change both";
        note_illegal(system, options, text);
    }
    if 2.0 * attempt > seconds("CircuitBreaker", "SamplingDuration", 30.0) {
        let text = ".NET does not start unless `SamplingDuration`, the model's `circuit_breaker.window.time`, is at \
                    least twice the `AttemptTimeout`; change both";
        note_illegal(system, options, text);
    }
}
