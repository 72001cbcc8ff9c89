//! `stormglass compare --under-faults`.

use crate::support::{ask, folder, names, stormglass};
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
        // Requests fail for 20 of 30 s, and the one at the last instant counts, too.
        text.contains("| mail refusing | availability of users | ! 33.4 % | 100 % |"),
        "{text}"
    );
    assert!(text.lines().count() < 20, "{text}");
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
    assert!(text.contains("\n| cores of mail | 8 | 9 |"), "{text}");
    let (_, error) = stormglass(
        dir.path(),
        "compare old.yaml --under-faults --with name=a --with name=b",
        2,
    );
    assert!(error.contains("one change"), "{error}");
}

#[test]
fn a_change_that_gives_weakest_a_new_weakness_is_worse() {
    let model = "\
run: {duration: 30s, warmup: 2s}
slo: {availability: 90%}
services:
  api:
    instances: 2
    discovery: {health_check: {interval: 1s, timeout: 300ms, unhealthy: 1}}
    endpoints: {buy: [{compute: 10ms}]}
workloads: {users: {target: api.buy, arrivals: {deterministic: {rate: 10/s}}}}
";
    let change = "services.api.discovery=static";
    let weaknesses = |set: &str| {
        let options = format!("--kinds  refusing  --max-faults  1  --effort  0.1  {set}");
        let found = ask(model, "weakest", &options, 0);
        let all = found["weaknesses"].as_array().unwrap().iter();
        Vec::from_iter(all.map(|weakness| weakness["name"].as_str().unwrap().to_owned()))
    };
    // Without the health check, half of the requests go to the lost instance.
    let fault = "api-1 refusing".to_owned();
    assert!(!weaknesses("").contains(&fault));
    assert!(weaknesses(&format!("--set  {change}")).contains(&fault));
    let found = ask(
        model,
        "compare",
        &format!("--with  {change}  --under-faults"),
        3,
    );
    assert_eq!(case(&found, &fault)["outcome"], "worse");
}
