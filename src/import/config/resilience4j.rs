//! Resilience4j in Spring's settings (resilience4j-spring-boot3 2.3), as YAML or properties, and the routes of
//! Spring Cloud Gateway (4.3) that use it.

mod gateway;
mod properties;

pub(crate) use properties::{nested, properties};

use super::addresses::names_address;
use super::files::Files;
use super::notation::{self, FlowMap};
use super::tree::Node;
use crate::settings::{CallSettings, Slot};
use crate::sorted_map::SortedMap;
use crate::system::{Sourced, System};

/// Numbers without a unit are milliseconds.
const MILLIS: f64 = 1e6;

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let reader = Reader { document, files };
    let Some(from) = files.application(file, document, system) else {
        let text = "no file says which service these settings belong to: they are left out";
        system.note_at(document, text);
        return;
    };
    // An application without calls still serves requests.
    system.service(&from);
    let used = reader.gateway(&from, system);
    reader.clients(&from, system);
    let resilience = document.get("resilience4j");
    reader.note_ineffective(resilience, system);
    let mut names: SortedMap<&str, ()> = SortedMap::default();
    for (_, module) in resilience.entries() {
        for (name, _) in instances(module).entries() {
            names.entry(name);
        }
    }
    for (name, ()) in names.iter() {
        let name = *name;
        if name == "default" || used.has(name) {
            continue;
        }
        let routes = document.at("spring.cloud.gateway").exists();
        if routes {
            system.note_at(
                resilience,
                format!("no route uses the settings of `{name}`: they are left out"),
            );
            continue;
        }
        let to = match files.similar(name) {
            Some(service) => service,
            None => {
                let text = format!(
                    "the target of `{name}` is unknown: a service of this name is a placeholder"
                );
                system.note_at(resilience, text);
                crate::names::service(name)
            }
        };
        let layers = reader.layers(name);
        if layers.len() > 1 {
            let text = format!(
                "all modules that have an instance `{name}` are assumed to apply, in the order of Resilience4j's \
                 annotations, with the plain bulkhead in place of one with a thread pool; check this against the code"
            );
            system.note_at(resilience, text);
        }
        system.add_call(&from, &to, resilience.origin());
        system.settings.push(CallSettings {
            from: Some(from.clone()),
            layers,
            ..CallSettings::to(&to)
        });
    }
}

struct Reader<'a> {
    document: &'a Node,
    files: &'a Files,
}

