//! How names and values are written, by the model language and by other tools. Nothing here knows a system or a file.

pub mod checksum;
pub mod distribution;
mod flow_map;
pub mod guess;
pub mod names;
pub mod numbers;
pub mod requests;
mod settings;
pub mod units;

pub use distribution::{Distribution, bisect, median, normal_below};
pub use flow_map::FlowMap;
pub use numbers::{digits, duration, percent};
pub use recordings::{Words, status};
pub use settings::{
    AT_ONCE_NS, Balancer, MAX_COUNT, attempts, delay_fault, error_fault, exponential, outcome_list,
    probes, sequential_probes,
};
