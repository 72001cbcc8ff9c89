//! Tests of `store::folder`.

use crate::unit::search::sweep::tests::program;
use crate::unit::testing;
use model::Set;
use search::saved::RunFolder;
use search::saved::RunManifest;
use std::path::Path;
use store::folder::*;
use store::output::write_files;
use stormglass_study::{Options, Progress, run};

const MODEL: &str = "
name: shop
run: {duration: 30s, warmup: 1s, replications: 2}
slo: {availability: 99%}
policies:
  patient: [{retry: {attempts: 2, backoff: 1ms}}, {timeout: 3ms}]
services:
  front: {workers: 4, threading: async, endpoints: {get: [{call: back.get, policy: patient}]}}
  back: {queue: {capacity: 10}, endpoints: {get: [{compute: {exponential: {mean: 1ms}}}]}}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 600/s}}}
  nobody: {target: front.get, arrivals: {poisson: {rate: 0.01/s}}}
faults:
  - {at: 10s, for: 5s, slow: {service: back, factor: 4}}
";

fn run_files(run: &RunFolder) -> [(&'static str, String); 4] {
    store::folder::run_files(run).map(|(name, contents)| {
        let mut bytes = Vec::new();
        contents.write_to(&mut bytes).unwrap();
        (name, String::from_utf8(bytes).unwrap())
    })
}

fn a_run() -> RunFolder {
    let model = testing::model(MODEL);
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let sets = [Set::new("run.seed", "1"), Set::new("name", "a shop")];
    RunFolder {
        record,
        manifest: RunManifest::new(Path::new("no such file"), MODEL, &sets, &model, program()),
        model: MODEL.to_owned(),
    }
}

#[test]
fn a_saved_run_is_read_back_unchanged() {
    let run = a_run();
    let dir = tempfile::tempdir().unwrap();
    write_files(dir.path(), &run_files(&run)).unwrap();
    let back = read_run(dir.path()).unwrap();
    // Values that were not measured are NaN, which does not equal itself.
    assert!(run.record.series.workloads["nobody"].p50_ms[0].is_nan());
    assert_eq!(format!("{back:?}"), format!("{run:?}"));
    assert_eq!(
        back.manifest.command,
        "stormglass run 'no such file' --set run.seed=1 --set 'name=a shop'"
    );
}

#[test]
fn edges_over_time_add_up_to_the_calls() {
    let record = a_run().record;
    let sum = |values: &[f64]| values.iter().sum::<f64>() * record.series.window_s * 2.0;
    let edge = &record.series.edges["front->back.get"];
    let [calls, attempts] = [&edge.calls, &edge.attempts].map(|v| sum(v));
    assert!(attempts > calls * 1.01, "{attempts} for {calls}");
    // Little: the calls under way are their rate times how long each takes; those that fail take
    // two attempts of 3 ms at most, and what lies between and around them.
    let front = &record.series.edges["users->front.get"];
    let mean = record.workloads["users"].mean("latency_ms.mean").unwrap() / 1e3;
    let under_way = front.in_flight.iter().sum::<f64>() / front.in_flight.len() as f64;
    let [least, most] = [
        sum(&front.succeeded) / 60.0 * mean,
        sum(&front.calls) / 60.0 * 0.009,
    ];
    assert!(
        least * 0.95 < under_way && under_way < most,
        "{under_way} under way, not {least} to {most}"
    );
    let failed: f64 = front.failed.values().map(|v| sum(v)).sum();
    let ended = sum(&front.succeeded) + failed;
    let begun = sum(&front.calls);
    assert!((begun - ended).abs() < 50.0, "{begun} begun, {ended} ended");
}

#[test]
fn a_missing_file_is_named_with_the_command_that_writes_it() {
    let dir = tempfile::tempdir().unwrap();
    let error = |folder: &Path| read_run(folder).unwrap_err().to_string();
    let nothing = error(&dir.path().join("nowhere"));
    assert!(nothing.contains("there is no such folder"), "{nothing}");
    let empty = error(dir.path());
    assert!(empty.contains("no result.json"), "{empty}");
    assert!(empty.contains("stormglass run"), "{empty}");
    let files = run_files(&a_run());
    for (missing, _) in &files[..3] {
        let dir = tempfile::tempdir().unwrap();
        let rest: Vec<_> = files.iter().filter(|(name, _)| name != missing).collect();
        let rest: Vec<_> = rest.into_iter().cloned().collect();
        write_files(dir.path(), &rest).unwrap();
        let error = error(dir.path());
        assert!(error.contains(missing), "{error}");
        assert!(error.contains("it does not exist"), "{error}");
    }
    write_files(dir.path(), &[("result.json", "{\"model\": 3}")]).unwrap();
    let wrong = error(dir.path());
    assert!(
        wrong.contains("result.json") && wrong.contains("line 1"),
        "{wrong}"
    );
}
