//! What requests are waiting for at the end of a run.

use crate::cause::ChainId;
use crate::core::Core;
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
                    let chain = tracker.attempts_cause(core, call, 0);
                    found.push((edge, started, tracker.or_unknown(chain)));
                }
            }
        });
        found
    }
}
