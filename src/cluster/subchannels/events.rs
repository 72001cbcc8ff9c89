//! The messages and timers of this station: plain data, which the core keeps until it is due.

use crate::core::{OpenAttempt, PeersId};

/// One attempt to connect, one pause or one connection of a caller towards a host.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Phase {
    pub(super) peers: PeersId,
    pub(super) host: u32,
    pub(super) serial: u32,
}

#[derive(Debug)]
pub(crate) enum Message {
    Connect(Phase),
    Accept(Phase),
    Refuse(Phase),
    Ping(Phase),
    Pong(Phase),
    /// The host has closed the connection, or asks for no further requests on it.
    Close(Phase),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// Ignored if the phase is over.
    Of(Phase, Due),
    /// A request fails, as its connection was closed.
    Break(OpenAttempt),
}

/// What is due in a phase.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Due {
    /// An attempt to connect is unanswered, after so many repetitions of its first packet.
    Retransmission(u8),
    /// It is given up.
    ConnectTimeout,
    /// `pick_first` no longer waits for it before it tries the next host.
    NextHost,
    /// The pause after a failed attempt is over.
    Reconnect,
    /// A connection may have been idle for the time of its keepalive.
    Ping,
    /// Its ping may have gone unanswered.
    PingTimeout,
    /// A request on it may have gone unacknowledged by the host's machine.
    UserTimeout,
}
