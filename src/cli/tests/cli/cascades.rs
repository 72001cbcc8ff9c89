//! The metrics of a cascade in every command, the ranked comparison, and tipping points.

use crate::support::{assert_fits_80_columns, folder, stormglass};
use serde_json::Value;
use std::fs::read_to_string;
use std::path::Path;

/// Two attempts of 40 requests a second exceed the 50 that it serves, so it does not recover once waits exceed the timeout.
const STORM: &str = "run: {duration: 80s, warmup: 0s, replications: 4}
slo: {availability: 80%, latency: {p90: 2s}}
policies: {client: [{retry: {attempts: 2, backoff: 0s}}, {timeout: 2s}]}
services: {db: {workers: 1, endpoints: {get: [compute: 20ms]}}}
workloads: {users: {target: db.get, policy: client, arrivals: {deterministic: {rate: 40/s}}}}
faults: [{at: 10s, for: 5s, pause: {service: db}}]
";

/// Purchases hold 2 of 10 workers while they wait for `pay`.
const SHOP: &str = "run: {duration: 40s, warmup: 0s}
slo: {availability: 99%}
policies: {user: [timeout: 1s], pay: [{circuit_breaker: {preset: resilience4j, window: {count: 10}}}, {timeout: 8s}]}
services:
  web: {workers: 10, endpoints: {list: [compute: 1ms], buy: [{call: pay.charge, policy: pay}]}}
  pay: {workers: 99, endpoints: {charge: [compute: 200ms]}}
workloads:
  browse: {target: web.list, policy: user, arrivals: {deterministic: {rate: 20/s}}}
  buy: {target: web.buy, policy: user, arrivals: {deterministic: {rate: 10/s}}}
";

fn json(dir: &Path, args: &str) -> Value {
    serde_json::from_str(&stormglass(dir, &format!("{args} --format json"), 0).0).unwrap()
}

#[test]
fn all_commands_have_the_same_time_to_recover() {
    let experiment = "model: m.yaml\nvary: {services.db.workers: [1]}\nreplications: 4\nmetrics: [users.time_to_recover]";
    let dir = folder(&[
        ("m.yaml", &STORM.replace("attempts: 2", "attempts: 1")),
        ("e.yaml", experiment),
    ]);
    let ask = |args| json(dir.path(), args);
    let time = ask("run m.yaml --out run")["metrics"]["users.time_to_recover"]["mean"]
        .as_f64()
        .unwrap();
    // The wait falls from 5 s to the timeout of 2 s, by a quarter of a second each second.
    assert!((time - 12e3).abs() <= 500.0, "{time}");
    assert_eq!(
        ask("explain m.yaml --no-fixes")["diagnosis"]["recovery"]["users"]["time_ms"],
        time
    );
    let map = ask("stability m.yaml --load 40/s --replications 1 --within 50%");
    let cells = map["settings"][0]["triggers"][0]["cells"]
        .as_array()
        .unwrap();
    assert_eq!(
        cells.iter().find(|cell| cell["load"] == 40.0).unwrap()["longest_s"],
        time / 1e3
    );
    assert_eq!(
        ask("compare m.yaml --with services.db.workers=2 --metric users.time_to_recover")["differences"]
            [0]["baseline"],
        time
    );
    stormglass(dir.path(), "sweep e.yaml --out sweep", 0);
    let table = |name| read_to_string(dir.path().join(name)).unwrap();
    assert!(table("sweep/sweep.csv").contains(&format!("users.time_to_recover,ms,4,{time}")));
    assert!(table("run/summary.csv").contains("cascade,,amplification,1"));
}

