//! Tests of `replication::primary_backup::log`.

use stormglass_protocol::replication::primary_backup::log::*;
use stormglass_protocol::replication::primary_backup::message::Position;
use stormglass_protocol::replication::{Entry, Term};

/// Records of epochs 3 and 7 at 1 and 4, and entries 2, 3, 5, 6 of those numbers.
fn log() -> Log {
    let mut log = Log::default();
    log.begin(Term(3));
    log.push(Entry(2));
    log.push(Entry(3));
    log.begin(Term(7));
    log.push(Entry(5));
    log.push(Entry(6));
    log
}

fn at(epoch: u64, index: u64) -> Position {
    let epoch = Term(epoch);
    Position { epoch, index }
}

#[test]
fn a_place_knows_its_epoch_and_records_are_no_entries() {
    let log = log();
    assert_eq!(log.end(), at(7, 6));
    let entries: Vec<_> = (1..=6).map(|index| log.entry(index)).collect();
    let some = |n| Some(Entry(n));
    assert_eq!(entries, [None, some(2), some(3), None, some(5), some(6)]);
    assert!(log.contains(at(0, 0)) && log.contains(at(3, 3)) && log.contains(at(7, 4)));
    assert!(!log.contains(at(7, 3)) && !log.contains(at(7, 7)));
}

#[test]
fn pieces_make_the_same_log() {
    let log = log();
    for most in 1..=6 {
        let mut copy = Log::default();
        while copy.last() < log.last() {
            let batch = log.batch(copy.last(), most);
            assert!(copy.contains(batch.after));
            for (index, entry) in batch.indexed() {
                copy.copy(batch.run_at(index).unwrap(), entry);
            }
        }
        assert_eq!(copy, log);
    }
    assert_eq!(log.batch(6, 10).entries, []);
    assert_eq!(log.batch(5, 0).runs, []);
}

#[test]
fn what_is_cut_can_be_put_back() {
    for upto in 0..=6 {
        let mut log = log();
        let tail = log.truncate(upto);
        assert_eq!(log.last(), upto);
        log.restore(tail);
        assert_eq!(log, self::log());
    }
}

#[test]
fn what_was_cut_comes_back_behind_what_was_let_go_since() {
    for upto in 0..=6 {
        let mut log = log();
        let tail = log.truncate(upto);
        log.begin(Term(9));
        log.discard(upto);
        log.truncate(upto);
        log.restore(tail);
        assert_eq!(log.end(), self::log().end());
        assert_eq!(log.batch(upto, 9), self::log().batch(upto, 9), "{upto}");
    }
}

#[test]
fn what_is_let_go_is_taken_for_agreed() {
    for upto in 1..=6 {
        let (whole, mut log) = (log(), log());
        log.discard(upto);
        log.discard(upto - 1);
        assert_eq!((log.base(), log.end()), (upto, whole.end()));
        for index in upto + 1..=6 {
            assert_eq!(log.entry(index), whole.entry(index));
            assert_eq!(log.epoch_at(index), whole.epoch_at(index));
        }
        assert_eq!(log.batch(0, 9), whole.batch(upto, 9));
        assert!(log.contains(at(99, upto - 1)));
        log.push(Entry(7));
        assert_eq!(log.epoch_at(7), Some(Term(7)));
        assert_eq!(log.entry(7), Some(Entry(7)));
    }
}
