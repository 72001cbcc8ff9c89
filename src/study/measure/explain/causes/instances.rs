//! Instances that are down, do not start, or have lost their role.

use super::case::Case;
use super::rule::Rule;
use crate::measure::explain::content::explanation::RootKind as K;
use crate::measure::explain::evidence::view::View;
use crate::measure::explain::units::{count, duration, ended, sentences};
use crate::record::mechanism::Mechanism as M;
use crate::record::replication::of_maximum;
use crate::record::{CauseKind, Feature, edge};

/// A failover is named beside another cause if it takes this share of its time.
const MIN_LEADERLESS: f64 = 0.25;
const START_KEYS: &[&str] = &["instances", "startup", "liveness"];
const DEAD_WAIT: &str = "waiting for a dead instance of {at}";

pub(super) const RULES: &[Rule] = &[
    Rule::new(M::Down, K::Down, "{at} has no instance up")
        .time(DEAD_WAIT)
        .keys(START_KEYS)
        .told(down),
    Rule::new(
        M::Paused,
        K::Down,
        "an instance of {at} is paused, and still gets requests",
    )
    .time("waiting for a paused instance of {at}")
    .told(down),
    Rule::new(
        M::InFlight,
        K::Down,
        "requests in flight are lost when instances of {at} go down",
    )
    .time(DEAD_WAIT)
    .told(in_flight),
    Rule::new(
        M::StaleEndpoints,
        K::Down,
        "callers keep sending to instances of {at} that are gone",
    )
    .time(DEAD_WAIT)
    .keys(&["discovery"])
    .told(stale_endpoints),
    Rule::new(
        M::NoEndpoints,
        K::Down,
        "{caller} knows of no ready instance of {service}",
    )
    .keys(&["discovery"])
    .told(no_endpoints),
    Rule::new(
        M::Restarts,
        K::Down,
        "a probe restarts the instances of {service}",
    )
    .keys(START_KEYS)
    .told(restarts),
    Rule::new(
        M::Exits,
        K::Down,
        "instances of {service} exit by themselves",
    )
    .told(exits),
    Rule::new(
        M::OutOfMemory,
        K::Limit,
        "instances of {service} run out of memory",
    )
    .keys(&["memory"])
    .told(out_of_memory),
    Rule::new(M::Leak, K::Limit, "{at} leaks memory or connections").told(leak),
    Rule::new(M::NoRoom, K::Down, "instances of {service} fit on no node"),
    Rule::new(
        M::CannotStart,
        K::Startup,
        "instances of {service} cannot start",
    )
    .keys(START_KEYS)
    .told(cannot_start),
    Rule::new(
        M::ColdStart,
        K::Down,
        "requests wait for an instance of {at} to start",
    )
    .keys(START_KEYS),
    Rule::new(M::Failover, K::Leaderless, "{at} is failing over")
        .time("failover of {at}")
        .keys(&["replication"])
        .told(|case| failover(&case.view, case.at)),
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
    .told(|case| Some(sentences(case.clause.clone(), [long_failover(case)]))),
];

fn down(case: &Case<'_>) -> Option<String> {
    let call = case.most(|witness| {
        let above = witness.chain[..witness.root].last()?;
        (above.what == CauseKind::Waiting).then_some(&*above.at)
    });
    let endless = call.filter(|call| case.view.lacks_timeout(call));
    let endless =
        endless.map(|call| format!("`{}` waits for it without a timeout", edge::caller(call)));
    Some(sentences(
        drain(case).unwrap_or(case.clause.clone()),
        [endless],
    ))
}

/// That a drain has left a service without instances.
fn drain(case: &Case<'_>) -> Option<String> {
    let (label, service) = (case.due_to()?, case.service());
    let mut events = case.view.record.written_events().iter();
    events
        .any(|event| event.label == label && event.evicted.iter().any(|name| name == service))
        .then(|| format!("the drain evicts all instances of `{service}` at once: they all run there, and have no disruption budget"))
}

