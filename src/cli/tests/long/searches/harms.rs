//! No search overlooks a loss of users. Each model in `cli/harms/` has one that its figures hide.

use crate::support::{NO_RANKING, ask, assert_near};
use serde_json::{Value, json};

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("../../cli/harms/", $name, ".yaml"))
    };
}

#[test]
fn a_standby_survives_the_loss_of_a_zone() {
    let size = ask(model!("standby"), "size", "--survive  zone", 0);
    assert_eq!(
        (&size["outcome"], &size["today"]["holds"]),
        (&json!("found"), &json!(true))
    );
}

#[test]
fn a_patch_has_the_advice_and_nothing_else() {
    let patch = ask(model!("alias"), "size", "", 0)["patch"].clone();
    assert!(
        patch.as_str().unwrap().contains("+    instances: "),
        "{patch}"
    );
    let errors = "--set  faults=[{at: 2s, for: 5s, errors: {service: api, ratio: 10%}}]";
    // No number of instances helps against errors, but a retry does.
    let remedy = &ask(model!("alias"), "size", errors, 0)["remedy"];
    let patch = remedy["patch"].as_str().unwrap();
    assert!(
        patch.contains("retry") && !patch.contains("faults"),
        "{remedy}"
    );
}

#[test]
fn size_and_weakest_take_a_model_without_objectives() {
    let model = model!("surge").replace("slo:", "#");
    // 40/s x 0.1 s keep 4 workers busy: 2 instances have no more.
    assert_eq!(
        ask(&model, "size", "", 0)["settings"]["services.ocr.instances"],
        3
    );
    let weakest = ask(&model, "weakest", "--kinds  surge  --max-faults  1", 0);
    assert_eq!(weakest["weaknesses"][0]["name"], "users surge x2");
    assert_eq!(weakest["budget_minutes_per_year"], Value::Null);
}

#[test]
fn each_workload_has_its_own_budget() {
    let weakest = ask(model!("buyers"), "weakest", "", 0);
    assert_eq!(weakest["workload"], "buyers");
    assert_near(
        &weakest["bad_minutes_per_year"],
        525_600.0 * 4.0 / 724.0,
        0.01,
    );
    assert_near(
        &weakest["weaknesses"][0]["budget_share"],
        4.0 / 724.0 / 0.001,
        0.01,
    );
    assert_eq!(weakest["budgets"][1]["bad_minutes_per_year"], 0.0);
}

#[test]
fn a_backlog_takes_as_long_to_drain_as_it_had_to_grow() {
    let weakest = ask(
        model!("surge"),
        "weakest",
        "--kinds  surge  --max-faults  1",
        0,
    );
    assert_near(&weakest["weaknesses"][0]["recovery_s"], 1800.0, 0.2);
    assert_near(&weakest["bad_minutes_per_year"], 365.0 / 90.0 * 60.0, 0.1);
}

#[test]
fn failures_with_everything_up_are_bad_minutes() {
    let available =
        ask(model!("peak"), "run", "", 0)["workloads"]["users"]["availability"]["mean"].clone();
    let weakest = ask(
        model!("peak"),
        "weakest",
        "--kinds  restart  --max-faults  1",
        0,
    );
    let expected = 525_600.0 * (1.0 - available.as_f64().unwrap());
    assert_near(
        &weakest["budgets"][0]["calm_minutes_per_year"],
        expected,
        0.01,
    );
    assert!(weakest["bad_minutes_per_year"].as_f64() >= Some(expected * 0.99));
}

#[test]
fn a_review_sees_degraded_answers_and_starved_queues() {
    let holds = |review: &Value| {
        let cells = review["loads"][0]["cells"].as_array().unwrap().iter();
        Value::from_iter(cells.map(|it| json!([it["case"], it["holds"]])))
    };
    let review = ask(model!("fallback"), "review", "--effort  0.1", 0);
    let expected = json!([
        ["all_up", true],
        ["instance", false],
        ["node", false],
        ["zone", false],
        ["deployment", true]
    ]);
    assert_eq!(holds(&review), expected);
    let patch = review["patch"].as_str().unwrap_or_default();
    assert!(!patch.contains("deployments"), "{patch}");
    let args = format!("--load  6/s  --effort  0.05  {NO_RANKING}");
    let review = ask(model!("clips"), "review", &args, 0);
    assert_eq!(holds(&review)[1], json!(["instance", false]));
    assert_near(
        &review["headroom"]["capacity"]["cases"][0]["capacity"],
        9.0,
        0.1,
    );
}

/// The name of the worst case of a change that is worse, the metric that decides it, and what was not judged.
fn worst(model: &str, change: &str) -> (String, String, String) {
    let args = format!("--with  {change}  --under-faults  --max-replications  8");
    let change = ask(model, "compare", &args, 3);
    let (case, text) = (&change["cases"][0], |it: &Value| {
        it.as_str().unwrap().to_owned()
    });
    (
        text(&case["name"]),
        text(&case["figures"][0]["metric"]),
        change["not_judged"].to_string(),
    )
}

#[test]
fn plain_calls_are_worse_than_a_transaction() {
    let calls =
        "services.booking.endpoints.book=[{parallel: [[{call: seat.hold}], [{call: pay.charge}]]}]";
    assert_eq!(worst(model!("booking"), calls).1, "orders.wrong");
}

#[test]
fn dropped_messages_and_double_charges_are_worse() {
    for change in [
        "queues.jobs.max_deliveries=1",
        "services.pay.endpoints.charge.1.once=false",
    ] {
        assert_eq!(worst(model!("shipping"), change).1, "orders.wrong");
    }
}

#[test]
fn a_change_is_judged_without_a_zone_and_in_a_restart() {
    assert!(
        worst(model!("zones"), "services.stock.zones=[a]")
            .0
            .starts_with("zone a")
    );
    let (case, _, not_judged) = worst(model!("pre_stop"), "services.api.shutdown.pre_stop=0s");
    assert_eq!(case, "api restart");
    assert!(
        not_judged.contains("the loss of a node or a zone"),
        "{not_judged}"
    );
}
