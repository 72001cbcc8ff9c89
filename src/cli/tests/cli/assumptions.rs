//! What `run`, `compare` and `capacity` say about assumed values.

use crate::support::{assert_fits_80_columns, folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

/// Without randomness: 54 requests a second wait 200 ms each for the database, so 11 workers that block are enough.
/// Neither few workers nor blocking does any harm alone.
const MODEL: &str = "
run: {duration: 20s, warmup: 2s}
slo: {availability: 99%}
policies: {patient: [{timeout: 1s}]}
services:
  web:
    workers: {assumed: 64, between: [4, 1000], see: WEB_THREADS}
    threading: {assumed: async, or: [blocking]}
    endpoints: {page: [{call: db.get}]}
  db:
    workers: {assumed: 100, between: [50, 500]}
    endpoints: {get: [{compute: 200ms}]}
workloads: {users: {target: web.page, policy: patient, arrivals: {deterministic: {rate: 54/s}}}}
";
const BLOCKING: &str = "--set services.web.threading=blocking";
const QUICK: &str = "--replications 4 --max-replications 8 --points 0";

fn place() -> TempDir {
    folder(&[("shop.yaml", MODEL)])
}

fn json(dir: &TempDir, command: &str) -> Value {
    let (text, _) = stormglass(dir.path(), &format!("{command} --format json"), 0);
    serde_json::from_str(&text).unwrap()
}

fn one_line(page: &str) -> String {
    Vec::from_iter(page.split_whitespace()).join(" ")
}

#[test]
fn a_verdict_depends_on_values_that_only_matter_together() {
    let dir = place();
    let (page, errors) = stormglass(dir.path(), "run shop.yaml --fail-on slo --verbose", 3);
    let said = "services.web.workers: missed below 11 if services.web.threading=blocking (see WEB_THREADS)";
    assert!(one_line(&page).contains(said), "{page}");
    assert!(
        !page.contains('✓') && !page.contains("db.workers"),
        "{page}"
    );
    assert!(errors.contains("depends on assumed values"), "{errors}");
    assert_fits_80_columns(&page);
    stormglass(dir.path(), "report output/shop", 0);
    let html = fs::read_to_string(dir.path().join("output/shop/report.html")).unwrap();
    assert!(html.contains(said));

    let (page, _) = stormglass(dir.path(), "run shop.yaml --fail-on slo --as-assumed", 0);
    assert!(page.contains("this rests on 3 assumed values"), "{page}");
}

/// The p99 of a hundred requests is far from that of the search's replications, but 1 ms more changes neither.
#[test]
fn the_noise_of_a_short_run_is_no_effect_of_an_assumption() {
    let model = "
run: {duration: 6s, warmup: 1s}
services:
  web:
    workers: 100
    endpoints: {page: [{compute: {exponential: {mean: 100ms}}}, {compute: {assumed: 1ms, between: [1ms, 2ms]}}]}
workloads: {users: {target: web.page, arrivals: {poisson: {rate: 20/s}}}}
";
    let dir = folder(&[("web.yaml", model)]);
    for seed in 1..=3 {
        let (page, _) = stormglass(dir.path(), &format!("run web.yaml --seed {seed}"), 0);
        assert!(page.contains("whose range does not change"), "{page}");
    }
}

/// 100 requests a second of 20 ms each need two cores if all of that is CPU time.
#[test]
fn the_low_end_of_one_value_meets_the_high_end_of_another() {
    let model = "
run: {duration: 10s, warmup: 2s}
policies: {patient: [{timeout: 1s}]}
slo: {availability: 99%}
services:
  db:
    workers: 1000
    cores: {assumed: 64, between: [1, 64]}
    cpu_share: {assumed: 10%, between: [1%, 100%]}
    endpoints: {get: [{compute: 20ms}]}
workloads: {users: {target: db.get, policy: patient, arrivals: {deterministic: {rate: 100/s}}}}
";
    let dir = folder(&[("db.yaml", model)]);
    let (page, _) = stormglass(dir.path(), "run db.yaml --fail-on slo --verbose", 3);
    let said = "services.db.cpu_share: together with services.db.cores";
    assert!(one_line(&page).contains(said), "{page}");
}

#[test]
fn a_verdict_that_holds_over_the_ranges_stands() {
    let dir = place();
    let (page, _) = stormglass(dir.path(), "run shop.yaml --load 10/s --fail-on slo", 0);
    assert!(
        page.contains("3 assumed values, whose ranges do not change"),
        "{page}"
    );
    let hasty = "run shop.yaml --set policies.patient.timeout=100ms";
    assert_eq!(json(&dir, hasty)["slo"][0]["verdict"], "missed");
    let few = json(&dir, &format!("run shop.yaml {BLOCKING} --load 500/s"));
    assert_eq!(few["assumptions"]["depends"][0]["otherwise"], "met");
}

/// The latency is the sum of all steps, so its range is that of the sums of their ends.
#[test]
fn figures_get_ranges_without_objectives_even_among_hundreds_of_values() {
    let step = |_| "{compute: {assumed: 1us, between: [0s, 2us]}}, ";
    let model = format!(
        "run: {{duration: 1s}}
workloads: {{users: {{target: s.e, batch: {{size: 1}}}}}}
services: {{s: {{endpoints: {{e: [{}{{compute: {{assumed: 20ms, between: [10ms, 30ms]}}}},
  {{compute: {{assumed: 20ms, between: [15ms, 90ms]}}}}]}}}}}}",
        String::from_iter((0..200).map(step))
    );
    let dir = folder(&[("m.yaml", &model)]);
    let result = json(&dir, "run m.yaml");
    let (ranges, p50) = (&result["assumptions"], &result["assumptions"]["figures"][1]);
    assert_eq!(p50["value"], result["metrics"]["users.latency.p50"]["mean"]);
    for (end, sum) in [("low", 25.0), ("high", 120.4)] {
        assert!(
            (p50[end].as_f64().unwrap() / sum - 1.0).abs() < 0.02,
            "{p50}"
        );
    }
    let path = |rank: usize| ranges["values"][rank]["path"].as_str().unwrap();
    assert!(path(0).contains(".201.") && path(1).contains(".200."));
    assert_eq!(ranges["values"][2]["influence"], 0.0);
}

#[test]
fn a_difference_depends_on_what_both_settings_assume() {
    let command =
        format!("compare shop.yaml {BLOCKING} --with services.web.instances=8 --replications 2");
    let result = json(&place(), &format!("{command} --metric users.availability"));
    assert_eq!(result["differences"][0]["verdict"], "same");
    let depends = &result["assumptions"]["depends"][0];
    assert_eq!(
        (&depends["is_difference"], &depends["otherwise"]),
        (&json!(true), &json!("different"))
    );
    assert_eq!(depends["depends_on"][0]["below"], "11");
    assert_eq!(result["settings"][0]["objectives"]["verdict"], "unclear");
}

/// The database needs 11 workers. With 8, only a second instance meets the SLO, and with 100 that instance is wasted.
#[test]
fn the_choice_depends_on_a_value_only_if_that_puts_another_setting_first() {
    let model = MODEL.replace(
        "{assumed: 100, between: [50, 500]}",
        "{assumed: 8, between: [8, MOST]}",
    );
    let others = |most: &str, flags: &str| {
        let dir = folder(&[("shop.yaml", &model.replace("MOST", most))]);
        let fixed = "--set services.web.workers=64 --replications 2";
        let command = format!("compare shop.yaml --with services.db.instances=2 {fixed}{flags}");
        json(&dir, &command)["context"]["other_choices"].clone()
    };
    let expected = json!([{"sets": ["services.db.workers=100"], "first": "shop"}]);
    assert_eq!(others("100", ""), expected);
    assert_eq!(others("9", ""), Value::Null);
    assert_eq!(others("100", " --as-assumed"), Value::Null);
}

/// The load needs six workers. With one at each instance, both settings fail all requests, and from seven on, neither fails any.
#[test]
fn the_choice_may_depend_on_a_value_in_the_middle_of_its_range() {
    let model = "
run: {duration: 20s, warmup: 2s}
slo: {availability: 99%}
policies: {user: [timeout: 1s]}
services:
  db: {workers: {assumed: 64, between: [1, 64]}, endpoints: {get: [compute: 20ms]}}
workloads: {users: {target: db.get, policy: user, arrivals: {poisson: {rate: 300/s}}}}
";
    let dir = folder(&[("shop.yaml", model)]);
    let result = json(&dir, "compare shop.yaml --with services.db.instances=2");
    let other = &result["context"]["other_choices"][0];
    let workers = other["sets"][0].as_str().unwrap();
    let workers: u32 = workers.rsplit('=').next().unwrap().parse().unwrap();
    assert!((3..=6).contains(&workers), "{other}");
}

/// The retry hides nearly all errors, but its short timeout fails the slow requests, which succeed without it. If the work took
/// far longer, neither setting would meet the SLO, so that of the rival is unclear.
#[test]
fn a_trade_off_stays_one_if_an_assumed_value_makes_a_verdict_unclear() {
    let model = "
run: {duration: 10s, warmup: 0s, work: {assumed: 1, between: [1, 50]}}
slo: {availability: 99%}
policies: {user: [timeout: 2s]}
services: {db: {workers: 1000, endpoints: {get: [compute: {exponential: {mean: 20ms}}]}}}
workloads: {users: {target: db.get, policy: user, arrivals: {poisson: {rate: 100/s}}}}
scenarios:
  errors: {faults: [{at: 0s, errors: {service: db, ratio: 30%}}]}
  slow: {faults: [{at: 0s, slow: {service: db, factor: 10}}]}
  hasty: {set: {policies.user: [retry: {attempts: 5}, timeout: 150ms]}}
";
    let dir = folder(&[("shop.yaml", model)]);
    let command = "compare shop.yaml --setting hasty --scenario errors --scenario slow";
    for flags in ["--as-assumed", ""] {
        let result = json(&dir, &format!("{command} --replications 4 {flags}"));
        assert_eq!(result["consequences"]["choice"], "trade_off", "{flags}");
    }
}

/// Each worker that blocks serves 5 requests a second.
#[test]
fn the_capacity_has_a_range() {
    let sets = "--set services.db.workers=20 --set run.duration=60s";
    let result = json(&place(), &format!("capacity shop.yaml {sets} {QUICK}"));
    let range = &result["assumptions"]["figures"][0];
    for (end, load) in [("low", 20.0), ("value", 100.0), ("high", 100.0)] {
        assert!(
            (range[end].as_f64().unwrap() / load - 1.0).abs() < 0.1,
            "{range}"
        );
    }
    assert_eq!(
        result["assumptions"]["depends"][0]["otherwise"],
        "not enough"
    );
}

/// One query in twenty is large. A second attempt makes it small, unless the size belongs to the request.
#[test]
fn a_hedge_or_an_added_retry_is_tested_with_work_that_belongs_to_the_request() {
    let model = "run: {duration: 30s, replications: 4}
slo: {latency: {p99: 300ms}}
policies: {client: [timeout: 5s]}
services:
  api:
    workers: 99
    endpoints: {get: [choose: [{weight: 19, steps: [wait: 10ms]}, {weight: 1, steps: [wait: 1s]}]]}
workloads: {users: {target: api.get, policy: client, arrivals: {poisson: {rate: 50/s}}}}
scenarios:
  hedge: {set: {policies.client: [hedge: {delay: 20ms}, timeout: 5s]}}
  retry: {set: {policies.client: [retry: {attempts: 3}, timeout: 50ms]}}";
    let (dir, key) = (
        folder(&[("m.yaml", model)]),
        "services.api.endpoints.get.0.per_request",
    );
    let verdict = |sets: &str| {
        json(&dir, &format!("run m.yaml --scenario hedge {sets}"))["slo"][0]["verdict"].clone()
    };
    assert_eq!(verdict(""), "unclear");
    assert_eq!(verdict(&format!("--set {key}=false")), "met");
    assert_eq!(verdict(&format!("--set {key}=true")), "missed");
    let compared = json(&dir, "compare m.yaml --scenario retry");
    assert_eq!(
        compared["assumptions"]["depends"][0]["depends_on"][0]["path"],
        key
    );
}
