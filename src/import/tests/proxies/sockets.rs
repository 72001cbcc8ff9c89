//! Unix sockets with the same name are told apart by the volumes that hold them.

use crate::common::{has, imported, lacks};

const UPSTREAMS: &str = "upstream one { server unix:/s1/app.sock; }
upstream two { server unix:/s2/app.sock; }
server {
  location /maps/ { proxy_pass http://one; }
  location / { proxy_pass http://two; }
}";
const DIRECT: &str = "server {
  location /maps/ { proxy_pass http://unix:/s1/app.sock:/; }
  location / { proxy_pass http://unix:/s2/app.sock; }
}";
const HAPROXY: &str = "frontend door
  bind :80
  use_backend one if { path_beg /maps/ }
  default_backend two
backend one
  server a unix@/s1/app.sock
backend two
  server b /s2/app.sock";
const NAMED_VOLUMES: &str = "volumes: ['./proxy.conf:/etc/proxy.conf', 'first:/s1', 'second:/s2']";

/// The model of a proxy with these volumes, beside these services.
fn model(proxy: &str, volumes: &str, services: &str) -> String {
    let compose =
        format!("services:\n  door: {{image: proxy, ports: ['80:80'], {volumes}}}\n{services}");
    imported(&[("compose.yaml", &compose), ("proxy.conf", proxy)]).0
}

#[test]
fn a_socket_leads_to_the_service_that_shares_its_volume() {
    let named = "
  maps: {image: maps, volumes: ['first:/run/app'], command: 'serve /run/app/app.sock'}
  backup: {image: backup, volumes: ['first:/in']}
  shop: {image: shop, volumes: [{type: volume, source: second, target: /run/app}]}";
    let folders = "volumes: ['./proxy.conf:/etc/proxy.conf', './run/a:/s1/', './run/b:/s2']";
    let bound = "
  maps: {image: maps, volumes: ['./run/a:/run/app', '.:/code']}
  shop: {image: shop, volumes: ['./run/b/:/run/app', '.:/code']}";
    for proxy in [UPSTREAMS, DIRECT, HAPROXY] {
        for (volumes, services) in [(NAMED_VOLUMES, named), (folders, bound)] {
            let model = model(proxy, volumes, services);
            has(&model, &["call: maps.request", "call: shop.request"]);
            lacks(&model, &["\n  app:", "call: backup"]);
        }
    }
}

#[test]
fn the_sockets_of_one_upstream_are_instances_of_one_service() {
    let proxy = UPSTREAMS.replace(
        "unix:/s1/app.sock;",
        "unix:/s1/app.sock; server unix:/s3/app.sock;",
    );
    let volumes = NAMED_VOLUMES.replace(']', ", 'third:/s3']");
    let services = "
  red: {image: maps, volumes: ['first:/run']}
  shop: {image: shop, volumes: ['second:/run']}
  blue: {image: maps, volumes: ['third:/run']}";
    let model = model(&proxy, &volumes, services);
    has(
        &model,
        &[
            "  one:\n    instances: 2",
            "call: one.request",
            "call: shop.request",
        ],
    );
}

#[test]
fn sockets_with_several_possible_listeners_stay_apart_and_are_a_doubt() {
    let services = "
  red: {image: a, volumes: ['first:/run']}
  blue: {image: b, volumes: ['first:/run']}
  green: {image: c, volumes: ['second:/run']}
  black: {image: d, volumes: ['second:/run']}";
    let model = model(UPSTREAMS, NAMED_VOLUMES, services);
    has(
        &model,
        &[
            "call: first-app.",
            "call: second-app.",
            "no deployment file has it",
        ],
    );
}
