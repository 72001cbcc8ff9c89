//! Primaries that Sentinel has replaced. Redis does not know of that, and takes writes until a Sentinel reconfigures it.

use super::events::Timer;
use super::voters::Voters;
use super::{agents, runs, set_timer};
use crate::core::{Core, Notice, SlotId, TimerHandle};
use engine::Stream;
use std::collections::BTreeMap;

/// Each with the timer of its reconfiguration, while the Sentinels reach it.
#[derive(Debug, Default)]
pub(super) struct OldPrimaries(BTreeMap<SlotId, Option<TimerHandle>>);

impl OldPrimaries {
    pub(super) fn insert(&mut self, core: &mut Core, id: SlotId) {
        self.0.insert(id, None);
        core.instances[id].is_old_primary = true;
    }

    /// An instance no longer is one, if it was.
    pub(super) fn remove(&mut self, core: &mut Core, id: SlotId) {
        if let Some(timer) = self.0.remove(&id).flatten() {
            core.cancel_timer(timer);
        }
        core.instances[id].is_old_primary = false;
    }

    /// A Sentinel makes it a replica, and closes the connections of its clients so that they ask for the primary again.
    pub(super) fn reconfigure(&mut self, core: &mut Core, id: SlotId) {
        self.0.remove(&id);
        core.instances[id].is_old_primary = false;
        core.disconnect(id);
        let service = core.instances[id].service;
        core.notify(Notice::NameChanged { service });
    }

    /// The Sentinels may have found or lost one of them, and its callers the new primary.
    pub(super) fn review(&mut self, core: &mut Core, voters: &Voters, stream: &mut Stream) {
        for (&id, timer) in &mut self.0 {
            if runs(core, id) && voters.have_quorum_for(core, id) {
                timer.get_or_insert_with(|| {
                    set_timer(
                        core,
                        agents::reconfiguration(stream),
                        Timer::Reconfigure(id),
                    )
                });
            } else if let Some(timer) = timer.take() {
                core.cancel_timer(timer);
            }
            let service = core.instances[id].service;
            core.notify(Notice::NameChanged { service });
        }
    }
}
