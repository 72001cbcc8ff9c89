//! Adding a part that never acts must not change the time or the outcome of any call. `IDLE` lists the parts that are tried.

use super::check::read;
use clock::{Duration, Instant};
use fastrand::Rng;
use policy::Outcome;
use proptest::prelude::*;
use stormglass_cluster::{EdgeId, Limits, Observer, World};

const END: Duration = Duration::from_secs(8);

/// Further keys of the service `app`, and further sections of the model.
const IDLE: [(&str, &str); 5] = [
    ("autoscale: {min: 4, max: 20, queue_length: 100000},", ""),
    (
        "admission: {rate_limit: {token_bucket: {rate: 100000/s, burst: 100000}}},",
        "",
    ),
    (
        "",
        "deployments: [{service: app, at: 1h, strategy: {rolling: {max_surge: 100%}}}]",
    ),
    (
        "",
        "deployments: [{service: app, at: 1h, strategy: blue_green}]",
    ),
    (
        "",
        "config: {pushes: [{at: 2001ms, set: {services.unused.workers: 2}}]}",
    ),
];

fn pick<'a>(rng: &mut Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.usize(..choices.len())]
}

fn model(seed: u64, (keys, sections): (&str, &str)) -> String {
    let rng = &mut Rng::with_seed(seed);
    let faults = Vec::from_iter((0..rng.u8(1..4)).map(|_| {
        let kind = pick(
            rng,
            &[
                "errors: {service: app, ratio: 100%}",
                "errors: {instance: app-1, ratio: 80%}",
                "crash: {instance: app-2}",
                "crash: {instance: app-3, mode: blackhole}",
                "pause: {instance: app-4}",
                "slow: {instance: app-1, factor: 20}",
                "loss: {from: web, to: app, ratio: 30%}",
            ],
        );
        format!(
            "{{at: {}ms, for: {}ms, {kind}}}",
            rng.u32(1..5000),
            rng.u32(100..3000)
        )
    }));
    format!("
run: {{duration: {END}, seed: {}}}
network: {{within_zone: {{latency: 1ms}}}}
policies: {{inner: [{}, {}, {{timeout: 203ms}}]}}
services:
  web: {{instances: 2, workers: 99, endpoints: {{page: [{{call: app.get, policy: inner}}]}}}}
  app: {{{keys} instances: 4, workers: 2, balancer: {}, {} endpoints: {{get: [compute: {{exponential: {{mean: 20ms}}}}]}}}}
  unused: {{endpoints: {{get: []}}}}
workloads: {{users: {{target: web.page, arrivals: {{poisson: {{rate: 60/s}}}}}}}}
faults: [{}]
{sections}",
        rng.u32(..),
        pick(rng, &["retry: {attempts: 1}", "retry: {attempts: 3, backoff: 7ms}", "hedge: {delay: 31ms}"]),
        pick(rng, &[
            "bulkhead: {max_concurrent: 3, queue: 2}",
            "circuit_breaker: {window: {count: 10}, minimum_calls: 10, open_for: 1s}",
            "concurrency_limit: {aimd: {initial: 5, min: 1}}",
        ]),
        pick(rng, &["random", "round_robin", "least_requests"]),
        pick(rng, &["", "outlier_ejection: {consecutive: 3},", "outlier_ejection: {preset: istio, max_ejection: 50%},"]),
        faults.join(", "),
    )
}

/// The start, the end and the outcome of each call.
#[derive(Default)]
struct Calls(Vec<(EdgeId, Instant, Instant, Outcome)>);

impl Observer for Calls {
    fn call_ended(&mut self, now: Instant, edge: EdgeId, started: Instant, outcome: Outcome) {
        self.0.push((edge, started, now, outcome));
    }
}

fn calls(text: &str) -> Calls {
    let model = read(text).unwrap_or_else(|error| panic!("{error}")).model;
    let mut calls = Calls::default();
    let mut world = World::new(&model, model.run.seed, 0);
    let ended = world.run(&mut calls, Instant::ZERO + END, &Limits::default());
    assert_eq!(ended.violations, []);
    calls
}

proptest! {
    #![proptest_config(super::seeded_cases())]

    #[test]
    fn something_idle_changes_no_call(seed in any::<u64>()) {
        let without = calls(&model(seed, ("", ""))).0;
        let changes = |idle: &&(&str, &str)| calls(&model(seed, **idle)).0 != without;
        let active = Vec::from_iter(IDLE.iter().filter(changes));
        prop_assert!(active.is_empty(), "{active:?}{}", model(seed, ("", "")));
    }
}
