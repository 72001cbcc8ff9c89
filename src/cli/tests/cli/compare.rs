//! `stormglass compare`: what it says, writes and refuses.

use crate::support::{ask, assert_fits_80_columns, folder, stormglass};
use std::fs;
use std::path::Path;
use tempfile::TempDir;

const MODEL: &str = "
run: {duration: 60s, warmup: 5s}
services: {server: {workers: 1, endpoints: {serve: [{compute: {exponential: {mean: 10ms}}}]}}}
workloads: {users: {target: server.serve, arrivals: {poisson: {rate: 50/s}}}}
";
const FASTER: &str = "services.server.endpoints.serve=[{compute: {exponential: {mean: 9ms}}}]";

fn place() -> TempDir {
    let faster = MODEL.replace("10ms", "9ms");
    folder(&[("a.yaml", MODEL), ("b.yaml", &faster)])
}

fn compare(dir: &Path, args: &[&str], code: i32) -> (String, String) {
    stormglass(dir, &[&["compare"], args].concat(), code)
}

#[test]
fn a_second_file_and_a_change_give_the_same_figures() {
    let dir = place();
    let usual = ["--metric", "users.latency.mean", "--format", "json"];
    let (files, _) = compare(dir.path(), &[&["a.yaml", "b.yaml"], &usual[..]].concat(), 0);
    let with = format!("b: {FASTER}");
    let (sets, _) = compare(
        dir.path(),
        &[&["a.yaml", "--with", &with], &usual[..]].concat(),
        0,
    );
    let [files, sets] = [files, sets].map(|text| {
        serde_json::from_str::<serde_json::Value>(&text).unwrap()["differences"].clone()
    });
    assert_eq!(files, sets);
    assert_eq!(files[0]["verdict"], "better");
    assert!(!dir.path().join("output").exists(), "JSON writes nothing");
}

#[test]
fn the_page_and_the_files() {
    let dir = place();
    let (page, _) = compare(
        dir.path(),
        &["a.yaml", "b.yaml", "--replications", "6", "--verbose"],
        0,
    );
    assert!(page.contains("b against a\n  b.yaml\n"), "{page}");
    assert!(page.contains("2 differences were tested"), "{page}");
    assert_fits_80_columns(&page);
    let out = dir.path().join("output/b-against-a");
    let rows = |name: &str| fs::read_to_string(out.join(name)).unwrap().lines().count();
    assert_eq!(rows("differences.csv"), 1 + 5);
    assert_eq!(rows("replications.csv"), 1 + 2 * 6 * 5);
    for name in ["differences.svg", "differences.png", "comparison.json"] {
        assert!(out.join(name).exists(), "{name}");
    }
}

#[test]
fn several_settings_are_corrected_together() {
    let dir = place();
    let args = [
        "a.yaml",
        "--set",
        "run.duration=20s",
        "--with",
        "two: services.server.workers=2",
        "--with",
        "services.server.workers=3; workloads.users.arrivals.poisson.rate=60/s",
        "--metric",
        "users.latency.mean",
        "--correction",
        "bonferroni",
        "--verbose",
    ];
    let (page, _) = compare(dir.path(), &args, 0);
    assert!(
        page.contains("two against no change\n") && page.contains("C against no change\n"),
        "{page}"
    );
    assert!(
        page.contains("2 differences were tested: p is adjusted by Bonferroni"),
        "{page}"
    );
    assert!(
        dir.path()
            .join("output/2-settings-against-a/differences.csv")
            .exists()
    );
}

#[test]
fn a_precision_is_reached_or_the_exit_code_says_so() {
    let dir = place();
    let with = |width: &str, most: &str, code| {
        let precision = format!("users.latency.mean={width}");
        let args = [
            "a.yaml",
            "b.yaml",
            "--precision",
            &precision,
            "--max-replications",
            most,
        ];
        compare(dir.path(), &args, code).0
    };
    with("1ms", "100", 0);
    let page = with("1us", "12", 4);
    assert!(page.contains("wider than requested"), "{page}");
    assert!(page.contains("12 runs of each"), "{page}");
}

