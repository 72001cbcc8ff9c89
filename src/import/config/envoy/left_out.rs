//! What Envoy's configuration may have anywhere, and a model cannot.

use crate::document::Node;
use crate::document::Notes;
use system::System;
use system::notation::Words;

/// Keys that decide where a request goes, when it ends, or whether it is refused.
const INFLUENTIAL: Words = Words(
    "per_host_thresholds max_connection_pools max_concurrent_streams overload_manager drop_overloads \
     locality_weighted_lb_config zone_aware_lb_config lb_subset_config weighted_priority_health retry_priority \
     rate_limited_retry_back_off retriable_request_headers per_try_idle_timeout max_stream_duration request_timeout \
     max_grpc_timeout cluster_type",
);
/// Keys whose content comes from a management server or other files.
const DYNAMIC: Words = Words("rds scoped_routes lds_config cds_config eds_cluster_config");
const LISTS: Words = Words("thresholds access_log filters routes clusters hosts");

/// Notes settings that Envoy would refuse, and doubts a model that lacks one which matters.
pub(super) fn note(document: &Node, system: &mut System) {
    document.walk_entries(&mut |key, node| {
        if LISTS.has(key) && !node.entries().is_empty() {
            let text = format!("`{key}` is a map where the schema has a list: it is read as one item");
            system.note_at(node, text);
        } else if INFLUENTIAL.has(key) {
            system.doubt_if_set(node, format!("`{key}` has no counterpart: it is left out"));
        } else if DYNAMIC.has(key) {
            let text = format!("what `{key}` names is not in this file, and is left out: import Envoy's `/config_dump?include_eds`");
            system.doubt_if_set(node, text);
        } else if key == "health_status" && !Words("HEALTHY UNKNOWN").has(node.str()) {
            system.doubt_at(node, "in the model, this endpoint is healthy, and gets requests");
        }
    });
    let listeners = document.at("static_resources.listeners").items();
    let found = document.find_all("resource_limits");
    let limits = found.iter().map(|limits| limits.get("listener"));
    for (name, limits) in limits.flat_map(Node::entries) {
        let known = |listener: &Node| listener.get("name").text() == Some(name);
        if listeners.iter().any(known) {
            let text =
                format!("the limit of connections of the listener `{name}` has no counterpart");
            system.doubt_if_set(limits, text);
        } else {
            let text = format!("limits the listener `{name}`, which does not exist");
            system.note_if_set(limits, text);
        }
    }
}
