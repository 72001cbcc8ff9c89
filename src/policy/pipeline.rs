//! A pipeline: the configured layers around a call, as a state machine without I/O.
//!
//! A driver (the simulator, or a tower service) provides time, timers, randomness and the network. It reports
//! events to the pipeline, and performs the actions that the pipeline returns.

use crate::bulkhead::BulkheadCounts;
use crate::config::{LayerConfig, PolicyConfig};
use crate::driver::{Action, Attempt, CallEvent, Env, Sink, TimerId, Token};
use crate::frame::Frame;
use crate::hedge::Hedge;
use crate::hedged_call::SlotOwner;
use crate::layer::Layer;
use crate::outcome::Outcome;
use crate::shortcut::Shortcut;
use crate::walk::Step;
use clock::{Duration, Instant};
use core::ops::Range;

/// The layers of one scope (a caller instance and a target service), with the state that its calls share. The
/// state of a single call is in its frames.
///
/// # How a call passes the layers
///
/// A call starts at the outermost layer. Each layer lets it pass, refuses it, or makes it wait; behind the
/// innermost layer follows [`Action::Send`]. The outcome returns from where it arose. Each layer records it,
/// changes it, or repeats the call; behind the outermost layer follows [`Action::Finish`]. If a layer gives up
/// the call inside of it (a timeout), all inner layers are released without an outcome, and a new outcome
/// starts at that layer.
///
/// A hedge sends several copies of a call through the layers inside of it. These layers share their state
/// between the copies as they do between calls.
///
/// # Requirements on the driver
///
/// * `call` is the same slice of [`frames()`](Self::frames) frames for all events of a call.
/// * With a hedge, several attempts of a call can be in flight at the same time.
/// * A wake-up for a call that has ended or was abandoned in the meantime is dropped.
/// * Answers and timers that were cancelled are not reported; the pipeline ignores them if it can recognise
///   them.
#[derive(Clone, Debug)]
pub struct Pipeline {
    /// Those outside of the hedge, then those inside.
    pub(crate) layers: Box<[Layer]>,
    /// How many are outside; all where there is no hedge.
    pub(crate) outside: usize,
    pub(crate) hedge: Option<Box<Hedge>>,
    slots: usize,
    /// All layers that may be circuit breakers are among these.
    breakers: Range<usize>,
    pub(crate) shortcut: Option<Shortcut>,
}

#[allow(clippy::too_many_arguments)] // the context of a walk: see there
impl Pipeline {
    /// Creates a pipeline for a target with at most `instances` instances, for layers that keep a state for
    /// each.
    ///
    /// # Panics
    ///
    /// If [`PolicyConfig::slots`] returns `None`, or a [`Maker`] refuses the configuration of its layer: call
    /// [`Maker::make`] before to validate it.
    ///
    /// [`Maker`]: crate::custom::Maker
    /// [`Maker::make`]: crate::custom::Maker::make
    pub fn new(config: &PolicyConfig, instances: u32) -> Self {
        let slots = config.slots().expect("one hedge, and not too many slots");
        let mut outside = None;
        let mut layers = Vec::with_capacity(config.layers.len());
        for layer in &config.layers {
            match layer {
                LayerConfig::Hedge(hedge) => {
                    let slot = layers.len() as TimerId;
                    outside = Some((layers.len(), Box::new(Hedge::new(hedge, slot))));
                }
                other => layers.push(Layer::new(other, instances)),
            }
        }
        let (outside, hedge) =
            outside.map_or((layers.len(), None), |(at, hedge)| (at, Some(hedge)));
        let may_break =
            |layer: &Layer| matches!(layer, Layer::CircuitBreaker(_) | Layer::Custom(_));
        let first = layers.iter().position(may_break).unwrap_or(0);
        let last = layers.iter().rposition(may_break);
        Self {
            breakers: first..last.map_or(0, |last| last + 1),
            layers: layers.into_boxed_slice(),
            outside,
            hedge,
            slots,
            shortcut: Shortcut::of(&config.layers),
        }
    }

    /// The number of timers that a call can have at once. Their numbers are below this.
    pub fn slots(&self) -> usize {
        self.slots
    }

    /// Whether several attempts of a call can be in flight at the same time.
    pub fn is_hedged(&self) -> bool {
        self.hedge.is_some()
    }

    /// The number of frames of each call: one per slot, and one for the call itself.
    #[inline]
    pub fn frames(&self) -> usize {
        self.slots + 1
    }

