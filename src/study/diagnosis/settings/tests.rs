//! The declared limits against the schema of the language.

use super::declared::{USES, declarations};
use model::forms_in_schema;
use serde_json::Value;
use std::collections::BTreeSet;

/// Numbers that are no limits or timers, by the reason for that.
const NOT_LIMITS: [&str; 5] = [
    // What work takes or costs.
    "step: compute wait pause allocate leak leaks fail crash by; batching: per_item; contention: alpha beta; memory: base per_request; \
     pressure: above slow; warm_up: for slow; queues: force message_size poison; replication: catch_up force lag send; \
     transaction: force; stores: lag; snapshot: apply; rate_limit: cost; uniform: low high; lognormal: mean cv; \
     change: slow errors corrupt; cache: hit_ratio warm_after; services: price; zones: price",
    // When something is scheduled.
    "deployments: at; pushes: at back_to; rollback: at; step: kill_at; cache: flush_at; queues: purge_at; services: periodic; \
     snapshot: every; replicas: restore_every",
    // The structure of the system and of its data.
    "step: require replicate; choose: weight; keys: count zipf each; rate_limit: keys; consistent_hash: keys; maglev: keys table_size; \
     gossip_lan: members; priority: primaries; queues: weight; quota: node_cores; stores: replicas; reserved: cpu memory; \
     balancer: weighted; within: weighted; weighted: weights; least_requests: weights",
    // Random spread.
    "retry: jitter; per_connection: jitter",
    // Coefficients of an algorithm, whose bounds are reported.
    "adaptive: beta scale; circuit_breaker: open_factor; window: buckets; \
     aimd: backoff; gradient: buffer min_rtt_interval min_rtt_requests quantile sample_interval; \
     gradient2: long_window queue smoothing tolerance; vegas: alpha beta smoothing; admission_control: aggression rps_threshold; \
     priority_shedding: decrease increase user_levels window_requests; least_requests: choices; peak_ewma: decay; \
     zone_aware: min_cluster_size; priority: overflow; discovery: expected_client_renewal_interval",
];

/// The ids in a list such as `lease: expiry eviction; dns: ttl`.
fn ids(list: &str) -> impl Iterator<Item = String> {
    let blocks = list.split(';').filter_map(|block| block.split_once(':'));
    blocks.flat_map(|(block, keys)| {
        keys.split_whitespace()
            .map(move |key| format!("{}.{key}", block.trim()))
    })
}

fn takes_a_quantity(schema: &'static Value) -> bool {
    forms_in_schema(schema).into_iter().any(|(name, form)| {
        ["Duration", "Rate", "Ratio", "Bytes"].contains(&name)
            || form["type"] == "integer"
            || form["type"] == "number"
    })
}

#[test]
fn every_number_of_the_schema_is_reported_or_declared_not_to_be_a_limit() {
    let mut keys = declarations();
    let all = BTreeSet::from_iter(keys.keys().cloned());
    keys.retain(|_, schemas| schemas.iter().copied().any(takes_a_quantity));
    let numbers = BTreeSet::from_iter(keys.into_keys());
    let others = BTreeSet::from_iter(NOT_LIMITS.into_iter().flat_map(ids));
    let limits = BTreeSet::from_iter(USES.keys().cloned());
    let known = &others | &limits;
    let [forgotten, unknown, both] = [&numbers - &known, &known - &all, &others & &limits];
    assert!(
        forgotten.is_empty() && unknown.is_empty() && both.is_empty(),
        "give `#[limit]`, or add to `NOT_LIMITS`: {forgotten:?}\nnot in the schema: {unknown:?}\nin both lists: {both:?}"
    );
}
