//! The capacity of a model: the highest load of a workload at which all objectives are met, with the curve of
//! lower loads, and the same with some instances lost.
//!
//! A few quick runs estimate it (`estimate.rs`). Then a load on either side is tested until the objectives are
//! certainly met, or missed (`confirm.rs`). All loads share their seeds (common random numbers). With a
//! probability of 95 %, no test of a capacity is wrong, and it lies in the interval.

mod case;
pub mod confirm;
pub mod crossing;
mod curve;
pub mod estimate;
pub mod question;
mod ranges;
mod record;
mod relief;
mod runner;

pub use ::record::bottleneck::{Bottleneck, Limit, Relief, Resource};
pub use record::{Bounded, Capacity, Case, Latencies, LoadRecord, ObjectiveAtLoad, Outcome};

pub use estimate::estimate;

use trials::loss::Loss;

/// The confidence of all intervals of a case together.
const CONFIDENCE: f64 = 0.95;

/// The settings of a search for the capacity.
#[derive(Clone, Debug)]
pub struct CapacityPlan {
    /// The workload whose load is varied; otherwise all that have a rate.
    pub workload: Option<String>,
    /// The losses, each of which is a case of its own.
    pub without: Vec<Loss>,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// The initial number of replications of a load; at least 2.
    pub replications: u32,
    /// The maximum number of replications, reached by doubling.
    pub most: u32,
    /// The desired width of the interval, as a share of the load; above 0.
    pub within: f64,
    /// The number of loads on the curve, in addition to those of the search.
    pub points: u32,
}
