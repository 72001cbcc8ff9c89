//! The damage of faults that spreads to other requests, or outlasts them.

use super::{ComponentKind, Row, Table};
use crate::cascade::{Cascade, Recovery};
use crate::metrics::Better::{Less, More};
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::Observed;

/// The recovery of a workload or a queue.
pub(super) fn recovery(of: fn(&Observed, usize) -> Option<&Recovery>) -> Vec<Row> {
    let mut t = Table::new(of);
    t.time("time_to_recover_ms", |recovery| Some(recovery.time()?.as_millis_f64()))
        .help("From the end of a fault, or from the start of one without an end, until it has recovered; the longest of several faults. Replications that do not recover have none");
    t.mean("recovered", Ratio, More, |recovery| {
        Some(f64::from(recovery.time().is_some()))
    })
    .help("The share of replications that recover");
    t.from(0)
        .of_cascade()
        .only("with faults", |parts, _| parts.has_faults);
    t.finish()
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Cascade>::new(|observed, _| observed.cascade.as_ref());
    t.ratio("collateral", (Ratio, Less), |cascade| cascade.collateral)
        .help("The share of requests that fail from the first fault until recovery, in the workloads that never call what the faults have hit; null if all do");
    t.mean("services", Count, Less, |cascade| Some(cascade.services as f64))
        .help("The blast radius: the services that no fault has hit, and that saturate, refuse requests, go down, or reject their own calls by a limit");
    t.mean("amplification", Count, Less, |cascade| cascade.amplification)
        .help("From the first fault until recovery: the attempts at a service ÷ those that the user requests of that time normally cause; the highest of any service, and null with too few requests");
    t.from(0).of_cascade();
    ComponentKind {
        key: "cascade",
        singular: "cascade",
        about: "How far the damage of faults spreads",
        rows: t.finish(),
        names: |parts| vec![parts.has_faults.then(String::new)],
    }
}
