//! Messages and timers of the stations.
//!
//! A message takes network time, and may be lost. If the receiving instance is down, the message is dropped; if
//! it is paused, the message waits. So does one whose sender is paused. The core does not look at the contents of messages and timers.

use crate::core::instance::Instance;
use crate::core::network::location::Location;
use crate::core::{Core, DrawNumbers, Event, MessageId, Slab, SlotId, TimerId};
use crate::events::{Message, Timer};
use clock::{Duration, Instant};
use engine::{Keyed, Stamp, TimerClass};

/// The most timeout lengths that get a timer class. Other timeouts are scheduled as plain timers.
const MAX_CLASSES: usize = 16;

/// The sender or receiver of a message, or the owner of a timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Address {
    /// An instance, by its number in the core.
    Instance(SlotId),
    /// The clients of a workload, which are always up. After the last comes the [built-in registry](Core::built_in_registry).
    Clients(u32),
    /// No machine: only for timers.
    Nowhere,
}

/// A timer that was set, to cancel it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TimerHandle {
    slot: TimerId,
    stamp: Stamp,
}

#[derive(Debug)]
struct InFlight {
    from: Address,
    to: Address,
    /// `None` in a free slot.
    message: Option<Message>,
    /// While its sender is paused: the key of its draws.
    unsent: Option<u64>,
}

#[derive(Debug)]
struct PendingTimer {
    owner: Address,
    timer: Timer,
    /// `stamp` identifies the handle, and `event` the event at `scheduled`. `due` is later if the timer was postponed.
    stamp: Stamp,
    event: Stamp,
    scheduled: Instant,
    due: Instant,
}

/// A message that is no longer in transit.
#[derive(Debug)]
pub(crate) struct Arrived {
    pub(crate) from: Address,
    pub(crate) to: Address,
    pub(crate) message: Message,
    pub(crate) fate: Fate,
}

/// What has become of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Fate {
    Delivered,
    /// Its receiver is down.
    Undelivered,
    /// It has not come so far.
    Lost,
}

/// Messages in transit, and timers that are set.
#[derive(Debug)]
pub(crate) struct Messages {
    in_flight: Slab<MessageId, InFlight>,
    timers: Slab<TimerId, PendingTimer>,
    /// The first lengths of timeouts that were set, at most [`MAX_CLASSES`].
    classes: Vec<(Duration, TimerClass)>,
    /// By instance, then by workload, then for the built-in registry: its key, and the number of messages sent. Each
    /// message has its own draws.
    sent: Vec<(u64, u64)>,
    instances: u32,
}

impl Messages {
    pub(in crate::core) fn new(instances: &[Instance], workloads: usize, key: u64) -> Self {
        let (instances_count, mut numbers) = (instances.len() as u32, DrawNumbers::default());
        let senders = instances
            .iter()
            .map(Some)
            .chain((0..=workloads).map(|_| None));
        Self {
            in_flight: Slab::new(),
            timers: Slab::new(),
            classes: Vec::new(),
            sent: senders
                .map(|sender| (Keyed::child(key, numbers.next(sender, 0)), 0))
                .collect(),
            instances: instances_count,
        }
    }

    /// Messages in transit.
    pub(crate) fn in_flight(&self) -> impl Iterator<Item = &Message> {
        let slots = self.in_flight.ids();
        slots.filter_map(|slot| self.in_flight[slot].message.as_ref())
    }

    /// Takes a message out of transit.
    #[inline(always)]
    pub(crate) fn remove(&mut self, slot: MessageId) -> Message {
        let message = self.in_flight[slot].message.take();
        self.in_flight.remove(slot);
        message.expect("a message leaves the network once")
    }

    /// Whether a timer of an address is still to fire.
    pub(crate) fn is_set(&self, handle: TimerHandle, owner: Address) -> bool {
        let pending = &self.timers[handle.slot];
        pending.stamp == handle.stamp && pending.owner == owner
    }

    /// Whether the event with this stamp is that of a timer that no longer matters, as most are.
    #[inline]
    pub(in crate::core) fn is_cancelled(&self, slot: TimerId, stamp: Stamp) -> bool {
        self.timers[slot].event != stamp
    }

    pub(in crate::core) fn next_key(&mut self, from: Address) -> u64 {
        let place = match from {
            Address::Instance(id) => id.into(),
            Address::Clients(workload) => self.instances + workload,
            Address::Nowhere => unreachable!("nothing is sent from nowhere"),
        };
        let (key, number) = &mut self.sent[place as usize];
        *number += 1;
        Keyed::child(*key, *number)
    }

    /// The key of an instance's messages, which is the same however many it has sent.
    pub(in crate::core) fn key_of(&self, from: SlotId) -> u64 {
        self.sent[from.index()].0
    }
}

impl Core {
    /// Sends a message. It arrives by an event of its own, even if the network takes no time. Returns whether
    /// it is in transit, rather than lost.
    #[inline(always)]
    pub(crate) fn send(&mut self, from: Address, to: Address, message: Message) -> bool {
        self.depart(from, to)
            .map(|slot| *slot = Some(message))
            .is_some()
    }

