//! Random models with few features. Those of the generator have so many that they seldom stay on the fast path for long,
//! and hardly ever begin in the compact form.

use super::{LIMITS, holds_for};
use proptest::prelude::*;
use proptest::sample::select;
use std::fmt::Write as _;
use stormglass_cluster::Limits;

const SERVICES: usize = 4;
const TIMES: [&str; 5] = [
    "{exponential: {mean: 1ms}}",
    "{lognormal: {p50: 1ms, p99: 9ms}}",
    "1ms",
    "{exponential: {mean: 100us}}",
    "0s",
];
/// The first three keep a model in the compact form.
const POLICIES: [&str; 7] = [
    "timeout: 10s",
    "timeout: 200ms",
    "timeout: 20ms",
    "retry: {attempts: 2, budget: {ratio: 20%}}, timeout: 15ms",
    "fallback: {}, circuit_breaker: {}, timeout: 8ms",
    "hedge: {delay: 3ms}",
    "bulkhead: {max_concurrent: 2, queue: 5}",
];
/// The first two do.
const BALANCERS: [&str; 3] = ["random", "round_robin", "{least_requests: {choices: 2}}"];
/// The first does.
const NETWORKS: [&str; 3] = [
    "",
    "within_zone: {latency: 1ms}",
    "within_zone: {latency: {exponential: {mean: 1ms}}}, between_zones: {latency: {lognormal: {p50: 2ms, p99: 9ms}}, loss: 0.3%}",
];
const FAULTS: [&str; 6] = [
    "crash: {zone: a}",
    "pause: {service: s1}",
    "slow: {service: s2, factor: 9}",
    "errors: {service: s1, ratio: 30%}",
    "latency: {add: 3ms}",
    "surge: {workload: a, factor: 3}",
];

/// Services that call those with higher numbers.
fn model(choices: &[usize], is_compact: bool) -> String {
    let mut choices = choices.iter().cycle();
    let mut pick = |of: &[&'static str]| of[choices.next().unwrap() % of.len()];
    let (policies, balancers, networks) = if is_compact {
        (&POLICIES[..3], &BALANCERS[..2], &NETWORKS[..1])
    } else {
        (&POLICIES[..], &BALANCERS[..], &NETWORKS[..])
    };
    let policy = ["", ", policy: p", ", policy: q"];
    let mut text = format!(
        "run: {{duration: 1s, warmup: 0s}}
zones: {{a: {{}}, b: {{}}}}
network: {{{}}}
policies: {{p: [{}], q: [{}]}}
faults: [{{at: {}, for: 50ms, {}}}]
workloads:
  a: {{target: s0.e, arrivals: {{poisson: {{rate: {}}}}}{}}}
  b: {{target: s1.e, arrivals: {{deterministic: {{rate: 100/s}}}}}}
services:
",
        pick(networks),
        pick(policies),
        pick(policies),
        pick(&["300ms", "999ms"]),
        pick(&FAULTS),
        pick(&["50/s", "400/s"]),
        pick(&policy),
    );
    for service in 0..SERVICES {
        let mut steps = format!("{{compute: {}}}", pick(&TIMES));
        for callee in service + 1..SERVICES {
            let call = format!("{{call: s{callee}.e{}}}", pick(&policy));
            let forms = [
                ", CALL",
                ", CALL, {compute: 300us}",
                ", {choose: [{weight: 1, steps: [CALL]}, {weight: 2, steps: []}]}",
                "",
                ", {repeat: {times: 2, steps: [CALL]}}",
            ];
            steps += &pick(&forms[..forms.len() - usize::from(is_compact)]).replace("CALL", &call);
        }
        writeln!(
            text,
            "  s{service}: {{instances: {}, workers: {}, threading: {}, balancer: {}, endpoints: {{e: [{steps}]}}}}",
            pick(&["1", "3"]), pick(&["1", "2", "16"]), pick(&["blocking", "async"]), pick(balancers),
        ).unwrap();
    }
    text
}

proptest! {
    #![proptest_config(super::seeds::proptest_config(40))]

    #[test]
    fn all_paths_give_the_same_run(choices in prop::collection::vec(0..420_usize, 40), is_compact: bool) {
        holds_for(&model(&choices, is_compact), &LIMITS)?;
    }

    #[test]
    fn one_queue_gives_the_same_run(
        workers in 1..4,
        threading in select(&["blocking", "async"]),
        time in select(&TIMES),
        fault in select(&FAULTS),
    ) {
        let text = format!(
            "run: {{duration: 1s, warmup: 100ms}}
zones: {{a: {{}}}}
faults: [{{at: 700ms, for: 50ms, {}}}]
workloads: {{a: {{target: s1.e, arrivals: {{poisson: {{rate: 900/s}}}}}}}}
services: {{s1: {{workers: {workers}, threading: {threading}, endpoints: {{e: [{{compute: {time}}}]}}}}}}",
            fault.replace("s2", "s1")
        );
        holds_for(&text, &LIMITS)?;
    }

    #[test]
    fn all_paths_stop_at_the_same_limit(
        choices in prop::collection::vec(0..420_usize, 40),
        is_compact: bool,
        in_flight in 1_usize..60,
        steps_at_one_instant in 1_u64..20,
        events in 1_u64..2_000,
    ) {
        holds_for(&model(&choices, is_compact), &Limits { in_flight, steps_at_one_instant, events })?;
    }
}
