//! What requests are waiting for at the end of a run.

use super::CauseTracker;
use crate::cause::{ChainId, Link};
use crate::core::{CallId, Core};
use crate::facts::EdgeId;
use clock::Instant;

impl Core {
    /// What the calls that have not ended wait for, of those that `is_wanted` accepts by their edge and the time when
    /// they began. Nothing unless causes are recorded.
    pub(crate) fn causes_of_waiting(
        &mut self,
        is_wanted: impl Fn(EdgeId, Instant) -> bool,
    ) -> Vec<(EdgeId, Instant, ChainId)> {
        let mut found = Vec::new();
        self.with_causes(|tracker, core| {
            for call in core.live_calls() {
                let (edge, started) = (core.edge_of(call), core.calls[call].started);
                if is_wanted(edge, started) {
                    found.push((edge, started, tracker.unanswered_cause(core, call)));
                }
            }
        });
        found
    }
}

impl CauseTracker {
    fn unanswered_cause(&mut self, core: &Core, call: CallId) -> ChainId {
        let attempts = core.tasks.list(core.calls[call].attempts);
        let chain = match attempts.last() {
            None => self.between_attempts(core, call, 0),
            Some(first) => self.wait_cause(core, first, 0),
        };
        match chain {
            ChainId::EMPTY => self.single(Link::Unknown),
            chain => chain,
        }
    }
}
