//! Distributed protocols as state machines without I/O: messages, timer events and completed log writes are inputs;
//! messages, timers and log records are outputs. This crate is not for users, and may change with any version.
//!
//! The host carries the messages, keeps the log and runs the timers, so that the same state machine serves a live
//! process and a simulation. Each protocol consists of one state machine per role, and a checker. The checker is told
//! what each site logs, sends and decides, and reports violations of the protocol's rules; it shares no code with the
//! state machines.
//!
//! | module | protocol | source |
//! | --- | --- | --- |
//! | [`broker`] | message queues: logs, consumer groups, acknowledgements, dead letters | AMQP 0-9-1; Kafka; SQS |
//! | [`deploy`] | rolling deployments, failure detectors, rollbacks, autoscaling | Beyer et al., The Site Reliability Workbook 2018 |
//! | [`discovery`] | health checks; leases; gossip | HAProxy; Eureka 1.10; Das, Gupta, Motivala 2002 |
//! | [`replication`] | replicated logs: Raft, Omni-Paxos, primary and backups | Ongaro, Ousterhout 2014; Ng, Haridi, Carbone 2023 |
//! | [`saga`] | steps that are compensated | Garcia-Molina, Salem 1987 |
//! | [`tcc`] | reservations that expire | Pardon, Pautasso 2011 |
//! | [`two_phase_commit`] | atomic commitment, presumed abort | Mohan, Lindsay, Obermarck 1986 |
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod broker;
pub mod deploy;
pub mod discovery;
pub mod ordered_map;
pub mod replication;
pub mod saga;
pub mod tcc;
pub mod transaction;
pub mod two_phase_commit;
