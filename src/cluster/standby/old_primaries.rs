//! Primaries that were replaced, do not know of that, and take writes. Redis does so until a Sentinel reconfigures it. A
//! server of Patroni does after a pause, until its agent has checked the lease and stopped it; by default there is no watchdog.

use super::events::Timer;
use super::voters::Voters;
use super::{agents, restart_as_standby, runs, set_timer};
use crate::core::{Core, Notice, SlotId, TimerHandle};
use engine::Stream;
use model::FailoverAgent;
use std::collections::BTreeMap;

#[derive(Debug)]
pub(super) struct OldPrimaries {
    agent: Option<FailoverAgent>,
    /// Each with the timer of its reconfiguration, while its agent can get to that.
    timers: BTreeMap<SlotId, Option<TimerHandle>>,
}

impl OldPrimaries {
    pub(super) fn new(agent: Option<FailoverAgent>) -> Self {
        Self {
            agent,
            timers: BTreeMap::new(),
        }
    }

    pub(super) fn insert(&mut self, core: &mut Core, id: SlotId) {
        self.timers.insert(id, None);
        core.instances[id].is_old_primary = true;
    }

    /// An instance no longer is one, if it was.
    pub(super) fn remove(&mut self, core: &mut Core, id: SlotId) {
        if let Some(timer) = self.timers.remove(&id).flatten() {
            core.cancel_timer(timer);
        }
        core.instances[id].is_old_primary = false;
    }

    /// An instance has crashed. Redis comes back in its old role, while Patroni first reads the lease.
    pub(super) fn crashed(&mut self, core: &mut Core, id: SlotId) {
        if self.has_patroni() && self.timers.contains_key(&id) {
            self.remove(core, id);
        }
    }

    /// Its agent makes it a standby. The connections of its clients end, so they ask for the primary again.
    pub(super) fn reconfigure(&mut self, core: &mut Core, id: SlotId) {
        self.timers.remove(&id);
        core.instances[id].is_old_primary = false;
        if self.has_patroni() {
            core.record_demotion_cause(id);
            restart_as_standby(core, id);
        } else {
            core.disconnect(id);
        }
        let service = core.instances[id].service;
        core.notify(Notice::NameChanged { service });
    }

    /// One of them may have stopped or resumed. The voters may have found or lost it, and its callers the new primary.
    pub(super) fn review(&mut self, core: &mut Core, voters: &Voters, stream: &mut Stream) {
        let (Some(agent), has_patroni) = (self.agent, self.has_patroni()) else {
            return;
        };
        for (&id, timer) in &mut self.timers {
            let has_quorum = voters.have_quorum_for(core, id);
            if runs(core, id) && (has_quorum || has_patroni) {
                timer.get_or_insert_with(|| {
                    let after = agents::reconfiguration(agent, has_quorum, stream);
                    set_timer(core, after, Timer::Reconfigure(id))
                });
            } else if let Some(timer) = timer.take() {
                core.cancel_timer(timer);
            }
            let service = core.instances[id].service;
            core.notify(Notice::NameChanged { service });
        }
    }

    fn has_patroni(&self) -> bool {
        matches!(self.agent, Some(FailoverAgent::Patroni { .. }))
    }
}
