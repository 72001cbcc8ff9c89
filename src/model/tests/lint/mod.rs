//! Warnings about valid models: one snapshot for each rule, and none for a good model.

mod advice;
mod generated;
mod reads;

use std::path::Path;
use stormglass_model::{Diagnostic, Files, Set, lint, load, read};

/// A model without warnings; each case replaces parts of it.
const GOOD: &str = "\
policies:
  browser:
    - timeout: 3s
  patient:
    - timeout: 2s
    - retry: {attempts: 3, backoff: 50ms}
    - circuit_breaker: {window: {time: 10s}, minimum_calls: 20}
    - timeout: 300ms
services:
  web:
    instances: 5
    workers: 64
    threading: async
    endpoints:
      get:
        - compute: 1ms
        - call: shop.get
          policy: patient
  shop:
    instances: 2
    workers: 4
    endpoints:
      get:
        - compute: {exponential: {mean: 4ms}}
        - call: db.query
  db:
    workers: 4
    endpoints:
      query: [{compute: {exponential: {mean: 20ms}}}]
workloads:
  users: {target: web.get, policy: browser, arrivals: {poisson: {rate: 100/s}}}
";

/// A recording that begins ten hours after the start.
struct Late;

impl Files for Late {
    fn read(&self, _: &str) -> std::io::Result<String> {
        Ok("at\n36000\n36001\n".to_owned())
    }
}

/// The warnings, in one line each and rendered.
fn warned(text: &str, sets: &[&str]) -> String {
    let sets: Vec<Set> = sets.iter().map(|set| set.parse().expect("a set")).collect();
    let loaded = match read(text, "model.yaml", &Late, &sets) {
        Ok(loaded) => loaded,
        Err(report) => panic!("{report}"),
    };
    shown(&lint(&loaded))
}

fn shown(warnings: &[Diagnostic]) -> String {
    let lines: String = warnings.iter().map(|w| w.line() + "\n").collect();
    let drawn: String = warnings
        .iter()
        .map(|w| w.render(100, false) + "\n")
        .collect();
    format!("{lines}\n{drawn}")
}

/// The good model with one part replaced.
fn with(part: &str, other: &str) -> String {
    assert_eq!(GOOD.matches(part).count(), 1, "`{part}` must be there once");
    GOOD.replace(part, other)
}

macro_rules! cases {
    ($($name:ident: $text:expr $(, $set:literal)*;)*) => {$(
        #[test]
        fn $name() {
            insta::assert_snapshot!(warned(&$text, &[$($set),*]));
        }
    )*};
}

#[test]
fn a_good_model_has_no_warnings() {
    assert_eq!(warned(GOOD, &[]), "\n");
}

/// The settings that can be without effect, in models in which they have one.
#[test]
fn effective_settings_have_no_warnings() {
    let text = GOOD
        .replace("- call: db.query", "- {call: db.query, optional: true}")
        .replace(
            "  shop:\n",
            "  shop:\n    degrade: {queue_length: 10}\n    threading: async\n",
        )
        .replace("target: web.get,", "target: web.get, keys: {count: 9},")
        .replace(
            "  db:\n",
            "  db:\n    admission: {rate_limit: {gcra: {rate: 999/s}, keys: 5}}\n",
        );
    let sets = [
        "policies.browser=[{timeout: 3s}, {hedge: {delay: 2s}}]",
        "policies.patient=[{fallback: {on: [timeout]}}, {retry: {attempts: 3, retry_on: [timeout]}}, \
         {rate_limit: {gcra: {rate: 999/s}, keys: 5}}, {timeout: 300ms}]",
    ];
    assert_eq!(warned(&text, &sets), "\n");
    let sets = [
        "policies.patient=[{hedge: {delay: 400ms, hedge_on: [timeout]}}, {timeout: 300ms}]",
        "policies.browser=[{retry: {attempts: 1, retry_on: [timeout]}}, {timeout: 9s}]",
    ];
    assert_eq!(warned(&text, &sets), "\n");
}