#[test]
fn five_settings_are_ranked_on_one_screen() {
    let dir = folder(&[("m.yaml", STORM)]);
    let changes = [
        "same: services.db.queue.capacity=99999",
        "once: policies.client.retry.attempts=1",
        "patient: policies.client.timeout=9s",
        "larger: services.db.instances=4",
    ];
    let args = Vec::from_iter(
        ["compare", "m.yaml", "--out", "out"]
            .into_iter()
            .chain(changes.into_iter().flat_map(|change| ["--with", change])),
    );
    let (page, _) = stormglass(dir.path(), &args, 0);
    assert!(page.lines().count() <= 40, "{page}");
    assert_fits_80_columns(&page);
    let result: Value =
        serde_json::from_str(&read_to_string(dir.path().join("out/comparison.json")).unwrap())
            .unwrap();
    let ranks = result["ranking"]["settings"].as_array().unwrap().iter();
    let ranks = Vec::from_iter(ranks.map(|setting| {
        (
            setting["name"].as_str().unwrap(),
            setting["rank"].as_u64().unwrap(),
        )
    }));
    // Two meet the SLOs, and `larger` serves far more requests in time. Of the others, only `patient` recovers.
    assert_eq!(
        ranks,
        [
            ("larger", 1),
            ("once", 2),
            ("patient", 3),
            ("m", 4),
            ("same", 4)
        ]
    );
    assert_eq!(result["ranking"]["is_fair"], true);
    for difference in result["differences"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|d| d["verdict"] == "better" || d["verdict"] == "worse")
    {
        assert!(
            difference["low"].as_f64().unwrap() * difference["high"].as_f64().unwrap() > 0.0,
            "{difference}"
        );
    }
    stormglass(dir.path(), "report out", 0);
    assert!(
        read_to_string(dir.path().join("out/report.html"))
            .unwrap()
            .contains("consequences-0")
    );
    assert_eq!(
        json(dir.path(), "compare m.yaml --with run.load=0.5x")["ranking"]["is_fair"],
        false
    );
}

#[test]
fn a_figure_has_a_line_for_every_cell_of_three_factors() {
    let experiment = "model: m.yaml\nreplications: 2\nmetrics: [users.recovered]
vary: {run.load: [10/s, 20/s, 40/s], policies.client.retry.attempts: [1, 2], services.db.queue.discipline: [fifo, lifo]}";
    let dir = folder(&[("m.yaml", STORM), ("e.yaml", experiment)]);
    stormglass(dir.path(), "sweep e.yaml --out out", 0);
    let count = |file: &str, text| {
        read_to_string(dir.path().join("out").join(file))
            .unwrap()
            .matches(text)
            .count()
    };
    // Each load has a panel, and each discipline a line over the attempts.
    assert_eq!(
        count("figure-users.recovered.svg", "class=\"intervals\""),
        3 * 2
    );
    assert_eq!(count("recovery.svg", ">never<"), 1);
}

#[test]
fn all_unknown_metrics_are_named_at_once() {
    let dir = folder(&[
        ("m.yaml", STORM),
        (
            "e.yaml",
            "model: m.yaml\nvary: {run.load: [1x]}\nmetrics: [users.mttr, blast]",
        ),
    ]);
    for args in [
        "check e.yaml",
        "compare m.yaml --with run.load=2x --metric users.mttr --metric blast",
    ] {
        let (_, error) = stormglass(dir.path(), args, 2);
        assert!(
            error.contains("`users.mttr`") && error.contains("`blast`"),
            "{error}"
        );
    }
}

#[test]
fn a_retry_storm_tips_when_a_pause_exceeds_the_timeout() {
    let dir = folder(&[("m.yaml", STORM)]);
    let point = &json(dir.path(), "weakest m.yaml --kinds paused")["tipping"]["points"][0];
    assert_eq!(
        (&point["effect"], &point["at_any_size"]),
        (&"no_recovery".into(), &false.into())
    );
    // After a pause of T, the requests of the first 5(T − 2 s) time out. Their retries add 0.8 s of wait each second, less the
    // 0.2 s that drain, and must restore a wait of 2 s: T − 0.4 + 0.6 · 5(T − 2) ≥ 2.
    let seconds = point["duration_s"].as_f64().unwrap();
    assert!((2.1..=2.1 * 1.1).contains(&seconds), "{seconds}");
    let mut args = vec![
        "run".to_owned(),
        "m.yaml".into(),
        "--format=json".into(),
        "--seed=99".into(),
    ];
    args.extend(
        point["fix"]["settings"]
            .as_object()
            .unwrap()
            .iter()
            .map(|(path, value)| {
                format!(
                    "--set={path}={}",
                    value.as_str().map_or(value.to_string(), str::to_owned)
                )
            }),
    );
    let (fixed, _) = stormglass(
        dir.path(),
        &Vec::from_iter(args.iter().map(String::as_str)),
        0,
    );
    assert_eq!(
        serde_json::from_str::<Value>(&fixed).unwrap()["metrics"]["users.recovered"]["mean"],
        1.0
    );
}

