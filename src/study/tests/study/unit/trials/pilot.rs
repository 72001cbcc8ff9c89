//! Tests of `trials::pilot`.

use clock::{Duration, Instant};
use cluster::Counters;
use policy::Outcome;
use trials::pilot::*;

/// One request per millisecond, with a latency of `latency(i)` nanoseconds.
fn found(requests: u64, latency: impl Fn(u64) -> u64) -> Warmup {
    let end = Instant::from_nanos(requests * 1_000_000);
    let mut counters = Counters::new(1, 2, 0);
    keep_latencies(&mut counters);
    for i in 0..requests {
        let started = Instant::from_nanos(i * 1_000_000);
        let ended = started + Duration::from_nanos(latency(i));
        counters.call_ended(ended, 0, started, Outcome::Success);
        counters.call_ended(ended, 1, started, Outcome::Success);
    }
    find_warmup(end, &counters, ["shoppers"])
}

/// Noise of 0..1000 ns.
fn noise(i: u64) -> u64 {
    i.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 54
}

#[test]
fn the_transient_is_cut_where_it_ends() {
    let warmup = found(10_000, |i| {
        noise(i) + if i < 2_000 { 500_000 } else { 1_000 }
    });
    assert_eq!(warmup.warnings, [] as [String; 0]);
    let ms = warmup.length.as_millis_f64();
    assert!((1999.0..2050.0).contains(&ms), "cut at {ms} ms");
}

#[test]
fn a_long_series_is_cut_as_exactly_as_its_batches_allow() {
    let warmup = found(400_000, |i| {
        noise(i) + if i < 100_000 { 500_000 } else { 1_000 }
    });
    let seconds = warmup.length.as_secs_f64();
    assert!((99.99..100.5).contains(&seconds), "cut at {seconds} s");
}

#[test]
fn a_series_that_never_settles_gives_a_warning() {
    let warmup = found(1_000, |i| i * 1_000);
    assert_eq!(warmup.length, Duration::from_nanos(500_000_000));
    assert!(warmup.warnings[0].contains("`shoppers` had not settled"));
}

#[test]
fn a_handful_of_requests_is_not_judged() {
    let warmup = found(40, |i| i * 1_000);
    assert_eq!(warmup.length, Duration::ZERO);
    assert!(warmup.warnings[0].contains("too few responses"));
}
