//! Each kind of root names a key of the model, and a change of that key helps.

use super::*;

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

/// The most frequent root is of this kind, its advice has this key, and `change` below that key halves the failures.
#[track_caller]
fn helps(text: &str, kind: RootKind, key: &str, change: &str) {
    let failed =
        |it: &Explanation| it.bursts.iter().map(|it| it.failed).sum::<u64>() + it.background.failed;
    let (_, it) = explained(text);
    let root = &it.bursts.iter().max_by_key(|it| it.failed).unwrap().roots[0];
    assert_eq!(root.kind, kind, "{root:?}");
    assert!(keys(&root.advice).contains(&key), "{root:?}");
    let (_, after) = explained_with(text, &[&format!("{key}{change}")]);
    assert!(
        2 * failed(&after) < failed(&it),
        "{} of {} are left",
        failed(&after),
        failed(&it)
    );
}

const WAIT: &str = "{timeout: 300ms}";
const WORK: &str = "{compute: 5ms}";
const MANY: &str = "workers: 100";

fn fault(what: &str) -> String {
    format!("faults: [{{at: 20s, for: 10s, {what}}}]")
}

#[test]
fn against_faults() {
    let crash = model(WAIT, "instances: 3", WORK, &fault("crash: {instance: s-1}"));
    helps(
        &crash,
        RootKind::Fault,
        "services.s.discovery",
        "=kubernetes",
    );
    let alone = model(
        WAIT,
        "discovery: kubernetes",
        WORK,
        &fault("crash: {instance: s-1}"),
    );
    helps(&alone, RootKind::Fault, "services.s.instances", "=2");
    let boot = model(
        WAIT,
        "startup: 20s",
        WORK,
        &fault("crash: {service: s}").replace("10s", "1s"),
    );
    helps(&boot, RootKind::Fault, "services.s.startup", "=1s");
    let errors = model(WAIT, MANY, WORK, &fault("errors: {service: s, ratio: 30%}"));
    helps(
        &errors,
        RootKind::Fault,
        "policies.p",
        "=[{retry: {attempts: 3}}]",
    );
    let slow = model(WAIT, MANY, WORK, &fault("slow: {service: s, factor: 100}"));
    helps(&slow, RootKind::Fault, "policies.p.timeout", "=1s");
    let surge = model(
        WAIT,
        "workers: 1",
        WORK,
        &fault("surge: {workload: u, factor: 5}"),
    );
    helps(&surge, RootKind::Surge, "services.s.instances", "=3");
}

#[test]
fn against_changes() {
    let deploy = |more| format!("deployments: [{{service: s, at: 20s, {more}}}]");
    let bad = model(
        WAIT,
        "instances: 2",
        WORK,
        &deploy("change: {errors: 50%}, rollback: {mode: none}"),
    );
    let rollback = "={mode: automatic, detect: {error_rate: 5%, over: 2s}}";
    helps(
        &bad,
        RootKind::Deployment,
        "deployments.0.rollback",
        rollback,
    );
    let service = "instances: 2, startup: 1s, discovery: {kubernetes: {propagation: 5s}}";
    let rolling = deploy("strategy: {rolling: {max_surge: 100%, max_unavailable: 0}}");
    let early = model(WAIT, service, WORK, &rolling);
    helps(
        &early,
        RootKind::Deployment,
        "services.s.shutdown.pre_stop",
        "=6s",
    );
    let push = "config: {pushes: [{at: 20s, set: {services.s.endpoints.e: [{fail: 50%}]}}]}";
    let pushed = model(WAIT, MANY, WORK, push);
    helps(
        &pushed,
        RootKind::Config,
        "config.pushes.0",
        ".set={services.s.workers: 99}",
    );
}

#[test]
fn against_limits() {
    for (layer, key, change) in [
        (
            "{rate_limit: {gcra: {rate: 20/s}}}",
            "policies.p.rate_limit",
            "={gcra: {rate: 90/s, burst: 9}}",
        ),
        (
            "{bulkhead: {max_concurrent: 2}}",
            "policies.p.bulkhead",
            ".max_concurrent=20",
        ),
        (
            "{concurrency_limit: {fixed: 2}}",
            "policies.p.concurrency_limit",
            ".fixed=20",
        ),
    ] {
        helps(
            &model(layer, MANY, "{compute: 100ms}", ""),
            RootKind::Limit,
            key,
            change,
        );
    }
    let admission = model(
        WAIT,
        "workers: 9, admission: {concurrency_limit: {fixed: 1}}",
        "{compute: 50ms}",
        "",
    );
    helps(
        &admission,
        RootKind::Limit,
        "services.s.admission",
        "={concurrency_limit: {fixed: 9}}",
    );
    // The workers run out, too, but only because they wait for the pool.
    let pool = model(
        WAIT,
        "workers: 9, pools: {sql: {size: 1}}",
        "{hold: sql, steps: [{wait: 40ms}]}",
        "",
    );
    helps(&pool, RootKind::Limit, "services.s.pools.sql.size", "=9");
    let quota = model(WAIT, "workers: 9, cores: 0.2, quota: {}", WORK, "");
    helps(&quota, RootKind::Limit, "services.s.cores", "=1");
}

