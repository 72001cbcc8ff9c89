//! Sets reach the layers of a policy's preset, and the effective values of a policy change nothing when they are set.

use super::{around_layers, around_steps, model};
use serde_json::{Value as Json, json};
use stormglass_model::{Loaded, Set, edited, effective_layers, read, schema};

fn loaded(text: &str, sets: &[Set]) -> Loaded {
    read(text, "some/model.yaml", &(), sets)
        .unwrap_or_else(|report| panic!("{sets:?}: {}", report.render(100, false)))
}

fn yaml(value: &Json) -> String {
    value.to_string().replace('"', "").replace(':', ": ")
}

/// All presets of a kind, by the name of its definition in the schema.
fn presets(definition: &str) -> Vec<String> {
    let schema: Json = serde_json::from_str(&schema()).unwrap();
    let forms = schema["$defs"][definition]["oneOf"].as_array().unwrap();
    let name = |form: &Json| form["const"].as_str().unwrap().to_owned();
    forms.iter().map(name).collect()
}

#[test]
fn effective_layers_are_the_same_policy() {
    let mut policies = Vec::new();
    for (definition, pattern) in [
        ("PolicyPreset", "[{fallback: {}}, {preset: NAME}]"),
        ("RetryPreset", "[{retry: {preset: NAME}}]"),
        ("BreakerPreset", "[{circuit_breaker: {preset: NAME}}]"),
        ("HedgeConfig", "[{hedge: {preset: NAME}}]"),
    ] {
        let names = presets(definition);
        policies.extend(names.iter().map(|name| pattern.replace("NAME", name)));
    }
    assert!(policies.len() > 30);
    policies.extend(
        [
            "[circuit_breaker, bulkhead, client_throttle, {timeout: {exponential: {mean: 1s}}}]",
            "[{circuit_breaker: {failure_count: 3}}, {rate_limit: {preset: alibaba_sentinel, rate: 5/s}}]",
            "[{retry: {attempts: 2, repicks: 0}}, {bulkhead: {max_wait: 1s}}]",
            "[{retry: {preset: haproxy, same_instance: true}}, {concurrency_limit: {aimd: {}}}]",
            "[{circuit_breaker: {preset: resilience4j, window: {count: 20}, slow_call: none}}]",
        ]
        .map(String::from),
    );
    for policy in policies {
        let text = around_layers(&policy);
        let before = loaded(&text, &[]);
        let layers = effective_layers(&before.model, "p").unwrap();
        let mut sets = vec![Set::new("policies.p", yaml(&layers))];
        for (index, layer) in layers.as_array().unwrap().iter().enumerate() {
            let (kind, settings) = layer.as_object().unwrap().iter().next_back().unwrap();
            assert_ne!(kind, "preset");
            let path = format!("policies.p.{index}.{kind}");
            sets.push(Set::new(&path, yaml(settings)));
            for (key, value) in settings.as_object().into_iter().flatten() {
                sets.push(Set::new(format!("{path}.{key}"), yaml(value)));
            }
        }
        for set in sets {
            let after = loaded(&text, std::slice::from_ref(&set));
            assert_eq!(after.model, before.model, "{policy}: {set}");
        }
    }
}

/// The values are the defaults in the documentation of Resilience4j 2.
#[test]
fn effective_layers_have_the_values_of_presets_and_defaults() {
    let model = loaded(&around_layers("[{preset: resilience4j}]"), &[]);
    let breaker = json!({
        "preset": "resilience4j", "window": {"count": 100}, "failure_rate": "50%", "minimum_calls": 100,
        "slow_call": {"longer_than": "1m", "rate": "100%"}, "open_for": "1m", "scope": "service",
    });
    let expected = json!([
        {"retry": {"preset": "resilience4j", "attempts": 3, "backoff": "500ms", "another": false}},
        {"circuit_breaker": breaker},
        {"rate_limit": {"cycles": {"limit": 50}, "max_wait": "5s"}},
        {"timeout": "1s", "cancels": false},
        {"bulkhead": {"max_concurrent": 25, "queue": 0}},
    ]);
    assert_eq!(effective_layers(&model.model, "p"), Some(expected));
    assert_eq!(effective_layers(&model.model, "q"), None);
}

#[test]
fn a_set_changes_adds_or_removes_one_layer_of_a_preset() {
    let (retry, timeout) = ("{retry: {preset: nginx}}", "{timeout: 60s}");
    let nginx = "[{preset: nginx}]";
    let hystrix = |timeout: &str, threads: u32| {
        format!(
            "[circuit_breaker: {{preset: hystrix}}, {{timeout: {timeout}}}, bulkhead: {{max_concurrent: {threads}}}]"
        )
    };
    let twice = "{retry: {preset: nginx, attempts: 2}}";
    for (before, set, after) in [
        (nginx, "retry.attempts=2", format!("[{twice}, {timeout}]")),
        (nginx, "1.timeout=2s", format!("[{retry}, {{timeout: 2s}}]")),
        (nginx, "retry=null", format!("[{timeout}]")),
        (
            nginx,
            "bulkhead={}",
            format!("[{retry}, bulkhead, {timeout}]"),
        ),
        (
            "\n    - fallback: {}\n    - preset: nginx # the proxy\n",
            "retry.attempts=2",
            format!("[fallback, {twice}, {timeout}]"),
        ),
        // A timeout keeps its way of giving up, and Hystrix's layers can be named by their former positions.
        (
            "[{preset: hystrix}]",
            "2.timeout=2s",
            hystrix("2s, cancels: false", 10),
        ),
        (
            "[{preset: hystrix}]",
            "1.bulkhead.max_concurrent=3",
            hystrix("1s, cancels: false", 3),
        ),
        ("[{preset: hystrix}]", "cancels=true", hystrix("1s", 10)),
        ("[{preset: hystrix}]", "1.cancels=null", hystrix("1s", 10)),
        (
            "[{timeout: 1s}]",
            "0.cancels=false",
            "[{timeout: 1s, cancels: false}]".to_owned(),
        ),
        (
            "[{timeout: 1s, cancels: false}]",
            "bulkhead={}",
            "[{timeout: 1s, cancels: false}, bulkhead]".to_owned(),
        ),
        // What the policy itself writes is named first.
        (nginx, "preset=istio", "[{preset: istio}]".to_owned()),
        (
            "[{preset: nginx}, {timeout: 5s}]",
            "timeout=2s",
            format!("[{retry}, {timeout}, {{timeout: 2s}}]"),
        ),
        (
            nginx,
            "new={timeout: 2s}",
            format!("[{retry}, {timeout}, {{timeout: 2s}}]"),
        ),
    ] {
        // The other policy shares the list, and keeps its preset.
        let text = |own: &str, other: &str| {
            format!(
                "policies:\n  p: {own}\n  q: {other}\n{}",
                around_steps("[]")
            )
        };
        let expected = model(&text(&after, before));
        let before = text(&format!("&shared {before}"), "*shared");
        let sets = [format!("policies.p.{set}").parse::<Set>().unwrap()];
        assert_eq!(loaded(&before, &sets).model, expected, "{set}");
        let patched = edited(&before, &sets).expect(set);
        assert_eq!(model(&patched), expected, "{patched}");
    }
}

#[test]
fn a_push_reaches_the_layers_of_a_preset() {
    let push = "config: {pushes: [{at: 1s, set: {policies.p.retry.attempts: 1}}]}";
    let with = |policy: &str| model(&format!("{}{push}", around_layers(policy)));
    assert_eq!(
        with("[{preset: istio}]"),
        with("[{retry: {preset: istio}}]")
    );
}
