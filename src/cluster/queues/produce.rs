//! The `publish` step: a handler sends a message to the broker of its partition, waits for the confirmation,
//! retries, and gives up. With a delivery timeout, it leaves that to a `sender`.

use super::sender::{Record, Sender};
use super::setup::HostedQueue;
use super::{Body, Queues, Timer, Work};
use crate::core::{Address, Core, NO_KEY, Origin, SlotId, StepId, TimerHandle};
use crate::span;
use model::{BatchingProducer, Partitioner};
use policy::Outcome;
use protocol::broker::{self, Message, Publish};
use std::collections::BTreeMap;

/// A message whose producer waits for its confirmation.
#[derive(Debug)]
pub(super) struct UnconfirmedMessage {
    instance: SlotId,
    queue: u32,
    message: Message,
    partition: u32,
    sequence: u64,
    /// The number of retries left.
    retries_left: u32,
    timer: Option<TimerHandle>,
}

/// What an instance publishes to a queue.
#[derive(Debug, Default)]
pub(super) struct ProducerState {
    /// The number of the next message.
    next: u64,
    /// Messages that wait for their confirmation, by number.
    waiting: BTreeMap<u64, StepId>,
    /// The first of its senders, of which it has one for each broker.
    senders: Option<u32>,
    /// The partition for messages without a key, and how many more go there.
    sticky: (u32, usize),
}

impl ProducerState {
    /// The partition of the next message in a batch.
    fn partition(
        &mut self,
        hosted: &HostedQueue,
        partitioner: Partitioner,
        key: u64,
        origin: Origin,
        is_available: impl Fn(u32) -> bool,
    ) -> u32 {
        if hosted.settings.is_fair || partitioner == Partitioner::Key && origin.key != NO_KEY {
            return hosted.partition_of(key, origin);
        }
        if partitioner == Partitioner::RoundRobin {
            return (self.next % u64::from(hosted.settings.partitions)) as u32;
        }
        if self.sticky.1 == 0 {
            self.sticky = (
                hosted.available_partition(key, is_available),
                hosted.batch_size,
            );
        }
        self.sticky.1 -= 1;
        self.sticky.0
    }
}

impl Queues {
    /// A task waits at a `publish` step.
    pub(crate) fn step(&mut self, core: &mut Core, step: StepId, queue: u32) {
        let (instance, key, origin) = core.step_context(step);
        let hosted = &self.queues[queue as usize];
        let message = self
            .ledger
            .insert(queue, core.now, key, origin, hosted.is_poison(key));
        let producer = hosted.settings.producer;
        if !producer.wait {
            self.ledger.promise(message);
        }
        if core.reporter.details {
            let message = message.0;
            let what = span::Activity::Publishing { queue, message };
            core.reporter.activity(step.task, what);
        }
        if let Some(batching) = hosted.settings.batching {
            self.add_to_batch(core, step, queue, message, batching);
        } else {
            let producing = self.producers.get_or_default((instance, queue));
            let sequence = producing.next;
            producing.next += 1;
            producing.waiting.insert(sequence, step);
            let sending = UnconfirmedMessage {
                instance,
                queue,
                message,
                partition: hosted.partition_of(key, origin),
                sequence,
                retries_left: producer.retries,
                timer: None,
            };
            self.unconfirmed.insert(step, sending);
            self.publish(core, step);
        }
        if !producer.wait {
            self.end_publish(core, step, Outcome::Success);
        }
        self.do_work(core);
    }

    fn add_to_batch(
        &mut self,
        core: &mut Core,
        step: StepId,
        queue: u32,
        message: Message,
        batching: BatchingProducer,
    ) {
        let (instance, key, origin) = core.step_context(step);
        let hosted = &self.queues[queue as usize];
        let brokers = hosted.brokers.len() as u32;
        let producing = self.producers.get_or_default((instance, queue));
        let first = *producing.senders.get_or_insert_with(|| {
            self.senders
                .extend((0..brokers).map(|broker| Sender::new(instance, queue, broker, batching)));
            self.senders.len() as u32 - brokers
        });
        let is_available = |broker: u32| {
            self.senders[(first + broker) as usize]
                .is_available(core, hosted.brokers[broker as usize].instance)
        };
        let partition =
            producing.partition(hosted, batching.partitioner, key, origin, is_available);
        let broker = hosted.broker_of(partition);
        // A confirmation finds its sender by the remainder.
        let sequence = producing.next * u64::from(brokers) + u64::from(broker);
        producing.next += 1;
        self.batched.insert(step, message);
        let record = Record {
            message,
            sequence,
            step,
        };
        if self.senders[(first + broker) as usize].append(
            core.now,
            partition,
            record,
            hosted.batch_size,
        ) {
            self.work.push_back(Work::Send(first + broker));
        }
    }

