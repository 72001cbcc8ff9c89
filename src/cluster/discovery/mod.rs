//! Service discovery in the simulated world: what each caller knows of each service, by the state machines of
//! `protocol::discovery`.
//!
//! A run starts as if everything had worked for a long time: every caller knows every instance, and leases are
//! valid. A caller that restarts has lost its knowledge, and asks for it again while it starts.

mod cache;
mod consul;
mod delays;
mod dns;
mod endpoints;
mod eureka;
pub(crate) mod events;
mod gossip;
mod health_checks;
mod leases;
mod peers;
mod setup;
mod termination;
mod view;

use crate::core::{Address, Core, SlotId};
use crate::facts::DiscoveryFact;
use crate::stations::Station;
use clock::{Duration, Instant};
use consul::Consul;
use delays::Change;
use endpoints::Endpoints;
use engine::{Bits, Keyed};
use events::{Check, LeaseAnswer, Message, Timer, TimerKind};
use gossip::GossipMember;
use leases::{LeaseClient, RegistryHost};
use protocol::discovery::ProbeResult;
use std::collections::BTreeMap;
use view::{Listing, View};

/// What all callers know.
#[derive(Debug, Default)]
pub(crate) struct ServiceDiscovery {
    /// Separates the draws of discovery from all others.
    key: u64,
    views: Vec<View>,
    lease_clients: Vec<LeaseClient>,
    hosts: Vec<RegistryHost>,
    members: Vec<GossipMember>,
    endpoints: Vec<Endpoints>,
    /// By service that uses it.
    consul: BTreeMap<u32, Consul>,
    /// By service with `dns`: what its name stands for.
    names: BTreeMap<u32, Listing>,
    /// By service: how many callers have a view of it.
    watchers: Vec<u32>,
    /// By instance: the number of its restarts.
    incarnations: Vec<u32>,
}

impl ServiceDiscovery {
    fn incarnation(&self, address: Address) -> u32 {
        match address {
            Address::Instance(id) => self.incarnations[id.index()],
            Address::Clients(_) | Address::Nowhere => 0,
        }
    }

    /// A random duration below `max`, drawn for `purpose` and `number`.
    fn jitter(&self, purpose: u64, number: u64, max: Duration) -> Duration {
        let key = Keyed::child(Keyed::child(self.key, purpose), number);
        max.mul_f64(Keyed::new(key).unit())
    }
}

/// What durations and seeds are drawn for.
mod purpose {
    pub(super) const CHECK: u64 = 0;
    pub(super) const FETCH: u64 = 1;
    pub(super) const HEARTBEAT: u64 = 2;
    pub(super) const EVICTION: u64 = 3;
    pub(super) const VICTIMS: u64 = 4;
    pub(super) const MEMBER: u64 = 5;
    pub(super) const BEGIN: u64 = 6;
    pub(super) const PROPAGATION: u64 = 7;
    pub(super) const CACHE: u64 = 8;
    pub(super) const CHECK_WORK: u64 = 9;
    pub(super) const LOOKUP: u64 = 10;
    pub(super) const BALANCER_CACHE: u64 = 11;
    pub(super) const CONSUL: u64 = 12;
    pub(super) const SERVER: u64 = 13;
}

impl ServiceDiscovery {
    /// How many callers have a view of a service.
    pub(crate) fn watchers(&self, service: usize) -> u32 {
        self.watchers.get(service).copied().unwrap_or(0)
    }

    /// Reports what callers leave out from the start. No observer hears what is reported while a world is made.
    pub(crate) fn report_views(&mut self, core: &mut Core) {
        for view in &mut self.views {
            view.left_out = 0;
            view.report(core);
        }
    }

    /// The process of an instance runs again, and finds out whom it can call. Its start-up steps need that already.
    pub(crate) fn restart_views(&mut self, core: &mut Core, id: SlotId) {
        if !self.is_static() {
            self.restart_fetching(core, id);
            self.restart_checks(core, id);
            self.reload_endpoints(core, id);
            self.restart_lookups(core, id);
            self.restart_watches(core, id);
            self.restart_membership(core, id);
        }
    }

    /// Sends a message about a service.
    fn send(
        &self,
        core: &mut Core,
        service: u32,
        (from, to): (Address, Address),
        message: Message,
    ) {
        // An instance that was scaled away, or never started, would get no message and send none.
        let exists =
            |it: Address| !matches!(it, Address::Instance(id) if core.instances[id].is_standby);
        if exists(from) && exists(to) {
            let fact = DiscoveryFact::Message;
            core.reporter.discovery(service as usize, fact);
        }
        let is_udp = matches!(message, Message::Gossip { .. });
        let message = crate::events::Message::Discovery(message);
        if is_udp {
            core.send_once(from, to, message);
        } else {
            core.send(from, to, message);
        }
    }

    fn set_timer(&self, core: &mut Core, at: Instant, owner: Address, kind: TimerKind) {
        let incarnation = self.incarnation(owner);
        let timer = crate::events::Timer::Discovery(Timer { incarnation, kind });
        core.set_timer(at, owner, timer);
    }

