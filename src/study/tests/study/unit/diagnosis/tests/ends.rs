//! How bursts end: only answers show that a system has recovered.

use super::*;

/// 400 requests of 20 ms share one core, and would take 8 s. Each attempt is given up after 2 s and still served, and the
/// next one follows 1 s later: 17 attempts in the 50 s from the batch to the end, of which 16 are retries.
#[test]
fn requests_that_are_never_answered_are_an_outage_to_the_end() {
    let (record, it) = explained(
        "
policies: {client: [{retry: {attempts: 100, backoff: 1s}}, {timeout: 2s}]}
services: {s: {workers: 10000, cores: 1, endpoints: {connect: [{compute: 20ms}]}}}
workloads: {clients: {target: s.connect, policy: client, batch: {size: 400, at: 10s}}}
",
    );
    let burst = rooted(
        &it,
        RootKind::Surge,
        "a traffic spike of clients overloads s",
        1.0,
    );
    assert_eq!((burst.from_s, burst.to_s, burst.failed), (10.0, 60.0, 400));
    assert!(!burst.end.recovered && !burst.end.idle);
    assert!((burst.peak.retries.unwrap() - 16.0 / 17.0).abs() < 1e-9);
    let wasted = record.services["s"].mean("wasted").unwrap();
    assert!(
        (burst.peak.wasted.unwrap() - wasted).abs() < 1e-6,
        "{:?}",
        burst.peak
    );
}

