//! Instances that are down, do not start, or have lost their role.

use super::case::Case;
use super::rows;
use super::rule::Rule;
use crate::content::explanation::RootKind as K;
use crate::evidence::events::leaderless;
use crate::evidence::view::View;
use crate::units::ended;
use record::mechanism::Mechanism as M;
use record::{CauseKind, Feature, edge};

/// A failover is named beside another cause if it takes this share of its time.
const MIN_LEADERLESS: f64 = 0.25;
const START_KEYS: &[&str] = &["instances", "startup", "liveness"];
const DEAD_WAIT: &str = "waiting for a dead instance of {at}";

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Down, K::Down, "{at} has no instance up")
        .time(DEAD_WAIT)
        .keys(START_KEYS)
        .told(drain)
        .besides(&[endless_wait])
        .rows(rows::INSTANCES),
    Rule::new(
        M::Paused,
        K::Down,
        "an instance of {at} is paused, and still gets requests",
    )
    .time("waiting for a paused instance of {at}")
    .besides(&[endless_wait])
    .rows(rows::LOAD),
    Rule::new(
        M::InFlight,
        K::Down,
        "requests in flight are lost when instances of {at} go down",
    )
    .time(DEAD_WAIT)
    .besides(&[scale_down, long_promotion])
    .rows(rows::INSTANCES),
    Rule::new(
        M::StaleEndpoints,
        K::Down,
        "callers keep sending to instances of {at} that are gone",
    )
    .time(DEAD_WAIT)
    .keys(&["discovery"])
    .told(stale_endpoints)
    .besides(&[long_promotion])
    .rows(rows::INSTANCES),
    Rule::new(
        M::NoEndpoints,
        K::Down,
        "{caller} knows of no ready instance of {service}",
    )
    .keys(&["discovery"])
    .told(no_endpoints)
    .rows(rows::INSTANCES),
    Rule::new(
        M::Restarts,
        K::Down,
        "a probe restarts the instances of {service}",
    )
    .keys(START_KEYS)
    .told(|case| case.due_to().map(restarted_by))
    .rows(rows::INSTANCES),
    Rule::new(
        M::Exits,
        K::Down,
        "instances of {service} exit by themselves",
    )
    .told(exits)
    .rows(rows::INSTANCES),
    Rule::new(
        M::OutOfMemory,
        K::Limit,
        "instances of {service} run out of memory",
    )
    .keys(&["memory"])
    .told(out_of_memory)
    .besides(&[Case::missing_timeout])
    .rows(rows::INSTANCES),
    Rule::new(M::Leak, K::Limit, "{at} leaks memory or connections")
        .told(|case| case.due_to_as_clause()),
    Rule::new(M::NoRoom, K::Down, "instances of {service} fit on no node").rows(rows::INSTANCES),
    Rule::new(
        M::CannotStart,
        K::Startup,
        "instances of {service} cannot start",
    )
    .keys(START_KEYS)
    .told(cannot_start)
    .besides(&[overloaded_by_starts])
    .rows(rows::STARTS),
    Rule::new(
        M::ColdStart,
        K::Down,
        "requests wait for an instance of {at} to start",
    )
    .keys(START_KEYS)
    .rows(rows::INSTANCES),
    Rule::new(M::Failover, K::Leaderless, "{at} is failing over")
        .time("failover of {at}")
        .keys(&["replication"])
        .told(|case| deposed_leader(case).or_else(|| failover(&case.view, case.at)))
        .rows(rows::INSTANCES),
    Rule::new(
        M::ReadOnly,
        K::Leaderless,
        "writes still reach the old, read-only primary of {at}",
    )
    .told(read_only),
    Rule::new(
        M::PacketLoss,
        K::Network,
        "packets between {caller} and {target} are lost",
    )
    .time("waiting for lost packets of {target}")
    .besides(&[long_failover])
    .rows(rows::CALLS),
];

fn endless_wait(case: &Case<'_>) -> Option<String> {
    let call = case.most(|witness| {
        let above = witness.chain[..witness.root].last()?;
        (above.what == CauseKind::Waiting).then_some(&*above.at)
    });
    let call = call.filter(|call| case.view.lacks_timeout(call))?;
    Some(format!(
        "`{}` waits for it without a timeout",
        edge::caller(call)
    ))
}

