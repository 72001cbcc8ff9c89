//! The role of the primary in one service, and the phases in which it passes to a standby.
//!
//! A failover loses the writes that were acknowledged within `lag` before the primary failed or was cut off, while the
//! promoted standby was down or cut off, and by the old primary after the promotion.

use super::events::Timer;
use super::old_primaries::OldPrimaries;
use super::voters::Voters;
use super::{Failure, agents, restart_as_standby, runs, set_timer};
use crate::core::{Address, Core, Notice, SlotId, TimerHandle, sampler};
use crate::facts::GroupFact;
use clock::{Duration, Instant};
use engine::{Sampler, Stream, stream_key};
use model::{CrashMode, FailoverAgent, Model};

#[derive(Debug)]
pub(super) struct Primary {
    service: u32,
    /// The instance that has this role, or had it last.
    pub(super) instance: SlotId,
    promotion: Sampler,
    agent: Option<FailoverAgent>,
    voters: Voters,
    stream: Stream,
    failover: Option<Failover>,
    /// Since when no instance has the role. A primary that is only cut off still has it.
    vacant_since: Option<Instant>,
    /// Whether its server has stopped since it got the role.
    has_crashed: bool,
    pub(super) old_primaries: OldPrimaries,
}

#[derive(Clone, Copy, Debug)]
struct Failover {
    /// `None` once the promotion is due, and only lacks a successor.
    timer: Option<TimerHandle>,
    phase: Phase,
}

/// What a failover waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    /// Only the server has died, and stays down until its agent checks it. Its restart may then take this long.
    Unnoticed(Duration),
    /// The agent restarts the server, and keeps the lease.
    Restarting,
    /// The agent cannot renew the lease, and retries. It demotes its server `margin` before the lease expires.
    Renewing {
        margin: Duration,
        promotion: Duration,
    },
    /// The primary can still keep its role. Once it cannot, the promotion takes this long.
    Suspected(Duration),
    /// A successor is being chosen.
    Promoting,
}

impl Primary {
    /// `None` for a service without a standby.
    pub(super) fn new(
        model: &Model,
        core: &Core,
        service: u32,
        seed: u64,
        replication: u32,
    ) -> Option<Self> {
        let number = service as usize;
        let promotion = sampler::lower(&model.services[number].standby.as_ref()?.promotion);
        let path = format!("services.{}", model.services[number].name);
        let agent = model.services[number].failover_agent();
        Some(Self {
            service,
            instance: core.first_instances[number],
            promotion,
            agent,
            voters: Voters::new(model, core, number),
            stream: Stream::new(stream_key(seed, replication, &path, "promotion")),
            failover: None,
            vacant_since: None,
            has_crashed: false,
            old_primaries: OldPrimaries::new(agent),
        })
    }

    pub(super) fn depends_on(&self, core: &Core, id: SlotId) -> bool {
        core.instances[id].service == self.service || self.voters.contains(id)
    }

    /// The primary has crashed or is paused.
    pub(super) fn fail(&mut self, core: &mut Core, failure: Failure) {
        self.vacate(core);
        self.has_crashed |= failure == Failure::Crash;
        if self.is_unsuspected() {
            let first = self.after_failure(core, failure);
            self.enter(core, first);
        }
        if let (Some(failover), None, Failure::Crash) = (&mut self.failover, self.agent, failure) {
            failover.phase = Phase::Promoting;
        }
    }

    /// An instance, a voter or the network has changed.
    pub(super) fn review(&mut self, core: &mut Core) {
        self.update_standbys(core);
        let has_quorum = self.voters.have_quorum_for(core, self.instance);
        let is_fit = has_quorum && runs(core, self.instance);
        if !has_quorum && self.is_unsuspected() {
            let first = self.after_isolation(core);
            self.enter(core, first);
        } else if let Some(Failover { timer, phase }) = self.failover {
            let can_stay = match timer {
                Some(_) => phase != Phase::Promoting,
                None => self.vacant_since.is_none(),
            };
            if is_fit && can_stay {
                self.lead(core, self.instance);
            } else if timer.is_none() {
                self.promote(core);
            }
        }
        self.update_standbys(core);
    }

