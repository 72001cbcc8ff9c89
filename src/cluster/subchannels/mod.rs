//! The connections of gRPC clients, after gRPC-Go 1.83 (`clientconn.go`, `pickfirst.go`, `http2_client.go`).
//!
//! Their state is in each caller's record of its hosts. A connection takes one round trip to open. A host closes its
//! connections when it crashes or stops accepting requests, unless its machine has vanished.

pub(crate) mod events;
mod keepalive;

use crate::core::{Address, Connectivity, Core, Notice, PeersId, Reach, SlotId, Subchannel};
use crate::stations::Station;
use clock::{Duration, Instant};
use engine::{Bits, Keyed, stream_key};
use events::{Due, Message, Phase, Timer};
use keepalive::Pings;
use model::{ConnectsTo, GrpcChannel, Model};
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};

/// The growth and the jitter of the backoff, and the least time that an attempt gets (gRPC's `connection-backoff.md`).
const BACKOFF_FACTOR: f64 = 1.6;
const BACKOFF_JITTER: f64 = 0.2;
const MIN_CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// How long `pick_first` waits for a host before it also tries the next (gRFC A61).
const NEXT_HOST_DELAY: Duration = Duration::from_millis(250);
/// TCP's first retransmission timeout, which then doubles (RFC 6298).
const FIRST_RETRANSMISSION: Duration = Duration::from_secs(1);

/// The channels of all callers of services with `preset: grpc` or `dubbo`.
#[derive(Debug)]
pub(crate) struct Subchannels {
    channels: BTreeMap<PeersId, Channel>,
    key: u64,
    last_serial: u32,
    /// The connections with pings whose packets get no acknowledgement.
    unreachable: BTreeSet<(PeersId, u32)>,
}

/// One caller towards one service.
#[derive(Debug)]
struct Channel {
    caller: Address,
    service: u32,
    settings: GrpcChannel,
    /// Its hosts, in the order in which it tries them.
    order: Vec<u32>,
    /// By host, with a `keepalive`: the pings of its latest connection.
    pings: BTreeMap<u32, Pings>,
    /// The time between the pings of a new connection, once a host has found that of the settings too short.
    raised_ping_time: Option<Duration>,
}

