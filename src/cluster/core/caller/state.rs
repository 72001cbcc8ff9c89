//! What a caller stores: its calls, and the sites and channels from which it makes them. This is plain data, which
//! the other files change.

use crate::core::id::{ChannelId, SiteId};
use crate::core::network::PathId;
use crate::core::{CallId, Origin, PeersId, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::TimerClass;
use policy::{BulkheadCounts, Pipeline};
use std::collections::BTreeMap;

/// One call, as its caller sees it: attempts inside a policy. It fills one cache line.
#[derive(Debug)]
#[repr(align(64))]
pub(crate) struct Call {
    /// The key of the call, from which everything is drawn that belongs to it.
    pub(crate) key: u64,
    pub(crate) started: Instant,
    /// The task that waits for it; none for a workload's request.
    pub(crate) parent: TaskId,
    pub(crate) site: SiteId,
    pub(crate) channel: ChannelId,
    /// Those of its channel, or [`SINGLE_INSTANCE`] if there is nothing to balance.
    pub(crate) peers: PeersId,
    pub(crate) mode: CallMode,
    /// The attempts in flight, as a list of tasks linked by [`crate::core::Task::next`].
    pub(crate) attempts: TaskId,
    /// The number of random draws that its policy has made.
    pub(crate) draws: u16,

    pub(crate) origin: Origin,
    /// Whether the profiler waits for its end, which clears this.
    pub(crate) is_sampled: bool,
    /// Only set at a site that is [`PINNED`]: the instance of all its attempts, by its number in the service.
    pub(crate) pinned: u16,
}

const _: () = assert!(size_of::<Call>() == 64);

/// By slot of a call and stream of a `custom` layer: the key of the call that has drawn last, and the number of that draw.
pub(crate) type CustomDraws = BTreeMap<(CallId, u64), (u64, u64)>;

/// The failed calls whose fallbacks are making a second call.
#[derive(Debug, Default)]
pub(crate) struct Fallbacks {
    /// By second call.
    pub(crate) first: BTreeMap<CallId, CallId>,
    /// By first call.
    pub(crate) second: BTreeMap<CallId, CallId>,
}

impl Call {
    /// The contents of a new slot.
    pub(crate) const fn blank() -> Self {
        Self {
            key: 0,
            started: Instant::ZERO,
            parent: TaskId::NONE,
            site: SiteId::NONE,
            channel: ChannelId::NONE,
            peers: SINGLE_INSTANCE,
            mode: CallMode::NoPolicy,
            attempts: TaskId::NONE,
            draws: 0,

            origin: Origin::NONE,
            is_sampled: false,
            pinned: 0,
        }
    }
}

/// Stands for the peers of a service with a single instance, where nothing has to be balanced.
pub(crate) const SINGLE_INSTANCE: PeersId = PeersId::NONE;

/// The [`Site::instance`] of calls that each name their instance.
pub(crate) const PINNED: u32 = u32::MAX - 1;

/// How the outcome of a call is decided. For the first two, the decisions of the policy are known without asking it; a
/// test compares them with the policy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallMode {
    /// No layer: one attempt, and its outcome.
    NoPolicy,
    /// Only a timeout of constant duration: one attempt, given up when the timer fires.
    TimeoutOnly(TimerClass),
    /// Anything else: the policy is asked.
    Pipeline,
    /// The same for a call that goes on after its timeout, and for which nothing waits.
    Detached,
}

/// A place in the model that calls: a workload, a call step of a handler, or the coordinator of a transaction.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Site {
    pub(crate) edge: u32,
    /// Instance 0 of the service that it calls; the others follow.
    pub(crate) first_instance: SlotId,
    /// First operation of the endpoint that it calls.
    pub(crate) entry: u32,
    /// The channel of caller instance 0; the others follow.
    pub(crate) channels: ChannelId,
    /// Whether only the leader of a group can serve what it calls.
    pub(crate) needs_leader: bool,
    /// Whether a station makes its calls, and follows their attempts.
    pub(crate) is_of_station: bool,
    /// The paths of its requests and of their answers.
    pub(crate) request_path: PathId,
    pub(crate) answer_path: PathId,
    /// The site of the call that its fallback makes, or none.
    pub(crate) fallback: SiteId,
    /// Whether that call gives a full response.
    pub(crate) has_failover: bool,
    /// Which of the current instances it calls, or none if the balancer picks one.
    pub(crate) instance: u32,
}

/// What one caller instance holds towards one service under one policy.
#[derive(Debug)]
pub(crate) struct Channel {
    pub(crate) pipeline: Pipeline,
    pub(crate) mode: CallMode,
    /// By slot: the class of its timer, where that is a timeout of a constant span.
    pub(crate) timers: Box<[Option<TimerClass>]>,
    /// For the fast path, with the class of its timer.
    pub(crate) shortcut: Option<(policy::Shortcut, TimerClass)>,
    pub(crate) shared: Vec<super::shared_layers::SharedLayer>,
    /// Index into the world's peers.
    pub(crate) peers: PeersId,
    /// Whether the service has a single instance.
    pub(crate) single_instance: bool,
    /// Index into the model's policies, to create it again after a crash.
    pub(crate) policy: Option<u32>,
    /// The first edge that uses it, at which its breakers are reported.
    pub(crate) edge: u32,
    pub(crate) has_breakers: bool,
    pub(crate) has_bulkheads: bool,
    /// The timers of its `deadline` layers, each with the position of its layer.
    pub(crate) deadline_timers: Box<[(policy::TimerId, usize)]>,
    /// Whether it has a timeout that does not cancel.
    pub(crate) detaches: bool,
    /// Whether several attempts of a call can be in flight at once.
    pub(crate) hedged: bool,
    /// That of its proxy, if each request needs a connection of its own.
    pub(crate) connect_timeout: Option<Duration>,
    /// Open and half-open breakers, as last reported.
    pub(crate) reported_breakers: (u32, u32),
    /// The state and the events of its bulkheads, as last reported.
    pub(crate) reported_bulkheads: BulkheadCounts,
}

/// An edge of the call graph.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edge {
    /// A workload or a service, by name.
    pub caller: String,
    /// `service.endpoint`.
    pub target: String,
    /// Whether the caller is a workload.
    pub workload: bool,
    /// Whether a policy on it holds a circuit breaker.
    pub has_breaker: bool,
    /// The number of calls that the bulkheads of one caller instance admit at once; 0 without one, and if they
    /// are reported at another edge.
    pub bulkhead_places: u32,
}
