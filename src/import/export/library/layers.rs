//! The layers of a policy that a library provides, as flat settings in the form in which it takes them.

use super::keys::Library;
use model::{CANCELS, parse_quantity};
use serde_json::Value as Json;
use sorted::SortedMap;

/// What a layer is to a library.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    /// For all attempts together.
    Timeout,
    Retry,
    Breaker,
    RateLimit,
    AttemptTimeout,
    /// It has no queue of a stated length.
    Bulkhead,
    QueueingBulkhead,
    /// No key is known for it.
    Other,
}

#[derive(Clone)]
pub(super) struct Layer {
    /// Its key in a model, such as `circuit_breaker`.
    pub(super) kind: String,
    pub(super) part: Part,
    /// By their paths from `kind` on, such as `circuit_breaker.window.count`.
    pub(super) values: SortedMap<String, String>,
}

pub(super) const ATTEMPTS: &str = "retry.attempts";
const INITIAL: &str = "retry.backoff.exponential.initial";
const FACTOR: &str = "retry.backoff.exponential.factor";
pub(super) const MAX: &str = "retry.backoff.exponential.max";

/// Values that mean the same as leaving them out.
const NEUTRAL: [(&str, &str); 5] = [
    ("another", "false"),
    ("scope", "service"),
    ("queue", "0"),
    ("automatic_half_open", "false"),
    ("after_max_half_open", "open"),
];

pub(super) fn number(value: &str) -> Option<f64> {
    parse_quantity(value).map(|(_, number)| number)
}

/// A layer without a preset belongs to the library of the last one that has one, or else of the first.
pub(super) fn layers_of(library: Library, policy: &Json, first_preset: &str) -> Vec<Layer> {
    let (mut layers, mut preset) = (Vec::new(), first_preset);
    for (kind, settings) in entries(policy) {
        preset = preset_of(kind, settings).unwrap_or(preset);
        if preset == library.preset() {
            let mut values = SortedMap::new();
            flatten(kind.clone(), settings, &mut values);
            let (kind, part) = (kind.clone(), Part::Other);
            layers.push(Layer { kind, part, values }.for_library(library));
        }
    }
    assign_parts(library, &mut layers);
    layers
}

/// The library that a layer names. That of a bulkhead names none, as Istio has Envoy's pool, too.
pub(super) fn preset_of<'a>(kind: &str, settings: &'a Json) -> Option<&'a str> {
    settings["preset"].as_str().filter(|_| kind != "bulkhead")
}

/// The key and the settings of each layer of a policy.
pub(super) fn entries(policy: &Json) -> impl Iterator<Item = (&String, &Json)> {
    let layers = policy.as_array().into_iter().flatten();
    layers.filter_map(|layer| layer.as_object()?.iter().find(|(key, _)| *key != CANCELS))
}

fn flatten(path: String, value: &Json, values: &mut SortedMap<String, String>) {
    let text = match value {
        // Without a share, Envoy's budget is a fixed number of retries.
        Json::Object(_)
            if value["envoy"]["share"] == "0%" && value["envoy"]["min_concurrency"].is_number() =>
        {
            return flatten(
                path + ".envoy.min_concurrency",
                &value["envoy"]["min_concurrency"],
                values,
            );
        }
        // The keys of a budget only have a meaning together.
        Json::Object(entries) if !path.ends_with(".budget") => {
            for (key, value) in entries {
                flatten(format!("{path}.{key}"), value, values);
            }
            return;
        }
        Json::String(text) => text.clone(),
        other => (other.to_string().replace('"', ""))
            .replace(':', ": ")
            .replace(',', ", "),
    };
    let key = path.rsplit('.').next().unwrap_or_default();
    if key != "preset" && !NEUTRAL.contains(&(key, &text)) {
        values.insert(path, text);
    }
}

/// Each part is given once; a second layer of the same kind stays [`Part::Other`].
fn assign_parts(library: Library, layers: &mut [Layer]) {
    // Istio refuses a timeout for each attempt if there is no retry.
    let retries = |layer: &Layer| match layer.values.get(ATTEMPTS) {
        Some(attempts) => library != Library::Istio || attempts != "1",
        None => false,
    };
    let retry = layers.iter().position(retries);
    let last_timeout = layers.iter().rposition(|layer| layer.kind == "timeout");
    let mut taken = Vec::new();
    for (at, layer) in layers.iter_mut().enumerate() {
        let is_per_attempt = match library {
            Library::Resilience4j => last_timeout == Some(at),
            Library::Envoy | Library::Istio => retry.is_some_and(|retry| retry < at),
        };
        let part = match &*layer.kind {
            "timeout" if is_per_attempt => Part::AttemptTimeout,
            "timeout" => Part::Timeout,
            "retry" => Part::Retry,
            "circuit_breaker" => Part::Breaker,
            "rate_limit" => Part::RateLimit,
            "bulkhead" if layer.values.contains_key("bulkhead.queue") => Part::QueueingBulkhead,
            "bulkhead" => Part::Bulkhead,
            _ => Part::Other,
        };
        if !taken.contains(&part) {
            layer.part = part;
            taken.push(part);
        }
    }
}

impl Layer {
    /// The same as no retry.
    pub(super) fn single_attempt(&self) -> Self {
        let mut layer = self.clone();
        layer.values.insert(ATTEMPTS.to_owned(), "1".to_owned());
        layer
    }

    /// Adds the model's defaults where the library has others, and removes what the library always does.
    fn for_library(mut self, library: Library) -> Self {
        if let Some(initial) = self.number(INITIAL) {
            self.default(FACTOR, "2");
            if library != Library::Resilience4j {
                self.default(MAX, "unlimited");
                self.imply(FACTOR, 2.0);
            }
            if library == Library::Istio {
                self.imply(MAX, 10.0 * initial);
            }
        }
        if self
            .number("circuit_breaker.slow_call.longer_than")
            .is_some()
        {
            self.default("circuit_breaker.slow_call.rate", "100%");
        }
        // Resilience4j reads a maximum only beside a multiplier.
        if self.number("circuit_breaker.max_open_for").is_some() {
            self.default("circuit_breaker.open_factor", "1");
        }
        // Resilience4j has a bucket for each second.
        if let Some(millis) = self.number("circuit_breaker.window.time") {
            self.imply("circuit_breaker.window.buckets", millis / 1e3);
        }
        self
    }

    fn number(&self, path: &str) -> Option<f64> {
        number(self.values.get(path)?)
    }

    fn default(&mut self, path: &str, value: &str) {
        (self.values.entry(path.to_owned())).or_insert_with(|| value.to_owned());
    }

    fn imply(&mut self, path: &str, value: f64) {
        if self.number(path) == Some(value) {
            self.values.remove(path);
        }
    }
}
