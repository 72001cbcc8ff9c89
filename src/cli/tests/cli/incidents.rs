//! What the page of a run says of its incidents.

use crate::support::{folder, stormglass};

fn shipped(name: &str) -> String {
    let folder = env!("CARGO_MANIFEST_DIR");
    std::fs::read_to_string(format!("{folder}/../../models/{name}.yaml")).unwrap()
}

/// The page of one run, without its line breaks.
fn page(model: &str) -> String {
    let dir = folder(&[("m.yaml", model)]);
    let (page, _) = stormglass(dir.path(), "run m.yaml --replications 1", 0);
    Vec::from_iter(page.split_whitespace()).join(" ")
}

#[test]
fn a_missed_latency_is_not_blamed_on_rejected_calls() {
    let model = include_str!("../long/searches/first_fixes/trial_calls.yaml");
    let page = page(model);
    assert!(page.contains("trial calls"), "{page}");
    assert!(!page.contains("rejects calls"), "{page}");
}

#[test]
fn a_leader_that_returns_after_its_start_up_is_a_trigger() {
    let page = page(&shipped("failover_paxos"));
    assert!(page.contains("when it returns"), "{page}");
    assert!(!page.contains("No trigger is known"), "{page}");
}

/// A replica that is cut off fails no request here, but its data gets old.
#[test]
fn a_fault_is_not_cleared_while_reads_are_stale() {
    let page = page(
        "
run: {duration: 60s, warmup: 5s}
stores: {books: {owner: ledger}}
services:
  ledger:
    instances: 3
    workers: 64
    replication: {protocol: raft, reads: any, pre_vote: true}
    endpoints: {post: [{write: books.entries}], look: [{read: books.entries}]}
  ads: {endpoints: {get: []}}
workloads:
  payers: {target: ledger.post, keys: {count: 5}, arrivals: {poisson: {rate: 20/s}}}
  readers: {target: ledger.look, keys: {count: 5}, arrivals: {poisson: {rate: 20/s}}}
  viewers: {target: ads.get, arrivals: {poisson: {rate: 20/s}}}
faults:
  - {at: 10s, for: 5s, crash: {service: ads}}
  - {at: 30s, for: 20s, partition: {groups: [[ledger-2], [ledger-1, ledger-3]]}}
",
    );
    assert!(
        page.contains("stale reads") && page.contains("`ads` is down"),
        "{page}"
    );
    assert!(!page.contains("Not named as a trigger"), "{page}");
}

/// From 10 s on, each of 10 requests a second fails after 2 s. Those of the last 2 s fail after the end.
#[test]
fn the_table_says_why_it_has_more_failures_than_the_incident() {
    let page = page(
        "
run: {duration: 30.05s, warmup: 0s}
policies: {p: [{timeout: 2s}]}
services: {db: {endpoints: {get: []}}}
workloads: {users: {target: db.get, policy: p, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 10s, pause: {service: db}}]
",
    );
    assert!(
        page.contains("includes 20 requests in flight at the end"),
        "{page}"
    );
}

/// The leader is down from 60 to 75 s, and needs 5 s to start.
#[test]
fn a_crash_and_the_return_from_it_are_two_incidents() {
    let dir = folder(&[("m.yaml", &shipped("failover_paxos"))]);
    let (page, _) = stormglass(dir.path(), "run m.yaml --duration 90s --replications 2", 0);
    let starts = ["1:00–1:0", "1:20–1:2"];
    let has = |start| page.lines().any(|line| line.starts_with(start));
    assert_eq!(starts.map(has), [true; 2], "{page}");
}

#[test]
fn what_always_happens_is_measured_after_the_warm_up() {
    let page = page(
        "
run: {duration: 60s, warmup: 20s}
services: {api: {workers: 1, queue: {capacity: 1}, endpoints: {get: [compute: 100ms]}}}
workloads: {users: {target: api.get, arrivals: {poisson: {rate: 30/s}}}}
",
    );
    assert!(page.contains("0:20–1:00"), "{page}");
}

/// The callee is idle while the circuit breaker is open.
#[test]
fn falling_utilization_is_no_evidence_of_an_overload() {
    let page = page(&shipped("which_breaker"));
    assert!(page.contains("open breakers of"), "{page}");
    assert!(!page.contains("workers of callee"), "{page}");
}
