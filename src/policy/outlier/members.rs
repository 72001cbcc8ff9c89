//! Instances that come and go. As in Envoy, the record of an instance ends when it leaves the service.

use super::{Host, OutlierDetector};

/// Only these instances exist from now on, ascending. `max_ejection` is a share of them.
pub fn set_members(detector: &mut OutlierDetector, members: &[u32]) {
    detector.members = members.len() as u32;
    for instance in 0..detector.hosts.len() as u32 {
        let is_absent = members.binary_search(&instance).is_err();
        if is_absent {
            forget_instance(detector, instance);
        }
        detector.hosts[instance as usize].is_absent = is_absent;
    }
}

/// Erases the failures and the ejection of an instance, whose index another one has taken.
pub fn forget_instance(detector: &mut OutlierDetector, instance: u32) {
    let host = &mut detector.hosts[instance as usize];
    let blank = Host {
        is_absent: host.is_absent,
        ..Host::default()
    };
    if core::mem::replace(host, blank).is_ejected {
        detector.ejected -= 1;
        detector.list();
    }
}
