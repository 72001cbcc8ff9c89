//! Settings of Eureka, which a model has at each service, and real files at the server or at a caller.

use crate::cure::change::Lever;
use model::{Discovery, Model, ServiceId, Set, eureka};

/// A lever for a key of one service's `discovery`, which also sets it for the services that have it from the same file.
pub(super) fn shared(model: &Model, id: ServiceId, key: &str, mut lever: Lever) -> Lever {
    let registry = |service: ServiceId| match model.services[service].discovery {
        Discovery::Lease(lease) => eureka(model, service).map(|_| lease.registry),
        _ => None,
    };
    let has_same_caller = |other: ServiceId| {
        let mut calls = model.services.iter().map(|caller| model.calls_of(caller));
        calls.any(|calls| {
            [id, other]
                .iter()
                .all(|to| calls.iter().any(|(target, _)| target.service == *to))
        })
    };
    let (shares, is_in_seconds): (&dyn Fn(ServiceId) -> bool, _) = match key {
        "discovery.lease_renewal_interval" | "discovery.lease_expiration_duration" => {
            (&|_| false, true)
        }
        "discovery.registry_fetch_interval" => (&has_same_caller, true),
        "discovery.loadbalancer_cache_ttl" => (&has_same_caller, false),
        _ => (&|_| true, false),
    };
    let is_whole = |set: &Set| {
        model::parse_quantity(&set.value).is_some_and(|(_, millis)| millis % 1e3 == 0.0)
    };
    lever
        .rungs
        .retain(|edit| !is_in_seconds || edit.sets.iter().all(is_whole));
    for other in (0..model.services.len())
        .filter(|&other| other != id && registry(other) == registry(id) && shares(other))
    {
        let path = format!("services.{}.{key}", model.services[other].name);
        for edit in &mut lever.rungs {
            edit.sets.push(Set::new(&path, &edit.sets[0].value));
        }
    }
    lever
}
