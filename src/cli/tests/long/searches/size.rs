//! The sizes that `size` finds. The models in `sizes/` derive their answers in their comments.

use crate::fixtures::size::{EVEN, size};
use crate::support::{folder, stormglass};
use serde_json::{Value, json};

const TANDEM: &str = include_str!("sizes/tandem.yaml");
const ZONE: &str = include_str!("sizes/zone.yaml");
const CONTENTION: &str = include_str!("sizes/contention.yaml");

#[test]
fn services_share_an_objective() {
    let found = size(TANDEM, "--set run.duration=3m");
    let settings = json!({"services.auth.instances": 5, "services.store.instances": 8});
    assert_eq!(found["outcome"], "found");
    assert_eq!(found["settings"], settings);
    assert_eq!(found["today"]["holds"], true);
}

#[test]
fn every_place_may_be_lost() {
    for (survive, count) in [("instance", 8), ("node", 9), ("zone", 11)] {
        let found = size(ZONE, &format!("--set run.duration=40s --survive {survive}"));
        assert_eq!(found["settings"]["services.api.instances"], count);
        if survive == "zone" {
            assert_eq!(found["values"][0]["fewer"]["without"], "zone:a");
        }
    }
}

#[test]
fn without_discovery_no_number_survives_a_zone() {
    let options = "--set run.duration=40s --survive zone --set services.api.discovery=static";
    let found = size(ZONE, options);
    assert_eq!(found["outcome"], "no_number_is_enough");
    assert_eq!(found["settings"], json!({}));
    assert_eq!(found["best"]["unaware"], json!(["api"]));
    let check = "{health_check: {interval: 1s, timeout: 500ms, unhealthy: 2}}";
    let remedy = json!({"services.api.discovery": check, "services.api.instances": 11});
    assert_eq!(found["remedy"]["settings"], remedy);
}

#[test]
fn more_can_be_worse() {
    let found = size(
        CONTENTION,
        "--set run.duration=40s --vary services.db.workers",
    );
    assert_eq!(found["settings"], json!({"services.db.workers": 19}));
    assert_eq!(found["today"]["holds"], false);
}

/// With one worker and no queue, n instances behind a random balancer answer n / (n + a) of a erlang. Each service gets half
/// of the requests, 1 erlang: (3, 3) and (2, 5) answer 75 %, (2, 4) 73.3 %. With one `x`, it takes 62 of `y`.
#[test]
fn prices_choose_the_cheaper_service() {
    let model = "
run: {duration: 1m, warmup: 1s}
slo: {availability: 74.2%}
services:
  web: {external: true, workers: 100, endpoints: {get: [{choose: [{weight: 1, steps: [{call: x.get}]}, {weight: 1, steps: [{call: y.get}]}]}]}}
  x: {price: 10, queue: {capacity: 0}, endpoints: {get: [{compute: 10ms}]}}
  y: {price: 1, queue: {capacity: 0}, endpoints: {get: [{compute: 10ms}]}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 200/s}}}}
";
    let found = size(model, "");
    let settings = json!({"services.x.instances": 2, "services.y.instances": 5});
    assert_eq!(found["settings"], settings);
    assert_eq!(found["cost"]["best"], 25.0);
}

/// From 1 instance the autoscaler acts after 15 s, too late; 2 fall behind by then, too.
#[test]
fn an_autoscaler_gets_its_minimum_and_its_maximum() {
    let model = EVEN.replace(
        "    balancer",
        "    autoscale: {max: 9, utilization: 80%}\n    balancer",
    );
    let settings = &size(&model, "")["settings"];
    assert_eq!(settings["services.api.autoscale.min"], 3);
    assert_eq!(settings["services.api.autoscale.max"], 3);
    // With time to scale before the run is measured, it may start with fewer.
    let settings = &size(&model, "--set run.duration=3m --set run.warmup=170s")["settings"];
    assert_eq!(settings["services.api.autoscale.max"], 3);
    assert!(settings["services.api.autoscale.min"].as_u64() < Some(3));
}

