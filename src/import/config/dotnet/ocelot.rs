//! The routes of Ocelot (25).
//!
//! Without a balancer, Ocelot sends every request to the first host. Its breaker counts consecutive failures, or the
//! failure rate if `FailureRatio` or Polly is used.

use super::Routes;
use crate::document::Node;
use crate::document::Notes;
use crate::files::Files;
use crate::parts::Backend;
use system::notation::guess::one_of;
use system::notation::{self, FlowMap};
use system::routes::prefix_of;
use system::{CallSettings, Paths, Route, Slot, System};

/// The times of `QoSOptions` are milliseconds.
const MILLIS: f64 = 1e6;

/// The routes in a document.
pub(super) fn list(document: &Node) -> &[Node] {
    let lists = ["Routes", "ReRoutes"].map(|key| document.named(key).items());
    let is_route = |route: &Node| route.named("DownstreamPathTemplate").exists();
    let found = lists
        .into_iter()
        .find(|routes| routes.first().is_some_and(is_route));
    found.unwrap_or_default()
}

pub(super) fn routes(document: &Node, from: &str, files: &Files, system: &mut System) -> Routes {
    let routes = list(document).iter();
    routes
        .filter_map(|route| {
            Some((
                read(Options { route, document }, from, files, system)?,
                route.origin(),
            ))
        })
        .collect()
}

/// The options of a route count before the global ones, which may be for some routes only.
#[derive(Clone, Copy)]
struct Options<'a> {
    route: &'a Node,
    document: &'a Node,
}

impl<'a> Options<'a> {
    /// `keys` are the names that one setting has had.
    fn get(self, section: &str, keys: &[&str]) -> &'a Node {
        let global = self.document.named("GlobalConfiguration").named(section);
        let group = global.named("RouteKeys");
        let is_in = group.items().is_empty()
            || group
                .texts()
                .any(|key| key == self.route.named("Key").str());
        let places = [Some(self.route.named(section)), is_in.then_some(global)];
        let values = keys
            .iter()
            .flat_map(|key| places.into_iter().flatten().map(|place| place.named(key)));
        // Asking for all marks those as read that the first overrides.
        let values: Vec<&Node> = values.filter(|value| value.exists()).collect();
        values.first().copied().unwrap_or(self.route.get(""))
    }

    fn quality(self, keys: &[&str]) -> &'a Node {
        self.get("QoSOptions", keys)
    }
}

fn read(options: Options, from: &str, files: &Files, system: &mut System) -> Option<Route> {
    let route = options.route;
    let mut servers = Vec::new();
    for server in route.named("DownstreamHostAndPorts").items() {
        let [host, port] = ["Host", "Port"].map(|key| server.named(key).str());
        servers.push(format!("{host}:{port}"));
    }
    let servers: Vec<&str> = servers.iter().map(|server| &**server).collect();
    let named = route.named("ServiceName").text();
    // `/api/orders/{id}` is about `orders`.
    let path = route.named("DownstreamPathTemplate").str();
    let mut parts = path
        .split('/')
        .filter(|part| !matches!(*part, "" | "api") && !part.contains('{'));
    let group = named.or(parts.next()).unwrap_or("backend");
    let backend = Backend {
        proxy: from,
        name: group,
        addresses: &servers,
        place: route,
    };
    let to = backend.known_service(files, system)?;
    let balancer = options.get("LoadBalancerOptions", &["Type"]);
    let picks = match balancer.str() {
        "RoundRobin" | "CookieStickySessions" => Some("round_robin"),
        "LeastConnection" => Some("least_requests"),
        _ => None,
    };
    let service = system.service(&to);
    if let Some(picks) = picks {
        service.set("balancer", picks, balancer.origin());
    }
    if servers.len() > 1 {
        service.infer_instances(picks.map_or(1, |_| servers.len()), route.origin());
        if picks.is_none() {
            let text = format!(
                "without `LoadBalancerOptions`, Ocelot sends all requests to the first host: {to} should have one instance"
            );
            system.note_at(route, text);
        }
    }
    let mut settings = CallSettings::between(from, &to);
    let limit = options.quality(&["TimeoutValue", "Timeout"]);
    let plain = route.named("Timeout").or(options
        .document
        .named("GlobalConfiguration")
        .named("Timeout"));
    let (time, node) = match limit.number().filter(|time| *time > 0.0) {
        Some(_) => (limit.positive(MILLIS), limit),
        None => (plain.positive(1e9), plain),
    };
    settings.timeout(Slot::TimeLimit, time, node.origin());
    settings.or_default(Slot::TimeLimit, "timeout: 90s", "Ocelot 25");
    let least = options.quality(&["ExceptionsAllowedBeforeBreaking", "MinimumThroughput"]);
    if let Some(calls) = least.number().filter(|calls| *calls > 0.0) {
        settings.add(Slot::Breaker, breaker(options, calls), least.origin());
    }
    let rate_limit = route.named("RateLimitOptions");
    if rate_limit.named("EnableRateLimiting").is_true() {
        let text = "limits each client: the number of clients is unknown, so it is left out";
        system.doubt_if_set(rate_limit, text);
    }
    Some(Route::new(Paths::Prefix(prefix_of(path)), settings))
}

/// A breaker that needs so many calls.
fn breaker(options: Options, calls: f64) -> String {
    // Values that are out of range count as not set.
    let calls = if calls < 2.0 {
        100
    } else {
        calls.min(1e6) as u32
    };
    let span = |keys| {
        Some(options.quality(keys))
            .filter(|time| time.number() > Some(500.0))?
            .positive(MILLIS)
    };
    let ratio = options
        .quality(&["FailureRatio"])
        .number()
        .filter(|ratio| *ratio > 0.0 && *ratio <= 1.0);
    let window = match (ratio, span(&["SamplingDuration"])) {
        (Some(_), Some(time)) => format!("{{time: {time}}}"),
        (Some(_), None) => one_of(
            "{time: 10s}",
            "{time: 30s}",
            "10s with AddQualityOfService(), 30s with AddPolly()",
        ),
        (None, time) => one_of(
            FlowMap::new("consecutive", calls),
            FlowMap::new("time", time.as_deref().unwrap_or("30s")),
            "AddQualityOfService() counts failures in a row, AddPolly() their share",
        ),
    };
    let keys = FlowMap::new("preset", "polly")
        .with("window", window)
        .with("minimum_calls", calls)
        .with_some("failure_rate", ratio.map(notation::percent))
        .with_some("open_for", span(&["DurationOfBreak", "BreakDuration"]));
    format!("circuit_breaker: {keys}")
}
