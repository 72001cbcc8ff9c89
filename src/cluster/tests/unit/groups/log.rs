//! Tests of `groups::log`.

use clock::Instant;
use stormglass_cluster::core::Record;
use stormglass_cluster::groups::log::*;

const RECORD: Record = (0, 5);

/// Commits a write of the record by a handler.
fn write(log: &mut GroupLog, by: u64, unchanged_since: Option<u64>) -> ApplyResult {
    let write = Operation::Write {
        record: RECORD,
        by,
        unchanged_since,
        effect: None,
    };
    let entry = log.propose(write, 1);
    log.commit(log.last() + 1, Some(entry));
    log.at(log.last()).unwrap().result
}

#[test]
fn a_conditional_write_is_decided_by_the_order_of_the_log() {
    let log = &mut GroupLog::default();
    assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(1));
    assert_eq!(write(log, 8, Some(0)), ApplyResult::Conflict);
    assert_eq!(write(log, 8, Some(1)), ApplyResult::Written(2));
    let versions = [0, 1, 2, 3].map(|applied| log.read(RECORD, applied).0);
    assert_eq!(versions, [0, 1, 1, 2]);
    assert_eq!(log.read((0, 6), 3), (0, None));
}

#[test]
fn ones_own_writes_are_no_conflict_and_hide_none() {
    let log = &mut GroupLog::default();
    assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(1));
    assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(2));
    assert_eq!(write(log, 8, None), ApplyResult::Written(3));
    assert_eq!(write(log, 7, None), ApplyResult::Written(4));
    assert_eq!(write(log, 7, Some(0)), ApplyResult::Conflict);
}

#[test]
fn staleness_counts_from_the_first_missed_write() {
    let log = &mut GroupLog::default();
    let at = Instant::from_nanos;
    for by in 1..=3 {
        write(log, by, None);
    }
    assert_eq!(log.read(RECORD, 0), (0, None));
    log.acknowledge(at(10), RECORD, 2);
    log.acknowledge(at(20), RECORD, 3);
    assert_eq!(log.read(RECORD, 0), (0, Some(at(10))));
    assert_eq!(log.read(RECORD, 2), (2, Some(at(20))));
    assert_eq!(log.read(RECORD, 3), (3, None));
}

#[test]
fn entries_that_all_replicas_have_applied_are_truncated() {
    let log = &mut GroupLog::default();
    let at = Instant::from_nanos;
    for index in 1..=3 {
        write(log, index, None);
        log.acknowledge(at(10 * index), RECORD, index);
    }
    log.truncate(2);
    assert_eq!((log.base(), log.last()), (2, 3));
    assert_eq!((log.at(2), log.at(4)), (None, None));
    assert_eq!(log.read(RECORD, 2), (2, Some(at(30))));
    log.truncate(3);
    write(log, 4, None);
    assert_eq!(log.records[&RECORD].recent.len(), 1);
    log.acknowledge(at(40), RECORD, 3);
    assert_eq!(log.read(RECORD, 3), (3, None));
    log.acknowledge(at(50), RECORD, 4);
    assert_eq!(log.read(RECORD, 3), (3, Some(at(50))));
}

#[test]
fn a_proposal_of_an_earlier_term_is_lost() {
    let mut log = GroupLog::default();
    let (first, second) = (
        log.propose(Operation::Command, 1),
        log.propose(Operation::Command, 1),
    );
    let (third, fourth) = (
        log.propose(Operation::Command, 2),
        log.propose(Operation::Command, 2),
    );
    log.commit(1, Some(first));
    assert!(!log.is_lost(second, log.at(1)));
    log.commit(2, Some(third));
    assert!(log.is_lost(second, log.at(2)));
    assert!(!log.is_lost(fourth, log.at(2)));
    assert!(log.is_lost(fourth, None));
    // It has its place, and will be reported.
    assert!(!log.is_lost(first, log.at(2)));
}
