//! Adds what a model needs and no file says: endpoints of services that were only configured, consumers, and
//! workloads. Every guess is marked as one.

use crate::config::is_called_at_startup;
use crate::cycles;
use crate::distribution::{Distribution, digits};
use crate::names::{self, UsedNames};
use crate::proxied;
use crate::sorted_map::SortedMap;
use crate::system::{Endpoint, Origin, Queue, Rate, Service, Sourced, Step, System, Workload};

/// The work of a request if nothing is known about it, at an instance with a whole core. One with less is taken to
/// have less to do.
const WORK_NS: f64 = 10e6;
/// The requests per second at each entry if nothing is known about them.
const RATE: f64 = 10.0;

/// Completes a system so that it can run.
pub(crate) fn complete(system: &mut System) {
    proxied::insert(system);
    for at in 0..system.settings.len() {
        // A time of zero is none, for all of them.
        let layers = &mut system.settings[at].layers;
        layers.retain(|(_, layer)| layer.value != "timeout: 0s");
        let to = system.settings[at].to.clone();
        system.service(&to);
        for (_, layer) in system.settings[at].layers.clone() {
            if let Origin::Assumed(why) = layer.origin {
                system.note(
                    format!("calls to {to}"),
                    format!("`{}`: {why}", layer.value),
                );
            }
        }
    }
    if system.workloads.is_empty() {
        let text = "no trace shows how long requests take: each service is assumed to work 10 ms, or less if its \
                    CPU limit is below a core; import traces for measured times";
        system.note("times", text);
    }
    if system.settings.is_empty() {
        let text = "no file configures failure handling: the model has no timeouts or retries";
        system.note("policies", text);
    }
    configured_services(system);
    cycles::cut(system);
    consumers(system);
    workloads(system);
    crate::splits::apply(system);
    limits(system);
    crate::config::apply_rates(system);
}

/// Adds an endpoint to services that no trace shows, with the calls that their configuration implies.
fn configured_services(system: &mut System) {
    let without_cycles = cycles::acyclic_links(system);
    let unknown = |service: &Service| {
        service
            .endpoints
            .iter()
            .all(|endpoint| endpoint.steps.is_empty())
    };
    let silent: Vec<usize> = (0..system.services.len())
        .filter(|at| unknown(&system.services[*at]))
        .collect();
    // All endpoints first, so that they can call each other.
    for at in &silent {
        let service = &mut system.services[*at];
        let cores = (service.cores.as_ref()).map_or(1.0, |cores| cores.value.min(1.0));
        let is_proxy = !service.routes.is_empty();
        let work = if is_proxy { proxied::WORK_NS } else { WORK_NS };
        let endpoints = &mut service.endpoints;
        if endpoints.is_empty() {
            endpoints.push(Endpoint {
                name: "request".into(),
                route: None,
                steps: Vec::new(),
            });
        }
        for endpoint in endpoints {
            let compute = Distribution::Constant(work * cores);
            let compute = Sourced::new(compute, Origin::assumed("no trace shows this service"));
            endpoint.steps.push(Step::Compute(compute));
        }
    }
    for at in silent {
        let (mut links, mut routes, mut all_weighted) = (Vec::new(), Vec::new(), true);
        for link in &without_cycles[at] {
            let Some(endpoint) = system.service(link).endpoints.first() else {
                continue;
            };
            let call = Step::Call {
                service: link.clone(),
                endpoint: endpoint.name.clone(),
                optional: false,
            };
            let known = &system.services[at].routes;
            match known.iter().find(|(to, _)| to == link) {
                Some((_, Some(0))) => {}
                Some((_, weight)) => {
                    all_weighted &= weight.is_some();
                    routes.push((weight.unwrap_or(1), vec![call]));
                    let to = system.service(link).clone();
                    let further = proxied::further_calls(&system.services[at].name, &to, system);
                    routes.extend(further.into_iter().map(|call| (1, vec![call])));
                }
                None => links.push(call),
            }
        }
        if routes.len() > 1 {
            if !all_weighted {
                let text = "sends each request on one of its routes; no file says how often each is taken, so all get the same share";
                system.note(system.services[at].name.clone(), text);
                routes.iter_mut().for_each(|(weight, _)| *weight = 1);
            }
            links.push(Step::Choose(routes));
        } else {
            links.extend(routes.into_iter().flat_map(|(_, calls)| calls));
        }
        for endpoint in &mut system.services[at].endpoints {
            endpoint.steps.extend(links.iter().cloned());
        }
    }
}

