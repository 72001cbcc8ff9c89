//! Two laws of releases: whatever makes the requests of a change fail, an alert on the error rate stops it, and once it is
//! rolled back, the system behaves as it did before.

use super::log::{Log, run_for};
use super::orders::states;
use policy::Outcome::{Error, Success};
use stormglass_cluster::DeploymentFact;
use stormglass_cluster::OrderState::{Confirmed, Corrupt, Lost};

/// How `web` calls `app`.
const TIMEOUT: &str = "{call: app.get, policy: timeout}";

/// New values with which the requests of `app` fail, the step by which `web` calls it, and the policy of the users.
const BAD_VALUES: [(&str, &str, &str); 14] = [
    ("services.app.endpoints.get: [fail: 100%]", TIMEOUT, "none"),
    ("services.app.endpoints.get: [compute: 1s]", TIMEOUT, "none"),
    (
        "services.app.endpoints.get: [compute: 1s], services.app.abandoned: cancel",
        TIMEOUT,
        "none",
    ),
    ("services.app.endpoints.get: [wait: 1h]", TIMEOUT, "none"),
    (
        "services.app.endpoints.get: [wait: 1h]",
        "{call: app.get, policy: deadline}",
        "none",
    ),
    (
        "services.app.endpoints.get: [wait: 1h]",
        "{call: app.get, policy: detached}",
        "none",
    ),
    (
        "services.app.endpoints.get: [wait: 1h]",
        "{try: [call: app.get], timeout: 500ms}",
        "none",
    ),
    (
        "services.app.endpoints.get: [wait: 1h]",
        "call: app.get",
        "deadline",
    ),
    ("services.app.endpoints.get: [pause: 2s]", TIMEOUT, "none"),
    ("services.app.endpoints.get: [crash: 100%]", TIMEOUT, "none"),
    (
        "services.app.endpoints.get: [allocate: 2GiB, compute: 10ms]",
        TIMEOUT,
        "none",
    ),
    (
        "services.app.admission: {rate_limit: {token_bucket: {rate: 1/h, burst: 1}}}",
        TIMEOUT,
        "none",
    ),
    (
        "services.app.workers: 1, services.app.queue.capacity: 0, services.app.endpoints.get: [compute: 450ms]",
        TIMEOUT,
        "none",
    ),
    ("policies.to_db.timeout: 1ms", TIMEOUT, "none"),
];

const CANARY: &str = "{canary: {share: 25%, for: 20s}}";
const OF_PUSHES: [&str; 3] = ["all_at_once", "{rolling: {batch: 1, pause: 10s}}", CANARY];
const OF_DEPLOYMENTS: [&str; 3] = [
    "{rolling: {max_surge: 1, max_unavailable: 0}}",
    "{canary: {share: 25%, traffic: 30%, for: 20s}}",
    "blue_green",
];
const ROLLBACK: &str = "rollback: {mode: automatic, detect: {error_rate: 10%, over: 10s}}";

