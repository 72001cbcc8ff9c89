//! What a custom layer can know of a call.

use clock::{Duration, Instant};

/// A call at a [`Custom`](super::Custom) layer, or a request at a server. What its driver does not know is `None`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Request<'a> {
    /// The endpoint that is called, as `service.endpoint`.
    pub endpoint: Option<&'a str>,
    /// Such as a customer.
    pub key: Option<u64>,
    /// Lower numbers are more important.
    pub priority: u32,
    /// When its response is of no use any more.
    pub deadline: Option<Instant>,
    /// The number of the user's request for which it is made. All calls and attempts for that have the same.
    pub user_request: Option<u64>,
    /// When the user's request began.
    pub user_started: Option<Instant>,
    /// At a server: the number of requests that wait for a worker.
    pub queue_length: Option<u32>,
    /// At a server: how long the oldest of them has waited; zero if there is none.
    pub queue_age: Option<Duration>,
}
