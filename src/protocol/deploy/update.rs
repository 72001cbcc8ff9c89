//! Kubernetes' rolling update: new instances start beside the old ones, and old ones stop, within two bounds.

/// The bounds of a rolling update, by the rules of Kubernetes' deployment controller.
///
/// ```
/// use stormglass_protocol::deploy::{Progress, RollingUpdate};
///
/// let update = RollingUpdate::new(10, 3, 2);
/// let before = Progress { old: 10, old_available: 10, new: 0, new_available: 0 };
/// assert_eq!(update.starts(&before), 3);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RollingUpdate {
    pub desired: u32,
    max_surge: u32,
    pub max_unavailable: u32,
}

/// The state of an update. Instances that are stopping do not count.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Progress {
    /// Instances that are still to be replaced.
    pub old: u32,
    /// Of these, the ones that serve.
    pub old_available: u32,
    /// Instances that replace them.
    pub new: u32,
    /// Of these, the ones that serve.
    pub new_available: u32,
}

impl RollingUpdate {
    /// An update of `desired` instances. At most `max_surge` more exist at a time, and at most
    /// `max_unavailable` fewer are available. If both are 0, one instance may be unavailable, as the update
    /// could not begin otherwise.
    pub fn new(desired: u32, max_surge: u32, max_unavailable: u32) -> Self {
        let least = u32::from(max_surge == 0);
        Self {
            desired,
            max_surge,
            max_unavailable: max_unavailable.max(least).min(desired.max(least)),
        }
    }

    /// The number of new instances that may start now.
    pub fn starts(&self, at: &Progress) -> u32 {
        let most = self.desired.saturating_add(self.max_surge);
        let room = most.saturating_sub(at.old + at.new);
        room.min(self.desired.saturating_sub(at.new))
    }

    /// The number of old instances that may stop now, beginning with unavailable ones.
    pub fn stops(&self, at: &Progress) -> u32 {
        let needed = self.desired.saturating_sub(self.max_unavailable);
        let starting = at.new - at.new_available;
        let most = (at.old + at.new).saturating_sub(needed + starting);
        if most == 0 {
            return 0;
        }
        let idle = most.min(at.old - at.old_available);
        let spare = (at.old_available + at.new_available).saturating_sub(needed);
        idle + spare.min(at.old - idle)
    }
}

/// The number of canaries: a share of the instances, rounded up, and at least one if there are any.
pub fn canaries(instances: usize, share: f64) -> usize {
    let exact = instances as f64 * share.clamp(0.0, 1.0);
    // 10 % of 30 is three, although the binary product is slightly more.
    let first = libm::ceil(exact - 1e-9) as usize;
    first.clamp(instances.min(1), instances)
}
