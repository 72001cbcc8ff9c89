//! Gossip: the instances of a service and its callers form one group, in which each is a member once.

use super::view::ViewSource;
use super::{Message, ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, InstanceId};
use clock::Instant;
use engine::Keyed;
use protocol::discovery::{Gossip, GossipAction, GossipConfig, GossipTimer};

/// One member of the group of a service.
#[derive(Debug)]
pub(super) struct GossipMember {
    pub(super) address: Address,
    pub(super) service: u32,
    /// The first member of the group, and how many there are; instances come first, so that an
    /// address below their number is an instance's number in the service.
    pub(super) group: (u32, u32),
    pub(super) config: GossipConfig,
    /// `None` while it is down.
    pub(super) machine: Option<Gossip>,
    /// When its state machine was created.
    pub(super) since: Instant,
    /// It has found the others, so that callers use what the state machine knows.
    pub(super) has_joined: bool,
    /// Its view of the service, if it calls the service.
    pub(super) view_id: Option<u32>,
}

impl ServiceDiscovery {
    /// The members at an instance are down.
    pub(super) fn stop_gossip(&mut self, id: InstanceId) {
        let entry = |member: &&mut GossipMember| member.address == Address::Instance(id);
        for member in self.members.iter_mut().filter(entry) {
            member.machine = None;
        }
    }

    fn new_member(&mut self, now: Instant, number: u32) {
        let incarnation = self.incarnation(self.members[number as usize].address);
        let key = Keyed::child(Keyed::child(self.key, purpose::MEMBER), number.into());
        let member = &mut self.members[number as usize];
        let (first, count) = member.group;
        let address = number - first;
        // Each starts with the member after itself, so that not all contact the same one.
        let seeds: Vec<u32> = (1..count).map(|step| (address + step) % count).collect();
        let seed = Keyed::child(key, incarnation.into());
        let machine = Gossip::new(&member.config, address, &seeds, now, seed);
        member.machine = Some(machine.expect("a model states spans that fit"));
        member.since = now;
    }

    pub(super) fn start_gossip(&mut self, core: &mut Core) {
        for member in 0..self.members.len() as u32 {
            self.new_member(Instant::ZERO, member);
            let entry = &mut self.members[member as usize];
            entry.has_joined = true;
            let (address, period) = (entry.address, entry.config.probe_interval);
            let first = self.jitter(purpose::BEGIN, member.into(), period);
            self.set_timer(
                core,
                Instant::ZERO + first,
                address,
                TimerKind::Join { member },
            );
        }
    }

    /// A member starts among the others, as if it had been there for long.
    pub(super) fn start_member(&mut self, core: &mut Core, member: u32) {
        // One that has started since then joins by itself. It would give the others identities that they never had.
        if self.members[member as usize].since > Instant::ZERO {
            return;
        }
        let now = core.now;
        self.with_member(core, member, |machine, out| machine.start_among(now, out));
    }

    /// The members at an instance that restarts look for the others.
    pub(super) fn join_gossip(&mut self, core: &mut Core, id: InstanceId) {
        let now = core.now;
        for member in 0..self.members.len() as u32 {
            if self.members[member as usize].address != Address::Instance(id) {
                continue;
            }
            self.new_member(now, member);
            self.members[member as usize].has_joined = false;
            self.with_member(core, member, |machine, out| machine.start(now, out));
        }
    }

    pub(super) fn on_gossip_timer(&mut self, core: &mut Core, member: u32, timer: GossipTimer) {
        let now = core.now;
        self.with_member(core, member, |machine, out| {
            machine.on_timer(now, timer, out);
        });
    }

    pub(super) fn receive_gossip(&mut self, core: &mut Core, member: u32, bytes: &[u8]) {
        let now = core.now;
        self.with_member(core, member, |machine, out| {
            machine.on_message(now, bytes, out);
        });
    }

    /// Calls the state machine of a member, and carries out its actions.
    fn with_member(
        &mut self,
        core: &mut Core,
        number: u32,
        act: impl FnOnce(&mut Gossip, &mut Vec<GossipAction>),
    ) {
        let member = &mut self.members[number as usize];
        let Some(machine) = &mut member.machine else {
            return;
        };
        let mut actions = Vec::new();
        act(machine, &mut actions);
        let (own, service, first) = (member.address, member.service, member.group.0);
        let mut finds_others = false;
        for action in actions {
            match action {
                GossipAction::Send(address, bytes) => {
                    let to = first + address;
                    let route = (own, self.members[to as usize].address);
                    let message = Message::Gossip { member: to, bytes };
                    self.send(core, service, route, message);
                }
                GossipAction::SetTimer(timer, at) => {
                    let member = number;
                    self.set_timer(core, at, own, TimerKind::Gossip { member, timer });
                }
                GossipAction::Changed { address, alive } => {
                    let member = &mut self.members[number as usize];
                    finds_others |= !std::mem::replace(&mut member.has_joined, true);
                    if let Some(view_id) = member.view_id {
                        self.member_changed(core, view_id, address, alive);
                    }
                }
            }
        }
        if finds_others {
            self.adopt_membership(core, number);
        }
    }

    fn member_changed(&mut self, core: &mut Core, view_id: u32, address: u32, alive: bool) {
        // The other members of the group are only callers.
        if (address as usize) < self.views[view_id as usize].known.len() {
            self.set_alive(core, view_id, address, alive);
        }
    }

    /// A member that has just found the others knows the live ones, and itself.
    fn adopt_membership(&mut self, core: &mut Core, number: u32) {
        let member = &self.members[number as usize];
        let (Some(view_id), Some(machine)) = (member.view_id, &member.machine) else {
            return;
        };
        let view = &self.views[view_id as usize];
        debug_assert!(matches!(view.source, ViewSource::Gossip(own) if own == number));
        let mut alive = vec![false; view.known.len()];
        let own = number - member.group.0;
        for address in machine.alive().chain([own]) {
            if let Some(alive) = alive.get_mut(address as usize) {
                *alive = true;
            }
        }
        for (local, alive) in (0..).zip(alive) {
            self.set_alive(core, view_id, local, alive);
        }
    }
}
