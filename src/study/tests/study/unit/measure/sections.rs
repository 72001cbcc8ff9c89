//! Tests of `measure::sections`.

use clock::{Duration, Instant};
use measure::figures::call::CallCounts;
use measure::schedule::Schedule;
use measure::sections::*;
use proptest::prelude::*;
use stats::{BATCHES, Histogram};

fn schedule(seconds: u64, warmup_ms: u64) -> Schedule {
    crate::unit::testing::schedule(
        Duration::from_secs(seconds),
        Duration::from_nanos(warmup_ms * 1_000_000),
    )
}

/// Runs the windows of a schedule; in the i-th, i calls are made and one of i ns succeeds.
fn window(schedule: &Schedule) -> Option<Sectioned> {
    let mut sections = Sections::of(schedule, 1)?;
    let mut edge = CallCounts::default();
    for i in 1..=schedule.windows() as u64 {
        edge.calls += i;
        let mut histogram = Histogram::default();
        histogram.record(i);
        let totals = || Totals {
            edges: vec![edge],
            services: vec![],
        };
        let end = Instant::from_nanos(i * schedule.window.as_nanos()).min(schedule.end);
        sections.pass(end, totals, [&histogram].into_iter());
    }
    sections.finish()
}

#[test]
fn sections_by_hand() {
    // 120 windows of 500 ms, 20 of them warm-up: 100 fine ones, five of which make a section.
    let found = window(&schedule(60, 10_000)).unwrap();
    assert_eq!((found.coarse.len(), found.finer.len()), (20, 100));
    assert_eq!((found.seconds, found.finer[0].seconds), (2.5, 0.5));
    let first = &found.coarse[0];
    assert_eq!(first.edges[0].calls, 21 + 22 + 23 + 24 + 25);
    assert_eq!(first.latencies[0].unwrap().max, 25e-6);
    assert_eq!(found.coarse[19].latencies[0].unwrap().mean, 118e-6);
    assert_eq!(found.finer[99].edges[0].calls, 120);
}

#[test]
fn a_short_run_has_no_sections() {
    assert!(window(&schedule(60, 40_000)).is_some());
    assert_eq!(window(&schedule(60, 40_001)), None);
}

#[test]
fn a_run_that_is_cut_short_has_none() {
    let schedule = schedule(60, 0);
    let mut sections = Sections::of(&schedule, 0).unwrap();
    for i in 1..100 {
        let end = Instant::from_nanos(i * schedule.window.as_nanos());
        sections.pass(end, Totals::default, std::iter::empty());
    }
    assert_eq!(sections.finish(), None);
}

proptest! {
    #[test]
    fn sections_are_equal_and_end_with_the_last_whole_window(seconds in 1..5000u64, share in 0..600u64) {
        let schedule = schedule(seconds, seconds * share);
        let Some(found) = window(&schedule) else {
            let length = schedule.end.as_nanos() - schedule.warmup_end.as_nanos();
            prop_assert!(length < (2 * BATCHES as u64 + 1) * schedule.window.as_nanos());
            return Ok(());
        };
        let (coarse, finer) = (found.coarse.len(), found.finer.len());
        prop_assert!((BATCHES..2 * BATCHES).contains(&coarse), "{coarse}");
        prop_assert!(finer % coarse == 0 && finer >= 2 * coarse, "{finer}");
        let last = schedule.end.as_nanos() / schedule.window.as_nanos();
        let calls = |sections: &[Section]| sections.iter().map(|s| s.edges[0].calls).sum::<u64>();
        let all = calls(&found.coarse);
        prop_assert_eq!(all, calls(&found.finer));
        // Windows first..=last have first + … + last calls.
        let windows = (found.seconds / schedule.window.as_secs_f64()).round() as u64 * coarse as u64;
        let first = last + 1 - windows;
        prop_assert_eq!(all, (first + last) * windows / 2);
        let begin = (first - 1) * schedule.window.as_nanos();
        prop_assert!(begin >= schedule.warmup_end.as_nanos());
        let cut_off = (begin - schedule.warmup_end.as_nanos()) as f64 / 1e9;
        prop_assert!(cut_off < 2.0 * found.seconds, "{cut_off}");
    }
}
