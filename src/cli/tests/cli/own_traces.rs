//! What `trace` writes, `validate`, `fit` and `import` read as the system that made it.

use crate::support::{UNRANKED, assert_near, command, folder, json_of, read, stormglass};
use serde_json::Value;
use std::fs;
use std::sync::LazyLock;
use tempfile::TempDir;

/// Two workloads share an endpoint, and one has the name of a service. Only that one retries.
const SHOP: &str = "\
run: {duration: 42s, warmup: 2s}
network: {within_zone: {latency: 2ms}}
policies: {patient: [{retry: {attempts: 2}}]}
services:
  web:
    workers: 16
    endpoints: {page: [{compute: {exponential: {mean: 20ms}}}, {call: stock.count}, {publish: mails}]}
  stock: {workers: 16, endpoints: {count: [{compute: 5ms}, {fail: 20%}]}}
  mailer: {endpoints: {send: [{compute: 1ms}]}}
queues: {mails: {consumer: mailer.send}}
workloads:
  guests: {target: web.page, arrivals: {poisson: {rate: 10/s}}}
  stock: {target: web.page, policy: patient, arrivals: {poisson: {rate: 10/s}}}
";
const SERVER: &str = "\
run: {duration: 42s, warmup: 2s}
network: {within_zone: {latency: 5ms}}
policies: {client: [{retry: {attempts: 2}}]}
services:
  api:
    workers: 16
    endpoints: {get: [{compute: {exponential: {mean: 20ms}}}, {call: db.query}, {fail: 30%}]}
  db: {workers: 16, endpoints: {query: [{compute: 5ms}]}}
workloads:
  users: {target: api.get, policy: client, arrivals: {poisson: {rate: 20/s}}}
";
const ALL: &str = "--slowest 1000 --failed 1000";
const TRACES: &str = "t/traces.otlp.json";

/// The traces of all requests of a model, which several tests read.
static SHOP_TRACES: LazyLock<String> = LazyLock::new(|| read(&traced(SHOP, ALL), TRACES));
static SERVER_TRACES: LazyLock<String> = LazyLock::new(|| read(&traced(SERVER, ALL), TRACES));

fn with_traces(model: &str, traces: &str) -> TempDir {
    folder(&[("m.yaml", model), (TRACES, traces)])
}

fn traced(model: &str, flags: &str) -> TempDir {
    let dir = folder(&[("m.yaml", model)]);
    stormglass(dir.path(), &*format!("trace m.yaml --out t {flags}"), 0);
    dir
}

/// Imports the traces as `i.yaml`.
fn import(dir: &TempDir) -> Value {
    let line = format!("import {TRACES} --out i.yaml {UNRANKED} --format json");
    let (json, _) = stormglass(dir.path(), &line, 4);
    serde_json::from_str(&json).unwrap()
}

/// The measured value of a metric in the result of `validate`.
fn measured<'a>(result: &'a Value, metric: &str) -> &'a Value {
    let mut figures = result["figures"].as_array().unwrap().iter();
    let found = figures.find(|figure| figure["metric"] == metric);
    found.map_or(&Value::Null, |figure| &figure["expected"])
}

fn keys(map: &Value) -> Vec<&str> {
    Vec::from_iter(map.as_object().unwrap().keys().map(String::as_str))
}

#[test]
fn each_workload_is_compared_with_what_its_users_saw() {
    let dir = with_traces(SHOP, &SHOP_TRACES);
    let result = json_of(&dir, &format!("validate m.yaml --against {TRACES}"));
    assert!(measured(&result, "guests.latency.p50").is_number());
    // One attempt fails in 20 % of the cases, and two in 4 %.
    assert_near(measured(&result, "guests.availability"), 0.8, 0.06);
    assert_near(measured(&result, "stock.availability"), 0.96, 0.03);
    let slower =
        format!("validate m.yaml --against {TRACES} --set network.within_zone.latency=9ms");
    stormglass(dir.path(), &*slower, 1);
}

#[test]
fn an_import_has_the_services_queues_and_workloads_of_the_model() {
    let dir = with_traces(SHOP, &SHOP_TRACES);
    import(&dir);
    let run = json_of(&dir, "run i.yaml --as-assumed --set run.duration=200s");
    assert_eq!(keys(&run["services"]), ["mailer", "stock", "web"]);
    assert_eq!(keys(&run["workloads"]), ["guests", "stock"]);
    assert_eq!(keys(&run["queues"]), ["mails"]);
    assert_near(&run["metrics"]["guests.availability"]["mean"], 0.8, 0.05);
    assert_near(&run["metrics"]["stock.availability"]["mean"], 0.96, 0.03);
}

#[test]
fn an_import_has_the_rate_the_retries_and_the_latency_of_the_users() {
    let dir = with_traces(SERVER, &SERVER_TRACES);
    let imported = import(&dir);
    let figures = imported["check"]["agreement"]["figures"]
        .as_array()
        .unwrap();
    assert_eq!(figures.len(), 4);
    assert!(figures.iter().all(|it| it["agrees"] == true), "{imported}");
    let run = json_of(&dir, "run i.yaml --as-assumed --set run.duration=400s");
    let mean = |metric: &str| &run["metrics"][metric]["mean"];
    assert_near(mean("users.availability"), 1.0 - 0.3 * 0.3, 0.03);
    assert_near(mean("users.goodput"), 20.0 * 0.91, 0.1);
    // An attempt takes 25 ms and four messages of 5 ms. Of the successful requests, 0.21 in 0.91 have had two.
    assert_near(mean("users.latency.mean"), 45.0 * (1.0 + 0.21 / 0.91), 0.1);
}

