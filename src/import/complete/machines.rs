//! Which services share a machine, and how many cores it has. Each machine becomes a zone of the model. What neither
//! files nor traces say is written as an assumption with its range.

use sorted::{SortedMap, SortedSet};
use system::machines::{Kind, Machine, Placement, Room, Zone};
use system::notation::{digits, guess, names};
use system::{Origin, Service, Sourced, System};

/// The cores of a large machine.
pub(crate) const LARGE: f64 = 64.0;
/// Those of a usual host.
const USUAL: f64 = 8.0;
/// Above this utilization, requests meet so often that twice the cores would have shown.
const BUSY: f64 = 0.6;
/// A core with two hardware threads looks much like one without, and does about so many times its work.
const WITH_HYPERTHREADS: f64 = 1.25;
/// The most nodes that a zone of a model may have.
const MAX_NODES: u32 = 10_000;
/// The zone of the services that run on none of the known machines.
const ELSEWHERE: &str = "elsewhere";
const ANY_NODE: &str = "Kubernetes may take any node";
const SEE_CORES: &str = "nproc on the machine, or its Node object";
/// A node counts as unreachable after 50 s (`--node-monitor-grace-period`), which pods tolerate for another 300 s
/// (`--default-unreachable-toleration-seconds`).
const EVICTION: &str = "350s";

/// Makes zones of the machines, and puts each service into its own.
pub(crate) fn add(system: &mut System) {
    for service in system
        .services
        .iter_mut()
        .filter(|one| one.get("external").is_some())
    {
        (service.is_third_party, service.placement) = (true, Placement::default());
    }
    place_on_nodes(system);
    let requests = |one: &Service| one.placement.cpu.is_some() || one.placement.memory.is_some();
    if system.machines.is_empty() && system.services.iter().any(requests) {
        system.place_anywhere();
    }
    let services = &system.services;
    let is_used = |machine: &Machine| {
        services
            .iter()
            .any(|one| one.placement.is_on(&machine.name))
    };
    // A node that is free has room for the pods of others.
    let has_pods = (system.machines.iter()).any(|machine| machine.is_node() && is_used(machine));
    (system.machines).retain(|machine| is_used(machine) || has_pods && machine.is_node());
    if system.machines.is_empty() {
        let names = system.names_of(|one| one.placement.is_scheduled);
        let text = "no file shows their nodes, so no instance takes CPU from another: add `nodes` to `kubectl get`";
        system.note_list(&names, text);
        return;
    }
    for machine in system.machines.clone() {
        if let (Kind::Host, Some(cores)) = (&machine.kind, &machine.cores) {
            fit_requests(&machine.name, cores.value, system);
        }
    }
    add_zones(system);
    let mut elsewhere = 0;
    let is_off = |one: &Service| {
        one.placement.may_be_elsewhere || one.placement.machines.is_none() && !one.is_third_party
    };
    let zones = system.zones.len() + usize::from(system.services.iter().any(is_off));
    let mut taken = system
        .zones
        .iter()
        .map(|zone| (zone.name.clone(), 0))
        .collect();
    let other = names::unused(ELSEWHERE, &mut taken);
    for service in &mut system.services {
        let Some(Sourced { value, origin }) = service.placement.machines.clone() else {
            if service.get("external").is_some() {
                continue;
            } else if service.is_third_party {
                service.set(
                    "external",
                    true,
                    Origin::assumed("only its callers show it"),
                );
            } else {
                elsewhere = service
                    .instance_count()
                    .saturating_add(elsewhere)
                    .min(MAX_NODES);
                service.set("zone", &other, Origin::assumed("nothing shows its machine"));
            }
            continue;
        };
        let all = system.machines.iter().zip(&system.zones);
        let own = all.filter(|(machine, _)| value.contains(&machine.name));
        let (on, off): (Vec<_>, Vec<_>) =
            (system.machines.iter().filter(|machine| machine.is_node()))
                .partition(|node| value.contains(&node.name));
        if !on.is_empty() && !off.is_empty() && service.get("reschedule").is_none() {
            service.set("reschedule", "any_zone", Origin::Default(ANY_NODE.into()));
        }
        match &*Vec::from_iter(own.map(|(_, zone)| &*zone.name)) {
            [host] if service.placement.may_be_elsewhere && origin.is_assumed() => {
                elsewhere = service
                    .instance_count()
                    .saturating_add(elsewhere)
                    .min(MAX_NODES);
                // It most likely shares the host if requests are known to compete there.
                let is_crowded = system
                    .machines
                    .iter()
                    .any(|machine| machine.cores.is_some());
                let [likely, possible] = if is_crowded {
                    [*host, &other]
                } else {
                    [&other, *host]
                };
                service.set(
                    "zone",
                    guess::one_of(likely, possible, "the machine that it runs on"),
                    origin,
                );
            }
            own if own.len() == zones => {}
            [only] => service.set("zone", only, origin),
            own => service.set("zones", format!("[{}]", own.join(", ")), origin),
        }
    }
    if elsewhere > 0 {
        let origin = Origin::assumed("one for each instance, without a limit of cores");
        let keys = vec![("nodes", Sourced::new(elsewhere.to_string(), origin))];
        system.zones.push(Zone { name: other, keys });
    }
}

