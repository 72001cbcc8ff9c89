//! `compare --setting` and its record, against shares that follow from the lengths of the faults.

use crate::support::{folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use std::process::Command;

/// `vendor` is down for a quarter of the run, and `pay` for a tenth.
const PAY: &str = "
run: {duration: 20s, replications: 2}
slo: {availability: 95%}
policies: {p: [timeout: 100ms]}
services:
  pay: {workers: 50, endpoints: {send: [{call: vendor.check, policy: p}]}}
  vendor: {workers: 50, endpoints: {check: [compute: 1ms]}}
  second: {workers: 50, endpoints: {check: [compute: 1ms]}}
workloads: {users: {target: pay.send, arrivals: {deterministic: {rate: 50/s}}}}
scenarios:
  vendor down: {faults: [{at: 5s, for: 5s, crash: {service: vendor}}]}
  pay down: {faults: [{at: 5s, for: 2s, crash: {service: pay}}]}
  failover: {set: {policies.p.fallback: {call: second.check, degraded: false}}}
  larger: {set: {services.vendor.instances: 2}}
  manual: {set: {deployments: [{service: pay, at: 2s, change: {errors: 50%}, rollback: {after: 10s}}]}}
  quick: {set: {deployments: [{service: pay, at: 2s, change: {errors: 50%}, rollback: {after: 2s}}]}}
";

fn compare(model: &str, flags: &str, code: i32) -> (String, String) {
    let args = Vec::from_iter(["compare", "m.yaml"].into_iter().chain(flags.split('|')));
    stormglass(folder(&[("m.yaml", model)]).path(), &args, code)
}

fn result(model: &str, flags: &str) -> Value {
    serde_json::from_str(&compare(model, &format!("{flags}|--format|json"), 0).0).unwrap()
}

fn names(list: &Value) -> Vec<&str> {
    let all = list.as_array().unwrap().iter();
    all.map(|entry| entry["name"].as_str().unwrap()).collect()
}

fn availability(result: &Value, row: usize, setting: &str) -> f64 {
    let metrics = &result["by_scenario"]["scenarios"][row]["metrics"];
    metrics[setting]["users.availability"]["mean"]
        .as_f64()
        .unwrap()
}

#[test]
fn only_what_is_named_is_compared_and_the_normal_day_is_there() {
    let found = result(PAY, "--setting|failover|--scenario|vendor down");
    assert_eq!(
        names(&found["by_scenario"]["scenarios"]),
        ["no fault", "vendor down"]
    );
    assert_eq!(names(&found["by_scenario"]["settings"]), ["failover", "m"]);
    assert_eq!(found["context"]["added"], json!([]));
    assert!((availability(&found, 1, "m") - 0.75).abs() < 0.003);
    let all = result(PAY, "--setting|larger|--setting|manual|--scenario|pay down");
    assert_eq!(
        names(&all["context"]["settings"]),
        ["m", "larger", "manual"]
    );
}

#[test]
fn the_row_without_a_fault_leaves_out_those_of_the_model() {
    let model = format!("{PAY}faults: [{{at: 0s, for: 4s, crash: {{service: pay}}}}]");
    for flags in [
        "--setting|larger",
        "--scenario|larger|--scenario|no fault|--scenario|as written",
    ] {
        let found = result(&model, flags);
        assert_eq!(
            names(&found["by_scenario"]["scenarios"]),
            ["no fault", "as written"]
        );
        assert_eq!(availability(&found, 0, "m"), 1.0);
        assert!((availability(&found, 1, "m") - 0.8).abs() < 0.003);
    }
}

#[test]
fn designs_of_a_rollout_are_compared_with_each_other() {
    let found = result(PAY, "--setting|manual|--setting|quick");
    assert_eq!(
        names(&found["by_scenario"]["settings"]),
        ["quick", "manual"]
    );
    assert_eq!(availability(&found, 0, "manual"), 1.0);
    // Half of the requests fail for 8 s more, of 20 s.
    let gain = availability(&found, 1, "quick") - availability(&found, 1, "manual");
    assert!((gain - 0.2).abs() < 0.03, "{gain}");
    let guessed = result(PAY, "--scenario|manual|--scenario|quick");
    let added = guessed["context"]["added"][0].as_str().unwrap();
    assert!(
        ["manual", "quick", "failover", "larger"]
            .iter()
            .all(|name| added.contains(name))
    );
}

#[test]
fn a_name_has_one_role_and_a_setting_hides_no_fault() {
    compare(PAY, "--setting|larger|--scenario|larger", 2);
    compare(PAY, "--setting|absent", 2);
    compare(PAY, "--setting|pay down|--scenario|vendor down", 2);
}

#[test]
fn the_command_of_a_record_repeats_it() {
    let flags = "--setting|failover|--with|it's slow: policies.p.timeout=2s|--scenario|vendor down|--seed|5|--replications|3|--load|2x";
    let first = result(PAY, flags);
    let command = first["context"]["command"].as_str().unwrap();
    let script = format!("printf '%s|' {command}");
    let words = Command::new("sh")
        .args(["-c", &script])
        .output()
        .unwrap()
        .stdout;
    let words = String::from_utf8(words).unwrap();
    let flags = words.strip_prefix("stormglass|compare|m.yaml|").unwrap();
    assert_eq!(result(PAY, flags.trim_end_matches('|')), first);
}

#[test]
fn a_scenario_that_separates_the_settings_has_a_chart() {
    let dir = folder(&[("m.yaml", PAY)]);
    let flags = "compare|m.yaml|--setting|failover|--setting|larger|--scenario|vendor down|--scenario|pay down|--out|o|--format|markdown";
    let (markdown, _) = stormglass(dir.path(), &Vec::from_iter(flags.split('|')), 0);
    let files = crate::support::names(&dir.path().join("o"));
    let charts = Vec::from_iter(files.iter().filter(|name| name.starts_with("settings")));
    assert_eq!(
        charts,
        ["settings-vendor-down.png", "settings-vendor-down.svg"]
    );
    stormglass(dir.path(), "report o", 0);
    let report = fs::read_to_string(dir.path().join("o/report.html")).unwrap();
    assert!(report.find("vendor down") < report.find("<section id=\"appendix\""));
    for key in [
        "policies.p.fallback: {call: second.check",
        "services.vendor.instances: 2",
        "`pay` is down",
    ] {
        assert!(markdown.contains(key), "{markdown}");
    }
    // In the diagram, `pay` calls only `vendor`.
    assert_eq!(markdown.matches("n1 --> n").count(), 1, "{markdown}");
}

#[test]
fn check_names_the_scenario_of_a_warning_and_strict_lets_it_pass() {
    let model = "
policies: {browser: [timeout: 1s], db: [timeout: 900ms]}
services:
  web: {workers: 10, endpoints: {get: [{call: db.get, policy: db}]}}
  db: {workers: 10, endpoints: {get: [compute: 5ms]}}
workloads: {users: {target: web.get, policy: browser, arrivals: {poisson: {rate: 10/s}}}}
scenarios:
  larger: {set: {services.db.workers: 20}}
  persistent: {set: {policies.db.retry: {attempts: 5}}}
";
    let [warning] = &warnings(model)[..] else {
        panic!("{:?}", warnings(model))
    };
    assert_eq!(warning["line"], 9);
    assert!(
        warning["message"]
            .as_str()
            .unwrap()
            .contains("`persistent`")
    );
}

/// 30/s would need 1.5 workers of `db`, 10/s need 0.5, and 25/s need 1.25.
#[test]
fn check_follows_the_load_through_a_limit_in_front() {
    let model = |rate: u32, call: &str| {
        format!("
policies: {{soft: [fallback]}}
services:
  app: {{workers: 500, endpoints: {{coupon: [{{call: tokens.get{call}}}, call: db.claim]}}}}
  tokens: {{admission: {{rate_limit: {{token_bucket: {{rate: {rate}/s, burst: 5}}}}}}, endpoints: {{get: []}}}}
  db: {{workers: 1, endpoints: {{claim: [compute: 50ms]}}}}
workloads: {{hunters: {{target: app.coupon, arrivals: {{poisson: {{rate: 30/s}}}}}}}}
")
    };
    for (rate, call, utilization) in [
        (10, "", None),
        (25, "", Some("1.2")),
        (10, ", optional: true", Some("1.5")),
        (10, ", policy: soft", Some("1.5")),
    ] {
        let all = warnings(&model(rate, call));
        let of_db = all
            .iter()
            .find(|own| own["key"].as_str().unwrap().starts_with("services.db"));
        let message = of_db.map(|own| own["message"].as_str().unwrap());
        assert_eq!(message.is_some(), utilization.is_some(), "{all:?}");
        assert!(
            message
                .zip(utilization)
                .is_none_or(|(text, figure)| text.contains(figure)),
            "{all:?}"
        );
    }
}

/// `--strict` passes if they are all of scenarios.
fn warnings(model: &str) -> Vec<Value> {
    let strict = model.contains("scenarios:").then_some("--strict");
    let args = Vec::from_iter(
        ["check", "m.yaml", "--format", "json"]
            .into_iter()
            .chain(strict),
    );
    let (text, _) = stormglass(folder(&[("m.yaml", model)]).path(), &args, 0);
    let found: Value = serde_json::from_str(&text).unwrap();
    found["files"][0]["warnings"].as_array().unwrap().clone()
}

/// Each of the two settings prevents the outage of one scenario.
#[test]
fn the_verdict_says_if_no_setting_meets_all_slos() {
    let model = PAY.replace("crash: {service: pay}", "crash: {instance: pay-1}")
        + "  twice: {set: {services.pay.instances: 4}}\n";
    let settings = "--setting|failover|--setting|twice|--scenario|vendor down";
    for (more, is_said) in [("", false), ("|--scenario|pay down", true)] {
        let (page, _) = compare(&model, &format!("{settings}{more}"), 0);
        let words = Vec::from_iter(page.split_whitespace()).join(" ");
        assert_eq!(
            words.contains("No setting meets all SLOs"),
            is_said,
            "{page}"
        );
    }
}