/// A slow disk at each service of a transaction, and at one that takes no part in it.
#[test]
fn a_slow_fault_needs_enough_work_to_slow() {
    for (keys, steps, factor, warnings) in [
        // 151 ms become 160 ms, or 250 ms.
        ("", "{compute: 1ms}, {wait: 150ms}", 10, 1),
        ("", "{compute: 1ms}, {wait: 150ms}", 100, 0),
        // The core may run out.
        ("cores: 1,", "{compute: 1ms}, {wait: 150ms}", 10, 0),
        (
            "",
            "{compute: 1ms}, {choose: [{weight: 1, steps: [{wait: 150ms}]}, {weight: 9, steps: []}]}",
            10,
            0,
        ),
    ] {
        let text = format!(
            "services: {{bank: {{{keys} workers: 100, endpoints: {{charge: [{steps}]}}}}}}
workloads: {{buyers: {{target: bank.charge, arrivals: {{poisson: {{rate: 10/s}}}}}}}}
faults: [{{at: 0s, slow: {{service: bank, factor: {factor}}}}}]"
        );
        let loaded = read(&text, "model.yaml", &Late, &[]).expect("a valid model");
        assert_eq!(lint(&loaded).len(), warnings, "{text}");
    }
}

#[test]
fn a_slow_disk_needs_writes() {
    let warnings = |service: &str| {
        let text = with(
            "- call: db.query",
            "- transaction: {protocol: saga, force: 1ms, participants: [db.query]}",
        );
        let fault = format!("faults: [{{at: 9s, slow_disk: {{service: {service}, factor: 9}}}}]\n");
        warned(&(text + &fault), &[])
    };
    assert_eq!(
        (warnings("shop"), warnings("db")),
        ("\n".into(), "\n".into())
    );
    assert!(warnings("web").contains("`web` never waits for a disk"));
}

#[test]
fn services_with_a_chosen_place_have_no_warnings() {
    let faults = "faults: [{at: 9s, crash: {zone: b}}]";
    let text =
        format!("zones: {{a: {{}}, b: {{}}}}\n{faults}\nstores: {{rows: {{owner: db}}}}\n{GOOD}");
    for place in ["zone=a", "zones=[b]", "external=true", "instances=2"] {
        assert_eq!(
            warned(&text, &[&format!("services.db.{place}")]),
            "\n",
            "{place}"
        );
    }
}

/// The good model with a replicated `db` of this many instances.
fn replicated(instances: u32, replication: &str) -> String {
    with(
        "  db:\n",
        &format!(
            "  db:\n    instances: {instances}\n    replication: {{protocol: raft{replication}}}\n"
        ),
    )
}

#[test]
fn three_replicas_have_no_warnings() {
    assert_eq!(warned(&replicated(3, ""), &[]), "\n");
}

