//! How an instance serves the requests that it has admitted.

use clock::Duration;
use policy::config::Discipline;

/// How an instance queues requests, and shares its workers, cores and memory among them.
#[derive(Clone, PartialEq, Debug)]
pub struct Server {
    /// How requests share the workers.
    pub scheduling: Scheduling,
    /// Limits the core time of each period; `None`: requests share the cores at every moment.
    pub quota: Option<Quota>,
    /// The share of `compute` time that needs a core, above 0.
    pub cpu_share: f64,
    /// The order in which they are served.
    pub discipline: Discipline,
    /// Whether tenants take turns in the queue. `discipline` is then FIFO, and `queue_capacity` counts for each tenant.
    pub is_fair: bool,
    /// What happens to a request whose caller has given up.
    pub abandoned: Abandoned,
    /// How workers compute for several requests at once; `None`: they do not. With it, `threading` is async,
    /// `scheduling` is FCFS, and there is no `contention`.
    pub batching: Option<Batching>,
    /// How much requests slow each other down while an instance computes for them; `None`: not at all.
    pub contention: Option<Contention>,
    /// The memory of an instance; `None`: it never runs out.
    pub memory: Option<Memory>,
    /// How an instance gets its workers, if it does not have all from its start.
    pub worker_growth: Option<WorkerGrowth>,
    /// How it treats the connections that pools open to it.
    pub connection_rules: Option<ConnectionRules>,
    /// Whether a handler fails with the outcome of a failed call, rather than with an error.
    pub passes_on_failures: bool,
}

/// How requests share the workers.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Scheduling {
    /// Each worker serves one request at a time, in the order of the queue.
    #[default]
    Fcfs,
    /// Up to `workers` requests share `cores` evenly, none faster than one core.
    ProcessorSharing {
        /// At least 0.001, in whole thousandths.
        cores: f64,
    },
}

/// A CPU quota: each period has core time of `cores` × `period`. Work stops when that is used up, and goes on with
/// the next period.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Quota {
    /// Above 0.
    pub period: Duration,
    /// The cores of the machine, at least the `cores` of the service; `None`: one for each worker.
    pub node_cores: Option<u32>,
}

/// What happens to a request whose caller has given up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Abandoned {
    /// It is still served, and costs capacity.
    #[default]
    Serve,
    /// It is dropped when it would leave the queue.
    DropQueued,
    /// It is removed from the queue, or stopped while it is being served.
    Cancel,
}

/// A worker does the `compute` steps of several requests at once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Batching {
    /// The most requests in a batch, at least 1.
    pub max_size: u32,
    /// How long the oldest request waits for a batch to fill.
    pub max_wait: Duration,
    /// What each request adds to the time of the step.
    pub per_item: Duration,
}

/// Gunther's universal scalability law: the work of n requests at a time takes 1 + `alpha` (n − 1) + `beta` n (n − 1)
/// times as long as that of one alone.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Contention {
    /// The share of work that only one can do at a time, 0..=1.
    pub alpha: f64,
    /// The cost of coherence between each pair, 0..=1.
    pub beta: f64,
}

impl Contention {
    /// How many times as long work takes while this many requests compute.
    #[inline]
    pub fn slowdown(self, requests: f64) -> f64 {
        let others = (requests - 1.0).max(0.0);
        1.0 + self.alpha * others + self.beta * requests * others
    }

    /// The number of requests from which on more of them get less done; infinite without `beta`.
    pub fn peak_concurrency(self) -> f64 {
        ((1.0 - self.alpha) / self.beta).sqrt()
    }
}

/// The memory of an instance, in bytes.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Memory {
    /// An instance that needs more is killed; above 0, and at least `base` + `per_request`.
    pub limit: u64,
    /// What it needs without any request.
    pub base: u64,
    /// What it needs for each request that it holds, waiting or in progress.
    pub per_request: u64,
    /// How work slows down near the limit; `None`: not at all.
    pub pressure: Option<MemoryPressure>,
}

/// Garbage collection or swapping near the memory limit.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct MemoryPressure {
    /// The share of the limit from which work slows down.
    pub above: f64,
    /// The factor that this reaches at the limit.
    pub slow: f64,
}

/// How an instance adds and removes workers, up to its `workers`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WorkerGrowth {
    /// The workers that it starts with, and always keeps.
    pub min: u32,
    /// It adds one at this interval while requests wait.
    pub interval: Duration,
    /// It removes idle ones once no request has waited for this time.
    pub idle_timeout: Option<Duration>,
}

/// How a service treats the connections that pools open to it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct ConnectionRules {
    /// The most that may be open.
    pub max: Option<u32>,
    /// The time after which it closes one that is idle.
    pub idle_timeout: Option<Duration>,
    /// The time until the pool knows of that; `None`: never.
    pub noticed_after: Option<Duration>,
    /// How long one that a pool has closed still counts for `max`.
    pub time_wait: Duration,
}
