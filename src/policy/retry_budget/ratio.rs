//! Finagle's `RetryBudget.scala` (and tower's `TpsBudget`): calls, or only those that succeed, make deposits,
//! and retries withdraw them. Both expire after some time, and a reserve is always available.

use crate::config::Depositors;
use crate::slices::Slices;
use clock::{Duration, Instant};

#[derive(Clone, Debug)]
pub(super) struct Ratio {
    /// Which calls make deposits.
    depositors: Depositors,
    /// The amount of a deposit, in fractions of [`ONE`] retry.
    deposit: i64,
    /// What can be withdrawn beyond the deposits.
    reserve: i64,
    /// Deposits minus withdrawals, over the last time-to-live.
    balance: Slices<i64>,
}

/// One retry in fixed point: sums are exact in any order, and hold the deposits of 5 × 10^11 calls.
const ONE: i64 = 1 << 24;

/// The steps in which deposits are forgotten, as many as in Finagle.
const STEPS: u32 = 10;

impl Ratio {
    pub(super) fn new(
        depositors: Depositors,
        ratio: f64,
        min_per_second: f64,
        ttl: Duration,
    ) -> Self {
        Self {
            depositors,
            // Rounded up, so that ten calls at 0.1 are worth one retry; too high by at most 2^-24.
            deposit: (ratio.max(0.0) * ONE as f64).ceil() as i64,
            // At most half of the range, so that sums cannot overflow.
            reserve: ((min_per_second.max(0.0) * ttl.as_secs_f64() * ONE as f64) as i64)
                .min(i64::MAX / 2),
            balance: Slices::new(ttl, STEPS),
        }
    }

    #[inline]
    pub(super) fn deposit(&mut self, now: Instant, depositors: Depositors) {
        if self.depositors == depositors {
            self.balance.add(now, self.deposit);
        }
    }

    pub(super) fn withdraw(&mut self, now: Instant) -> bool {
        let enough = self.balance.sum(now) + self.reserve >= ONE;
        if enough {
            self.balance.add(now, -ONE);
        }
        enough
    }

    pub(super) fn balance(&mut self, now: Instant) -> f64 {
        (self.balance.sum(now) + self.reserve) as f64 / ONE as f64
    }
}
