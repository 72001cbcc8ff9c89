//! Models with a known cause of failures: the explanation must name it, and count every failed request once.

use diagnosis::content::diagnosis::Factor;
use diagnosis::*;
use record::mechanism::Mechanism;
use record::{Entry, RunRecord};
use stormglass_study::{Options, Progress, run};

mod causes;
mod ends;
mod hidden;
mod overload;

/// Runs a model of 60 s without warm-up and explains it.
fn explained(rest: &str) -> (RunRecord, Explanation) {
    let (record, explanation) = explained_with(rest, &[]);
    adds_up(&record, &explanation);

    (record, explanation)
}

/// The same with changes as `--set` makes them.
fn explained_with(rest: &str, sets: &[&str]) -> (RunRecord, Explanation) {
    let model = read(rest, sets).unwrap_or_else(|error| panic!("{error}"));
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let explanation = explain(&record);
    (record, explanation)
}

fn read(rest: &str, sets: &[&str]) -> Result<model::Model, String> {
    let text = format!("name: test\nrun: {{duration: 60s, warmup: 0s, seed: 1}}\n{rest}");
    let sets: Vec<model::Set> = sets.iter().map(|set| set.parse().unwrap()).collect();
    let loaded = model::read(&text, "test.yaml", &(), &sets);
    loaded
        .map(|it| it.model)
        .map_err(|report| report.render(200, false))
}

/// Every request that fails in the run is in exactly one burst or in the background, in one chain, and has one root.
fn adds_up(record: &RunRecord, it: &Explanation) {
    let lost = |w: &Entry| w.failed() + w.count("unanswered");
    let failed: u64 = record.workloads.values().map(lost).sum();
    let in_bursts: u64 = it.bursts.iter().map(|burst| burst.failed).sum();
    let followed: u64 = record.workloads.values().map(|w| w.count("followed")).sum();
    let after_the_end = failed - in_bursts - it.background.failed;
    assert!(after_the_end <= followed, "{after_the_end} of {followed}");
    for burst in &it.bursts {
        let chains: u64 = burst.chains.iter().map(|chain| chain.failed).sum();
        let roots: u64 = burst.roots.iter().map(|root| root.failed).sum();
        let workloads: u64 = burst.workloads.values().map(|w| w.failed).sum();
        let kinds: u64 = (burst.workloads.values())
            .flat_map(|w| w.kinds.values())
            .sum();
        assert_eq!([chains, roots, workloads, kinds], [burst.failed; 4]);
        assert!(burst.failed <= burst.requests);
        assert!(burst.roots.iter().all(|root| root.direct <= root.failed));
        let rungs = burst.path.iter();
        assert!(
            rungs
                .into_iter()
                .all(|describe| describe.failed <= burst.roots[0].failed)
        );
    }
    let background: u64 = it.background.roots.iter().map(|root| root.failed).sum();
    assert_eq!(background, it.background.failed);
}

/// Returns the only burst, and asserts that it has a root of this kind and name, which causes at least this
/// share of the failures.
#[track_caller]
fn rooted(it: &Explanation, kind: RootKind, label: &str, share: f64) -> Burst {
    let [burst] = &it.bursts[..] else {
        panic!("{} bursts: {:#?}", it.bursts.len(), it.bursts);
    };
    let root = &burst.roots[0];
    let all: Vec<_> = burst.roots.iter().map(|r| (&r.label, r.failed)).collect();
    assert_eq!((root.kind, root.label.as_str()), (kind, label), "{all:?}");
    let of = root.failed as f64 / burst.failed as f64;
    assert!(of >= share, "{of} of the failures: {all:?}");
    burst.clone()
}

/// The first root cause of the first incident.
fn during(record: &RunRecord, row: &str) -> f64 {
    let rows = diagnose(record).stories.remove(0).rows;
    let own = rows.iter().find(|own| own.words == row);
    let figure = own.and_then(|own| own.during.as_ref());
    figure.unwrap_or_else(|| panic!("{rows:#?}")).value()
}

