//! The advice of `check` holds in a run: the example of each rule suffers the harm that it names, and does not after any
//! of its fixes. Where a rule is silent about a variant of its example, that variant suffers no harm.

mod generated;

use model::{Loaded, Set, conflicts};
use stormglass_study::record::RunRecord;
use stormglass_study::{Options, Progress, run};

const DB_HANGS: &str = "faults=[{at: 30s, for: 1m, pause: {service: db}}]";
const DB_RESTARTS: &str = "faults=[{at: 30s, for: 29s, crash: {service: db}}]";

/// The example at the top of a rule's file.
#[derive(Clone, Copy)]
struct Example {
    rule: &'static str,
    /// The sets that bring the harm about.
    trigger: &'static [&'static str],
    /// The number of requests or messages that have suffered.
    harm: fn(&RunRecord) -> u64,
}

impl Example {
    fn load(&self, sets: &[&str], fix: &[Set]) -> Loaded {
        let file = format!(
            "{}/../model/lint/relations/{}.rs",
            env!("CARGO_MANIFEST_DIR"),
            self.rule
        );
        let source = std::fs::read_to_string(file).unwrap().replace("//! ", "");
        let yaml = source
            .split("```")
            .nth(1)
            .unwrap()
            .strip_prefix("yaml")
            .unwrap();
        let sets = ["run={duration: 4m, warmup: 0s, replications: 1}"]
            .iter()
            .chain(sets);
        let sets = Vec::from_iter(sets.map(|set| set.parse().unwrap()).chain(fix.to_vec()));
        model::read(yaml, "example.yaml", &(), &sets).unwrap_or_else(|report| panic!("{report}"))
    }

    fn harm(&self, variant: &[&str], fix: &[Set]) -> u64 {
        let loaded = self.load(&[self.trigger, variant].concat(), fix);
        (self.harm)(&run(&loaded.model, &Options::default(), &Progress::default()).unwrap())
    }

    /// Returns the first value that is advised.
    #[track_caller]
    fn is_fixed(&self, variant: &[&str]) -> String {
        let found = conflicts(&self.load(variant, &[]).model);
        assert_eq!(found.len(), 1, "{found:?}");
        for fix in &found[0].fixes {
            self.is_fixed_by(variant, fix);
        }
        found[0].fixes[0][0].value.clone()
    }

    #[track_caller]
    fn is_fixed_by(&self, variant: &[&str], fix: &[Set]) {
        assert!(self.harm(variant, &[]) > 0);
        assert_eq!(self.harm(variant, fix), 0, "{fix:?}");
        let left = conflicts(&self.load(variant, fix).model);
        assert!(left.is_empty(), "{left:?}");
    }

    #[track_caller]
    fn is_safe(&self, variant: &[&str]) {
        let found = conflicts(&self.load(variant, &[]).model);
        assert!(found.is_empty(), "{found:?}");
        assert_eq!(self.harm(variant, &[]), 0);
    }
}

fn failed(record: &RunRecord) -> u64 {
    let users = &record.workloads["users"];
    users.count("issued") - users.count("succeeded") - users.count("in_flight")
}

fn failed_or_late(record: &RunRecord) -> u64 {
    let users = &record.workloads["users"];
    (users.mean("lost_work").unwrap() * users.count("issued") as f64).round() as u64
}

#[test]
fn pools_beyond_the_connection_limit() {
    let example = Example {
        rule: "connection_limit",
        trigger: &[DB_HANGS],
        harm: failed,
    };
    // Of the 40 connections, 37 are divided among 4 instances, and then among 8.
    assert_eq!(example.is_fixed(&[]), "9");
    let fits = "services.web.pools.db.size=10";
    for more in [
        "services.web.autoscale={min: 4, max: 8, utilization: 20%}",
        "deployments=[{service: web, at: 45s, strategy: blue_green}]",
    ] {
        assert_eq!(example.is_fixed(&[fits, more]), "4");
    }
    example.is_fixed(&["services.web.pools.db.min_size=20"]);
    example.is_fixed(&[
        fits,
        "services.cron={workers: 9, pools: {db: {size: 9, to: db}}, endpoints: {run: [{hold: db, steps: [call: db.query]}]}}",
        "workloads.jobs={target: cron.run, arrivals: {poisson: {rate: 20/s}}}",
    ]);
    example.is_safe(&["services.web.workers=10"]);
    example.is_safe(&["services.web.pools.db.shared=true"]);
}

