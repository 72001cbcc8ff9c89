//! What crashes and restarts of instances mean for queues: a broker loses its memory and keeps its log; a
//! consumer loses its connection, and connects again once it has started. One that stops or is `drained` finishes its messages, and then leaves its groups.

use super::poll::Life;
use super::{Body, Packet, Queues, Work};
use crate::core::{Core, InstanceId, OrderId, StepId};
use crate::stations::Station;
use clock::Instant;
use protocol::broker::{Action, Broker, Consumer, Group};
use protocol::internal::{cancel, forget_deliveries, lose_unwritten, renew};

impl Station for Queues {
    /// All running instances take part from the start, in groups that were formed long before: no partition
    /// moves.
    fn start(&mut self, core: &mut Core) {
        for (queue, broker) in self.brokers() {
            if self.host(queue, broker).is_up {
                self.broker_up(core, queue, broker);
            }
        }
        for queue in 0..self.queues.len() as u32 {
            self.form_groups(core, queue);
        }
        self.review(core, None);
    }

    fn pause_changed(&mut self, core: &mut Core, id: InstanceId) {
        self.review(core, Some(id));
    }

    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        self.set_life(core, id, Life::Stopped);
        self.drop_batches(id);
        self.drop_early_failures(id);
        if self.closing.contains(&id) {
            self.receive_last_answers(core, id);
            self.leave_if_finished(core, id);
            self.closing.retain(|other| *other != id);
        }
        for (queue, broker) in self.brokers() {
            if self.host(queue, broker).instance == Some(id) {
                self.broker_down(core, queue, broker);
            }
        }
        let now = core.now;
        self.for_consumer_groups(core, id, |machine, group, consumer, out| {
            machine.disconnect(now, group, consumer, out);
        });
        self.review(core, Some(id));
    }

    fn draining(&mut self, core: &mut Core, id: InstanceId) {
        self.leave_groups(core, id);
        self.flush_senders(core, id);
        for queue in 0..self.queues.len() as u32 {
            self.review_replicas(core, queue, Some(id));
        }
        self.review(core, Some(id));
    }

    fn started(&mut self, core: &mut Core, id: InstanceId) {
        for (queue, broker) in self.brokers() {
            let host = self.host(queue, broker);
            if host.instance == Some(id) && !host.is_up {
                self.broker_up(core, queue, broker);
            }
        }
        self.join_groups(core, id);
        self.store_waiting_dead_letters(core);
        self.review(core, Some(id));
    }

    fn step_stopped(&mut self, core: &mut Core, step: StepId) {
        self.cancel_publish(core, step);
    }

    fn owns_step(&self, step: StepId) -> bool {
        self.unconfirmed.contains_key(&step) || self.batched.contains_key(&step)
    }

    fn orders(&self, core: &Core) -> Vec<OrderId> {
        self.orders_of_messages(core)
    }

    fn audit(&self, _: &Core) -> Vec<String> {
        self.check_records()
    }
}

impl Queues {
    pub(crate) fn drained_changed(&mut self, core: &mut Core, id: InstanceId) {
        let instance = &core.instances[id];
        if !instance.has_started() || instance.refuses_since != Instant::NEVER {
            return;
        }
        if instance.is_drained {
            self.leave_groups(core, id);
        } else {
            self.join_groups(core, id);
        }
        self.review(core, Some(id));
    }

    /// Looks at who reaches whom after a change of an instance, or of the network.
    pub(crate) fn review(&mut self, core: &mut Core, changed: Option<InstanceId>) {
        for queue in 0..self.queues.len() as u32 {
            let client = changed.filter(|id| !self.queues[queue as usize].homes.contains(id));
            if client.is_none() {
                self.review_replicas(core, queue, None);
            }
            self.review_clients(core, queue, client);
        }
        self.work
            .extend((0..self.senders.len() as u32).map(Work::Send));
        self.do_work(core);
    }

    /// The instance takes no more messages, and finishes those that it has.
    fn leave_groups(&mut self, core: &mut Core, id: InstanceId) {
        self.set_life(core, id, Life::Closing);
        if !self.closing.contains(&id) {
            self.closing.push(id);
        }
        self.for_consumer_groups(core, id, |machine, group, consumer, _| {
            cancel(machine, group, consumer);
        });
        self.leave_if_finished(core, id);
    }

