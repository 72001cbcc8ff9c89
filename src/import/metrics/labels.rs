//! What the labels of a series say about its requests.

use super::families::{
    Family, OF_GRPC_STATUS, OF_HTTP_STATUS, OF_METHOD, OF_ROUTE, OF_STORE, Protocol, Side,
};
use super::series::{Labels, Series};
use super::store::NAME;
use recordings::effects;
use system::Sourced;
use system::data::EndpointKind;
use system::notation::{Words, requests};

/// Labels that Prometheus gives to a target. The target's own labels with these names get `exported_` before them.
pub(super) const EXPORTED: Words = Words("instance pod container namespace endpoint");
/// Further labels that show a probe.
pub(super) const OF_PROBES: Words = Words("target_port route_name rpc_service grpc_service");

const METHODS: Words = Words("GET HEAD POST PUT PATCH DELETE OPTIONS");

/// Words in the paths of health checks and scrapes, and others that such paths may have.
const CHECKS: Words = Words(
    "health healthz healthy healthcheck ready readyz readiness livez liveness ping metrics prometheus",
);
const AROUND_CHECKS: Words =
    Words("api v1 q internal management admin django check status live started startup");

/// The path in a route such as `GET /page` or `GET_/page`.
fn without_method(route: &str) -> &str {
    let parts = route
        .split_once([' ', '_'])
        .filter(|(method, _)| METHODS.has(method));
    parts.map_or(route, |(_, path)| path)
}

/// Gives labels the names that the lists of `families` have, and removes those that describe only the scrape.
pub(super) fn normalize(labels: &mut Labels) {
    labels.retain(|_, value| !value.is_empty());
    // Prometheus 3 may keep the dots of OpenTelemetry's names.
    let dotted = Vec::from_iter(labels.extract_if(.., |label, _| label.contains('.')));
    labels.extend(
        dotted
            .into_iter()
            .map(|(label, value)| (label.replace('.', "_"), value)),
    );
    if let Some(name) = labels.get_mut(NAME).filter(|name| name.contains('.')) {
        *name = name.replace('.', "_");
    }
    // A ServiceMonitor calls its port `endpoint`, and a collector reports from a pod of its own.
    let is_port = labels.contains_key("service")
        && labels.contains_key("namespace")
        && labels
            .get("endpoint")
            .is_some_and(|endpoint| !endpoint.contains('/'));
    for (label, is_of_scrape) in [
        ("endpoint", is_port),
        ("pod", labels.contains_key("exported_job")),
    ] {
        if is_of_scrape {
            labels.remove(label);
        }
    }
    let is_own = |label: &String, _: &mut String| {
        label
            .strip_prefix("exported_")
            .is_some_and(|label| EXPORTED.has(label))
    };
    let own = Vec::from_iter(labels.extract_if(.., is_own));
    labels.extend(
        own.into_iter()
            .map(|(label, value)| (label.replacen("exported_", "", 1), value)),
    );
}

/// How much the labels of a series tell about its requests; more is greater.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shape {
    /// Whether a value is a path, a method or a status of HTTP or gRPC.
    pub(super) is_of_requests: bool,
    pub(super) has_route: bool,
    pub(super) has_status: bool,
    has_method: bool,
}

impl Shape {
    /// What makes a series one of requests, as regular expressions for a server.
    pub(super) const PATTERNS: [(Words, &str); 5] = [
        (OF_ROUTE, "/.*"),
        (OF_METHOD, "(?i)GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS"),
        (OF_HTTP_STATUS, "[1-5].."),
        (OF_GRPC_STATUS, ".+"),
        (Words("grpc_method"), ".+"),
    ];

    pub(super) fn of(labels: &Labels) -> Self {
        let values = |names: Words| names.iter().filter_map(|name| labels.get(name));
        let is_code = |code: &String| {
            code.replace("xx", "00")
                .parse()
                .is_ok_and(|code: u16| (100..600).contains(&code))
        };
        let has_status =
            values(OF_HTTP_STATUS).any(is_code) || values(OF_GRPC_STATUS).next().is_some();
        let has_method = values(OF_METHOD).any(|method| METHODS.has(&method.to_ascii_uppercase()));
        let has_path = values(OF_ROUTE).any(|route| without_method(route).starts_with('/'))
            || labels.contains_key("grpc_method");
        Self {
            is_of_requests: has_status || has_method || has_path,
            has_route: values(OF_ROUTE).next().is_some(),
            has_status,
            has_method,
        }
    }
}

/// The path of the requests in a series.
pub(super) fn path(series: &Series, family: &Family) -> Option<String> {
    series.values(family.route).next().map(requests::route)
}

/// The method and the path, as far as a series has them.
pub(super) fn route(series: &Series, family: &Family) -> String {
    let path = path(series, family);
    let method = series.values(OF_METHOD).next().filter(|method| {
        family.side == Side::Server && path.as_ref().is_none_or(|path| !path.starts_with(method))
    });
    Vec::from_iter(method.into_iter().chain(path.as_deref())).join(" ")
}

/// What the requests that these series count do to data.
pub(super) fn effect(all: &[&Series], family: &Family) -> Option<Sourced<EndpointKind>> {
    let is_of_store = family.protocol == Some(Protocol::Database)
        || all
            .iter()
            .any(|series| series.values(OF_STORE).next().is_some());
    let of_series = |series: &&Series| {
        if is_of_store {
            effects::of_statement(series.label("db_operation_name")?)
        } else if family.protocol == Some(Protocol::Rpc)
            || series.values(OF_GRPC_STATUS).next().is_some()
        {
            None
        } else {
            let of_route = || effects::of_route(series.values(family.route).next()?);
            (series.values(OF_METHOD).next()).map_or_else(of_route, effects::of_method)
        }
    };
    let kind = all.iter().map(of_series).reduce(effects::of_both)??;
    let evidence = if is_of_store {
        "its statement"
    } else {
        "its HTTP method"
    };
    Some(Sourced::recorded(kind, evidence))
}

/// Whether a segment of a path may show a probe, so that it must stay however rare it is.
pub(super) fn is_word_of_probes(segment: &str) -> bool {
    let mut words = segment.split(['-', '_']);
    words.all(|word| {
        word.is_empty() || word == "actuator" || CHECKS.has(word) || AROUND_CHECKS.has(word)
    })
}

/// Whether a series counts health checks or scrapes. `/api/health` does, and `/health/records/{id}` does not.
pub(super) fn is_probe(series: &Series, family: &Family) -> bool {
    // Linkerd's own port and its route for probes, and gRPC's service for them.
    const OTHERS: Words = Words("4191 probe grpc.health.v1.Health");
    let is_probe = |route: &str| {
        let path = without_method(route).rsplit(' ').next().unwrap_or_default();
        let path = path.split('?').next().unwrap_or_default();
        let words = || path.split(['/', '-', '_']).filter(|word| !word.is_empty());
        words().all(|word| CHECKS.has(word) || AROUND_CHECKS.has(word))
            && words().any(|word| CHECKS.has(word))
            || path.starts_with("/actuator")
            || route.contains("grpc.health.")
    };
    series.values(family.route).any(is_probe)
        || series.values(OF_PROBES).any(|value| OTHERS.has(value))
}
