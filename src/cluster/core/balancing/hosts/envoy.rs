//! Envoy's rules: health checks and ejections give one state of health, whose changes reach the balancer in merged
//! updates (`ClusterManagerImpl::scheduleUpdate`).
//!
//! There are no timers. Whatever asks about the hosts first catches up with what was due, in its order.

use super::{Hosts, Rules};
use clock::{Duration, Instant};

/// The settings of a cluster.
#[derive(Clone, Copy, Debug)]
pub(in crate::core::balancing) struct EnvoyRules {
    pub(in crate::core::balancing) merge_window: Duration,
    /// With a smaller share of healthy members, all are used. It is 0 if priority levels decide that for themselves.
    pub(in crate::core::balancing) panic_threshold: f64,
    /// Whether a host that is not discovered is unhealthy, rather than no member.
    pub(in crate::core::balancing) has_health_checks: bool,
}

/// The updates of one caller's balancer.
#[derive(Debug)]
pub(in crate::core::balancing) struct Updates {
    pub(super) rules: EnvoyRules,
    last: Option<Instant>,
    /// When merged changes are delivered; [`Instant::NEVER`] if there are none.
    due: Instant,
}

impl Rules {
    pub(in crate::core::balancing) fn envoy(rules: EnvoyRules) -> Self {
        Self::Envoy(Box::new(Updates {
            rules,
            last: None,
            due: Instant::NEVER,
        }))
    }
}

impl Hosts {
    /// Carries out the evaluations of the detector and the updates that were due until now.
    #[inline]
    pub(super) fn catch_up(&mut self, now: Instant) {
        while let Rules::Envoy(updates) = &self.rules {
            let evaluation = self.detector.as_ref().and_then(|it| it.next_change());
            let evaluation = evaluation.map_or(Instant::NEVER, |at| {
                Instant::from_nanos(at.as_nanos() - self.phase.as_nanos())
            });
            if updates.due.min(evaluation) > now {
                return;
            }
            if updates.due <= evaluation {
                self.update_balancer(updates.due);
            } else if let Some(detector) = &mut self.detector {
                detector.advance(evaluation + self.phase);
                self.notice_changes(evaluation);
            }
        }
    }

    /// Makes an update of each change of health. So of two hosts that return together, the second waits for the window.
    pub(super) fn notice_changes(&mut self, at: Instant) {
        for host in 0..self.count {
            if !matches!(self.rules, Rules::Envoy(_)) {
                return;
            }
            if self.update_health(host)
                && self.is_in_rotation(host)
                && let Rules::Envoy(updates) = &mut self.rules
            {
                let window = updates.rules.merge_window;
                if window.is_zero() || updates.last.is_none_or(|last| at.since(last) > window) {
                    self.update_balancer(at);
                } else {
                    updates.due = updates.due.min(at + window);
                }
            }
        }
    }

    /// Hosts were added or removed, which is never merged.
    pub(super) fn members_changed(&mut self, now: Instant) {
        for host in 0..self.count {
            self.update_health(host);
        }
        self.update_balancer(now);
    }

    /// Returns whether the health of a host has changed.
    fn update_health(&mut self, host: u32) -> bool {
        let is_ejected = self.detector.as_ref().is_some_and(|it| it.is_ejected(host));
        let record = &mut self.records_mut()[host as usize];
        let is_healthy = record.is_discovered && !is_ejected;
        std::mem::replace(&mut record.is_healthy, is_healthy) != is_healthy
    }

    fn update_balancer(&mut self, at: Instant) {
        if let Rules::Envoy(updates) = &mut self.rules {
            // What a caller knows at the start, it has known for long.
            updates.last = (at > Instant::ZERO).then_some(at);
            updates.due = Instant::NEVER;
        }
        self.list_ready();
    }

    /// The healthy members, or all of them if those are too few.
    pub(super) fn healthy_or_panic(&self, rules: EnvoyRules) -> Vec<u32> {
        let members = self.members();
        let healthy = self.list(|host| host.is_healthy && host.is_in_rotation);
        if (healthy.len() as f64) < rules.panic_threshold * members.len() as f64 {
            members
        } else {
            healthy
        }
    }

    /// A host has passed a health check, which ends its ejection if it counts as healthy. Returns whether it may have.
    pub(in crate::core::balancing) fn check_passed(&mut self, now: Instant, host: u32) -> bool {
        let applies = matches!(self.rules, Rules::Envoy(_)) && self.is_discovered(host);
        if applies {
            self.with_detector(now, |detector, time| detector.check_passed(time, host));
        }
        applies
    }
}
