//! The numbers that requests may have.

use crate::Error;
use std::ops::RangeInclusive;

/// Replications, where one is enough.
pub(crate) const REPLICATIONS: RangeInclusive<i64> = 1..=1_000_000;
/// Replications, where an interval is needed.
pub(crate) const REPLICATIONS_FOR_INTERVAL: RangeInclusive<i64> = 2..=1_000_000;
/// Replications of each model that a fit tries.
pub(crate) const FIT_REPLICATIONS: RangeInclusive<i64> = 2..=10_000;
/// Settings that a tuning tries.
pub(crate) const SETTINGS: RangeInclusive<i64> = 1..=2_000;
/// Parts of a run.
pub(crate) const PARTS: RangeInclusive<i64> = 1..=10_000;
/// Traced requests of each kind.
pub(crate) const TRACES: RangeInclusive<i64> = 0..=1000;
/// Extra loads of a latency curve.
pub(crate) const CURVE_POINTS: RangeInclusive<i64> = 0..=1000;
/// Loads at which recovery is tried.
pub(crate) const STABILITY_POINTS: RangeInclusive<i64> = 1..=1000;
/// Faults that happen together.
pub(crate) const FAULTS_IN_A_SET: RangeInclusive<i64> = 1..=6;
/// Services of a synthetic model.
pub(crate) const SERVICES: RangeInclusive<i64> = 1..=10_000;
/// Workers of an imported service.
pub(crate) const WORKERS: RangeInclusive<i64> = 1..=u32::MAX as i64;

/// Refuses a number of a request that is out of its range.
pub(crate) fn check(
    key: &str,
    number: impl Into<Option<u32>>,
    range: RangeInclusive<i64>,
) -> Result<(), Error> {
    match number.into() {
        Some(number) if !range.contains(&number.into()) => {
            let (min, max) = range.into_inner();
            Err(Error::input(format!("must be from {min} to {max}, not {number}")).of_key(key))
        }
        _ => Ok(()),
    }
}
