//! `tower`: its retry budget, around retries with our back-offs.
//!
//! `TpsBudget` reads tokio's clock. So each layer has a paused tokio runtime, which runs no tasks: its clock is moved to
//! the time of the pipeline before each call of the crate.

use crate::settings::{refuse_if, retry, word};
use clock::{Duration, Instant};
use policy::Outcome;
use policy::config::{CustomConfig, Jitter, RetryBudget, RetryConfig};
use policy::custom::{Admit, Custom, Record};
use std::cell::Cell;
use std::fmt;
use std::future::Future;
use std::pin::pin;
use std::task::{Context, Waker};
use tokio::runtime::{Builder, Runtime};
use tower::retry::budget::{Budget, TpsBudget};

/// `retry` with a budget of a `ratio`. With `with: {deposit: call}`, every call adds to the budget, not every success.
pub(crate) fn make(config: &CustomConfig) -> Result<Box<dyn Custom>, String> {
    let retry = retry(config)?;
    config.settings.only(&["deposit"])?;
    refuse_if(
        retry.throttled_initial.is_some(),
        "`throttled_initial`: its delays do not depend on the failure",
    )?;
    refuse_if(
        matches!(retry.jitter, Jitter::Decorrelated | Jitter::Polly),
        "`jitter`: it has none that depends on the last delay",
    )?;
    let Some(RetryBudget::Ratio {
        ratio,
        min_per_second,
        ttl,
        ..
    }) = retry.budget
    else {
        return Err("`budget`: it has `ratio` only".into());
    };
    let seconds = Duration::from_secs(1)..=Duration::from_secs(60);
    refuse_if(
        !seconds.contains(&ttl) || !ttl.as_nanos().is_multiple_of(clock::SECOND),
        "`ttl` is 1 to 60 whole seconds",
    )?;
    let reserve = min_per_second as u32;
    refuse_if(
        f64::from(reserve) != min_per_second || reserve > MAX_PER_SECOND,
        "`min_per_second` is a whole number, at most a million",
    )?;
    refuse_if(
        ratio > 0.0 && ratio < MIN_RATIO,
        "`ratio` is 0 or at least one in a million",
    )?;
    let deposits = match word(&config.settings, "deposit", &["success", "call"])? {
        "call" => Deposits::Call,
        _ => Deposits::Success,
    };
    let settings = Settings {
        retry: retry.clone(),
        ttl,
        reserve,
        ratio: ratio as f32,
        deposits,
    };
    Ok(Box::new(Retry::new(settings)?))
}

/// tower accepts more, but then overflows.
const MAX_PER_SECOND: u32 = 1_000_000;
const MIN_RATIO: f64 = 1e-6;

#[derive(Clone, Debug)]
struct Settings {
    retry: RetryConfig,
    ttl: Duration,
    reserve: u32,
    ratio: f32,
    deposits: Deposits,
}

/// What adds to the budget.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Deposits {
    /// Each successful call, as in tower's documentation.
    Success,
    /// Each call, as in Finagle.
    Call,
}

#[derive(Debug)]
struct Retry {
    settings: Settings,
    budget: TpsBudget,
    clock: Paused,
}

impl Retry {
    fn new(settings: Settings) -> Result<Self, String> {
        let clock = Paused::new()?;
        let budget = clock.at(Instant::ZERO, || {
            TpsBudget::new(settings.ttl.into(), settings.reserve, settings.ratio)
        });
        Ok(Self {
            settings,
            budget,
            clock,
        })
    }

    fn deposit(&self, now: Instant, when: Deposits) {
        if self.settings.deposits == when {
            self.clock.at(now, || self.budget.deposit());
        }
    }
}

impl Custom for Retry {
    fn admit(&mut self, now: Instant, _: &mut u64, _: &mut dyn FnMut() -> u64) -> Admit {
        self.deposit(now, Deposits::Call);
        Admit::Pass
    }

    /// `call` counts the retries.
    fn record(
        &mut self,
        now: Instant,
        call: &mut u64,
        outcome: Outcome,
        mut random: &mut dyn FnMut() -> u64,
    ) -> Record {
        if outcome.is_success() {
            self.deposit(now, Deposits::Success);
            return Record::End(outcome);
        }
        let RetryConfig {
            attempts, retry_on, ..
        } = self.settings.retry;
        let again = retry_on.contains(outcome) && *call + 1 < u64::from(attempts);
        if !again || !self.clock.at(now, || self.budget.withdraw()) {
            return Record::End(outcome);
        }
        *call += 1;
        let n = *call as u32;
        Record::Again(self.settings.retry.delay(n, &mut 0, &mut random))
    }

    /// A new one in the initial state: the crate's budget cannot be copied.
    fn boxed_clone(&self) -> Box<dyn Custom> {
        let copy = Self::new(self.settings.clone());
        Box::new(copy.expect("there was a runtime before"))
    }
}

/// A paused clock of tokio.
struct Paused {
    /// `None` only while it is dropped.
    runtime: Option<Runtime>,
    now: Cell<Instant>,
}

impl Paused {
    fn new() -> Result<Self, String> {
        let runtime = Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .map_err(|error| format!("a runtime for its clock cannot be made: {error}"))?;
        Ok(Self {
            runtime: Some(runtime),
            now: Cell::new(Instant::ZERO),
        })
    }

    /// Calls the crate at this time of the pipeline.
    fn at<R>(&self, now: Instant, call: impl FnOnce() -> R) -> R {
        let _entered = self.runtime.as_ref().map(Runtime::enter);
        let ahead = now.since(self.now.get());
        if !ahead.is_zero() {
            self.now.set(now);
            // The first poll moves the clock. Further ones would let tasks run, and there are none.
            let moved = pin!(tokio::time::advance(ahead.into()));
            let _ = moved.poll(&mut Context::from_waker(Waker::noop()));
        }
        call()
    }
}

impl Drop for Paused {
    fn drop(&mut self) {
        // Dropping a runtime blocks, which is not allowed within another one.
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

impl fmt::Debug for Paused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.now.get())
    }
}
