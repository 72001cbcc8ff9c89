//! Changes are written into the text, and leave all else in it as it is.

use super::about;
use crate::common::send;
use serde_json::json;

const MODEL: &str = "\
# A shop.
policies:
  careful:  # outermost first
    - fallback: {}
    - timeout: 1s  # measured
services:
  front:
    workers: &many {assumed: 8, between: [4, 16]}
    queue: &short
      capacity: 5  # per instance
    endpoints:
      page:
        - call: back.get  # the only call
  back: &usual {workers: *many, queue: *short, endpoints: {get: [{compute: 1ms}]}}
  spare: {<<: *usual, instances: 2}
workloads:
  users: {target: front.page, policy: careful, arrivals: {poisson: {rate: 9/s}}}  # the end
";

type Pairs<'a> = &'a [(&'a str, &'a str)];

/// The changes must replace exactly these parts of the text, with either kind of line end.
#[track_caller]
fn assert_edit(changes: Pairs<'_>, replaced: Pairs<'_>) {
    let expected = replaced.iter().fold(MODEL.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replacen(old, new, 1)
    });
    let changes = Vec::from_iter(
        changes
            .iter()
            .map(|(id, value)| json!({"id": id, "value": value})),
    );
    for end in ["\n", "\r\n"] {
        let found = about(
            &MODEL.replace('\n', end),
            json!({"edit": {"changes": changes}}),
        );
        assert_eq!(found["text"].as_str().unwrap(), expected.replace('\n', end));
    }
}

#[test]
fn missing_keys_and_faults_are_added_and_removed() {
    assert_edit(
        &[("run.load", "2x")],
        &[("end\n", "end\nrun: {load: 2x}\n")],
    );
    let [crash, pause] = [
        "{at: 1s, crash: {service: back}}",
        "{at: 2s, pause: {service: back}}",
    ];
    let changes = [
        ("faults.new", crash),
        ("faults.new", pause),
        ("faults.0", ""),
        ("faults.0", ""),
        ("faults.new", crash),
    ];
    for (count, faults) in [
        (2, format!("\n  - {crash}\n  - {pause}")),
        (3, format!("\n  - {pause}")),
        (4, " []".to_owned()),
        (5, format!("\n  - {crash}")),
    ] {
        assert_edit(
            &changes[..count],
            &[("end\n", &format!("end\nfaults:{faults}\n"))],
        );
    }
}

#[test]
fn layers_get_their_place_in_a_policy() {
    let timeout = "    - timeout: 1s  # measured\n";
    assert_edit(&[("policies.careful.timeout", "2s")], &[("1s", "2s")]);
    assert_edit(&[("policies.careful.timeout", "")], &[(timeout, "")]);
    let more = [
        ("policies.careful.circuit_breaker", "{}"),
        ("policies.careful.retry.attempts", "3"),
    ];
    let layers =
        "    - retry: {attempts: 3, backoff: 100ms, jitter: full}\n    - circuit_breaker: {}\n";
    assert_edit(&more, &[(timeout, &format!("{layers}{timeout}"))]);
    assert_edit(
        &[
            ("policies.careful.circuit_breaker", "on"),
            ("policies.careful.circuit_breaker", ""),
        ],
        &[],
    );
}

#[test]
fn a_call_without_a_policy_gets_one() {
    assert_edit(
        &[("calls.front->back.get.timeout", "5ms")],
        &[
            (
                "measured\n",
                "measured\n  front_to_back:\n    - timeout: 5ms\n",
            ),
            ("- call:", "- policy: front_to_back\n          call:"),
        ],
    );
}

#[test]
fn a_shared_value_changes_in_one_place_only() {
    let many = "&many {assumed: 8, between: [4, 16]}";
    assert_edit(
        &[("services.front.workers", "3")],
        &[(many, "3"), ("*many", many)],
    );
    assert_edit(
        &[("services.spare.workers", "3")],
        &[("{<<", "{workers: 3, <<")],
    );
    assert_edit(
        &[("services.spare.queue.capacity", "")],
        &[("instances: 2", "instances: 2, queue: {}")],
    );
    assert_edit(
        &[("services.front.queue.capacity", "7")],
        &[
            (" &short\n      capacity: 5", "\n      capacity: 7"),
            ("*short", "&short {capacity: 5}"),
        ],
    );
    assert_edit(
        &[("services.back.workers", "3")],
        &[
            ("&usual {workers: *many", "{workers: 3"),
            (
                " {<<: *usual, instances: 2}",
                "\n    <<: &usual {workers: *many, queue: *short, endpoints: {get: [{compute: 1ms}]}}\n    instances: 2",
            ),
        ],
    );
}

#[test]
fn a_change_that_makes_no_valid_model_is_refused() {
    for (id, value, why) in [
        ("services.front.workers", "0", "workers"),
        ("services.front.workers", "2\nname: other", "workers"),
        ("services.spare.instances", "2, workers: 3", "instances"),
        ("services.spare.instances", "2 # note", "instances"),
        ("services.nothing.workers", "2", "nothing"),
        ("policies.careful.timeout", "soon", "soon"),
        ("calls.front->nothing.timeout", "1s", "cannot be written"),
        ("services.spare.workers", "", "cannot be written"),
        ("", "", "cannot be written"),
    ] {
        let request = json!({"edit": {"changes": [{"id": id, "value": value}]}});
        let reply = send(&json!({"request": request, "files": {"model.yaml": MODEL}}));
        assert!(reply["error"].to_string().contains(why), "{id}: {reply}");
    }
}