#[test]
fn a_server_that_closes_idle_connections_first() {
    let trigger = &["faults=[{at: 30s, for: 20s, surge: {workload: users, factor: 0}}]"];
    let example = Example {
        rule: "idle_connections",
        trigger,
        harm: failed,
    };
    example.is_fixed(&[]);
    example.is_fixed(&["services.web.pools.db.idle_timeout=null"]);
    example.is_fixed(&["services.web.pools.db={size: 5, to: db, idle_timeout: 1s, min_size: 2}"]);
    example.is_safe(&["services.db.connections.noticed_after=0s"]);
}

#[test]
fn jobs_that_outlast_the_grace_period() {
    // All jobs that are not killed then finish within the run.
    const JOBS_END: &str = "faults=[{at: 3m, surge: {workload: users, factor: 0}}]";
    let rollout = Example {
        rule: "short_grace",
        trigger: &[
            JOBS_END,
            "run.duration=10m",
            "deployments=[{service: worker, at: 1m, strategy: rolling}]",
        ],
        harm: |record| {
            let worker = &record.services["worker"];
            worker.count("arrivals") - worker.count("completed")
        },
    };
    rollout.is_fixed(&[]);
    rollout.is_fixed(&["services.worker.endpoints.run=[wait: {exponential: {mean: 25s}}]"]);
    rollout.is_safe(&["services.worker.endpoints.run=[compute: 29s]"]);
    let requests = Example {
        harm: failed,
        ..rollout
    };
    requests.is_fixed(&["workloads.users.target=worker.run"]);
    let scale_down = Example {
        trigger: &[JOBS_END, "run.duration=10m"],
        ..rollout
    };
    scale_down
        .is_fixed(&["services.worker.autoscale={min: 1, max: 2, utilization: 90%, cooldown: 1m}"]);
}

#[test]
fn deliveries_that_do_not_outlast_a_restart() {
    let example = Example {
        rule: "fast_redelivery",
        trigger: &[DB_RESTARTS],
        harm: |record| record.queues["jobs"].count("dead_lettered"),
    };
    example.is_fixed(&[]);
    example.is_fixed(&["queues.jobs.max_deliveries=2"]);
    example.is_fixed(&["queues.jobs.preset=kafka"]);
    example.is_fixed(&["queues.jobs.preset=sqs", "queues.jobs.ack_timeout=2s"]);
    example.is_fixed(&["queues.jobs.redelivery=10s", "services.db.startup=1m"]);
    example.is_safe(&["queues.jobs.redelivery=10s"]);
    example.is_safe(&["queues.jobs.preset=sqs"]);
    example.is_safe(&["queues.jobs.preset=rabbitmq", "queues.jobs.redelivery=1s"]);
    example.is_safe(&[
        "services.worker.endpoints.run.0.optional=true",
        "services.worker.threading=async",
    ]);
}

#[test]
fn probes_that_need_more_than_the_requests() {
    let trigger = &["faults=[{at: 30s, for: 1m, crash: {service: db}}]"];
    let example = Example {
        rule: "deep_probe",
        trigger,
        harm: failed,
    };
    let health_check = "services.web.discovery={health_check: {endpoint: health}}";
    example.is_fixed(&[]);
    example.is_fixed(&[health_check]);
    example.is_fixed(&["services.web.discovery={preset: consul, check: {endpoint: health}}"]);
    example.is_fixed(&[
        "services.web.endpoints.page=[{call: db.query, policy: query, optional: true}]",
    ]);
    example.is_fixed(&[
        "services.web.discovery=static",
        "services.web.liveness={endpoint: health}",
    ]);
    example.is_safe(&[health_check, "services.web.balancer={preset: envoy}"]);
    example.is_safe(&["policies.query=[fallback: {}, timeout: 500ms]"]);
    let needs_it_too = example.load(&["services.web.endpoints.page=[call: db.query]"], &[]);
    assert!(conflicts(&needs_it_too.model).is_empty());
}

