//! Pings that find an unresponsive host. They are also sent while there are no requests, as with `PermitWithoutStream`.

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
        let phase = self.enter(core, (peers, host), Connectivity::Ready, 0);
        self.keep_alive(core, phase);
    }

    /// Closes a connection on which nothing was read since the ping. Each of its requests fails by an event of its own.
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
