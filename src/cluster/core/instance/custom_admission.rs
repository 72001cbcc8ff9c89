//! A custom policy layer as the admission control of an instance.

use crate::core::TaskId;
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use policy::Outcome;
use policy::config::CustomConfig;
use policy::custom::{Admit, Custom, Record, Request};
use std::collections::BTreeMap;

/// The layer of one instance.
#[derive(Debug)]
pub(super) struct CustomAdmission {
    pub(super) config: CustomConfig,
    layer: Box<dyn Custom>,
    /// By the slot of each admitted request: the layer's state for it, its random numbers, and its wait.
    admitted: BTreeMap<usize, (u64, Keyed, Wait)>,
}

/// The first wait of a request for a worker.
#[derive(Clone, Copy, Debug)]
enum Wait {
    NotBegun,
    Since(Instant),
    Took(Duration),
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
        (request, shown): (TaskId, &Request<'_>),
        mut bits: Keyed,
    ) -> Option<Instant> {
        let mut state = 0;
        self.layer.arrives(shown);
        let turn = match self.layer.admit(now, &mut state, &mut || bits.next_u64()) {
            Admit::Pass => now,
            Admit::Wait(delay) => now + delay,
            Admit::Refuse => return None,
        };
        self.admitted
            .insert(request.index(), (state, bits, Wait::NotBegun));
        Some(turn)
    }

    /// A request joins the queue.
    pub(super) fn queued(&mut self, request: TaskId, since: Instant) {
        if let Some((.., wait @ Wait::NotBegun)) = self.admitted.get_mut(&request.index()) {
            *wait = Wait::Since(since);
        }
    }

    /// A request gets its first worker.
    pub(super) fn served(&mut self, request: TaskId, waited: Duration) {
        if let Some((.., wait)) = self.admitted.get_mut(&request.index()) {
            *wait = Wait::Took(waited);
        }
    }

    /// A request has left, with or without an outcome. A server neither repeats it nor changes its outcome.
    pub(super) fn end(&mut self, now: Instant, request: TaskId, outcome: Option<Outcome>) {
        let Some((mut state, mut bits, wait)) = self.admitted.remove(&request.index()) else {
            return;
        };
        let waited = match wait {
            Wait::NotBegun => Duration::ZERO,
            Wait::Since(since) => now.since(since),
            Wait::Took(time) => time,
        };
        self.layer.waited(&mut state, waited);
        let decision = outcome.map(|outcome| {
            self.layer
                .record(now, &mut state, outcome, &mut || bits.next_u64())
        });
        if !matches!(decision, Some(Record::End(_))) {
            self.layer.release(now, &mut state);
        }
    }
}
