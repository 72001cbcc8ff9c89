//! The settings that `tune` finds. The models in `tunings/` derive their answers in their comments.

use crate::fixtures::tune::{EVEN, FEWEST, INSTANCES, each, tune};
use crate::support::{ask, folder, stormglass};
use serde_json::{Value, json};

const TIMEOUT: &str = include_str!("tunings/timeout.yaml");
const FLAT: &str = include_str!("tunings/flat.yaml");

#[test]
fn the_least_load_that_meets_both_objectives_and_its_ties() {
    let space = "set: {run.duration: 22s}\n\
        vary: {policies.client.timeout: {from: 5ms, to: 100ms, steps: 20}, policies.client.retry.attempts: [1, 2, 3, 4, 5, 6]}";
    let found = tune(
        TIMEOUT,
        space,
        "--minimize calls.users->api.get.amplification --settings 40",
    );
    let settings = json!({"policies.client.timeout": "40ms", "policies.client.retry.attempts": 4});
    assert_eq!(
        (&found["outcome"], &found["settings"]),
        (&json!("found"), &settings)
    );
    assert_eq!(
        each(&found["ties"], "policies.client.retry.attempts"),
        json!([5, 6])
    );
    assert_eq!(found["tried"].as_array().unwrap().len(), 40);
}

#[test]
fn a_lucky_winner_does_not_replace_todays_setting() {
    let axis = |at| {
        format!(
            "services.api.endpoints.get.1.choose.{at}.weight: {{from: 2, to: 1000, scale: log}}"
        )
    };
    let axes = [0, 1, 2, 3].map(axis).join(", ");
    let space = format!("vary: {{{axes}}}\nsampling: {{sobol: {{samples: 128}}}}");
    let found = tune(FLAT, &space, "--maximize users.availability --settings 20");
    assert_eq!(found["outcome"], "keep_today");
    assert_eq!(found["command"], Value::Null);
    let end = |key: &str| found["differences"][0][key].as_f64().unwrap();
    assert!(end("low") < 0.0 && end("high") > 0.0, "{found}");
}

/// 90 requests a second keep 4.5 workers busy, and 130 keep 6.5.
#[test]
fn the_objectives_hold_in_all_scenarios_and_under_all_conditions() {
    let scenarios =
        "scenarios: {sale: {set: {run.load: 1.8x}}, other: {set: {services.api.instances: 1}}}";
    let found = tune(&format!("{EVEN}{scenarios}"), INSTANCES, FEWEST);
    assert_eq!(found["settings"], json!({"services.api.instances": 5}));
    assert_eq!(found["cases"], json!(["", "sale"]));
    assert!(found["warnings"][0].as_str().unwrap().contains("`other`"));
    let space = "vary: {run.load: [50/s, 130/s], services.api.instances: [3, 6, 7, 8]}";
    let found = tune(EVEN, space, FEWEST);
    assert_eq!(found["settings"], json!({"services.api.instances": 7}));
}

/// With one worker and no queue, n instances behind a random balancer answer n / (n + a) of a erlang. Each service gets half
/// of the requests, 1 erlang: (3, 3) and (2, 5) answer 75 %, (2, 4) 73.3 %. With one `x`, it takes 62 of `y`.
#[test]
fn the_cheapest_setting_has_more_of_the_cheap_service() {
    let model = "
run: {duration: 30s, warmup: 1s}
slo: {availability: 74%}
services:
  web: {external: true, workers: 100, endpoints: {get: [{choose: [{weight: 1, steps: [{call: x.get}]}, {weight: 1, steps: [{call: y.get}]}]}]}}
  x: {price: 10, queue: {capacity: 0}, endpoints: {get: [{compute: 10ms}]}}
  y: {price: 1, queue: {capacity: 0}, endpoints: {get: [{compute: 10ms}]}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 200/s}}}}
";
    let space = "vary: {services.x.instances: &all {from: 1, to: 10, steps: 10}, services.y.instances: *all}";
    let found = tune(model, space, "--minimize cost --settings 30");
    assert_eq!(
        found["settings"],
        json!({"services.x.instances": 2, "services.y.instances": 5})
    );
    assert_eq!(found["best"]["goals"][0]["mean"], 25.0);
}

