//! Consumers that poll, as Kafka's do: an instance gets several messages at once, processes those of a partition one
//! after the other, and acknowledges all of them with its next poll.

use super::events::{PollResult, Poller};
use super::{Body, Delivery, Queues};
use crate::core::{Core, InstanceId};
use clock::Instant;
use protocol::broker::{Consumer, Group, Receipt};
use protocol::ordered_map::OrderedMap;
use std::collections::VecDeque;

/// The messages of a poll that is not complete.
#[derive(Debug, Default)]
pub(super) struct Poll {
    /// By partition: the messages that follow the one that is being handled.
    waiting: OrderedMap<u32, VecDeque<Delivery>>,
    answers: Vec<(Receipt, PollResult)>,
}

impl Queues {
    /// Sends the messages that brokers deliver to polling consumers, and those that follow from them.
    pub(super) fn send_polled(&mut self, core: &mut Core) {
        if std::mem::replace(&mut self.is_sending_polled, true) {
            return;
        }
        while let Some((poller, messages)) = self.polled.pop_first() {
            let host = self.host(poller.queue, poller.broker);
            match host.instance {
                None => self.take_polled(core, poller.instance, poller.queue, &messages),
                Some(at) => {
                    let body = Body::Polled(messages.into());
                    self.send(core, at, poller.instance, poller.queue, body);
                }
            }
        }
        self.is_sending_polled = false;
    }

    /// Polled messages have come to their consumer.
    pub(super) fn take_polled(
        &mut self,
        core: &mut Core,
        instance: InstanceId,
        queue: u32,
        messages: &[Delivery],
    ) {
        let Some(first) = messages.first() else {
            return;
        };
        let poller = Poller {
            instance,
            queue,
            broker: first.broker,
            group: first.receipt.group.0,
        };
        let poll = self.polls.get_or_default(poller);
        let mut idle = Vec::new();
        for message in messages {
            let partition = message.receipt.place.partition;
            let waiting = poll.waiting.get_or_insert_with(partition, || {
                idle.push(partition);
                VecDeque::new()
            });
            waiting.push_back(*message);
        }
        for partition in idle {
            self.handle_next(core, poller, partition);
        }
    }

    /// A polling consumer has processed a message, or failed to.
    pub(super) fn polled_message_done(
        &mut self,
        core: &mut Core,
        poller: Poller,
        receipt: Receipt,
        done: bool,
    ) {
        let Some(poll) = self.polls.get_mut(&poller) else {
            return;
        };
        let partition = receipt.place.partition;
        if done {
            poll.answers.push((receipt, PollResult::Handled));
        } else {
            poll.answers.push((receipt, PollResult::Failed));
            // The later ones are polled again after it, to keep the order.
            let waiting = poll.waiting.get_mut(&partition).into_iter();
            for message in waiting.flat_map(|waiting| waiting.drain(..)) {
                poll.answers.push((message.receipt, PollResult::NotTried));
                self.ledger.release(message.message);
            }
        }
        self.handle_next(core, poller, partition);
    }

    /// Processes the next message of a partition. If none is left in any partition, the poll is complete.
    fn handle_next(&mut self, core: &mut Core, poller: Poller, partition: u32) {
        loop {
            let Some(poll) = self.polls.get_mut(&poller) else {
                return;
            };
            let next = poll
                .waiting
                .get_mut(&partition)
                .and_then(VecDeque::pop_front);
            let Some(message) = next else {
                poll.waiting.remove(&partition);
                if poll.waiting.is_empty() {
                    self.poll_again(core, poller);
                }
                return;
            };
            if self.run_handler(core, poller.queue, poller.instance, message) {
                return;
            }
            // The consumer has handled it before, and skips it.
            let answer = (message.receipt, PollResult::Handled);
            let host = self.host_mut(poller.queue, poller.broker);
            host.checker.consumed(message.receipt);
            self.ledger.release(message.message);
            if let Some(poll) = self.polls.get_mut(&poller) {
                poll.answers.push(answer);
            }
        }
    }

