//! The alerts of changes: they count how the requests to the instances with a change end.
//!
//! As in the metrics of a mesh, an attempt counts as its caller sees it, so a timeout or a broken connection is a failure. A message
//! counts when its handler ends. Probes and other jobs do not count.

use crate::core::handler::task::TaskState;
use crate::core::{CallId, Core, SlotId, TaskId};
use clock::{Duration, Instant};
use policy::Outcome;
use protocol::deploy::{Detector, Signal};

/// A version or a push, by which the instances with a change are recognised.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WatchTarget {
    Version(u32),
    Push(u32),
}

/// The alerts of all changes that are being watched.
#[derive(Debug, Default)]
pub(crate) struct Detectors {
    watched: Vec<WatchedService>,
}

/// The alerts of one change for one of its services.
#[derive(Debug)]
struct WatchedService {
    change: u32,
    service: u32,
    what: WatchTarget,
    since: Instant,
    watches: Vec<(Signal, Detector)>,
    requests: u64,
    failures: u64,
}

impl Detectors {
    /// Starts to watch a change; returns how often each alert is evaluated.
    pub(crate) fn watch(
        &mut self,
        now: Instant,
        (change, what): (u32, WatchTarget),
        services: &[u32],
        signals: &[Signal],
    ) -> Vec<Duration> {
        let watches = Vec::from_iter(signals.iter().map(|&it| (it, Detector::new(now, it))));
        for &service in services.iter().filter(|_| !signals.is_empty()) {
            self.watched.push(WatchedService {
                change,
                service,
                what,
                since: now,
                watches: watches.clone(),
                requests: 0,
                failures: 0,
            });
        }
        watches.iter().map(|(_, watch)| watch.interval()).collect()
    }

    /// Stops watching a change.
    pub(crate) fn unwatch(&mut self, change: u32) {
        self.watched.retain(|watched| watched.change != change);
    }

    #[inline]
    pub(in crate::core) fn is_watching(&self) -> bool {
        !self.watched.is_empty()
    }

    /// Evaluates an alert of a change, which may raise an alarm. Returns when to evaluate it next; `None` if
    /// the change is not watched.
    pub(crate) fn evaluate(
        &mut self,
        now: Instant,
        change: u32,
        number: u32,
        down_since: Option<Instant>,
    ) -> Option<(bool, Duration)> {
        let own = self.watched.iter_mut().filter(|it| it.change == change);
        let each = own.map(|watched| {
            let (_, watch) = &mut watched.watches[number as usize];
            (watch.evaluate_since(now, down_since), watch.interval())
        });
        each.max()
    }

    /// Whether the error rate of all requests of a change so far is too high, however few they are.
    pub(crate) fn has_failed(&self, change: u32) -> bool {
        let mut own = self.watched.iter().filter(|it| it.change == change);
        own.any(|it| {
            it.watches.iter().any(|(signal, _)| {
                matches!(signal, Signal::ErrorRate { above, .. } if it.failures as f64 > above * it.requests as f64)
            })
        })
    }
}

impl WatchedService {
    fn record(&mut self, now: Instant, outcome: Outcome, took: Duration) {
        self.requests += 1;
        self.failures += u64::from(!outcome.is_success());
        for (signal, watch) in &mut self.watches {
            // A request that has timed out was at least that slow. Other failures say nothing about the latency.
            let is_slow = outcome == Outcome::Timeout && matches!(signal, Signal::Latency { .. });
            watch.record(now, !outcome.is_success() && !is_slow, took);
        }
    }
}

impl Core {
    /// Whether an instance has a change.
    pub(crate) fn has_change(&self, what: WatchTarget, id: SlotId) -> bool {
        match what {
            WatchTarget::Version(version) => self.revisions.version(id) == version,
            WatchTarget::Push(push) => self.pushes.has(push as usize, id),
        }
    }

    /// An attempt has ended for its caller, or the handler of a message has.
    #[inline(always)]
    pub(in crate::core) fn detect(&mut self, root: TaskId, outcome: Outcome) {
        if self.detectors.is_watching() {
            self.detect_outcome(root, outcome);
        }
    }

    /// These tasks are stopped because their time is over, and with them the attempts for which they wait.
    #[cold]
    pub(in crate::core) fn detect_timeouts(&mut self, tasks: &[TaskId]) {
        for &id in tasks {
            if let TaskState::Calling(call) = self.tasks[id].state {
                for root in Vec::from_iter(self.tasks.list(self.calls[call].attempts)) {
                    self.detect(root, Outcome::Timeout);
                }
            }
        }
    }

    #[cold]
    fn detect_outcome(&mut self, root: TaskId, outcome: Outcome) {
        let task = &self.tasks[root];
        let (id, sent) = (task.instance, task.sent);
        let service = match task.call {
            _ if task.gave_up => return,
            CallId::NONE => self.instances[id].service,
            call => self.instances[self.sites[self.calls[call].site].first_instance].service,
        };
        for number in 0..self.detectors.watched.len() {
            let watched = &self.detectors.watched[number];
            let has_it = |id| self.has_change(watched.what, id);
            // A request that finds no instance, or one that has never been ready, is the change's if there is nothing else.
            let mut current =
                (self.instances_of(service)).filter(|id| self.instances[*id].is_current);
            if watched.service == service
                && sent >= watched.since
                && (id != SlotId::NONE && has_it(id) && self.revisions.has_served(id, sent)
                    || !outcome.is_success() && current.all(has_it))
            {
                self.detectors.watched[number].record(self.now, outcome, self.now.since(sent));
            }
        }
    }
}
