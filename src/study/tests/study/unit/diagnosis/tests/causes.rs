//! Each kind of trouble gets its kind of root.

use super::*;

const WAIT: &str = "{timeout: 300ms}";
const WORK: &str = "{compute: 5ms}";
const MANY: &str = "workers: 100";

/// `u` calls `s.e` with the policy `p`, 50 times a second.
fn model(layers: &str, service: &str, steps: &str, more: &str) -> String {
    format!(
        "
policies: {{p: [{layers}]}}
workloads: {{u: {{target: s.e, policy: p, arrivals: {{poisson: {{rate: 50/s}}}}}}}}
services:
  s: {{endpoints: {{e: [{steps}]}}, {service}}}
  db: {{endpoints: {{get: [{{compute: 5ms}}], slow: [{{compute: 30ms}}], bad: [{{fail: 30%}}]}}}}
{more}
"
    )
}

fn main_root(text: &str) -> Root {
    let bursts = explained(text).1.bursts.into_iter();
    bursts.max_by_key(|it| it.failed).unwrap().roots.remove(0)
}

#[test]
fn each_trouble_has_its_kind() {
    use RootKind as R;
    let surge = "faults: [{at: 20s, for: 10s, surge: {workload: u, factor: 5}}]";
    let release = "deployments: [{service: s, at: 20s, change: {errors: 50%}}]";
    let push = "config: {pushes: [{at: 20s, set: {services.s.endpoints.e: [{fail: 50%}]}}]}";
    let far = "zones: {a: {}, b: {}, c: {}}\nnetwork: {between_zones: {latency: 200ms}}";
    let probe = "liveness: {endpoint: e, interval: 2s, timeout: 10ms, failures: 1}, startup: 5s, workers: 9";
    let cache = "{cache: {keys: {count: 100}, capacity: 5, miss: [{call: db.slow}]}}";
    let twice = "{hold: sql, steps: [{wait: 20ms}, {hold: sql, steps: [{wait: 1ms}]}]}";
    let zero =
        "instances: 0, workers: 9, startup: 10s, autoscale: {min: 0, max: 2, concurrency: 9}";
    #[rustfmt::skip]
    let cases = [
        (R::Surge, WAIT, "workers: 1", WORK, surge),
        (R::Deployment, WAIT, "instances: 2", WORK, release),
        (R::Config, WAIT, MANY, WORK, push),
        (R::Limit, "{rate_limit: {gcra: {rate: 20/s}}}", MANY, WORK, ""),
        (R::Limit, "{bulkhead: {max_concurrent: 2}}", MANY, "{compute: 100ms}", ""),
        (R::Limit, WAIT, "workers: 9, admission: {concurrency_limit: {fixed: 1}}", "{compute: 50ms}", ""),
        (R::Limit, WAIT, "workers: 9, pools: {sql: {size: 1}}", "{hold: sql, steps: [{wait: 40ms}]}", ""),
        (R::Limit, WAIT, "workers: 9, cores: 0.2, quota: {}", WORK, ""),
        (R::Limit, "{timeout: 1s}", "workers: 100, memory: {limit: 22MiB, per_request: 1MiB}", "{wait: 300ms}", ""),
        (R::SlowWork, WAIT, MANY, "{compute: 400ms}", ""),
        (R::Handler, WAIT, MANY, "{call: db.bad}", ""),
        (R::Capacity, WAIT, "workers: 1", "{wait: 40ms}", ""),
        (R::ColdCache, WAIT, MANY, cache, ""),
        (R::Network, WAIT, MANY, WORK, "network: {within_zone: {loss: 30%, retransmit: false}}"),
        (R::Down, WAIT, probe, "{compute: 20ms}", ""),
        (R::Down, WAIT, zero, WORK, ""),
        (R::Deadlock, WAIT, "workers: 9999, pools: {sql: {size: 3}}", twice, ""),
        (R::Leaderless, "{timeout: 3s}", "instances: 3, workers: 200, replication: {protocol: raft}", "{replicate: 1}", far),
    ];
    for (kind, layers, service, steps, more) in cases {
        let root = main_root(&model(layers, service, steps, more));
        assert_eq!(root.kind, kind, "{root:?}");
    }
}

/// Three seconds of errors eject all instances for a minute.
#[test]
fn the_ejection_of_all_instances_is_on_the_path() {
    let service = "instances: 3, outlier_ejection: {preset: istio, base_ejection_time: 60s, max_ejection: 100%}";
    let errors = "faults: [{at: 20s, for: 3s, errors: {service: s, ratio: 100%}}]";
    let (_, it) = explained(&model(WAIT, service, WORK, errors));
    assert_eq!(it.bursts[0].roots[0].key.as_deref(), Some("faults.0"));
    assert_eq!(
        it.bursts[0].path[1].words,
        "outlier ejection leaves u no instance of s"
    );
}

