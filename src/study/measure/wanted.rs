//! Which metrics a study asks for. Only those are named and computed, and windows are recorded only if one needs them.

use super::figures::kinds_of_metrics;
use super::metrics::is_of_cascade;
use crate::measure::figures::{ComponentKind, Row};
use crate::measure::metrics::{Metric, is_of_workload, plain_name};
use crate::record::Harm;
use std::sync::LazyLock;

/// A set of metrics: those of a scope, and some by name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Wanted {
    pub(super) scope: Scope,
    /// As metrics have them; sorted, each once.
    pub(super) names: Vec<String>,
    /// Whether it has the metrics of cascades and of recovery.
    pub(crate) has_cascade: bool,
}

/// Each scope includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Scope {
    Users,
    Resources,
    All,
}

/// The kinds that say what users get.
const OF_USERS: [&str; 3] = ["workloads", "queues", "cascade"];

/// By kind: the keys that searches read to find a bottleneck. None of them may need windows.
const OF_RESOURCES: [(&str, &[&str]); 5] = [
    (
        "services",
        &[
            "utilization",
            "workers_held",
            "arrivals",
            "completed",
            "refused",
            "quota.throttled_time",
            "instances_up",
            "instances.mean",
            "queue_length.mean",
            "busiest_instance.utilization",
            "cpu.used",
            "cpu.wait",
            "nodes_added",
        ],
    ),
    ("nodes", &["utilization"]),
    ("pools", &["utilization", "waited", "refused"]),
    (
        "calls",
        &[
            "sent_to_dead",
            "amplification",
            "bulkhead.utilization",
            "bulkhead.waited",
            "bulkhead.refused",
        ],
    ),
    ("transactions", &["conflicts"]),
];

impl Wanted {
    /// The metrics of workloads and message queues, the times of orders, and all harms: what the judge reads.
    pub(crate) const USERS: Self = Self::of(Scope::Users);
    /// Also how busy services, nodes, pools and locks are.
    pub(crate) const RESOURCES: Self = Self::of(Scope::Resources);
    pub(crate) const ALL: Self = Self::of(Scope::All);

    const fn of(scope: Scope) -> Self {
        let names = Vec::new();
        Self {
            scope,
            names,
            has_cascade: matches!(scope, Scope::All),
        }
    }

    pub(crate) fn with_cascade(self, has_cascade: bool) -> Self {
        Self {
            has_cascade,
            ..self
        }
    }

    /// Also these, by their names or their paths in the JSON. Those that a model does not have are ignored.
    pub(crate) fn and<'w>(mut self, words: impl IntoIterator<Item = &'w str>) -> Self {
        let names = words.into_iter().map(plain_name);
        let names = names.inspect(|name| self.has_cascade |= is_of_cascade(name));
        let is_included = |name: &String| is_of_workload(name) || name.starts_with("queues.");
        self.names.extend(names.filter(|name| !is_included(name)));
        self.names.sort_unstable();
        self.names.dedup();
        self
    }

    /// Whether one of them needs the windows of resources. Only names make it look at the `metrics` of the model.
    pub(crate) fn needs_windows<'m>(&self, metrics: impl FnOnce() -> &'m [Metric]) -> bool {
        self.scope == Scope::All
            || !self.names.is_empty() && metrics().iter().any(Metric::may_need_windows)
    }
}

impl Scope {
    /// By kind: the rows of its metrics.
    pub(super) fn rows(self) -> &'static [Vec<&'static Row>] {
        static ROWS: LazyLock<[Vec<Vec<&Row>>; 3]> = LazyLock::new(|| {
            [Scope::Users, Scope::Resources, Scope::All].map(|scope| {
                let rows = |kind: &'static ComponentKind| {
                    let metrics = kind.rows.iter().filter(|row| row.is_metric());
                    metrics.filter(|row| scope.has(kind.key, row)).collect()
                };
                kinds_of_metrics().iter().map(rows).collect()
            })
        });
        &ROWS[self as usize]
    }

    pub(super) fn has(self, kind: &str, row: &Row) -> bool {
        let is_listed = |(of, keys): &(&str, &[&str])| *of == kind && keys.contains(&&*row.key);
        let is_of_users = OF_USERS.contains(&kind)
            || row.key.starts_with("completion")
            || Harm::of_figure(kind, &row.key).is_some();
        match self {
            Self::Users => is_of_users,
            Self::Resources => is_of_users || OF_RESOURCES.iter().any(is_listed),
            Self::All => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::figures::kind;

    #[test]
    fn the_listed_keys_are_metrics() {
        for (of, keys) in OF_RESOURCES {
            assert!(keys.iter().all(|key| kind(of).row(key).is_metric()));
        }
    }
}
