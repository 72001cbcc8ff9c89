//! The questions of an interactive page.

mod drawing;
mod edit;
mod judging;
mod variants;

use crate::common::{MODEL, ask, assert_near, result, send};
use serde_json::{Value, json};
use stormglass_api::{Progress, Project, study::ReplicationCache};

/// `front` calls `back` with a policy, and `log` without one.
const SHOP: &str = "\
run: {duration: 30s, load: 20/s}
policies:
  careful: [{retry: {attempts: 2}}, circuit_breaker, {timeout: {assumed: 1s, between: [500ms, 2s]}}]
  proxy: [{preset: nginx}]
services:
  front:
    instances: 2
    workers: 9
    endpoints: {page: [{call: back.get, policy: careful}, {call: log.add}]}
  back: {endpoints: {get: [{compute: 20ms}]}}
  log: {endpoints: {add: []}}
workloads:
  users: {target: front.page, policy: proxy, arrivals: {deterministic: {rate: 10/s}}}
faults:
  - {at: 10s, for: 10s, crash: {service: back}}
";

fn about(text: &str, request: Value) -> Value {
    result(json!({"request": request, "files": {"model.yaml": text}}))
}

/// One field of each element of a list.
fn each(list: &Value, key: &str) -> Value {
    list.as_array()
        .unwrap()
        .iter()
        .map(|it| it[key].clone())
        .collect()
}

#[test]
fn an_outline_has_the_values_that_can_be_changed() {
    let found = about(SHOP, json!({"outline": {}}));
    assert_eq!(
        each(&found["nodes"], "name"),
        json!(["users", "front", "back", "log"])
    );
    assert_eq!(each(&found["nodes"], "line"), json!([13, 6, 10, 11]));
    assert_eq!(
        each(&found["nodes"][1]["controls"], "value"),
        json!(["2", "9", "", "serve", ""])
    );
    assert_eq!(found["load"], json!({"factor": 2.0, "rate": 10.0}));
    let [preset, careful, bare] = [0, 1, 2].map(|at| &found["links"][at]["calls"][0]["controls"]);
    // nginx has a timeout and retries, but no breaker.
    assert_eq!(
        each(preset, "id"),
        json!(["policies.proxy.circuit_breaker"])
    );
    assert_eq!(each(careful, "value"), json!(["1s", "2", "on"]));
    assert_eq!(each(careful, "assumed"), json!(["500ms to 2s", null, null]));
    assert_eq!(each(bare, "value"), json!(["", "1", ""]));
    assert_eq!(
        each(&found["faults"][0]["controls"], "value"),
        json!(["10s", "10s"])
    );
}

#[test]
fn a_model_that_is_too_large_for_a_page_is_refused() {
    let large = ask(json!({"new": {"like": "alibaba", "services": 200}}));
    let long = MODEL.replace("20s", "3650d");
    for (text, why) in [
        (large["model"].as_str().unwrap(), "parts"),
        (&long, "3154 million"),
    ] {
        for request in [json!({"outline": {}}), json!({"view": {}})] {
            let error = &send(&json!({"request": request, "files": {"model.yaml": text}}))["error"];
            assert_eq!(error["kind"], "too_large");
            assert!(error.to_string().contains(why), "{error}");
        }
    }
}