#[test]
fn fit_finds_a_value_of_the_model() {
    let dir = with_traces(SERVER, &SERVER_TRACES);
    let guess = "{compute: {assumed: 20ms, between: [1ms, 50ms]}}";
    fs::write(
        dir.path().join("g.yaml"),
        SERVER.replace("{compute: 5ms}", guess),
    )
    .unwrap();
    let result = json_of(&dir, &format!("fit g.yaml --to {TRACES}"));
    let best = result["found"][0]["best"].as_str().unwrap();
    let ms: f64 = best.trim_end_matches("ms").parse().unwrap();
    assert!((2.0..8.0).contains(&ms), "{result}");
}

#[test]
fn the_slowest_requests_are_not_taken_for_all() {
    let dir = traced(SERVER, "--slowest 100 --failed 5");
    let result = json_of(&dir, &format!("validate m.yaml --against {TRACES}"));
    assert_near(measured(&result, "users.availability"), 0.91, 0.03);
    assert!(measured(&result, "users.latency.p95").is_number());
    assert!(measured(&result, "users.latency.p50").is_null());
    assert_eq!(result["undecided"].as_array().unwrap().len(), 1);

    let imported = import(&dir);
    assert!(
        imported["questions"][0].to_string().contains(" 105 of "),
        "{imported}"
    );
    let fit = format!("fit m.yaml --to {TRACES} --unknown services.db.workers=1..16");
    stormglass(dir.path(), &*fit, 2);
    let run = json_of(
        &dir,
        "run i.yaml --as-assumed --set run.duration=110s --set run.warmup=10s",
    );
    assert_near(&run["metrics"]["users.issued"]["mean"], 100.0 * 20.0, 0.1);
}

/// Before 0.4.0, traces did not have the totals of their run.
#[test]
fn older_traces_are_compared_only_if_they_are_complete() {
    let complete = with_traces(SERVER, &SERVER_TRACES);
    let slowest = traced(SERVER, "--slowest 100 --failed 5");
    for (dir, code) in [(complete, 0), (slowest, 2)] {
        let older = read(&dir, TRACES).replace("stormglass.run.", "other.");
        fs::write(dir.path().join("older.json"), older).unwrap();
        stormglass(dir.path(), "validate m.yaml --against older.json", code);
    }
}

#[test]
fn an_outage_that_the_model_lacks_is_a_doubt() {
    let outage = "faults: [{at: 9s, for: 9s, crash: {service: db}}]";
    let dir = traced(&format!("{SERVER}{outage}"), ALL);
    import(&dir);
    let model = read(&dir, "i.yaml");
    let (_, doubts) = model.split_once("\ndoubts:").unwrap();
    assert!(doubts.contains("db.query: "), "{doubts}");
}

#[test]
fn a_dead_letter_queue_gets_only_the_messages_that_failed() {
    let model = "\
run: {duration: 42s, warmup: 2s}
services:
  web: {endpoints: {page: [{publish: mails}]}}
  mailer: {workers: 4, endpoints: {send: [{compute: 1ms}, {fail: 50%}]}}
  audit: {endpoints: {log: [{compute: 1ms}]}}
queues:
  mails: {consumer: mailer.send, max_deliveries: 2, dead_letter: dead}
  dead: {consumer: audit.log}
workloads: {users: {target: web.page, arrivals: {poisson: {rate: 20/s}}}}
";
    let dir = traced(model, ALL);
    import(&dir);
    let run = json_of(&dir, "run i.yaml --as-assumed");
    let mean = |metric: &str| run["metrics"][metric]["mean"].as_f64().unwrap();
    let share = mean("services.audit.arrivals") / mean("queues.mails.published");
    assert_near(&share.into(), 0.5 * 0.5, 0.15);
}

/// Ten workloads have forty metrics, of which one or two are outside their own 95 % intervals by chance.
#[test]
fn chance_among_many_metrics_does_not_reject_the_true_model() {
    let mut model = "\
run: {duration: 42s, warmup: 2s}
services: {api: {workers: 64, endpoints: {get: [{compute: {exponential: {mean: 20ms}}}, {fail: 10%}]}}}
workloads:
"
    .to_owned();
    for number in 0..10 {
        model +=
            &format!("  w{number}: {{target: api.get, arrivals: {{poisson: {{rate: 2/s}}}}}}\n");
    }
    let is_rejected = |dir: &TempDir, flags: &str| {
        let line = format!("validate m.yaml --against {TRACES} {flags}");
        let output = command(dir.path(), line.trim()).output().unwrap();
        output.status.code() == Some(1)
    };
    let dirs = Vec::from_iter((2..10).map(|seed| traced(&model, &format!("{ALL} --seed {seed}"))));
    // At 5 % each, three or more of eight have a probability below 1 %.
    assert!(dirs.iter().filter(|dir| is_rejected(dir, "")).count() <= 2);
    let slower = "--set services.api.endpoints.get.0.compute.exponential.mean=32ms";
    assert!(is_rejected(&dirs[0], slower));
}