#[test]
fn a_slow_dependency_spreads_when_it_holds_all_workers() {
    let dir = folder(&[("m.yaml", SHOP)]);
    let points = |more| {
        json(
            dir.path(),
            &format!("weakest m.yaml --kinds slow --max-faults 1{more}"),
        )["tipping"]["points"]
            .take()
    };
    let point = &points("")[0];
    assert_eq!(
        (&point["effect"], &point["workload"]),
        (&"spreads".into(), &"browse".into())
    );
    // By Little's law, the workers run out at a factor of 5. A wait of 1 s builds up within the fault from 5.2 on.
    assert!(
        (5.0..=5.2 * 1.1).contains(&point["factor"].as_f64().unwrap()),
        "{point}"
    );
    assert_eq!(
        points(" --set services.web.workers=99"),
        Value::Array(Vec::new())
    );
}

#[test]
fn tune_has_all_workloads_slow_calls_and_recovery_in_view() {
    let dir = folder(&[
        ("shop.yaml", SHOP),
        (
            "storm.yaml",
            &STORM.replace("80%", "1%").replace("p90: 2s", "p90: 9s"),
        ),
    ]);
    let tuned = json(
        dir.path(),
        "tune shop.yaml --settings 1 --max-replications 2",
    );
    assert_eq!(tuned["goals"][0]["name"], "*.availability");
    assert!(
        tuned["paths"]
            .as_array()
            .unwrap()
            .iter()
            .any(|knob| knob["path"] == "policies.pay.circuit_breaker.slow_call"),
        "{}",
        tuned["paths"]
    );
    let tuned = json(
        dir.path(),
        "tune storm.yaml --minimize users.time_to_recover --max-replications 4",
    );
    assert_eq!(tuned["outcome"], "found");
    assert!(
        tuned["today"]["goals"][0]["mean"].is_null()
            && tuned["best"]["goals"][0]["mean"].is_number()
    );
}

#[test]
fn capacity_compares_designs() {
    let dir = folder(&[("m.yaml", STORM)]);
    let result = json(
        dir.path(),
        "capacity m.yaml --calm --with services.db.workers=2 --points 0 --out out",
    );
    for (design, limit) in [(&result, 50.0), (&result["others"][0], 100.0)] {
        let capacity = design["cases"][0]["capacity"].as_f64().unwrap();
        assert!((capacity / limit - 1.0).abs() <= 0.02, "{capacity}");
    }
    stormglass(dir.path(), "report out", 0);
    assert!(
        read_to_string(dir.path().join("out/report.html"))
            .unwrap()
            .contains("designs-0")
    );
}

#[test]
fn the_time_to_recover_depends_on_neither_the_length_of_the_run_nor_its_windows() {
    let model = "services: {app: {startup: 10s, endpoints: {get: [compute: 10ms]}}}
workloads: {u: {target: app.get, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 31s, for: 5s, crash: {service: app}}]";
    let dir = folder(&[("m.yaml", model)]);
    for options in [
        "--duration 1m",
        "--duration 2h",
        "--duration 2h --set faults.0.at=50s",
    ] {
        let run = json(dir.path(), &format!("run m.yaml --out run {options}"));
        assert_eq!(
            run["metrics"]["u.time_to_recover"]["mean"], 10e3,
            "{options}"
        );
    }
}