/// Joins the nodes of one size and availability zone, and lets the pods whose nodes are unknown, or whose number changes,
/// run on any. Unless the cluster has several availability zones, each node with known pods stays apart.
fn place_on_nodes(system: &mut System) {
    let (nodes, others): (Vec<_>, _) = system.machines.drain(..).partition(Machine::is_node);
    system.machines = others;
    let label = |node: &Machine| match &node.kind {
        Kind::Node(zone) => zone.clone(),
        _ => None,
    };
    let has_zones = SortedSet::from_iter(nodes.iter().filter_map(label)).len() > 1;
    let is_used = |node: &Machine| {
        let mut services = system.services.iter();
        services.any(|service| service.placement.is_on(&node.name))
    };
    let (mut pools, alike): (Vec<_>, Vec<_>) = nodes
        .into_iter()
        .partition(|node| is_used(node) && !(has_zones && label(node).is_some()));
    let joins_pods = alike.iter().any(is_used);
    let mut taken = names::UsedNames::from_iter(pools.iter().map(|node| (node.name.clone(), 0)));
    let (apart, mut pool_of) = (pools.len(), SortedMap::new());
    let size = |node: &Machine| {
        let cores = node.cores.as_ref().map(|cores| cores.value);
        let pods = node.max_pods.as_ref().map(|pods| pods.value);
        (label(node), cores, node.memory.clone(), pods)
    };
    for node in alike {
        if let Some(pool) = (pools[apart..].iter_mut()).find(|pool| size(pool) == size(&node)) {
            pool.nodes += 1;
            pool.reserved.add(1.0, node.reserved);
            pool_of.insert(node.name, pool.name.clone());
        } else {
            let name = names::unused(label(&node).as_deref().unwrap_or("cluster"), &mut taken);
            pool_of.insert(node.name.clone(), name.clone());
            pools.push(Machine { name, ..node });
        }
    }
    let all = Vec::from_iter(pools.iter().map(|pool| pool.name.clone()));
    for service in system.services.iter_mut().filter(|_| !all.is_empty()) {
        let placement = &mut service.placement;
        if placement.is_scheduled && (placement.machines.is_none() || service.autoscaler.is_some())
        {
            placement.machines = Some(Sourced::new(all.clone(), Origin::Default(ANY_NODE.into())));
        } else if let Some(Sourced { value, origin }) = placement.machines.take() {
            for node in &value {
                placement.add(pool_of.get(node).unwrap_or(node), origin.clone());
            }
        }
    }
    if joins_pods {
        let text =
            "pods keep their availability zones, but the model chooses their nodes within these";
        system.note_list(&all[apart..], text);
    }
    system.machines.extend(pools);
}

/// The services on a machine, each with the share of its instances that is there.
fn guests<'a>(machine: &'a str, system: &'a System) -> impl Iterator<Item = (&'a Service, f64)> {
    let here = system
        .services
        .iter()
        .filter(|one| one.placement.is_on(machine));
    here.map(|service| {
        let machines = service.placement.machines.as_ref();
        (
            service,
            1.0 / machines.map_or(1, |all| all.value.len()) as f64,
        )
    })
}