/// 8 instances carry 160 requests a second. The range has steps of 4.7 %, from 10^2.2 = 158.5 to 166.
#[test]
fn a_sampled_range_is_searched_between_its_steps() {
    let space = "vary: {run.load: {from: 10/s, to: 1000/s, scale: log}}\nsampling: {latin_hypercube: {samples: 4}}";
    let found = tune(EVEN, space, "--maximize run.load --settings 24");
    assert_eq!(found["settings"], json!({"run.load": "158.5/s"}));
}

/// A timeout of 50 ms cuts the p99 from 100 ms to 10 ms, and loses 40 % of the requests.
#[test]
fn latency_is_not_bought_with_failures_or_fallbacks() {
    let model = "
run: {duration: 10s}
policies: {p: [{timeout: 1s}]}
services: {api: {workers: 99, endpoints: {get: [{compute: {mixture: [{weight: 6, value: 10ms}, {weight: 4, value: 100ms}]}}]}}}
workloads: {users: {target: api.get, policy: p, arrivals: {deterministic: {rate: 50/s}}}}
";
    let space = "vary: {policies.p: {short: [{timeout: 50ms}], hidden: [{fallback: {}}, {timeout: 50ms}], long: [{timeout: 2s}]}}";
    let found = tune(model, space, "--minimize users.latency.p99");
    assert_eq!(found["outcome"], "keep_today");
    assert_eq!(found["best"]["labels"], json!(["long"]));
    let found = tune(
        model,
        space,
        "--minimize users.latency.p99 --set slo.availability=50%",
    );
    assert_eq!(found["best"]["labels"], json!(["short"]));
    // A fallback for what fails today is a gain.
    let space =
        "set: {policies.p.timeout: 50ms}\nvary: {policies.p: [[{fallback: {}}, {timeout: 50ms}]]}";
    let found = tune(model, space, "--maximize users.availability");
    assert_eq!(found["outcome"], "found");
}

/// It takes 3 workers in all.
#[test]
fn a_front_is_found_in_a_large_space() {
    let space = "vary: {services.api.instances: &all {from: 1, to: 12, steps: 12}, services.api.workers: *all}";
    let found = tune(
        EVEN,
        space,
        "--minimize cost --minimize services.api.workers",
    );
    assert_eq!(
        each(&found["front"], "services.api.instances"),
        json!([1, 2, 3])
    );
    assert_eq!(
        each(&found["front"], "services.api.workers"),
        json!([3, 2, 1])
    );
}

/// 3 instances keep up until a request takes 60 ms, and 2 until it takes 40 ms; at 90 ms it takes 4.5.
#[test]
fn the_answer_says_what_it_assumes() {
    let model = EVEN.replace("50ms}", "{assumed: 50ms, between: [30ms, 90ms]}}");
    let found = tune(&model, INSTANCES, FEWEST);
    assert_eq!(found["settings"]["services.api.instances"], 3);
    assert_eq!(
        each(&found["depends"], "services.api.instances"),
        json!([2, 5])
    );
    let limit = |at: usize, key: &str| {
        found["depends"][at][key]
            .as_str()
            .unwrap()
            .trim_end_matches("ms")
            .parse()
            .unwrap()
    };
    assert!(
        (40..=44).contains(&limit(0, "below")) && (54..=60).contains(&limit(1, "above")),
        "{found}"
    );
}

/// Any timeout above 50 ms is as good as another, and only more workers change what users get.
#[test]
fn of_equal_settings_the_one_nearest_to_today_wins() {
    let model = EVEN
        .replace("instances: 8", "instances: 2")
        .replace("target: api.get", "target: api.get, policy: p")
        + "policies: {p: [{timeout: 2s}]}\n";
    let space =
        "vary: {policies.p.timeout: [60ms, 200ms, 2s, 9s], services.api.workers: [1, 2, 8]}";
    let found = tune(&model, space, "--minimize users.latency.p95");
    assert_eq!(
        found["settings"],
        json!({"policies.p.timeout": "2s", "services.api.workers": 2})
    );
}

/// Three instances are 83 % busy, and eight carry twice the load.
#[test]
fn the_winner_is_tried_under_more_load() {
    let model = EVEN.replace("target: api.get", "target: api.get, policy: p")
        + "policies: {p: [{timeout: 1s}]}\n";
    let found = tune(&model, INSTANCES, FEWEST);
    assert_eq!(found["settings"]["services.api.instances"], 3);
    assert!(
        found["warnings"]
            .to_string()
            .contains("if the load is 50 % higher"),
        "{}",
        found["warnings"]
    );
}