fn root_cause(record: &RunRecord) -> Factor {
    diagnose(record).incidents[0].root_causes[0].clone()
}

/// The mechanisms that made the first incident worse, with their places.
fn made_worse(record: &RunRecord) -> Vec<(Mechanism, String)> {
    let factors = diagnose(record).incidents.remove(0).made_worse;
    Vec::from_iter(
        factors
            .into_iter()
            .map(|factor| (factor.mechanism, factor.at)),
    )
}

/// The path from the root.
fn way(burst: &Burst) -> Vec<&str> {
    burst
        .path
        .iter()
        .map(|describe| describe.at.as_str())
        .collect()
}

const SHOP: &str = "
policies: {wait: [{timeout: 100ms}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: wait}]}}
  back: {workers: 10, endpoints: {get: [{compute: {exponential: {mean: 5ms}}}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
";

fn shop(faults: &str) -> (RunRecord, Explanation) {
    explained(&format!("{SHOP}faults: [{faults}]\n"))
}

#[test]
fn a_quiet_run_has_nothing_to_explain() {
    let (_, it) = explained(SHOP);
    assert!(it.bursts.is_empty() && it.background.failed == 0);
    assert!(it.background.requests > 11_000);
}

/// The database vanishes after 30 s, and callers have no timeout: from then on, 100 requests a second never end.
#[test]
fn requests_that_hang_have_failed() {
    let (record, it) = explained(
        "
services:
  web: {workers: 100, endpoints: {page: [{call: db.get}]}}
  db: {workers: 50, endpoints: {get: [{compute: 5ms}]}}
workloads: {users: {target: web.page, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 30s, crash: {service: db, mode: blackhole}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "db silent crash", 0.999);
    assert!((2_995..=3_001).contains(&burst.failed), "{}", burst.failed);
    assert_eq!(burst.workloads["users"].kinds["unanswered"], burst.failed);
    assert_eq!((burst.from_s, burst.end.recovered), (30.0, false));
    assert_eq!(burst.impact.last().unwrap().name, "users");
    // It is seen over time, too.
    let unanswered = &record.series.workloads["users"].failed["unanswered"];
    assert_eq!((unanswered[50], unanswered[100]), (0.0, 100.0));
}

/// For 10 of 60 seconds, a substitute replaces the answers of the bank.
#[test]
fn degraded_answers_have_roots() {
    let (_, it) = explained(
        "
policies: {pay: [{fallback: {}}, {timeout: 50ms}]}
services:
  web: {workers: 100, endpoints: {buy: [{call: bank.pay, policy: pay}]}}
  bank: {workers: 100, endpoints: {pay: [{compute: 5ms}]}}
workloads: {users: {target: web.buy, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 20s, for: 10s, crash: {service: bank}}]
",
    );
    assert!(it.bursts.is_empty() && it.background.failed == 0);
    let degraded = it.degraded.unwrap();
    assert!((999..=1_001).contains(&degraded.degraded), "{degraded:?}");
    assert!((5_999..=6_001).contains(&degraded.requests), "{degraded:?}");
    let [root] = &degraded.roots[..] else {
        panic!("{degraded:?}");
    };
    assert_eq!((root.kind, &*root.label), (RootKind::Fault, "bank crash"));
    assert_eq!(root.failed, degraded.degraded);
}

#[test]
fn a_slow_service_is_the_root_of_what_waits_for_it() {
    // 10 workers of 60 ms each serve 166/s of 200/s: a queue grows.
    let (_, it) = shop("{at: 20s, for: 10s, slow: {service: back, factor: 12}}");
    let burst = rooted(&it, RootKind::Fault, "back slow x12", 0.99);
    let root = &burst.roots[0];
    assert_eq!((root.from_s, root.to_s), (Some(20.0), Some(30.0)));
    assert!(root.direct * 10 > root.failed * 9);
    assert!(
        burst.root_to_user_s.unwrap() > 0.05,
        "no caller gives up before 100 ms"
    );
    assert_eq!(way(&burst).last(), Some(&"users"));
    assert!(burst.end.recovered && burst.end.after_root_s.unwrap() < 5.0);
    let hit: Vec<_> = burst.impact.iter().map(|hit| hit.name.as_str()).collect();
    assert_eq!(hit, ["back", "front", "users"]);
}

#[test]
fn workers_that_wait_for_a_slow_service_are_on_the_way_and_not_the_root() {
    let (record, it) = explained(
        "
policies: {wait: [{timeout: 200ms}], patient: [{timeout: 5s}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: middle.get, policy: wait}]}}
  middle: {workers: 8, endpoints: {get: [{compute: 1ms}, {call: back.get, policy: patient}]}}
  back: {workers: 100, endpoints: {get: [{compute: 10ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 20s, for: 10s, slow: {service: back, factor: 15}}]
",
    );
    let burst = rooted(&it, RootKind::Fault, "back slow x15", 0.99);
    let expected = [
        "back",
        "middle->back.get",
        "middle",
        "middle",
        "front->middle.get",
        "users",
    ];
    assert_eq!(way(&burst), expected);
    // `back` has workers to spare, so those of `middle` are what runs out.
    let root = root_cause(&record);
    assert_eq!((root.mechanism, &*root.at), (Mechanism::Workers, "middle"));
    assert_eq!(root.behind.unwrap().at, "back");
}

#[test]
fn a_crash_is_the_root_of_refused_connections() {
    let (record, it) = shop("{at: 20s, for: 10s, crash: {service: back}}");
    let burst = rooted(&it, RootKind::Fault, "back crash", 1.0);
    assert_eq!(burst.roots[0].direct, burst.failed);
    let unavailable = record.calls["front->back.get"].kinds("failed").unwrap()["unavailable"];
    assert_eq!(burst.failed, unavailable);
    assert_eq!(way(&burst), ["back", "front->back.get", "users"]);
    assert!(burst.root_to_user_s.unwrap() < 0.1);
}

#[test]
fn a_crash_is_the_root_of_the_overload_of_the_other_instances() {
    let (_, it) = explained(
        "
policies: {wait: [{timeout: 100ms}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: wait}]}}
  back:
    instances: 4
    workers: 1
    balancer: round_robin
    discovery: {health_check: {interval: 50ms, timeout: 50ms}}
    endpoints: {get: [{compute: 15ms}]}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 150/s}}}
faults:
  - {at: 20s, for: 10s, crash: {instance: back-1}}
  - {at: 20s, for: 10s, crash: {instance: back-2}}
",
    );
    let burst = rooted(&it, RootKind::Fault, "back-1 crash", 0.9);
    assert!(way(&burst).contains(&"back"));
}

