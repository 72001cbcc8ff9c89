//! What a service does for all its calls, whichever they turn out to be.

use super::{Origin, Slot, Sourced};
use sorted::SortedSet;

/// The clients with which a service calls others.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Client {
    /// Layers for the calls whose own settings lack them.
    pub layers: Vec<(Calls, Slot, Sourced<String>)>,
    /// What shows that it uses Apache HttpClient 5.
    pub apache: Option<Origin>,
    /// The callees that Feign has settings for.
    pub feign_clients: SortedSet<String>,
    /// Whether it calls other services with Feign; `None` if no file says so.
    pub has_feign: Option<bool>,
    /// The size and the longest wait of Feign's pool for each callee.
    pub feign_pool: (Option<Sourced<u32>>, Option<String>),
}

/// Some of the calls of a service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Calls {
    /// Those that do not go to a data store.
    Requests,
    /// The same, unless they are known to write.
    Reads,
    /// Those to a database.
    Statements,
}

impl Client {
    pub fn traced_apache() -> Origin {
        Origin::Default("Apache HttpClient 5, which the spans name".into())
    }

    pub fn is_feign(&self, callee: &str) -> Option<bool> {
        (self.feign_clients.contains(callee).then_some(true)).or(self.has_feign)
    }
}
