//! Health checks that send a request. Whether they notice a slow or a failing instance depends on the handler of their
//! path, which only traces show.

use crate::notation::guess::one_of;
use crate::notation::{FlowMap, Words};
use crate::system::routes::path_of;
use crate::system::{Endpoint, Origin, Sourced, System};

/// Sets the `discovery` of each service with such a check, once all have their endpoints.
pub(crate) fn find_endpoints(system: &mut System) {
    const SEE: &str = "whether the check's path waits for a worker, and fails when requests do";
    for service in &mut system.services {
        let Some(Sourced { value, origin }) = service.http_check.take() else {
            continue;
        };
        let path = value.path.split('?').next().unwrap_or_default();
        let at_once = FlowMap::new("health_check", &value.keys);
        let running = |endpoint: &Endpoint| {
            FlowMap::new(
                "health_check",
                value.keys.clone().with("endpoint", &endpoint.name),
            )
        };
        let reads = || {
            let is_read = |route: &str| route.to_ascii_uppercase().starts_with("GET ");
            (service.endpoints.iter()).filter(move |one| one.route.as_deref().is_some_and(is_read))
        };
        let has_path = |one: &&Endpoint| one.route.as_deref().map(path_of).as_deref() == Some(path);
        if let Some(endpoint) = reads().find(has_path) {
            service.set("discovery", running(endpoint), origin);
        } else if let Some(endpoint) = reads().next().or(service.endpoints.first()) {
            // An endpoint without a path stands for all requests.
            let text = if endpoint.route.is_none() && !is_for_checks(path) {
                one_of(running(endpoint), at_once, SEE)
            } else {
                one_of(at_once, running(endpoint), SEE)
            };
            let why = format!(
                "no trace shows the path of the check ({})",
                origin.comment()
            );
            service.set("discovery", text, Origin::Assumed(why));
        }
    }
}

/// Whether a path looks like one that has a handler for health checks only.
fn is_for_checks(path: &str) -> bool {
    const WORDS: Words = Words("health ping read live status heartbeat check");
    let path = path.to_ascii_lowercase();
    path == "/up" || WORDS.occur_in(&path)
}