    /// Sends a message, and waits for its confirmation unless that is immediate.
    fn publish(&mut self, core: &mut Core, step: StepId) {
        let Some(sending) = self.unconfirmed.get(&step) else {
            return;
        };
        let (queue, instance, message) = (sending.queue, sending.instance, sending.message);
        let hosted = &self.queues[queue as usize];
        let producer = hosted.settings.producer;
        let producing = self.producers.get(&(instance, queue));
        let floor = producing.and_then(|p| p.waiting.first_key_value());
        let publish = Publish {
            message,
            partition: sending.partition,
            // A producer that does not wait does not retry.
            origin: producer.wait.then_some(broker::Origin {
                producer: instance.into(),
                sequence: sending.sequence,
                floor: floor.map_or(sending.sequence, |(first, _)| *first),
            }),
            patience: producer.timeout,
            always: false,
        };
        let broker = hosted.broker_of(publish.partition);
        let now = core.now;
        match hosted.brokers[broker as usize].instance {
            Some(at) => {
                self.ledger.retain(message);
                self.send(core, instance, at, queue, Body::Publish(publish));
            }
            None => self.with_broker(core, queue, broker, |machine, out| {
                machine.publish(now, publish, out);
            }),
        }
        if producer.wait
            && let Some(sending) = self.unconfirmed.get_mut(&step)
        {
            let timer = crate::events::Timer::Queue(Timer::Confirmation(step));
            let owner = Address::Instance(instance);
            sending.timer = Some(core.set_timeout(now + producer.timeout, owner, timer));
        }
    }

    /// A producer learns whether its message was stored.
    pub(super) fn confirmed(
        &mut self,
        core: &mut Core,
        queue: u32,
        (from, instance): (Option<SlotId>, SlotId),
        sequence: u64,
        accepted: bool,
    ) {
        let producing = self.producers.get(&(instance, queue));
        if let Some(first) = producing.and_then(|producing| producing.senders) {
            let broker = sequence % self.queues[queue as usize].brokers.len() as u64;
            return self.record_answered(core, first + broker as u32, from, sequence, accepted);
        }
        let Some(&step) = producing.and_then(|p| p.waiting.get(&sequence)) else {
            return;
        };
        if accepted {
            self.end_publish(core, step, Outcome::Success);
        } else if self.unconfirmed[&step].retries_left == 0 {
            self.end_publish(core, step, Outcome::Rejected);
        }
        // Otherwise it retries after the timeout: a full queue needs some time.
    }

    /// A producer has waited for the confirmation for the maximum time.
    pub(super) fn confirmation_timed_out(&mut self, core: &mut Core, step: StepId) {
        let Some(sending) = self.unconfirmed.get_mut(&step) else {
            return;
        };
        sending.timer = None;
        if sending.retries_left == 0 {
            self.end_publish(core, step, Outcome::Timeout);
            return;
        }
        sending.retries_left -= 1;
        self.publish(core, step);
    }

    /// The step ends: its task continues, or fails.
    fn end_publish(&mut self, core: &mut Core, step: StepId, outcome: Outcome) {
        self.cancel_publish(core, step);
        core.end_step(step, outcome);
    }

    /// No task waits for the confirmation any more: the message is not retried, unless it is in a batch.
    pub(super) fn cancel_publish(&mut self, core: &mut Core, step: StepId) {
        let Some(sending) = self.unconfirmed.remove(&step) else {
            self.batched.remove(&step);
            return;
        };
        let producer = (sending.instance, sending.queue);
        if let Some(producing) = self.producers.get_mut(&producer) {
            producing.waiting.remove(&sending.sequence);
        }
        self.ledger.release(sending.message);
        if let Some(timer) = sending.timer {
            core.cancel_timer(timer);
        }
    }
}
