//! `compare --scenario`: settings by scenarios, against shares that follow from the lengths of the faults.

use crate::support::{assert_fits_80_columns, folder, stormglass};
use serde_json::{Value, json};
use std::fs;

/// `vendor` is down for a quarter of the run, and `pay` for a tenth.
const PAY: &str = "
run: {duration: 20s, replications: 3}
slo: {availability: 95%}
policies: {p: [timeout: 100ms]}
services:
  pay: {workers: 50, endpoints: {send: [{call: vendor.check, policy: p}]}}
  vendor: {workers: 50, endpoints: {check: [compute: 1ms]}}
  second: {workers: 50, endpoints: {check: [compute: 1ms]}}
workloads: {users: {target: pay.send, arrivals: {deterministic: {rate: 50/s}}}}
scenarios:
  vendor down: {faults: [{at: 5s, for: 5s, crash: {service: vendor}}]}
  skip: {set: {policies.p.fallback: {call: second.check}}}
  pay | down: {faults: [{at: 5s, for: 2s, crash: {service: pay}}]}
  failover: {set: {policies.p.fallback: {call: second.check, degraded: false}}}
  sale: {set: {run.load: 2x}}
";

fn output(model: &str, command: &str, args: &[&str]) -> String {
    stormglass(
        folder(&[("m.yaml", model)]).path(),
        &[&[command, "m.yaml"], args].concat(),
        0,
    )
    .0
}

fn result(model: &str, command: &str, args: &[&str]) -> Value {
    serde_json::from_str(&output(
        model,
        command,
        &[args, &["--format", "json"]].concat(),
    ))
    .unwrap()
}

fn assert_near(value: &Value, expected: f64, distance: f64) {
    assert!(
        (value.as_f64().unwrap() - expected).abs() <= distance,
        "{value}, not {expected}"
    );
}

fn names(list: &Value) -> Value {
    list.as_array()
        .unwrap()
        .iter()
        .map(|entry| entry["name"].clone())
        .collect()
}

#[test]
fn faults_and_load_are_the_rows_and_the_other_scenarios_the_columns() {
    let table = &result(PAY, "compare", &["--scenario", "all"])["by_scenario"];
    assert_eq!(
        names(&table["scenarios"]),
        json!(["no fault", "vendor down", "pay | down", "sale"])
    );
    assert_eq!(names(&table["settings"]), json!(["failover", "skip", "m"]));
    assert_eq!(table["decision"]["lead"]["criterion"], "served");
    for (row, setting, lost, degraded) in [
        (0, "m", 0.0, 0.0),
        (1, "m", 0.25, 0.0),
        (1, "skip", 0.0, 0.25),
        (1, "failover", 0.0, 0.0),
        (2, "failover", 0.1, 0.0),
    ] {
        let cell = &table["scenarios"][row]["metrics"][setting];
        assert_near(&cell["users.lost_work"]["mean"], lost, 0.002);
        assert_near(&cell["users.degraded"]["mean"], degraded, 0.002);
    }
}

#[test]
fn a_cell_is_the_run_of_its_setting_in_its_scenario() {
    let (common, own) = ("run.duration=15s", "policies.p.retry={attempts: 2}");
    let run = result(
        PAY,
        "run",
        &["--scenario", "vendor down", "--set", common, "--set", own],
    );
    let alone = ["--set", common, "--with", own, "--scenario", "vendor down"];
    assert_eq!(
        result(PAY, "compare", &alone)["settings"][1]["fingerprint"],
        run["fingerprint"]
    );
    let table = &result(
        PAY,
        "compare",
        &[&["--scenario", "sale"], &alone[..]].concat(),
    )["by_scenario"];
    assert_eq!(names(&table["scenarios"]), json!(["sale", "vendor down"]));
    assert_eq!(
        table["scenarios"][1]["settings"][1]["fingerprint"],
        run["fingerprint"]
    );
}

#[test]
fn a_setting_that_removes_the_fault_is_not_advised() {
    let table = &result(
        PAY,
        "compare",
        &["--scenario", "all", "--with", "faults=[]"],
    )["by_scenario"];
    assert_eq!(table["is_fair"], false);
}

#[test]
fn markdown_has_the_cells_and_only_the_details_that_differ() {
    let page = output(
        PAY,
        "compare",
        &["--scenario", "all", "--format", "markdown"],
    );
    let (results, _) = page.split_once("## Appendix").unwrap();
    let rows = |start: &str| Vec::from_iter(results.lines().filter(|line| line.starts_with(start)));
    assert_eq!(
        rows("| vendor down"),
        [
            "| vendor down | availability | 100 % | 100 % | **✗ 74.9 %** |",
            "| vendor down | peak load of second | ! 50/s | 50/s | 0/s |",
            "| vendor down | degraded responses | 0 % | 25.1 % | 0 % |"
        ]
    );
    assert_eq!(
        rows("| pay"),
        [r"| pay \| down | availability | **✗ 89.9 %** | **✗ 89.9 %** | **✗ 89.9 %** |"]
    );
}

