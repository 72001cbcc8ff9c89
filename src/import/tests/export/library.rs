//! A change of a policy in a library's keys: importing them gives the changed policy.

use crate::common::imported;
use model::{Loaded, Set, effective_layers};
use stormglass_import::{LibraryChange, library_changes};

fn with_policy(layers: &str, sets: &str) -> Loaded {
    let text = format!(
        "policies: {{p: {layers}}}\nservices: {{api: {{endpoints: {{get: []}}}}}}\n\
         workloads: {{users: {{target: api.get, policy: p, batch: {{size: 1}}}}}}"
    );
    let sets = sets.split(';').filter(|set| !set.is_empty());
    let sets = sets.map(|set| format!("policies.p.{}", set.trim()).parse::<Set>().unwrap());
    model::read(&text, "model.yaml", &(), &Vec::from_iter(sets)).unwrap()
}

fn change(layers: &str, sets: &str) -> LibraryChange {
    let [before, after] =
        ["", sets].map(|sets| effective_layers(&with_policy(layers, sets).model, "p").unwrap());
    let mut changes = library_changes(&before, &after, &["api"]);
    assert_eq!(changes.len(), 1, "{sets}");
    changes.remove(0)
}

/// The parts of a block between its comments, with each line indented.
fn part(yaml: &str, title: &str, indent: usize) -> String {
    let mut parts = yaml.split("# ").filter_map(|part| part.split_once('\n'));
    let part = parts
        .find(|(own, _)| own.contains(title))
        .unwrap_or_default()
        .1;
    let indented = |line| format!("\n{:indent$}{line}", "");
    part.lines().map(indented).collect()
}

