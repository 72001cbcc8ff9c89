//! Traces in each format must lead to the handlers that caused them. The spans are invented; their structure
//! follows the descriptions of the formats.

use crate::common::{imported, route_in};

/// Spans of one trace as OTLP/JSON: id, parent, service, name, kind, start and end in milliseconds.
type Made = (u32, u32, &'static str, &'static str, u8, u64, u64);

fn otlp(trace: u32, spans: &[Made]) -> String {
    let batches = spans.iter().map(|(id, parent, service, name, kind, start, end)| {
        format!(
            r#"{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"{service}"}}}}]}},"scopeSpans":[{{"spans":[{{"traceId":"{trace:032x}","spanId":"{id:016x}","parentSpanId":"{parent:016x}","name":"{name}","kind":{kind},"attributes":{{"http.route":"{}"}},"startTimeUnixNano":"{}","endTimeUnixNano":"{}"}}]}}]}}"#,
            route_in(name),
            start * 1_000_000,
            end * 1_000_000,
        )
    });
    let batches: Vec<String> = batches.collect();
    format!("{{\"resourceSpans\":[{}]}}\n", batches.join(","))
}

const SERVER: u8 = 2;
const CLIENT: u8 = 3;

#[test]
fn calls_at_the_same_time_are_parallel_and_those_in_a_row_a_loop() {
    let spans = [
        (1, 0, "web", "GET /page", SERVER, 0, 100),
        (2, 1, "web", "GET", CLIENT, 10, 30),
        (3, 2, "stock", "GET /items", SERVER, 12, 28),
        (4, 1, "web", "GET", CLIENT, 11, 40),
        (5, 4, "prices", "GET /prices", SERVER, 13, 38),
        (6, 1, "web", "GET", CLIENT, 50, 60),
        (7, 6, "ads", "GET /ad", SERVER, 52, 58),
        (8, 1, "web", "GET", CLIENT, 60, 70),
        (9, 8, "ads", "GET /ad", SERVER, 62, 68),
        (10, 1, "web", "GET", CLIENT, 70, 80),
        (11, 10, "ads", "GET /ad", SERVER, 72, 78),
    ];
    let (model, notes) = imported(&[("spans.json", &otlp(1, &spans))]);
    let handler = "
      GET_page:
        - compute: 10ms  # measured: 1 request
        - parallel:
            - [{call: stock.GET_items}]
            - [{call: prices.GET_prices}]
        - compute: 10ms  # measured: 1 request
        - repeat:
            times: 3
            steps: [{call: ads.GET_ad}]
        - compute: 20ms  # measured: 1 request
";
    assert!(model.contains(handler), "{model}");
    // Each call took 4 ms longer than the work at the callee.
    assert!(
        model.contains("{from: web, to: ads, latency: 4ms}"),
        "{model}"
    );
    assert!(
        notes.contains("treated as a loop, not as retries"),
        "{notes}"
    );
}

#[test]
fn a_call_again_after_a_failure_is_a_retry() {
    let failed = r#","status":{"code":2}"#;
    let spans = [
        (1, 0, "web", "page", SERVER, 0, 50),
        (2, 1, "web", "pay", CLIENT, 0, 10),
        (3, 2, "pay", "charge", SERVER, 2, 8),
        (4, 1, "web", "pay", CLIENT, 20, 30),
        (5, 4, "pay", "charge", SERVER, 22, 28),
    ];
    let text = otlp(1, &spans);
    // The first call's span, 0 to 10 ms.
    let text = text.replacen(
        "\"endTimeUnixNano\":\"10000000\"",
        &format!("\"endTimeUnixNano\":\"10000000\"{failed}"),
        1,
    );
    let (model, _) = imported(&[("spans.json", &text)]);
    assert!(
        model.contains("- retry: {attempts: {assumed: 2,"),
        "{model}"
    );
    assert_eq!(model.matches("call: pay.charge").count(), 1, "{model}");
}