/// A fifth of the attempts fail: the three of Resilience4j give 99.2 %, and four give 99.84 %.
const FLAKY: &str = "\
run: {duration: 30s, warmup: 3s}
slo: {availability: 99.6%}
policies: {users: [{timeout: 9s}], guarded: [{preset: resilience4j}]}
services:
  web: {workers: 200, endpoints: {get: [{call: api.get, policy: guarded}]}}
  api: {workers: 20, endpoints: {get: [{compute: 10ms}, {fail: 20%}]}}
workloads: {users: {target: web.get, policy: users, arrivals: {deterministic: {rate: 100/s}}}}
";

fn tune_model(options: &str) -> Value {
    tune_policies(FLAKY, options)
}

fn tune_policies(model: &str, options: &str) -> Value {
    let args = format!("tune m.yaml --format json --max-replications 8 {options}");
    serde_json::from_str(&stormglass(folder(&[("m.yaml", model)]).path(), &args, 0).0).unwrap()
}

/// The paths at which the best setting differs from the baseline.
fn changed(found: &Value) -> Vec<&str> {
    let best = found["best"]["settings"].as_object().unwrap().iter();
    let changed = best.filter(|(path, value)| found["today"]["settings"][*path] != **value);
    changed.map(|(path, _)| &**path).collect()
}

#[test]
fn a_model_is_tuned_within_its_presets_and_answered_in_their_keys() {
    let found = tune_model("");
    let path = "policies.guarded.retry.attempts";
    // A shorter backoff also keeps the retried requests from being late.
    let mut changed = changed(&found);
    changed.retain(|path| *path != "policies.guarded.retry.backoff");
    assert_eq!((&found["outcome"], changed), (&json!("found"), vec![path]));
    let attempts = found["settings"][path].as_u64().unwrap();
    assert!(attempts >= 4);
    assert!(
        found["patch"]
            .as_str()
            .unwrap()
            .contains(&format!("attempts: {attempts}"))
    );
    let yaml = format!(
        "# application.yml\nresilience4j.retry.instances.api:\n  maxAttempts: {attempts}\n"
    );
    assert!(
        found["library"][0]["yaml"]
            .as_str()
            .unwrap()
            .starts_with(&yaml),
        "{found}"
    );
    assert!(found["settings"].get("policies.users.timeout").is_none());
    assert!(found["warnings"].to_string().contains("`api.get`"));

    let safe = tune_model("--set services.api.endpoint_kinds.get=idempotent_write");
    assert_eq!(safe["settings"], found["settings"]);
    assert!(!safe["warnings"].to_string().contains("`api.get`"));
}

#[test]
fn a_write_is_not_repeated_more() {
    let found = tune_model("--set services.api.endpoint_kinds.get=write");
    assert_eq!(found["outcome"], "nothing_meets");
    for tried in found["tried"].as_array().unwrap() {
        let value = |key: &str| &tried["settings"][format!("policies.guarded.{key}")];
        assert!(value("retry.attempts").as_u64().unwrap() <= 3);
        assert!(
            !value("timeout").as_str().unwrap().ends_with("ms"),
            "{tried}"
        );
    }
}

#[test]
fn multiplying_a_single_instance_assumes_that_it_is_stateless() {
    for (keys, assumed) in [
        ("instances: 1", json!(["api"])),
        ("stateful: false", Value::Null),
    ] {
        let found = tune(&EVEN.replace("instances: 8", keys), INSTANCES, FEWEST);
        assert_eq!(found["settings"]["services.api.instances"], 3);
        assert_eq!(found["assumed_stateless"], assumed);
    }
}

#[test]
fn the_policy_of_a_saga_is_tuned() {
    let model = include_str!("tunings/saga_policy.yaml");
    let found = tune_policies(model, "");
    assert_eq!(found["outcome"], "found");
    assert_eq!(found["settings"]["policies.step.timeout"], "120ms");
}

