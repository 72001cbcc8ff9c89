//! Numbers that files have.

use super::{applied, export, export_of, patched};
use std::collections::BTreeSet;
use std::fs;

const SHOP: &str = "\
services:
  web:
    image: web
    command: gunicorn --workers 2 --threads 4 web:app  # 2 and 4
    environment:
      STOCK_URL: http://stock:300
      RENDER_SIZE: \"300\"
      STOCK_TIMEOUT_MS: \"300\"
      STOCK_RETRIES: 2
  stock:
    image: stock
    mem_limit: 1g
    stop_grace_period: 1m30s
";

#[test]
fn only_the_value_changes_in_its_own_unit() {
    for (set, old, new) in [
        (
            "policies.to-stock.timeout=2s",
            "MS: \"300\"",
            "MS: \"2000\"",
        ),
        (
            "policies.to-stock.timeout=1234ms",
            "MS: \"300\"",
            "MS: \"1234\"",
        ),
        (
            "policies.to-stock.retry.attempts=5",
            "RETRIES: 2",
            "RETRIES: 4",
        ),
        (
            "policies.to-stock.retry.attempts=1",
            "RETRIES: 2",
            "RETRIES: 0",
        ),
        ("policies.to-stock.retry=null", "RETRIES: 2", "RETRIES: 0"),
        (
            "services.web.workers=12;services.web.cores=3",
            "--workers 2",
            "--workers 3",
        ),
        ("services.web.workers=10", "--threads 4", "--threads 5"),
        ("services.stock.memory.limit=1536MiB", "1g", "1.5g"),
        ("services.stock.memory.limit=600MiB", "1g", "600m"),
        ("services.stock.shutdown.grace=2500ms", "1m30s", "2500ms"),
    ] {
        assert_eq!(
            patched(&[("compose.yaml", SHOP)], set),
            SHOP.replace(old, new)
        );
    }
    let exported = export(&[("compose.yaml", SHOP)], "policies.to-stock.timeout=2s");
    let [change] = &exported.changes[..] else {
        panic!("{exported:?}")
    };
    assert_eq!((change.line, &*change.name), (8, "STOCK_TIMEOUT_MS"));
    assert_eq!(
        (change.old.as_deref(), &*change.new),
        (Some("\"300\""), "\"2000\"")
    );
}

#[test]
fn line_ends_and_marks_stay() {
    let text = format!("\u{feff}{}", SHOP.trim_end().replace('\n', "\r\n"));
    let new = patched(
        &[("compose.yaml", &text)],
        "services.web.instances=2;services.stock.shutdown.grace=5s",
    );
    let added = "image: web\r\n    deploy:\r\n      replicas: 2\r\n";
    assert_eq!(
        new,
        text.replace("image: web\r\n", added).replace("1m30s", "5s")
    );
}

#[test]
fn a_value_that_was_edited_in_the_model_is_written() {
    let files = [("compose.yaml", SHOP)];
    let (model, _) = crate::common::imported(&files);
    assert_eq!(export_of(&model, &files, ""), Default::default());
    let exported = export_of(
        &model.replace("timeout: 300ms", "timeout: 0.5s"),
        &files,
        "",
    );
    assert_eq!(
        applied(files[0], &exported.diff),
        SHOP.replace("MS: \"300\"", "MS: \"500\"")
    );
}

#[test]
fn a_variable_is_changed_where_it_is_set() {
    let compose = SHOP.replace("MS: \"300\"", "MS: ${WAIT:-100}");
    let files = [
        (".env", "OTHER=300\nWAIT=300\n"),
        ("compose.yaml", &compose),
    ];
    assert_eq!(
        patched(&files, "policies.to-stock.timeout=1s"),
        "OTHER=300\nWAIT=1000\n"
    );
}

