//! What the tables of `compare` call a setting, and how they show what a mean would hide.

use crate::support::{folder, read, stormglass, table};

const MODEL: &str = "
name: today
run: {duration: 10s, warmup: 0s}
slo: {availability: 99.9%}
policies: {p: [timeout: 500ms]}
services: {api: {workers: 4, endpoints: {get: [compute: 30ms]}}}
workloads: {users: {target: api.get, policy: p, arrivals: {poisson: {rate: 10/s}}}}
scenarios:
  slow: {faults: [{at: 2s, for: 4s, slow: {service: api, factor: 99}}]}
  'use `List<img>` 重试': {set: {policies.p.timeout: 1s}}
";

#[test]
fn names_stay_as_the_user_wrote_them_and_unclear_is_not_missed() {
    let dir = folder(&[("m.yaml", MODEL)]);
    let (page, errors) = stormglass(
        dir.path(),
        "compare m.yaml --scenario all --seed 5 --replications 4 --format markdown --out o",
        0,
    );
    let header = page
        .lines()
        .find(|line| line.starts_with("| scenario | metric"))
        .unwrap();
    assert!(
        header.contains("| today |") && header.contains("| use `List<img>` 重试 |"),
        "{header}"
    );
    assert_eq!(table(&dir, "o/replications.csv")[0]["setting"], "m");
    assert!(
        page.contains("| ? 100 % |") && page.contains("| **✗ ") && page.contains("--seed 5"),
        "{page}"
    );
    assert!(read(&dir, "o/scenarios.svg").contains('重') && errors.contains('重'));
}

/// A crash of the coordinator leaves a transaction in doubt only if it strikes during one.
#[test]
fn a_maximum_is_that_of_the_worst_run_and_says_how_rare_that_is() {
    let model = "
run: {duration: 60s, warmup: 1s}
services:
  o: {instances: 2, workers: 50, endpoints: {place: [transaction: {protocol: two_phase_commit, participants: [work: a.do, work: b.do]}]}}
  a: {workers: 20, endpoints: {do: [compute: 5ms]}}
  b: {workers: 20, endpoints: {do: [compute: 40ms]}}
workloads: {u: {target: o.place, arrivals: {poisson: {rate: 20/s}}}}
faults: [{at: 10s, for: 30s, crash: {instance: o-1}}]
";
    let dir = folder(&[("m.yaml", model)]);
    let metrics = "--metric transactions.o.place.longest_in_doubt --metric transactions.o.place.left_in_doubt";
    let command = format!(
        "compare m.yaml --with services.a.workers=21 --replications 10 {metrics} --format markdown --out o"
    );
    let page = stormglass(dir.path(), &*command, 0).0;
    let runs = table(&dir, "o/replications.csv");
    let longest = runs
        .iter()
        .filter(|row| row["setting"] == "m" && row["metric"].ends_with("longest_in_doubt"));
    let longest = longest.map(|row| row["value"].parse::<f64>().unwrap() / 1e3);
    let (worst, hit) = (
        longest.clone().fold(0.0, f64::max),
        longest.filter(|time| *time > 29.0).count(),
    );
    assert!((1..10).contains(&hit));
    let row = page
        .lines()
        .find(|line| line.starts_with("| max time in doubt |"))
        .unwrap();
    assert!(
        row.contains(&format!("{worst:.1} s in {hit} of 10 runs")),
        "{row}"
    );
    assert_eq!(row.matches(" of 10 runs").count(), 2, "{row}");
}

#[test]
fn a_table_of_too_many_cells_is_refused() {
    let scenario = |at| {
        format!(
            "  s{at}: {{set: {{run.load: {at}x}}}}\n  c{at}: {{set: {{services.api.workers: {at}}}}}\n"
        )
    };
    let dir = folder(&[(
        "m.yaml",
        &format!("{MODEL}{}", String::from_iter((2..52).map(scenario))),
    )]);
    stormglass(dir.path(), "compare m.yaml --scenario all", 2);
}