/// The load is three times the capacity, and callers have no timeout. The requests of the last 20 s are not served by 2:00.
#[test]
fn a_backlog_that_grows_to_the_end_is_no_recovery() {
    let (_, it) = explained(
        "
services: {s: {endpoints: {e: [{compute: 30ms}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
",
    );
    let burst = rooted(&it, RootKind::Capacity, "overload at s", 1.0);
    assert_eq!((burst.to_s, burst.end.recovered), (60.0, false));
}

#[test]
fn requests_that_are_lost_for_ever_do_not_prolong_a_burst() {
    let (_, it) = explained(
        "
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 50/s}}}}
faults: [{at: 20s, for: 5s, loss: {to: s, ratio: 100%, retransmit: false}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "to s loss 100%", 1.0);
    assert_eq!((burst.to_s, burst.end.recovered), (25.0, true));
}

/// One request every 7 s, so that most windows have none; the service never comes back.
#[test]
fn windows_without_requests_are_no_recovery() {
    let (_, it) = explained(
        "
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {u: {target: s.e, arrivals: {renewal: 7s}}}
faults: [{at: 20s, crash: {service: s}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "s crash", 1.0);
    assert_eq!(burst.failed, 6);
    assert!(!burst.end.recovered && burst.end.idle);
}

/// So many instances restart at once. Each needs 210 ms of the only worker of `db` within 1 s, and tries every 2 s.
fn stuck_start(instances: u32, workers: u32, rate: u32) -> (RunRecord, Explanation) {
    explained(&format!(
        "
policies: {{load: [timeout: 1s], client: [timeout: 500ms]}}
services:
  app:
    instances: {instances}
    workers: {workers}
    discovery: kubernetes
    startup: {{boot: 5s, steps: [{{call: db.read, policy: load}}], retry: 1s}}
    endpoints: {{get: [{{compute: 20ms}}]}}
  db: {{endpoints: {{read: [{{compute: 210ms}}]}}}}
workloads: {{u: {{target: app.get, policy: client, arrivals: {{poisson: {{rate: {rate}/s}}}}}}}}
faults: [{{at: 10s, for: 1s, crash: {{service: app}}}}]
"
    ))
}

/// Four instances finish their start-up call in time. The others time out, restart, and keep `db` overloaded.
#[test]
fn instances_that_cannot_start_are_named_and_are_no_capacity() {
    for instances in [50, 100] {
        let (record, it) = stuck_start(instances, 8, 20);
        let [finding] = &it.findings[..] else {
            panic!("{:?}", it.findings)
        };
        let stuck = format!(
            "{} of {instances} instances of `app` are still starting",
            instances - 4
        );
        assert!(finding.words.starts_with(&stuck), "{finding:?}");
        assert!(finding.words.contains("`db.read` timed out"), "{finding:?}");
        assert_eq!(it.bursts[0].end.remains.as_ref(), Some(&finding.words));
        let exhausted = record.exhausted.iter().map(|it| it.service.as_str());
        assert_eq!(Vec::from_iter(exhausted), ["db"]);
        // 20/s × 20 ms on 4 × 8 workers is 1.25 %.
        assert!(record.services["app"].mean("utilization_peak") < Some(0.03));
    }
}

/// The four that start serve 200/s of 250/s.
#[test]
fn what_keeps_instances_down_after_a_crash_is_a_root() {
    let (record, it) = stuck_start(20, 1, 250);
    let burst = rooted(&it, RootKind::Startup, "instances of app cannot start", 0.8);
    assert!(!burst.end.recovered);
    assert!(record.exhausted.iter().any(|it| it.service == "app"));
}

/// With ten requests in a window, the last ones need not stand out by themselves.
#[test]
fn chance_in_the_last_windows_is_no_recovery() {
    let model = "
services: {s: {endpoints: {e: [{fail: 40%}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 20/s}}}}
";
    for seed in 1..=10 {
        let (_, it) = explained_with(model, &[&format!("run.seed={seed}")]);
        assert!(!it.bursts.last().unwrap().end.recovered, "seed {seed}");
    }
}

/// `db` gets twice what it can serve, so after a few seconds all its answers are late. `web` is nearly idle.
#[test]
fn idle_workers_elsewhere_do_not_hide_wasted_work() {
    let (_, it) = explained(
        "
policies: {p: [{timeout: 1s}]}
services:
  web: {workers: 10000, cores: 1, endpoints: {get: [{compute: 1ms}, {call: db.get, policy: p}]}}
  db: {workers: 1, endpoints: {get: [{compute: 100ms}]}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
",
    );
    let peak = &it.bursts[0].peak;
    assert!(peak.wasted > Some(0.9), "{peak:?}");
}

/// One worker of 20 ms serves 50 of 100 requests a second. The push makes the work 8 ms, and the backlog drains.
#[test]
fn a_push_that_ends_a_burst_is_not_its_cause() {
    let (_, it) = explained(
        "
policies: {client: [{timeout: 1s}]}
services: {s: {workers: 1, endpoints: {get: [{compute: 20ms}]}}}
workloads: {users: {target: s.get, policy: client, arrivals: {deterministic: {rate: 100/s}}}}
config: {pushes: [{at: 10s, set: {services.s.endpoints.get: [{compute: 5ms}], policies.client.timeout: 900ms}}]}
",
    );
    assert!(
        rooted(&it, RootKind::Capacity, "overload at s", 0.99)
            .end
            .recovered
    );
}

/// For 5 s, a queue of 50 more requests each second builds up at `db`. Nothing fails.
#[test]
fn late_answers_are_followed_to_where_they_wait() {
    let (record, it) = explained(
        "
slo: {latency: {p99: 100ms}}
services:
  web: {workers: 20, endpoints: {get: [{call: cache.get}, {call: db.get}]}}
  cache: {workers: 20, endpoints: {get: [{compute: 10ms}]}}
  db: {workers: 1, endpoints: {get: [{compute: 2ms}]}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 20s, for: 5s, slow: {service: db, factor: 10}}]
",
    );
    let [found] = &it.findings[..] else {
        panic!("{:?}", it.findings)
    };
    assert_eq!((found.kind, &*found.at), (FindingKind::Late, "db"));
    assert_eq!(root_cause(&record).mechanism, Mechanism::Workers);
    assert_eq!(
        made_worse(&record),
        [(Mechanism::Workers, "web".to_owned())]
    );
}

/// The queue of `web` grows by 2 ms with each request, so a few requests run out of time during their 10 ms at `db`.
#[test]
fn an_idle_service_is_not_blamed_for_being_the_last_step() {
    let (record, it) = explained(
        "
policies: {client: [{timeout: 1s}]}
services:
  web: {workers: 1, threading: async, endpoints: {get: [{compute: 12ms}, {call: db.get}]}}
  db: {workers: 50, endpoints: {get: [{compute: 10ms}]}}
workloads: {users: {target: web.get, policy: client, arrivals: {deterministic: {rate: 100/s}}}}
",
    );
    assert!(
        record
            .causes
            .chains
            .iter()
            .flatten()
            .any(|link| link.at == "db")
    );
    let burst = rooted(&it, RootKind::Capacity, "overload at web", 0.9);
    assert!(
        burst.roots.iter().all(|it| !it.label.contains("db")),
        "{:?}",
        burst.roots
    );
}

/// A flood of 20 s leaves 1,000 requests, which take 20 s more. Probes come after its own requests have timed out.
#[test]
fn a_backlog_that_drains_is_no_lack_of_capacity() {
    let (record, _) = explained(
        "
policies: {client: [{timeout: 1s}]}
services: {s: {workers: 1, endpoints: {get: [{compute: 20ms}]}}}
workloads:
  flood: {target: s.get, policy: client, arrivals: {poisson: {rate: [{at: 0s, rate: 100/s}, {at: 20s, rate: 0/s}]}}}
  probes: {target: s.get, policy: client, arrivals: {poisson: {rate: [{at: 0s, rate: 0/s}, {at: 28s, rate: 10/s}]}}}
",
    );
    let incidents = diagnose(&record).incidents;
    let [flood, probes] = [0, 1].map(|number| &incidents[number].root_causes[0].words);
    assert!(
        !flood.contains("backlog") && probes.contains("backlog"),
        "{flood}; {probes}"
    );
}

/// Four requests hold all connections, and each wants a second. The service still answers a ping now and then.
#[test]
fn all_who_wait_for_a_deadlocked_pool_fail_by_the_deadlock() {
    let (_, it) = explained(
        "
policies: {client: [{timeout: 1s}]}
services:
  s:
    threading: async
    pools: {db: {size: 4}}
    endpoints:
      ping: []
      get: [{hold: db, steps: [{wait: 1ms}]}]
      both: [{hold: db, steps: [{wait: 10ms}, {hold: db, steps: [{wait: 1ms}]}]}]
workloads:
  users: {target: s.get, policy: client, arrivals: {deterministic: {rate: 50/s}}}
  pings: {target: s.ping, arrivals: {deterministic: {rate: 1/s}}}
  job: {target: s.both, policy: client, batch: {size: 4, at: 10s}}
",
    );
    rooted(&it, RootKind::Deadlock, "deadlock of s.db", 1.0);
}

/// A third of the requests fail while the instance is down. The 10 ms in the first window, of half a second, are too few to stand out.
#[test]
fn the_thin_edge_of_an_incident_belongs_to_it() {
    let (record, _) = explained(
        "
services: {s: {instances: 3, endpoints: {e: []}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 1000/s}}}}
faults: [{at: 19.99s, for: 2s, crash: {instance: s-1}}]
",
    );
    let incident = &diagnose(&record).incidents[0];
    assert_eq!(incident.affected, record.workloads["u"].failed());
    assert_eq!(incident.span_s, Some([19.5, 22.0]));
}
