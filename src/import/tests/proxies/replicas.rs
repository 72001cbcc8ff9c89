//! Proxies in front of containers: the addresses that a name has, and the variables of the proxy's container.

use super::{has, layers};
use crate::common::imported;

/// A proxy with this file in front of `big`, and of three replicas of `small`.
fn behind(file: &str, compose: &str, text: &str) -> (String, String) {
    let program = file.split('.').next().unwrap_or_default();
    let services = format!(
        "services:\n  lb: {{image: {program}, environment: {{TARGET: 'small:80'}}}}\n  big: {{image: a}}\n  \
         small: {{image: a, deploy: {{replicas: 3}}}}\n"
    );
    imported(&[(compose, &services), (file, text)])
}

#[test]
fn nginx_gives_each_replica_the_weight_of_its_name() {
    let text = "upstream app { server big:80 weight=5; server small:80; }\nserver { location / { proxy_pass http://app; } }";
    let (model, _) = behind("nginx.conf", "compose.yaml", text);
    has(&model, &["instances: 4", "{weighted: [5, 1, 1, 1]}"]);
}

#[test]
fn a_name_in_a_swarm_is_one_server() {
    let retries = |host: &str| {
        let text = format!("server {{ location / {{ proxy_pass http://{host}:80; }} }}");
        let (model, _) = behind("nginx.conf", "stack.yaml", &text);
        model.contains("retry:")
    };
    assert_eq!([retries("small"), retries("tasks.small")], [false, true]);
}

#[test]
fn haproxy_reaches_as_many_replicas_as_it_has_servers() {
    let with = |server: &str| {
        let text = format!("listen app\n bind :80\n mode http\n {server} small:80 maxconn 5");
        behind("haproxy.cfg", "compose.yaml", &text)
    };
    let (model, notes) = with("server s");
    has(&model, &["  small:\n    instances: 1 "]);
    has(&notes, &["only 1 of the 3 containers"]);
    let (model, _) = with("server-template s 10");
    has(
        &model,
        &["  small:\n    instances: 3 ", "max_concurrent: 15,"],
    );
}

#[test]
fn variables_of_the_container_and_defaults_are_put_in() {
    let text =
        "listen app\n bind :80\n timeout server \"${WAIT-5s}\"\n server-template s 3 \"$TARGET\"";
    let (model, _) = behind("haproxy.cfg", "compose.yaml", text);
    assert!(layers(&model, "small.request").contains(&"timeout: 5s"));
}

#[test]
fn a_group_with_servers_of_two_services_is_noted() {
    let pod = |name: &str| format!("---\napiVersion: v1\nkind: Pod\nmetadata: {{name: {name}}}\n");
    let text = "upstream app { server blue:80; server green:80; }\nserver { location / { proxy_pass http://app; } }";
    let (_, notes) = imported(&[
        ("k8s.yaml", &(pod("blue") + &pod("green"))),
        ("nginx.conf", text),
    ]);
    has(&notes, &["also has servers of green"]);
}

#[test]
fn alike_containers_are_services_of_their_own_if_a_proxy_has_a_group_for_each() {
    let compose = "services: {lb: {image: haproxy}, shop1: {image: a}, shop2: {image: a}}";
    let text = "frontend f\n bind :80\n use_backend one if { path_beg /one }\n default_backend two\n\
                backend one\n server a shop1:80\nbackend two\n server a shop2:80";
    let (model, _) = imported(&[("compose.yaml", compose), ("haproxy.cfg", text)]);
    has(&model, &["call: shop1.", "call: shop2."]);
}
