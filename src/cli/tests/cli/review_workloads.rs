//! `stormglass review` with a forecast for each workload, and the figures that its files must agree on.

use crate::support::{folder, read, stormglass};
use serde_json::Value;
use tempfile::TempDir;

/// An instance of `catalog` carries 100 requests a second, and one of `checkout` 10.
const SHOP: &str = "
currency: USD/month
run: {duration: 20s, warmup: 2s}
slo: {availability: 99%, latency: {p99: 2s}}
services:
  catalog: {instances: 2, price: 50, balancer: round_robin, discovery: health_check, endpoints: {get: [compute: 10ms]}}
  checkout: {instances: 2, price: 50, balancer: round_robin, discovery: health_check, endpoints: {pay: [compute: 100ms]}}
workloads:
  browsers: {target: catalog.get, arrivals: {deterministic: {rate: 40/s}}}
  buyers: {target: checkout.pay, arrivals: {deterministic: {rate: 3/s}}}
";

fn review(forecast: &[u8], options: &str) -> (TempDir, Value) {
    let dir = folder(&[("m.yaml", SHOP)]);
    std::fs::write(dir.path().join("f"), forecast).unwrap();
    let args = format!("review m.yaml --no-risks --effort 0.1 --start 2027-01 --out out {options}");
    stormglass(dir.path(), &*args, 0);
    let record = serde_json::from_str(&read(&dir, "out/review.json")).unwrap();
    (dir, record)
}

/// By month: the instances beyond today's four.
fn bought(record: &Value) -> Vec<f64> {
    let months = record["timeline"]["months"].as_array().unwrap().iter();
    months
        .map(|month| month["cost"].as_f64().unwrap() / 50.0 - 4.0)
        .collect()
}

#[test]
fn each_month_is_planned_with_its_own_mix() {
    // The sum falls, while `checkout` needs 1.5 and then 2.5 instances, and a spare one.
    let forecast = "month,browsers,buyers\n2027-01,40,3\n2027-02,25,15\n2027-03,10,25";
    let (dir, record) = review(forecast.as_bytes(), "--demand f");
    assert_eq!(bought(&record), [0.0, 1.0, 2.0]);
    assert_eq!(record["headroom"]["after_loss"][0]["months"], 1.0);
    assert!(read(&dir, "out/model.patch").contains("checkout: {instances: 4"));
}

#[test]
fn a_workload_has_a_growth_rate_of_its_own() {
    let (_, record) = review(b"", "--growth buyers=400%/year --growth 50%/year");
    let workloads = &record["timeline"]["workloads"];
    assert_eq!([0, 1].map(|at| &workloads[at]["loads"][12]), [60.0, 15.0]);
    assert_eq!(bought(&record)[12], 1.0);
    let dir = folder(&[("m.yaml", SHOP)]);
    for wrong in [
        "--growth bots=5%/month",
        "--growth 1%/month --growth 2%/month",
    ] {
        stormglass(dir.path(), &*format!("review m.yaml {wrong}"), 2);
    }
}

#[test]
fn a_workbook_has_dates_and_a_sheet_that_is_no_forecast() {
    let (_, record) = review(include_bytes!("forecast.xlsx"), "--demand f");
    assert_eq!(
        record["timeline"]["workloads"][1]["loads"],
        serde_json::json!([3.0, 4.125, 15.0])
    );
}

#[test]
fn todays_capacity_is_one_value_within_the_utilization_law() {
    let capacity = |growth| {
        let (_, record) = review(b"", &format!("--growth {growth}%/month"));
        record["headroom"]["after_loss"][0]["capacity"]
            .as_f64()
            .unwrap()
    };
    let [flat, rising] = [0, 8].map(capacity);
    assert_eq!(flat, rising);
    assert!(
        (0.93..=1.0).contains(&(flat / 43.0 * 40.0 / 100.0)),
        "{flat}"
    );
}

#[test]
fn the_files_have_seasonal_purchases_and_savings() {
    let options = "--growth 0%/month --peak 2027-06=3x --set services.checkout.instances=6";
    let (dir, record) = review(b"", options);
    let table = read(&dir, "out/plan.csv");
    let costs = table
        .lines()
        .skip(1)
        .map(|line| line.split(',').nth(7).unwrap().parse::<f64>().unwrap());
    // `catalog` gets one instance for June, and `checkout` ends with two of its six.
    let (bought, saved): (Vec<f64>, Vec<f64>) = costs.partition(|cost| *cost > 0.0);
    assert_eq!(
        (bought, saved.iter().sum::<f64>()),
        (vec![50.0], -200.0),
        "{table}"
    );
    assert_eq!(record["timeline"]["months"][12]["saved"], 200.0);
    assert!(read(&dir, "out/model.patch").contains("catalog: {instances: 3"));
}
