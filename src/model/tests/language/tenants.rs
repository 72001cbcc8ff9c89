//! Shards, turns, batches, fan-out, pacing, and the clocks and parts of faults.

use super::*;

fn with_fault(fault: &str) -> String {
    let service = around_service("instances: 4, zones: [a, b]");
    format!("zones: {{a: {{}}, b: {{}}, c: {{}}}}\n{service}faults: [{{{fault}}}]")
}

fn with_queue(keys: &str) -> String {
    format!(
        "{}queues: {{q: {{consumer: s.e, {keys}}}}}",
        around_steps("[]")
    )
}

fn with_transaction(keys: &str) -> String {
    around_steps(&format!(
        "[transaction: {{protocol: saga, participants: [s.e], {keys}}}]"
    ))
}

#[test]
fn equal_branches_are_written_ones() {
    let steps = |text| model(&around_steps(text)).services;
    assert_eq!(
        steps("[{parallel: {times: 3, steps: [wait: 1ms]}, require: 2}]"),
        steps("[{parallel: [[wait: 1ms], [wait: 1ms], [wait: 1ms]], require: 2}]")
    );
}

#[test]
fn max_wait_stands_in_a_rate_limit_or_beside_it() {
    for keys in [
        "{gcra: {rate: 9/s}, max_wait: 5ms}",
        "{gcra: {rate: 9/s}}, max_wait: 5ms",
    ] {
        let admission =
            format!("admission: {{concurrency_limit: {{fixed: 9}}, rate_limit: {keys}}}");
        assert_eq!(
            model(&around_service(&admission)).services[0]
                .admission
                .pacing,
            [ms(0), ms(5)]
        );
    }
}

#[test]
fn a_part_has_a_name() {
    for (place, label) in [
        (
            "service: s, zone: a, share: 30%",
            "30% of s in zone a pause",
        ),
        ("service: s, node: b-1", "s on node b-1 pause"),
    ] {
        let model = model(&with_fault(&format!("at: 0s, pause: {{{place}}}")));
        assert_eq!(model.faults[0].kind.label(&model), label);
    }
}

#[test]
fn keys_that_do_not_go_together_are_refused() {
    let recurring = |keys: &str| with_fault(&format!("mtbf: 1s, mttr: 1s, each: node, {keys}"));
    let nested = "[parallel: {times: 1000, steps: [parallel: {times: 1000, steps: []}]}]";
    for (text, words) in [
        (
            with_fault("at: 0s, each: node, pause: {zone: a}"),
            "`each` needs `mtbf`",
        ),
        (
            with_fault("at: 0s, pause: {instance: s-1, zone: a}"),
            "`instance` and `zone` cannot",
        ),
        (
            with_fault("at: 0s, pause: {node: a-1, zone: a}"),
            "`node` and `zone` cannot",
        ),
        (
            recurring("pause: {zone: a, share: 50%}"),
            "`each` and `share` cannot",
        ),
        (
            recurring("surge: {workload: w, factor: 2}"),
            "`each` needs a fault that names",
        ),
        (
            around_source("batch: {size: 1, every: 1s, jitter: 2s}"),
            "longer than `every`",
        ),
        (
            around_service("batching: {max_size: 2}, cores: 2"),
            "shared cores",
        ),
        (
            around_service("batching: {max_size: 2}, threading: blocking"),
            "no worker of its own",
        ),
        (
            around_service("admission: {max_wait: 1s}"),
            "needs a `rate_limit`",
        ),
        (
            around_service("balancer: {shuffle_shard: {size: 2}, slow_start: 1s}"),
            "does not work with",
        ),
        (
            around_service("balancer: {per_connection: {balancer: {shuffle_shard: {size: 2}}}}"),
            "within another",
        ),
        (
            with_queue("sharing: exclusive, weight: 2"),
            "needs `competing`",
        ),
        (
            with_queue("preset: kafka, discipline: fair"),
            "needs `competing`",
        ),
        (
            with_transaction("lock_timeout: 1ms, on_conflict: abort"),
            "that wait for a key",
        ),
        (with_transaction("lock_timeout: 1s"), "never ends a wait"),
        (
            around_steps("[{parallel: {times: 2, steps: []}, require: 3}]"),
            "more than the 2 branches",
        ),
        (
            around_steps("[parallel: {times: 2, steps: [call: s.e]}]"),
            "never ends",
        ),
        (around_steps(nested), "more than 100000 steps"),
    ] {
        let complaint = complaint(&text);
        assert!(complaint.contains(words), "{words} in {complaint}");
    }
}

#[test]
fn what_is_probably_not_meant_gets_a_warning() {
    let warnings = |text: &str| {
        let loaded =
            read(text, "model.yaml", &SHELF, &[]).unwrap_or_else(|report| panic!("{report}"));
        String::from_iter(
            stormglass_model::lint(&loaded)
                .iter()
                .map(|it| it.line() + "\n"),
        )
    };
    let fan_out = "
policies: {p: [timeout: 1ms]}
services:
  s: {endpoints: {e: [parallel: {times: 3, steps: [{call: s.slow, policy: p}]}], slow: [wait: 1s]}}
workloads: {w: {target: s.e, batch: {size: 1}}}";
    assert!(
        !warnings(fan_out).contains("model.yaml:1:"),
        "{}",
        warnings(fan_out)
    );
    for (text, words) in [
        (
            with_fault("mtbf: 1s, mttr: 1s, pause: {service: s}"),
            "all instances of `s` at the same moment",
        ),
        (
            with_fault("at: 0s, pause: {service: s, zone: c}"),
            "no instance of s in zone c",
        ),
        (around_service("queue: {discipline: fair}"), "of one tenant"),
        (
            around_service("instances: 2, balancer: {shuffle_shard: {size: 2}}"),
            "all tenants share them",
        ),
        (
            around_service("batching: {max_size: 2}"),
            "no step is done in batches",
        ),
        (
            around_source("priority: 1, batch: {size: 1}}, v: {target: s.e, batch: {size: 1}"),
            "no service looks at priorities",
        ),
        (
            around_service("autoscale: {max: 2, concurrency: 1, idle: 1m}"),
            "never scales to zero",
        ),
        (with_queue("weight: 2"), "its weight has no effect"),
    ] {
        assert!(
            warnings(&text).contains(words),
            "{words} in {}",
            warnings(&text)
        );
    }
    let meant = warnings(&with_fault(
        "mtbf: 1s, mttr: 1s, each: service, pause: {service: s}",
    ));
    assert!(!meant.contains("same moment"), "{meant}");
}
