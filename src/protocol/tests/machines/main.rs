//! The protocols in small simulated networks with failures, against closed forms, published figures and simple models.
//!
//! The tests whose names contain `swarm` run many random networks; `STORMGLASS_SWARM_SEEDS=10000` runs more.

mod broker;
mod deploy;
mod discovery;
mod ordered_map;
mod random;
mod replication;
mod transactions;
mod unit;
