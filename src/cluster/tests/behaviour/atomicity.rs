//! Random transactions without faults, whose participants write their own stores: each order is complete or leaves nothing.

use super::log::run_for;
use super::orders::states;
use proptest::prelude::*;
use proptest::sample::select;
use stormglass_cluster::OrderState::{Compensated, Confirmed, Refused, Unacknowledged};

/// The steps of a participant: `WRITE` is its write, which it has made if it succeeds.
fn work() -> impl Strategy<Value = String> {
    let writes = select(&["WRITE", "parallel: [[TIME, WRITE], [TIME, FAIL]]"][..]);
    let time = (select(&["compute", "wait"][..]), 1..40);
    (writes, time, select(&[0, 0, 10, 50][..])).prop_map(|(writes, (step, mean), fails)| {
        format!("TIME, FAIL, {writes}, FAIL")
            .replace(
                "TIME",
                &format!("{step}: {{exponential: {{mean: {mean}ms}}}}"),
            )
            .replace("FAIL", &format!("fail: {fails}%"))
    })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(150) })]

    #[test]
    fn no_order_is_left_wrong(
        protocol in select(&["two_phase_commit", "xa", "tcc", "saga"][..]),
        works in prop::collection::vec(work(), 1..4),
        (timeout, latency, force) in (select(&[10, 60, 1000][..]), 0..4, 0..3),
        keys in select(&["", "keys: {count: 5},", "keys: {count: 5}, on_conflict: wait,"][..]),
        abandoned in select(&["serve", "cancel"][..]),
        client in select(&["", "timeout: 50ms", "RETRY", "RETRY, timeout: 50ms"][..]),
    ) {
        // A client that tries again needs idempotent writes. It also needs isolation, or a late compensation undoes those.
        let once = client.contains("RETRY");
        prop_assume!(!once || matches!(protocol, "two_phase_commit" | "xa"));
        let client = client.replace("RETRY", "retry: {attempts: 3, retry_on: [aborted, timeout]}");
        let each = |text: &str| {
            let all = works.iter().enumerate().map(|(n, work)| {
                text.replace("WORK", work)
                    .replace("WRITE", &format!("{{write: OWN.done, once: {once}}}"))
                    .replace("OWN", &format!("p{n}"))
            });
            Vec::from_iter(all).join(", ")
        };
        let services = each(
            "OWN: {instances: 2, workers: 4, threading: async, endpoints: {work: [WORK], \
             undo: [wait: 5ms, fail: 20%], confirm: [wait: 5ms, fail: 20%]}}",
        );
        let parts = each("{work: OWN.work, undo: OWN.undo, confirm: OWN.confirm}");
        let (stores, effects) = (each("OWN: {owner: OWN}"), each("OWN.done"));
        let times = Vec::from_iter((0..30).map(|n| (n * 20).to_string())).join(" ");
        let text = format!(
            "
network: {{within_zone: {{latency: {latency}ms}}}}
policies: {{client: [{client}]}}
services: {{{services}, shop: {{workers: 99, abandoned: {abandoned}, endpoints: {{book: [transaction: {{{keys}
  protocol: {protocol}, prepare_timeout: {timeout}ms, force: {force}ms, participants: [{parts}]}}]}}}}}}
stores: {{{stores}}}
orders: {{workload: w, effects: [{effects}]}}
workloads: {{w: {{target: shop.book, policy: client, AT({times})}}}}
"
        );
        let states = states(&run_for("60s", &text));
        let right = [Confirmed, Unacknowledged, Compensated, Refused];
        prop_assert!(states.iter().all(|(state, _)| right.contains(state)), "{states:?}{text}");
    }
}
