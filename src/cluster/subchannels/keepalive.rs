//! Pings that find an unresponsive host. They are also sent while there are no requests, as with `PermitWithoutStream`.
//!
//! gRPC also makes their timeout the socket's `TCP_USER_TIMEOUT` (gRFC A18). That finds an unreachable machine sooner.

use super::Subchannels;
use super::events::{Due, Message, Phase, Timer};
use crate::core::{Connectivity, Core};
use clock::Instant;

impl Subchannels {
    /// Sends a ping if nothing was read for long enough, and sets the next timer of a connection.
    pub(super) fn keep_alive(&self, core: &mut Core, phase: Phase) {
        let Some(keepalive) = self.channels[&phase.peers].settings.keepalive else {
            return;
        };
        let due = last_read(core, phase) + keepalive.time;
        if due > core.now {
            self.set_timer(core, due, phase, Due::Ping);
        } else {
            self.send_to_host(core, phase, Message::Ping(phase));
            self.set_timer(core, core.now + keepalive.timeout, phase, Due::PingTimeout);
        }
    }

    /// The answer begins a new phase of the connection, in which the timeout of the ping no longer counts.
    pub(super) fn pong(&mut self, core: &mut Core, Phase { peers, host, .. }: Phase) {
        self.unreachable.remove(&(peers, host));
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
        core.has_vanished(host) || core.cut_by(caller, host).is_some()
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
