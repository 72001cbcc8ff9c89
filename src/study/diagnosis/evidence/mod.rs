//! What the record of a run shows, before anything is weighed or worded.

pub(super) mod backlog;
pub mod bursts;
pub(super) mod events;
pub(super) mod harm;
pub(super) mod periods;
pub mod view;
pub(super) mod witness;
