//! What a broker knows of the consumers to which it delivers. They tell it when they start, stop taking messages and
//! end. Of one that has vanished, is paused or is cut off, it only knows that no heartbeat arrives.

use super::alarm::next_tick;
use super::{Body, Packet, Queues, Timer};
use crate::core::{Address, Core, Instance, SlotId};
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use protocol::broker::{Action, Broker, Consumer, Group, Receipt};
use std::collections::VecDeque;

/// RabbitMQ closes a connection when this many checks in a row have found no new bytes (`rabbit_heartbeat.erl`).
/// `benches/servers/rabbitmq_heartbeat.py` measures that.
const FAILED_CHECKS_TO_CLOSE: u64 = 2;

/// A queue, and one of its brokers.
type Host = (u32, u32);

/// The connection of a consumer to a broker.
#[derive(Debug, Default)]
pub(super) struct Connection {
    /// What the consumer has said last.
    told: State,
    /// What the broker has yet to hear, and when it will.
    underway: VecDeque<(Instant, State)>,
    /// Whether the process that has opened it has ended, and the broker has not been told.
    is_orphaned: bool,
    /// While the consumer is silent: when the broker gives up on it.
    expires_at: Option<Instant>,
    /// With periodic checks of heartbeats: the time of the first one.
    first_check: Instant,
    /// With a visibility timeout: the deliveries that were lost, or whose answers were, and when the consumer asks again.
    lost: VecDeque<(Instant, Receipt)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum State {
    Open,
    /// The consumer takes no more messages, and finishes those that it has.
    Closing,
    #[default]
    Closed,
}

impl Queues {
    /// A broker has started. Returns the consumers that reach it, which are connected from now on.
    pub(super) fn accept_connections(&mut self, core: &Core, at: Host) -> Vec<(Group, Consumer)> {
        let host = self.host_mut(at.0, at.1);
        host.connections.clear();
        host.closing.clear();
        let mut consumers = Vec::new();
        for (id, instance) in core.instances.entries() {
            let groups = Vec::from_iter(self.queues[at.0 as usize].groups_at(instance.service));
            if groups.is_empty() {
                continue;
            }
            let mut connection = Connection::default();
            if self.wanted_state(core, id) == State::Open && self.is_heard(core, at, id) {
                connection.told = State::Open;
                connection.first_check = self.first_check(core.now, at, instance);
                consumers.extend(groups.into_iter().map(|group| (group, Consumer(id.into()))));
            }
            self.host_mut(at.0, at.1).connections.insert(id, connection);
        }
        consumers
    }

    /// The process of a consumer has ended.
    pub(super) fn orphan_connections(&mut self, id: SlotId) {
        let hosts = self
            .queues
            .iter_mut()
            .flat_map(|hosted| &mut hosted.brokers);
        for connection in hosts.filter_map(|host| host.connections.get_mut(&id)) {
            connection.is_orphaned = connection.told != State::Closed;
        }
    }

    /// Looks at the connections to the brokers of a queue: all, or those of one instance.
    pub(super) fn review_connections(&mut self, core: &mut Core, queue: u32, only: Option<SlotId>) {
        for broker in 0..self.queues[queue as usize].brokers.len() as u32 {
            let all = || Vec::from_iter(self.host(queue, broker).connections.keys().copied());
            for id in only.map_or_else(all, |id| vec![id]) {
                self.review_connection(core, (queue, broker), id);
            }
        }
    }

    /// Sends what a consumer has to say, and lets the broker do what is due.
    pub(super) fn review_connection(&mut self, core: &mut Core, at: Host, id: SlotId) {
        let host = self.host(at.0, at.1);
        if !host.is_up || !host.connections.contains_key(&id) {
            return;
        }
        let is_frozen = core.is_frozen(host.address());
        if self.is_heard(core, at, id) {
            self.hear(core, at, id);
        } else {
            self.miss_heartbeats(core, at, id);
        }
        let now = core.now;
        while !is_frozen
            && self.is_heard(core, at, id)
            && let Some((_, receipt)) = self.connection(at, id).lost.pop_front_if(|it| it.0 <= now)
        {
            self.with_broker(core, at.0, at.1, |machine, out| {
                machine.abandon(now, receipt, out)
            });
        }
        while !is_frozen
            && let Some((_, state)) = self
                .connection(at, id)
                .underway
                .pop_front_if(|it| it.0 <= now)
        {
            self.learn(core, at, id, state);
        }
    }

