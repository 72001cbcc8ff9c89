//! Which factors of a sweep matter, against closed forms. The latency is the sum of two steps, and `run.work` multiplies the first.

use crate::support::{assert_fits_80_columns, folder, read, stormglass, table};
use tempfile::TempDir;

const MODEL: &str = "
run: {duration: 1s, warmup: 0s}
services: {s: {workers: 99, endpoints: {e: [compute: 1ms, wait: 1ms]}}}
workloads: {u: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
";
const COMPUTE: &str = "services.s.endpoints.e.0.compute";
const WAIT: &str = "services.s.endpoints.e.1.wait";
const REST: &str = "interactions and noise";

fn swept(keys: &str) -> (TempDir, String) {
    let experiment = format!(
        "model: m.yaml\nreplications: 2\nmetrics: [u.latency.mean, u.availability]\n{keys}"
    );
    let dir = folder(&[("m.yaml", MODEL), ("e.yaml", &experiment)]);
    let page = stormglass(dir.path(), "sweep e.yaml --out o", 0).0;
    (dir, page)
}

fn assert_shares(dir: &TempDir, expected: &[(&str, f64)], tolerance: f64) {
    let rows = table(dir, "o/effects.csv");
    let (latency, availability) = rows.split_at(expected.len());
    for (row, (factor, truth)) in latency.iter().zip(expected) {
        let [share, low, high] =
            ["share", "low", "high"].map(|key| row[key].parse::<f64>().unwrap());
        assert_eq!(row["factor"], *factor);
        assert!((share - truth).abs() <= tolerance, "{row:?}");
        assert!(low - 1e-9 <= *truth && *truth <= high + 1e-9, "{row:?}");
    }
    assert!(
        availability.iter().all(|row| row["share"].is_empty()),
        "it is constant"
    );
    assert!(read(dir, "o/effects.svg").contains("interactions"));
}

/// The variances of the two steps are 4 and 1 ms².
#[test]
fn a_grid_of_a_sum_has_no_interaction() {
    let (dir, _) = swept(&format!(
        "vary: {{{WAIT}: [1ms, 3ms], {COMPUTE}: [1ms, 5ms], services.s.workers: [9, 10]}}"
    ));
    assert_shares(
        &dir,
        &[
            (COMPUTE, 0.8),
            (WAIT, 0.2),
            ("services.s.workers", 0.0),
            (REST, 0.0),
        ],
        1e-9,
    );
}

/// For a product, a factor explains its variance times the other's squared mean: 3 × 4 and 1/3 × 16. Together they add 3 × 1/3.
#[test]
fn a_sample_of_a_product_has_an_interaction_and_prints_few_cells() {
    let (dir, page) = swept(&format!(
        "vary: {{{COMPUTE}: {{from: 1ms, to: 7ms}}, run.work: {{from: 1.0, to: 3.0}}}}\nsampling: {{sobol: {{samples: 256}}}}"
    ));
    let all = 12.0 + 16.0 / 3.0 + 1.0;
    assert_shares(
        &dir,
        &[
            (COMPUTE, 12.0 / all),
            ("run.work", 16.0 / 3.0 / all),
            (REST, 1.0 / all),
        ],
        0.03,
    );
    assert_fits_80_columns(&page);
    assert!(page.lines().count() < 40, "{page}");
}

#[test]
fn factors_that_are_tied_or_hardly_sampled_have_no_shares() {
    let vary = format!("vary: {{{COMPUTE}: [1ms, 2ms, 3ms], {WAIT}: [1ms, 2ms, 3ms]}}");
    for keys in [
        &*format!("constraints: ['{COMPUTE} <= {WAIT}']"),
        "sampling: zip",
        "sampling: {sobol: {samples: 8}}",
    ] {
        let (dir, _) = swept(&format!("{vary}\n{keys}"));
        assert!(!dir.path().join("o/effects.csv").exists(), "{keys}");
    }
}

fn column(dir: &TempDir, file: &str, key: &str) -> Vec<f64> {
    let rows = table(dir, file);
    rows.iter()
        .filter_map(|row| row[key].parse().ok())
        .collect()
}

/// Requests time out only if both steps are long. That has a variance of 3/16, of which each explains 1/16 alone and 1/8 in all.
#[test]
fn factors_that_matter_only_together_have_large_totals() {
    let (dir, page) = swept(&format!(
        "set: {{policies.p: [timeout: 30ms], workloads.u.policy: p}}\nvary: {{{WAIT}: [1ms, 20ms], {COMPUTE}: [1ms, 20ms], services.s.workers: [9, 10]}}"
    ));
    let rows = table(&dir, "o/effects.csv");
    for row in rows
        .iter()
        .filter(|row| row["metric"] == "u.availability" && row["factor"] != REST)
    {
        let parts = if row["factor"] == "services.s.workers" {
            0.0
        } else {
            1.0
        };
        for (key, truth) in [
            ("share", parts / 3.0),
            ("total", 2.0 * parts / 3.0),
            ("noise", 0.0),
        ] {
            assert!(
                (row[key].parse::<f64>().unwrap() - truth).abs() < 1e-9,
                "{row:?}"
            );
        }
    }
    assert_fits_80_columns(&page);
}

#[test]
fn cells_that_never_recover_have_the_last_rank() {
    let model = "
run: {duration: 40s, warmup: 0s}
policies: {p: [{retry: {attempts: 2, backoff: 0s}}, timeout: 1s]}
services: {db: {endpoints: {get: [compute: 20ms]}}}
workloads: {u: {target: db.get, policy: p, arrivals: {deterministic: {rate: 35/s}}}}
faults: [{at: 5s, for: 3s, pause: {service: db}}]";
    let experiment = "model: m.yaml\nreplications: 2\nmetrics: [u.time_to_recover]
vary: {policies.p.retry.attempts: [1, 2], services.db.queue.capacity: [9998, 9999]}";
    let dir = folder(&[("m.yaml", model), ("e.yaml", experiment)]);
    stormglass(dir.path(), "sweep e.yaml --out o", 0);
    assert_eq!(column(&dir, "o/sweep.csv", "mean").len(), 2);
    assert_eq!(column(&dir, "o/effects.csv", "total"), [1.0, 0.0]);
}

#[test]
fn a_percentile_has_one_value_in_all_tables() {
    let model = MODEL
        .replace("99", "1")
        .replace("1ms, wait: 1ms", "{exponential: {mean: 95ms}}")
        .replace("1s", "3m");
    let experiment = "model: m.yaml\nreplications: 4\nmetrics: [u.latency.p99]\nx-sizes: &sizes [1000, 3]\nvary: {services.s.queue.capacity: *sizes}";
    let dir = folder(&[("m.yaml", &model), ("e.yaml", experiment)]);
    stormglass(dir.path(), "sweep e.yaml --out o", 0);
    let means = column(&dir, "o/sweep.csv", "mean");
    let [old, new, difference] =
        ["baseline", "value", "difference"].map(|key| column(&dir, "o/differences.csv", key)[0]);
    assert_eq!([old, new], *means);
    assert!((difference - (new - old)).abs() < 1e-6 * old);
}

#[test]
fn scenarios_and_absent_layers_are_levels() {
    let model = format!(
        "{MODEL}policies: {{p: [timeout: 1s]}}\nscenarios: {{long steps: {{set: {{{COMPUTE}: 3ms, {WAIT}: 4ms}}}}}}"
    );
    let experiment =
        "model: m.yaml\nreplications: 2\nmetrics: [u.latency.mean]\nfigure: {y_range: [0, 5ms]}
vary: {scenario: [null, long steps], policies.p.retry: {without: null, with: {attempts: 2}}}";
    let dir = folder(&[
        ("m.yaml", &model),
        ("e.yaml", experiment),
        ("wrong.yaml", &experiment.replace("long steps", "long")),
    ]);
    let (page, _) = stormglass(dir.path(), "sweep e.yaml --out o", 0);
    assert_eq!(column(&dir, "o/sweep.csv", "mean"), [2.0, 2.0, 7.0, 7.0]);
    assert!(read(&dir, "o/manifest.json").contains("--scenario 'long steps'"));
    assert!(page.contains("`y_range` leaves 2 points"), "{page}");
    stormglass(dir.path(), "check wrong.yaml", 2);
}
