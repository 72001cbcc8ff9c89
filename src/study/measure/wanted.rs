//! Which metrics a study asks for. Only those are named and computed, and windows are recorded only if one needs them.

use super::figures::Row;
use super::key::{Figure, Kind, MetricKey};
use super::metrics::Metric;
use std::borrow::Cow;
use std::sync::LazyLock;

/// A set of metrics: those of a scope, and some by name.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wanted {
    scope: Scope,
    /// The parts of the keys of further metrics.
    names: Vec<(Kind, String, Figure)>,
    /// Whether it has the metrics of cascades and of recovery.
    pub has_cascade: bool,
}

/// Each scope includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Scope {
    Users,
    Resources,
    All,
}

impl Wanted {
    /// The metrics of workloads and message queues, the times of orders, and all harms: what the judge reads.
    pub const USERS: Self = Self::of(Scope::Users);
    /// Also how busy services, nodes, pools and locks are.
    pub const RESOURCES: Self = Self::of(Scope::Resources);
    pub const ALL: Self = Self::of(Scope::All);

    const fn of(scope: Scope) -> Self {
        let names = Vec::new();
        Self {
            scope,
            names,
            has_cascade: matches!(scope, Scope::All),
        }
    }

    pub fn with_cascade(self, has_cascade: bool) -> Self {
        Self {
            has_cascade,
            ..self
        }
    }

    /// Also these, by their names or their paths in the JSON. Those that a model does not have are ignored.
    pub fn and<'w>(mut self, words: impl IntoIterator<Item = &'w str>) -> Self {
        for key in words.into_iter().filter_map(MetricKey::parse) {
            self.has_cascade |= key.row().is_some_and(|row| row.is_of_cascade);
            if !self.has(key) {
                self.names
                    .push((key.kind, key.component.to_owned(), key.figure));
            }
        }
        self
    }

    /// The rows to measure of a component, as far as it [`allows`](Self::allows) them.
    pub(super) fn rows(&self, kind: Kind, component: &str) -> Cow<'static, [&'static Row]> {
        if self.names.iter().all(|(_, name, _)| name != component) {
            return self.scope.rows(kind).into();
        }
        let all = Scope::All.rows(kind).iter().copied();
        all.filter(|row| self.has(kind.key(component, Figure::of_row(row))))
            .collect()
    }

    pub(super) fn allows(&self, row: &Row) -> bool {
        self.has_cascade || !row.is_of_cascade
    }

    /// Whether a metric is not measured even where it applies.
    pub(super) fn leaves_out(&self, key: MetricKey<'_>) -> bool {
        key.row()
            .is_some_and(|row| !self.allows(row) || !self.has(key))
    }

    fn has(&self, key: MetricKey<'_>) -> bool {
        let mut names = self.names.iter();
        self.scope.has(key.kind, key.figure)
            || names.any(|(kind, component, figure)| kind.key(component, *figure) == key)
    }

    /// Whether one of them needs the windows of resources. Only names make it look at the `metrics` of the model.
    pub fn needs_windows<'m>(&self, metrics: impl FnOnce() -> &'m [Metric]) -> bool {
        self.scope == Scope::All
            || !self.names.is_empty() && metrics().iter().any(Metric::may_need_windows)
    }
}

impl Scope {
    /// The rows of its metrics of a kind.
    fn rows(self, kind: Kind) -> &'static [&'static Row] {
        static ROWS: LazyLock<[[Vec<&Row>; Kind::ALL.len()]; 3]> = LazyLock::new(|| {
            [Scope::Users, Scope::Resources, Scope::All].map(|scope| {
                Kind::ALL.map(|kind| {
                    let metrics = kind.table().rows.iter().filter(|row| row.is_metric());
                    metrics
                        .filter(|row| scope.has(kind, Figure::of_row(row)))
                        .collect()
                })
            })
        });
        &ROWS[self as usize][kind as usize]
    }

    pub(super) fn has(self, kind: Kind, figure: Figure) -> bool {
        use Figure as F;
        match (kind, figure) {
            (Kind::Workload | Kind::Queue | Kind::Orders | Kind::Cascade, _) => true,
            _ if kind.key("", figure).harm().is_some() => true,
            // What searches read to find a bottleneck or a trade-off. None of these may need windows.
            (Kind::Service, F::Arrivals | F::Refused | F::MeanQueueLength | F::WorkersHeld)
            | (Kind::Service, F::CpuUsed | F::CpuWait | F::ThrottledTime | F::MemoryKills)
            | (Kind::Service, F::InstancesUp | F::MeanInstances | F::NodesAdded)
            | (Kind::Node, F::AddedToZone)
            | (Kind::Call, F::SentToDead | F::Amplification | F::BulkheadUtilization)
            | (_, F::Utilization | F::BusiestInstanceUtilization | F::Conflicts | F::Everywhere) => {
                self != Self::Users
            }
            _ => self == Self::All,
        }
    }
}
