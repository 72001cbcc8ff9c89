//! Choices whose right answer is plain from their figures: the first fix is the one that a user would take.

use crate::fixtures::choices::{each, total};
use crate::support::ask;
use serde_json::json;

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("choices/", $name, ".yaml"))
    };
}

#[test]
fn a_change_that_meets_the_slo_is_a_fix_however_late_its_responses_are() {
    let args = "--with  real: policies.send.new={timeout: 1s}";
    let result = ask(model!("slo_meeting_fix_refused"), "explain", args, 0);
    assert_eq!(result["cures"][0]["name"], "real");
}

#[test]
fn a_fix_may_lose_the_messages_that_the_slo_allows() {
    let args = "--with  drops: queues.notes.when_full=drop_oldest";
    let result = ask(model!("unread_queue_made_larger"), "explain", args, 0);
    let drops = json!({"queues.notes.when_full": "drop_oldest"});
    assert!(each(&result["cures"], "settings").contains(&drops));
}

#[test]
fn messages_with_an_slo_are_ranked_by_it() {
    let path = "services.worker.endpoints.run.0.compute";
    let args = format!("--with  a: {path}=1ms  --with  b: {path}=20ms");
    let result = ask(model!("late_limit_ignores_delay_slo"), "explain", &args, 0);
    assert_eq!(each(&result["cures"], "name")[..2], ["a", "b"]);
    let cures = &result["cures"];
    assert!(total(&cures[0], "shortfall") <= total(&cures[1], "shortfall"));
    assert!(
        cures[1]["behind"]["evidence"]["metric"]
            .as_str()
            .unwrap()
            .starts_with("queues.jobs.")
    );
}

#[test]
fn a_change_that_puts_the_failure_off_is_no_fix() {
    let args = "--with  longer: services.app.endpoints.get.0.cache.ttl=10m";
    let result = ask(model!("fix_outlasts_the_run"), "explain", args, 0);
    assert!(each(&result["cures"], "ids").contains(&json!(["set:cache.coalesce"])));
    assert_eq!(each(&result["search"]["declined"], "name"), ["longer"]);
}

#[test]
fn a_call_that_may_write_is_not_skipped() {
    let hides = |args| {
        let result = ask(model!("fix_skips_payment"), "explain", args, 0);
        [&result["cures"], &result["search"]["reworks"]]
            .iter()
            .any(|fixes| each(fixes, "hides").contains(&json!(true)))
    };
    assert!(!hides(""));
    assert!(hides("--set  services.bank.endpoint_kinds={charge: read}"));
}

#[test]
fn a_deliberate_exit_is_traced_to_its_call_and_stays() {
    let result = ask(model!("deliberate_exit_removed"), "explain", "", 0);
    assert_eq!(result["cures"][0]["ids"], json!(["raise:timeout"]));
    assert_eq!(result["search"]["reworks"], json!([]));
    let cause = &result["diagnosis"]["incidents"][0]["root_causes"][0];
    assert!(
        cause["words"].as_str().unwrap().contains("`store.lease`"),
        "{cause}"
    );
}

#[test]
fn a_scenario_that_cannot_run_is_left_out_by_name() {
    let result = ask(model!("one_scenario_stops_all"), "explain", "", 0);
    assert!(each(&result["cures"], "name").contains(&json!("more")));
    assert!(
        result["search"]["warnings"]
            .to_string()
            .contains("`real library`")
    );
}
