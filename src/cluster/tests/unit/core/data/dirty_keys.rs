//! Tests of `core::data::dirty_keys`.

use clock::Instant;
use protocol::transaction::Txn;
use stormglass_cluster::core::data::dirty_keys::*;

fn write(txn: u64) -> DirtyWrite {
    DirtyWrite {
        txn: Txn(txn),
        step: 0,
        started: Instant::ZERO,
    }
}

#[test]
fn the_latest_change_of_another_is_seen() {
    let mut dirty = DirtyKeys::new(1);
    let [a, b] = [write(1), write(2)];
    assert_eq!(dirty.visible(0, 7, None), None);
    dirty.insert(0, 7, a);
    dirty.insert(0, 7, b);
    assert_eq!(dirty.visible(0, 7, None), Some(b));
    assert_eq!(dirty.visible(0, 7, Some(b.txn)), Some(a));
    assert_eq!(dirty.visible(0, 8, None), None);
    dirty.remove(0, 7, b.txn);
    assert_eq!(dirty.visible(0, 7, Some(a.txn)), None);
}

#[test]
fn each_change_is_cleared_by_itself() {
    let mut dirty = DirtyKeys::new(1);
    let a = write(1);
    dirty.insert(0, 7, a);
    dirty.insert(0, 7, a);
    dirty.remove(0, 7, a.txn);
    assert_eq!(dirty.visible(0, 7, None), Some(a));
    dirty.remove(0, 7, a.txn);
    dirty.remove(0, 7, a.txn);
    assert!(dirty.is_empty());
    assert_eq!(dirty.of(0).count(), 0);
}
