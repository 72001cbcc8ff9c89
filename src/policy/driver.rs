//! The interface between a pipeline and its driver, such as a simulator or a tower service.

use crate::outcome::Outcome;
use clock::{Duration, Instant};

/// The questions that a pipeline asks its driver.
pub trait Env {
    /// 64 random bits, from a stream that belongs to this call.
    fn random(&mut self) -> u64;
    /// The same for a `custom` layer. A driver that compares settings on the same random numbers gives each `stream` its
    /// own, so that the draws of such a layer do not shift those of any other.
    fn custom_random(&mut self, stream: u64) -> u64 {
        let _ = stream;
        self.random()
    }
    /// A draw from the driver's distribution `source` (see [`crate::config::Span::Sampled`]).
    fn sample(&mut self, source: u32) -> Duration;
    /// The target instance of the next attempt, as an index below the number given to [`crate::Pipeline::new`].
    /// Asked only if a layer keeps its state per instance, or if a retry goes to another instance, in which case
    /// it may be asked again; the attempt must then be sent to the last answer. Any other number means that no
    /// instance is available: such layers then let the attempt pass without recording it.
    fn target(&mut self) -> u32;
    /// The same for a retry that should go to another instance than those in `tried`. It is asked again, up to a limit,
    /// if the answer is one of them. A driver whose balancer always picks the same instance must avoid them itself;
    /// for one that hashes, there is [`Balancer::repick`](crate::balance::Balancer::repick).
    fn another_target(&mut self, tried: &[u32]) -> u32 {
        let _ = tried;
        self.target()
    }
    /// Whether the balancer may pick an instance. A connection pool closes its idle connections to the others.
    fn is_usable(&mut self, instance: u32) -> bool {
        let _ = instance;
        true
    }
    /// How many instances the caller knows of now; `None`: all that were given to [`crate::Pipeline::new`].
    fn known_instances(&mut self) -> Option<u32> {
        None
    }
    /// The key (customer) of the request, for limits that keep a state for each.
    fn key(&mut self) -> u64 {
        0
    }
    /// What a custom layer is told of the call.
    fn request(&self) -> crate::custom::Request<'_> {
        Default::default()
    }
    /// The tokens that the call takes at a rate limit, from the driver's distribution `source`. All attempts of a call
    /// should take the same number.
    fn cost(&mut self, source: u32) -> u64 {
        let _ = source;
        1
    }
    /// The server's pushback with the current failure. Asked at most once by each layer that uses it.
    /// [`Pushback::None`] unless the failure was reported by [`crate::Pipeline::on_attempt_end`].
    fn pushback(&mut self) -> Pushback {
        Pushback::None
    }
    /// How the current failure came about, if it is [`Outcome::Unavailable`]; `None` if the driver cannot tell.
    fn unavailability(&self) -> Option<Unavailability> {
        None
    }
}

/// The ways in which an attempt ends as [`Outcome::Unavailable`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unavailability {
    /// The caller knew of no usable instance, and sent nothing.
    NoInstance,
    /// The connection was refused because the instance has been removed, together with any sidecar.
    Removed,
    /// The connection was refused because the process has crashed, is starting or is stopping. A sidecar is still there.
    NotListening,
    /// No connection was open by the connect timeout, because the machine is lost or cut off.
    Unreachable,
    /// The request was sent on a connection. That broke, or the callee responded that it is unavailable.
    Broken,
}

impl Unavailability {
    /// Whether a connection was refused or never opened, so that the request has certainly not been served.
    pub fn is_refusal(self) -> bool {
        matches!(self, Self::Removed | Self::NotListening | Self::Unreachable)
    }
}

/// When a server allows a retry, as sent along with a failure (`grpc-retry-pushback-ms`, `x-amz-retry-after`,
/// `Retry-After`).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Pushback {
    /// Unspecified.
    #[default]
    None,
    /// After this long.
    After(Duration),
    /// Not at all.
    Never,
}

/// One attempt of a call: counts from 0 over all attempts of the call.
pub type Attempt = u8;

/// The slot of a call that a timer belongs to: its place in a layer, or, inside a hedge, the place
/// of one of its copies there (see [`crate::config::PolicyConfig::slots`]).
pub type TimerId = u8;

/// A call as its driver names it; the pipeline only hands it back.
pub type Token = u32;

/// What has happened to a call: see [`crate::Pipeline::handle`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallEvent {
    /// As [`crate::Pipeline::start`].
    Start,
    /// As [`crate::Pipeline::on_attempt_end`].
    Ended(Attempt, Outcome),
    /// As [`crate::Pipeline::on_timer`].
    Timer(TimerId),
    /// As [`crate::Pipeline::on_wake`].
    Wake,
    /// As [`crate::Pipeline::abandon`].
    Abandon,
}

/// What the driver has to do, in order.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Send an attempt to the callee.
    Send(Attempt),
    /// Call [`crate::Pipeline::on_timer`] at this time. A timer that is set again replaces itself.
    SetTimer(TimerId, Instant),
    /// Cancel the timer. Never requested for a timer that has fired.
    CancelTimer(TimerId),
    /// Abandon the attempt: its answer must not reach the pipeline any more.
    Cancel(Attempt),
    /// Another call of this pipeline, waiting in a bulkhead or a breaker, may go on: call
    /// [`crate::Pipeline::on_wake`] for it, after these actions are done.
    Wake(Token),
    /// The call has ended. This is its last action; the pipeline must not be called for it again.
    Finish(Outcome),
}

/// Receives the actions of a pipeline in order: a buffer such as [`Actions`], or a driver that performs them
/// immediately. A driver must not call the pipeline again before it has returned.
pub trait Sink {
    /// The next action.
    fn push(&mut self, action: Action);
    /// The call waits in the layer of this slot until its timer fires or another call wakes it. For tracing;
    /// requires no action.
    #[inline(always)]
    fn rests(&mut self, _layer: TimerId) {}
    /// The layer of this slot has refused the call. For tracing; requires no action.
    #[inline(always)]
    fn turned_back(&mut self, _layer: TimerId) {}
    /// The call is about to fail, and the driver is to make the call of its fallback.
    #[inline(always)]
    fn falls_back(&mut self) {}
    /// The call begins or ends a wait for its next attempt at this instance. A balancer that counts requests should
    /// count it there meanwhile.
    #[inline(always)]
    fn waits_for(&mut self, _instance: u32, _begins: bool) {}
}

impl Sink for Actions {
    #[inline]
    fn push(&mut self, action: Action) {
        self.0.push(action);
    }
}

/// The actions for the driver, in order. One buffer can serve all calls: the pipeline only appends, and the
/// driver clears it.
#[derive(Clone, Debug, Default)]
pub struct Actions(Vec<Action>);

impl Actions {
    /// An empty buffer.
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Forgets the actions and keeps the memory.
    #[inline]
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// The actions, in order.
    #[inline]
    pub fn iter(&self) -> core::iter::Copied<core::slice::Iter<'_, Action>> {
        self.0.iter().copied()
    }

    /// The actions, in order.
    #[inline]
    pub fn as_slice(&self) -> &[Action] {
        &self.0
    }

    /// The number of actions.
    #[inline]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are no actions.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl<'a> IntoIterator for &'a Actions {
    type Item = Action;
    type IntoIter = core::iter::Copied<core::slice::Iter<'a, Action>>;

    #[inline]
    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