    /// A delivery or its answer is lost. With a visibility timeout, its worker asks for another message after that time.
    pub(super) fn lose_receipt(
        &mut self,
        core: &mut Core,
        queue: u32,
        id: SlotId,
        receipt: Receipt,
    ) {
        let hosted = &self.queues[queue as usize];
        if hosted.settings.has_visibility_timeout {
            let at = (queue, hosted.broker_of(receipt.place.partition));
            let asks_at = core.now + hosted.settings.ack_timeout;
            self.connection(at, id).lost.push_back((asks_at, receipt));
            set_timer(core, asks_at, at, id);
        }
    }

    /// When a broker first checks a connection that it accepts now. Those at the start of a run were opened at a random
    /// time before it.
    fn first_check(&self, now: Instant, (queue, broker): Host, consumer: &Instance) -> Instant {
        let hosted = &self.queues[queue as usize];
        let interval = hosted.settings.heartbeat_timeout;
        if now > Instant::ZERO {
            return now + interval;
        }
        let key = Keyed::child(hosted.phase_key, broker.into());
        let key = Keyed::child(key, consumer.place_key());
        now + interval.mul_f64(Keyed::new(key).unit())
    }

    fn hear(&mut self, core: &mut Core, at: Host, id: SlotId) {
        let (wanted, now) = (self.wanted_state(core, id), core.now);
        let connection = self.connection(at, id);
        let was_silent = connection.expires_at.take().is_some();
        if std::mem::take(&mut connection.is_orphaned) {
            self.tell(core, at, id, State::Closed);
        }
        match (self.connection(at, id).told, wanted) {
            (State::Open, State::Open) if was_silent => {
                self.for_groups(core, at, id, |machine, group, consumer, out| {
                    machine.renew(now, group, consumer, out)
                });
            }
            (State::Closed, State::Closing) | (_, State::Closed) => {}
            (told, _) if told != wanted => self.tell(core, at, id, wanted),
            _ => {}
        }
    }

    fn miss_heartbeats(&mut self, core: &mut Core, at: Host, id: SlotId) {
        let model::MessageQueue {
            heartbeat_timeout,
            checks_heartbeats_periodically,
            is_pulled,
            ..
        } = self.queues[at.0 as usize].settings;
        let now = core.now;
        let is_frozen = core.is_frozen(self.host(at.0, at.1).address());
        let connection = self.connection(at, id);
        if connection.told == State::Closed {
            return;
        }
        match connection.expires_at {
            None => {
                let expires_at = if checks_heartbeats_periodically {
                    // The next check still finds what the consumer has sent last.
                    next_tick(connection.first_check, heartbeat_timeout, now)
                        + heartbeat_timeout.saturating_mul(FAILED_CHECKS_TO_CLOSE)
                } else {
                    now + heartbeat_timeout
                };
                connection.expires_at = Some(expires_at);
                set_timer(core, expires_at, at, id);
                if is_pulled {
                    self.for_groups(core, at, id, |machine, group, consumer, _| {
                        machine.cancel(group, consumer)
                    });
                }
            }
            Some(expires_at) if expires_at <= now && !is_frozen => {
                *connection = Connection::default();
                self.host_mut(at.0, at.1)
                    .closing
                    .retain(|other| *other != id);
                self.for_groups(core, at, id, |machine, group, consumer, out| {
                    machine.expel(now, group, consumer, out)
                });
            }
            Some(_) => {}
        }
    }

    fn tell(&mut self, core: &mut Core, at: Host, id: SlotId, state: State) {
        let broker = self.host(at.0, at.1).instance;
        let time = broker.map_or(Duration::ZERO, |broker| core.stream_latency(id, broker));
        let first_check = self.first_check(core.now + time, at, &core.instances[id]);
        let connection = self.connection(at, id);
        if connection.told == State::Closed {
            connection.first_check = first_check;
        }
        connection.told = state;
        connection.underway.push_back((core.now + time, state));
        if !time.is_zero() {
            set_timer(core, core.now + time, at, id);
        }
    }

