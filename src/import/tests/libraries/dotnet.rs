//! Settings of .NET applications, with nothing else or beside other files. The files are invented.

use super::{has, layers};
use crate::common::imported;

#[test]
fn settings_alone_give_the_services_at_their_addresses() {
    let settings = r#"{
  "Logging": {"LogLevel": {"Default": "Information"}}, "AllowedHosts": "*",
  "ConnectionStrings": {"Orders": "Server=localhost;Port=5433;Database=o", "Redis": "cache:6379"},
  "GrpcSettings": {"DiscountUrl": "https://localhost:5052"},
  "Mail": {"BaseUrl": "https://api.mail.example.com/v1", "Resilience": {"Retry": {"MaxRetryAttempts": 4}}}
}"#;
    let (model, _) = imported(&[("appsettings.json", settings)]);
    has(
        &model,
        &[
            "call: Orders.request",
            "call: cache.request",
            "call: Discount.request",
            "call: Mail.request, policy: to-Mail",
            "attempts: 5",
            "target: application.request",
        ],
    );
    // A service without calls still runs.
    imported(&[(
        "appsettings.json",
        r#"{"Logging": {}, "AllowedHosts": "*"}"#,
    )]);
}

#[test]
fn ports_of_this_machine_are_those_that_containers_publish() {
    let compose = "
services:
  basket.api: {build: {context: ., dockerfile: Services/Basket/Dockerfile}}
  discount: {image: discount, ports: ['5052:8080']}
  basketdb: {image: postgres, ports: ['5433:5432']}
";
    let settings = r#"{"ConnectionStrings": {"Database": "Server=localhost;Port=5433"}, "Grpc": {"Url": "http://localhost:5052"}}"#;
    let files = [
        ("src/compose.yaml", compose),
        ("src/Services/Basket/Api/appsettings.json", settings),
    ];
    let (model, _) = imported(&files);
    let basket = model.split("  basket-api:").nth(1).unwrap_or_default();
    let basket = basket.split("\n  discount:").next().unwrap_or_default();
    has(
        basket,
        &["call: basketdb.request", "call: discount.request"],
    );
    assert!(
        !model.contains("  Basket:") && !model.contains("  Grpc:"),
        "{model}"
    );
}

#[test]
fn an_applications_own_names_tell_their_units() {
    let settings = r#"{"Clients": {"Stock": {
        "RetryCount": 2, "RetryDelayInMs": 250, "CircuitBreakerThreshold": 5,
        "CircuitBreakerDurationSeconds": 20, "TimeoutSeconds": 3
    }, "Pay": {
        "Retry": {"MaxAttempts": 3, "BaseDelayMs": 100, "UseJitter": true},
        "CircuitBreaker": {"FailureRatio": 0.5, "SamplingDurationSeconds": 30, "MinimumThroughput": 8, "BreakDurationSec": 15}
    }}}"#;
    let (model, _) = imported(&[("appsettings.json", settings)]);
    has(
        &model,
        &[
            "retry: {preset: polly, attempts: 3, backoff: 250ms}",
            "circuit_breaker: {preset: polly, window: {consecutive: 5}, open_for: 20s}",
            "timeout: 3s",
            "retry: {preset: polly, attempts: 3, backoff: 100ms, jitter: polly}",
            "window: {time: 30s}, failure_rate: 50%, minimum_calls: 8, open_for: 15s",
        ],
    );
}

#[test]
fn gateways_in_json_have_routes_like_other_proxies() {
    let yarp = r#"{"ReverseProxy": {
        "Routes": {"r": {"ClusterId": "stock-cluster", "Timeout": "00:00:20"}},
        "Clusters": {"stock-cluster": {
            "LoadBalancingPolicy": "roundrobin",
            "HttpClient": {"MaxConnectionsPerServer": 30},
            "Destinations": {"a": {"Address": "http://stock1:80/"}, "b": {"Address": "http://stock2:80/"}}
    }}}}"#;
    let other = yarp
        .replace("ReverseProxy", "Yarp")
        .replace("Clusters", "clusters")
        .replace("Destinations", "destinations");
    let (model, _) = imported(&[("gateway/appsettings.json", &other)]);
    assert!(
        model.contains("{call: stock.request, policy: to-stock}"),
        "{model}"
    );
    let (model, _) = imported(&[("gateway/appsettings.json", yarp)]);
    has(
        &model,
        &[
            "  stock:\n    instances: 2",
            "balancer: round_robin  # declared",
            "timeout: 20s",
            "timeout: 100s  # default: YARP 2.3",
            "bulkhead: {max_concurrent: 30",
            "{call: stock.request, policy: to-stock}",
        ],
    );
    let ocelot = r#"{"Routes": [
        {"DownstreamPathTemplate": "/api/orders/{id}", "DownstreamHostAndPorts": [{"Host": "orders", "Port": 80}],
         "QoSOptions": {"ExceptionsAllowedBeforeBreaking": 3, "DurationOfBreak": 5000, "TimeoutValue": 2000}},
        {"DownstreamPathTemplate": "/api/users", "DownstreamHostAndPorts": [{"Host": "localhost", "Port": 5001}]}
    ]}"#;
    let (model, _) = imported(&[("gateway/ocelot.json", ocelot)]);
    has(
        &model,
        &[
            "window: {assumed: {consecutive: 3}, or: [{time: 30s}]",
            "minimum_calls: 3, open_for: 5s}",
            "timeout: 2s",
            "timeout: 90s  # default: Ocelot 25",
            "choose:",
            "call: users.request",
        ],
    );
}

