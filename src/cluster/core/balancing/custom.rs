//! Tells a custom balancer where the instances are, and how attempts end.
//!
//! A caller with a custom balancer always has a `max_per_instance`, if only one that is never reached. Calls look for
//! the balancer only behind that check, so that other models do not pay for a further one.

use super::{BalancingConfig, Peers, zone};
use crate::core::instance::Instance;
use crate::core::{Core, SlotId};
use policy::Outcome;
use policy::custom::balancer::Attempt;
use std::sync::Arc;

impl Peers {
    pub(super) fn locate(&mut self, choice: &BalancingConfig, all: &[Instance]) {
        let Some(custom) = &mut self.custom else {
            return;
        };
        let name = |it: &Instance| Some(Arc::clone(&choice.zones[usize::from(zone(it.location)?)]));
        let first = all.partition_point(|it| it.service < self.service);
        custom.locate(
            all.get(self.caller.index()).and_then(name),
            all[first..].iter().map(name),
        );
    }

    /// Whether [`Self::count_end`] is needed.
    #[inline(always)]
    pub(crate) fn counts_attempts(&self) -> bool {
        self.in_flight.is_some()
    }

    /// An attempt has ended, with an outcome if that says something about the instance.
    #[cold]
    pub(crate) fn count_end(&mut self, instance: u32, mut attempt: Attempt, server: &Instance) {
        self.add_in_flight(instance, -1);
        if let Some(custom) = &mut self.custom {
            let is_answer = matches!(attempt.outcome, Some(Outcome::Success | Outcome::Degraded));
            attempt.queued = (is_answer && server.local == instance)
                .then_some(server.waiting + server.unaccepted);
            custom.ended(instance, &attempt);
        }
    }
}

impl Core {
    /// An instance may be in another zone now.
    pub(in crate::core) fn relocate(&mut self, id: SlotId) {
        let service = self.instances[id].service;
        for peers in self
            .peers
            .iter_mut()
            .filter(|it| it.service == service || it.caller == id)
        {
            peers.locate(
                &self.call_graph.balancing[peers.service as usize],
                &self.instances,
            );
        }
    }
}