    pub(crate) fn message(
        &mut self,
        core: &mut Core,
        (from, to): (Address, Address),
        message: Message,
    ) {
        match message {
            Message::Probe { view_id, number } => {
                if let Address::Instance(instance) = to {
                    self.on_probe(
                        core,
                        Check {
                            instance,
                            view_id,
                            number,
                        },
                    );
                }
            }
            Message::ProbeAnswer {
                view_id,
                number,
                result,
            } => self.probe_answered(core, from, view_id, number, result),
            Message::Register(client_id, instance) => self.on_register(core, client_id, instance),
            Message::Renew(client_id, instance) => self.on_renew(core, client_id, instance),
            Message::UnknownLease(client_id) => self.on_unknown_lease(core, client_id),
            Message::Deregister(client_id, instance) => self.on_deregister(client_id, instance),
            Message::ChangeLease(request) => self.on_lease_request(core, request),
            Message::LeaseAnswer(request, answer) => self.on_lease_answer(core, request, answer),
            Message::Fetch { view_id, number } => self.on_fetch(core, to, view_id, number),
            Message::List {
                view_id,
                number,
                instances,
            } => self.on_list(core, view_id, number, &instances),
            Message::NoList { view_id, number } => self.on_no_list(core, view_id, number),
            Message::Gossip { member, bytes } => self.receive_gossip(core, member, &bytes),
        }
    }

    /// A message has reached a machine that is down and refuses connections: a caller that waits for an answer
    /// notices this at once. A machine that has vanished does not even refuse.
    #[cold]
    pub(crate) fn undelivered(
        &mut self,
        core: &mut Core,
        (from, to): (Address, Address),
        message: &Message,
    ) {
        let Address::Instance(id) = to else { return };
        if core.instances[id].crash_mode == model::CrashMode::Blackhole {
            return;
        }
        match *message {
            Message::Probe { view_id, number } => {
                let check = Check {
                    instance: id,
                    view_id,
                    number,
                };
                self.end_probe(core, check, ProbeResult::Unreachable);
            }
            Message::Fetch { view_id, number } => {
                let service = self.views[view_id as usize].service;
                let message = Message::NoList { view_id, number };
                self.send(core, service, (to, from), message);
            }
            Message::ChangeLease(request) => {
                self.answer_lease_request(core, request, LeaseAnswer::Refused)
            }
            _ => {}
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        if timer.incarnation != self.incarnation(owner) {
            return;
        }
        match timer.kind {
            TimerKind::Check {
                view_id,
                local,
                timer,
            } => self.on_check_timer(core, view_id, local, timer),
            TimerKind::Fetch { view_id, timer } => self.on_fetch_timer(core, view_id, timer),
            TimerKind::LookUp { view_id } => self.look_up(core, view_id),
            TimerKind::Resolve { view_id } => self.resolve(core, view_id),
            TimerKind::ExpireCache { view_id } => {
                self.fill_balancer_cache(core, view_id, Duration::ZERO)
            }
            TimerKind::Consul { service } => self.review_service(core, service),
            TimerKind::AgentCheck { instance } => self.review_check(core, instance, None),
            TimerKind::Heartbeat { client_id } => self.on_heartbeat_timer(core, client_id),
            TimerKind::EurekaHeartbeat { client_id, timer } => {
                self.on_eureka_timer(core, client_id, timer)
            }
            TimerKind::Evict { host } => self.on_eviction_timer(core, host),
            TimerKind::UpdateCache { host } => self.on_cache_timer(core, host),
            TimerKind::Join { member } => self.start_member(core, member),
            TimerKind::Gossip { member, timer } => self.on_gossip_timer(core, member, timer),
            TimerKind::Endpoint {
                view_id,
                instance,
                change,
                state,
            } => self.endpoint_changed(core, view_id, instance, (change, state)),
            TimerKind::Watch { view_id } => self.on_watch_response(core, view_id),
            TimerKind::NodeFrozen { instance } => self.review_frozen_node(core, instance),
            TimerKind::NodeLost {
                instance,
                incarnation,
            } => self.on_node_timeout(core, instance, incarnation),
        }
    }

    fn is_static(&self) -> bool {
        self.views.is_empty() && self.hosts.is_empty() && self.consul.is_empty()
    }
}

impl Station for ServiceDiscovery {
    fn start(&mut self, core: &mut Core) {
        self.start_checks(core);
        self.start_leases(core);
        self.start_gossip(core);
        self.start_endpoints(core);
        self.start_lookups(core);
        self.start_consul(core);
    }

    fn crashed(&mut self, core: &mut Core, id: SlotId) {
        if self.is_static() {
            return;
        }
        self.incarnations[id.index()] += 1;
        self.instance_went_down(core, id);
        self.expect_notice(core, id, Change::Crash);
        self.stop_registries(id);
        self.stop_gossip(id);
        self.endpoint_crashed(core, id);
        self.forget_session(core, id);
        self.review_consul(core);
        self.update_name(core, id);
    }

    fn started(&mut self, core: &mut Core, id: SlotId) {
        if self.is_static() {
            return;
        }
        self.instance_came_up(core, id);
        self.expect_notice(core, id, Change::Start);
        self.start_registries(core, id);
        self.restart_leases(core, id);
        self.join_gossip(core, id);
        self.endpoint_started(core, id);
        self.review_consul(core);
        self.update_name(core, id);
        if core.program.startups[core.instances[id].service as usize].is_none() {
            self.restart_views(core, id);
        }
    }

    fn pause_changed(&mut self, core: &mut Core, id: SlotId) {
        if core.instances[id].has_started() {
            let is_paused = core.instances[id].pauses > 0;
            self.expect_notice(
                core,
                id,
                if is_paused {
                    Change::Pause
                } else {
                    Change::Resume
                },
            );
        }
        self.review_frozen_node(core, id);
        self.review_consul(core);
    }

    fn terminating(&mut self, core: &mut Core, id: SlotId) {
        self.expect_notice(core, id, Change::Stop);
        self.announce_termination(core, id);
        self.leave_consul(core, id);
        self.update_endpoint(core, id);
        self.update_name(core, id);
    }
}