    /// The same in two steps: returns the place into which the caller puts the message, or `None` if it is lost. A
    /// message is large, and copying one that was just built would stall the processor.
    #[inline(never)]
    pub(crate) fn depart(&mut self, from: Address, to: Address) -> Option<&mut Option<Message>> {
        let key = self.messages.next_key(from);
        self.depart_with(from, to, key)
    }

    /// The same with draws from this key. Every message of a connection passes here.
    #[inline(always)]
    pub(crate) fn depart_with(
        &mut self,
        from: Address,
        to: Address,
        key: u64,
    ) -> Option<&mut Option<Message>> {
        let (here, there) = (self.location(from), self.location(to));
        if (self.paused | self.down == 0 || !self.is_frozen(from) && !self.is_gone(from))
            && let Some(time) = self.network.latency(here, there, key)
        {
            return Some(self.depart_for(from, to, time));
        }
        self.depart_later(from, to, key)
    }

    /// A message stays in transit if its sender is only paused, or if the network has dropped it and TCP resends it.
    #[cold]
    fn depart_later(
        &mut self,
        from: Address,
        to: Address,
        key: u64,
    ) -> Option<&mut Option<Message>> {
        let resending = (self.network).resending(self.location(from), self.location(to));
        let is_frozen = self.is_frozen(from);
        if self.is_gone(from) || !is_frozen && resending.is_none() {
            return None;
        }
        let slot = self.messages.in_flight.insert(InFlight {
            from,
            to,
            message: None,
            unsent: is_frozen.then_some(key),
        });
        match resending.filter(|_| !is_frozen) {
            Some(connection) => self.resend_later(connection, Event::Message(slot), !key),
            None => _ = self.is_paused(from, Event::Message(slot), Stamp::NONE),
        }
        Some(&mut self.messages.in_flight[slot].message)
    }

    /// The sender of a message has resumed or crashed. Returns whether the message is on its way now.
    #[cold]
    fn send_unsent(&mut self, slot: MessageId, key: u64) -> bool {
        let InFlight { from, to, .. } = self.messages.in_flight[slot];
        let (here, there) = (self.location(from), self.location(to));
        let is_signal = matches!(
            self.messages.in_flight[slot].message,
            Some(Message::Signal(_))
        );
        // The machine of a process that has died still closes its connections.
        if self.is_gone(from) || !self.is_up(from) && !is_signal {
            return false;
        }
        if let Some(time) = self.network.latency(here, there, key) {
            self.engine.schedule_in(time, Event::Message(slot));
        } else if let Some(connection) = self.network.resending(here, there) {
            self.resend_later(connection, Event::Message(slot), !key);
        } else {
            return false;
        }
        true
    }

    /// Sends a message outside of an open connection, so that `retransmit` does not apply to it.
    pub(crate) fn send_once(&mut self, from: Address, to: Address, message: Message) {
        let key = self.messages.next_key(from);
        if !self.is_frozen(from)
            && !self.is_gone(from)
            && let Some(time) = (self.network).latency(self.location(from), self.location(to), key)
        {
            *self.depart_for(from, to, time) = Some(message);
        }
    }

    /// As [`Self::depart`], for a message that arrives after this time.
    #[inline(always)]
    pub(crate) fn depart_for(
        &mut self,
        from: Address,
        to: Address,
        time: Duration,
    ) -> &mut Option<Message> {
        let slot = self.messages.in_flight.take(|| InFlight {
            from,
            to,
            message: None,
            unsent: None,
        });
        self.engine.schedule_in(time, Event::Message(slot));
        let in_flight = &mut self.messages.in_flight[slot];
        (in_flight.from, in_flight.to) = (from, to);
        &mut in_flight.message
    }

    /// A message is due; `None` if it stays in transit, as its receiver is paused or it has only just been sent.
    #[inline(always)]
    pub(crate) fn take_message(&mut self, slot: MessageId, stamp: Stamp) -> Option<Arrived> {
        let InFlight {
            from, to, unsent, ..
        } = self.messages.in_flight[slot];
        let fate = if let Some(key) = unsent {
            self.messages.in_flight[slot].unsent = None;
            if self.send_unsent(slot, key) {
                return None;
            }
            Fate::Lost
        } else if !self.is_up(to) {
            Fate::Undelivered
        } else if self.paused != 0
            && !matches!(
                self.messages.in_flight[slot].message,
                Some(Message::Signal(_))
            )
            && self.is_paused(to, Event::Message(slot), stamp)
        {
            return None;
        } else {
            Fate::Delivered
        };
        Some(Arrived {
            from,
            to,
            message: self.messages.remove(slot),
            fate,
        })
    }

    /// Sets a timer. It does not fire if its owner is down at that time, and fires late if its owner is paused.
    #[inline(always)]
    pub(crate) fn set_timer(&mut self, at: Instant, owner: Address, timer: Timer) -> TimerHandle {
        let handle = self.schedule_timer(at, owner, None);
        // Written here, as with a message.
        self.messages.timers[handle.slot].timer = timer;
        handle
    }

