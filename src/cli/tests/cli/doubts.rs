//! `doubts`: `import` writes them into the model, and every answer about it repeats them.

use crate::support::{UNRANKED, files_below, folder, stormglass};
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

const MODEL: &str = "
name: m
run: {duration: 10s, warmup: 1s}
slo: {availability: 90%}
policies: {p: [{timeout: 1s}]}
services: {s: {instances: 2, endpoints: {e: [{compute: 50ms}]}}}
workloads: {w: {target: s.e, policy: p, arrivals: {poisson: {rate: 10/s}}}}
faults: [{at: 2s, for: 1s, slow: {service: s, factor: 2}}]
doubts:
  - the request rate is a guess
  - <b>odd</b>
";
const EXPERIMENT: &str = "{model: m.yaml, vary: {services.s.workers: [1, 2]}, replications: 2}";
const RATE: &str = "doubt about m: the request rate is a guess";
const ODD: &str = "doubt about m: <b>odd</b>";

fn place() -> TempDir {
    folder(&[("m.yaml", MODEL), ("e.yaml", EXPERIMENT)])
}

fn printed(dir: &TempDir, line: &str) -> String {
    let output = crate::support::command(dir.path(), line).output().unwrap();
    assert_ne!(output.status.code(), Some(2), "{line}: {output:?}");
    crate::support::text([output.stdout, output.stderr].concat())
}

#[test]
fn every_answer_has_each_doubt_once() {
    let dir = place();
    for (question, record) in [
        ("run m.yaml", "result.json"),
        (
            "compare m.yaml --with services.s.workers=2",
            "comparison.json",
        ),
        (
            "compare m.yaml --with services.s.workers=2 --under-faults --max-replications 2",
            "change.json",
        ),
        ("sweep e.yaml", "manifest.json"),
        (
            "capacity m.yaml --points 0 --replications 2 --max-replications 2",
            "capacity.json",
        ),
        ("stability m.yaml --load 1x --trigger 1s", "stability.json"),
        ("size m.yaml", "size.json"),
        ("tune e.yaml --minimize w.latency.mean", "tune.json"),
        (
            "weakest m.yaml --effort 0.1 --max-faults 1 --kinds refusing",
            "weakest.json",
        ),
        ("review m.yaml --effort 0.02 --no-risks", "review.json"),
    ] {
        let page = printed(&dir, &format!("{question} --out {record}"));
        assert_eq!(
            [RATE, ODD].map(|it| page.matches(it).count()),
            [1, 1],
            "{page}"
        );
        let saved = fs::read(dir.path().join(record).join(record)).unwrap();
        let saved: Value = serde_json::from_slice(&saved).unwrap();
        let warnings = saved
            .get("warnings")
            .unwrap_or(&saved["cells"][1]["warnings"]);
        assert_eq!(warnings.as_array().unwrap()[..2], [RATE, ODD], "{question}");
        printed(&dir, &format!("report {record} --out {record}.html"));
        let html = fs::read_to_string(dir.path().join(format!("{record}.html"))).unwrap();
        let note = "oubt about m: &lt;b&gt;odd&lt;/b&gt;</p>";
        assert_eq!(html.matches(note).count(), 1, "{question}");
        assert!(!html.contains("<b>odd"), "{question}");
    }
    assert_eq!(printed(&dir, "explain result.json").matches(ODD).count(), 1);
    assert!(printed(&dir, "explain result.json --format json").contains(ODD));
    for more in ["", "--under-faults --max-replications 2"] {
        let line = format!("compare m.yaml --with services.s.workers=2 --format markdown {more}");
        assert!(printed(&dir, line.trim()).contains(r"doubt about m: \<b\>odd\</b\>"));
    }
}

#[test]
fn a_load_that_is_a_rate_ends_the_doubt_about_the_rate() {
    let dir = place();
    let has = |load: &str| {
        let page = printed(&dir, &format!("run m.yaml --load {load} --format json"));
        [RATE, ODD].map(|it| page.contains(it))
    };
    assert_eq!((has("2x"), has("20/s")), ([true, true], [false, true]));
}

#[test]
fn merged_shards_have_the_doubts_and_kept_cells_lose_those_that_were_removed() {
    let dir = place();
    printed(&dir, "sweep e.yaml --shard 1/1 --out shard");
    assert!(printed(&dir, "merge shard --out all").contains(ODD));
    let (without, _) = MODEL.split_once("  - the").unwrap();
    fs::write(dir.path().join("m.yaml"), without).unwrap();
    assert!(!printed(&dir, "sweep e.yaml --out all").contains("doubt"));
    for (name, bytes) in files_below(&dir.path().join("all")) {
        assert!(
            !String::from_utf8_lossy(&bytes).contains("doubt about"),
            "{name}"
        );
    }
}

#[test]
fn import_doubts_a_guessed_rate_and_a_model_that_disagrees_with_its_traces() {
    // One request a second, which takes 100 ms.
    let span = |at: u64| {
        json!({"traceId": format!("{at:032x}"), "id": format!("{at:016x}"), "name": "get", "kind": "SERVER",
            "timestamp": at * 1_000_000, "duration": 100_000, "localEndpoint": {"serviceName": "web"}})
    };
    let traces = Value::from_iter((1..=400).map(span)).to_string();
    let dir = folder(&[("t.json", &traces)]);
    let (rate, traces) = (
        "the request rate is a guess",
        "it disagrees with its traces",
    );
    for (at, (options, expected)) in [
        ("--rate 1/s --workers 8", [false, false]),
        ("--workers 8", [true, false]),
        // One worker cannot do that.
        ("--rate 30/s --workers 1", [false, true]),
    ]
    .into_iter()
    .enumerate()
    {
        let import = format!("import t.json {options} {UNRANKED} --out {at}.yaml");
        stormglass(dir.path(), &import, 4);
        let model = fs::read_to_string(dir.path().join(format!("{at}.yaml"))).unwrap();
        assert_eq!(model.contains("doubts"), expected != [false; 2], "{model}");
        let (shown, _) = stormglass(
            dir.path(),
            &format!("import t.json {options} {UNRANKED}"),
            4,
        );
        assert_eq!(shown.replace("name: t\n", &format!("name: {at}\n")), model);
        assert!(printed(&dir, &format!("{import} --verbose")).starts_with("kept"));
        let run = printed(&dir, &format!("run {at}.yaml --as-assumed --format json"));
        assert_eq!(
            [rate, traces].map(|it| run.contains(it)),
            expected,
            "{model}"
        );
    }
}
