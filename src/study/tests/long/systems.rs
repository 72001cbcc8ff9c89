//! Healthy systems, shipped and random, and ways to break them at one service.

use super::Case;
use itertools::Itertools;
use model::without_faults;
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use std::fmt::Write;
use std::path::Path;

/// The shipped models that have several services, and no failures without their faults.
const SHIPPED: [&str; 8] = [
    "checkout",
    "online_boutique",
    "sock_shop",
    "three_tier",
    "social_network",
    "connection_pool",
    "train_ticket",
    "which_breaker",
];
const SECONDS: f64 = 30.0;
/// The kinds of damage. Shipped models get only the faults, which come first.
const DAMAGES: (usize, usize) = (6, 10);

struct Dice(Xoshiro256PlusPlus);

impl Dice {
    fn below(&mut self, sides: usize) -> usize {
        (self.0.next_u64() % sides as u64) as usize
    }

    fn of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }
}

/// A system whose SLOs it met before it was broken.
pub(super) struct Broken {
    /// Without its events.
    pub(super) base: Case,
    pub(super) victim: String,
    /// The fault that breaks it; `None` if a setting of `base` does.
    pub(super) fault: Option<String>,
    /// Harmless faults at another service, at about the same time.
    pub(super) bystanders: [String; 2],
}

impl Broken {
    /// Those that miss an SLO, with their seeds. Damage to a service that few requests need may leave all SLOs met.
    pub(super) fn harmed() -> impl Iterator<Item = (u64, Self)> {
        let all = (0..).map(|seed| (seed, Self::new(seed)));
        all.filter(|(_, broken)| broken.case().run().slo.iter().any(|slo| !slo.met))
    }

    /// Every third is a shipped model.
    pub(super) fn new(seed: u64) -> Self {
        let mut dice = Dice(Xoshiro256PlusPlus::seed_from_u64(seed));
        let is_shipped = seed.is_multiple_of(3);
        let healthy = if is_shipped {
            shipped(dice.of(&SHIPPED))
        } else {
            random(&mut dice)
        };
        let record = healthy.run();
        let slos = record.workloads.iter().map(|(name, workload)| {
            let p99 = 2.0 * workload.mean("latency_ms.p99").unwrap();
            format!("{name}: {{availability: 99%, latency: {{p99: {p99:.3}ms}}}}")
        });
        let mut base = healthy.with("slo", format!("{{workloads: {{{}}}}}", { slos }.join(", ")));
        let used = record
            .services
            .iter()
            .filter(|(_, service)| service.count("arrivals") > 100);
        let mut used = Vec::from_iter(used.map(|(name, _)| name.clone()));
        let victim = used.remove(dice.below(used.len()));
        let other = dice.of(&used);
        let rate = record.services[&victim].count("arrivals") as f64 / SECONDS;
        let (damage, own) = (
            dice.below(if is_shipped { DAMAGES.0 } else { DAMAGES.1 }),
            format!("services.{victim}"),
        );
        let fault = match damage {
            0 => Some(format!(
                "slow: {{service: {victim}, factor: {}}}",
                dice.of(&[10, 30])
            )),
            1 => Some(format!(
                "errors: {{service: {victim}, ratio: {}%}}",
                dice.of(&[40, 90])
            )),
            2 => Some(format!(
                "crash: {{service: {victim}, mode: {}}}",
                dice.of(&["refuse", "blackhole"])
            )),
            3 => Some(format!("pause: {{service: {victim}}}")),
            4 => Some(format!(
                "latency: {{to: {victim}, add: {}ms}}",
                dice.of(&[300, 900])
            )),
            5 => Some(format!("loss: {{to: {victim}, ratio: 30%}}")),
            6 => Some(format!(
                "config: {{set: {{{own}.endpoints.get.0.compute: 700ms}}}}"
            )),
            _ => None,
        };
        base = match damage {
            7 => base
                .with(format!("{own}.instances"), "1")
                .with(format!("{own}.workers"), "1"),
            8 => base.with(
                format!("{own}.admission"),
                format!("{{rate_limit: {{gcra: {{rate: {:.1}/s}}}}}}", rate / 4.0),
            ),
            9 => base.with(format!("{own}.pools.db.size"), "1"),
            _ => base,
        };
        Self {
            base,
            fault: fault.map(|fault| format!("{{at: 10s, for: 10s, {fault}}}")),
            bystanders: [
                format!("{{at: 9s, for: 12s, slow: {{service: {other}, factor: 1.02}}}}"),
                format!("{{at: 10s, for: 5s, latency: {{to: {other}, add: 10us}}}}"),
            ],
            victim,
        }
    }

    /// The bystanders are `faults.0` and `faults.1`.
    pub(super) fn faults(&self) -> Vec<&str> {
        Vec::from_iter(
            self.bystanders
                .iter()
                .chain(&self.fault)
                .map(String::as_str),
        )
    }

    pub(super) fn case(&self) -> Case {
        self.base
            .clone()
            .with("faults", format!("[{}]", self.faults().join(", ")))
    }
}

fn shipped(name: &str) -> Case {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../../models/{name}.yaml"));
    let mut case = Case::of(std::fs::read_to_string(path).unwrap());
    case.sets = without_faults(&case.load().1.model);
    case.with("run", format!("{{duration: {SECONDS}s, warmup: 0s}}"))
}

/// Three to seven services, each of which is called by an earlier one. Some wait for long without doing harm.
fn random(dice: &mut Dice) -> Case {
    let count = 3 + dice.below(5);
    let callers = Vec::from_iter((1..count).map(|service| dice.below(service)));
    let policies = [
        "timeout: 1s",
        "retry: {attempts: 2, backoff: 20ms}, timeout: 800ms",
        "circuit_breaker: {open_for: 2s}, timeout: 1s",
        "bulkhead: {max_concurrent: 60}, timeout: 1s",
    ];
    let mut text = format!(
        "run: {{duration: {SECONDS}s, warmup: 0s}}
network: {{within_zone: {{latency: 300us}}}}
policies: {{client: [timeout: 3s], inner: [{}]}}
workloads: {{users: {{target: s0.get, policy: client, arrivals: {{poisson: {{rate: {}/s}}}}}}}}
services:\n",
        dice.of(&policies),
        dice.of(&[50, 80]),
    );
    for service in 0..count {
        let callees = callers.iter().positions(|caller| *caller == service);
        let mut calls = callees
            .map(|callee| format!("{{call: s{}.get, policy: inner}}", callee + 1))
            .join(", ");
        if !calls.is_empty() && dice.below(3) == 0 {
            calls = format!("parallel: [[{}]]", calls.replace("}, {", "}], [{"));
        }
        let work = dice.of(&[
            "25ms",
            "{exponential: {mean: 20ms}}",
            "{lognormal: {p50: 20ms, p99: 70ms}}",
        ]);
        let steps = format!(
            "compute: {work}, {{hold: db, steps: [wait: {}ms]}}, {calls}",
            dice.of(&[40, 60, 90])
        );
        let instances = 1 + dice.below(2);
        let shape = format!(
            "instances: {instances}, workers: {}, pools: {{db: {{size: 30}}}}",
            120 / instances
        );
        writeln!(
            text,
            "  s{service}: {{{shape}, endpoints: {{get: [{steps}]}}}}"
        )
        .unwrap();
    }
    Case::of(text)
}
