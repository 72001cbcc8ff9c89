//! A service that has too few workers or cores for its load.

use super::case::Case;
use super::instances::failing_probes;
use super::rows;
use super::rule::{Clause, Rule};
use crate::content::explanation::RootKind as K;
use crate::evidence::events::measured;
use crate::evidence::view::View;
use crate::evidence::witness::Witness;
use record::mechanism::Mechanism as M;
use record::{CauseKind, DueKind, Feature};

/// A saturated service that is offered less than this share of its capacity does not lack capacity.
const LOW_LOAD: f64 = 0.5;

const WITH_OVERLOAD: &[Clause] = &[
    earlier_backlog,
    fewer_instances,
    dropped_instances,
    Case::missing_timeout,
];
const WORKER_KEYS: &[&str] = &["workers", "instances", "threading", "queue", "endpoints"];
const CORE_KEYS: &[&str] = &["cores", "instances", "quota", "cpu_share", "endpoints"];

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Workers, K::Capacity, "{at} is overloaded")
        .label("overload at {at}")
        .time("queueing at {at}")
        .keys(WORKER_KEYS)
        .told(overload)
        .besides(WITH_OVERLOAD)
        .rows(rows::WORKERS),
    Rule::new(M::Cores, K::Capacity, "{at} is overloaded")
        .label("overload at {at}")
        .time("waiting for a core of {at}")
        .keys(CORE_KEYS)
        .told(overload)
        .besides(WITH_OVERLOAD)
        .rows(rows::CORES),
    Rule::new(
        M::HotInstance,
        K::HotInstance,
        "some instances of {at} are overloaded",
    )
    .label("overload at some instances of {at}")
    .time("queueing at {at}")
    .keys(WORKER_KEYS)
    .told(hot_instance)
    .besides(&[imbalance])
    .rows(rows::LOAD),
    Rule::new(
        M::NodeCores,
        K::Capacity,
        "{at} waits for the cores of its node",
    )
    .time("{at} on a crowded node")
    .keys(CORE_KEYS)
    .told(node_cores)
    .rows(rows::NODE),
    Rule::new(
        M::CpuThrottling,
        K::Limit,
        "{at} is throttled by its CPU limit",
    )
    .time("{at} throttled by its CPU limit")
    .keys(CORE_KEYS)
    .besides(&[Case::crowd])
    .rows(rows::LOAD),
    Rule::new(
        M::Contention,
        K::Contention,
        "concurrent requests slow each other down at {at}",
    )
    .besides(&[Case::crowd])
    .rows(rows::LOAD),
    Rule::new(
        M::MemoryPressure,
        K::Limit,
        "{at} is slowed down by memory pressure",
    )
    .keys(&["memory"])
    .rows(rows::LOAD),
];

fn overload(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    let resource = if case.mechanism == M::Cores {
        "cores"
    } else {
        "workers"
    };
    let is_saturated = match case.mechanism {
        M::Workers => view.has_no_free_workers(at),
        _ => view.is_saturated(at),
    };
    let state = if case.mechanism == M::Workers
        && view.amount("worker_growth.min", at).is_some()
        && !view.is_saturated(at)
        && case.most(Witness::event_link).is_none()
    {
        format!("the pool of workers of `{at}` grows too slowly for its load")
    } else if is_saturated {
        format!("`{at}` has no free {resource}")
    } else if is_resized(case) {
        format!("the instances of `{at}` that have the change have no free {resource}")
    } else if let Some(workload) =
        case.most(|witness| View::at(view.record, witness.window).spike(at))
    {
        format!("a traffic spike of `{workload}` takes all {resource} of `{at}`")
    } else if is_slowed(case) {
        // Without a rerun, nothing tells whether the slow work alone would do the harm.
        format!("the work of `{at}` is slow, and at times takes all of its {resource}")
    } else {
        format!("an instance of `{at}` at times has no free {resource}")
    };
    Some(case.with_holders(state))
}

