//! `stormglass explain`: what it says of a run's folder, and what it refuses.

use crate::support::{assert_fits_80_columns, folder, stormglass};
use serde_json::Value;
use std::fs;
use tempfile::TempDir;

const MODEL: &str = "
name: shop
run: {duration: 40s, seed: 3}
policies: {wait: [{timeout: 100ms}]}
services:
  front: {workers: 500, threading: async, endpoints: {get: [{call: back.get, policy: wait}]}}
  back: {workers: 3, endpoints: {get: [{compute: {exponential: {mean: 5ms}}}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 25/s}}}
faults:
  - {at: 20s, for: 10s, slow: {service: back, factor: 30}}
";

/// A folder with a model that was run, and the page of the run.
fn run() -> (TempDir, String) {
    let dir = folder(&[("shop.yaml", MODEL)]);
    let (page, _) = stormglass(dir.path(), &["run", "shop.yaml"], 0);
    (dir, page)
}

#[test]
fn a_burst_is_explained_from_its_cause_to_the_user() {
    let (dir, run) = run();
    assert!(run.contains("back slow x30"), "{run}");
    assert!(run.contains("stormglass explain output/shop\n"), "{run}");
    let (page, errors) = stormglass(dir.path(), &["explain", "output/shop"], 0);
    assert_eq!(errors, "");
    let words = Vec::from_iter(page.split_whitespace()).join(" ");
    let found = [
        "(shop.yaml:11)",
        "`back` has no free workers",
        "Without that trigger, no request",
        " 1. ",
    ]
    .map(|part| words.find(part));
    assert!(found.iter().all(Option::is_some), "{found:?}: {page}");
    assert!(found.is_sorted(), "{page}");
    let lines = page.lines().filter(|line| !line.contains("stormglass run"));
    assert_fits_80_columns(&Vec::from_iter(lines).join("\n"));
    let (details, _) = stormglass(dir.path(), "explain output/shop --no-fixes --verbose", 0);
    for row in [
        "by origin",
        "onset",
        "path",
        "affected",
        "peak",
        "end",
        "chains",
    ] {
        assert!(
            details.contains(&format!("\n  {row}  ")),
            "{row}: {details}"
        );
    }
}

/// Fifteen services fail in turn.
#[test]
fn many_incidents_fit_one_screen_and_are_all_in_the_json() {
    let each = |line: fn(usize) -> String| Vec::from_iter((0..15).map(line)).join(", ");
    let model = format!(
        "run: {{duration: 10m}}\nslo: {{availability: 99.9%}}\nservices: {{{}}}\nworkloads: {{{}}}\nfaults: [{}]",
        each(|n| format!("s{n}: {{endpoints: {{e: []}}}}")),
        each(|n| format!("w{n}: {{target: s{n}.e, arrivals: {{deterministic: {{rate: 2/s}}}}}}")),
        each(|n| format!("{{at: {}s, for: 6s, crash: {{service: s{n}}}}}", 40 * n + 5)),
    );
    let dir = folder(&[("m.yaml", &model)]);
    let (page, _) = stormglass(dir.path(), "explain m.yaml --no-fixes", 0);
    assert!(page.lines().count() <= 25, "{page}");
    let json = fs::read(dir.path().join("output/m-explain/explanation.json")).unwrap();
    let json: Value = serde_json::from_slice(&json).unwrap();
    assert_eq!(
        json["diagnosis"]["incidents"].as_array().unwrap().len(),
        json["bursts"].as_array().unwrap().len()
    );
    assert!(json["bursts"].as_array().unwrap().len() > 10);
}

#[test]
fn the_json_has_the_keys_of_its_schema_and_is_repeatable() {
    let (dir, _) = run();
    let args = ["explain", "output/shop", "--format", "json"];
    let (text, _) = stormglass(dir.path(), &args, 0);
    let of_model = "explain shop.yaml --format json --threads 1";
    assert_eq!(stormglass(dir.path(), of_model, 0).0, text);
    let json: Value = serde_json::from_str(&text).unwrap();
    let (schema, _) = stormglass(dir.path(), &["schema", "explanation"], 0);
    let schema: Value = serde_json::from_str(&schema).unwrap();
    for key in schema["required"].as_array().unwrap() {
        assert!(json.get(key.as_str().unwrap()).is_some(), "{key}");
    }
    let burst = &json["bursts"][0];
    assert_eq!(
        burst["roots"][0]["advice"][0]["words"],
        json["cures"][0]["change"].as_str().unwrap()
    );
    assert_eq!(burst["roots"][0]["kind"], "fault");
    let failed = burst["failed"].as_u64().unwrap();
    let chains = burst["chains"].as_array().unwrap();
    let sum: u64 = chains.iter().map(|c| c["failed"].as_u64().unwrap()).sum();
    assert_eq!(sum, failed);
}

