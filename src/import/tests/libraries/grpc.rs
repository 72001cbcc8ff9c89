//! gRPC's service config.

use super::{has, layers};
use crate::common::imported;

#[test]
fn the_first_known_balancer_counts() {
    for (keys, right) in [
        (r#""loadBalancingPolicy": "ROUND_ROBIN""#, "round_robin"),
        (
            r#""loadBalancingConfig": [{"mine": {}}, {"pick_first": {}}, {"round_robin": {}}], "loadBalancingPolicy": "round_robin""#,
            "pick_first",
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
    assert_eq!(layers("api.json", text), ["timeout: 5s"]);
}

#[test]
fn a_config_may_have_only_a_balancer() {
    let (model, _) = imported(&[(
        "stock.json",
        r#"{"loadBalancingConfig": [{"round_robin": {}}]}"#,
    )]);
    has(&model, &["  stock:\n", "balancer: round_robin  # declared"]);
}
