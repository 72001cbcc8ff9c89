//! Services, their queues and balancers, and the steps of their endpoints.

use super::{around_service, around_steps, complaint, model, ms};
use clock::Duration;
use policy::config::{BalancerConfig, Codel, Discipline};
use stormglass_model::{
    Abandoned, Discovery, Distribution, Gossip, HealthCheck, Kubernetes, Lease, PoolOrder, Probe,
    Quota, Scheduling, Step, WarmUp,
};

#[test]
fn all_steps() {
    let text = "\
        [{wait: 1ms}, {fail: 5%}, {repeat: {times: 3, steps: [{compute: 1ms}]}}, \
        {parallel: [[{compute: 1ms}], [], []], require: 2}, {parallel: [[]]}, \
        {choose: [{weight: 1, steps: []}, {weight: 0, steps: [{fail: 1}]}]}]";
    let compute = || {
        Step::Compute(
            Distribution::Constant(ms(1)),
            stormglass_model::Drawn::PerAttempt,
        )
    };
    assert_eq!(
        model(&around_steps(text)).services[0].endpoints[0].steps,
        [
            Step::Wait(
                Distribution::Constant(ms(1)),
                stormglass_model::Drawn::PerAttempt
            ),
            Step::Fail(0.05, policy::Outcome::Error),
            Step::Repeat {
                times: 3,
                steps: vec![compute()]
            },
            Step::Parallel {
                branches: vec![vec![compute()], vec![], vec![]],
                require: 2
            },
            Step::Parallel {
                branches: vec![vec![]],
                require: 1
            },
            Step::Choose(
                vec![
                    (1.0, vec![]),
                    (0.0, vec![Step::Fail(1.0, policy::Outcome::Error)])
                ],
                stormglass_model::Drawn::PerAttempt
            ),
        ]
    );
}

#[test]
fn all_service_settings() {
    let discipline = |text: &str| {
        model(&around_service(&format!("queue: {{discipline: {text}}}"))).services[0]
            .server
            .discipline
    };
    let codel = |target, interval| Codel {
        target: ms(target),
        interval: ms(interval),
    };
    assert_eq!(discipline("fifo"), Discipline::Fifo);
    assert_eq!(discipline("lifo"), Discipline::Lifo);
    assert_eq!(discipline("priority"), Discipline::Priority);
    assert_eq!(
        discipline("adaptive_lifo"),
        Discipline::AdaptiveLifo(codel(5, 100))
    );
    assert_eq!(discipline("codel"), Discipline::Codel(codel(5, 100)));
    assert_eq!(
        discipline("{codel: {target: 20ms, interval: 1s}}"),
        Discipline::Codel(codel(20, 1000))
    );

    let balancer = |text: &str| {
        model(&around_service(&format!("balancer: {text}")))
            .services
            .remove(0)
            .balancing
            .balancer
    };
    assert_eq!(balancer("round_robin"), BalancerConfig::RoundRobin);
    let least = |choices, with_replacement| BalancerConfig::LeastRequests {
        choices,
        with_replacement,
    };
    assert_eq!(balancer("least_requests"), least(None, false));
    assert_eq!(
        balancer("{least_requests: {choices: 3, with_replacement: true}}"),
        least(Some(3), true)
    );
    assert_eq!(
        balancer("{peak_ewma: {decay: 5s}}"),
        BalancerConfig::PeakEwma {
            decay: Duration::from_secs(5)
        }
    );
    assert_eq!(
        balancer("{consistent_hash: {key: user}}"),
        BalancerConfig::ConsistentHash { keys: 1000 }
    );
    assert_eq!(
        balancer("{consistent_hash: {keys: 7}}"),
        BalancerConfig::ConsistentHash { keys: 7 }
    );
    let weights = BalancerConfig::Weighted {
        weights: vec![3, 1],
    };
    assert_eq!(balancer("{weighted: {weights: [3, 1]}}"), weights);
    assert_eq!(balancer("{weighted: [3, 1]}"), weights);

    let service = model(&around_service(
        "scheduling: processor_sharing, cores: 4, abandoned: cancel, discovery: static, startup: 3s",
    ))
    .services
    .remove(0);
    assert_eq!(
        service.server.scheduling,
        Scheduling::ProcessorSharing { cores: 4.0 }
    );
    assert_eq!(service.server.abandoned, Abandoned::Cancel);
    assert_eq!(
        service.lifecycle.startup,
        Distribution::Constant(Duration::from_secs(3))
    );
    let service = model(&around_service("scheduling: processor_sharing"))
        .services
        .remove(0);
    assert_eq!(
        service.server.scheduling,
        Scheduling::ProcessorSharing { cores: 1.0 }
    );
}

