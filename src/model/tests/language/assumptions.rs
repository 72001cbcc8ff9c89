//! `{assumed: V, between: […]}` and `{assumed: V, or: […]}`.

use super::*;

const ASSUMED: &str = "
x-usual: &usual {workers: {assumed: 8, between: [2, 64]}}
policies:
  p: [{timeout: {assumed: 1s, between: [100ms, 1m30s], see: PAY_TIMEOUT}}]
  q: [{timeout: 9s}, {timeout: {assumed: 2s, or: [3s]}}]
services:
  a: {<<: *usual, threading: {assumed: async, or: [blocking]}, endpoints: {e: [{call: b.e, policy: p}]}}
  b: {<<: *usual, endpoints: {e: [{compute: {exponential: {mean: {assumed: 5ms, between: [1ms, 5ms]}}}}]}}
workloads: {w: {target: a.e, arrivals: {poisson: {rate: {assumed: 2/s, between: [30/min, 9/s]}}}}}
deployments: [{service: b, at: 1s, change: {set: {services.b.queue.capacity: {assumed: 3, or: [4]}}}}]
scenarios: {small: {set: {services.a.instances: {assumed: 2, or: [3]}}}}
";

const PLAIN: &str = "
policies: {p: [{timeout: 1s}], q: [{timeout: 9s}, {timeout: 2s}]}
services:
  a: {workers: 8, threading: async, endpoints: {e: [{call: b.e, policy: p}]}}
  b: {workers: 8, endpoints: {e: [{compute: {exponential: {mean: 5ms}}}]}}
workloads: {w: {target: a.e, arrivals: {poisson: {rate: 2/s}}}}
deployments: [{service: b, at: 1s, change: {set: {services.b.queue.capacity: 3}}}]
";

fn loaded(text: &str, sets: &[Set]) -> Loaded {
    read(text, "m.yaml", &(), sets).unwrap_or_else(|report| panic!("{report}"))
}

fn paths(loaded: &Loaded) -> Vec<String> {
    let all = loaded.sources.assumptions().iter();
    all.map(|one| one.paths.join(" ")).collect()
}

#[test]
fn the_model_has_the_assumed_values_and_lists_them() {
    let assumed = loaded(ASSUMED, &[]);
    assert_eq!(assumed.model, loaded(PLAIN, &[]).model);
    assert_eq!(
        paths(&assumed),
        [
            "policies.p.timeout",
            "policies.q.1.timeout",
            "services.a.workers services.b.workers",
            "services.a.threading",
            "services.b.endpoints.e.0.compute.exponential.mean",
            "workloads.w.arrivals.poisson.rate",
            "deployments.0.change.set.services.b.queue.capacity",
        ]
    );
    let all = assumed.sources.assumptions();
    assert_eq!(all[0].see.as_deref(), Some("PAY_TIMEOUT"));
    assert!(all[2].see.as_ref().unwrap().contains("gunicorn"));
    assert_eq!(
        (all[0].ends(), all[4].ends()),
        (vec!["100ms", "1m30s"], vec!["1ms"])
    );
}

#[test]
fn a_set_replaces_an_assumption() {
    let assumed = loaded(ASSUMED, &[]);
    let all = assumed.sources.assumptions();
    for one in all {
        let sets: Vec<Set> = one.sets(one.ends()[0]).collect();
        let changed = loaded(ASSUMED, &sets);
        assert_ne!(changed.model, assumed.model, "{sets:?}");
        assert_eq!(changed.model, loaded(PLAIN, &sets).model);
        assert_eq!(changed.sources.assumptions().len(), all.len() - 1);
    }
}

#[test]
fn sets_and_scenarios_add_assumptions() {
    let set = Set::new("services.a.external", "{assumed: false, or: [true]}");
    assert_eq!(paths(&loaded(PLAIN, &[set])), ["services.a.external"]);
    let registry = policy::custom::Registry::new();
    let small = read_scenarios(&loaded(ASSUMED, &[]), &(), &registry).unwrap();
    assert_eq!(small[0].model.services[0].instances, 2);
    let chosen = paths(&loaded(ASSUMED, &small[0].sets));
    assert!(chosen.contains(&"services.a.instances".to_owned()));
}

#[test]
fn a_service_may_be_named_assumed() {
    model(
        &around_steps("[]")
            .replace("{s:", "{assumed:")
            .replace("s.e", "assumed.e"),
    );
}

#[test]
fn mistakes_are_named() {
    for (keys, said) in [
        (
            "workers: {assumed: 8}",
            "one of `between`, `or` is required",
        ),
        ("workers: {between: [1, 8]}", "a range without `assumed`"),
        ("workers: {asumed: 8, or: [1]}", "did you mean `assumed`"),
        (
            "workers: {assumed: 8, between: [1, 4, 9]}",
            "has two values",
        ),
        ("workers: {assumed: 8, between: [9, 1]}", "write `[1, 9]`"),
        (
            "workers: {assumed: 8, between: [1, 4]}",
            "`8` is not between `1` and `4`",
        ),
        (
            "workers: {assumed: 8, between: [1s, 9]}",
            "expected a number like `8`, found `1s`",
        ),
        (
            "workers: {assumed: 8, between: [0, 9]}",
            "workers.between.0: expected a whole number from 1",
        ),
        (
            "workers: {assumed: 8, or: [{assumed: 1, or: [2]}]}",
            "cannot hold another",
        ),
        (
            "threading: {assumed: async, between: [a, b]}",
            "list the alternatives with `or`",
        ),
        (
            "threading: {assumed: async, or: [blocking, green]}",
            "unknown threading mode `green`",
        ),
        (
            "quota: {node_cores: 2}, cores: {assumed: 1, between: [1, 4]}",
            "if `services.s.cores` is `4`: ",
        ),
    ] {
        let complaint = complaint(&around_service(keys));
        assert!(complaint.contains(said), "{keys}: {complaint}");
        assert_eq!(complaint.trim().lines().count(), 1, "{complaint}");
    }
}

#[test]
fn ends_may_exclude_each_other() {
    let keys = "cores: {assumed: 1, or: [3]}, quota: {node_cores: {assumed: 4, or: [2]}}";
    model(&around_service(keys));
}
