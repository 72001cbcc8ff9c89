//! `stormglass review` with a forecast for each workload.

use crate::fixtures::review_workloads::{SHOP, review};
use crate::support::{ask, assert_near, folder, read, stormglass};
use serde_json::Value;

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

/// Two instances would be enough for each service, even after the loss of a zone.
#[test]
fn no_saving_leaves_a_zone_without_a_service() {
    let model = SHOP.replace("instances: 2", "instances: 6") + "zones: {a: {}, b: {}, c: {}}";
    let found = ask(
        &model,
        "review",
        "--no-risks  --effort  0.1  --growth  0%/month",
        0,
    );
    let savings = found["plan"]["savings"].as_array().unwrap().iter();
    assert_eq!(Vec::from_iter(savings.map(|it| &it["to"])), [3, 3]);
}

/// Nothing runs out while `buyers` grows from 3 to 6 a second. One instance of `checkout` is left for them, which carries 10.
#[test]
fn months_in_which_nothing_runs_out_take_no_runs() {
    let over = |months: u32| {
        let rows = (0..=months).map(|month| {
            let buyers = 3.0 + 3.0 * f64::from(month) / f64::from(months);
            format!("{}-{:02},20,{buyers}\n", 2027 + month / 12, month % 12 + 1)
        });
        let forecast = "month,browsers,buyers\n".to_owned() + &rows.collect::<String>();
        review(forecast.as_bytes(), "--demand f").1
    };
    let [few, many] = [3, 24].map(over);
    assert_eq!(bought(&many), [0.0; 25]);
    let added = many["runs"].as_f64().unwrap() - few["runs"].as_f64().unwrap();
    assert!(added < 21.0, "{added} runs for 21 more months");
    for (month, buyers) in [(0, 3.0), (12, 4.5), (24, 6.0)] {
        let capacity = &many["timeline"]["months"][month]["capacity"];
        assert_near(capacity, (20.0 + buyers) * 10.0 / buyers, 0.06);
    }
}