#[test]
fn calls_without_a_timeout_beside_other_requests() {
    let example = Example {
        rule: "missing_timeout",
        trigger: &[DB_HANGS],
        harm: failed_or_late,
    };
    let uses_policy = "services.web.endpoints.order.0.policy=query";
    for variant in [
        &[][..],
        &["workloads.buyers.arrivals.poisson.rate=50/s"],
        &["workloads.buyers={target: web.order, closed: {users: 100, think: 2s}}"],
        &[
            "policies.query=[bulkhead: {max_concurrent: 25}]",
            uses_policy,
        ],
    ] {
        let warnings = model::lint(&example.load(variant, &[]));
        let layers = warnings[0]
            .help()
            .unwrap()
            .split('`')
            .find(|part| part.starts_with('['));
        example.is_fixed_by(
            variant,
            &[
                Set::new("policies.query", layers.unwrap()),
                uses_policy.parse().unwrap(),
            ],
        );
    }
    example.is_safe(&["services.web.threading=async"]);
    example.is_safe(&[
        "policies.query=[bulkhead: {max_concurrent: 8}]",
        uses_policy,
    ]);
    example.is_safe(&[
        "policies.client=[deadline: 1s]",
        "workloads.buyers.policy=client",
    ]);
    example.is_safe(&["services.web.endpoints.order=[{try: [call: db.query], timeout: 1s}]"]);
    let all_need_it = example.load(&["services.web.endpoints.page=[call: db.query]"], &[]);
    assert!(conflicts(&all_need_it.model).is_empty());
}

/// The failover itself lies in the warm-up.
#[test]
fn connections_that_stay_on_an_old_primary() {
    let trigger = &[
        "run.warmup=2m",
        "faults=[{at: 30s, crash: {leader: db, mode: blackhole}}]",
    ];
    let lost = Example {
        rule: "old_primary",
        trigger,
        harm: failed,
    };
    let trigger = &[
        "run.warmup=2m",
        "faults=[{at: 30s, for: 2s, crash: {leader: db}}]",
    ];
    let returns = Example { trigger, ..lost };
    lost.is_fixed(&["services.db.balancer.per_connection.close_on_read_only=true"]);
    returns.is_fixed(&["services.db.balancer.per_connection.close_on_timeout=true"]);
    for example in [lost, returns] {
        example.is_fixed(&[]);
        example.is_fixed(&["services.db.balancer=pick_first"]);
        example.is_fixed(&["services.db.balancer.per_connection.lifetime=30m"]);
    }
    // gRPC resolves the name again at once, and after 30 s.
    let with_pings = "services.db.balancer={preset: grpc, keepalive: {time: 10s, timeout: 2s}}";
    lost.is_fixed(&["services.db.balancer={preset: grpc}"]);
    lost.is_safe(&[with_pings]);
    returns.is_safe(&[with_pings]);
    returns.is_fixed(&[with_pings, "services.db.replication.promotion=40s"]);
}

#[test]
fn instances_that_stop_before_callers_know() {
    let example = Example {
        rule: "short_pre_stop",
        trigger: &[],
        harm: failed,
    };
    let long_ttl = "services.api.discovery={dns: {ttl: 1h}}";
    let grpc = "services.api.balancer={round_robin: {}, preset: grpc}";
    example.is_fixed(&[]);
    example.is_fixed(&[long_ttl]);
    example.is_fixed(&["services.api.discovery={health_check: {}}"]);
    example.is_fixed(&[
        "services.api.discovery={health_check: {}}",
        "services.api.balancer={preset: envoy}",
    ]);
    example.is_fixed(&["services.api.discovery.kubernetes.propagation={exponential: {mean: 1s}}"]);
    example.is_fixed(&[
        long_ttl,
        grpc,
        "deployments.0.strategy={rolling: {max_surge: 100%}}",
    ]);
    example.is_safe(&[long_ttl, grpc]);
    example.is_safe(&[grpc]);
}
