//! Tests of `run::chart::queues`.

use stormglass_report::run::chart::queues::*;
use study::record::QueueSeries;

/// 100 messages a second arrive. None is consumed from 10 s to 20 s, then 200 a second until the queue is empty.
fn outage() -> QueueSeries {
    let mut queue = QueueSeries::default();
    let mut depth = 0.0;
    for second in 0..40 {
        let acknowledged = match second {
            10..20 => 0.0,
            _ => f64::min(200.0, 100.0 + depth),
        };
        let before = depth;
        depth += 100.0 - acknowledged;
        queue.published.push(100.0);
        queue.acknowledged.push(acknowledged);
        queue.depth.push((before + depth) / 2.0);
    }
    queue
}

#[test]
fn dead_consumers_are_seen() {
    assert_eq!(standstill(&outage(), 1.0), Some((10.0, 20.0)));
    let dead = QueueSeries {
        depth: (0..600).map(f64::from).collect(),
        acknowledged: vec![0.0; 600],
        ..QueueSeries::default()
    };
    assert_eq!(standstill(&dead, 1.0), Some((1.0, 600.0)));
    assert_eq!(standstill(&QueueSeries::default(), 1.0), None);
}
