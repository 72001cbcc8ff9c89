//! Random models and very large ones can be checked.

use super::shown;
use proptest::prelude::*;
use stormglass_model::{lint, read};

/// A layer of a policy.
fn layer(time: impl Strategy<Value = &'static str> + 'static) -> impl Strategy<Value = String> {
    prop_oneof![
        time.prop_map(|time| format!("{{timeout: {}}}", time.replace("0s", "1ns"))),
        Just("{retry: {attempts: 5}}".to_owned()),
        Just("{retry: {attempts: 3, backoff: {exponential: {initial: 1s, factor: 1e300}}, jitter: decorrelated, budget: {tokens: {}}}}".to_owned()),
        Just("{retry: {attempts: 2, retry_on: [unavailable], backoff: {linear: {initial: 1h}}, budget: {ratio: 0}}}".to_owned()),
        Just("{fallback: {}}".to_owned()),
        Just("{bulkhead: {max_concurrent: 1}}".to_owned()),
        Just("{rate_limit: {token_bucket: {rate: 1/h}, scope: instance}}".to_owned()),
        Just("{circuit_breaker: {window: {time: 1s}, scope: instance}}".to_owned()),
        Just("{circuit_breaker: {preset: hystrix, failure_on: [timeout]}}".to_owned()),
        Just("{retry: {preset: aws_adaptive}}".to_owned()),
        Just("{retry: {preset: envoy, budget: {envoy: {share: 1}}}}".to_owned()),
        Just("{concurrency_limit: {gradient: {}, scope: instance}}".to_owned()),
        Just("{client_throttle: {}}".to_owned()),
        Just("{rate_limit: {cycles: {}, keys: 100000}}".to_owned()),
    ]
}

fn time() -> impl Strategy<Value = &'static str> {
    prop::sample::select(vec![
        "0s",
        "1ms",
        "3h",
        "{exponential: {mean: 5ms}}",
        "{uniform: {low: 1ms, high: 9ms}}",
        "{pareto: {minimum: 1ms, shape: 0.7}}",
        "{weibull: {scale: 1ms, shape: 0.001}}",
        "{lognormal: {mean: 1ms, cv: 1000}}",
    ])
}

/// A call from one of eight endpoints. If it can close a cycle, there is a way out, because endless calls are refused.
fn call(from: usize) -> impl Strategy<Value = String> {
    (0..8_usize, 0..7_usize, any::<bool>()).prop_map(move |(to, policy, may_fail)| {
        let target = format!("s{}.e{}", to / 2, to % 2);
        let call = match policy {
            0 => format!("{{call: {target}}}"),
            number => format!("{{call: {target}, policy: p{}}}", number % 3),
        };
        if to > from {
            call
        } else if may_fail {
            format!("{{fail: 1%}}, {call}")
        } else {
            format!("{{choose: [{{weight: 9, steps: [{call}]}}, {{weight: 1, steps: []}}]}}")
        }
    })
}

fn steps(endpoint: usize) -> impl Strategy<Value = String> {
    let leaf = prop_oneof![
        2 => time().prop_map(|time| format!("{{compute: {time}}}")),
        1 => time().prop_map(|time| format!("{{wait: {time}}}")),
        3 => call(endpoint),
        1 => prop::sample::select(vec!["0", "1%", "50%", "100%"]).prop_map(|p| format!("{{fail: {p}}}")),
    ];
    let step = leaf.prop_recursive(3, 24, 3, |step| {
        let steps = prop::collection::vec(step, 0..3).prop_map(|steps| steps.join(", "));
        let weighted = (
            prop::sample::select(vec![0.0, 1e-9, 1.0, 99.0]),
            steps.clone(),
        );
        prop_oneof![
            (prop::collection::vec(steps.clone(), 1..4), 1..4_usize).prop_map(|(branches, k)| {
                let (n, all) = (branches.len(), branches.join("], ["));
                format!("{{parallel: [[{all}]], require: {}}}", k.min(n))
            }),
            prop::collection::vec(weighted, 1..4).prop_map(|alternatives| {
                let one = |(weight, steps)| format!("{{weight: {weight}, steps: [{steps}]}}");
                let all: Vec<_> = alternatives.into_iter().map(one).collect();
                format!("{{choose: [{}, {{weight: 1, steps: []}}]}}", all.join(", "))
            }),
            (prop::sample::select(vec![0, 1, 2, 1_000_000]), steps).prop_map(
                |(times, steps)| format!("{{repeat: {{times: {times}, steps: [{steps}]}}}}")
            ),
        ]
    });
    prop::collection::vec(step, 0..3).prop_map(|steps| steps.join(", "))
}

