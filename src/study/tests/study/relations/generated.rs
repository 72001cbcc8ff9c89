//! Each rule on random variants of its example. Where it warns, its fault does the harm in nine of ten variants. After its
//! advice, and where it is silent, the fault does that harm in none.

use super::{Example, failed, failed_or_late};
use model::{Set, conflicts};
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use std::ops::RangeInclusive;
use stormglass_study::record::RunRecord;

/// The variants with a warning that each rule is tested on, and the most without one.
const MODELS_PER_RULE: usize = 30;
const MAX_SEEDS: u64 = 500;

/// A random variant, with its fault.
struct Variant {
    rng: Xoshiro256PlusPlus,
    sets: Vec<String>,
}

impl Variant {
    fn number(&mut self, range: RangeInclusive<u64>) -> u64 {
        range.start() + self.rng.next_u64() % (range.end() - range.start() + 1)
    }

    fn one_of<T: Clone>(&mut self, values: &[T]) -> T {
        values[self.number(0..=values.len() as u64 - 1) as usize].clone()
    }

    fn set(&mut self, set: impl Into<String>) {
        self.sets.push(set.into());
    }

    /// Gives a key a random number, which takes the place of the `#`.
    fn draw(&mut self, set: &str, range: RangeInclusive<u64>) -> u64 {
        let number = self.number(range);
        self.set(set.replace('#', &number.to_string()));
        number
    }

    /// Makes one of these changes, of which an empty one is none.
    fn choose(&mut self, sets: &[&str]) {
        let set = self.one_of(sets);
        self.sets.extend((!set.is_empty()).then(|| set.to_owned()));
    }

    fn rolling_update(&mut self) -> String {
        let (surge, unavailable) = self.one_of(&[(25, 25), (25, 0), (50, 0), (100, 0)]);
        format!("{{rolling: {{max_surge: {surge}%, max_unavailable: {unavailable}%}}}}")
    }
}

/// The advice as changes. That about a timeout is only in the text, as it needs a policy of the call.
fn advice(example: &Example, sets: &[&str]) -> Option<Vec<Vec<Set>>> {
    let loaded = example.load(sets, &[]);
    let found = conflicts(&loaded.model);
    assert!(found.len() <= 1, "{sets:?}: {found:?}");
    let conflict = found.first()?;
    if !conflict.fixes.is_empty() {
        return Some(conflict.fixes.clone());
    }
    let warnings = model::lint(&loaded);
    let mut quoted = warnings
        .iter()
        .filter_map(|it| it.help())
        .flat_map(|help| help.split('`'));
    let layers = quoted.find(|part| part.starts_with('[')).unwrap();
    Some(vec![vec![Set::new("policies.query", layers)]])
}

#[track_caller]
fn holds(rule: &'static str, harm: fn(&RunRecord) -> u64, generate: fn(&mut Variant)) {
    let example = Example {
        rule,
        trigger: &[],
        harm,
    };
    let (mut warned, mut silent) = (0, 0);
    let (mut false_alarms, mut wrong) = (Vec::new(), Vec::new());
    for seed in 0..MAX_SEEDS {
        let mut variant = Variant {
            rng: Xoshiro256PlusPlus::seed_from_u64(seed),
            sets: vec![format!("run.seed={seed}")],
        };
        generate(&mut variant);
        let sets = Vec::from_iter(variant.sets.iter().map(String::as_str));
        match advice(&example, &sets) {
            None if silent == MODELS_PER_RULE => {}
            None => {
                silent += 1;
                if example.harm(&sets, &[]) > 0 {
                    wrong.push(format!("no warning: {sets:?}"));
                }
            }
            Some(fixes) => {
                warned += 1;
                if example.harm(&sets, &[]) == 0 {
                    false_alarms.push(format!("{sets:?}"));
                }
                for fix in fixes {
                    let is_silent = conflicts(&example.load(&sets, &fix).model).is_empty();
                    if example.harm(&sets, &fix) > 0 || !is_silent {
                        wrong.push(format!("not fixed by {fix:?}: {sets:?}"));
                    }
                }
            }
        }
        if warned == MODELS_PER_RULE {
            break;
        }
    }
    println!(
        "{rule}: {} of {warned} warnings confirmed; {silent} silent",
        warned - false_alarms.len()
    );
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(
        10 * false_alarms.len() <= warned,
        "no harm:\n{}",
        false_alarms.join("\n")
    );
    assert!(warned == MODELS_PER_RULE && silent > 0);
}

