//! Scaling, rollouts, undos, stops, drains and lost nodes, alone and together.
//!
//! Where a test names a measurement, it is that scenario of `benches/servers/kubernetes`, on Kubernetes 1.34.3.

use study::record::RunRecord;

/// A service whose instances take 20 s to start, at 5.5 requests of 100 ms per second. Paths with a leading dot are its own.
fn web(sets: &[&str]) -> RunRecord {
    const MODEL: &str = "
run: {duration: 6m}
zones: {a: {nodes: 3, cores: 8, reschedule_after: 350s}}
policies: {client: [timeout: 1s]}
services:
  web:
    workers: 100
    cores: 2
    startup: 20s
    balancer: round_robin
    discovery: {kubernetes: {propagation: 0s, readiness: {interval: 5s, endpoint: ready}}}
    endpoints: {get: [compute: 100ms], ready: []}
workloads:
  users: {target: web.get, policy: client, arrivals: {deterministic: {rate: 5.5/s}}}";
    let sets = Vec::from_iter(sets.iter().map(|set| {
        let owner = if set.starts_with('.') {
            "services.web"
        } else {
            ""
        };
        format!("{owner}{set}").parse().expect("it is a set")
    }));
    let loaded =
        model::read(MODEL, "web.yaml", &(), &sets).unwrap_or_else(|report| panic!("{report}"));
    let record =
        study::run(&loaded.model, &Default::default(), &study::Progress::new()).expect("it runs");
    assert_eq!(record.violations, []);
    record
}

/// A figure of the service, in whole instances or seconds.
fn figure(record: &RunRecord, key: &str) -> Option<u32> {
    record.services["web"]
        .mean(key)
        .map(|value| value.round() as u32)
}

/// A time of the last deployment, in whole seconds.
fn seconds(record: &RunRecord, key: &str) -> Option<u32> {
    record
        .deployments
        .last()?
        .mean(key)
        .map(|value| value as u32)
}

/// The ready instances of each version in the window of 2 s that has this second.
fn ready(record: &RunRecord, second: usize) -> Vec<f64> {
    let series = record
        .series
        .instances
        .values()
        .next()
        .expect("it is counted");
    series
        .ready
        .iter()
        .map(|version| version[second / 2])
        .collect()
}

const FOURFOLD_LOAD: [&str; 3] = [
    ".instances=4",
    ".autoscale={min: 2, max: 30, cpu: 0.15}",
    "workloads.users.arrivals.deterministic.rate=[{at: 0s, rate: 5.5/s}, {at: 90s, rate: 22/s}]",
];
const QUARTERS: &str = ".rollout={strategy: {rolling: {max_surge: 25%}}, progress_deadline: 120s}";
const ONE_BY_ONE: &str = ".rollout.strategy={rolling: {max_surge: 1, max_unavailable: 0}}";
const RESTART: &str = "deployments=[{service: web, at: 60s}]";
const FAILS_PROBES: &str = "deployments=[{service: web, at: 60s, change: {set: {services.web.endpoints.ready: [fail: 100%]}}}]";
const NEVER_STARTS: &str = "deployments=[{service: web, at: 60s, change: {never_ready: true}}]";
const DRAIN: &str = "faults=[{at: 60s, drain: {node: a-1}}]";

/// `hpa-step4`: 2.2 cores at 0.15 each.
#[test]
fn the_load_of_a_new_instance_counts_once() {
    assert_eq!(figure(&web(&FOURFOLD_LOAD), "instances.max"), Some(15));
}

/// `hpa-in-rollout` took 197 to 235 s.
#[test]
fn a_service_scales_during_a_rollout() {
    let record = web(&[&FOURFOLD_LOAD[..], &[ONE_BY_ONE, RESTART]].concat());
    assert_eq!(record.series.services["web"].instances[110 / 2], 8.0);
    assert!((Some(197)..=Some(235)).contains(&seconds(&record, "rollout_s")));
}

/// `hpa-stuck-rollout`.
#[test]
fn a_stuck_rollout_scales_both_versions() {
    let record = web(&[&FOURFOLD_LOAD[..], &[QUARTERS, FAILS_PROBES]].concat());
    assert_eq!(figure(&record, "instances.max"), Some(15));
    assert_eq!(figure(&record, "most_pods"), Some(19));
    assert_eq!(ready(&record, 350), [11.0, 0.0]);
}

