//! Message queues in the simulated world.
//!
//! `setup` has the settings, `ledger` what is known of each message. `produce` runs `publish` steps, `broker`
//! runs the brokers' state machines, and `consume` the handlers. `connections` tells brokers of their consumers, `recovery`
//! handles crashes and restarts, and `rollback` the instructions of a rollback.
//! `weights` lets queues share consumers. A checker follows every broker.
//!
//! Kafka's clients are `sender` for producers, and `poll`, `fetch`, `membership` and `eviction` for consumers. `replicas` moves leaders.

mod alarm;
mod broker;
mod connections;
mod consume;
mod dead_letters;
pub(crate) mod events;
mod eviction;
mod fetch;
mod ledger;
mod membership;
mod poll;
mod produce;
mod profile;
mod recovery;
mod replicas;
mod rollback;
mod sender;
mod setup;
mod weights;

use crate::core::{Address, Core, OrderId, SlotId, StepId};
use clock::Instant;
use dead_letters::DeadLetter;
use events::{Body, Delivery, Job, Packet, Timer};
use eviction::StaleReads;
use ledger::Ledger;
use model::Model;
use poll::Client;
use produce::{ProducerState, UnconfirmedMessage};
use protocol::broker::{Action, Group, Message, Publish};
use protocol::ordered_map::OrderedMap;
use sender::Sender;
use setup::{BrokerHost, HostedQueue};
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use weights::SharedConsumers;

/// All queues.
#[derive(Debug)]
pub(crate) struct Queues {
    queues: Vec<HostedQueue>,
    /// Taken out while instances fetch.
    shared_consumers: Vec<SharedConsumers>,
    ledger: Ledger,
    /// Messages whose producers wait for their confirmation.
    unconfirmed: OrderedMap<StepId, UnconfirmedMessage>,
    /// By instance and queue.
    producers: OrderedMap<(SlotId, u32), ProducerState>,
    /// Those that their queues have not stored yet.
    dead_letters: Vec<DeadLetter>,
    /// Handlers that have failed sooner than their consumers may answer, by number; and the last number.
    early_failures: OrderedMap<u32, Job>,
    failures: u32,
    /// The instances that take no more messages, because they are stopping or drained.
    closing: Vec<SlotId>,
    /// The consumers that poll, of all queues.
    clients: Vec<Client>,
    /// By consumer, from its pause until it knows whether it is still a member.
    stale_reads: BTreeMap<u32, StaleReads>,
    senders: Vec<Sender>,
    /// The steps that wait for a message in a batch.
    batched: OrderedMap<StepId, Message>,
    /// The oldest first; empty between events.
    work: VecDeque<Work>,
    /// The actions of brokers, the oldest first, and the queue and broker of each; empty between events.
    actions: Vec<Action>,
    askers: Vec<(u32, u32)>,
    /// Whether they are being carried out.
    is_applying: bool,
    /// Whether a rollback replays messages, whose effects it has undone.
    is_rolling_back: bool,
    /// Brokers that were called in the meantime, sorted, with the first at the end.
    touched: Vec<Reverse<(u32, u32)>>,
}

/// What follows from an event once the brokers' actions are carried out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Work {
    /// A consumer's poll loop goes on.
    Loop(u32),
    /// A broker has new messages for a consumer.
    Respond { client: u32, broker: u32 },
    /// A sender goes on.
    Send(u32),
}