#[test]
fn cores_and_quotas() {
    let service = |keys: &str| model(&around_service(keys)).services.remove(0);
    // `cores` says that requests share them.
    let shared = service("cores: 2, cpu_share: 25%");
    assert_eq!(
        shared.server.scheduling,
        Scheduling::ProcessorSharing { cores: 8.0 }
    );
    // Ten workers that need a core for half of their time use five at most.
    let scaled = service("workers: 10, cpu_share: 50%, autoscale: {max: 3, cpu: 0.5}");
    assert_eq!(scaled.cores(), 10.0);
    assert_eq!(
        scaled.autoscale.expect("an autoscaler").metrics[0].target,
        0.1
    );
    let half = service("cores: 0.5");
    assert_eq!(
        half.server.scheduling,
        Scheduling::ProcessorSharing { cores: 0.5 }
    );
    assert_eq!((half.server.quota, half.core_parts()), (None, 1000));
    let limited = service("workers: 4, cores: 1.5, quota: {node_cores: 2}");
    let quota = Quota {
        period: Duration::from_millis(100),
        node_cores: Some(2),
    };
    assert_eq!((limited.server.quota, limited.cores()), (Some(quota), 1.5));

    let refused = |keys: &str, expected: &str| {
        let errors = complaint(&around_service(keys));
        assert!(errors.contains(expected), "{errors}");
    };
    refused(
        "scheduling: fcfs, cores: 2",
        "`cores` needs `scheduling: processor_sharing`",
    );
    refused(
        "scheduling: fcfs, quota: {}",
        "`quota` needs `scheduling: processor_sharing`",
    );
    refused("cores: 0.0005", "a number of cores from 0.001");
    refused("cores: 0.3333", "with at most three decimals");
    refused(
        "cores: 4, quota: {node_cores: 2}",
        "`node_cores` is below `cores`, which is 4",
    );
}

#[test]
fn new_instances_may_be_slow_and_get_less() {
    let service = |text: &str| model(&around_service(text)).services[0].clone();
    let read = service(
        "warm_up: {for: 2m, slow: 5}, balancer: {round_robin: {}, slow_start: 30s, outlier_ejection: {}}",
    );
    let lasts = ms(120_000);
    assert_eq!(read.lifecycle.warm_up, Some(WarmUp { lasts, slow: 5.0 }));
    assert_eq!(read.balancing.slow_start, Some(ms(30_000)));
    assert_eq!(read.balancing.balancer, BalancerConfig::RoundRobin);
    assert!(read.balancing.outlier_ejection.is_some());
    let read = service("balancer: {least_requests: {}, max_per_instance: 4}");
    assert_eq!(read.balancing.max_per_instance, Some(4));
    let read = service("balancer: {slow_start: 30s}");
    assert_eq!(read.balancing.balancer, BalancerConfig::Random);
    for (text, message) in [
        (
            "balancer: {slow_start: 30s, max_per_instance: 4}",
            "`max_per_instance` does not work with",
        ),
        ("balancer: {max_per_instance: 0}", "from 1 to 1000000"),
        (
            "balancer: {maglev: {}, slow_start: 30s}",
            "`slow_start` does not work with this balancer",
        ),
        ("warm_up: {for: 2m, slow: 0.5}", "a number of at least 1"),
        ("warm_up: {for: 2m}", "`slow`"),
    ] {
        let complaint = complaint(&around_service(text));
        assert!(complaint.contains(message), "{text}: {complaint}");
    }
}

#[test]
fn pools_and_the_steps_that_hold_them() {
    let text = |steps: &str| {
        format!(
            "services: {{s: {{pools: {{db: {{size: 2}}, web: {{size: 3, max_wait: 1s, order: race}}}}, endpoints: {{e: {steps}}}}}}}\n\
             workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}\n"
        )
    };
    let service = model(&text("[{hold: web, steps: [{wait: 1ms}]}]"))
        .services
        .remove(0);
    let waits = service.pools.iter();
    let waits = waits.map(|pool| (pool.size, pool.max_wait, pool.order));
    let expected = [
        (2, Duration::MAX, PoolOrder::Fifo),
        (3, Duration::from_secs(1), PoolOrder::Race),
    ];
    assert_eq!(waits.collect::<Vec<_>>(), expected);
    let wait = Step::Wait(
        Distribution::Constant(ms(1)),
        stormglass_model::Drawn::PerAttempt,
    );
    let hold = Step::Hold {
        usage: Default::default(),
        connect: None,
        pool: 1,
        steps: vec![wait],
    };
    assert_eq!(service.endpoints[0].steps, [hold]);
    let error = complaint(&text("[{hold: dv, steps: []}]"));
    assert!(error.contains("service `s` has no pool `dv`"), "{error}");
    let error = complaint(&around_steps("[{hold: db, steps: []}]"));
    assert!(error.contains("add `pools: {db: {size: 10}}`"), "{error}");
}

