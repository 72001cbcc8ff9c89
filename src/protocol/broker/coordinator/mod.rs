//! The members of a group whose consumers poll, and which partitions each reads, as in Kafka 4.3.
//!
//! A member learns of a change by its next heartbeat, and acts on it with its next poll. Heartbeats are no events: their
//! times follow from the first one, and the host says when they stop. `rounds` has the classic protocol.

mod rounds;

use super::Consumer;
use super::assignment::{Owners, share_evenly};
use clock::{Duration, Instant};
use rounds::{Phase, Step};
use std::collections::{BTreeMap, VecDeque};

/// One group. The host numbers its clients; a client is a new member each time that it joins, unless it is static.
#[derive(Debug)]
pub struct Coordinator {
    config: GroupConfig,
    /// The oldest first.
    members: BTreeMap<Consumer, Member>,
    /// By client.
    ids: BTreeMap<u32, Consumer>,
    next_id: u32,
    /// The current owner of each partition.
    readers: Vec<Option<Consumer>>,
    /// The target assignment.
    target: Owners,
    phase: Phase,
    /// Whether no broker coordinates the group, so that no session ends.
    is_down: bool,
    events: VecDeque<GroupEvent>,
}

/// The settings of a group.
#[derive(Clone, Copy, Debug)]
pub struct GroupConfig {
    /// How partitions move.
    pub protocol: GroupProtocol,
    /// Whether a client that is back within its session is the same member.
    pub is_static: bool,
    /// The time between two heartbeats.
    pub heartbeat: Duration,
    /// How long after its last heartbeat a member is removed.
    pub session: Duration,
    /// How long an empty group waits for further members.
    pub initial_delay: Duration,
    /// How long a round waits for members to join.
    pub rebalance_timeout: Duration,
    /// Whether a member has to commit before it joins.
    pub auto_commits: bool,
}

/// How partitions move.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GroupProtocol {
    /// Members give up all partitions for a round.
    Eager,
    /// Members give up those that move after one round, and others get them after the next.
    Cooperative,
    /// There are no rounds: each member moves towards the broker's assignment by itself (KIP-848).
    Consumer,
}

/// What the host has to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GroupEvent {
    /// There is news for this client, now or at [`Coordinator::learns_at`].
    News(u32),
    /// The position in this partition is committed.
    Commit(u32),
    /// A client (the first number) no longer reads a partition, which goes back to its last commit.
    Revoked(u32, u32),
    /// This client has completed a rebalance.
    Rebalanced(u32),
}

#[derive(Debug)]
struct Member {
    client: u32,
    partitions: Vec<u32>,
    step: Step,
    /// Its heartbeats are at this time, and at whole intervals before and after.
    heartbeat_at: Instant,
    /// The heartbeat that tells it of a change.
    learns_at: Instant,
    /// The end of its session, while it sends no heartbeats.
    expires: Instant,
    /// Whether its client has ended without leaving.
    is_gone: bool,
}

impl Member {
    /// The first heartbeat after `now`.
    fn next_heartbeat(&self, now: Instant, interval: Duration) -> Instant {
        if now < self.heartbeat_at {
            return self.heartbeat_at;
        }
        let elapsed = now.since(self.heartbeat_at).as_nanos();
        let ago = elapsed.checked_rem(interval.as_nanos()).unwrap_or(0);
        now + interval.saturating_sub(Duration::from_nanos(ago))
    }
}

impl Coordinator {
    /// A group without members.
    pub fn new(config: GroupConfig, partitions: u32) -> Self {
        Self {
            config,
            members: BTreeMap::new(),
            ids: BTreeMap::new(),
            next_id: 0,
            readers: vec![None; partitions as usize],
            target: (0..partitions).map(|partition| (partition, None)).collect(),
            phase: Phase::Stable,
            is_down: false,
            events: VecDeque::new(),
        }
    }

    /// These clients have formed the group long ago. Each comes with the time of its next heartbeat.
    pub fn form(&mut self, clients: impl IntoIterator<Item = (u32, Instant)>) {
        let ids = Vec::from_iter(clients.into_iter().map(|(client, at)| self.add(at, client)));
        self.assign();
        ids.into_iter().for_each(|id| self.acquire(id));
    }

    /// The oldest event that the host has not taken.
    pub fn next_event(&mut self) -> Option<GroupEvent> {
        self.events.pop_front()
    }

    /// The partitions that a client reads.
    pub fn partitions(&self, client: u32) -> &[u32] {
        self.present(client)
            .map_or(&[], |member| &member.partitions)
    }