#[test]
fn mistakes_are_reported_before_anything_is_written() {
    let dir = place();
    let cases: [(&[&str], &str); 8] = [
        (&["a.yaml"], "nothing to compare with"),
        (&["a.yaml", "a.yaml"], "two settings are called"),
        (
            &["a.yaml", "c.yaml"],
            "there is no file `c.yaml`; did you mean `",
        ),
        (&["a.yaml", "--with", "services.server.wrkers=2"], "wrkers"),
        (&["a.yaml", "--with", "x"], "expected PATH=VALUE"),
        (
            &["a.yaml", "b.yaml", "--metric", "users.p99"],
            "there is no metric `users.p99`",
        ),
        (
            &["a.yaml", "b.yaml", "--precision", "users.availability=5ms"],
            "use points",
        ),
        (&["a.yaml", "b.yaml", "--replications", "1"], "2.."),
    ];
    for (args, message) in cases {
        let (_, error) = compare(dir.path(), args, 2);
        assert!(error.contains(message), "{args:?}: {error}");
        assert!(!dir.path().join("output").exists(), "{args:?}");
    }
}

/// What is compared without being named is the workloads' own, whatever else a model has.
#[test]
fn transactions_are_compared_when_they_are_named() {
    let model = "
run: {duration: 20s}
services:
  order:
    workers: 8
    endpoints: {create: [{transaction: {protocol: two_phase_commit, participants: [stock.reserve], prepare_timeout: 1s}}]}
  stock: {workers: 8, endpoints: {reserve: [{compute: {exponential: {mean: 5ms}}}]}}
workloads: {users: {target: order.create, arrivals: {poisson: {rate: 20/s}}}}
";
    let dir = folder(&[("t.yaml", model)]);
    let of = |more: &[&str]| {
        let usual = [
            "t.yaml",
            "--with",
            "services.stock.workers=1",
            "--format",
            "json",
        ];
        let (json, _) = compare(dir.path(), &[&usual[..], more].concat(), 0);
        let record: serde_json::Value = serde_json::from_str(&json).unwrap();
        let differences = record["differences"].as_array().unwrap().clone();
        let names = differences
            .iter()
            .map(|d| d["metric"].as_str().unwrap().to_owned());
        names.collect::<Vec<_>>()
    };
    assert_eq!(
        of(&[]),
        [
            "users.availability",
            "users.throughput",
            "users.latency.p50",
            "users.latency.p99",
            "calls.users->order.create.amplification"
        ]
    );
    let named = "transactions.order.create.latency.p99";
    assert_eq!(of(&["--metric", named]), [named]);
}

/// The coordinator dies for good at 1.15 s, after the first participant has worked.
#[test]
fn consistency_is_compared_by_default() {
    let model = "\
run: {duration: 10s, warmup: 0s}
services:
  shop: {endpoints: {buy: [transaction: {protocol: two_phase_commit, participants: [stock.take, pay.charge]}]}}
  stock: {endpoints: {take: [wait: 100ms]}}
  pay: {endpoints: {charge: [wait: 200ms]}}
workloads: {u: {target: shop.buy, batch: {size: 1, at: 1s}}}
faults: [{at: 1150ms, crash: {service: shop}}]
";
    let saga = "--with  services.shop.endpoints.buy.0.transaction.protocol=saga";
    let found = ask(model, "compare", saga, 0);
    let sides = |key: &str| {
        let mut all = found["differences"].as_array().unwrap().iter();
        let found = all.find(|row| row["metric"] == format!("transactions.shop.buy.{key}"))?;
        found["baseline"].as_f64().zip(found["value"].as_f64())
    };
    assert_eq!(sides("longest_in_doubt"), Some((8900.0, 0.0)));
    assert_eq!(sides("longest_half_done"), Some((0.0, 9000.0)));
    assert_eq!(sides("anomalies"), None);
}
