//! What Envoy does for a call: timeouts, retries and limits. Istio configures the same with other words.

use crate::document::Node;
use crate::document::Notes;
use crate::proxies::routes::Layers;
use system::notation::{self, FlowMap, MAX_COUNT, Words, digits, duration};
use system::{Origin, Slot, Sourced, System};

/// What a route sets.
#[derive(Clone, Default)]
pub(crate) struct Policy {
    /// For all attempts together.
    pub timeout: Option<Sourced<String>>,
    pub retry: Option<Retry>,
    /// It begins when the attempt has a connection.
    pub attempt_timeout: Option<Sourced<String>>,
    /// Whether an attempt goes on after its timeout, beside the next one.
    pub hedges: bool,
}

/// A preset of `retry`, and the keys that replace its own.
#[derive(Clone)]
pub(crate) struct Retry {
    pub preset: &'static str,
    pub retries: Option<u32>,
    pub on: Option<String>,
    /// Whether it retries nothing but failed connections.
    pub only_connects: bool,
    pub backoff: Option<String>,
    pub repicks: Option<u32>,
    pub origin: Origin,
}

/// What a cluster sets: Envoy's "circuit breakers".
#[derive(Default)]
pub(crate) struct Limits {
    pub bulkhead: Option<Sourced<String>>,
    /// That of a sidecar for the instance beside it.
    pub of_callee: Option<Sourced<String>>,
    /// The `budget` of retries, if it is not that of the preset.
    pub budget: Option<String>,
}

/// The most copies that the hedge of a model may send.
const MAX_HEDGED: u32 = 16;
/// The default of `max_retries`.
const RETRIES_AT_A_TIME: u32 = 3;

impl Retry {
    pub(crate) fn preset(preset: &'static str, origin: Origin) -> Self {
        Self {
            preset,
            retries: None,
            on: None,
            only_connects: false,
            backoff: None,
            repicks: None,
            origin,
        }
    }

    fn keys(&self, limits: &Limits) -> FlowMap {
        let attempts = self.retries.map(notation::attempts);
        if self.preset == "envoy" && self.only_connects {
            // HAProxy's preset is the one that never sends a request twice. All else is set as in Envoy.
            let usual_backoff = notation::exponential("25ms", None, Some("250ms"));
            let usual_budget = budget(0.0, RETRIES_AT_A_TIME);
            return FlowMap::new("preset", "haproxy")
                .with_some("attempts", attempts)
                .with("backoff", self.backoff.as_ref().unwrap_or(&usual_backoff))
                .with("jitter", "full")
                .with("repicks", self.repicks.unwrap_or(0))
                .with("budget", limits.budget.as_ref().unwrap_or(&usual_budget));
        }
        FlowMap::new("preset", self.preset)
            .with_some("attempts", attempts)
            .with_some("retry_on", self.on.as_ref())
            .with_some("backoff", self.backoff.as_ref())
            .with_some("repicks", self.repicks)
            .with_some("budget", limits.budget.as_ref())
    }
}

impl Policy {
    pub(crate) fn layers(&self, limits: &Limits) -> Layers {
        let timeout = |time: &Sourced<String>| {
            Sourced::new(format!("timeout: {}", time.value), time.origin.clone())
        };
        let retry = |retry: &Retry| {
            let keys = retry.keys(limits);
            Sourced::new(format!("retry: {keys}"), retry.origin.clone())
        };
        let hedge = |(retry, delay): (&Retry, &Sourced<String>)| {
            let attempts = notation::attempts(retry.retries.unwrap_or(1));
            let usual = || budget(0.0, RETRIES_AT_A_TIME);
            let keys = FlowMap::new("attempts", attempts.min(MAX_HEDGED))
                .with("delay", &delay.value)
                .with_some("hedge_on", retry.on.as_ref())
                .with("budget", limits.budget.clone().unwrap_or_else(usual));
            Sourced::new(format!("hedge: {keys}"), retry.origin.clone())
        };
        let retried = self.retry.as_ref().filter(|retry| retry.retries != Some(0));
        let (repeats, each) = match self.attempt_timeout.as_ref() {
            delay if self.hedges => (retried.zip(delay).map(hedge), None),
            each => (retried.map(retry), each),
        };
        let layers = [
            (Slot::ProxyTimeout, self.timeout.as_ref().map(timeout)),
            (Slot::ProxyRetry, repeats),
            (Slot::ProxyLimit, limits.bulkhead.clone()),
            (Slot::ProxyAttemptTimeout, each.map(timeout)),
            (Slot::CalleeLimit, limits.of_callee.clone()),
        ];
        let set = layers.into_iter();
        set.filter_map(|(slot, layer)| Some((slot, layer?)))
            .collect()
    }
}

/// Envoy's back-off from this interval on. The longest is ten times that, unless it is set.
pub(crate) fn backoff(base: &Node, max: Option<&Node>) -> Option<String> {
    let base = super::nanos(base)?.max(1e6);
    let max = max.and_then(super::nanos).unwrap_or(10.0 * base).max(base);
    let max = duration(max);
    Some(notation::exponential(&duration(base), None, Some(&max)))
}

/// Doubts a connect timeout other than the `usual` one, which the presets have.
pub(crate) fn doubt_connect_timeout(node: &Node, usual: &str, system: &mut System) {
    if super::time(node).is_none_or(|time| time.value != usual) {
        let text = format!(
            "this connect timeout has no counterpart: the preset's is {usual}, which matters if a machine is lost or cut off"
        );
        system.doubt_if_set(node, text);
    }
}