/// That a drain has left a service without instances.
fn drain(case: &Case<'_>) -> Option<String> {
    let (view, service) = (&case.view, case.service());
    let event = case.most(|witness| view.event(witness.chain.get(witness.root)?))?;
    let evicted = &event.written(view.record)?.evicted;
    (evicted.iter().any(|name| name == service))
        .then(|| format!("the drain evicts all instances of `{service}` at once: they all run there, and have no disruption budget"))
}

/// Busy instances have stopped, and neither a fault nor a rollout is the reason.
pub(super) fn scale_down(case: &Case<'_>) -> Option<String> {
    let service = case.most(|witness| {
        let stop = witness.chain.last()?;
        (stop.mechanism() == Some(M::InFlight) && stop.due_to.is_none()).then_some(&stop.at)
    })?;
    case.view
        .has_scaled_down(service)
        .then(|| "they stop as the autoscaler scales down".to_owned())
}

fn stale_endpoints(case: &Case<'_>) -> Option<String> {
    let (view, service) = (&case.view, case.service());
    let discovery = view
        .record
        .discovery
        .get(service)
        .map(|entry| entry.word("kind"));
    let why = match discovery {
        _ if view.is_kept_in_registry(service) => ": self-preservation keeps them in the registry",
        _ if view.has(service, Feature::Connections) => {
            ", because their open connections stay there"
        }
        _ if !view.has(service, Feature::Discovery) => ", as no discovery removes them",
        Some("lease") => ", until the leases and lists of the registry catch up",
        Some("eureka") => ", until the leases and caches of Eureka catch up",
        Some("consul") => ", until Consul tells them",
        Some("kubernetes") => ", until Kubernetes has updated their lists of endpoints",
        Some("dns") => ", until their DNS records change",
        Some("gossip") => ", until gossip tells them",
        Some("health_check") => ", until health checks remove them",
        _ => "",
    };
    Some(format!("{}{why}", case.clause))
}

fn no_endpoints(case: &Case<'_>) -> Option<String> {
    let (view, service) = (&case.view, case.service());
    if let Some((_, behind)) = &case.behind {
        return Some(format!(
            "no instance of `{service}` is ready, because its probes fail: {behind}"
        ));
    }
    let up = view.instances_up(service).map(|(up, _)| up);
    if up == Some(0.0) {
        return drain(case).or(Some(format!("`{service}` has no instance up")));
    }
    view.record
        .discovery
        .get(service)
        .filter(|discovery| up.is_none() && discovery.count("false_positives") > 0)?;
    Some(format!(
        "callers have dropped all instances of `{service}`, although these are up{}",
        failing_probes(view, service).unwrap_or_default()
    ))
}

/// The end of a sentence about instances that are dropped although they are up.
pub(super) fn failing_probes(view: &View<'_>, service: &str) -> Option<String> {
    view.record
        .discovery
        .get(service)
        .filter(|discovery| discovery.count("false_positives") > 0)?;
    let mut endpoints = ["health_check.endpoint", "readiness.endpoint"]
        .into_iter()
        .flat_map(|id| view.settings(id, service));
    Some(format!(
        ": their probes call `{service}.{}`, which fails or is too slow",
        endpoints.next()?.value
    ))
}

/// That a probe, as the record calls it, restarts instances.
pub(crate) fn restarted_by(probe: &str) -> String {
    format!("the {probe} restarts its instances")
}

fn exits(case: &Case<'_>) -> Option<String> {
    let service = case.service();
    let failed_call = case.most(|witness| {
        let link = witness.behind().first()?;
        (link.what == CauseKind::Failed).then_some((edge::target(&link.at), link.how.as_deref()))
    });
    Some(match case.view.poisonous_queue(service) {
        Some(queue) => format!(
            "poison messages of `{queue}` crash the instances of `{service}` to which they are delivered"
        ),
        None if let Some((target, how)) = failed_call => {
            let ending = if how == Some("timeout") {
                "times out"
            } else {
                "fails"
            };
            format!("{} when their call of `{target}` {ending}", case.clause)
        }
        None => format!("{} ({})", case.clause, case.due_to()?),
    })
}