#[test]
fn connection_limit() {
    let refused = |record: &RunRecord| record.pools["web.db"].count("refused");
    holds("connection_limit", refused, |it| {
        // The rule counts the connections of pools, so no query outlives its client here.
        it.set("faults=[{at: 30s, for: 1m, slow: {service: db, factor: 100000}}]");
        it.set("services.db.abandoned=cancel");
        it.set("run.duration=100s");
        it.set("workloads.users.arrivals.poisson.rate=40/s");
        it.draw("services.web.instances=#", 2..=8);
        it.draw("services.web.workers=#", 8..=40);
        let size = it.draw("services.web.pools.db.size=#", 4..=20);
        it.draw("services.db.connections.max=#", 30..=150);
        it.choose(&["", &format!("services.web.pools.db.min_size={size}")]);
        it.draw("services.web.startup=#s", 2..=20);
        it.draw("services.web.shutdown.grace=#s", 10..=40);
        let rolling = it.rolling_update();
        it.choose(&[
            "",
            "services.web.pools.db.shared=true",
            "services.web.autoscale={min: 2, max: 10, utilization: 20%}",
            "deployments=[{service: web, at: 40s, strategy: blue_green}]",
            &format!("deployments=[{{service: web, at: 40s, strategy: {rolling}}}]"),
        ]);
    });
}

#[test]
fn idle_connections() {
    holds("idle_connections", failed, |it| {
        it.set("faults=[{at: 30s, for: 3m, surge: {workload: users, factor: 0}}]");
        let server = it.draw("services.db.connections.idle_timeout=#s", 2..=60);
        // The traffic returns soon after the server has closed the connections.
        it.set(format!("faults.0.for={}s", server + 1));
        it.draw("services.web.pools.db.size=#", 2..=20);
        it.draw("services.web.pools.db.idle_timeout=#s", 1..=90);
        it.draw("workloads.users.arrivals.poisson.rate=#/s", 10..=30);
        it.choose(&[
            "",
            "services.web.pools.db.idle_timeout=null",
            "services.web.pools.db.min_size=2",
            "services.db.connections.noticed_after=0s",
        ]);
    });
}

/// A rollout of the workers. The load ends early, so that all work that is not killed ends within the run.
fn rollout_of_workers(it: &mut Variant) {
    it.set("run.duration=15m");
    it.set("faults=[{at: 3m, surge: {workload: users, factor: 0}}]");
    it.set("workloads.users.arrivals.poisson.rate=2/s");
    it.set("services.worker.workers=200");
    it.draw("services.worker.instances=#", 2..=4);
    it.draw("services.worker.endpoints.run=[wait: #s]", 5..=60);
    let pre_stop = it.draw("services.worker.shutdown.pre_stop=#s", 6..=20);
    it.draw("services.worker.shutdown.grace=#s", pre_stop + 1..=70);
    let rolling = it.rolling_update();
    it.set(format!(
        "deployments=[{{service: worker, at: 70s, strategy: {rolling}}}]"
    ));
}

#[test]
fn short_grace_for_jobs() {
    let repeated = |record: &RunRecord| record.queues["jobs"].count("redelivered");
    holds("short_grace", repeated, |it| {
        rollout_of_workers(it);
        it.choose(&[
            "queues.jobs={consumer: worker.run, prefetch: 200, ack_timeout: none}",
            "queues.jobs={consumer: worker.run, preset: rabbitmq}",
            "queues.jobs={consumer: worker.run, preset: sqs, ack_timeout: 2m}",
        ]);
    });
}

#[test]
fn short_grace_for_requests() {
    holds("short_grace", failed, |it| {
        rollout_of_workers(it);
        it.set("queues=null");
        it.set("services.web=null");
        it.set("workloads.users.target=worker.run");
        it.choose(&["", "services.worker.discovery={dns: {ttl: 1s}}"]);
        it.choose(&[
            "",
            "services.worker.balancer={round_robin: {}, preset: grpc}",
            "services.worker.balancer={per_connection: {connections: 8}}",
        ]);
    });
}

#[test]
fn fast_redelivery() {
    let dead = |record: &RunRecord| record.queues["jobs"].count("dead_lettered");
    holds("fast_redelivery", dead, |it| {
        // The database is away for as long as the rule takes a restart to last.
        let startup = it.draw("services.db.startup=#s", 0..=60);
        let down_ms = (1000 * 29_u64.saturating_sub(startup)).max(1);
        it.set(format!(
            "faults=[{{at: 30s, for: {down_ms}ms, crash: {{service: db}}}}]"
        ));
        it.set("workloads.users.arrivals.poisson.rate=2/s");
        it.draw("queues.jobs.max_deliveries=#", 2..=8);
        match it.number(0..=3) {
            0 => {}
            1 => drop(it.draw("queues.jobs.redelivery=#s", 1..=20)),
            2 => drop(it.draw(
                "queues.jobs.redelivery={initial: #s, factor: 2, max: 5m}",
                1..=5,
            )),
            _ => {
                it.set("queues.jobs.preset=sqs");
                it.draw("queues.jobs.ack_timeout=#s", 2..=30);
            }
        }
    });
}

/// An outage of the database, and pages that may not need it.
fn outage_behind_a_probe(it: &mut Variant) {
    it.set("run.duration=150s");
    it.draw(
        "faults=[{at: 20s, for: #s, crash: {service: db, mode: blackhole}}]",
        70..=100,
    );
    it.set("services.web.workers=50");
    it.choose(&["", "", "policies.query=[timeout: 2s]"]);
    it.draw("services.web.instances=#", 1..=5);
    it.draw("services.web.startup=#s", 5..=20);
    it.choose(&[
        "",
        "",
        "services.web.endpoints.page=[{call: db.query, policy: query, optional: true}]",
        "services.web.endpoints.health=[compute: 1ms]",
        "services.web.endpoints.health.0.optional=true",
        "policies.query=[fallback: {}, timeout: 500ms]",
    ]);
}

