//! HAProxy's settings mean what its manual and `src/backend.c` say.

use super::{has, layers};
use crate::common::imported;

/// The model and notes of a backend with these directives, which `;` separates, and three servers with these options.
fn backend(directives: &str, options: [&str; 3]) -> (String, String) {
    let [a, b, c] = options;
    let text = format!(
        "defaults\n mode http\n balance roundrobin\nbackend api\n{}\nserver a api1:80 {a}\nserver b api2:80 {b}\n\
         server c api3:80 {c}\n",
        directives.replace(';', "\n")
    );
    imported(&[("haproxy.cfg", &text)])
}

fn policy(directives: &str, options: &str) -> String {
    layers(&backend(directives, [options; 3]).0, "api.request").join("; ")
}

#[test]
fn the_latest_defaults_apply_or_those_that_are_named() {
    let text = "
defaults slow
  timeout server 1h
  retries 0
listen db
  server d db:5432
defaults
  mode http
  timeout server 9s
  timeout server 2s
  option redispatch
backend api
  server a api1:80
  server b api2:80
backend reports from slow
  server r reports:80
";
    let (model, _) = imported(&[("haproxy.cfg", text)]);
    assert_eq!(
        layers(&model, "api.request"),
        ["retry: {preset: haproxy}", "timeout: 2s"]
    );
    assert_eq!(layers(&model, "db.request"), ["timeout: 3600s"]);
    assert_eq!(layers(&model, "reports.request"), ["timeout: 3600s"]);
    assert!(!model.contains("per_connection"), "{model}");
}

#[test]
fn the_queue_is_before_the_attempts_and_the_timeout_is_for_each() {
    let directives = "timeout server 50;timeout queue 30s;retries 2;option redispatch;retry-on all-retryable-errors";
    assert_eq!(
        policy(directives, "maxconn 4"),
        "bulkhead: {max_concurrent: 12, max_wait: 30s}; retry: {preset: haproxy, attempts: 3, retry_on: \
         [unavailable, timeout, error, rejected_by_callee]}; timeout: 50ms"
    );
    let (model, _) = backend("default-server maxconn 4;timeout connect 5s", [""; 3]);
    has(
        &model,
        &["max_wait: 5s", "{round_robin: {}, max_per_instance: 4}"],
    );
}

/// `stream_choose_redispatch` moves a request with a hash only at every n-th retry, and by default at the last.
#[test]
fn a_hash_keeps_retries_at_their_server_until_the_redispatch() {
    let retry = |option: &str| policy(&format!("balance uri;hash-type consistent;{option}"), "");
    let at_last = "retry: {preset: haproxy, same_instance: true, another: true, backoff: 1s}";
    assert_eq!(retry("option redispatch"), at_last);
    assert_eq!(retry("option redispatch 3"), at_last);
    assert_eq!(retry("option redispatch 1"), "retry: {preset: haproxy}");
    assert_eq!(retry("option redispatch 4"), retry(""));
}

#[test]
fn retries_stay_at_their_server_without_redispatch() {
    let stays = "retry: {preset: haproxy, same_instance: true, backoff: 1s}";
    for directives in [
        "",
        "timeout connect 5s",
        "option redispatch 0",
        "option redispatch;no option redispatch",
        "option redispatch;balance source",
    ] {
        assert_eq!(policy(directives, ""), stays, "{directives}");
    }
    assert_eq!(
        policy("timeout connect 200", ""),
        stays.replace("1s", "200ms")
    );
    has(
        &backend("", [""; 3]).0,
        &["backoff: 1s}  # default: HAProxy 3.5"],
    );
}

#[test]
fn only_the_named_failures_are_retried() {
    assert_eq!(policy("retry-on none", ""), "");
    assert_eq!(policy("retry-on 502 504", ""), "");
    let rejected = "retry: {preset: haproxy, retry_on: [rejected_by_callee]}";
    assert_eq!(policy("option redispatch;retry-on 503", ""), rejected);
    // Without HTTP there are no answers to retry.
    assert_eq!(
        policy("option redispatch;retry-on 503;mode tcp", ""),
        "retry: {preset: haproxy}"
    );
}

