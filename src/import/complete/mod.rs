//! Adds what a model needs and no file says: endpoints of services that were only configured, consumers, and
//! workloads. Every guess is marked as one.

mod backlogs;
mod brokers;
mod clients;
mod concurrency;
mod contradictions;
mod cpu_time;
pub mod cycles;
mod entries;
mod eureka;
mod flow;
mod hedges;
mod holding;
mod http_check;
mod kafka;
mod machines;
mod pools;
mod proxied;
mod rates;
mod splits;
mod startup;
mod tested;
mod unmatched;

pub(crate) use concurrency::SEE_CPU;
pub use cpu_time::least_work;
pub(crate) use cpu_time::work;

use sorted::SortedSet;
use system::notation::names::{self, UsedNames};
use system::roles::is_called_at_startup;
use system::{Endpoint, Origin, Queue, Rate, Sourced, Step, System, Workload};

/// The work of a request if nothing is known about it, at an instance with a whole core. One with less is taken to
/// have less to do.
const WORK_NS: f64 = 10e6;
/// The requests per second at each entry if nothing is known about them.
const RATE: f64 = 10.0;

/// Completes a system so that it can run, and notes what contradicts itself. `rate` and `workers` are the user's.
pub(crate) fn complete(rate: Option<f64>, workers: Option<u32>, system: &mut System) {
    for runtime in system.services.iter_mut().map(|it| &mut it.runtime) {
        if let (None, Some(language)) = (&runtime.language, runtime.configured_language) {
            runtime.add_language(language, "settings");
        }
    }
    entries::remove_unused_third_parties(system);
    hedges::add(system);
    proxied::insert(system);
    for at in 0..system.settings.len() {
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
    entries::ask_about_calls(system);
    let cluster = kafka::find_cluster(system);
    let producers = brokers::add_queues(system);
    cycles::cut_through_queues(&producers, system);
    configured_services(system);
    brokers::publish(producers, system);
    cycles::cut(system);
    consumers(system);
    if let Some(cluster) = cluster {
        cluster.configure_queues(system);
    }
    backlogs::find_queues(system);
    http_check::find_endpoints(system);
    startup::add(system);
    entries::ask_about_guesses(system);
    workloads(rate, system);
    splits::apply(system);
    rates::apply(system);
    eureka::add(system);
    tested::bound_guesses(system);
    let flow = flow::Flow::new(system);
    unmatched::place(&flow, system);
    clients::add(system);
    // A timeout of 0 that is left stands for none. It has kept the caller's default away.
    for settings in &mut system.settings {
        settings
            .layers
            .retain(|(_, layer)| layer.value != "timeout: 0s");
    }
    if system.settings.is_empty() {
        let text = "no setting for failure handling was read: the model has no timeouts or retries";
        system.note("policies", text);
    }
    pools::add(&flow, system);
    cpu_time::add(system);
    machines::add(system);
    concurrency::add(workers, system);
    machines::add_requests(system);
    contradictions::check(system);
}

/// Adds an endpoint to services that no trace shows, with the calls that their configuration implies.
fn configured_services(system: &mut System) {
    let without_cycles = cycles::acyclic_links(system);
    let silent: Vec<usize> = (0..system.services.len())
        .filter(|at| !system.services[*at].is_traced())
        .collect();
    // All endpoints first, so that they can call each other.
    for at in &silent {
        let service = &mut system.services[*at];
        let cores = (service.cores.as_ref()).map_or(1.0, |cores| cores.value.min(1.0));
        service.mark_guesses(|_| true);
        // Redis and PgBouncer serve all their callers on one core, as they do as little for a request as a proxy.
        let is_light_store = !service.takes_requests() && service.runtime.is_event_loop();
        let is_light = is_light_store || !service.routes.is_empty();
        let work = if is_light { proxied::WORK_NS } else { WORK_NS };
        let endpoints = &mut service.endpoints;
        if endpoints.is_empty() {
            endpoints.push(Endpoint::new("request".into(), Vec::new()));
        }
        for endpoint in endpoints {
            let origin = Origin::assumed("no trace shows this service");
            endpoint.steps.push(Step::work(work * cores, origin));
        }
    }
    for at in silent {
        let (mut links, mut routes, mut all_weighted) = (Vec::new(), Vec::new(), true);
        for link in &without_cycles[at] {
            let Some(endpoint) = system.service(link).endpoints.first() else {
                continue;
            };
            let call = Step::call(link, &endpoint.name);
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
        let work = Step::work(WORK_NS, Origin::assumed("no consumer was recorded"));
        let endpoint = Endpoint::new("request".into(), vec![work]);
        system.service(&service).endpoints.push(endpoint);
        system.note(
            queue,
            format!("no file shows its consumers: {service} is a placeholder"),
        );
    }
}

/// Without traces, adds workloads for services that nothing calls. They share `rate`, if the user has said it.
fn workloads(rate: Option<f64>, system: &mut System) {
    if !system.workloads.is_empty() {
        return;
    }
    let mut called: SortedSet<String> = SortedSet::new();
    for service in &system.services {
        // A service that only calls itself is called from outside.
        for (other, _) in service.calls().filter(|(other, _)| {
            *other != service.name && !entries::plays_user(service, other, system)
        }) {
            called.insert(other.to_owned());
        }
    }
    for (service, _) in system.queues.iter().flat_map(|queue| &queue.consumers) {
        called.insert(service.clone());
    }
    // The routes of a mesh's gateway are settings of users.
    let routed = system
        .settings
        .iter()
        .filter(|calls| calls.from.as_deref() == Some(""));
    let routed = Vec::from_iter(
        routed
            .map(|calls| &calls.to)
            .filter(|to| system.find(to).is_some_and(|to| to.entry)),
    );
    let uncalled = system.services.iter().filter(|service| {
        let has_users = routed.contains(&&service.name) || !called.contains(&service.name);
        has_users && !service.endpoints.is_empty() && !service.is_broker
    });
    let (mut asked, idle) = entries::divide(uncalled.collect(), system);
    let users = std::mem::take(&mut system.users);
    // One service without a caller is the entry; of several, some may be called by the others.
    let guessed = asked
        .iter()
        .filter(|service| asked.len() > 1 && !service.entry);
    let guessed = Vec::from_iter(guessed.map(|service| service.name.clone()));
    if asked.is_empty() {
        // All call each other.
        let mut services = system.services.iter();
        asked.extend(services.find(|service| !service.endpoints.is_empty()));
    }
    let idle = idle.iter().map(|service| service.name.clone());
    let (mut at_start, idle): (Vec<_>, Vec<_>) = idle.partition(|name| is_called_at_startup(name));
    let mut workloads = Vec::new();
    let mut taken = UsedNames::default();
    let nothing_calls = called.is_empty() && asked.len() > 1;
    let count: usize = asked.iter().map(|service| service.endpoints.len()).sum();
    let (each, origin) = match rate {
        Some(rate) if count == 1 => (rate, Origin::Declared("--rate".into())),
        Some(rate) => (
            rate / count as f64,
            Origin::assumed("an equal share of --rate"),
        ),
        None => (
            RATE,
            Origin::assumed("no file gives the request rate: see --rate"),
        ),
    };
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
                    .find(|(asked, _)| *asked == service.name && rate.is_none())
                    .map(|(_, users)| users.clone()),
                service: service.name.clone(),
                endpoint: endpoint.name.clone(),
                rate: Sourced::new(Rate::Constant(each), origin.clone()),
            });
        }
    }
    for workload in workloads.iter().filter(|workload| workload.users.is_none()) {
        entries::mark_users(system.service(&workload.service));
    }
    system.workloads = workloads;
    if nothing_calls {
        let text = "no file shows the call graph: import traces to get it. Each service gets its own workload";
        system.note("calls", text);
    }
    let text = "are called at startup, not per request: the calls are left out. Use `discovery` to model a registry";
    at_start.retain(|name| {
        !system
            .service(name)
            .eureka
            .as_ref()
            .is_some_and(|eureka| eureka.seems_server)
    });
    system.note_list(&at_start, text);
    let text = "no file shows their callers: import traces to find them";
    system.note_list(&idle, text);
    entries::ask_for_callers(&idle, &guessed, system);
}
