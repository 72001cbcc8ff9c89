//! Kafka's classic group protocol: all members join, the leader assigns, and all fetch the result.
//!
//! A consumer never blocks on a response (`AbstractCoordinator.joinGroupIfNeeded` in 4.3.1). One that still reads
//! partitions therefore handles a batch between any two steps.

use super::{Consumer, Coordinator, GroupEvent, GroupProtocol};
use clock::Instant;

/// How far the group is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Phase {
    Stable,
    /// It was empty, and waits for further members; once more if it `has_grown` meanwhile.
    Gathering {
        until: Instant,
        has_grown: bool,
        deadline: Instant,
    },
    /// It waits for all members to join.
    Joining {
        deadline: Instant,
    },
    /// It waits for the leader's assignment.
    Syncing {
        leader: Consumer,
    },
}

/// How far a member is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    Settled,
    /// It has committed, and joins next.
    Prepared,
    /// It waits for the others to join.
    Joining,
    /// All have joined, and it asks for its partitions next.
    Joined,
    /// It waits for the leader.
    Syncing,
    /// Its assignment has arrived, and it follows that next.
    Synced,
}

impl Phase {
    pub(super) fn due(self) -> Instant {
        match self {
            Self::Gathering { until, .. } => until,
            Self::Joining { deadline } => deadline,
            Self::Stable | Self::Syncing { .. } => Instant::NEVER,
        }
    }
}

impl Coordinator {
    /// Returns whether the member had a step to take.
    pub(super) fn take_step(&mut self, now: Instant, id: Consumer) -> bool {
        let member = self.member(id);
        let has_learned = member.learns_at <= now;
        match member.step {
            Step::Settled if has_learned => self.prepare(now, id),
            Step::Prepared => self.join(now, id),
            Step::Joined => self.sync(now, id),
            Step::Synced => {
                member.step = Step::Settled;
                // What it has read of a revoked partition since it prepared is not committed.
                if self.follow_target(id) || has_learned {
                    self.prepare(now, id);
                }
            }
            Step::Settled | Step::Joining | Step::Syncing => return false,
        }
        true
    }

    pub(super) fn join_as_new(&mut self, now: Instant, id: Consumer) {
        if self.members.len() == 1 {
            self.phase = Phase::Gathering {
                until: now + self.config.initial_delay,
                has_grown: false,
                deadline: now + self.config.rebalance_timeout,
            };
        } else if let Phase::Gathering { has_grown, .. } = &mut self.phase {
            *has_grown = true;
        }
        self.join(now, id);
    }

    /// A static member is back, and needs no round, unless partitions wait for the one that it was to begin.
    pub(super) fn join_as_static(&mut self, id: Consumer) {
        let is_assigned = self.target.values().all(Option::is_some);
        let member = self.member(id);
        member.learns_at = Instant::NEVER;
        member.step = if is_assigned {
            Step::Joined
        } else {
            Step::Prepared
        };
    }

    fn prepare(&mut self, now: Instant, id: Consumer) {
        self.commit(id);
        if self.config.protocol == GroupProtocol::Eager {
            self.revoke(id, false);
        }
        self.member(id).step = Step::Prepared;
        if !self.config.auto_commits {
            self.join(now, id);
        }
    }

    fn join(&mut self, now: Instant, id: Consumer) {
        let member = self.member(id);
        (member.step, member.learns_at) = (Step::Joining, Instant::NEVER);
        self.begin_round(now);
        self.end_joining(now);
    }

    fn sync(&mut self, now: Instant, id: Consumer) {
        let phase = self.phase;
        let member = self.member(id);
        (member.heartbeat_at, member.expires) = (now, Instant::NEVER);
        member.step = match phase {
            Phase::Stable => Step::Synced,
            Phase::Syncing { .. } => Step::Syncing,
            Phase::Gathering { .. } | Phase::Joining { .. } => Step::Prepared,
        };
        if phase == (Phase::Syncing { leader: id }) {
            self.phase = Phase::Stable;
            self.respond(Step::Syncing, Step::Synced);
        }
    }

    /// Does nothing while members can still join the current round.
    pub(super) fn begin_round(&mut self, now: Instant) {
        if let Phase::Stable | Phase::Syncing { .. } = self.phase {
            let deadline = now + self.config.rebalance_timeout;
            self.phase = Phase::Joining { deadline };
            self.respond(Step::Syncing, Step::Prepared);
            for id in self.ids_where(|member| matches!(member.step, Step::Settled | Step::Synced)) {
                self.announce(now, id);
            }
        }
    }

    /// Assigns the partitions if all members have joined, or their time is over.
    pub(super) fn end_joining(&mut self, now: Instant) {
        match self.phase {
            Phase::Gathering { until, .. } if now < until => return,
            Phase::Gathering {
                has_grown: true,
                deadline,
                ..
            } => {
                let until = deadline.min(now + self.config.initial_delay);
                self.phase = Phase::Gathering {
                    until,
                    has_grown: false,
                    deadline,
                };
                return;
            }
            Phase::Gathering { .. } => {}
            Phase::Joining { deadline } if deadline <= now => {}
            Phase::Joining { .. }
                if self
                    .members
                    .values()
                    .all(|member| member.step == Step::Joining) => {}
            _ => return,
        }
        let leader = self
            .ids_where(|member| member.step == Step::Joining)
            .first()
            .copied();
        for late in self.ids_where(|member| member.step != Step::Joining) {
            if self.config.is_static {
                self.revoke(late, false);
                let member = self.member(late);
                (member.step, member.learns_at) = (Step::Joining, Instant::NEVER);
            } else {
                self.remove(late);
            }
        }
        self.assign();
        self.phase = leader.map_or(Phase::Stable, |leader| Phase::Syncing { leader });
        self.respond(Step::Joining, Step::Joined);
        // A member sends no heartbeats until a poll has seen the response.
        if !self.config.session.is_zero() {
            for member in self.members.values_mut() {
                member.expires = member.expires.min(now + self.config.session);
            }
        }
    }

    /// The members that wait at a step get their response.
    fn respond(&mut self, waiting: Step, next: Step) {
        for member in self
            .members
            .values_mut()
            .filter(|member| member.step == waiting)
        {
            member.step = next;
            self.events.push_back(GroupEvent::News(member.client));
        }
    }
}
