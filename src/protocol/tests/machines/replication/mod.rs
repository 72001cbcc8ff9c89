//! Tests every [`Replica`](stormglass_protocol::replication::Replica) in the same simulated networks: a group
//! of replicas with clients, on a network that loses, duplicates, delays and reorders messages, whose links
//! fail in one or both directions, with slow disks, crashes between any two actions, pauses and power cuts. A
//! checker follows everything.
//!
//! # To add a kind of replica
//!
//! A [`world::Kind`] defines how to create a replica from a `GroupConfig` and a `Node`, whether its leader
//! answers reads alone, and which settings it needs. Give it a file of its own with three tests:
//!
//! * `swarm::survives(kind)`: over a hundred seeds, each a whole scenario, without a violation, and with progress
//!   after the last failure. The name of the test must contain `swarm`, so that
//!   `STORMGLASS_SWARM_SEEDS=10000 cargo test --workspace --test machines swarm` runs more.
//! * `swarm::repeats(kind)`: the same seed gives the same run.
//! * `swarm::caught(kind, seeds, what)` for broken variants: a kind that wraps the replica and has one fault
//!   (answers for others, forgets forced writes, …). It returns the number of seeds for which the checker found
//!   such a violation.
//!
//! If a seed fails, it is run again with a trace, whose end is in the panic message.

mod alone;
mod broken;
mod elections;
mod paxos;
mod primary_backup;
mod raft;
mod rules;
mod swarm;
mod world;