    pub(super) fn end_phase(&mut self, core: &mut Core) {
        let Some(failover) = &mut self.failover else {
            return;
        };
        failover.timer = None;
        let next = match failover.phase {
            Phase::Unnoticed(timeout) => {
                core.restart_after(self.instance, Duration::ZERO);
                // Patroni gives the lease up if the server cannot start.
                (core.instances[self.instance].crashes == 0).then_some((Phase::Restarting, timeout))
            }
            Phase::Renewing { margin, promotion } => {
                self.demote(core);
                Some((Phase::Suspected(promotion), margin))
            }
            Phase::Suspected(promotion) => {
                self.successor(core).map(|_| (Phase::Promoting, promotion))
            }
            Phase::Restarting | Phase::Promoting => None,
        };
        match next.filter(|(_, length)| !length.is_zero()) {
            Some(next) => self.enter(core, next),
            None => self.promote(core),
        }
    }

    /// Records which standbys receive the writes of the primary, and which old primaries the voters reach.
    pub(super) fn update_standbys(&mut self, core: &mut Core) {
        for id in core.instances_of(self.service) {
            let follows = runs(core, self.instance)
                && runs(core, id)
                && !core.instances[id].is_old_primary
                && !self.is_cut_from(core, id);
            core.set_following(id, follows);
        }
        (self.old_primaries).review(core, &self.voters, &mut self.stream);
    }

    /// The first phase after a failure, and its length.
    fn after_failure(&mut self, core: &mut Core, failure: Failure) -> (Phase, Duration) {
        let id = self.instance;
        let is_only_server = core.has_lost_only_server(id);
        match self.agent {
            None => self.fixed_promotion(),
            Some(FailoverAgent::Patroni {
                loop_wait,
                primary_start_timeout,
                ..
            }) if is_only_server => {
                // A crash of this station's own keeps the server down after the fault has ended.
                core.crash(id, CrashMode::Refuse);
                (
                    Phase::Unnoticed(primary_start_timeout),
                    agents::part_of(loop_wait, &mut self.stream),
                )
            }
            Some(agent) => {
                let is_silent = failure == Failure::Pause || core.has_vanished(id);
                let (detection, promotion) =
                    agents::failover_times(agent, is_silent, &mut self.stream);
                (Phase::Suspected(promotion), detection)
            }
        }
    }

    /// The first phase after the primary has lost the majority of the voters, and its length.
    fn after_isolation(&mut self, core: &Core) -> (Phase, Duration) {
        let Some(agent) = self.agent else {
            return self.fixed_promotion();
        };
        // Patroni's standbys ask the old primary themselves; Sentinels are the ones that it has lost.
        let is_silent = matches!(agent, FailoverAgent::Sentinel { .. })
            || (core.instances_of(self.service)).any(|id| self.is_cut_from(core, id));
        let (detection, promotion) = agents::failover_times(agent, is_silent, &mut self.stream);
        match agents::demotion_margin(agent) {
            Some(margin) => (
                Phase::Renewing { margin, promotion },
                detection.saturating_sub(margin),
            ),
            None => (Phase::Suspected(promotion), detection),
        }
    }

    /// The only phase without an agent.
    fn fixed_promotion(&mut self) -> (Phase, Duration) {
        let length = self.promotion.sample(&mut self.stream);
        (Phase::Suspected(Duration::ZERO), length)
    }

    fn enter(&mut self, core: &mut Core, (phase, length): (Phase, Duration)) {
        self.end_failover(core);
        let service = self.service;
        let timer = Some(set_timer(core, length, Timer::Phase { service }));
        self.failover = Some(Failover { timer, phase });
    }

    fn end_failover(&mut self, core: &mut Core) {
        if let Some(timer) = self.failover.take().and_then(|failover| failover.timer) {
            core.cancel_timer(timer);
        }
    }

