//! Cycles of calls that would never end. Configuration has them where services know each other's addresses; traces
//! only with parts of other traces, or repeated identifiers.

use super::brokers::Producer;
use sorted::{Order, SortedMap, SortedSet};
use system::{Sourced, Step, System};

type EndpointName = (String, String);

/// Leaves out the calls that close a cycle from which no request would come back.
pub fn cut(system: &mut System) {
    let mut positions: SortedMap<EndpointName, usize> = SortedMap::new();
    let mut calls = Vec::new();
    for service in &system.services {
        for endpoint in &service.endpoints {
            positions.insert((service.name.clone(), endpoint.name.clone()), calls.len());
            let certain = Step::calls(&endpoint.steps, always_runs).into_iter();
            let owned = |(service, endpoint): (&str, &str)| (service.into(), endpoint.into());
            calls.push(certain.map(owned).collect());
        }
    }
    for (from, to) in closing(&calls, &positions) {
        let mut endpoints = system
            .services
            .iter_mut()
            .flat_map(|service| service.endpoints.iter_mut().map(|one| (&service.name, one)));
        let Some((service, endpoint)) = endpoints.nth(from) else {
            continue;
        };
        remove(&mut endpoint.steps, &to);
        let about = format!("{service}.{}", endpoint.name);
        let text = format!(
            "calls {}.{}, which always leads back to it, so the call is left out: the trace is incomplete",
            to.0, to.1
        );
        system.note(about, text);
    }
}

/// Whether each request runs all that is in a step.
fn always_runs(step: &Step) -> bool {
    match step {
        Step::Repeat(times, _) => *times > 0,
        Step::Choose(ways) => ways.len() == 1,
        _ => true,
    }
}

/// The calls that lead back to an endpoint on the way to them, found depth first.
fn closing(
    calls: &[Vec<EndpointName>],
    positions: &SortedMap<EndpointName, usize>,
) -> Vec<(usize, EndpointName)> {
    #[derive(Clone, Copy, PartialEq)]
    enum CycleSearch {
        Unvisited,
        OnPath,
        Done,
    }
    let mut seen = vec![CycleSearch::Unvisited; calls.len()];
    let mut found = Vec::new();
    for start in 0..calls.len() {
        // Each with the number of its calls that have been followed.
        let mut path = vec![(start, 0)];
        while let Some((at, followed)) = path.last_mut() {
            let at = *at;
            if *followed == 0 {
                if seen[at] == CycleSearch::Done {
                    path.pop();
                    continue;
                }
                seen[at] = CycleSearch::OnPath;
            }
            let Some(to) = calls[at].get(*followed) else {
                seen[at] = CycleSearch::Done;
                path.pop();
                continue;
            };
            *followed += 1;
            match positions.get(to).map(|next| (*next, seen[*next])) {
                Some((_, CycleSearch::OnPath)) => found.push((at, to.clone())),
                Some((next, CycleSearch::Unvisited)) => path.push((next, 0)),
                _ => {}
            }
        }
    }
    found
}

fn remove(steps: &mut Vec<Step>, to: &EndpointName) {
    steps.retain_mut(|step| match step {
        Step::Call {
            service, endpoint, ..
        } => (&*service, &*endpoint) != (&to.0, &to.1),
        Step::Parallel(branches) => {
            branches.iter_mut().for_each(|branch| remove(branch, to));
            branches.retain(|branch| !branch.is_empty());
            !branches.is_empty()
        }
        Step::Repeat(_, body) | Step::Hold(_, body) => {
            remove(body, to);
            !body.is_empty()
        }
        Step::Choose(ways) => {
            ways.iter_mut().for_each(|(_, path)| remove(path, to));
            true
        }
        _ => true,
    });
}

/// The links of each service, without those that would send a request in a cycle.
pub(crate) fn acyclic_links(system: &mut System) -> Vec<Vec<String>> {
    let mut positions: SortedMap<String, usize> = SortedMap::new();
    for (at, service) in system.services.iter().enumerate() {
        positions.insert(service.name.clone(), at);
    }
    let mut kept: Vec<Vec<usize>> = vec![Vec::new(); system.services.len()];
    let mut names: Vec<Vec<String>> = vec![Vec::new(); system.services.len()];
    let mut is_called = vec![false; system.services.len()];
    // What a proxy passes on is certain; what others are told of may be for their start only.
    let mut links = Vec::new();
    for (from, service) in system.services.iter().enumerate() {
        for link in &service.callees {
            links.push((!service.passes_to(&link.value), from, link.value.clone()));
        }
    }
    links.order_by_key(|(is_other, _, _)| *is_other);
    for (_, from, to) in links {
        let Some(place) = positions.get(&to) else {
            continue;
        };
        // Only a service that is called can be reached again.
        if (is_called[from] || from == *place) && leads_to(&kept, *place, from) {
            let text = format!(
                "refers to {to}, which calls it back: this call would create a cycle, and is left out"
            );
            system.note(system.services[from].name.clone(), text);
        } else {
            kept[from].push(*place);
            is_called[*place] = true;
            names[from].push(to);
        }
    }
    names
}

/// Leaves out the configured calls by which a consumer would fill its own queue again, so that no message ever ends.
pub(crate) fn cut_through_queues(producers: &[Producer], system: &mut System) {
    let names = system.names_of(|_| true);
    let positions = SortedMap::from_iter(names.iter().zip(0..));
    let position = |name: &String| positions.get(name).copied();
    let mut links = vec![Vec::new(); names.len()];
    let mut deliveries = Vec::new();
    for Producer { service, queue } in producers {
        let own = system.queues.iter().filter(|own| own.name == *queue);
        let consumers = own.flat_map(|queue| &queue.consumers);
        deliveries.extend(
            consumers.filter_map(|(consumer, _)| position(service).zip(position(consumer))),
        );
    }
    for (service, links) in system.services.iter().zip(&mut links) {
        links.extend(
            service
                .callees
                .iter()
                .filter_map(|callee| position(&callee.value)),
        );
    }
    for (producer, consumer) in &deliveries {
        links[*producer].push(*consumer);
    }
    for (producer, consumer) in deliveries {
        let leads_back = |callee: &mut Sourced<String>| {
            position(&callee.value).is_some_and(|callee| leads_to(&links, callee, producer))
        };
        for callee in Vec::from_iter(system.services[consumer].callees.extract_if(.., leads_back)) {
            let text = format!(
                "its call of {} is left out, because each message would cause another one. Import traces, too",
                callee.value
            );
            system.doubt(&names[consumer], text);
        }
    }
}

fn leads_to(links: &[Vec<usize>], from: usize, to: usize) -> bool {
    let mut seen = SortedSet::new();
    let mut inside = vec![from];
    while let Some(at) = inside.pop() {
        if at == to {
            return true;
        }
        if seen.insert(at) {
            inside.extend(&links[at]);
        }
    }
    false
}
