//! Harms that are rare or build up slowly. `size` and `capacity` lengthen their runs to find them, however small the model.

use crate::support::{ask, assert_near};

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("../cli/harms/", $name, ".yaml"))
    };
}

#[test]
fn no_answer_leaves_a_backlog_that_grows() {
    assert_eq!(
        ask(model!("mail"), "size", "", 0)["settings"]["services.mailer.instances"],
        6
    );
    // At 20/s, 5 mailers are exactly at their limit.
    assert_eq!(
        ask(model!("mail"), "size", "--load  20/s", 0)["settings"]["services.mailer.instances"],
        6
    );
    let capacity = ask(
        model!("mail"),
        "capacity",
        "--max-replications  16  --points  0",
        0,
    );
    assert_near(&capacity["cases"][0]["capacity"], 32.0, 0.06);
}

#[test]
fn rare_long_spells_get_no_tick() {
    // By Erlang's C formula, 156 slots are needed.
    let path = "policies.slots.bulkhead.max_concurrent";
    let size = ask(
        model!("sessions"),
        "size",
        &format!("--seed  3  --vary  {path}=145..170"),
        0,
    );
    assert!(
        size["settings"][path].as_u64() >= Some(150),
        "{}",
        size["settings"]
    );
    assert_eq!(size["best"]["verdict"], "unclear");
    // A workload without an objective, and without an answer so far, misses nothing.
    let size = ask(
        model!("switchboard"),
        "size",
        "--vary  services.switchboard.workers",
        0,
    );
    assert_near(
        &size["settings"]["services.switchboard.workers"],
        74.0,
        0.07,
    );
}

#[test]
fn undos_that_pile_up_and_a_load_that_still_rises_need_room() {
    // 5/s x 50 % x 1 s keep 2.5 workers busy.
    let slow = "--set  services.money.endpoints.return=[{call: old.free}]  --set  services.money.threading=async  \
                --set  services.seats.endpoints.hold.1.fail=50%  --vary  services.old.workers";
    let model = model!("undo").replace(
        "  seats:",
        "  old: {endpoints: {free: [{compute: 1s}]}}\n  seats:",
    );
    let model = model + "slo: {availability: 40%}\n";
    assert_eq!(
        ask(&model, "size", slow, 0)["settings"]["services.old.workers"],
        3
    );
    // The run ends at 6/s, for which two mailers do. The ramp ends at 10/s, which keep 5 workers busy.
    let ramp = "workloads.signups.arrivals.poisson.rate=[{at: 0s, rate: 2/s}, {at: 1s, rate: 10/s, ramp: 10m}]";
    let size = ask(model!("mail"), "size", &format!("--set  {ramp}"), 0);
    assert_eq!(size["settings"]["services.mailer.instances"], 3);
}

#[test]
fn one_more_than_what_fails_in_rare_spells_gets_no_tick() {
    let size = ask(
        model!("long_queries"),
        "size",
        "--vary  services.engine.workers",
        0,
    );
    let workers = size["settings"]["services.engine.workers"]
        .as_u64()
        .unwrap();
    assert!(
        workers >= 5 || workers == 4 && size["best"]["verdict"] == "unclear",
        "{size:#}"
    );
}

#[test]
fn too_few_for_a_rare_surge_or_deadlock_get_no_tick() {
    for (model, path, needed) in [
        (model!("redeliveries"), "services.lab.instances", 4),
        (model!("callback"), "services.crm.workers", 12),
    ] {
        let size = ask(model, "size", &format!("--vary  {path}"), 0);
        let found = size["settings"][path].as_u64().unwrap();
        assert!(
            found >= needed || size["best"]["verdict"] == "unclear",
            "{size:#}"
        );
    }
}

#[test]
fn a_search_that_short_runs_mislead_everywhere_ends() {
    let size = ask(model!("hot_partition"), "size", "", 0);
    assert_eq!(size["outcome"], "no_number_is_enough");
    // Trying every pair of counts up to 8 would take 64 tests of at least 8 runs.
    assert!(size["runs"].as_u64().unwrap() < 512, "{size:#}");
}

#[test]
fn a_latency_that_steps_up_within_its_limit_holds() {
    let size = ask(
        model!("late_expiry"),
        "size",
        "--vary  services.db.workers",
        0,
    );
    assert_eq!(size["outcome"], "found", "{size:#}");
}