impl Queues {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let hosted = model.publishers().into_iter().enumerate();
        let hosted = hosted.map(|(queue, publishers)| {
            HostedQueue::new(model, (queue, publishers), core, (seed, replication))
        });
        let queues: Vec<HostedQueue> = hosted.collect();
        Self {
            shared_consumers: SharedConsumers::all(model, |queue| {
                queues[queue].brokers.len() as u32
            }),
            queues,
            ledger: Ledger::default(),
            unconfirmed: OrderedMap::new(),
            producers: OrderedMap::new(),
            dead_letters: Vec::new(),
            early_failures: OrderedMap::new(),
            failures: 0,
            closing: Vec::new(),
            clients: Vec::new(),
            stale_reads: BTreeMap::new(),
            senders: Vec::new(),
            batched: OrderedMap::new(),
            work: VecDeque::new(),
            actions: Vec::new(),
            askers: Vec::new(),
            is_applying: false,
            is_rolling_back: false,
            touched: Vec::new(),
        }
    }

    fn host(&self, queue: u32, broker: u32) -> &BrokerHost {
        &self.queues[queue as usize].brokers[broker as usize]
    }

    fn host_mut(&mut self, queue: u32, broker: u32) -> &mut BrokerHost {
        &mut self.queues[queue as usize].brokers[broker as usize]
    }

    /// Ends the handling of an event.
    #[inline]
    fn do_work(&mut self, core: &mut Core) {
        while let Some(work) = self.work.pop_front() {
            match work {
                Work::Loop(client) => self.run_loop(core, client),
                Work::Respond { client, broker } => self.offer(core, client, broker),
                Work::Send(sender) => self.run_sender(core, sender),
            }
        }
    }

    /// Messages of a queue that were held back may be readable now.
    fn wake_clients(&mut self, queue: u32) {
        self.work
            .extend(self.queues[queue as usize].clients.clone().map(Work::Loop));
    }

    pub(crate) fn message(&mut self, core: &mut Core, route: (Address, Address), packet: Packet) {
        let (Address::Instance(from), Address::Instance(to)) = route else {
            return;
        };
        // The steps of a start may publish, but broker and consumers start after them.
        if core.instances[to].initializing && !matches!(packet.body, Body::Confirm { .. }) {
            return self.undelivered(core, &packet);
        }
        let queue = packet.queue;
        match packet.body {
            Body::Publish(publish) => self.arrive(core, queue, Some(to), publish),
            Body::Batches(publishes) => {
                for publish in publishes {
                    self.arrive(core, queue, Some(to), publish);
                }
            }
            Body::Confirm { sequence, accepted } => {
                self.confirmed(core, queue, (Some(from), to), sequence, accepted);
            }
            Body::Deliver(delivery) => self.consume(core, queue, to, delivery),
            Body::Acknowledge { receipt, done, .. } => {
                let broker = self.queues[queue as usize].broker_of(receipt.place.partition);
                if self.host(queue, broker).instance == Some(to) {
                    self.acknowledge_or_reject(core, queue, broker, receipt, done);
                }
            }
        }
        self.do_work(core);
    }

    /// A packet has reached a machine that is down, or was lost.
    #[cold]
    pub(crate) fn undelivered(&mut self, core: &mut Core, packet: &Packet) {
        match &packet.body {
            Body::Publish(publish) => self.ledger.release(publish.message),
            Body::Deliver(delivery) => {
                self.ledger.release(delivery.message);
                let consumer = delivery.consumer.into();
                self.lose_receipt(core, packet.queue, consumer, delivery.receipt);
            }
            Body::Acknowledge { receipt, by, .. } => {
                self.lose_receipt(core, packet.queue, *by, *receipt);
            }
            Body::Batches(publishes) => {
                for publish in publishes {
                    self.ledger.release(publish.message);
                }
            }
            Body::Confirm { .. } => {}
        }
    }

    /// Sends a packet, which may be lost.
    #[inline(always)]
    fn send(&mut self, core: &mut Core, from: SlotId, to: SlotId, queue: u32, body: Body) {
        let packet = Packet { queue, body };
        match core.depart(Address::Instance(from), Address::Instance(to)) {
            Some(slot) => *slot = Some(crate::events::Message::Queue(packet)),
            None => self.undelivered(core, &packet),
        }
    }

    /// Sends a packet over a connection, which loses it only if the network is cut, and TCP does not outlast that.
    fn stream(&mut self, core: &mut Core, from: SlotId, to: SlotId, queue: u32, body: Body) {
        let is_cut = core.is_cut(Address::Instance(from), to);
        if is_cut && core.resends_between(from, to) {
            return self.send(core, from, to, queue, body);
        }
        let packet = Packet { queue, body };
        if is_cut {
            return self.undelivered(core, &packet);
        }
        let time = core.stream_latency(from, to);
        *core.depart_for(Address::Instance(from), Address::Instance(to), time) =
            Some(crate::events::Message::Queue(packet));
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        let now = core.now;
        match timer {
            Timer::Due { queue, broker } => {
                self.host_mut(queue, broker).due_timer = None;
                self.with_broker(core, queue, broker, |machine, out| {
                    machine.on_timer(now, out);
                });
                self.wake_clients(queue);
            }
            Timer::Forced { queue, broker } => {
                self.host_mut(queue, broker).disk_timer = None;
                self.with_broker(core, queue, broker, |machine, out| {
                    machine.forced(now, out);
                });
            }
            Timer::Confirmation(step) => self.confirmation_timed_out(core, step),
            Timer::Failure(number) => self.answer_early_failure(core, number),
            Timer::Client(client) => self.run_loop(core, client),
            Timer::Coordinator(client) => {
                self.with_coordinator(core, client, |group, now| group.on_timer(now))
            }
            Timer::Sender(sender) => self.run_sender(core, sender),
            Timer::Replicas(queue) => {
                self.review_replicas(core, queue, None);
                self.review_clients(core, queue, None);
            }
            Timer::Connection {
                queue,
                broker,
                consumer,
            } => self.review_connection(core, (queue, broker), consumer),
            Timer::DeadLetters => self.store_waiting_dead_letters(core),
            Timer::Copied { queue, broker } => self.store_copied(core, queue, broker),
        }
        self.do_work(core);
    }

    /// See [`crate::unhandled_messages`].
    pub(crate) fn unhandled(&self) -> Vec<(usize, usize, Instant)> {
        let each = self.ledger.entries().flat_map(|record| {
            let groups = 0..self.queues[record.queue as usize].groups.len() as u32;
            let message = (
                record.queue as usize,
                record.origin.workload as usize,
                record.started,
            );
            groups
                .filter(|&group| !record.is_done(group))
                .map(move |_| message)
        });
        each.collect()
    }

    /// See [`crate::truncated_messages`].
    pub(crate) fn truncated(&self, queue: usize) -> u64 {
        self.queues[queue].truncated
    }

    /// The messages in the batches of producers, and those that leaders are copying. One may be in both.
    fn on_their_way(&self) -> impl Iterator<Item = Message> {
        let hosts = self.queues.iter().flat_map(|hosted| &hosted.brokers);
        let copying = hosts
            .flat_map(|host| &host.replicas)
            .flat_map(|set| set.messages());
        self.senders
            .iter()
            .flat_map(Sender::messages)
            .chain(copying)
    }

    /// See [`crate::World::messages_in_queue`].
    pub(crate) fn messages_in(&self, queue: usize) -> Vec<Instant> {
        let hosts = self.queues[queue].brokers.iter();
        Vec::from_iter(hosts.flat_map(|host| host.machine.published_open()))
    }

    /// See [`crate::World::messages_never_stored`].
    pub(crate) fn never_stored(&self, queue: usize) -> u64 {
        self.ledger.never_stored(queue as u32)
    }

    /// See [`crate::World::messages_by_workload`].
    pub(crate) fn messages_by_workload(&self, queue: usize) -> Vec<(usize, Instant)> {
        let hosted = &self.queues[queue];
        let hosts = hosted
            .brokers
            .iter()
            .filter(|_| hosted.publishers.len() > 1);
        let open = hosts.flat_map(|BrokerHost { machine, .. }| {
            let messages = machine.open().map(|(place, _)| machine.message(place));
            messages.zip(machine.published_open())
        });
        let workload =
            |message: Option<Message>| Some(self.ledger.get(message?)?.origin.workload as usize);
        open.filter_map(|(message, published)| Some((workload(message)?, published)))
            .collect()
    }

    /// The number of messages in a queue that the instances of a service have not committed, or with `only_waiting` not
    /// received, once for each of its groups; if it has none, those of the group that is furthest behind.
    pub(crate) fn backlog(
        &self,
        now: Instant,
        queue: usize,
        service: u32,
        only_waiting: bool,
    ) -> u64 {
        let hosted = &self.queues[queue];
        let of_group = |group: Group| -> u64 {
            let each = hosted.brokers.iter().map(|BrokerHost { machine, .. }| {
                let open = match hosted.groups.len() {
                    1 => machine.depth(),
                    _ => machine.open().filter(|(_, of)| *of == group).count() as u64,
                };
                if only_waiting {
                    open - machine.at_consumers(group)
                } else {
                    open
                }
            });
            each.sum::<u64>()
                + if only_waiting {
                    0
                } else {
                    self.uncommitted(now, queue, group)
                }
        };
        let own = hosted.groups_at(service).map(of_group).reduce(|a, b| a + b);
        let all = (0..hosted.groups.len() as u32).map(Group);
        own.or_else(|| all.map(of_group).max()).unwrap_or(0)
    }

    /// The orders of messages in transit, waiting or delivered.
    fn orders_of_messages(&self, core: &Core) -> Vec<OrderId> {
        let hosts = self.queues.iter().flat_map(|hosted| &hosted.brokers);
        let open = hosts.flat_map(|host| {
            let places = host.machine.open();
            places.filter_map(|(place, _)| host.machine.message(place))
        });
        let packets = core.messages.in_flight().flat_map(|message| match message {
            crate::events::Message::Queue(packet) => match &packet.body {
                Body::Publish(Publish { message, .. })
                | Body::Deliver(Delivery { message, .. }) => vec![*message],
                Body::Batches(publishes) => {
                    publishes.iter().map(|publish| publish.message).collect()
                }
                Body::Confirm { .. } | Body::Acknowledge { .. } => Vec::new(),
            },
            _ => Vec::new(),
        });
        let dead_letters = self.dead_letters.iter().map(|it| it.message);
        let messages = open
            .chain(packets)
            .chain(dead_letters)
            .chain(self.on_their_way());
        let record = messages.filter_map(|message| self.ledger.get(message));
        record.map(|record| record.origin.order).collect()
    }

    /// Errors in the records of the queues.
    fn check_records(&self) -> Vec<String> {
        let mut errors = Vec::new();
        for hosted in &self.queues {
            for host in &hosted.brokers {
                let found = host.checker.compare(host.machine.open());
                errors.extend(
                    found
                        .iter()
                        .map(|v| format!("queue {}: {v}", hosted.settings.name)),
                );
                for (place, _) in host.machine.open() {
                    let message = host.machine.message(place);
                    if message.is_none_or(|m| self.ledger.get(m).is_none()) {
                        errors.push(format!(
                            "queue {}: the message at {place:?} is unknown",
                            hosted.settings.name
                        ));
                    }
                }
            }
        }
        errors
    }
}
