//! Tests of `run::csv_files`.

use crate::unit::fixture::{checkout, empty};
use std::collections::BTreeMap;
use stormglass_report::run::csv_files::*;
use study::record::{Entry, WithinEstimate, WithinRunRecord};
use study::record::{Estimate, RunRecord, Value};

pub(super) fn rows(bytes: &[u8]) -> Vec<Vec<String>> {
    csv::ReaderBuilder::new()
        .has_headers(false)
        .from_reader(bytes)
        .records()
        .map(|row| row.unwrap().iter().map(str::to_owned).collect())
        .collect()
}

fn table(record: &RunRecord, name: &str) -> Vec<Vec<String>> {
    let files = figures(record).unwrap();
    let file = files.iter().find(|file| file.name == name);
    rows(&file.unwrap().bytes)
}

#[test]
fn a_figure_has_one_row_with_its_interval_and_unit() {
    let mut record = checkout();
    let shoppers = record.workloads.get_mut("shoppers").unwrap();
    let p99 = Estimate {
        mean: Some(236.25),
        low: Some(230.5),
        high: None,
    };
    shoppers.set("latency_ms.p99", p99);
    let rows = table(&record, "summary.csv");
    assert_eq!(
        rows[0].join(","),
        "scope,name,metric,mean,low,high,unit,method"
    );
    let find = |scope: &str, name: &str, metric: &str| {
        let mut found = rows.iter().filter(|r| r[..3] == [scope, name, metric]);
        let row = found.next().unwrap()[3..].join(",");
        assert_eq!(found.next(), None);
        row
    };
    assert_eq!(
        find("workload", "shoppers", "latency.p99"),
        "236.25,230.5,,ms,replications"
    );
    assert_eq!(find("workload", "shoppers", "in_flight"), "3,,,count,");
    assert_eq!(find("service", "order", "refused"), "1204,,,count,");
    assert_eq!(
        find("call", "gateway->order.create", "failed.timeout"),
        "7204,,,count,"
    );
    assert_eq!(
        find("call", "gateway->order.create", "amplification"),
        "1.12,,,count,"
    );
}

#[test]
fn one_replication_has_the_interval_within_it() {
    let mut record = checkout();
    record.replications = 1;
    let figure = |low, high, reliable| WithinEstimate {
        value: 40.0,
        low,
        high,
        reliable,
    };
    record.within_run = Some(WithinRunRecord {
        method: "batch_means".into(),
        batches: 30,
        batch_s: 2.0,
        metrics: BTreeMap::from([
            ("shoppers.latency.p50".to_owned(), figure(38.0, 42.0, true)),
            ("shoppers.latency.p90".to_owned(), figure(38.0, 42.0, false)),
            (
                "services.order.utilization".to_owned(),
                figure(0.5, 0.7, true),
            ),
        ]),
    });
    let alone = Estimate {
        mean: Some(40.0),
        low: None,
        high: None,
    };
    let shoppers = record.workloads.get_mut("shoppers").unwrap();
    shoppers.set("latency_ms.p50", alone);
    shoppers.set("latency_ms.p90", alone);
    let order = record.services.get_mut("order").unwrap();
    order.set("utilization", alone);
    let rows = table(&record, "summary.csv");
    let find = |name: &str, metric: &str| {
        let row = rows.iter().find(|r| r[1..3] == [name, metric]);
        row.unwrap()[3..].join(",")
    };
    assert_eq!(find("shoppers", "latency.p50"), "40,38,42,ms,batch_means");
    assert_eq!(find("shoppers", "latency.p90"), "40,,,ms,");
    assert_eq!(find("order", "utilization"), "40,0.5,0.7,ratio,batch_means");
}

#[test]
fn transactions_have_a_table_of_their_own() {
    let rows = table(&checkout(), "transactions.csv");
    assert_eq!(
        rows[0].join(","),
        "scope,name,metric,mean,low,high,unit,method"
    );
    let find = |metric: &str| {
        let wanted = ["transaction", "order.create", metric];
        let row = rows.iter().find(|row| row[..3] == wanted);
        row.unwrap()[3..].join(",")
    };
    assert_eq!(find("aborted"), "150,,,count,");
    assert_eq!(find("in_doubt.max"), "9000,8000,10000,ms,replications");
    assert_eq!(find("compensations"), "12,,,count,");
}

#[test]
fn replicated_services_have_a_row_each() {
    let group = Entry::from_iter([
        ("protocol", Value::Word("raft".into())),
        ("elections", Value::Count(3)),
        ("leaderless_ms.count", Value::Count(2)),
        ("leaderless_ms.mean", Value::Number(Some(250.5))),
    ]);
    let record = RunRecord {
        groups: BTreeMap::from([("db".to_owned(), group)]),
        ..checkout()
    };
    let rows = table(&record, "groups.csv");
    let cell = |column: &str| {
        let at = rows[0].iter().position(|name| name == column);
        &rows[1][at.unwrap_or_else(|| panic!("no column `{column}`"))]
    };
    let columns = [
        "name",
        "protocol",
        "elections",
        "leaderless_count",
        "leaderless_mean_ms",
    ];
    assert_eq!(columns.map(cell), ["db", "raft", "3", "2", "250.5"]);
    assert_eq!(cell("staleness_p99_ms"), "");
}

#[test]
fn every_kind_of_component_has_a_file() {
    for kind in study::figures::kinds() {
        let by_figure = BY_FIGURE.iter().any(|(_, keys)| keys.contains(&kind.key));
        let by_component = BY_COMPONENT.iter().any(|(_, key)| *key == kind.key);
        assert!(by_figure != by_component, "{}", kind.key);
    }
}

#[test]
fn a_run_without_measurements_has_headings_alone() {
    assert_eq!(table(&empty(), "summary.csv").len(), 1);
    assert_eq!(figures(&empty()).unwrap().len(), 1);
}