#[test]
fn a_failure_in_a_loop_is_no_retry() {
    let mut text = String::new();
    for trace in 1..=10 {
        let spans: Vec<Made> = vec![
            (1, 0, "web", "page", SERVER, 0, 50),
            (2, 1, "web", "get", CLIENT, 0, 10),
            (3, 2, "stock", "find", SERVER, 2, 8),
            (4, 1, "web", "get", CLIENT, 10, 20),
            (5, 4, "stock", "find", SERVER, 12, 18),
            (6, 1, "web", "get", CLIENT, 20, 30),
            (7, 6, "stock", "find", SERVER, 22, 28),
        ];
        let trace = otlp(trace, &spans);
        // In one request, the first of three calls fails.
        let failed = "\"endTimeUnixNano\":\"10000000\",\"status\":{\"code\":2}";
        text += &if text.is_empty() {
            trace.replacen("\"endTimeUnixNano\":\"10000000\"", failed, 1)
        } else {
            trace
        };
    }
    let (model, _) = imported(&[("spans.jsonl", &text)]);
    assert!(model.contains("times: 3"), "{model}");
    assert!(!model.contains("retry"), "{model}");
}

#[test]
fn calls_recorded_under_another_name_belong_to_the_process() {
    let zipkin = r#"[
      {"traceId":"1","id":"1","kind":"SERVER","name":"in","timestamp":1000,"duration":90000,"localEndpoint":{"serviceName":"edge"}},
      {"traceId":"1","id":"2","parentId":"1","kind":"CLIENT","name":"call","timestamp":2000,"duration":80000,"localEndpoint":{"serviceName":"edge"}},
      {"traceId":"1","id":"2","parentId":"1","kind":"SERVER","name":"main","timestamp":3000,"duration":70000,"localEndpoint":{"serviceName":"app"}},
      {"traceId":"1","id":"3","parentId":"2","kind":"CLIENT","name":"a","timestamp":4000,"duration":1000,"localEndpoint":{"serviceName":"app-client"},"remoteEndpoint":{"serviceName":"cache"}},
      {"traceId":"1","id":"4","parentId":"2","kind":"CLIENT","name":"b","timestamp":6000,"duration":1000,"localEndpoint":{"serviceName":"app-client"},"remoteEndpoint":{"serviceName":"cache"}},
      {"traceId":"1","id":"5","parentId":"1","kind":"CLIENT","name":"c","timestamp":8000,"duration":5000,"localEndpoint":{"serviceName":"app-client"},"remoteEndpoint":{"serviceName":"stock"}}
    ]"#;
    let (model, notes) = imported(&[("traces.json", zipkin)]);
    let handler = "
        - {call: cache.a}
        - {call: cache.b}
        - {call: stock.c}
";
    assert!(model.contains(handler), "{model}");
    assert!(notes.contains("app-client: only calls others"), "{notes}");
}

/// A service with a fifth of a core may work 20 ms in each period of 100 ms. A request costs it 5 ms, of which its span
/// shows one, so that every fifth call waits for the next period.
#[test]
fn throttled_calls_reveal_the_cpu_limit() {
    let mut text = String::new();
    for trace in 1..=12 {
        let begin = u64::from(trace) * 1000;
        let mut spans: Vec<Made> = vec![(1, 0, "web", "page", SERVER, begin, begin + 300)];
        let (mut now, mut used) = (begin, 0);
        for call in 1..=10 {
            // The way takes 1 ms in each direction.
            let mut worked = now + 1;
            if used == 20 {
                (worked, used) = (worked.next_multiple_of(100), 0);
            }
            (worked, used) = (worked + 5, used + 5);
            spans.push((2 * call, 1, "web", "get", CLIENT, now, worked + 1));
            spans.push((
                2 * call + 1,
                2 * call,
                "rates",
                "find",
                SERVER,
                worked - 2,
                worked - 1,
            ));
            now = worked + 1;
        }
        text += &otlp(trace, &spans);
    }
    let (model, notes) = imported(&[("spans.jsonl", &text)]);
    for line in [
        "cores: 0.2  # measured",
        "quota: {period: 100ms}",
        "- compute: 4ms  # measured",
        "- compute: 1ms  # measured",
        "{from: web, to: rates, latency: 2ms}",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
    assert!(notes.contains("rates: a CPU limit throttles it"), "{notes}");
    // The same limit in a manifest changes nothing; of another service's time, the share of CPU is unknown.
    let deployment = |name: &str| {
        format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {{spec: {{containers: \
             [{{image: a, resources: {{limits: {{cpu: 200m}}}}}}]}}}}}}\n"
        )
    };
    let manifests = deployment("web") + &deployment("rates");
    let (both, _) = imported(&[("spans.jsonl", &text), ("k8s.yaml", &manifests)]);
    assert_eq!(both.matches("cores: 0.2  # declared").count(), 2, "{both}");
    assert_eq!(both.matches("cpu_share: {assumed: ").count(), 1, "{both}");
}

