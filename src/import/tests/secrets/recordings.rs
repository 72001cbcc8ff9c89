//! Secrets in the attributes of spans, the labels of metrics and the requests of load tests.

use super::{endpoints, leak, requests, said, series, span};
use crate::common::has;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Passwords that only their place gives away.
const PASSWORDS: [&str; 4] = ["marmalade", "Tr0ub4dor&3", "xy/zzy@plugh", "4815162342"];

/// Addresses with a password at `§`, which not even a declared name keeps.
const ADDRESSES: [&str; 7] = [
    "https://bob:§@pay.example.com/v1",
    "GET https://bob:§@pay.example.com/v1",
    "postgres://app:§@db/shop",
    "app:§@tcp(db:3306)/shop",
    "Server=db;User Id=app;Password=§",
    "/login?user=bob&pw=§",
    "/callback#access=§",
];

/// Statements and commands with a value at `§`: the store, the text, and the name that is left.
#[rustfmt::skip]
const STATEMENTS: [(&str, &str, &str); 20] = [
    ("mysql", "SELECT * FROM users WHERE pin IN (§)", "SELECT_users"),
    ("mysql", "SELECT id FROM `shop`.`users` WHERE mail <> \"§\"", "SELECT_shop_users"),
    ("mysql", "INSERT INTO t(a,b)VALUES(§,x)", "INSERT_t"),
    ("mysql", "SELECT 'it\\'s from §' FROM t", "SELECT"),
    ("mysql", "SELECT \"a\\\" from § \" FROM t", "SELECT"),
    ("mysql", "SELECT substring(a FROM \"§\") FROM notes", "SELECT_notes"),
    ("mysql", "SELECT a IS DISTINCT FROM \"§\" FROM notes", "SELECT_notes"),
    ("postgresql", "SELECT \"orders\".* FROM \"orders\" WHERE a='§'", "SELECT_orders"),
    ("postgresql", "SELECT $a$ from § $a$", "SELECT"),
    ("postgresql", "/* § */ DELETE -- from §\nFROM carts", "DELETE_carts"),
    ("postgresql", "ALTER USER app PASSWORD '§'", "ALTER"),
    ("mssql", "UPDATE [dbo].[users] SET pw=N'§'", "UPDATE_dbo_users"),
    ("cassandra", "INSERT INTO ks.events JSON '{\"a\": \"§\"}'", "INSERT_ks_events"),
    ("redis", "GET §", "GET"),
    ("redis", "HGET §:7 total", "HGET"),
    ("redis", "auth §", "auth"),
    ("redis", "JSON.SET § . 1", "JSON_SET"),
    ("memcached", "delete §", "delete"),
    ("mongodb", "users.find {\"pw\": \"§\"}", "users_find"),
    ("mongodb", "db.users.find({pw:§})", "db_users_find"),
];

/// Values that no programmer has chosen, even if all requests have the same.
const TOKENS: [&str; 8] = [
    "Zk3_FAKE-wombat_x9QpLm2Vw7Rt",
    "7c9e6679-7425-40de-944b-e07fc1f90ae7",
    "9f86d081884c7d659a2feaa0c55ad015",
    "QWKZXHVBNJTRPLMDYFGC",
    "xKqPzWvRmTgHbNcJdLfY",
    "gwendolyn.oakes@gmx.org",
    "4111111111111111",
    "+49-151-23456789",
];

/// The places of raw paths: attributes of spans, labels of metrics, and load generators.
const OF_PATHS: &str =
    "name url.path http.target http.path label:path label:http_target label:url k6 jmeter locust";

/// A file with so many requests for each text.
fn recording(place: &str, texts: &[&str], each: u32) -> String {
    match (place, place.strip_prefix("label:")) {
        (_, Some(label)) => series(label, texts, each),
        ("k6" | "jmeter" | "locust", _) => load_test(place, texts, each),
        _ => requests(place, &texts.repeat(each as usize)),
    }
}