impl Subchannels {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let key = stream_key(seed, replication, "services", "subchannels");
        let mut channels = BTreeMap::new();
        for (service, callers) in core.callers().into_iter().enumerate() {
            let Some(settings) = model.services[service].balancing.grpc() else {
                continue;
            };
            for caller in callers {
                let mut order = Vec::from_iter(0..core.services[service].instances);
                if settings.connects_to == ConnectsTo::FirstOfShuffled {
                    let key = Keyed::child(!key, core.peers[caller.peers].number);
                    order.order_by_key(|host| {
                        Keyed::new(Keyed::child(key, (*host).into())).next_u64()
                    });
                }
                let channel = Channel {
                    caller: caller.address,
                    service: service as u32,
                    settings,
                    order,
                    pings: BTreeMap::new(),
                    raised_ping_time: None,
                };
                channels.insert(caller.peers, channel);
            }
        }
        Self {
            channels,
            key,
            last_serial: 0,
            unreachable: BTreeSet::new(),
        }
    }

    /// Begins the attempts to connect that a caller lacks.
    pub(crate) fn connect_idle(&mut self, core: &mut Core, peers: PeersId) {
        let channel = &self.channels[&peers];
        if !core.is_up(channel.caller) {
            return;
        }
        if channel.settings.connects_to == ConnectsTo::All {
            for host in self.hosts_in(core, peers, Connectivity::Idle) {
                self.connect(core, peers, host);
            }
        } else if self
            .hosts_in(core, peers, Connectivity::Connecting)
            .is_empty()
        {
            self.connect_next(core, peers);
        }
    }

    /// `pick_first` tries the next host, unless it has a connection.
    fn connect_next(&mut self, core: &mut Core, peers: PeersId) {
        if self.hosts_in(core, peers, Connectivity::Ready).is_empty()
            && let Some(&host) = self.hosts_in(core, peers, Connectivity::Idle).first()
        {
            let phase = self.connect(core, peers, host);
            self.set_timer(core, core.now + NEXT_HOST_DELAY, phase, Due::NextHost);
        }
    }

    /// The known hosts of a caller that are in a state, in its order.
    fn hosts_in(&self, core: &Core, peers: PeersId, state: Connectivity) -> Vec<u32> {
        let (hosts, order) = (&core.peers[peers].hosts, &self.channels[&peers].order);
        let is_in_state =
            |host: &u32| hosts.is_candidate(*host) && hosts.subchannel(*host).state == state;
        order.iter().copied().filter(is_in_state).collect()
    }

    fn connect(&mut self, core: &mut Core, peers: PeersId, host: u32) -> Phase {
        let failures = core.peers[peers].hosts.subchannel(host).failures;
        let state = if failures == 0 {
            Connectivity::Connecting
        } else {
            Connectivity::TransientFailure
        };
        let phase = self.enter(core, (peers, host), state, failures);
        self.send_connect(core, phase, 0);
        let timeout = self.backoff(core, phase, failures).max(MIN_CONNECT_TIMEOUT);
        self.set_timer(core, core.now + timeout, phase, Due::ConnectTimeout);
        phase
    }

    fn send_connect(&self, core: &mut Core, phase: Phase, repetitions: u8) {
        self.send_to_host(core, phase, Message::Connect(phase));
        let wait = FIRST_RETRANSMISSION.saturating_mul(2_u64.saturating_pow(repetitions.into()));
        self.set_timer(
            core,
            core.now + wait,
            phase,
            Due::Retransmission(repetitions + 1),
        );
    }

    fn connected(&mut self, core: &mut Core, peers: PeersId, host: u32) {
        self.unreachable.remove(&(peers, host));
        let channel = &self.channels[&peers];
        if channel.settings.connects_to != ConnectsTo::All {
            for &other in &channel.order {
                core.peers[peers]
                    .hosts
                    .set_subchannel(other, Subchannel::IDLE);
            }
        }
        let phase = self.enter(core, (peers, host), Connectivity::Ready, 0);
        self.begin_pings(core, phase);
    }

    fn failed(&mut self, core: &mut Core, Phase { peers, host, .. }: Phase) {
        core.notify(Notice::ConnectionFailed(peers));
        let failures = core.peers[peers].hosts.subchannel(host).failures;
        let pause = self.enter(
            core,
            (peers, host),
            Connectivity::TransientFailure,
            failures + 1,
        );
        self.set_timer(
            core,
            core.now + self.backoff(core, pause, failures),
            pause,
            Due::Reconnect,
        );
        if self.channels[&peers].settings.connects_to != ConnectsTo::All {
            self.connect_next(core, peers);
        }
    }

    /// A connection has ended. The first attempt to replace it has no pause.
    fn closed(&mut self, core: &mut Core, peers: PeersId, host: u32) {
        core.notify(Notice::ConnectionFailed(peers));
        core.peers[peers]
            .hosts
            .set_subchannel(host, Subchannel::IDLE);
        self.connect_idle(core, peers);
    }

    /// An instance closes all connections to it.
    fn close_all(&mut self, core: &mut Core, id: SlotId) {
        let (service, host) = (core.instances[id].service, core.instances[id].local);
        let callers = self.channels.iter().filter(|(_, it)| it.service == service);
        for peers in Vec::from_iter(callers.map(|(peers, _)| *peers)) {
            let Subchannel { state, serial, .. } = core.peers[peers].hosts.subchannel(host);
            let (from, to) = (Address::Instance(id), self.channels[&peers].caller);
            if state != Connectivity::Ready {
                continue;
            }
            // With its own draws, since only the caller knows whether it is still connected.
            let path = [core.peers[peers].number, host.into(), !core.now.as_nanos()];
            let key = path.into_iter().fold(self.key, Keyed::child);
            if core.is_immediate(from, to) && !core.is_frozen(to) {
                self.closed(core, peers, host);
            } else if let Some(message) = core.depart_with(from, to, key) {
                let phase = Phase {
                    peers,
                    host,
                    serial,
                };
                *message = Some(crate::events::Message::Subchannel(Message::Close(phase)));
            }
        }
    }

    /// Begins a phase, which ends the one before.
    fn enter(
        &mut self,
        core: &mut Core,
        (peers, host): (PeersId, u32),
        state: Connectivity,
        failures: u32,
    ) -> Phase {
        self.last_serial = self.last_serial.checked_add(1).unwrap_or(1);
        let (serial, last_read) = (self.last_serial, core.now);
        core.peers[peers].hosts.set_subchannel(
            host,
            Subchannel {
                state,
                failures,
                serial,
                last_read,
                ..Subchannel::IDLE
            },
        );
        Phase {
            peers,
            host,
            serial,
        }
    }

    /// The pause after an attempt that follows so many failed ones. The first has no jitter.
    fn backoff(&self, core: &Core, phase: Phase, failures: u32) -> Duration {
        let settings = self.channels[&phase.peers].settings;
        if failures == 0 {
            return settings.initial_backoff;
        }
        let most = settings.max_backoff.as_secs_f64() / settings.initial_backoff.as_secs_f64();
        let growth = libm::pow(BACKOFF_FACTOR, failures.into()).min(most);
        let path = [
            core.peers[phase.peers].number,
            phase.host.into(),
            core.now.as_nanos(),
        ];
        let drawn = Keyed::new(path.into_iter().fold(self.key, Keyed::child)).unit();
        settings
            .initial_backoff
            .mul_f64(growth * (1.0 + BACKOFF_JITTER * (2.0 * drawn - 1.0)))
    }

    fn channel_mut(&mut self, peers: PeersId) -> &mut Channel {
        let channel = self.channels.get_mut(&peers);
        channel.expect("only callers with a channel have connections")
    }

    fn instance(&self, core: &Core, phase: Phase) -> SlotId {
        core.first_instances[self.channels[&phase.peers].service as usize] + phase.host
    }

    fn send_to_host(&self, core: &mut Core, phase: Phase, message: Message) {
        let host = Address::Instance(self.instance(core, phase));
        send(core, self.channels[&phase.peers].caller, host, message);
    }

    fn set_timer(&self, core: &mut Core, at: Instant, phase: Phase, due: Due) {
        let timer = crate::events::Timer::Subchannel(Timer::Of(phase, due));
        core.set_timer(at, self.channels[&phase.peers].caller, timer);
    }

    /// A message has reached its address, whether that is up or not.
    pub(crate) fn message(
        &mut self,
        core: &mut Core,
        (from, to): (Address, Address),
        message: Message,
    ) {
        let reply = match message {
            Message::Connect(phase) | Message::Ping(phase)
                if core.has_vanished(self.instance(core, phase)) =>
            {
                return;
            }
            Message::Connect(phase)
                if accepts(core, self.instance(core, phase))
                    && core.has_address(phase.peers, self.instance(core, phase)) =>
            {
                Message::Accept(phase)
            }
            Message::Connect(phase) => Message::Refuse(phase),
            Message::Ping(phase) if core.is_up(to) => Message::Pong(phase),
            Message::Ping(phase) => Message::Close(phase),
            // A ping may have begun another phase of the same connection.
            Message::Close(Phase { peers, host, .. }) => {
                if core.is_up(to)
                    && core.peers[peers].hosts.subchannel(host).state == Connectivity::Ready
                {
                    self.closed(core, peers, host);
                }
                return;
            }
            Message::Accept(phase) | Message::Refuse(phase) | Message::Pong(phase)
                if !core.is_up(to) || is_over(core, phase) =>
            {
                return;
            }
            Message::Pong(phase) => return self.pong(core, phase),
            Message::Accept(phase) | Message::Refuse(phase) => {
                let instance = self.instance(core, phase);
                // If the host has closed the connection while its answer was in transit, that news follows it.
                if matches!(message, Message::Accept(_))
                    && (accepts(core, instance)
                        || core.reach(to, instance, Duration::MAX) == Reach::Unresponsive)
                {
                    self.connected(core, phase.peers, phase.host);
                } else {
                    self.failed(core, phase);
                }
                return core.send_awaiting(self.channels[&phase.peers].service);
            }
        };
        send(core, to, from, reply);
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        let (phase, due) = match timer {
            Timer::Break(attempt) => return core.break_attempt(attempt),
            Timer::Of(phase, _) if is_over(core, phase) => return,
            Timer::Of(phase, due) => (phase, due),
        };
        match due {
            Due::Retransmission(repetitions) => self.send_connect(core, phase, repetitions),
            Due::NextHost => self.connect_next(core, phase.peers),
            Due::ConnectTimeout => {
                self.failed(core, phase);
                core.send_awaiting(self.channels[&phase.peers].service);
            }
            Due::Reconnect => {
                self.connect(core, phase.peers, phase.host);
            }
            Due::Ping => self.keep_alive(core, phase),
            Due::PingTimeout => self.ping_timeout(core, phase),
            Due::UserTimeout => self.user_timeout(core, phase),
        }
    }
}

