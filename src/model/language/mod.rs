//! A tree to a checked model. Each group of modules uses only the groups before it.

// What keys and values are declared and read with.
mod columns;
pub(crate) mod decisions;
mod defs;
mod measured;
pub mod quantity;
pub mod reader;
pub(crate) mod shape;
pub mod synonyms;

// The sections of a model, and the names and checks that they share.
mod changes;
mod config;
mod deployments;
mod distribution;
pub(crate) mod doubts;
pub(crate) mod endless_calls;
mod events;
mod failure_rates;
mod faults;
pub(crate) mod load_level;
mod machines;
mod names;
mod network;
mod objectives;
mod orders;
pub(crate) mod policies;
mod queues;
mod run;
pub(crate) mod scenarios;
pub(crate) mod services;
pub(crate) mod settings;
mod steps;
mod stores;
mod transactions;
mod variables;
mod workloads;

// All sections together.
pub(crate) mod assumptions;
mod histories;
mod revisions;
pub mod root;
pub(crate) mod schema;

// Files: a model, its scenarios, a model that is read many times, an experiment.
pub mod experiment;
pub(crate) mod file;
pub mod template;
pub(crate) mod variant_edits;
pub(crate) mod variants;
