//! Tests of `measure::drain`.

use clock::{Duration, Instant};
use measure::drain::*;

fn at(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(ms)
}

#[test]
fn a_backlog_drains_from_its_last_peak_until_consumers_keep_up() {
    let mut queue = Draining::new(2);
    let steps = [
        (10, 9),
        (20, 8),
        (30, 9),
        (40, 3),
        (50, 2),
        (60, 4),
        (70, 0),
    ];
    for (ms, depth) in steps {
        queue.set(at(ms), depth);
    }
    let took = Duration::from_millis(20);
    assert_eq!(queue.drain(at(100)), Some((took, true)));
    queue.set(at(80), 20);
    assert_eq!(queue.drain(at(100)), Some((took, false)));
    let mut calm = Draining::new(2);
    calm.set(at(10), 2);
    assert_eq!(calm.drain(at(100)), None);
}

/// Consumers are down for 20 s while 100 messages arrive per second; then they process 200 per second. The
/// backlog of 2,000 is gone after 2,000 / (200 - 100) = 20 s.
#[test]
fn a_backlog_drains_at_what_consumers_have_to_spare() {
    let model = crate::unit::testing::model(
        "
name: away
run: {duration: 100s}
slo: {queues: {jobs: {delay: {p99: 1s}}}}
services:
  web: {endpoints: {buy: [{publish: jobs}]}}
  worker: {workers: 2, endpoints: {do: [{compute: 10ms}]}}
queues: {jobs: {consumer: worker.do, ack_timeout: none}}
workloads: {users: {target: web.buy, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 20s, for: 20s, crash: {service: worker}}]
",
    );
    let progress = stormglass_study::Progress::new();
    let record =
        stormglass_study::run(&model, &stormglass_study::Options::default(), &progress).unwrap();
    let jobs = &record.queues["jobs"];
    let seconds = jobs.mean("drain.time_ms").unwrap() / 1e3;
    assert!((19.5..20.5).contains(&seconds), "{seconds} s");
    assert_eq!(jobs.count("drain.unfinished"), 0);
    // The first message waited 20 s, the last one before the consumers were back hardly any time.
    let longest = jobs.mean("delay_ms.max").unwrap() / 1e3;
    assert!((19.9..20.2).contains(&longest), "{longest} s");
    let objective = &record.slo[0];
    assert_eq!(
        (&*objective.workload, &*objective.objective, objective.met),
        ("queues.jobs", "delay.p99", false)
    );
}
