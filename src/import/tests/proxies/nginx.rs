//! nginx's settings mean what its source says.

use super::{has, layers, services};
use crate::common::imported;

const THREE: &str = "server api1:80; server api2:80; server api3:80;";

/// The model and notes of an upstream and a location with this content.
fn site(upstream: &str, location: &str) -> (String, String) {
    let text = format!(
        "http {{\n limit_req_zone $server_name zone=all:1m rate=10r/s;\n limit_req_zone $binary_remote_addr \
         zone=each:1m rate=1r/s;\n upstream api {{ {upstream} }}\n server {{\n  location / {{\n   proxy_pass \
         http://api;\n   {location}\n  }}\n }}\n}}"
    );
    imported(&[("nginx.conf", &text)])
}

fn policy(upstream: &str, location: &str) -> String {
    layers(&site(upstream, location).0, "api.request").join("; ")
}

#[test]
fn without_settings_it_has_the_presets() {
    let (model, _) = site(THREE, "");
    let lines = [
        "- retry: {preset: nginx}  # default: nginx 1.31\n    - timeout: 60s  # default: nginx 1.31",
        "outlier_ejection: {preset: nginx}  # default",
        "balancer: round_robin  # default",
    ];
    has(&model, &lines);
}

#[test]
fn a_single_server_is_tried_once_unless_its_name_has_several_addresses() {
    let (model, _) = site("server api:80;", "");
    assert!(
        !model.contains("retry") && !model.contains("ejection"),
        "{model}"
    );
    let compose = "services:\n  api: {image: api, deploy: {replicas: 3}}\n  lb: {image: nginx}\n";
    let nginx = "server {\n location / { proxy_pass http://api:80; }\n}";
    let (model, _) = imported(&[("compose.yaml", compose), ("nginx.conf", nginx)]);
    has(
        &model,
        &[
            "retry: {preset: nginx}",
            "outlier_ejection: {preset: nginx}",
        ],
    );
}

#[test]
fn the_time_for_further_attempts_is_no_deadline() {
    let within = |time| {
        policy(
            THREE,
            &format!("proxy_read_timeout 2s; proxy_next_upstream_timeout {time};"),
        )
    };
    assert_eq!(
        within("5ms"),
        "retry: {preset: nginx, retry_on: [unavailable]}; timeout: 2s"
    );
    assert_eq!(
        within("3s"),
        "retry: {preset: nginx, attempts: 2}; timeout: 2s"
    );
    assert_eq!(within("1m"), "retry: {preset: nginx}; timeout: 2s");
}

#[test]
fn backups_take_over_and_options_come_in_any_order() {
    let (model, _) = site(
        "server api2:80 backup max_fails=3; server api1:80; server api3:80 down weight=1;",
        "",
    );
    has(
        &model,
        &[
            "instances: 2",
            "{weighted: [1000000, 1]}",
            "retry: {preset: nginx}",
        ],
    );
}

#[test]
fn answers_that_are_retried_count_against_their_server() {
    let (model, _) = site(THREE, "proxy_next_upstream error http_500;");
    has(
        &model,
        &[
            "retry_on: [unavailable, error]",
            "failure_on: [unavailable, timeout, error]",
        ],
    );
    let (model, _) = site(
        THREE,
        "proxy_next_upstream http_500; proxy_next_upstream_tries 1;",
    );
    assert!(
        !model.contains("retry") && !model.contains("failure_on"),
        "{model}"
    );
    // These are answers of the server, and no failures to reach it.
    assert_eq!(
        policy(THREE, "proxy_next_upstream http_502 http_504;"),
        "timeout: 60s"
    );
}

#[test]
fn limits_for_all_clients_come_before_the_attempts() {
    let first = |upstream, location| {
        policy(upstream, location)
            .split("; ")
            .next()
            .map(str::to_owned)
            .unwrap()
    };
    assert_eq!(
        first(THREE, "limit_req zone=all burst=5 nodelay;"),
        "rate_limit: {gcra: {rate: 10/s, burst: 6}}"
    );
    assert_eq!(
        first(THREE, "limit_req zone=all burst=5;"),
        "rate_limit: {leaky_bucket: {rate: 10/s, capacity: 5}}"
    );
    assert_eq!(
        first(THREE, "limit_req zone=all; limit_req_dry_run on;"),
        "retry: {preset: nginx}"
    );
    let limited = THREE.replace(';', " max_conns=2;");
    has(
        &site(&limited, "").0,
        &[
            "{max_concurrent: 2, scope: instance}",
            "max_per_instance: 2",
        ],
    );
    let (model, notes) = site(THREE, "limit_req zone=each;");
    assert!(!model.contains("rate_limit:"), "{model}");
    has(&notes, &["counts for each `$binary_remote_addr`"]);
}

#[test]
fn balancers_are_those_of_its_modules() {
    for (directive, balancer) in [
        ("random two least_conn", "{least_requests: {choices: 2}}"),
        ("random", "random"),
        ("least_conn", "least_requests"),
        ("hash $uri consistent", "{consistent_hash: {}}"),
        ("server api4:80 weight=3", "{weighted: [3, 1, 1, 1]}"),
    ] {
        let (model, _) = site(&format!("{directive}; {THREE}"), "");
        has(&model, &[&format!("balancer: {balancer}")]);
    }
    let stream =
        format!("stream {{\n upstream api {{ {THREE} }}\n server {{ proxy_pass api; }}\n}}");
    let (model, _) = imported(&[("nginx.conf", &stream)]);
    has(
        &model,
        &["per_connection", "preset: haproxy", "timeout: 600s"],
    );
}

#[test]
fn included_files_inherit_settings_and_share_upstreams() {
    let main = "events {}\nhttp {\n proxy_read_timeout 7s;\n include /etc/nginx/conf.d/*.conf;\n include mime.types;\n}";
    let upstream = format!("upstream pool {{ {THREE} }}");
    let site =
        "server {\n location / { proxy_pass http://pool; include /etc/nginx/tries.conf; }\n}";
    let (model, notes) = imported(&[
        ("lb/nginx.conf", main),
        ("lb/sites/shop.conf", site),
        ("lb/sites/upstream.conf", &upstream),
        ("lb/tries.conf", "proxy_next_upstream_tries 2;\n"),
    ]);
    assert_eq!(services(&model), ["api", "nginx"]);
    assert_eq!(
        layers(&model, "api.request"),
        ["retry: {preset: nginx, attempts: 2}", "timeout: 7s"]
    );
    has(&model, &["# declared: lb/tries.conf:1"]);
    has(&notes, &["`include` (5)"]);
}

#[test]
fn quotes_hide_signs_and_what_is_not_read_is_listed() {
    let location = "add_header A \"x; y { #\"; error_page 502 = @other; proxy_cache hunter2; proxy_read_timeout '3s';";
    let (model, notes) = site("server api:80 slow_start=9s; keepalive 8;", location);
    has(&model, &["timeout: 3s"]);
    has(
        &notes,
        &[
            "`error_page` (8)",
            "`proxy_cache` (8)",
            "`keepalive` (4)",
            "`server slow_start` (4)",
        ],
    );
    assert!(!notes.contains("hunter2"), "{notes}");
}

#[test]
fn blocks_may_be_nested_deeply_and_files_may_include_themselves() {
    let deep = "server {\n".repeat(20_000) + "proxy_pass http://api; include *.conf;";
    has(&imported(&[("site.conf", &deep)]).0, &["call: api.request"]);
}
