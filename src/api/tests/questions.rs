//! Every question as JSON, in memory.

use crate::common::{CRASH, MODEL, ask, assert_near, result, send};
use serde_json::{Value, json};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use stormglass_api::{ErrorKind, PlannedSweep, Progress, Project, RunRequest, message_schema};
use study::sweep::MemoryCells;

/// The resolution of histograms.
const BUCKET: f64 = 0.01;

#[test]
fn check_has_mistakes_with_their_places() {
    let found = ask(json!({"check": {}}));
    assert_eq!(
        (&found["valid"], &found["scenarios"]),
        (&json!(true), &json!(["slow"]))
    );
    let wrong = MODEL.replace("workers", "wokers");
    let found = result(json!({"request": {"check": {}}, "files": {"model.yaml": wrong}}));
    let error = &found["errors"][0];
    assert_eq!(
        json!([error["file"], error["line"], error["column"]]),
        json!(["model.yaml", 3, 9])
    );
}

#[test]
fn runs_are_replayed_traced_and_explained() {
    let run = ask(json!({"run": {"scenario": "slow", "seed": 5}}));
    assert_near(&run["metrics"]["users.latency.p50"]["mean"], 30.0, BUCKET);
    assert_eq!(run["seed"], 5);
    assert_eq!(ask(json!({"replay": {"until": 7}}))["event"], 7);
    let traces = ask(json!({"trace": {"slowest": 2}}));
    assert_eq!(traces["traces"].as_array().unwrap().len(), 2, "{traces}");
    let why = result(json!({"request": {"explain": {}}, "set": [CRASH]}));
    assert!(why["bursts"][0].to_string().contains("crash"), "{why}");
}

#[test]
fn models_variants_and_scenarios_are_compared() {
    let other = MODEL.replace("20ms", "30ms");
    let with = "services.web.endpoints.page.0.compute=30ms";
    for request in [
        json!({"compare": {"others": ["other.yaml"], "replications": 2}}),
        json!({"compare": {"with": [with], "replications": 2}}),
        json!({"compare": {"pairs_only": true, "scenario": ["all"], "replications": 2}}),
    ] {
        let found = result(json!({"request": request, "files": {"other.yaml": other}}));
        let mut differences = found["differences"].as_array().unwrap().iter();
        let median = differences.find(|one| one["metric"] == "users.latency.p50");
        assert_near(&median.unwrap()["mean"], 10.0, 5.0 * BUCKET);
    }
}

#[test]
fn a_sweep_finds_its_model_and_the_files_of_that() {
    let model = MODEL.replace(
        "{deterministic: {rate: 10/s}}",
        "{trace: {file: data/times.csv, column: 1, unit: s}}",
    );
    let found = result(
        json!({"request": {"sweep": {}}, "main": "experiments/work.yaml", "files": {
            "experiments/work.yaml": "model: ../models/web.yaml\nreplications: 1\n\
                                      vary: {services.web.endpoints.page.0.compute: [10ms, 40ms]}",
            "models/web.yaml": model,
            "models/data/times.csv": "0\n3\n4\n5\n",
        }}),
    );
    assert_eq!(found["outline"]["model"]["file"], "models/web.yaml");
    for (cell, ms) in [(0, 10.0), (1, 40.0)] {
        assert_near(
            &found["cells"][cell]["metrics"]["users.latency.p50"]["mean"],
            ms,
            BUCKET,
        );
    }
}

#[test]
fn capacity_and_stability_find_the_limit_of_the_workers() {
    let request = json!({"capacity": {"replications": 2, "points": 0}});
    let found = result(json!({"request": request, "set": ["slo.latency.p99=30ms"]}));
    assert_near(&found["cases"][0]["capacity"], 100.0, 0.02);
    let request = json!({"stability": {"loads": ["2x"], "replications": 1}});
    let found = result(json!({"request": request, "set": [CRASH]}));
    assert_eq!(found["loads"], json!([20.0]));
}

#[test]
fn measured_figures_are_fitted_and_validated() {
    let path = "services.web.endpoints.page.0.compute";
    let request = json!({"fit": {"to": ["seen.csv"], "unknowns": [format!("{path}=5ms..80ms")], "replications": 2}});
    let found = result(
        json!({"request": request, "files": {"seen.csv": "metric,value\nusers.latency.p50,40ms"}}),
    );
    assert_near(&found["comparisons"][0]["simulated"], 40.0, 0.02);
    assert!(found["set"][0].as_str().unwrap().starts_with(path));
    for (work, agrees) in [("20ms", true), ("10ms", false)] {
        let request = json!({"validate": {"against": ["traces.json"]}});
        let found = result(json!({"request": request, "set": [format!("{path}={work}")]}));
        assert_eq!(found["figures"][0]["agrees"], agrees);
    }
}

#[test]
fn imported_and_synthetic_models_are_valid() {
    let imported = ask(json!({"import": {"files": ["traces.json"], "rate": "10/s"}}));
    let median = &imported["check"]["agreement"]["figures"][0];
    assert_eq!(
        (&median["expected"], &median["agrees"]),
        (&json!(20.0), &json!(true))
    );
    // The model of the project is no file that an import knows.
    let all = ask(json!({"import": {}}));
    assert!(all["notes"].to_string().contains("model.yaml"), "{all}");
    for made in [
        imported,
        ask(json!({"new": {}})),
        ask(json!({"new": {"like": "alibaba", "services": 5}})),
    ] {
        let found =
            result(json!({"request": {"check": {}}, "files": {"model.yaml": made["model"]}}));
        assert_eq!(found["valid"], true);
    }
}

