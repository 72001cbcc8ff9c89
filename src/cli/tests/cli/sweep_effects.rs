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
    assert!(read(dir, "o/effects.svg").contains(REST));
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
