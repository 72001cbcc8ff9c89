//! The keys of Envoy for the settings of a policy: an export may add them.

use crate::document::Rows;

/// Of a route.
pub const TIMEOUT: Rows = &[("timeout", "timeout: {seconds}")];

/// Of a `retry_policy`.
pub const RETRY: [(&str, &str); 4] = [
    (
        "retry.backoff.exponential.max",
        "retry_back_off.max_interval: {seconds}",
    ),
    ("retry.attempts", "num_retries: {}"),
    ("timeout", "per_try_timeout: {seconds}"),
    (
        "retry.backoff.exponential.initial",
        "retry_back_off.base_interval: {seconds}",
    ),
];

/// The usual values of `retry_on`.
pub(super) const CONDITIONS: [&str; 4] = ["5xx", "gateway-error", "reset", "connect-failure"];

/// The `retry_host_predicate` that avoids hosts, in JSON, which is YAML too.
pub(super) const PREVIOUS_HOSTS: &str = r#"[{"name": "envoy.retry_host_predicates.previous_hosts", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate"}}]"#;

/// Of a `retry_policy` that has it.
pub(super) const REPICKS: Rows = &[("retry.repicks", "host_selection_retry_max_attempts: {}")];

/// Of the `retry_budget` of a cluster.
pub(super) const BUDGET: Rows = &[
    ("share", "budget_percent.value: {%}"),
    ("min_concurrency", "min_retry_concurrency: {}"),
];

pub const MAX_REQUESTS: (&str, &str) = ("bulkhead.max_concurrent", "max_requests: {}");

/// Of the `thresholds` of a cluster.
pub const LIMITS: [(&str, &str); 4] = [
    ("bulkhead.max_concurrent", "max_connections: {}"),
    MAX_REQUESTS,
    ("bulkhead.queue", "max_pending_requests: {}"),
    ("retry.budget.envoy.min_concurrency", "max_retries: {}"),
];