cases! {
    single_replica: replicated(1, "");
    even_number_of_replicas: replicated(4, "");
    ejection_of_nobody: with("  db:\n", "  db:\n    instances: 4\n    outlier_ejection: {}\n");
    fail_over_that_nothing_triggers: with("  db:\n", "  db:\n    instances: 4\n    balancer: priority\n");
    fewer_connections_than_instances: with("  db:\n", "  db:\n    instances: 4\n    balancer: pick_first\n");
    connections_that_stay_on_an_old_primary: with("  db:\n", "  db:\n    instances: 2\n    replication: {protocol: standby}\n    balancer: pick_first\n");
    partition_with_unknown_voters: with("  db:\n", "  db:\n    instances: 2\n    replication: {preset: patroni}\n") + "faults: [{at: 1s, partition: {groups: [[db-1], [db-2, shop]]}}]\n";
    wait_shorter_than_an_election: replicated(3, ", failover_buffer: {wait: 100ms}");
    // Timeouts.
    timeout_below_the_mean: with("- timeout: 300ms", "- timeout: 20ms");
    timeout_below_the_least: with("{compute: {exponential: {mean: 20ms}}}", "{compute: 500ms}").replace("workers: 4\n", "workers: 99\n");
    timeout_of_a_workload: with("- timeout: 3s", "- timeout: 20ms");
    timeout_that_never_fires: GOOD, "policies.browser=[{timeout: 3s}, {timeout: 3s}, {timeout: 4s}, {timeout: 2s}]";
    timeout_in_the_middle_of_a_policy: with("    - retry:", "    - timeout: 2s\n    - retry:");
    timeouts_of_many_calls: with("        - call: shop.get\n          policy: patient\n", "        - repeat: {times: 2, steps: [{call: shop.get, policy: patient}]}\n        - parallel: [[{call: shop.get, policy: patient}], []]\n        - choose: [{weight: 1, steps: [{call: shop.get, policy: patient}]}]\n").replace("- timeout: 300ms", "- timeout: 3ms").replace("rate: 100/s", "rate: 20/s").replace("minimum_calls: 20", "minimum_calls: 2");
    timeout_shorter_than_the_retries: GOOD, "policies.browser.timeout=800ms", "policies.patient.0={timeout: 10s}";
    timeout_shorter_than_the_wait: GOOD, "policies.browser.timeout=800ms", "policies.patient=[{timeout: 1s}]";
    // Retries.
    retries_that_multiply: GOOD, "policies.browser=[{retry: {attempts: 3}}]", "policies.patient=[{retry: {attempts: 4}}]";
    retries_of_one_policy: GOOD, "policies.patient=[{fallback: {}}, {retry: {attempts: 3}}, {retry: {attempts: 5}}]";
    retries_of_a_preset: GOOD, "policies.browser=[{retry: {preset: polly}}, {timeout: 20s}]", "policies.patient=[{retry: {preset: spring_retry}}, {timeout: 300ms}]";
    hedges_that_multiply: GOOD, "policies.browser=[{hedge: {attempts: 3, delay: 100ms}}]", "policies.patient=[{retry: {attempts: 4}}]";
    hedge_that_outlasts_its_caller: GOOD, "policies.browser.timeout=800ms", "policies.patient=[{hedge: {attempts: 4, delay: 200ms}}, {timeout: 300ms}]";
    // Breakers.
    breaker_of_a_preset: GOOD, "policies.patient.2={circuit_breaker: {preset: polly}}", "workloads.users.arrivals={poisson: {rate: 10/s}}";
    breaker_that_rarely_opens: with("minimum_calls: 20", "minimum_calls: 300");
    breaker_of_every_instance: with("minimum_calls: 20", "minimum_calls: 110, scope: instance");
    // Load.
    too_few_instances: with("    instances: 2\n    workers: 4", "    instances: 2\n    workers: 4").replace("rate: 100/s", "rate: 400/s").replace("db:\n    workers: 4", "db:\n    workers: 40");
    too_few_workers: with("  db:\n    workers: 4", "  db:\n    workers: 1");
    workers_that_wait: with("    instances: 2\n    workers: 4", "    workers: 2");
    shared_cores: with("  db:\n", "  db:\n    scheduling: processor_sharing\n");
    part_of_a_core: with("  db:\n", "  db:\n    cores: 0.5\n");
    work_beyond_a_quota: with("  db:\n", "  db:\n    instances: 40\n    cores: 0.1\n    quota: {}\n");
    pool_that_is_too_small: with("  shop:\n", "  shop:\n    pools: {db: {size: 1}}\n").replace("- call: db.query", "- {hold: db, steps: [{call: db.query}]}").replace("rate: 100/s", "rate: 150/s");
    pool_that_is_held_twice: with("  shop:\n", "  shop:\n    pools: {db: {size: 4}, other: {size: 1}}\n").replace("- call: db.query", "- {hold: db, steps: [{hold: db, steps: [{call: db.query}]}]}");
    more_workers_than_contention_allows: with("  db:\n    workers: 4", "  db:\n    contention: {alpha: 2%, beta: 0.01%}\n    workers: 400");
    work_without_a_mean: with("exponential: {mean: 20ms}", "pareto: {minimum: 10ms, shape: 1}");
    admission_that_bounds_the_load: with("  db:\n    workers: 4", "  db:\n    admission: {rate_limit: {gcra: {rate: 60/s}}}\n    workers: 1");
    instances_that_cannot_help: format!(
        "queues: {{orders: {{consumer: shop.get}}, jobs: {{consumer: db.query, partitions: 3, sharing: exclusive}}}}\n{}",
        with("  db:\n", "  db:\n    autoscale: {max: 4, metrics: [{queue: orders, per_instance: 9}, {queue: jobs, per_instance: 9}]}\n")
    );
    objective_after_the_expiry: format!("slo: {{queues: {{jobs: {{delay: {{p50: 1s, p99: 1m}}}}}}}}\nqueues: {{jobs: {{consumer: db.query, expire_after: 30s}}}}\n{GOOD}");
    one_replica_on_several_brokers: format!("queues: {{jobs: {{preset: kafka, broker: shop, consumer: db.query}}, meant: {{preset: kafka, broker: shop, replicas: 1, consumer: db.query}}}}\n{GOOD}");
    polls_that_take_too_long: format!("queues: {{jobs: {{preset: kafka, partitions: 9, consumer: db.index}}}}\n{}", with("      query:", "      index: [{wait: 1s}]\n      query:"));
    // Settings without effect.
    layers_without_a_timeout_inside: GOOD, "policies.patient=[{timeout: 2s}, {fallback: {on: [timeout]}}, {retry: {attempts: 3, retry_on: [timeout]}}, {circuit_breaker: {failure_on: [timeout]}}, {hedge: {delay: on_failure, hedge_on: [timeout]}}]";
    hedges_after_the_timeout: with("  browser:\n    - timeout: 3s\n", "  browser:\n    - timeout: 3s\n    - hedge: {delay: 3s}\n").replace("    - timeout: 300ms\n", "    - hedge: {delay: 400ms, hedge_on: [unavailable]}\n    - timeout: 300ms\n");
    limits_without_keys: with("    - timeout: 3s\n", "    - rate_limit: {gcra: {rate: 999/s}, keys: 5}\n    - timeout: 3s\n").replace("  db:\n", "  db:\n    admission: [{rate_limit: {gcra: {rate: 999/s}, keys: 5}}]\n");
    nothing_optional: with("  shop:\n", "  shop:\n    degrade: {queue_length: 10}\n");
    a_recording_after_the_end: with("arrivals: {poisson: {rate: 100/s}}", "arrivals: {trace: {file: late.csv, column: at, unit: s}}");
    a_recording_that_ends_early: with("arrivals: {poisson: {rate: 100/s}}", "arrivals: {trace: {file: late.csv, column: at, unit: s}}"), "run.duration=100h";
    a_slow_service_that_only_waits: format!(
        "faults: [{{at: 9s, for: 1m, slow: {{service: db, factor: 9}}}}, {{at: 9s, for: 1m, slow: {{service: shop, factor: 9}}}}]\n\
         deployments: [{{service: db, at: 9s, change: {{slow: 2}}}}]\n{}",
        with("compute: {exponential: {mean: 20ms}}", "wait: 20ms")
    );
    // Discovery.
    leases_that_never_expire: with("  db:\n", "  db:\n    discovery: lease\n");
    refresh_slower_than_leases: with("  db:\n", "  db:\n    discovery: {lease: {self_preservation: 0, refresh: 5m}}\n");
    instances_that_stop_before_callers_know: format!("{}deployments: [{{service: db, at: 9s}}]\n", with("  db:\n", "  db:\n    discovery: {kubernetes: {propagation: {uniform: {low: 0s, high: 2s}}}}\n"));
    liveness_probe_that_calls_others: with("  shop:\n", "  shop:\n    liveness: {endpoint: get}\n");
    services_that_need_each_other_to_start: with("  db:\n", "  db:\n    startup: {steps: [{call: shop.get}]}\n").replace("  shop:\n", "  shop:\n    startup: {steps: [{call: db.query}]}\n");
    a_service_that_needs_itself_to_start: with("  db:\n", "  db:\n    startup: {steps: [{call: db.query}]}\n");
    // Endpoints.
    endpoint_that_nothing_calls: with("      query:", "      drop: [{call: db.query}, {call: db.drop_all}]\n      drop_all: []\n      query:");
    endpoints_that_only_call_each_other: with("      query:", "      ping: [{fail: 50%}, {call: db.pong}]\n      pong: [{call: db.ping}]\n      query:");
    // Zones.
    a_zone_with_too_few_nodes: format!("zones: {{a: {{nodes: 2}}, b: {{}}}}\n{}", with("  db:\n", "  db:\n    instances: 3\n    zone: a\n"));
    database_in_an_accidental_zone: format!("zones: {{a: {{}}, b: {{}}}}\nstores: {{rows: {{owner: db}}}}\n{GOOD}");
    accidental_zone_that_fails: format!("zones: {{a: {{}}, b: {{}}}}\nfaults: [{{at: 9s, crash: {{zone: b}}}}]\n{GOOD}");
    majority_in_one_zone: format!("zones: {{a: {{}}, b: {{}}}}\n{}", replicated(3, ""));
    warnings_about_sets: GOOD, "services.db.workers=1", "workloads.users.policy=patient", "policies.patient.3.timeout=20ms";
}

