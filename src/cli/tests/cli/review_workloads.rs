//! `stormglass review` reads a workbook, and writes its plan as a table and a patch.

use crate::fixtures::review_workloads::review;
use crate::support::read;

#[test]
fn a_workbook_has_dates_and_a_sheet_that_is_no_forecast() {
    let (_, record) = review(include_bytes!("forecast.xlsx"), "--demand f");
    assert_eq!(
        record["timeline"]["workloads"][1]["loads"],
        serde_json::json!([3.0, 4.125, 15.0])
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
