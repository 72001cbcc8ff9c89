//! The limits and the events of a model, as they are written.

pub mod events;
pub mod written;
