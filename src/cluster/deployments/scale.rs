//! Adds and removes instances, as an autoscaler requests.
//!
//! An added instance was on standby, and starts with the version of the others. A removed one stops as in a
//! deployment.

use super::lifecycle::Lifecycle;
use super::{Deployments, current, standby};
use crate::core::{Core, InstanceId};
use std::cmp::Reverse;

impl Deployments {
    /// Sets the number of instances of a service, including those that are still starting.
    pub(crate) fn scale(&mut self, core: &mut Core, service: u32, instances: u32) {
        let count = current(core, service).len() as u32;
        for others in count..instances {
            self.add_instance(core, service, others);
        }
        for others in (instances..count).rev() {
            self.remove_instance(core, service, others);
        }
        if instances == 0 {
            // Requests wait from now on, whatever discovery still tells their callers.
            for id in core.instances_of(service) {
                self.set_serving(core, id, false);
            }
        }
    }

    /// The next instance to start: one on standby, or else one that is about to stop, which returns once it has
    /// stopped.
    pub(super) fn next_standby(&self, core: &Core, service: u32) -> Option<InstanceId> {
        let spare = standby(core, service).into_iter();
        spare.min_by_key(|&id| (self.lifecycle(core, id) != Some(Lifecycle::Standby), id))
    }

    /// Starts an instance beside the others.
    fn add_instance(&mut self, core: &mut Core, service: u32, others: u32) {
        if let Some(id) = self.next_standby(core, service) {
            core.instances[id].is_current = true;
            self.claim_node(core, id, others);
            let version = self.stable[service as usize];
            self.replace(core, id, Some(version));
        }
    }

    /// Stops an instance: one that is not ready if there is one, otherwise the last.
    fn remove_instance(&mut self, core: &mut Core, service: u32, others: u32) {
        let current = current(core, service).into_iter();
        let next = current.min_by_key(|&id| (core.instances[id].has_started(), Reverse(id)));
        if let Some(id) = next {
            core.instances[id].is_current = false;
            self.free_node(core, id, others);
            self.replace(core, id, None);
        }
    }
}
