//! Which parts of a model are connected, by the steps of its handlers.

use model::{CallSite, Model, Step, Target, call_sites, participant_calls};
use policy::config::LayerConfig;
use record::{Link, LinkKind, Node, NodeKind, Topology};
use sorted::SortedSet;
use std::collections::{BTreeMap, BTreeSet};

/// The parts of a model and their connections.
pub fn topology(model: &Model) -> Topology {
    // A remote read has two links: the call of its owner, and the data from its store.
    let calling = model.with_reads_as_calls();
    let nodes = nodes(model);
    // The positions of the parts among the nodes, which begin with the workloads.
    let service = |s: usize| model.workloads.len() + s;
    let queue = |q: usize| service(model.services.len()) + q;
    let store = |s: usize| queue(model.queues.len()) + s;
    // By ends and kind: the calls of the connection.
    let mut links: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    let mut link = |from: usize, to, kind, call: Option<Target>| {
        let name = call.map(|it| format!("{}->{}", nodes[from].name, calling.target_name(it)));
        links.entry((from, to, kind)).or_default().extend(name);
    };
    let of_workloads = model
        .workloads
        .iter()
        .map(|it| model.with_fallbacks(&model.policies, it.target, it.policy));
    let of_services = calling.services.iter().map(|it| calling.calls_of(it));
    for (at, calls) in of_workloads.chain(of_services).enumerate() {
        for (target, _) in calls {
            link(at, service(target.service), LinkKind::Call, Some(target));
        }
    }
    for (at, own) in (service(0)..).zip(&model.services) {
        for step in steps(own) {
            match step {
                Step::Read { table, .. } => link(store(table.store), at, LinkKind::Read, None),
                Step::Write { table, .. } => link(at, store(table.store), LinkKind::Write, None),
                Step::Publish(to) => link(at, queue(*to), LinkKind::Publish, None),
                Step::Transaction(transaction) => {
                    for one in &transaction.participants {
                        let (caller, targets) =
                            participant_calls(model, at - service(0), transaction, one);
                        for target in targets {
                            link(
                                service(caller),
                                service(target.service),
                                LinkKind::Transaction,
                                Some(target),
                            );
                        }
                    }
                }
                _ => {}
            }
        }
    }
    for (at, own) in (queue(0)..).zip(&model.queues) {
        for consumer in &own.consumers {
            link(at, service(consumer.service), LinkKind::Consume, None);
        }
        if let Some(dead) = own.dead_letter {
            link(at, queue(dead), LinkKind::DeadLetter, None);
        }
    }
    let links = Vec::from_iter(links.into_iter().map(|((from, to, kind), edges)| Link {
        from,
        to,
        kind,
        edges: Vec::from_iter(edges),
    }));
    Topology { nodes, links }
}

fn nodes(model: &Model) -> Vec<Node> {
    let node = |name: &str, kind, count| Node {
        name: name.to_owned(),
        kind,
        count,
        zones: Vec::new(),
    };
    let (workloads, services) = (model.workloads.iter(), model.services.iter());
    let (queues, stores) = (model.queues.iter(), model.stores.iter());
    workloads
        .map(|w| node(&w.name, NodeKind::Workload, 1))
        .chain(services.zip(zones(model)).map(|(s, zones)| Node {
            zones,
            ..node(&s.name, NodeKind::Service, s.instances)
        }))
        .chain(queues.map(|q| node(&q.name, NodeKind::Queue, q.partitions)))
        .chain(stores.map(|s| node(&s.name, NodeKind::Store, s.replicas)))
        .collect()
}

/// By service: the names of the zones of its instances, if the model has several.
fn zones(model: &Model) -> Vec<Vec<String>> {
    let services = model.services.iter().zip(model.places());
    let zones = services.map(|(service, places)| {
        let places = places
            .into_iter()
            .take(service.instances as usize)
            .flatten();
        let zones: SortedSet<usize> = places.map(|(zone, _)| zone).collect();
        let names = zones.into_iter().map(|zone| model.zones[zone].name.clone());
        names.filter(|_| model.zones.len() > 1).collect()
    });
    zones.collect()
}

/// All steps of all endpoints of a service, also those within others.
pub fn steps(service: &model::Service) -> impl Iterator<Item = &Step> {
    let mut all = Vec::new();
    for endpoint in &service.endpoints {
        Step::walk(&endpoint.steps, &mut |step| all.push(step));
    }
    all.into_iter()
}

/// By edge, where it is above 1: the most attempts that a call can make, in any version and configuration.
pub(crate) fn max_attempts(model: &Model) -> BTreeMap<String, u32> {
    let mut most = BTreeMap::new();
    for site in call_sites(model) {
        let instances = model.services[site.target.service].max_replicas();
        if let Some(attempts @ 2..) = site
            .policy_in(model)
            .map(|policy| policy.max_attempts(instances) as u32)
        {
            let (caller, target) = (site.caller.name(model), model.target_name(site.target));
            let known = most.entry(format!("{caller}->{target}")).or_default();
            *known = attempts.max(*known);
        }
    }
    most
}

pub fn has_cache(model: &Model) -> bool {
    let mut all = model.services.iter().flat_map(steps);
    all.any(|step| matches!(step, Step::Cache(_)))
}

/// Whether the policy of a call has a `fallback`.
pub fn falls_back(model: &Model, site: &CallSite) -> bool {
    let mut layers = site
        .policy_in(model)
        .into_iter()
        .flat_map(|policy| &policy.config.layers);
    layers.any(|layer| matches!(layer, LayerConfig::Fallback(_)))
}
