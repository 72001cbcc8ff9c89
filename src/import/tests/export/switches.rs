//! Changes that are no numbers. The import of the changed file must be the changed model.

use super::{by_hand, export, patched};
use crate::common::imported;
use model::{Model, Set};

const BLOCKS: &str = "\
static_resources:
  listeners:
  - virtual_hosts:
    - routes:
      - match: {prefix: /}
        route:
          cluster: api
          timeout: 2s
  clusters:
  - name: api
    lb_policy: RANDOM
";
const JSON: &str = r#"{"staticResources": {
  "listeners": [{"virtualHosts": [{"routes": [{"match": {"prefix": "/"}, "route": {"cluster": "api", "timeout": "2s"}}]}]}],
  "clusters": [{"name": "api"}]}}
"#;

fn model(text: &str, sets: &str) -> Model {
    let sets = sets.split(';').filter(|set| !set.is_empty());
    let sets = Vec::from_iter(sets.map(|set| set.parse::<Set>().unwrap()));
    let (model, _) = imported(&[("envoy.yaml", text)]);
    model::read(&model, "model.yaml", &(), &sets).unwrap().model
}

#[test]
fn the_changed_file_gives_the_model_that_was_simulated() {
    let retry =
        |keys: &str| format!("policies.to-api.before_1={{retry: {{preset: envoy, {keys}}}}}");
    for sets in [
        &retry("attempts: 2"),
        &retry("attempts: 3, repicks: 3"),
        &retry("attempts: 3, retry_on: [timeout, unavailable]"),
        &retry("attempts: 3, budget: {envoy: {share: 0%, min_concurrency: 100}}"),
        &retry("attempts: 3, budget: {envoy: {share: 20%, min_concurrency: 3}}"),
        &retry("attempts: 5, backoff: {exponential: {initial: 100ms, max: 1s}}"),
        &(retry("attempts: 3") + ";policies.to-api.new={timeout: 500ms}"),
        "services.api.balancer={least_requests: {choices: 2, with_replacement: true}, preset: envoy}",
        "services.api.balancer={least_requests: {choices: 3, with_replacement: true}, preset: envoy}",
        "services.api.balancer={maglev: {}, preset: envoy}",
        "services.api.outlier_ejection={preset: envoy}",
        "services.api.outlier_ejection={preset: envoy, consecutive: 3, max_ejection: 50%}",
    ] {
        for text in [BLOCKS, JSON] {
            let changed = patched(&[("envoy.yaml", text)], sets);
            assert!(
                model(&changed, "") == model(text, sets),
                "{sets}\n{changed}"
            );
            assert!(
                text == BLOCKS || serde_json::from_str::<serde_json::Value>(&changed).is_ok(),
                "{changed}"
            );
        }
    }
}

#[test]
fn a_balancer_may_leave_out_its_preset() {
    let changed = patched(&[("envoy.yaml", BLOCKS)], "services.api.balancer=maglev");
    assert_eq!(changed, BLOCKS.replace("RANDOM", "MAGLEV"));
}

#[test]
fn what_envoy_would_do_differently_is_not_written() {
    for set in [
        // It has no limit on retries, and lies outside the timeout.
        "policies.to-api.retry={attempts: 3}",
        "policies.to-api.retry={preset: envoy}",
        // Only `reset` retries a connection that breaks, and that retries timeouts, too.
        "policies.to-api.before_1={retry: {preset: envoy, retry_on: [unavailable]}}",
        // It compares all instances.
        "services.api.balancer=least_requests",
    ] {
        assert_ne!(by_hand(&export(&[("envoy.yaml", BLOCKS)], set)), "");
    }
}
