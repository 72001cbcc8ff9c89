//! Resilience4j (2.4) in Spring's settings. Each layer is its preset, and what the settings change about it.

mod outcomes;
pub mod sites;

pub(super) use outcomes::{Outcomes, Thrown};

use super::document::Node;
use crate::document::Notes;
use crate::illegal::note_illegal;
use sorted::Order;
use system::notation::guess::one_of;
use system::notation::{self, FlowMap, units};
use system::{CallSettings, Origin, Slot, System};

/// Numbers without a unit are milliseconds.
pub(super) const MILLIS: f64 = 1e6;
const SOFTWARE: &str = "Resilience4j 2.4";

/// The modules in the order of their annotations, the outermost first.
const MODULES: [(&str, Slot); 6] = [
    ("retry", Slot::Retry),
    ("circuitbreaker", Slot::Breaker),
    ("ratelimiter", Slot::RateLimit),
    ("timelimiter", Slot::TimeLimit),
    ("bulkhead", Slot::Bulkhead),
    ("thread-pool-bulkhead", Slot::Bulkhead),
];

/// Versions before 1.7 had other names for some settings.
const OLD: [(&str, &str); 6] = [
    ("maxAttempts", "maxRetryAttempts"),
    ("slidingWindowSize", "ringBufferSizeInClosedState"),
    ("minimumNumberOfCalls", "ringBufferSizeInClosedState"),
    (
        "permittedNumberOfCallsInHalfOpenState",
        "ringBufferSizeInHalfOpenState",
    ),
    ("maxConcurrentCalls", "maxConcurrentCall"),
    ("maxWaitDuration", "maxWaitTime"),
];

/// The section `resilience4j`.
#[derive(Clone, Copy)]
pub(super) struct Modules<'a>(pub(super) &'a Node);

/// The settings of an instance, followed by those that it inherits.
pub(super) struct Instance<'a>(Vec<&'a Node>);

impl<'a> Modules<'a> {
    /// The instances of a module, which were once called backends.
    fn instances(self, module: &str) -> &'a Node {
        let module = self.0.named(module);
        module.get("backends").or(module.get("instances"))
    }

    pub(super) fn has_instance(self, module: &str, name: &str) -> bool {
        self.instances(module).named(name).exists()
    }

    /// The names of all instances, each once.
    pub(super) fn names(self) -> Vec<&'a str> {
        let instances = MODULES
            .iter()
            .flat_map(|(module, _)| self.instances(module).entries());
        let mut names: Vec<&str> = instances
            .map(|(name, _)| &**name)
            .filter(|name| *name != "default")
            .collect();
        names.order();
        names.dedup();
        names
    }

    /// Base configurations form a chain, which ends in `default`.
    pub(super) fn instance(self, module: &str, name: &str) -> Instance<'a> {
        let configs = self.0.named(module).get("configs");
        let own = self.instances(module).named(name);
        let mut chain = vec![own];
        let mut base = configs.named(own.named("baseConfig").text().unwrap_or(name));
        while base.exists() && !chain.iter().any(|known| std::ptr::eq(*known, base)) {
            chain.push(base);
            base = configs.named(base.named("baseConfig").str());
        }
        chain.push(configs.get("default"));
        Instance(chain)
    }

    /// Adds the layers that annotations with this name would give. Which of them the code has is not known: a module
    /// counts if it has an instance of the name, or only a default configuration.
    pub(super) fn annotated(
        self,
        name: &str,
        by_feign: bool,
        settings: &mut CallSettings,
        system: &mut System,
    ) {
        let only_default = |module: &str| {
            !self.instances(module).exists() && self.0.named(module).at("configs.default").exists()
        };
        let applies = |module: &str| self.has_instance(module, name) || only_default(module);
        let thrown = Thrown {
            has_time_limiter: applies("timelimiter"),
            by_feign,
        };
        let mut layers: Vec<(f64, Slot, String, Origin)> = Vec::new();
        for (at, (module, slot)) in (0..).zip(MODULES) {
            // The plain bulkhead counts if there is one with a thread pool, too.
            if !applies(module) || layers.iter().any(|(_, known, ..)| *known == slot) {
                continue;
            }
            let instance = self.instance(module, name);
            self.add_sites(module, name, &settings.to, system);
            let text = match module {
                "retry" => instance.retry(thrown, system),
                "circuitbreaker" => instance.breaker(Outcomes::ALL, thrown, system),
                "ratelimiter" => Some(instance.rate_limiter()),
                "timelimiter" => Some(instance.time_limiter(false)),
                "bulkhead" => Some(instance.bulkhead(system)),
                _ => Some(instance.thread_pool()),
            };
            let mut origin = instance.origin(SOFTWARE);
            if let (true, Origin::Declared(place)) = (only_default(module), &origin) {
                origin = Origin::Assumed(format!(
                    "the default configuration ({place}) applies if the code has this annotation"
                ));
            }
            let order = self
                .0
                .named(module)
                .named(&format!("{module}AspectOrder"))
                .number();
            let order = order.unwrap_or(f64::from(i32::MAX - 5 + at));
            layers.extend(text.map(|text| (order, slot, text, origin)));
        }
        // The lower order is outside.
        layers.order_by(|one, other| one.0.total_cmp(&other.0));
        let retry = layers.iter().position(|(_, slot, ..)| *slot == Slot::Retry);
        for (at, (_, slot, text, origin)) in layers.into_iter().enumerate() {
            let is_outside = retry.is_some_and(|retry| at < retry);
            settings.add(
                if is_outside {
                    slot.around_retries()
                } else {
                    slot
                },
                text,
                origin,
            );
        }
        if !settings.layers.is_sorted_by_key(|(slot, _)| *slot) {
            let text = format!(
                "the layers of `{name}` are on the right side of the retry, but not in the order of their aspects: reorder them in the model"
            );
            system.doubt_at(self.0, text);
        }
        if settings.layers.len() > 1 {
            let text = format!(
                "all modules that have an instance `{name}` are assumed to apply, with the plain bulkhead in place of \
                 one with a thread pool; check this against the annotations in the code"
            );
            system.note_at(self.0, text);
        }
    }
}

