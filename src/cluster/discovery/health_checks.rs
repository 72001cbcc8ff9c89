//! Health checks: each caller probes each instance. An instance that is up answers at once, whatever its load,
//! unless the check runs an endpoint.

use super::view::ViewSource;
use super::{Check, Message, ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, NewJob, Origin, SlotId, Writes};
use crate::events::Job;
use crate::span::JobTrigger;
use clock::{Duration, Instant};
use engine::Keyed;
use protocol::discovery::{HealthAction, HealthTimer, ProbeResult};

impl ServiceDiscovery {
    pub(super) fn start_checks(&mut self, core: &mut Core) {
        for view_id in 0..self.views.len() as u32 {
            let view = &self.views[view_id as usize];
            let ViewSource::Checks(checkers) = &view.source else {
                continue;
            };
            let intervals = Vec::from_iter(checkers.iter().map(|one| one.config().interval));
            let view_number = view.number;
            for (local, interval) in (0_u32..).zip(intervals) {
                let number = view_number << 32 | u64::from(local);
                let first = self.jitter(purpose::CHECK, number, interval);
                self.start_check(core, view_id, local, first);
            }
        }
    }

    fn start_check(&mut self, core: &mut Core, view_id: u32, local: u32, first: Duration) {
        let mut actions = Vec::new();
        if let ViewSource::Checks(checkers) = &mut self.views[view_id as usize].source {
            checkers[local as usize].start(core.now, first, &mut actions);
        }
        self.apply_check_actions(core, view_id, local, actions);
    }

    /// A caller that restarts forgets all results, and probes at once.
    pub(super) fn restart_checks(&mut self, core: &mut Core, id: SlotId) {
        let first_number = u64::from(self.incarnations[id.index()]) << 32;
        for view_id in self.views_at(id) {
            let ViewSource::Checks(checkers) = &mut self.views[view_id as usize].source else {
                continue;
            };
            for checker in checkers.iter_mut() {
                checker.reset(first_number);
            }
            for local in 0..checkers.len() as u32 {
                self.start_check(core, view_id, local, Duration::ZERO);
            }
        }
    }

    pub(super) fn on_check_timer(
        &mut self,
        core: &mut Core,
        view_id: u32,
        local: u32,
        timer: HealthTimer,
    ) {
        let mut actions = Vec::new();
        if let ViewSource::Checks(checkers) = &mut self.views[view_id as usize].source {
            checkers[local as usize].on_timer(core.now, timer, &mut actions);
        }
        self.apply_check_actions(core, view_id, local, actions);
    }

    /// A probe has reached an instance that is up.
    pub(super) fn on_probe(&mut self, core: &mut Core, check: Check) {
        let instance = &core.instances[check.instance];
        if instance.refuses_since != Instant::NEVER {
            return self.end_probe(core, check, ProbeResult::Unreachable);
        }
        let stays = !instance.terminating;
        let entry = self.views[check.view_id as usize].check_entry;
        let Some(entry) = entry.filter(|_| stays) else {
            return self.answer_probe(core, check, stays);
        };
        let path = [
            purpose::CHECK_WORK,
            self.views[check.view_id as usize].number,
            instance.local.into(),
            check.number,
        ];
        core.run_job(NewJob {
            job: Job::HealthCheck(check),
            instance: check.instance,
            entry,
            key: path.into_iter().fold(self.key, Keyed::child),
            origin: Origin::NONE,
            cause: JobTrigger::Probe,
            writes: Writes::Final,
        });
    }

    /// An instance answers a probe.
    pub(crate) fn answer_probe(&mut self, core: &mut Core, check: Check, is_healthy: bool) {
        let result = if is_healthy {
            ProbeResult::Passed
        } else {
            ProbeResult::Unhealthy
        };
        self.end_probe(core, check, result);
    }

    /// The same, or its machine refuses the connection.
    pub(super) fn end_probe(&mut self, core: &mut Core, check: Check, result: ProbeResult) {
        let view = &self.views[check.view_id as usize];
        let message = Message::ProbeAnswer {
            view_id: check.view_id,
            number: check.number,
            result,
        };
        let route = (Address::Instance(check.instance), view.address);
        self.send(core, view.service, route, message);
    }

    pub(super) fn probe_answered(
        &mut self,
        core: &mut Core,
        from: Address,
        view_id: u32,
        number: u64,
        result: ProbeResult,
    ) {
        let Address::Instance(id) = from else { return };
        let local = core.instances[id].local;
        let mut actions = Vec::new();
        let view = &mut self.views[view_id as usize];
        let (peers, ViewSource::Checks(checkers)) = (view.peers, &mut view.source) else {
            return;
        };
        let counts = checkers[local as usize].on_result(core.now, number, result, &mut actions);
        self.apply_check_actions(core, view_id, local, actions);
        if counts && result == ProbeResult::Passed {
            core.peers[peers].check_passed(&mut core.reporter, local);
        }
    }

    fn apply_check_actions(
        &mut self,
        core: &mut Core,
        view_id: u32,
        local: u32,
        actions: Vec<HealthAction>,
    ) {
        let view = &self.views[view_id as usize];
        let (address, service) = (view.address, view.service);
        let slot = core.first_instances[service as usize] + local;
        let instance = Address::Instance(slot);
        for action in actions {
            match action {
                // An empty slot has no address.
                HealthAction::Probe(number) if core.instances[slot].is_standby => {
                    self.probe_answered(core, instance, view_id, number, ProbeResult::Unreachable);
                }
                HealthAction::Probe(number) => {
                    let message = Message::Probe { view_id, number };
                    self.send(core, service, (address, instance), message);
                }
                HealthAction::SetTimer(timer, at) => {
                    let kind = TimerKind::Check {
                        view_id,
                        local,
                        timer,
                    };
                    self.set_timer(core, at, address, kind);
                }
                HealthAction::Changed(alive) => self.set_alive(core, view_id, local, alive),
            }
        }
    }
}
