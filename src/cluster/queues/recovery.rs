//! What crashes and restarts of instances mean for queues: a broker loses its memory and keeps its log; a
//! consumer loses its connection, and connects again once it has started. One that is `drained` leaves its groups.

use super::Queues;
use crate::core::{Core, InstanceId, OrderId, StepId};
use crate::stations::Station;
use clock::Instant;
use protocol::broker::{Action, Broker, Consumer, Group};

impl Station for Queues {
    /// All running instances take part from the start, in groups that were formed long before: no partition
    /// moves.
    fn start(&mut self, core: &mut Core) {
        for (queue, broker) in self.brokers() {
            if self.host(queue, broker).is_up {
                self.broker_up(core, queue, broker);
            }
        }
    }

    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        self.drop_polls(id);
        self.drop_early_failures(id);
        for (queue, broker) in self.brokers() {
            if self.host(queue, broker).instance == Some(id) {
                self.broker_down(core, queue, broker);
            }
        }
        let now = core.now;
        self.for_consumer_groups(core, id, |machine, group, consumer, out| {
            machine.disconnect(now, group, consumer, out);
        });
    }

    /// The instance accepts no more messages. Those that it has and does not acknowledge are delivered to
    /// others.
    fn draining(&mut self, core: &mut Core, id: InstanceId) {
        self.stop_polling(core, id);
        let now = core.now;
        self.for_consumer_groups(core, id, |machine, group, consumer, out| {
            machine.leave(now, group, consumer, out);
        });
    }

    fn started(&mut self, core: &mut Core, id: InstanceId) {
        for (queue, broker) in self.brokers() {
            let host = self.host(queue, broker);
            if host.instance == Some(id) && !host.is_up {
                self.broker_up(core, queue, broker);
            }
        }
        self.join_groups(core, id);
        for (queue, message) in std::mem::take(&mut self.dead_letters) {
            self.store_dead_letter(core, queue, message);
        }
    }

    fn step_stopped(&mut self, core: &mut Core, step: StepId) {
        self.cancel_publish(core, step);
    }

    fn owns_step(&self, step: StepId) -> bool {
        self.unconfirmed.contains_key(&step)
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
            self.draining(core, id);
        } else {
            self.join_groups(core, id);
        }
    }

    fn join_groups(&mut self, core: &mut Core, id: InstanceId) {
        if !core.instances[id].is_drained {
            let now = core.now;
            self.for_consumer_groups(core, id, |machine, group, consumer, out| {
                machine.connect(now, group, consumer, out);
            });
        }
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

    /// Reports something about an instance to the running brokers, for each group in which it consumes.
    fn for_consumer_groups(
        &mut self,
        core: &mut Core,
        id: InstanceId,
        call: impl Fn(&mut Broker, Group, Consumer, &mut Vec<Action>),
    ) {
        let service = core.instances[id].service;
        for (queue, broker) in self.brokers() {
            let hosted = &self.queues[queue as usize];
            if hosted.brokers[broker as usize].is_up {
                for group in hosted.groups_at(service).collect::<Vec<_>>() {
                    self.with_broker(core, queue, broker, |machine, out| {
                        call(machine, group, Consumer(id.into()), out);
                    });
                }
            }
        }
    }

    fn broker_down(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let host = self.host_mut(queue, broker);
        host.is_up = false;
        let due = host.due_timer.take().map(|(_, timer)| timer);
        for timer in [due, host.disk_timer.take()].into_iter().flatten() {
            core.cancel_timer(timer);
        }
        self.with_broker(core, queue, broker, |machine, out| machine.crash(out));
    }

    fn broker_up(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let hosted = &mut self.queues[queue as usize];
        let mut consumers = Vec::new();
        for (id, instance) in core.instances.entries() {
            if instance.has_started() && !instance.is_drained {
                let groups = hosted.groups_at(instance.service);
                consumers.extend(groups.map(|group| (group, Consumer(id.into()))));
            }
        }
        hosted.brokers[broker as usize].is_up = true;
        let now = core.now;
        self.with_broker(core, queue, broker, |machine, out| {
            machine.recover(now, consumers, out);
        });
    }
}
