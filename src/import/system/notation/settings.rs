//! How the model language writes the settings that several tools have.

use super::flow_map::FlowMap;
use super::numbers::digits;
use super::units::nanos;
use std::fmt::{self, Display};

/// The largest weight, limit or count that a model takes. As a limit, it stands for none.
pub const MAX_COUNT: u32 = 1_000_000;

/// The shortest timeout of a model. It stands for one of 0 that expires at once.
pub const AT_ONCE_NS: f64 = 1.0;

impl FlowMap {
    /// Adds the times of an outlier ejection. The longest is 300 s or, if that is more, the first (Envoy's
    /// `max_ejection_time`).
    pub fn with_ejection_times(self, base: Option<String>, max: Option<String>) -> Self {
        const DEFAULT_NS: f64 = 300e9;
        let is_long = |time: &String| nanos(time, 1e9).is_some_and(|time| time > DEFAULT_NS);
        let max = max.or(base.clone().filter(is_long));
        self.with_some("base_ejection_time", base)
            .with_some("max_ejection_time", max)
    }
}

/// A list of kinds of failure, each once; `None` without any.
pub fn outcome_list<'a>(outcomes: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut distinct = Vec::new();
    for outcome in outcomes {
        if !distinct.contains(&outcome) {
            distinct.push(outcome);
        }
    }
    (!distinct.is_empty()).then(|| format!("[{}]", distinct.join(", ")))
}

/// The attempts of a call with so many retries, up to the most that a model allows.
pub fn attempts(retries: u32) -> u32 {
    retries.min(99) + 1
}

/// An exponential back-off. If its maximum is below the first delay, it is the delay.
pub fn exponential(first: &str, factor: Option<f64>, max: Option<&str>) -> String {
    let nanos = |text| nanos(text, 0.0).unwrap_or(0.0);
    let max = max.filter(|max| nanos(max) > 0.0);
    let first = max.filter(|max| nanos(max) < nanos(first)).unwrap_or(first);
    let keys = FlowMap::new("initial", first).with_some("factor", factor);
    FlowMap::new("exponential", keys.with_some("max", max)).to_string()
}

/// A kind of balancer, and its settings.
pub struct Balancer<'a>(pub &'a str, pub String);

impl<'a> Balancer<'a> {
    pub fn plain(kind: &'a str) -> Self {
        Self(kind, "{}".into())
    }

    /// Gives each instance its share.
    pub fn weighted(weights: &[u32]) -> Self {
        Self("weighted", format!("{weights:?}"))
    }

    /// Takes the least loaded of so many random instances, which may be the same.
    pub fn least_of(choices: u32) -> Self {
        Self::weighted_least_of(choices, None)
    }

    /// The same while the usable instances have equal weights.
    pub fn weighted_least_of(choices: u32, weights: Option<&[u32]>) -> Self {
        let keys = FlowMap::new("choices", choices.min(100)).with("with_replacement", true);
        let keys = keys.with_some("weights", weights.map(|weights| format!("{weights:?}")));
        Self("least_requests", keys.to_string())
    }

    /// The value of `balancer`, with a further key if that has a value.
    pub fn with_some(self, key: &str, value: Option<impl Display>) -> String {
        match value {
            Some(value) => FlowMap::new(self.0, &self.1).with(key, value).to_string(),
            None => self.to_string(),
        }
    }

    /// The value of `balancer` for callers that are this software, with further keys.
    pub fn with_preset(&self, preset: &str) -> FlowMap {
        FlowMap::new(self.0, &self.1).with("preset", preset)
    }

    /// Whether Envoy lets new instances start slowly with it.
    pub fn starts_slowly(&self) -> bool {
        matches!(self.0, "round_robin" | "least_requests" | "weighted")
    }
}

impl Display for Balancer<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.1 == "{}" && self.0 != "consistent_hash" {
            f.write_str(self.0)
        } else {
            FlowMap::new(self.0, &self.1).fmt(f)
        }
    }
}

/// The keys of active health checks. A probe takes no longer than the pause to the next one.
pub fn probes(interval: &str, timeout: Option<&str>, unhealthy: u32, healthy: u32) -> FlowMap {
    let nanos = |time: &str| nanos(time, 1e9).unwrap_or(f64::MAX);
    let timeout =
        timeout.map(|time| std::cmp::min_by(time, interval, |a, b| nanos(a).total_cmp(&nanos(b))));
    sequential_probes(interval, timeout, unhealthy, healthy)
}

/// The same for Envoy, whose pause begins when a probe has ended.
pub fn sequential_probes(
    interval: &str,
    timeout: Option<&str>,
    unhealthy: u32,
    healthy: u32,
) -> FlowMap {
    FlowMap::new("interval", interval)
        .with_some("timeout", timeout)
        .with("unhealthy", unhealthy.max(1))
        .with("healthy", healthy.max(1))
}

/// A fault that delays `share` per cent of the requests to a service; `None` if that is 0.
pub fn delay_fault(service: &str, delay: Option<String>, share: f64) -> Option<String> {
    let mut add = delay.filter(|_| share > 0.0)?;
    if share < 100.0 {
        let (share, rest) = (digits(share), digits(100.0 - share));
        add = format!(
            "{{mixture: [{{weight: {share}, value: {add}}}, {{weight: {rest}, value: 0s}}]}}"
        );
    }
    Some(format!(
        "{{at: 0s, latency: {{to: {service}, add: {add}}}}}"
    ))
}

/// A fault that fails `share` per cent of the requests to a service; `None` if that is 0.
pub fn error_fault(service: &str, share: f64) -> Option<String> {
    let ratio = digits(share.min(100.0));
    (share > 0.0).then(|| format!("{{at: 0s, errors: {{service: {service}, ratio: {ratio}%}}}}"))
}