/// Durations of protobuf have only seconds, and nginx and HAProxy take no fractions.
#[test]
fn times_are_written_as_their_format_takes_them() {
    for (name, path, old, new) in [
        (
            "grpc.json",
            "to-Stock.deadline=250ms",
            "\"1.5s\"",
            "\"0.25s\"",
        ),
        (
            "nginx.conf",
            "to-stock.timeout=1.5s;policies.to-images.timeout=1.5s",
            "timeout 5s",
            "timeout 1500ms",
        ),
        (
            "haproxy.cfg",
            "to-stock.timeout=1.5s",
            "server 3s",
            "server 1500ms",
        ),
        (
            "appsettings.json",
            "to-Stock.circuit_breaker.open_for=90s",
            "00:00:05",
            "00:01:30",
        ),
    ] {
        let text = sample(name);
        assert_eq!(
            patched(&[(name, &text)], &format!("policies.{path}")),
            text.replace(old, new)
        );
    }
}

#[test]
fn all_servers_of_a_group_get_the_value() {
    let text = "backend stock\n  server a a:80 check inter 2s\n  server b b:80 check inter 2s\n";
    let new = patched(
        &[("haproxy.cfg", text)],
        "services.stock.discovery.health_check.interval=5s",
    );
    assert_eq!(new, text.replace("2s", "5s"));
}

fn sample(name: &str) -> String {
    fs::read_to_string(format!("{}/tests/data/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

/// The lines of a model that files declare, without their comments.
fn declared(model: &str) -> Vec<&str> {
    let lines = model
        .lines()
        .filter_map(|line| line.split_once("  # declared"));
    lines.map(|(line, _)| line).collect()
}

fn doubts(model: &str) -> Option<usize> {
    Some(model.split_once("\ndoubts:\n")?.1.lines().count())
}

/// Each seed tries an equal share of the numbers. One share keeps the default run short, and CI tries them all.
const SEEDS_FOR_ALL_NUMBERS: u64 = 4;

/// The model of a file with one other number is exported into the file as it was. Without `STORMGLASS_RANDOM_SEEDS`, only
/// the first part of the numbers is tried.
#[test]
fn any_number_that_a_model_takes_from_a_sample_finds_its_way_back() {
    const RECORD: &str = "\n# For `stormglass export`";
    let number = regex_lite::Regex::new(r#"[ ="']([0-9]+)(\.[0-9]+)?(s|ms|m)?\b[^.]"#).unwrap();
    let parts = BTreeSet::from_iter(
        crate::common::seeds(1)
            .iter()
            .map(|seed| seed % SEEDS_FOR_ALL_NUMBERS),
    );
    let (mut written, mut listed) = (0, Vec::new());
    for name in "kubernetes.yaml istio.yaml haproxy.cfg compose.yaml application.yml envoy.yaml grpc.json nginx.conf \
                 application.properties appsettings.json"
        .split(' ')
    {
        let text = sample(name);
        let (model, _) = crate::common::imported(&[(name, &text)]);
        let record = &model[model.find(RECORD).unwrap()..];
        for (at, found) in (0..).zip(number.captures_iter(&text)) {
            if !parts.contains(&(at % SEEDS_FOR_ALL_NUMBERS)) {
                continue;
            }
            let whole = found.get(1).unwrap();
            let mut other = text.clone();
            other.replace_range(whole.range(), &(whole.as_str().parse::<u32>().unwrap() + 1).to_string());
            let Ok(wanted) = crate::common::run(&[(name, other.as_bytes())]).map(|it| it.model) else {
                continue;
            };
            // A number that the software refuses adds a doubt, and must not be written.
            if declared(&wanted) == declared(&model) || doubts(&wanted) > doubts(&model) {
                continue;
            }
            let changed = format!("{}{record}", wanted.split(RECORD).next().unwrap());
            let exported = export_of(&changed, &[(name, &text)], "");
            let new = applied((name, &text), &exported.diff);
            if exported.by_hand.is_empty() {
                assert_eq!(declared(&crate::common::imported(&[(name, &new)]).0), declared(&wanted), "{}", exported.diff);
                let is_added = |line: &&str| line.starts_with('+') && !line.starts_with("+++");
                assert_eq!(exported.diff.lines().filter(is_added).count(), 1, "{}", exported.diff);
                written += 1;
            } else {
                listed.push(exported.by_hand);
            }
        }
    }
    assert!(
        written > 20 * parts.len() && 20 * listed.len() <= written + listed.len(),
        "{written} and {listed:#?}"
    );
}
