//! The weaknesses that `weakest` finds. The models in `weak/` derive their answers in their comments.

use crate::fixtures::weakest::{SMALL, sets, weakest};
use crate::support::{assert_near, folder, stormglass};
use serde_json::{Value, json};

const BREAKER: &str = include_str!("weak/breaker.yaml");
const LOAD: &str = include_str!("weak/load.yaml");
const QUORUM: &str = include_str!("weak/quorum.yaml");

#[test]
fn a_breaker_makes_a_partial_loss_total() {
    let found = weakest(BREAKER, "--kinds refusing --places instance,zone");
    let expected = [
        "ledger-1 + ledger-2",
        "pay-1 + pay-2",
        "pay-1 + pay-3",
        "pay-1 + pay-4",
        "pay-2 + pay-3",
        "pay-2 + pay-4",
        "pay-3 + pay-4",
        "zone a",
        "zone b",
        "zone c",
    ];
    assert_eq!(found["outcome"], "found");
    assert_eq!(sets(&found), expected);
    assert_eq!(found["degrading"], json!(["ads-1 refusing"]));
    // Once a year for 4 h, and 30 min more because the breaker stays open.
    let worst = &found["weaknesses"][0];
    assert_near(&worst["bad_minutes_per_year"], 270.0, 0.01);
    assert_eq!(
        (&worst["recovery_s"], &worst["assumed"]),
        (&Value::Null, &json!(true))
    );
    assert!(worst["why"].to_string().contains("circuit breaker"));

    let dir = folder(&[("m.yaml", BREAKER)]);
    let options = "weakest m.yaml --format json --kinds refusing --places zone --scenario";
    let args = Vec::from_iter(options.split(' ').chain(["no breaker"]));
    let found = serde_json::from_str(&stormglass(dir.path(), &args, 0).0).unwrap();
    assert_eq!(sets(&found), ["zone a", "zone b + zone c"]);
}

#[test]
fn two_harmless_faults_hurt_together_and_each_has_a_threshold() {
    let found = weakest(LOAD, "--kinds surge,slow");
    assert_eq!(sets(&found), ["db-1 slow x2 + users surge x2"]);
    let pair = &found["weaknesses"][0];
    assert_eq!(
        pair["faults"][1]["surge"],
        json!({"workload": "users", "factor": 2})
    );
    assert_near(&pair["objectives"][0]["value"]["mean"], 0.7007, 0.02);
    let (_, factor) = pair["smallest"].as_str().unwrap().rsplit_once('x').unwrap();
    assert_near(&factor.parse::<f64>().unwrap().into(), 1.575, 0.03);
    assert_near(&found["thresholds"][0]["factor"], 2.48, 0.05);
    assert_near(&found["thresholds"][1]["factor"], 2.48, 0.05);
    assert_eq!(found["thresholds"][2]["factor"], Value::Null);
}

#[test]
fn two_of_three_are_down_for_20_seconds_a_year() {
    let rates = "failure_rates: {instance: {refusing: {mtbf: 90d, mttr: 1h}}}\n";
    let found = weakest(&format!("{QUORUM}{rates}"), "--kinds refusing");
    assert_eq!(sets(&found), ["a-1 + b-1", "a-1 + c-1", "b-1 + c-1"]);
    assert_near(&found["bad_minutes_per_year"], 20.25 / 60.0, 0.005);
    let pair = &found["weaknesses"][0];
    assert_near(&pair["times_per_year"], 0.01125 / 3.0, 0.005);
    assert_near(&pair["duration_s"], 1800.0, 0.005);
    assert_eq!(pair["assumed"], false);
    // Pairs of faults that are three times as frequent overlap nine times as often.
    assert_near(&found["uncertainty"]["rates"][1], 9.0 * 20.25 / 60.0, 0.01);

    let often = weakest(QUORUM, "--kinds refusing --scenario often");
    assert_near(&often["bad_minutes_per_year"], 0.028 * 525_600.0, 0.005);

    // The pairs that are not run are all that hurts.
    let singles = weakest(
        &format!("{QUORUM}{rates}"),
        "--kinds refusing --max-faults 1",
    );
    assert_eq!(singles["outcome"], "none_found");
    assert_near(&singles["uncertainty"]["not_run"], 20.25 / 60.0, 0.005);
}

