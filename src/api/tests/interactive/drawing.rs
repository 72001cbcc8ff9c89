//! Boxes and arrows, written into the text.

use super::about;
use crate::common::send;
use serde_json::{Value, json};

/// `db` is also a policy, a pool, an endpoint, and the start of another name.
const SHOP: &str = "\
# db is the bottleneck
policies: {db: [{timeout: 1s}]}
services:
  web:
    pools: {db: {size: 2}}
    endpoints:
      db:
        - compute: {lognormal: {mean: 4ms, cv: 2}}   # measured
        - {call: db.get, policy: db}
        - choose: [{weight: 3, steps: []}, {weight: 1, steps: [{wait: 24ms}]}]
        - {call: db-cache.get}
  db: {instances: 2, endpoints: {get: []}}
  db-cache: {endpoints: {get: []}}
workloads:
  users: {target: web.db, arrivals: {poisson: {rate: 10/s}}}
  admins: {target: db.get, arrivals: {poisson: {rate: 1/s}}}
faults:
  - {at: 1s, crash: {instance: db-2}}
  - {at: 2s, crash: {service: db-cache}}
scenarios:
  small: {set: {services.db.workers: 1}}
";

fn reply(changes: &[(&str, &str)]) -> Value {
    let changes = Value::from_iter(
        changes
            .iter()
            .map(|(id, value)| json!({"id": id, "value": value})),
    );
    send(&json!({"request": {"edit": {"changes": changes}}, "files": {"model.yaml": SHOP}}))
}

fn drawn(changes: &[(&str, &str)]) -> String {
    let reply = reply(changes);
    let text = reply["answer"]["result"]["edit"]["text"].as_str();
    text.unwrap_or_else(|| panic!("{reply}")).to_owned()
}

#[test]
fn a_new_name_reaches_all_references_and_no_namesake() {
    let expected = SHOP
        .replace("db.get", "sql.get")
        .replace("  db: {inst", "  sql: {inst");
    let expected = expected
        .replace("db-2", "sql-2")
        .replace("services.db", "services.sql");
    assert_eq!(drawn(&[("rename services.db", "sql")]), expected);
}

#[test]
fn what_refers_to_a_removed_box_goes_too_and_is_named() {
    let found = &reply(&[("remove services.db", "")])["answer"]["result"]["edit"];
    let gone = ["db.get", "instances", "db-2"];
    let kept = SHOP
        .split_inclusive('\n')
        .filter(|line| !gone.iter().any(|it| line.contains(it)));
    assert_eq!(
        found["text"],
        String::from_iter(kept).replace("{set: {services.db.workers: 1}}", "{}")
    );
    let named = json!([
        "a step of `web`",
        "the users `admins`",
        "a fault",
        "`services.db.workers` of the scenario `small`"
    ]);
    assert_eq!(found["removed"], named);
}

#[test]
fn adding_and_removing_leave_the_text_as_it_was() {
    let (add, remove) = (("add services.log", "service"), ("remove services.log", ""));
    let connect = ("connect services.web", "services.log");
    assert!(drawn(&[add, connect]).contains("db-cache.get}\n        - call: log.get\n"));
    assert_eq!(
        drawn(&[add, connect, ("disconnect services.web", "services.log")]),
        drawn(&[add])
    );
    assert_eq!(drawn(&[add, connect, remove]), SHOP);
}

#[test]
fn a_cache_is_drawn_shown_and_taken_away() {
    let cache = ("cache services.web", "services.db");
    let block = "\
- cache:
            hit_ratio: 80%
            miss:
              - {call: db.get, policy: db}";
    let text = drawn(&[cache]);
    assert_eq!(text, SHOP.replace("- {call: db.get, policy: db}", block));
    let outline = about(&text, json!({"outline": {}}));
    let shown = &outline["nodes"][2]["caches"][0];
    assert_eq!(
        (&shown["callees"], &shown["hit_ratio"]),
        (&json!(["db"]), &json!("80%"))
    );
    let switch = shown["controls"][0]["id"].as_str().unwrap();
    assert_eq!(drawn(&[cache, (switch, "")]), SHOP);
    assert!(reply(&[cache, cache])["error"].is_object());
}

/// 4 ms, and 24 ms in a quarter of the requests, are 10 ms.
#[test]
fn a_new_time_stretches_all_steps() {
    let time = &about(SHOP, json!({"outline": {}}))["nodes"][2]["times"][0];
    assert_eq!(time["value"], "10ms");
    let expected = SHOP
        .replace("mean: 4ms", "mean: 12ms")
        .replace("24ms", "72ms");
    assert_eq!(drawn(&[(time["id"].as_str().unwrap(), "30ms")]), expected);
}

#[test]
fn what_cannot_be_drawn_gets_its_reason() {
    for (changes, why) in [
        (&[("rename services.db", "users")][..], "is taken"),
        (&[("rename services.db", "a.b")], "not a valid name"),
        (&[("remove services.none", "")], "has no `services.none`"),
        (
            &[("connect services.web", "services.db")],
            "already connected",
        ),
        (
            &[("connect services.web", "workloads.users")],
            "cannot end there",
        ),
        (
            &[("remove services.db", ""), ("remove services.web", "")],
            "needs users",
        ),
        (&[("time services.db.endpoints.get", "-1ms")], "negative"),
    ] {
        let error = reply(changes)["error"].to_string();
        assert!(error.contains(why), "{changes:?}: {error}");
    }
}

#[test]
fn the_kind_of_an_endpoint_follows_it() {
    let (kind, endpoint) = (
        "services.db.endpoint_kinds.put",
        "services.db.endpoints.put",
    );
    let [rename, remove] = ["rename", "remove"].map(|verb| format!("{verb} {endpoint}"));
    let kinds_after = |change: (&str, &str)| {
        let text = drawn(&[(endpoint, "[]"), (kind, "write"), change]);
        let loaded = model::read(&text, "model.yaml", &(), &[]).unwrap();
        let kinds = loaded.sources.json("services.db.endpoint_kinds");
        kinds.filter(|kinds| *kinds != json!({}))
    };
    assert_eq!(
        kinds_after((&rename, "save")),
        Some(json!({"save": "write"}))
    );
    assert_eq!(kinds_after((&remove, "")), None);
    assert_eq!(kinds_after((kind, "")), None);
}

#[test]
fn a_new_database_is_stateful_and_a_new_service_is_not() {
    let text = drawn(&[
        ("add services.a", "database"),
        ("add services.b", "service"),
    ]);
    let model = model::read(&text, "model.yaml", &(), &[]).unwrap().model;
    let stateful = [3, 4].map(|service| model::is_stateful(&model, service));
    assert_eq!(stateful, [Some(true), Some(false)]);
}
