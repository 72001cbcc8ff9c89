//! nginx's rules for `max_fails` and `fail_timeout` (`ngx_http_upstream_round_robin.c` of version 1.22.1).
//!
//! After `consecutive` failures, an instance gets no requests for `base_ejection_time`. Then one request tests it; others
//! avoid it until that one has succeeded. Failures need not be in a row: they count until a request succeeds that was
//! sent `base_ejection_time` after the last of them. nginx's clock has whole seconds, which is an `interval` of 1 s here.

use super::OutlierDetector;
use crate::config::EjectionRules;
use clock::Instant;

impl OutlierDetector {
    /// A request is sent to `instance`. Only nginx's rules take notice.
    #[inline]
    pub fn sent(&mut self, now: Instant, instance: u32) {
        if self.config.rules == EjectionRules::Nginx {
            self.test(now, instance);
        }
    }

    fn test(&mut self, now: Instant, instance: u32) {
        let Some(host) = self.hosts.get(instance as usize) else {
            return;
        };
        let is_due = self
            .may_return(host, 0)
            .is_some_and(|at| at <= now.as_nanos());
        if host.failures_in_row == 0 || !is_due {
            return;
        }
        let host = &mut self.hosts[instance as usize];
        host.is_tested = true;
        host.since = now.as_nanos();
        self.eject_by_failures(instance, now);
    }

    /// A request to `instance` has ended.
    pub(super) fn record_as_nginx(&mut self, now: Instant, instance: u32, failed: bool) {
        let host = &mut self.hosts[instance as usize];
        if failed {
            host.failures_in_row = host.failures_in_row.saturating_add(1);
            host.is_tested = false;
            host.since = now.as_nanos();
            self.eject_by_failures(instance, now);
        } else if host.is_tested {
            host.failures_in_row = 0;
            if core::mem::take(&mut host.is_ejected) {
                self.ejected -= 1;
                self.list();
            }
        }
    }

    fn eject_by_failures(&mut self, instance: u32, now: Instant) {
        let host = &self.hosts[instance as usize];
        let has_failed = (self.config.consecutive).is_some_and(|most| host.failures_in_row >= most);
        if has_failed && !host.is_ejected {
            self.eject(instance, now.as_nanos());
        }
    }
}
