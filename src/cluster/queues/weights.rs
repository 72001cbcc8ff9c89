//! Queues that share consumers by weight. Their brokers deliver only on request: whenever an instance has room, it
//! fetches from one of the queues that have a message.

use super::Queues;
use crate::core::{Core, SlotId};
use model::Model;
use protocol::broker::{Consumer, Group};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A service, and the queues with a weight that it consumes.
#[derive(Debug, Default)]
pub(super) struct SharedConsumers {
    service: u32,
    /// The most messages that an instance has from all of them.
    room: u32,
    /// One for each group at the service and each broker.
    sources: Vec<Source>,
    /// By queue and group, as in [`Source::share`].
    shares: Vec<Share>,
    /// The instance that is asked first, by its number in the service.
    next: u32,
}

#[derive(Clone, Copy, Debug)]
struct Source {
    queue: u32,
    broker: u32,
    group: Group,
    /// An index into [`SharedConsumers::shares`].
    share: usize,
}

#[derive(Clone, Copy, Debug)]
struct Share {
    weight: i64,
    /// How far it is behind its share of the deliveries.
    credit: i64,
    /// The broker of its last message.
    last_broker: u32,
}

impl SharedConsumers {
    /// All of a model; `brokers` gives the number of brokers of a queue.
    pub(super) fn all(model: &Model, brokers: impl Fn(usize) -> u32) -> Vec<Self> {
        let mut by_service: BTreeMap<usize, Self> = BTreeMap::new();
        for (number, queue) in model.queues.iter().enumerate() {
            let Some(weight) = queue.weight else { continue };
            for (group, consumer) in (0..).map(Group).zip(&queue.consumers) {
                let shared = by_service.entry(consumer.service).or_default();
                shared.service = consumer.service as u32;
                shared.room = shared.room.max(queue.prefetch);
                let (queue, share) = (number as u32, shared.shares.len());
                shared
                    .sources
                    .extend((0..brokers(number)).map(|broker| Source {
                        queue,
                        broker,
                        group,
                        share,
                    }));
                shared.shares.push(Share {
                    weight: weight.into(),
                    credit: 0,
                    last_broker: 0,
                });
            }
        }
        by_service.into_values().collect()
    }

    /// Chooses among sources by smooth weighted round robin, and among the brokers of one queue in turn. Those of weight
    /// 0 come last, in the order of the model.
    fn choose(&mut self, ready: &[Source]) -> Option<Source> {
        let mut shares = Vec::from_iter(ready.iter().map(|source| source.share));
        shares.dedup();
        let mut total = 0;
        for &at in &shares {
            let share = &mut self.shares[at];
            share.credit += share.weight;
            total += share.weight;
        }
        let rank = |&at: &usize| (self.shares[at].weight == 0, Reverse(self.shares[at].credit));
        let chosen = shares.into_iter().min_by_key(rank)?;
        let share = &mut self.shares[chosen];
        share.credit -= total;
        let brokers = ready.iter().filter(|source| source.share == chosen);
        let source = *brokers.min_by_key(|source| source.broker <= share.last_broker)?;
        share.last_broker = source.broker;
        Some(source)
    }
}

impl Queues {
    /// Lets instances fetch messages until none can. Does nothing while that is in progress.
    #[cold]
    pub(super) fn fetch_by_weight(&mut self, core: &mut Core) {
        let mut all = std::mem::take(&mut self.shared_consumers);
        // A fetch may lead to a message for another service, such as a dead letter.
        while all.iter_mut().any(|shared| self.fetch_one(core, shared)) {}
        self.shared_consumers = all;
    }

    /// Returns whether an instance has fetched a message.
    fn fetch_one(&mut self, core: &mut Core, shared: &mut SharedConsumers) -> bool {
        let mut ready = shared.sources.clone();
        ready.retain(|source| {
            let host = self.host_mut(source.queue, source.broker);
            host.is_up && host.machine.has_message(source.group)
        });
        if ready.is_empty() {
            return false;
        }
        let count = core.services[shared.service as usize].instances;
        for local in (shared.next..count).chain(0..shared.next) {
            let instance: SlotId = core.first_instances[shared.service as usize] + local;
            let consumer = Consumer(instance.into());
            let machine = |source: &Source| &self.host(source.queue, source.broker).machine;
            let held = shared
                .sources
                .iter()
                .map(|it| machine(it).unacknowledged(it.group, consumer));
            if held.sum::<u32>() >= shared.room {
                continue;
            }
            let open = ready
                .iter()
                .copied()
                .filter(|it| machine(it).has_room(it.group, consumer));
            if let Some(Source {
                queue,
                broker,
                group,
                ..
            }) = shared.choose(&Vec::from_iter(open))
            {
                shared.next = (local + 1) % count;
                let now = core.now;
                self.with_broker(core, queue, broker, |machine, out| {
                    machine.fetch(now, group, consumer, out)
                });
                return true;
            }
        }
        false
    }
}
