//! Commands agree on verdicts, capacities, bottlenecks and sizes. The models in `answers/` derive these in their comments.

use crate::support::{NO_RANKING, ask, assert_near};
use serde_json::{Value, json};

const LATENCY_ONLY: &str = include_str!("answers/latency_only.yaml");
const DAILY_PEAK: &str = include_str!("answers/daily_peak.yaml");
const ROUGH: &str = "--points  0  --replications  4  --max-replications  8";

fn capacity(model: &str, options: &str) -> Value {
    ask(model, "capacity", &format!("{ROUGH}  {options}"), 0)
}

fn review(model: &str) -> Value {
    ask(model, "review", &format!("--effort  0.1  {NO_RANKING}"), 0)
}

#[test]
fn explain_and_tune_spend_the_error_budget_as_run_does() {
    let model = include_str!("answers/slow_provider.yaml");
    let settings = json!({"policies.pay.timeout": "1.5s"});
    let fix = &ask(model, "explain", "", 0)["cures"][0];
    assert_eq!([&fix["settings"], &fix["holds"]], [&settings, &json!(true)]);
    assert_eq!(ask(model, "tune", "", 0)["settings"], settings);
    ask(
        model,
        "run",
        "--set  policies.pay.timeout=1.5s  --replications  8  --fail-on  slo",
        0,
    );
}

#[test]
fn rejections_buy_no_capacity_from_any_starting_load() {
    for load in ["33/s", "696/s"] {
        let sets = format!(
            "--set  services.db.workers=4  --set  services.shop.queue.capacity=4  --load  {load}"
        );
        let found = capacity(LATENCY_ONLY, &sets)["cases"][0]["capacity"].as_f64();
        assert!(
            found > Some(40.0) && found <= Some(80.0),
            "{found:?} from {load}"
        );
    }
}

#[test]
fn review_buys_the_next_usual_machine_above_that_of_size() {
    let (sized, reviewed) = (
        ask(
            LATENCY_ONLY,
            "size",
            "--load  50/s  --max-replications  8",
            0,
        ),
        review(LATENCY_ONLY),
    );
    let workers =
        [&sized["remedy"], &reviewed].map(|advice| &advice["settings"]["services.db.workers"]);
    assert_eq!(workers, [3, 4]);
    let promised = reviewed["together"]["capacity"].as_f64().unwrap();
    assert!(promised <= 80.0, "{promised}");
}

#[test]
fn the_bottleneck_is_what_the_failing_requests_wait_for() {
    let model = include_str!("answers/transaction.yaml");
    assert_eq!(
        capacity(model, "")["cases"][0]["bottleneck"]["service"],
        "db"
    );
    let found = ask(
        include_str!("answers/row_locks.yaml"),
        "capacity",
        "--points  0  --replications  2  --max-replications  4",
        0,
    );
    assert_eq!(found["cases"][0]["bottleneck"]["resource"], "locks");
}

/// `db` can serve 8 req/s, and each of the 1,000 keys about 3.
#[test]
fn locks_whose_holders_wait_for_a_saturated_service_are_no_bottleneck() {
    let model = "
run: {duration: 60s, warmup: 5s, seed: 27}
slo: {availability: 99%, latency: {p90: 3s}}
services:
  db: {workers: 2, endpoints: {work: [compute: {gamma: {mean: 250ms, cv: 0.5}}]}}
  web: {workers: 99, endpoints: {buy: [transaction: {preset: postgres, keys: {count: 1000}, participants: [db.work]}]}}
workloads: {users: {target: web.buy, arrivals: {poisson: {rate: 6/s}}}}";
    assert_eq!(
        capacity(model, "")["cases"][0]["bottleneck"]["service"],
        "db"
    );
}

/// By Erlang's B formula, 4 slots reject 1 % at 8.7 req/s. By then, `mailer` is over 90 % utilized, but keeps up.
#[test]
fn a_busy_consumer_is_not_blamed_for_rejected_requests() {
    let model = "
run: {duration: 20m}
slo: {availability: 99%}
services:
  web: {workers: 50, admission: {concurrency_limit: {fixed: 4}}, endpoints: {buy: [compute: 100ms, publish: mails]}}
  mailer: {endpoints: {send: [compute: 106ms]}}
queues: {mails: {consumer: mailer.send}}
workloads: {users: {target: web.buy, arrivals: {poisson: {rate: 8/s}}}}";
    assert_eq!(
        capacity(model, "")["cases"][0]["bottleneck"]["service"],
        "web"
    );
}

