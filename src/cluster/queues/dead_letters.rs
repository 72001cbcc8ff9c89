//! The way of a dead letter from its broker to that of the queue for dead letters. It waits until the two can talk.

use super::setup::reach;
use super::{Queues, Timer};
use crate::core::{Address, Core, Reach};
use crate::span::SpanFact;
use clock::{Duration, Instant};
use engine::Keyed;
use protocol::broker::{Action, Message, Publish};

/// Separates the draws of a dead letter from those of the original message.
const DEAD: u64 = 0x6465_6164_0000_0000;

/// A dead letter that is not stored yet.
#[derive(Clone, Copy, Debug)]
pub(super) struct DeadLetter {
    pub(super) message: Message,
    /// The queue and the broker that have given up on it.
    from: (u32, u32),
    /// `None` until it is sent.
    arrives: Option<Instant>,
}

impl Queues {
    /// A broker has given up on a message: it goes to the queue for dead letters, if there is one.
    pub(super) fn dead_letter(&mut self, core: &mut Core, from: (u32, u32), message: Message) {
        let Some(target) = self.queues[from.0 as usize].dead_letter else {
            return;
        };
        let Some(&record) = self.ledger.get(message) else {
            return;
        };
        let key = Keyed::child(record.key ^ DEAD, target.into());
        let is_poison = record.is_poison || self.queues[target as usize].is_poison(key);
        let letter = (self.ledger).insert(target, core.now, key, record.origin, is_poison);
        if core.reporter.details {
            let (message, letter) = (message.0, letter.0);
            core.reporter.span(SpanFact::DeadLetter { message, letter });
        }
        self.store_dead_letter(
            core,
            DeadLetter {
                message: letter,
                from,
                arrives: None,
            },
        );
    }

    pub(super) fn store_waiting_dead_letters(&mut self, core: &mut Core) {
        for letter in std::mem::take(&mut self.dead_letters) {
            self.store_dead_letter(core, letter);
        }
    }

    fn store_dead_letter(&mut self, core: &mut Core, mut letter: DeadLetter) {
        let Some(&record) = self.ledger.get(letter.message) else {
            return;
        };
        let (now, queue) = (core.now, record.queue);
        let hosted = &self.queues[queue as usize];
        let partition = hosted.partition_of(record.key, record.origin);
        let broker = hosted.broker_of(partition);
        let (from, to) = (
            self.host(letter.from.0, letter.from.1),
            self.host(queue, broker),
        );
        letter.arrives = letter
            .arrives
            .or_else(|| match (from.instance, to.instance) {
                (Some(from), Some(to)) if from != to => {
                    let responds = |from, to| reach(core, from, Some(to)) == Reach::Responds;
                    let time = (responds(from, to) && responds(to, from))
                        .then(|| core.stream_latency(from, to))?;
                    if time > Duration::ZERO {
                        let timer = crate::events::Timer::Queue(Timer::DeadLetters);
                        core.set_timer(now + time, Address::Nowhere, timer);
                    }
                    Some(now + time)
                }
                _ => Some(now),
            });
        if !to.is_up || core.is_frozen(to.address()) || letter.arrives.is_none_or(|at| now < at) {
            return self.dead_letters.push(letter);
        }
        let publish = Publish {
            always: true,
            ..Publish::new(letter.message, partition)
        };
        self.with_broker(core, queue, broker, |machine, out| {
            machine.publish(now, publish, out);
        });
        // Our reference is released after the log has taken its own.
        if self.is_applying {
            self.actions.push(Action::Gone(letter.message));
            self.askers.push((queue, broker));
        } else {
            self.ledger.release(letter.message);
        }
    }
}