/// Adds consumers to queues without one.
fn consumers(system: &mut System) {
    let without = |queue: &&mut Queue| queue.consumers.is_empty();
    let mut made = Vec::new();
    for queue in system.queues.iter_mut().filter(without) {
        let service = format!("{}-consumer", queue.name);
        queue.consumers.push((service.clone(), "request".into()));
        made.push((queue.name.clone(), service));
    }
    for (queue, service) in made {
        let compute = Sourced::new(
            Distribution::Constant(WORK_NS),
            Origin::assumed("no consumer was recorded"),
        );
        system.service(&service).endpoints.push(Endpoint {
            name: "request".into(),
            route: None,
            steps: vec![Step::Compute(compute)],
        });
        system.note(
            queue,
            format!("no file shows its consumers: {service} is a placeholder"),
        );
    }
}

/// Without traces, adds workloads for services that nothing calls.
fn workloads(system: &mut System) {
    if !system.workloads.is_empty() {
        return;
    }
    let mut called: SortedMap<String, ()> = SortedMap::default();
    for service in &system.services {
        // A service that only calls itself is called from outside.
        for (other, _) in service.calls().filter(|(other, _)| *other != service.name) {
            called.entry(other.to_owned());
        }
    }
    for (service, _) in system.queues.iter().flat_map(|queue| &queue.consumers) {
        called.entry(service.clone());
    }
    // If some services are open to the outside, the workloads are for those. A service that calls others and is
    // never called works by itself.
    let (mut asked, mut idle) = (Vec::new(), Vec::new());
    for service in &system.services {
        if !called.has(&service.name) && !service.endpoints.is_empty() {
            match service.entry || !service.callees.is_empty() {
                true => asked.push(service),
                false => idle.push(service),
            }
        }
    }
    let users = std::mem::take(&mut system.users);
    if asked.is_empty() {
        std::mem::swap(&mut asked, &mut idle);
    }
    if asked.is_empty() {
        // All call each other.
        let mut services = system.services.iter();
        asked.extend(services.find(|service| !service.endpoints.is_empty()));
    }
    let idle = idle.iter().map(|service| service.name.clone());
    let (at_start, idle): (Vec<_>, Vec<_>) = idle.partition(|name| is_called_at_startup(name));
    let mut workloads = Vec::new();
    let mut taken = UsedNames::default();
    let nothing_calls = called.is_empty() && asked.len() > 1;
    for service in asked {
        for endpoint in &service.endpoints {
            let name = match service.endpoints.len() {
                1 => format!("{}-users", service.name),
                _ => endpoint.name.clone(),
            };
            workloads.push(Workload {
                name: names::unused(&name, &mut taken),
                users: users
                    .iter()
                    .find(|(asked, _)| *asked == service.name)
                    .map(|(_, users)| users.clone()),
                service: service.name.clone(),
                endpoint: endpoint.name.clone(),
                rate: Sourced::new(
                    Rate::Constant(RATE),
                    Origin::assumed("no file gives the request rate: see --rate"),
                ),
            });
        }
    }
    system.workloads = workloads;
    if nothing_calls {
        let text = "no file shows the call graph: import traces to get it. Each service gets its own workload";
        system.note("calls", text);
    }
    let text = "are called at startup, not per request: the calls are left out. Use `discovery` to model a registry";
    system.note_list(&at_start, text);
    let text = "no file shows their callers: import traces to find them";
    system.note_list(&idle, text);
}

/// Leaves out CPU limits below a core where the times of requests were measured: they contain what the limit cost
/// already. Autoscalers need the limit, as their target is a share of it.
fn limits(system: &mut System) {
    let (mut left_out, mut twice, mut plain) = (Vec::new(), Vec::new(), Vec::new());
    for service in &mut system.services {
        let Some(cores) = &service.cores else {
            continue;
        };
        if cores.value >= 1.0 || !matches!(cores.origin, Origin::Declared(_)) {
            continue;
        }
        let text = format!("{} ({})", service.name, digits(cores.value));
        if !is_measured(service) {
            plain.push(text);
        } else if service.autoscaler.is_some() {
            twice.push(text);
        } else {
            left_out.push(text);
            service.cores = None;
        }
    }
    let text = "their CPU limits are left out: the measured times include throttling. The model underestimates it \
                    under much higher load";
    system.note_list(&left_out, text);
    let text = "CPU limits below one core throttle work in each period (`quota`). If you enter times that were \
                measured under the limit, remove `cores` and `quota`: such times include the throttling";
    system.note_list(&plain, text);
    let text = "their CPU limits count twice, as the measured times include throttling, but autoscalers need the \
                    limits. Without autoscaling, remove `cores` and `quota`";
    system.note_list(&twice, text);
}

fn is_measured(service: &Service) -> bool {
    let measured = |step: &Step| match step {
        Step::Compute(compute) => matches!(compute.origin, Origin::Measured(_)),
        Step::Choose(_) => true,
        _ => false,
    };
    service
        .endpoints
        .iter()
        .any(|endpoint| endpoint.steps.iter().any(measured))
}