fn in_flight(case: &Case<'_>) -> Option<String> {
    Some(sentences(
        case.clause.clone(),
        [scale_down(case), long_promotion(case)],
    ))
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
    Some(sentences(
        format!("{}{why}", case.clause),
        [long_promotion(case)],
    ))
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

fn restarts(case: &Case<'_>) -> Option<String> {
    let service = case.service();
    let probe = case.due_to()?.strip_suffix(service)?;
    Some(format!("the {probe}`{service}` restarts its instances"))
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
        None => case
            .due_to()?
            .strip_suffix(service)
            .map(|why| format!("{} ({why}`{service}`)", case.clause))?,
    })
}

/// Its label ends with the endpoints that leak.
fn leak(case: &Case<'_>) -> Option<String> {
    let named = case.named()?;
    let quoted = named
        .split_once(" in ")
        .map(|(what, endpoints)| format!("{what} in `{}`", endpoints.replace(" or ", "` or `")));
    quoted.or(Some(named))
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
        None => case
            .crowd()
            .unwrap_or("it is not known which requests hold it".to_owned()),
    };
    Some(sentences(
        format!("{}: {holders}", case.clause),
        [case.missing_timeout()],
    ))
}

fn cannot_start(case: &Case<'_>) -> Option<String> {
    Some(case.clause.clone() + &failing_start(&case.view, case.service())?)
}

/// The end of a sentence about instances that do not start.
pub(crate) fn failing_start(view: &View<'_>, service: &str) -> Option<String> {
    let call = view.startup_call(service)?;
    let failures = view.record.calls.get(call)?.kinds("failed")?;
    let (outcome, times) = failures
        .iter()
        .max_by_key(|(_, times)| **times)
        .filter(|(_, times)| **times > 1)?;
    let (target, times) = (edge::target(call), count(*times as f64));
    Some(format!(
        ": their call to `{target}` {} {times} times",
        ended(outcome)
    ))
}

fn read_only(case: &Case<'_>) -> Option<String> {
    let has_connections = case.view.has(case.at, Feature::Connections);
    has_connections.then(|| format!("{}, because open connections stay there", case.clause))
}

/// How a service was without a leader, and what ended that, if it is known.
fn failover(view: &View<'_>, service: &str) -> Option<String> {
    let (group, record) = (view.record.groups.get(service)?, view.record);
    let is_standby = view.has(service, Feature::Standby);
    let mut spans = view.leaderless(service);
    let lasts = spans.any(|span| span.to_s >= record.simulated_s && span.from_s < view.end_s());
    // Counts tell how an outage ended only if it is the only one, and after the warm-up. Replicas also begin with one.
    let runs = u64::from(record.replications);
    let is_only = is_standby
        && view.leaderless(service).count() == 1
        && group.count("leaderless_ms.count") == runs;
    let end = match group.count("elections") {
        _ if lasts => ", until the run ends",
        0 if is_only => ", until the same one is back",
        promotions if is_only && promotions == runs => ", until a standby is promoted",
        _ => "",
    };
    let role = if is_standby { "primary" } else { "leader" };
    let time = duration(1e3 * view.leaderless_s(service)?);
    let mean = of_maximum(record);
    Some(match view.lost_leader(service).count() {
        1 if record.replications == 1 => {
            format!("`{service}` has no {role} for {time}{end}")
        }
        0 | 1 => format!("`{service}` has no {role} for up to {time}{mean}{end}"),
        _ => format!(
            "`{service}` loses its {role} again and again, for up to {time} at a time{mean}"
        ),
    })
}

/// The same, if it accounts for much of the time of another cause.
fn long_failover(case: &Case<'_>) -> Option<String> {
    let (view, service) = (&case.view, case.service());
    view.lost_leader(service).next()?;
    view.leaderless_s(service)
        .filter(|seconds| *seconds >= MIN_LEADERLESS * (view.end_s() - view.start_s()))?;
    failover(view, service)
}

/// The same only for a standby. Among replicas, a request that waits for an election has that as its own cause.
fn long_promotion(case: &Case<'_>) -> Option<String> {
    long_failover(case).filter(|_| case.view.has(case.service(), Feature::Standby))
}
