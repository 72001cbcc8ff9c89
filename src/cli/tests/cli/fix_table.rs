//! The one test of a fix: the file that repeats it, its chart, and the user's own changes.

use crate::fixtures::fix_table::{SURGE, each, names};
use crate::support::{ask, assert_near, folder, stormglass};
use serde_json::Value;
use std::fs;

#[test]
fn the_written_model_repeats_every_cell() {
    let dir = folder(&[("m.yaml", &SURGE.replace("deterministic", "poisson"))]);
    stormglass(
        dir.path(),
        "explain m.yaml --verbose --seed 5 --load 50/s --out out",
        0,
    );
    assert!(dir.path().join("out/where_it_holds.png").exists());
    let explained: Value =
        serde_json::from_slice(&fs::read(dir.path().join("out/explanation.json")).unwrap())
            .unwrap();
    let (compared, _) = stormglass(
        dir.path(),
        "compare out/today.yaml --scenario all --format json",
        0,
    );
    let compared: Value = serde_json::from_str(&compared).unwrap();
    let fixes =
        each(&explained["cures"]).map(|fix| (format!("fix {}", fix["rank"]), &fix["results"]));
    for (name, row) in fixes.chain([("today".to_owned(), &explained["search"]["table"]["today"])]) {
        for column in 0..3 {
            let again =
                &compared["by_scenario"]["scenarios"][column]["metrics"][&name]["u.lost_work"];
            let [first, again] =
                [&row[column]["lost_work"], again].map(|cell| cell["mean"].as_f64().unwrap());
            assert!(
                (first - again).abs() < 1e-9,
                "{name}, {column}: {first}, {again}"
            );
        }
    }
}

/// A limit of r admits (20 + min(r, 60)) of 80 requests.
#[test]
fn the_users_changes_are_ranked_with_the_fixes_or_declined() {
    let rate = "services.api.admission.rate_limit.token_bucket.rate";
    let model = format!(
        "{SURGE}scenarios:\n  ample: {{set: {{{rate}: 500/s}}}}\n  sale: {{set: {{run.load: 2x}}}}\n"
    );
    let found = ask(
        &model,
        "explain",
        &format!("--with  less: {rate}=30/s  --with  more: {rate}=55/s"),
        0,
    );
    assert_eq!(names(&found["cures"]), ["ample", "more"]);
    assert_eq!(names(&found["search"]["declined"]), ["less"]);
    let more = each(&found["cures"]).last().unwrap();
    for (fix, share) in [
        (more, 75.0 / 80.0),
        (&found["search"]["declined"][0], 50.0 / 80.0),
    ] {
        let slo = &fix["results"][0]["slos"][0];
        assert_eq!(slo["verdict"], "missed");
        assert_near(&slo["value"]["mean"], share, 0.01);
    }
}

#[test]
fn a_change_that_cannot_be_a_fix_is_refused() {
    let dir = folder(&[("m.yaml", SURGE)]);
    for (options, named) in [
        (&["--with", "run.load=2x"][..], "run.load"),
        (&["--with", "services.api.wrokers=2"], "wrokers"),
        (
            &[
                "--with",
                "a: services.api.workers=2",
                "--with",
                "a: services.api.workers=3",
            ],
            "`a`",
        ),
        (
            &["--with", "services.api.workers=2", "--no-fixes"],
            "--no-fixes",
        ),
    ] {
        let (_, error) = stormglass(dir.path(), &[&["explain", "m.yaml"], options].concat(), 2);
        assert!(error.contains(named), "{error}");
    }
}

/// Both settings meet the SLO. Two more instances at 10 cost less than the one at 100 that a low target makes the autoscaler add.
#[test]
fn prices_and_autoscaled_instances_decide_between_settings_that_meet_the_slos() {
    let model = "
run: {duration: 2m, replications: 4}
slo: {availability: 99%}
services:
  cheap: {price: 10, workers: 4, endpoints: {get: [{call: dear.get}]}}
  dear: {price: 100, workers: 4, autoscale: {min: 1, max: 4, utilization: 70%}, endpoints: {get: [compute: 10ms]}}
workloads: {u: {target: cheap.get, arrivals: {deterministic: {rate: 40/s}}}}";
    let options = "--set  services.dear.autoscale.utilization=6%  --with  B: services.dear.autoscale.utilization=70%; services.cheap.instances=3";
    let decision = &ask(model, "compare", options, 0)["ranking"]["decision"];
    assert_eq!(
        [&decision["lead"]["over"], &decision["lead"]["criterion"]],
        ["m", "cost"]
    );
}
