//! Requests that are still waiting at the end of a run, and would have failed or been slow in a longer one.
//!
//! Most runs end with a few requests in flight, which have no significance. Those that have waited for twice as long
//! as any answer took count as unanswered. If there is a backlog, because more requests arrive than are
//! answered, the answers get slower and slower: then those that have waited for longer than the mean answer
//! count.

use clock::{Duration, Instant};
use stats::Histogram;

/// Fewer requests than this, or than this share of all, are no backlog.
const MIN_WAITING: usize = 10;
const MIN_SHARE: f64 = 0.01;
/// By Little's law, the requests in flight are those that arrive in the time of a mean answer. A queue that
/// grows all the time has twice as many.
const PILE: f64 = 1.5;
/// A stable queue near its capacity can hold this many times the root of all arrivals, by chance.
const BY_CHANCE: f64 = 3.0;
/// A user does not hang before having waited for this share of the measured time.
const OF_RUN: f64 = 0.1;
/// Ages that agree in so many binary digits, or within 3 %, are judged together: millions may wait.
const AGE_BITS: u32 = 5;

/// The requests of a workload that count as unanswered.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Unanswered {
    pub(crate) count: u64,
    /// When the last of them was issued. All that were issued before and have not ended count, too.
    last: Option<Instant>,
}

impl Unanswered {
    pub(crate) fn add(&mut self, issued: Instant) {
        self.count += 1;
        self.last = self.last.max(Some(issued));
    }

    /// Whether a request counts that was issued then and has not ended.
    pub(crate) fn includes(&self, issued: Instant) -> bool {
        self.last.is_some_and(|last| issued <= last)
    }
}

/// Given how long requests have waited, those that count as unanswered. `answered` has the latencies of all
/// answers in this many seconds, in which `issued` requests were issued.
pub(crate) fn unanswered(
    mut waited: Vec<Duration>,
    answered: &Histogram,
    issued: u64,
    seconds: f64,
) -> Vec<Duration> {
    let mean_s = answered.mean().unwrap_or(0.0) / 1e9;
    let usual = issued as f64 * mean_s / seconds;
    let least = (MIN_SHARE * issued as f64).max(BY_CHANCE * (issued as f64).sqrt());
    let piles_up = waited.len() >= MIN_WAITING && waited.len() as f64 > (PILE * usual).max(least);
    let longest = match answered.max() {
        _ if piles_up => Duration::from_secs_f64(mean_s),
        Some(longest) => Duration::from_nanos(longest).saturating_mul(2),
        // A run that ends before its first answer does not show how long an answer takes.
        None => Duration::MAX,
    };
    waited.retain(|waited| *waited > longest);
    waited
}

/// Of the ages of unanswered requests, those that count as latencies. Only successes have a latency, so a request is left
/// out if most of those that took as long have failed, as they do when a timeout ends them.
pub(crate) fn may_succeed(
    mut ages: Vec<Duration>,
    succeeded: &Histogram,
    failed: &Histogram,
) -> Vec<Duration> {
    let rounded = |age: &Duration| {
        let dropped = age.as_nanos().max(1).ilog2().saturating_sub(AGE_BITS);
        age.as_nanos() >> dropped << dropped
    };
    ages.sort_unstable();
    let alike = ages.chunk_by(|one, other| rounded(one) == rounded(other));
    let likely = alike.filter(|ages| {
        let shorter = rounded(&ages[0]).saturating_sub(1);
        failed.count_above(shorter) <= succeeded.count_above(shorter)
    });
    likely.flatten().copied().collect()
}

/// How many of the requests that were issued at these times, in the warm-up or after it, hang at the end.
pub(crate) fn hanging(
    issued: &[Instant],
    answered: &Histogram,
    (from, end): (Instant, Instant),
) -> u64 {
    let longest = Duration::from_nanos(answered.max().unwrap_or(0)).saturating_mul(2);
    let longest = longest.max(end.since(from).mul_f64(OF_RUN));
    issued.iter().filter(|at| end.since(**at) > longest).count() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    fn answers(times: impl Iterator<Item = u64>) -> Histogram {
        let mut answered = Histogram::default();
        times.for_each(|time| answered.record(ms(time).as_nanos()));
        answered
    }

    #[test]
    fn requests_in_flight_are_no_failures() {
        // 100 a second that take 100 ms: ten are on their way.
        let answered = answers((0..5_990).map(|_| 100));
        let waited = (0..10).map(|n| ms(10 * n)).collect();
        assert_eq!(unanswered(waited, &answered, 6_000, 60.0), []);
        // One a minute, in a run that ends before the answer.
        let none = Histogram::default();
        assert_eq!(unanswered(vec![ms(5)], &none, 1, 60.0), []);
    }

    #[test]
    fn a_request_that_waits_longer_than_any_answer_took_is_not_answered() {
        let answered = answers((0..1_000).map(|_| 10));
        let waited = vec![ms(3), ms(500)];
        assert_eq!(unanswered(waited, &answered, 1_002, 60.0), [ms(500)]);
    }

    /// 200 a second come to a server of 100 a second: after a minute, 6,000 wait for up to 30 s, and the answers took
    /// 15 s in the mean.
    #[test]
    fn half_of_a_queue_that_grows_all_the_time_is_not_answered() {
        let answered = answers((0..6_000).map(|n| 5 * n));
        let waited = (0..6_000).map(|n| ms(5 * n)).collect();
        let found = unanswered(waited, &answered, 12_000, 60.0);
        assert!((2_990..=3_010).contains(&found.len()), "{}", found.len());
    }

    #[test]
    fn where_nothing_is_answered_all_that_wait_count() {
        let waited = (1..=600).map(|n| ms(100 * n)).collect();
        let found = unanswered(waited, &Histogram::default(), 600, 60.0);
        assert_eq!(found.len(), 600);
    }
}
