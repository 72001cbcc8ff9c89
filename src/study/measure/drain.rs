//! The peak of a message queue, and how long its consumers took to catch up.

use clock::{Duration, Instant};
use model::{Model, Sharing};

/// The peak of a queue, and when it was drained.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Draining {
    /// The number of messages that consumers can process at once; the others wait.
    at_once: u64,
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
            peak: depth,
            peaked: now,
            ..Self::new(self.at_once)
        };
    }

    /// The depth has changed.
    pub(crate) fn set(&mut self, now: Instant, depth: u64) {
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
        (self.peak > self.at_once).then(|| (until.since(self.peaked), self.drained.is_some()))
    }
}

/// For each queue of a model, the number of messages that each group of its consumers can process at once: the
/// minimum of these numbers.
pub(crate) fn at_once(model: &Model) -> impl Iterator<Item = u64> + '_ {
    model.queues.iter().map(|queue| {
        let brokers = queue
            .broker
            .map_or(1, |broker| model.services[broker].instances);
        let groups = queue.consumers.iter().map(|consumer| {
            let service = &model.services[consumer.service];
            let out = u64::from(queue.prefetch) * u64::from(brokers);
            let all = out.min(service.at_once().into()) * u64::from(service.max_instances());
            match queue.sharing {
                Sharing::Competing => all,
                Sharing::Exclusive { .. } => all.min(queue.partitions.into()),
            }
        });
        groups.min().unwrap_or(0)
    })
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
