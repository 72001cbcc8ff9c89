//! The blocking queries by which callers follow the catalog. Each has one at a time.

use super::{Consul, TimerKind, Usage};
use crate::core::{Core, SlotId};
use crate::discovery::ServiceDiscovery;
use crate::discovery::view::{Listing, ViewSource};
use clock::{Duration, Instant};

/// A first response that takes no longer than this is part of a caller's start, as with a registry of leases.
const STARTUP_WAIT: Duration = Duration::from_secs(5);

/// The query of one caller.
#[derive(Debug, Default)]
pub(in crate::discovery) struct Watch {
    /// The last response.
    response: Listing,
    /// Whether that is still on its way.
    is_underway: bool,
}

impl ServiceDiscovery {
    /// The servers respond to the queries whose result has changed.
    pub(super) fn answer_watches(&mut self, core: &mut Core, service: u32) {
        for view_id in 0..self.views.len() as u32 {
            if self.views[view_id as usize].service == service {
                self.answer_watch(core, view_id, core.now == Instant::ZERO);
            }
        }
    }

    /// A caller that restarts knows no instance, unless the servers respond while it starts.
    pub(in crate::discovery) fn restart_watches(&mut self, core: &mut Core, id: SlotId) {
        for view_id in self.views_at(id) {
            if let ViewSource::Catalog(watch) = &mut self.views[view_id as usize].source {
                *watch = Watch::default();
                self.clear_view(core, view_id);
                self.answer_watch(core, view_id, true);
            }
        }
    }

    fn answer_watch(&mut self, core: &mut Core, view_id: u32, is_starting: bool) {
        let view = &mut self.views[view_id as usize];
        let (
            ViewSource::Catalog(watch),
            Some(Consul {
                datacenter,
                usage: Usage::Catalog(catalog),
            }),
        ) = (&mut view.source, self.consul.get(&view.service))
        else {
            return;
        };
        if watch.is_underway
            || watch.response == catalog.passing
            || !core.is_up(view.address)
            || core.now > Instant::ZERO && !datacenter.answers_watch(core, view.address)
        {
            return;
        }
        watch.response = catalog.passing.clone();
        let time = datacenter.time_from_leader(core, view.address, view.number);
        if time.is_zero() && !core.is_frozen(view.address) || is_starting && time <= STARTUP_WAIT {
            self.use_listing(core, view_id, &catalog.passing.clone());
        } else {
            watch.is_underway = true;
            let caller = view.address;
            self.set_timer(core, core.now + time, caller, TimerKind::Watch { view_id });
        }
    }

    pub(in crate::discovery) fn on_watch_response(&mut self, core: &mut Core, view_id: u32) {
        if let ViewSource::Catalog(watch) = &mut self.views[view_id as usize].source {
            watch.is_underway = false;
            let response = watch.response.clone();
            self.use_listing(core, view_id, &response);
            self.answer_watch(core, view_id, false);
        }
    }
}
