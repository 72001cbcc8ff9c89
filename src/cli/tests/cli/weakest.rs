//! `stormglass weakest`: what it says, writes and refuses.

use crate::fixtures::weakest::{SMALL, sets, weakest};
use crate::support::{assert_fits_80_columns, assert_near, folder, names, stormglass};
use serde_json::Value;
use std::fs;

#[test]
fn the_scenarios_run_as_they_are_written() {
    let model = format!("{SMALL}faults: [{{at: 10s, for: 3s, pause: {{service: db}}}}]\n");
    let dir = folder(&[("m.yaml", &model)]);
    let args = "weakest m.yaml --set services.db.startup=5s --max-faults 1 --effort 0.05 --out out";
    assert_fits_80_columns(
        stormglass(dir.path(), args, 0)
            .0
            .split("To reproduce")
            .next()
            .unwrap(),
    );
    let out = dir.path().join("out");
    for file in ["model.patch", "weakest.csv", "weakest.png"] {
        assert!(names(&out).contains(&file.to_owned()), "{file}");
    }
    let read = |name| fs::read_to_string(out.join(name)).unwrap();
    fs::write(
        dir.path().join("kept.yaml"),
        model + &read("scenarios.yaml"),
    )
    .unwrap();
    let found: Value = serde_json::from_str(&read("weakest.json")).unwrap();
    let all = [
        "db bad push 50%",
        "db paused for 3s",
        "db restart",
        "db-1",
        "db-1 failing 50%",
    ];
    assert_eq!(
        sets(&found),
        [&all[..], &["db-1 silent", "db-1 slow x2", "users surge x2"]].concat()
    );
    for weakness in found["weaknesses"].as_array().unwrap() {
        let name = weakness["scenario"]["name"].as_str().unwrap();
        let args = [
            "run",
            "kept.yaml",
            "--format",
            "json",
            "--fail-on",
            "slo",
            "--scenario",
            name,
        ];
        stormglass(dir.path(), &args, 3);
    }
    stormglass(dir.path(), "report out", 0);
    assert!(read("report.html").contains("a guess"));
}

#[test]
fn a_model_that_is_broken_without_faults_says_so() {
    let broken = weakest(&SMALL.replace("compute: 8ms", "fail: 90%"), "");
    assert_eq!(broken["outcome"], "missed_without_faults");
    let weak = weakest(
        &SMALL.replace("compute: 8ms", "fail: 5%"),
        "--kinds refusing,surge",
    );
    assert_eq!(sets(&weak), ["db-1"]);
    assert!(
        weak["warnings"][0]
            .as_str()
            .unwrap()
            .contains("missed without faults")
    );
}

#[test]
fn wrong_rates_and_an_empty_catalogue_are_refused() {
    let dir = folder(&[("m.yaml", SMALL)]);
    for (options, expected) in [
        (
            "--set failure_rates.services.bd.restart=none",
            "did you mean `db`",
        ),
        ("--set failure_rates.instance.mtbf=9d", "`refusing`"),
        (
            "--set failure_rates.surge=none --kinds surge",
            "no faults to try",
        ),
        ("--kinds crash", "`refusing`"),
        ("--effort 0", "--effort"),
    ] {
        let (_, error) = stormglass(dir.path(), &format!("weakest m.yaml {options}"), 2);
        assert!(error.contains(expected), "{error}");
    }
}

/// Each of two instances is down for 1 of 1,000 parts of the year, and takes half of the requests with it.
#[test]
fn a_fault_of_each_instance_counts_for_each() {
    let model = SMALL.replace("workers: 1,", "instances: 2, workers: 1,")
        + "faults: [{mtbf: 999h, mttr: 1h, each: instance, errors: {service: db, ratio: 100%}}]";
    let found = weakest(&model, "--kinds own --max-faults 1");
    assert_eq!(sets(&found), ["db-1 failing 100%", "db-2 failing 100%"]);
    assert_near(&found["bad_minutes_per_year"], 525.6, 0.05);
}

/// Half of the requests fail, and 1 % may.
#[test]
fn an_obvious_weakness_has_a_short_scenario_with_the_same_figures() {
    let found = weakest(SMALL, "--kinds failing --max-faults 1");
    let first = &found["weaknesses"][0];
    let dir = folder(&[(
        "m.yaml",
        &format!("{SMALL}{}", found["scenarios"].as_str().unwrap()),
    )]);
    let name = first["scenario"]["name"].as_str().unwrap();
    let args = ["run", "m.yaml", "--format", "json", "--scenario", name];
    let run: Value = serde_json::from_str(&stormglass(dir.path(), &args, 0).0).unwrap();
    let shown = &first["objectives"][0]["value"]["mean"];
    assert_eq!(&run["workloads"]["users"]["availability"]["mean"], shown);
    assert_near(shown, 0.5, 0.2);
    assert!(run["simulated_s"].as_f64() < found["measured_s"].as_f64());
}
