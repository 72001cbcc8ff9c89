//! Waiting that lies within the spans of statements: for a caller's pool, or for the cores of the store.

use crate::common::{has, imported, lacks};
use crate::waiting::{CLIENT, DB, SERVER, served, span};
use stormglass_import::{Options, Source, import};

const GO: &str = r#""service.name":"web","telemetry.sdk.language":"go""#;

/// A request with these statements, each with its parent and its times.
fn request(resource: &str, trace: usize, statements: &[(&str, usize, [f64; 2])]) -> String {
    let times = [statements[0].2[0], statements[statements.len() - 1].2[1]];
    let each = (2..).zip(statements).map(|(id, (name, parent, times))| {
        span(resource, [trace, id, *parent], name, CLIENT, *times, DB)
    });
    span(resource, [trace, 1, 0], "GET /page", SERVER, times, "") + &String::from_iter(each)
}

/// Statements of 20 ms behind a pool of three connections.
fn pooled() -> String {
    let each = served(110.0, 3).into_iter();
    String::from_iter(
        each.map(|(trace, came, start)| request(GO, trace, &[("SELECT", 1, [came, start + 20.0])])),
    )
}

#[test]
fn a_wait_that_a_pool_explains_as_well_as_the_store_is_an_assumed_pool() {
    let (model, _) = imported(&[("spans.jsonl", &pooled())]);
    has(
        &model,
        &[
            "pools: {db: {size: {assumed: 3, between: [3, ",
            "SELECT:\n        - compute: 20ms",
        ],
    );
}

#[test]
fn a_pool_is_measured_if_the_store_serves_others_meanwhile() {
    let other = (1_000..1_200).map(|trace| {
        let start = (trace - 1_000) as f64 * 21.0;
        request(
            r#""service.name":"jobs""#,
            trace,
            &[("SELECT", 1, [start, start + 20.0])],
        )
    });
    let (model, _) = imported(&[("spans.jsonl", &(pooled() + &String::from_iter(other)))]);
    has(
        &model,
        &["pools: {db: {size: 3, order: {assumed: race, or: [fifo]"],
    );
}

/// The `COMMIT` is a child of the `BEGIN`, as uptrace/bun records it.
#[test]
fn a_transaction_keeps_its_connection_up_to_a_commit_whose_parent_has_ended() {
    let each = served(70.0, 2).into_iter().map(|(trace, came, start)| {
        let statements = [
            ("BEGIN", 1, [came, start + 4.0]),
            ("INSERT", 1, [start + 4.0, start + 14.0]),
            ("COMMIT", 2, [start + 14.0, start + 20.0]),
        ];
        request(GO, trace, &statements)
    });
    let (model, _) = imported(&[("spans.jsonl", &String::from_iter(each))]);
    let held =
        ["BEGIN", "INSERT", "COMMIT"].map(|name| format!("            - {{call: db.{name}}}\n"));
    has(&model, &held.each_ref().map(String::as_str));
    has(
        &model,
        &[
            "pools: {db: {size: {assumed: 2, ",
            "BEGIN:\n        - compute: 4ms",
            "COMMIT:\n        - compute: 6ms",
        ],
    );
}

/// Statements of 20 ms that share two cores evenly, in steps of 10 µs.
fn on_two_cores() -> String {
    const STEP_MS: f64 = 0.01;
    let mut coming = served(70.0, 1_000).into_iter().peekable();
    let (mut running, mut now, mut spans) = (Vec::new(), 0.0, String::new());
    while coming.peek().is_some() || !running.is_empty() {
        running.extend(
            coming
                .next_if(|(_, came, _)| *came <= now)
                .map(|(trace, ..)| (trace, now, 20.0)),
        );
        let progress = STEP_MS * (2.0 / running.len() as f64).min(1.0);
        running.iter_mut().for_each(|(.., left)| *left -= progress);
        now += STEP_MS;
        for (trace, came, _) in running.extract_if(.., |(.., left)| *left <= 0.0) {
            spans += &request(GO, trace, &[("SELECT", 1, [came, now])]);
        }
    }
    spans
}

#[test]
fn shared_cores_are_no_pool_and_only_a_guess() {
    let (model, _) = imported(&[("spans.jsonl", &on_two_cores())]);
    let (_, store) = model.split_once("\n  db:").unwrap();
    has(store, &["cores: {assumed: 2, ", "cpu_share: {assumed: "]);
    lacks(&model, &["size: 2", "size: {assumed: 2,"]);
}

/// With a share of 1 %, no statement can have waited for a core, so they keep their traced times.
#[test]
fn a_given_cpu_share_decides_what_is_taken_out_of_the_times() {
    let mean_ms = |share: &str| {
        let spans = on_two_cores();
        let source = Source {
            name: "spans.jsonl".into(),
            content: &mut spans.as_bytes(),
            found: false,
        };
        let sets = [("cores", "2"), ("cpu_share", share)];
        let options = Options {
            name: "test".into(),
            sets: sets
                .map(|(key, value)| model::Set::new(format!("services.db.{key}"), value))
                .into(),
            ..Options::default()
        };
        let text = import(vec![source], &options).imported.unwrap().model;
        let model = model::read(&text, "m.yaml", &(), &[]).unwrap().model;
        let store = model.services.iter().find(|it| it.name == "db").unwrap();
        let [model::Step::Compute(time, _)] = &store.endpoints[0].steps[..] else {
            panic!("{text}")
        };
        time.mean_ns() / 1e6
    };
    assert!((mean_ms("100%") - 20.0).abs() < 1.0);
    // In an M/M/2 queue at 70 %, which shared cores equal in their means, a stay takes 1 / (1 - 0.7²) times its work.
    assert!(mean_ms("1%") > 30.0);
}

#[test]
fn what_becomes_of_an_abandoned_request_is_assumed_by_the_runtime() {
    for (language, values) in [
        ("go", "cancel, or: [serve]"),
        ("java", "serve, or: [cancel]"),
    ] {
        let (model, _) = imported(&[(
            "spans.jsonl",
            &pooled().replace("\"go\"", &format!("{language:?}")),
        )]);
        let (web, store) = model.split_once("\n  db:").unwrap();
        has(
            web,
            &[
                &format!("abandoned: {{assumed: {values}"),
                "startup: {assumed: ",
            ],
        );
        lacks(store, &["abandoned"]);
    }
}
