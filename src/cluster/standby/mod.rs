//! Primaries with standbys. Something outside of the model, which never fails, promotes a standby a while after the
//! primary has crashed or stopped answering.
//!
//! With a fixed `promotion`, a primary that has crashed comes back as a standby, however soon, and one that was paused
//! keeps its role if it resumes in time. With an agent, both keep their role if they are back before the agent gives up.

mod agents;
pub(crate) mod events;

use crate::core::{Address, Core, InstanceId, Notice, TimerHandle, sampler};
use crate::facts::GroupFact;
use crate::stations::Station;
use clock::{Duration, Instant};
use engine::{Sampler, Stream, stream_key};
use events::Timer;
use model::Model;
use model::internal::{FailoverAgent, failover_agent, server_crashes};
use std::collections::BTreeMap;

/// The services with a standby, by their numbers.
#[derive(Debug)]
pub(crate) struct Standbys(BTreeMap<u32, Primary>);

#[derive(Debug)]
struct Primary {
    /// The instance that has this role, or had it last.
    instance: InstanceId,
    promotion: Sampler,
    agent: Option<FailoverAgent>,
    /// The faults that its agent survives.
    server_crashes: Vec<usize>,
    stream: Stream,
    failover: Option<Failover>,
}

/// The time without a primary.
#[derive(Clone, Copy, Debug)]
struct Failover {
    since: Instant,
    /// `None` once the promotion is due, and only lacks an instance that runs.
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
    /// The primary has not lost its role yet. Once it has, the promotion takes this long.
    Suspected(Duration),
    /// The old primary can only come back as a standby.
    Promoting,
}

impl Standbys {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let primaries = (0..).zip(&model.services).filter_map(|(number, service)| {
            let promotion = sampler::lower(&service.standby.as_ref()?.promotion);
            let path = format!("services.{}", service.name);
            let primary = Primary {
                instance: core.first_instances[number as usize],
                promotion,
                agent: failover_agent(model, number as usize),
                server_crashes: server_crashes(model).to_vec(),
                stream: Stream::new(stream_key(seed, replication, &path, "promotion")),
                failover: None,
            };
            Some((number, primary))
        });
        Self(primaries.collect())
    }

    pub(crate) fn timer(&mut self, core: &mut Core, Timer { service }: Timer) {
        if let Some(primary) = self.0.get_mut(&service)
            && let Some(failover) = &mut primary.failover
        {
            failover.timer = None;
            let next = match failover.phase {
                Phase::Unnoticed(timeout) => {
                    core.restart_after(primary.instance, Duration::ZERO);
                    // Patroni gives the lease up if the server cannot start.
                    (core.instances[primary.instance].crashes == 0)
                        .then_some((Phase::Restarting, timeout))
                }
                Phase::Suspected(promotion) => Some((Phase::Promoting, promotion)),
                Phase::Restarting | Phase::Promoting => None,
            };
            match next.filter(|(_, length)| !length.is_zero()) {
                Some(next) => primary.enter(core, service, next),
                None => primary.promote(core, service),
            }
        }
    }

    /// An instance has crashed or is paused.
    fn failed(&mut self, core: &mut Core, id: InstanceId, has_crashed: bool) {
        let service = core.instances[id].service;
        let Some(primary) = self.0.get_mut(&service).filter(|it| it.instance == id) else {
            return;
        };
        if primary.failover.is_none() {
            core.services[service as usize].leader = None;
            core.reporter.group(service as usize, GroupFact::Leaderless);
        }
        if (primary.failover)
            .is_none_or(|failover| failover.phase == Phase::Restarting && failover.timer.is_some())
        {
            let first = primary.first_phase(core, has_crashed);
            primary.enter(core, service, first);
        }
        if let (Some(failover), None, true) = (&mut primary.failover, primary.agent, has_crashed) {
            failover.phase = Phase::Promoting;
        }
    }

    /// An instance has started or resumes.
    fn returned(&mut self, core: &mut Core, id: InstanceId) {
        let service = core.instances[id].service;
        let Some(primary) = self.0.get_mut(&service) else {
            return;
        };
        let Some(failover) = primary.failover else {
            return;
        };
        match failover.timer {
            None => primary.promote(core, service),
            Some(_) if !runs(core, id) => {}
            Some(timer) if id == primary.instance && failover.phase != Phase::Promoting => {
                core.cancel_timer(timer);
                primary.lead(core, service, id);
            }
            Some(_) => {}
        }
    }
}

impl Primary {
    /// The first phase after a failure, and its length.
    fn first_phase(&mut self, core: &mut Core, has_crashed: bool) -> (Phase, Duration) {
        let id = self.instance;
        let is_only_server = core
            .faults_at(id)
            .any(|fault| self.server_crashes.contains(&fault));
        match self.agent {
            None => (
                Phase::Suspected(Duration::ZERO),
                self.promotion.sample(&mut self.stream),
            ),
            Some(FailoverAgent::Patroni {
                loop_wait,
                primary_start_timeout,
                ..
            }) if is_only_server => {
                // A crash of this station's own keeps the server down after the fault has ended.
                core.crash(id, model::CrashMode::Refuse);
                (
                    Phase::Unnoticed(primary_start_timeout),
                    agents::part_of(loop_wait, &mut self.stream),
                )
            }
            Some(agent) => {
                let refuses = has_crashed && !core.has_vanished(id);
                let (detection, promotion) =
                    agents::failover_times(agent, refuses, &mut self.stream);
                (Phase::Suspected(promotion), detection)
            }
        }
    }

    fn enter(&mut self, core: &mut Core, service: u32, (phase, length): (Phase, Duration)) {
        if let Some(timer) = self.failover.and_then(|failover| failover.timer) {
            core.cancel_timer(timer);
        }
        let timer = crate::events::Timer::Standby(Timer { service });
        self.failover = Some(Failover {
            since: self.failover.map_or(core.now, |failover| failover.since),
            timer: Some(core.set_timer(core.now + length, Address::Nowhere, timer)),
            phase,
        });
    }

    /// Promotes the first instance that runs; the old primary only if there is no other.
    fn promote(&mut self, core: &mut Core, service: u32) {
        let running = core.instances_of(service).filter(|id| runs(core, *id));
        if let Some(id) = running.min_by_key(|id| *id == self.instance) {
            if core.instances[self.instance].pauses > 0 {
                core.record_replaced_cause(self.instance);
            }
            self.lead(core, service, id);
        }
    }

    fn lead(&mut self, core: &mut Core, service: u32, id: InstanceId) {
        let since = self.failover.take().map_or(core.now, |it| it.since);
        self.instance = id;
        core.services[service as usize].leader = Some(id);
        let leaderless = core.now.since(since);
        core.reporter
            .group(service as usize, GroupFact::Leads { leaderless });
        core.notify(Notice::Promoted { service });
    }
}

fn runs(core: &Core, id: InstanceId) -> bool {
    core.instances[id].has_started() && core.instances[id].pauses == 0
}

impl Station for Standbys {
    fn start(&mut self, core: &mut Core) {
        for (service, primary) in &self.0 {
            core.services[*service as usize].leader = Some(primary.instance);
        }
    }

    fn crashed(&mut self, core: &mut Core, instance: InstanceId) {
        self.failed(core, instance, true);
    }

    fn started(&mut self, core: &mut Core, instance: InstanceId) {
        self.returned(core, instance);
    }

    fn pause_changed(&mut self, core: &mut Core, instance: InstanceId) {
        if core.instances[instance].pauses > 0 {
            self.failed(core, instance, false);
        } else {
            self.returned(core, instance);
        }
    }
}
