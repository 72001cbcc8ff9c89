//! Which services get requests from users, where no recording shows it, and what to ask about the others.

use sorted::{Order, SortedMap};
use system::notation::names;
use system::roles::is_front;
use system::{Origin, Service, Step, System};

/// The evidence that users call a service that no other service calls, from the weakest to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Exposure {
    /// It is stock software, such as a store or the proxy in front of one.
    Stock,
    /// Its name is that of a worker.
    Background,
    Unknown,
    CallsOthers,
    /// Developers also publish the ports of inner services.
    PublishedPort,
    /// A file routes requests to it, or it is a gateway or a front end.
    Entry,
}

fn exposure(service: &Service, has_entries: bool) -> Exposure {
    let is_front = !service.routes.is_empty() || is_front(&service.name);
    let mut steps = service
        .endpoints
        .iter()
        .flat_map(|endpoint| &endpoint.steps);
    let is_active =
        !service.callees.is_empty() || steps.any(|step| matches!(step, Step::Publish(_)));
    if service.get("external").is_some() || !service.is_application() && service.routes.is_empty() {
        Exposure::Stock
    } else if service.entry && !service.has_only_port || is_front && (service.entry || is_active) {
        Exposure::Entry
    } else if super::brokers::is_worker(service) {
        Exposure::Background
    } else if service.entry {
        Exposure::PublishedPort
    } else if is_active || is_front && !has_entries {
        Exposure::CallsOthers
    } else {
        Exposure::Unknown
    }
}

/// Whether a call comes from a robot that plays a user: it goes to a front, from a service that has no sign of users.
pub(super) fn plays_user(caller: &Service, callee: &str, system: &System) -> bool {
    is_front(callee)
        && exposure(caller, true) <= Exposure::CallsOthers
        && !system.is_named(&caller.name)
}

/// Leaves out the third parties that a mesh allows, but that nothing is known to call.
pub(super) fn remove_unused_third_parties(system: &mut System) {
    let is_used = |name: &String| {
        system.is_named(name)
            || system
                .injected
                .iter()
                .any(|fault| fault.value.contains(name))
            || system.settings.iter().any(|calls| {
                calls.to == *name
                    && calls
                        .layers
                        .iter()
                        .any(|(_, layer)| layer.origin.is_declared())
            })
    };
    let unused = system.names_of(|service| {
        service.get("external").is_some()
            && service.endpoints.is_empty()
            && !service.entry
            && !is_used(&service.name)
    });
    if unused.len() < system.services.len() {
        system
            .services
            .retain(|service| !unused.contains(&service.name));
        system.settings.retain(|calls| !unused.contains(&calls.to));
        system.note_list(
            &unused,
            "no file shows a call of this third party: it is left out",
        );
    }
}

/// Divides the services without a caller into those with the strongest evidence of users, and the others.
pub(super) fn divide<'a>(
    uncalled: Vec<&'a Service>,
    system: &System,
) -> (Vec<&'a Service>, Vec<&'a Service>) {
    let has_entries = uncalled.iter().any(|service| service.entry);
    let of = |service: &Service| {
        let has_load = system
            .users
            .iter()
            .any(|(target, _)| *target == service.name)
            || system
                .recorded
                .iter()
                .any(|rate| rate.service.as_ref() == Some(&service.name));
        let is_passive = |(to, _): &(String, _)| system.find(to).is_some_and(Service::is_passive);
        if has_load {
            Exposure::Entry
        } else if !service.routes.is_empty() && service.routes.iter().all(is_passive) {
            Exposure::Stock
        } else {
            exposure(service, has_entries)
        }
    };
    let strongest = uncalled.iter().map(|service| of(service)).max();
    uncalled
        .into_iter()
        .partition(|service| Some(of(service)) == strongest)
}

/// Marks the workload of a service as a guess, unless a file routes requests from outside to it.
pub(super) fn mark_users(service: &mut Service) {
    let why = match (service.entry, service.has_only_port) {
        (true, false) => return,
        (true, true) => "it publishes a port",
        (false, _) => "no file shows where users enter",
    };
    service.assumed_users = Some(Origin::assumed(why));
}

/// Asks for the callers of services before all else, as one that is `idle` has no effect on any result. The others have
/// users by a guess.
pub(super) fn ask_for_callers(idle: &[String], guessed: &[String], system: &mut System) {
    let all = [idle, guessed]
        .into_iter()
        .flatten()
        .filter_map(|name| system.find(name));
    let all = all.filter(|it| it.is_application() || it.keeps_data() && !it.is_registry());
    let (robots, mut others): (Vec<_>, Vec<_>) = all
        .cloned()
        .partition(|it| it.is_unexposed && !it.callees.is_empty());
    for Service { name, .. } in robots {
        let how = "It has no port, so nothing can call it. If it makes calls by itself, give it a workload.";
        system.ask(&format!("Is {name} a source of load?"), how);
    }
    others.order_by_key(|service| !service.is_application());
    let mut names = Vec::from_iter(others.into_iter().map(|service| service.name));
    if !names.is_empty() {
        let how = "No file shows it. Import traces or metrics, too, or add the calls to the model.";
        system.ask_first(&format!("Who calls {}?", names::listed(&names)), how);
    }
    names.retain(|name| idle.contains(name));
    if !names.is_empty() {
        system.open[0] = model::doubt_about_unreached(&names);
    }
}

/// Says what configuration cannot show, or which calls no recording has shown.
pub(super) fn ask_about_guesses(system: &mut System) {
    let mut calls = SortedMap::new();
    for from in &system.services {
        calls.extend(
            from.calls()
                .map(|(to, _)| ((&from.name, to), from.assumed_calls.contains_key(to))),
        );
    }
    let (guessed, all) = (
        calls.values().filter(|is_guess| **is_guess).count(),
        calls.len(),
    );
    let asked = format!("Are the guessed calls made ({guessed} of {all})");
    if system.workloads.is_empty() {
        let asked = if guessed > 0 {
            &asked
        } else {
            "Are calls missing"
        };
        let text =
            format!("{asked}, how long do requests take, and which policies are in the code?");
        system.ask_first(
            &text,
            "Traces would help most. Configuration cannot show it.",
        );
    } else if guessed > 0 {
        system.ask(
            &(asked + "?"),
            "No recording shows them. Remove any that are not.",
        );
    }
}

/// Asks about the calls whose evidence was too weak, and that nothing else has shown since.
pub(super) fn ask_about_calls(system: &mut System) {
    // The routes of a gateway say better than any guess which applications it calls.
    let applications = system.names_of(Service::is_application);
    for Service {
        name,
        callees,
        routes,
        ..
    } in system
        .services
        .iter_mut()
        .filter(|service| !service.routes.is_empty())
    {
        let guesses = callees.extract_if(.., |callee| {
            callee.origin.is_assumed()
                && applications.contains(&callee.value)
                && routes.iter().all(|(to, _)| *to != callee.value)
        });
        system
            .possible_calls
            .extend(guesses.map(|callee| (name.clone(), callee.value)));
    }
    let mut open = Vec::from_iter(std::mem::take(&mut system.possible_calls));
    open.retain(|(from, to)| {
        system
            .find(from)
            .is_some_and(|from| !from.is_traced() && !from.names(to))
    });
    for calls in open.chunk_by(|one, other| one.0 == other.0) {
        let callees = Vec::from_iter(calls.iter().map(|(_, to)| &**to));
        let how = "Its files only hint at it, so the model has no such call. Import traces, too, or add the call.";
        system.ask(
            &format!("Does {} call {}?", calls[0].0, names::listed(&callees)),
            how,
        );
    }
}
