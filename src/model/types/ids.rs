//! Indices into the lists of a [`Model`](crate::Model).

/// Index into `Model::services`.
pub type ServiceId = usize;
/// Index into `Model::policies`.
pub type PolicyId = usize;
/// Index into `Model::zones`.
pub type ZoneId = usize;
/// Index into `Model::queues`.
pub type QueueId = usize;