#[test]
fn settings_without_calls_describe_a_service() {
    let files = [(
        "Shop.Api/appsettings.Development.json",
        r#"{"DetailedErrors": true}"#,
    )];
    let (model, _) = imported(&files);
    has(&model, &["target: Shop-Api.request"]);
}

#[test]
fn the_standard_handler_keeps_the_defaults_that_are_not_set() {
    for (options, right) in [
        (
            r#""Retry": {"MaxRetryAttempts": 5, "Delay": "00:00:01"}"#,
            "retry: {preset: dotnet, attempts: 6, backoff: {exponential: {initial: 1s}}}",
        ),
        (
            r#""Retry": {"BackoffType": "Linear", "UseJitter": false}"#,
            "retry: {preset: dotnet, backoff: {linear: {initial: 2s}}, jitter: none}",
        ),
        (
            r#""CircuitBreaker": {"FailureRatio": 1.0}"#,
            "circuit_breaker: {preset: dotnet, failure_rate: 100%}",
        ),
        (
            r#""RateLimiter": {"DefaultRateLimiterOptions": {"PermitLimit": 10}}"#,
            "bulkhead: {max_concurrent: 10, queue: 0}",
        ),
    ] {
        let text = format!(
            r#"{{"ApiClient": {{"AttemptTimeout": {{"Timeout": "00:00:02"}}, {options}}}}}"#
        );
        let layers = layers("appsettings.json", &text);
        assert!(
            layers.iter().any(|layer| layer == right) && layers[0].starts_with("bulkhead"),
            "{layers:?}"
        );
    }
}

#[test]
fn the_standard_handler_is_known_by_any_of_its_own_keys() {
    for options in [
        r#""Retry": {"MaxRetryAttempts": 5, "ShouldRetryAfterHeader": true}"#,
        r#""RateLimiter": {"DefaultRateLimiterOptions": {"PermitLimit": 10}}"#,
    ] {
        let layers = layers(
            "appsettings.json",
            &format!(r#"{{"ApiClient": {{{options}}}}}"#),
        );
        assert_eq!([&layers[1], &layers[4]], ["timeout: 30s", "timeout: 10s"]);
    }
}

#[test]
fn of_two_keys_that_could_be_the_timeout_the_shorter_is_assumed() {
    let text = r#"{"ApiClient": {"RetryCount": 2, "RetryTimeoutInSeconds": 4, "MaxAttemptBeforeBreak": 6,
        "BreakDurationInSeconds": 45, "HandlerTimeoutInMinutes": 10}}"#;
    let (model, _) = imported(&[("appsettings.json", text)]);
    has(
        &model,
        &[
            "window: {consecutive: 6}, open_for: 45s",
            "timeout: {assumed: 4s, or: [600s]",
        ],
    );
}

#[test]
fn one_handler_for_several_callees_may_have_one_breaker() {
    for (second, is_shared) in [
        ("", false),
        (r#", "AdsClient": {"Url": "http://ads"}"#, true),
    ] {
        let text = format!(
            r#"{{"Resilience": {{"AttemptTimeout": {{"Timeout": "00:00:02"}}}}, "PayClient": {{"Url": "http://pay"}}{second}}}"#
        );
        let (model, _) = imported(&[("appsettings.json", &text)]);
        assert_eq!(model.contains("ConfigureHttpClientDefaults"), is_shared);
    }
}

#[test]
fn ocelot_has_new_names_and_no_balancer_by_default() {
    let text = r#"{"Routes": [{"DownstreamPathTemplate": "/a", "QoSOptions": {"Timeout": 2000, "MinimumThroughput": 3},
        "DownstreamHostAndPorts": [{"Host": "api1", "Port": 80}, {"Host": "api2", "Port": 80}]}],
        "GlobalConfiguration": {"QoSOptions": {"Timeout": 9000, "BreakDuration": 10000, "FailureRatio": 0.5, "SamplingDuration": 4000}}}"#;
    let (model, _) = imported(&[("ocelot.json", text)]);
    let breaker =
        "{preset: polly, window: {time: 4s}, minimum_calls: 3, failure_rate: 50%, open_for: 10s}";
    has(
        &model,
        &["timeout: 2s", breaker, "  api:\n    instances: 1"],
    );
}

#[test]
fn a_ratio_makes_the_breaker_of_ocelot_count_a_share() {
    let text = r#"{"Routes": [{"DownstreamPathTemplate": "/a", "QoSOptions": {"MinimumThroughput": 3, "FailureRatio": 0.5}}]}"#;
    let (model, _) = imported(&[("ocelot.json", text)]);
    has(
        &model,
        &["window: {assumed: {time: 10s}, or: [{time: 30s}]"],
    );
}

#[test]
fn each_route_of_a_gateway_has_its_own_timeout() {
    let yarp = r#"{"ReverseProxy": {"Clusters": {"stock": {"Destinations": {"a": {"Address": "http://stock"}}}}, "Routes": {
        "a": {"ClusterId": "stock", "Timeout": "00:05:00", "Match": {"Path": "/api/export/{id}"}, "Transforms": [{"PathRemovePrefix": "/api"}]},
        "b": {"ClusterId": "stock", "Timeout": "00:00:02", "Match": {"Path": "{**all}"}}}}}"#;
    let ocelot = r#"{"routes": [
        {"downstreamPathTemplate": "/export/{id}", "serviceName": "stock", "qosOptions": {"timeout": 300000}},
        {"downstreamPathTemplate": "/{all}", "serviceName": "stock", "qosOptions": {"timeout": 2000}}]}"#;
    for text in [yarp, ocelot] {
        let layers = layers("gateway/appsettings.json", text);
        assert_eq!(layers[0], "timeout: 2s", "{layers:?}");
    }
}