/// 3 instances keep up until a request takes 60 ms; at 90 ms it takes 4.5.
#[test]
fn the_answer_says_what_it_assumes() {
    let model = EVEN.replace("50ms}", "{assumed: 50ms, between: [30ms, 90ms]}}");
    let found = size(&model, "");
    assert_eq!(found["settings"]["services.api.instances"], 3);
    let [turn] = &found["depends"].as_array().unwrap()[..] else {
        panic!("{found}");
    };
    assert_eq!(turn["settings"], json!({"services.api.instances": 5}));
    let above = turn["above"].as_str().unwrap().trim_end_matches("ms");
    assert!((54..=60).contains(&above.parse().unwrap()), "{above}");
}

/// Three days of 10 requests a second, which 2 instances carry, and one minute of 50.
#[test]
fn a_long_recording_is_sized_for_its_peak() {
    let rate = "rate: [{at: 0s, rate: 0.01/s}, {at: 9h, rate: 0.05/s}, {at: 541m, rate: 0.01/s}]";
    let model = EVEN.replace("rate: 50/s", rate).replace("20s", "3d");
    let found = size(&model, "--load 1000x --vary services.api.instances=2..3");
    assert_eq!(found["held_at"], 50.0);
    assert_eq!(found["settings"]["services.api.instances"], 3);
}

/// Callers notice a lost instance of all services but `s27`, which is the least busy.
#[test]
fn many_losses_are_tried_together_and_the_one_that_hurts_is_found() {
    let mut model = "run: {duration: 20s, warmup: 1s}\nslo: {availability: 90%}\n".to_owned();
    model +=
        "workloads: {users: {target: s0.get, arrivals: {deterministic: {rate: 5/s}}}}\nservices:\n";
    for at in 0..60 {
        let call = if at < 59 {
            format!(", {{call: s{}.get}}", at + 1)
        } else {
            String::new()
        };
        let (by, work) = if at == 27 {
            ("static", "1ms")
        } else {
            ("{health_check: {interval: 1s}}", "2ms")
        };
        model += &format!(
            "  s{at}: {{instances: 2, threading: async, discovery: {by}, endpoints: {{get: [{{compute: {work}}}{call}]}}}}\n"
        );
    }
    let dir = folder(&[("m.yaml", &model)]);
    let asked = "size m.yaml --survive instance --time 20steps --format json";
    let found: Value = serde_json::from_str(&stormglass(dir.path(), asked, 4).0).unwrap();
    assert_eq!(found["today"]["without"], "instance:s27-1");
    // Two replications of each loss would be 120 runs.
    assert!(found["runs"].as_u64().unwrap() < 120);
}

/// `api` needs 3 instances, as in [`EVEN`]. The one worker of `db` is half busy, so it cannot take three times the load.
fn with_database() -> String {
    let database = "{call: db.get}]}\n    threading: async\n  db: {stateful: true, endpoints: {get: [{compute: 10ms}]}}";
    EVEN.replace("50ms}]}", &format!("50ms}}, {database}"))
}

#[test]
fn a_stateful_service_gets_no_instances_unless_they_are_named() {
    let found = size(&with_database(), "");
    assert_eq!(found["settings"], json!({"services.api.instances": 3}));
    assert_eq!(found["stateful"], json!(["db"]));
    assert_eq!(found["assumed_stateless"], json!(["api"]));
    let stated = "--set services.api.stateful=false --load 3x";
    let found = size(&with_database(), stated);
    assert_eq!(found["outcome"], "no_number_is_enough");
    assert_eq!(found["best"]["bottleneck"]["service"], "db");
    let named = "--vary services.api.instances --vary services.db.instances";
    let found = size(&with_database(), &format!("{stated} {named}"));
    assert!(found["settings"]["services.db.instances"].as_u64() > Some(1));
    assert!(
        found
            .get("stateful")
            .or(found.get("assumed_stateless"))
            .is_none()
    );
}