#[test]
fn against_what_a_service_does_itself() {
    let slow = model(WAIT, MANY, "{compute: 400ms}", "");
    helps(&slow, RootKind::SlowWork, "policies.p.timeout", "=1s");
    let fails = model(WAIT, MANY, "{call: db.bad}", "");
    helps(
        &fails,
        RootKind::Handler,
        "services.db.endpoints.bad",
        ".0.fail=1%",
    );
    let waits = model(WAIT, "workers: 1", "{wait: 40ms}", "");
    helps(&waits, RootKind::Capacity, "services.s.workers", "=9");
    let cache = "{cache: {keys: {count: 100}, capacity: 5, miss: [{call: db.slow}]}}";
    helps(
        &model(WAIT, MANY, cache, ""),
        RootKind::ColdCache,
        "services.s.endpoints.e",
        ".0.cache.capacity=100",
    );
    let lossy = model(WAIT, MANY, WORK, "network: {within_zone: {loss: 10%}}");
    helps(&lossy, RootKind::Network, "network", ".within_zone.loss=1%");
    let probe = "liveness: {endpoint: e, interval: 2s, timeout: 10ms, failures: 1}, startup: 5s, workers: 9";
    helps(
        &model(WAIT, probe, "{compute: 20ms}", ""),
        RootKind::Down,
        "services.s.liveness",
        ".timeout=1s",
    );
}

/// Three seconds of errors eject all instances for a minute.
#[test]
fn against_the_ejection_of_all_instances() {
    let service = "instances: 3, outlier_ejection: {preset: istio, base_ejection_time: 60s, max_ejection: 100%}";
    let errors = fault("errors: {service: s, ratio: 100%}").replace("10s", "3s");
    let text = model(WAIT, service, WORK, &errors);
    helps(
        &text,
        RootKind::Fault,
        "services.s.outlier_ejection",
        ".max_ejection=50%",
    );
    let (_, it) = explained(&text);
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
        let one_row = one_row.replace("db: {", "db: {workers: 50, ");
        helps(
            &one_row,
            RootKind::Contention,
            "services.s.endpoints.e",
            ".0.transaction.keys.count=1000",
        );
        let (record, it) = explained(&one_row);
        rooted(&it, RootKind::Contention, "locked keys at db", 1.0);
        let counts = &record.transactions["s.e"];
        assert!(counts.count("conflicts") >= counts.count("aborted"));
    }
    let fails = transaction("bad", "prepare_timeout: 1s");
    helps(
        &fails,
        RootKind::Handler,
        "services.db.endpoints",
        ".bad.0.fail=1%",
    );
    let overloaded = transaction("slow", "prepare_timeout: 200ms");
    helps(
        &overloaded,
        RootKind::Capacity,
        "services.db.instances",
        "=4",
    );
}

#[test]
fn a_folder_without_settings_gets_no_advice() {
    let (mut record, _) = shop("{at: 20s, for: 10s, crash: {service: back}}");
    assert_eq!(
        explain(&record).bursts[0].roots[0].key.as_deref(),
        Some("faults.0")
    );
    record.causes.settings = None;
    assert_eq!(explain(&record).bursts[0].roots[0].advice, []);
}

#[test]
fn against_a_deadlock() {
    let surge = "faults: [{at: 20s, for: 1s, surge: {workload: u, factor: 100}}]";
    let back = model(WAIT, "workers: 8", "{call: db.get}", surge)
        .replace("{e: [", "{back: [], e: [")
        .replace(
            "get: [{compute: 5ms}]",
            "get: [{compute: 1ms}, {call: s.back}]",
        )
        .replace("db: {", "db: {workers: 99, ");
    helps(&back, RootKind::Deadlock, "services.s.threading", "=async");
    let twice = "{hold: sql, steps: [{wait: 20ms}, {hold: sql, steps: [{wait: 1ms}]}]}";
    let twice = model(WAIT, "workers: 9999, pools: {sql: {size: 3}}", twice, "");
    let once = ".e=[{hold: sql, steps: [{wait: 21ms}]}]";
    helps(&twice, RootKind::Deadlock, "services.s.endpoints", once);
}

