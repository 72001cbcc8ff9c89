//! A small model, and the messages that ask about it.

use serde_json::{Value, json};
use stormglass_api::{Progress, Project};

/// Each request takes exactly 20 ms, and two workers can do 100 a second.
pub(crate) const MODEL: &str = "\
run: {duration: 20s, warmup: 2s}
services:
  web: {workers: 2, endpoints: {page: [{compute: 20ms}]}}
workloads:
  users: {target: web.page, arrivals: {deterministic: {rate: 10/s}}}
scenarios:
  slow: {set: {services.web.endpoints.page.0.compute: 30ms}}
";
pub(crate) const CRASH: &str = "faults=[{at: 5s, for: 2s, crash: {service: web}}]";

/// 40 requests of 20 ms, one each second.
fn traces() -> String {
    let span = |n: u32| {
        json!({"traceId": n.to_string(), "id": n.to_string(), "kind": "SERVER", "name": "page",
               "timestamp": n * 1_000_000, "duration": 20_000, "localEndpoint": {"serviceName": "web"}})
    };
    Value::from_iter((10..50).map(span)).to_string()
}

pub(crate) fn send(message: &Value) -> Value {
    let project = Project::new("model.yaml", MODEL).with_file("traces.json", traces());
    let reply = project.ask_json(&message.to_string(), &Progress::new());
    serde_json::from_str(&reply).unwrap()
}

/// The result of a message, which must have a page, too.
pub(crate) fn result(mut message: Value) -> Value {
    message["render"] = json!(["page"]);
    let reply = send(&message);
    assert!(
        reply["page"].as_str().is_some_and(|page| !page.is_empty()),
        "{reply}"
    );
    let (question, _) = message["request"]
        .as_object()
        .unwrap()
        .iter()
        .next()
        .unwrap();
    reply["answer"]["result"][question].clone()
}

pub(crate) fn ask(request: Value) -> Value {
    result(json!({"request": request}))
}

#[track_caller]
pub(crate) fn assert_near(found: &Value, expected: f64, share: f64) {
    let near = |found: f64| (found / expected - 1.0).abs() <= share;
    assert!(found.as_f64().is_some_and(near), "{found} for {expected}");
}
