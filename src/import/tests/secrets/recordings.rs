//! Secrets in the attributes of spans, the labels of metrics and the requests of load tests.

use super::{leak, said};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Passwords that only their place gives away.
const PASSWORDS: [&str; 4] = ["marmalade", "Tr0ub4dor&3", "xy/zzy@plugh", "4815162342"];

/// Values that are secrets wherever they are.
const TOKENS: [&str; 9] = [
    "Zk3_FAKE-wombat_x9QpLm2Vw7Rt",
    "7c9e6679-7425-40de-944b-e07fc1f90ae7",
    "9f86d081884c7d659a2feaa0c55ad015",
    "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm5hIn0.dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk",
    "QWKZXHVBNJTRPLMDYFGC",
    "xKqPzWvRmTgHbNcJdLfY",
    "gwendolyn.oakes@gmx.org",
    "4111111111111111",
    "+49-151-23456789",
];

/// Texts with a password at `§`.
const WITH_PASSWORD: [&str; 14] = [
    "https://bob:§@pay.example.com/v1",
    "GET https://bob:§@pay.example.com/v1",
    "postgres://app:§@db/shop",
    "app:§@tcp(db:3306)/shop",
    "Server=db;User Id=app;Password=§",
    "/login?user=bob&pw=§",
    "/callback#access=§",
    "SELECT * FROM users WHERE pw='§'",
    "INSERT INTO users VALUES (\"bob\", \"§\")",
    "ALTER USER app IDENTIFIED BY '§'",
    "AUTH §",
    "SETEX session:7 60 §",
    "users.find {\"pw\": \"§\"}",
    "login password: §",
];

/// Texts with a token at `§`.
const WITH_TOKEN: [&str; 6] = [
    "§",
    "/files/§/download",
    "GET /hooks/§",
    "/cart;jsessionid=§",
    "send to §",
    "reply.§",
];

/// Each text with a secret in it, and that secret.
fn marked() -> Vec<(String, &'static str)> {
    let with = |texts: &'static [&str], secrets: &'static [&'static str]| {
        let fill = move |text: &'static &str| {
            (secrets.iter()).map(move |secret| (text.replace('§', secret), *secret))
        };
        texts.iter().flat_map(fill)
    };
    let in_paths = [
        ("/reset/hunter22", "hunter22"),
        ("/users/gwendolyn.oakes/orders", "gwendolyn.oakes"),
        ("/u/gwendolyn%40gmx.org", "gwendolyn"),
        ("/coupons/WINTER25", "WINTER25"),
        ("/s/xKqPz8Wv", "xKqPz8Wv"),
    ];
    let all = with(&WITH_PASSWORD, &PASSWORDS).chain(with(&WITH_TOKEN, &TOKENS));
    all.chain(in_paths.map(|(text, secret)| (text.to_owned(), secret)))
        .collect()
}

/// Imports a file with all texts for each place, and fails with all that comes through.
fn assert_no_leak(places: &str, file: impl Fn(&str, &[&str]) -> String) {
    let marked = marked();
    let mut leaks = BTreeSet::new();
    // The import of metrics joins routes beyond 30.
    for (place, some) in places
        .split_whitespace()
        .flat_map(|place| marked.chunks(28).map(move |some| (place, some)))
    {
        let texts = Vec::from_iter(some.iter().map(|(text, _)| &**text));
        let said = said(&[("recording", &file(place, &texts))]);
        assert!(said.contains("plainly"), "{place} is not read:\n{said}");
        let secrets = BTreeSet::from_iter(some.iter().map(|(_, secret)| *secret));
        let found = secrets.into_iter().filter_map(|secret| leak(&said, secret));
        leaks.extend(found.map(|line| format!("{place}: {line}")));
    }
    assert!(leaks.is_empty(), "{leaks:#?}");
}

/// Traces of Zipkin in which each text is at one place of a request, of a call and of a message.
fn spans(place: &str, texts: &[&str]) -> String {
    let mut spans = Vec::new();
    for (trace, text) in (1_u64..).zip(texts) {
        for (id, kind) in (1_u64..).zip(["SERVER", "CLIENT", "PRODUCER", "CONSUMER"]) {
            let mut span = json!({
                "traceId": format!("{trace:032x}"), "id": format!("{id:016x}"), "kind": kind, "name": "GET",
                "timestamp": 1_800_000_000_000_000 + 100_000 * trace + 2_000 * id,
                "duration": if id == 1 { 9_000 } else { 1_000 },
                "localEndpoint": {"serviceName": if id == 4 { "plainly" } else { "web" }},
                "tags": {"http.request.method": "GET"},
            });
            if id > 1 {
                span["parentId"] = format!("{:016x}", if id == 4 { 3 } else { 1 }).into();
            }
            match place {
                "name" => span["name"] = json!(text),
                "remote" => span["remoteEndpoint"] = json!({"serviceName": text}),
                "service" if id < 4 => span["localEndpoint"]["serviceName"] = json!(text),
                "service" => {}
                _ => match place.strip_prefix("local:") {
                    Some(key) => span["localEndpoint"]["tags"] = json!({key: text}),
                    None => span["tags"][place] = json!(text),
                },
            }
            spans.push(span);
        }
    }
    Value::from(spans).to_string()
}

#[test]
fn none_comes_through_the_operation_of_a_span() {
    let places = "name http.route url.template http.path http.target url.path http.uri.client http.request.method \
                  db.statement db.query.text db.operation error.type user_agent.original";
    assert_no_leak(places, spans);
}

#[test]
fn none_comes_through_the_other_side_of_a_span() {
    let places = "remote peer.service server.address net.peer.name url.full http.url upstream_cluster.name db.system \
                  messaging.destination.name messaging.rabbitmq.destination.routing_key";
    assert_no_leak(places, spans);
}

