//! The forecasts that the plan of `stormglass review` reads, and those that it refuses.

use crate::fixtures::plan::{SHOP, purchases};
use crate::support::{NO_RANKING, folder, stormglass};
use serde_json::{Value, json};

#[test]
fn a_forecast_gives_the_months_and_a_wrong_one_names_its_line() {
    let forecast = "Month;Peak req/s\nMar-90;16\nMay-90;34\nJun-90;22,5\n";
    let wrong = forecast.replace("34", "3400000");
    let dir = folder(&[
        ("m.yaml", SHOP),
        ("f.csv", forecast),
        ("wrong.csv", &wrong),
        ("bare.csv", "month,peak\n2090-03,960\n2090-04,1020"),
    ]);
    let args = format!("review m.yaml --demand f.csv --effort 0.02 --format json {NO_RANKING}");
    let found: Value = serde_json::from_str(&stormglass(dir.path(), &args, 0).0).unwrap();
    assert_eq!(found["start"], "2090-03");
    assert_eq!(found["timeline"]["demand_column"], "Peak req/s");
    assert_eq!(found["timeline"]["months"][1]["load"], 25.0);
    assert_eq!(
        purchases(&found),
        json!([[1, null, "web", 4.0, 10.0], [2, 2, "web", 5.0, 10.0]])
    );
    for (args, named) in [
        ("--demand wrong.csv", "wrong.csv:3"),
        ("--demand f.csv --growth 1%/month", "demand:"),
        ("--demand f.csv --peak 2090-07=2x", "2090-06"),
        ("--start 2030-01 --peak 2030-02=3", "peak:"),
        ("--start 2030-01 --peak 2030-02=1000x", "peak:"),
        ("--demand f.csv --demand-column rps", "`Peak req/s` (2)"),
        ("--demand-column 2", "--demand"),
        ("--demand f.csv --demand-sheet a", "--demand-sheet"),
        ("--demand bare.csv", "bare.csv:2"),
        ("--margin 20", "margin:"),
    ] {
        let (_, error) = stormglass(dir.path(), &format!("review m.yaml {args}"), 2);
        assert!(error.contains(named), "{error}");
    }
}

#[test]
fn nothing_is_bought_in_the_past() {
    let dir = folder(&[("m.yaml", SHOP), ("old.csv", "2020-01,16\n2020-02,60\n")]);
    let args = "review m.yaml --demand old.csv --effort 0.02 --no-risks --format json";
    assert!(stormglass(dir.path(), args, 2).1.contains("--start"));
    stormglass(dir.path(), &format!("{args} --start 2020-01"), 0);
}
