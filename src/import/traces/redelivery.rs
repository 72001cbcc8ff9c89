//! How often a message is delivered if its consumer fails. By default a queue never gives up, which no trace can show.

use super::Traces;
use super::requests::EndpointId;
use crate::system::{Sourced, System};
use recordings::internal::spans::{Name, Span, SpanKind};
use std::collections::BTreeMap;

/// The deliveries of the messages that a consumer has failed to process.
#[derive(Debug, Default)]
pub(super) struct Deliveries {
    /// By trace, producer's span and consumer: the failures since the last success.
    failures: BTreeMap<(u64, u64, EndpointId), u32>,
    /// By queue with a failure: the most deliveries of one message.
    most: BTreeMap<Name, u32>,
}

impl Deliveries {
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
        for (name, most) in by_name {
            let limit = Sourced::recorded(most.to_string(), "the most that a traced message had");
            if let Some(queue) = system.queues.iter_mut().find(|queue| queue.name == *name) {
                queue.keys.insert("max_deliveries", limit);
            }
            let text = "its consumer fails for some messages, and traces do not show when the broker gives up: \
                        check `max_deliveries`, and add `redelivery` and `dead_letter`";
            system.doubt(name, text);
        }
    }
}
