//! Replicated partitions: which replicas are in sync, which of them leads, and the messages that it has yet to copy.
//!
//! A broker's state machine stands for what all replicas in sync have, which is all that consumers may read. It moves
//! with the leadership. The controller has no place of its own: it is on the side of most brokers.

use super::alarm::{Alarm, next_tick};
use super::setup::reach;
use super::{Queues, Timer};
use crate::core::{Address, Core, Reach, SlotId};
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use model::{Acks, MessageQueue};
use protocol::broker::{Message, Publish};
use std::collections::VecDeque;

/// Kafka's controller looks for expired sessions so many times per session (`QuorumController` in 4.3.1).
const CHECKS_PER_SESSION: f64 = 8.0;

/// The replicas of the partitions that begin at one broker.
#[derive(Debug)]
pub(super) struct ReplicaSet {
    settings: model::Replicas,
    is_quorum: bool,
    key: u64,
    /// In the order in which they are preferred as leaders.
    replicas: Vec<Replica>,
    leader: usize,
    /// Messages at the leader, each with the time at which the followers in contact have it.
    copying: VecDeque<(Instant, Publish)>,
    copy_alarm: Alarm,
    review_alarm: Alarm,
}

#[derive(Debug)]
struct Replica {
    instance: SlotId,
    is_in_sync: bool,
    /// While the controller does not hear it: when it counts as lost.
    fenced_at: Option<Instant>,
    /// Since when it gets nothing from the leader.
    out_of_contact: Option<Instant>,
    /// When the first message was stored that it lacks.
    behind_since: Option<Instant>,
}

impl ReplicaSet {
    pub(super) fn new(
        instances: impl Iterator<Item = SlotId>,
        settings: &MessageQueue,
        key: u64,
    ) -> Self {
        let replica = |instance| Replica {
            instance,
            is_in_sync: true,
            fenced_at: None,
            out_of_contact: None,
            behind_since: None,
        };
        Self {
            settings: settings.replicas,
            is_quorum: settings.acks == Acks::Majority,
            key,
            replicas: instances.map(replica).collect(),
            leader: 0,
            copying: VecDeque::new(),
            copy_alarm: Alarm::default(),
            review_alarm: Alarm::default(),
        }
    }

    pub(super) fn messages(&self) -> impl Iterator<Item = Message> {
        self.copying.iter().map(|(_, publish)| publish.message)
    }

    fn count(&self, counts: impl Fn(&Replica) -> bool) -> usize {
        self.replicas
            .iter()
            .filter(|replica| counts(replica))
            .count()
    }

    fn has_enough_in_sync(&self) -> bool {
        self.count(|replica| replica.is_in_sync) >= self.settings.min_in_sync as usize
    }

    /// How many replicas must have a message, including the leader.
    fn needed(&self) -> usize {
        if self.is_quorum {
            self.replicas.len() / 2 + 1
        } else {
            self.count(|replica| replica.is_in_sync)
        }
    }

    fn can_store(&self) -> bool {
        self.has_enough_in_sync() && self.count(Replica::gets_copies) >= self.needed()
    }

    /// The round trip to the slowest follower that is needed.
    fn copy_time(&self, core: &mut Core) -> Duration {
        let leader = self.replicas[self.leader].instance;
        let mut times = Vec::from_iter(
            self.replicas
                .iter()
                .filter(|replica| replica.gets_copies())
                .map(|replica| {
                    let there = core.stream_latency(leader, replica.instance);
                    there.saturating_add(core.stream_latency(replica.instance, leader))
                }),
        );
        times.sort_unstable();
        times
            .into_iter()
            .take(self.needed())
            .next_back()
            .unwrap_or_default()
    }