    fn poll_again(&mut self, core: &mut Core, poller: Poller) {
        let Some(poll) = self.polls.remove(&poller) else {
            return;
        };
        let Poller {
            instance,
            queue,
            broker,
            ..
        } = poller;
        match self.host(queue, broker).instance {
            None => self.answer_polled(core, poller, &poll.answers),
            Some(at) => {
                let body = Body::PollAgain(poller, poll.answers.into());
                self.send(core, instance, at, queue, body);
            }
        }
    }

    /// A broker gets the results of a poll, and the next poll.
    pub(super) fn answer_polled(
        &mut self,
        core: &mut Core,
        poller: Poller,
        answers: &[(Receipt, PollResult)],
    ) {
        let now = core.now;
        self.with_broker(core, poller.queue, poller.broker, |machine, out| {
            for &(receipt, answer) in answers {
                match answer {
                    PollResult::Handled => machine.acknowledge(now, receipt, out),
                    PollResult::Failed => machine.reject(now, receipt, out),
                    PollResult::NotTried => machine.release(now, receipt, out),
                }
            }
        });
        self.rejoin(core, poller);
    }

    /// A consumer that had to leave its group because it was too slow joins it again with its next poll.
    fn rejoin(&mut self, core: &mut Core, poller: Poller) {
        let instance = &core.instances[poller.instance];
        let takes_more =
            instance.is_up() && instance.refuses_since == Instant::NEVER && !instance.is_drained;
        let host = self.host(poller.queue, poller.broker);
        if takes_more && host.is_up && !self.polls.contains_key(&poller) {
            let now = core.now;
            let (group, consumer) = (Group(poller.group), Consumer(poller.instance.into()));
            self.with_broker(core, poller.queue, poller.broker, |machine, out| {
                machine.connect(now, group, consumer, out);
            });
        }
    }

    /// Consumers whose messages, or answers, were lost poll again when their time is up.
    pub(super) fn rejoin_idle(&mut self, core: &mut Core, queue: u32, broker: u32) {
        let hosted = &self.queues[queue as usize];
        if !hosted.polls {
            return;
        }
        let mut pollers = Vec::new();
        for (group, plan) in (0..).zip(&hosted.groups) {
            let instances = core.instances.entries();
            let own = instances.filter(|(_, instance)| instance.service == plan.service);
            pollers.extend(own.map(|(instance, _)| Poller {
                instance,
                queue,
                broker,
                group,
            }));
        }
        for poller in pollers {
            self.rejoin(core, poller);
        }
    }

    /// An instance takes no more messages: it acknowledges those that it has processed, and returns those that it has
    /// not started.
    pub(super) fn stop_polling(&mut self, core: &mut Core, instance: InstanceId) {
        for poller in self.pollers_at(instance) {
            let Some(poll) = self.polls.get_mut(&poller) else {
                continue;
            };
            let mut answers = std::mem::take(&mut poll.answers);
            for waiting in poll.waiting.values_mut() {
                for message in waiting.drain(..) {
                    answers.push((message.receipt, PollResult::NotTried));
                    self.ledger.release(message.message);
                }
            }
            let host = self.host(poller.queue, poller.broker);
            if host.is_up {
                self.answer_polled(core, poller, &answers);
            }
        }
    }

    /// An instance has crashed, and lost its messages.
    pub(super) fn drop_polls(&mut self, instance: InstanceId) {
        for poller in self.pollers_at(instance) {
            let poll = self.polls.remove(&poller).unwrap_or_default();
            for message in poll.waiting.values().flatten() {
                self.ledger.release(message.message);
            }
        }
    }

    fn pollers_at(&self, instance: InstanceId) -> Vec<Poller> {
        let pollers = self.polls.keys().copied();
        pollers
            .filter(|poller| poller.instance == instance)
            .collect()
    }
}
