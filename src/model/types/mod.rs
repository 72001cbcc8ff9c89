//! The checked model: names resolved to indices, quantities in nanoseconds and plain numbers.
//!
//! Only this crate makes a [`Model`], so every index is valid, and every number is in the range that its field
//! states. Each section of a model has a file; `moments` computes with distributions, `scaling` with rates.

pub(crate) mod actions;
mod autoscale;
pub(crate) mod balancer_options;
pub(crate) mod calls;
mod deployments;
mod discovery;
mod distribution;
mod extensions;
mod faults;
pub(crate) mod holding;
mod ids;
mod machines;
pub(crate) mod mean_time;
pub(crate) mod model;
pub(crate) mod moments;
mod network;
pub(crate) mod options;
mod placement;
pub(crate) mod pushes;
pub(crate) mod queue_settings;
mod queues;
pub(crate) mod reconciler;
pub(crate) mod registries;
mod replication;
mod revisions;
pub(crate) mod role;
mod run;
mod scaling;
mod scheduler;
mod services;
pub(crate) mod state;
mod steps;
mod stores;
pub(crate) mod timeline;
mod transactions;
mod variables;
mod workloads;

pub use autoscale::*;
pub use deployments::*;
pub use discovery::*;
pub use distribution::*;
pub use extensions::*;
pub use faults::*;
pub use ids::*;
pub use machines::*;
pub use model::*;
pub use network::*;
pub use options::*;
pub use placement::*;
pub use queues::*;
pub use replication::*;
pub use revisions::*;
pub use run::*;
pub use scheduler::*;
pub use services::*;
pub use steps::*;
pub use stores::*;
pub use transactions::*;
pub use variables::*;
pub use workloads::*;
