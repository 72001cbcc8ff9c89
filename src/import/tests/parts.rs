//! What clients and instrumentations report in their own ways: spans in parts, calls under another name, failures of
//! stores without spans. The spans are invented; they look as libraries write them.

use crate::common::{imported, refused};

/// A span in Zipkin's format: id, parent, kind, service, name, start and duration in milliseconds, and further keys.
type Made = (
    u32,
    u32,
    &'static str,
    &'static str,
    &'static str,
    u64,
    u64,
    &'static str,
);

const PAGE: &str = r#","tags":{"http.route":"/page"}"#;

fn zipkin(traces: &[&[Made]]) -> String {
    let mut all = Vec::new();
    for (trace, spans) in (1..).zip(traces) {
        for (id, parent, kind, service, name, start, duration, more) in *spans {
            all.push(format!(
                r#"{{"traceId":"{trace:x}","id":"{id:x}","parentId":"{parent:x}","kind":"{kind}","name":"{name}","timestamp":{},"duration":{},"localEndpoint":{{"serviceName":"{service}"}}{more}}}"#,
                1_000_000 * trace + 1_000 * start + 77,
                1_000 * duration,
            ));
        }
    }
    format!("[{}]", all.join(",\n"))
}

#[test]
fn an_endpoint_that_others_call_stays_one() {
    let outside: &[Made] = &[
        (1, 0, "SERVER", "shop", "GET /page", 0, 50, PAGE),
        (2, 1, "CLIENT", "shop", "a", 10, 10, ""),
        (3, 2, "SERVER", "stock", "find", 11, 8, ""),
    ];
    let inside: &[Made] = &[
        (1, 0, "SERVER", "edge", "GET /", 0, 90, ""),
        (2, 1, "CLIENT", "edge", "a", 10, 60, ""),
        (3, 2, "SERVER", "shop", "GET /page", 12, 50, PAGE),
    ];
    // `imported` fails if the call names an endpoint that is not there.
    let (model, _) = imported(&[("traces.json", &zipkin(&[outside, outside, inside]))]);
    assert!(model.contains("call: shop.GET_page}"), "{model}");
    assert!(model.contains("target: shop.GET_page\n"), "{model}");
}

#[test]
fn failures_of_a_database_are_its_own() {
    let tags = r#","tags":{"db.system":"mysql"}"#;
    let failed = r#","tags":{"db.system":"mysql","error":"deadlock"}"#;
    let request = |more| -> [Made; 2] {
        [
            (
                1,
                0,
                "SERVER",
                "shop",
                "order",
                0,
                50,
                if more == failed {
                    r#","tags":{"error":"500"}"#
                } else {
                    ""
                },
            ),
            (2, 1, "CLIENT", "shop", "insert", 10, 10, more),
        ]
    };
    let traces = [request(tags), request(tags), request(tags), request(failed)];
    let traces = traces.each_ref().map(<[Made; 2]>::as_slice);
    let (model, _) = imported(&[("traces.json", &zipkin(&traces))]);
    let store = "
      insert:
        - compute: 10ms  # measured: 4 requests
        - fail: 25%  # measured: 4 requests
";
    assert!(model.contains(store), "{model}");
    assert_eq!(model.matches("fail:").count(), 1, "{model}");
}

#[test]
fn a_repeated_call_in_a_loop_is_a_retry() {
    let spans: &[Made] = &[
        (1, 0, "SERVER", "cars", "find", 0, 50, ""),
        (
            2,
            1,
            "CLIENT",
            "redis",
            "get",
            0,
            5,
            r#","tags":{"car":"1"}"#,
        ),
        (
            3,
            1,
            "CLIENT",
            "redis",
            "get",
            5,
            5,
            r#","tags":{"car":"2","error":"timeout"}"#,
        ),
        (
            4,
            1,
            "CLIENT",
            "redis",
            "get",
            10,
            5,
            r#","tags":{"car":"2"}"#,
        ),
        (
            5,
            1,
            "CLIENT",
            "redis",
            "get",
            15,
            5,
            r#","tags":{"car":"3"}"#,
        ),
    ];
    let (model, _) = imported(&[("traces.json", &zipkin(&[spans]))]);
    assert!(
        model.contains("- retry: {attempts: {assumed: 2,"),
        "{model}"
    );
    // Three cars. The calls are recorded under the name of what they call.
    let handler = "
        - repeat:
            times: 3
            steps: [{call: redis.get, policy: to-redis}]
";
    assert!(model.contains(handler), "{model}");
}

#[test]
fn a_database_may_have_the_name_of_its_service() {
    let spans: &[Made] = &[
        (1, 0, "SERVER", "accounts", "login", 0, 50, ""),
        (
            2,
            1,
            "CLIENT",
            "accounts",
            "select",
            10,
            20,
            r#","remoteEndpoint":{"serviceName":"accounts"}"#,
        ),
    ];
    let (model, _) = imported(&[("traces.json", &zipkin(&[spans]))]);
    assert!(model.contains("- {call: accounts-store.select}"), "{model}");
}

