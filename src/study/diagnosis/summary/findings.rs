//! Problems that the figures of a whole service hide: one instance that is overloaded, instances that do not start or are
//! restarted, and undos that never end.

use super::nodes;
use crate::causes::{failing_start, restarted_by};
use crate::content::diagnosis::{Diagnosis, Incident, Symptom};
use crate::content::explanation::{Finding, FindingKind};
use crate::evidence::backlog;
use crate::evidence::view::View;
use crate::units::{count, share};
use itertools::Itertools;
use record::mechanism::Mechanism;
use record::profile::queue_of;
use record::{DueKind, Entry, Feature, RunRecord, edge};

/// The findings about nodes, of queues, of services, and of transactions.
pub(super) fn all(record: &RunRecord, diagnosis: &Diagnosis) -> Vec<Finding> {
    let mut found = Vec::from_iter(
        diagnosis
            .incidents
            .iter()
            .filter(|incident| incident.symptom != Symptom::Lost)
            .filter_map(|incident| of_incident(record, incident))
            .unique_by(|finding| finding.at.clone()),
    );
    let has_hot_partition = found.iter().any(|it| it.kind == FindingKind::HotPartition);
    found.splice(0..0, nodes::findings(record));
    let view = View::at_end(record);
    for (name, service) in &record.services {
        found.extend(stuck(&view, name));
        found.extend(restarts(record, name, service));
        found.extend(kept_in_registry(&view, name));
        // The partition is why its consumer is busy.
        if !(has_hot_partition && view.has(name, Feature::Partitions)) {
            found.extend(hot_instance(&view, name));
        }
    }
    found.extend(record.transactions.iter().filter_map(stuck_undo));
    found
}

/// A queue that falls behind, or a workload that misses an SLO for its latency.
fn of_incident(record: &RunRecord, incident: &Incident) -> Option<Finding> {
    let root = incident.root_causes.first();
    let why = root.map_or("no single cause stands out", |root| &root.words);
    let Some(queue) = queue_of(&incident.subject) else {
        let (at, workload) = (
            root.map_or(&*incident.subject, |root| edge::callee(&root.at)),
            &incident.subject,
        );
        let words = format!("responses to `{workload}` are slow: {why}");
        return (incident.symptom == Symptom::Slow && incident.misses_slo)
            .then(|| Finding::new(FindingKind::Late, at, words));
    };
    let is_hot = root.is_some_and(|root| root.mechanism == Mechanism::Partition)
        && backlog::hot_partition(record, queue).is_some();
    let kind = if is_hot {
        FindingKind::HotPartition
    } else {
        FindingKind::Backlog
    };
    Some(Finding::new(
        kind,
        queue,
        format!("{}: {why}", backlog::state(record, queue)?),
    ))
}

fn stuck_undo((name, transaction): (&String, &Entry)) -> Option<Finding> {
    let stuck = Some(transaction.count("stuck")).filter(|stuck| *stuck > 0)?;
    let stuck = count(stuck as f64);
    let words =
        format!("the undo or confirmation of {stuck} transactions of `{name}` never succeeds");
    Some(Finding::new(FindingKind::Stuck, name, words))
}

/// Restarts by a probe, which have made requests fail.
fn restarts(record: &RunRecord, name: &str, service: &Entry) -> Option<Finding> {
    let links = record
        .causes
        .chains
        .iter()
        .flatten()
        .filter(|link| edge::callee(&link.at) == name);
    let probe = links
        .filter_map(|link| link.due_to.as_ref())
        .find(|due| due.kind == DueKind::Liveness)?;
    let words = restarted_by(&probe.label);
    (service.count("restarts") > 0).then(|| Finding::new(FindingKind::Restarts, name, words))
}

fn kept_in_registry(view: &View<'_>, name: &str) -> Option<Finding> {
    let words = format!(
        "callers never learn that instances of `{name}` are down: self-preservation keeps them in the registry"
    );
    let is_unnoticed = view
        .record
        .discovery
        .get(name)?
        .count("down_detected_ms.count")
        == 0
        && View::at_end(view.record).instances_up(name).is_some();
    (is_unnoticed && view.is_kept_in_registry(name))
        .then(|| Finding::new(FindingKind::Unnoticed, name, words))
}

fn hot_instance(view: &View<'_>, name: &str) -> Option<Finding> {
    let service = view.record.services.get(name)?;
    let is_alone = service.mean("instances.max") == Some(1.0) || view.has(name, Feature::Standby);
    if !view.has_hot_instance(name) || is_alone {
        return None;
    }
    let words = format!(
        "`{}` has a utilization of {}, against {} for all instances of `{name}`",
        service.word("busiest_instance.name"),
        share(service.mean("busiest_instance.utilization")?),
        share(service.mean("utilization_up")?),
    );
    Some(Finding::new(FindingKind::HotInstance, name, words))
}

/// The window since which instances of a service have been starting without a break.
pub(super) fn starts_since(record: &RunRecord, service: &str) -> usize {
    let series = record.series.services.get(service);
    let none = series.and_then(|it| it.starting.iter().rposition(|n| *n == 0.0));
    none.map_or(0, |window| window + 1)
}

/// Instances that still run their start-up steps at the end: these have failed, or take all of the last windows.
fn stuck(view: &View<'_>, name: &str) -> Option<Finding> {
    let record = view.record;
    let series = record.series.services.get(name)?;
    let (starting, up) = (*series.starting.last()?, *series.instances_up.last()?);
    let is_slow = starts_since(record, name) < view.windows.start;
    if starting < 0.5 || !is_slow && !view.cannot_start(name) {
        return None;
    }
    let last = View::at(record, series.starting.len() - 1);
    let all = last
        .instances_up(name)
        .map_or(0.0, |(_, all)| all)
        .max(starting + up);
    let [starting, all] = [starting, all].map(count);
    let words = format!(
        "{starting} of {all} instances of `{name}` are still starting at the end of the run{}",
        failing_start(view, name).unwrap_or_default()
    );
    Some(Finding::new(FindingKind::Startup, name, words))
}
