use clock::{Duration, Instant};
use cluster::Counters;
use cluster::{Observer, Tick};
use measure::figures::call::CallCounts;
use measure::figures::service::ServiceTotals;
use measure::recorder::*;
use measure::windows::Windowed;
use policy::Outcome;
use proptest::prelude::*;
use stormglass_study::Progress;

const MS: u64 = 1_000_000;

fn at(ns: u64) -> Instant {
    Instant::from_nanos(ns)
}

/// The facts that the simulation reports.
#[derive(Clone, Debug)]
enum Fact {
    Started(usize),
    Sent(usize, u64),
    Ended(usize, u64, Outcome),
    Arrived,
    Refused,
    Served(u64),
    Completed,
    Queue(u32),
    Busy(u32),
    Wasted(u64),
    Open(usize, (u32, u32)),
    Fault(usize, bool),
}

/// Reports the facts like the simulation does: the ticks that were requested, then the facts.
fn tell(recorder: &mut Recorder, counters: &mut Counters, facts: &[(u64, Fact)]) {
    let mut next = Instant::ZERO;
    for (time, fact) in facts {
        let now = at(*time);
        while now >= next {
            let Tick::At(then) = recorder.tick(next.max(Instant::ZERO), counters) else {
                return;
            };
            assert!(then > next, "a tick asks for the past");
            next = then;
        }
        match *fact {
            Fact::Started(edge) => counters.call_started(now, edge),
            Fact::Sent(edge, started) => counters.attempt_sent(now, edge, at(started)),
            Fact::Ended(edge, started, outcome) => {
                counters.call_ended(now, edge, at(started), outcome)
            }
            Fact::Arrived => counters.arrived(now, 0),
            Fact::Refused => counters.refused(now, 0),
            Fact::Served(arrived) => counters.served(now, 0, at(arrived)),
            Fact::Completed => counters.completed(now, 0),
            Fact::Queue(length) => counters.queue_length(now, 0, length),
            Fact::Busy(busy) => counters.busy_workers(now, 0, busy),
            Fact::Wasted(time) => counters.wasted(now, 0, Duration::from_nanos(time)),
            Fact::Open(edge, (before, after)) => {
                counters.breakers(now, edge, (before, 0), (after, 1))
            }
            Fact::Fault(fault, active) => recorder.fault(now, fault, active),
        }
    }
}

/// One workload (edge 0), one call between services (edge 1, with a breaker), one service; a run
/// of 200 ms in windows of 1 ms.
fn measure(warmup: u64, facts: &[(u64, Fact)]) -> Measured {
    let progress = Progress::new();
    let schedule = crate::unit::testing::schedule(
        Duration::from_nanos(200 * MS),
        Duration::from_nanos(warmup),
    );
    assert_eq!(schedule.window, Duration::from_nanos(MS));
    let mut recorder = Recorder::new(
        schedule,
        Windowed::ALL,
        [1, 1, 0],
        &[false, true],
        &progress,
    );
    let mut counters = Counters::new(1, 2, 1);
    counters.measure_from(at(warmup));
    tell(&mut recorder, &mut counters, facts);
    let measured = recorder.finish(at(200 * MS), &mut counters);
    assert_eq!(progress.simulated(), Duration::from_nanos(200 * MS));
    measured
}

#[test]
fn calls_count_when_they_began_after_the_warm_up() {
    let measured = measure(
        100 * MS,
        &[
            (99 * MS, Fact::Started(0)),
            (99 * MS, Fact::Sent(0, 99 * MS)),
            (100 * MS, Fact::Started(0)),
            (100 * MS, Fact::Sent(0, 100 * MS)),
            (101 * MS, Fact::Sent(0, 99 * MS)),
            (101 * MS, Fact::Sent(0, 100 * MS)),
            (102 * MS, Fact::Ended(0, 99 * MS, Outcome::Success)),
            (150 * MS, Fact::Started(0)),
            (150 * MS + 7, Fact::Ended(0, 100 * MS, Outcome::Degraded)),
        ],
    );
    let edge = measured.edges[0];
    assert_eq!((edge.calls, edge.attempts), (2, 2));
    assert_eq!(edge.ended, [0, 1, 0, 0, 0, 0, 0, 0]);
    assert_eq!(measured.observed.seconds, 0.1);
    // There is one latency, that of the request that was issued at the end of the warm-up.
    assert_eq!(
        (
            measured.pooled.latencies[0].count(),
            measured.pooled.latencies[0].max()
        ),
        (1, Some(50 * MS + 7))
    );
}