    /// The model language's name of the layer that a timer belongs to.
    #[inline]
    pub fn layer_name(&self, timer: TimerId) -> Option<&'static str> {
        self.slot_owner(timer)?;
        Some(self.layer_of(timer).map_or("hedge", Layer::name))
    }

    /// The position of the layer that a slot belongs to; `None` for the hedge.
    #[inline]
    pub(crate) fn position_of(&self, slot: TimerId) -> Option<usize> {
        match self.slot_owner(slot)? {
            SlotOwner::Outside(at) => Some(at),
            SlotOwner::Hedge => None,
            SlotOwner::Inside(_, at) => Some(self.outside + at),
        }
    }

    #[inline]
    pub(crate) fn layer_of(&self, slot: TimerId) -> Option<&Layer> {
        Some(&self.layers[self.position_of(slot)?])
    }

    /// The duration of a timer that is always the same, such as that of a constant timeout or hedging delay. A
    /// driver can keep such timers in a queue instead of a heap.
    pub fn is_constant_timeout(&self, timer: TimerId) -> Option<Duration> {
        if let SlotOwner::Hedge = self.slot_owner(timer)? {
            return self.hedge.as_ref()?.constant();
        }
        match self.layer_of(timer)? {
            Layer::Timeout(layer) => layer.constant(),
            _ => None,
        }
    }

    /// The number of open and of half-open circuit breakers; `None` without a breaker. A breaker becomes
    /// half-open with the first call after its open time, not before.
    #[inline]
    pub fn breaker_state(&self) -> Option<(u32, u32)> {
        let mut sum = None;
        for layer in &self.layers[self.breakers.clone()] {
            let counts = match layer {
                Layer::CircuitBreaker(breaker) => Some(breaker.counts()),
                Layer::Custom(custom) => custom.counts(),
                _ => None,
            };
            if let Some((open, half_open)) = counts {
                let (before, half_before) = sum.unwrap_or((0, 0));
                sum = Some((before + open, half_before + half_open));
            }
        }
        sum
    }

    /// Whether a half-open breaker makes calls wait for its probes, as that of cockatiel does.
    pub fn holds_calls_for_probes(&self) -> bool {
        let mut layers = self.layers[self.breakers.clone()].iter();
        layers.any(|layer| matches!(layer, Layer::CircuitBreaker(it) if it.holds_calls()))
    }

    /// The calls in its bulkheads, and how often calls have waited or were refused there; `None` without a
    /// bulkhead. Costs a few additions per layer.
    #[inline]
    pub fn bulkhead_counts(&self) -> Option<BulkheadCounts> {
        let counts = self.layers.iter().filter_map(|layer| match layer {
            Layer::Bulkhead(bulkhead) => Some(bulkhead.counts()),
            _ => None,
        });
        counts.reduce(BulkheadCounts::plus)
    }

    /// The number of calls that its bulkheads admit at the same time, over all target instances if they keep a
    /// state for each; 0 without a bulkhead.
    pub fn bulkhead_places(&mut self) -> u32 {
        let places = self.layers.iter_mut().map(|layer| match layer {
            Layer::Bulkhead(bulkhead) => bulkhead.places(),
            _ => 0,
        });
        places.fold(0, u32::saturating_add)
    }

    /// The smallest of its current concurrency limits; `None` without one. A limit that is kept for each target
    /// instance counts with its mean.
    pub fn concurrency_limit(&self) -> Option<f64> {
        let limits = self.layers.iter().filter_map(|layer| match layer {
            Layer::ConcurrencyLimit(layer) => Some(layer.limit()),
            _ => None,
        });
        limits.reduce(f64::min)
    }

    /// The instance that an attempt in flight has to be sent to, if a layer has asked for it ([`Env::target`]).
    #[inline]
    pub fn target(&self, call: &[Frame], attempt: Attempt) -> Option<u32> {
        let root = match self.hedge {
            None => 0,
            Some(_) => self.root_of(self.copy_of(call, attempt)?),
        };
        call[root].asked_target()
    }

    /// Starts a call, whose frames must all be `Frame::default()`.
    #[inline(always)]
    pub fn start(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        self.handle(now, token, call, CallEvent::Start, env, out);
    }

    /// An attempt has ended: its answer has arrived, or the driver knows that there will be none.
    #[inline(always)]
    pub fn on_attempt_end(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        attempt: Attempt,
        outcome: Outcome,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        let event = CallEvent::Ended(attempt, outcome);
        self.handle(now, token, call, event, env, out);
    }

    /// A timer has fired that was not cancelled.
    pub fn on_timer(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        timer: TimerId,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        self.handle(now, token, call, CallEvent::Timer(timer), env, out);
    }

    /// Continues a call that was named by [`Action::Wake`].
    pub fn on_wake(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        self.handle(now, token, call, CallEvent::Wake, env, out);
    }

    /// The caller gives up the call: releases all permits and queue places, and cancels attempts in flight. No
    /// outcome is recorded, and no [`Action::Finish`] follows.
    pub fn abandon(
        &mut self,
        now: Instant,
        _token: Token,
        call: &mut [Frame],
        out: &mut impl Sink,
    ) {
        self.give_up(now, call, 0, out);
    }

    /// Any of the above, for a driver that has one place for all of them. It is then compiled once, in one piece.
    #[inline(always)]
    pub fn handle(
        &mut self,
        now: Instant,
        token: Token,
        call: &mut [Frame],
        event: CallEvent,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) {
        if self.hedge.is_some() {
            return self.handle_hedged(now, token, call, event, env, out);
        }
        let mut path = self.outside(call);
        let layers = path.layers.len();
        let step = match event {
            CallEvent::Start => Step::Down(0),
            CallEvent::Ended(attempt, outcome) if path.root.end(attempt) => {
                Step::Up(layers, outcome)
            }
            CallEvent::Timer(timer)
                if usize::from(timer) < layers
                    && let Some(step) = path.fire(now, timer.into(), env, out) =>
            {
                if let Step::Up(at, _) = step {
                    path.give_up(now, at + 1, out);
                }
                step
            }
            CallEvent::Wake if let Some(step) = path.wake(out) => step,
            CallEvent::Abandon => return path.give_up(now, 0, out),
            // The call no longer waits for it.
            _ => return,
        };
        let reached = path.walk(now, token, step, env, out);
        if let Some(outcome) = path.end(now, reached, out) {
            out.push(Action::Finish(outcome));
        }
    }
}
