//! An autoscaler that follows the CPU, or the backlog of a queue, and services without instances.

use crate::notation::FlowMap;
use crate::{Origin, Sourced, System};

#[derive(Clone, PartialEq, Debug)]
pub struct Autoscaler {
    pub min: u32,
    pub max: u32,
    /// The cores that it lets an instance use on average, as the model language writes them.
    pub cpu: Option<String>,
    pub backlogs: Vec<Backlog>,
    /// If it stops all instances while its queues are empty.
    pub zero: Option<Zero>,
    /// `behavior` as the model language writes it.
    pub behavior: Option<String>,
}

/// How an autoscaler scales to zero and back.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Zero {
    /// Seconds between two looks at the queues.
    pub interval_s: u32,
    /// Seconds without a message until the last instance stops.
    pub idle_s: u32,
}

/// The number of messages in a queue for which an autoscaler adds an instance.
#[derive(Clone, PartialEq, Debug)]
pub struct Backlog {
    /// Its name or URL in the file; after `find_queues`, its name in the model.
    pub queue: String,
    pub per_instance: f64,
    /// Whether messages at consumers are left out.
    pub only_waiting: bool,
    /// File and line.
    pub place: String,
}

impl Autoscaler {
    /// The value of `autoscale`.
    pub fn written(&self) -> FlowMap {
        let zero = self.zero.filter(|_| !self.backlogs.is_empty());
        let keys = FlowMap::new("min", zero.map_or(self.min, |_| 0)).with("max", self.max);
        let keys = if self.backlogs.is_empty() {
            keys.with_some("cpu", self.cpu.as_ref())
        } else {
            let cpu = self.cpu.iter().map(|cpu| FlowMap::new("cpu", cpu));
            let backlogs = (self.backlogs.iter()).map(|one| {
                FlowMap::new("queue", &one.queue)
                    .with("per_instance", one.per_instance)
                    .with_some("only_waiting", one.only_waiting.then_some(true))
            });
            let metrics = Vec::from_iter(cpu.chain(backlogs).map(|metric| metric.to_string()));
            keys.with("metrics", format!("[{}]", metrics.join(", ")))
        };
        keys.with_some("poll_every", zero.map(|it| format!("{}s", it.interval_s)))
            .with_some("idle", zero.map(|it| format!("{}s", it.idle_s)))
            .with_some("behavior", self.behavior.as_ref())
    }
}

impl System {
    /// A service of a model has at least one instance, so one that a file scales to zero is down for the whole run. If
    /// recordings show it at work, the file is of another time. Returns the origin of that instance.
    pub fn scale_to_zero(&mut self, service: &str, origin: Origin) -> Origin {
        if self.service(service).is_traced() {
            self.note(
                service,
                "has no replicas, but was recorded: the model uses one instance",
            );
            return Origin::assumed("its file has none");
        }
        let fault = format!("{{at: 0s, crash: {{service: {service}}}}}");
        if self.faults.iter().all(|known| known.value != fault) {
            self.faults.push(Sourced::new(fault, origin.clone()));
            self.note(
                service,
                "has no replicas: a fault keeps it down for the whole run",
            );
        }
        match origin {
            Origin::Declared(place) => {
                Origin::Declared(format!("{place}; scaled to 0, see `faults`"))
            }
            other => other,
        }
    }
}
