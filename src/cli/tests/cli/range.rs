//! The range of an imported capacity, and the answers that narrow it.
//!
//! `web` and `stock` each take 10 ms of a request on one host. If that is CPU time on one core, they carry 50 requests per
//! second. The traces do not show it, as no two requests overlap.

use crate::support::{UNRANKED, capacity_range, folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

const ON_ONE_CORE: f64 = 50.0;
const IMPORT: &str = "import spans.json --rate 0.5/s --out shop.yaml";

/// All that the traces leave open about the CPU, except its speed.
const ANSWERS: &str = "--set zones.box.cores=1 --set services.web.cpu_share=100% --set services.stock.cpu_share=100% \
                       --set services.web.endpoints.get.0.compute=0ms";

fn recording() -> TempDir {
    let process = |name| {
        let tags = [("hostname", "box"), ("telemetry.sdk.language", "go")]
            .map(|(key, value)| json!({"key": key, "value": value}));
        json!({"serviceName": name, "tags": tags})
    };
    let trace = |number: u64| {
        let id = format!("{number:032x}");
        let span = |span: &str, process: &str, after: u64, duration: u64, references: Value| {
            json!({
                "traceID": id, "spanID": span, "operationName": "get", "processID": process, "references": references,
                "startTime": 1_800_000_000_000_000 + 2_000_000 * number + after, "duration": duration,
                "tags": [{"key": "span.kind", "value": "server"}],
            })
        };
        let parent = json!([{"refType": "CHILD_OF", "traceID": id, "spanID": "1"}]);
        let spans = [
            span("1", "p1", 0, 20_000, json!([])),
            span("2", "p2", 5_000, 10_000, parent),
        ];
        json!({"traceID": id, "spans": spans, "processes": {"p1": process("web"), "p2": process("stock")}})
    };
    folder(&[(
        "spans.json",
        &json!({"data": Vec::from_iter((1..=60).map(trace))}).to_string(),
    )])
}

/// The recording, and its model in `shop.yaml`.
fn imported() -> TempDir {
    let dir = recording();
    stormglass(dir.path(), &format!("{IMPORT} {UNRANKED}"), 4);
    dir
}

fn ask(dir: &TempDir, line: &str, code: i32) -> Value {
    serde_json::from_str(&stormglass(dir.path(), &*format!("{line} --format json"), code).0)
        .unwrap()
}

fn has_open_bottleneck(result: &Value) -> bool {
    let mut verdicts = result["assumptions"]["depends"].as_array().unwrap().iter();
    verdicts.any(|verdict| verdict["metric"] == "bottleneck")
}

#[test]
fn every_command_has_the_range_however_short_its_time() {
    let dir = recording();
    let imported = ask(&dir, &format!("{IMPORT} --time 0steps"), 4);
    let [low, high] = capacity_range(&imported);
    assert!(
        low < ON_ONE_CORE && 8.0 * ON_ONE_CORE < high,
        "{low} to {high}"
    );
    assert!(imported["next_recording"].is_string());
    for command in ["capacity", "size --load 80/s", "review --load 80/s"] {
        let result = ask(
            &dir,
            &format!("{command} shop.yaml --set run.duration=30s --time 8steps"),
            4,
        );
        assert_eq!(capacity_range(&result), [low, high], "{command}");
    }
}

#[test]
fn no_hardware_is_advised_if_workers_may_be_the_limit() {
    // One worker carries 100 requests per second. That is more than one core does, but less than the assumed cores.
    let dir = imported();
    let known = " --set services.web.workers=10000 --set services.stock.workers=10000";
    let are_open = [known, ""].map(|set| {
        let line = format!("size shop.yaml --load 80/s --set run.duration=30s --time 8steps{set}");
        has_open_bottleneck(&ask(&dir, &line, 4))
    });
    assert_eq!(are_open, [false, true]);
}

#[test]
fn only_a_load_inside_the_range_is_doubted() {
    let dir = imported();
    for command in ["run", "explain"] {
        let doubts = ["10/s", "80/s"].map(|load| {
            let line =
                format!("{command} shop.yaml --as-assumed --set run.duration=20s --load {load}");
            ask(&dir, &line, 0).to_string().contains(model::DOUBT)
        });
        assert_eq!(doubts, [false, true], "{command}");
    }
}

#[test]
fn a_study_of_several_loads_is_doubted_if_any_is_inside_the_range() {
    let dir = imported();
    let file = dir.path().join("shop.yaml");
    let fault = "faults: [{at: 5s, for: 1s, pause: {service: stock}}]\n";
    fs::write(&file, fs::read_to_string(&file).unwrap() + fault).unwrap();
    for (loads, is_inside) in [("5/s,8/s,10/s", false), ("5/s,80/s,10/s", true)] {
        let experiment =
            format!("model: shop.yaml\nreplications: 2\nvary: {{run.load: [{loads}]}}");
        fs::write(dir.path().join("loads.yaml"), experiment).unwrap();
        for command in [
            format!("sweep loads.yaml --out {is_inside}"),
            format!("stability shop.yaml --load {loads} --replications 2"),
        ] {
            let line = format!("{command} --set run.duration=30s --set run.warmup=1s");
            let (page, log) = stormglass(dir.path(), &*line, 0);
            assert_eq!((page + &log).contains(model::DOUBT), is_inside, "{command}");
        }
    }
}

#[test]
fn answers_narrow_the_range_to_one_bottleneck() {
    let dir = recording();
    let imported = ask(&dir, &format!("{IMPORT} {ANSWERS} --set run.work=1"), 0);
    for end in capacity_range(&imported) {
        assert!((end / ON_ONE_CORE - 1.0).abs() < 0.05, "{end}");
    }
    assert!(!has_open_bottleneck(&imported) && imported["next_recording"].is_null());
}

#[test]
fn a_model_that_misses_its_traces_has_no_narrow_range() {
    // With twice the work, the model carries half as much.
    let [low, high] = capacity_range(&ask(
        &recording(),
        &format!("{IMPORT} {ANSWERS} --set run.work=2"),
        0,
    ));
    assert!(
        low < 0.5 * ON_ONE_CORE && high > 0.95 * ON_ONE_CORE,
        "{low} to {high}"
    );
}

#[test]
fn the_command_of_a_question_answers_it() {
    let dir = recording();
    let about_cores = |imported: Value| {
        let mut all = imported["questions"].as_array().unwrap().iter();
        all.find(|question| question["path"] == "zones.box.cores")
            .cloned()
    };
    let question = about_cores(ask(&dir, IMPORT, 0)).unwrap();
    let command = question["how"].as_str().unwrap().split('`').nth(1).unwrap();
    let line = format!("{IMPORT} {command}")
        .replace("VALUE", "1")
        .replace("shop.yaml", "again.yaml");
    assert_eq!(about_cores(ask(&dir, &line, 0)), None);
}

#[test]
fn an_answer_reaches_what_is_derived_from_it() {
    // An untraced service is assumed to work for 10 ms on a whole core, and for less on a part of one.
    let dir = folder(&[("compose.yaml", "services: {web: {image: a}}")]);
    let (model, _) = stormglass(
        dir.path(),
        "import compose.yaml --set services.web.cores=0.5",
        0,
    );
    assert!(model.contains("compute: {assumed: 5ms,"), "{model}");
}

#[test]
fn a_model_is_incomplete_until_requests_reach_its_services() {
    let compose = "services: {web: {image: a, ports: ['80:80']}, stock: {image: b}}";
    let dir = folder(&[("compose.yaml", compose)]);
    stormglass(dir.path(), "import compose.yaml --rate 5/s --out m.yaml", 0);
    let run = "run m.yaml --as-assumed --duration 20s --set slo.availability=90%";
    let (page, _) = stormglass(dir.path(), run, 0);
    assert!(
        page.lines().next().unwrap().contains("stock") && !page.contains('✓'),
        "{page}"
    );
    let file = dir.path().join("m.yaml");
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(
        file,
        text.replacen("- compute:", "- call: stock.request\n        - compute:", 1),
    )
    .unwrap();
    let (page, _) = stormglass(dir.path(), run, 0);
    assert!(!page.contains("incomplete") && page.contains('✓'), "{page}");
}

#[test]
fn a_wrong_answer_writes_no_model() {
    let dir = recording();
    for (set, named) in [
        ("services.web.workers=0", "workers"),
        ("services.wbe.cores=1", "wbe"),
        ("zones.bx.cores=1", "bx"),
    ] {
        let (_, error) = stormglass(dir.path(), &*format!("{IMPORT} --set {set}"), 2);
        assert!(error.contains("--set") && error.contains(named), "{error}");
        assert!(!fs::exists(dir.path().join("shop.yaml")).unwrap());
    }
}
