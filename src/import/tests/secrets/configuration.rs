//! Secrets in the values of configuration files: each value of a sample of every format gets one in turn.

use super::{leak, said};
use regex_lite::Regex;
use std::collections::BTreeSet;
use std::path::Path;

const TOKEN: &str = "x9QpLm2Vw7RtZk3Hb6Jd";
const PASSWORD: &str = "marmalade";

/// What a value may become, with a secret in it.
fn with_secrets(value: &str) -> [String; 3] {
    let (scheme, address) = value.split_once("://").unwrap_or(("https", value));
    let in_path = format!("{}/{TOKEN}?pw={PASSWORD}", value.trim_end_matches('/'));
    [
        format!("{scheme}://bob:{PASSWORD}@{address}"),
        in_path,
        TOKEN.to_owned(),
    ]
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