#[test]
fn a_partition_is_the_root_of_lost_messages() {
    let (_, it) = shop("{at: 20s, for: 10s, partition: {groups: [[front], [back]]}}");
    let burst = rooted(&it, RootKind::Fault, "front | back partition", 1.0);
    assert_eq!(way(&burst), ["front->back.get", "users"]);
}

#[test]
fn loss_is_the_root_of_lost_messages() {
    let (_, it) = shop("{at: 20s, for: 10s, loss: {to: back, ratio: 30%}}");
    rooted(&it, RootKind::Fault, "to back loss 30%", 1.0);
}

#[test]
fn latency_is_the_root_of_late_messages() {
    let (_, it) = shop("{at: 20s, for: 10s, latency: {to: back, add: 300ms}}");
    rooted(&it, RootKind::Fault, "to back latency +300ms", 0.98);
}

#[test]
fn a_pause_is_the_root_of_missing_answers() {
    let (_, it) = shop("{at: 20s, for: 10s, pause: {service: back}}");
    let burst = rooted(&it, RootKind::Fault, "back pause", 0.9);
    assert_eq!(way(&burst)[0], "back");
}

#[test]
fn errors_are_the_root_of_failed_handlers() {
    let (_, it) = shop("{at: 20s, for: 10s, errors: {service: back, ratio: 40%}}");
    let burst = rooted(&it, RootKind::Fault, "back errors 40%", 1.0);
    let share = burst.failed as f64 / burst.requests as f64;
    assert!((0.35..0.45).contains(&share), "{share}");
}

