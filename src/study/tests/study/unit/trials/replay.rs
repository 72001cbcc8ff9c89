//! Tests of `trials::replay`.

use crate::unit::testing::model;
use trials::progress::Progress;
use trials::replay::*;

const MODEL: &str = "
run: {duration: 10s, seed: 3}
services: {s: {endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 1/s}}}}
faults: [{at: 4500ms, for: 1s, slow: {service: s, factor: 2}}]
";

#[test]
fn a_replay_stops_after_the_event_and_lists_the_last_facts() {
    let model = model(MODEL);
    // Eight arrivals and answers, then the fault.
    let replay = replay(&model, 0, 9, &Progress::new());
    assert_eq!((replay.event, replay.ended_before), (9, false));
    assert_eq!(replay.at_s, 4.5);
    let (at, what) = replay.facts.last().expect("something happened");
    assert_eq!((*at, what.as_str()), (4.5, "fault: s slow x2 begins"));
    let before = &replay.facts[replay.facts.len() - 2];
    assert_eq!(before.1, "w->s.e: a call ends, success, after 10ms");
}

#[test]
fn the_same_point_is_the_same_world() {
    let model = model(MODEL);
    let at = |event| replay(&model, 2, event, &Progress::new());
    assert_eq!(at(9), at(9));
    assert_ne!(at(9).fingerprint, at(8).fingerprint);
}

#[test]
fn a_run_that_ends_before_the_event_says_so() {
    let model = model(MODEL);
    let whole = replay(&model, 0, u64::MAX, &Progress::new());
    assert!(whole.ended_before);
    assert_eq!(whole.at_s, 10.0);
    assert_eq!(whole.facts.len(), MAX_FACTS);
}