    /// Starts the sessions of the brokers that are not `live`. One that is `stopping` tells the controller.
    fn watch_sessions(&mut self, core: &Core, live: &[SlotId], stopping: Option<SlotId>) {
        let model::Replicas {
            session, heartbeat, ..
        } = self.settings;
        for Replica {
            instance,
            fenced_at,
            ..
        } in &mut self.replicas
        {
            // The members of a quorum watch each other's connections.
            let is_refused =
                |&other: &SlotId| reach(core, other, Some(*instance)) == Reach::Refuses;
            let is_noticed = self.is_quorum && live.iter().any(is_refused);
            let is_told = |&other: &SlotId| !core.is_cut(Address::Instance(*instance), other);
            if live.contains(instance) {
                *fenced_at = None;
            } else if is_noticed || stopping == Some(*instance) && live.iter().any(is_told) {
                *fenced_at = Some(core.now);
            } else if fenced_at.is_none() {
                let key = Keyed::child(
                    self.key ^ core.now.as_nanos(),
                    core.instances[*instance].place_key(),
                );
                let mut phases = Keyed::new(key);
                let left = session.saturating_sub(heartbeat.mul_f64(phases.unit()));
                *fenced_at =
                    Some(core.now + left + session.mul_f64(phases.unit() / CHECKS_PER_SESSION));
            }
        }
    }

    /// Updates which followers reach the leader, and which are in sync. A recovered follower catches up at once.
    fn watch_followers(&mut self, core: &Core) {
        let Replica {
            instance: leader,
            fenced_at,
            ..
        } = self.replicas[self.leader];
        for replica in &mut self.replicas {
            let responds = |from, to| {
                core.reach(Address::Instance(from), to, self.settings.max_lag) == Reach::Responds
            };
            if responds(leader, replica.instance) && responds(replica.instance, leader) {
                (replica.out_of_contact, replica.behind_since) = (None, None);
            } else {
                replica.out_of_contact.get_or_insert(core.now);
            }
            // A leader needs the controller to change the set of in-sync replicas.
            if fenced_at.is_none() {
                let may_be = replica.is_in_sync || replica.out_of_contact.is_none();
                replica.is_in_sync = may_be
                    && replica
                        .deadlines(self.settings.max_lag)
                        .all(|at| core.now < at);
            }
        }
    }

    /// When the first replica may lead again.
    fn restores_at(&self, now: Instant) -> Option<Instant> {
        let first = &self.replicas[0];
        let is_ready = self.leader != 0 && first.gets_copies() && first.fenced_at.is_none();
        Some(next_tick(
            Instant::ZERO,
            self.settings.restore_every.filter(|_| is_ready)?,
            now,
        ))
    }

    /// The replica that takes over now.
    fn successor(&self, now: Instant) -> Option<usize> {
        if self.replicas[self.leader]
            .fenced_at
            .is_none_or(|at| now < at)
        {
            return (self.restores_at(now) == Some(now)).then_some(0);
        }
        let mut live = (0..self.replicas.len()).filter(|&at| self.replicas[at].fenced_at.is_none());
        if self.is_quorum && live.clone().count() < self.needed() {
            return None;
        }
        let complete = live
            .clone()
            .find(|&at| self.replicas[at].behind_since.is_none());
        complete.or(live.next().filter(|_| self.settings.unclean_election))
    }

    fn due(&self, now: Instant) -> Instant {
        let deadlines = self
            .replicas
            .iter()
            .flat_map(|replica| replica.deadlines(self.settings.max_lag));
        deadlines
            .chain(self.restores_at(now))
            .filter(|at| now < *at)
            .fold(Instant::NEVER, Instant::min)
    }
}

impl Replica {
    fn gets_copies(&self) -> bool {
        self.is_in_sync && self.out_of_contact.is_none()
    }

    /// When the controller and the leader give up on it.
    fn deadlines(&self, max_lag: Duration) -> impl Iterator<Item = Instant> {
        self.fenced_at
            .into_iter()
            .chain(self.out_of_contact.map(|since| since + max_lag))
    }
}

impl Queues {
    /// A message has reached a broker, which takes over the packet's reference to it.
    #[inline]
    pub(super) fn arrive(
        &mut self,
        core: &mut Core,
        queue: u32,
        at: Option<SlotId>,
        mut publish: Publish,
    ) {
        let hosted = &mut self.queues[queue as usize];
        let (broker, origin) = (hosted.broker_of(publish.partition), publish.origin);
        let host = &mut hosted.brokers[broker as usize];
        let Some(set) = &mut host.replicas else {
            return self.store(core, queue, broker, publish);
        };
        let waits_for_copies = matches!(hosted.settings.acks, Acks::All | Acks::Majority);
        if host.instance != at || waits_for_copies && !set.has_enough_in_sync() {
            self.confirm(core, queue, at, origin, false);
            return self.ledger.release(publish.message);
        }
        publish.origin = origin.filter(|_| waits_for_copies);
        let copied = core.now + set.copy_time(core);
        set.copying.push_back((copied, publish));
        if !waits_for_copies {
            self.ledger.promise(publish.message);
            self.confirm(core, queue, at, origin, true);
        }
        self.store_copied(core, queue, broker);
    }

