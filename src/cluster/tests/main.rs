//! The simulated world through model files. `cargo test --workspace --test cluster behaviour::sagas` runs one module.

mod behaviour;
mod random;
mod unit;