#[test]
fn against_guards_that_cause_the_outage() {
    let breaker = "{circuit_breaker: {window: {count: 20}, failure_rate: 20%, open_for: 20s}}";
    let layers = format!("{breaker}, {{rate_limit: {{token_bucket: {{rate: 45/s, burst: 5}}}}}}");
    let own_limit = model(&layers, MANY, WORK, "");
    helps(
        &own_limit,
        RootKind::Limit,
        "policies.p.circuit_breaker",
        ".failure_on=[error]",
    );
    let words = &explained(&own_limit).1.bursts[0].roots[0].advice[0].words;
    assert!(words.contains("the `rate_limit` inside it"), "{words}");
    let probe =
        "{kubernetes: {readiness: {endpoint: e, interval: 2s, timeout: 21ms, failures: 1}}}";
    let probed = model(
        "{timeout: 9s}",
        &format!("instances: 2, discovery: {probe}"),
        "{compute: 20ms}",
        "",
    );
    helps(
        &probed,
        RootKind::Down,
        "services.s.discovery.kubernetes.readiness",
        ".timeout=2s",
    );
}

/// A round trip between the replicas takes 400 ms, and an election begins after 150 to 300 ms.
#[test]
fn against_elections_that_never_end() {
    let far = "zones: {a: {}, b: {}, c: {}}\nnetwork: {between_zones: {latency: 200ms}}";
    let service = "instances: 3, workers: 200, replication: {protocol: raft}";
    let text = model("{timeout: 3s}", service, "{replicate: 1}", far);
    let key = "services.s.replication.election_timeout";
    helps(
        &text,
        RootKind::Leaderless,
        key,
        "={uniform: {low: 2s, high: 4s}}",
    );
    assert!(
        explained(&text).1.bursts[0].roots[0].advice[0]
            .words
            .starts_with("raise it")
    );
}

/// Four calls at once meet two workers and no queue, at a utilization of 25 %.
#[test]
fn against_a_queue_that_is_too_short() {
    let steps =
        "{parallel: [[{call: db.get}], [{call: db.get}], [{call: db.get}], [{call: db.get}]]}";
    let text =
        model(WAIT, MANY, steps, "").replace("db: {", "db: {workers: 2, queue: {capacity: 0}, ");
    helps(&text, RootKind::Limit, "services.db.queue.capacity", "=20");
}

#[test]
fn what_helps_most_comes_first() {
    let first = |text: String| explained(&text).1.bursts[0].roots[0].advice[0].key.clone();
    // The calls alone are a load of 50 %.
    let hedge = "{timeout: 500ms}, {hedge: {attempts: 3, delay: 1ms}}";
    assert_eq!(
        first(model(hedge, "workers: 1", "{compute: 10ms}", "")),
        "policies.p.hedge"
    );
    // Zone `a` has two of the three replicas.
    let zone = format!(
        "zones: {{a: {{nodes: 2}}, b: {{}}}}\n{}",
        fault("crash: {zone: a}")
    );
    let raft = "instances: 3, workers: 99, replication: {protocol: raft}";
    assert_eq!(
        first(model("{timeout: 1s}", raft, "{replicate: 1}", &zone)),
        "services.s.instances"
    );
}

#[test]
fn a_longer_timeout_is_advised_only_where_one_has_fired() {
    let slow = fault("slow: {service: db, factor: 100}");
    let advised = |inner: &str, db: &str| {
        let text = model(
            "{timeout: 9s}",
            MANY,
            "{call: db.get, policy: inner}",
            &slow,
        )
        .replace("policies: {", &format!("policies: {{inner: [{inner}], "))
        .replace("db: {", &format!("db: {{{db}, "));
        let all = explained(&text).1.bursts[0].roots[0].advice.clone();
        let all = all.into_iter().map(|one| one.key);
        Vec::from_iter(all.filter(|key| key.ends_with("timeout")))
    };
    let breaker = "{circuit_breaker: {window: {count: 10}, open_for: 2s}}, {timeout: 300ms}";
    assert_eq!(advised(breaker, MANY), ["policies.inner.timeout"]);
    assert_eq!(
        advised("{timeout: 5s}", "workers: 9, queue: {capacity: 0}"),
        [""; 0]
    );
}

#[test]
fn against_connections_that_stay_on_an_old_primary() {
    let service = "instances: 2, replication: {protocol: standby, promotion: 11s}, balancer: {per_connection: {}}";
    let text = model(WAIT, service, WORK, &fault("crash: {leader: s}"));
    let key = "services.s.balancer.per_connection";
    helps(&text, RootKind::Fault, key, ".close_on_read_only=true");
}

/// 50 requests of 300 ms a second are 15 at a time, and there is room for 22.
#[test]
fn against_a_lack_of_memory() {
    let service = "workers: 100, memory: {limit: 22MiB, per_request: 1MiB}";
    let text = model("{timeout: 1s}", service, "{wait: 300ms}", "");
    helps(
        &text,
        RootKind::Limit,
        "services.s.admission",
        "={concurrency_limit: {fixed: 22}}",
    );
}

#[test]
fn against_the_start_from_zero() {
    let service =
        "instances: 0, workers: 9, startup: 10s, autoscale: {min: 0, max: 2, concurrency: 9}";
    helps(
        &model(WAIT, service, WORK, ""),
        RootKind::Down,
        "services.s.startup",
        "=1s",
    );
}