#[test]
fn a_reply_has_the_report_and_the_files_that_are_text() {
    let reply = send(&json!({"request": {"run": {}}, "render": ["report", "files"]}));
    assert!(reply["report"].as_str().unwrap().contains("<html"));
    assert!(
        reply["files"]["latency.svg"]
            .as_str()
            .unwrap()
            .contains("<svg")
    );
    assert!(reply["files"]["summary.csv"].is_string());
    assert!(reply["files"]["latency.png"].is_null() && reply["page"].is_null());
}

#[test]
fn errors_are_data_and_name_no_flag() {
    let on_disk = concat!(env!("CARGO_MANIFEST_DIR"), "/starter/model.yaml");
    for (message, kind, part) in [
        (
            json!({"request": {"run": {"sead": 1}}}),
            "input",
            "unknown field `sead`",
        ),
        (
            json!({"request": {"run": {"duration": ""}}}),
            "model",
            r#""file":"set""#,
        ),
        (
            json!({"request": {"run": {"scenario": "x"}}}),
            "no_scenario",
            "`slow`",
        ),
        (
            json!({"request": {"run": {"split": 2, "warmup": "0s"}}}),
            "input",
            "`warmup`",
        ),
        (
            json!({"request": {"run": {}}, "main": on_disk}),
            "input",
            "no such file",
        ),
        (
            json!({"request": {"compare": {}}}),
            "nothing_to_compare",
            "`with`",
        ),
        (
            json!({"request": {"compare": {"with": ["name=a"], "metrics": ["users.x"]}}}),
            "input",
            "no metric",
        ),
        (
            json!({"request": {"compare": {"under_faults": true, "replications": 4}}}),
            "input",
            r#""key":"replications""#,
        ),
        (
            json!({"request": {"compare": {"tolerance": 2}}}),
            "input",
            "needs `under_faults`",
        ),
        (
            json!({"request": {"compare": {"pairs_only": true, "scenario": ["slow"]}}}),
            "input",
            r#""key":"scenario""#,
        ),
        (
            json!({"request": {"capacity": {"replications": 0}}}),
            "input",
            r#""key":"replications""#,
        ),
        (
            json!({"request": {"capacity": {"within": "0%"}}}),
            "input",
            "not a share",
        ),
        (
            json!({"request": {"trace": {"workload": "x"}}}),
            "input",
            r#""line":4"#,
        ),
        (
            json!({"request": {"fit": {"to": ["traces.json"]}}}),
            "no_unknowns",
            "services.web.workers=1..100",
        ),
        (
            json!({"request": {"new": {"like": "alibaba", "services": 0}}}),
            "input",
            "from 1 to 10000",
        ),
    ] {
        let error = &send(&message)["error"];
        let text = error.to_string();
        assert!(
            error["kind"] == kind && text.contains(part),
            "{message}: {text}"
        );
        assert!(
            !text.contains("`--") && !text.contains(" --") && !text.contains("\"--"),
            "{text}"
        );
    }
}

#[test]
fn the_schema_has_the_defaults() {
    let schema: Value = serde_json::from_str(&message_schema()).unwrap();
    let keys = &schema["$defs"]["StabilityRequest"]["properties"];
    assert_eq!(keys["healthy"]["default"], "90%");
    assert_eq!(keys["replications"]["default"], 4);
}

#[test]
fn the_host_gives_the_clock_sees_the_progress_and_stops_the_work() {
    let project = Project::new("model.yaml", MODEL);
    let seconds = Arc::new(AtomicU32::new(0));
    let clock = Arc::clone(&seconds);
    let progress = Progress::new()
        .with_clock(move || clock.load(Relaxed).into())
        .with_callback(move |progress| {
            if progress.fraction() >= 0.5 {
                seconds.store(7, Relaxed);
                progress.stop();
            }
        });
    let answer = project.ask(RunRequest::default(), &progress).unwrap();
    let record = answer.result.record();
    assert!(answer.stopped && (10.0..11.0).contains(&record.simulated_s));
    assert_eq!(record.wall_s, 7.0);
    let error = project.ask(RunRequest::default(), &progress).unwrap_err();
    assert_eq!(error.kind, ErrorKind::Stopped);
}

#[test]
fn a_worker_keeps_the_same_metrics_of_a_large_model() {
    let idle = (0..1000).map(|at| format!("  s{at}: {{endpoints: {{e: [{{compute: 1ms}}]}}}}\n"));
    let services = format!("services:\n{}", String::from_iter(idle));
    let experiment = "model: m.yaml\nvary: {run.seed: [1]}\nreplications: 2\nmetrics: [services.web.utilization]";
    let project = Project::new("e.yaml", experiment)
        .with_file("m.yaml", MODEL.replace("services:\n", &services));
    let progress = Progress::new();
    let planned = PlannedSweep::new(&project, &progress).unwrap();
    let batches = planned
        .batches(&project, Arc::new(MemoryCells::default()))
        .unwrap();
    let reply = Project::default().run_batch(batches.shared(), &batches.batch(&[0]), &progress);
    let own = planned
        .run(|_| true, &MemoryCells::default(), &progress)
        .unwrap();
    let cells = &own.result.record().results;
    assert!(cells[0].figures.len() < 50);
    assert_eq!(reply.unwrap(), serde_json::to_string(cells).unwrap());
}

#[test]
fn the_manual_shows_the_example_and_a_message_that_works() {
    let read = |file| std::fs::read_to_string(format!("{}/{file}", env!("CARGO_MANIFEST_DIR")));
    let manual = read("../../docs/library.md").unwrap();
    assert!(manual.contains(&read("examples/retries.rs").unwrap()));
    let message = manual.split("```json\n").nth(1).unwrap();
    let reply = send(&serde_json::from_str(message.split("```").next().unwrap()).unwrap());
    assert!(reply["answer"].is_object(), "{reply}");
}
