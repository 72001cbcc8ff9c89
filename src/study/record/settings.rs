//! What explanations need to know of a model: where its parts are written, and which features they use.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The settings of a model. Keys are paths as `--set` takes them.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Settings {
    /// The keys of faults, deployments and config changes by their labels: `faults.0`.
    pub events: BTreeMap<String, String>,
    /// By `caller->service.endpoint`; empty if no call failed and no request is left without a response.
    pub calls: BTreeMap<String, CallSettings>,
    /// By name.
    pub services: BTreeMap<String, ServiceSettings>,
    /// By name.
    pub queues: BTreeMap<String, QueueSettings>,
}

/// The calls of an edge; if the model has several, the first one.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct CallSettings {
    /// Where it is written: `workloads.users.policy`, `services.web.endpoints.page`, `services.web.startup.steps`.
    pub key: String,
    /// The name of its policy.
    pub policy: Option<String>,
    /// The layers of the policy, as the model language names them. `custom` is followed by `custom:IMPLEMENTATION`.
    pub layers: Vec<String>,
    /// Whether instances of the caller make such a call when they start.
    pub is_at_startup: bool,
    /// Whether its retries go to the instance of the first attempt, although the callee has others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub retries_same_instance: bool,
}

impl CallSettings {
    pub const IMPLEMENTATION: &str = "custom:";

    /// The names of the plugins and other implementations of its `custom` layers.
    pub fn implementations(&self) -> impl Iterator<Item = &str> {
        self.layers
            .iter()
            .filter_map(|layer| layer.strip_prefix(Self::IMPLEMENTATION))
    }
}

/// A service.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ServiceSettings {
    /// The number of its instances; with an autoscaler, the maximum.
    pub instances: u32,
    /// The most instances that one fault makes fail before their work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failing_fast: Option<u32>,
    /// The features that it uses.
    pub features: BTreeSet<Feature>,
    /// Its `periodic` endpoints, as `service.endpoint`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub jobs: BTreeSet<String>,
}

/// A feature of a service. Runs record only those that explanations read.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Feature {
    /// Workers share `cores`.
    Cores,
    /// The balancer hashes keys.
    Hashing,
    /// The balancer picks instances for connections.
    Connections,
    /// The balancer is `least_requests`.
    LeastRequests,
    /// The balancer is `peak_ewma`.
    PeakEwma,
    /// The balancer has weights.
    Weights,
    /// It consumes `exclusive` partitions.
    Partitions,
    /// `replication`.
    Replication,
    /// `replication` with a `standby`.
    Standby,
    /// `discovery` other than `static`.
    Discovery,
    /// The balancer keeps each tenant in its shard.
    Shards,
    /// The loss of one instance is enough for its registry to stop evictions.
    SelfPreservation,
    /// `worker_growth`, or a change of its `workers`.
    VaryingWorkers,
    /// Its `refuse` blocks some workloads, or is its only admission and holds them to a `concurrency`.
    Refuses,
    /// Its workers cannot keep all of its `cores` busy.
    SpareCores,
    /// Its steps depend on a variable that its steps increase.
    Counts,
    /// One that an earlier release has stored, and that nothing reads any more.
    #[serde(other)]
    Other,
}

/// A message queue.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct QueueSettings {
    /// The services that consume it.
    pub consumers: Vec<String>,
    /// The number of its partitions, if they are `exclusive`.
    pub partitions: Option<u32>,
    /// Whether `prefetch` leaves workers of a consumer without a message.
    pub is_prefetch_low: bool,
    /// Whether tenants take turns.
    #[serde(default)]
    pub is_fair: bool,
    /// Whether it shares its consumers by weight.
    #[serde(default)]
    pub has_weight: bool,
}

impl Settings {
    /// The key in the model of an event that began at a time. `events` has the first one of each label under that label,
    /// and the others with their times.
    pub fn key_of(&self, label: &str, from_s: Option<f64>) -> Option<&String> {
        let later = from_s.and_then(|from_s| self.events.get(&Self::timed(label, from_s)));
        later.or_else(|| self.events.get(label))
    }

    pub fn timed(label: &str, from_s: f64) -> String {
        format!("{label} at {from_s:.3} s")
    }
}

/// Whether the utilization of a service counts `cores` or `workers`; `None` in a folder that has no settings.
pub fn utilized_resource(record: &super::RunRecord, service: &str) -> Option<&'static str> {
    let features = &record
        .causes
        .settings
        .as_ref()?
        .services
        .get(service)?
        .features;
    let counts_cores =
        features.contains(&Feature::Cores) && !features.contains(&Feature::SpareCores);
    Some(if counts_cores { "cores" } else { "workers" })
}
