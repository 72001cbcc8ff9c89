//! Tests of `core::data::store`.

use clock::{Duration, Instant};
use model::Snapshot;
use stormglass_cluster::core::TaskId;
use stormglass_cluster::core::data::store::*;

#[test]
fn a_restore_applies_what_no_snapshot_has() {
    let at = |seconds| Instant::ZERO + Duration::from_secs(seconds);
    let mut store = Snapshots {
        config: Snapshot {
            every: Duration::from_secs(10),
            apply: Duration::ZERO,
        },
        taken: 0,
        since: 0,
        before: 0,
    };
    for second in [3, 7, 12, 14, 19] {
        store.count_write(at(second));
    }
    store.freeze(at(19));
    assert_eq!(store.before, 3);
    store.freeze(at(20));
    assert_eq!(store.before, 0);
    store.config.every = Duration::MAX;
    assert_eq!(store.taken_at(at(100)), 0);
}

fn read(stores: &mut Stores, request: RequestId, record: Record) {
    stores.record_read(request, record.0, stores.version(record));
}

const A: RequestId = RequestId {
    slot: TaskId::new(0),
    key: 7,
};
const B: RequestId = RequestId {
    slot: TaskId::new(1),
    key: 8,
};

#[test]
fn a_write_of_another_since_the_read_is_a_conflict() {
    let mut stores = Stores::default();
    read(&mut stores, A, (0, 5));
    read(&mut stores, B, (0, 5));
    assert!(stores.write(A, (0, 5), true));
    assert!(!stores.write(B, (0, 5), true));
    // After another read it may write.
    read(&mut stores, B, (0, 5));
    assert!(stores.write(B, (0, 5), true));
}

#[test]
fn other_tables_keys_and_ones_own_writes_are_no_conflict() {
    let mut stores = Stores::default();
    read(&mut stores, A, (0, 5));
    assert!(stores.write(B, (0, 6), false));
    assert!(stores.write(B, (1, 5), false));
    assert!(stores.write(A, (0, 5), true));
    assert!(stores.write(A, (0, 5), true));
}

#[test]
fn a_write_without_a_condition_does_not_hide_that_of_another() {
    let mut stores = Stores::default();
    read(&mut stores, A, (0, 5));
    assert!(stores.write(B, (0, 5), false));
    assert!(stores.write(A, (0, 5), false));
    assert!(!stores.write(A, (0, 5), true));
}

#[test]
fn the_next_handler_in_a_slot_has_read_nothing() {
    let mut stores = Stores::default();
    read(&mut stores, A, (0, 0));
    assert!(stores.write(B, (0, 0), false));
    let next = RequestId { key: 9, ..A };
    assert!(stores.write(next, (0, 0), true));
}
