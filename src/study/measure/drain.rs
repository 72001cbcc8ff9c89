//! The peak of a message queue, and how long its consumers took to catch up.

use clock::{Duration, Instant};
use cluster::Counters;
use model::{MessageQueue, Model, Sharing, Threading};

/// The peak of a queue, and when it was drained.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Draining {
    /// The number of messages that consumers can process at once; the others wait.
    at_once: u64,
    /// Whether there ever were more.
    has_waited: bool,
    peak: u64,
    /// When the queue was last at its peak.
    peaked: Instant,
    /// When no more messages were left than consumers can process at once.
    drained: Option<Instant>,
}

impl Draining {
    /// For a queue whose consumers can process this many messages at once.
    pub fn new(at_once: u64) -> Self {
        Self {
            at_once,
            ..Self::default()
        }
    }

    /// Starts anew with the current depth.
    pub(crate) fn restart(&mut self, now: Instant, depth: u64) {
        *self = Self {
            has_waited: depth > self.at_once,
            peak: depth,
            peaked: now,
            ..Self::new(self.at_once)
        };
    }

    /// Consumers may have come or gone.
    pub(crate) fn set_at_once(&mut self, at_once: u64) {
        self.at_once = at_once;
    }

    /// The depth has changed.
    pub fn set(&mut self, now: Instant, depth: u64) {
        self.has_waited |= depth > self.at_once;
        if depth >= self.peak {
            (self.peak, self.peaked, self.drained) = (depth, now, None);
        } else if depth <= self.at_once && self.drained.is_none() {
            self.drained = Some(now);
        }
    }

    /// The time from the peak until the queue was drained, or until the end, and whether it was drained. `None`
    /// if no message ever had to wait.
    pub fn drain(&self, end: Instant) -> Option<(Duration, bool)> {
        let until = self.drained.unwrap_or(end);
        self.has_waited
            .then(|| (until.since(self.peaked), self.drained.is_some()))
    }
}

/// The groups of consumers of a queue.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Consumers(Vec<Group>);

/// The messages that the instances of a service can process at once.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Group {
    service: usize,
    per_instance: u64,
    in_all: u64,
}

impl Consumers {
    pub fn of(model: &Model, queue: &MessageQueue) -> Self {
        let brokers = queue.broker.map_or(1, |at| model.services[at].instances);
        let out = match queue.poll_loop.concurrency {
            Some(consumers) => consumers.into(),
            None if queue.polls => queue.prefetch.into(),
            None => u64::from(queue.prefetch) * u64::from(brokers),
        };
        let in_all = match queue.sharing {
            Sharing::Competing => u64::MAX,
            Sharing::Exclusive { .. } => queue.partitions.into(),
        };
        let groups = queue.consumers.iter().map(|consumer| {
            let service = &model.services[consumer.service];
            let per_instance = match service.threading {
                Threading::Blocking => out.min(service.max_computing().into()),
                Threading::Async => out,
            };
            Group {
                service: consumer.service,
                per_instance,
                in_all,
            }
        });
        Self(groups.collect())
    }

    /// The messages that have a worker at once in the smallest group, with all instances that it may have.
    pub fn with_a_worker(&self, model: &Model) -> u64 {
        let groups = self.0.iter().map(|it| {
            let service = &model.services[it.service];
            let each = it.per_instance.min(service.max_computing().into());
            it.in_all.min(each * u64::from(service.max_replicas()))
        });
        groups.min().unwrap_or(0)
    }

    /// The messages that the instances which are up can process at once.
    pub(crate) fn at_once(&self, counters: &Counters) -> u64 {
        let up = |service: usize| counters.services[service].up.level();
        let groups = self.0.iter();
        groups
            .map(|it| {
                it.in_all
                    .min(it.per_instance.saturating_mul(up(it.service)))
            })
            .sum()
    }
}
