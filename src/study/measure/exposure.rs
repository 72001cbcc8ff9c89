//! What a fault hits, and which workloads call that. The damage to all others is a cascade.

use model::{
    CallSite, Caller, Event, EventId, FaultKind, Model, Place, ServiceId, call_sites, timeline,
};
use sorted::{SortedMap, SortedSet};

/// The faults of a model, and its call graph.
pub(crate) struct Exposure {
    /// Everything that is scheduled and is not a load.
    pub(super) events: Vec<(Event, Hit)>,
    /// By service: the edges that lead to it.
    pub(super) edges: Vec<Vec<usize>>,
    /// By service: the edges of its own calls, each with its callee.
    pub(super) calls: Vec<Vec<(usize, usize)>>,
    /// By service: the workloads whose requests cause its load.
    pub(super) users: Vec<Vec<usize>>,
}

/// The services and workloads that a fault affects directly.
#[derive(Default)]
pub struct Hit {
    pub(crate) services: SortedSet<ServiceId>,
    /// Those that it names, and those that wait for one of the services.
    pub workloads: SortedSet<usize>,
}

impl Exposure {
    /// `edge_names` are those of its world.
    pub(super) fn of(model: &Model, edge_names: &[String]) -> Self {
        let sites = call_sites(&model.with_reads_as_calls());
        let events = timeline(model)
            .into_iter()
            .filter(|event| !event.id.is_load());
        let ids = SortedMap::from_iter(
            model
                .services
                .iter()
                .map(|service| &*service.name)
                .zip(0usize..),
        );
        let mut edges = vec![Vec::new(); model.services.len()];
        let (mut users, mut calls) = (edges.clone(), vec![Vec::new(); edges.len()]);
        for (edge, name) in edge_names.iter().enumerate() {
            if let Some(&service) = ids.get(record::edge::callee(name)) {
                edges[service].push(edge);
                // The edges of workloads come first, and a workload may be named like a service.
                let caller = ids.get(record::edge::caller(name));
                if let Some(&caller) = caller.filter(|_| edge >= model.workloads.len()) {
                    calls[caller].push((edge, service));
                }
            }
        }
        let callees = links(
            sites
                .iter()
                .map(|site| (site.caller, Caller::Endpoint(site.target))),
        );
        for workload in 0..model.workloads.len() {
            let reached = closure(&callees, vec![Caller::Workload(workload)]);
            for service in SortedSet::from_iter(reached.into_iter().filter_map(Caller::service)) {
                users[service].push(workload);
            }
        }
        let with_hit = |event| {
            let hit = Hit::of(model, &event, &sites);
            (event, hit)
        };
        Self {
            events: events.map(with_hit).collect(),
            edges,
            calls,
            users,
        }
    }
}

impl Hit {
    /// Requests wait for the targets of these calls; when they publish, only for the broker.
    pub fn of(model: &Model, event: &Event, sites: &[CallSite]) -> Self {
        let mut hit = Self::default();
        for place in places(model, event) {
            match place {
                Place::Workload(workload) => hit.workloads.extend([workload]),
                Place::Service(service) | Place::Instance(service, _) => {
                    hit.services.extend([service])
                }
                _ => hit.services.extend(
                    model
                        .instances_at(place)
                        .into_iter()
                        .map(|(service, ..)| service),
                ),
            }
        }
        let is_hit = |site: &&CallSite| {
            let awaited = site
                .kind
                .queue()
                .map_or(Some(site.target.service), |queue| {
                    model.queues[queue].broker
                });
            awaited.is_some_and(|service| hit.services.contains(&service))
        };
        let calls = sites.iter().filter(|site| site.kind.queue().is_none());
        let callers = links(calls.map(|site| (Caller::Endpoint(site.target), site.caller)));
        for caller in closure(
            &callers,
            sites
                .iter()
                .filter(is_hit)
                .map(|site| site.caller)
                .collect(),
        ) {
            if let Caller::Workload(workload) = caller {
                hit.workloads.insert(workload);
            }
        }
        hit
    }
}

/// The workloads whose requests lead to messages in a queue.
pub fn publishers(model: &Model, queue: usize) -> impl Iterator<Item = usize> {
    let sites = call_sites(model);
    let callers = links(
        sites
            .iter()
            .map(|site| (Caller::Endpoint(site.target), site.caller)),
    );
    let direct = sites
        .iter()
        .filter(|site| site.kind.queue() == Some(queue))
        .map(|site| site.caller);
    let all = closure(&callers, direct.collect());
    (0..model.workloads.len()).filter(move |workload| all.contains(&Caller::Workload(*workload)))
}

/// All services, if an event names none.
fn places(model: &Model, event: &Event) -> Vec<Place> {
    let named = match event.id {
        EventId::Fault(number) => match &model.faults[number].kind {
            FaultKind::Surge { workload, .. } => Some(Place::Workload(*workload)),
            FaultKind::Partition { groups, .. } => return groups.concat(),
            FaultKind::Latency { from, to, .. } | FaultKind::Loss { from, to, .. } => to.or(*from),
            kind => kind.place(),
        },
        EventId::Purge(_) => return Vec::new(),
        _ => None,
    };
    match named.or(event.target.map(Place::Service)) {
        Some(place) => vec![place],
        None => (0..model.services.len()).map(Place::Service).collect(),
    }
}

type Links = SortedMap<Caller, Vec<Caller>>;

fn links(pairs: impl Iterator<Item = (Caller, Caller)>) -> Links {
    let mut links = Links::new();
    pairs.for_each(|(from, to)| links.entry(from).or_default().push(to));
    links
}

/// The callers in `open`, and all that can be reached from them.
fn closure(links: &Links, mut open: Vec<Caller>) -> SortedSet<Caller> {
    let mut seen = SortedSet::new();
    while let Some(next) = open.pop() {
        if seen.insert(next) {
            open.extend(links.get(&next).into_iter().flatten());
        }
    }
    seen
}