#[test]
fn deep_readiness_probe() {
    holds("deep_probe", failed, |it| {
        outage_behind_a_probe(it);
        let probe = it.one_of(&[
            "{kubernetes: {readiness: {endpoint: health, interval: #s}}}",
            "{health_check: {endpoint: health, interval: #s}}",
            "{health_check: {endpoint: health, interval: #s, panic_threshold: 50%}}",
            "{preset: consul, check: {endpoint: health, interval: #s}}",
        ]);
        it.draw(&format!("services.web.discovery={probe}"), 2..=15);
    });
}

#[test]
fn deep_liveness_probe() {
    holds("deep_probe", failed, |it| {
        outage_behind_a_probe(it);
        it.set("services.web.discovery=static");
        it.draw(
            "services.web.liveness={endpoint: health, interval: #s}",
            2..=15,
        );
    });
}

#[test]
fn missing_timeout() {
    holds("missing_timeout", failed_or_late, |it| {
        it.set("run.duration=150s");
        it.choose(&[
            "faults=[{at: 20s, for: 2m, pause: {service: db}}]",
            "faults=[{at: 20s, slow: {service: db, factor: 100000}}]",
        ]);
        it.draw("services.web.instances=#", 1..=3);
        let workers = it.draw("services.web.workers=#", 8..=40);
        it.draw("workloads.buyers.arrivals.poisson.rate=#/s", 2..=20);
        it.draw("services.db.endpoints.query=[compute: #ms]", 1..=30);
        it.set("policies={query: [], client: []}");
        it.set("services.web.endpoints.order.0.policy=query");
        it.set("workloads.buyers.policy=client");
        let limit = it.number(workers / 2..=2 * workers);
        let bulkhead = format!("policies.query=[bulkhead: {{max_concurrent: {limit}}}]");
        it.choose(&[
            "",
            &bulkhead,
            "services.db.balancer={preset: grpc, keepalive: {time: 10s, timeout: 2s}}",
            "services.web.threading=async",
            "policies.client=[deadline: 100ms]",
            "policies.client=[timeout: 1s]",
        ]);
    });
}

/// A failover, which lies in the warm-up.
fn failover(it: &mut Variant, balancers: &[&str]) {
    it.set("run={duration: 200s, warmup: 160s, replications: 4}");
    it.draw("services.db.replication.promotion=#s", 5..=45);
    it.draw("services.db.discovery.dns.ttl=#s", 1..=30);
    it.draw("workloads.users.arrivals.poisson.rate=#/s", 2..=10);
    let balancer = it.one_of(balancers);
    it.set(format!("services.db.balancer={balancer}"));
}

#[test]
fn old_primary_that_is_lost() {
    holds("old_primary", failed, |it| {
        failover(
            it,
            &[
                "pick_first",
                "{per_connection: {connections: 4, close_on_read_only: true}}",
                "{per_connection: {close_on_read_only: true, close_on_timeout: true}}",
                "{per_connection: {lifetime: 30s}}",
                "{per_connection: {lifetime: 30m}}",
                "{preset: grpc}",
                "{round_robin: {}, preset: grpc}",
            ],
        );
        it.set("faults=[{at: 20s, crash: {leader: db, mode: blackhole}}]");
    });
}

#[test]
fn old_primary_that_returns() {
    holds("old_primary", failed, |it| {
        failover(
            it,
            &[
                "pick_first",
                "{per_connection: {connections: 4, close_on_timeout: true}}",
                "{per_connection: {close_on_read_only: true, close_on_timeout: true}}",
                "{per_connection: {lifetime: 30s}}",
                "{per_connection: {lifetime: 30m}}",
                "{preset: grpc, keepalive: {time: 10s, timeout: 2s}}",
            ],
        );
        it.set("faults=[{at: 20s, for: 2s, crash: {leader: db}}]");
    });
}

#[test]
fn short_pre_stop() {
    holds("short_pre_stop", failed, |it| {
        it.draw("services.api.instances=#", 2..=6);
        it.draw("services.api.startup=#s", 2..=15);
        let pre_stop = it.one_of(&[0, 0, 1, 5, 20]);
        it.set(format!(
            "services.api.shutdown={{pre_stop: {pre_stop}s, grace: 60s}}"
        ));
        let discovery = it.one_of(&[
            "{kubernetes: {propagation: #s}}",
            "{dns: {ttl: #s}}",
            "{health_check: {interval: #s}}",
        ]);
        it.draw(&format!("services.api.discovery={discovery}"), 2..=12);
        it.choose(&[
            "",
            "",
            "services.api.balancer={preset: envoy}",
            "services.api.balancer={round_robin: {}, preset: grpc}",
        ]);
        let rolling = it.rolling_update();
        it.choose(&["", &format!("deployments.0.strategy={rolling}")]);
    });
}
