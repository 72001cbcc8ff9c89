//! A sequential rule for the number of replications.

/// The total number of replications at which to check the interval again; `None` when `half_width` is at most
/// `target`.
///
/// An interval that is checked after every replication stops too early: an underestimated variance
/// stops the rule, an overestimated one does not (Chow and Robbins 1965; Law and Kelton 1982,
/// "Confidence intervals for steady-state simulations II"). So there are few checks: the next one
/// is at the number that the current variance requires, `now · (half/target)²`, but after at least a quarter
/// more than now, and at most twice as many.
pub fn next_check(half_width: f64, target: f64, now: u32) -> Option<u32> {
    if half_width <= target {
        return None;
    }
    let ratio = half_width / target;
    let needed = (f64::from(now) * ratio * ratio).ceil();
    let needed = needed.min(f64::from(u32::MAX)) as u32;
    let least = now.saturating_add((now / 4).max(2));
    Some(needed.clamp(least, now.saturating_mul(2).max(least)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_next_check_follows_from_the_variance_within_bounds() {
        assert_eq!(next_check(1.0, 1.0, 8), None);
        assert_eq!(next_check(1.01, 1.0, 100), Some(125));
        assert_eq!(next_check(1.25, 1.0, 100), Some(157));
        assert_eq!(next_check(40.0, 1.0, 100), Some(200));
        assert_eq!(next_check(40.0, 1.0, 2), Some(4));
        assert_eq!(next_check(40.0, 0.0, 10), Some(20));
        assert_eq!(next_check(f64::INFINITY, 1.0, u32::MAX), Some(u32::MAX));
    }
}