#[test]
fn a_bad_configuration_is_the_root_of_what_it_makes_fail() {
    let (_, it) = explained(
        "
policies: {wait: [{timeout: 100ms}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: wait}]}}
  back: {workers: 10, endpoints: {get: [{compute: {exponential: {mean: 5ms}}}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 200/s}}}
config:
  propagation: {watch: {latency: 1ms}}
faults: [{at: 20s, for: 10s, config: {set: {policies.wait.timeout: 2ms}}}]
",
    );
    let [burst] = &it.bursts[..] else {
        panic!("{:#?}", it.bursts)
    };
    assert_eq!(burst.roots[0].kind, RootKind::Config, "{:?}", burst.roots);
    assert_eq!(burst.roots[0].from_s, Some(20.0));
    assert_eq!(burst.roots[0].key.as_deref(), Some("faults.0"));
}

#[test]
fn a_root_ends_when_a_push_is_taken_back_or_a_version_replaced() {
    let (record, _) = explained(
        "
policies: {wait: [{timeout: 100ms}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: wait}]}}
  back: {instances: 2, workers: 10, endpoints: {get: [{compute: 5ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 100/s}}}
config: {pushes: [{at: 40s, set: {policies.wait.timeout: 1ms}}, {at: 45s, back_to: 0}]}
deployments:
  - {service: back, at: 10s, change: {errors: 50%}, rollback: {mode: none}}
  - {service: back, at: 30s, change: {errors: 0%}, rollback: {mode: none}}
",
    );
    let end = |label: &str| {
        let mut events = record.causes.events.iter();
        events.find(|event| event.label == label).unwrap().to_s
    };
    assert_eq!(end("back version 1"), 30.0);
    assert_eq!(end("config policies.wait.timeout = 1ms"), 45.0);
}

#[test]
fn a_crash_is_the_root_of_transactions_and_queues_that_need_what_is_gone() {
    let crash = "
zones: {a: {}, b: {}}
policies: {wait: [{timeout: 1s}]}
faults: [{at: 20s, for: 5s, crash: {zone: a}}]
workloads: {users: {target: front.get, policy: wait, arrivals: {poisson: {rate: 50/s}}}}
services:
  lost: {zone: a, workers: 64, endpoints: {do: [{compute: 1ms}]}}
  back: {zone: b, workers: 64, endpoints: {do: [{compute: 1ms}]}}
  front: {zone: b, workers: 64, endpoints: {get: [";
    let transaction =
        "{transaction: {protocol: two_phase_commit, participants: [lost.do, back.do]}}";
    let publish = "{publish: jobs}";
    let queue = "queues: {jobs: {broker: lost, consumer: back.do}}";
    for (step, more) in [(transaction, ""), (publish, queue)] {
        let (_, it) = explained(&format!("{crash}{step}]}}}}\n{more}\n"));
        rooted(&it, RootKind::Fault, "zone a crash", 0.95);
    }
}

#[test]
fn a_bad_version_is_the_root_of_what_it_makes_fail() {
    let (_, it) = explained(
        "
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get}]}}
  back: {instances: 2, workers: 10, endpoints: {get: [{compute: 5ms}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 100/s}}}
deployments:
  - {service: back, at: 20s, strategy: {rolling: {batch: 1, pause: 2s}}, change: {errors: 50%}, rollback: {mode: none}}
",
    );
    let burst = rooted(&it, RootKind::Deployment, "back version 1", 0.95);
    assert_eq!(burst.roots[0].from_s, Some(20.0));
}