/// A load test with a request in each second. It lasts at least a minute.
fn load_test(tool: &str, texts: &[&str], each: u32) -> String {
    let mut file = String::from(match tool {
        "jmeter" => "timeStamp,elapsed,label,responseCode,responseMessage,success,URL\n",
        "locust" => {
            "Type,Name,Request Count,Failure Count,Median Response Time,Average Response Time,Min Response Time,Max Response Time,Requests/s,50%,95%,99%\n"
        }
        _ => "",
    });
    let mut all = texts.repeat(if tool == "locust" { 1 } else { each as usize });
    all.extend(["/plainly"; 60]);
    for (second, text) in (0_u64..).zip(all) {
        let cell = format!("\"{}\"", text.replace('"', "\"\""));
        let ms = 1_800_000_000_000 + 1000 * second;
        file += &match tool {
            "jmeter" => format!("{ms},9,{cell},200,{cell},true,{cell}\n"),
            "locust" => format!("GET,{cell},{each},0,9,9,8,20,10,9,12,15\n"),
            _ => {
                let tags = json!({"name": text, "url": text, "group": text, "method": "GET", "status": "200"});
                let time = format!("2027-01-05T10:{:02}:{:02}Z", second / 60, second % 60);
                let data = json!({"time": time, "value": 9, "tags": tags});
                let point = json!({"metric": "http_req_duration", "type": "Point", "data": data});
                format!("{point}\n")
            }
        };
    }
    file
}

/// Each of the texts with each of the secrets at its `§`.
fn filled(texts: &[&str], secrets: &[&str]) -> Vec<String> {
    let mut all = Vec::new();
    for text in texts {
        all.extend(secrets.iter().map(|secret| text.replace('§', secret)));
    }
    all
}

fn borrowed(texts: &[String]) -> Vec<&str> {
    texts.iter().map(String::as_str).collect()
}

/// Imports a file for each place, and fails with all that comes through.
#[track_caller]
fn assert_no_leak(places: &str, secrets: &[&str], file: impl Fn(&str) -> String) {
    let mut leaks = BTreeSet::new();
    for place in places.split_whitespace() {
        let said = said(&[("recording", &file(place))]);
        let is_read = said.contains("services:") || said.contains("plainly");
        assert!(is_read, "{place} is not read:\n{said}");
        let found = secrets.iter().filter_map(|secret| leak(&said, secret));
        leaks.extend(found.map(|line| format!("{place}: {line}")));
    }
    assert!(leaks.is_empty(), "{leaks:#?}");
}

/// Traces in which each text is at one place of a request, of a call and of a message.
fn spans(place: &str, texts: &[&str]) -> String {
    let mut spans = Vec::new();
    for (trace, text) in (1..).zip(texts) {
        for (id, kind) in (1..).zip(["SERVER", "CLIENT", "PRODUCER", "CONSUMER"]) {
            let mut span = span(trace, id, kind, "GET", json!({"http.method": "GET"}));
            if kind == "CONSUMER" {
                span["parentId"] = format!("{:016x}", 3).into();
                span["localEndpoint"]["serviceName"] = "worker".into();
            }
            match (place, place.strip_prefix("local:")) {
                (_, Some(key)) => span["localEndpoint"]["tags"] = json!({key: text}),
                ("name", _) => span["name"] = json!(text),
                ("remote", _) => span["remoteEndpoint"] = json!({"serviceName": text}),
                ("service", _) => span["localEndpoint"]["serviceName"] = json!(text),
                _ => span["tags"][place] = json!(text),
            }
            spans.push(span);
        }
    }
    Value::from(spans).to_string()
}

#[test]
fn no_login_or_query_comes_through_a_span() {
    let places = "name http.route url.template http.path http.target url.path http.uri.client http.request.method \
                  db.statement db.operation error.type user_agent.original remote peer.service server.address \
                  url.full upstream_cluster.name db.system messaging.destination.name service otel.scope.name \
                  local:service.namespace local:k8s.deployment.name local:k8s.node.name local:host.name \
                  local:service.instance.id local:telemetry.sdk.language";
    let texts = filled(&ADDRESSES, &PASSWORDS);
    assert_no_leak(places, &PASSWORDS, |place| spans(place, &borrowed(&texts)));
}

#[test]
fn no_login_or_query_comes_through_a_metric_or_a_load_test() {
    let places = "label:uri label:http_route label:path label:span_name label:method label:service label:instance \
                  label:pod label:namespace label:exception k6 jmeter locust";
    let texts = filled(&ADDRESSES, &PASSWORDS);
    assert_no_leak(places, &PASSWORDS, |place| {
        recording(place, &borrowed(&texts), 6)
    });
}

