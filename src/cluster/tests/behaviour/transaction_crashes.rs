//! Random transactions under crashes, pauses, failovers and lost messages: the checkers find nothing, every
//! transaction ends once the faults have, and no order is half done.

use super::log::run_for;
use super::orders::states;
use proptest::prelude::*;
use proptest::sample::select;
use stormglass_cluster::OrderState::{Compensated, Confirmed, Refused, Unacknowledged};

const PROTOCOLS: [&str; 6] = [
    "protocol: xa",
    "protocol: xa, recovery: {every: 20ms, older_than: 5ms}",
    "protocol: saga",
    "protocol: saga",
    "protocol: two_phase_commit",
    "protocol: tcc, reserved_for: 10s",
];

/// Each ends deadlocks between services in some way.
const WAITS: [&str; 4] = [
    "lock_timeout: 30ms",
    "prepare_timeout: 60ms",
    "on_conflict: abort",
    "on_conflict: wait, prepare_timeout: 1s",
];

const POLICIES: [&str; 6] = [
    "",
    "retry: {attempts: 2}, deadline: 9ms",
    "retry: {attempts: 3, backoff: 5ms, another: true}",
    "retry: {attempts: 4, retry_on: [timeout, conflict, unavailable]}, timeout: 8ms",
    "bulkhead: {max_concurrent: 1, queue: 3, max_wait: 30ms}, circuit_breaker: {minimum_calls: 2, open_for: 20ms}",
    "timeout: 40ms, hedge: {delay: 3ms}",
];

fn fault() -> impl Strategy<Value = String> {
    let kinds = [
        "crash: {PLACE}",
        "crash: {PLACE}",
        "crash: {PLACE, mode: blackhole}",
        "pause: {PLACE}",
        "slow_disk: {PLACE, add: 9ms}",
        "loss: {from: shop, to: db, ratio: 50%}",
        "loss: {from: stock, to: shop, ratio: 50%}",
    ];
    let places = [
        "instance: shop-1",
        "instance: stock-1",
        "leader: db",
        "service: db",
    ];
    (
        select(kinds.to_vec()),
        select(places.to_vec()),
        0..300,
        1..80,
    )
        .prop_map(|(kind, place, at, lasts)| {
            format!(
                "{{at: {at}ms, for: {lasts}ms, {}}}",
                kind.replace("PLACE", place)
            )
        })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(120) })]

    #[test]
    fn every_order_ends_whole(
        (protocol, wait, policy) in (select(&PROTOCOLS[..]), select(&WAITS[..]), select(&POLICIES[..])),
        services in prop::collection::vec(select(&["shop", "stock", "db"][..]), 1..4),
        (latency, force, keys) in (1..4, 0..3, 2..20),
        abandoned in select(&["serve", "drop_queued", "cancel"][..]),
        faults in prop::collection::vec(fault(), 0..8),
    ) {
        let each = |text: &str| {
            let all = services.iter().enumerate();
            Vec::from_iter(all.map(|(part, name)| text.replace("OWN", name).replace('#', &part.to_string()))).join(", ")
        };
        let endpoints = |own: &str| {
            let work = "work#: [wait: {exponential: {mean: 4ms}}, write: HERE.t#, fail: 10%]";
            each(work).replace("HERE", own) + ", undo: [wait: 2ms, fail: 20%]"
        };
        let [shop, stock, db] = ["shop", "stock", "db"].map(endpoints);
        let named = if policy.is_empty() { "" } else { ", policy: step" };
        let (parts, effects) = (each(&format!("{{work: OWN.work#, undo: OWN.undo{named}}}")), each("OWN.t#"));
        let times = Vec::from_iter((0..40).map(|order| (order * 8).to_string())).join(" ");
        let faults = faults.join(", ");
        let text = format!(
            "
network: {{within_zone: {{latency: {{exponential: {{mean: {latency}ms}}}}}}}}
policies: {{client: [timeout: 20s], step: [{policy}]}}
services:
  shop: {{instances: 2, workers: 99, endpoints: {{{shop}, book: [transaction: {{preset: postgres, {protocol}, {wait},
    retry_interval: 15ms, force: {force}ms, keys: {{count: {keys}}}, participants: [{parts}]}}]}}}}
  stock: {{instances: 2, workers: 9, abandoned: {abandoned}, endpoints: {{{stock}}}}}
  db: {{instances: 2, workers: 9, replication: {{protocol: standby, promotion: 25ms}}, discovery: {{dns: {{ttl: 20ms}}}}, endpoints: {{{db}}}}}
stores: {{shop: {{owner: shop}}, stock: {{owner: stock}}, db: {{owner: db}}}}
orders: {{workload: w, effects: [{effects}]}}
workloads: {{w: {{target: shop.book, policy: client, AT({times})}}}}
faults: [{faults}]
"
        );
        let states = states(&run_for("60s", &text));
        prop_assert_eq!(states.iter().map(|(_, count)| count).sum::<u64>(), 40, "{}", text);
        let whole = [Confirmed, Unacknowledged, Compensated, Refused];
        prop_assert!(states.iter().all(|(state, _)| whole.contains(state)), "{states:?}{text}");
    }
}
