//! Envoy's HTTP filters: services that are asked first, faults, and limits on what is let in.

use super::{Reader, admission, by_default, nanos, other_condition, path, time, virtual_hosts};
use crate::document::Node;
use crate::document::Notes;
use system::notation::{self, AT_ONCE_NS, Words};
use system::{CallSettings, Paths, Slot, System};

/// Filters that neither hold up requests nor refuse any because of load or failures.
const HARMLESS: Words = Words(
    "router cors csrf rbac jwtauthn healthcheck grpcweb grpcstats grpcjsontranscoder grpchttp1bridge compressor \
     decompressor headertometadata headermutation setmetadata setfilterstate",
);

/// The settings of a filter, in API v3 or v2.
pub(super) fn settings(filter: &Node) -> &Node {
    let settings = filter.get("typed_config").or(filter.get("config"));
    // A `TypedStruct` wraps them.
    settings.get("value").or(settings)
}

/// Whether an extension is of this kind, in small letters without `_`. Its type decides: the name may be any.
pub(super) fn is(extension: &Node, kind: &str) -> bool {
    let typed = extension.get("typed_config");
    let named = typed.get("type_url").or(typed.get("@type"));
    let plain = named.or(extension.get("name")).str().replace('_', "");
    plain.split('.').any(|part| part.eq_ignore_ascii_case(kind))
}

impl Reader<'_> {
    pub(super) fn filters(&self, listener: &Node, system: &mut System) {
        let filters = listener.find_all("http_filters").into_iter();
        let mut limits = Vec::new();
        for filter in filters.flat_map(Node::items) {
            if filter.get("disabled").is_true() {
                continue;
            }
            if is(filter, "fault") || is(filter, "httpfault") {
                self.faults(effective(filter, listener, system), system);
            } else if let Some((_, read)) =
                admission::FILTERS.iter().find(|(kind, _)| is(filter, kind))
            {
                limits.extend(read(effective(filter, listener, system), system));
            } else {
                self.asked_first(filter, listener, system);
            }
        }
        admission::add(self.from, &limits, listener, system);
    }

    /// Adds the call to a service that must agree to each request: for rate limits and authorization.
    fn asked_first(&self, filter: &Node, listener: &Node, system: &mut System) {
        let settings = settings(filter);
        let allows = || settings.get("failure_mode_allow").is_true();
        let (timeout, usual, is_optional) = if is(filter, "ratelimit") {
            let denies = settings.get("failure_mode_deny").is_true();
            (Some(settings.get("timeout")), "20ms", !denies)
        } else if is(filter, "extauthz") {
            (settings.find_all("timeout").pop(), "200ms", allows())
        } else if is(filter, "extproc") {
            (Some(settings.get("message_timeout")), "200ms", allows())
        } else {
            if HARMLESS.iter().any(|kind| is(filter, kind)) {
                filter.dismiss_all();
            } else {
                let text = format!("the filter `{}` is left out", filter.get("name").str());
                system.doubt_if_set(filter, text);
            }
            return;
        };
        let names = ["cluster_name", "cluster"].map(|key| settings.find_all(key));
        let Some(cluster) = (names.concat().into_iter()).find_map(|name| self.cluster(name)) else {
            return;
        };
        if !listener.find_all("typed_per_filter_config").is_empty() {
            let text = "routes may turn this filter off; in the model, it sees all requests";
            system.note_at(filter, text);
        }
        let mut call = CallSettings::between(self.from, &cluster.service);
        if is_optional {
            call.add(Slot::Fallback, "fallback: {}", filter.origin());
        }
        match timeout.filter(|timeout| nanos(timeout).is_some()) {
            Some(node) => {
                let limit = time(node).map(|time| time.value);
                // Only this filter's timer also runs for a time of 0.
                let at_once = is(filter, "extproc").then(|| notation::duration(AT_ONCE_NS));
                let limit = limit.or(at_once);
                call.timeout(Slot::ProxyTimeout, limit, node.origin());
            }
            None => call.add(
                Slot::ProxyTimeout,
                format!("timeout: {usual}"),
                by_default(),
            ),
        }
        system.add_call(self.from, &cluster.service, filter.origin());
        system.settings.push(call);
    }

    /// Adds the faults that the proxy injects into requests for its service (`fault_config.cc`).
    fn faults(&self, settings: &Node, system: &mut System) {
        let (abort, delay) = (settings.get("abort"), settings.get("delay"));
        let mut conditions = vec![settings.get("headers"), settings.get("downstream_nodes")];
        if self.clusters.len() > 1 {
            conditions.push(settings.get("upstream_cluster"));
        }
        let text = "this fault hits some requests only, and their share is unknown: it is left out";
        if conditions.into_iter().any(Node::exists) {
            return system.doubt_if_set(settings, text);
        }
        system.doubt_if_set(delay.get("header_delay"), text);
        if abort.get("header_abort").exists() {
            system.doubt_if_set(abort, text);
        } else {
            let share = percentage(abort.get("percentage"));
            let fault = notation::error_fault(self.from, share);
            system
                .injected
                .extend(fault.map(|fault| abort.declares(fault)));
        }
        let add = time(delay.get("fixed_delay")).map(|time| time.value);
        let fault = notation::delay_fault(self.from, add, percentage(delay.get("percentage")));
        system
            .injected
            .extend(fault.map(|fault| delay.declares(fault)));
    }
}

/// The settings of a filter for most requests: a route for all paths, or else its virtual host, may replace them.
fn effective<'a>(filter: &'a Node, listener: &'a Node, system: &mut System) -> &'a Node {
    let name = filter.get("name").str();
    let own = |node: &'a Node| node.get("typed_per_filter_config").get(name);
    let mut found = None;
    for host in virtual_hosts(listener) {
        for route in host.get("routes").items() {
            let condition = route.get("match");
            if found.is_none()
                && path(condition) == Paths::all()
                && other_condition(condition).is_none()
            {
                found = Some(own(route).or(own(host)));
            } else {
                let text = format!("the settings of `{name}` for this route only are left out");
                system.doubt_if_set(own(route), text);
            }
        }
    }
    found.map_or(settings(filter), |own| own.or(settings(filter)))
}

/// A `FractionalPercent`; 0 if it is not set.
pub(super) fn percentage(node: &Node) -> f64 {
    let scale = match &*node.get("denominator").str().to_ascii_uppercase() {
        "TEN_THOUSAND" | "1" => 1e-2,
        "MILLION" | "2" => 1e-4,
        _ => 1.0,
    };
    (node.get("numerator").number().unwrap_or(0.0) * scale).clamp(0.0, 100.0)
}
