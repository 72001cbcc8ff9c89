//! What a command leaves when it is killed or interrupted, when another one writes to the same folder, when the
//! disk is full, and when nothing reads its output: always one whole result.

use crate::shop::{
    COMMANDS, Files, MODEL, comparable, files, shell, shop, spawn, wait_for_signal_handler,
};
use crate::support::{command, folder, names, stormglass, text};
use std::fs;
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::thread::sleep;
use std::time::Duration;
use tempfile::TempDir;

const MODELS: [&str; 2] = ["shop.yaml", "calm.yaml"];
/// A command that reads the folder `out`, and writes nothing of its own into it.
const READ: &str = "report out --out page.html";

/// What a run of each of [`MODELS`] leaves. The second one leaves fewer charts: nothing fails in it.
static RESULTS: LazyLock<[Files; 2]> = LazyLock::new(|| {
    let dir = two_models();
    let results = MODELS.map(|model| {
        stormglass(dir.path(), &["run", model, "--out", "out"], 0);
        comparable(&dir.path().join("out"))
    });
    assert!(results[0].len() > results[1].len());
    results
});

fn two_models() -> TempDir {
    let dir = shop();
    let (calm, _) = MODEL.split_once("faults:").unwrap();
    fs::write(dir.path().join("calm.yaml"), calm.replace("60ms", "60s")).unwrap();
    dir
}

#[test]
fn a_second_run_leaves_nothing_of_the_first() {
    let dir = two_models();
    let out = dir.path().join("out");
    stormglass(dir.path(), "run shop.yaml --out out", 0);
    fs::write(out.join("notes.txt"), "mine").unwrap();
    stormglass(dir.path(), "report out", 0);
    stormglass(dir.path(), "run calm.yaml --out out", 0);
    let mut left = comparable(&out);
    assert_eq!(left.remove("notes.txt").unwrap(), b"mine");
    assert!(left == RESULTS[1]);
}

/// The files that are there after a kill are of one run; the next command that reads the folder completes them.
#[test]
fn a_kill_at_any_moment_leaves_one_run() {
    let dir = two_models();
    let out = dir.path().join("out");
    stormglass(dir.path(), "run shop.yaml --out out", 0);
    let mut wait = 10;
    let mut kills = 0;
    for turn in 1.. {
        let mut run = command(dir.path(), &["run", MODELS[turn % 2], "--out", "out"]);
        let mut child = run.stdout(Stdio::null()).spawn().unwrap();
        sleep(Duration::from_millis(wait));
        child.kill().unwrap();
        let finished = child.wait().unwrap().success();
        kills += u32::from(!finished);
        let seen = files(&out);
        let is_of = |run: &Files| {
            let mut files = seen.iter().filter(|(name, _)| *name != "result.json");
            files.all(|(name, bytes)| run.get(name) == Some(bytes))
        };
        assert!(RESULTS.iter().any(is_of), "{:?}", seen.keys());
        stormglass(dir.path(), READ, 0);
        let whole = comparable(&out);
        assert!(RESULTS.contains(&whole), "{:?}", whole.keys());
        assert!(!out.join(".stormglass").exists());
        if finished {
            break;
        }
        wait += wait / 4 + 1;
    }
    assert!(kills > 3);
}

#[test]
fn two_runs_at_once_leave_one_of_them() {
    let dir = two_models();
    for _ in 0..4 {
        let both = MODELS.map(|model| spawn(dir.path(), &["run", model, "--out", "out"]));
        for child in both {
            assert!(child.wait_with_output().unwrap().status.success());
        }
        let left = comparable(&dir.path().join("out"));
        assert!(RESULTS.contains(&left), "{:?}", left.keys());
    }
}

/// A limit on the size of files stands for a full disk. The write fails, whether or not its signal is ignored.
#[test]
fn a_full_disk_leaves_the_first_run() {
    let dir = two_models();
    stormglass(dir.path(), "run shop.yaml --out out", 0);
    for trap in ["", "trap '' XFSZ;"] {
        let line = format!(
            "({trap} ulimit -f 16; exec \"$stormglass\" run calm.yaml --out out | cat; exit ${{PIPESTATUS[0]}})"
        );
        let output = shell(dir.path(), &line);
        assert_eq!(output.status.code(), Some(1));
        let error = text(output.stderr);
        assert!(error.contains("--out"), "{error}");
        stormglass(dir.path(), READ, 0);
        assert!(comparable(&dir.path().join("out")) == RESULTS[0]);
        assert!(!dir.path().join("out/.stormglass").exists());
    }
}