#[test]
fn a_workload_has_its_bottleneck_on_its_own_path() {
    let model = include_str!("answers/two_workloads.yaml");
    for (workload, service) in [("searching", "index"), ("ordering", "db")] {
        let options = format!("--workload  {workload}  --set  slo={{latency: {{p90: 2s}}}}");
        let found = &capacity(model, &options)["cases"][0]["bottleneck"];
        assert_eq!(found["service"], service);
        // A standby is no idle instance.
        assert!(
            found["busy"].as_f64() > Some(0.8) && found["busy_of_all"].is_null(),
            "{found}"
        );
    }
}

#[test]
fn utilization_is_that_of_the_peak() {
    for options in ["", "--whole-run"] {
        let found = &capacity(DAILY_PEAK, options)["cases"][0];
        assert_eq!(found["bottleneck"]["service"], "api");
        assert_near(&found["bottleneck"]["busy"], 0.9, 0.12);
    }
}

/// A second instance that starts a minute late cannot help in a peak of two.
#[test]
fn a_slow_autoscaler_is_a_finding_and_no_lower_capacity() {
    let scaled = "--set  services.api.instances=1  --set  services.api.startup=1m  --set  services.api.autoscale={min: 1, max: 2, utilization: 60%}";
    let [fixed, scaled, whole] = ["", scaled, &format!("{scaled}  --whole-run")]
        .map(|options| capacity(DAILY_PEAK, options));
    let value = |found: &Value| found["cases"][0]["capacity"].as_f64().unwrap();
    assert_near(&value(&scaled).into(), value(&fixed), 0.05);
    assert!(value(&whole) <= 55.0, "{}", value(&whole));
    let names_the_key = |found: &Value| found["warnings"].to_string().contains("autoscale.min");
    assert_eq!([&fixed, &scaled].map(names_the_key), [false, true]);
}

/// Two of three zones need over 6 instances of `search`, and over 6.6 cores in each `index`.
#[test]
fn a_stateful_bottleneck_gets_a_larger_machine() {
    let model = include_str!("answers/stateful_peak.yaml");
    let remedy = &ask(model, "size", "--survive  zone  --max-replications  8", 0)["remedy"];
    assert_eq!(remedy["helps"], true);
    let count = |path: &str| remedy["settings"][path].as_u64().unwrap();
    assert!(
        (11..=12).contains(&count("services.search.autoscale.min")),
        "{remedy}"
    );
    assert!((7..=8).contains(&count("services.index.cores")), "{remedy}");
}

#[test]
fn a_diagnosis_does_not_rest_on_one_lucky_replication() {
    let model = include_str!("answers/lucky_seed.yaml");
    for seed in 1..=2 {
        let found = &ask(model, "explain", &format!("--no-fixes  --seed  {seed}"), 0)["diagnosis"];
        assert_eq!(
            [0, 1].map(|slo| &found["slo"][slo]["verdict"]),
            ["missed"; 2]
        );
        assert_eq!(found["incidents"][0]["root_causes"][0]["mechanism"], "pool");
        for incident in found["incidents"].as_array().unwrap() {
            assert_eq!(incident["triggers"][0]["confirmed"], true, "{incident}");
        }
    }
}

#[test]
fn a_review_reads_the_model_and_not_its_text() {
    let model = "
run: {duration: 20s}
slo: {availability: 99%}
services: {api: {workers: 4, endpoints: {get: [cache: {keys: {count: 50}, ttl: 1s, flush_at: 10s, miss: [compute: 5ms]}]}}}
workloads: {users: {target: api.get, arrivals: {poisson: {rate: 5/s}}}}
\"scenarios\": {small: {set: {services.api.workers: 1}}}";
    assert!(
        review(model)["not_covered"]
            .to_string()
            .contains("`scenarios`")
    );
}

/// A fifth of the requests fail at any load. With an SLO just above that, short runs leave low loads unclear.
#[test]
fn an_unclear_error_budget_gives_no_capacity_that_its_mean_denies() {
    let model = "
slo: {availability: 83%, period: 30d}
services: {api: {endpoints: {get: [compute: 100ms, fail: 20%]}}}
workloads: {users: {target: api.get, arrivals: {poisson: {rate: 4/s}}}}";
    let found = ask(
        model,
        "review",
        &format!("--effort  0.1  --growth  5%/month  {NO_RANKING}"),
        0,
    );
    assert_eq!(found["headroom"]["months"], Value::Null);
}

/// One instance admits 6 req/s and is then hardly busy, so the second one never starts.
#[test]
fn a_review_names_an_autoscaler_that_does_not_reach_its_capacity() {
    let model = "
slo: {availability: 95%}
services:
  api:
    autoscale: {min: 1, max: 2, utilization: 60%}
    admission: {rate_limit: {token_bucket: {rate: 6/s, burst: 10}}}
    endpoints: {get: [compute: 10ms]}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 8/s}}}}";
    let found = review(model);
    assert_eq!(found["outcome"], "misses");
    assert!(found["warnings"].to_string().contains("autoscale.min"));
}
