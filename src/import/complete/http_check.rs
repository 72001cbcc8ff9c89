//! Health checks and probes that send a request. Whether they notice a slow or a failing instance depends on the handler of their
//! path, which only traces show.

use system::checks::{CheckKind, HttpCheck};
use system::notation::Words;
use system::notation::guess::one_of;
use system::routes::path_of;
use system::{Endpoint, Origin, Service, Sourced, System};

/// Gives each such check its `endpoint`, once all services have theirs.
pub(crate) fn find_endpoints(system: &mut System) {
    for service in &mut system.services {
        for Sourced { value, origin } in std::mem::take(&mut service.http_checks) {
            find_endpoint(&value, origin, service);
        }
    }
}

fn find_endpoint(check: &HttpCheck, origin: Origin, service: &mut Service) {
    const SEE: &str = "whether the check's path waits for a worker, and fails when requests do";
    let (key, at_once) = (check.kind.key(), check.kind.value(&check.keys));
    // Another file may have replaced a probe, as the check of a proxy does.
    let is_replaced = service.get(key).is_none_or(|known| known.value != at_once);
    if check.kind != CheckKind::Proxy && is_replaced {
        return;
    }
    let path = check.path.split('?').next().unwrap_or_default();
    let mut reads = service.endpoints.iter().filter(|one| is_read(one));
    let mut paths = reads.clone();
    let traced = paths.find(|one| one.route.as_deref().map(path_of).as_deref() == Some(path));
    if let Some(endpoint) = traced {
        service.set(key, running(check, endpoint), origin);
    } else if let Some(endpoint) = reads.next().or(service.endpoints.first()) {
        // An endpoint without a path stands for all requests.
        let text = if endpoint.route.is_none() && !is_for_checks(path) {
            one_of(running(check, endpoint), at_once, SEE)
        } else {
            one_of(at_once, running(check, endpoint), SEE)
        };
        let why = format!(
            "no trace shows the path of the check ({})",
            origin.comment()
        );
        service.set(key, text, Origin::Assumed(why));
    }
}

/// A check as the model writes it, if it runs an endpoint.
fn running(check: &HttpCheck, endpoint: &Endpoint) -> String {
    let keys = check.keys.clone().with("endpoint", &endpoint.name);
    check.kind.value(&keys)
}

fn is_read(endpoint: &Endpoint) -> bool {
    let route = endpoint.route.as_deref().unwrap_or_default();
    route.to_ascii_uppercase().starts_with("GET ")
}

/// Whether a path looks like one that has a handler for health checks only.
fn is_for_checks(path: &str) -> bool {
    const WORDS: Words = Words("health ping read live status heartbeat check");
    let path = path.to_ascii_lowercase();
    path == "/up" || WORDS.occur_in(&path)
}