#[test]
fn only_misses_of_keys_wait_for_each_other() {
    let error = complaint(&around_steps("[{cache: {hit_ratio: 50%, coalesce: true}}]"));
    assert!(error.contains("`coalesce` needs `keys`"), "{error}");
}

#[test]
fn grace_needs_entries_that_expire_and_are_fetched_once() {
    for (cache, needed) in [
        ("hit_ratio: 50%", "keys"),
        ("keys: {}, coalesce: true", "ttl"),
        ("keys: {}, ttl: 1s", "coalesce: true"),
    ] {
        let error = complaint(&around_steps(&format!(
            "[{{cache: {{{cache}, grace: 1s}}}}]"
        )));
        let expected = format!("`grace` needs `{needed}`");
        assert!(error.contains(&expected), "{error}");
    }
}

#[test]
fn a_start_may_need_steps() {
    let service = |text: &str| model(&around_service(text)).services[0].clone();
    let read = service("startup: {boot: 5s, steps: [{call: s.e}], retry: 2s}");
    assert_eq!(read.lifecycle.startup, Distribution::Constant(ms(5_000)));
    let steps = read.lifecycle.startup_steps.expect("steps");
    assert!(matches!(steps.steps[..], [Step::Call { .. }]));
    assert_eq!(steps.retry, ms(2_000));
    assert_eq!(
        service("startup: {uniform: {low: 1s, high: 2s}}")
            .lifecycle
            .startup_steps,
        None
    );
    let complaint = complaint(&around_service(
        "instances: 3, replication: {protocol: raft}, startup: {steps: [{compute: 1ms}]}",
    ));
    assert!(
        complaint.contains("a replicated service cannot have `steps`"),
        "{complaint}"
    );
}

#[test]
fn all_discovery_modes() {
    let s = Duration::from_secs;
    let discovery = |text: &str| {
        model(&around_service(&format!("discovery: {text}"))).services[0]
            .discovery
            .clone()
    };
    assert_eq!(discovery("static"), Discovery::Static);
    let check = HealthCheck {
        interval: s(2),
        timeout: s(2),
        unhealthy: 3,
        healthy: 2,
        panic_threshold: 0.0,
        endpoint: None,
    };
    assert_eq!(discovery("health_check"), Discovery::HealthCheck(check));
    let timeout = s(1);
    assert_eq!(
        discovery("{health_check: {timeout: 1s}}"),
        Discovery::HealthCheck(HealthCheck { timeout, ..check })
    );
    let lease = Lease {
        registry: None,
        heartbeat: s(30),
        expiry: s(90),
        eviction: s(60),
        response_cache: s(30),
        refresh: s(30),
        self_preservation: 0.85,
    };
    assert_eq!(discovery("lease"), Discovery::Lease(lease));
    let (registry, self_preservation) = (Some(0), 0.0);
    assert_eq!(
        discovery("{lease: {registry: s, self_preservation: 0}}"),
        Discovery::Lease(Lease {
            registry,
            self_preservation,
            ..lease
        })
    );
    let gossip = Gossip {
        probe_interval: s(1),
        probe_timeout: ms(500),
        indirect_probes: 3,
        suspect_for: None,
    };
    assert_eq!(discovery("{gossip: {}}"), Discovery::Gossip(gossip));
    let (low, high) = (0.0, 1e9);
    let kubernetes = Kubernetes {
        propagation: Distribution::Uniform { low, high },
        readiness: None,
        node_timeout: s(50),
    };
    assert_eq!(
        discovery("kubernetes"),
        Discovery::Kubernetes(kubernetes.clone())
    );
    for (text, timeout, endpoint) in [
        ("{}", s(1), None),
        ("{timeout: 20s}", s(20), None),
        ("{interval: 500ms, endpoint: e}", ms(500), Some(0)),
    ] {
        let interval = if endpoint.is_some() { ms(500) } else { s(10) };
        let readiness = Some(Probe {
            interval,
            timeout,
            failures: 3,
            endpoint,
        });
        assert_eq!(
            discovery(&format!("{{kubernetes: {{readiness: {text}}}}}")),
            Discovery::Kubernetes(Kubernetes {
                readiness,
                ..kubernetes.clone()
            })
        );
    }
}