#[test]
fn a_lost_leader_is_the_root_of_what_waits_for_one() {
    let (_, it) = explained(
        "
policies: {wait: [{timeout: 300ms}]}
stores: {books: {owner: back}}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.post, policy: wait}]}}
  back:
    instances: 3
    workers: 32
    replication:
      protocol: raft
      heartbeat: 100ms
      election_timeout: {uniform: {low: 3s, high: 5s}}
      force: 1ms
      send: 20us
      failover_buffer: {capacity: 2000, wait: 1s}
    endpoints: {post: [{write: books.entries}]}
workloads:
  users: {target: front.get, keys: {count: 100}, arrivals: {poisson: {rate: 200/s}}}
faults: [{at: 20s, for: 20s, crash: {leader: back}}]
",
    );
    // There is no leader at the beginning either.
    let burst = it.bursts.last().unwrap();
    let root = &burst.roots[0];
    assert_eq!(
        (root.kind, root.label.as_str()),
        (RootKind::Fault, "back leader crash")
    );
    assert_eq!(burst.roots[0].from_s, Some(20.0));
    let down = burst
        .path
        .iter()
        .filter(|describe| describe.words.ends_with("is down"));
    assert!(
        down.clone()
            .all(|describe| describe.words == "the old leader of back is down")
    );
}

#[test]
fn a_deployment_is_named_after_the_service_that_is_deployed() {
    // A thousandth of the requests fails anyway, before and after.
    let model = |change: &str| {
        format!(
            "
services:
  aaa: {{endpoints: {{x: [{{compute: 1ms}}]}}}}
  web: {{instances: 2, workers: 100, startup: 10s, endpoints: {{page: [{{compute: 1ms}}, {{fail: 0.1%}}]}}}}
workloads:
  users: {{target: web.page, arrivals: {{poisson: {{rate: 100/s}}}}}}
  others: {{target: aaa.x, arrivals: {{poisson: {{rate: 1/s}}}}}}
deployments: [{{service: web, at: 20s{change}}}]
"
        )
    };
    for (change, label) in [
        (", change: {slow: 1}", "web version 1"),
        ("", "web restart"),
    ] {
        let (_, it) = explained(&model(change));
        let burst = rooted(&it, RootKind::Deployment, label, 0.99);
        assert_eq!(burst.roots[0].from_s, Some(20.0));
        assert!(
            burst.chains.iter().all(|chain| chain.links.len() == 1),
            "{:?}",
            burst.chains
        );
    }
}

fn failing(share: u32, rate: u32, more: &str) -> Explanation {
    let model = format!(
        "services: {{s: {{workers: 9, endpoints: {{e: [{{compute: 1ms}}, {{fail: {share}%}}]}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{poisson: {{rate: {rate}/s}}}}}}}}
{more}"
    );
    explained_with(&model, &["run.duration=10m"]).1
}

#[test]
fn a_steady_rate_of_failures_is_not_cut_into_bursts() {
    for rate in [1, 5, 50] {
        for share in [2, 7, 12] {
            let it = failing(share, rate, "");
            assert_eq!(it.bursts, [], "{share} % of {rate}/s");
            let expected = it.background.requests as f64 * f64::from(share) / 100.0;
            assert!((it.background.failed as f64 - expected).abs() < 4.0 * expected.sqrt());
        }
        let spans = Vec::from_iter(
            failing(30, rate, "")
                .bursts
                .iter()
                .map(|it| (it.from_s, it.to_s)),
        );
        assert_eq!(spans, [(0.0, 600.0)], "{rate}/s");
    }
}

#[test]
fn a_crash_stands_out_from_a_steady_rate() {
    let it = failing(10, 5, "faults: [{at: 200s, for: 30s, crash: {service: s}}]");
    let spans = Vec::from_iter(it.bursts.iter().map(|it| (it.from_s, it.to_s)));
    assert_eq!(spans, [(200.0, 230.0)]);
    assert_eq!(it.background.roots[0].kind, RootKind::Handler);
}
