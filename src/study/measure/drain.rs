//! The peak of a message queue, and how long its consumers took to catch up.

use clock::{Duration, Instant};
use cluster::Counters;
use model::{MessageQueue, Model, Sharing, Threading};

/// The peak of a queue, and when it was drained.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Draining {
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
    pub(crate) fn new(at_once: u64) -> Self {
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
    pub(crate) fn set(&mut self, now: Instant, depth: u64) {
        self.has_waited |= depth > self.at_once;
        if depth >= self.peak {
            (self.peak, self.peaked, self.drained) = (depth, now, None);
        } else if depth <= self.at_once && self.drained.is_none() {
            self.drained = Some(now);
        }
    }

    /// The time from the peak until the queue was drained, or until the end, and whether it was drained. `None`
    /// if no message ever had to wait.
    pub(crate) fn drain(&self, end: Instant) -> Option<(Duration, bool)> {
        let until = self.drained.unwrap_or(end);
        self.has_waited
            .then(|| (until.since(self.peaked), self.drained.is_some()))
    }
}

/// The groups of consumers of a queue.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Consumers(Vec<Group>);

/// The messages that the instances of a service can process at once.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Group {
    service: usize,
    per_instance: u64,
    in_all: u64,
}

impl Consumers {
    pub(crate) fn of(model: &Model, queue: &MessageQueue) -> Self {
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
    pub(crate) fn with_a_worker(&self, model: &Model) -> u64 {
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

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> Instant {
        Instant::ZERO + Duration::from_millis(ms)
    }

    #[test]
    fn a_backlog_drains_from_its_last_peak_until_consumers_keep_up() {
        let mut queue = Draining::new(2);
        let steps = [
            (10, 9),
            (20, 8),
            (30, 9),
            (40, 3),
            (50, 2),
            (60, 4),
            (70, 0),
        ];
        for (ms, depth) in steps {
            queue.set(at(ms), depth);
        }
        let took = Duration::from_millis(20);
        assert_eq!(queue.drain(at(100)), Some((took, true)));
        queue.set(at(80), 20);
        assert_eq!(queue.drain(at(100)), Some((took, false)));
        let mut calm = Draining::new(2);
        calm.set(at(10), 2);
        assert_eq!(calm.drain(at(100)), None);
    }

    /// Consumers are down for 20 s while 100 messages arrive per second; then they process 200 per second. The
    /// backlog of 2,000 is gone after 2,000 / (200 - 100) = 20 s.
    #[test]
    fn a_backlog_drains_at_what_consumers_have_to_spare() {
        let model = crate::testing::model(
            "
name: away
run: {duration: 100s}
slo: {queues: {jobs: {delay: {p99: 1s}}}}
services:
  web: {endpoints: {buy: [{publish: jobs}]}}
  worker: {workers: 2, endpoints: {do: [{compute: 10ms}]}}
queues: {jobs: {consumer: worker.do, ack_timeout: none}}
workloads: {users: {target: web.buy, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 20s, for: 20s, crash: {service: worker}}]
",
        );
        let progress = crate::Progress::new();
        let record = crate::run(&model, &crate::Options::default(), &progress).unwrap();
        let jobs = &record.queues["jobs"];
        let seconds = jobs.mean("drain.time_ms").unwrap() / 1e3;
        assert!((19.5..20.5).contains(&seconds), "{seconds} s");
        assert_eq!(jobs.count("drain.unfinished"), 0);
        // The first message waited 20 s, the last one before the consumers were back hardly any time.
        let longest = jobs.mean("delay_ms.max").unwrap() / 1e3;
        assert!((19.9..20.2).contains(&longest), "{longest} s");
        let objective = &record.slo[0];
        assert_eq!(
            (&*objective.workload, &*objective.objective, objective.met),
            ("queues.jobs", "delay.p99", false)
        );
    }
}
