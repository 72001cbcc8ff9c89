//! gRPC's service config.

use super::{has, layers};
use crate::common::imported;

#[test]
fn the_first_known_balancer_counts() {
    for (keys, right) in [
        (
            r#""loadBalancingPolicy": "ROUND_ROBIN""#,
            "{round_robin: {}, preset: grpc}",
        ),
        (
            r#""loadBalancingConfig": [{"mine": {}}, {"pick_first": {}}, {"round_robin": {}}], "loadBalancingPolicy": "round_robin""#,
            "{pick_first: {}, preset: grpc}",
        ),
        (
            r#""loadBalancingConfig": [{"pick_first": {"shuffleAddressList": true}}]"#,
            "{pick_first: {shuffle: true}, preset: grpc}",
        ),
        (
            r#""loadBalancingConfig": [{"least_request_experimental": {"choiceCount": 3}}]"#,
            "{least_requests: {choices: 3,",
        ),
    ] {
        let text =
            format!(r#"{{{keys}, "methodConfig": [{{"name": [{{"service": "shop.Api"}}]}}]}}"#);
        has(
            &imported(&[("api.json", &text)]).0,
            &[&format!("balancer: {right}")],
        );
    }
}

#[test]
fn the_most_specific_entry_applies_alone() {
    let text = r#"{"methodConfig": [
        {"name": [{"service": "shop.Api"}], "timeout": "1s", "retryPolicy": {"maxAttempts": 4}},
        {"name": [{"service": "shop.Api", "method": "Pay"}], "timeout": "5s"}]}"#;
    assert_eq!(layers("api.json", text), ["deadline: 5s"]);
}

#[test]
fn a_config_may_have_only_a_balancer() {
    let (model, _) = imported(&[(
        "stock.json",
        r#"{"loadBalancingConfig": [{"round_robin": {}}]}"#,
    )]);
    has(
        &model,
        &[
            "  stock:\n",
            "balancer: {round_robin: {}, preset: grpc}  # declared",
        ],
    );
}

/// By gRFC A6.
#[test]
fn a_hedge_depends_on_the_language_of_the_caller() {
    let config = r#"{"methodConfig": [{"name": [{"service": "shop.Stock"}], "timeout": "2s",
        "hedgingPolicy": {"maxAttempts": 3, "hedgingDelay": "0.06s"}}]}"#;
    let copies = |language: &str| {
        let span = |trace: u64, id: u64, service: &str, kind: u8| {
            let (start, parent) = (trace * 1_000_000_000 + id * 1_000_000, id - 1);
            let (end, language) = (
                start + 20_000_000 - id * 2_000_000,
                if service == "web" { language } else { "java" },
            );
            format!(
                r#"{{"resourceSpans":[{{"resource":{{"attributes":{{"service.name":"{service}","telemetry.sdk.language":"{language}"}}}},
                "scopeSpans":[{{"spans":[{{"traceId":"{trace:x}","spanId":"{id}","parentSpanId":"{parent}","name":"Get",
                "kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end}}}]}}]}}]}}"#
            )
        };
        let trace = |at| span(at, 1, "web", 2) + &span(at, 2, "web", 3) + &span(at, 3, "stock", 2);
        let spans = String::from_iter((1..=10).map(trace));
        let (model, _) = imported(&[("spans.json", &spans), ("stock.json", config)]);
        let loaded = model::read(&model, "model.yaml", &(), &[]).unwrap();
        let path = "policies.to-stock.hedge.attempts";
        assert_eq!(
            loaded
                .sources
                .value("policies.to-stock.deadline")
                .as_deref(),
            Some("2s")
        );
        let mut assumed = loaded.sources.assumptions().iter().flat_map(|it| &it.paths);
        (
            loaded.sources.value(path),
            assumed.any(|own| own.ends_with("hedge.attempts")),
        )
    };
    assert_eq!(copies("go"), (None, false));
    assert_eq!(copies("python"), (None, false));
    assert_eq!(copies("java"), (Some("3".into()), false));
    assert_eq!(copies(""), (Some("3".into()), true));
}

#[test]
fn calls_wait_for_a_connection_if_all_methods_do() {
    for (other, waits) in [(true, true), (false, false)] {
        let entry = |method, waits| {
            format!(
                r#"{{"name": [{{"service": "shop.Api", "method": "{method}"}}], "waitForReady": {waits}}}"#
            )
        };
        let text = format!(
            r#"{{"methodConfig": [{}, {}]}}"#,
            entry("Get", true),
            entry("Put", other)
        );
        let (model, _) = imported(&[("api.json", &text)]);
        assert_eq!(model.contains("wait_for_ready: true"), waits);
        assert_eq!(
            model.contains("- api.json:1") || model.contains("- \"api.json:1"),
            !waits,
            "{model}"
        );
    }
}
