//! The tests of the program that are long by their nature. `cargo test --workspace --test long laws` runs one module.

mod calibration;
#[path = "../cli/fixtures/mod.rs"]
#[allow(dead_code, reason = "the other tests use the rest")]
mod fixtures;
mod incident_rows;
mod late_harms;
mod laws;
mod lessons;
#[cfg(unix)] // commands are written for a shell
mod manual;
mod measured;
mod one_key;
mod round_trip;
mod searches;
#[path = "../cli/support.rs"]
#[allow(dead_code, reason = "the other tests use the rest")]
mod support;
