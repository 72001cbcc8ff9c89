//! Pings that find an unresponsive host. A client sends them only while it has requests on the connection, and a server
//! closes a connection on which they come too often. These are the defaults of gRPC-Go (gRFC A8, `http2_server.go`).
//!
//! gRPC also makes their timeout the socket's `TCP_USER_TIMEOUT` (gRFC A18). That finds an unreachable machine sooner.

use super::Subchannels;
use super::events::{Due, Message, Phase, Timer};
use crate::core::{Connectivity, Core, PeersId};
use clock::{Duration, Instant};

/// A ping is a strike if it follows the last one sooner than this, and the server has sent no response in between.
const MIN_PING_INTERVAL: Duration = Duration::from_secs(300);
/// At one more, the server closes the connection with `too_many_pings`.
const MAX_STRIKES: u32 = 2;

/// The pings of one connection.
#[derive(Debug)]
pub(super) struct Pings {
    /// How long nothing must have been read before the next one.
    time: Duration,
    /// When the last one was answered.
    last: Option<Instant>,
    strikes: u32,
}

impl Subchannels {
    /// A connection has been opened.
    pub(super) fn begin_pings(&mut self, core: &mut Core, phase: Phase) {
        let channel = self.channel_mut(phase.peers);
        if let Some(keepalive) = channel.settings.keepalive {
            let pings = Pings {
                time: channel.raised_ping_time.unwrap_or(keepalive.time),
                last: None,
                strikes: 0,
            };
            channel.pings.insert(phase.host, pings);
            self.keep_alive(core, phase);
        }
    }

    /// Sends a ping if nothing was read for long enough, and sets the next timer of a connection.
    pub(super) fn keep_alive(&self, core: &mut Core, phase: Phase) {
        let channel = &self.channels[&phase.peers];
        let Some(keepalive) = channel.settings.keepalive else {
            return;
        };
        let due = last_read(core, phase) + channel.pings[&phase.host].time;
        if due > core.now {
            self.set_timer(core, due, phase, Due::Ping);
        } else if core
            .open_attempts(phase.peers, self.instance(core, phase))
            .is_empty()
        {
            let hosts = &mut core.peers[phase.peers].hosts;
            let mut subchannel = hosts.subchannel(phase.host);
            subchannel.is_dormant = true;
            hosts.set_subchannel(phase.host, subchannel);
        } else {
            self.send_to_host(core, phase, Message::Ping(phase));
            self.set_timer(core, core.now + keepalive.timeout, phase, Due::PingTimeout);
        }
    }

    /// A request has been sent on a connection whose ping was waiting for one.
    pub(crate) fn resume_pings(&self, core: &mut Core, peers: PeersId, host: u32) {
        let subchannel = core.peers[peers].hosts.subchannel(host);
        if subchannel.state == Connectivity::Ready {
            let serial = subchannel.serial;
            self.keep_alive(
                core,
                Phase {
                    peers,
                    host,
                    serial,
                },
            );
        }
    }

    /// The answer begins a new phase of the connection, in which the timeout of the ping no longer counts. After too many
    /// strikes, the server's `GOAWAY` comes with it.
    pub(super) fn pong(&mut self, core: &mut Core, phase: Phase) {
        let Phase { peers, host, .. } = phase;
        self.unreachable.remove(&(peers, host));
        let channel = self.channel_mut(peers);
        let pings = channel.pings.get_mut(&host).expect("it has sent a ping");
        match pings.last.replace(core.now) {
            // The client has read nothing since the last answer, so the server has sent no response.
            Some(last) if last_read(core, phase) <= last => {
                pings.strikes += u32::from(core.now.since(last) < MIN_PING_INTERVAL);
            }
            _ => pings.strikes = 0,
        }
        if pings.strikes > MAX_STRIKES {
            let doubled = Some(pings.time.saturating_mul(2));
            channel.raised_ping_time = channel.raised_ping_time.max(doubled);
            return self.break_connection(core, phase);
        }
        let phase = self.enter(core, (peers, host), Connectivity::Ready, 0);
        self.keep_alive(core, phase);
    }

    /// Closes a connection on which nothing was read since the ping.
    pub(super) fn ping_timeout(&mut self, core: &mut Core, phase: Phase) {
        let channel = &self.channels[&phase.peers];
        let idle = core.now.since(last_read(core, phase));
        if channel
            .settings
            .keepalive
            .is_some_and(|it| idle <= it.timeout)
        {
            return self.keep_alive(core, phase);
        }
        self.break_connection(core, phase);
    }

    /// A machine has vanished, or the network has changed: requests may go unacknowledged from now on.
    pub(crate) fn watch_unreachable(&mut self, core: &mut Core) {
        let with_pings = self
            .channels
            .iter()
            .filter(|(_, it)| it.settings.keepalive.is_some());
        for peers in Vec::from_iter(with_pings.map(|(peers, _)| *peers)) {
            for host in self.hosts_in(core, peers, Connectivity::Ready) {
                let mut subchannel = core.peers[peers].hosts.subchannel(host);
                let serial = subchannel.serial;
                let phase = Phase {
                    peers,
                    host,
                    serial,
                };
                if !self.is_unreachable(core, phase) {
                    self.unreachable.remove(&(peers, host));
                } else if self.unreachable.insert((peers, host)) {
                    subchannel.unacknowledged_since = Instant::NEVER;
                    core.peers[peers].hosts.set_subchannel(host, subchannel);
                    self.user_timeout(core, phase);
                }
            }
        }
    }

    /// Closes a connection on which a request has gone unacknowledged for too long, or looks again when one can have.
    pub(super) fn user_timeout(&mut self, core: &mut Core, phase: Phase) {
        let keepalive = self.channels[&phase.peers].settings.keepalive;
        let Some(keepalive) = keepalive.filter(|_| self.is_unreachable(core, phase)) else {
            return;
        };
        let subchannel = core.peers[phase.peers].hosts.subchannel(phase.host);
        let due = subchannel.unacknowledged_since.min(core.now) + keepalive.timeout;
        if due > core.now {
            self.set_timer(core, due, phase, Due::UserTimeout);
        } else {
            self.break_connection(core, phase);
        }
    }

    fn is_unreachable(&self, core: &Core, phase: Phase) -> bool {
        let (caller, host) = (
            self.channels[&phase.peers].caller,
            self.instance(core, phase),
        );
        core.has_vanished(host) || core.is_cut(caller, host)
    }

    /// Each of its requests fails by an event of its own.
    fn break_connection(&mut self, core: &mut Core, phase: Phase) {
        let channel = &self.channels[&phase.peers];
        for attempt in core.open_attempts(phase.peers, self.instance(core, phase)) {
            let timer = crate::events::Timer::Subchannel(Timer::Break(attempt));
            core.set_timer(core.now, channel.caller, timer);
        }
        self.closed(core, phase.peers, phase.host);
    }
}

fn last_read(core: &Core, phase: Phase) -> Instant {
    core.peers[phase.peers]
        .hosts
        .subchannel(phase.host)
        .last_read
}
