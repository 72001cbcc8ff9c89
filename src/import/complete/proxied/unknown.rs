//! The servers behind a proxy, where no trace shows them under the name that the proxy uses.

use super::is_front;
use system::notation::names::{self, UsedNames};
use system::{Route, Service, Step, System, routes};

/// Where traces end at a proxy, the time that they show is that of the servers behind it.
pub(super) fn time_of_servers(proxy: &str, system: &mut System) {
    let service = system.service(proxy).clone();
    if !service.is_traced() || service.calls().next().is_some() {
        return;
    }
    let routes: Vec<&Route> = service.paths.iter().collect();
    let mut untraced: Vec<&String> = service.routes.iter().map(|(to, _)| to).collect();
    untraced.retain(|to| !system.service(to).is_traced());
    for (at, endpoint) in service.endpoints.iter().enumerate() {
        let route = (endpoint.route.as_ref()).and_then(|one| routes::taking(&routes, one));
        let to = match &*service.routes {
            [(only, _)] => Some(only),
            _ => route.map(|route| &route.settings.to),
        };
        let Some(to) = to.filter(|to| untraced.contains(to)) else {
            let text = "traces end at this proxy, and do not show which server answered: the proxy's timeouts, \
                        retries and limits do not apply";
            system.note(format!("{proxy}.{}", endpoint.name), text);
            continue;
        };
        system.service(to).endpoints.push(endpoint.clone());
        system.service(proxy).endpoints[at].steps = vec![Step::call(to, &endpoint.name)];
        let text = format!("traces end at this proxy: the time that they show is given to {to}");
        system.note(proxy, text);
    }
}

/// Finds the traced service that a proxy knows by another name: one whose name is a word of that name, or the only
/// one that users call.
pub(super) fn names_of_servers(proxy: &str, system: &mut System) {
    let routes = system.service(proxy).routes.clone();
    let mut unknown: Vec<&String> = routes.iter().map(|(to, _)| to).collect();
    unknown.retain(|to| {
        let service = system.service(to);
        !service.is_traced() && service.routes.is_empty()
    });
    for old in unknown {
        let is_behind_a_proxy =
            |service: &Service| (system.services.iter()).any(|one| one.passes_to(&service.name));
        let is_entered =
            |service: &Service| (system.workloads.iter()).any(|one| one.service == service.name);
        // A service with a port of its own needs no proxy.
        let free = system
            .services
            .iter()
            .filter(|service| service.is_traced() && !service.entry && !is_behind_a_proxy(service));
        let (named, mut entered): (Vec<&Service>, Vec<&Service>) =
            free.partition(|one| old.split(['-', '_']).any(|word| word == one.name));
        entered.retain(|service| is_entered(service));
        let new = match (&*named, &*entered) {
            ([only], _) => only.name.clone(),
            ([], [only]) if routes.len() == 1 && is_front(proxy, system) => only.name.clone(),
            _ => continue,
        };
        let text = format!(
            "no trace shows `{old}`, to which it passes requests: that is assumed to be the traced service {new}"
        );
        system.note(proxy, text);
        join(old, &new, system);
    }
}

/// Gives what files say about the service `old` to `new`, and removes `old`.
fn join(old: &str, new: &str, system: &mut System) {
    let configured = system.service(old).clone();
    system.services.retain(|service| service.name != old);
    let traced = system.service(new);
    traced.instances = configured.instances.or(traced.instances.take());
    traced.cores = configured.cores.or(traced.cores.take());
    traced.stateful = configured.stateful.or(traced.stateful.take());
    traced.http_checks.extend(configured.http_checks);
    traced.keys.extend(configured.keys);
    if configured.runtime != Default::default() {
        traced.runtime = configured.runtime;
    }
    let mut names: Vec<&mut String> = Vec::new();
    for service in &mut system.services {
        names.extend(service.callees.iter_mut().map(|callee| &mut callee.value));
        names.extend(service.routes.iter_mut().map(|(to, _)| to));
        names.extend(service.paths.iter_mut().map(|one| &mut one.settings.to));
    }
    for settings in &mut system.settings {
        names.push(&mut settings.to);
        names.extend(&mut settings.from);
    }
    for name in names.into_iter().filter(|name| *name == old) {
        new.clone_into(name);
    }
}

/// Gives a service that no trace shows an endpoint for each route with settings of its own.
pub(super) fn endpoints_of_routes(routes: &[&Route], widest: &Route, system: &mut System) {
    let to = &widest.settings.to;
    system.settings.push(widest.settings.clone());
    let mut taken = UsedNames::default();
    taken.entry("request".into()).or_default();
    let mut kinds = vec![widest];
    for route in routes {
        if kinds.iter().any(|known| known.is_like(route)) {
            continue;
        }
        kinds.push(route);
        let name = names::unused(&names::endpoint(route.name()), &mut taken);
        system.endpoint(to, "request");
        system.endpoint(to, &name);
        system.settings.push(route.settings_for(&name, None));
    }
}

/// The calls of a proxy that no trace shows to the further endpoints that `endpoints_of_routes` gave a service.
pub(crate) fn further_calls(proxy: &str, to: &Service, system: &System) -> Vec<Step> {
    let has_settings = |endpoint: &str| {
        system.settings.iter().any(|settings| {
            settings.endpoint.is_some()
                && settings.from.is_some()
                && settings.fits(proxy, &to.name, endpoint).is_some()
        })
    };
    let further = to.endpoints.iter().skip(1);
    let further = further.filter(|endpoint| has_settings(&endpoint.name));
    further.map(|one| Step::call(&to.name, &one.name)).collect()
}