/// `roll-default-10`.
#[test]
fn a_deployment_has_the_strategy_of_its_service() {
    let extremes = |sets: &[&str]| {
        let record = web(&[&[".instances=10", RESTART], sets].concat());
        [
            figure(&record, "fewest_ready"),
            figure(&record, "most_pods"),
            seconds(&record, "rollout_s"),
        ]
    };
    assert_eq!(extremes(&[QUARTERS]), [8, 13, 40].map(Some));
    assert_eq!(
        extremes(&[QUARTERS, ".rollout.min_ready=10s"]),
        [8, 13, 60].map(Some)
    );
    assert_eq!(extremes(&[]), [0, 10, 20].map(Some));
    assert_eq!(
        extremes(&[QUARTERS, "deployments.0.strategy=all_at_once"]),
        [0, 10, 20].map(Some)
    );
}

/// `roll-undo` took 61 s: six instances, two at a time.
#[test]
fn an_undo_keeps_the_instances_that_are_right() {
    let undone = |how: &str| {
        let deployments = format!("deployments=[{{service: web, at: 60s, {how}}}]");
        web(&[
            ".instances=10",
            ".rollout.strategy={rolling: {max_surge: 1, max_unavailable: 1}}",
            &deployments,
        ])
    };
    let by_time = undone("change: {slow: 2}, rollback: {at: 110s}");
    assert_eq!(seconds(&by_time, "rolled_back_s"), Some(170));
    assert_eq!(
        [108, 172].map(|at| ready(&by_time, at)),
        [[5.0, 4.0], [10.0, 0.0]]
    );
    assert_eq!(
        seconds(&undone("rollback: {after: 50s}"), "rolled_back_s"),
        Some(170)
    );
    let by_version = undone("change: {slow: 2}}, {service: web, at: 110s, change: {slow: 1}");
    assert_eq!(seconds(&by_version, "rollout_s"), Some(60));
}

/// `roll-never-ready` reported its deadline after 120.4 s.
#[test]
fn a_version_that_never_becomes_ready_raises_the_alarm() {
    for deployment in [FAILS_PROBES, NEVER_STARTS] {
        let stuck = |sets: &[&str]| web(&[&[".instances=10", QUARTERS, deployment], sets].concat());
        let ignored = stuck(&[]);
        assert_eq!(seconds(&ignored, "detect_s"), Some(120));
        assert_eq!(ready(&ignored, 350), [8.0, 0.0]);
        assert_eq!(
            seconds(
                &stuck(&["deployments.0.rollback={mode: automatic}"]),
                "total_s"
            ),
            Some(140)
        );
        let alert =
            stuck(&["deployments.0.rollback={mode: automatic, detect: {unhealthy_for: 50s}}"]);
        assert_eq!(seconds(&alert, "detect_s"), Some(50));
    }
    let slow = web(&[".instances=10", QUARTERS, ONE_BY_ONE, RESTART]);
    assert_eq!(
        [seconds(&slow, "rollout_s"), seconds(&slow, "detect_s")],
        [Some(200), None]
    );
}

/// `roll-stateful-undo`, and "Forced rollback" in Kubernetes' page on StatefulSets.
#[test]
fn an_ordered_rollback_waits_until_the_broken_instance_is_deleted() {
    let stateful = [
        ".instances=5",
        ".stateful=true",
        ".rollout.strategy=rolling",
        FAILS_PROBES,
        "deployments.0.rollback={at: 120s}",
    ];
    let restored = |set| seconds(&web(&[&stateful[..], &[set]].concat()), "rolled_back_s");
    assert_eq!(ready(&web(&stateful), 350), [4.0, 0.0]);
    assert_eq!(
        restored("faults=[{at: 200s, stop: {instance: web-5, replace: true}}]"),
        Some(220)
    );
    assert_eq!(
        restored(".rollout.strategy={rolling: {ordered: false}}"),
        Some(140)
    );
}