#[test]
fn a_transaction_is_aborted_for_what_its_participant_met() {
    let transaction = |work: &str, more: &str| {
        let step = format!(
            "{{transaction: {{protocol: two_phase_commit, participants: [db.{work}], {more}}}}}"
        );
        model("{timeout: 9s}", MANY, &step, "")
    };
    for on_conflict in ["abort", "wait, prepare_timeout: 50ms"] {
        let one_row = transaction(
            "slow",
            &format!("keys: {{count: 1}}, on_conflict: {on_conflict}"),
        );
        let (record, it) = explained(&one_row.replace("db: {", "db: {workers: 50, "));
        rooted(&it, RootKind::Contention, "locked keys at db", 1.0);
        let counts = &record.transactions["s.e"];
        assert!(counts.count("conflicts") >= counts.count("aborted"));
    }
    assert_eq!(
        main_root(&transaction("bad", "prepare_timeout: 1s")).kind,
        RootKind::Handler
    );
    assert_eq!(
        main_root(&transaction("slow", "prepare_timeout: 200ms")).kind,
        RootKind::Capacity
    );
}

/// It is the first half of the ten seconds between the warm-up and the crash, in windows of half a second.
#[test]
fn the_time_before_an_incident_leaves_out_the_warm_up() {
    let (record, _) = explained_with(
        "
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 40s, for: 5s, crash: {service: s}}]
",
        &["run.warmup=30s"],
    );
    let incident = evidence::view::View {
        record: &record,
        windows: 80..90,
    };
    assert_eq!(incident.before().windows, 60..70);
}

/// The leader is back after 2 s, and no election begins before 3 s. So no request fails after another has taken over.
#[test]
fn only_requests_that_need_a_leader_fail_for_its_lack() {
    for (reads, expected) in [
        ("any", Mechanism::StaleEndpoints),
        ("leader", Mechanism::Failover),
    ] {
        let service = format!(
            "instances: 3, workers: 100, replication: {{protocol: raft, reads: {reads}, \
             election_timeout: {{uniform: {{low: 3s, high: 5s}}}}}}"
        );
        let crash = "stores: {books: {owner: s}}\nfaults: [{at: 20s, for: 2s, crash: {leader: s}}]";
        let (record, _) = explained(&model(WAIT, &service, "{read: books.entries}", crash));
        let diagnosis = diagnose(&record);
        let mut incidents = diagnosis.incidents.iter();
        let crashed = incidents.find(|it| !it.triggers.is_empty()).unwrap();
        assert_eq!(crashed.root_causes[0].mechanism, expected, "{reads}");
    }
}

/// Short reads fail at the dead leader, and long ones are lost with it. Neither waits for the election.
#[test]
fn the_cause_of_a_failed_read_is_told_alike_for_any_election_timeout() {
    let crash = "stores: {books: {owner: s}}\nfaults: [{at: 20s, for: 2s, crash: {leader: s}}]";
    for (wait, expected) in [
        ("1ms", Mechanism::StaleEndpoints),
        ("4s", Mechanism::InFlight),
    ] {
        let steps = format!("{{read: books.entries}}, {{wait: {wait}}}");
        let [short, long] = ["low: 3s, high: 5s", "low: 6s, high: 9s"].map(|timeout| {
            let service = format!(
                "instances: 3, workers: 900, replication: {{protocol: raft, reads: any, \
                 election_timeout: {{uniform: {{{timeout}}}}}}}"
            );
            let (record, _) = explained(&model("{timeout: 9s}", &service, &steps, crash));
            let mut incidents = diagnose(&record).incidents.into_iter();
            let mut crashed = incidents.find(|it| !it.triggers.is_empty()).unwrap();
            crashed.root_causes.remove(0)
        });
        assert_eq!(short.mechanism, expected);
        assert_eq!(short.words, long.words);
    }
}

/// A leader that is paused for less than the election timeout goes on without an election.
#[test]
fn a_later_election_does_not_change_how_an_outage_is_told() {
    let service = "instances: 3, workers: 500, replication: {protocol: raft, election_timeout: {uniform: {low: 3s, high: 5s}}}";
    for warmup in ["run.warmup=10s", "run.warmup=30s"] {
        let [alone, followed] = ["", ", {at: 40s, for: 15s, crash: {leader: s}}"].map(|later| {
            let faults = format!("faults: [{{at: 20s, for: 2s, pause: {{leader: s}}}}{later}]");
            let (record, _) =
                explained_with(&model(WAIT, service, "{replicate: 1}", &faults), &[warmup]);
            let mut incidents = diagnose(&record).incidents.into_iter();
            let paused = incidents.find(|it| it.triggers.iter().any(|it| it.start_s == Some(20.0)));
            paused.unwrap().root_causes.remove(0)
        });
        assert_eq!(alone.mechanism, Mechanism::Failover);
        assert_eq!(alone.words, followed.words, "{warmup}");
    }
}
