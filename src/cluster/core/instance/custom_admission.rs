//! A custom policy layer as the admission control of an instance.

use crate::core::TaskId;
use clock::Instant;
use engine::{Bits, Keyed};
use policy::Outcome;
use policy::config::CustomConfig;
use policy::custom::{Admit, Custom, Record};
use std::collections::BTreeMap;

/// The layer of one instance.
#[derive(Debug)]
pub(super) struct CustomAdmission {
    pub(super) config: CustomConfig,
    layer: Box<dyn Custom>,
    /// By the slot of each admitted request: the layer's state for it, and its random numbers.
    admitted: BTreeMap<usize, (u64, Keyed)>,
}

impl CustomAdmission {
    pub(super) fn new(config: &CustomConfig) -> Self {
        Self {
            config: config.clone(),
            layer: config.maker.make(config).expect("the reader has made one"),
            admitted: BTreeMap::new(),
        }
    }

    /// When a request may go on; `None` if it is rejected.
    pub(super) fn admit(
        &mut self,
        now: Instant,
        request: TaskId,
        mut bits: Keyed,
    ) -> Option<Instant> {
        let mut state = 0;
        let turn = match self.layer.admit(now, &mut state, &mut || bits.next_u64()) {
            Admit::Pass => now,
            Admit::Wait(delay) => now + delay,
            Admit::Refuse => return None,
        };
        self.admitted.insert(request.index(), (state, bits));
        Some(turn)
    }

    /// A request has left, with or without an outcome. A server neither repeats it nor changes its outcome.
    pub(super) fn end(&mut self, now: Instant, request: TaskId, outcome: Option<Outcome>) {
        let Some((mut state, mut bits)) = self.admitted.remove(&request.index()) else {
            return;
        };
        let decision = outcome.map(|outcome| {
            self.layer
                .record(now, &mut state, outcome, &mut || bits.next_u64())
        });
        if !matches!(decision, Some(Record::End(_))) {
            self.layer.release(now, &mut state);
        }
    }
}