#[test]
fn a_request_belongs_to_the_window_in_which_it_ended() {
    let measured = measure(
        100 * MS,
        &[
            (0, Fact::Started(0)),
            (3 * MS, Fact::Ended(0, 0, Outcome::Success)),
            (4 * MS - 1, Fact::Started(0)),
            (4 * MS, Fact::Ended(0, 4 * MS - 1, Outcome::Timeout)),
        ],
    );
    let rows = &measured.pooled.windows.workloads[0];
    assert_eq!(rows.len(), 200);
    assert_eq!((rows[0].issued, rows[3].issued, rows[4].issued), (1, 1, 0));
    assert_eq!(rows[3].ended, [1, 0, 0, 0, 0, 0, 0, 0]);
    assert_eq!(rows[4].ended, [0, 0, 1, 0, 0, 0, 0, 0]);
    assert_eq!(
        (rows[3].quantiles, rows[3].measured),
        ([(3 * MS).into(); 5], 1)
    );
    assert_eq!(rows[4].measured, 0);
    assert!(
        measured.pooled.latencies[0].is_empty(),
        "all of it was warm-up"
    );
}

#[test]
fn a_service_is_averaged_over_the_time_after_warm_up() {
    let measured = measure(
        100 * MS,
        &[
            (10 * MS, Fact::Queue(9)),
            (90 * MS, Fact::Queue(2)),
            (90 * MS, Fact::Busy(1)),
            (95 * MS, Fact::Arrived),
            (110 * MS, Fact::Queue(4)),
            (115 * MS, Fact::Arrived),
            (120 * MS, Fact::Queue(0)),
            (120 * MS, Fact::Served(95 * MS)),
            (121 * MS, Fact::Served(115 * MS)),
            (130 * MS, Fact::Refused),
            (140 * MS, Fact::Busy(0)),
            (140 * MS, Fact::Completed),
            (140 * MS, Fact::Wasted(50 * MS)),
        ],
    );
    let (totals, extremes) = &measured.services[0];
    let ServiceTotals {
        arrived,
        completed,
        refused,
        queue,
        busy,
        ..
    } = *totals;
    assert_eq!((arrived, completed, refused), (1, 1, 1));
    assert_eq!(queue, u128::from((2 * 10 + 4 * 10) * MS));
    assert_eq!(busy, u128::from(40 * MS));
    assert_eq!(extremes.queue, 4);
    let wait = extremes.wait.unwrap();
    assert_eq!((wait.count, wait.max), (1, 6.0));
    // The work began ten milliseconds before the warm-up ended.
    assert_eq!(totals.wasted, u128::from(40 * MS));
    let rows = &measured.pooled.windows.services[0];
    assert_eq!(
        (rows[95].arrived, rows[90].busy, rows[89].busy),
        (1, u128::from(MS), 0)
    );
    assert_eq!(
        (rows[50].queue, rows[105].queue),
        (u128::from(9 * MS), u128::from(2 * MS))
    );
}

#[test]
fn open_breakers_are_averaged_over_windows() {
    // One caller opens two breakers, another one opens one; then both close theirs.
    let measured = measure(
        0,
        &[
            (MS / 2, Fact::Open(1, (0, 2))),
            (2 * MS, Fact::Open(1, (0, 1))),
            (3 * MS, Fact::Open(1, (2, 0))),
            (4 * MS, Fact::Open(1, (1, 0))),
        ],
    );
    let (edge, open) = &measured.pooled.windows.breakers[0];
    let open: Vec<u64> = open[..5]
        .iter()
        .map(|area| (area / u128::from(MS)) as u64)
        .collect();
    assert_eq!((*edge, open), (1, vec![1, 2, 3, 1, 0]));
}