/// Each case has the sets that make a setting useless, the key of its warning, and a set that gives it an effect.
#[test]
fn a_setting_without_effect_has_a_warning_until_it_has_one() {
    const WORKER: [&str; 2] = [
        "queues={jobs: {consumer: db.query}}",
        "services.shop.endpoints.get=[publish: jobs]",
    ];
    const CRASH: &str = "faults=[{at: 20s, crash: {instance: shop-1}}]";
    let cases: [(&[&str], &str, &str); 13] = [
        (
            &[
                "services.shop.endpoints.get=[transaction: {protocol: xa, participants: [db.query]}]",
                "faults=[{at: 9s, slow_disk: {service: db, factor: 9}}]",
            ],
            "faults.0.slow_disk",
            "services.shop.endpoints.get.0.transaction.force=1ms",
        ),
        (
            &[
                "stores={rows: {owner: db}}",
                "deployments=[{service: db, at: 9s, change: {corrupt: 10%}}]",
            ],
            "deployments.0.change.corrupt",
            "services.db.endpoints.query=[write: rows.orders]",
        ),
        (
            &["services.db.endpoints.query=[invalidate: all, cache: {hit_ratio: 50%, miss: []}]"],
            "services.db.endpoints.query",
            "services.db.endpoints.query.1.cache={keys: {count: 9}, miss: []}",
        ),
        (
            &["network={between_zones: {latency: 1ms}}"],
            "network.between_zones",
            "services.db.external=true",
        ),
        (
            &[
                "deployments=[{service: shop, at: 9s, change: {set: {policies.patient.0.timeout: 1s}}}]",
            ],
            "deployments.0.change.set",
            "deployments.0.service=web",
        ),
        (
            &["config={pushes: [{at: 9s, set: {policies.browser.0.timeout: 2s}}]}"],
            "config.pushes.0.set",
            "config.pushes.0.set={policies.patient.0.timeout: 1s}",
        ),
        (
            &[CRASH, "run={duration: 20s}"],
            "faults.0",
            "run.duration=21s",
        ),
        (
            &["deployments=[{service: db, at: 2m}]"],
            "deployments.0",
            "run={duration: 3m}",
        ),
        (
            &[
                CRASH,
                "deployments=[{service: shop, at: 9s, strategy: {rolling: {max_surge: 1}}}]",
            ],
            "faults.0",
            "services.shop.startup=10s",
        ),
        (
            &["policies={browser: [timeout: 3s], patient: [timeout: 1s], spare: [timeout: 3s]}"],
            "policies.spare",
            "workloads.users.policy=spare",
        ),
        (
            &[
                WORKER[0],
                WORKER[1],
                "faults=[{at: 9s, loss: {to: db, ratio: 100%}}]",
            ],
            "faults.0",
            "queues.jobs.broker=web",
        ),
        (
            &[
                WORKER[0],
                WORKER[1],
                CRASH,
                "services.db.discovery={kubernetes: {readiness: {}}}",
            ],
            "services.db.discovery",
            "services.shop.endpoints.get=[publish: jobs, call: db.query]",
        ),
        (
            &[
                "services.shop.replication={protocol: standby}",
                "services.shop.balancer=round_robin",
            ],
            "services.shop.balancer",
            "services.shop.balancer={per_connection: {lifetime: 1m}}",
        ),
    ];
    let keys = |sets: &[&str]| {
        let sets = Vec::from_iter(sets.iter().map(|set| set.parse().expect("a set")));
        let loaded =
            read(GOOD, "model.yaml", &Late, &sets).unwrap_or_else(|report| panic!("{report}"));
        Vec::from_iter(lint(&loaded).iter().map(|warning| warning.key().to_owned()))
    };
    for (useless, key, remedy) in cases {
        assert_eq!(keys(useless), [key], "{useless:?}");
        assert_eq!(keys(&[useless, &[remedy]].concat()), [""; 0], "{remedy}");
    }
}

