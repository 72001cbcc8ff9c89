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
            keys.push(format!(
                "producer: {{timeout: {timeout}, retries: {retries}, idempotent: {idempotent}, \
                 wait: {wait}}}"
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
        keys.retain(|key| !key.is_empty());
        keys
    }

    pub(super) fn expiries(&mut self) {
        for queue in 0..self.shape.queues {
            let exclusive = format!("  q{queue}: {{");
            let line = self.text.find(&exclusive).map_or("", |at| &self.text[at..]);
            let line = line.lines().next().unwrap_or_default();
            if line.contains("{exclusive") && self.choices.chance(4) {
                let commits = self.choices.of(&["0s", "30ms", "1s"]);
                let key = format!("{exclusive}polls: true, commit_interval: {commits}, ");
                self.text = self.text.replacen(&exclusive, &key, 1);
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
