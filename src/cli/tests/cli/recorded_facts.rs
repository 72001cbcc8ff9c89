//! An import does not contradict its own input.

use crate::support::{assert_near, capacity_range, folder, json_of, read, stormglass};
use serde_json::{Value, json};
use std::fmt::Write;

const ONE_CORE: &str = "services: {api: {image: example/api, ports: ['80:80'], cpus: 1}}";

/// The summary of k6 for a minute without a failure.
fn summary(rate: f64, ms: f64) -> String {
    let times = json!({"avg": 1.2 * ms, "med": ms, "p(90)": 1.8 * ms, "p(95)": 2.2 * ms});
    let metrics = json!({
        "http_reqs": {"count": 60.0 * rate, "rate": rate},
        "http_req_failed": {"passes": 0, "fails": 60.0 * rate, "value": 0},
        "http_req_duration": times,
    });
    json!({"root_group": {"name": ""}, "metrics": metrics}).to_string()
}

#[test]
fn a_guessed_service_carries_the_load_of_its_test() {
    for ms in [0.5, 8.0] {
        let dir = folder(&[("compose.yaml", ONE_CORE), ("k6.json", &summary(2e3, ms))]);
        let imported = json_of(
            &dir,
            "import compose.yaml k6.json --rate 2000/s --out m.yaml",
        );
        assert!(capacity_range(&imported)[0] >= 2e3, "{imported}");
        let run = json_of(
            &dir,
            "run m.yaml --as-assumed --set run.duration=20s --set run.warmup=2s",
        );
        assert_near(&run["metrics"]["api-users.goodput"]["mean"], 2e3, 0.05);
        assert_near(&run["metrics"]["api-users.latency.p50"]["mean"], ms, 1.0);
    }
}

#[test]
fn the_range_begins_at_the_carried_load_also_if_the_model_cannot_carry_it() {
    let dir = folder(&[
        ("compose.yaml", ONE_CORE),
        ("k6.json", &summary(500.0, 9.0)),
    ]);
    let stated =
        "--set services.api.workers=1 --set services.api.endpoints.request=[compute:\t9ms]";
    let imported = json_of(
        &dir,
        &format!("import compose.yaml k6.json --out m.yaml {stated}"),
    );
    assert_near(&imported["check"]["capacity"]["load"], 1e3 / 9.0, 0.05);
    assert_eq!(imported["check"]["capacity"]["is_checked"], false);
    assert_eq!(capacity_range(&imported)[0], 500.0);
    assert_eq!(capacity_range(&json_of(&dir, "capacity m.yaml"))[0], 500.0);
}

#[test]
fn a_slow_step_without_failures_or_a_backlog_was_carried() {
    let mut results = "timeStamp,elapsed,label,success\n".to_owned();
    for (start_ms, gap_ms, elapsed_ms) in [(0, 100, 5), (30_000, 25, 40)] {
        for at in (start_ms..start_ms + 30_000).step_by(gap_ms) {
            writeln!(
                results,
                "{},{elapsed_ms},home,true",
                1_700_000_000_000_u64 + at
            )
            .unwrap();
        }
    }
    let dir = folder(&[("compose.yaml", ONE_CORE), ("results.jtl", &results)]);
    let imported = json_of(&dir, "import compose.yaml results.jtl --out m.yaml");
    assert!(capacity_range(&imported)[0] >= 0.98 * 40.0, "{imported}");
}

/// A span of Zipkin that begins so many milliseconds into a trace. Each trace begins in a second of its own.
fn span(trace: u64, id: u64, parent: u64, (service, kind): (&str, &str), tags: Value) -> Value {
    json!({
        "traceId": format!("{trace:016x}"), "id": format!("{id:016x}"), "parentId": format!("{parent:016x}"),
        "name": "work", "kind": kind, "localEndpoint": {"serviceName": service}, "tags": tags,
        "timestamp": 1_800_000_000_000_000 + 1_000_000 * trace + 100 * id, "duration": 10_000 - 1_000 * id,
    })
}

/// The import gets no time to check its model. It exits with 4 if there are requests to check it by, and else with 0.
fn deliveries_per_message(spans: Vec<Value>, import_code: i32) -> Value {
    let dir = folder(&[("traces.json", &Value::from(spans).to_string())]);
    let import = "import traces.json --rate 10/s --time 0steps --out m.yaml";
    stormglass(dir.path(), import, import_code);
    let run = json_of(&dir, "run m.yaml --as-assumed");
    let mean = |metric: &str| run["metrics"][metric]["mean"].as_f64().unwrap();
    (mean("queues.mails.delivered") / mean("queues.mails.published")).into()
}

