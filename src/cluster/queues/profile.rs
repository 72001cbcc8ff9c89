//! What the messages in queues are waiting for, for the profile of a run.

use super::Queues;
use super::events::Job;
use crate::cause::{ChainId, Detail};
use crate::core::{Core, Sampled, Snapshot, Subject, TaskId};
use clock::Instant;
use protocol::broker::{MessageWait, OpenMessage};
use sorted::Order;

impl Queues {
    pub(crate) fn sample_messages(&self, core: &mut Core, snapshot: &Snapshot) {
        self.sample_unstored(core, snapshot);
        if self.queues.iter().all(|hosted| hosted.depth == 0) {
            return;
        }
        let handlers = Vec::from_iter(core.running_jobs().filter_map(|(root, job)| match job {
            crate::events::Job::Message(job) => Some((root, job)),
            _ => None,
        }));
        for (queue, hosted) in (0..).zip(&self.queues) {
            for host in &hosted.brokers {
                let open = host.machine.depth() as usize * hosted.groups.len();
                let (skipped, stride) = snapshot.selection(open);
                for open in host.machine.sample_backlog(skipped, stride) {
                    let record = self.ledger.get(open.message);
                    let Some(record) = record.filter(|record| !record.is_done(open.group.0)) else {
                        continue;
                    };
                    let chain = match host.instance.filter(|_| !host.is_up) {
                        Some(broker) => {
                            let absence = core.absence_cause(core.instances[broker].service);
                            core.message_cause(queue, Detail::Broker, absence)
                        }
                        None => self.wait_cause(core, queue, open, &handlers),
                    };
                    let message = Sampled::Message(queue, open.message.0, open.group.0);
                    let sampled = (Subject::Queue(queue), message);
                    core.add_sample(snapshot, stride, sampled, record.started, chain);
                }
            }
        }
    }

    /// Messages that wait in a producer, or for replicas.
    fn sample_unstored(&self, core: &mut Core, snapshot: &Snapshot) {
        let mut messages = Vec::from_iter(self.on_their_way());
        if messages.is_empty() {
            return;
        }
        messages.order();
        messages.dedup();
        let (skipped, stride) = snapshot.selection(messages.len());
        for message in messages.into_iter().skip(skipped).step_by(stride) {
            let Some(record) = self.ledger.get(message).filter(|record| !record.is_stored) else {
                continue;
            };
            let (queue, hosted) = (record.queue, &self.queues[record.queue as usize]);
            let absent = hosted
                .homes
                .iter()
                .find(|&&broker| !core.instances[broker].has_started());
            let absence = absent.map_or(ChainId::EMPTY, |&broker| {
                core.absence_cause(core.instances[broker].service)
            });
            let chain = core.message_cause(queue, Detail::Broker, absence);
            for group in 0..hosted.groups.len() as u32 {
                let sampled = (
                    Subject::Queue(queue),
                    Sampled::Message(queue, message.0, group),
                );
                core.add_sample(snapshot, stride, sampled, record.started, chain);
            }
        }
    }

    /// What a message waits for, given what the broker does not know of consumers that poll.
    fn wait_of(&self, now: Instant, queue: u32, open: OpenMessage) -> MessageWait {
        let Some((group, _)) = self.queues[queue as usize]
            .coordinators
            .get(open.group.0 as usize)
        else {
            return open.wait;
        };
        let reader = group
            .reader(open.place.partition)
            .map(|id| &self.clients[id as usize]);
        let mut members = self.queues[queue as usize]
            .clients
            .clone()
            .map(|id| &self.clients[id as usize]);
        let is_evicted = reader.is_none()
            && members.any(|client| client.group == open.group && client.is_late(now));
        match (open.wait, reader.filter(|reader| reader.is_connected)) {
            (MessageWait::Resumption, _) => open.wait,
            // A batch has taken too long, and will be delivered again.
            _ if is_evicted => MessageWait::Backoff,
            (_, None) => MessageWait::Consumer,
            (MessageWait::Room, Some(reader)) if reader.is_idle() => MessageWait::Poll,
            _ => open.wait,
        }
    }

    fn wait_cause(
        &self,
        core: &mut Core,
        queue: u32,
        open: OpenMessage,
        handlers: &[(TaskId, Job)],
    ) -> ChainId {
        let consumer = self.queues[queue as usize].groups[open.group.0 as usize].service;
        let of_group = (handlers.iter())
            .filter(|(_, job)| (job.queue, job.delivery.receipt.group) == (queue, open.group));
        let of_partition = (of_group.clone())
            .filter(|(_, job)| job.delivery.receipt.place.partition == open.place.partition);
        let own = (of_partition.clone()).find(|(_, job)| job.delivery.receipt.place == open.place);
        let progress = |core: &mut Core, (root, job): &(TaskId, Job)| match job.delivery.deliveries
        {
            1 => core.job_wait_cause(*root),
            _ => core.redelivery_cause(queue, consumer),
        };
        // The offset stands for a draw of one of them.
        let drawn = open.place.offset as usize % of_group.clone().count().max(1);
        let (how, holder) = match (
            self.wait_of(core.now, queue, open),
            own,
            of_partition.clone().next(),
        ) {
            (MessageWait::Acknowledgement, Some(own), _) => return progress(core, own),
            (MessageWait::Backoff, ..) => return core.redelivery_cause(queue, consumer),
            (MessageWait::Resumption, ..) => (Detail::Broker, None),
            (MessageWait::Poll, ..) => (Detail::Poll, None),
            (MessageWait::Room, ..) => (Detail::Prefetch, of_group.clone().nth(drawn)),
            (MessageWait::Consumer, ..) => {
                let absence = core.absence_cause(consumer);
                return core.message_cause(queue, Detail::NoConsumer, absence);
            }
            (MessageWait::EarlierBackoff, ..) => {
                let redelivery = core.redelivery_cause(queue, consumer);
                return core.message_cause(queue, Detail::Partition, redelivery);
            }
            (MessageWait::EarlierDelivery, _, first) => (Detail::Partition, first),
            // A consumer that polls handles the messages of a partition one after the other, and acknowledges all together.
            (_, _, first) if self.queues[queue as usize].settings.polls => {
                (Detail::Partition, first.or(of_group.clone().nth(drawn)))
            }
            _ => (Detail::Acknowledgement, None),
        };
        let rest = holder.map_or(ChainId::EMPTY, |holder| progress(core, holder));
        core.message_cause(queue, how, rest)
    }
}