/// Optional calls are found in all nested steps.
#[test]
fn optional_steps_are_seen_within_all_others() {
    let call = "{call: db.query, optional: true}";
    for step in [
        call.to_owned(),
        format!("{{parallel: [[], [{call}]]}}"),
        format!("{{choose: [{{weight: 1, steps: [{call}]}}]}}"),
        format!("{{repeat: {{times: 2, steps: [{call}]}}}}"),
        format!("{{cache: {{hit_ratio: 50%, miss: [{call}]}}}}"),
    ] {
        let text = with("- call: db.query\n", &format!("- {step}\n"));
        let text = text.replace("  shop:\n", "  shop:\n    degrade: {queue_length: 10}\n");
        assert!(!warned(&text, &[]).contains("no optional calls"), "{step}");
    }
}

/// Deliberate warnings are listed here; any other is a mistake in a model or in a rule.
#[test]
fn models_of_the_repository() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models");
    let mut files: Vec<_> = std::fs::read_dir(folder)
        .expect("the folder of models")
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.extension().is_some_and(|e| e == "yaml"))
        .collect();
    files.sort();
    assert!(!files.is_empty());
    for file in files {
        let loaded = load(&file, &[]).unwrap_or_else(|report| panic!("{report}"));
        let name = file.file_name().expect("a name").to_string_lossy();
        let warnings: Vec<_> = lint(&loaded).iter().map(|w| w.key().to_owned()).collect();
        let meant: &[&str] = match &*name {
            // The flood is meant to be too much.
            "bad_tenant.yaml" => &["services.api"],
            // The browser goes away while the gateway still tries.
            "checkout.yaml" => &["workloads.shoppers.policy"],
            // The same timeouts at all levels, as in the originals.
            // Its caches are assumed to be empty.
            "cold_cache.yaml" => &["services.db"],
            // Its pool keeps the number of queries low.
            "connection_pool.yaml" => &["services.db.contention"],
            // Its caches are assumed to be empty.
            "thundering_herd.yaml" => &["services.renderer"],
            // It shows connections that stay on the old primary.
            "dns_failover.yaml" => &["services.db.balancer"],
            "rolling_update.yaml" => &["services.shop.discovery"],
            "sock_shop.yaml" => &[
                "services.front-end.endpoints.catalogue.2.policy",
                "services.front-end.endpoints.login.1.policy",
            ],
            // The same timeout at all levels, and retries that multiply, make its storm.
            "storm.yaml" => &["workloads.clients.policy"; 2],
            "train_ticket.yaml" => &["services.ts-ticketinfo-service.endpoints.journey.1.policy"],
            _ => &[],
        };
        assert_eq!(warnings, meant, "{name}");
    }
}

