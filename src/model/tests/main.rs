//! The model language through its public interface. `cargo test --workspace --test model lint` runs one module.

mod diagnostics;
mod language;
mod lint;
mod originals;
mod robust;
mod schema;
mod unit;
