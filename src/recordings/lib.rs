//! The loops of an import over every span and sample of a recording: decoding them, and replaying what requests did to
//! each other.
//!
//! A large input spends most of its time here. Cargo optimises a crate as a whole, so these loops are apart from the
//! rest of `import`, which the first build leaves unoptimised. Keep this crate small, and its entry points free of
//! generics: generic code is compiled in the crate that calls it.

#![allow(missing_docs, reason = "these items are public only to `import`")]

pub mod contention;
pub mod crowd;
pub mod effects;
pub mod k6;
pub mod naming;
pub mod occupancy;
pub mod prometheus;
pub mod quantiles;
pub mod spans;
pub mod status;
mod words;

pub use words::Words;