#[test]
fn balancers_are_those_of_the_manual() {
    for (directives, first, balancer) in [
        (
            "balance random",
            "",
            "{least_requests: {choices: 2, with_replacement: true}}",
        ),
        ("balance random(1)", "", "random"),
        ("balance hdr(host)", "", "{consistent_hash: {}}"),
        ("balance leastconn", "", "least_requests"),
        ("balance leastconn", "weight 9", "{weighted: [9, 1, 1]}"),
        ("balance first", "", "{weighted: [1000000, 1000, 1]}"),
        (
            "default-server check",
            "backup",
            "{weighted: [1000000, 1000000, 1]}",
        ),
        ("", "backup", "round_robin"),
    ] {
        let (model, _) = backend(directives, [first, "", ""]);
        has(&model, &[&format!("balancer: {balancer}  #")]);
    }
}

#[test]
fn the_default_balancer_depends_on_the_version_and_the_default_mode_is_tcp() {
    let servers = "backend api\n server a api1:80\n server b api2:80\n";
    has(
        &imported(&[("haproxy.cfg", servers)]).0,
        &["per_connection"],
    );
    let http = format!("{servers} mode http\n");
    let (model, _) = imported(&[("haproxy.cfg", &http)]);
    has(
        &model,
        &[
            "balancer: {assumed: {least_requests: {choices: 2",
            "or: [round_robin]",
        ],
    );
    for (tag, balancer) in [
        ("3.2-alpine", "round_robin  # default: HAProxy 3.2"),
        ("3.3.1", "{least_requests"),
    ] {
        let compose = format!("services:\n  lb: {{image: 'haproxy:{tag}'}}\n");
        let (model, _) = imported(&[("compose.yaml", &compose), ("haproxy.cfg", &http)]);
        has(&model, &[&format!("balancer: {balancer}")]);
    }
}

#[test]
fn options_of_a_server_override_its_defaults() {
    let (model, _) = backend(
        "default-server check inter 1s;default-server fall 5",
        ["fall 2"; 3],
    );
    has(
        &model,
        &["{health_check: {interval: 1s, unhealthy: 2, healthy: 2}}"],
    );
    let (model, _) = backend(
        "default-server check",
        ["no-check", "no-check disabled", "no-check"],
    );
    has(&model, &["instances: 2"]);
    assert!(!model.contains("health_check"), "{model}");
}

#[test]
fn frontends_choose_backends_by_path() {
    let text = "
frontend web
  acl slow path_beg -i /export
  use_backend patient if slow
  default_backend quick
backend quick
  timeout server 2s
  server a api:80
backend patient
  timeout server 300s
  server a api:80
backend unused
  server a old:80
";
    let (model, notes) = imported(&[("haproxy.cfg", text)]);
    assert_eq!(layers(&model, "api.request").pop(), Some("timeout: 2s"));
    assert_eq!(layers(&model, "api.export").pop(), Some("timeout: 300s"));
    assert!(!model.contains("old"), "{model}");
    has(&notes, &["`server` (13)"]);
}

#[test]
fn what_is_not_read_is_listed_without_its_value() {
    let directives =
        "cookie SID insert;option abortonclose;http-request set-header Key hunter2;retries many";
    let (_, notes) = backend(directives, ["observe layer7 slowstart 9s"; 3]);
    let names = [
        "`cookie` (5)",
        "`option abortonclose` (6)",
        "`http-request set-header` (7)",
    ];
    has(&notes, &names);
    has(
        &notes,
        &[
            "`server observe`",
            "`server slowstart`",
            "`many` is not a valid value for `retries`",
        ],
    );
    assert!(!notes.contains("hunter2"), "{notes}");
}

#[test]
fn a_file_that_its_servers_mount_too_is_the_proxys() {
    let pod = |name: &str, image: &str| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {{spec: {{containers: \
             [{{name: a, image: {image}}}], volumes: [{{name: c, configMap: {{name: shared}}}}]}}}}}}\n---\n"
        )
    };
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shared}\ndata:\n  haproxy.cfg: |\n    backend b\n      \
               timeout server 6s\n      server r store:6379\n";
    let text = pod("lb", "haproxy") + &pod("store", "redis") + map;
    let (model, _) = imported(&[("k8s.yaml", &text)]);
    has(&model, &["target: lb.request"]);
    assert_eq!(layers(&model, "store.request").pop(), Some("timeout: 6s"));
}

#[test]
fn a_broken_connection_is_retried_only_with_empty_response() {
    let retry = |conditions| policy(&format!("option redispatch;retry-on {conditions}"), "");
    assert_eq!(retry("conn-failure"), "retry: {preset: haproxy}");
    assert_eq!(
        retry("conn-failure empty-response"),
        "retry: {preset: haproxy, retry_on: [unavailable]}"
    );
}
