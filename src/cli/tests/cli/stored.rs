//! Result folders of earlier releases open whole. Expected figures come from the tables that those releases wrote, which no
//! command reads.

use crate::shop::shop;
use crate::support::{command, files_below, finish, json_of, read, stormglass, table};
use api::{CapacityResult, RankedComparison};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::fs;
use std::path::Path;
use study::folder::{read_record, results};
use study::{ResultKind, change, review, size, stability, tune, weakest};
use tempfile::TempDir;

/// A cell of a stored table: the file, a text by which its row is found, and the column.
type Cell = (&'static str, &'static str, &'static str);

/// Each folder that has a report, with a figure that the report shows, and the factor between their units.
#[rustfmt::skip]
const REPORTS: [(&str, Cell, f64); 28] = [
    ("4755437/metastable", ("summary.csv", "availability", "mean"), 100.0),
    ("4755437/cmp", ("differences.csv", "customers.throughput", "baseline"), 1.0),
    ("4755437/sw", ("sweep.csv", "customers.latency.p99", "mean"), 1.0),
    ("4cb7baa/reps", ("summary.csv", "throughput", "mean"), 1.0),
    ("4cb7baa/cap", ("capacity.csv", "latency.p99", "mean"), 1.0),
    ("4cb7baa/stab", ("stability.csv", "recovers", "load"), 1.0),
    ("6d19cd4/change", ("change.csv", "calm", "new"), 100.0),
    ("6d19cd4/review", ("recommendations.csv", "capacity", "after"), 1.0),
    ("6d19cd4/size", ("size.csv", "users.latency.p99", "mean"), 1.0),
    ("6d19cd4/tune", ("tune.csv", "services.db.workers", "mean"), 1.0),
    ("6d19cd4/weak", ("weakest.csv", "db bad push", "bad_minutes_per_year"), 1.0),
    ("6af5149/reps", ("summary.csv", "throughput", "mean"), 1.0),
    ("6af5149/cmp", ("differences.csv", "users.availability", "value"), 100.0),
    ("6af5149/sw", ("sweep.csv", "customers.latency.p99", "mean"), 1.0),
    ("6af5149/cap", ("capacity.csv", "latency.p99", "mean"), 1.0),
    ("6af5149/change", ("change.csv", "db restart", "old"), 100.0),
    ("6af5149/review", ("recommendations.csv", "capacity", "before"), 1.0),
    ("6af5149/tune", ("tune.csv", "users.latency.p99", "mean"), 1.0),
    ("6af5149/weak", ("weakest.csv", "web bad push", "bad_minutes_per_year"), 1.0),
    ("0.5.0/reps", ("summary.csv", "throughput", "mean"), 1.0),
    ("0.5.0/cmp", ("differences.csv", "users.availability", "value"), 100.0),
    ("0.5.0/sw", ("sweep.csv", "users.latency.p99", "mean"), 1.0),
    ("0.5.0/cap", ("capacity.csv", "168.2", "load"), 1.0),
    ("0.5.0/change", ("change.csv", "db slow x5", "new"), 100.0),
    ("0.5.0/review", ("recommendations.csv", "capacity", "before"), 1.0),
    ("0.5.0/size", ("size.csv", "users.latency.p99", "target"), 1.0),
    ("0.5.0/tune", ("consequences.csv", "users.latency.p99", "value"), 1.0),
    ("0.5.0/weak", ("weakest.csv", "web bad push", "bad_minutes_per_year"), 1.0),
];

const RUNS: [&str; 4] = [
    "4755437/metastable",
    "4cb7baa/reps",
    "6af5149/reps",
    "0.5.0/reps",
];

/// A shop with copies of these folders, each under its last name.
fn copies(folders: &[&str]) -> TempDir {
    let dir = shop();
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cli/stored");
    for folder in folders {
        for (name, bytes) in files_below(&stored.join(folder)) {
            let file = dir.path().join(own_name(folder)).join(name);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, bytes).unwrap();
        }
    }
    dir
}

fn own_name(folder: &str) -> &str {
    folder.split_once('/').unwrap().1
}

fn figure(dir: &TempDir, folder: &str, (file, row, column): Cell) -> f64 {
    let path = dir.path().join(folder).join(file);
    let mut reader = csv::Reader::from_path(path).unwrap();
    let mut columns = reader.headers().unwrap().iter();
    let at = columns.position(|name| name == column).unwrap();
    let mut rows = reader.records().flatten();
    let found = rows.find(|cells| cells.iter().any(|cell| cell.contains(row)));
    found.unwrap()[at].parse().unwrap()
}

/// Whether a page shows a figure with at least three digits, or exactly. Its scripts and charts do not count.
fn shows(page: &str, figure: f64) -> bool {
    let mut text = page.to_owned();
    for element in ["script", "style", "svg"] {
        while let Some(start) = text.find(&format!("<{element}")) {
            let length = text[start..].find(&format!("</{element}>")).unwrap();
            text.replace_range(start..start + length, "");
        }
    }
    let between_tags = text.split('<').filter_map(|it| Some(it.split_once('>')?.1));
    let mut numbers = between_tags.flat_map(|it| it.split(|c| !matches!(c, '0'..='9' | '.')));
    numbers.any(|shown| {
        let decimals = shown.split_once('.').map_or(0, |(_, rest)| rest.len());
        let is_precise = shown.len() >= 3 || shown.parse() == Ok(figure);
        is_precise && shown == format!("{figure:.decimals$}")
    })
}

