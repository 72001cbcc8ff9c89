//! `decisions` and error budgets, against figures that follow from the lengths of the faults.

use crate::support::{ask, assert_near, folder, names, read, stormglass};
use serde_json::Value;

const PAY: &str = "
run: {duration: 30s, replications: 3}
slo: {availability: 99.9%, period: 30d}
policies: {p: [timeout: 100ms]}
services:
  pay: {workers: 50, endpoints: {send: [{call: vendor.check, policy: p}]}}
  vendor: {workers: 50, endpoints: {check: [compute: 1ms]}}
  second: {workers: 50, endpoints: {check: [compute: 1ms]}}
workloads: {users: {target: pay.send, arrivals: {deterministic: {rate: 200/s}}}}
scenarios:
  vendor down: {frequency: 4/month, faults: [{at: 5s, for: 5s, crash: {service: vendor}}]}
  pay down: {frequency: 73/year, faults: [{at: 5s, for: 2s, crash: {service: pay}}]}
decisions:
  vendor:
    question: Do we need a second vendor?
    today: one
    options:
      two: {policies.p.fallback: {call: second.check, degraded: false}}
  size:
    question: How large should pay be?
    options:
      two: {services.pay.instances: 2}
    scenarios: [pay down]
";

/// The seconds of an outage that 99.9 % allow in 30 days.
const BUDGET_S: f64 = 2592.0;

fn listed<'a>(list: &'a Value, key: &str) -> Vec<&'a str> {
    let all = list.as_array().unwrap().iter();
    all.map(|entry| entry[key].as_str().unwrap()).collect()
}

fn budget(result: &Value) -> &Value {
    let last = result["consequences"]["rows"].as_array().unwrap().last();
    let last = last.filter(|row| row["subject"] == "budget");
    &last.unwrap()["cells"]
}

#[test]
fn the_error_budget_has_each_scenario_as_often_as_it_happens() {
    let found = ask(PAY, "compare", "--decision  vendor", 0);
    assert_eq!(
        listed(&found["consequences"]["settings"], "name"),
        ["two", "one"]
    );
    // 73 a year are 6 in 30 days.
    assert_near(&budget(&found)[0]["value"], 6.0 * 2.0 / BUDGET_S, 0.01);
    assert_near(
        &budget(&found)[1]["value"],
        (4.0 * 5.0 + 6.0 * 2.0) / BUDGET_S,
        0.01,
    );

    let often = ask(
        &PAY.replace("4/month", "20/day"),
        "compare",
        "--decision  vendor",
        0,
    );
    assert_near(
        &budget(&often)[1]["value"],
        (600.0 * 5.0 + 6.0 * 2.0) / BUDGET_S,
        0.01,
    );
    assert_eq!(listed(budget(&often), "verdict"), ["met", "missed"]);
}

#[test]
fn a_budget_is_not_met_if_an_outage_outlasts_its_run() {
    let model = PAY.replace("at: 5s, for: 5s,", "at: 5s,");
    let found = ask(&model, "compare", "--decision  vendor", 0);
    assert_eq!(listed(budget(&found), "verdict"), ["met", "unclear"]);
    assert_near(
        &budget(&found)[1]["value"],
        (4.0 * 25.0 + 6.0 * 2.0) / BUDGET_S,
        0.01,
    );
    assert_eq!(budget(&found)[1]["recovered"], 0.0);
}

#[test]
fn without_flags_all_decisions_are_answered_as_each_is_alone() {
    let all = ask(PAY, "compare", "", 0);
    let alone =
        ["vendor", "size"].map(|name| ask(PAY, "compare", &format!("--decision  {name}"), 0));
    for (at, own) in alone.iter().enumerate() {
        assert_eq!(all["decisions"][at]["consequences"], own["consequences"]);
    }
    assert_eq!(
        listed(&alone[0]["by_scenario"]["scenarios"], "name"),
        ["no fault", "vendor down", "pay down"]
    );
    assert_eq!(
        listed(&alone[1]["by_scenario"]["scenarios"], "name"),
        ["no fault", "pay down"]
    );
}

#[test]
fn flags_that_state_a_decision_give_its_figures() {
    let stated = ask(PAY, "compare", "--decision  vendor", 0);
    let flagged = ask(PAY, "compare", "--setting  vendor.two  --scenario  all", 0);
    assert_eq!(
        stated["consequences"]["rows"],
        flagged["consequences"]["rows"]
    );
}

#[test]
fn a_stored_result_of_several_decisions_has_the_files_and_the_record_of_each() {
    let dir = folder(&[("m.yaml", PAY)]);
    stormglass(dir.path(), "compare m.yaml --out o", 0);
    stormglass(dir.path(), "report o", 0);
    let files = names(&dir.path().join("o"));
    for name in ["vendor-consequences.csv", "size-consequences.csv"] {
        assert!(files.iter().any(|it| it == name), "{files:?}");
    }
    let report = read(&dir, "o/report.html");
    assert!(
        report.contains("Do we need a second vendor?")
            && report.contains("How large should pay be?")
    );
}

#[test]
fn a_mistake_in_a_decision_is_named_with_its_line() {
    for (right, wrong, line) in [
        ("scenarios: [pay down]", "scenarios: [pay dwon]", 23),
        ("services.pay.instances: 2", "services.pya.instances: 2", 22),
        ("today: one", "today: two", 18),
        ("4/month", "4/fortnight", 11),
        ("    question: How large should pay be?\n", "", 19),
    ] {
        let dir = folder(&[("m.yaml", &PAY.replace(right, wrong))]);
        for command in ["check m.yaml", "compare m.yaml"] {
            let (out, errors) = stormglass(dir.path(), command, 2);
            let text = out + &errors;
            assert!(text.contains(&format!("m.yaml:{line}:")), "{text}");
        }
    }
    let (_, errors) = stormglass(
        folder(&[("m.yaml", PAY)]).path(),
        "compare m.yaml --decision absent",
        2,
    );
    assert!(errors.contains("`vendor`, `size`"), "{errors}");
}
