//! Reads traces in any of the common formats: what services did, and which services they called.

mod addresses;
mod handler;
mod irregular;
mod notes;
mod operation;
mod quota;
mod read;
pub(crate) mod requests;
mod scalar;
pub(crate) mod span;
mod statistics;
mod steps;
pub(crate) mod system;
mod tree;
pub(crate) mod workloads;

pub(crate) use read::read;
