//! The proxies and libraries that make calls. A fix for one of them is what its configuration can say, with its defaults.
//!
//! A model names them by the `proxy` of the caller, by the presets in the policy, or by the preset of the callee's balancer.

use super::Recipe::{self, *};
use super::owner::Part;
use super::site::Site;
use crate::cure::amount::Amount;
use crate::cure::change::{Id, Lever};
use crate::is_within;
use diagnosis::Effort;
use itertools::Itertools;
use model::{CallSite, Loaded, ServiceId};
use serde_json::Value;
use sorted::Ordered;

/// No configuration states a shorter time reliably: Envoy takes it for 0.
const MIN_TIME_MS: f64 = 1.0;

/// How a proxy or a library states what fixes add. Texts that begin with a comma are further keys of a layer.
pub(crate) struct Software {
    /// The name of its presets.
    pub(super) preset: &'static str,
    /// The layer that limits the time of a call.
    pub(super) time_limit: &'static str,
    /// Whether that only stops waiting. It then lies around the bulkhead.
    pub(super) detaches: bool,
    /// Whether a call has a retry or a hedge, but not both, and these lie within its time limit.
    pub(super) limits_all_attempts: bool,
    pub(super) retry: &'static str,
    /// Every kind of failure that it can retry.
    pub(super) failures: &'static str,
    /// Whether its jitter is fixed, and a backoff grows to ten times its first pause.
    pub(super) has_fixed_jitter: bool,
    /// The one that it offers, if it has no others.
    pub(super) jitter: Option<&'static str>,
    /// In words, and as the value of `budget`.
    pub(super) budget: (&'static str, &'static str),
    /// The same for a budget above its default, if that holds back useful retries.
    pub(super) larger_budget: Option<(&'static str, &'static str)>,
    /// The further picks with which a retry avoids an instance, where it has no `another`.
    pub(super) repicks: Option<u32>,
    pub(super) hedge: &'static str,
    pub(super) breaker: &'static str,
    /// `None` if it leaves the choice of an instance to others.
    pub(super) balancing: Option<Balancing>,
    max_attempts: f64,
    /// The lowest amounts that it accepts for some keys; times are in milliseconds.
    minimums: &'static [(&'static str, f64)],
    /// The changes of calls and of their balancing that it has no setting for.
    lacks: &'static [Recipe],
    lacks_keys: &'static [&'static str],
}

/// The values of keys of the service that is called.
#[derive(Clone, Copy)]
pub(super) struct Balancing {
    pub(super) least_requests: &'static str,
    pub(super) ejection: &'static str,
    /// What else it takes to eject instances and still call all zones, as the end of a sentence.
    pub(super) across_zones: &'static str,
    pub(super) health_check: &'static str,
}

/// What fixes take where nothing is known of the caller.
pub(super) const ANY: Software = Software {
    preset: "",
    time_limit: "timeout",
    detaches: false,
    limits_all_attempts: false,
    retry: ", another: true",
    failures: "[timeout, unavailable, error, aborted, conflict, rejected]",
    has_fixed_jitter: false,
    jitter: None,
    budget: ("a budget of 20 %", "{ratio: 20%, min_per_second: 2}"),
    larger_budget: None,
    repicks: None,
    hedge: "",
    breaker: "window: {count: 20}",
    balancing: None,
    max_attempts: f64::INFINITY,
    minimums: &[],
    lacks: &[],
    lacks_keys: &[],
};
pub(super) const ANY_BALANCING: Balancing = Balancing {
    least_requests: "{}",
    ejection: "{consecutive: 5, max_ejection: 50%}",
    across_zones: "",
    health_check: "{health_check: {interval: 1s, timeout: 500ms, unhealthy: 2}}",
};

const SERVER_ERRORS: &str = "[timeout, rejected_by_callee, unavailable, error]";
const TWO_CHOICES: &str = "{choices: 2, with_replacement: true}";

