//! The routes of Spring Cloud Gateway (5.0), with their filters.

use super::{Application, nested};
use crate::document::Notes;
use crate::document::{Node, Value};
use crate::files::authority;
use crate::parts::Backend;
use crate::resilience4j::{MILLIS, Outcomes, Thrown};
use sorted::Order;
use system::notation::{self, FlowMap, Words};
use system::routes::prefix_of;
use system::{CallSettings, Origin, Paths, Route, Slot, Sourced, System};

/// The arguments of filters in their short form, `Retry=3,BAD_GATEWAY,GET`.
const SHORT: [(&str, &str); 5] = [
    ("CircuitBreaker", "name"),
    (
        "Retry",
        "retries statuses methods backoff.firstBackoff backoff.maxBackoff backoff.factor backoff.basedOnPreviousValue jitter.randomFactor timeout",
    ),
    ("StripPrefix", "parts"),
    ("PrefixPath", "prefix"),
    ("RequestRateLimiter", ""),
];

/// Filters that change only the content of requests and answers.
const HARMLESS: Words =
    Words("Add Remove Set Rewrite Dedupe Map Preserve TokenRelay SaveSession SecureHeaders");

/// What the filters of a route have set so far.
struct Filters {
    settings: CallSettings,
    /// The beginnings of the paths that the service gets.
    paths: Vec<String>,
    /// The same before any filter has changed them.
    locations: Vec<String>,
    retry: Option<Retry>,
}

struct Retry {
    keys: FlowMap,
    on: Outcomes,
    repeats_writes: bool,
    origin: Origin,
}

