//! The crate as a live service uses it. `cargo test --workspace --test live fidelity` runs one module.

mod fidelity;
mod policies;
