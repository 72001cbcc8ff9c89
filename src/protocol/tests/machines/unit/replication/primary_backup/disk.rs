//! Tests of `replication::primary_backup::disk`.

use stormglass_protocol::replication::primary_backup::disk::*;
use stormglass_protocol::replication::primary_backup::log::Log;
use stormglass_protocol::replication::{Action, Entry, Term};

/// A disk with the record of epoch 3 and entry 2, stable.
fn disk() -> Disk {
    let mut disk = Disk::new(Stable::default());
    let out = &mut Vec::new();
    disk.promise(Term(3));
    disk.begin(Term(3));
    disk.push(Entry(2));
    let token = disk.force(out);
    assert!(disk.forced(token, out));
    assert_eq!(disk.last_stable(), 2);
    disk
}

#[test]
fn a_crash_takes_back_what_is_not_stable() {
    let mut disk = disk();
    let before = disk.stable();
    let mut other = Log::default();
    other.begin(Term(5));
    other.push(Entry(9));
    other.push(Entry(8));
    disk.promise(Term(5));
    assert_eq!(disk.merge(&other.batch(0, 9)), Some(true));
    assert_eq!(disk.log(), &other);
    disk.push(Entry(7));
    disk.promise(Term(6));
    assert_eq!(disk.stable(), before);
    assert_eq!(disk.last_stable(), 0);
    disk.crash();
    assert_eq!(disk.live, before);
}

#[test]
fn what_comes_during_a_forced_write_waits_for_the_next() {
    let mut disk = disk();
    let mut out = Vec::new();
    disk.push(Entry(3));
    let first = disk.force(&mut out);
    disk.push(Entry(4));
    disk.commit(3);
    let second = disk.force(&mut out);
    disk.push(Entry(5));
    assert_eq!(disk.force(&mut out), second);
    assert_eq!(out, [Action::Force(first)]);
    assert!(disk.forced(first, &mut out));
    assert_eq!(out, [Action::Force(first), Action::Force(second)]);
    let stable = disk.stable();
    assert_eq!((stable.end().index, stable.committed), (3, 0));
    disk.push(Entry(6));
    assert!(!disk.forced(first, &mut out));
    assert!(disk.forced(second, &mut out));
    let stable = disk.stable();
    assert_eq!((stable.end().index, stable.committed), (5, 3));
    disk.crash();
    assert_eq!(disk.live, stable);
}

#[test]
fn what_is_committed_is_not_taken_back() {
    let mut disk = disk();
    disk.commit(2);
    let mut other = Log::default();
    other.begin(Term(5));
    assert_eq!(disk.merge(&other.batch(0, 9)), None);
    assert_eq!(disk.log().end().epoch, Term(3));
}
