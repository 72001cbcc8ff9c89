//! Where the requests of a workload, or the messages of a queue, have spent their time.

use super::{Cause, Entry, RunRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Samples of what requests or messages were waiting for, over the first replications.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Profile {
    /// The SLO that is missed by most, such as `latency.p99`. Without one, the slowest 1 % are the slow ones.
    pub objective: Option<String>,
    /// Whether more than the slowest 1 % count as lost work for lack of an SLO, and are the slow ones instead.
    #[serde(default)]
    pub has_default_limit: bool,
    /// The latency above which one is slow.
    pub limit_ms: f64,
    pub slow: Population,
    pub ordinary: Population,
    pub chains: Vec<Vec<Cause>>,
    pub rows: Vec<ProfileRow>,
}

/// The slow or the ordinary requests.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Population {
    /// Their number, in the replications that were sampled.
    pub count: u64,
    /// Their mean latency.
    pub mean_ms: f64,
    /// The number of samples of them.
    pub samples: u64,
}

/// The nanoseconds that were spent in a chain; for dead letters, their number.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub struct ProfileRow {
    pub fate: Fate,
    /// 0 for ordinary requests and dead letters, whose times do not matter.
    pub window: u32,
    pub chain: u32,
    pub weight: f64,
}

/// What became of a sampled request or message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fate {
    Ordinary,
    Slow,
    Failed,
}

impl Profile {
    /// The rows of one fate, each with its chain.
    pub fn of(&self, fate: Fate) -> impl Iterator<Item = (&ProfileRow, &[Cause])> + Clone {
        let rows = self.rows.iter().filter(move |row| row.fate == fate);
        rows.filter_map(|row| Some((row, &**self.chains.get(row.chain as usize)?)))
    }
}

/// How the subject of a queue begins, in objectives and metrics.
const QUEUES: &str = "queues.";

/// The name of a queue, if a subject is one.
pub fn queue_of(subject: &str) -> Option<&str> {
    subject.strip_prefix(QUEUES)
}

impl RunRecord {
    /// The workloads and the queues, named as in SLOs: `shoppers`, `queues.jobs`.
    pub fn subjects(&self) -> impl Iterator<Item = (String, &Entry)> {
        let workloads = (self.workloads.iter()).map(|(name, entry)| (name.clone(), entry));
        workloads
            .chain((self.queues.iter()).map(|(name, entry)| (format!("{QUEUES}{name}"), entry)))
    }

    pub fn profile(&self, subject: &str) -> Option<&Profile> {
        self.clues.profiles.get(subject)
    }
}