    /// The client that reads a partition.
    pub fn reader(&self, partition: u32) -> Option<u32> {
        let member = &self.members[&self.readers[partition as usize]?];
        (!member.is_gone).then_some(member.client)
    }

    /// When a heartbeat tells a client of a change; [`Instant::NEVER`] if there is none.
    pub fn learns_at(&self, client: u32) -> Instant {
        self.present(client)
            .map_or(Instant::NEVER, |member| member.learns_at)
    }

    /// Whether a client is a member, and takes part in no round.
    pub fn is_settled(&self, client: u32) -> bool {
        self.present(client)
            .is_some_and(|member| member.step == Step::Settled)
    }

    /// A client polls, and takes one step of the protocol. Returns whether there was one to take.
    pub fn poll(&mut self, now: Instant, client: u32) -> bool {
        let has_rounds = self.config.protocol != GroupProtocol::Consumer;
        let Some(&id) = self.ids.get(&client) else {
            let id = self.add(now, client);
            if has_rounds {
                self.join_as_new(now, id);
            } else {
                self.members_changed(now);
                self.reconcile(now, id);
            }
            return true;
        };
        let member = self.member(id);
        if std::mem::take(&mut member.is_gone) {
            (member.expires, member.heartbeat_at) = (Instant::NEVER, now);
            if has_rounds {
                self.join_as_static(id);
            } else {
                member.learns_at = now;
            }
            self.revoke(id, false);
        } else if has_rounds {
            return self.take_step(now, id);
        } else if member.learns_at <= now {
            self.reconcile(now, id);
        } else {
            return false;
        }
        true
    }

    /// The heartbeats of a client arrive from now on, or no longer.
    pub fn set_heard(&mut self, now: Instant, client: u32, is_heard: bool) {
        let GroupConfig {
            heartbeat, session, ..
        } = self.config;
        let member = self
            .ids
            .get(&client)
            .and_then(|id| self.members.get_mut(id));
        if let Some(member) = member.filter(|member| !member.is_gone) {
            let ends = member.next_heartbeat(now, heartbeat) + session.saturating_sub(heartbeat);
            member.expires = if is_heard {
                Instant::NEVER
            } else {
                ends.min(member.expires)
            };
        }
    }

    /// A client ends without a word. It stays a member for its session.
    pub fn vanish(&mut self, now: Instant, client: u32) {
        self.set_heard(now, client, false);
        let Some(&id) = self.ids.get(&client) else {
            return;
        };
        if !self.config.is_static {
            self.ids.remove(&client);
        }
        let latest = now + self.config.session;
        let member = self.member(id);
        (member.is_gone, member.expires) = (true, member.expires.min(latest));
    }

    /// A client closes, or has not polled in time. A static one does not tell the group.
    pub fn leave(&mut self, now: Instant, client: u32) {
        if self.config.is_static {
            self.vanish(now, client);
        } else if let Some(&id) = self.ids.get(&client) {
            self.remove(id);
            self.members_changed(now);
        }
    }

    /// The group loses its coordinator, or gets a new one. That gives every member a new session when it loads the group.
    pub fn set_down(&mut self, now: Instant, is_down: bool) {
        if std::mem::replace(&mut self.is_down, is_down) && !is_down {
            for member in self.members.values_mut() {
                member.expires = member.expires.max(now + self.config.session);
            }
        }
    }

    /// When to call [`Self::on_timer`].
    pub fn due(&self) -> Instant {
        let sessions = self.members.values().map(|member| member.expires);
        (sessions.filter(|_| !self.is_down)).fold(self.phase.due(), Instant::min)
    }

    /// Handles everything that is due.
    pub fn on_timer(&mut self, now: Instant) {
        let expired = self.ids_where(|member| !self.is_down && member.expires <= now);
        expired.iter().for_each(|&id| self.remove(id));
        if !expired.is_empty() {
            self.members_changed(now);
        }
        self.end_joining(now);
    }

    fn present(&self, client: u32) -> Option<&Member> {
        Some(&self.members[self.ids.get(&client)?]).filter(|member| !member.is_gone)
    }

    fn member(&mut self, id: Consumer) -> &mut Member {
        self.members.get_mut(&id).expect("ids are those of members")
    }

    fn ids_where(&self, is_wanted: impl Fn(&Member) -> bool) -> Vec<Consumer> {
        let wanted = self.members.iter().filter(|(_, member)| is_wanted(member));
        wanted.map(|(&id, _)| id).collect()
    }