#[test]
fn an_ordered_service_grows_one_by_one() {
    let record = web(&[
        ".autoscale={max: 4, metrics: []}",
        ".rollout.strategy={rolling: {ordered: true}}",
        "config.pushes=[{at: 60s, set: {services.web.instances: 4}}]",
    ]);
    assert_eq!(
        [70, 90, 110, 130].map(|at| ready(&record, at)[0]),
        [1.0, 2.0, 3.0, 4.0]
    );
}

/// `drain-no-budget`, `drain-budget` and `drain-budget-percent` were whole again after 21, 64 and 42 s.
#[test]
fn a_drain_keeps_to_the_budget() {
    for (instances, budget, fewest, whole_after) in [
        (9, "{min_available: 0}", 6, 20),
        (9, "{max_unavailable: 1}", 8, 60),
        (12, "{min_available: 80%}", 10, 40),
    ] {
        let record = web(&[
            &format!(".instances={instances}"),
            &format!(".disruption_budget={budget}"),
            DRAIN,
        ]);
        assert_eq!(figure(&record, "fewest_ready"), Some(fewest));
        assert!(ready(&record, 58 + whole_after)[0] < f64::from(instances));
        assert_eq!(ready(&record, 62 + whole_after), [f64::from(instances)]);
        assert_eq!(record.series.nodes["a-1"].utilization[100], 0.0);
    }
    let blocked = web(&[
        ".instances=3",
        ".disruption_budget={max_unavailable: 0}",
        DRAIN,
    ]);
    assert_eq!(
        [
            figure(&blocked, "fewest_ready"),
            figure(&blocked, "drain_s")
        ],
        [Some(3), None]
    );
}

#[test]
fn only_a_stateless_successor_starts_beside_its_predecessor() {
    let drained = |set| web(&[".instances=3", ".shutdown.pre_stop=10s", DRAIN, set]);
    let [beside, after] = [".stateful=false", ".stateful=true"].map(drained);
    assert_eq!(
        [&beside, &after].map(|record| figure(record, "most_pods")),
        [Some(4), Some(3)]
    );
    assert_eq!(
        [ready(&beside, 84), ready(&after, 84), ready(&after, 94)],
        [[3.0], [2.0], [3.0]]
    );
    let registry =
        drained("services.api={discovery: {lease: {registry: web}}, endpoints: {get: []}}");
    assert_eq!(figure(&registry, "most_pods"), Some(3));
}

#[test]
fn a_stop_loses_no_request() {
    let down = |kind: &str| {
        let fault = format!("faults=[{{at: 60s, for: 30s, {kind}: {{instance: web-1}}}}]");
        web(&[".instances=2", ".discovery=static", &fault])
    };
    let stopped = down("stop");
    assert_eq!(stopped.workloads["users"].failed(), 0);
    assert_eq!(
        [58, 62, 108, 112].map(|at| ready(&stopped, at)[0]),
        [2.0, 1.0, 1.0, 2.0]
    );
    assert!(down("crash").workloads["users"].failed() > 100);
}

/// `node-loss-tolerate30`: the endpoints went after 45 s, and all were ready again after 96 s.
#[test]
fn a_lost_node_counts_until_it_is_noticed() {
    let lost = [
        ".instances=6",
        ".reschedule_after=80s",
        "faults=[{at: 50s, crash: {node: a-1, mode: blackhole}}]",
    ];
    let record = web(&lost);
    assert_eq!(
        [98, 102, 148, 152].map(|at| ready(&record, at)[0]),
        [6.0, 4.0, 4.0, 6.0]
    );
    // The first new instance is sent to the lost node at 60 s, and leaves it at 130 s.
    let record = web(&[&lost[..], &[ONE_BY_ONE, RESTART]].concat());
    assert!(seconds(&record, "rollout_s") > Some(120));
}

#[test]
fn a_canary_gets_its_share_of_the_calls() {
    let record = web(&[
        ".instances=4",
        ".startup=0s",
        ".discovery=static",
        "deployments=[{service: web, at: 0s, change: {errors: 100%}, strategy: {canary: {traffic: 5%, for: 1h}}}]",
    ]);
    // Of 1,980 requests, with a standard error of 9.7. A quarter would be 495.
    let failed = record.workloads["users"].failed() as f64;
    assert!((failed - 99.0).abs() < 3.0 * 9.7, "{failed}");
}
