//! Puts proxies into the path of requests. Few proxies record spans, so traces lead past them, and past their
//! timeouts, retries and limits.

mod unknown;

pub(crate) use unknown::further_calls;

use sorted::Order;
use system::notation::names::{self, UsedNames};
use system::{CallSettings, Endpoint, Origin, Route, Service, Sourced, Step, System, routes};

/// The work of a proxy for a request, where no trace includes it.
pub(crate) const WORK_NS: f64 = 100e3;

/// Leads traced requests through the proxies that are configured in front of their services, and gives each call of
/// a proxy the settings of its route.
pub(crate) fn insert(system: &mut System) {
    let proxies = system.names_of(|one| !one.routes.is_empty());
    let untraced = system.names_of(|one| !one.routes.is_empty() && !one.is_traced());
    for proxy in &proxies {
        unknown::time_of_servers(proxy, system);
    }
    for proxy in &untraced {
        unknown::names_of_servers(proxy, system);
        let origin = Origin::Default("a proxy waits without a thread".into());
        let runtime = &mut system.service(proxy).runtime;
        runtime.blocks.get_or_insert(Sourced::new(false, origin));
    }
    // A proxy may be behind another one.
    for _ in &untraced {
        for proxy in &untraced {
            lead_calls(proxy, &untraced, system);
            lead_users(proxy, system);
        }
    }
    for proxy in &proxies {
        apply_routes(proxy, system);
    }
    if !system.workloads.is_empty() {
        for proxy in &untraced {
            note(proxy, system);
        }
    }
}

fn passes_to(system: &System, proxy: &str, service: &str) -> bool {
    system.find(proxy).is_some_and(|one| one.passes_to(service))
}

/// The traced method and path of an endpoint.
fn route_of(system: &System, service: &str, endpoint: &str) -> Option<String> {
    let mut endpoints = system.find(service)?.endpoints.iter();
    endpoints.find(|one| one.name == endpoint)?.route.clone()
}

/// Whether users reach a proxy: it is open to the outside, or no traced service in front of it has its address.
fn is_front(proxy: &str, system: &System) -> bool {
    let calls_it = |service: &Service| {
        let is_behind = passes_to(system, proxy, &service.name);
        let is_traced = service.is_traced() && service.routes.is_empty();
        is_traced && !is_behind && (service.names(proxy) || calls(service, proxy))
    };
    system.find(proxy).is_some_and(|proxy| proxy.entry) || !system.services.iter().any(calls_it)
}

fn calls(service: &Service, callee: &str) -> bool {
    service.calls().any(|(to, _)| to == callee)
}

/// Leads the workloads of the services behind a proxy through it.
fn lead_users(proxy: &str, system: &mut System) {
    if !is_front(proxy, system) {
        return;
    }
    for at in 0..system.workloads.len() {
        let workload = &system.workloads[at];
        let (service, endpoint) = (workload.service.clone(), workload.endpoint.clone());
        // Among endpoints with paths, one without is a job that the service starts itself.
        let has_paths = (system.service(&service).endpoints.iter()).any(|one| one.route.is_some());
        let is_job = has_paths
            && route_of(system, &service, &endpoint).is_none()
            && !["GET", "POST"].contains(&&*endpoint);
        if is_job || !passes_to(system, proxy, &service) || passes_to(system, &service, proxy) {
            continue;
        }
        let through = passage(proxy, &service, &endpoint, system);
        let target = format!("{service}.{endpoint}");
        for measured in system.measured.iter_mut().filter(|m| m.target == target) {
            measured.target = format!("{proxy}.{through}");
        }
        for recorded in &mut system.recorded {
            if recorded.service.as_deref() == Some(&service) {
                recorded.service = Some(proxy.to_owned());
            }
        }
        let workload = &mut system.workloads[at];
        (workload.service, workload.endpoint) = (proxy.to_owned(), through);
    }
}

/// Leads traced calls through a proxy, where their caller sends them there.
fn lead_calls(proxy: &str, untraced: &[String], system: &mut System) {
    let mut found: Vec<(String, String, String)> = Vec::new();
    for caller in &system.services {
        for (to, endpoint) in caller.calls() {
            let call = (caller.name.clone(), to.to_owned(), endpoint.to_owned());
            let is_behind = passes_to(system, proxy, to) && !passes_to(system, to, proxy);
            if is_behind && !untraced.contains(&caller.name) && !found.contains(&call) {
                found.push(call);
            }
        }
    }
    for (from, to, endpoint) in found {
        if !is_sent_to(proxy, &from, &to, system) {
            continue;
        }
        let through = passage(proxy, &to, &endpoint, system);
        for handler in &mut system.service(&from).endpoints {
            redirect(&mut handler.steps, (&to, &endpoint), (proxy, &through));
        }
        // What the caller does about failures now applies to its calls of the proxy.
        let own = system.settings.iter().filter(|known| known.from.is_some());
        let mut own: Vec<(u8, CallSettings)> = own
            .filter_map(|known| Some((known.fits(&from, &to, &endpoint)?, known.clone())))
            .collect();
        own.order_by_key(|(closeness, _)| std::cmp::Reverse(*closeness));
        for (_, mut settings) in own {
            (settings.to, settings.endpoint) = (proxy.to_owned(), Some(through.clone()));
            system.settings.push(settings);
        }
        let links = system.links.iter_mut();
        for link in links.filter(|link| link.0 == from && link.1 == to) {
            link.1 = proxy.to_owned();
        }
    }
}

