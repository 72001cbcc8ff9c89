//! A small shop whose till is slow for a while, and every command that writes files about it.

use crate::support::{Arguments, command, folder};
use assert_cmd::cargo::cargo_bin;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::thread::sleep;
use std::time::Duration;
use tempfile::TempDir;

pub(crate) const MODEL: &str = "
name: shop
run: {duration: 20s, warmup: 1s, seed: 3}
slo: {availability: 99.99%}
policies: {hasty: [{timeout: 60ms}]}
services:
  till: {instances: 2, queue: {capacity: 20}, endpoints: {pay: [{compute: 20ms}]}}
workloads:
  users: {target: till.pay, policy: hasty, arrivals: {poisson: {rate: 30/s}}}
faults:
  - {at: 8s, for: 2s, slow: {service: till, factor: 10}}
";
pub(crate) const EXPERIMENT: &str = "
name: tills
model: shop.yaml
vary: {services.till.instances: [1, 2]}
replications: 2
";

/// Every command that writes files, without `--out`, and one of its files.
pub(crate) const COMMANDS: [(&str, &str); 6] = [
    ("run shop.yaml", "result.json"),
    ("sweep tills.yaml", "sweep.json"),
    (
        "compare shop.yaml --with services.till.instances=3 --replications 2",
        "comparison.json",
    ),
    (
        "capacity shop.yaml --calm --replications 2 --max-replications 2 --points 2",
        "capacity.json",
    ),
    (
        "stability shop.yaml --load 20/s --replications 1",
        "stability.json",
    ),
    ("trace shop.yaml", "traces.otlp.json"),
];

/// The files of a folder: names and contents.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

pub(crate) fn shop() -> TempDir {
    folder(&[("shop.yaml", MODEL), ("tills.yaml", EXPERIMENT)])
}

/// The program in the background; its output is kept.
pub(crate) fn spawn(dir: &Path, args: &(impl Arguments + ?Sized)) -> Child {
    let mut command = command(dir, args);
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().unwrap()
}

/// A line of bash, in which the program is `$stormglass`.
pub(crate) fn shell(dir: &Path, line: &str) -> Output {
    let mut command = Command::new("bash");
    command.current_dir(dir).args(["-c", line]);
    command.env("stormglass", cargo_bin("stormglass"));
    command.env("NO_COLOR", "1").output().unwrap()
}

pub(crate) fn files(folder: &Path) -> Files {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap());
    let files = entries.filter(|entry| entry.path().is_file());
    files
        .map(|entry| {
            let name = entry.file_name().into_string().unwrap();
            (name, fs::read(entry.path()).unwrap())
        })
        .collect()
}

/// The files of a run, but for `result.json`, which says how long the run took.
pub(crate) fn comparable(folder: &Path) -> Files {
    let mut files = files(folder);
    files.remove("result.json").expect("there is a result");
    files
}

/// Waits until the process has read its files and handles signals: then it has a thread for them.
pub(crate) fn wait_for_signal_handler(child: &Child) {
    let tasks = format!("/proc/{}/task", child.id());
    let is_there = || {
        let threads = fs::read_dir(&tasks).unwrap().flatten();
        let mut names =
            threads.filter_map(|task| fs::read_to_string(task.path().join("comm")).ok());
        names.any(|name| name.trim() == "signals")
    };
    while !is_there() {
        let status = fs::read_to_string(format!("/proc/{}/status", child.id()));
        assert!(!status.unwrap().contains("zombie"), "it has ended");
        sleep(Duration::from_millis(5));
    }
}