/// A pause of t seconds leaves 200 t requests and the retries of those older than a second. Beyond the 300 that are
/// served within the timeout, every request comes twice, which is more than the server can do: t = 1.25 s.
#[test]
fn a_fault_is_shrunk_to_the_length_from_which_it_never_ends() {
    let found = weakest(include_str!("weak/metastable.yaml"), "--kinds own");
    let pause = &found["weaknesses"][0];
    assert_eq!(pause["recovery_s"], Value::Null);
    assert!((1.0..=2.0).contains(&pause["shortest_s"].as_f64().unwrap()));
}

#[test]
fn assumed_values_and_rates_say_what_depends_on_them() {
    let model = SMALL.replace("workers: 1", "workers: {assumed: 4, between: [1, 8]}")
        + "failure_rates: {services: {db: {instance: {refusing: {mtbf: {assumed: 364d, between: [72d, 364d]}, mttr: 1d}}}}}";
    let found = weakest(&model, "--kinds refusing,surge");
    assert_eq!(sets(&found), ["db-1"]);
    assert_near(&found["bad_minutes_per_year"], 1440.0, 0.001);
    let (workers, rate) = (&found["depends"][0], &found["depends"][1]);
    assert_eq!(
        (&workers["below"], &workers["adds"]),
        (&json!("2"), &json!(["users surge x2"]))
    );
    assert_near(&rate["bad_minutes_per_year"], 5.0 * 1440.0, 0.001);
}

#[test]
fn a_service_can_fail_in_one_zone_or_pause() {
    let model = SMALL.replace("workers: 1,", "instances: 4, workers: 1,")
        + "zones: {a: {nodes: 2}, b: {nodes: 2}}\n\
           failure_rates: {services: {db: {instance: {paused: {mtbf: 1h, mttr: 5s}}}}}";
    let found = weakest(&model, "--kinds failing --places part --max-faults 1");
    assert_eq!(
        sets(&found),
        ["db in zone a failing 50%", "db in zone b failing 50%"]
    );
    assert_near(&found["weaknesses"][0]["loss"], 0.25, 0.1);
    let found = weakest(&model, "--kinds paused --max-faults 1");
    assert_eq!(sets(&found)[0], "db-1 paused for 5s");
}

/// Connections without a lifetime stay on the old primary. If they close on the error, the promotion and the TTL remain.
#[test]
fn a_failover_strands_connections() {
    let model = "\
run: {duration: 1m}
slo: {availability: 99%}
services:
  app: {workers: 10, endpoints: {save: [{call: db.write}]}}
  db:
    instances: 2
    replication: {protocol: standby, promotion: 6s}
    discovery: {dns: {ttl: 2s}}
    balancer: {per_connection: {connections: 4}}
    endpoints: {write: [{compute: 1ms}]}
workloads:
  users: {target: app.save, arrivals: {deterministic: {rate: 100/s}}}
";
    let found = weakest(model, "--kinds failover");
    assert_eq!(sets(&found), ["db failover"]);
    assert_eq!(found["weaknesses"][0]["recovery_s"], Value::Null);
    let closing = "--set services.db.balancer.per_connection.close_on_read_only=true";
    let found = weakest(model, &format!("--kinds failover {closing}"));
    let seconds = 60.0 * found["bad_minutes_per_year"].as_f64().unwrap();
    assert!((5.9..=8.1).contains(&seconds), "{seconds}");
}

