//! `stormglass export`, and advice in the terms of imported files.

use crate::support::{folder, stormglass};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Command;

const COMPOSE: &str = "\
services:
  web:
    image: web
    environment:
      RENDER_URL: http://render
      RENDER_TIMEOUT_MS: \"8\"
  render:
    image: render
";

fn git_apply(dir: &Path, command: &str, diff: &str) {
    fs::write(dir.join("change.patch"), diff).unwrap();
    let arguments = command.split(' ').skip(1).chain(["change.patch"]);
    let status = Command::new("git")
        .args(arguments)
        .current_dir(dir)
        .status();
    assert!(status.unwrap().success(), "{diff}");
}

#[test]
fn git_applies_the_diff_also_without_the_line_of_a_secret() {
    let with_secret = COMPOSE.replace("\"8\"\n", "\"8\"\n      DB_PASSWORD: hunter2\n");
    for (text, command) in [
        (COMPOSE, "git apply"),
        (&with_secret, "git apply --unidiff-zero"),
    ] {
        let dir = folder(&[("my compose.yaml", text)]);
        let file = dir.path().join("my compose.yaml");
        stormglass(
            dir.path(),
            &["import", "./my compose.yaml", "--out", "m.yaml"],
            0,
        );
        let export = "export m.yaml --set policies.to-render.timeout=2s";
        let (diff, told) = stormglass(dir.path(), export, 0);
        assert!(
            told.contains("RENDER_TIMEOUT_MS: \"8\" → \"2000\"")
                || told.contains("\"8\" -> \"2000\""),
            "{told}"
        );
        assert_eq!(
            told.contains("--unidiff-zero"),
            text == with_secret,
            "{told}"
        );
        assert_eq!(fs::read_to_string(&file).unwrap(), text);
        git_apply(dir.path(), command, &diff);
        assert_eq!(
            fs::read_to_string(&file).unwrap(),
            text.replace("\"8\"", "\"2000\"")
        );
        assert_eq!(stormglass(dir.path(), export, 0).0, "");
    }
}

#[test]
fn no_path_leads_out_of_the_folder() {
    let dir = folder(&[("compose.yaml", COMPOSE)]);
    let (inner, outside) = (dir.path().join("inner"), dir.path().join("compose.yaml"));
    fs::create_dir(&inner).unwrap();
    std::os::unix::fs::symlink(&outside, inner.join("link.yaml")).unwrap();
    for name in ["../compose.yaml", outside.to_str().unwrap(), "link.yaml"] {
        fs::write(
            inner.join("m.yaml"),
            stormglass(&inner, &["import", name], 0).0,
        )
        .unwrap();
        let (diff, told) = stormglass(
            &inner,
            "export m.yaml --set policies.to-render.timeout=2s",
            0,
        );
        assert!(diff.is_empty() && told.contains("outside"), "{diff}{told}");
    }
    // A whole path is within a folder that is named.
    fs::write(
        inner.join("m.yaml"),
        stormglass(&inner, &["import", outside.to_str().unwrap()], 0).0,
    )
    .unwrap();
    let (diff, _) = stormglass(
        &inner,
        "export m.yaml --folder .. --set policies.to-render.timeout=2s",
        0,
    );
    assert!(diff.starts_with("--- a/compose.yaml\n"), "{diff}");
}

#[test]
fn a_cure_comes_with_the_diff_of_the_files() {
    let dir = folder(&[("compose.yaml", COMPOSE)]);
    stormglass(dir.path(), "import compose.yaml --out m.yaml", 0);
    let explain =
        "explain m.yaml --as-assumed --set run.duration=20s --set run.warmup=0s --out result";
    let (page, _) = stormglass(dir.path(), explain, 0);
    assert!(
        page.contains("compose.yaml:6 RENDER_TIMEOUT_MS: \"8\""),
        "{page}"
    );
    git_apply(
        dir.path(),
        "git apply",
        &fs::read_to_string(dir.path().join("result/files.patch")).unwrap(),
    );
    // Each call takes 10 ms, so that all failed before.
    stormglass(dir.path(), "import compose.yaml --out new.yaml", 0);
    let (run, _) = stormglass(dir.path(), "run new.yaml --as-assumed --format json", 0);
    let run: Value = serde_json::from_str(&run).unwrap();
    assert_eq!(run["metrics"]["web-users.availability"]["mean"], 1.0);
}

#[test]
fn a_load_test_has_the_load_and_the_prediction() {
    let model = "run: {duration: 100s}\nservices: {s: {workers: 100, endpoints: {e: [{wait: 50ms}, {fail: 10%}]}}}\n\
                 workloads: {users: {target: s.e, arrivals: {poisson: {rate: 10/s}}}}\n";
    let dir = folder(&[("m.yaml", model)]);
    let (script, _) = stormglass(dir.path(), "export m.yaml --k6 --load 3x", 0);
    let line = script
        .lines()
        .find(|line| line.contains("\"name\":\"users\""))
        .unwrap();
    let workload: Value = serde_json::from_str(line.trim_end_matches(',')).unwrap();
    assert_eq!(
        workload["stages"],
        serde_json::json!([[0.0, 30.0], [100.0, 30.0]])
    );
    let [p95, failed] =
        ["p95", "failed"].map(|key| [0, 1].map(|at| workload[key][at].as_f64().unwrap()));
    assert!(
        (p95[0] - 50.0).abs() < 1.0 && (p95[1] - 55.0).abs() < 1.0,
        "{line}"
    );
    // Among 3,000 requests, the share has a standard deviation of 0.55 points.
    assert!(
        (failed[0] - 0.1).abs() < 0.01 && (0.11..0.14).contains(&failed[1]),
        "{line}"
    );
    let (_, error) = stormglass(dir.path(), "export m.yaml", 2);
    assert!(
        error.contains("which files it was imported from"),
        "{error}"
    );
}
