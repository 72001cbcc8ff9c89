//! How names and values are written, by the model language and by other tools. Nothing here knows a system or a file.

pub(crate) mod checksum;
mod distribution;
mod flow_map;
pub(crate) mod guess;
pub(crate) mod names;
mod numbers;
pub(crate) mod requests;
mod settings;
pub(crate) mod units;

pub(crate) use distribution::{Distribution, bisect, median, normal_below};
pub(crate) use flow_map::FlowMap;
pub(crate) use numbers::{digits, duration, percent};
pub(crate) use recordings::{Words, status};
pub(crate) use settings::{
    Balancer, MAX_COUNT, attempts, delay_fault, error_fault, exponential, outcome_list, probes,
    sequential_probes,
};
