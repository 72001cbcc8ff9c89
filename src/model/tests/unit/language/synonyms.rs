//! Other names lead to the right key.

use std::collections::BTreeSet;
use stormglass_model::language::synonyms::table::ENTRIES;
use stormglass_model::language::synonyms::*;

const SERVICE: [&str; 4] = ["instances", "workers", "queue", "startup"];

fn help(name: &str) -> Option<String> {
    advice(name, &SERVICE, &|_| " The number of things; more text.")
}

#[test]
fn names_have_one_meaning() {
    let mut seen = BTreeSet::new();
    for name in ENTRIES.iter().flat_map(|entry| entry.names.split(", ")) {
        assert!(seen.insert(normalized(name)), "{name} is listed twice");
    }
}

#[test]
fn the_right_key_is_found() {
    for (name, key) in [
        ("replicas", "instances"),
        ("replica", "instances"),
        ("Pods", "instances"),
        ("threads", "workers"),
        ("thread_pool", "workers"),
        ("maxThreads", "workers"),
        ("pool_size", "workers"),
        ("startup_ms", "startup"),
        ("startupTimeMs", "startup"),
    ] {
        assert_eq!(meant(name, &SERVICE), Some(key), "{name}");
    }
    let limits = ["max_concurrent", "queue"];
    assert_eq!(meant("concurrency", &limits), Some("max_concurrent"));
    assert_eq!(meant("workers", &["instances"]), None);
    // With an `s` it is an endpoint.
    assert_eq!(meant("rpc", &["call"]), Some("call"));
}

#[test]
fn help_is_a_sentence() {
    let expect = |name: &str, text: &str| assert_eq!(help(name).as_deref(), Some(text), "{name}");
    expect("replicas", "use `instances`: the number of things");
    expect(
        "startup_ms",
        "use `startup`, with the unit after the number, such as `5ms`: the number of things",
    );
    expect(
        "cpu",
        "use `cores` of a service, and `quota` for the CPU limit of a container",
    );
    expect(
        "rps",
        "use `arrivals: {poisson: {rate: 200/s}}` of a workload",
    );
    assert!(
        help("connection_pool").is_some_and(|help| help.contains("a `bulkhead` in the policy"))
    );
    expect(
        "rate_limit",
        "use a `rate_limit` in a policy, or in the `admission` of a service",
    );
    assert!(help("timeout_ms").is_some_and(|help| help.contains("a `timeout` in a policy")));
    assert_eq!(help("wrokers"), None);
    assert_eq!(summary(" TCP Vegas: by the queue."), "TCP Vegas");
}