#[test]
fn reports_show_the_stored_figures() {
    for (folder, cell, factor) in REPORTS {
        let (dir, name) = (copies(&[folder]), own_name(folder));
        let stored = factor * figure(&dir, name, cell);
        stormglass(dir.path(), &["report", name], 0);
        let page = read(&dir, &format!("{name}/report.html"));
        assert!(shows(&page, stored), "{folder} lacks {stored}");
        assert!(!shows(&page, stored + 1234.5));
    }
}

/// The paths of the values that were stored, and are missing or different now.
fn lost(stored: &Value, now: &Value, path: &str) -> Vec<String> {
    let below = |key: &dyn ToString| format!("{path}/{}", key.to_string());
    match stored {
        Value::Object(entries) => (entries.iter())
            .flat_map(|(key, value)| lost(value, &now[key], &below(key)))
            .collect(),
        Value::Array(items) => (items.iter().enumerate())
            .flat_map(|(at, value)| lost(value, &now[at], &below(&at)))
            .collect(),
        Value::Number(number) if number.as_f64() == now.as_f64() => Vec::new(),
        _ => Vec::from_iter((stored != now).then(|| path.to_owned())),
    }
}

fn written_again<T: Serialize + DeserializeOwned>(folder: &Path, kind: ResultKind) -> Value {
    serde_json::to_value(read_record::<T>(folder, kind).unwrap()).unwrap()
}

#[test]
fn no_stored_value_is_lost_in_reading() {
    for (name, ..) in REPORTS {
        let dir = copies(&[name]);
        let folder = &dir.path().join(own_name(name));
        let kind = results(folder)[0];
        let now = match kind {
            ResultKind::Run => written_again::<study::record::RunRecord>(folder, kind),
            ResultKind::Comparison => written_again::<RankedComparison>(folder, kind),
            ResultKind::Capacity => written_again::<CapacityResult>(folder, kind),
            ResultKind::Stability => written_again::<stability::Stability>(folder, kind),
            ResultKind::Change => written_again::<change::Change>(folder, kind),
            ResultKind::Review => written_again::<review::Review>(folder, kind),
            ResultKind::Size => written_again::<size::Size>(folder, kind),
            ResultKind::Tune => written_again::<tune::Tune>(folder, kind),
            ResultKind::Weakest => written_again::<weakest::Weakest>(folder, kind),
            // The figures of a sweep are in its cells.
            _ => continue,
        };
        let text = fs::read(folder.join(kind.file())).unwrap();
        let mut stored: Value = serde_json::from_slice(&text).unwrap();
        // The list of the folder's files is no part of the result.
        stored.as_object_mut().unwrap().remove("folder");
        assert_eq!(lost(&stored, &now, name), [""; 0]);
    }
}

#[test]
fn runs_are_explained_and_made_live() {
    for folder in RUNS {
        let (dir, name) = (copies(&[folder]), own_name(folder));
        let stored: Value = read(&dir, &format!("{name}/result.json")).parse().unwrap();
        let explanation = json_of(&dir, &format!("explain {name} --no-fixes"));
        for key in ["model", "replications", "warmup_s"] {
            assert_eq!(explanation[key], stored[key], "{folder}");
        }
        if name == "metastable" {
            // All failures are in one incident.
            let failed = figure(&dir, name, ("summary.csv", "failed", "mean"));
            assert_eq!(explanation["bursts"][0]["failed"].as_f64(), Some(failed));
        }

        fs::write(dir.path().join("engine.gz"), b"\x1f\x8b").unwrap();
        let mut live = command(dir.path(), &["report", name, "--live"]);
        live.env("STORMGLASS_ENGINE", "engine.gz");
        finish(live, 0);
        let model = format!("name: {}", stored["model"].as_str().unwrap());
        assert!(read(&dir, &format!("{name}/report.html")).contains(&model));
    }
}

#[test]
fn shards_merge_into_the_figures_of_the_whole_sweep() {
    let dir = copies(&["4755437/s1", "4755437/s2", "4755437/sw"]);
    stormglass(dir.path(), "merge s1 s2 --out merged", 0);
    let [merged, whole] = ["merged", "sw"].map(|it| table(&dir, &format!("{it}/sweep.csv")));
    assert_eq!((merged.len(), whole.len()), (4, 4));
    for (merged, whole) in merged.iter().zip(&whole) {
        for column in ["cell", "metric", "replications", "mean"] {
            assert_eq!(merged[column], whole[column]);
        }
    }
}

/// A command replaces only what it knows to be its own, so it has to read the old list of files.
#[test]
fn a_new_result_replaces_a_stored_one() {
    let compare = "compare shop.yaml --with services.till.instances=3 --replications 2";
    for (folder, command, file) in [
        (RUNS[0], "run shop.yaml", "result.json"),
        (RUNS[1], "run shop.yaml", "result.json"),
        ("4755437/cmp", compare, "comparison.json"),
        ("4755437/sw", "sweep tills.yaml", "sweep.json"),
        (
            "6af5149/explained",
            "explain shop.yaml --no-fixes",
            "explanation.json",
        ),
    ] {
        let (dir, name) = (copies(&[folder]), own_name(folder));
        stormglass(dir.path(), &format!("{command} --out {name}"), 0);
        assert!(read(&dir, &format!("{name}/{file}")).contains("shop"));
        assert!(!dir.path().join(name).join("model.patch").exists());
    }
}