#[test]
fn every_encoding_is_read() {
    let text = otlp(1, &[(1, 0, "café", "page", SERVER, 0, 50)]);
    let wanted = crate::common::imported_bytes("spans.json", text.as_bytes());
    assert!(wanted.contains("  cafe:  # café\n"), "{wanted}");
    let marked = [b"\xef\xbb\xbf", text.as_bytes()].concat();
    let explained = [b"// exported\n/* today */ ", text.as_bytes()].concat();
    let utf16 = |order: fn(u16) -> [u8; 2]| -> Vec<u8> {
        "\u{feff}"
            .encode_utf16()
            .chain(text.encode_utf16())
            .flat_map(order)
            .collect()
    };
    for bytes in [
        marked,
        explained,
        utf16(u16::to_le_bytes),
        utf16(u16::to_be_bytes),
    ] {
        assert_eq!(crate::common::imported_bytes("spans.json", &bytes), wanted);
    }
}

#[test]
fn kinds_of_request_behind_one_name_are_endpoints_of_their_own() {
    let mut text = String::new();
    for trace in 1..=6 {
        let callee = if trace % 3 == 0 { "cart" } else { "search" };
        let spans = [
            (1, 0, "web", "page", SERVER, 0, 30),
            (2, 1, "web", "call", CLIENT, 5, 15),
            (3, 2, callee, "get", SERVER, 6, 14),
        ];
        text += &otlp(trace, &spans);
    }
    let (model, _) = imported(&[("lines.jsonl", &text)]);
    assert!(
        model.contains("page_get:") && model.contains("page_get_2:"),
        "{model}"
    );
    assert!(
        model.contains("target: web.page_get\n") && model.contains("target: web.page_get_2\n"),
        "{model}"
    );
}

#[test]
fn zipkin_and_jaeger_say_the_same() {
    let zipkin = r#"[
      {"traceId":"a1","id":"a1","kind":"SERVER","name":"get","timestamp":1000,"duration":9000,"localEndpoint":{"serviceName":"web"},"tags":{"http.route":"/orders"}},
      {"traceId":"a1","id":"b2","parentId":"a1","kind":"CLIENT","name":"get","timestamp":2000,"duration":4000,"localEndpoint":{"serviceName":"web"}},
      {"traceId":"a1","id":"b2","parentId":"a1","kind":"SERVER","name":"find","timestamp":3000,"duration":2000,"localEndpoint":{"serviceName":"orders"},"shared":true}
    ]"#;
    let jaeger = r#"{"data":[{"traceID":"a1","spans":[
      {"traceID":"a1","spanID":"a1","operationName":"get","references":[],"startTime":1000,"duration":9000,"tags":[{"key":"span.kind","value":"server"},{"key":"http.route","value":"/orders"}],"processID":"p1"},
      {"traceID":"a1","spanID":"b2","operationName":"get","references":[{"refType":"CHILD_OF","traceID":"a1","spanID":"a1"}],"startTime":2000,"duration":4000,"tags":[{"key":"span.kind","value":"client"}],"processID":"p1"},
      {"traceID":"a1","spanID":"c3","operationName":"find","references":[{"refType":"CHILD_OF","traceID":"a1","spanID":"b2"}],"startTime":3000,"duration":2000,"tags":[{"key":"span.kind","value":"server"}],"processID":"p2"}
    ],"processes":{"p1":{"serviceName":"web"},"p2":{"serviceName":"orders"}}}]}"#;
    let [(zipkin, _), (jaeger, _)] =
        [zipkin, jaeger].map(|text| imported(&[("traces.json", text)]));
    assert_eq!(zipkin, jaeger);
    for line in [
        "get_orders:",
        "compute: 1ms  # measured: 1 request\n        - {call: orders.find}\n        - compute: 4ms",
        "compute: 2ms",
        "latency: 2ms",
    ] {
        assert!(zipkin.contains(line), "{line} is missing:\n{zipkin}");
    }
}