#[test]
fn faults_are_remembered_with_their_spans() {
    let facts = [
        (1, Fact::Fault(3, true)),
        (2, Fact::Fault(0, true)),
        (5, Fact::Fault(3, false)),
    ];
    let measured = measure(0, &facts);
    assert_eq!(
        measured.observed.faults,
        [(3, at(1), at(5)), (0, at(2), at(200 * MS))]
    );
}

#[test]
fn a_run_that_is_cut_short_has_the_windows_that_it_reached() {
    let progress = Progress::new();
    let schedule = crate::unit::testing::schedule(
        Duration::from_nanos(200 * MS),
        Duration::from_nanos(100 * MS),
    );
    let mut recorder = Recorder::new(schedule, Windowed::ALL, [1, 1, 0], &[false], &progress);
    let mut counters = Counters::new(1, 1, 1);
    counters.measure_from(at(100 * MS));
    tell(
        &mut recorder,
        &mut counters,
        &[
            (0, Fact::Started(0)),
            (MS, Fact::Ended(0, 0, Outcome::Error)),
        ],
    );
    progress.stop();
    assert_eq!(recorder.tick(at(MS + MS / 2), &mut counters), Tick::Stop);
    let measured = recorder.finish(at(MS + MS / 2), &mut counters);
    assert_eq!(
        measured.pooled.windows.covered,
        [u128::from(MS), u128::from(MS / 2)]
    );
    assert_eq!(measured.observed.seconds, 0.0);
    assert_eq!(measured.edges[0], CallCounts::default());
    assert_eq!(
        progress.fraction(),
        0.0,
        "it is not known how much to expect"
    );
}

fn outcome() -> impl Strategy<Value = Outcome> {
    prop::sample::select(&Outcome::ALL[..])
}

proptest! {
    /// A comparison with a simple count, for any warm-up, and with calls that end in the last instant.
    #[test]
    fn nothing_is_lost_or_counted_twice(
        calls in prop::collection::vec((0..2usize, 0..200 * MS, 0..100 * MS, outcome()), 0..300),
        warmup in 0..200 * MS,
    ) {
        let end = 200 * MS;
        let mut facts = Vec::new();
        for (edge, start, length, outcome) in &calls {
            facts.push((*start, Fact::Started(*edge)));
            facts.push((*start, Fact::Sent(*edge, *start)));
            if start + length <= end {
                facts.push((start + length, Fact::Ended(*edge, *start, *outcome)));
            }
        }
        facts.sort_by_key(|(time, _)| *time);
        let measured = measure(warmup, &facts);
        for edge in 0..2 {
            let mine = calls.iter().filter(|(e, start, ..)| *e == edge && *start >= warmup);
            let ended = mine.clone().filter(|(_, start, length, _)| start + length <= end);
            let counted = measured.edges[edge];
            prop_assert_eq!(counted.calls, mine.clone().count() as u64);
            prop_assert_eq!(counted.attempts, counted.calls);
            prop_assert_eq!(counted.ended.iter().sum::<u64>(), ended.clone().count() as u64);
            if edge == 0 {
                let sum: u64 = ended.filter(|(.., outcome)| outcome.is_success()).map(|(_, _, length, _)| length).sum();
                prop_assert_eq!(measured.pooled.latencies[0].sum(), u128::from(sum));
            }
        }
        let rows = &measured.pooled.windows.workloads[0];
        let all = calls.iter().filter(|(edge, ..)| *edge == 0);
        prop_assert_eq!(rows.iter().map(|row| row.issued).sum::<u64>(), all.clone().count() as u64);
        let ended = rows.iter().flat_map(|row| row.ended).sum::<u64>();
        prop_assert_eq!(ended, all.filter(|(_, start, length, _)| start + length <= end).count() as u64);
        prop_assert_eq!(measured.pooled.windows.covered.iter().sum::<u128>(), u128::from(end));
    }
}
