//! The machines of a system, and which services run on each.

use super::origin::{Origin, Sourced};
use super::{Service, System};

/// What the model calls the machines if nothing shows them.
const UNKNOWN: &str = "machines";

/// A machine, a set of its cores, or several machines that are alike.
#[derive(Clone, PartialEq, Debug)]
pub struct Machine {
    /// As the files and the spans call it.
    pub name: String,
    pub kind: Kind,
    pub nodes: u32,
    /// As stated, or as requests slow each other down.
    pub cores: Option<Sourced<f64>>,
    /// As the model language writes it.
    pub memory: Option<String>,
    /// The most pods that a node takes.
    pub max_pods: Option<Sourced<u32>>,
    /// What the pods that are left out take of all its nodes together.
    pub reserved: Room,
}

/// What pods take of nodes.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Room {
    pub cores: f64,
    pub bytes: f64,
    pub pods: f64,
}

impl Room {
    /// Adds so many times another one.
    pub fn add(&mut self, times: f64, other: Self) {
        self.cores += times * other.cores;
        self.bytes += times * other.bytes;
        self.pods += times * other.pods;
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Kind {
    /// It runs all that is put on it, whatever that requests.
    Host,
    /// A node of Kubernetes, with the zone that its labels name.
    Node(Option<String>),
    /// Nothing says where the services run: on one machine, or each on its own.
    Unknown,
}

/// Where a service runs, and what it asks for there.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Placement {
    /// The names of its machines.
    pub machines: Option<Sourced<Vec<String>>>,
    /// Whether nothing shows that it shares the host of the others.
    pub may_be_elsewhere: bool,
    /// Whether Kubernetes may put it on any node.
    pub is_scheduled: bool,
    /// The cores that each instance requests, and its memory as the model language writes it.
    pub cpu: Option<Sourced<f64>>,
    pub memory: Option<Sourced<String>>,
    /// The cores of the smallest machine that it is on, as the model assumes them once it is complete.
    pub cores: Option<f64>,
}

/// A zone of the model, with its keys in YAML.
#[derive(Clone, PartialEq, Debug)]
pub struct Zone {
    pub name: String,
    pub keys: Vec<(&'static str, Sourced<String>)>,
}

impl Machine {
    pub fn is_node(&self) -> bool {
        matches!(self.kind, Kind::Node(_))
    }
}

impl Placement {
    /// Those of its machines.
    pub fn names(&self) -> &[String] {
        self.machines.as_ref().map_or(&[], |known| &known.value)
    }

    pub fn is_on(&self, machine: &str) -> bool {
        self.names().iter().any(|name| name == machine)
    }

    /// Adds a machine to those that it runs on.
    pub fn add(&mut self, machine: &str, origin: Origin) {
        if !self.is_on(machine) {
            let known = self
                .machines
                .get_or_insert(Sourced::new(Vec::new(), origin));
            known.value.push(machine.to_owned());
        }
    }
}

impl System {
    /// The machine with this name, which is created if necessary.
    pub fn machine(&mut self, name: &str, kind: Kind) -> &mut Machine {
        let at = self.machines.iter().position(|known| known.name == name);
        match at {
            Some(at) => &mut self.machines[at],
            None => self.machines.push_mut(Machine {
                name: name.to_owned(),
                kind,
                nodes: 1,
                cores: None,
                memory: None,
                max_pods: None,
                reserved: Room::default(),
            }),
        }
    }

    pub fn services_on(&mut self, machine: &str) -> impl Iterator<Item = &mut Service> {
        let all = self.services.iter_mut();
        all.filter(move |service| service.placement.is_on(machine))
    }

    /// Puts all services but third parties on machines of which nothing is known.
    pub fn place_anywhere(&mut self) {
        self.machine(UNKNOWN, Kind::Unknown);
        for service in self.services.iter_mut().filter(|one| !one.is_third_party) {
            service
                .placement
                .add(UNKNOWN, Origin::assumed("no machine is known"));
        }
    }

    /// Notes that a pod of a service runs on this node.
    pub fn place_pod(&mut self, service: &str, pod: &str, node: &str, origin: Origin) {
        self.machine(node, Kind::Node(None));
        self.pods.insert(pod.to_owned(), node.to_owned());
        self.service(service).placement.add(node, origin);
    }
}