/// The cores that the instances on a machine request, with as many as autoscalers may start.
fn requested(machine: &str, system: &System) -> f64 {
    let of = |(service, share): (&Service, f64)| {
        let most = service.autoscaler.as_ref().map_or(0, |it| it.value.max);
        let instances = (f64::from(most.max(service.instance_count())) * share).ceil();
        instances * service.placement.cpu.as_ref().map_or(0.0, |cpu| cpu.value)
    };
    guests(machine, system).map(of).sum()
}

/// A host refuses no container: there, requests are only weights. In the model they must fit.
fn fit_requests(machine: &str, cores: f64, system: &mut System) {
    if requested(machine, system) <= cores {
        return;
    }
    for service in system.services_on(machine) {
        let usual = Sourced::new(1.0, Origin::Default("the weight of a container".into()));
        service.placement.cpu.get_or_insert(usual);
    }
    // With room for as many instances again.
    let factor = cores / requested(machine, system) / 2.0;
    for service in system.services_on(machine) {
        (service.placement.cpu.iter_mut()).for_each(|cpu| cpu.value *= factor);
    }
    let text = "its containers request more CPU than it has: `requests` are scaled down, and keep their proportions";
    system.note(machine, text);
}

/// Writes the requests of all services, once their `cores` are known: the model allows no request above them.
pub(crate) fn add_requests(system: &mut System) {
    let mut lowered = Vec::new();
    for service in &mut system.services {
        let most = service
            .get("cores")
            .and_then(|cores| guess::lowest(&cores.value));
        if let (Some(cpu), Some(most)) = (&mut service.placement.cpu, most)
            && cpu.value > most
        {
            cpu.value = most;
            lowered.push(service.name.clone());
        }
        write_requests(service);
    }
    let text = "request more CPU than their main container can use: in the model, they request their `cores`";
    system.note_list(&lowered, text);
}

/// A model takes requests in whole thousandths of a core.
fn millicores(cores: f64) -> String {
    digits((cores * 1e3).round().max(1.0) / 1e3)
}

fn write_requests(service: &mut Service) {
    let Placement { cpu, memory, .. } = service.placement.clone();
    let keys = [
        cpu.map(|cpu| (format!("cpu: {}", millicores(cpu.value)), cpu.origin)),
        memory.map(|memory| (format!("memory: {}", memory.value), memory.origin)),
    ];
    let (texts, origins): (Vec<_>, Vec<_>) = keys.into_iter().flatten().unzip();
    if let Some(origin) = origins.into_iter().next() {
        service.set("requests", format!("{{{}}}", texts.join(", ")), origin);
    }
}

/// The cores that the services on a machine have used, by their metrics or else by their spans.
fn used_cores(machine: &Machine, system: &System) -> f64 {
    let rate = system.rate();
    let used = |(service, share): (&Service, f64)| {
        let traced = service.load.working * rate * service.cpu.likely(service.is_store);
        share * service.cpu_used.as_ref().map_or(traced, |used| used.value)
    };
    guests(&machine.name, system).map(used).sum()
}

/// The recorded CPU utilization of the busiest machine whose cores are known.
pub(super) fn utilization(system: &System) -> f64 {
    let of = |machine: &Machine| {
        Some(used_cores(machine, system) / machine.cores.as_ref()?.value / f64::from(machine.nodes))
    };
    system.machines.iter().filter_map(of).fold(0.0, f64::max)
}

/// The fewest cores with which a machine does what the traces show, and runs what the files ask for.
fn least_cores(machine: &Machine, system: &System) -> f64 {
    let limits = guests(&machine.name, system).filter_map(|(service, _)| service.cores.as_ref());
    let stated = limits
        .filter(|cores| cores.origin.is_declared())
        .map(|cores| cores.value);
    let needed = [
        used_cores(machine, system) / 0.95,
        requested(&machine.name, system),
    ];
    stated.chain(needed).fold(1.0, f64::max).ceil()
}

