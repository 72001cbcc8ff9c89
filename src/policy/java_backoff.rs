//! The pauses of Resilience4j, Spring Retry and Spring Framework. All three count whole milliseconds, and apply the
//! maximum after the jitter.

use crate::config::{Backoff, Jitter, RetryLibrary};
use clock::Duration;

const MILLISECOND: u64 = 1_000_000;
/// Spring Retry's maximum unless one above the first pause is set (`BackOffPolicyBuilder.java`).
const SPRING_RETRY_MAX_MS: f64 = 30_000.0;

/// The pause before retry `n` (from 1). `None` for settings that these libraries do not have.
#[inline(never)]
pub(crate) fn delay(
    backoff: Backoff,
    jitter: Jitter,
    library: RetryLibrary,
    n: u32,
    random: &mut dyn FnMut() -> u64,
) -> Option<Duration> {
    if matches!(
        library,
        RetryLibrary::Haproxy | RetryLibrary::Istio | RetryLibrary::Finagle
    ) {
        return None;
    }
    let (initial, factor, max) = match backoff {
        Backoff::Constant(pause) => (pause, 1.0, Duration::MAX),
        Backoff::Exponential {
            initial,
            factor,
            max,
        } => (initial, factor, max),
        Backoff::Linear { .. } => return None,
    };
    let ratio = match jitter {
        Jitter::None | Jitter::UpToNext => 0.0,
        Jitter::Ratio(ratio) => ratio,
        _ => return None,
    };
    if initial.is_zero() || initial.as_nanos() % MILLISECOND != 0 {
        return None;
    }
    let has_max = initial < max && max < Duration::MAX;
    let [initial, mut max] = [initial, max].map(|time| (time.as_nanos() / MILLISECOND) as f64);
    if library == RetryLibrary::SpringRetry && !has_max && !matches!(backoff, Backoff::Constant(_))
    {
        max = SPRING_RETRY_MAX_MS;
    }
    let grown = (1..n).fold(initial, |pause, _| (pause * factor).trunc());
    let capped = grown.min(max);
    // As many bits as Java's `float` or `double` has.
    let mut uniform = |bits: u32| (random() >> (64 - bits)) as f64 / (1u64 << bits) as f64;
    let millis = match library {
        // `ExponentialRandomBackOffPolicy.java`
        _ if jitter == Jitter::UpToNext => capped * (1.0 + uniform(24) * (factor - 1.0)),
        _ if ratio == 0.0 => capped,
        // `ExponentialBackOff.java`
        RetryLibrary::SpringFramework => {
            let spread = (ratio * initial).round() * (capped / initial).trunc();
            let (low, high) = ((capped - spread).max(initial), (capped + spread).min(max));
            low + (uniform(53) * (high - low)).trunc()
        }
        // `IntervalFunction.java`
        _ => {
            let (low, high) = (grown - ratio * grown, grown + ratio * grown);
            (low + uniform(53) * (high - low + 1.0)).max(1.0)
        }
    };
    Some(Duration::from_nanos(
        (millis.min(max) as u64).saturating_mul(MILLISECOND),
    ))
}
