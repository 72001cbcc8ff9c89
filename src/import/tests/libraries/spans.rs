//! What the spans of each language's instrumentation say about threads and pools.

use super::has;
use crate::common::imported;

/// Scope, name, kind and attributes.
type Part = (&'static str, &'static str, u8, &'static str);

const INTERNAL: u8 = 1;
const CLIENT: u8 = 3;
const SELECT: &str =
    r#""db.system":"postgresql","server.address":"db","db.statement":"SELECT id FROM items""#;

/// The model and the notes of ten requests to `web`, each with these parts in a row.
fn model(language: &str, server: &str, parts: &[Part], variables: &str) -> String {
    let mut spans = String::new();
    for trace in 1..=10_u64 {
        let request = (server, "GET /items", 2, "");
        for (id, (scope, name, kind, attributes)) in (1_u64..).zip([request].iter().chain(parts)) {
            let start = trace * 1_000_000_000 + id * 10_100_000;
            let (parent, end) = if id == 1 {
                (0, start + 100_000_000)
            } else {
                (1, start + 10_000_000)
            };
            spans += &format!(
                r#"{{"resourceSpans":[{{"resource":{{"attributes":{{"service.name":"web","telemetry.sdk.language":"{language}"}}}},
                "scopeSpans":[{{"scope":{{"name":"{scope}"}},"spans":[{{"traceId":"{trace:x}","spanId":"{id}","parentSpanId":"{parent}",
                "name":"{name}","kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end},"attributes":{{{attributes}}}}}]}}]}}]}}"#
            );
        }
    }
    let compose = format!(
        "services:\n  web: {{image: a, environment: {{{variables}}}}}\n  db: {{image: postgres}}\n"
    );
    let (model, notes) = imported(&[("spans.json", &spans), ("compose.yaml", &compose)]);
    model + &notes
}

#[test]
fn java_has_a_pool_with_and_without_a_span_for_it() {
    let (tomcat, jdbc) = ("io.opentelemetry.tomcat-10.0", "io.opentelemetry.jdbc");
    let select = (jdbc, "SELECT shop.items", CLIENT, SELECT);
    let plain = model("java", tomcat, &[select], "");
    has(
        &plain,
        &[
            "threading: blocking  # default: tomcat",
            "pools: {db: {size: {assumed: 10,",
        ],
    );
    // That span names no host, and still belongs to the statement.
    let get = (
        jdbc,
        "HikariDataSource.getConnection",
        INTERNAL,
        r#""db.system":"postgresql""#,
    );
    let seen = model("java", tomcat, &[get, select], "");
    let unseen = "no span or metric shows how long it keeps a connection";
    assert!(
        plain.contains(unseen) && !seen.contains(unseen),
        "{plain}{seen}"
    );
}

#[test]
fn all_spans_of_otelsql_are_about_one_database() {
    let scope = "github.com/XSAM/otelsql";
    let parts = [
        (scope, "sql.conn.reset_session", CLIENT, ""),
        (
            scope,
            "sql.conn.query",
            CLIENT,
            r#""db.query.text":"SELECT id FROM items""#,
        ),
        (scope, "sql.rows", CLIENT, ""),
        ("otelhttptrace", "http.getconn", CLIENT, ""),
    ];
    let model = model(
        "go",
        "go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp",
        &parts,
        "DB_MAX_OPEN_CONNS: 4",
    );
    has(
        &model,
        &[
            "threading: async",
            "{web-store: {size: 4, order: {assumed: race, or: [fifo], ",
            "to: web-store}}",
            "workers: 100  # default: PostgreSQL",
        ],
    );
    assert!(
        !model.contains("outside")
            && !model.contains("reset_session")
            && !model.contains("sql_rows"),
        "{model}"
    );
}

#[test]
fn an_event_loop_with_a_blocking_client_has_threads() {
    let of = |client| {
        model(
            "python",
            "opentelemetry.instrumentation.fastapi",
            &[(client, "SELECT", CLIENT, SELECT)],
            "",
        )
    };
    has(
        &of("opentelemetry.instrumentation.psycopg2"),
        &["workers: {assumed: 40,", "threading: {assumed: blocking"],
    );
    has(
        &of("opentelemetry.instrumentation.asyncpg"),
        &["threading: async  # default"],
    );
}

#[test]
fn workers_of_go_are_no_processes_with_a_pool_each() {
    let model = model(
        "go",
        "otelhttp",
        &[("a", "query", CLIENT, SELECT)],
        "WORKERS: 8, DB_POOL_SIZE: 3",
    );
    has(&model, &["workers: {assumed: 8,", "size: 3,"]);
}