#[test]
fn invalid_discovery() {
    for (text, message) in [
        (
            "{health_check: {interval: 1s, timeout: 2s}}",
            "`timeout` is longer than `interval`",
        ),
        (
            "{lease: {heartbeat: 30s, expiry: 30s}}",
            "`expiry` must be longer than `heartbeat`",
        ),
        ("{lease: {registry: t}}", "there is no service `t`"),
        (
            "{gossip: {probe_interval: 500ms}}",
            "`probe_timeout` must be shorter than `probe_interval`",
        ),
        ("{gossip: {indirect_probes: 0}}", "a whole number from 1"),
        (
            "{kubernetes: {readiness: {endpoint: ready}}}",
            "service `s` has no endpoint `ready`",
        ),
        ("consul", "unknown discovery mode `consul`"),
    ] {
        let complaint = complaint(&around_service(&format!("discovery: {text}")));
        assert!(complaint.contains(message), "{text}: {complaint}");
    }
}

/// Cycles of calls are refused only if nothing leaves them.
#[test]
fn cycles_of_calls() {
    let cycle = |a: &str, b: &str| {
        format!(
            "policies: {{f: [{{fallback: {{}}}}]}}\nservices: {{s: {{endpoints: {{a: {a}, b: {b}}}}}}}\n\
             workloads: {{w: {{target: s.a, batch: {{size: 1}}}}}}\n"
        )
    };
    let to_b = "[{call: s.b}]";
    for endless in [
        "[{call: s.a}]",
        "[{call: s.b}, {fail: 1}]",
        "[{choose: [{weight: 1, steps: [{call: s.a}]}, {weight: 2, steps: [{call: s.b}]}]}]",
        "[{choose: [{weight: 1, steps: [{call: s.a}]}, {weight: 0, steps: []}]}]",
        "[{parallel: [[], [{call: s.a}]], require: 1}]",
        "[{repeat: {times: 2, steps: [{call: s.a}]}}]",
        "[{call: s.a, policy: f}]",
        "[{try: [{compute: 1ms}, {fail: 100%}], fallback: [{call: s.a}]}]",
        "[{try: [{fail: 50%}], fallback: []}, {call: s.a}]",
        "[{try: [{wait: 1s}], timeout: 50ms, fallback: [{call: s.a}]}]",
        // The timeout comes after the call, which goes on.
        "[{try: [{wait: 1ms}, {call: s.a}, {wait: 1s}], timeout: 50ms, fallback: []}]",
    ] {
        assert!(
            complaint(&cycle(to_b, endless)).contains("this call never ends"),
            "{endless}"
        );
    }
    for ending in [
        "[]",
        "[{fail: 1}, {call: s.a}]",
        "[{fail: 0.1%}, {call: s.a}]",
        "[{choose: [{weight: 1, steps: [{call: s.a}]}, {weight: 1, steps: []}]}]",
        "[{repeat: {times: 0, steps: [{call: s.a}]}}]",
        "[{parallel: [[{fail: 1}], []]}, {call: s.a}]",
        "[{try: [{fail: 50%}], fallback: [{call: s.a}]}]",
        "[{try: [{crash: 1%}], fallback: []}, {call: s.a}]",
        "[{try: [{wait: {exponential: {mean: 100ms}}}, {call: s.a}], timeout: 50ms, fallback: []}]",
        "[{try: [{repeat: {times: 3, steps: [{wait: 20ms}]}}, {call: s.a}], timeout: 50ms}]",
    ] {
        model(&cycle(to_b, ending));
    }
    // The steps of a push are judged with their own meaning.
    let pushed = |steps: &str| {
        let push = format!("{{at: 1s, set: {{services.s.endpoints.b: {steps}}}}}");
        format!("{}config: {{pushes: [{push}]}}", cycle(to_b, "[]"))
    };
    model(&pushed("[{try: [{wait: 1s}, {call: s.a}], timeout: 50ms}]"));
    assert!(
        complaint(&pushed("[{try: [{fail: 1}], fallback: [{call: s.a}]}]")).contains("never ends")
    );
    // A failure before the cycle closes leaves it, unless a fallback replaces the failure.
    model(&cycle("[{call: s.b}, {call: s.a}]", "[{fail: 0.5}]"));
    assert!(
        complaint(&cycle(
            "[{call: s.b, policy: f}, {call: s.a}]",
            "[{fail: 1}]"
        ))
        .contains("never ends")
    );
}