impl Reader<'_> {
    /// A setting of an instance of a module: its own, or that of its base configuration, or that of `default`.
    fn setting(&self, module: &str, instance: &str, key: &str) -> &Node {
        let module = get(self.document.get("resilience4j"), module);
        let own = get(instances(module), instance);
        let base = get(own, "baseConfig").text().unwrap_or("default");
        let base = get(module.get("configs"), base);
        // Versions before 1.7 had other names for some settings.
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
        let old = OLD
            .iter()
            .find(|(known, _)| *known == key)
            .map_or(key, |(_, old)| old);
        let places = [(own, key), (own, old), (base, key), (base, old)];
        let mut found = places.into_iter().map(|(node, key)| get(node, key));
        found.find(|node| node.exists()).unwrap_or(own.get(""))
    }

    /// All modules that have an instance of this name.
    fn layers(&self, name: &str) -> Vec<(Slot, Sourced<String>)> {
        let modules = self.document.get("resilience4j");
        let mut layers = Vec::new();
        for (module, place) in [
            ("retry", Slot::Retry),
            ("circuitbreaker", Slot::Breaker),
            ("ratelimiter", Slot::RateLimit),
            ("timelimiter", Slot::TimeLimit),
            ("bulkhead", Slot::Bulkhead),
            ("thread-pool-bulkhead", Slot::Bulkhead),
        ] {
            let instance = get(instances(get(modules, module)), name);
            // The plain bulkhead counts if there is one with a thread pool, too.
            let known = |(known, _): &(Slot, Sourced<String>)| *known == place;
            if !instance.exists() || layers.iter().any(known) {
                continue;
            }
            let text = match place {
                Slot::Retry => self.retry(name),
                Slot::Breaker => self.breaker(name),
                Slot::RateLimit => self.rate_limiter(name),
                Slot::TimeLimit => self.time_limiter(name),
                _ if module == "thread-pool-bulkhead" => self.thread_pool(name),
                _ => self.bulkhead(name),
            };
            layers.push((place, Sourced::new(text, instance.origin())));
        }
        layers
    }

    fn rate_limiter(&self, name: &str) -> String {
        let get = |key: &str| self.setting("ratelimiter", name, key);
        let period = get("limitRefreshPeriod").positive(MILLIS);
        let wait = get("timeoutDuration").duration(MILLIS);
        format!(
            "rate_limit: {{cycles: {{limit: {}, period: {}}}, max_wait: {}}}",
            get("limitForPeriod").count().unwrap_or(50),
            period.as_deref().unwrap_or("500ns"),
            wait.as_deref().unwrap_or("5s"),
        )
    }

    fn time_limiter(&self, name: &str) -> String {
        let span = self
            .setting("timelimiter", name, "timeoutDuration")
            .duration(MILLIS);
        format!("timeout: {}", span.as_deref().unwrap_or("1s"))
    }

    fn thread_pool(&self, name: &str) -> String {
        let get = |key: &str| self.setting("thread-pool-bulkhead", name, key);
        let most = get("maxThreadPoolSize")
            .count()
            .or(get("coreThreadPoolSize").count());
        let queue = get("queueCapacity").count().unwrap_or(100);
        // By default, as many threads as the machine has cores.
        format!(
            "bulkhead: {{max_concurrent: {}, queue: {queue}}}",
            most.unwrap_or(4)
        )
    }

    fn bulkhead(&self, name: &str) -> String {
        let most = self.setting("bulkhead", name, "maxConcurrentCalls").count();
        let wait = self.setting("bulkhead", name, "maxWaitDuration");
        let wait = wait.positive(MILLIS);
        let keys = FlowMap::new("max_concurrent", most.unwrap_or(25))
            .with_some("queue", wait.as_ref().map(|_| 10_000))
            .with_some("max_wait", wait);
        format!("bulkhead: {keys}")
    }

    fn retry(&self, name: &str) -> String {
        let get = |key: &str| self.setting("retry", name, key);
        let mut backoff = get("waitDuration")
            .duration(MILLIS)
            .unwrap_or("500ms".into());
        if get("enableExponentialBackoff").is_true() {
            let factor = get("exponentialBackoffMultiplier").number();
            let factor = factor.unwrap_or(1.5).clamp(1.0, 1000.0);
            let max = get("exponentialMaxWaitDuration").positive(MILLIS);
            backoff = notation::exponential(&backoff, Some(factor), max.as_deref());
        }
        let jitter = || notation::percent(get("randomizedWaitFactor").number().unwrap_or(0.5));
        let keys = FlowMap::new("preset", "resilience4j")
            .with_some("attempts", get("maxAttempts").count().map(|n| n.min(100)))
            .with("backoff", backoff)
            .with_some("jitter", get("enableRandomizedWait").is_true().then(jitter));
        format!("retry: {keys}")
    }

    fn breaker(&self, name: &str) -> String {
        let get = |key: &str| self.setting("circuitbreaker", name, key);
        let window = |size: u32| match get("slidingWindowType").text() {
            Some("TIME_BASED") => format!("{{time: {size}s, buckets: {}}}", size.min(1000)),
            _ => format!("{{count: {size}}}"),
        };
        let slow_call = |time| {
            let rate = get("slowCallRateThreshold").percent();
            FlowMap::new("longer_than", time).with("rate", rate.as_deref().unwrap_or("100%"))
        };
        let trial_calls = get("permittedNumberOfCallsInHalfOpenState").count();
        let slow = get("slowCallDurationThreshold").positive(MILLIS);
        let keys = FlowMap::new("preset", "resilience4j")
            .with_some("window", get("slidingWindowSize").count().map(window))
            .with_some("minimum_calls", get("minimumNumberOfCalls").count())
            .with_some("half_open_calls", trial_calls)
            .with_some("failure_rate", get("failureRateThreshold").percent())
            .with_some("open_for", get("waitDurationInOpenState").positive(MILLIS))
            .with_some("slow_call", slow.map(slow_call));
        format!("circuit_breaker: {keys}")
    }

    /// Adds the calls of Feign clients, and the pool of a database.
    fn clients(&self, from: &str, system: &mut System) {
        let spring = self.document.get("spring");
        let clients = spring
            .at("cloud.openfeign.client.config")
            .or(self.document.at("feign.client.config"));
        for (name, settings) in clients.entries() {
            if name == "default" {
                continue;
            }
            let similar = self.files.similar(name);
            let to = similar.unwrap_or_else(|| crate::names::service(name));
            let time = get(settings, "readTimeout").or(get(clients.get("default"), "readTimeout"));
            system.add_call(from, &to, settings.origin());
            if let Some(span) = time.duration(MILLIS) {
                let mut settings = CallSettings::between(from, &to);
                let origin = time.origin();
                settings.add(Slot::AttemptTimeout, format!("timeout: {span}"), origin);
                system.settings.push(settings);
            }
        }
        self.addresses("", self.document, from, system);
        let source = spring.get("datasource");
        let url = (self.files).expanded(source.get("url").str());
        if !url.is_empty() {
            let size = get(source.get("hikari"), "maximumPoolSize").integer();
            // HikariCP has ten connections by default.
            let url = format!("{url} maximum pool size={}", size.unwrap_or(10));
            self.files.add_calls_in(from, "url", &url, source, system);
        }
    }

    /// Adds the calls to hosts in other settings, such as `spring.data.mongodb.host` or an application's own.
    fn addresses(&self, name: &str, section: &Node, from: &str, system: &mut System) {
        // These are read elsewhere, asked when the application starts, or about itself.
        const OTHERS: [&str; 15] = [
            "resilience4j",
            "datasource",
            "gateway",
            "openfeign",
            "feign",
            "eureka",
            "config",
            "discovery",
            "consul",
            "management",
            "logging",
            "server",
            "security",
            "zipkin",
            "springdoc",
        ];
        if OTHERS.contains(&name) {
            return;
        }
        for (key, value) in section.entries() {
            self.addresses(key, value, from, system);
        }
        // A host may have its port beside it.
        let port = section
            .get("port")
            .text()
            .map_or(String::new(), |port| format!(":{port}"));
        for (key, value) in section.entries() {
            let Some(text) = names_address(key).then(|| value.text()).flatten() else {
                continue;
            };
            let text = match key.as_str() {
                "host" if !text.contains(':') => format!("{text}{port}"),
                _ => text.to_owned(),
            };
            self.files
                .add_calls_in(from, key, &self.files.expanded(&text), value, system);
        }
    }

    /// Notes settings without an effect or a counterpart.
    fn note_ineffective(&self, resilience: &Node, system: &mut System) {
        let mut times = Vec::new();
        resilience.bare_times(&mut times);
        self.document.at("spring.cloud").bare_times(&mut times);
        for time in times {
            let text = "has no unit: such times are milliseconds";
            system.note_at(time, text);
        }
        for (name, module) in resilience.entries() {
            let place = module.location();
            let configs = module.get("configs");
            if configs.exists() && !instances(module).exists() {
                let text = format!(
                    "`{name}` has configurations and no instance that uses them: it does nothing"
                );
                system.note(&place, text);
            }
            for (_, instance) in instances(module).entries() {
                let base = instance.get("baseConfig");
                if base.text().is_some_and(|base| base != "default")
                    && configs.get("default").exists()
                {
                    let text = "does not inherit from `default`: what it leaves out is the library's default";
                    system.note_at(base, text);
                }
            }
            let groups = [configs, instances(module)];
            for (_, settings) in groups.into_iter().flat_map(Node::entries) {
                let text = "`ignoreExceptions`: not supported; the model counts all failures";
                system.note_if_set(get(settings, "ignoreExceptions"), text);
            }
        }
    }
}

/// The instances of a module, which were once called backends.
fn instances(module: &Node) -> &Node {
    module.get("backends").or(module.get("instances"))
}

/// The value of a key in any of Spring's spellings: `maxAttempts`, `max-attempts`.
fn get<'a>(node: &'a Node, key: &str) -> &'a Node {
    let plain = |text: &str| text.replace(['-', '_'], "").to_ascii_lowercase();
    let found = node
        .entries()
        .iter()
        .find(|(known, _)| plain(known) == plain(key));
    found.map_or(node.get(""), |(_, value)| value)
}