/// The only instance is down for 5 min every 30 days: 61 bad minutes a year, or 20 to 182 at other rates.
#[test]
fn a_verdict_says_when_guessed_rates_decide_it() {
    let stated = "failure_rates: {instance: {refusing: {mtbf: 30d, mttr: 5m}}}";
    // The budgets are 105 and 5,256 minutes.
    for (target, rates, is_open) in [
        ("99.98%", "", true),
        ("99%", "", false),
        ("99.98%", stated, false),
    ] {
        let model = format!(
            "slo: {{availability: {target}}}
services: {{api: {{endpoints: {{get: [compute: 1ms]}}}}}}
workloads: {{u: {{target: api.get, arrivals: {{deterministic: {{rate: 20/s}}}}}}}}
{rates}"
        );
        let dir = folder(&[("m.yaml", &model)]);
        let args =
            "weakest m.yaml --kinds refusing --set failure_rates.dependency=none --format markdown";
        let (page, _) = stormglass(dir.path(), args, 0);
        assert_eq!(page.contains("guesses decide"), is_open, "{page}");
    }
}

/// Only a fallback calls `spare`. So it is harmless without a run, and hurts together with `db`.
#[test]
fn a_fault_that_no_request_meets_is_not_run_alone() {
    let spare = "  spare: {endpoints: {get: [{compute: 1ms}]}}\nworkloads:";
    let model = SMALL
        .replace("workloads:", spare)
        .replace("[{timeout", "[{fallback: {call: spare.get}}, {timeout");
    let options = "--kinds refusing --places instance --max-faults";
    let with = weakest(&model, &format!("{options} 1"));
    let without = weakest(
        &model,
        &format!("{options} 1 --set failure_rates.services.spare.instance=none"),
    );
    assert_eq!(
        [&with, &without].map(|it| it["coverage"][0]["tried"].clone()),
        [2, 1]
    );
    assert_eq!(with["runs"], without["runs"]);
    assert_eq!(
        sets(&weakest(&model, &format!("{options} 2"))),
        ["db-1 + spare-1"]
    );
}

/// Twice as slow, the worker is 103 % busy. After t seconds requests wait for 0.03 t seconds: within the timeout at a
/// glance, which ends after 9 s, but not in the 25 s of a whole run.
#[test]
fn a_backlog_that_builds_up_slowly_is_not_judged_at_a_glance() {
    let model = SMALL
        .replace("8ms", "5.15ms")
        .replace("timeout: 1s", "timeout: 500ms");
    let found = weakest(&model, "--kinds slow");
    assert_eq!(sets(&found), ["db-1 slow x2"]);
    // They fail from 16.5 s after the onset on: for over a tenth of the measured time.
    assert!(found["weaknesses"][0]["loss"].as_f64() > Some(0.1));
}

/// A quarter as many workers change nothing without faults, as requests never overlap. With twice the load they do.
#[test]
fn an_assumed_limit_that_only_faults_reach_is_still_tried() {
    let model = SMALL.replace("workers: 1", "workers: {assumed: 4, between: [1, 8]}, queue: {capacity: {assumed: 1000, between: [500, 2000]}}");
    let found = weakest(&model, "--kinds surge");
    assert_eq!(found["depends"].as_array().unwrap().len(), 1);
    assert_eq!(found["depends"][0]["path"], "services.db.workers");
}

#[test]
fn a_trial_is_longer_than_a_job() {
    let found = weakest(include_str!("weak/long_jobs.yaml"), "--max-faults 1");
    assert!(found["measured_s"].as_f64() > Some(600.0));
    assert!(found["tipping"]["load"].as_f64() > Some(0.0));
    assert!(found["bad_minutes_per_year"].as_f64() > Some(0.0));
    // At 16 times the load, 53 jobs are in progress, and there are at most 20 workers.
    for threshold in found["thresholds"].as_array().unwrap() {
        let is_of_front = threshold["name"] == "front-1 slow" || threshold["name"] == "front slow";
        assert!(
            is_of_front || threshold["factor"].is_number(),
            "{threshold}"
        );
    }
}