/// `files` puts the block into a configuration that has the defaults of the preset.
#[track_caller]
fn assert_round_trip(layers: &str, sets: &str, files: fn(&str) -> Vec<(&'static str, String)>) {
    let change = change(layers, sets);
    assert_eq!(change.by_hand, [], "{sets}");
    let files = files(&change.yaml);
    let (text, _) = imported(&Vec::from_iter(
        files.iter().map(|(name, text)| (*name, &**text)),
    ));
    let model = model::read(&text, "imported.yaml", &(), &[]).unwrap().model;
    let mut calls = model.calls();
    let (.., policy) = calls
        .find(|(_, to, _)| model.services[to.service].name == "api")
        .unwrap();
    let expected = &with_policy(layers, sets).model.policies[0].config.layers;
    let found = policy.map(|policy| &model.policies[policy].config.layers[..]);
    assert_eq!(
        found.unwrap_or_default(),
        expected,
        "{}\n{text}",
        change.yaml
    );
}

#[test]
fn resilience4j_reads_its_block() {
    let files = |yaml: &str| {
        vec![(
            "application.yml",
            format!("spring.application.name: web\n{yaml}"),
        )]
    };
    let (retry, breaker) = (
        "[{retry: {preset: resilience4j}}]",
        "[{circuit_breaker: {preset: resilience4j}}]",
    );
    for (layers, sets) in [
        (
            "[{preset: resilience4j}]",
            "retry.attempts=2; retry.backoff=50ms; circuit_breaker.failure_rate=75%; circuit_breaker.open_for=2s; \
             circuit_breaker.window.count=20; circuit_breaker.minimum_calls=10; rate_limit.cycles.limit=7; \
             rate_limit.max_wait=1s; timeout=1.5s; bulkhead.max_concurrent=100; bulkhead.max_wait=20ms",
        ),
        (
            retry,
            "retry.backoff={exponential: {initial: 20ms, max: 1s}}",
        ),
        (retry, "retry.jitter=30%"),
        (
            breaker,
            "circuit_breaker.open_factor=2; circuit_breaker.max_open_for=5m",
        ),
        (
            breaker,
            "circuit_breaker.max_half_open=3s; circuit_breaker.after_max_half_open=closed; \
             circuit_breaker.automatic_half_open=true",
        ),
        (
            breaker,
            "circuit_breaker.window={time: 30s, buckets: 30}; circuit_breaker.slow_call.longer_than=2s",
        ),
    ] {
        assert_round_trip(layers, sets, files);
    }
}

#[test]
fn envoy_reads_its_block() {
    let files = |yaml: &str| {
        let route = part(yaml, "route", 14)
            .replacen("route:", &format!("route:\n{:16}cluster: api", ""), 1)
            .replace(
                "retry_policy:",
                &format!("retry_policy:\n{:18}retry_on: 5xx", ""),
            );
        let text = format!(
            "
static_resources:
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          route_config:
            virtual_hosts:
            - routes:
              - match: {{prefix: /}}{}
  clusters:
  - name: api
    load_assignment: {{endpoints: [{{lb_endpoints: [{{endpoint: {{address: {{socket_address: {{address: api, port_value: 80}}}}}}}}]}}]}}{}
",
            route.replace('\n', "\n  "),
            part(yaml, "in the cluster", 4)
        );
        vec![("envoy.yaml", text)]
    };
    for sets in [
        "timeout=2.5s; retry.attempts=4; bulkhead.max_concurrent=50; bulkhead.queue=7",
        "retry.backoff={exponential: {initial: 100ms, max: 2s}}; new={timeout: 300ms}",
    ] {
        assert_round_trip("[{preset: envoy}]", sets, files);
    }
}

#[test]
fn a_new_retry_of_envoy_gets_its_condition() {
    let change = change("[{timeout: 2s}]", "new={retry: {preset: envoy}}");
    assert!(change.yaml.contains("retry_on: 5xx"), "{}", change.yaml);
}

#[test]
fn istio_reads_its_block() {
    let files = |yaml: &str| {
        let workload = |name: &str| {
            format!(
                "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {{metadata: \
                 {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: {name}, env: [{{name: API_URL, value: 'http://api:80'}}]}}]}}}}}}\n\
                 ---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{selector: {{app: {name}}}, ports: [{{name: http, port: 80}}]}}\n"
            )
        };
        let head = "---\napiVersion: networking.istio.io/v1\nmetadata: {name: api}\nkind:";
        let rules = format!(
            "{head} VirtualService\nspec:\n  hosts: [api]\n  http:\n  - route: [{{destination: {{host: api}}}}]{}\n\
             {head} DestinationRule\nspec:\n  host: api{}\n",
            part(yaml, "VirtualService", 4),
            part(yaml, "DestinationRule", 0).replace("\nspec:", "")
        );
        vec![
            ("k8s.yaml", workload("web") + &workload("api")),
            ("istio.yaml", rules),
        ]
    };
    for sets in [
        "retry.attempts=2; bulkhead={preset: envoy, max_concurrent: 50, queue: 7}",
        "timeout=300ms; bulkhead={max_concurrent: 50}",
        "retry.backoff={exponential: {initial: 100ms, max: 1s}}; before_0={timeout: 2s}",
        "retry=null; new={timeout: 2s}",
    ] {
        assert_round_trip("[{preset: istio}]", sets, files);
    }
}

#[test]
fn what_a_block_cannot_say_is_named() {
    let growing = "[{retry: {preset: resilience4j, backoff: {exponential: {initial: 1s}}}}]";
    for (layers, sets, named) in [
        (
            "[{preset: resilience4j}]",
            "hedge={delay: 50ms}",
            &["hedge.delay=50ms"][..],
        ),
        (
            "[{preset: resilience4j}]",
            "circuit_breaker.scope=instance",
            &["circuit_breaker.scope=instance"],
        ),
        ("[{preset: resilience4j}]", "bulkhead=null", &["bulkhead"]),
        (
            "[{preset: envoy}]",
            "retry.backoff=1s",
            &[
                "retry.backoff=1s",
                "retry.backoff.exponential.initial",
                "retry.backoff.exponential.max",
            ],
        ),
        (
            "[{preset: istio}]",
            "retry.budget={ratio: 10%}",
            &["retry.budget={ratio: 10%}"],
        ),
        (
            growing,
            "retry.backoff=1s",
            &[
                "retry.backoff.exponential.factor",
                "retry.backoff.exponential.initial",
            ],
        ),
    ] {
        let by_hand = change(layers, sets).by_hand;
        assert_eq!(
            Vec::from_iter(by_hand.iter().map(|note| &note.about)),
            named
        );
    }
}
