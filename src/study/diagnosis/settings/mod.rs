//! The limits and the events of a model, as they are written.

pub(super) mod declared;
pub(crate) mod events;
pub(super) mod signal;
#[cfg(test)]
mod tests;
pub(crate) mod written;