    /// An instance that is closing leaves the groups in which it has no more messages.
    pub(super) fn leave_if_finished(&mut self, core: &mut Core, id: InstanceId) {
        let now = core.now;
        self.for_consumer_groups(core, id, |machine, group, consumer, out| {
            if machine.unacknowledged(group, consumer) == 0 {
                machine.leave(now, group, consumer, out);
            }
        });
    }

    /// The end of a connection arrives after what was sent on it, so brokers get the answers that are in transit first.
    fn receive_last_answers(&mut self, core: &mut Core, id: InstanceId) {
        let answers = core
            .messages
            .in_flight()
            .filter_map(|message| match message {
                crate::events::Message::Queue(Packet {
                    queue,
                    body: Body::Acknowledge { receipt, done, by },
                }) if *by == id => Some((*queue, *receipt, *done)),
                _ => None,
            });
        for (queue, receipt, done) in Vec::from_iter(answers) {
            let broker = self.queues[queue as usize].broker_of(receipt.place.partition);
            if self.host(queue, broker).is_up {
                self.acknowledge_or_reject(core, queue, broker, receipt, done);
            }
        }
    }

    fn join_groups(&mut self, core: &mut Core, id: InstanceId) {
        if core.instances[id].is_drained {
            return;
        }
        self.set_life(core, id, Life::Running);
        let was_closing = self.closing.contains(&id);
        self.closing.retain(|other| *other != id);
        let now = core.now;
        self.for_consumer_groups(core, id, |machine, group, consumer, out| {
            if was_closing {
                renew(machine, now, group, consumer, out);
            }
            machine.connect(now, group, consumer, out);
        });
    }

    /// All brokers, by the numbers of their queue and in it.
    fn brokers(&self) -> Vec<(u32, u32)> {
        let queues = (0..).zip(&self.queues);
        let brokers = queues.flat_map(|(queue, hosted)| {
            let count = hosted.brokers.len() as u32;
            (0..count).map(move |broker| (queue, broker))
        });
        brokers.collect()
    }

    /// Reports something about an instance to the running brokers, for each group in which they deliver to it.
    fn for_consumer_groups(
        &mut self,
        core: &mut Core,
        id: InstanceId,
        call: impl Fn(&mut Broker, Group, Consumer, &mut Vec<Action>),
    ) {
        let service = core.instances[id].service;
        for (queue, broker) in self.brokers() {
            let hosted = &self.queues[queue as usize];
            if hosted.brokers[broker as usize].is_up && !hosted.polls {
                for group in hosted.groups_at(service).collect::<Vec<_>>() {
                    self.with_broker(core, queue, broker, |machine, out| {
                        call(machine, group, Consumer(id.into()), out);
                    });
                }
            }
        }
    }

    /// Replicas keep what is being written, and consumers that poll keep their positions.
    pub(super) fn broker_down(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let polls = self.queues[queue as usize].polls;
        let host = self.host_mut(queue, broker);
        host.is_up = false;
        let due = host.due_timer.take().map(|(_, timer)| timer);
        for timer in [due, host.disk_timer].into_iter().flatten() {
            core.cancel_timer(timer);
        }
        if !polls {
            forget_deliveries(&mut host.machine);
        }
        if host.replicas.is_none() {
            host.disk_timer = None;
            self.with_broker(core, queue, broker, lose_unwritten);
        }
    }

    pub(super) fn broker_up(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let hosted = &mut self.queues[queue as usize];
        let mut consumers = Vec::new();
        for (id, instance) in core.instances.entries() {
            if instance.has_started() && !instance.is_drained && !self.closing.contains(&id) {
                let groups = hosted.groups_at(instance.service);
                consumers.extend(groups.map(|group| (group, Consumer(id.into()))));
            }
        }
        let (now, polls, host) = (core.now, hosted.polls, &mut hosted.brokers[broker as usize]);
        host.is_up = true;
        let interrupted_write = host.disk_timer.take();
        self.with_broker(core, queue, broker, |machine, out| {
            if polls {
                machine.on_timer(now, out);
            } else {
                machine.recover(now, consumers, out);
            }
        });
        if let Some(timer) = interrupted_write {
            core.cancel_timer(timer);
            self.force_log(core, queue, broker);
        }
        self.replay(core, queue, broker);
    }
}
