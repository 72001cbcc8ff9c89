//! On which machines the spans say that services ran.

use super::Traces;
use recordings::spans::{Name, Place};
use sorted::{SortedMap, SortedSet};
use system::machines::Kind;
use system::{Origin, System};

impl Traces {
    /// Puts services on the nodes that their spans name, and on the hosts that several of them name. If neither
    /// spans nor files show a machine, all may be on one.
    pub fn add_placement(&self, system: &mut System) {
        let mut hosts: SortedMap<Name, SortedSet<Name>> = SortedMap::new();
        for (service, processes) in &self.processes {
            for place in processes.all.keys().filter(|place| place.machine.is_some()) {
                hosts.entry(place.machine).or_default().insert(*service);
            }
        }
        for (name, processes) in &self.processes {
            let service = &self.naming.services[name];
            if system.find(service).is_none() {
                continue;
            }
            let machines = SortedSet::from_iter(processes.all.keys().map(|place| place.machine));
            let are_nodes = machines.iter().any(|one| self.spans.nodes.contains(one));
            // A name that one service has for itself may be that of its container.
            let is_shared = |one: &Name| hosts.get(one).is_some_and(|all| all.len() > 1);
            let placement = &mut system.service(service).placement;
            if are_nodes {
                placement.machines = None;
            } else if placement.machines.is_some() || !machines.iter().any(is_shared) {
                continue;
            }
            for machine in machines.into_iter().filter(|one| one.is_some()) {
                let text = self.spans.names.text(machine);
                system.machine(
                    text,
                    if are_nodes {
                        Kind::Node(None)
                    } else {
                        Kind::Host
                    },
                );
                let origin = Origin::Measured(processes.requests);
                system.service(service).placement.add(text, origin);
            }
        }
        for (name, service) in &self.naming.services {
            if system.find(service).is_some() && !self.processes.contains_key(name) {
                let service = system.service(service);
                service.is_third_party = !service.is_store && service.instances.is_none();
            }
        }
        match &*system.machines {
            [] if system.instance_count() > 1 => system.place_anywhere(),
            [only] if matches!(only.kind, Kind::Node(_)) => {
                for service in system
                    .services
                    .iter_mut()
                    .filter(|one| one.placement.is_scheduled)
                {
                    service
                        .placement
                        .add(&only.name, Origin::assumed("no other node is known"));
                }
            }
            [only]
                if only.kind == Kind::Host
                    && hosts
                        .keys()
                        .any(|host| self.spans.names.text(*host) == only.name) =>
            {
                let names_a_host = |service: &str| {
                    self.traced(service)
                        .is_some_and(|name| hosts.values().any(|all| all.contains(&name)))
                };
                for service in &mut system.services {
                    if service.placement.machines.is_none()
                        && !service.is_third_party
                        && !names_a_host(&service.name)
                    {
                        service
                            .placement
                            .add(&only.name, Origin::assumed("nothing shows its machine"));
                        service.placement.may_be_elsewhere = true;
                    }
                }
            }
            _ => {}
        }
    }

    /// The name of the machine on which a process of a service ran, if that is known.
    pub(super) fn machine_of<'a>(
        &self,
        service: Name,
        place: Place,
        system: &'a System,
    ) -> Option<&'a str> {
        let service = system.find(&self.naming.services[&service])?;
        let machines = &service.placement.machines.as_ref()?.value;
        let names = &self.spans.names;
        let of_pod = system.pods.get(names.text(place.host));
        let is_it = |name: &&String| *name == names.text(place.machine) || Some(*name) == of_pod;
        let only = machines.first().filter(|_| machines.len() == 1);
        only.or(machines.iter().find(is_it)).map(String::as_str)
    }
}
