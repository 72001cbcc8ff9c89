//! Tests of `measure::figures::transaction`.

use clock::{Duration, Instant};
use cluster::TransactionFact;
use measure::figures::transaction::*;
use measure::metrics::Unit;
use measure::observed::Observed;

fn heard(facts: &[(u64, u64, TransactionFact)]) -> Transaction {
    let mut all = TransactionRecorder::default();
    let at = |ms: u64| Instant::ZERO + Duration::from_millis(ms);
    for &(now, started, fact) in facts {
        all.count(at(now), at(started), fact);
    }
    all.finish()
}

#[test]
fn figures_by_hand() {
    use crate::unit::testing::value_of;
    use TransactionFact::*;
    let ms = Duration::from_millis;
    let heard = heard(&[
        (1, 1, Started),
        (1, 1, Message),
        (2, 2, Started),
        (5, 1, Prepared),
        (5, 2, Prepared),
        (8, 1, Ended { committed: true }),
        (9, 1, InDoubt(ms(4))),
        (9, 1, Locked(ms(7))),
        (9, 1, Locked(ms(3))),
        (10, 2, Ended { committed: false }),
        (11, 11, Started),
        (12, 11, Lost),
    ]);
    let observed = Observed {
        transactions: vec![heard],
        ..Observed::default()
    };
    let value = |key| value_of(&kind(), &observed, key);
    assert_eq!(value("commit_rate"), Some(0.5));
    assert_eq!(value("latency_ms.mean"), Some(7.0));
    assert_eq!(value("in_doubt_ms.mean"), Some(4.0));
    assert_eq!(value("lock_ms.mean"), Some(5.0));
    // One participant that voted does not know the outcome.
    assert_eq!(value("in_doubt"), Some(1.0));
    assert_eq!(value("messages"), Some(1.0));
    assert_eq!((value("started"), value("lost")), (Some(3.0), Some(1.0)));
}

#[test]
fn what_did_not_happen_has_no_figures() {
    let observed = Observed {
        transactions: vec![heard(&[(1, 1, TransactionFact::Started)])],
        ..Observed::default()
    };
    for row in kind().rows.iter().filter(|row| row.is_metric()) {
        let measured = row.value(&observed, 0).is_some();
        let is_count = row.unit == Unit::Count || row.is_share();
        assert_eq!(measured, is_count, "{row:?}");
    }
}
