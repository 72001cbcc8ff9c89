//! The core of a discrete-event simulation: the event loop and random numbers.
//! This crate is not for users, and may change with any version.
//!
//! [`Engine`] keeps scheduled events and hands them out in the order of time; events of equal time
//! run in the order in which they were scheduled. [`random`] gives streams that depend on nothing
//! but their key, and [`Sampler`] turns their bits into durations. The same calls give the same
//! trajectory on every machine; [`Engine::fingerprint`] shows whether two trajectories are equal.
//!
//! An event is 32 bits and a time. Its meaning, such as services, networks and requests, belongs to the
//! crates that use this one.

mod buckets;
mod event;
mod event_list;
mod event_loop;
mod exp;
mod far;
#[cfg(test)]
mod heap;
mod key;
mod ladder;
pub mod random;
mod rung;
mod sampler;
mod timers;
mod wheel;
mod ziggurat;

pub use event::{Payload, Stamp};
pub use event_loop::Engine;
pub use exp::exp;
pub use random::{Bits, Keyed, Stream, stream_key};
pub use sampler::{Mixture, Sampler, quickly_rounded};
pub use timers::TimerClass;
pub use ziggurat::{normal, standard_exponential};
