//! What is closest to its limit.

use super::advice::Fix;
use super::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The service that is at its limit.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Bottleneck {
    /// Its name.
    pub service: String,
    /// The resource that is exhausted.
    pub resource: Resource,
    /// The share of the workers, or cores, of running instances that computed, 0..=1; other workers may have waited for
    /// a response. Of other resources: the share in use; of locks, the share of transactions that met one.
    pub busy: f64,
    /// Requests that waited for a worker, over all instances.
    pub waiting: f64,
    /// Whether its queue was nearly always full.
    pub is_full: bool,
    /// The call whose bulkhead is full, or whose rate limit is reached.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<String>,
    /// For connections: the pool of the service that is full.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pool: Option<String>,
    /// If `busy` is that of one instance, which has clearly more load than the others: the share over all instances.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub busy_of_all: Option<f64>,
    /// For a partition, `prefetch` or a concurrency limit: the queue, which the service consumes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// For a partition that gets clearly more messages than the others: its share of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<f64>,
    /// For locks: the transaction, by the endpoint that runs it. For workers, cores and a pool: the endpoint whose requests
    /// hold most of them, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transaction: Option<String>,
    /// For the cores of a node: its name. `busy` is then the share of these, and `service` uses the most of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// What limits the service, if that is not the amount of the resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<Limit>,
    /// For a capacity: the change of one resource that carries a higher load; absent if none was found.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub relief: Option<Relief>,
}

/// A change that was tried above the capacity, and met the objectives there on fresh seeds.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Relief {
    /// The change.
    #[serde(flatten)]
    pub fix: Fix,
    /// The load, in requests per second.
    pub load: f64,
}

impl Bottleneck {
    /// A resource of a service, of which this share is in use.
    pub fn new(service: &str, resource: Resource, busy: f64) -> Self {
        Self {
            service: service.to_owned(),
            resource,
            busy,
            waiting: 0.0,
            is_full: false,
            call: None,
            pool: None,
            busy_of_all: None,
            queue: None,
            share: None,
            transaction: None,
            node: None,
            limit: None,
            relief: None,
        }
    }
}

keywords! {
    /// What limits a service although its workers have time left.
    Limit {
        /// The `rate_limit` of its `admission`; `busy` is the share of it that is asked for.
        RateLimit = "rate_limit",
        /// Its `contention`; `busy` is the share of its highest throughput that is needed.
        Contention = "contention",
        /// Requests queue only at times.
        Bursts = "bursts",
    }
}

/// A resource that a service can exhaust.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Resource {
    /// Each request needs one.
    Workers,
    /// The workers share them; with a `node`, all instances there do.
    Cores,
    /// The connections of one of its `pools`, or the slots of a `bulkhead` around its calls. With a `queue`: the slots of its
    /// concurrency limit, and `busy` is the share of deliveries that it refused.
    Connections,
    /// The busiest partition of a queue that it consumes, which delivers one message at a time.
    Partition,
    /// The messages of a queue that its instances may have at once.
    Prefetch,
    /// The keys that its transactions lock.
    Locks,
}