fn out_of_memory(case: &Case<'_>) -> Option<String> {
    if let Some((_, leak)) = case
        .behind
        .as_ref()
        .filter(|(behind, _)| behind.mechanism == M::Leak)
    {
        return Some(format!("{}, because {leak}", case.clause));
    }
    let holders = match case.awaited() {
        Some(call) => format!("their oldest requests wait for `{}`", edge::target(call)),
        None => Case::crowd(case)?,
    };
    Some(format!("{}, while {holders}", case.clause))
}

fn cannot_start(case: &Case<'_>) -> Option<String> {
    Some(case.clause.clone() + &failing_start(&case.view, case.service())?)
}

/// The end of a sentence about instances that do not start.
pub(crate) fn failing_start(view: &View<'_>, service: &str) -> Option<String> {
    let call = view.startup_call(service)?;
    let (target, own) = (edge::target(call), view.record.calls.get(call)?);
    let failures = own.kinds("failed").into_iter().flatten();
    let outcome = failures
        .filter(|(_, times)| **times > 1)
        .max_by_key(|(_, times)| **times);
    match outcome {
        Some((outcome, _)) => Some(format!(
            ": their call to `{target}` {} again and again",
            ended(outcome)
        )),
        None => (own.count("attempts") > own.count("calls"))
            .then(|| format!(": they keep retrying `{target}`")),
    }
}

fn overloaded_by_starts(case: &Case<'_>) -> Option<String> {
    let needed = edge::callee(case.view.startup_call(case.service())?);
    (case.view.is_saturated(needed))
        .then(|| format!("`{needed}` has no free {}", case.view.scarce(needed)))
}

fn read_only(case: &Case<'_>) -> Option<String> {
    let has_connections = case.view.has(case.at, Feature::Connections);
    has_connections.then(|| format!("{}, because open connections stay there", case.clause))
}

pub(super) fn deposed_leader(case: &Case<'_>) -> Option<String> {
    case.most(|witness| witness.deposed_after(case.view.record).map(|_| ()))?;
    Some(format!(
        "a member of `{}` deposes its leader when it returns after the fault",
        case.at
    ))
}

/// How a service was without a leader, and what ended that, if it is known.
fn failover(view: &View<'_>, service: &str) -> Option<String> {
    let (group, record) = (view.record.groups.get(service)?, view.record);
    let is_standby = view.has(service, Feature::Standby);
    let mut spans = leaderless(record, service);
    let lasts = spans.any(|span| span.to_s >= record.simulated_s && span.from_s < view.end_s());
    // Counts tell how an outage ended only if it is the only one, and after the warm-up. Replicas also begin with one.
    let runs = u64::from(record.replications);
    let is_only = is_standby
        && leaderless(record, service).count() == 1
        && group.count("leaderless_ms.count") == runs;
    let end = match group.count("elections") {
        _ if lasts => ", until the run ends",
        0 if is_only => ", until the same one is back",
        promotions if is_only && promotions == runs => ", until a standby is promoted",
        _ => "",
    };
    let role = if is_standby { "primary" } else { "leader" };
    Some(match view.lost_leader(service).count() {
        0 | 1 => format!("`{service}` has no {role}{end}"),
        _ => format!("`{service}` loses its {role} again and again"),
    })
}

/// The same, if it accounts for much of the time of another cause.
fn long_failover(case: &Case<'_>) -> Option<String> {
    let (view, service) = (&case.view, case.service());
    let long_s = MIN_LEADERLESS * (view.end_s() - view.start_s());
    view.lost_leader(service)
        .find(|span| span.to_s - span.from_s >= long_s)?;
    failover(view, service)
}

/// The same only for a standby. Among replicas, a request that waits for an election has that as its own cause.
fn long_promotion(case: &Case<'_>) -> Option<String> {
    long_failover(case).filter(|_| case.view.has(case.service(), Feature::Standby))
}
