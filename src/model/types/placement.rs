//! The zones and nodes of instances.

use super::{Model, Place, Scheduler, Service, ServiceId, ZoneId};

/// The zones of the instances of a service.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub enum Placement {
    /// All zones in turn.
    #[default]
    Anywhere,
    /// These zones in turn; at least one, each only once.
    Zones(Vec<ZoneId>),
    /// No zone and no node: the service runs outside of the system.
    External,
}

/// The zone and the node of an instance, the node counted from 0; `None`: it is outside.
pub type InstancePlace = Option<(ZoneId, u32)>;

/// Where the instances are when a run begins.
#[derive(Clone, Debug)]
pub struct Placed {
    /// See [`Model::places`].
    pub places: Vec<Vec<InstancePlace>>,
    /// The instances that fit on no node, by service and number, in order.
    pub waiting: Vec<(ServiceId, u32)>,
    /// The room that the others take.
    pub scheduler: Scheduler,
}

impl Model {
    /// Whether a service runs outside of all zones.
    pub fn is_external(&self, service: ServiceId) -> bool {
        self.services[service].placement == Placement::External
    }

    /// By service: the places of its instances, including those that an autoscaler may add. On nodes with limited room,
    /// an instance that does not run at the start gets its node only then, and may get another one than this.
    pub fn places(&self) -> Vec<Vec<InstancePlace>> {
        self.placed().places
    }

    /// The same, with the instances that find no room.
    pub fn placed(&self) -> Placed {
        let mut places = self.usual_places();
        let (scheduler, waiting) = if self.has_limited_nodes() {
            Scheduler::at_start(self, &mut places)
        } else {
            Default::default()
        };
        Placed {
            places,
            waiting,
            scheduler,
        }
    }

    /// The places if room is no concern.
    ///
    /// The first instance of the n-th service is in the n-th zone, or in the first of the service's own zones; the others
    /// follow in turn. The same holds for the nodes of a zone. So the place of an instance depends only on the position
    /// of its service in the model and on its own number, and another instance does not move it.
    fn usual_places(&self) -> Vec<Vec<InstancePlace>> {
        let own_nodes = self.own_nodes();
        let services = self.services.iter().enumerate();
        let places = services.map(|(number, service)| {
            let zones = match &service.placement {
                Placement::Anywhere => {
                    let count = self.zones.len();
                    (0..count).map(|zone| (number + zone) % count).collect()
                }
                Placement::Zones(zones) => zones.clone(),
                Placement::External => Vec::new(),
            };
            let place = |local: u32| {
                let zone = *zones.get(local as usize % zones.len().max(1))?;
                let node = match self.zones[zone].nodes {
                    Some(nodes) => {
                        // As if every earlier service had one instance in each zone in turn.
                        let before = (number + self.zones.len() - 1 - zone) / self.zones.len();
                        let round = local as usize / zones.len();
                        ((before + round) % nodes as usize) as u32
                    }
                    None => own_nodes[number](local),
                };
                Some((zone, node))
            };
            (0..service.max_replicas()).map(place).collect()
        });
        places.collect()
    }

    /// The instances at a place, including those that may be started later: their services, numbers and places.
    pub fn instances_at(&self, place: Place) -> Vec<(ServiceId, u32, InstancePlace)> {
        let mut found = Vec::new();
        for (service, places) in self.places().into_iter().enumerate() {
            // An instance that can replace another one is at the same place.
            for (number, &at) in (0..self.slots(service)).zip(places.iter().cycle()) {
                let is_there = match place {
                    Place::Instance(..) => place == Place::Instance(service, number),
                    _ => place.part().is_some_and(|part| part.contains(service, at)),
                };
                found.extend(is_there.then_some((service, number, at)));
            }
        }
        found
    }

    /// By service: the nodes of its instances, if each has its own. The nodes of initial instances come first, then those
    /// that autoscalers may add.
    fn own_nodes(&self) -> Vec<impl Fn(u32) -> u32 + use<>> {
        let inside = |service: &&Service| service.placement != Placement::External;
        let own = self.services.iter().filter(inside).map(|s| s.instances);
        let (mut next, mut next_added): (u32, u32) = (0, own.sum());
        let own_nodes = self.services.iter().map(|service| {
            let (first, first_added) = (next, next_added);
            let instances = service.instances;
            if inside(&service) {
                next += instances;
                next_added += service.max_replicas() - instances;
            }
            move |local: u32| match local.checked_sub(instances) {
                None => first + local,
                Some(added) => first_added + added,
            }
        });
        own_nodes.collect()
    }
}
