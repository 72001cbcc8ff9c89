//! Primaries with standbys. Something outside of the model, which never fails, promotes a standby a while after the
//! primary has crashed or stopped answering.
//!
//! A primary that has crashed comes back as a standby, however soon. One that was only paused keeps its role if it
//! resumes before the promotion.

pub(crate) mod events;

use crate::core::{Address, Core, InstanceId, Notice, TimerHandle, sampler};
use crate::facts::GroupFact;
use crate::stations::Station;
use clock::Instant;
use engine::{Sampler, Stream, stream_key};
use events::Timer;
use model::Model;
use std::collections::BTreeMap;

/// The services with a standby, by their numbers.
#[derive(Debug)]
pub(crate) struct Standbys(BTreeMap<u32, Primary>);

#[derive(Debug)]
struct Primary {
    /// The instance that has this role, or had it last.
    instance: InstanceId,
    promotion: Sampler,
    stream: Stream,
    failover: Option<Failover>,
}

/// The time without a primary.
#[derive(Clone, Copy, Debug)]
struct Failover {
    since: Instant,
    /// `None` once the promotion is due, and only lacks an instance that runs.
    timer: Option<TimerHandle>,
    has_crashed: bool,
}

impl Standbys {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let primaries = (0..).zip(&model.services).filter_map(|(number, service)| {
            let promotion = sampler::lower(&service.standby.as_ref()?.promotion);
            let path = format!("services.{}", service.name);
            let primary = Primary {
                instance: core.first_instances[number as usize],
                promotion,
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
            primary.promote(core, service);
        }
    }

    /// An instance has crashed or is paused.
    fn failed(&mut self, core: &mut Core, id: InstanceId, has_crashed: bool) {
        let service = core.instances[id].service;
        let Some(primary) = self.0.get_mut(&service).filter(|it| it.instance == id) else {
            return;
        };
        let failover = primary.failover.get_or_insert_with(|| {
            core.services[service as usize].leader = None;
            core.reporter.group(service as usize, GroupFact::Leaderless);
            let at = core.now + primary.promotion.sample(&mut primary.stream);
            let timer = crate::events::Timer::Standby(Timer { service });
            Failover {
                since: core.now,
                timer: Some(core.set_timer(at, Address::Nowhere, timer)),
                has_crashed,
            }
        });
        failover.has_crashed |= has_crashed;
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
            Some(timer) if id == primary.instance && !failover.has_crashed => {
                core.cancel_timer(timer);
                primary.lead(core, service, id);
            }
            Some(_) => {}
        }
    }
}

impl Primary {
    /// Promotes the first instance that runs; the old primary only if there is no other.
    fn promote(&mut self, core: &mut Core, service: u32) {
        let runs =
            |id: &InstanceId| core.instances[*id].has_started() && core.instances[*id].pauses == 0;
        let running = core.instances_of(service).filter(runs);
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
