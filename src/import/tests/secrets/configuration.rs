//! Secrets in the values of configuration files: each value of a sample of every format gets one in turn.

use super::{leak, model_of, said};
use regex_lite::Regex;
use std::collections::BTreeSet;
use std::path::Path;

const TOKEN: &str = "x9QpLm2Vw7RtZk3Hb6Jd";
const PASSWORD: &str = "marmalade";

/// What a value may become, with a secret in it. Any other text in its place may be a declared name.
fn with_secrets(value: &str) -> Vec<String> {
    let (scheme, address) = value.split_once("://").unwrap_or(("https", value));
    let stem = value.trim_end_matches('/');
    let mut all = vec![
        format!("{scheme}://bob:{PASSWORD}@{address}"),
        format!("{stem}/a?pw={PASSWORD}"),
    ];
    if value.contains("://") {
        all.push(format!("{stem}/{TOKEN}"));
    }
    if value.starts_with(|c: char| c.is_ascii_digit()) {
        all.push(TOKEN[..12].to_owned());
    }
    all
}

/// The lines that show a secret if it is in one of the values of a file.
pub(crate) fn leaks(
    files: &[(&str, &str)],
    at: usize,
    is_new: &mut dyn FnMut(&str) -> bool,
) -> BTreeSet<String> {
    let (name, text) = files[at];
    let values = Regex::new(r#"[ =,\["]([\w/][\w./:*-]*[\w/*]|/)"#).unwrap();
    let mut leaks = BTreeSet::new();
    for value in values.captures_iter(text).filter_map(|found| found.get(1)) {
        let (before, after) = (&text[..value.start()], &text[value.end()..]);
        let is_key = after.starts_with(':') || after.starts_with("\":");
        // The words before a value say what it is, and one of each kind is enough.
        let mut words = before.rsplit(|c: char| !c.is_alphanumeric() && c != '_');
        let key = words.find(|word| !word.is_empty()).unwrap_or_default();
        if is_key || !is_new(&format!("{key} {}", value.as_str())) {
            continue;
        }
        for secret in with_secrets(value.as_str()) {
            let changed = format!("{before}{secret}{after}");
            let mut files = files.to_vec();
            files[at].1 = &changed;
            let said = said(&files);
            let found = leak(&said, TOKEN).or(leak(&said, PASSWORD));
            leaks.extend(found.map(|line| format!("{name}, {key} {secret}: {}", line.trim())));
        }
    }
    leaks
}

fn assert_no_leak(samples: &str) {
    let data = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data");
    for sample in samples.split(' ') {
        let text = std::fs::read_to_string(data.join(sample)).unwrap();
        let mut seen = BTreeSet::new();
        let leaks = leaks(&[(sample, &text)], 0, &mut |it| seen.insert(it.to_owned()));
        assert!(seen.len() >= 5 && leaks.is_empty(), "{sample}: {leaks:#?}");
    }
}

#[test]
fn none_comes_through_a_platform() {
    assert_no_leak("kubernetes.yaml compose.yaml");
}

#[test]
fn none_comes_through_a_mesh() {
    assert_no_leak("istio.yaml envoy.yaml ledger/gateway-api.yaml");
}

#[test]
fn none_comes_through_a_proxy() {
    assert_no_leak("nginx.conf haproxy.cfg ledger/ocelot.json ledger/yarp.json");
}

#[test]
fn none_comes_through_a_library() {
    assert_no_leak(
        "application.yml application.properties ledger/application.yml appsettings.json grpc.json",
    );
}

#[test]
fn no_literal_of_nginx_becomes_a_name_or_a_note() {
    let nginx = "limit_req_zone \"marmalade$binary_remote_addr\" zone=z:1m rate=5r/s;
        limit_conn_zone ${remote_addr}:marmalade zone=c:1m;
        server {
          location / { limit_req zone=z; limit_conn c 5; proxy_pass http://web; }
          location /hook/ { proxy_pass http://web/services/marmalade/; proxy_read_timeout 5s; }
          location /pay/ { set $key marmalade; proxy_pass https://$key.pay.example.com/; }
          location /stock/ { set $to stock:80; proxy_pass http://$to; }
        }";
    let files = [("nginx.conf", nginx)];
    let said = said(&files);
    assert_eq!(leak(&said, PASSWORD), None);
    crate::common::has(&said, &["`$binary_remote_addr`", "web.hook"]);
    let services = model_of(&files).services;
    let mut names: Vec<_> = services.iter().map(|service| &*service.name).collect();
    names.sort();
    assert_eq!(names, ["key-pay-example-com", "nginx", "stock", "web"]);
}