    fn learn(&mut self, core: &mut Core, at: Host, id: SlotId, state: State) {
        let (closing, now) = (&mut self.host_mut(at.0, at.1).closing, core.now);
        let was_closing = closing.extract_if(.., |other| *other == id).count() > 0;
        match state {
            State::Open => self.for_groups(core, at, id, |machine, group, consumer, out| {
                if was_closing {
                    machine.renew(now, group, consumer, out);
                }
                machine.connect(now, group, consumer, out);
            }),
            State::Closing => {
                closing.push(id);
                self.for_groups(core, at, id, |machine, group, consumer, _| {
                    machine.cancel(group, consumer)
                });
                self.leave_if_finished(core, at, id);
            }
            State::Closed => {
                self.for_groups(core, at, id, |machine, group, consumer, _| {
                    machine.cancel(group, consumer)
                });
                self.receive_last_answers(core, at, id);
                if was_closing {
                    self.leave_if_finished(core, at, id);
                }
                self.for_groups(core, at, id, |machine, group, consumer, out| {
                    machine.disconnect(now, group, consumer, out)
                });
            }
        }
    }

    /// A consumer that is closing leaves the groups in which it has no more messages.
    pub(super) fn leave_if_finished(&mut self, core: &mut Core, at: Host, id: SlotId) {
        let now = core.now;
        self.for_groups(core, at, id, |machine, group, consumer, out| {
            if machine.unacknowledged(group, consumer) == 0 {
                machine.leave(now, group, consumer, out);
            }
        });
    }

    /// The end of a connection arrives after what was sent on it, so the broker gets the answers in transit first.
    fn receive_last_answers(&mut self, core: &mut Core, at: Host, id: SlotId) {
        let hosted = &self.queues[at.0 as usize];
        let answers = core
            .messages
            .in_flight()
            .filter_map(|message| match *message {
                crate::events::Message::Queue(Packet {
                    queue,
                    body: Body::Acknowledge { receipt, done, by },
                }) if by == id && at == (queue, hosted.broker_of(receipt.place.partition)) => {
                    Some((receipt, done))
                }
                _ => None,
            });
        for (receipt, done) in Vec::from_iter(answers) {
            self.acknowledge_or_reject(core, at.0, at.1, receipt, done);
        }
    }

    fn wanted_state(&self, core: &Core, id: SlotId) -> State {
        if core.instances[id].is_drained || self.closing.contains(&id) {
            State::Closing
        } else if core.instances[id].has_started() {
            State::Open
        } else {
            State::Closed
        }
    }

    /// Whether a broker hears a consumer, or the machine on which that has ended.
    fn is_heard(&self, core: &Core, at: Host, id: SlotId) -> bool {
        let (from, timeout) = (
            Address::Instance(id),
            self.queues[at.0 as usize].settings.heartbeat_timeout,
        );
        let broker = self.host(at.0, at.1).instance;
        !core.has_vanished(id)
            && !core.is_frozen(from)
            && broker.is_none_or(|broker| core.is_linked(from, broker, timeout))
    }

    fn connection(&mut self, at: Host, id: SlotId) -> &mut Connection {
        self.host_mut(at.0, at.1).connections.entry(id).or_default()
    }

    /// Calls a broker for each group in which it delivers to an instance.
    fn for_groups(
        &mut self,
        core: &mut Core,
        (queue, broker): Host,
        id: SlotId,
        call: impl Fn(&mut Broker, Group, Consumer, &mut Vec<Action>),
    ) {
        let groups = self.queues[queue as usize].groups_at(core.instances[id].service);
        for group in Vec::from_iter(groups) {
            self.with_broker(core, queue, broker, |machine, out| {
                call(machine, group, Consumer(id.into()), out);
            });
        }
    }
}

fn set_timer(core: &mut Core, at: Instant, (queue, broker): Host, consumer: SlotId) {
    let timer = Timer::Connection {
        queue,
        broker,
        consumer,
    };
    core.set_timer(at, Address::Nowhere, crate::events::Timer::Queue(timer));
}
