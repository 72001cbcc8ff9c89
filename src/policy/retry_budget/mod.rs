//! Retry budgets: limits on the retries of all calls, so that a failing callee does not receive a multiple of
//! the load that made it fail.
//!
//! Six common budgets, one per file, share one interface: a call starts, an attempt fails, a further attempt is
//! requested, and the call ends or is given up. Each budget uses the events that it needs. Retries and hedges
//! use them in the same way.

mod aws;
mod envoy;
mod failure_rate;
mod grpc;
mod ratio;
mod tokens;

use crate::config::{self, Depositors};
use crate::outcome::Outcome;
use aws::Aws;
use clock::Instant;
use envoy::Envoy;
use failure_rate::FailureRate;
use grpc::Grpc;
use ratio::Ratio;
use tokens::Tokens;

/// Limits retries, or hedges, over many calls.
///
/// Every call uses it in this order:
///
/// ```
/// use clock::Instant;
/// use stormglass_policy::{Drawn, Outcome, RetryBudget, config};
///
/// let mut budget = RetryBudget::new(config::RetryBudget::Envoy { share: 0.2, min_concurrency: 3 });
/// let now = Instant::ZERO;
///
/// let mut drawn = Drawn::default(); // kept with the call
/// budget.call_started(now);
/// // The first attempt failed, in a way that is retried on:
/// budget.attempt_failed(now);
/// let end = if budget.withdraw(now, Some(Outcome::Error), &mut drawn) {
///     // … one more attempt, which succeeds
///     Outcome::Success
/// } else {
///     Outcome::Error
/// };
/// budget.call_ended(now, end, drawn);
/// ```
#[derive(Clone, Debug)]
pub struct RetryBudget(Kind);

#[derive(Clone, Debug)]
#[repr(u8)] // quicker to tell apart than by unused values of a field
enum Kind {
    Ratio(Ratio),
    Tokens(Tokens),
    Grpc(Grpc),
    Aws(Aws),
    Envoy(Envoy),
    FailureRate(FailureRate),
}

/// The state of a call in a budget, to be kept from its start to its end. Must not be used with another budget.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Drawn(u8);

impl Drawn {
    /// Two bits: how the AWS quota paid for the last retry.
    const PAID: u8 = 0b0011;
    /// A further attempt of this call counts among those in flight.
    const RETRYING: u8 = 0b0100;
    /// The call waits, and does not count among those in flight.
    const PAUSED: u8 = 0b1000;

    /// For a frame; below 16.
    pub(crate) const fn bits(self) -> u8 {
        self.0
    }

    pub(crate) const fn from_bits(bits: u8) -> Self {
        Self(bits)
    }

    /// Sets the flag; `false` if it was set already.
    fn set(&mut self, flag: u8) -> bool {
        let new = self.0 & flag == 0;
        self.0 |= flag;
        new
    }

    /// Clears the flag; `false` if it was clear already.
    fn clear(&mut self, flag: u8) -> bool {
        let was = self.0 & flag != 0;
        self.0 &= !flag;
        was
    }
}

impl RetryBudget {
    /// Creates a budget in its initial state: without deposits, with all tokens, and without calls.
    pub fn new(config: config::RetryBudget) -> Self {
        use config::RetryBudget as Config;
        Self(match config {
            Config::Ratio {
                ratio,
                min_per_second,
                ttl,
                depositors,
            } => Kind::Ratio(Ratio::new(depositors, ratio, min_per_second, ttl)),
            Config::Tokens {
                capacity,
                cost,
                refund,
                deposit,
            } => Kind::Tokens(Tokens::new(capacity, cost, refund, deposit)),
            Config::Grpc {
                max_tokens,
                token_ratio,
            } => Kind::Grpc(Grpc::new(max_tokens, token_ratio)),
            Config::Aws {
                capacity,
                cost,
                timeout_cost,
                throttled_cost,
            } => Kind::Aws(Aws::new(capacity, [cost, timeout_cost, throttled_cost])),
            Config::Envoy {
                share,
                min_concurrency,
            } => Kind::Envoy(Envoy::new(share, min_concurrency)),
            Config::FailureRate { most, window } => {
                Kind::FailureRate(FailureRate::new(most, window))
            }
        })
    }