/// A request that makes one call, whose span has this name and these attributes.
fn call(name: &str, tags: Value) -> String {
    let request = span(1, 1, "SERVER", "get", json!({}));
    json!([request, span(1, 2, "CLIENT", name, tags)]).to_string()
}

#[test]
fn a_statement_leaves_its_verb_and_its_table() {
    for (store, statement, expected) in STATEMENTS {
        for secret in ["marmalade", "48151"] {
            let traces = call(&statement.replace('§', secret), json!({"db.system": store}));
            let files = [("t.json", &*traces)];
            assert_eq!(endpoints(&files, store), [expected], "{statement}");
            assert_eq!(leak(&said(&files), secret), None);
        }
    }
}

#[test]
fn a_statement_is_known_without_attributes() {
    for statement in [
        "SELECT * FROM users WHERE pin IN (marmalade)",
        "select a from users where b like \"marmalade\"",
        "SETEX marmalade 60 marmalade",
        "GET marmalade",
        "AUTH marmalade",
        "users.find {\"pw\": \"marmalade\"}",
    ] {
        let said = said(&[("t.json", &call(statement, json!({})))]);
        assert_eq!(leak(&said, "marmalade"), None, "{statement}");
    }
}

#[test]
fn the_name_of_a_table_or_a_collection_stays() {
    for (store, name, expected) in [
        ("postgresql", "SELECT shop.users", "SELECT_shop_users"),
        ("postgresql", "pg.query:SELECT shop", "pg_query_SELECT_shop"),
        ("postgresql", "query SELECT a FROM b", "query_SELECT_b"),
        ("postgresql", "pg.query:BEGIN shop", "pg_query_BEGIN_shop"),
        ("mongodb", "find shop.users", "find_shop_users"),
    ] {
        let traces = call(name, json!({"db.system": store}));
        assert_eq!(endpoints(&[("t.json", &traces)], store), [expected]);
    }
    let tags =
        json!({"db.system": "mssql", "db.statement": "SELECT a FROM [Sales 2024] WHERE b = 1"});
    let traces = call("SELECT Sales 2024", tags);
    assert_eq!(
        endpoints(&[("t.json", &traces)], "mssql"),
        ["SELECT_Sales_2024"]
    );
}

#[test]
fn no_token_comes_through_a_path_however_often_it_is_asked_for() {
    let paths = [
        "/files/§/download",
        "https://web/hooks/§",
        "/cart;jsessionid=§",
    ];
    let texts = filled(&paths, &TOKENS);
    assert_no_leak(OF_PATHS, &TOKENS, |place| {
        recording(place, &borrowed(&texts), 6)
    });
}

#[test]
fn no_word_comes_through_a_path_with_too_few_requests() {
    let paths = ["/users/gwendolyn", "/hooks/maple-trumpet-glacier"];
    let secrets = ["gwendolyn", "maple-trumpet-glacier"];
    assert_no_leak(OF_PATHS, &secrets, |place| recording(place, &paths, 2));
}

/// The paths of 26 users, and two routes.
fn paths_of_users() -> Vec<String> {
    let users = ('a'..='z').map(|letter| format!("/users/gwendolyn{letter}/orders"));
    let routes = ["/api/1.0/export", "/api/2.0/export"].map(str::to_owned);
    users.chain(routes).collect()
}

#[test]
fn no_word_comes_through_a_path_where_many_different_ones_stand() {
    let paths = paths_of_users();
    assert_no_leak(OF_PATHS, &["gwendolyn"], |place| {
        recording(place, &borrowed(&paths), 6)
    });
}

#[test]
fn the_other_segments_stay_and_a_note_names_the_paths_that_became_one() {
    let paths = paths_of_users();
    for place in OF_PATHS.split(' ') {
        let said = said(&[("recording", &recording(place, &borrowed(&paths), 6))]);
        let said = said.replace(":id", "*");
        has(&said, &["/api/1.0/export", "/api/2.0/export"]);
        let mut notes = said.lines().filter(|line| line.contains("differ only in"));
        assert!(
            notes.any(|note| note.contains("/users/*/orders")),
            "{place}:\n{said}"
        );
    }
}

#[test]
fn a_probe_is_known_by_a_single_request() {
    let traces = requests("url.path", &["/healthz", "/orders"]);
    assert_eq!(endpoints(&[("t.json", &traces)], "web"), ["GET"]);
}
