//! `stormglass capacity`: what it says, writes and refuses.

use crate::support::{ask, assert_fits_80_columns, folder, names, stormglass};
use serde_json::Value;
use std::fs;
use std::path::Path;
use tempfile::TempDir;

/// Without randomness: at most 100/s can be served, and requests arrive evenly.
const MODEL: &str = "
name: till
run: {duration: 20s, warmup: 2s}
slo: {availability: 99%}
zones: {a: {nodes: 1}, b: {nodes: 1}}
policies: {hasty: [{timeout: 60ms}]}
services:
  till: {instances: 2, balancer: round_robin, queue: {capacity: 20}, endpoints: {pay: [{compute: 20ms}]}}
workloads:
  users: {target: till.pay, policy: hasty, arrivals: {deterministic: {rate: 30/s}}}
  staff: {target: till.pay, policy: hasty, closed: {users: 1, think: 10s}}
";

const QUICK: [&str; 6] = [
    "--replications",
    "2",
    "--max-replications",
    "2",
    "--points",
    "4",
];

fn place() -> TempDir {
    folder(&[("till.yaml", MODEL)])
}

fn capacity(dir: &Path, args: &[&str], code: i32) -> (String, String) {
    stormglass(dir, &[&["capacity"], args].concat(), code)
}

#[test]
fn the_page_and_the_files() {
    let dir = place();
    let (page, errors) = capacity(dir.path(), &[&["till.yaml"], &QUICK[..]].concat(), 0);
    assert_eq!(errors, "", "no bar without a terminal");
    assert!(
        page.starts_with("Capacity of till for users\n  ✓ "),
        "{page}"
    );
    assert!(page.contains("users: availability ≥ 99 %"), "{page}");
    assert_fits_80_columns(&page);
    let names = names(&dir.path().join("output/till-capacity"));
    let expected = [
        "availability_load.png",
        "availability_load.svg",
        "capacity.csv",
        "capacity.json",
        "capacity.parquet",
        "latency_load.png",
        "latency_load.svg",
    ];
    assert_eq!(names, expected);
}

/// One of two instances that share the load evenly is lost, and callers do not notice: requests to it are
/// refused, so that half of all requests fail under any load.
#[test]
fn without_a_node() {
    let dir = place();
    let with = ["till.yaml", "--format", "json", "--without", "node:b-1"];
    let (json, _) = capacity(dir.path(), &[&with, &QUICK[..]].concat(), 0);
    assert!(!dir.path().join("output").exists(), "JSON writes nothing");
    let found: Value = serde_json::from_str(&json).unwrap();
    let [intact, lost] = [0, 1].map(|case| found["cases"][case].clone());
    // Two tills of 50/s each; the one of the staff takes 0.1/s of it, 1 % may fail.
    let [low, high] = ["low", "high"].map(|key| intact[key].as_f64().unwrap());
    assert!(low < 101.5 && high > 99.5, "{low} {high}");
    assert_eq!(lost["without"], "node:b-1");
    assert_eq!(lost["outcome"], "below");

    let told = "services.till.discovery={health_check: {interval: 500ms, timeout: 50ms, unhealthy: 1, healthy: 1}}";
    let (json, _) = capacity(
        dir.path(),
        &[&with, &QUICK[..], &["--set", told]].concat(),
        0,
    );
    let found: Value = serde_json::from_str(&json).unwrap();
    let left = found["cases"][1]["left"]["value"].as_f64().unwrap();
    assert!((left - 0.5).abs() < 0.03, "{left}");
}

#[test]
fn bad_input_is_answered_with_what_is_allowed() {
    let dir = place();
    let no_slo = MODEL.replace("slo: {availability: 99%}\n", "");
    let no_slo = no_slo.replace("{compute: 20ms}", "{fail: 100%}");
    fs::write(dir.path().join("no_slo.yaml"), no_slo).unwrap();
    for (args, says) in [
        (
            &["till.yaml", "--workload", "user"][..],
            "did you mean `users`?",
        ),
        (&["till.yaml", "--workload", "staff"], "till.yaml:11:"),
        (&["till.yaml", "--without", "node:c-1"], "`a-1`, `b-1`"),
        (&["till.yaml", "--without", "b-1"], "`zone:NAME`"),
        (&["till.yaml", "--within", "0%"], "not a share above 0"),
        (&["till.yaml", "--replications", "1"], "2..=1000000"),
        (&["no_slo.yaml"], "--set slo.availability"),
        (&["nothing.yaml"], "nothing.yaml"),
        (&["till.yaml", "--set", "services.till.worker=2"], "workers"),
    ] {
        let (page, errors) = capacity(dir.path(), args, 2);
        assert!(errors.contains(says), "{args:?}: {errors}");
        assert_eq!(page, "", "{args:?}");
    }
    assert!(!dir.path().join("output").exists());
}

#[test]
fn a_missed_precision_has_its_own_exit_code() {
    let dir = place();
    let poisson = "workloads.users.arrivals={poisson: {rate: 30/s}}";
    let args = [
        "till.yaml",
        "--within",
        "0.1%",
        "--format",
        "json",
        "--set",
        poisson,
    ];
    let (json, _) = capacity(dir.path(), &[&args, &QUICK[..]].concat(), 4);
    let found: Value = serde_json::from_str(&json).unwrap();
    assert_eq!(found["precise"], false);
}

#[test]
fn calm_leaves_out_config_changes_and_deployments() {
    let dir = place();
    let found = |events: &[&str]| {
        let args = [
            &["till.yaml", "--calm", "--format", "json"],
            events,
            &QUICK[..],
        ]
        .concat();
        serde_json::from_str::<Value>(&capacity(dir.path(), &args, 0).0).unwrap()["cases"].take()
    };
    let events = [
        "--set",
        "config.pushes=[{at: 5s, set: {services.till.endpoints.pay: [compute: 40ms]}}]",
        "--set",
        "deployments=[{service: till, at: 3s, change: {errors: 50%}}]",
    ];
    let without = found(&[]);
    assert!(!without.is_null());
    assert_eq!(found(&events), without);
}

/// Close to saturation, the backlog of a stable queue seems to grow in a few replications.
#[test]
fn no_value_that_misses_its_limit_is_called_met() {
    let model = "
run: {duration: 20s}
slo: {availability: 99%}
services: {db: {endpoints: {get: [{compute: {exponential: {mean: 20ms}}}]}}}
workloads: {u: {target: db.get, arrivals: {poisson: {rate: 30/s}}}}
";
    let found = ask(model, "capacity", "--points  0", 0);
    let growth = &found["objectives"][1];
    assert_eq!(growth["objective"], "growth");
    let loads = found["cases"][0]["loads"].as_array().unwrap().iter();
    let met = Vec::from_iter(loads.filter(|load| load["verdict"] == "met"));
    assert!(!met.is_empty());
    for load in met {
        let value = &load["objectives"][1]["value"]["mean"];
        assert!(value.as_f64() <= growth["target"].as_f64(), "{load}");
    }
}
