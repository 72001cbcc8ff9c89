//! The checker on its own: each rule is checked, and a correct log has no violations.

use clock::{Duration, Instant};
use stormglass_protocol::replication::*;

const A: Node = Node(0);
const B: Node = Node(1);

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(ms)
}

/// Three entries, reported as committed at A in the order of their numbers.
fn three_at_a() -> Checker {
    let mut checker = Checker::new(2);
    for n in 1..=3 {
        checker.proposed(Entry(n));
        checker.committed(A, n, Some(Entry(n)));
    }
    checker
}

#[test]
fn one_log_breaks_no_rule() {
    let mut checker = three_at_a();
    checker.leads(A, Term(1));
    checker.leads(A, Term(1));
    checker.acknowledged(at(1), Entry(1));
    checker.committed(B, 1, Some(Entry(1)));
    checker.crashed(A);
    checker.leads(B, Term(2));
    checker.committed(B, 2, Some(Entry(2)));
    for n in 1..=3 {
        checker.committed(A, n, Some(Entry(n)));
    }
    checker.committed(A, 4, None);
    checker.read_at_leader(B, checker.floor());
    assert_eq!(checker.read(at(100), B), Duration::ZERO);
    assert_eq!(checker.violations(), []);
}

#[test]
fn a_term_has_one_leader() {
    let mut checker = three_at_a();
    checker.leads(A, Term(1));
    checker.leads(B, Term(1));
    let wanted = Violation::TwoLeaders {
        term: Term(1),
        first: A,
        second: B,
    };
    assert_eq!(checker.violations(), [wanted]);
}

#[test]
fn another_entry_in_an_acknowledged_place_is_a_write_lost() {
    let mut checker = three_at_a();
    checker.acknowledged(at(1), Entry(1));
    checker.proposed(Entry(9));
    checker.committed(B, 1, Some(Entry(9)));
    let wanted = [
        Violation::Disagreement { index: 1, node: B },
        Violation::AcknowledgedLost {
            entry: Entry(1),
            index: 1,
            node: B,
        },
    ];
    assert_eq!(checker.violations(), wanted);
}

#[test]
fn places_are_told_in_order_and_from_the_first_after_a_crash() {
    let mut checker = three_at_a();
    checker.committed(A, 3, Some(Entry(3)));
    checker.crashed(A);
    checker.committed(A, 2, Some(Entry(2)));
    let out = |index, due| Violation::OutOfOrder {
        node: A,
        index,
        due,
    };
    assert_eq!(checker.violations(), [out(3, 4), out(2, 1)]);
}

#[test]
fn an_entry_is_proposed_once_and_has_one_place() {
    let mut checker = three_at_a();
    checker.committed(A, 4, Some(Entry(2)));
    checker.committed(A, 5, Some(Entry(7)));
    let wanted = [
        Violation::CommittedTwice {
            entry: Entry(2),
            first: 2,
            second: 4,
        },
        Violation::NeverProposed {
            entry: Entry(7),
            index: 5,
        },
    ];
    assert_eq!(checker.violations(), wanted);
}

#[test]
fn what_is_acknowledged_is_committed() {
    let mut checker = three_at_a();
    checker.proposed(Entry(8));
    checker.acknowledged(at(1), Entry(8));
    let wanted = Violation::AcknowledgedEarly { entry: Entry(8) };
    assert_eq!(checker.violations(), [wanted]);
}

#[test]
fn a_leader_s_read_sees_what_was_acknowledged_before_it_began() {
    let mut checker = three_at_a();
    let before = checker.floor();
    checker.acknowledged(at(1), Entry(2));
    checker.read_at_leader(B, before);
    assert_eq!(checker.violations(), []);
    checker.read_at_leader(B, checker.floor());
    let wanted = Violation::LeaderReadMissed {
        node: B,
        knew: 0,
        acknowledged: 2,
    };
    assert_eq!(checker.violations(), [wanted]);
}

#[test]
fn staleness_counts_from_the_first_acknowledgement_that_was_missed() {
    let mut checker = three_at_a();
    checker.acknowledged(at(5), Entry(2));
    checker.acknowledged(at(7), Entry(1));
    checker.committed(B, 1, Some(Entry(1)));
    assert_eq!(checker.read(at(15), B), Duration::from_millis(10));
    assert_eq!(checker.violations(), []);
}

#[test]
fn the_forgotten_is_still_agreed_on() {
    let mut checker = three_at_a();
    checker.acknowledged(at(1), Entry(1));
    checker.forget(2);
    assert_eq!((checker.last(), checker.everywhere()), (3, 0));
    checker.committed(B, 1, Some(Entry(2)));
    assert_eq!(checker.violations(), []);
    checker.committed(B, 2, Some(Entry(1)));
    let wanted = [Violation::Disagreement { index: 2, node: B }];
    assert_eq!(checker.violations(), wanted);
    checker.crashed(A);
    checker.restored(A, 2);
    checker.committed(A, 3, Some(Entry(3)));
    checker.acknowledged(at(2), Entry(1));
    assert_eq!(checker.violations(), wanted);
    assert_eq!(checker.everywhere(), 2);
}

#[test]
fn a_replica_does_not_begin_at_an_unreported_entry() {
    let mut checker = three_at_a();
    checker.restored(B, 4);
    let wanted = Violation::FalseSnapshot { node: B, index: 4 };
    assert_eq!(checker.violations(), [wanted]);
}
