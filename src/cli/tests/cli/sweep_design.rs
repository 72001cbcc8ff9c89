//! The `conditions`, the `baseline` and the `figure` of an experiment.

use crate::support::{folder, read, stormglass, table};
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
        // Each run deviates from the ratio of sums by its residual ÷ the mean weight.
        let [own, baseline] = [own, baseline].map(|runs| {
            let [values, weights] = ["value", "weight"]
                .map(|key| [0, 1, 2].map(|at| runs[at][key].parse::<f64>().unwrap()));
            let all: f64 = weights.iter().sum();
            let ratio = (0..3).map(|at| values[at] * weights[at]).sum::<f64>() / all;
            [0, 1, 2].map(|at| ratio + (values[at] - ratio) * weights[at] / (all / 3.0))
        });
        let pairs = [0, 1, 2].map(|at| own[at] - baseline[at]);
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
    // All three tables after the consequences have the labels, and the effects of a metric take two columns.
    let (_, tables) = page.split_once("in consequences.csv").unwrap();
    assert_eq!(
        ["Demand", "Served"].map(|label| tables.matches(label).count()),
        [3, 4],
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

/// The horizontal places of the markers of the first line, and their heights.
fn markers(dir: &TempDir) -> [Vec<f64>; 2] {
    let svg = read(dir, "o/figure-users.latency.mean.svg");
    let before = svg.split_once("\" stroke-width=\"1\"").unwrap().0;
    let points = before.rsplit_once("d=\"M").unwrap().1;
    let numbers = points
        .split(' ')
        .map(|number| number.parse::<f64>().unwrap());
    [0, 1].map(|axis| numbers.clone().skip(axis).step_by(2).collect())
}

/// The latency is the service time, so on each axis the second point is at 1/3 of a linear scale, and at 1/2 of a log scale.
#[test]
fn each_axis_has_the_scale_that_the_figure_states() {
    for (keys, expected) in [
        ("x_scale: log, y_scale: linear", [0.5, 1.0 / 3.0]),
        ("x_scale: linear, y_scale: log", [1.0 / 3.0, 0.5]),
    ] {
        let experiment = format!(
            "{{model: m.yaml, replications: 2, metrics: [users.latency.mean], figure: {{{keys}}},
              vary: {{services.db.endpoints.get.0.compute: [10ms, 20ms, 40ms]}}}}"
        );
        let dir = folder(&[("m.yaml", MODEL), ("e.yaml", &experiment)]);
        stormglass(dir.path(), "sweep e.yaml --out o", 0);
        for (places, expected) in markers(&dir).iter().zip(expected) {
            let share = (places[1] - places[0]) / (places[2] - places[0]);
            assert!((share - expected).abs() < 0.01, "{keys}: {places:?}");
        }
    }
}

/// The values of the first varied path, by cell, and the folder of the sweep.
fn values_of(keys: &str) -> (Vec<String>, TempDir) {
    let experiment = format!(
        "model: m.yaml\nreplications: 2\nmetrics: [users.availability]\nset: {{run.duration: 1s}}\n{keys}"
    );
    let dir = folder(&[("m.yaml", MODEL), ("e.yaml", &experiment)]);
    stormglass(dir.path(), "sweep e.yaml --out o", 0);
    let csv = read(&dir, "o/sweep.csv");
    let values = csv
        .lines()
        .skip(1)
        .map(|line| line.split(',').nth(1).unwrap().to_owned());
    (values.collect(), dir)
}

#[test]
fn a_value_counts_however_it_is_written() {
    let (values, dir) = values_of("vary: {run.load: ['0.5x', \"1x\"]}");
    assert_eq!(values, ["0.5x", "1x"]);
    assert_eq!(table(&dir, "o/sweep.csv")[0]["run.load_number"], "0.5");
    let path = "services.db.endpoints.get.0.compute";
    let (values, dir) = values_of(&format!(
        "vary: {{{path}: {{from: 500us, to: 2ms, steps: 3, scale: log}}}}\nbaseline: {{{path}: 1ms}}"
    ));
    assert_eq!(values, ["500us", "1000us", "2000us"]);
    assert_eq!(table(&dir, "o/differences.csv")[0]["baseline_cell"], "1");
    let (values, _) = values_of(
        "vary: {services.db.admission: {none: null, some: {concurrency_limit: {fixed: 4}}}}",
    );
    assert_eq!(values, ["none", "some"]);
}

#[test]
fn a_latin_hypercube_has_each_whole_number_equally_often() {
    let (values, _) = values_of(
        "vary: {services.db.workers: {from: 1, to: 3}}\nsampling: {latin_hypercube: {samples: 60}}",
    );
    assert_eq!(
        ["1", "2", "3"].map(|number| values.iter().filter(|value| *value == number).count()),
        [20; 3]
    );
}

/// Without queueing, each run is slower by exactly the further service time, and has the same failures.
#[test]
fn an_exact_difference_is_a_difference() {
    let experiment =
        "{model: m.yaml, replications: 2, metrics: [users.latency.mean, users.availability],
        vary: {services.db.endpoints.get.0.compute: [1us, 2us]}}";
    let dir = folder(&[("m.yaml", MODEL), ("e.yaml", experiment)]);
    stormglass(dir.path(), "sweep e.yaml --out o", 0);
    let rows = table(&dir, "o/differences.csv");
    let [low, high] = ["low", "high"].map(|end| rows[0][end].parse::<f64>().unwrap());
    assert!(
        (low - 0.001).abs() < 1e-9 && (high - 0.001).abs() < 1e-9,
        "{:?}",
        rows[0]
    );
    assert_eq!(rows[0]["verdict"], "worse");
    assert_eq!(
        ["verdict", "low", "high"].map(|key| &*rows[1][key]),
        ["same", "", ""]
    );
}

#[test]
fn the_command_for_a_missing_shard_completes_the_merge() {
    let dir = project("");
    stormglass(dir.path(), "sweep e.yaml --shard 1/2 --out shards", 0);
    let (_, error) = stormglass(dir.path(), "merge shards --out o", 2);
    let command = error.split('`').nth(1).unwrap();
    stormglass(dir.path(), command.strip_prefix("stormglass ").unwrap(), 0);
    stormglass(dir.path(), "merge shards --out o", 0);
}
