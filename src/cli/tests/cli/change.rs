//! `stormglass compare --under-faults`.

use crate::support::{folder, names, stormglass};
use serde_json::Value;
use std::fs;

/// Requests are evenly spaced. A fault takes two thirds of the measured time.
const SHOP: &str = "\
run: {duration: 20s, warmup: 2s}
policies: {mail: [{fallback: {}}, {timeout: 100ms}]}
services:
  api: {workers: 64, endpoints: {buy: [{compute: 10ms}, {call: mail.send, policy: mail}]}}
  mail: {workers: 8, endpoints: {send: [{compute: 5ms}]}}
workloads:
  users: {target: api.buy, arrivals: {deterministic: {rate: 200/s}}}
";
const FALLBACK: &str = "{fallback: {}}, ";

fn verdict(old: &str, new: &str, code: i32) -> Value {
    let dir = folder(&[("old.yaml", old), ("new.yaml", new)]);
    let args = "compare old.yaml new.yaml --under-faults --format json";
    serde_json::from_str(&stormglass(dir.path(), args, code).0).unwrap()
}

fn case<'v>(verdict: &'v Value, name: &str) -> &'v Value {
    let mut cases = verdict["cases"].as_array().unwrap().iter();
    cases.find(|case| case["name"] == name).unwrap()
}

#[test]
fn a_removed_fallback_shows_only_under_faults() {
    let without = SHOP.replace(FALLBACK, "");
    let found = verdict(SHOP, &without, 3);
    assert_eq!(found["outcome"], "worse");
    assert_eq!(found["changes"].as_array().unwrap().len(), 1, "{found}");
    assert_eq!(case(&found, "calm")["outcome"], "same");
    let figure = &case(&found, "mail refusing")["figures"][0];
    assert_eq!(
        (&figure["metric"], &figure["old"]),
        (&"users.availability".into(), &1.0.into())
    );
    assert!(
        (figure["new"].as_f64().unwrap() - 1.0 / 3.0).abs() < 0.002,
        "{figure}"
    );
    assert_eq!(verdict(&without, SHOP, 0)["outcome"], "better");
}

#[test]
fn new_names_and_new_faults_are_no_regression() {
    let faults = "faults: [{at: 5s, for: 5s, crash: {service: api}}]\n";
    let new = SHOP.replace("mail", "post").replace("users", "buyers") + faults;
    let found = verdict(SHOP, &new, 0);
    assert_eq!(found["outcome"], "same");
    let figure = &case(&found, "the model's own faults")["figures"][0];
    assert!(figure["old"].as_f64().unwrap() < 0.8, "{figure}");
}

#[test]
fn a_workload_of_one_model_is_named() {
    let more = format!(
        "{SHOP}  robots: {{target: api.buy, arrivals: {{deterministic: {{rate: 1/s}}}}}}\n"
    );
    let dir = folder(&[("old.yaml", &more), ("new.yaml", SHOP)]);
    let args = "compare old.yaml new.yaml --under-faults --format markdown";
    let (text, _) = stormglass(dir.path(), args, 0);
    assert!(
        text.contains("`robots` is not judged: only the old model"),
        "{text}"
    );
}

#[test]
fn a_new_dependency_is_tried() {
    let new = SHOP.replace("{compute: 10ms},", "{compute: 10ms}, {call: tax.get},");
    let new = new.replace("workloads:", "  tax: {endpoints: {get: []}}\nworkloads:");
    let found = verdict(SHOP, &new, 3);
    assert_eq!(case(&found, "tax refusing")["outcome"], "worse");
}

/// Twice the load is 400 requests a second. One worker is enough for them at 0.1 ms each, but not at 4 ms.
#[test]
fn an_assumed_value_can_turn_the_verdict() {
    let old = "\
services: {api: {workers: 8, endpoints: {buy: [{compute: {assumed: 100us, between: [100us, 4ms]}}]}}}
workloads: {users: {target: api.buy, arrivals: {deterministic: {rate: 200/s}}}}
run: {duration: 20s, warmup: 2s}
";
    let found = verdict(old, &old.replace("workers: 8", "workers: 1"), 0);
    assert_eq!(found["outcome"], "same");
    let other = &found["depends"][0];
    assert_eq!(
        (&other["value"], &other["outcome"]),
        (&"4ms".into(), &"worse".into())
    );
}

#[test]
fn markdown_fits_a_pull_request_and_the_folder_has_a_report() {
    let dir = folder(&[
        ("old.yaml", SHOP),
        ("<b>|.yaml", &SHOP.replace(FALLBACK, "")),
    ]);
    let args = "compare old.yaml <b>|.yaml --under-faults --format markdown --out o";
    let (text, _) = stormglass(dir.path(), args, 3);
    assert!(
        text.starts_with(r"**✗ \<b\>\| against old: worse in"),
        "{text}"
    );
    assert!(
        text.contains("| mail refusing | worse | availability of users | 100 % | 33.3 % |"),
        "{text}"
    );
    assert!(text.lines().count() < 18, "{text}");
    let out = dir.path().join("o");
    assert_eq!(
        names(&out),
        [
            "change.csv",
            "change.json",
            "change.md",
            "change.png",
            "change.svg"
        ]
    );
    assert_eq!(fs::read_to_string(out.join("change.md")).unwrap(), text);
    stormglass(dir.path(), "report o", 0);

    let (text, _) = stormglass(
        dir.path(),
        "compare old.yaml --with services.mail.workers=9 --format markdown",
        0,
    );
    assert!(
        text.contains("\n| old | 1 |") && text.contains("\n| B | 1 |"),
        "{text}"
    );
    let (_, error) = stormglass(
        dir.path(),
        "compare old.yaml --under-faults --with name=a --with name=b",
        2,
    );
    assert!(error.contains("one change"), "{error}");
}
