//! Tests of `trials::split`.

use crate::unit::testing::model;
use trials::split::*;

const SERVICES: &str = "
services: {s: {workers: 2, endpoints: {e: [{compute: 1ms}]}}}
workloads: {users: {target: s.e, arrivals: {poisson: {rate: 10/s}}}}
";

fn sets(run: &str, parts: u32) -> Result<Vec<String>, String> {
    let sets = split(&model(&format!("run: {run}\n{SERVICES}")), parts);
    let sets = sets.map_err(|error| error.to_string())?;
    Ok(sets.iter().map(ToString::to_string).collect())
}

#[test]
fn the_parts_measure_as_long_as_the_whole() {
    let sets = sets("{duration: 1h10m, warmup: 10m, replications: 2}", 4);
    let expected = ["run.duration=25m", "run.replications=8"];
    assert_eq!(sets.unwrap(), expected);
}

#[test]
fn a_part_without_a_warm_up_would_mislead() {
    for run in ["{duration: 1h}", "{duration: 1h, warmup: auto}"] {
        assert!(sets(run, 4).unwrap_err().contains("`--warmup`"));
    }
}

/// A part needs 20 cycles: those of the fault take 61 s, and 2 h have room for 5 such parts.
#[test]
fn a_clock_that_every_part_would_start_anew_limits_their_number() {
    let run = |mtbf: &str| {
        format!(
            "{{duration: 2h1m, warmup: 1m}}\nfaults: [{{mtbf: {mtbf}, mttr: 1s, crash: {{service: s}}}}]"
        )
    };
    let error = sets(&run("1m"), 6).unwrap_err();
    assert!(error.contains("`--split 5` at most"));
    assert!(sets(&run("1m"), 5).is_ok());
    assert!(sets(&run("{exponential: {mean: 1h}}"), 8).is_ok());
}

#[test]
fn a_series_drifts_if_it_has_a_trend_or_a_start_of_its_own() {
    let series = |at: fn(f64) -> f64| (0..80).map(|i| at(f64::from(i))).collect::<Vec<_>>();
    assert!(drifts(&series(f64::sqrt)));
    assert!(drifts(&series(|i| if i < 5.0 { 1.0 } else { 4.0 })));
    assert!(!drifts(&series(|i| 10.0 + i.sin())));
    assert!(!drifts(&series(|_| 0.0)) && !drifts(&[]));
}

#[test]
fn what_happens_at_a_set_time_is_not_split() {
    let run =
        "{duration: 1h, warmup: 1m}\nfaults: [{at: 5m, for: 1m, slow: {service: s, factor: 2}}]";
    assert!(sets(run, 4).unwrap_err().contains("at a set time"));
}
