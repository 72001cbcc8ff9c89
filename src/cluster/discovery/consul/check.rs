//! The health check that an agent runs for its instance (`agent/checks/check.go`). No network lies between the two.

use super::{AgentCheck, TimerKind, deadline, part_of, runs};
use crate::core::{Core, NewJob, Origin, SlotId, Writes};
use crate::events::Job;
use crate::facts::DiscoveryFact;
use crate::span::JobTrigger;
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use model::{ConsulCheck, HealthCheck};

#[derive(Debug)]
pub(super) struct Check {
    instance: SlotId,
    settings: ConsulCheck,
    pub(super) is_passing: bool,
    /// The number of results in a row that contradict `is_passing`; `None` before the first, which is believed.
    contradictions: Option<u32>,
    /// When the next request or report is due; never while a request is under way.
    next_at: Instant,
    /// When that request times out, or the last report expires.
    fails_at: Instant,
    /// Identifies the last request, and its draws.
    key: u64,
}

impl Check {
    /// A check that has just been registered, and is critical. An HTTP check waits for a part of its interval.
    pub(super) fn new(
        core: &mut Core,
        instance: SlotId,
        settings: ConsulCheck,
        bits: &mut impl Bits,
    ) -> Self {
        let first = match settings {
            ConsulCheck::Http(http) => part_of(http.interval, bits),
            ConsulCheck::Ttl { .. } => Duration::ZERO,
        };
        Self {
            instance,
            settings,
            is_passing: false,
            contradictions: None,
            next_at: deadline(core, first, TimerKind::AgentCheck { instance }),
            fails_at: Instant::NEVER,
            key: bits.next_u64(),
        }
    }

    /// The same check as if it had passed for long.
    pub(super) fn settled(mut self, core: &mut Core, bits: &mut impl Bits) -> Self {
        (self.is_passing, self.contradictions) = (true, Some(0));
        if let ConsulCheck::Ttl { ttl, heartbeat } = self.settings {
            let age = part_of(heartbeat, bits);
            self.next_at = self.deadline(core, heartbeat.saturating_sub(age));
            self.fails_at = self.deadline(core, ttl.saturating_sub(age));
        }
        self
    }

    /// Does what is due, while the agent runs.
    pub(super) fn review(&mut self, core: &mut Core) {
        match self.settings {
            ConsulCheck::Http(http) => self.review_request(core, http),
            ConsulCheck::Ttl { ttl, heartbeat } => {
                if self.next_at <= core.now && runs(core, self.instance) {
                    self.count_message(core);
                    self.next_at = self.deadline(core, heartbeat);
                    self.fails_at = self.deadline(core, ttl);
                }
                self.is_passing = self.fails_at != Instant::NEVER && core.now < self.fails_at;
            }
        }
    }

    /// The endpoint of the check has responded.
    pub(super) fn answer(&mut self, core: &mut Core, request: AgentCheck, has_passed: bool) {
        if let ConsulCheck::Http(http) = self.settings
            && (request.key, self.next_at) == (self.key, Instant::NEVER)
        {
            self.end_request(core, http, has_passed);
        }
    }

    fn review_request(&mut self, core: &mut Core, http: HealthCheck) {
        let is_due = self.next_at <= core.now;
        if is_due {
            self.count_message(core);
            (self.next_at, self.key) = (Instant::NEVER, Keyed::child(self.key, 0));
        } else if self.next_at != Instant::NEVER {
            return;
        }
        let (instance, key) = (self.instance, self.key);
        if !core.instances[instance].has_started() || self.fails_at <= core.now {
            self.end_request(core, http, false);
        } else if http.endpoint.is_none() && runs(core, instance) {
            self.end_request(core, http, true);
        } else if is_due {
            self.fails_at = self.deadline(core, http.timeout);
            if let Some(endpoint) = http.endpoint {
                core.run_job(NewJob {
                    job: Job::AgentCheck(AgentCheck { instance, key }),
                    instance,
                    entry: core.program.entries[core.instances[instance].service as usize]
                        [endpoint],
                    key,
                    origin: Origin::NONE,
                    cause: JobTrigger::Probe,
                    writes: Writes::Final,
                });
            }
        }
    }

    fn end_request(&mut self, core: &mut Core, http: HealthCheck, has_passed: bool) {
        (self.next_at, self.fails_at) = (self.deadline(core, http.interval), Instant::NEVER);
        let needed = if has_passed {
            http.healthy
        } else {
            http.unhealthy
        };
        match &mut self.contradictions {
            Some(count) if has_passed != self.is_passing && *count + 1 < needed => *count += 1,
            _ => (self.is_passing, self.contradictions) = (has_passed, Some(0)),
        }
    }

    fn count_message(&self, core: &mut Core) {
        core.reporter.discovery(
            core.instances[self.instance].service as usize,
            DiscoveryFact::Message,
        );
    }

    fn deadline(&self, core: &mut Core, after: Duration) -> Instant {
        deadline(
            core,
            after,
            TimerKind::AgentCheck {
                instance: self.instance,
            },
        )
    }
}
