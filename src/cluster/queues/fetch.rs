//! How a consumer that polls gets its messages, as in `AbstractFetch` of Kafka 4.3.1.
//!
//! It has one fetch at a time at each broker, and sends the next as soon as a poll has taken all of the last. So a batch
//! mostly holds what had arrived when the previous one began. A response only says how far each partition may be read.

use super::alarm::next_tick;
use super::poll::Client;
use super::setup::reach;
use super::{Queues, Work};
use crate::core::{Core, Reach, SlotId};
use clock::{Duration, Instant};
use protocol::broker::{Consumer, Position};
use std::collections::VecDeque;

/// The fetches of one consumer.
#[derive(Debug)]
pub(super) struct Fetcher {
    /// By broker.
    fetches: Vec<Fetch>,
    /// In the order of their arrival.
    fetched: VecDeque<Fetched>,
    /// The partitions whose position has changed since their fetch was sent.
    stale: Vec<u32>,
    /// With `poll_every`: the time of the last poll.
    polled_at: Instant,
}

#[derive(Clone, Copy, Debug)]
enum Fetch {
    None,
    /// The leader holds it from `since` on, until it has enough messages.
    Held {
        leader: Option<SlotId>,
        since: Instant,
        until: Instant,
    },
    /// The consumer waits for a leader that does not respond, even if another one leads by now.
    Unanswered {
        leader: Option<SlotId>,
        until: Instant,
    },
}

/// A partition may be read up to an offset.
#[derive(Clone, Copy, Debug)]
struct Fetched {
    broker: u32,
    partition: u32,
    end: u64,
    arrives: Instant,
}

impl Fetcher {
    pub(super) fn new(brokers: usize) -> Self {
        Self {
            fetches: vec![Fetch::None; brokers],
            fetched: VecDeque::new(),
            stale: Vec::new(),
            polled_at: Instant::ZERO,
        }
    }

    /// The position in a partition has changed, so what is fetched of it is useless.
    pub(super) fn discard(&mut self, partition: u32) {
        if !self.stale.contains(&partition) {
            self.stale.push(partition);
        }
        self.fetched
            .retain(|fetched| fetched.partition != partition);
    }
}

impl Queues {
    /// Fills the batch of a consumer. Returns when to try again if that stays empty, and no message is appended.
    pub(super) fn take_batch(&mut self, core: &mut Core, id: u32) -> Instant {
        let queue = self.clients[id as usize].queue;
        if let Some(interval) = self.queues[queue as usize].settings.poll_every {
            return self.take_periodically(core, id, interval);
        }
        let has_batch = self.read_fetched(core, id);
        let due = self.send_fetches(core, id);
        if !has_batch && self.read_fetched(core, id) {
            self.send_fetches(core, id);
        }
        let next = self.clients[id as usize].fetcher.fetched.front();
        next.map_or(due, |next| due.min(next.arrives))
    }

    /// The same with `poll_every`, where nothing is fetched ahead.
    fn take_periodically(&mut self, core: &mut Core, id: u32, interval: Duration) -> Instant {
        let Client {
            instance, queue, ..
        } = self.clients[id as usize];
        let mut unread = Vec::new();
        for broker in 0..self.queues[queue as usize].brokers.len() as u32 {
            if reach(core, instance, self.host(queue, broker).instance) == Reach::Responds {
                unread.extend(self.unread(core.now, id, broker).0);
            }
        }
        let fetcher = &mut self.clients[id as usize].fetcher;
        let due = next_tick(fetcher.polled_at + interval, interval, core.now);
        if unread.is_empty() {
            return Instant::NEVER;
        }
        if due == core.now {
            // The partitions take turns at being first.
            let first = due.as_nanos() / interval.as_nanos() % unread.len() as u64;
            unread.rotate_left(first as usize);
            (fetcher.fetched, fetcher.polled_at) = (unread.into(), due);
            self.read_fetched(core, id);
        }
        due
    }

    /// Returns whether the batch has got a message.
    fn read_fetched(&mut self, core: &mut Core, id: u32) -> bool {
        let Client {
            queue, batch_limit, ..
        } = self.clients[id as usize];
        let most = batch_limit.min(self.queues[queue as usize].settings.prefetch);
        let (now, mut room) = (core.now, most);
        while let Some(&next) = self.clients[id as usize].fetcher.fetched.front()
            && next.arrives <= now
            && room > 0
        {
            let mut is_read = false;
            self.with_position(core, id, next.partition, |position, out| {
                is_read = position.read(now, Consumer(id), next.end, &mut room, out);
            });
            if is_read {
                self.clients[id as usize].fetcher.fetched.pop_front();
            }
        }
        room < most
    }

    /// Sends a fetch to each broker that has none. Returns when the first one ends that holds up messages.
    fn send_fetches(&mut self, core: &mut Core, id: u32) -> Instant {
        let Client {
            instance, queue, ..
        } = self.clients[id as usize];
        let settings = self.queues[queue as usize].settings.poll_loop.fetch;
        let (now, mut due) = (core.now, Instant::NEVER);
        let is_reading = !self.coordinator(id).partitions(id).is_empty();
        for broker in 0..self.queues[queue as usize].brokers.len() as u32 {
            match self.clients[id as usize].fetcher.fetches[broker as usize] {
                Fetch::Held { until, .. } if until <= now => _ = self.respond(core, id, broker),
                Fetch::Held { until, .. } | Fetch::Unanswered { until, .. } if now < until => {
                    if self.unread(now, id, broker).1 > 0 {
                        due = due.min(until);
                    }
                    continue;
                }
                _ => {}
            }
            let leader = self.host(queue, broker).instance;
            let Fetcher {
                fetches,
                fetched,
                stale,
                ..
            } = &mut self.clients[id as usize].fetcher;
            stale.retain(|&partition| self.queues[queue as usize].broker_of(partition) != broker);
            let is_needed = is_reading && fetched.iter().all(|fetched| fetched.broker != broker);
            fetches[broker as usize] = match reach(core, instance, leader) {
                Reach::Responds if is_needed => {
                    let since = now
                        + leader
                            .map_or(Duration::ZERO, |leader| core.poll_latency(instance, leader));
                    Fetch::Held {
                        leader,
                        since,
                        until: since + settings.max_wait,
                    }
                }
                Reach::Unresponsive if is_needed => {
                    let until = now + settings.timeout;
                    due = due.min(until);
                    Fetch::Unanswered { leader, until }
                }
                _ => Fetch::None,
            };
            due = due.min(self.respond(core, id, broker));
        }
        due
    }

