//! Bursts of requests that fail for want of capacity: surges, limits, full queues and storms of retries.

use super::*;

#[test]
fn retries_are_counted_where_a_burst_is_worst() {
    let (_, it) = explained(
        "
policies: {again: [{retry: {attempts: 3}}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: again}]}}
  back: {workers: 10, endpoints: {get: [{compute: 1ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 20s, for: 10s, crash: {service: back}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "back crash", 1.0);
    // Of each request's four attempts, two are retries.
    let retries = burst.peak.retries.unwrap();
    assert!((retries - 0.5).abs() < 0.01, "{retries}");
}

#[test]
fn a_surge_is_the_root_of_an_overload() {
    // 10 workers of 5 ms serve 2000/s.
    let (_, it) = shop("{at: 20s, for: 10s, surge: {workload: users, factor: 15}}");
    let burst = rooted(&it, RootKind::Surge, "users surge x15", 1.0);
    assert_eq!(
        (burst.roots[0].from_s, burst.roots[0].to_s),
        (Some(20.0), Some(30.0))
    );
    assert!(way(&burst).contains(&"back"));
}

#[test]
fn too_little_capacity_is_a_root_where_nothing_happens() {
    let (record, it) = explained(
        &SHOP
            .replace("workers: 10", "workers: 1")
            .replace("mean: 5ms", "mean: 8ms"),
    );
    let burst = rooted(&it, RootKind::Capacity, "overload at back", 1.0);
    // One worker of 8 ms serves 125 of the 200 requests a second, so it never rests.
    let busy = during(&record, "busy workers of back");
    assert!(busy > 0.999, "{busy}");
    assert!(!burst.end.recovered);
}

#[test]
fn the_root_of_an_open_breaker_is_what_opened_it() {
    let (record, it) = explained(
        "
policies:
  careful:
    - circuit_breaker: {window: {count: 20}, failure_rate: 50%, minimum_calls: 10, open_for: 3s, half_open_calls: 2}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: careful}]}}
  back: {workers: 10, endpoints: {get: [{compute: 1ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 20s, for: 10s, errors: {service: back, ratio: 100%}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "back errors 100%", 1.0);
    let rejected = record.calls["front->back.get"].kinds("failed").unwrap()["rejected"];
    let breaker = burst
        .path
        .iter()
        .find(|describe| describe.words.contains("circuit breaker"));
    assert_eq!(breaker.unwrap().failed, rejected);
    assert!(rejected * 10 > burst.failed * 9, "nearly all are refused");
}

#[test]
fn a_limit_is_a_root() {
    let (_, it) = explained(
        "
policies: {few: [{rate_limit: {token_bucket: {rate: 100/s, burst: 10}}}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: few}]}}
  back: {workers: 10, endpoints: {get: [{compute: 1ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
",
    );
    rooted(&it, RootKind::Limit, "rate limit of front to back.get", 1.0);
}

#[test]
fn a_full_bulkhead_leads_to_what_its_calls_wait_for() {
    let (_, it) = explained(
        "
policies: {apart: [{bulkhead: {max_concurrent: 9}}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: apart}]}}
  back: {workers: 100, endpoints: {get: [{compute: 4ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 20s, for: 10s, slow: {service: back, factor: 20}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "back slow x20", 0.9);
    assert!(
        burst.path[1].words.starts_with("bulkhead of front refuses"),
        "{:?}",
        burst.path
    );
}

/// The instances that are left after a crash have too much to do; their work takes as long as ever, and all of their
/// workers are busy, though that is half of the service's.
#[test]
fn what_is_left_after_a_crash_is_overloaded() {
    let (record, _) = explained(
        "
zones: {a: {}, b: {}}
policies: {p: [{timeout: 500ms}]}
services:
  web:
    instances: 2
    workers: 2
    discovery: {health_check: {interval: 1s}}
    endpoints: {page: [{compute: 20ms}]}
workloads: {users: {target: web.page, policy: p, arrivals: {poisson: {rate: 150/s}}}}
faults: [{at: 20s, for: 20s, crash: {zone: a}}]
",
    );
    let root = root_cause(&record);
    assert_eq!((root.mechanism, &*root.at), (Mechanism::Workers, "web"));
    let up = during(&record, "instances of web that are up");
    // The backlog grows by 50/s with one instance, and then takes as long to drain with two.
    assert!((up - 1.5).abs() < 0.1, "{up}");
}

/// All callers use the same of two instances: half of the workers could help, and get nothing.
#[test]
fn idle_capacity_is_reported() {
    let (record, it) = explained(
        "
policies: {p: [{timeout: 500ms}]}
services: {s: {instances: 2, workers: 1, balancer: pick_first, endpoints: {e: [{compute: 20ms}]}}}
workloads: {users: {target: s.e, policy: p, arrivals: {poisson: {rate: 80/s}}}}
",
    );
    rooted(
        &it,
        RootKind::HotInstance,
        "overload at some instances of s",
        1.0,
    );
    assert!(
        root_cause(&record)
            .words
            .ends_with("callers keep their connections")
    );
    let words = &it.findings[0].words;
    assert!(words.contains("against 50 % for all"), "{words}");
}

/// A rate limit refuses three of four requests, and the workers are idle.
#[test]
fn a_limit_is_no_lack_of_capacity() {
    let (_, it) = explained(
        "
services:
  s: {workers: 10, admission: {rate_limit: {gcra: {rate: 25/s}}}, endpoints: {e: [{compute: 20ms}]}}
workloads: {users: {target: s.e, arrivals: {poisson: {rate: 100/s}}}}
",
    );
    let burst = rooted(&it, RootKind::Limit, "admission limit of s", 0.99);
    let words: Vec<&str> = burst.path.iter().map(|describe| &*describe.words).collect();
    assert!(words.contains(&"admission of s refuses"), "{words:?}");
}

#[test]
fn a_full_queue_is_a_root() {
    let (_, it) = explained(
        "
services:
  front: {workers: 500, endpoints: {get: [{publish: jobs}]}}
  back: {workers: 1, endpoints: {do: [{compute: 20ms}]}}
queues:
  jobs: {consumer: back.do, capacity: 100, when_full: refuse, producer: {retries: 0}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 100/s}}}
",
    );
    rooted(
        &it,
        RootKind::QueueFull,
        "jobs accepts no more messages",
        1.0,
    );
}

#[test]
fn a_lasting_retry_storm_is_blamed_on_its_trigger() {
    let (record, it) = explained(
        "
policies: {client: [{retry: {attempts: 3}}, {timeout: 500ms}]}
services: {db: {endpoints: {query: [{compute: {exponential: {mean: 4ms}}}]}}}
workloads: {users: {target: db.query, policy: client, arrivals: {poisson: {rate: 180/s}}}}
faults: [{at: 10s, for: 5s, pause: {service: db}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "db pause", 0.95);
    let root = &burst.roots[0];
    assert!(
        root.direct < root.failed,
        "most fail of what it left behind"
    );
    assert!(!burst.end.recovered && burst.end.after_root_s.unwrap() > 40.0);
    assert!(made_worse(&record).contains(&(Mechanism::Retries, "users->db.query".to_owned())));
    // Each request has three attempts, whose results come too late.
    assert!(burst.peak.retries.unwrap() > 0.6, "{:?}", burst.peak);
    assert!(burst.peak.wasted.unwrap() > 0.9, "{:?}", burst.peak);
}