impl Application<'_> {
    /// Reads the routes of a gateway; returns the names of the breakers that they use.
    pub(super) fn gateway(&self, system: &mut System) -> Vec<String> {
        let mut used = Vec::new();
        let root = self.document.at("spring.cloud.gateway");
        let places = ["server.webflux", "server.webmvc", "mvc"].map(|path| root.at(path));
        let gateway = places
            .into_iter()
            .find(|place| place.get("routes").exists());
        let gateway = gateway.unwrap_or(root);
        let mut routes: Vec<&Node> = gateway.get("routes").items().iter().collect();
        routes.order_by_key(|route| route.get("order").number().unwrap_or(0.0) as i64);
        for route in routes {
            let uri = route.get("uri").str();
            let host = authority(uri).split(':').next().unwrap_or_default();
            if host.is_empty() || uri.starts_with("forward:") || uri.starts_with("no:") {
                continue;
            }
            let known = self.files.service(authority(uri)).map(str::to_owned);
            // An address says less than a name: it may be the system's own, or that of a tool.
            let is_address = host == "localhost" || host.contains('.');
            let to = match known.or_else(|| system.alias(self.name, authority(uri))) {
                Some(to) => to,
                None if is_address && !self.is_alone => {
                    let address = authority(uri);
                    let text = format!(
                        "no file says which service is at `{address}`, so this route is left out. Import again with `--alias {address}=SERVICE`"
                    );
                    system.doubt_if_set(route, text);
                    continue;
                }
                None => {
                    let backend = Backend {
                        proxy: self.name,
                        name: host,
                        addresses: &[host],
                        place: route,
                    };
                    backend.registered(self.files, system)
                }
            };
            let mut filters = Filters {
                settings: CallSettings::between(self.name, &to),
                paths: paths(route),
                locations: paths(route),
                retry: None,
            };
            // The route's own time may be negative, for none.
            let time = route.get("metadata").named("response-timeout");
            let time = time.or(gateway.get("httpclient").named("response-timeout"));
            if !time.str().starts_with('-') {
                (filters.settings).timeout(
                    Slot::AttemptTimeout,
                    time.strict_timeout(MILLIS),
                    time.origin(),
                );
            }
            // Each has its position in its list as its order, and those for all routes come first.
            let lists = [gateway.named("defaultFilters"), route.get("filters")].map(Node::items);
            for at in 0..lists[0].len().max(lists[1].len()) {
                for filter in lists.iter().filter_map(|list| list.get(at)) {
                    used.extend(self.filter(filter, route, &mut filters, system));
                }
            }
            system.service(self.name).entry = true;
            filters.add_routes(self.name, route.origin(), system);
        }
        used
    }

    /// Adds what a filter does, and returns the name of its breaker. The outermost filter comes first.
    fn filter(
        &self,
        filter: &Node,
        route: &Node,
        filters: &mut Filters,
        system: &mut System,
    ) -> Option<String> {
        let (name, short) = short_form(filter);
        let arguments = short.as_ref().unwrap_or(filter.get("args"));
        match name {
            "CircuitBreaker" => {
                let name = arguments
                    .get("name")
                    .or(arguments.get("id"))
                    .or(route.get("id"))
                    .str();
                self.breaker_filter(name, arguments, filters, system);
                return Some(name.to_owned());
            }
            "Retry" => filters.add_retry(filter, arguments, system),
            "StripPrefix" => {
                let parts = arguments.get("parts").integer().unwrap_or(1) as usize;
                for path in &mut filters.paths {
                    *path = format!(
                        "/{}",
                        path.splitn(parts + 2, '/')
                            .nth(parts + 1)
                            .unwrap_or_default()
                    );
                }
            }
            "PrefixPath" => {
                for path in &mut filters.paths {
                    path.insert_str(0, arguments.get("prefix").str());
                }
            }
            "RewritePath" | "SetPath" => {
                filters.paths = vec!["/".into()];
                filter.dismiss_all();
            }
            "RequestRateLimiter" => {
                let number = |key| {
                    arguments
                        .named("redis-rate-limiter")
                        .named(key)
                        .integer()
                        .unwrap_or(1)
                };
                let most = number("replenishRate").min(number("burstCapacity"));
                let text = format!(
                    "limits each user to {most} requests a second by a bucket in Redis: see `rate_limit` with `keys` in \
                     docs/model/policies.md; the number of users is unknown, so it is left out"
                );
                system.doubt_if_set(filter, text);
            }
            "LocalResponseCache" => {
                let text = "caches responses: the hit ratio is unknown, so it is left out";
                system.doubt_if_set(filter, text);
            }
            _ if HARMLESS.begin(name) => filter.dismiss_all(),
            _ => {
                system.doubt_if_set(filter, format!("the filter `{name}` is left out"));
            }
        }
        None
    }

    /// The breaker and its fallback see exceptions, and of the answers only those in `statusCodes`.
    fn breaker_filter(
        &self,
        name: &str,
        arguments: &Node,
        filters: &mut Filters,
        system: &mut System,
    ) {
        let sees = Outcomes::NO_ANSWER.with(Outcomes::of_statuses(arguments.named("statusCodes")));
        // Of several breakers, that of the route counts, which comes last.
        self.cloud_breaker(name, sees, true, &mut filters.settings, system);
        let fallback = arguments
            .named("fallbackUri")
            .or(arguments.named("fallbackPath"));
        if fallback.exists() {
            let on = sees.with(Outcomes::REFUSED);
            filters
                .settings
                .layers
                .retain(|(slot, _)| *slot != Slot::Fallback);
            (filters.settings).add(
                Slot::Fallback,
                format!("fallback: {{on: {on}}}"),
                fallback.origin(),
            );
            // A retry around the fallback gets an answer in place of these.
            if let Some(retry) = &mut filters.retry {
                retry.on = retry.on.without(on);
            }
        }
    }
}

