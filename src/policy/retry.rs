//! Retry: repeats the inner call after a failure, with a delay and within limits.
//!
//! [`crate::backoff`] and the server determine the delay, [`RetryBudget`] and [`AdaptiveRateLimiter`] the
//! limits over all calls. This file limits the attempts of a single call.

use crate::adaptive::AdaptiveRateLimiter;
use crate::backoff;
use crate::config::{self, Heed, RetryConfig, RetryLibrary};
use crate::driver::{Action, Attempt, Env, Pushback, Sink, TimerId};
use crate::finagle::FinagleClient;
use crate::frame::{Frame, Root};
use crate::java_backoff;
use crate::layer::{Ascend, Descend, Fired};
use crate::outcome::Outcome;
use crate::retry_budget::{Drawn, RetryBudget};
use crate::tried::RetryHistories;
use clock::{Duration, Instant};

#[derive(Clone, Debug)]
pub(crate) struct RetryLayer {
    config: RetryConfig,
    /// Also keeps a call that is refused repeatedly without delay from running forever: no call has more runs
    /// than there are numbers for attempts.
    runs: u32,
    /// The most instances that the callee can have.
    instances: u32,
    /// The delays before the first retries, without jitter.
    first_bases: [Duration; 3],
    budget: Option<RetryBudget>,
    /// Boxed, as it is rare and large.
    limiter: Option<Box<AdaptiveRateLimiter>>,
    finagle: Option<Box<FinagleClient>>,
    /// Whether the target of an attempt depends on earlier ones; only then do calls have histories.
    tracks_instances: bool,
    histories: RetryHistories,
}

impl RetryLayer {
    pub(crate) fn new(config: &RetryConfig, instances: u32) -> Self {
        let finagle = (config.library == Some(RetryLibrary::Finagle)).then(|| {
            let gets_nacks = config.retry_on.covers(Outcome::Rejected, false);
            Box::new(FinagleClient::new(instances, gets_nacks))
        });
        Self {
            tracks_instances: config.repicks > 0 || config.same_instance || finagle.is_some(),
            finagle,
            runs: config.attempts.min(u32::from(Attempt::MAX) + 1),
            instances,
            first_bases: [1, 2, 3].map(|n| backoff::base(config.backoff, n)),
            budget: config.budget.map(RetryBudget::new),
            limiter: config
                .adaptive
                .map(|config| Box::new(AdaptiveRateLimiter::new(config))),
            histories: RetryHistories::default(),
            config: config.clone(),
        }
    }

    /// Continues with the budget and the rate of another layer, where their settings are the same.
    pub(crate) fn take_over(&mut self, old: &Self) {
        // Envoy's budget is only a count of the calls in flight.
        let has_history = !matches!(self.config.budget, Some(config::RetryBudget::Envoy { .. }));
        if has_history && self.config.budget == old.config.budget {
            self.budget.clone_from(&old.budget);
        }
        if self.config.adaptive == old.config.adaptive {
            self.limiter.clone_from(&old.limiter);
        }
        if let (Some(own), Some(old)) = (&mut self.finagle, &old.finagle) {
            own.take_over(old);
        }
    }

