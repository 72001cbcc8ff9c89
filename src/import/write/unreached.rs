//! Finds the settings that were read, and that apply to no call of the model.

use super::policies::Policies;
use sorted::SortedSet;
use system::{Origin, Service, Sourced, System, Weight};

const REASON: &str =
    "these settings reach no call in the model; import traces, or the files that show the calls";

/// Enters the layers that no policy has, and the pools that no step holds.
pub(crate) fn doubt_unreached(system: &mut System) {
    let policies = Policies::new(system);
    let applied = policies.named.iter().flat_map(|policy| &policy.layers);
    let texts = SortedSet::from_iter(applied.clone().map(|layer| &layer.value));
    let applied = SortedSet::from_iter(applied.map(|layer| &layer.origin));
    let of_calls = system.settings.iter().flat_map(|settings| &settings.layers);
    // Routes that are alike stand for each other.
    let routes = system.services.iter().flat_map(|service| &service.paths);
    let of_routes = routes
        .flat_map(|route| &route.settings.layers)
        .filter(|(_, layer)| !texts.contains(&layer.value));
    let of_calls = of_calls
        .chain(of_routes)
        .filter(|(_, layer)| layer.origin.is_declared() && layer.value != "timeout: 0s");
    let mut unreached = Vec::from_iter(of_calls.map(|(_, layer)| ("", kind(layer), &layer.origin)));
    for service in &system.services {
        let layers = service.client.layers.iter().map(|(.., layer)| layer);
        let layers = layers.map(|layer| (kind(layer), &layer.origin));
        let all = layers.chain(idle_pools(service));
        unreached.extend(all.map(|(kind, origin)| (&*service.name, kind, origin)));
    }
    let doubted = SortedSet::from_iter(system.doubts.iter().map(|doubt| &*doubt.about));
    let mut ledger = system.ledger.clone();
    for (service, kind, origin) in unreached
        .into_iter()
        .filter(|(.., origin)| !applied.contains(origin))
    {
        match place(origin) {
            Some((file, line)) if !doubted.contains(&*format!("{file}:{line}")) => {
                ledger.enter(
                    Weight::FailureHandling,
                    REASON,
                    file,
                    [(kind.to_owned(), line)],
                );
            }
            None if origin.is_assumed() => ledger.enter(
                Weight::FailureHandling,
                REASON,
                &format!("`{kind}` of {service}"),
                [],
            ),
            _ => {}
        }
    }
    system.ledger = ledger;
}

/// The file and the line that declare a value.
pub(crate) fn place(origin: &Origin) -> Option<(&str, usize)> {
    let Origin::Declared(place) = origin else {
        return None;
    };
    let (file, line) = place.split("; ").next()?.rsplit_once(':')?;
    Some((file, line.parse().ok()?))
}

/// The key of a layer in the model, such as `retry`.
fn kind(layer: &Sourced<String>) -> &str {
    layer
        .value
        .trim_start_matches('{')
        .split(':')
        .next()
        .unwrap_or_default()
}

/// Where files declare the pools of a service that no step holds. That of Feign is a layer, if it applies.
fn idle_pools(service: &Service) -> impl Iterator<Item = (&str, &Origin)> {
    let steps = || {
        service
            .endpoints
            .iter()
            .flat_map(|endpoint| &endpoint.steps)
    };
    let is_held = move |store: &str| steps().any(|step| step.holds(store));
    let idle = service
        .runtime
        .pools
        .iter()
        .filter(move |pool| !pool.to.as_deref().is_some_and(is_held));
    let sizes = idle
        .clone()
        .flat_map(|pool| &pool.size)
        .chain(&service.client.feign_pool.0);
    let waits = idle
        .flat_map(|pool| &pool.max_wait)
        .map(|wait| ("max_wait", &wait.origin));
    sizes
        .map(|size| ("pools", &size.origin))
        .chain(waits)
        .filter(|(_, origin)| origin.is_declared())
}