const ENVOY: Software = Software {
    preset: "envoy",
    limits_all_attempts: true,
    retry: ", repicks: 3",
    failures: SERVER_ERRORS,
    has_fixed_jitter: true,
    budget: (
        "a budget of 20 %",
        "{envoy: {share: 20%, min_concurrency: 3}}",
    ),
    larger_budget: Some((
        "up to 100 at a time",
        "{envoy: {share: 0%, min_concurrency: 100}}",
    )),
    repicks: Some(3),
    hedge: ", budget: {envoy: {share: 0%, min_concurrency: 3}}",
    balancing: Some(Balancing {
        least_requests: TWO_CHOICES,
        ejection: "{preset: envoy, consecutive: 5, max_ejection: 50%}",
        across_zones: "",
        health_check: "{health_check: {interval: 1s, timeout: 500ms, unhealthy: 2, healthy: 2, panic_threshold: 50%}}",
    }),
    lacks: &[Deadline, Breaker, Pacing, Fallback],
    lacks_keys: &["bulkhead.max_wait"],
    ..ANY
};
const ISTIO: Software = Software {
    preset: "istio",
    retry: "",
    larger_budget: None,
    repicks: None,
    hedge: "",
    balancing: Some(Balancing {
        least_requests: TWO_CHOICES,
        ejection: "{preset: istio, consecutive: 5, max_ejection: 50%}",
        across_zones: "with Istio's `localityLbSetting` turned off",
        ..ANY_BALANCING
    }),
    lacks: &[Deadline, Breaker, Pacing, Fallback, Hedge],
    lacks_keys: &["bulkhead.max_wait", "retry.another"],
    ..ENVOY
};
/// By gRFC A6 and A50.
const GRPC: Software = Software {
    preset: "grpc",
    time_limit: "deadline",
    limits_all_attempts: true,
    retry: "",
    failures: "[unavailable, rejected, conflict, error]",
    has_fixed_jitter: true,
    budget: (
        "throttling with 10 tokens",
        "{grpc: {max_tokens: 10, token_ratio: 0.1}}",
    ),
    hedge: ", preset: grpc, attempts: 2",
    balancing: Some(Balancing {
        least_requests: TWO_CHOICES,
        ejection: "{preset: grpc, max_ejection: 50%}",
        ..ANY_BALANCING
    }),
    max_attempts: 5.0,
    lacks: &[RetryWithTimeout, Breaker, Bulkhead, Pacing, SlowStart],
    lacks_keys: &["retry.another"],
    ..ANY
};
/// Without the commercial edition.
#[rustfmt::skip]
const NGINX: Software = Software {
    preset: "nginx",
    retry: "",
    failures: SERVER_ERRORS,
    balancing: Some(Balancing { ejection: "{preset: nginx}", ..ANY_BALANCING }),
    lacks: &[
        Deadline, RetryWithBackoff, RetryBudget, Backoff, Hedge, Breaker, Bulkhead, Fallback, HealthCheck, SlowStart, LocalCalls,
    ],
    lacks_keys: &[
        "retry.another", "retry.backoff", "outlier_ejection.panic_threshold", "outlier_ejection.max_ejection",
        "outlier_ejection.failure_percentage",
    ],
    ..ANY
};
#[rustfmt::skip]
const HAPROXY: Software = Software {
    preset: "haproxy",
    balancing: Some(ANY_BALANCING),
    lacks: &[Deadline, RetryWithBackoff, RetryBudget, Backoff, Hedge, Breaker, Bulkhead, Pacing, Fallback, Ejection, LocalCalls],
    lacks_keys: &["retry.backoff"],
    ..NGINX
};
const RESILIENCE4J: Software = Software {
    preset: "resilience4j",
    detaches: true,
    retry: "",
    jitter: Some("50%"),
    breaker: "preset: resilience4j, window: {count: 20}",
    lacks: &[RetryBudget, Hedge],
    lacks_keys: &["retry.another"],
    ..ANY
};
/// Polly 8 validates its options when it builds a pipeline. For one attempt, the retry has to be removed.
const POLLY_MINIMUMS: &[(&str, f64)] = &[
    ("timeout", 10.0),
    ("retry.attempts", 2.0),
    ("circuit_breaker.open_for", 500.0),
    ("circuit_breaker.window.time", 500.0),
    ("circuit_breaker.minimum_calls", 2.0),
];

const POLLY: Software = Software {
    preset: "polly",
    retry: "",
    jitter: Some("polly"),
    hedge: ", preset: polly",
    breaker: "preset: polly",
    minimums: POLLY_MINIMUMS,
    lacks: &[RetryBudget],
    lacks_keys: &["retry.another", "circuit_breaker.slow_call"],
    ..ANY
};
const DOTNET: Software = Software {
    preset: "dotnet",
    breaker: "preset: dotnet",
    ..POLLY
};
static KNOWN: [Software; 8] = [
    ENVOY,
    ISTIO,
    GRPC,
    NGINX,
    HAPROXY,
    RESILIENCE4J,
    POLLY,
    DOTNET,
];

/// How a service treats its own requests, which no proxy lets one choose.
const OF_APPLICATIONS: [Recipe; 4] = [ConcurrencyLimit, PriorityShedding, RefuseMinor, Degrade];
const KEYS_OF_APPLICATIONS: [&str; 3] = ["queue.discipline", "abandoned", "recycle"];

