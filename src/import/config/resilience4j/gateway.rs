//! The routes of Spring Cloud Gateway (4.3), with their filters.

use super::super::files::authority;
use super::super::notation::{self, FlowMap};
use super::super::tree::Node;
use super::{MILLIS, Reader, get};
use crate::settings::{CallSettings, Slot};
use crate::sorted_map::SortedMap;
use crate::system::{Origin, Sourced, System};

impl Reader<'_> {
    /// Reads the routes of a gateway; returns the names of the settings that they use.
    pub(super) fn gateway(&self, from: &str, system: &mut System) -> SortedMap<String, ()> {
        let mut used = SortedMap::default();
        let gateway = self.document.at("spring.cloud.gateway");
        // Since 4.3 under `server.webflux` or `server.webmvc`.
        let places = [
            gateway,
            gateway.at("server.webflux"),
            gateway.at("server.webmvc"),
        ];
        let Some(gateway) = places
            .into_iter()
            .find(|place| place.get("routes").exists())
        else {
            return used;
        };
        let timeout = gateway.at("httpclient.response-timeout");
        for route in gateway.get("routes").items() {
            let server = authority(route.get("uri").str());
            let host = server.split(':').next().unwrap_or_default();
            let to = self
                .files
                .service(host)
                .map_or_else(|| crate::names::service(host), str::to_owned);
            if host.is_empty() {
                continue;
            }
            system.route(from, &to, route.origin());
            system.service(from).entry = true;
            let mut settings = CallSettings::between(from, &to);
            settings.timeout(Slot::Timeout, timeout.duration(MILLIS), timeout.origin());
            // Each has its position in its list as its order, and those for all routes come first.
            let lists = [get(gateway, "defaultFilters"), route.get("filters")].map(Node::items);
            for at in 0..lists[0].len().max(lists[1].len()) {
                for filter in lists.iter().filter_map(|list| list.get(at)) {
                    self.filter(filter, &mut settings, &mut used, system);
                }
            }
            system.settings.push(settings);
        }
        used
    }

    /// Adds what a filter of a route does. The filters are in order, the outermost first.
    fn filter(
        &self,
        filter: &Node,
        settings: &mut CallSettings,
        used: &mut SortedMap<String, ()>,
        system: &mut System,
    ) {
        // `- Retry=3` is short for a name with its first argument.
        let (name, short) = match filter.text() {
            Some(text) => text.split_once('=').unwrap_or((text, "")),
            None => (filter.get("name").str(), ""),
        };
        let short = short.split(',').next().unwrap_or_default();
        let arguments = filter.get("args");
        match name {
            "CircuitBreaker" => {
                let name = arguments.get("name").text();
                let name = name.unwrap_or(short.trim_start_matches("name="));
                used.entry(name.to_owned());
                self.breaker_filter(name, arguments, settings);
            }
            "Retry" => self.retry_filter(filter, short, settings, system),
            "RequestRateLimiter" => {
                let limiter = arguments.get("redis-rate-limiter");
                let number = |key: &str| {
                    let short = arguments
                        .get(&format!("redis-rate-limiter.{key}"))
                        .integer();
                    short.or(limiter.get(key).integer()).unwrap_or(1)
                };
                let most = number("replenishRate").min(number("burstCapacity"));
                let text = format!(
                    "limits each user to {most} requests a second by a bucket in Redis: see `rate_limit` with `keys` in \
                     docs/model/policies.md; the number of users is unknown, so it is left out"
                );
                system.note_at(filter, text);
            }
            "LocalResponseCache" => {
                let text = "caches answers: the hit ratio is unknown, so it is left out";
                system.note_at(filter, text);
            }
            _ => {}
        }
    }

    /// Spring Cloud's circuit breaker, which has a time limit, too.
    fn breaker_filter(&self, name: &str, arguments: &Node, settings: &mut CallSettings) {
        let mut layers = self.layers(name);
        layers.retain(|(place, _)| matches!(place, Slot::Breaker | Slot::TimeLimit));
        if layers.is_empty() {
            let why = format!("`{name}` has no settings: Spring's defaults");
            for (place, text) in [
                (Slot::Breaker, "circuit_breaker: {preset: resilience4j}"),
                (Slot::TimeLimit, "timeout: 1s"),
            ] {
                layers.push((place, Sourced::new(text.into(), Origin::assumed(&why))));
            }
        }
        let fallback = arguments.get("fallbackUri");
        if fallback.exists() {
            layers.push((
                Slot::Fallback,
                Sourced::new("fallback: {}".into(), fallback.origin()),
            ));
        }
        // Of several breakers, that of the route counts, which comes last.
        for (place, layer) in layers {
            settings.layers.retain(|(known, _)| *known != place);
            settings.layers.push((place, layer));
        }
    }

    fn retry_filter(
        &self,
        filter: &Node,
        short: &str,
        settings: &mut CallSettings,
        system: &mut System,
    ) {
        // A breaker before it is around all attempts.
        for (place, _) in &mut settings.layers {
            *place = match *place {
                Slot::Breaker => Slot::OuterBreaker,
                Slot::TimeLimit => Slot::OuterTimeLimit,
                other => other,
            };
        }
        let arguments = filter.get("args");
        let retries = arguments.get("retries").integer();
        let retries = retries.or(short.parse().ok()).unwrap_or(3);
        let backoff = arguments.get("backoff");
        let span = |key: &str| backoff.get(key).duration(MILLIS);
        let exponential = |first: String| {
            let factor = backoff.get("factor").number().unwrap_or(2.0);
            let factor = Some(factor.clamp(1.0, 1000.0));
            notation::exponential(&first, factor, span("maxBackoff").as_deref())
        };
        let keys = FlowMap::new("attempts", notation::attempts(retries))
            .with("retry_on", "[error, unavailable, rejected, timeout]")
            .with_some("backoff", span("firstBackoff").map(exponential));
        settings.add(Slot::Retry, format!("retry: {keys}"), filter.origin());
        let place = filter.location();
        if arguments.get("method").exists() {
            let text =
                "`method` is not an argument of `Retry` (use `methods`): the default, GET, applies";
            system.note(&place, text);
        }
        let methods = arguments.get("methods").items();
        let methods: Vec<&str> = methods.iter().filter_map(Node::text).collect();
        let methods = match &*methods {
            [] => "GET".to_owned(),
            some => some.join(", "),
        };
        let text = format!(
            "the gateway retries 5xx of {methods} requests only; in the model, all requests"
        );
        system.note(&place, text);
    }
}