/// Whether a caller sends its calls of a service to a proxy: by the host in its spans, or else by its settings.
fn is_sent_to(proxy: &str, from: &str, to: &str, system: &mut System) -> bool {
    let was_sent_to = |host: &str| {
        let call = [from, to, host].map(str::to_owned);
        system.hosts_called.contains(&call)
    };
    if was_sent_to(proxy) || was_sent_to(to) {
        return was_sent_to(proxy);
    }
    let caller = system.service(from);
    let (knows_proxy, knows_service) = (caller.names(proxy), caller.names(to));
    if knows_proxy && knows_service {
        let text = format!(
            "its settings name both {to} and the proxy {proxy}, and its spans name neither: in the model it calls \
             {to} directly, without the proxy's timeouts and retries"
        );
        system.note(from, text);
    }
    knows_proxy && !knows_service
}

fn redirect(steps: &mut [Step], old: (&str, &str), new: (&str, &str)) {
    Step::walk(steps, &mut |step| {
        if let Step::Call {
            service, endpoint, ..
        } = step
            && (&**service, &**endpoint) == old
        {
            (*service, *endpoint) = (new.0.to_owned(), new.1.to_owned());
        }
    });
}

/// The endpoint of a proxy that passes requests on to this one; it is added if necessary.
fn passage(proxy: &str, service: &str, endpoint: &str, system: &mut System) -> String {
    let onward = Step::call(service, endpoint);
    let mut taken = UsedNames::default();
    for known in &system.service(proxy).endpoints {
        if known.steps.last() == Some(&onward) {
            return known.name.clone();
        }
        taken.entry(known.name.clone()).or_default();
    }
    let longer = format!("{service}_{endpoint}");
    let name = if taken.contains_key(endpoint) {
        &longer
    } else {
        endpoint
    };
    let name = names::unused(name, &mut taken);
    let mut steps = asked_first(proxy, system);
    steps.push(onward);
    let route = route_of(system, service, endpoint);
    system.service(proxy).endpoints.push(Endpoint {
        route,
        ..Endpoint::new(name.clone(), steps)
    });
    name
}

/// The calls that a proxy makes before it passes a request on, such as for authorization. Traced services have
/// workloads for these already.
fn asked_first(proxy: &str, system: &mut System) -> Vec<Step> {
    let mut calls = Vec::new();
    for Sourced { value: callee, .. } in system.service(proxy).callees.clone() {
        if !passes_to(system, proxy, &callee) && !system.service(&callee).is_traced() {
            system.endpoint(&callee, "request");
            calls.push(Step::call(&callee, "request"));
        }
    }
    calls
}

/// Turns the routes of a proxy into the settings of its calls.
fn apply_routes(proxy: &str, system: &mut System) {
    let Service { routes, paths, .. } = system.service(proxy).clone();
    for (to, _) in &routes {
        let routes: Vec<&Route> = paths.iter().filter(|one| one.settings.to == *to).collect();
        let Some(widest) = routes::widest(&routes) else {
            continue;
        };
        if !system.service(to).is_traced() {
            unknown::endpoints_of_routes(&routes, widest, system);
            continue;
        }
        let mut ejections = Vec::new();
        for Endpoint { name, route, .. } in system.service(to).endpoints.clone() {
            let found = route.as_ref().and_then(|one| routes::taking(&routes, one));
            let taken = found.unwrap_or(widest);
            let is_rival =
                |one: &&Route| !one.is_like(taken) && (found.is_none() || one.paths == taken.paths);
            if routes.iter().any(is_rival) {
                let text = format!(
                    "the traces do not show which route of {proxy} it takes: it has the settings of `{}`",
                    taken.name()
                );
                system.note(format!("{to}.{name}"), text);
            }
            let settings = taken.settings_for(&name, route.as_deref());
            system.settings.push(settings);
            let is_write = routes::is_write(route.as_deref());
            ejections.push(taken.ejection_of_writes.as_ref().filter(|_| is_write));
        }
        apply_ejection_of_writes(proxy, to, &ejections, system);
    }
}

/// Each endpoint of the service has an `outlier_ejection` if it needs another one than that of the service.
fn apply_ejection_of_writes(
    proxy: &str,
    service: &str,
    ejections: &[Option<&Sourced<String>>],
    system: &mut System,
) {
    let Some(Sourced { value, origin }) = ejections.iter().copied().flatten().next() else {
        return;
    };
    if ejections.iter().all(Option::is_some) {
        return system.set(service, "outlier_ejection", value, origin.clone());
    }
    let text = format!(
        "{proxy} does not count the failed response to a POST against an instance, but the model counts those of all endpoints"
    );
    system.doubt(service, text);
}

/// Says what became of a proxy that no trace shows.
fn note(proxy: &str, system: &mut System) {
    let service = system.service(proxy).clone();
    let servers = service.routes.iter().map(|(to, _)| &**to);
    let (used, unused): (Vec<&str>, Vec<&str>) = servers.partition(|to| calls(&service, to));
    if !used.is_empty() {
        let text = format!(
            "no trace shows this proxy; by its configuration, requests to {} go through it, with its timeouts, \
             retries and limits",
            used.join(", ")
        );
        system.note(proxy, text);
    }
    if !unused.is_empty() {
        let text = format!(
            "no traced request is known to go through this proxy to {}: its timeouts, retries and limits for them \
             do not apply. If requests do, import the Compose file or manifests too, with the names that the traces use",
            unused.join(", ")
        );
        system.note(proxy, text);
    }
}
