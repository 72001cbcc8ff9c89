//! The import and the export through their public interface. `cargo test --workspace --test import mesh` runs one module.

mod batches;
mod changed;
mod common;
mod configuration;
mod cores;
mod export;
mod ledger;
mod libraries;
mod machines;
mod mesh;
mod metrics;
mod oddities;
mod parts;
mod platforms;
mod proxies;
mod repositories;
mod secrets;
mod settings;
mod state;
mod statements;
mod traces;
mod unit;
mod values;
mod waiting;
mod zeros;
