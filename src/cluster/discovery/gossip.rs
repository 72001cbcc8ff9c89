//! Gossip: the instances of a service and its callers form one group, in which each is a member once.

use super::view::{Listing, ViewSource, listing};
use super::{Message, ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, InstanceId, Reach, SlotId};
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
    /// For its draws.
    pub(super) number: u64,
    /// The instance for which its state machine was created, and when.
    pub(super) instance: Option<InstanceId>,
    pub(super) since: Instant,
    /// It has found the others, so that callers use what the state machine knows.
    pub(super) has_joined: bool,
    /// Its view of the service, if it calls the service.
    pub(super) view_id: Option<u32>,
}

impl ServiceDiscovery {
    /// The members at an instance are down.
    pub(super) fn stop_gossip(&mut self, id: SlotId) {
        let entry = |member: &&mut GossipMember| member.address == Address::Instance(id);
        for member in self.members.iter_mut().filter(entry) {
            member.machine = None;
        }
    }

    fn new_member(&mut self, core: &Core, number: u32) {
        let (first, count) = self.members[number as usize].group;
        let (address, now) = (number - first, core.now);
        let exists = |seed: &u32| !matches!(self.members[(first + seed) as usize].address, Address::Instance(id) if core.instances[id].is_standby);
        // Each starts with the member after itself, so that not all contact the same one.
        let seeds = Vec::from_iter(
            (1..count)
                .map(|step| (address + step) % count)
                .filter(exists),
        );
        let incarnation = self.incarnation(self.members[number as usize].address);
        let member = &mut self.members[number as usize];
        if let Address::Instance(id) = member.address {
            member.instance = Some(core.instances[id].id);
        }
        let key = Keyed::child(Keyed::child(self.key, purpose::MEMBER), member.number);
        let seed = Keyed::child(key, incarnation.into());
        let machine = Gossip::new(&member.config, address, &seeds, now, seed);
        member.machine = Some(machine.expect("a model states spans that fit"));
        member.since = now;
    }

    pub(super) fn start_gossip(&mut self, core: &mut Core) {
        for member in 0..self.members.len() as u32 {
            if !core.is_up(self.members[member as usize].address) {
                continue;
            }
            self.new_member(core, member);
            let entry = &mut self.members[member as usize];
            entry.has_joined = true;
            let (address, period, number) =
                (entry.address, entry.config.probe_interval, entry.number);
            if let (Some(view_id), service) = (entry.view_id, entry.service) {
                let running = listing(core, service, |slot| core.instances[slot].is_up());
                self.use_listing(core, view_id, &running);
            }
            let first = self.jitter(purpose::BEGIN, number, period);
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
    pub(super) fn join_gossip(&mut self, core: &mut Core, id: SlotId) {
        let now = core.now;
        for member in 0..self.members.len() as u32 {
            if self.members[member as usize].address != Address::Instance(id) {
                continue;
            }
            self.new_member(core, member);
            self.members[member as usize].has_joined = false;
            self.with_member(core, member, |machine, out| machine.start(now, out));
        }
    }

    /// A caller that restarts gets the members from the first instance that responds, as with memberlist's `Join`.
    pub(super) fn restart_membership(&mut self, core: &mut Core, id: SlotId) {
        for view_id in self.views_at(id) {
            let ViewSource::Gossip(own) = self.views[view_id as usize].source else {
                continue;
            };
            let GossipMember {
                address,
                group: (first, count),
                config,
                ..
            } = self.members[own as usize];
            let responds = |&other: &u32| {
                let member = &self.members[other as usize];
                member.machine.is_some()
                    && matches!(member.address, Address::Instance(to) if to != id && core.reach(address, to, config.probe_interval) == Reach::Responds)
            };
            let seed = (first..first + count).find(responds);
            self.clear_view(core, view_id);
            self.use_listing(
                core,
                view_id,
                &self.members_known_to(core, view_id, seed.unwrap_or(own)),
            );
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
        let mut has_news = false;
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
                GossipAction::Changed { .. } => has_news = true,
            }
        }
        let member = &mut self.members[number as usize];
        member.has_joined |= has_news;
        // The protocol does not report a successor that takes the place of a member.
        if let Some(view_id) = member.view_id
            && member.has_joined
            && (has_news
                || !core.peers[self.views[view_id as usize].peers]
                    .predecessors
                    .is_empty())
        {
            self.use_listing(core, view_id, &self.members_known_to(core, view_id, number));
        }
    }

    /// The instances that a member considers alive, with itself, as the caller with a view takes them.
    fn members_known_to(&self, core: &Core, view_id: u32, number: u32) -> Listing {
        let (member, view) = (
            &self.members[number as usize],
            &self.views[view_id as usize],
        );
        let (first, mut known) = (member.group.0, listing(core, view.service, |_| false));
        let alive = member
            .machine
            .iter()
            .flat_map(|it| it.alive_since().chain([(number - first, core.now)]));
        // The other members of the group are only callers.
        for (local, since) in alive.filter(|it| (it.0 as usize) < view.known.len()) {
            let other = &self.members[(first + local) as usize];
            let believed = core.addressee(
                view.peers,
                core.first_instances[view.service as usize] + local,
            );
            known[local as usize] = other
                .instance
                .filter(|_| other.since <= since)
                .or(Some(believed));
        }
        known
    }
}