fn release(event: &str, call: &str, client: &str) -> Log {
    run_for("100s", &format!("
policies:
  none: []
  timeout: [timeout: 500ms]
  deadline: [deadline: 500ms]
  detached: [{{timeout: 500ms, cancels: false}}]
  to_db: [timeout: 100ms]
services:
  web: {{workers: 999, endpoints: {{page: [{call}]}}}}
  app:
    instances: 4
    workers: 50
    balancer: round_robin
    memory: {{limit: 1GiB}}
    endpoints: {{get: [compute: 10ms, {{call: db.get, policy: to_db}}]}}
  db: {{workers: 50, endpoints: {{get: [compute: 5ms]}}}}
workloads: {{users: {{target: web.page, policy: {client}, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}
{event}"))
}

/// What is wrong with a bad release that begins at 5 s.
fn fault_of(event: &str, call: &str, client: &str) -> Option<String> {
    let log = release(event, call, client);
    let when = |is: fn(&DeploymentFact) -> bool| {
        let mut facts = log.deployments.iter();
        facts.find(|(.., fact)| is(fact)).map(|(at, ..)| *at)
    };
    let alarm = when(|fact| matches!(fact, DeploymentFact::Alarm { .. }));
    let back = when(|fact| matches!(fact, DeploymentFact::RolledBack { .. }));
    let calls = log.calls("users->web.page");
    let fault = match (alarm, back) {
        (None, _) => "there is no alarm",
        // The canary would be promoted at 25 s.
        (Some(alarm), _) if event.contains("canary") && alarm > 25_200.0 => "it is promoted",
        (_, None) => "it is not rolled back",
        (_, Some(back)) => {
            // Requests in progress keep the bad values, and one of those pauses its instance for 2 s.
            let mut later = calls
                .iter()
                .filter(|(start, ..)| *start > back + 2000.0)
                .peekable();
            let has_any = later.peek().is_some();
            if has_any
                && later.all(|(start, end, outcome)| (end - start, *outcome) == (15.0, Success))
            {
                return None;
            }
            "it is not as before"
        }
    };
    Some(format!("{fault}: {:?}; {call}; {event}", log.deployments))
}

fn deployment(change: &str, strategy: &str) -> String {
    format!(
        "deployments: [{{service: app, at: 5025ms, change: {{{change}}}, strategy: {strategy}, {ROLLBACK}}}]"
    )
}

#[test]
fn every_bad_version_is_stopped_and_rolled_back() {
    let values = BAD_VALUES.map(|(set, call, client)| (format!("set: {{{set}}}"), call, client));
    let knobs = ["errors: 100%", "slow: 100"].map(|change| (change.to_owned(), TIMEOUT, "none"));
    let mut faults = Vec::new();
    for (change, call, client) in values.iter().chain(&knobs) {
        for strategy in OF_PUSHES.iter().chain(&OF_DEPLOYMENTS) {
            faults.extend(fault_of(&deployment(change, strategy), call, client));
        }
    }
    // Only this strategy sends requests to a version that is not ready.
    let never_ready = deployment("never_ready: true", "all_at_once");
    faults.extend(fault_of(&never_ready, TIMEOUT, "none"));
    assert!(faults.is_empty(), "{}\n{}", faults.len(), faults.join("\n"));
}

#[test]
fn every_bad_push_is_stopped_and_rolled_back() {
    let mut faults = Vec::new();
    for (set, call, client) in BAD_VALUES {
        for strategy in OF_PUSHES {
            // Other pushes come before it, before its alarm, and after its rollback.
            let others = "{at: 1s, set: {services.db.workers: 60}}, {at: 5500ms, set: {services.app.queue.capacity: 900}}, \
                          {at: 80s, set: {services.db.workers: 70}}";
            let push = format!("{{at: 5025ms, set: {{{set}}}, strategy: {strategy}, {ROLLBACK}}}");
            faults.extend(fault_of(
                &format!("config: {{pushes: [{push}, {others}]}}"),
                call,
                client,
            ));
        }
    }
    assert!(faults.is_empty(), "{}\n{}", faults.len(), faults.join("\n"));
}

/// Four instances get 20 requests a second in turn.
fn app(keys: &str, rest: &str) -> Log {
    run_for("100s", &format!("
services:
  app: {{instances: 4, workers: 100, balancer: round_robin, endpoints: {{get: [compute: 10ms], health: []}}, {keys}}}
  other: {{endpoints: {{get: []}}}}
workloads:
  u: {{target: app.get, arrivals: {{deterministic: {{rate: 20/s}}}}}}
  v: {{target: other.get, arrivals: {{deterministic: {{rate: 200/s}}}}}}
{rest}"))
}

fn errors(log: &Log) -> usize {
    log.count("u->app.get", Error)
}

fn has(log: &Log, change: usize, fact: DeploymentFact) -> bool {
    (log.deployments.iter()).any(|it| (it.1, it.2) == (change, fact))
}

const FAILS: &str = "set: {services.app.endpoints.get: [fail: 100%]}";

#[test]
fn an_alarm_holds_a_canary_until_the_operator_acts() {
    let canary = "at: 10025ms, strategy: {canary: {share: 25%, for: 30s}}, \
                  rollback: {mode: {manual: {notice: 60s, per_step: 0s}}, detect: {error_rate: 5%, over: 10s}}";
    for event in [
        format!("deployments: [{{service: app, change: {{{FAILS}}}, {canary}}}]"),
        format!("config: {{pushes: [{{{FAILS}, {canary}}}]}}"),
    ] {
        // Five requests a second fail: for 4 s until the twentieth, and for 60 s more.
        assert_eq!(errors(&app("", &event)), 320, "{event}");
    }
}

#[test]
fn neither_probes_nor_other_services_dilute_an_alert() {
    let rollback = "rollback: {mode: automatic, detect: {error_rate: 50%, over: 10s}}";
    let others = "deployments: [{service: other, at: 5s, change: {slow: 1}}]";
    let push = format!("{others}\nconfig: {{pushes: [{{at: 10025ms, {FAILS}, {rollback}}}]}}");
    let probes = "discovery: {health_check: {interval: 100ms, endpoint: health}}";
    assert_eq!(errors(&app(probes, &push)), 20);
}

#[test]
fn a_later_push_takes_the_blame_only_after_the_earlier_one_has_been_judged() {
    let rollback = "rollback: {mode: automatic, detect: {error_rate: 50%, over: 10s}}";
    let pushes = format!(
        "config: {{pushes: [{{at: 1s, set: {{services.app.workers: 50}}, {rollback}}}, {{at: 30s, {FAILS}, {rollback}}}]}}"
    );
    let log = app("", &pushes);
    assert_eq!(
        [0, 1].map(|push| has(&log, push, DeploymentFact::RollbackBegan)),
        [false, true]
    );
}

#[test]
fn a_later_push_does_not_bring_reverted_values_back() {
    let later = "{at: 50s, set: {services.app.workers: 50}}";
    for events in [
        format!(
            "config: {{pushes: [{{at: 10025ms, {FAILS}}}, {{at: 11025ms, back_to: 0}}, {later}]}}"
        ),
        format!(
            "faults: [{{at: 10025ms, for: 1s, config: {{{FAILS}}}}}]\nconfig: {{pushes: [{later}]}}"
        ),
    ] {
        assert_eq!(errors(&app("", &events)), 20, "{events}");
    }
    // This one names a step that only the reverted push has.
    let builds_on_it = "config: {pushes: [{at: 10025ms, set: {services.app.endpoints.get: [compute: 10ms, fail: 100%]}}, \
                        {at: 11025ms, back_to: 0}, {at: 50s, set: {services.app.endpoints.get.1.fail: 100%}}]}";
    assert_eq!(errors(&app("", builds_on_it)), 20);
}

#[test]
fn a_push_reaches_the_instances_in_stages() {
    // Each instance that has it fails five requests a second, until 100 s.
    for (strategy, seconds) in [
        ("all_at_once", 4 * 40),
        ("{canary: {share: 25%, for: 30s}}", 40 + 3 * 10),
        ("{rolling: {batch: 1, pause: 10s}}", 40 + 30 + 20 + 10),
        ("{rolling: {batch: 3, pause: 10s}}", 3 * 40 + 30),
    ] {
        let push = format!("config: {{pushes: [{{at: 60025ms, {FAILS}, strategy: {strategy}}}]}}");
        assert_eq!(errors(&app("", &push)), 5 * seconds, "{strategy}");
    }
}

#[test]
fn a_crash_within_min_ready_stops_a_release() {
    let keys = "startup: 1s, discovery: {kubernetes: {propagation: 0s}}, rollout: {min_ready: 5s}, periodic: {health: 2s}";
    let crashes = "change: {set: {services.app.endpoints.get: [crash: 100%]}}";
    for rest in [
        format!("deployments: [{{service: app, at: 10s, {crashes}, strategy: {{rolling: {{batch: 1}}}}}}]"),
        format!("deployments: [{{service: app, at: 10s, {crashes}, strategy: {{canary: {{for: 5s}}}}}}]"),
        "deployments: [{service: app, at: 10s, change: {set: {services.app.endpoints.health: [crash: 100%]}}, strategy: blue_green}]".to_owned(),
    ] {
        let log = app(keys, &rest);
        let failed = log.calls("u->app.get").iter().filter(|call| call.2 != Success).count();
        // The kubelet restarts it at once, and then after 10, 20 and 40 s.
        assert!(!has(&log, 0, DeploymentFact::RolledOut) && failed <= 5, "{failed}: {rest}");
    }
}

#[test]
fn a_push_keeps_the_calls_in_flight_in_the_layers_that_it_leaves_alone() {
    let shop = |layer: &str, get: &str, pushes: &str| {
        run_for(
            "60s",
            &format!(
                "
policies: {{p: [{layer}, timeout: 1h]}}
services:
  web: {{workers: 999, endpoints: {{get: [{{call: app.get, policy: p}}]}}}}
  app: {{workers: 999, endpoints: {{get: [{get}]}}}}
workloads: {{u: {{target: web.get, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
{pushes}"
            ),
        )
    };
    for (layer, get) in [
        ("bulkhead: {max_concurrent: 5}", "wait: 25s"),
        ("bulkhead: {max_concurrent: 5, queue: 3}", "wait: 7s"),
        (
            "concurrency_limit: {aimd: {initial: 5, min: 1}}",
            "wait: 25s",
        ),
        (
            "circuit_breaker: {window: {count: 10}, minimum_calls: 10, open_for: 1h}",
            "wait: 25s, fail: 100%",
        ),
    ] {
        let pushes = "config: {pushes: [{at: 10050ms, set: {policies.p.timeout: 2h}}, {at: 20050ms, set: {policies.p.timeout: 3h}}, {at: 30050ms, back_to: 0}]}";
        let [without, with] =
            ["", pushes].map(|pushes| shop(layer, get, pushes).calls("web->app.get"));
        assert_eq!(without, with, "{layer}");
    }
}

#[test]
fn an_instance_that_is_starting_polls_for_a_revert() {
    let log = run_for(
        "60s",
        "
policies: {p: [timeout: 1s]}
services:
  web: {startup: {boot: 1s, steps: [{call: db.get, policy: p}], retry: 1s}, endpoints: {get: []}}
  db: {endpoints: {get: [compute: 10ms]}}
workloads: {u: {target: web.get, AT(34000)}}
config:
  propagation: {poll: {interval: 2s}}
  pushes: [{at: 5s, set: {policies.p.timeout: 1ms}}, {at: 30s, back_to: 0}]
faults: [{at: 15050ms, for: 10s, crash: {service: web}}]",
    );
    assert_eq!(log.count("u->web.get", Success), 1);
}

#[test]
fn a_replay_does_what_its_broker_can() {
    let replayed = |queue: &str, restore: &str, faults: &str| {
        states(&run_for("60s", &format!("
stores: {{s: {{owner: worker}}, m: {{owner: mail}}}}
orders: {{workload: users, effects: [s.done, m.sent]}}
queues: {{jobs: {{consumers: [worker.handle, mail.send], {queue}}}}}
services:
  api: {{workers: 20, endpoints: {{send: [publish: jobs]}}}}
  worker: {{workers: 20, endpoints: {{handle: [compute: 100ms, write: s.done]}}}}
  mail: {{workers: 20, endpoints: {{send: [write: m.sent]}}}}
  mq: {{endpoints: {{status: []}}}}
workloads: {{users: {{target: api.send, batch: {{size: 10, at: 5s}}}}}}
deployments: [{{service: worker, at: 2s, change: {{corrupt: 100%}}, rollback: {{at: 10s, restore: [{restore}], replay: [jobs]}}}}]
faults: [{faults}]")))
    };
    assert_eq!(replayed("", "s", ""), [(Confirmed, 10)]);
    assert_eq!(
        replayed(
            "broker: mq",
            "s",
            "{at: 9s, for: 30s, crash: {service: mq}}"
        ),
        [(Confirmed, 10)]
    );
    assert_eq!(replayed("deduplicate_for: 1h", "s", ""), [(Lost, 10)]);
    assert_eq!(replayed("deduplicate_for: 1h", "", ""), [(Corrupt, 10)]);
    for preset in ["preset: sqs", "preset: rabbitmq"] {
        assert_eq!(replayed(preset, "s", ""), [(Lost, 10)], "{preset}");
    }
}

#[test]
fn a_replicated_store_is_corrupted_and_restored() {
    for protocol in ["raft", "paxos", "primary_backup"] {
        for (rollback, state) in [("mode: none", Corrupt), ("at: 10s, restore: [s]", Lost)] {
            let log = run_for("30s", &format!("
stores: {{s: {{owner: db}}}}
orders: {{workload: users, effects: [s.x]}}
services: {{db: {{instances: 3, workers: 20, threading: async, replication: {{protocol: {protocol}}}, endpoints: {{put: [write: s.x]}}}}}}
workloads: {{users: {{target: db.put, batch: {{size: 10, at: 5s}}}}}}
deployments: [{{service: db, at: 1s, change: {{corrupt: 100%}}, rollback: {{{rollback}}}}}]"));
            assert_eq!(states(&log), [(state, 10)], "{protocol}");
        }
    }
}

#[test]
fn a_consumer_whose_new_version_fails_or_crashes_is_rolled_back() {
    for step in ["fail: 100%", "crash: 100%"] {
        let log = run_for("60s", &format!("
queues: {{jobs: {{consumer: worker.handle}}}}
services: {{api: {{endpoints: {{send: [publish: jobs]}}}}, worker: {{instances: 2, endpoints: {{handle: [compute: 10ms]}}}}}}
workloads: {{users: {{target: api.send, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}
deployments: [{{service: worker, at: 5s, change: {{set: {{services.worker.endpoints.handle: [{step}]}}}}, strategy: {CANARY}, {ROLLBACK}}}]"));
        assert!(
            has(&log, 0, DeploymentFact::RollbackBegan) && !has(&log, 0, DeploymentFact::RolledOut),
            "{step}"
        );
    }
}
