//! The messages and timers of this station: plain data, which the core keeps until it is due.

use crate::core::id::InstanceId;
use protocol::discovery::{GossipTimer, HealthTimer, SubscriberTimer};

/// Messages about the state of instances. `watch` is the number of the caller's view.
#[derive(Debug)]
pub(crate) enum Message {
    Probe {
        watch: u32,
        number: u64,
    },
    Probed {
        watch: u32,
        number: u64,
        is_good: bool,
    },
    Register {
        holder: u32,
    },
    Renew {
        holder: u32,
    },
    Unknown {
        holder: u32,
    },
    Deregister {
        holder: u32,
    },
    Fetch {
        watch: u32,
        number: u64,
    },
    List {
        watch: u32,
        number: u64,
        instances: Box<[u32]>,
    },
    NoList {
        watch: u32,
        number: u64,
    },
    Gossip {
        member: u32,
        bytes: Box<[u8]>,
    },
}

/// What a timer is for. One from before a crash of its owner is ignored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timer {
    pub(super) life: u32,
    pub(super) reason: Reason,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Reason {
    /// A caller checks an instance, by its number in the service.
    Check {
        watch: u32,
        local: u32,
        timer: HealthTimer,
    },
    Fetch {
        watch: u32,
        timer: SubscriberTimer,
    },
    Beat {
        holder: u32,
    },
    Evict {
        host: u32,
    },
    UpdateCache {
        host: u32,
    },
    /// A member joins at the start of the run.
    Begin {
        member: u32,
    },
    Gossip {
        member: u32,
        timer: GossipTimer,
    },
    /// A caller reacts to the change of an endpoint, by the instance's number in the service.
    Endpoint {
        watch: u32,
        local: u32,
        change: u32,
        state: State,
    },
    /// The machine of an instance has been silent for too long, since the end of the given life of the
    /// instance.
    NodeLost {
        instance: InstanceId,
        life: u32,
    },
}

/// The state of an instance, as callers are told.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum State {
    Ready,
    /// It serves, but has begun to stop.
    Leaving,
    Unready,
}
