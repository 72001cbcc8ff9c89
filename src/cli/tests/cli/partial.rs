//! Every run can be stopped, and what it has found by then never replaces a finished result.

use crate::shop::{shop, spawn, wait_for_signal_handler};
use crate::support::{files_below, folder, read, stormglass, text};
use std::fs;
use std::path::Path;
use std::process::{Command, Output};
use std::thread::sleep;
use std::time::Duration;

/// Runs a command that would not end, until it has worked for some time.
fn interrupted(dir: &Path, line: &str, wait_ms: u64) -> Output {
    let child = spawn(dir, line);
    wait_for_signal_handler(&child);
    sleep(Duration::from_millis(wait_ms));
    let kill = Command::new("kill")
        .args(["-s", "INT", &child.id().to_string()])
        .status();
    assert!(kill.unwrap().success());
    let output = child.wait_with_output().unwrap();
    assert_eq!(output.status.code(), Some(130), "{line}");
    output
}

#[test]
fn a_search_that_runs_out_of_time_leaves_the_finished_result() {
    for (line, steps) in [
        ("explain shop.yaml", 4),
        ("size shop.yaml", 4),
        ("compare shop.yaml --with run.work=2 --replications 20", 3),
    ] {
        let dir = shop();
        let (out, beside) = (dir.path().join("out"), dir.path().join("out-partial"));
        let cut = format!("{line} --time {steps}steps --out out");
        // Without a finished result, a partial one goes where it was asked for, and is replaced there.
        stormglass(dir.path(), &cut, 4);
        stormglass(dir.path(), &cut, 4);
        assert!(out.exists() && !beside.exists(), "{line}");

        stormglass(dir.path(), &format!("{line} --out out"), 0);
        let finished = files_below(&out);
        for format in ["text", "json"] {
            let (_, note) = stormglass(dir.path(), &format!("{cut} --format {format}"), 4);
            assert!(note.contains("`out-partial`"), "{note}");
            assert!(files_below(&out) == finished, "{line}");
            assert!(!files_below(&beside).is_empty());
        }
    }
}

#[test]
fn an_interrupted_run_or_sweep_leaves_the_finished_result() {
    for (first, again) in [
        ("run shop.yaml", "run shop.yaml --replications 1000000"),
        ("sweep tills.yaml", "sweep long.yaml"),
    ] {
        let dir = shop();
        let long = "{model: shop.yaml, replications: 2, vary: {run.duration: [20s, 80000h]}}";
        fs::write(dir.path().join("long.yaml"), long).unwrap();
        let out = dir.path().join("out");
        stormglass(dir.path(), &format!("{first} --out out"), 0);
        let finished = files_below(&out);
        // It is interrupted later and later, until it has something to show.
        let mut waits = (0..).map(|doublings| 200 << doublings);
        while !dir.path().join("out-partial").exists() {
            interrupted(
                dir.path(),
                &format!("{again} --out out"),
                waits.next().unwrap(),
            );
            let now = files_below(&out);
            assert!(
                finished
                    .iter()
                    .all(|(name, bytes)| now.get(name) == Some(bytes))
            );
        }
        stormglass(dir.path(), "report out-partial", 0);
    }
}

/// Each of these runs would need far longer than the test to reach the next moment at which it reports its progress.
#[test]
fn a_run_stops_although_its_time_hardly_advances() {
    let users = "workloads: {users: {target: api.get, arrivals: {poisson: {rate: 20/s}}}}";
    for (service, workloads) in [
        (
            "endpoints: {get: []}",
            "workloads: {users: {target: api.get, closed: {users: 1, think: 0s}}}",
        ),
        (
            "endpoints: {get: [compute: 1ms]}, autoscale: {min: 1, max: 3, utilization: 50%, interval: 1ns}",
            users,
        ),
        (
            "endpoints: {get: [compute: 1ns]}",
            &users.replace("20/s", "100000000/s"),
        ),
    ] {
        let model =
            format!("run: {{duration: 10000h}}\nservices: {{api: {{{service}}}}}\n{workloads}");
        let dir = folder(&[("m.yaml", &model)]);
        let output = interrupted(dir.path(), "run m.yaml --out out", 100);
        // It was not ended by its limit of steps.
        let said = text(output.stdout) + &text(output.stderr);
        assert!(
            said.contains("stopped") && !said.contains("50000000"),
            "{said}"
        );
        assert!(
            !dir.path().join("out").exists()
                || read(&dir, "out/result.json").contains("by the user")
        );
        stormglass(
            dir.path(),
            "compare m.yaml --with run.work=2 --time 0.2s",
            2,
        );
    }
}