    /// Patroni has failed to renew its lease.
    fn demote(&mut self, core: &mut Core) {
        if !runs(core, self.instance) {
            return;
        }
        if let Some(fault) = self.voters.obstacle(core, self.instance) {
            core.record_crash_cause(self.instance, fault);
        }
        restart_as_standby(core, self.instance);
    }

    pub(super) fn vacate(&mut self, core: &mut Core) {
        let service = self.service as usize;
        if core.services[service].leader.take().is_some() {
            self.vacant_since = Some(core.now);
            core.reporter.group(service, GroupFact::Leaderless);
        }
    }

    /// The best instance that runs and has a quorum. Agents prefer the one with the most writes. The old primary comes
    /// after the standbys, unless Patroni finds it ahead of them, and an instance that callers leave out comes last.
    fn successor(&self, core: &Core) -> Option<SlotId> {
        let log = &core.services[self.service as usize].write_log;
        let candidates = core.instances_of(self.service);
        let candidates =
            candidates.filter(|&id| runs(core, id) && self.voters.have_quorum_for(core, id));
        candidates.min_by_key(|&id| {
            let local = core.instances[id].local;
            let mut callers = core.running_callers(self.service);
            let is_drained = callers.any(|peers| !peers.hosts.is_in_rotation(local));
            let (is_old, missing) = (u64::from(id == self.instance), log.missing(core.now, local));
            let rank = match self.agent {
                None | Some(FailoverAgent::Consul(_)) => (is_old, 0),
                Some(FailoverAgent::Patroni { .. }) => (missing, is_old),
                Some(FailoverAgent::Sentinel { .. }) => (is_old, missing),
            };
            (is_drained, rank)
        })
    }

    fn promote(&mut self, core: &mut Core) {
        if let Some(id) = self.successor(core) {
            self.pass_to(core, id);
        }
    }

    pub(super) fn pass_to(&mut self, core: &mut Core, id: SlotId) {
        if core.instances[self.instance].pauses > 0 {
            core.record_replaced_cause(self.instance);
        }
        if id != self.instance {
            self.hand_over(core, id);
        }
        self.lead(core, id);
    }

    /// The writes that a successor lacks are lost.
    fn hand_over(&mut self, core: &mut Core, successor: SlotId) {
        self.vacate(core);
        core.hand_over_writes(successor);
        self.old_primaries.remove(core, successor);
        let is_unaware = match self.agent {
            Some(FailoverAgent::Sentinel { .. }) => true,
            // An agent that runs has demoted its server before the lease expired.
            Some(FailoverAgent::Patroni { .. }) => {
                core.instances[self.instance].pauses > 0 && !self.has_crashed
            }
            Some(FailoverAgent::Consul(_)) | None => false,
        };
        if is_unaware {
            self.old_primaries.insert(core, self.instance);
        }
    }

    fn lead(&mut self, core: &mut Core, id: SlotId) {
        self.end_failover(core);
        let Some(since) = self.vacant_since.take() else {
            return;
        };
        let (service, leaderless) = (self.service, core.now.since(since));
        self.has_crashed = false;
        let has_stayed = std::mem::replace(&mut self.instance, id) == id;
        core.services[service as usize].leader = Some(id);
        core.reporter
            .group(service as usize, GroupFact::Leads { leaderless });
        if has_stayed {
            core.reporter.leader_resumed(service as usize);
        }
        core.notify(Notice::Promoted { service });
    }

    /// Whether nothing counts down to its replacement, or only its own agent does. A session of Consul always does.
    fn is_unsuspected(&self) -> bool {
        !matches!(self.agent, Some(FailoverAgent::Consul(_)))
            && (self.failover).is_none_or(|failover| {
                failover.phase == Phase::Restarting && failover.timer.is_some()
            })
    }

    fn is_cut_from(&self, core: &Core, id: SlotId) -> bool {
        core.is_cut(Address::Instance(self.instance), id)
    }
}
