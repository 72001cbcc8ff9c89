//! `stormglass tune`: what it says, writes and refuses.

use crate::fixtures::tune::{EVEN, FEWEST, INSTANCES, each, project, tune};
use crate::support::{assert_fits_80_columns, names, stormglass};
use serde_json::json;
use std::fs;

/// With the option, each request would take longer than the SLO allows, however many instances there are.
#[test]
fn an_option_of_a_decision_is_no_condition_that_must_be_met() {
    let decision = "decisions: {code: {question: 'Which code?', options: {slow: {run.work: 3}}}}";
    let found = tune(&format!("{EVEN}{decision}"), INSTANCES, FEWEST);
    assert_eq!(found["settings"], json!({"services.api.instances": 3}));
}

#[test]
fn a_goal_that_is_a_metric_has_one_row() {
    let found = tune(
        &EVEN.replace("instances: 8", "instances: 2"),
        INSTANCES,
        "--minimize users.latency.p99",
    );
    let rows = found["consequences"]["rows"].as_array().unwrap().iter();
    let of_goal = rows.filter(|row| row["metric"] == "users.latency.p99");
    assert_eq!(of_goal.count(), 1);
}

#[test]
fn if_nothing_meets_the_objectives_the_nearest_is_named() {
    let space = "set: {services.api.instances: 1}\nvary: {services.api.workers: [1, 2]}";
    let dir = project(EVEN, space);
    let (page, _) = stormglass(dir.path(), "tune e.yaml --minimize cost", 0);
    assert!(
        page.contains("nothing meets the SLOs; nearest is workers 2"),
        "{page}"
    );
    assert!(
        page.contains("misses users p99") && page.contains("(highest)"),
        "{page}"
    );
    let found = tune(EVEN, space, "--minimize cost");
    assert_eq!(
        (&found["outcome"], &found["settings"]),
        (&json!("nothing_meets"), &json!({}))
    );
    assert_eq!(
        found["nearest"]["settings"],
        json!({"services.api.workers": 2})
    );
}

/// 30 ms are both slower and more expensive than 20 ms, and 150 ms miss the objective.
#[test]
fn a_front_has_only_settings_that_hold_and_are_not_beaten() {
    let time = "services.api.endpoints.get.0.compute";
    let space = format!(
        "sampling: zip\nvary: {{{time}: [10ms, 20ms, 30ms, 60ms, 150ms], services.api.price: [9, 3, 4, 2, 1]}}"
    );
    let goals = "--minimize cost --minimize users.latency.p99";
    let found = tune(EVEN, &space, goals);
    assert_eq!(each(&found["front"], time), json!(["60ms", "20ms", "10ms"]));
    assert_eq!(found["settings"][time], "20ms");
    let dir = project(EVEN, &space);
    stormglass(dir.path(), &format!("tune e.yaml {goals} --out out"), 0);
    assert!(names(&dir.path().join("out")).contains(&"front.svg".to_owned()));
}

#[test]
fn constraints_and_invalid_models_leave_settings_out() {
    let space = "vary: {services.api.instances: [0, 3, 4, 5]}\nconstraints: ['services.api.instances != 3']";
    let found = tune(EVEN, space, FEWEST);
    assert_eq!(
        each(&found["tried"], "services.api.instances"),
        json!([4, 5])
    );
    assert!(found["warnings"].to_string().contains("invalid model (1)"));
}

#[test]
fn the_folder_has_a_patch_and_a_report() {
    let dir = project(EVEN, INSTANCES);
    let (page, _) = stormglass(dir.path(), &format!("tune e.yaml {FEWEST} --out out"), 0);
    assert_fits_80_columns(&page);
    assert!(
        page.contains("m.yaml --set services.api.instances=3"),
        "{page}"
    );
    assert!(!page.contains("may lie beyond"), "{page}");
    let out = dir.path().join("out");
    let patch = fs::read_to_string(out.join("model.patch")).unwrap();
    assert!(
        patch.contains("+    instances: 3      # to be safe"),
        "{patch}"
    );
    stormglass(dir.path(), "report out", 0);
    assert!(
        fs::read_to_string(out.join("report.html"))
            .unwrap()
            .contains("Instances 3")
    );
}

#[test]
fn what_cannot_be_tuned_is_refused() {
    let balancers = "vary: {services.api.balancer: [random, round_robin]}";
    let never = format!("{INSTANCES}\nconstraints: ['services.api.instances > 9']");
    for (space, options, part) in [
        (INSTANCES, "", "--minimize"),
        (INSTANCES, "--minimize users.latency.p98", "did you mean"),
        (INSTANCES, "--minimize run.duration", "does not vary"),
        (INSTANCES, "--minimize cost --maximize cost", "twice"),
        (
            INSTANCES,
            "--minimize a --minimize b --maximize c",
            "one or two",
        ),
        (balancers, "--minimize services.api.balancer", "not numbers"),
        (
            "vary: {services.api.wrokers: [1, 2]}",
            "--minimize cost",
            "`workers`",
        ),
        (
            "vary: {services.api.balancer: [random, round_robbin]}",
            "--minimize cost",
            "`round_robin`",
        ),
        (&never, "--minimize cost", "constraints"),
    ] {
        let (_, error) = stormglass(
            project(EVEN, space).path(),
            &format!("tune e.yaml {options}"),
            2,
        );
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn a_model_without_policies_is_refused() {
    stormglass(project(EVEN, INSTANCES).path(), "tune m.yaml", 2);
}