    /// The same for a timer that has one of a few lengths, and is mostly cancelled. It then causes no event.
    #[inline(always)]
    pub(crate) fn set_timeout(&mut self, at: Instant, owner: Address, timer: Timer) -> TimerHandle {
        let class = self.timeout_class(at.since(self.now));
        let handle = self.schedule_timer(at, owner, class);
        self.messages.timers[handle.slot].timer = timer;
        handle
    }

    #[inline(always)]
    fn timeout_class(&mut self, length: Duration) -> Option<TimerClass> {
        let classes = &mut self.messages.classes;
        let mut class = classes.iter().find(|it| it.0 == length).map(|it| it.1);
        if class.is_none() && classes.len() < MAX_CLASSES {
            classes.push((length, *class.insert(self.engine.timer_class(length))));
        }
        class
    }

    #[inline(never)]
    fn schedule_timer(
        &mut self,
        at: Instant,
        owner: Address,
        class: Option<TimerClass>,
    ) -> TimerHandle {
        let slot = self.messages.timers.take(|| PendingTimer {
            owner,
            timer: Timer::Transaction(crate::transactions::events::Timer::BLANK),
            stamp: Stamp::NONE,
            event: Stamp::NONE,
            scheduled: at,
            due: at,
        });
        let stamp = match class {
            Some(class) => self.engine.arm(class, Event::StationTimer(slot)),
            None => self.engine.schedule(at, Event::StationTimer(slot)),
        };
        let pending = &mut self.messages.timers[slot];
        (pending.owner, pending.scheduled, pending.due) = (owner, at, at);
        (pending.stamp, pending.event) = (stamp, stamp);
        TimerHandle { slot, stamp }
    }

    /// Starts a forced write to the disk of an instance, which takes `time` unless a fault slows it down, and sets a
    /// timer for its end. `None`: it takes no time, and has ended.
    #[inline]
    pub(crate) fn force_write(
        &mut self,
        time: Duration,
        owner: Address,
        timer: Timer,
    ) -> Option<TimerHandle> {
        let time = self.write_time(time, owner);
        (!time.is_zero()).then(|| self.set_timer(self.now + time, owner, timer))
    }

    /// Postpones a timer without scheduling a new event. Returns `false` if it has fired, or if `to` is not later.
    pub(crate) fn postpone_timer(&mut self, handle: TimerHandle, to: Instant) -> bool {
        let pending = &mut self.messages.timers[handle.slot];
        let is_possible =
            pending.stamp == handle.stamp && (self.now..to).contains(&pending.scheduled);
        if is_possible {
            pending.due = to;
        }
        is_possible
    }

    /// Cancels a timer, if it has not fired.
    pub(crate) fn cancel_timer(&mut self, handle: TimerHandle) {
        let pending = &mut self.messages.timers[handle.slot];
        if pending.stamp == handle.stamp {
            (pending.stamp, pending.event) = (Stamp::NONE, Stamp::NONE);
            self.messages.timers.remove(handle.slot);
        }
    }

    /// A timer is due; `None` if it does not fire, or not yet.
    #[inline(always)]
    pub(crate) fn take_timer(&mut self, slot: TimerId, stamp: Stamp) -> Option<(Address, Timer)> {
        let pending = &mut self.messages.timers[slot];
        if pending.event != stamp {
            return None;
        }
        if pending.due > self.now {
            pending.event = self.engine.schedule(pending.due, Event::StationTimer(slot));
            pending.scheduled = pending.due;
            return None;
        }
        let (owner, timer, handle) = (
            pending.owner,
            pending.timer,
            TimerHandle {
                slot,
                stamp: pending.stamp,
            },
        );
        let is_up = self.is_up(owner);
        if is_up && self.is_paused(owner, Event::StationTimer(slot), stamp) {
            return None;
        }
        self.cancel_timer(handle);
        is_up.then_some((owner, timer))
    }

    /// Whether an address can send and receive: clients always can, instances while they are up.
    pub(crate) fn is_up(&self, address: Address) -> bool {
        match address {
            Address::Instance(id) => self.instances[id].is_up(),
            Address::Clients(_) | Address::Nowhere => true,
        }
    }

    /// Whether an event has to wait for the end of a pause.
    fn is_paused(&mut self, address: Address, event: Event, stamp: Stamp) -> bool {
        self.paused != 0 && matches!(address, Address::Instance(id) if self.defer(id, event, stamp))
    }

    /// Whether the process at an address is paused.
    #[inline]
    pub(crate) fn is_frozen(&self, address: Address) -> bool {
        matches!(address, Address::Instance(id) if self.instances[id].pauses > 0 && self.instances[id].is_up())
    }

    /// Whether the machine of an address has vanished.
    #[inline]
    pub(in crate::core) fn is_gone(&self, address: Address) -> bool {
        matches!(address, Address::Instance(id) if self.has_vanished(id))
    }

    pub(in crate::core) fn location(&self, address: Address) -> Location {
        match address {
            Address::Instance(id) => self.instances[id].location,
            Address::Clients(workload) => Location::Client(workload),
            Address::Nowhere => unreachable!("nothing is sent from nowhere, or to there"),
        }
    }
}
