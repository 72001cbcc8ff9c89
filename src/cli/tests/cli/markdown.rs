//! `--format markdown` of every question.

use crate::support::{commands, folder, stormglass};
use std::collections::BTreeSet;

/// Its name is markup, which must stay text.
const MODEL: &str = "
name: <b>```x
run: {duration: 60s, warmup: 0s, seed: 3}
slo: {availability: 80%}
policies:
  client: [{timeout: 1s}]
services:
  db: {instances: 2, workers: 2, endpoints: {get: [{compute: 50ms}]}}
workloads:
  users: {target: db.get, policy: client, arrivals: {deterministic: {rate: 5/s}}}
faults:
  - {at: 5s, for: 2s, pause: {service: db}}
";

const QUESTIONS: [&str; 17] = [
    "import traces.json",
    "export m.yaml --k6",
    "check m.yaml",
    "run m.yaml",
    "explain m.yaml --no-fixes",
    "trace m.yaml",
    "compare m.yaml --with services.db.workers=3 --replications 2",
    "compare m.yaml --with services.db.workers=3 --under-faults --max-replications 2",
    "sweep e.yaml --out swept",
    "capacity m.yaml --points 0 --replications 2 --max-replications 2",
    "size m.yaml --max-replications 2",
    "tune e.yaml --minimize services.db.workers --max-replications 2",
    "weakest m.yaml --max-faults 1 --effort 0.1 --kinds refusing",
    "review m.yaml --effort 0.1",
    "stability m.yaml --loads 1x --for-each services.db.workers=2,3 --replications 1",
    "fit m.yaml --to measured.csv --unknown services.db.endpoints.get.0.compute=10ms..100ms",
    "validate m.yaml --against traces.json --set faults=[]",
];

/// Traces of the model without its fault.
fn traces() -> String {
    let span = |number: u64| {
        serde_json::json!({
            "traceId": format!("{number:032x}"), "id": format!("{number:016x}"), "kind": "SERVER", "name": "get",
            "timestamp": 1_700_000_000_000_000 + number * 200_000, "duration": 50_000,
            "localEndpoint": {"serviceName": "db"},
        })
    };
    serde_json::Value::from_iter((1..=100).map(span)).to_string()
}

/// The lines that are not in a block of code.
fn prose(markdown: &str) -> Vec<&str> {
    let (mut lines, mut fence) = (Vec::new(), None);
    for line in markdown.lines() {
        let ticks = line.len() - line.trim_start_matches('`').len();
        match fence {
            None if ticks >= 3 => fence = Some(ticks),
            None => lines.push(line),
            Some(open) if line.trim().len() == ticks && ticks >= open => fence = None,
            Some(_) => {}
        }
    }
    assert_eq!(fence, None, "a block is not closed:\n{markdown}");
    lines
}

#[test]
fn every_question_answers_in_markdown() {
    let experiment = "{model: m.yaml, vary: {services.db.workers: [2, 3]}, replications: 2}";
    let dir = folder(&[
        ("m.yaml", MODEL),
        ("e.yaml", experiment),
        ("measured.csv", "metric,value\nusers.latency.p50,50ms\n"),
        ("traces.json", &traces()),
    ]);
    for question in QUESTIONS {
        let line = format!("{question} --format markdown");
        let (text, _) = stormglass(dir.path(), &line, 0);
        let is_markup = |line: &&str| {
            ["# ", "## ", "**", "| "]
                .iter()
                .any(|it| line.starts_with(it))
        };
        // `check` has only a few plain lines.
        let is_block = question.starts_with("check") && text.starts_with("```text\n");
        assert!(
            is_block || prose(&text).iter().any(is_markup),
            "{question}:\n{text}"
        );
        for line in prose(&text) {
            assert!(!line.contains("<b>"), "{question}:\n{text}");
        }
    }
    assert!(!dir.path().join("output").exists(), "files need `--out`");

    let asked = QUESTIONS.map(|question| question.split(' ').next().unwrap().to_owned());
    let has_format = |command: &String| {
        let (help, _) = stormglass(dir.path(), &[command.as_str(), "--help"], 0);
        help.contains("--format <")
    };
    let with_format = BTreeSet::from_iter(commands().into_iter().filter(has_format));
    assert_eq!(BTreeSet::from(asked), with_format);
}