#[test]
fn none_comes_through_the_owner_of_a_span() {
    let places = "service otel.scope.name local:service.namespace local:k8s.deployment.name local:k8s.node.name \
                  local:k8s.pod.name local:host.name local:service.instance.id local:telemetry.sdk.language";
    assert_no_leak(places, spans);
}

/// A response of Prometheus in which each text is the value of one label of a server's metric and of a client's.
fn series(label: &str, texts: &[&str]) -> String {
    let metrics = [
        "http_server_requests_seconds",
        "http_client_requests_seconds",
        "traces_spanmetrics_latency",
    ];
    let mut all = Vec::new();
    for (metric, text) in (metrics.iter()).flat_map(|it| texts.iter().map(move |text| (it, text))) {
        for (end, last) in [("count", "600"), ("sum", "6")] {
            let mut labels = json!({
                "__name__": format!("{metric}_{end}"), "job": "plainly", "method": "GET", "status": "200",
                "uri": "/plainly", "span_kind": "SPAN_KIND_SERVER",
            });
            labels[label] = json!(text);
            let values = json!([[1_800_000_000, "0"], [1_800_000_060, last]]);
            all.push(json!({"metric": labels, "values": values}));
        }
    }
    json!({"status": "success", "data": {"resultType": "matrix", "result": all}}).to_string()
}

#[test]
fn none_comes_through_the_label_of_a_metric() {
    let labels = "uri http_route span_name method service client_name server_address instance pod namespace exception";
    assert_no_leak(labels, series);
}

/// A minute of a load test, in which each text names a request.
fn load_test(tool: &str, texts: &[&str]) -> String {
    let header = match tool {
        "jmeter" => "timeStamp,elapsed,label,responseCode,responseMessage,success,URL\n",
        "locust" => {
            "Type,Name,Request Count,Failure Count,Median Response Time,Average Response Time,Min Response Time,Max Response Time,Requests/s,50%,95%,99%\n"
        }
        _ => "",
    };
    let requests = (0..60_u64).zip(texts.iter().chain(&["/plainly"]).cycle());
    let lines = requests.map(|(second, text)| {
        let cell = format!("\"{}\"", text.replace('"', "\"\""));
        match tool {
            "jmeter" => format!("{},9,{cell},200,{cell},true,{cell}\n", 1_800_000_000_000 + 1000 * second),
            "locust" if second > texts.len() as u64 => String::new(),
            "locust" => format!("GET,{cell},600,0,9,9,8,20,10,9,12,15\n"),
            _ => {
                let tags = json!({"name": text, "url": text, "group": text, "method": "GET", "status": "200"});
                let data = json!({"time": format!("2027-01-05T10:00:{second:02}Z"), "value": 9, "tags": tags});
                format!("{}\n", json!({"metric": "http_req_duration", "type": "Point", "data": data}))
            }
        }
    });
    header.to_owned() + &String::from_iter(lines)
}

#[test]
fn none_comes_through_the_request_of_a_load_test() {
    assert_no_leak("k6 jmeter locust", load_test);
}

/// Routes as frameworks and well-known interfaces have them.
const ROUTES: &str = "/api/v1/orders /api/v2/orders /api/v1beta1/orders /api/v1.2.3/status /oauth2/token /oauth2/authorize \
    /auth/2fa/verify /password/reset /password/forgotPassword /token/refresh /users/me /users/search /s3/upload /i18n/en-US \
    /hash/sha256 /hash/sha512 /getUserV2 /ListS3Buckets /k8s/namespaces /api/chat.postMessage /wp-login.php \
    /bestellungen/uebersicht /yonghu/denglu /v1/images:annotate /exportCSV /top100 /shop.v1.CartService/GetCart";

#[test]
fn routes_stay_apart_and_keep_their_words() {
    let routes = Vec::from_iter(ROUTES.split(' '));
    for file in [
        spans("url.path", &routes),
        series("uri", &routes),
        load_test("k6", &routes),
    ] {
        let said = said(&[("recording", &file)]);
        let lost = routes.iter().filter(|route| !said.contains(**route));
        assert_eq!(Vec::from_iter(lost), [&""; 0], "{said}");
    }
}

#[test]
fn what_is_around_a_secret_tells_operations_and_services_apart() {
    let operations = [
        "/bot123456:AAH-x9QpLm2Vw7RtZk3/sendMessage",
        "/bot123456:AAH-x9QpLm2Vw7RtZk3/getUpdates",
        "/cart;jsessionid=0123abcdef/items",
        "/invoices/20270105.pdf",
        "/invoices/20270105.json",
        "SELECT \"users\".* FROM \"users\" WHERE id = 7",
        "SELECT \"orders\".* FROM \"orders\" WHERE id = 7",
        "HGET cart:7 total",
        "HGET session:7 user",
    ];
    let text = said(&[("traces.json", &spans("name", &operations))]);
    let model = model::read(text.split("\n[").next().unwrap(), "m.yaml", &(), &[]);
    let services = model.unwrap().model.services;
    let web = services.iter().find(|it| it.name == "web").unwrap();
    assert_eq!(web.endpoints.len(), operations.len(), "{text}");

    let hosts = [
        "x9qplm2vw7rtzk3hb6jd.example.com",
        "b7tq4zmx2kfw9hnc5rvg.example.com",
    ];
    let text = said(&[("traces.json", &spans("server.address", &hosts))]);
    let model = model::read(text.split("\n[").next().unwrap(), "m.yaml", &(), &[]);
    assert_eq!(model.unwrap().model.services.len(), 2 + hosts.len());
}