    /// A broker responds to the fetch that it holds, if it has enough. If it has too little, returns when it will.
    fn respond(&mut self, core: &mut Core, id: u32, broker: u32) -> Instant {
        let Fetch::Held {
            leader,
            since,
            until,
        } = self.clients[id as usize].fetcher.fetches[broker as usize]
        else {
            return Instant::NEVER;
        };
        let (unread, count) = self.unread(core.now, id, broker);
        if count == 0 {
            return Instant::NEVER;
        }
        let Client {
            instance,
            queue,
            fetcher,
            ..
        } = &mut self.clients[id as usize];
        let settings = &self.queues[*queue as usize].settings;
        if core.now < until && count < settings.messages_in(settings.poll_loop.fetch.min_size) {
            return until;
        }
        let latency = leader.map_or(Duration::ZERO, |leader| {
            core.poll_latency(leader, *instance)
        });
        let arrives = since.max(core.now) + latency;
        for fetched in unread
            .into_iter()
            .filter(|fetched| !fetcher.stale.contains(&fetched.partition))
        {
            let at = fetcher
                .fetched
                .partition_point(|earlier| earlier.arrives <= arrives);
            fetcher.fetched.insert(at, Fetched { arrives, ..fetched });
        }
        fetcher.fetches[broker as usize] = Fetch::None;
        Instant::NEVER
    }

    /// What a broker has for a consumer, and the number of these messages.
    fn unread(&mut self, now: Instant, id: u32, broker: u32) -> (Vec<Fetched>, u64) {
        let Client { queue, group, .. } = self.clients[id as usize];
        let hosted = &mut self.queues[queue as usize];
        let (mut all, mut count, brokers) = (Vec::new(), 0, hosted.brokers.len() as u32);
        let machine = &mut hosted.brokers[broker as usize].machine;
        for &partition in hosted.coordinators[group.0 as usize].0.partitions(id) {
            if partition % brokers == broker
                && let Some(offsets) = Position::new(machine, group, partition).unread()
            {
                let most = hosted
                    .settings
                    .messages_in(hosted.settings.poll_loop.fetch.max_size);
                let end = offsets.end.min(offsets.start + most);
                count += end - offsets.start;
                all.push(Fetched {
                    broker,
                    partition,
                    end,
                    arrives: now,
                });
            }
        }
        (all, count)
    }

    /// A partition has a new message. Its readers get it with all others of this event.
    pub(super) fn appended(&mut self, queue: u32, broker: u32, partition: u32) {
        let groups = self.queues[queue as usize].coordinators.iter();
        for client in groups.filter_map(|(group, _)| group.reader(partition)) {
            let work = Work::Respond { client, broker };
            if self.work.back() != Some(&work) {
                self.work.push_back(work);
            }
        }
    }

    /// A broker has new messages for a consumer.
    pub(super) fn offer(&mut self, core: &mut Core, id: u32, broker: u32) {
        let client = &self.clients[id as usize];
        let is_polling = client.is_idle() && core.instances[client.instance].pauses == 0;
        if is_polling {
            self.renew_idle_fetches(core.now, id);
        }
        let fetch = self.clients[id as usize].fetcher.fetches[broker as usize];
        if matches!(fetch, Fetch::Held { until, .. } if core.now <= until) {
            self.respond(core, id, broker);
        }
        if is_polling {
            self.run_loop(core, id);
        }
    }

    /// An idle consumer has sent a new fetch whenever one came back empty.
    pub(super) fn renew_idle_fetches(&mut self, now: Instant, id: u32) {
        let client = &mut self.clients[id as usize];
        let wait = self.queues[client.queue as usize]
            .settings
            .poll_loop
            .fetch
            .max_wait;
        for fetch in &mut client.fetcher.fetches {
            if let Fetch::Held { until, .. } = fetch {
                *until = next_tick(*until, wait, now);
            }
        }
    }

    /// A broker may have failed, come back, or handed over its partitions.
    pub(super) fn review_fetches(&mut self, core: &Core, id: u32) {
        let client = &mut self.clients[id as usize];
        let hosted = &self.queues[client.queue as usize];
        for (fetch, host) in client.fetcher.fetches.iter_mut().zip(&hosted.brokers) {
            let (Fetch::Held { leader, .. } | Fetch::Unanswered { leader, .. }) = *fetch else {
                continue;
            };
            match (*fetch, reach(core, client.instance, leader)) {
                (Fetch::Held { .. }, Reach::Responds) if leader == host.instance => {}
                (Fetch::Held { .. }, Reach::Unresponsive) => {
                    let until = core.now + hosted.settings.poll_loop.fetch.timeout;
                    *fetch = Fetch::Unanswered { leader, until };
                }
                (_, Reach::Unresponsive) => {}
                _ => *fetch = Fetch::None,
            }
        }
    }
}