#[test]
fn a_client_without_a_known_caller_does_not_call_itself() {
    let spans: &[Made] = &[
        (1, 0, "SERVER", "edge", "page", 0, 50, ""),
        (3, 9, "CLIENT", "transfer", "post", 10, 20, ""),
    ];
    let (model, _) = imported(&[("traces.json", &zipkin(&[spans]))]);
    assert!(model.contains("call: outside.post"), "{model}");
}

#[test]
fn a_span_may_come_in_parts() {
    let spans = zipkin(&[&[
        (1, 0, "SERVER", "shop", "page", 0, 50, ""),
        (2, 1, "CLIENT", "shop", "get", 10, 20, ""),
        (2, 1, "SERVER", "stock", "find", 12, 16, r#","shared":true"#),
    ]]);
    // One part of the server's span, and a call whose end was never seen.
    let parts = r#",
{"traceId":"1","id":"2","parentId":"1","name":"find","localEndpoint":{"serviceName":"stock"}},
{"traceId":"1","id":"3","parentId":"1","kind":"CLIENT","name":"get","timestamp":1012000,"localEndpoint":{"serviceName":"shop"}}]"#;
    let spans = spans.replace("}]", "}") + parts;
    let (model, notes) = imported(&[("traces.json", &spans)]);
    assert!(
        model.contains("- compute: 16ms  # measured: 1 request"),
        "{model}"
    );
    assert_eq!(model.matches("call:").count(), 1, "{model}");
    assert!(
        notes.contains("neither an end nor a span of the callee"),
        "{notes}"
    );
}

#[test]
fn a_request_after_a_redirect_is_one_of_its_own() {
    let spans: &[Made] = &[
        (1, 0, "SERVER", "login", "GET /", 0, 5, ""),
        (2, 1, "CLIENT", "login", "redirect", 4, 0, ""),
        (3, 2, "SERVER", "shop", "GET /page", 300, 40, PAGE),
    ];
    let (model, notes) = imported(&[("traces.json", &zipkin(&[spans]))]);
    assert!(!model.contains("call: shop"), "{model}");
    assert!(model.contains("target: shop.GET_page"), "{model}");
    assert!(notes.contains("follows a redirect"), "{notes}");
}

#[test]
fn times_too_short_to_measure_make_a_distribution() {
    let mut traces = Vec::new();
    for trace in 0..40 {
        // Half of the answers come within the microsecond of the call.
        let way = if trace % 2 == 0 { 0 } else { 5 + trace };
        traces.push([
            (1, 0, "SERVER", "shop", "page", 0, 90, ""),
            (2, 1, "CLIENT", "shop", "get", 0, 20 + way, ""),
            (3, 2, "SERVER", "stock", "find", 0, 20, ""),
        ]);
    }
    let traces: Vec<&[Made]> = traces.iter().map(<[Made; 3]>::as_slice).collect();
    // `imported` fails if the model cannot be read.
    let (model, _) = imported(&[("traces.json", &zipkin(&traces))]);
    assert!(model.contains("to: stock, latency: {mixture:"), "{model}");
}

#[test]
fn with_the_default_exchange_the_routing_key_names_the_queue() {
    let sent = r#","tags":{"messaging.system":"rabbitmq","messaging.destination":"","messaging.rabbitmq.routing_key":"orders","net.peer.name":"broker"}"#;
    let spans: &[Made] = &[
        (1, 0, "SERVER", "shop", "order", 0, 50, ""),
        (2, 1, "PRODUCER", "shop", "send", 10, 1, sent),
        (3, 2, "CONSUMER", "mail", "receive", 100, 9, sent),
    ];
    let (model, _) = imported(&[("traces.json", &zipkin(&[spans]))]);
    assert!(
        model.contains("orders: {consumer: mail.receive}"),
        "{model}"
    );
}

#[test]
fn the_first_format_of_zipkin_is_refused() {
    let old = "[\n{\"traceId\":\"1\",\"id\":\"1\",\"name\":\"get\",\n\"binaryAnnotations\":[]}]";
    let error = refused(&[("old.json", old)]);
    assert!(
        error.starts_with("old.json:3: ") && error.contains("/api/v2/traces"),
        "{error}"
    );
}

#[test]
fn parallel_calls_are_limited_to_the_thread_pool() {
    let span = |id: u32, parent: u32, service: &str, start: u32, length: u32| {
        format!(
            r#"{{"traceId":"1","id":"{id}","parentId":"{parent}","kind":"SERVER","name":"{service}","timestamp":{start}000,"duration":{length}000,"localEndpoint":{{"serviceName":"{service}"}}}}"#
        )
    };
    // Five calls of 40 ms, two at a time.
    let mut spans = vec![span(1, 0, "web", 100, 130)];
    for (number, start) in (2..).zip([100, 102, 141, 143, 182]) {
        spans.push(span(number, 1, "stock", start, 40));
    }
    let (model, _) = imported(&[("traces.json", &format!("[{}]", spans.join(",")))]);
    let steps = "
        - parallel:
            -
              - repeat:
                  times: 3
                  steps: [{call: stock.stock}]
            -
              - repeat:
                  times: 2
                  steps: [{call: stock.stock}]
";
    assert!(model.contains(steps), "{model}");
}
