//! Message queues.

use super::{Generator, line};
use std::fmt::Write;

impl Generator<'_> {
    /// Consumers may publish, too, even to their own queue.
    pub(super) fn queues(&mut self) {
        self.shape.queues = self.choices.below(3);
        if self.shape.queues == 0 {
            return;
        }
        line!(self, "queues:");
        for queue in 0..self.shape.queues {
            let keys = self.message_queue(queue);
            line!(self, "  q{queue}: {{{}}}", keys.join(", "));
        }
    }

    fn message_queue(&mut self, queue: usize) -> Vec<String> {
        self.shape.first_consumers.push(usize::MAX);
        let consumer = |g: &mut Self| {
            let service = g.choices.below(g.shape.services.len());
            g.shape.first_consumers[queue] = service.min(g.shape.first_consumers[queue]);
            let endpoint = g.choices.below(g.shape.services[service].1);
            format!("s{service}.e{endpoint}")
        };
        let mut keys = vec![match self.choices.below(3) {
            2 => format!("consumers: [{}, {}]", consumer(self), consumer(self)),
            _ => format!("consumer: {}", consumer(self)),
        }];
        if self.choices.chance(4) {
            let broker = self.choices.below(self.shape.services.len());
            self.shape.settled.push(broker);
            self.shape.brokers.push(broker);
            keys.push(format!("broker: s{broker}"));
            if self.choices.chance(5) {
                keys.push(self.queue_replicas(self.shape.services[broker].0));
            }
        }
        let partitions = 1 + self.choices.below(3);
        keys.push(format!("partitions: {partitions}"));
        let others = [
            "",
            "sharing: {exclusive: {rebalance: 0s}}",
            "sharing: {exclusive: {rebalance: 20ms}}",
            "sharing: {exclusive: {rebalance: 5ms, session: 50ms}}",
            "sharing: {exclusive: {rebalance: {takes: 20ms, protocol: cooperative}}}",
            "sharing: {exclusive: {rebalance: {takes: 5ms, static: true}, session: 50ms}}",
        ];
        keys.push(self.choices.of(&others).into());
        if self.choices.chance(4) {
            let capacity = partitions + self.choices.below(4);
            let full = self.choices.of(&["refuse", "block", "drop_oldest"]);
            keys.push(format!("capacity: {capacity}, when_full: {full}"));
        }
        let others = ["", "prefetch: 1", "prefetch: 3"];
        keys.push(self.choices.of(&others).into());
        let timeout = self.choices.of(&["10ms", "none", "50ms", "1ms"]);
        keys.push(format!("ack_timeout: {timeout}"));
        // With unlimited deliveries and no delay between them, messages could be repeated endlessly at one
        // instant.
        let most = 1 + self.choices.below(3);
        keys.push(format!("max_deliveries: {most}"));
        if queue > 0 && self.choices.chance(4) {
            keys.push(format!("dead_letter: q{}", queue - 1));
            let first = &mut self.shape.first_consumers;
            first[queue] = first[queue].min(first[queue - 1]);
        }
        let others = [
            "",
            "redelivery: 5ms",
            "redelivery: {initial: 1ms, max: 20ms}",
        ];
        keys.push(self.choices.of(&others).into());
        if self.choices.chance(4) {
            let timeout = self.positive();
            let retries = self.choices.below(3);
            let idempotent = self.choices.chance(4);
            let wait = !self.choices.chance(1);
            let acks = self.choices.of(&["all", "leader", "majority", "none"]);
            let batches = self.choices.of(&[
                "",
                ", delivery_timeout: 80ms, backoff: 2ms, max_backoff: 20ms",
                ", delivery_timeout: 1s, linger: 0s, partitioner: round_robin",
                ", delivery_timeout: 10ms, batch_size: 500B, partitioner: sticky",
            ]);
            keys.push(format!(
                "producer: {{timeout: {timeout}, retries: {retries}, idempotent: {idempotent}, \
                 wait: {wait}, acks: {acks}{batches}}}"
            ));
        }
        keys.push(format!("force: {}", self.distribution()));
        let others = [
            "",
            "deduplicate_for: 100ms",
            "poison: 10%",
            "purge_at: 100ms",
        ];
        keys.push(self.choices.of(&others).into());
        if timeout != "none" && self.choices.chance(3) {
            keys.push("requeue: false".into());
        }
        if !keys.iter().any(|key| key.contains("exclusive")) && self.choices.chance(4) {
            keys.push("heartbeat_timeout: 40ms".into());
        }
        keys.retain(|key| !key.is_empty());
        keys
    }

    fn queue_replicas(&mut self, brokers: usize) -> String {
        let count = brokers - self.choices.below(brokers.min(2));
        let least = 1 + self.choices.below(count);
        let session = self.choices.of(&["20ms", "0s", "200ms"]);
        let more = self.choices.of(&[
            "",
            "unclean_election: true",
            "restore_every: 50ms",
            "max_lag: 5ms",
        ]);
        format!(
            "replicas: {{count: {count}, min_in_sync: {least}, session: {session}, heartbeat: 5ms, {more}}}"
        )
    }

    /// The line of a queue with exclusive partitions, once its consumers poll.
    fn with_polls(&mut self, line: &str) -> String {
        let commits = self.choices.of(&[
            "commit_interval: 0s",
            "commit_interval: 30ms",
            "commit_interval: 1s",
            "commit_each: true",
        ]);
        let more = self.choices.of(&[
            "",
            "concurrency: 2, ",
            "fetch: {max_wait: 10ms, timeout: 40ms}, ",
            "message_size: 1kB, fetch: {max_wait: 5ms, min_size: 3kB, max_size: 4kB}, ",
            "poll_every: 10ms, ",
        ]);
        let (old, new) = self.choices.of(&[
            ("", ""),
            ("protocol: cooperative", "protocol: consumer"),
            ("static: true", "static: true, protocol: consumer"),
            ("static: true", "static: true, protocol: cooperative"),
            ("session: 50ms", "session: 50ms, heartbeat: 15ms"),
        ]);
        line.replacen(old, new, 1)
            .replacen('{', &format!("{{polls: true, {commits}, {more}"), 1)
    }

    pub(super) fn expiries(&mut self) {
        for queue in 0..self.shape.queues {
            let exclusive = format!("  q{queue}: {{");
            let line = self.text.find(&exclusive).map_or("", |at| &self.text[at..]);
            let line = line.lines().next().unwrap_or_default().to_owned();
            if line.contains("{exclusive") && self.choices.chance(4) {
                let polling = self.with_polls(&line);
                self.text = self.text.replacen(&line, &polling, 1);
            }
            let time = self.choices.of(&["", "1ms", "20ms", "100ms"]);
            if !time.is_empty() {
                let head = format!("  q{queue}: {{");
                let key = format!("{head}expire_after: {time}, ");
                self.text = self.text.replacen(&head, &key, 1);
            }
        }
    }
}
