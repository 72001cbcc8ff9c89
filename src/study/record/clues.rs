//! What a diagnosis needs beside the figures of a run.

use super::limits::Limits;
use super::profile::Profile;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Where the time of a run went, and which limits its model has.
#[derive(Clone, Debug, Default)]
pub struct Clues {
    /// By workload and `queues.NAME`.
    pub profiles: BTreeMap<String, Profile>,
    pub limits: Arc<Limits>,
}

/// They do not tell two runs apart: whether there is a profile depends on the event loop, and the limits have lines of files.
impl PartialEq for Clues {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}
