//! A broker in a small simulated network: each setting step by step, a comparison with a simple model that
//! keeps everything, random networks with all kinds of failures, and hosts that break the rules, which the
//! checker must find.

mod broken;
mod hand;
mod naive;
mod swarm;
mod world;

/// The set of all groups.
const ALL: u64 = u64::MAX;