/// By their names, both are programs that make load.
#[test]
fn a_load_generator_that_is_called_is_a_service() {
    let spans = r#"[
        {"traceId": "1", "id": "1", "kind": "CLIENT", "name": "buy", "timestamp": 1000, "duration": 9000, "localEndpoint": {"serviceName": "k6"}},
        {"traceId": "1", "id": "2", "parentId": "1", "kind": "SERVER", "name": "buy", "timestamp": 2000, "duration": 6000, "localEndpoint": {"serviceName": "shop"}},
        {"traceId": "1", "id": "3", "parentId": "2", "kind": "CLIENT", "name": "save", "timestamp": 3000, "duration": 900, "localEndpoint": {"serviceName": "shop"}, "remoteEndpoint": {"serviceName": "k6-results"}}
    ]"#;
    let (model, _) = imported(&[("spans.json", spans)]);
    assert!(model.contains("  k6-results:\n"), "{model}");
    assert!(!model.contains("  k6:\n"), "{model}");
}

#[test]
fn messages_become_a_queue() {
    let spans = r#"[
      {"traceId":"1","id":"1","kind":"SERVER","name":"order","timestamp":1000,"duration":5000,"localEndpoint":{"serviceName":"shop"}},
      {"traceId":"1","id":"2","parentId":"1","kind":"PRODUCER","name":"send","timestamp":2000,"duration":100,"localEndpoint":{"serviceName":"shop"},"tags":{"kafka.topic":"orders"}},
      {"traceId":"1","id":"3","parentId":"2","kind":"CONSUMER","name":"ship","timestamp":900000,"duration":7000,"localEndpoint":{"serviceName":"stock"},"tags":{"kafka.topic":"orders"}}
    ]"#;
    let (model, _) = imported(&[("traces.json", spans)]);
    assert!(model.contains("- publish: orders"), "{model}");
    assert!(model.contains("orders: {consumer: stock.ship}"), "{model}");
}

#[test]
fn a_broken_file_is_refused_with_its_line() {
    let text =
        "{\"resourceSpans\": [\n{\"scopeSpans\": [{\"spans\": [{\"traceId\": \"zz\"}]}]}]}\n";
    let error = crate::common::refused(&[("spans.json", text)]);
    assert!(
        error.starts_with("spans.json:2: the ID of a span or a trace is neither"),
        "{error}"
    );
    let error = crate::common::refused(&[("spans.json", &format!("// exported\n{text}"))]);
    assert!(
        error.starts_with("spans.json:3: the ID of a span or a trace is neither"),
        "{error}"
    );
    let error = crate::common::refused(&[("spans.json", "{\"resourceSpans\": [\n{\"a\": 1},\n")]);
    assert!(error.starts_with("spans.json:"), "{error}");
}

#[test]
fn what_spans_cannot_tell_is_listed() {
    let spans = [
        (1, 0, "telemetrygen", "page", SERVER, 0, 50),
        (2, 1, "telemetrygen", "async mail", 1, 5, 45),
        (3, 1, "telemetrygen", "get", CLIENT, 10, 20),
        (4, 3, "stock", "stock.shop.svc:80/*", SERVER, 11, 19),
    ];
    let (_, notes) = imported(&[("spans.json", &otlp(1, &spans))]);
    for note in [
        "spans: come from a trace generator",
        "telemetrygen: `async mail` looks like background work",
        "stock: have spans that are named after a host and a port",
        "spans: 4 begin at a whole millisecond",
    ] {
        assert!(notes.contains(note), "{note} is missing:\n{notes}");
    }
}