#[test]
fn many_settings_stay_a_table_in_80_columns() {
    let settings = Vec::from_iter(
        (10..19).map(|ms| format!("--with=timeout{ms}0: policies.p.timeout={ms}0ms")),
    );
    let metrics = [
        "availability",
        "lost_work",
        "degraded",
        "goodput",
        "latency.mean",
        "latency.p50",
        "latency.p99",
        "failed.timeout",
    ]
    .map(|name| format!("--metric=users.{name}"));
    for (scenario, metrics, row, cell) in [
        ("all", &[][..], "  · availability ", "✗ 74.9 %"),
        ("vendor down", &metrics, "  availability ", " %"),
    ] {
        let args = Vec::from_iter(
            settings
                .iter()
                .chain(metrics)
                .map(String::as_str)
                .chain(["--scenario", scenario]),
        );
        let page = output(PAY, "compare", &args);
        assert_fits_80_columns(&page);
        let blocks = page
            .lines()
            .filter(|line| line.starts_with(row))
            .map(|line| line.matches(cell).count())
            .filter(|count| *count > 0);
        assert_eq!(Vec::from_iter(blocks), [5, 5], "{page}");
    }
}

#[test]
fn the_folder_has_the_table_and_gives_its_report() {
    let dir = folder(&[("m.yaml", PAY)]);
    stormglass(
        dir.path(),
        "compare m.yaml --scenario all --metric users.time_to_recover --out o",
        0,
    );
    stormglass(dir.path(), "report o", 0);
    let read = |name| fs::read_to_string(dir.path().join("o").join(name)).unwrap();
    assert_eq!(
        read("scenarios.csv").matches("users.lost_work").count(),
        4 * 3
    );
    assert!(read("differences.csv").contains("\nvendor down,skip,users.time_to_recover,"));
    assert!(read("report.html").contains("25.1 %"));
    assert!(dir.path().join("o/scenarios.png").exists());
}

#[test]
fn bad_requests_are_refused() {
    let dir = folder(&[("m.yaml", PAY)]);
    for (options, named) in [
        ("--scenario sales", "`sale`"),
        ("--scenario all --metric users.nothing", "users.nothing"),
        (
            "--scenario all --with policies.p.fallback.degraded=false",
            "fallback",
        ),
    ] {
        let (_, error) = stormglass(dir.path(), &format!("compare m.yaml {options}"), 2);
        assert!(error.contains(named), "{error}");
    }
}

/// Each transaction waits 100 ms for `slow` after both other participants are done, so at 100 a second the crash catches ten.
#[test]
fn only_the_victims_of_a_crash_count_as_half_done_or_in_doubt() {
    let model = "
run: {duration: 20s, replications: 2}
services:
  order: {workers: 500, endpoints: {place: [transaction: {protocol: saga, participants: [a.do, b.do, slow.do]}]}}
  a: {workers: 99, endpoints: {do: [compute: 1us]}}
  b: {workers: 99, endpoints: {do: [compute: 1us]}}
  slow: {workers: 99, endpoints: {do: [compute: 100ms]}}
workloads: {users: {target: order.place, arrivals: {deterministic: {rate: 100/s}}}}
scenarios:
  back: {faults: [{at: 5005ms, for: 8s, crash: {service: order}}]}
  gone: {faults: [{at: 5005ms, crash: {service: order}}]}
  2pc: {set: {services.order.endpoints.place.0.transaction.protocol: two_phase_commit}}
";
    let rows = &result(model, "compare", &["--scenario", "all"])["by_scenario"]["scenarios"];
    for (row, victims, seconds) in [(0, 0.0, 0.0), (1, 10.0, 8.0), (2, 10.0, 15.0)] {
        for (setting, state, other) in [
            ("m", "half_done", "in_doubt"),
            ("2pc", "in_doubt", "half_done"),
        ] {
            let mean = |figure: String| {
                &rows[row]["metrics"][setting][format!("transactions.order.place.{figure}")]["mean"]
            };
            assert_eq!(
                *mean(format!("left_{state}")),
                victims,
                "{setting} in row {row}"
            );
            assert_eq!(*mean(format!("left_{other}")), 0.0);
            // A lost message is sent again after 500 ms.
            assert_near(mean(format!("longest_{state}")), 1000.0 * seconds, 700.0);
        }
    }
}

#[test]
fn the_chart_of_one_scenario_has_a_backlog_that_grows() {
    let model = "
run: {duration: 20s, replications: 2}
services:
  web: {workers: 9, endpoints: {post: [publish: jobs]}}
  worker: {workers: 9, endpoints: {work: [compute: 1ms]}}
queues: {jobs: {consumer: worker.work}}
workloads: {users: {target: web.post, arrivals: {deterministic: {rate: 50/s}}}}
scenarios: {down: {faults: [{at: 0s, for: 20s, crash: {service: worker}}]}}
";
    let dir = folder(&[("m.yaml", model)]);
    let args = "compare m.yaml --with services.web.workers=8 --scenario down --out o --format json";
    let record: Value = serde_json::from_str(&stormglass(dir.path(), args, 0).0).unwrap();
    let timeline = &record["ranking"]["settings"][0]["timeline"];
    let depths = timeline["backlog"]["jobs"].as_array().unwrap();
    let middle = 20.0 - timeline["window_s"].as_f64().unwrap() / 2.0;
    assert_near(depths.last().unwrap(), 50.0 * middle, 1.0);
    stormglass(dir.path(), "report o", 0);
    assert!(
        fs::read_to_string(dir.path().join("o/report.html"))
            .unwrap()
            .contains("Backlog of jobs")
    );
}