#[test]
fn a_view_shows_where_and_when_it_fails_beside_the_setting_before() {
    let calm = result(
        json!({"request": {"view": {}}, "files": {"model.yaml": SHOP}, "set": ["faults=[]"]}),
    );
    let found = about(SHOP, json!({"view": {"before": calm["snapshot"]}}));
    let run = about(SHOP, json!({"run": {"as_assumed": true}}));
    assert_eq!(found["fingerprint"], run["fingerprint"]);
    let timeline = &found["timeline"];
    let at = |second: f64| (second / timeline["window_s"].as_f64().unwrap()) as usize;
    let back = &timeline["nodes"][2];
    // 20 requests a second, of 20 ms each.
    assert_near(&back["busy"][at(5.0)], 0.4, 0.01);
    for (second, share) in [(5.0, 0), (19.0, 1)] {
        assert_eq!(back["down"][at(second)], share);
        assert_eq!(timeline["nodes"][0]["failing"][at(second)], share);
    }
    assert_eq!(timeline["links"][1]["open"][at(5.0)], 0);
    assert_eq!(timeline["links"][1]["open"][at(19.0)], 2);
    let has = |part: &str, words: &str| found[part].as_str().unwrap().contains(words);
    assert!(
        has("verdict", "before: 100 %") && has("charts", "p99 before") && has("why", "back crash")
    );
}

#[test]
fn cached_replications_give_the_same_replies_without_being_simulated() {
    let project = Project::new("model.yaml", MODEL.replace("deterministic", "poisson"));
    let cache = ReplicationCache::default();
    let slower = "services.web.endpoints.page.0.compute=30ms";
    for (request, set, simulated) in [
        (json!({"view": {"replications": 2}}), "run.seed=1", 2),
        (json!({"view": {"replications": 3}}), "run.seed=1", 1),
        (json!({"view": {"replications": 3}}), "run.seed=2", 3),
        (
            json!({"compare": {"with": [slower], "replications": 3}}),
            "run.seed=1",
            3,
        ),
    ] {
        let message = json!({"request": request, "set": [set]}).to_string();
        let hits = cache.hits();
        let progress = Progress::new().with_cache(&cache);
        assert_eq!(
            project.ask_page_json(&message, &progress),
            project.ask_json(&message, &Progress::new())
        );
        assert_eq!(
            u64::from(progress.finished()) - (cache.hits() - hits),
            simulated,
            "{message}"
        );
        assert_eq!(progress.fraction(), 1.0);
    }
}

#[test]
fn keys_words_and_names_are_completed_in_unfinished_text() {
    for (text, expected) in [
        ("serv|", &["services: "][..]),
        (
            "services:\n  a:\n    instances: 2\n\n    # note\n    wor|",
            &["worker_growth: ", "workers: "],
        ),
        (
            "services:\n  a: {queue: {capacity: 1}, abandoned: |",
            &["serve", "drop_queued", "cancel"],
        ),
        ("services:\n  a: {queue: {ca|}}\nrun: {}", &["capacity: "]),
        (
            "policies:\n  p:\n  - timeout: 1s\n  - retry:\n      att|",
            &["attempts: "],
        ),
        (
            "policies:\n  p: [{timeout: 1s},\n      {retry: {att|",
            &["attempts: "],
        ),
        (
            "workloads:\n  u: {policy: |}\npolicies:\n  one: []\n  two: []",
            &["one", "two"],
        ),
        (
            "services:\n  a:\n    endpoints:\n      e:\n        - call: a.|",
            &["a.e"],
        ),
        ("run: {} # ser|", &[]),
    ] {
        let (before, after) = text.split_once('|').unwrap();
        let place = json!({"line": before.split('\n').count(), "column": before.rsplit('\n').next().unwrap().len() + 1});
        let reply = send(
            &json!({"request": {"complete": place}, "files": {"model.yaml": before.to_owned() + after}}),
        );
        assert_eq!(
            each(&reply["answer"]["result"]["complete"]["items"], "text"),
            json!(expected),
            "{text}"
        );
    }
}

#[test]
fn files_may_be_bytes() {
    // `name: é` in UTF-16.
    let files = json!({"model.yaml": {"base64": "//5uAGEAbQBlADoAIADpAA=="}});
    let reply = send(&json!({"request": {"complete": {"column": 8}}, "files": files}));
    assert_eq!(reply["answer"]["result"]["complete"]["typed"], "é");
    let reply = send(&json!({"request": {"check": {}}, "files": {"a": {"base64": "?"}}}));
    assert_eq!(reply["error"]["kind"], "input");
}
