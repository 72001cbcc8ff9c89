//! Tells a setting, which its owner chooses, from a change of what happens to a system.

use model::{Model, Set};
use std::collections::BTreeMap;

/// The duration, load, SLOs and faults, which must be equal for a fair ranking.
pub fn conditions(model: &Model) -> impl PartialEq {
    let workloads = model.workloads.iter().enumerate().map(|(id, workload)| {
        (
            &workload.name,
            (&workload.source, model.slo.of_workload(id)),
        )
    });
    let faults = model
        .faults
        .iter()
        .map(|fault| (&fault.when, fault.kind.label(model)));
    (
        model.run.duration,
        BTreeMap::from_iter(workloads),
        Vec::from_iter(faults),
    )
}

/// Whether the `sets` of a `changed` model change what happens to it, and are not only another setting of it.
pub fn changes_conditions(model: &Model, changed: &Model, sets: &[Set]) -> bool {
    let is_of_world = |path: &str| matches!(path.split('.').next(), Some("faults" | "network"));
    let events = |model| model::timeline(model).len();
    conditions(model) != conditions(changed)
        || events(model) != events(changed)
        || sets.iter().any(|set| is_of_world(&set.path))
}
