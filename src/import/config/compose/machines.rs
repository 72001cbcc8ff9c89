//! The machine of a Compose file, and the sets of its cores to which `cpuset` ties containers.

use super::Service;
use crate::document::Node;
use crate::document::Notes;
use crate::memory;
use sorted::{Order, SortedSet};
use system::machines::Kind;
use system::notation::units;
use system::{Origin, Sourced, System};

/// What the model calls the machine.
const HOST: &str = "host";
/// The `cpu_shares` of a container that sets none (Docker 28).
const SHARES: f64 = 1024.0;

/// Cores that containers share, with the names of their services, and where each is tied to them.
type Tied<'a> = (SortedSet<u16>, Vec<(&'a str, &'a Node)>);

/// Puts services on the machine. Those whose sets of cores overlap share all of these cores.
pub(super) fn add(services: &[(&Service, &str)], system: &mut System) {
    let mut sets: Vec<Tied<'_>> = Vec::new();
    let mut free = Vec::new();
    for (service, name) in services {
        let node = service.node.get("cpuset");
        let Some(cores) = node.parsed(cores_in) else {
            free.push(*name);
            continue;
        };
        let mut own: Tied<'_> = (cores, Vec::new());
        let meets = |(cores, names): &Tied<'_>| {
            !cores.is_disjoint(&own.0) || names.iter().any(|(other, _)| other == name)
        };
        let (met, apart): (Vec<_>, Vec<_>) = sets.into_iter().partition(meets);
        for (cores, names) in met {
            own.0.extend(cores);
            own.1.extend(names);
        }
        own.1.push((name, node));
        sets = apart;
        sets.push(own);
    }
    sets.order_by_key(|(cores, _)| cores.first().copied());
    for (cores, names) in &sets {
        let machine = name_of(cores);
        let count = Sourced::new(cores.len() as f64, names[0].1.origin());
        system.machine(&machine, Kind::Host).cores = Some(count);
        for (name, node) in names {
            let service = system.service(name);
            service.placement.add(&machine, node.origin());
            // Its own set is a limit, but one that never stops it.
            let own = node.parsed(cores_in).map_or(0, |own| own.len()) as f64;
            let is_lowest = service
                .cores
                .as_ref()
                .is_none_or(|limit| own <= limit.value);
            if is_lowest {
                service.cores = (own < cores.len() as f64).then(|| node.declares(own));
                service.is_never_throttled = true;
            }
        }
    }
    free.retain(|name| system.service(name).placement.machines.is_none());
    for name in &free {
        system.machine(HOST, Kind::Host);
        let origin = Origin::Default("a Compose file runs on one machine".into());
        system.service(name).placement.add(HOST, origin);
    }
    if !sets.is_empty() {
        let text =
            "have no `cpuset`: in the model, they do not use the cores to which others are tied";
        system.note_list(&free, text);
    }
}

impl Service {
    /// Adds what it reserves. Its `cpu_shares` are a weight, as a request is.
    pub(super) fn add_requests(&self, name: &str, system: &mut System) {
        let reserved = self.node.at("deploy.resources.reservations");
        let (cpus, shares) = (reserved.get("cpus"), self.node.get("cpu_shares"));
        let cpu = [
            (shares.number().map(|shares| shares / SHARES), shares),
            (cpus.parsed(units::cores), cpus),
        ];
        let text = "is a request in the model, although Docker applies it only in a swarm";
        system.note_if_set(cpus, text);
        let cpu = cpu
            .into_iter()
            .filter_map(|(cores, node)| Some(node.declares(cores?)))
            .find(|cores| (0.001..1e4).contains(&cores.value));
        let node = reserved.get("memory").or(self.node.get("mem_reservation"));
        let bytes = node.bytes(units::docker_bytes);
        let placement = &mut system.service(name).placement;
        placement.cpu = placement.cpu.take().or(cpu);
        let bytes = bytes.map(|bytes| node.declares(memory::written(bytes as u64)));
        placement.memory = placement.memory.take().or(bytes);
    }
}

/// The cores in a set such as `0-3,6`.
fn cores_in(set: &str) -> Option<SortedSet<u16>> {
    let mut cores = SortedSet::new();
    for part in set.split(',') {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        let [first, last] = [first, last].map(|end| end.trim().parse::<u16>().ok());
        let (first, last) = (
            first?,
            last.filter(|last| Some(*last) >= first && *last < 8192)?,
        );
        cores.extend(first..=last);
    }
    Some(cores)
}

/// `cpu0`, or `cpus0-3` by the first and the last.
fn name_of(cores: &SortedSet<u16>) -> String {
    let [first, last] = [cores.first(), cores.last()].map(|core| core.copied().unwrap_or(0));
    if first == last {
        format!("cpu{first}")
    } else {
        format!("cpus{first}-{last}")
    }
}
