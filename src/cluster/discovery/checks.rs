//! Health checks: each caller probes each instance. An instance that is up answers at once, whatever its load.

use super::view::Source;
use super::{Directory, Message, Reason, purpose};
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::messages::Address;
use clock::Duration;
use protocol::discovery::{HealthAction, HealthChecker, HealthTimer};

impl Directory {
    pub(super) fn start_checks(&mut self, core: &mut Core) {
        for watch in 0..self.watches.len() as u32 {
            let view = &self.watches[watch as usize];
            let Source::Checks(checkers) = &view.source else {
                continue;
            };
            for local in 0..checkers.len() as u32 {
                let number = u64::from(watch) << 32 | u64::from(local);
                let Some(interval) = self.check_interval(watch) else {
                    continue;
                };
                let first = self.span(purpose::CHECK, number, interval);
                self.start_check(core, watch, local, first);
            }
        }
    }

    fn check_interval(&self, watch: u32) -> Option<Duration> {
        match &self.watches[watch as usize].source {
            Source::Checks(checkers) => Some(checkers.first()?.config().interval),
            _ => None,
        }
    }

    fn start_check(&mut self, core: &mut Core, watch: u32, local: u32, first: Duration) {
        let mut actions = Vec::new();
        let view = &mut self.watches[watch as usize];
        let address = view.address;
        if let Source::Checks(checkers) = &mut view.source {
            checkers[local as usize].start(core.now, first, &mut actions);
        }
        for action in actions {
            if let HealthAction::SetTimer(timer, at) = action {
                let reason = Reason::Check {
                    watch,
                    local,
                    timer,
                };
                self.set_timer(core, at, address, reason);
            }
        }
    }

    /// A caller that restarts forgets all results, and probes at once.
    pub(super) fn restart_checks(&mut self, core: &mut Core, id: InstanceId) {
        let first_number = u64::from(self.lives[id.index()]) << 32;
        for watch in 0..self.watches.len() as u32 {
            let view = &mut self.watches[watch as usize];
            if view.address != Address::Instance(id) {
                continue;
            }
            let Source::Checks(checkers) = &mut view.source else {
                continue;
            };
            for checker in checkers.iter_mut() {
                *checker = HealthChecker::new(checker.config(), first_number)
                    .expect("this configuration was accepted before");
            }
            for local in 0..checkers.len() as u32 {
                self.start_check(core, watch, local, Duration::ZERO);
            }
        }
    }

    pub(super) fn check_is_due(
        &mut self,
        core: &mut Core,
        watch: u32,
        local: u32,
        timer: HealthTimer,
    ) {
        let mut actions = Vec::new();
        if let Source::Checks(checkers) = &mut self.watches[watch as usize].source {
            checkers[local as usize].on_timer(core.now, timer, &mut actions);
        }
        self.do_checks(core, watch, local, actions);
    }

    /// An instance is probed: it answers, or its machine refuses the connection.
    pub(super) fn probed(
        &mut self,
        core: &mut Core,
        way: (Address, Address),
        watch: u32,
        number: u64,
        is_good: bool,
    ) {
        let service = self.watches[watch as usize].service;
        let message = Message::Probed {
            watch,
            number,
            is_good,
        };
        self.send(core, service, way, message);
    }

    pub(super) fn probe_answered(
        &mut self,
        core: &mut Core,
        from: Address,
        watch: u32,
        number: u64,
        is_good: bool,
    ) {
        let Address::Instance(id) = from else { return };
        let local = core.instances[id].local;
        let mut actions = Vec::new();
        if let Source::Checks(checkers) = &mut self.watches[watch as usize].source {
            checkers[local as usize].on_answer(number, is_good, &mut actions);
        }
        self.do_checks(core, watch, local, actions);
    }

    fn do_checks(&mut self, core: &mut Core, watch: u32, local: u32, actions: Vec<HealthAction>) {
        let view = &self.watches[watch as usize];
        let (address, service) = (view.address, view.service);
        let instance = Address::Instance(core.first_instances[service as usize] + local);
        for action in actions {
            match action {
                HealthAction::Probe(number) => {
                    let message = Message::Probe { watch, number };
                    self.send(core, service, (address, instance), message);
                }
                HealthAction::SetTimer(timer, at) => {
                    let reason = Reason::Check {
                        watch,
                        local,
                        timer,
                    };
                    self.set_timer(core, at, address, reason);
                }
                HealthAction::Changed(alive) => self.set_alive(core, watch, local, alive),
            }
        }
    }
}