fn is_over(core: &Core, phase: Phase) -> bool {
    core.peers[phase.peers].hosts.subchannel(phase.host).serial != phase.serial
}

/// Whether an instance accepts new connections.
fn accepts(core: &Core, id: SlotId) -> bool {
    let instance = &core.instances[id];
    instance.has_started() && instance.refuses_since == Instant::NEVER
}

impl Station for Subchannels {
    /// A run starts as if callers had connected long ago.
    fn start(&mut self, core: &mut Core) {
        for peers in Vec::from_iter(self.channels.keys().copied()) {
            let channel = &self.channels[&peers];
            let first = core.first_instances[channel.service as usize];
            let mut hosts = self.hosts_in(core, peers, Connectivity::Idle);
            hosts.retain(|host| core.is_up(channel.caller) && accepts(core, first + *host));
            if channel.settings.connects_to != ConnectsTo::All {
                hosts.truncate(1);
            }
            for host in hosts {
                self.connected(core, peers, host);
            }
            self.connect_idle(core, peers);
        }
    }

    fn crashed(&mut self, core: &mut Core, id: SlotId) {
        for channel in self.channels.values_mut() {
            if channel.caller == Address::Instance(id) {
                channel.raised_ping_time = None;
            }
        }
        if core.has_vanished(id) {
            self.watch_unreachable(core);
        } else {
            self.close_all(core, id);
        }
    }

    fn draining(&mut self, core: &mut Core, id: SlotId) {
        self.close_all(core, id);
    }
}

/// The handshake has its own backoff, so TCP does not resend it.
fn send(core: &mut Core, from: Address, to: Address, message: Message) {
    let is_connected = matches!(
        message,
        Message::Ping(_) | Message::Pong(_) | Message::Close(_)
    );
    let message = crate::events::Message::Subchannel(message);
    if is_connected {
        core.send(from, to, message);
    } else {
        core.send_once(from, to, message);
    }
}
