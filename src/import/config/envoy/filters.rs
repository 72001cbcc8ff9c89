//! Envoy's HTTP filters: services that are asked first, faults, and local rate limits.

use super::{Reader, by_default, nanos, other_condition, path, time, virtual_hosts};
use crate::config::document::Node;
use crate::notation::{self, FlowMap, digits};
use crate::system::{CallSettings, Paths, Slot, System};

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
        for filter in filters.flat_map(Node::items) {
            if filter.get("disabled").is_true() {
                continue;
            }
            if is(filter, "fault") || is(filter, "httpfault") {
                self.faults(effective(filter, listener, system), system);
            } else if is(filter, "localratelimit") {
                self.rate_limit(effective(filter, listener, system), system);
            } else {
                self.asked_first(filter, listener, system);
            }
        }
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
            if is(filter, "router") || is(filter, "cors") {
                filter.dismiss_all();
            } else {
                let text = format!("the filter `{}` is left out", filter.get("name").str());
                system.note_if_set(filter, text);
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
            return system.note_if_set(settings, text);
        }
        system.note_if_set(delay.get("header_delay"), text);
        if abort.get("header_abort").exists() {
            system.note_if_set(abort, text);
        } else {
            let share = percentage(abort.get("percentage"));
            let fault = notation::error_fault(self.from, share);
            system
                .faults
                .extend(fault.map(|fault| abort.declares(fault)));
        }
        let add = time(delay.get("fixed_delay")).map(|time| time.value);
        let fault = notation::delay_fault(self.from, add, percentage(delay.get("percentage")));
        system
            .faults
            .extend(fault.map(|fault| delay.declares(fault)));
    }

    /// Adds the token bucket of each process (`local_rate_limit.proto`).
    fn rate_limit(&self, settings: &Node, system: &mut System) {
        let bucket = settings.get("token_bucket");
        let interval = nanos(bucket.get("fill_interval")).filter(|interval| *interval > 0.0);
        let (Some(burst), Some(interval)) = (bucket.get("max_tokens").count(), interval) else {
            return;
        };
        let is_for_all = |key: &&str| percentage(settings.get(key).get("default_value")) >= 100.0;
        let is_shared = !(settings.get("local_rate_limit_per_downstream_connection")).is_true();
        if !(is_shared && ["filter_enabled", "filter_enforced"].iter().all(is_for_all)) {
            let text = "this rate limit is left out: it is for each connection, or `filter_enabled` and \
                        `filter_enforced` are not both 100 % (unset, they are 0)";
            return system.note_if_set(settings, text);
        }
        let tokens = f64::from(bucket.get("tokens_per_fill").count().unwrap_or(1));
        let rate = format!("{}/s", digits(tokens * 1e9 / interval));
        let keys = FlowMap::new("rate", rate).with("burst", burst);
        let text = format!("{{rate_limit: {{token_bucket: {keys}}}}}");
        system.set(self.from, "admission", text, bucket.origin());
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
                system.note_if_set(own(route), text);
            }
        }
    }
    found.map_or(settings(filter), |own| own.or(settings(filter)))
}

/// A `FractionalPercent`; 0 if it is not set.
fn percentage(node: &Node) -> f64 {
    let scale = match &*node.get("denominator").str().to_ascii_uppercase() {
        "TEN_THOUSAND" | "1" => 1e-2,
        "MILLION" | "2" => 1e-4,
        _ => 1.0,
    };
    (node.get("numerator").number().unwrap_or(0.0) * scale).clamp(0.0, 100.0)
}
