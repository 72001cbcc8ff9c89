//! The leader of a group, as seen from outside: among the replicas that run and consider themselves the leader,
//! the one with the latest term.

use super::Groups;
use crate::core::{Core, Notice, ReplicaId, SlotId};
use crate::facts::GroupFact;
use clock::Instant;
use protocol::replication::{Role, Term};

/// The leader, and the state of elections.
#[derive(Debug, Default)]
pub(super) struct Leadership {
    /// The replica, with its term.
    leader: Option<(ReplicaId, Term)>,
    /// The highest term that has had a leader.
    term: Option<Term>,
    /// Since when there has been no leader, if there is none.
    since: Instant,
    election: Election,
}

/// The latest term in which a replica was a candidate.
#[derive(Debug, Default)]
struct Election {
    term: Term,
    candidates: u32,
    won: bool,
}

impl Election {
    /// A later term may begin; returns whether the votes of the previous one were split.
    fn advance_to(&mut self, term: Term) -> bool {
        if term <= self.term {
            return false;
        }
        let split = !self.won && self.candidates > 1;
        *self = Self {
            term,
            ..Self::default()
        };
        split
    }
}

impl Groups {
    /// The replica that leads now: the one with the latest term among those that run and consider themselves the
    /// leader.
    fn current_leader(
        &self,
        id: ReplicaId,
        runs: impl Fn(SlotId) -> bool,
    ) -> Option<(ReplicaId, Term)> {
        let leads = |id: ReplicaId| match self.replicas[id].role {
            Some(Role::Leader(term)) if runs(self.instance(id)) => Some((id, term)),
            _ => None,
        };
        self.group(id)
            .replicas()
            .filter_map(leads)
            .max_by_key(|(_, term)| *term)
    }

    /// The role of a replica has changed.
    pub(super) fn role_changed(&mut self, core: &mut Core, id: ReplicaId, role: Role) {
        let replica = &mut self.replicas[id];
        replica.role = Some(role);
        let group = &mut self.groups[replica.group as usize];
        let service = group.service as usize;
        let election = &mut group.leadership.election;
        if let Role::Candidate(term) | Role::Leader(term) = role
            && election.advance_to(term)
        {
            core.reporter.group(service, GroupFact::SplitVote);
        }
        match role {
            Role::Candidate(term) => {
                election.candidates += u32::from(term == election.term);
                core.reporter.group(service, GroupFact::Candidate);
            }
            Role::Leader(term) => {
                election.won |= term == election.term;
                group.checker.leads(replica.node, term);
            }
            Role::Follower(..) => {}
        }
        self.find_leader(core, id);
    }

    /// Determines the leader of a replica's group again, and reports a change.
    pub(super) fn find_leader(&mut self, core: &mut Core, id: ReplicaId) {
        let instances = &core.instances;
        let runs = |instance_id: SlotId| {
            let instance = &instances[instance_id];
            instance.is_up() && instance.pauses == 0
        };
        let leader = self.current_leader(id, runs);
        let group = self.replicas[id].group;
        let group = &mut self.groups[group as usize];
        let before = std::mem::replace(&mut group.leadership.leader, leader);
        if before == leader {
            return;
        }
        let fact = match (before, leader) {
            (Some(_), None) => {
                group.leadership.since = core.now;
                GroupFact::Leaderless
            }
            (None, _) => GroupFact::Leads {
                leaderless: core.now.since(group.leadership.since),
            },
            (Some(_), Some(_)) => GroupFact::Leads {
                leaderless: clock::Duration::ZERO,
            },
        };
        let service = group.service as usize;
        core.reporter.group(service, fact);
        if let Some((_, term)) = leader {
            if group.leadership.term >= Some(term) {
                core.reporter.leader_resumed(service);
            }
            group.leadership.term = group.leadership.term.max(Some(term));
        }
        core.services[service].leader = leader.map(|(id, _)| self.instance(id));
        core.notify(Notice::LeaderChanged);
    }
}