#[test]
fn a_setting_that_meets_the_slos_is_found_with_any_goal() {
    for (option, goal) in [
        (
            "--maximize POST_orders.availability",
            "POST_orders.availability",
        ),
        (
            "--maximize GET_orders_id.availability",
            "GET_orders_id.availability",
        ),
    ] {
        let model = include_str!("tunings/slow_payment.yaml");
        let found = tune_policies(model, &format!("--as-assumed {option}"));
        assert_eq!(found["goals"][0]["name"], goal);
        assert_eq!(found["outcome"], "found");
        assert!(changed(&found).contains(&"policies.to-payment-service.timeout"));
    }
}

/// If payments are 15 times as slow, they need 36 of 25 workers. With a longer timeout, that backlog blocks the readers, too.
#[test]
fn a_winner_that_misses_an_slo_under_a_harder_trigger_says_so() {
    let found = tune_policies(include_str!("tunings/slow_payment.yaml"), "--as-assumed");
    assert_eq!(found["goals"][0]["name"], "POST_orders.availability");
    assert_eq!(found["outcome"], "found");
    assert_eq!(changed(&found), ["policies.to-payment-service.timeout"]);
    let warnings = found["warnings"].to_string();
    assert!(warnings.contains("if the fault is twice"), "{warnings}");
}

/// No timeout helps while `bank` is down, and `tune` adds no layers.
#[test]
fn a_scenario_that_beats_the_tuned_setting_is_the_answer_of_every_command() {
    let model = "\
run: {duration: 60s, warmup: 0s}
slo: {availability: 99%}
policies: {p: [{timeout: 100ms}]}
services:
  web: {workers: 50, endpoints: {get: [{call: bank.get, policy: p}]}}
  bank: {workers: 50, endpoints: {get: [compute: 1ms]}}
  other: {workers: 50, endpoints: {get: [compute: 1ms]}}
workloads: {users: {target: web.get, arrivals: {deterministic: {rate: 20/s}}}}
faults: [{at: 10s, for: 20s, crash: {service: bank}}]
scenarios:
  failover: {set: {policies.p: [{fallback: {call: other.get, degraded: false}}, {timeout: 100ms}]}}
";
    assert_eq!(
        tune_policies(model, "--as-assumed")["better_scenario"],
        "failover"
    );
    assert_eq!(ask(model, "explain", "", 0)["cures"][0]["name"], "failover");
    let compared = ask(model, "compare", "--scenario  all", 0);
    assert_eq!(compared["ranking"]["settings"][0]["name"], "failover");
}

/// A tenth of the requests take 1 s. A longer timeout lets them succeed, which is no trade-off, but one worker makes all wait.
/// The SLO is missed if another tenth always fails.
#[test]
fn a_higher_p99_is_named_unless_it_comes_from_requests_that_used_to_fail() {
    let model = "\
run: {duration: 30s, warmup: 0s}
slo: {availability: 99%}
policies: {client: [timeout: 100ms]}
services:
  api:
    workers: 100
    endpoints: {get: [choose: [{weight: 9, steps: [wait: 10ms]}, {weight: 1, steps: [wait: 1s]}]]}
workloads:
  users: {target: api.get, policy: client, arrivals: {deterministic: {rate: 50/s}}}
";
    let failing = format!("{model}faults: [{{at: 0s, errors: {{service: api, ratio: 10%}}}}]");
    for (model, outcome) in [(model, "found"), (&*failing, "nothing_meets")] {
        let space = "vary: {policies.client.timeout: [100ms, 2s]}";
        let found = tune(model, space, "--maximize users.availability");
        assert_eq!(found["outcome"], outcome);
        assert_eq!(p99_as_price(&found), None);
        let patient = model
            .replace("timeout: 100ms", "timeout: 1m")
            .replace("50/s", "8/s")
            + "\n";
        let found = tune(
            &patient.replace("availability: 99%", "availability: 80%"),
            "vary: {services.api.workers: [1, 100]}",
            "--minimize services.api.workers",
        );
        assert_eq!(p99_as_price(&found).map(f64::round), Some(1000.0));
    }
}

/// The p99 of the runner-up or the baseline, if that is clearly lower than that of the answer.
fn p99_as_price(tuned: &Value) -> Option<f64> {
    let mut rows = tuned["consequences"]["rows"].as_array().unwrap().iter();
    let rival = &rows.find(|row| row["metric"] == "users.latency.p99")?["cells"][1];
    let [mean, half_width] = ["mean", "half_width"].map(|key| rival["advantage"][key].as_f64());
    rival["value"]
        .as_f64()
        .filter(|_| half_width.is_some() && mean > half_width)
}