#[test]
fn a_folder_without_a_run_is_refused() {
    let dir = folder(&[]);
    let refused = |folder: &str| stormglass(dir.path(), &["explain", folder], 2).1;
    let error = refused("nowhere");
    assert!(
        error.contains("nowhere") && error.contains("there is no such folder"),
        "{error}"
    );
    assert!(error.contains("stormglass run"), "{error}");
    fs::create_dir(dir.path().join("empty")).unwrap();
    assert!(refused("empty").contains("no result.json"));
    assert!(refused("typo.yaml").contains("there is no file `typo.yaml`"));
    let (dir, _) = run();
    let (_, error) = stormglass(dir.path(), "explain output/shop --load 2x", 2);
    assert!(error.contains("name its model, `shop.yaml`"), "{error}");
}

/// One key brings 150 messages a second to a partition that delivers 100, and the limit falls when `api` is slow.
#[test]
fn a_hot_partition_and_a_limit_are_on_the_page_and_in_the_files() {
    let model = "
run: {duration: 10s}
policies: {p: [{concurrency_limit: {aimd: {initial: 40, min: 10, timeout: 5ms}}}]}
services:
  api: {workers: 50, endpoints: {track: [{compute: 1ms}, {publish: events}]}}
  consumer: {workers: 4, endpoints: {handle: [{compute: 10ms}]}}
queues: {events: {partitions: 8, sharing: exclusive, consumer: consumer.handle}}
workloads: {u: {target: api.track, policy: p, keys: {count: 1}, arrivals: {deterministic: {rate: 150/s}}}}
faults: [{at: 5s, slow: {service: api, factor: 10}}]
";
    let dir = folder(&[("hot.yaml", model)]);
    let words = |line: &str| {
        let (page, _) = stormglass(dir.path(), line, 0);
        assert_fits_80_columns(&page);
        Vec::from_iter(page.split_whitespace()).join(" ")
    };
    let hot = "more than its share of the messages";
    let page = words("run hot.yaml --verbose");
    assert!(
        page.contains(hot) && page.contains("concurrency limit of u->api.track"),
        "{page}"
    );
    let page = words("explain output/hot --no-fixes");
    assert!(page.contains(hot), "{page}");
    let out = dir.path().join("output/hot");
    assert!(out.join("limits.svg").exists());
    let series = crate::support::table(&dir, "output/hot/timeseries.csv");
    let limits = series.iter().filter(|row| row["name"] == "u->api.track");
    let limits = Vec::from_iter(limits.map(|row| &*row["concurrency_limit"]));
    assert_eq!((limits[0], limits[limits.len() - 1]), ("40", "10"));
}

#[test]
fn a_fault_that_recurs_is_named_once_over_time() {
    let model = "
run: {duration: 100s}
services: {s: {endpoints: {e: [{compute: 1ms}]}}}
workloads: {w: {target: s.e, arrivals: {poisson: {rate: 10/s}}}}
faults: [{mtbf: 7s, mttr: 2s, crash: {service: s}}]
";
    let dir = folder(&[("m.yaml", model)]);
    // Every 9 s from the seventh second on.
    let (page, _) = stormglass(dir.path(), "run m.yaml", 0);
    assert_eq!(page.matches("s crash").count(), 1, "{page}");
    assert!(
        page.contains("s crash: 11 periods, 22 s in all\n"),
        "{page}"
    );
    let (page, _) = stormglass(dir.path(), "run m.yaml --duration 80m", 0);
    assert!(
        page.contains("500 periods, 16.7 min in all until 1:15:00;"),
        "{page}"
    );
}

