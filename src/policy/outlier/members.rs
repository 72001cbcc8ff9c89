//! Instances that come and go. As in Envoy, the record of an instance ends when it leaves the service.

use super::{Host, OutlierDetector};

impl OutlierDetector {
    /// Only these instances exist from now on, ascending. `max_ejection` is a share of them.
    pub fn set_members(&mut self, members: &[u32]) {
        self.members = members.len() as u32;
        for instance in 0..self.hosts.len() as u32 {
            let is_absent = members.binary_search(&instance).is_err();
            if is_absent {
                self.forget_instance(instance);
            }
            self.hosts[instance as usize].is_absent = is_absent;
        }
    }

    /// Erases the failures and the ejection of an instance, whose index another one has taken.
    pub fn forget_instance(&mut self, instance: u32) {
        let host = &mut self.hosts[instance as usize];
        let blank = Host {
            is_absent: host.is_absent,
            ..Host::default()
        };
        if core::mem::replace(host, blank).is_ejected {
            self.ejected -= 1;
            self.list();
        }
    }
}
