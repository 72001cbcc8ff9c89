//! An autoscaler that follows the CPU, or the backlog of a queue.

use crate::notation::FlowMap;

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