/// A valid model: services that call each other in any direction, also in cycles.
fn model() -> impl Strategy<Value = String> {
    let layer = layer(time());
    let source = prop::sample::select(vec![
        "arrivals: {poisson: {rate: 0/s}}",
        "arrivals: {poisson: {rate: [{at: 0s, rate: 1/s}, {at: 9s, rate: 1000000/s}]}}",
        "arrivals: {deterministic: {rate: 30/min}}",
        "arrivals: {renewal: {pareto: {minimum: 1ms, shape: 0.5}}}",
        "arrivals: {mmpp: {states: [{rate: 0/s, hold: 1s}, {rate: 99/s, hold: {exponential: {mean: 1s}}}]}}",
        "closed: {users: 10}",
        "batch: {size: 10, at: 1s}",
    ]);
    let endpoints = Vec::from_iter((0..8).map(steps));
    let kinds = prop::collection::vec(
        prop::sample::select(vec![
            "threading: async",
            "scheduling: processor_sharing",
            "workers: 3, scheduling: processor_sharing, cores: 2, threading: async",
            "instances: 3, abandoned: cancel",
        ]),
        4,
    );
    let policies = prop::collection::vec(prop::collection::vec(layer, 0..4), 3);
    let sources = prop::collection::vec(source, 1..3);
    (endpoints, kinds, policies, sources).prop_map(|(endpoints, kinds, policies, sources)| {
        let mut text = "policies:\n".to_owned();
        for (number, layers) in policies.iter().enumerate() {
            text += &format!("  p{number}: [{}]\n", layers.join(", "));
        }
        text += "services:\n";
        for (number, kind) in kinds.iter().enumerate() {
            let [a, b] = [&endpoints[2 * number], &endpoints[2 * number + 1]];
            text += &format!("  s{number}: {{{kind}, endpoints: {{e0: [{a}], e1: [{b}]}}}}\n");
        }
        text += "workloads:\n";
        for (number, source) in sources.iter().enumerate() {
            text +=
                &format!("  w{number}: {{target: s{number}.e0, policy: p{number}, {source}}}\n");
        }
        text
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(50))]

    /// Every valid model can be checked, and no number is NaN.
    #[test]
    fn every_valid_model_can_be_checked(text in model()) {
        let loaded = read(&text, "model.yaml", &(), &[]);
        let loaded = loaded.map_err(|report| TestCaseError::fail(report.render(100, false)))?;
        let warnings = lint(&loaded);
        prop_assert!(!shown(&warnings).contains("NaN"), "{}", shown(&warnings));
        for warning in &warnings {
            prop_assert!(loaded.sources.locate(warning.key()).is_some(), "{}", warning.line());
            prop_assert!(warning.help().is_some());
        }
    }
}

/// The services `s0` to `s3999`, at which recursion, or more than linear time, would be noticed.
const SERVICES: usize = 4_000;

fn service(n: usize, steps: &str) -> String {
    format!("  s{n}: {{endpoints: {{e: [{steps}]}}}}\n")
}

fn is_linted(services: impl Iterator<Item = String>) {
    let services: String = services.collect();
    let text = format!(
        "policies: {{p: [{{retry: {{attempts: 2}}}}, {{timeout: 1ms}}]}}\nservices:\n{services}\
         workloads: {{w: {{target: s0.e, policy: p, arrivals: {{poisson: {{rate: 1/s}}}}}}}}\n"
    );
    let loaded = read(&text, "model.yaml", &(), &[]).expect("a model");
    let warnings = lint(&loaded);
    assert!(warnings.len() <= 100);
    assert!(!shown(&warnings).contains("NaN"));
}

#[test]
fn a_long_chain() {
    let calls =
        (1..SERVICES).map(|next| service(next - 1, &format!("{{call: s{next}.e, policy: p}}")));
    is_linted(calls.chain([service(SERVICES - 1, "{compute: 2ms}")]));
}

#[test]
fn a_large_cycle() {
    is_linted((0..SERVICES).map(|n| {
        let next = (n + 1) % SERVICES;
        let steps = format!(
            "{{choose: [{{weight: 99, steps: [{{call: s{next}.e}}, {{call: s{next}.e}}]}}, {{weight: 1, steps: []}}]}}"
        );
        service(n, &steps)
    }));
}

#[test]
fn a_wide_fan() {
    let calls: Vec<_> = (1..SERVICES)
        .map(|n| format!("[{{call: s{n}.e, policy: p}}]"))
        .collect();
    let steps = format!(
        "{{parallel: [{}], require: {}}}",
        calls.join(", "),
        SERVICES / 2
    );
    is_linted(
        (1..SERVICES)
            .map(|n| service(n, "{fail: 1%}"))
            .chain([service(0, &steps)]),
    );
}