#[test]
fn faults_of_one_name_have_an_incident_each() {
    let crashes = [(1, 4), (3, 2), (5, 6), (7, 8), (9, 10)]
        .map(|(at, lasts)| format!("{{at: {at}m, for: {lasts}s, crash: {{service: db}}}}"));
    let model = format!(
        "
run: {{duration: 10m}}
services: {{db: {{endpoints: {{get: []}}}}}}
workloads: {{u: {{target: db.get, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{}]
",
        crashes.join(", ")
    );
    let dir = folder(&[("m.yaml", &model)]);
    let (page, _) = stormglass(dir.path(), "run m.yaml --verbose", 0);
    let rows = page.lines().filter(|line| line.contains("of u that fail"));
    let counts = Vec::from_iter(rows.filter_map(|row| row.rsplit(' ').next()));
    // Ten a second, with one at each end.
    assert_eq!(counts, ["41", "21", "61", "81", "101"], "{page}");
}

/// All requests of the batch arrive at one instant, and none has begun its wait when the others are refused.
#[test]
fn a_service_that_only_waits_does_not_compute() {
    let model = "
run: {duration: 20s}
services: {s: {workers: 99, admission: {concurrency_limit: {fixed: 8}}, endpoints: {e: [wait: 5s]}}}
workloads: {u: {target: s.e, batch: {size: 50, at: 5s}}}
";
    let dir = folder(&[("m.yaml", model)]);
    let (page, _) = stormglass(dir.path(), "explain m.yaml --no-fixes --verbose", 0);
    assert!(
        page.contains("wait step") && !page.contains("computes"),
        "{page}"
    );
}

#[test]
fn a_service_keeps_its_name_at_the_start_of_a_sentence() {
    let model = "
run: {duration: 20s}
slo: {availability: 99%}
services:
  shop: {workers: 32, pools: {db: {size: 8, max_wait: 100ms}}, endpoints: {get: [{hold: db, steps: [call: store.get]}]}}
  store: {workers: 8, endpoints: {get: [compute: 50ms]}}
workloads: {u: {target: shop.get, arrivals: {poisson: {rate: 40/s}}}}
";
    let dir = folder(&[("m.yaml", model)]);
    for cause in [
        "--set services.shop.endpoints.get.0.leaks=10%",
        "--set services.shop.pools.db.to=store --set services.store.connections.max=1",
    ] {
        let line = format!("explain m.yaml --no-fixes {cause}");
        let (page, _) = stormglass(dir.path(), line.as_str(), 0);
        assert!(page.contains("`shop`"), "{page}");
        assert!(!page.contains("Shop") && !page.contains("Store"), "{page}");
    }
}

/// Two workers serve 50 of 100 requests a second, but their number is a guess.
#[test]
fn a_root_cause_names_the_assumptions_that_it_rests_on() {
    let model = "
run: {duration: 20s}
policies: {p: [timeout: 500ms]}
services:
  web: {workers: {assumed: 500, between: [200, 900]}, endpoints: {get: [call: db.get]}}
  db: {workers: {assumed: 2, between: [1, 9]}, abandoned: cancel, endpoints: {get: [compute: 40ms]}}
workloads: {u: {target: web.get, policy: p, arrivals: {deterministic: {rate: 100/s}}}}
";
    let dir = folder(&[("m.yaml", model)]);
    let (json, _) = stormglass(dir.path(), "explain m.yaml --no-fixes --format json", 0);
    let json: Value = serde_json::from_str(&json).unwrap();
    let root = &json["diagnosis"]["incidents"][0]["root_causes"][0];
    assert_eq!(root["assumed"], serde_json::json!(["services.db.workers"]));
}

/// A job blocks the only worker for 6 to 13 s of 30, so 57 to 80 % of the writes succeed. Two such replications differ
/// too much for a verdict.
#[test]
fn a_doubtful_miss_gets_replications_until_it_is_certain() {
    let model = "
run: {duration: 30s, warmup: 0s}
slo: {workloads: {writers: {availability: 97%}}}
services:
  db: {workers: 1, queue: {capacity: 5}, endpoints: {put: [compute: 10us], vacuum: [compute: {uniform: {low: 6s, high: 13s}}]}}
workloads:
  writers: {target: db.put, arrivals: {poisson: {rate: 3000/s}}}
  cron: {target: db.vacuum, batch: {size: 1, at: 5s}}";
    let dir = folder(&[("m.yaml", model)]);
    // In the second case, another SLO is missed for certain from the start.
    for more in ["", " --set slo.workloads.writers.latency.p50=1us"] {
        for seed in 1..=3 {
            let command =
                format!("explain m.yaml --no-fixes --format json --set run.seed={seed}{more}");
            let json: Value =
                serde_json::from_str(&stormglass(dir.path(), &*command, 0).0).unwrap();
            let slo = &json["diagnosis"]["slo"][0];
            assert!(
                (0.56..0.81).contains(&slo["value"].as_f64().unwrap()),
                "{slo}"
            );
            assert_eq!(slo["verdict"], "missed", "{command}");
        }
    }
}