impl Software {
    fn named(name: &Value) -> Option<&'static Self> {
        KNOWN.iter().find(|known| name == known.preset)
    }

    /// The proxy that a service is.
    pub(super) fn of_proxy(loaded: &Loaded, service: ServiceId) -> Option<&'static Self> {
        let name = &loaded.model.services[service].name;
        Self::named(&loaded.sources.json(&format!("services.{name}.proxy"))?)
    }

    /// The proxy that makes all of these calls.
    pub(super) fn of_callers(loaded: &Loaded, calls: &[CallSite]) -> Option<&'static Self> {
        let callers = calls.iter().map(|call| call.caller.service()).unique();
        let proxies = callers.map(|caller| Self::of_proxy(loaded, caller?));
        proxies
            .unique_by(|proxy| proxy.map(|it| it.preset))
            .exactly_one()
            .ok()?
    }

    /// What makes these calls, which have one policy or none. Of several in that, it is the one that retries.
    pub(crate) fn of_calls(loaded: &Loaded, calls: &[CallSite]) -> Option<&'static Self> {
        let (first, model) = (calls.first()?, &loaded.model);
        let of_layers = || {
            let policy = loaded
                .sources
                .json(&format!("policies.{}", model.policies[first.policy?].name))?;
            let layers = policy
                .as_array()?
                .iter()
                .rev()
                .filter_map(Value::as_object)
                .flatten();
            layers
                .ordered_by_key(|(key, _)| !matches!(key.as_str(), "retry" | "preset"))
                .find_map(|(_, value)| Self::named(value.get("preset").unwrap_or(value)))
        };
        let of_balancer = || {
            let callee = &model.services[first.target.service].name;
            Self::named(
                &loaded
                    .sources
                    .json(&format!("services.{callee}.balancer"))?["preset"],
            )
        };
        Self::of_callers(loaded, calls)
            .or_else(of_layers)
            .or_else(of_balancer)
    }

    /// What chooses the instance for any of these calls of one service.
    pub(super) fn of_balancing(loaded: &Loaded, calls: &[CallSite]) -> Option<&'static Self> {
        let alike = calls
            .iter()
            .unique_by(|call| (call.caller.service(), call.policy));
        let mut all = alike.filter_map(|call| Self::of_calls(loaded, std::slice::from_ref(call)));
        all.find(|software| software.balancing.is_some())
    }

    pub(super) fn is_known(&self) -> bool {
        !self.preset.is_empty()
    }

    pub(crate) fn has(&self, key: &str) -> bool {
        !self
            .lacks_keys
            .iter()
            .any(|lacking| is_within(key, lacking))
    }

    /// Whether it takes this amount for a key of a policy.
    pub(crate) fn takes(&self, key: &str, amount: Amount) -> bool {
        let is_too_low = |(own, minimum): &(&str, f64)| *own == key && amount.value() < *minimum;
        match key {
            _ if self.minimums.iter().any(is_too_low) => false,
            "retry.attempts" | "hedge.attempts" => amount.value() <= self.max_attempts,
            _ => !amount.is_time() || amount.value() == 0.0 || amount.value() >= MIN_TIME_MS,
        }
    }
}

/// A lever as it can be deployed. What the software of a call lacks takes code, and a proxy has none to change.
pub(super) fn deployable(site: &Site<'_>, mut lever: Lever) -> Option<Lever> {
    let (software, is_in_proxy) = (site.software(), site.owner.is_in_proxy);
    // Of a provider's endpoint, callers can only use the idempotency key.
    if matches!(site.owner.part, Part::Endpoint(own) if site.model.is_external(own.service)) {
        return (lever.id == Id::Set("once".to_owned())).then_some(lever);
    }
    let (is_lacking, is_of_applications) = match &lever.id {
        Id::Apply(recipe) => (
            software.lacks.contains(if *recipe == FailFast {
                &Fallback
            } else {
                recipe
            }),
            OF_APPLICATIONS.contains(recipe),
        ),
        Id::Raise(key) | Id::Lower(key) | Id::Set(key) | Id::Spread(key) => (
            !software.has(key),
            KEYS_OF_APPLICATIONS.contains(&key.as_str()),
        ),
        Id::Mend(_) => (false, false),
        Id::Cut(_) | Id::Given => (false, true),
    };
    if !matches!(site.owner.part, Part::Calls(_)) {
        let needs_code = is_of_applications || lever.effort == Effort::Code;
        return (!(is_lacking || is_in_proxy && needs_code)).then_some(lever);
    }
    if is_lacking {
        lever.effort = Effort::Code;
        return (!is_in_proxy).then_some(lever);
    }
    if let (Id::Raise(key) | Id::Lower(key), true) = (&lever.id, software.is_known()) {
        let amount = |value: &str| Amount::read(&value.into());
        lever
            .rungs
            .retain(|edit| amount(&edit.sets[0].value).is_none_or(|new| software.takes(key, new)));
        super::dotnet::keep_valid(site, &mut lever);
        lever.probe = lever.probe.min(lever.rungs.len().saturating_sub(1));
    }
    Some(lever)
}