    /// A call starts, and with it its first attempt.
    #[inline(always)]
    pub fn call_started(&mut self, now: Instant) {
        match &mut self.0 {
            Kind::Ratio(budget) => budget.deposit(now, Depositors::Calls),
            Kind::Envoy(budget) => budget.call_started(),
            Kind::Tokens(budget) => budget.call_started(),
            Kind::FailureRate(budget) => budget.call_started(now),
            Kind::Grpc(_) | Kind::Aws(_) => {}
        }
    }

    /// An attempt has failed with an outcome that is retried (`retry_on`, `hedge_on`), or its server forbids
    /// retries. To be reported before another attempt is requested, and also if none is.
    #[inline]
    pub fn attempt_failed(&mut self, now: Instant) {
        match &mut self.0 {
            Kind::Grpc(budget) => budget.failed(),
            Kind::FailureRate(budget) => budget.failed(now),
            _ => {}
        }
    }

    /// Requests a further attempt for a call; returns `false` if the budget is exhausted, which then remains
    /// unchanged.
    ///
    /// `failure` is the callee's failure that the attempt retries; `None` for an attempt without such a
    /// failure: a hedge, or a retry after a refusal by the caller's own limits.
    pub fn withdraw(&mut self, now: Instant, failure: Option<Outcome>, drawn: &mut Drawn) -> bool {
        match &mut self.0 {
            Kind::Ratio(budget) => budget.withdraw(now),
            Kind::Tokens(budget) => budget.withdraw(),
            Kind::Grpc(budget) => budget.is_above_threshold(),
            Kind::Aws(budget) => budget.withdraw(failure, drawn),
            Kind::Envoy(budget) => budget.withdraw(drawn),
            Kind::FailureRate(budget) => budget.is_below(now),
        }
    }

    /// The call has no attempt in flight, as it backs off. Only used by Envoy's budget, which counts the calls
    /// in flight; without it, a call counts until its end.
    pub fn pause(&mut self, drawn: &mut Drawn) {
        if let Kind::Envoy(budget) = &mut self.0 {
            budget.pause(drawn);
        }
    }

    /// The call continues after a [`pause`](Self::pause).
    pub fn resume(&mut self, drawn: &mut Drawn) {
        if let Kind::Envoy(budget) = &mut self.0 {
            budget.resume(drawn);
        }
    }

    /// A call has ended at `now`, from which the deposit of a success counts.
    #[inline(always)]
    pub fn call_ended(&mut self, now: Instant, outcome: Outcome, drawn: Drawn) {
        match &mut self.0 {
            Kind::Ratio(budget) if outcome.is_success() => {
                budget.deposit(now, Depositors::Successes)
            }
            Kind::Tokens(budget) if outcome.is_success() => budget.success(),
            Kind::Grpc(budget) if outcome.is_success() => budget.succeeded(),
            Kind::Aws(budget) if outcome.is_success() => budget.success(drawn),
            Kind::Envoy(budget) => budget.call_ended(drawn),
            Kind::Ratio(_)
            | Kind::Tokens(_)
            | Kind::Grpc(_)
            | Kind::Aws(_)
            | Kind::FailureRate(_) => {}
        }
    }

    /// A call was given up without an outcome.
    pub fn call_given_up(&mut self, drawn: Drawn) {
        if let Kind::Envoy(budget) = &mut self.0 {
            budget.call_ended(drawn);
        }
    }

    /// What is left: retries for a ratio (with its reserve) and for Envoy's concurrency, tolerated failures for
    /// a failure rate, and tokens for the others.
    pub fn balance(&mut self, now: Instant) -> f64 {
        match &mut self.0 {
            Kind::Ratio(budget) => budget.balance(now),
            Kind::Tokens(budget) => budget.balance(),
            Kind::Grpc(budget) => budget.balance(),
            Kind::Aws(budget) => budget.balance(),
            Kind::Envoy(budget) => budget.balance(),
            Kind::FailureRate(budget) => budget.balance(now),
        }
    }

    /// Whether the number of tokens is within its bounds.
    #[cfg(test)]
    pub(crate) fn is_sound(&self) -> bool {
        match &self.0 {
            Kind::Tokens(budget) => budget.is_sound(),
            Kind::Grpc(budget) => budget.is_sound(),
            Kind::Aws(budget) => budget.is_sound(),
            Kind::Ratio(_) | Kind::Envoy(_) | Kind::FailureRate(_) => true,
        }
    }

    /// Whether no call is counted any more.
    #[cfg(test)]
    pub(crate) fn is_idle(&self) -> bool {
        match &self.0 {
            Kind::Envoy(budget) => budget.is_idle(),
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests;
