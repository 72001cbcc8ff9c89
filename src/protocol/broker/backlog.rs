//! A sample of the messages that a broker has not settled, each with what it waits for.

use super::config::Sharing;
use super::machine::{Broker, Partition};
use super::{Group, Message, Place};
use clock::Instant;

/// A message that is not settled for a group.
#[derive(Clone, Copy, Debug)]
pub struct OpenMessage {
    /// The message.
    pub message: Message,
    /// Its position in the log.
    pub place: Place,
    /// The group that has yet to acknowledge it.
    pub group: Group,
    /// When it was appended.
    pub published: Instant,
    /// What it waits for.
    pub wait: MessageWait,
}

/// What an open message waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageWait {
    /// A consumer has it.
    Acknowledgement,
    /// Its delivery has failed, and the next one is not due yet.
    Backoff,
    /// The broker delivers nothing.
    Resumption,
    /// Its group has no member, or its partition no owner.
    Consumer,
    /// A consumer has an earlier message of its partition.
    EarlierDelivery,
    /// An earlier message of its partition waits for a backoff.
    EarlierBackoff,
    /// A consumer has room for it, and has yet to poll.
    Poll,
    /// No consumer has room for it.
    Room,
}

impl Broker {
    /// Every `stride`-th open message, after the first `skipped` ones.
    pub fn sample_backlog(&self, skipped: usize, stride: usize) -> Vec<OpenMessage> {
        let open = self.partitions.iter().flat_map(|partition| {
            let cursors = partition.cursors.iter().enumerate();
            cursors.flat_map(move |(group, cursor)| {
                let begun = (cursor.in_flight.keys().chain(&cursor.delayed)).chain(&cursor.ready);
                (begun.copied().chain(cursor.next..partition.log.end()))
                    .map(move |offset| (partition, group, offset))
            })
        });
        let sampled = open.skip(skipped).step_by(stride);
        let sampled = sampled.filter_map(|(partition, group, offset)| {
            let entry = partition.log.get(offset).filter(|entry| !entry.dropped)?;
            Some(OpenMessage {
                message: entry.message,
                place: partition.place(offset),
                group: Group(group as u32),
                published: entry.published,
                wait: wait(self, partition, group, offset),
            })
        });
        sampled.collect()
    }
}

fn wait(broker: &Broker, partition: &Partition, group: usize, offset: u64) -> MessageWait {
    let (cursor, members) = (&partition.cursors[group], &broker.members[group]);
    let is_ordered = broker.config.sharing != Sharing::Competing;
    let has_room = |consumer| members.is_available(consumer);
    match cursor.in_flight.get(&offset) {
        Some(delivery) if delivery.consumer.is_some() => MessageWait::Acknowledgement,
        Some(_) => MessageWait::Consumer,
        None if cursor.delayed.contains(&offset) => MessageWait::Backoff,
        None if broker.has_stopped(group) => MessageWait::Resumption,
        // The host knows who polls.
        None if !broker.config.polls
            && (members.is_empty() || is_ordered && cursor.owner.is_none()) =>
        {
            MessageWait::Consumer
        }
        None if is_ordered && !cursor.delayed.is_empty() => MessageWait::EarlierBackoff,
        None if is_ordered && !cursor.in_flight.is_empty() => MessageWait::EarlierDelivery,
        None if !broker.config.poll_interval.is_zero() && members.iter().any(has_room) => {
            MessageWait::Poll
        }
        None => MessageWait::Room,
    }
}