/// Whether the requests wait behind work of the same service that a fault slows down.
fn is_slowed(case: &Case<'_>) -> bool {
    let slowed = case.most(|witness| {
        let link = witness.event_link()?;
        let is_work = link.at == case.at && link.what == CauseKind::Computing;
        (is_work && link.event()?.kind == DueKind::Fault).then_some(())
    });
    slowed.is_some()
}

/// Whether the requests wait at instances that a release or a config change has given another number of workers.
fn is_resized(case: &Case<'_>) -> bool {
    let changed = case.most(|witness| {
        let link = witness.event_link()?;
        (link.at == case.at && link.event()?.kind != DueKind::Fault).then_some(())
    });
    changed.is_some() && case.view.has(case.at, Feature::VaryingWorkers)
}

fn earlier_backlog(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    (view.is_saturated(at) && view.offered_load(at)? < LOW_LOAD)
        .then(|| format!("`{at}` works off an earlier backlog"))
}

fn fewer_instances(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    let wanted = &view.record.series.services.get(at)?.instances;
    if let Some(&[from, .., to]) = wanted.get(view.windows.clone())
        && to + 1.0 <= from
    {
        return Some(format!("the autoscaler shrinks `{at}`"));
    }
    // The warm-up only finds the number of instances for the usual load.
    let earlier = wanted.get(measured(view.record).start..view.windows.start);
    let falls = earlier
        .into_iter()
        .flatten()
        .scan(0.0, |peak: &mut f64, count| {
            *peak = peak.max(*count);
            Some((*peak, *count))
        });
    let up = view
        .of(at, |series| &series.instances_up)
        .or_else(|| view.mean(wanted));
    if let Some((peak, _)) = falls.filter(|(peak, count)| count + 1.0 <= *peak).last()
        && up.is_some_and(|up| up + 1.0 <= peak)
    {
        return Some(format!(
            "the autoscaler has shrunk `{at}` earlier and takes time to grow it back"
        ));
    }
    // An overload builds up at first; the rest may be the time in which its backlog drains.
    let mut onset = view.clone();
    onset.windows.end = view.windows.start + view.windows.len().div_ceil(3);
    view.instances_up(at).or_else(|| onset.instances_up(at))?;
    Some(format!("`{at}` is short of instances"))
}

fn dropped_instances(case: &Case<'_>) -> Option<String> {
    let why = failing_probes(&case.view, case.at)?;
    Some(format!(
        "callers drop instances of `{}` that are up{why}",
        case.at
    ))
}

fn hot_instance(case: &Case<'_>) -> Option<String> {
    let (at, resource) = (case.at, case.view.scarce(case.at));
    Some(case.with_holders(format!(
        "only some instances of `{at}` have no free {resource}"
    )))
}

/// Why the instances of a service get different loads.
fn imbalance(case: &Case<'_>) -> Option<String> {
    let (view, at) = (&case.view, case.at);
    let wanted = &view.record.series.services.get(at)?.instances;
    let has_grown = view.mean(wanted) > wanted.first().copied();
    let why = match () {
        () if view.has_unknown_instances(at) => {
            "callers never learn of the instances that the autoscaler adds"
        }
        () if view.has(at, Feature::Replication) => "requests go to its leader",
        () if view.has(at, Feature::Shards) => "each tenant stays in its shard",
        () if view.has(at, Feature::Weights) => "its balancer has weights",
        () if view.has(at, Feature::Connections) && has_grown => {
            "the instances that the autoscaler adds stay idle until callers open new connections"
        }
        () if view.has(at, Feature::Connections) => "callers keep their connections",
        () if view.has(at, Feature::Hashing) => "its balancer hashes keys",
        () => return None,
    };
    Some(why.to_owned())
}

fn node_cores(case: &Case<'_>) -> Option<String> {
    let node = case.view.saturated_node(case.at)?;
    let largest = case.view.record.nodes.get(node)?.word("largest.name");
    Some(format!(
        "`{}` waits for the cores of node `{node}`, of which `{largest}` uses most",
        case.at
    ))
}