#[test]
fn a_full_disk_leaves_no_part_of_a_new_model() {
    let services: String = (0..20)
        .map(|n| format!("  s{n}: {{image: a{n}}}\n"))
        .collect();
    for command in ["import compose.yaml --out shop.yaml", "new ."] {
        for trap in ["", "trap '' XFSZ;"] {
            let dir = folder(&[("compose.yaml", &format!("services:\n{services}"))]);
            let line = format!("{trap} ulimit -f 1; exec \"$stormglass\" {command}");
            let output = shell(dir.path(), &line);
            assert_eq!(output.status.code(), Some(1), "{line}");
            assert!(text(output.stderr).starts_with("error: cannot write `"));
            assert_eq!(names(dir.path()), ["compose.yaml"], "{line}");
        }
    }
}

#[test]
fn a_folder_may_have_more_files_than_can_be_open() {
    let dir = folder(&[("compose.yaml", "services: {web: {image: a}}")]);
    for number in 0..100 {
        fs::write(dir.path().join(format!("{number}.json")), "{}").unwrap();
    }
    let output = shell(
        dir.path(),
        "ulimit -n 50; \"$stormglass\" import . --out shop.yaml",
    );
    assert!(output.status.success(), "{}", text(output.stderr));
}

#[test]
fn a_closed_pipe_changes_neither_files_nor_exit_codes() {
    for (args, own) in COMMANDS {
        let dir = shop();
        let mut child = spawn(dir.path(), &format!("{args} --out out"));
        drop(child.stdout.take());
        let output = child.wait_with_output().unwrap();
        assert_eq!(text(output.stderr), "", "{args}");
        assert_eq!(output.status.code(), Some(0), "{args}");
        assert!(dir.path().join("out").join(own).exists(), "{args}");
    }
    let dir = shop();
    // More than fits into the pipe.
    let mut child = spawn(dir.path(), "schema");
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!(text(output.stderr), "");
    assert_eq!(output.status.code(), Some(0));
    let line = "\"$stormglass\" run shop.yaml --fail-on slo | head -1; exit ${PIPESTATUS[0]}";
    assert_eq!(shell(dir.path(), line).status.code(), Some(3));
    assert!(dir.path().join("output/shop/result.json").exists());
}

/// Unlike a closed pipe, an output that cannot be written is a failure. The files are there all the same.
#[test]
fn an_output_that_cannot_be_written_is_a_failure() {
    let dir = shop();
    let line = "\"$stormglass\" run shop.yaml --out full >/dev/full";
    let output = shell(dir.path(), line);
    assert_eq!(output.status.code(), Some(1));
    let error = text(output.stderr);
    assert!(error.contains("cannot write the output"), "{error}");
    assert!(dir.path().join("full/result.json").exists());
}

/// Every command would take much longer. It is interrupted later and later, until there is something to show.
#[test]
fn an_interrupt_shows_and_keeps_what_is_finished() {
    // All below the capacity: those above it would not be run.
    let loads = Vec::from_iter((0..1000).map(|step| format!("30.{step:03}/s")));
    let stability = format!(
        "stability shop.yaml --set run.duration=5000s --replications 1 --load {}",
        loads.join(",")
    );
    let capacity = "capacity shop.yaml --calm --set run.duration=200s --set slo.availability=99% \
                    --within 0.001% --max-replications 1000000";
    for (args, own) in [
        ("run shop.yaml --replications 50000", "result.json"),
        ("sweep long.yaml", "sweep.json"),
        (
            "compare shop.yaml --with services.till.instances=3 --replications 50000",
            "comparison.json",
        ),
        (capacity, "capacity.json"),
        (&stability, "stability.json"),
    ] {
        let dir = shop();
        let long =
            "{name: long, model: shop.yaml, replications: 2, vary: {run.duration: [20s, 80000h]}}";
        fs::write(dir.path().join("long.yaml"), long).unwrap();
        let mut wait = 200;
        for (signal, code) in [("INT", 130), ("TERM", 143)] {
            loop {
                let child = spawn(dir.path(), &format!("{args} --out out"));
                wait_for_signal_handler(&child);
                sleep(Duration::from_millis(wait));
                let id = child.id().to_string();
                // `timeout` sends it to the command, then to its group.
                let twice = ["-s", signal, &id, &id];
                let kill = Command::new("kill").args(twice).status();
                assert!(kill.unwrap().success());
                let output = child.wait_with_output().unwrap();
                let (page, error) = (text(output.stdout), text(output.stderr));
                assert_eq!(output.status.code(), Some(code), "{args}: {error}");
                let file = dir.path().join("out").join(own);
                if !page.is_empty() {
                    assert!(page.contains("stopped"), "{args}: {page}");
                    assert!(file.exists(), "{args}: {error}");
                    fs::remove_dir_all(dir.path().join("out")).unwrap();
                    break;
                }
                assert!(error.contains("stopped") && !file.exists(), "{error}");
                wait *= 2;
            }
        }
    }
}