#[test]
fn a_failing_consumer_gets_a_message_as_often_as_in_the_traces() {
    let failure = || json!({"kafka.topic": "mails", "error": "bad payload"});
    let alone = (1..=20).map(|trace| span(trace, 1, 0, ("mailer", "CONSUMER"), failure()));
    assert_near(&deliveries_per_message(alone.collect(), 0), 1.0, 0.01);

    let mut thrice = Vec::new();
    for trace in 1..=20 {
        thrice.push(span(trace, 1, 0, ("web", "SERVER"), json!({})));
        let topic = json!({"kafka.topic": "mails"});
        thrice.push(span(trace, 2, 1, ("web", "PRODUCER"), topic));
        thrice.extend((3..6).map(|id| span(trace, id, 2, ("mailer", "CONSUMER"), failure())));
    }
    assert_near(&deliveries_per_message(thrice, 4), 3.0, 0.01);
}

#[test]
fn messages_alone_give_the_rate() {
    let topic = || json!({"kafka.topic": "mails"});
    let spans = (1..=100).map(|trace| span(trace, 1, 0, ("mailer", "CONSUMER"), topic()));
    let dir = folder(&[("traces.json", &Value::from_iter(spans).to_string())]);
    json_of(&dir, "import traces.json --out m.yaml");
    let run = json_of(&dir, "run m.yaml --as-assumed --set run.duration=30m");
    assert_near(&run["metrics"]["mails.throughput"]["mean"], 1.0, 0.1);
}

#[test]
fn a_request_whose_caller_had_given_up_fails_once() {
    let status = |trace: u64| json!({"http.status_code": if trace.is_multiple_of(5) { "499" } else { "200" }});
    let at_entry = (1..=50).map(|trace| span(trace, 1, 0, ("web", "SERVER"), status(trace)));
    let dir = folder(&[("traces.json", &Value::from_iter(at_entry).to_string())]);
    let imported = json_of(&dir, "import traces.json --rate 50/s --out m.yaml");
    let mut notes = imported["notes"].as_array().unwrap().iter();
    assert!(notes.any(|note| note["about"] == "status 499 or 460"));
    let run = json_of(&dir, "run m.yaml --as-assumed");
    assert_near(&run["metrics"]["work.availability"]["mean"], 0.8, 0.03);
}

#[test]
fn the_settings_of_tests_are_left_out() {
    let compose =
        "services: {shop: {build: shop, ports: ['80:80']}, login: {image: example/login}}";
    let calls = "spring.application.name=shop\nlogin.url=http://login:8080\n";
    for (file, is_read) in [
        ("it/resources/application", false),
        ("integrationTest/resources/application", false),
        ("main/resources/application-e2e", false),
        ("main/resources/application", true),
    ] {
        let file = format!("shop/src/{file}.properties");
        let main = ("shop/src/main/java/App.java", "");
        let dir = folder(&[("compose.yaml", compose), main, (&file, calls)]);
        let imported = json_of(&dir, "import . --out m.yaml");
        let model = imported["model"].as_str().unwrap();
        assert_eq!(model.contains("call: login"), is_read, "{model}");
    }
}

/// Traces of a request of 30 ms, which begins to publish a message after 4 ms.
fn publishing(publish_ms: u64) -> String {
    let mut spans = Vec::new();
    for trace in 1..=50 {
        let topic = || json!({"kafka.topic": "mails"});
        let mut request = span(trace, 1, 0, ("web", "SERVER"), json!({}));
        let mut publish = span(trace, 2, 1, ("web", "PRODUCER"), topic());
        let mut consume = span(trace, 3, 2, ("mailer", "CONSUMER"), topic());
        let start = request["timestamp"].as_u64().unwrap();
        request["duration"] = 30_000.into();
        publish["timestamp"] = (start + 4_000).into();
        publish["duration"] = (1_000 * publish_ms).into();
        consume["timestamp"] = (start + 50_000).into();
        spans.extend([request, publish, consume]);
    }
    Value::from(spans).to_string()
}

#[test]
fn the_time_of_a_publish_counts_once() {
    let kafka = "\
services:
  web: {image: example/web, environment: {KAFKA_BOOTSTRAP_SERVERS: 'kafka:9092'}}
  mailer: {image: example/mailer, environment: {KAFKA_BOOTSTRAP_SERVERS: 'kafka:9092'}}
  kafka: {image: 'apache/kafka:4.0.0'}";
    // Shorter than Kafka's linger, longer than it, and outlasting the request.
    for publish_ms in [2, 8, 20, 40] {
        for others in ["", "compose.yaml"] {
            let traces = publishing(publish_ms);
            let dir = folder(&[("traces.json", &traces), ("compose.yaml", kafka)]);
            let import = format!("import traces.json --time 0steps --out m.yaml {others}");
            stormglass(dir.path(), import.trim(), 4);
            let run = json_of(&dir, "run m.yaml --as-assumed");
            let latency = run["metrics"]["work.latency.p50"]["mean"].as_f64().unwrap();
            let model = read(&dir, "m.yaml");
            assert!(
                (29.0..32.0).contains(&latency),
                "{publish_ms} ms: {latency}\n{model}"
            );
        }
    }
}
