//! How many instances a service wants of each version, by the rules of Kubernetes' deployment controller.

use protocol::deploy::{Progress, RollingUpdate};
use sorted::Order;
use std::cmp::Reverse;

/// The position of a set among those of its service, the oldest first.
pub(super) type SetId = usize;

/// The instances that one deployment has brought. A restart makes a new set of the same version.
#[derive(Clone, Copy, Debug)]
pub struct ReplicaSet {
    pub version: u32,
    pub wanted: u32,
}

/// All sets of a service.
#[derive(Debug)]
pub struct ReplicaSets {
    pub all: Vec<ReplicaSet>,
    /// The set that is to have all instances in the end.
    pub target: SetId,
}

impl ReplicaSets {
    pub(super) fn new(wanted: u32) -> Self {
        Self {
            all: vec![ReplicaSet { version: 0, wanted }],
            target: 0,
        }
    }

    /// Adds a set without instances.
    pub(super) fn add(&mut self, version: u32) -> SetId {
        self.all.push(ReplicaSet { version, wanted: 0 });
        self.all.len() - 1
    }

    /// The set that a deployment of one of these versions goes back to: one that is still being replaced by another version.
    pub(super) fn undone_by(&self, versions: &[u32]) -> Option<SetId> {
        let is_equal = |set: &ReplicaSet| versions.contains(&set.version);
        let found = (self.all.iter()).rposition(|set| set.wanted > 0 && is_equal(set));
        found.filter(|_| !is_equal(&self.all[self.target]))
    }

    pub(super) fn total(&self) -> u32 {
        self.all.iter().map(|set| set.wanted).sum()
    }

    /// The instances that are still to be replaced.
    pub(super) fn outdated(&self) -> u32 {
        self.total() - self.all[self.target].wanted
    }

    /// The service is scaled to `replicas`, which changes the limit of all its instances from `before` to `after`. Several
    /// sets keep their proportions, so that scaling does not hasten the rollout of a version that may be bad.
    pub fn scale(&mut self, replicas: u32, before: u32, after: u32) {
        let mut active =
            Vec::from_iter((0..self.all.len()).filter(|set| self.all[*set].wanted > 0));
        if active.len() <= 1 {
            self.all[active.pop().unwrap_or(self.target)].wanted = replicas;
            return;
        }
        let mut left = i64::from(after) - i64::from(self.total());
        // The largest set comes first. Among equals, the newer one grows and the older one shrinks.
        if left > 0 {
            active.reverse();
        }
        active.order_by_key(|set| Reverse(self.all[*set].wanted));
        let mut resize = |set: SetId, change: &dyn Fn(i64, i64) -> i64| {
            let wanted = i64::from(self.all[set].wanted);
            let change = change(wanted, left).max(-wanted);
            self.all[set].wanted = (wanted + change) as u32;
            left -= change;
        };
        for &set in &active {
            resize(set, &|wanted, left| {
                let share = wanted as f64 * f64::from(after) / f64::from(before.max(1));
                (share.round() as i64 - wanted).clamp(left.min(0), left.max(0))
            });
        }
        for &set in &active {
            resize(set, &|_, left| left);
        }
    }

    /// The state of a rolling update, given the available instances of each set.
    pub(super) fn progress(&self, available: &[u32]) -> Progress {
        Progress {
            old: self.outdated(),
            old_available: available.iter().sum::<u32>() - available[self.target],
            new: self.all[self.target].wanted,
            new_available: available[self.target],
        }
    }

    /// Takes the next step of a rolling update to `replicas`. Returns `false` if it has to wait.
    pub(super) fn roll(&mut self, plan: RollingUpdate, replicas: u32, available: &[u32]) -> bool {
        let progress = self.progress(available);
        let new = (progress.new + plan.starts(&progress)).min(replicas);
        if new != progress.new {
            self.all[self.target].wanted = new;
            return true;
        }
        let mut stops = plan.stops(&progress);
        // Unavailable instances stop first, and then those of the oldest set.
        for spares_available in [true, false] {
            for set in (0..self.all.len()).filter(|set| *set != self.target) {
                let kept = if spares_available { available[set] } else { 0 };
                let fewer = stops.min(self.all[set].wanted - kept);
                self.all[set].wanted -= fewer;
                stops -= fewer;
            }
        }
        self.outdated() < progress.old
    }
}
