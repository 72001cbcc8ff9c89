//! Settings of .NET applications, with nothing else or beside other files. The files are invented.

mod common;

use common::imported;

fn has(model: &str, lines: &[&str]) {
    for line in lines {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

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
            "LoadBalancingPolicy": "RoundRobin",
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
            "timeout: 100s  # assumed: YARP's default",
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
            "circuit_breaker: {preset: polly, window: {consecutive: 3}, open_for: 5s}",
            "timeout: 2s",
            "timeout: 90s  # assumed: Ocelot's default",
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