/// How requests use connections.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    /// One at a time.
    Http1,
    /// Any number at a time.
    Http2,
    /// The proxy sees connections only.
    Tcp,
}

/// The limits on connections, on requests that wait for one, and on requests that have one.
pub(crate) struct Thresholds {
    pub connections: u32,
    pub pending: u32,
    pub requests: u32,
}

impl Thresholds {
    /// The limit that requests reach first (`conn_pool_base.cc`). Only those that lack a connection wait. `hosts` is `None`
    /// for the one server beside a sidecar.
    pub(crate) fn bulkhead(&self, protocol: Protocol, hosts: Option<u32>) -> Option<FlowMap> {
        // Each host gets a connection, even above the limit.
        let lacks_connections = self.connections.max(hosts.unwrap_or(1)) <= self.requests;
        let (most, queue) = match protocol {
            Protocol::Http1 if lacks_connections => {
                (self.connections.max(1), Some(self.pending.min(MAX_COUNT)))
            }
            Protocol::Tcp => (self.connections, None),
            Protocol::Http1 | Protocol::Http2 => (self.requests, None),
        };
        // Each request is pending until its connection is open. The preset's pool has that rule itself.
        let is_pool = queue.is_some() && hosts.is_some();
        let most = if self.pending == 0 && !is_pool {
            0
        } else {
            most
        };
        let keys = FlowMap::default()
            .with_some("preset", is_pool.then_some("envoy"))
            .with("max_concurrent", most)
            .with_some("queue", queue);
        (most < MAX_COUNT).then_some(keys)
    }
}

/// At most so many retries at a time, or this percentage of the requests if that is more.
pub(crate) fn budget(percent: f64, retries: u32) -> String {
    if retries >= MAX_COUNT {
        return "none".into();
    }
    let share = digits(percent.clamp(0.0, 100.0));
    format!("{{envoy: {{share: {share}%, min_concurrency: {retries}}}}}")
}

const TIMEOUT: &str = "timeout";
/// Envoy never retries what its own limits refuse.
pub(crate) const REJECTED: &str = "rejected_by_callee";
pub(crate) const UNAVAILABLE: &str = "unavailable";
const ERROR: &str = "error";
const CONFLICT: &str = "conflict";

/// The conditions under which no server has got the request.
const UNSENT: Words = Words("connect-failure refused-stream reset-before-request");

/// The failures after which a proxy retries.
#[derive(Default)]
pub(crate) struct Conditions {
    outcomes: Vec<&'static str>,
    /// Whether `unavailable` is among them also for a request that was sent.
    resends: bool,
    /// Those that no outcome of a model stands for.
    others: Vec<String>,
}

impl Conditions {
    /// The conditions in Envoy's `retry_on` (`retry_state_impl.cc`). An attempt that times out counts as reset.
    pub(crate) fn named(text: &str) -> Self {
        let mut conditions = Self::default();
        for name in text.split(',').map(str::trim) {
            let outcomes: &[&str] = match name {
                "5xx" => &[TIMEOUT, REJECTED, UNAVAILABLE, ERROR],
                "gateway-error" => &[TIMEOUT, REJECTED, UNAVAILABLE],
                "reset" => &[TIMEOUT, UNAVAILABLE],
                name if UNSENT.has(name) => &[UNAVAILABLE],
                "unavailable" | "cancelled" => &[UNAVAILABLE],
                "resource-exhausted" | "envoy-ratelimited" => &[REJECTED],
                "internal" => &[ERROR],
                "retriable-4xx" => &[CONFLICT],
                "" | "retriable-status-codes" => &[],
                other => {
                    conditions.others.push(other.to_owned());
                    &[]
                }
            };
            conditions.resends |= outcomes.contains(&UNAVAILABLE) && !UNSENT.has(name);
            conditions.outcomes.extend(outcomes);
        }
        conditions
    }

    /// Whether they name failed connections, but not those that break.
    pub(crate) fn spare_broken(&self) -> bool {
        self.outcomes.contains(&UNAVAILABLE) && !self.resends
    }

    /// Whether they name nothing but failed connections.
    pub(crate) fn are_only_connects(&self) -> bool {
        self.spare_broken() && self.outcomes.iter().all(|it| *it == UNAVAILABLE)
    }

    /// Adds answers of the callee. In a model, a handler that fails returns 500, and a full server 503 or 429.
    pub(crate) fn add_statuses<'a>(&mut self, statuses: impl Iterator<Item = &'a str>) {
        for status in statuses {
            match status {
                "500" => self.outcomes.push(ERROR),
                "503" | "429" => self.outcomes.push(REJECTED),
                "409" => self.outcomes.push(CONFLICT),
                other => self.others.push(other.to_owned()),
            }
        }
    }

    /// The list for `retry_on`; `None` if nothing is retried.
    pub(crate) fn outcomes(&self, place: &Node, system: &mut System) -> Option<String> {
        if !self.others.is_empty() {
            let others = self.others.join("`, `");
            let text = format!(
                "retries on `{others}` are left out: in a model, a handler that fails returns 500, and a full server 503"
            );
            system.note_at(place, text);
        } else if self.outcomes.is_empty() {
            system.note_at(place, "names no failure to retry on: nothing is retried");
        }
        let all = [TIMEOUT, REJECTED, UNAVAILABLE, ERROR, CONFLICT].into_iter();
        notation::outcome_list(all.filter(|outcome| self.outcomes.contains(outcome)))
    }
}