    fn store(&mut self, core: &mut Core, queue: u32, broker: u32, publish: Publish) {
        let now = core.now;
        self.with_broker(core, queue, broker, |machine, out| {
            machine.publish(now, publish, out)
        });
        self.ledger.release(publish.message);
    }

    /// Stores the messages that enough replicas have.
    pub(super) fn store_copied(&mut self, core: &mut Core, queue: u32, broker: u32) {
        while let Some(set) = &mut self.host_mut(queue, broker).replicas
            && let Some(&(copied, publish)) = set.copying.front()
            && set.can_store()
        {
            if core.now < copied {
                return set
                    .copy_alarm
                    .set(core, copied, Timer::Copied { queue, broker });
            }
            set.copying.pop_front();
            for replica in set
                .replicas
                .iter_mut()
                .filter(|replica| replica.out_of_contact.is_some())
            {
                replica.behind_since.get_or_insert(core.now);
            }
            self.store(core, queue, broker, publish);
        }
    }

    /// Looks at which brokers of a queue work, and moves the leaders that are lost or `stopping`.
    pub(super) fn review_replicas(
        &mut self,
        core: &mut Core,
        queue: u32,
        stopping: Option<SlotId>,
    ) {
        let hosted = &self.queues[queue as usize];
        if hosted.settings.replicas.count <= 1 {
            return;
        }
        let mut live = hosted.live_brokers(core);
        live.retain(|&broker| {
            core.instances[broker].refuses_since == Instant::NEVER && Some(broker) != stopping
        });
        for broker in 0..hosted.brokers.len() as u32 {
            let Some(set) = &mut self.host_mut(queue, broker).replicas else {
                continue;
            };
            set.watch_sessions(core, &live, stopping);
            // A leader that stops is still in contact here, so it hands over all that it has.
            let successor = set.successor(core.now).map(|at| {
                set.leader = at;
                let Replica {
                    instance,
                    out_of_contact,
                    behind_since,
                    ..
                } = set.replicas[at];
                (
                    instance,
                    out_of_contact.unwrap_or(Instant::NEVER),
                    behind_since,
                )
            });
            set.watch_followers(core);
            let (has_enough, due) = (set.has_enough_in_sync(), set.due(core.now));
            set.review_alarm.set(core, due, Timer::Replicas(queue));
            let cut = successor.map_or(Instant::NEVER, |(_, cut, _)| cut);
            let is_kept = |(copied, publish): &(Instant, Publish)| {
                *copied < cut && (has_enough || publish.origin.is_none())
            };
            let dropped;
            (set.copying, dropped) = set.copying.drain(..).partition(is_kept);
            if let Some((leader, _, behind_since)) = successor {
                self.move_leader(core, queue, broker, leader, behind_since);
            }
            for (copied, publish) in dropped {
                let origin = publish.origin.filter(|_| copied < cut);
                self.confirm(
                    core,
                    queue,
                    self.host(queue, broker).instance,
                    origin,
                    false,
                );
                self.ledger.release(publish.message);
            }
            self.store_copied(core, queue, broker);
        }
    }

    fn move_leader(
        &mut self,
        core: &mut Core,
        queue: u32,
        broker: u32,
        leader: SlotId,
        behind_since: Option<Instant>,
    ) {
        self.broker_down(core, queue, broker);
        self.host_mut(queue, broker).instance = Some(leader);
        if let Some(since) = behind_since {
            let mut lost = 0;
            self.with_broker(core, queue, broker, |machine, out| {
                lost = machine.truncate(since, out)
            });
            self.queues[queue as usize].truncated += lost;
        }
        self.broker_up(core, queue, broker);
        self.store_waiting_dead_letters(core);
    }
}
