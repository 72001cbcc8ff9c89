//! The `conditions`, the `baseline` and the `figure` of an experiment.

use crate::support::{folder, stormglass};
use std::collections::BTreeMap;
use std::fs;
use tempfile::TempDir;

const MODEL: &str = "
run: {duration: 5s}
policies: {p: []}
services: {db: {workers: 99, endpoints: {get: [compute: 1ms, fail: 50%]}}}
workloads: {users: {target: db.get, policy: p, arrivals: {poisson: {rate: 100/s}}}}
";
const EXPERIMENT: &str = "model: m.yaml
replications: 3
metrics: [users.availability]
vary:
  run.load: [1x, 2x, 3x]
  services.db.endpoints.get.0.compute: [1ms, 2ms]
  policies.p: {once: [], twice: [retry: {attempts: 2}], thrice: [retry: {attempts: 3}]}
";

fn project(keys: &str) -> TempDir {
    folder(&[("m.yaml", MODEL), ("e.yaml", &[EXPERIMENT, keys].concat())])
}

fn swept(keys: &str) -> TempDir {
    let dir = project(keys);
    stormglass(dir.path(), "sweep e.yaml --out o", 0);
    dir
}

fn read(dir: &TempDir, file: &str) -> String {
    fs::read_to_string(dir.path().join(file)).unwrap()
}

fn table(dir: &TempDir, file: &str) -> Vec<BTreeMap<String, String>> {
    let text = read(dir, file);
    let mut lines = text.lines().map(|line| line.split(',').map(str::to_owned));
    let header = lines.next().unwrap();
    lines
        .map(|cells| header.clone().zip(cells).collect())
        .collect()
}

/// The texts of the legend, and the number of panels.
fn layout(dir: &TempDir) -> (Vec<String>, usize) {
    let svg = read(dir, "o/figure-users.availability.svg");
    let (panels, legend) = svg.split_once("id=\"legend\"").unwrap();
    let texts = legend
        .split("</text>")
        .map(|part| part.rsplit('>').next().unwrap().trim().to_owned());
    (
        texts.filter(|text| !text.is_empty()).collect(),
        panels.matches("class=\"axes\"").count(),
    )
}

#[test]
fn by_default_the_choices_share_a_panel_and_a_service_time_is_a_condition() {
    let dir = swept("");
    let (legend, panels) = layout(&dir);
    assert_eq!(legend[1..], ["once", "twice", "thrice"]);
    assert_eq!(panels, 2);
    // Of 18 cells, one in each of the conditions is the baseline.
    assert_eq!(table(&dir, "o/differences.csv").len(), 18 - 6);
    assert_eq!(
        table(&swept("conditions: []"), "o/differences.csv").len(),
        18 - 3
    );
}

#[test]
fn differences_are_paired_and_corrected() {
    let dir = swept("baseline: {policies.p: twice}");
    let (rows, runs) = (
        table(&dir, "o/differences.csv"),
        table(&dir, "o/replications.csv"),
    );
    assert_eq!(rows.len(), 12);
    // Student's t with two degrees of freedom has a closed form.
    let level: f64 = 1.0 - 0.05 / 12.0;
    let quantile = level * (2.0 / (1.0 - level * level)).sqrt();
    for row in rows {
        let number = |key: &str| row[key].parse::<f64>().unwrap();
        let [own, baseline] = ["cell", "baseline_cell"]
            .map(|key| Vec::from_iter(runs.iter().filter(|run| run["cell"] == row[key])));
        assert_eq!(
            (&*baseline[0]["policies.p"], &baseline[0]["run.load"]),
            ("twice", &row["run.load"])
        );
        let pairs = [0, 1, 2].map(|at| {
            own[at]["value"].parse::<f64>().unwrap() - baseline[at]["value"].parse::<f64>().unwrap()
        });
        let mean = pairs.iter().sum::<f64>() / 3.0;
        let error = (pairs.iter().map(|pair| (pair - mean).powi(2)).sum::<f64>() / 6.0).sqrt();
        assert!(
            (number("high") - mean - quantile * error).abs() < 1e-5,
            "{row:?}"
        );
        // Each attempt halves the failures. This is four standard errors of 1,500 requests.
        let truth = if row["policies.p"] == "once" {
            -0.25
        } else {
            0.125
        };
        assert!((number("difference") - truth).abs() < 0.045, "{row:?}");
    }
}

#[test]
fn a_stated_design_survives_shards_and_folders() {
    let dir = swept(
        "baseline: {policies.p: thrice}\nfigure: {lines: run.load, panels: policies.p, labels: {run.load: <Load>, users.availability: Served}}",
    );
    assert_eq!(
        layout(&dir),
        (
            ["&lt;Load&gt;:", "1x", "2x", "3x"]
                .map(str::to_owned)
                .into(),
            3
        )
    );
    for command in [
        "sweep e.yaml --shard 1/2 --out s",
        "sweep e.yaml --shard 2/2 --out s",
        "merge s --out merged",
        "report merged",
    ] {
        stormglass(dir.path(), command, 0);
    }
    for file in ["differences.csv", "figure-users.availability.svg"] {
        assert_eq!(
            read(&dir, &format!("merged/{file}")),
            read(&dir, &format!("o/{file}"))
        );
    }
    assert!(read(&dir, "merged/report.html").contains("Served"));
}

#[test]
fn a_mistake_names_its_line_and_what_is_allowed() {
    for (keys, allowed) in [
        ("conditions: [run.lod]", "run.load"),
        ("baseline: {policies.p: twise}", "twice"),
        ("figure: {x: run.load, lines: run.load}", "`panels`"),
        (
            "figure: {labels: {users.availabilty: A}}",
            "users.availability",
        ),
    ] {
        let (_, error) = stormglass(project(keys).path(), "sweep e.yaml", 2);
        assert!(
            error.contains("e.yaml:8") && error.contains(allowed),
            "{error}"
        );
    }
}

#[test]
fn the_output_has_a_row_for_each_difference_from_a_stated_baseline() {
    let dir = project(
        "baseline: {policies.p: twice}\nfigure: {labels: {run.load: Demand, users.availability: Served}}",
    );
    let (page, _) = stormglass(dir.path(), "sweep e.yaml --out o", 0);
    // Both tables have the labels.
    assert_eq!(
        ["Demand", "Served"].map(|label| page.matches(label).count()),
        [2, 2],
        "{page}"
    );
    let (_, differences) = page.split_once("Differences from").unwrap();
    for (policy, sign) in [(", once ", '-'), (", thrice ", '+')] {
        let rows = differences
            .lines()
            .filter(|line| line.contains(policy) && line.contains(sign));
        assert_eq!(rows.count(), 6, "{page}");
    }
}
