//! Tests of `measure::figures::queue`.

use crate::unit::testing::value_of;
use clock::{Duration, Instant};
use cluster::MessageFact;
use measure::figures::queue::*;
use measure::observed::Observed;

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(ms)
}

/// The figures of a queue by their keys.
fn values(queue: Queue) -> impl Fn(&str) -> Option<f64> {
    let observed = Observed {
        queues: vec![queue],
        ..Observed::default()
    };
    move |key| value_of(&kind(), &observed, key)
}

#[test]
fn figures_by_hand() {
    use MessageFact::*;
    let mut queue = QueueRecorder {
        groups: 1,
        ..QueueRecorder::default()
    };
    let warm = at(10);
    let heard = [
        (5, Published),
        (12, Published),
        (12, Delivered { again: false }),
        (13, Published),
        // Published before the warm-up's end: seen in the windows alone.
        (5, Acknowledged),
        (12, Delivered { again: true }),
        (12, Acknowledged),
        (13, DeadLettered),
    ];
    for (published, fact) in heard {
        queue.count(warm, at(published), fact);
    }
    queue.done(Duration::from_millis(6), false);
    queue.set_depth(at(5), 1);
    queue.end_warmup(warm);
    queue.set_depth(at(12), 3);
    queue.set_depth(at(16), 0);
    let window = queue.close_window(at(20));
    assert_eq!((window.published, window.acknowledged), (3, 2));
    assert_eq!((window.oldest, window.looks), (0, 1));
    let value = values(queue.finish(at(20), 0.01));
    assert_eq!(value("published"), Some(2.0));
    assert_eq!(value("acknowledged"), Some(1.0));
    assert_eq!(value("delivered"), Some(2.0));
    assert_eq!(value("redelivered"), Some(1.0));
    assert_eq!(value("dead_lettered"), Some(1.0));
    assert_eq!(value("time_ms.mean"), Some(6.0));
    // 2 ms of 1 and 4 ms of 3, over 10 ms.
    assert_eq!(value("depth.mean"), Some(1.4));
    assert_eq!(value("depth.max"), Some(3.0));
    assert_eq!(value("depth.end"), Some(0.0));
}

#[test]
fn a_message_that_still_waits_has_the_age_it_has_reached() {
    let mut queue = QueueRecorder::default();
    queue.done(Duration::from_millis(4), false);
    queue.unhandled(Duration::from_millis(99));
    queue.left(at(0), [at(1)].into_iter());
    let value = values(queue.finish(at(100), 0.1));
    assert_eq!(value("time_ms.max"), Some(4.0));
    assert_eq!(value("delay_ms.max"), Some(99.0));
    assert_eq!(value("delay_ms.mean"), Some((4.0 + 99.0) / 2.0));
    assert_eq!(value("in_queue"), Some(1.0));
}

/// Otherwise a queue whose messages all expire would have no delay.
#[test]
fn an_expired_message_is_late_for_ever() {
    let for_ever = Duration::from_millis(700);
    let mut queue = QueueRecorder {
        for_ever,
        ..QueueRecorder::default()
    };
    queue.count(at(0), at(0), MessageFact::Published);
    queue.done(Duration::from_millis(50), true);
    queue.count(at(0), at(0), MessageFact::Expired);
    let value = values(queue.finish(at(100), 0.1));
    assert_eq!(value("expired"), Some(1.0));
    assert_eq!(value("delay_ms.max"), Some(700.0));
    assert_eq!(value("time_ms.max"), None);
}
