//! The figures in the table of fixes, and its use by `weakest`.

use crate::fixtures::fix_table::{SURGE, each, names};
use crate::support::{ask, assert_near};
use serde_json::json;

#[test]
fn the_table_and_the_border_follow_from_the_rate_limit() {
    let table = &ask(SURGE, "explain", "--verbose", 0)["search"]["table"];
    // The step to 60, to 100, and from 30 to 90.
    for (column, lost) in [20.0 / 80.0, 60.0 / 120.0, 50.0 / 120.0]
        .into_iter()
        .enumerate()
    {
        assert_near(&table["today"][column]["lost_work"]["mean"], lost, 0.02);
    }
    let border = &table["border"];
    for (at, size) in each(&border["sizes"]).enumerate() {
        assert_near(
            &border["today"][at],
            40.0 / (20.0 + 40.0 * size.as_f64().unwrap()),
            0.1,
        );
        assert!(border["fixed"][at].as_f64() > border["today"][at].as_f64());
    }
}

#[test]
fn a_fix_of_a_tipping_point_neither_outwaits_its_test_nor_loses_messages() {
    let first = |model| ask(model, "weakest", "--max-faults  1", 0)["tipping"]["points"][0].clone();
    assert_eq!(
        first(include_str!("cures/deep_probe.yaml"))["fix"]["settings"],
        json!({"services.web.discovery.kubernetes.readiness.endpoint": "null"})
    );
    // A timeout would use up all five deliveries.
    let point = first(include_str!("cures/few_deliveries.yaml"));
    assert!(
        point.is_object() && !point["fix"].to_string().contains("{timeout:"),
        "{point}"
    );
}

#[test]
fn the_fix_of_a_retry_limit_has_the_key_that_the_diagnosis_names() {
    let model = include_str!("cures/retry_limit.yaml");
    let found = ask(model, "explain", "", 0);
    let budget = each(&found["diagnosis"]["incidents"][0]["limits"])
        .find(|limit| limit["key"].as_str().unwrap().starts_with("retry.budget"));
    assert_eq!(budget.unwrap()["known_as"], "http.maxRetries");
    assert!(
        each(&found["cures"]).any(|fix| fix["library"].to_string().contains("maxRetries: ")),
        "{:#}",
        found["cures"]
    );
}

#[test]
fn a_change_whose_runs_explode_keeps_its_row() {
    let steps = "[{repeat: {times: 2000, steps: [wait: 1us]}}]";
    let options = format!("--with  loop: services.api.endpoints.get={steps}");
    let declined = &ask(SURGE, "explain", &options, 0)["search"]["declined"];
    assert_eq!(names(declined), ["loop"]);
    assert!(declined[0]["objection"].is_string() && declined[0]["results"] == json!([]));
}
