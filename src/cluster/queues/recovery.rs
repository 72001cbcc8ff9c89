//! What crashes and restarts of instances mean for queues: a broker loses its memory and keeps its log; a
//! consumer loses its connection, and connects again once it has started. One that stops or is `drained` finishes its messages, and then leaves its groups.

use super::poll::Life;
use super::{Queues, Work};
use crate::core::{Core, OrderId, SlotId, StepId};
use crate::stations::Station;
use clock::Instant;
use protocol::broker::Broker;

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

    fn pause_changed(&mut self, core: &mut Core, id: SlotId) {
        self.review(core, Some(id));
    }

    fn crashed(&mut self, core: &mut Core, id: SlotId) {
        self.set_life(core, id, Life::Stopped);
        self.drop_batches(id);
        self.drop_early_failures(id);
        self.closing.retain(|other| *other != id);
        self.orphan_connections(id);
        for (queue, broker) in self.brokers() {
            if self.host(queue, broker).instance == Some(id) {
                self.broker_down(core, queue, broker);
            }
        }
        self.review(core, Some(id));
    }

    fn draining(&mut self, core: &mut Core, id: SlotId) {
        self.leave_groups(core, id);
        self.flush_senders(core, id);
        for queue in 0..self.queues.len() as u32 {
            self.review_replicas(core, queue, Some(id));
        }
        self.review(core, Some(id));
    }

    fn started(&mut self, core: &mut Core, id: SlotId) {
        for (queue, broker) in self.brokers() {
            let host = self.host(queue, broker);
            if host.instance == Some(id) && !host.is_up {
                self.broker_up(core, queue, broker);
            }
        }
        self.join_groups(core, id);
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
    pub(crate) fn drained_changed(&mut self, core: &mut Core, id: SlotId) {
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
    pub(crate) fn review(&mut self, core: &mut Core, changed: Option<SlotId>) {
        for queue in 0..self.queues.len() as u32 {
            let client = changed.filter(|id| !self.queues[queue as usize].homes.contains(id));
            if client.is_none() {
                self.review_replicas(core, queue, None);
            }
            self.review_clients(core, queue, client);
            self.review_connections(core, queue, client);
        }
        self.store_waiting_dead_letters(core);
        self.work
            .extend((0..self.senders.len() as u32).map(Work::Send));
        self.do_work(core);
    }

    /// The instance takes no more messages, and finishes those that it has.
    fn leave_groups(&mut self, core: &mut Core, id: SlotId) {
        self.set_life(core, id, Life::Closing);
        if !self.closing.contains(&id) {
            self.closing.push(id);
        }
    }

    fn join_groups(&mut self, core: &mut Core, id: SlotId) {
        if core.instances[id].is_drained {
            return;
        }
        self.set_life(core, id, Life::Running);
        self.closing.retain(|other| *other != id);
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

    /// Replicas keep what is being written, and consumers that poll keep their positions.
    pub(super) fn broker_down(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let polls = self.queues[queue as usize].settings.polls;
        let host = self.host_mut(queue, broker);
        host.is_up = false;
        let due = host.due_timer.take().map(|(_, timer)| timer);
        for timer in [due, host.disk_timer].into_iter().flatten() {
            core.cancel_timer(timer);
        }
        if !polls {
            host.machine.forget_deliveries();
        }
        if host.replicas.is_none() {
            host.disk_timer = None;
            self.with_broker(core, queue, broker, Broker::lose_unwritten);
        }
    }

    pub(super) fn broker_up(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let (now, polls) = (core.now, self.queues[queue as usize].settings.polls);
        let consumers = (!polls).then(|| self.accept_connections(core, (queue, broker)));
        let host = self.host_mut(queue, broker);
        host.is_up = true;
        let interrupted_write = host.disk_timer.take();
        self.with_broker(core, queue, broker, |machine, out| match consumers {
            Some(consumers) => machine.recover(now, consumers, out),
            None => machine.on_timer(now, out),
        });
        if let Some(timer) = interrupted_write {
            core.cancel_timer(timer);
            self.force_log(core, queue, broker);
        }
        self.replay(core, queue, broker);
    }
}