impl Filters {
    fn add_retry(&mut self, filter: &Node, arguments: &Node, system: &mut System) {
        // A breaker before it is around all attempts.
        for (slot, _) in &mut self.settings.layers {
            *slot = slot.around_retries();
        }
        let backoff = arguments.get("backoff");
        let span = |key: &str| backoff.named(key).duration(MILLIS);
        // Both ways to count give the same pauses.
        backoff.dismiss("basedOnPreviousValue");
        let backoff = backoff.exists().then(|| {
            let factor = backoff
                .get("factor")
                .number()
                .map(|factor| factor.clamp(1.0, 1000.0));
            let first = span("firstBackoff").unwrap_or_else(|| "5ms".into());
            notation::exponential(&first, factor, span("maxBackoff").as_deref())
        });
        let jitter = arguments.get("jitter").named("randomFactor").number();
        let retries = arguments.get("retries").integer().unwrap_or(3);
        let keys = FlowMap::new("attempts", notation::attempts(retries))
            .with_some("backoff", backoff)
            .with_some("jitter", jitter.map(notation::percent));
        let (series, exceptions) = (arguments.get("series"), arguments.get("exceptions"));
        let mut on = Outcomes::of_statuses(arguments.get("statuses"));
        if !series.exists()
            || series
                .texts()
                .any(|text| text.to_ascii_uppercase().contains("SERVER"))
        {
            on = on.with(Outcomes::ANSWERS);
        }
        on = on.with(if exceptions.exists() {
            Outcomes::of_classes(exceptions, Thrown::default()).0
        } else {
            Outcomes::NO_ANSWER
        });
        let text =
            "`method` is not an argument of `Retry` (use `methods`): the default, GET, applies";
        system.note_if_set(arguments.get("method"), text);
        let methods: String = arguments.get("methods").texts().collect();
        let repeats_writes = methods.to_ascii_uppercase().contains("POST");
        if !repeats_writes {
            let text =
                "the gateway does not retry a POST; the model does, unless traces show the method";
            system.note_at(filter, text);
        }
        let origin = filter.origin();
        self.retry = Some(Retry {
            keys,
            on,
            repeats_writes,
            origin,
        });
    }

    fn add_routes(mut self, gateway: &str, origin: Origin, system: &mut System) {
        let mut retry_of_writes = None;
        if let Some(retry) = self.retry.filter(|retry| retry.on != Outcomes::NONE) {
            let once = Sourced::new("retry: {attempts: 1}".to_owned(), retry.origin.clone());
            retry_of_writes = (!retry.repeats_writes).then_some(once);
            let text = format!("retry: {}", retry.keys.with("retry_on", retry.on));
            self.settings.add(Slot::Retry, text, retry.origin);
        }
        for (path, location) in self.paths.into_iter().zip(self.locations) {
            let mut route = Route::new(Paths::Prefix(path), self.settings.clone());
            route.location = Some(location);
            route.retry_of_writes.clone_from(&retry_of_writes);
            system.add_route(gateway, route, origin.clone());
        }
    }
}

/// The name of a filter and, if it is written as one text, its arguments.
fn short_form(filter: &Node) -> (&str, Option<Node>) {
    let Some(text) = filter.text() else {
        return (filter.get("name").str(), None);
    };
    let (name, values) = text.split_once('=').unwrap_or((text, ""));
    let keys = SHORT.iter().find(|(known, _)| *known == name);
    let keys = keys.map_or("", |(_, keys)| keys).split(' ');
    let values = values
        .split(',')
        .map(|value| value.trim().trim_start_matches("name="));
    let pairs = keys.zip(values).filter(|(_, value)| !value.is_empty());
    let entries =
        pairs.map(|(key, value)| (key.to_owned(), filter.with(Value::Text(value.to_owned()))));
    (
        name,
        Some(nested(&filter.with(Value::Map(entries.collect())))),
    )
}

/// How the paths of a route's requests begin.
fn paths(route: &Node) -> Vec<String> {
    let predicates = route.get("predicates").items().iter();
    let mut paths = Vec::new();
    for predicate in predicates.filter(|predicate| predicate.peek().starts_with("Path=")) {
        paths.extend(predicate.str()["Path=".len()..].split(',').map(prefix_of));
    }
    if paths.is_empty() {
        paths.push("/".into());
    }
    paths
}
