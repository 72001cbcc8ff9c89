//! The columns that show a mechanism, and the component that has them.

use crate::content::diagnosis::Reason;
use crate::evidence::view::View;
use crate::figure::Gauge;
use record::columns::Column::{self, *};
use record::columns::Scope::{self, *};
use record::columns::column;
use record::mechanism::Mechanism;
use record::{Feature, edge};

pub(super) type Rows = &'static [(Scope, Column)];

pub(super) const WORKERS: Rows = &[
    (Service, InUse),
    (Service, InstancesUp),
    (Service, Rate),
    (Service, QueueLength),
];
pub(super) const CORES: Rows = &[
    (Service, Utilization),
    (Service, InstancesUp),
    (Service, Rate),
    (Service, QueueLength),
];
pub(super) const LOAD: Rows = &[(Service, Rate), (Service, QueueLength), (Service, Goodput)];
pub(super) const NODE: Rows = &[(Node, Utilization), (Service, QueueLength)];
pub(super) const POOL: Rows = &[(Pool, InUse), (Service, QueueLength)];
pub(super) const DEADLOCK: Rows = &[(Pool, InUse), (Service, InUse), (Service, Goodput)];
pub(super) const INSTANCES: Rows = &[(Service, InstancesUp)];
pub(super) const STARTS: Rows = &[(Service, InstancesUp), (Service, FailedStarts)];
pub(super) const BREAKER: Rows = &[(Call, BreakersOpen), (Service, Rate)];
pub(super) const LIMIT: Rows = &[(Call, ConcurrencyLimit), (Service, Rate)];
pub(super) const CALLS: Rows = &[(Service, Rate)];
pub(super) const ABANDONED: Rows = &[(Service, Wasted)];
pub(super) const BACKLOG: Rows = &[(Queue, QueueLength), (Queue, Rate), (Queue, Goodput)];

/// The gauges of a mechanism at its place. The place may lack some of them.
pub(super) fn gauges(view: &View<'_>, reason: &Reason, rows: Rows) -> Vec<Gauge> {
    let gauges = rows.iter().filter_map(|&(scope, own)| {
        let name = match scope {
            Service => edge::callee(&reason.at),
            Node => view.saturated_node(&reason.at)?,
            _ => &reason.at,
        };
        // A mean over instances of different sizes hides the small ones that are full.
        let is_diluted = reason.mechanism == Mechanism::Workers
            && view.has(name, Feature::VaryingWorkers)
            && !view.has_no_free_workers(name);
        if own == InUse && is_diluted {
            return None;
        }
        // Workers that never wait are in use exactly while they are utilized.
        let lacks_it = own == InUse && column(view.record, (scope, name), own).is_empty();
        Some(Gauge::new(
            scope,
            name,
            if lacks_it { Utilization } else { own },
        ))
    });
    let needed = (reason.mechanism == Mechanism::CannotStart)
        .then(|| view.startup_call(edge::callee(&reason.at)));
    let of_needed = needed.flatten().into_iter().flat_map(|call| {
        CORES
            .iter()
            .map(|&(scope, own)| Gauge::new(scope, edge::callee(call), own))
    });
    gauges.chain(of_needed).collect()
}
