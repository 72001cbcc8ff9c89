//! What becomes of a message whose consumer fails. By default a queue never gives up, which no trace can show.

use super::Traces;
use super::requests::EndpointId;
use recordings::spans::{Name, Span, SpanKind};
use std::collections::BTreeMap;
use system::{Sourced, System};

/// The deliveries of the messages that a consumer has failed to process.
#[derive(Debug, Default)]
pub(super) struct Deliveries {
    /// By trace, producer's span and consumer: the failures since the last success.
    failures: BTreeMap<(u64, u64, EndpointId), u32>,
    /// By queue with a failure: the most deliveries of one message.
    most: BTreeMap<Name, u32>,
    /// By dead-letter queue: the queue from which it gets its messages.
    pub(super) dead_letters: BTreeMap<Name, Name>,
}

impl Deliveries {
    /// Finds the dead-letter queues: their consumers name another queue than the producer, and get only messages that have
    /// failed elsewhere. A queue behind an exchange also has another name, but gets all messages. The spans are sorted.
    pub(super) fn new(spans: &[Span]) -> Self {
        let mut sources: BTreeMap<Name, Option<Name>> = BTreeMap::new();
        for trace in spans.chunk_by(|a, b| a.trace == b.trace) {
            // By producer's span: its queue, and the last delivery of its message that failed.
            let mut messages: BTreeMap<u64, (Name, Option<&Span>)> = BTreeMap::new();
            for span in trace.iter().filter(|span| span.kind == SpanKind::Producer) {
                messages.insert(span.id, (span.queue, None));
            }
            for span in trace.iter().filter(|span| span.kind == SpanKind::Consumer) {
                let Some((published, failed)) = messages.get_mut(&span.parent) else {
                    continue;
                };
                let before = failed.filter(|failed| failed.end() <= span.start);
                let is_moved = span.queue.is_some() && span.queue != *published;
                // A redelivery says nothing about where the message came from.
                if before.is_none_or(|before| before.queue != span.queue) {
                    let source = before.filter(|_| is_moved).map(|before| {
                        let is_dead_letter = matches!(sources.get(&before.queue), Some(Some(_)));
                        if is_dead_letter {
                            before.queue
                        } else {
                            *published
                        }
                    });
                    let known = sources.entry(span.queue).or_insert(source);
                    *known = known.and(source);
                }
                *failed = span.failed.then_some(span).or(*failed);
            }
        }
        let dead_letters = sources.into_iter();
        let dead_letters = dead_letters.filter_map(|(queue, source)| Some((queue, source?)));
        Self {
            dead_letters: dead_letters
                .filter(|(_, source)| source.is_some())
                .collect(),
            ..Self::default()
        }
    }

    /// Adds the span of a consumer; those of a trace come in the order of time.
    pub(super) fn add(
        &mut self,
        queue: Name,
        consumer: EndpointId,
        span: &Span,
        parent: Option<&Span>,
    ) {
        // Without the span of its producer, each delivery counts as a message of its own.
        let producer = parent.filter(|parent| parent.kind == SpanKind::Producer);
        let message = producer.map(|producer| (span.trace, producer.id, consumer));
        let earlier = message.and_then(|message| self.failures.remove(&message));
        let deliveries = 1 + earlier.unwrap_or(0);
        if span.failed {
            (self.failures).extend(message.map(|message| (message, deliveries)));
        }
        if span.failed || earlier.is_some() {
            let most = self.most.entry(queue).or_default();
            *most = deliveries.max(*most);
        }
    }
}

impl Traces {
    pub(super) fn add_redelivery(&self, system: &mut System) {
        // Several spellings of a queue are one.
        let mut by_name: BTreeMap<&String, u32> = BTreeMap::new();
        for (queue, deliveries) in &self.requests.deliveries.most {
            let most = by_name.entry(&self.naming.queues[queue]).or_default();
            *most = (*deliveries).max(*most);
        }
        for queue in &mut system.queues {
            if let Some(most) = by_name.get(&queue.name) {
                let limit =
                    Sourced::recorded(most.to_string(), "the most that a traced message had");
                queue.keys.insert("max_deliveries", limit);
            }
        }
        for (dead_letters, source) in &self.requests.deliveries.dead_letters {
            let [Some(dead_letters), Some(source)] =
                [dead_letters, source].map(|queue| self.naming.queues.get(queue))
            else {
                continue;
            };
            // A message in a dead-letter queue shows when the broker gives up.
            if by_name.remove(source).is_some()
                && let Some(queue) = system.queues.iter_mut().find(|it| it.name == *source)
            {
                let name = Sourced::recorded(dead_letters.clone(), "it gets only failed messages");
                queue.keys.insert("dead_letter", name);
            }
        }
        for name in by_name.into_keys() {
            let text = "its consumer fails for some messages, and traces do not show when the broker gives up: \
                        check `max_deliveries`, and add `redelivery` and `dead_letter`";
            system.doubt(name, text);
        }
    }
}