    fn add(&mut self, heartbeat_at: Instant, client: u32) -> Consumer {
        let id = Consumer(self.next_id);
        self.next_id += 1;
        let member = Member {
            client,
            partitions: Vec::new(),
            step: Step::Settled,
            heartbeat_at,
            learns_at: Instant::NEVER,
            expires: Instant::NEVER,
            is_gone: false,
        };
        self.members.insert(id, member);
        self.ids.insert(client, id);
        id
    }

    fn remove(&mut self, id: Consumer) {
        self.revoke(id, false);
        if let Some(Member { client, .. }) = self.members.remove(&id)
            && self.ids.get(&client) == Some(&id)
        {
            self.ids.remove(&client);
            self.events.push_back(GroupEvent::News(client));
        }
    }

    fn members_changed(&mut self, now: Instant) {
        if self.config.protocol == GroupProtocol::Consumer {
            self.assign();
            self.announce_moves(now);
        } else {
            self.begin_round(now);
            self.end_joining(now);
        }
    }

    /// Computes the target assignment.
    fn assign(&mut self) {
        if self.members.is_empty() {
            return self.target.values_mut().for_each(|owner| *owner = None);
        }
        let ids = self.members.keys().copied();
        match self.config.protocol {
            // Kafka's RangeAssignor.
            GroupProtocol::Eager => {
                let (share, more) = (
                    self.readers.len() / ids.len(),
                    self.readers.len() % ids.len(),
                );
                let ranges = ids.enumerate().flat_map(|(rank, id)| {
                    std::iter::repeat_n(Some(id), share + usize::from(rank < more))
                });
                self.target = (0..).zip(ranges).collect();
            }
            GroupProtocol::Cooperative => {
                self.target = (0..).zip(self.readers.iter().copied()).collect();
                share_evenly(&mut self.target, &ids.collect());
                for (owner, reader) in self.target.values_mut().zip(&self.readers) {
                    owner.take_if(|owner| reader.is_some_and(|reader| reader != *owner));
                }
            }
            GroupProtocol::Consumer => share_evenly(&mut self.target, &ids.collect()),
        }
    }

    /// A member learns of a change by its next heartbeat.
    fn announce(&mut self, now: Instant, id: Consumer) {
        let interval = self.config.heartbeat;
        let member = self.member(id);
        if member.learns_at == Instant::NEVER {
            member.learns_at = member.next_heartbeat(now, interval);
            let news = GroupEvent::News(member.client);
            self.events.push_back(news);
        }
    }

    /// Tells the members that have to give up a partition, or can take one.
    fn announce_moves(&mut self, now: Instant) {
        let pairs = self.readers.iter().zip(self.target.values());
        let moving = pairs.filter(|(reader, owner)| reader != owner);
        for id in Vec::from_iter(moving.filter_map(|(reader, owner)| reader.or(*owner))) {
            self.announce(now, id);
        }
    }

    /// Without rounds: a member follows its assignment as far as it can, and reports that by a heartbeat.
    fn reconcile(&mut self, now: Instant, id: Consumer) {
        let member = self.member(id);
        (member.learns_at, member.heartbeat_at) = (Instant::NEVER, now);
        self.commit(id);
        self.follow_target(id);
        self.announce_moves(now);
    }

    /// Returns whether the member has given up a partition.
    fn follow_target(&mut self, id: Consumer) -> bool {
        let has_revoked = self.revoke(id, true);
        self.acquire(id);
        self.events
            .push_back(GroupEvent::Rebalanced(self.members[&id].client));
        has_revoked
    }

    fn commit(&mut self, id: Consumer) {
        let partitions = self.members[&id].partitions.iter().copied();
        self.events.extend(partitions.map(GroupEvent::Commit));
    }

    /// A member gives up its partitions; returns whether there were any.
    fn revoke(&mut self, id: Consumer, keeps_target: bool) -> bool {
        let Member {
            client, partitions, ..
        } = &self.members[&id];
        let is_kept = |partition: &u32| keeps_target && self.target[partition] == Some(id);
        let (kept, revoked): (Vec<u32>, Vec<u32>) = partitions.iter().copied().partition(is_kept);
        for &partition in &revoked {
            self.readers[partition as usize] = None;
            self.events
                .push_back(GroupEvent::Revoked(*client, partition));
        }
        self.member(id).partitions = kept;
        !revoked.is_empty()
    }

    /// A member takes those of its assigned partitions that have no owner.
    fn acquire(&mut self, id: Consumer) {
        let mut acquired = Vec::new();
        for ((&partition, &owner), reader) in self.target.iter().zip(&mut self.readers) {
            if owner == Some(id) && reader.is_none() {
                *reader = owner;
                acquired.push(partition);
            }
        }
        self.member(id).partitions.extend(acquired);
    }
}
