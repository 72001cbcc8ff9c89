//! Reads the sources: no search builds the name of a metric, or decides by one. They use `MetricKey`.

use std::fs;
use std::path::{Path, PathBuf};
use stormglass_study::Figure;

/// Paths in a model file that begin so may end like a metric.
const MODEL_PATHS: [&str; 4] = ["slo.", "workloads.", "autoscale.", ".arrivals"];

/// The files at a path or below it.
fn files(path: PathBuf) -> Vec<PathBuf> {
    match path.read_dir() {
        Ok(entries) => entries
            .flat_map(|entry| files(entry.unwrap().path()))
            .collect(),
        Err(_) => vec![path],
    }
}

/// Whether a line has a text such as `"{name}.issued"` or `".availability"`.
fn names_a_metric(line: &str) -> bool {
    let mut texts = line.split('"').skip(1).step_by(2);
    texts.any(|text| {
        let mut endings = text.match_indices('.').map(|(dot, _)| &text[dot + 1..]);
        let is_name =
            !text.contains(' ') && !MODEL_PATHS.iter().any(|start| text.starts_with(start));
        is_name && endings.any(|ending| ending == "{figure}" || Figure::named(ending).is_some())
    })
}

#[test]
fn no_search_spells_the_name_of_a_metric() {
    let mut found = Vec::new();
    let study = Path::new(env!("CARGO_MANIFEST_DIR"));
    for path in [study.join("trials"), study.join("search")]
        .into_iter()
        .flat_map(files)
    {
        let text = fs::read_to_string(&path).unwrap();
        let lines = text.lines().filter(|line| names_a_metric(line));
        found.extend(lines.map(|line| format!("{}: {}", path.display(), line.trim())));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn names_are_told_from_paths_of_the_model() {
    assert!(names_a_metric(r#"format!("queues.{name}.delay.p99")"#));
    assert!(names_a_metric(r#"name.ends_with(".availability")"#));
    assert!(!names_a_metric(r#"format!("services.{name}.workers")"#));
}