fn warnings_of(text: &str) -> Vec<Diagnostic> {
    let loaded = read(text, "model.yaml", &(), &[]).unwrap();
    lint(&loaded)
}

#[test]
fn nginx_makes_as_many_attempts_as_there_are_instances() {
    let with_timeout = |timeout: &str| {
        warnings_of(&format!(
            "policies: {{browser: [timeout: {timeout}], upstream: [preset: nginx]}}
services:
  router: {{threading: async, endpoints: {{page: [{{call: api.page, policy: upstream}}]}}}}
  api: {{instances: 2, workers: 100, endpoints: {{page: [compute: 10ms]}}}}
workloads: {{users: {{target: router.page, policy: browser, arrivals: {{poisson: {{rate: 1/s}}}}}}}}"
        ))
    };
    // Two attempts of one minute.
    assert_eq!(with_timeout("119s").len(), with_timeout("121s").len() + 1);
}

#[test]
fn a_third_party_cannot_prepare() {
    let count = |protocol: &str, is_external: bool| {
        let warnings = warnings_of(&format!(
            "services:
  shop: {{workers: 9, endpoints: {{buy: [transaction: {{protocol: {protocol}, participants: [psp.charge]}}]}}}}
  psp: {{external: {is_external}, workers: 9, endpoints: {{charge: [compute: 4ms]}}}}
workloads: {{buyers: {{target: shop.buy, arrivals: {{poisson: {{rate: 8/s}}}}}}}}"
        ));
        warnings.len()
    };
    assert_eq!(
        ["two_phase_commit", "xa", "saga"].map(|it| count(it, true)),
        [1, 1, 0]
    );
    assert_eq!(count("two_phase_commit", false), 0);
}