    #[inline(always)]
    pub(crate) fn admit(
        &mut self,
        id: TimerId,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Descend {
        *frame = Self::first_run(root.sent());
        if self.tracks_instances && !self.choose_first_target(now, root, frame, env) {
            return Descend::Refuse;
        }
        self.count_start(now);
        if self.take_token(id, now, &mut CallMut(frame), out) {
            Descend::Pass
        } else {
            Descend::Wait
        }
    }

    /// Chooses the target of a new call, so that a retry knows which instances the call has tried. Returns `false` if the
    /// call is refused.
    #[inline(never)]
    fn choose_first_target(
        &mut self,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
    ) -> bool {
        root.target(env);
        let Some(finagle) = &mut self.finagle else {
            return true;
        };
        let is_admitted = finagle.admit(now, root, env);
        if is_admitted {
            self.histories.of(CallMut(frame).word()).awaited = Some(root.target(env));
        } else {
            *frame = Frame::default();
        }
        is_admitted
    }

    #[inline(always)]
    pub(crate) fn count_start(&mut self, now: Instant) {
        if let Some(budget) = &mut self.budget {
            budget.call_started(now);
        }
    }

    /// The frame of a call that enters the layer after so many attempts.
    #[inline]
    pub(crate) fn first_run(sent: u16) -> Frame {
        let mut frame = Frame::default();
        CallMut(&mut frame).begin_run(sent);
        frame
    }

    #[allow(clippy::too_many_arguments)]
    #[inline(always)]
    pub(crate) fn record(
        &mut self,
        id: TimerId,
        now: Instant,
        outcome: Outcome,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Ascend {
        if let Some(limiter) = &mut self.limiter
            && is_answer(&CallMut(frame), root, outcome)
        {
            limiter.record(now, outcome);
        }
        if self.finagle.is_some() {
            let answer = is_answer(&CallMut(frame), root, outcome).then_some(outcome);
            self.judge_host(now, answer, frame, env);
        }
        if outcome.is_success() {
            return self.end(now, outcome, frame);
        }
        self.failed(id, now, outcome, root, frame, env, out)
    }

    /// Tells Finagle's client how a run has ended; without an `answer`, it was not sent.
    #[cold]
    fn judge_host(
        &mut self,
        now: Instant,
        answer: Option<Outcome>,
        frame: &mut Frame,
        env: &mut impl Env,
    ) {
        let awaited = self.histories.of(CallMut(frame).word()).awaited.take();
        if let (Some(finagle), Some(host)) = (&mut self.finagle, awaited) {
            match answer {
                Some(outcome) => finagle.record(now, host, outcome, env),
                None => finagle.abandon(host),
            }
        }
    }

    #[allow(clippy::too_many_arguments)]
    #[inline]
    fn failed(
        &mut self,
        id: TimerId,
        now: Instant,
        outcome: Outcome,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Ascend {
        let mut call = CallMut(frame);
        let answer = is_answer(&call, root, outcome).then_some(outcome);
        let heed = self.config.heed;
        let pushback = if heed != Heed::Ignore && answer.is_some() {
            env.pushback()
        } else {
            Pushback::None
        };
        let never = heed == Heed::Replace && pushback == Pushback::Never;
        let retryable = self.config.retry_on.covers(outcome, root.is_refused())
            && (outcome != Outcome::Unavailable
                || (env.unavailability()).is_none_or(|how| self.config.resends.covers(how)));
        if let Some(budget) = &mut self.budget
            && (retryable || never)
        {
            budget.attempt_failed(now);
        }
        let has_tried_all = self.config.once_per_instance
            && call.runs() >= env.known_instances().unwrap_or(self.instances);
        if !retryable || never || has_tried_all || call.runs() >= self.runs || !root.can_send() {
            return self.end(now, outcome, frame);
        }
        if let Some(finagle) = &mut self.finagle
            && !finagle.may_requeue(now, outcome, env)
        {
            return self.end(now, outcome, frame);
        }
        // Asked last: a budget is only charged for a retry that will be made.
        let mut drawn = call.drawn();
        let granted = self
            .budget
            .as_mut()
            .is_none_or(|budget| budget.withdraw(now, answer, &mut drawn));
        call.keep(drawn);
        if !granted && !self.config.pause_when_exhausted {
            return self.end(now, outcome, frame);
        }
        let delay = if self.is_last_and_moves(&call) {
            Duration::ZERO
        } else {
            self.delay(answer, pushback, &mut call, env)
        };
        if !delay.is_zero() {
            self.budget_of(&mut call, RetryBudget::pause);
            if granted {
                call.wait(Waiting::Backoff);
                if self.config.same_instance {
                    let instance = root.target(env);
                    self.histories.of(call.word()).tried.push(instance);
                    out.waits_for(instance, true);
                }
            } else {
                call.wait(Waiting::Failure(outcome));
            }
            out.push(Action::SetTimer(id, now + delay));
            Ascend::Wait
        } else if !granted {
            self.end(now, outcome, frame)
        } else if self.run_again(id, now, root, &mut call, env, out) {
            Ascend::Again
        } else {
            Ascend::Wait
        }
    }

    /// Whether a call has come to its last attempt, and that leaves the instance of the others.
    #[inline]
    fn is_last_and_moves(&self, call: &CallMut<'_>) -> bool {
        self.config.moves_last_attempt && call.runs() + 1 >= self.runs
    }

    /// The time until the next run; updates the state for the run after it.
    fn delay(
        &mut self,
        answer: Option<Outcome>,
        pushback: Pushback,
        call: &mut CallMut<'_>,
        env: &mut impl Env,
    ) -> Duration {
        if let (Heed::Replace, Pushback::After(delay)) = (self.config.heed, pushback) {
            call.restart_backoff();
            return delay;
        }
        let throttled;
        let n = call.next_step();
        let (backoff, base) = match self.config.throttled_initial {
            Some(first) if answer == Some(Outcome::Rejected) => {
                throttled = backoff::starting_at(self.config.backoff, first);
                (&throttled, None)
            }
            _ => (
                &self.config.backoff,
                self.first_bases.get((n as usize).wrapping_sub(1)),
            ),
        };
        let base = base.copied().unwrap_or_else(|| backoff::base(*backoff, n));
        let memory = if self.tracks_instances {
            &mut self.histories.of(call.word()).memory
        } else {
            call.word()
        };
        let (jitter, random) = (self.config.jitter, &mut || env.random());
        let delay = (self.config.library)
            .and_then(|library| java_backoff::delay(*backoff, jitter, library, n, random))
            .unwrap_or_else(|| backoff::jittered(backoff, jitter, n, base, memory, random));
        match (self.config.heed, pushback) {
            (Heed::Clamp(range), Pushback::After(wish)) => {
                let least = if range.shorter { Duration::ZERO } else { delay };
                wish.clamp(least, delay.saturating_add(range.longer))
            }
            _ => delay,
        }
    }

    /// Begins the next run; returns `false` if it waits for a token.
    #[inline(always)]
    fn run_again(
        &mut self,
        id: TimerId,
        now: Instant,
        root: &mut Root<'_>,
        call: &mut CallMut<'_>,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> bool {
        self.budget_of(call, RetryBudget::resume);
        if self.config.same_instance && !self.is_last_and_moves(call) {
            self.leave_instance(call, out);
        } else if self.config.repicks > 0 {
            self.change_target(root, call, env);
        } else {
            root.forget_target();
        }
        if let Some(finagle) = &mut self.finagle {
            self.histories.of(call.word()).awaited = Some(finagle.pick(now, root, env));
        }
        call.begin_run(root.sent());
        self.take_token(id, now, call, out)
    }

    /// The call no longer waits for the instance of its last attempt, if it did.
    #[cold]
    fn leave_instance(&mut self, call: &mut CallMut<'_>, out: &mut impl Sink) {
        if let Some(instance) = self.histories.of(call.word()).tried.pop() {
            out.waits_for(instance, false);
        }
    }

    /// The next run has its own target: an instance that the call has not tried, if the balancer picks one
    /// within the allowed number of picks.
    #[inline(never)]
    fn change_target(&mut self, root: &mut Root<'_>, call: &mut CallMut<'_>, env: &mut impl Env) {
        let was_sent = call.was_sent(root.sent());
        let tried = &mut self.histories.of(call.word()).tried;
        if was_sent {
            if self.config.library == Some(RetryLibrary::Haproxy) && !self.config.once_per_instance
            {
                tried.clear();
            }
            tried.push(root.target(env));
        }
        for _ in 0..=self.config.repicks {
            if !tried.contains(&root.another_target(tried, env)) {
                break;
            }
        }
    }

    #[inline(always)]
    fn take_token(
        &mut self,
        id: TimerId,
        now: Instant,
        call: &mut CallMut<'_>,
        out: &mut impl Sink,
    ) -> bool {
        self.limiter.is_none() || self.take_scarce_token(id, now, call, out)
    }

    #[inline(never)]
    fn take_scarce_token(
        &mut self,
        id: TimerId,
        now: Instant,
        call: &mut CallMut<'_>,
        out: &mut impl Sink,
    ) -> bool {
        let Some(limiter) = &mut self.limiter else {
            return true;
        };
        let Err(rejected) = limiter.try_take(now) else {
            return true;
        };
        call.wait(Waiting::Token);
        let at = rejected.retry_at.unwrap_or(Instant::NEVER);
        out.push(Action::SetTimer(id, at));
        false
    }

    #[inline(always)]
    pub(crate) fn end(&mut self, now: Instant, outcome: Outcome, frame: &mut Frame) -> Ascend {
        if let Some(budget) = &mut self.budget {
            budget.call_ended(now, outcome, CallMut(frame).drawn());
        }
        self.forget(frame);
        *frame = Frame::default();
        Ascend::Pass(outcome)
    }

    /// Drops the history of a call.
    #[inline]
    fn forget(&mut self, frame: &mut Frame) {
        if self.tracks_instances {
            self.histories.drop(*CallMut(frame).word());
        }
    }

    #[inline(always)]
    pub(crate) fn fire(
        &mut self,
        id: TimerId,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Fired {
        let mut call = CallMut(frame);
        let goes_on = match call.stop_waiting() {
            None => return Fired::Stale,
            Some(Waiting::Failure(outcome)) => {
                self.end(now, outcome, frame);
                return Fired::GiveUp(outcome);
            }
            Some(Waiting::Backoff) => self.run_again(id, now, root, &mut call, env, out),
            Some(Waiting::Token) => self.take_token(id, now, &mut call, out),
        };
        if goes_on { Fired::Descend } else { Fired::Wait }
    }

    pub(crate) fn release(&mut self, id: TimerId, frame: &mut Frame, out: &mut impl Sink) {
        let mut call = CallMut(frame);
        if call.runs() == 0 {
            return;
        }
        if call.stop_waiting().is_some() {
            out.push(Action::CancelTimer(id));
        }
        if self.config.same_instance && !self.is_last_and_moves(&call) {
            self.leave_instance(&mut call, out);
        }
        if let Some(finagle) = &mut self.finagle
            && let Some(host) = self.histories.of(call.word()).awaited
        {
            finagle.abandon(host);
        }
        if let Some(budget) = &mut self.budget {
            budget.call_given_up(call.drawn());
        }
        self.forget(frame);
        *frame = Frame::default();
    }

    #[inline(always)]
    fn budget_of(&mut self, call: &mut CallMut<'_>, word: fn(&mut RetryBudget, &mut Drawn)) {
        if let Some(budget) = &mut self.budget {
            let mut drawn = call.drawn();
            word(budget, &mut drawn);
            call.keep(drawn);
        }
    }

    #[cfg(test)]
    pub(crate) fn budget(&mut self) -> Option<&mut RetryBudget> {
        self.budget.as_mut()
    }

    /// Whether no call holds anything from the budget.
    #[cfg(test)]
    pub(crate) fn is_idle(&self) -> bool {
        self.budget.as_ref().is_none_or(RetryBudget::is_idle) && self.histories.is_empty()
    }

    /// Whether the state that calls share is within its bounds.
    #[cfg(test)]
    pub(crate) fn is_sound(&self) -> bool {
        self.budget.as_ref().is_none_or(RetryBudget::is_sound)
            && self
                .limiter
                .as_ref()
                .is_none_or(|limiter| limiter.is_sound())
    }
}

/// Whether an outcome is the callee's answer, and not a refusal by an inner layer.
#[inline]
fn is_answer(call: &CallMut<'_>, root: &Root<'_>, outcome: Outcome) -> bool {
    call.was_sent(root.sent()) && !(outcome == Outcome::Rejected && root.is_refused())
}

/// What a call's timer is for.
#[derive(Clone, Copy)]
enum Waiting {
    /// The next run.
    Backoff,
    /// A token of the adaptive rate, for the run that has begun.
    Token,
    /// The end of the call, with this outcome.
    Failure(Outcome),
}

/// The state of one call, packed into its frame. `state`: the number of runs in the low bits, what the timer is for in
/// the high ones. `index`: the step of the back-off, the call's state in the budget, and the attempts sent before this
/// run. `word`: the state of the jitter, or the number of the call's history.
struct CallMut<'a>(&'a mut Frame);

const RUNS: u32 = 0xffff;
const WAITS_SHIFT: u32 = 16;
const WAITS_FOR_BACKOFF: u32 = 1;
const WAITS_FOR_TOKEN: u32 = 2;
/// The number of the outcome is added to it.
const WAITS_FOR_FAILURE: u32 = 3;

const STEP: u32 = 0xff;
const DRAWN_SHIFT: u32 = 8;
const DRAWN: u32 = 0xff << DRAWN_SHIFT;
const SENT_SHIFT: u32 = 16;

impl CallMut<'_> {
    #[inline]
    fn runs(&self) -> u32 {
        self.0.state & RUNS
    }

    #[inline]
    fn begin_run(&mut self, sent: u16) {
        self.0.state += 1;
        self.0.index = self.0.index & (STEP | DRAWN) | u32::from(sent) << SENT_SHIFT;
    }

    /// Whether this run has sent an attempt.
    #[inline]
    fn was_sent(&self, sent: u16) -> bool {
        self.0.index >> SENT_SHIFT != u32::from(sent)
    }

    #[inline]
    fn wait(&mut self, waiting: Waiting) {
        let code = match waiting {
            Waiting::Backoff => WAITS_FOR_BACKOFF,
            Waiting::Token => WAITS_FOR_TOKEN,
            Waiting::Failure(outcome) => WAITS_FOR_FAILURE + outcome as u32,
        };
        self.0.state |= code << WAITS_SHIFT;
    }

    #[inline]
    fn stop_waiting(&mut self) -> Option<Waiting> {
        let code = self.0.state >> WAITS_SHIFT;
        self.0.state &= RUNS;
        match code {
            0 => None,
            WAITS_FOR_BACKOFF => Some(Waiting::Backoff),
            WAITS_FOR_TOKEN => Some(Waiting::Token),
            _ => Some(Waiting::Failure(
                Outcome::ALL[(code - WAITS_FOR_FAILURE) as usize],
            )),
        }
    }

    /// The number of the next back-off, from 1: that of the retry, unless a pushback has restarted the
    /// back-off. Below 256.
    #[inline]
    fn next_step(&mut self) -> u32 {
        let step = (self.0.index & STEP) + 1;
        self.0.index = self.0.index & !STEP | step & STEP;
        step
    }

    fn restart_backoff(&mut self) {
        self.0.index &= !STEP;
    }

    fn word(&mut self) -> &mut u64 {
        &mut self.0.word
    }

    #[inline]
    fn drawn(&self) -> Drawn {
        Drawn::from_bits(((self.0.index & DRAWN) >> DRAWN_SHIFT) as u8)
    }

    fn keep(&mut self, drawn: Drawn) {
        self.0.index = self.0.index & !DRAWN | u32::from(drawn.bits()) << DRAWN_SHIFT;
    }
}