/// Adds a zone for each machine, in their order. Those whose cores nothing shows have one assumption in common.
fn add_zones(system: &mut System) {
    let open = Vec::from_iter(system.machines.iter().filter(|one| one.cores.is_none()));
    let least = open.iter().map(|machine| least_cores(machine, system));
    let least = least.fold(1.0, f64::max);
    let mut anchor = (open.len() > 1).then_some("&cores ");
    let (mut taken, mut is_written) = (names::UsedNames::default(), false);
    for machine in system.machines.clone() {
        let mut keys = Vec::new();
        let instances: u32 = guests(&machine.name, system)
            .map(|(one, _)| one.instance_count())
            .fold(0, u32::saturating_add)
            .min(MAX_NODES);
        let are_apart = machine.kind == Kind::Unknown && machine.cores.is_none();
        if are_apart {
            let text = guess::between(
                instances,
                1,
                instances,
                "k8s.node.name or host.name in the spans",
            );
            let origin = Origin::assumed("nothing shows which instances share a machine");
            keys.push(("nodes", Sourced::new(text, origin)));
        } else if let (2.., Some(cores)) = (machine.nodes, &machine.cores) {
            keys.push((
                "nodes",
                Sourced::new(machine.nodes.to_string(), cores.origin.clone()),
            ));
        }
        let range =
            |value, low, high| guess::between(digits(value), digits(low), digits(high), SEE_CORES);
        let (cores, text, origin) = match machine.cores.clone() {
            Some(Sourced {
                value,
                origin: origin @ Origin::Assumed(_),
            }) => {
                let low = least_cores(&machine, system).max((value / 2.0).ceil());
                let is_busy = used_cores(&machine, system) >= BUSY * value;
                let high = value * if is_busy { WITH_HYPERTHREADS } else { 2.0 };
                (value, range(value, low.min(value), high), origin)
            }
            Some(Sourced { value, origin }) => (value, digits(value), origin),
            None => {
                let value = (4.0 * least).max(if are_apart { LARGE } else { USUAL });
                let text = if std::mem::replace(&mut is_written, true) {
                    "*cores".to_owned()
                } else {
                    anchor.take().unwrap_or_default().to_owned()
                        + &range(value, least, value.max(LARGE))
                };
                (value, text, Origin::assumed("no file states them"))
            }
        };
        keys.push(("cores", Sourced::new(text, origin.clone())));
        keys.extend(
            (machine.memory.clone()).map(|memory| ("memory", Sourced::new(memory, origin))),
        );
        keys.extend(room_keys(&machine));
        let has_pods = guests(&machine.name, system).any(|(guest, _)| guest.placement.is_scheduled);
        if machine.is_node() || machine.kind == Kind::Unknown && has_pods {
            let origin = Origin::Default("Kubernetes 1.34".into());
            keys.push(("reschedule_after", Sourced::new(EVICTION.into(), origin)));
        }
        for service in system.services_on(&machine.name) {
            let fewest = service.placement.cores.get_or_insert(cores);
            *fewest = fewest.min(cores);
        }
        let name = names::unused(&names::service(&machine.name), &mut taken);
        system.zones.push(Zone { name, keys });
    }
}

/// The keys that say how much of each node the pods that are left out take, and how many more it can run.
fn room_keys(machine: &Machine) -> Vec<(&'static str, Sourced<String>)> {
    const MIB: f64 = 1_048_576.0;
    let mut each = Room::default();
    each.add(1.0 / f64::from(machine.nodes), machine.reserved);
    let cores = each
        .cores
        .min(machine.cores.as_ref().map_or(0.0, |cores| cores.value));
    let amounts = [
        (cores >= 0.001).then(|| format!("cpu: {}", millicores(cores))),
        (each.bytes >= MIB).then(|| format!("memory: {:.0}MiB", each.bytes / MIB)),
    ];
    let amounts = Vec::from_iter(amounts.into_iter().flatten()).join(", ");
    let why = "the requests of the pods that are left out, spread evenly";
    let reserved = (!amounts.is_empty()).then(|| Sourced::assumed(format!("{{{amounts}}}"), why));
    let free = machine.max_pods.clone().map(|Sourced { value, origin }| {
        let free = value.saturating_sub(each.pods.round() as u32);
        Sourced::new(free.to_string(), origin)
    });
    let keys = [("reserved", reserved), ("max_instances", free)].into_iter();
    keys.filter_map(|(key, value)| Some((key, value?)))
        .collect()
}
