//! `stormglass review`: what it says, writes and refuses.

use crate::fixtures::review::{each, number};
use crate::support::{assert_fits_80_columns, assert_near, folder, names, stormglass};
use serde_json::{Value, json};
use std::fs;

/// Two workers of 200 ms carry 10 requests a second, and one carries 5: enough for today's 4, and not for the 8 of next
/// year. Pages need `db`, and do without `ads`.
const SHOP: &str = "\
name: shop
run: {duration: 1m}
slo: {availability: 99%, latency: {p99: 1s}, degraded: 100%}
failure_rates: {bad_push: none}
policies: {patient: [{timeout: 2s}], optional: [{fallback: {}}, {timeout: 50ms}]}
services:
  web:
    instances: 2
    workers: 100
    discovery: health_check
    endpoints: {page: [{call: db.query}, {call: ads.pick, policy: optional}]}
  db:                 # the bottleneck
    instances: 2
    price: 30
    balancer: round_robin
    discovery: health_check
    endpoints: {query: [{compute: 200ms}]}
  ads: {endpoints: {pick: [{compute: 1ms}]}}
workloads:
  users: {target: web.page, policy: patient, arrivals: {deterministic: {rate: 4/s}}}
";

#[test]
fn the_parts_have_the_figures_that_follow_from_the_model() {
    let dir = folder(&[("m.yaml", SHOP)]);
    let args = "review m.yaml --growth 100%/year --effort 0.1 --out out";
    let (page, _) = stormglass(dir.path(), args, 0);
    assert_fits_80_columns(&page);
    let out = dir.path().join("out");
    let read = |name: &str| fs::read_to_string(out.join(name)).unwrap();
    let found: Value = serde_json::from_str(&read("review.json")).unwrap();

    assert_eq!(each(&found["loads"], "load"), [4.0, 8.0]);
    let holds = |row: usize| each(&found["loads"][row]["cells"], "holds")[..2].to_vec();
    assert_eq!([holds(0), holds(1)], [[true, true], [true, false]]);

    // 10 of 4 a second is reached after 12 × log2(2.5) = 15.9 months.
    let first = &found["headroom"]["fills"][0];
    assert_eq!(first["service"], "db");
    assert!((number(&first["full_at"]) - 10.0).abs() < 0.1, "{first}");
    assert!((number(&first["months"]) - 15.9).abs() < 0.2, "{first}");

    assert_eq!(each(&found["dependencies"], "service"), ["db", "ads"]);
    let down = |at: usize, key: &str| number(&found["dependencies"][at]["effects"][0][key]);
    assert_eq!(
        [down(0, "failed"), down(1, "failed"), down(1, "degraded")],
        [1.0, 0.0, 1.0]
    );

    // Twice the load is within the capacity, and twice 80 % of it is not.
    let lost = each(&found["overloads"], "lost");
    assert!(number(lost[0]) < 0.01 && number(lost[1]) > 0.1, "{lost:?}");

    // One instance carries 5 a second, which is reached after 12 × log2(1.25) = 3.9 months.
    let after_loss = &found["headroom"]["after_loss"][0];
    assert_near(&after_loss["capacity"], 5.0, 0.06);
    assert_eq!(found["single_points_of_failure"], json!([]));

    // 8 a second need two instances, and one to lose. That is half as much capacity again, for the price of one.
    let mut all = found["recommendations"].as_array().unwrap().iter();
    let more = all.find(|fix| fix["against"] == "capacity").unwrap();
    assert_eq!(more["settings"], json!({"services.db.instances": 3}));
    assert_near(&more["after"], 15.0, 0.06);
    assert_eq!(more["added_cost"], 30.0);
    let db = &found["needs"][1];
    assert_eq!(
        ["today", "now", "horizon"].map(|stage| &db[stage]["cost"]),
        [60.0, 60.0, 90.0]
    );
    assert!(read("model.patch").contains("+    instances: 3\n"));

    // It survives the loss of any instance, so the guessed downtime is no concern.
    assert_eq!(found["concerns"], json!([]));
    assert!(page.lines().count() <= 35, "{page}");

    stormglass(dir.path(), "report out", 0);
    assert!(read("report.html").starts_with(&read("review.html")));
    for slide in [
        "decision.png",
        "demand.svg",
        "needs.png",
        "system.svg",
        "objectives.png",
        "headroom.svg",
        "dependencies.png",
        "weakest.svg",
        "overload.png",
    ] {
        assert!(names(&out).contains(&slide.to_owned()), "{slide}");
    }
}

#[test]
fn a_growth_needs_a_period() {
    let dir = folder(&[("m.yaml", SHOP)]);
    let (_, error) = stormglass(dir.path(), "review m.yaml --growth 5%", 2);
    assert!(error.contains("5%/month"), "{error}");
}

#[test]
fn a_single_zone_cannot_be_lost() {
    let dir = folder(&[("m.yaml", SHOP)]);
    let (_, error) = stormglass(dir.path(), "review m.yaml --survive zone", 2);
    assert!(error.contains("add `zones`"), "{error}");
}
