//! Service discovery in the simulated world: what each caller knows of each service, by the state machines of
//! `protocol::discovery`.
//!
//! A run starts as if everything had worked for a long time: every caller knows every instance, and leases are
//! valid. A caller instance that restarts has lost its knowledge; it considers an instance alive until it
//! learns otherwise.

mod cache;
mod checks;
mod endpoints;
pub(crate) mod events;
mod gossip;
mod layout;
mod leases;
mod leaving;
mod view;

use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::messages::Address;
use crate::facts::DiscoveryFact;
use crate::stations::Station;
use clock::{Duration, Instant};
use endpoints::Endpoints;
use engine::{Bits, Keyed};
use events::{Message, Reason, Timer};
use gossip::Member;
use leases::{Holder, RegistryHost};
use view::Watch;

/// What all callers know.
#[derive(Debug, Default)]
pub(crate) struct Directory {
    /// Separates the draws of discovery from all others.
    key: u64,
    watches: Vec<Watch>,
    holders: Vec<Holder>,
    hosts: Vec<RegistryHost>,
    members: Vec<Member>,
    endpoints: Vec<Endpoints>,
    /// By service: how many callers have a view of it.
    watchers: Vec<u32>,
    /// By instance: when it last went down.
    down_since: Vec<Instant>,
    /// By instance: the number of its restarts.
    lives: Vec<u32>,
}

impl Directory {
    fn life(&self, address: Address) -> u32 {
        match address {
            Address::Instance(id) => self.lives[id.index()],
            Address::Clients(_) | Address::Nowhere => 0,
        }
    }

    /// A random duration below `most`, drawn for `purpose` and `number`.
    fn span(&self, purpose: u64, number: u64, most: Duration) -> Duration {
        let key = Keyed::child(Keyed::child(self.key, purpose), number);
        most.mul_f64(Keyed::new(key).unit())
    }
}

/// What durations and seeds are drawn for.
mod purpose {
    pub(super) const CHECK: u64 = 0;
    pub(super) const FETCH: u64 = 1;
    pub(super) const BEAT: u64 = 2;
    pub(super) const EVICTION: u64 = 3;
    pub(super) const VICTIMS: u64 = 4;
    pub(super) const MEMBER: u64 = 5;
    pub(super) const BEGIN: u64 = 6;
    pub(super) const PROPAGATION: u64 = 7;
    pub(super) const CACHE: u64 = 8;
}

impl Directory {
    /// How many callers have a view of a service.
    pub(crate) fn watchers(&self, service: usize) -> u32 {
        self.watchers.get(service).copied().unwrap_or(0)
    }

    /// Sends a message about a service.
    fn send(
        &self,
        core: &mut Core,
        service: u32,
        (from, to): (Address, Address),
        message: Message,
    ) {
        let fact = DiscoveryFact::Message;
        core.reporter.discovery(service as usize, fact);
        core.send(from, to, crate::events::Message::Discovery(message));
    }

    fn set_timer(&self, core: &mut Core, at: Instant, owner: Address, reason: Reason) {
        let life = self.life(owner);
        let timer = crate::events::Timer::Discovery(Timer { life, reason });
        core.set_timer(at, owner, timer);
    }

    pub(crate) fn message(
        &mut self,
        core: &mut Core,
        (from, to): (Address, Address),
        message: Message,
    ) {
        match message {
            Message::Probe { watch, number } => {
                let leaves = |id: InstanceId| {
                    let instance = &core.instances[id];
                    instance.leaving || instance.refuses_since != Instant::NEVER
                };
                let stays = !matches!(to, Address::Instance(id) if leaves(id));
                self.probed(core, (to, from), watch, number, stays);
            }
            Message::Probed {
                watch,
                number,
                is_good,
            } => self.probe_answered(core, from, watch, number, is_good),
            Message::Register { holder } => self.registers(core, holder),
            Message::Renew { holder } => self.renews(core, holder),
            Message::Unknown { holder } => self.is_unknown(core, holder),
            Message::Deregister { holder } => self.deregisters(holder),
            Message::Fetch { watch, number } => self.asked_for_list(core, to, watch, number),
            Message::List {
                watch,
                number,
                instances,
            } => self.has_list(core, watch, number, &instances),
            Message::NoList { watch, number } => self.has_no_list(core, watch, number),
            Message::Gossip { member, bytes } => self.receive_gossip(core, member, &bytes),
        }
    }

    /// A message has reached a machine that is down and refuses connections: a caller that waits for an answer
    /// notices this at once. A machine that has vanished does not even refuse.
    #[cold]
    pub(crate) fn unread(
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
            Message::Probe { watch, number } => {
                self.probed(core, (to, from), watch, number, false);
            }
            Message::Fetch { watch, number } => {
                let service = self.watches[watch as usize].service;
                let message = Message::NoList { watch, number };
                self.send(core, service, (to, from), message);
            }
            _ => {}
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        if timer.life != self.life(owner) {
            return;
        }
        match timer.reason {
            Reason::Check {
                watch,
                local,
                timer,
            } => self.check_is_due(core, watch, local, timer),
            Reason::Fetch { watch, timer } => self.fetch_is_due(core, watch, timer),
            Reason::Beat { holder } => self.beat_is_due(core, holder),
            Reason::Evict { host } => self.eviction_is_due(core, host),
            Reason::UpdateCache { host } => self.cache_is_due(core, host),
            Reason::Begin { member } => self.begins_gossip(core, member),
            Reason::Gossip { member, timer } => self.gossip_is_due(core, member, timer),
            Reason::Endpoint {
                watch,
                local,
                change,
                state,
            } => self.endpoint_changed(core, watch, local, (change, state)),
            Reason::NodeLost { instance, life } => self.node_is_lost(core, instance, life),
        }
    }

    fn is_static(&self) -> bool {
        self.watches.is_empty() && self.hosts.is_empty()
    }
}

impl Station for Directory {
    fn start(&mut self, core: &mut Core) {
        self.start_checks(core);
        self.start_leases(core);
        self.start_gossip(core);
        self.start_endpoints(core);
    }

    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        if self.is_static() {
            return;
        }
        self.lives[id.index()] += 1;
        self.down_since[id.index()] = core.now;
        self.instance_went_down(core, id);
        self.stop_registries(id);
        self.silence(id);
        self.endpoint_crashed(core, id);
    }

    fn started(&mut self, core: &mut Core, id: InstanceId) {
        if self.is_static() {
            return;
        }
        self.instance_came_up(core, id);
        self.start_registries(core, id);
        self.take_leases(core, id);
        self.join_gossip(core, id);
        self.restart_checks(core, id);
        self.endpoint_started(core, id);
    }

    fn leaving(&mut self, core: &mut Core, id: InstanceId) {
        self.leaves(core, id);
        self.update_endpoint(core, id);
    }
}
