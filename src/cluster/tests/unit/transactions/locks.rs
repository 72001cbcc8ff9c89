//! Tests of `transactions::locks`.

use protocol::two_phase_commit::Txn;
use stormglass_cluster::transactions::locks::*;

const A: Txn = Txn(1);
const B: Txn = Txn(2);
const C: Txn = Txn(3);

#[test]
fn a_released_key_goes_to_the_next_in_line() {
    let mut locks = Locks::default();
    locks.take(7, A);
    assert!(!locks.is_free(7, B) && locks.is_free(8, B));
    locks.wait(7, (B, 0));
    locks.wait(7, (C, 0));
    assert_eq!(locks.release(7, None), [(B, 0)]);
    assert!(locks.is_free(7, B) && !locks.is_free(7, C));
    assert_eq!(locks.release(7, None), [(C, 0)]);
    assert_eq!(locks.release(7, None), []);
    assert_eq!(locks.held().count(), 0);
}

#[test]
fn a_withdrawn_claim_gets_no_key() {
    let mut locks = Locks::default();
    locks.take(7, A);
    locks.wait(7, (B, 0));
    locks.wait(7, (C, 1));
    locks.leave(7, (B, 0));
    assert_eq!(locks.release(7, None), [(C, 1)]);
}

#[test]
fn participants_of_one_transaction_share_a_key() {
    let mut locks = Locks::default();
    locks.take(7, A);
    assert!(locks.is_free(7, A));
    locks.take(7, A);
    for claim in [(B, 0), (C, 0), (B, 1)] {
        locks.wait(7, claim);
    }
    assert_eq!(locks.release(7, None), []);
    assert_eq!(locks.release(7, None), [(B, 0), (B, 1)]);
    assert_eq!(locks.release(7, None), []);
    assert_eq!(locks.release(7, None), [(C, 0)]);
}