impl Instance<'_> {
    /// The first value of a setting in the chain.
    fn get(&self, key: &str) -> &Node {
        let old = OLD
            .iter()
            .find(|(known, _)| *known == key)
            .map_or(key, |(_, old)| old);
        let values = self
            .0
            .iter()
            .flat_map(|level| [level.named(key), level.named(old)]);
        // Those that it overrides have no effect.
        let values: Vec<&Node> = values.filter(|value| value.exists()).collect();
        values.first().copied().unwrap_or(self.0[0].get(""))
    }

    /// Where it is configured; the default of this software if nowhere.
    pub(super) fn origin(&self, software: &str) -> Origin {
        let found = self.0.iter().find(|level| level.exists());
        found.map_or_else(|| Origin::Default(software.into()), |level| level.origin())
    }

    /// Of the failures that a layer `sees`, those that the classes in a setting name and `ignoreExceptions` does not;
    /// `None` if there are none, and `Some(None)` if they are all.
    fn outcomes(
        &self,
        key: &str,
        sees: Outcomes,
        thrown: Thrown,
        system: &mut System,
    ) -> Option<Option<String>> {
        let (listed, ignored) = (self.get(key), self.get("ignoreExceptions"));
        let (left_out, are_known) = Outcomes::of_classes(ignored, thrown);
        if !are_known {
            let text = "`ignoreExceptions` has classes of the application: they are assumed to be none of the failures in the model";
            system.note_at(ignored, text);
        }
        let possible = sees.without(left_out);
        let (named, are_known) = if listed.items().is_empty() {
            (Outcomes::ALL, true)
        } else {
            Outcomes::of_classes(listed, thrown)
        };
        let named = named.within(possible);
        if !are_known && named != possible {
            // A class of the application is most likely thrown for an answer with an error.
            let likely = named.with(Outcomes::ERROR).within(possible);
            let see = format!("the classes in {key}");
            return Some(Some(one_of(likely, possible, &see)));
        }
        if named == Outcomes::NONE {
            if thrown.by_feign && listed.exists() {
                let text = format!(
                    "Feign throws only `FeignException`, which `{key}` does not name. So this layer never acts, unless an `ErrorDecoder` throws those classes"
                );
                system.doubt_at(listed, text);
            } else {
                system.doubt_at(
                    listed.or(ignored),
                    "leaves none of the failures in a model: its layer is left out",
                );
            }
            return None;
        }
        Some((named != Outcomes::ALL).then(|| named.to_string()))
    }

    /// The back-off and the jitter, if they are set.
    fn pauses(&self, system: &mut System) -> Option<(String, Option<String>)> {
        // Pauses are built anew only where `waitDuration` stands, from that level and those below it.
        let level = self
            .0
            .iter()
            .position(|level| level.named("waitDuration").exists());
        let (above, below) = self.0.split_at(level.unwrap_or(self.0.len()));
        for level in above {
            for on in
                ["enableExponentialBackoff", "enableRandomizedWait"].map(|key| level.named(key))
            {
                if on.is_true() {
                    system.doubt_at(on, "has no effect without a `waitDuration` beside it");
                    level.dismiss("exponential* randomized*");
                }
            }
        }
        level?;
        let own = Instance(below.to_vec());
        let wait = own.get("waitDuration").duration(MILLIS)?;
        let is_random = own.get("enableRandomizedWait").is_true();
        let share = || own.get("randomizedWaitFactor").number();
        let jitter =
            |share: Option<f64>| is_random.then(|| notation::percent(share.unwrap_or(0.5)));
        if !own.get("enableExponentialBackoff").is_true() {
            return Some((wait, jitter(is_random.then(share).flatten())));
        }
        // The multiplier, the share and the maximum each count only if those before it are set.
        let factor = own.get("exponentialBackoffMultiplier").number();
        let share = factor.filter(|_| is_random).and_then(|_| share());
        let max = if is_random { share } else { factor };
        let max = max.and_then(|_| own.get("exponentialMaxWaitDuration").positive(MILLIS));
        let jitter = jitter(share);
        let factor = Some(factor.unwrap_or(1.5).clamp(1.0, 1000.0));
        Some((notation::exponential(&wait, factor, max.as_deref()), jitter))
    }

    fn retry(&self, thrown: Thrown, system: &mut System) -> Option<String> {
        let (backoff, jitter) = self.pauses(system).unzip();
        let keys = FlowMap::new("preset", "resilience4j")
            .with_some(
                "attempts",
                self.get("maxAttempts").count().map(|n| n.min(100)),
            )
            .with_some("backoff", backoff)
            .with_some("jitter", jitter.flatten())
            .with_some(
                "retry_on",
                self.outcomes("retryExceptions", Outcomes::ALL, thrown, system)?,
            );
        Some(format!("retry: {keys}"))
    }

    pub(super) fn breaker(
        &self,
        sees: Outcomes,
        thrown: Thrown,
        system: &mut System,
    ) -> Option<String> {
        let size = self.get("slidingWindowSize").count();
        let window = if units::is_same_name(self.get("slidingWindowType").str(), "TIME_BASED") {
            let seconds = size.unwrap_or(100);
            Some(format!(
                "{{time: {seconds}s, buckets: {}}}",
                seconds.min(1000)
            ))
        } else {
            size.map(|size| format!("{{count: {size}}}"))
        };
        let slow = self.get("slowCallDurationThreshold").positive(MILLIS);
        let rate = self.get("slowCallRateThreshold").percent();
        let slow_call = (slow.is_some() || rate.is_some()).then(|| {
            FlowMap::new("longer_than", slow.as_deref().unwrap_or("60s")).with_some("rate", rate)
        });
        let keys = FlowMap::new("preset", "resilience4j")
            .with_some("window", window)
            .with_some("minimum_calls", self.get("minimumNumberOfCalls").count())
            .with_some(
                "half_open_calls",
                self.get("permittedNumberOfCallsInHalfOpenState").count(),
            )
            .with_some("failure_rate", self.get("failureRateThreshold").percent())
            .with_some(
                "open_for",
                self.get("waitDurationInOpenState").positive(MILLIS),
            )
            .with_some("slow_call", slow_call)
            .with_some(
                "failure_on",
                self.outcomes("recordExceptions", sees, thrown, system)?,
            );
        let (ignored, _) = Outcomes::of_classes(self.get("ignoreExceptions"), thrown);
        let ignored = Some(ignored.within(sees)).filter(|ignored| *ignored != Outcomes::NONE);
        let keys = self.with_transitions(keys.with_some("ignore_on", ignored));
        Some(format!("circuit_breaker: {keys}"))
    }

    /// How long a breaker stays open and half-open, beyond its first wait.
    fn with_transitions(&self, mut keys: FlowMap) -> FlowMap {
        // As for a retry, the wait is built only where its length stands.
        let has_wait = |level: &&Node| level.named("waitDurationInOpenState").exists();
        if let Some(level) = self.0.iter().position(has_wait)
            && let own = Instance(self.0[level..].to_vec())
            && own.get("enableExponentialBackoff").is_true()
        {
            let factor = own.get("exponentialBackoffMultiplier").number();
            let max = || {
                own.get("exponentialMaxWaitDurationInOpenState")
                    .positive(MILLIS)
            };
            keys = keys
                .with("open_factor", factor.unwrap_or(1.5).clamp(1.0, 1000.0))
                .with_some("max_open_for", factor.and_then(|_| max()));
        }
        let is_automatic = self
            .get("automaticTransitionFromOpenToHalfOpenEnabled")
            .is_true();
        let limit = self.get("maxWaitDurationInHalfOpenState").positive(MILLIS);
        let next = self.get("transitionToStateAfterWaitDuration").str();
        let closes = limit.is_some() && units::is_same_name(next, "CLOSED");
        keys.with_some("automatic_half_open", is_automatic.then_some(true))
            .with_some("max_half_open", limit)
            .with_some("after_max_half_open", closes.then_some("closed"))
    }

    fn rate_limiter(&self) -> String {
        let cycles = FlowMap::default()
            .with_some("limit", self.get("limitForPeriod").count())
            .with_some("period", self.get("limitRefreshPeriod").positive(MILLIS));
        let wait = self.get("timeoutDuration").duration(MILLIS);
        let keys = FlowMap::new("cycles", cycles).with("max_wait", wait.as_deref().unwrap_or("5s"));
        format!("rate_limit: {keys}")
    }

    /// Only Reactor cancels a call. A future is completed or its thread interrupted, and neither ends a read from a socket.
    pub(super) fn time_limiter(&self, is_reactive: bool) -> String {
        let span = self.get("timeoutDuration").strict_timeout(MILLIS);
        let span = span.as_deref().unwrap_or("1s");
        if is_reactive {
            return format!("timeout: {span}");
        }
        self.get("cancelRunningFuture");
        format!("{{timeout: {span}, cancels: false}}")
    }

    fn bulkhead(&self, system: &mut System) -> String {
        let limit = self.get("maxConcurrentCalls");
        if limit.integer() == Some(0) {
            let text = "with `maxConcurrentCalls: 0` a bulkhead rejects every call, and Resilience4j's starter for \
                        Spring Boot refuses to start with it";
            note_illegal(system, limit, text);
        }
        let keys = FlowMap::default()
            .with_some("max_concurrent", limit.count_from_zero())
            .with_some("max_wait", self.get("maxWaitDuration").positive(MILLIS));
        format!("bulkhead: {keys}")
    }

    fn thread_pool(&self) -> String {
        // By default, as many threads as the machine has cores.
        const CORES: &str = "{assumed: 4, between: [1, 64], see: the cores of the machine}";
        let most = self.get("maxThreadPoolSize").count_unless_zero();
        let most = most.map_or_else(|| CORES.into(), |most| most.to_string());
        let queue = self
            .get("queueCapacity")
            .integer()
            .unwrap_or(100)
            .min(1_000_000);
        format!("bulkhead: {{max_concurrent: {most}, queue: {queue}}}")
    }
}
