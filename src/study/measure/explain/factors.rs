//! A root cause and what made it worse, each with the figures of its time.

use super::diagnosis::{Factor, Reason};
use super::evidence::{Harm, Witness, leading, mechanisms, ranked};
use super::incidents::core_windows;
use super::view::View;
use super::wording::{count, duration, figure, share};
use super::{backlog, findings, phrases, reasons};
use crate::measure::exhausted::SATURATED;
use crate::record::mechanism::{Mechanism as M, Role};
use crate::record::{Cause, CauseKind, DueKind, Feature, RunRecord, edge};
use itertools::Itertools;

/// The figures of a root cause leave out this share of its evidence at each end, where it sets in and fades.
pub(super) const FIGURES_MARGIN: f64 = 0.1;
/// A mechanism made an incident worse if it lies on the way of this share of the root cause's evidence.
const MIN_WORSE_SHARE: f64 = 0.2;
const MAX_WORSE: usize = 2;
/// Retries or a rise of the load are named from this factor on.
pub(super) const MIN_LOAD_FACTOR: f64 = 1.3;
/// Slower work is named from this factor on; less may come from the mix of requests.
const MIN_SLOWDOWN: f64 = 2.0;
/// A rate is quoted from so many requests on, when its standard error is a tenth.
const MIN_REQUESTS: f64 = 100.0;
/// With less than this share of its capacity in demand, a service does not lack capacity.
const LOW_UTILIZATION: f64 = 0.5;
/// A statement about the evidence is made without its share if it holds for this much.
const MAJORITY: f64 = 0.5;

/// The factor of witnesses with the same root cause.
pub(super) fn root_cause(record: &RunRecord, witnesses: &[&Witness<'_>], share: f64) -> Factor {
    let (reason, all) = (witnesses[0].reason(), || witnesses.iter().copied());
    let windows = core_windows(all(), FIGURES_MARGIN);
    let view = View { record, windows };
    let holder = leading(all(), |witness| witness.chain.get(witness.root)?.holder());
    let behind = leading(all(), |witness| {
        let rest = Witness::new(&view, witness.behind().iter().copied(), 0.0, Harm::Failure);
        (rest.mechanism != M::Unknown).then(|| rest.reason())
    });
    let mut factor = Factor {
        mechanism: reason.mechanism,
        at: reason.at.clone(),
        share,
        holder: holder.map(|(endpoint, _)| endpoint.to_owned()),
        behind: behind.map(|(reason, _)| reason),
        assumed: assumed(record, &reason),
        words: String::new(),
    };
    factor.words = sentence(&view, &reason, witnesses, factor.behind.as_ref());
    factor.words += &reasons::of(&view, &reason, witnesses).unwrap_or_default();
    if matches!(reason.mechanism, M::StaleEndpoints | M::Down | M::InFlight) {
        factor.words += &open_transactions(&view, &reason.at).unwrap_or_default();
    }
    let cold = most(witnesses, |witness| {
        let mut causes = witness.chain.iter().filter_map(|link| link.due_to.as_ref());
        causes
            .any(|cause| cause.kind == DueKind::ColdCode)
            .then_some(())
    });
    if reason.mechanism != M::ColdCode && cold.is_some() {
        factor.words += "; instances are slow while they warm up";
    }
    let cache = most(witnesses, |witness| {
        let above = witness.chain.iter().take(witness.root);
        Some(&above.rev().find(|link| link.what == CauseKind::Missed)?.at)
    });
    if let Some((owner, _)) = cache {
        factor.words += &format!("; these requests are cache misses of {owner}");
    }
    factor
}

/// The key that most of the evidence has, and its share.
pub(super) fn most<'w, 'a, K: Ord>(
    witnesses: &[&'w Witness<'a>],
    key: impl Fn(&'w Witness<'a>) -> Option<K>,
) -> Option<(K, f64)> {
    leading(witnesses.iter().copied(), key).filter(|(_, share)| *share >= MAJORITY)
}

fn sentence(
    view: &View<'_>,
    reason: &Reason,
    witnesses: &[&Witness<'_>],
    behind: Option<&Reason>,
) -> String {
    let (record, at, service) = (view.record, &*reason.at, edge::callee(&reason.at));
    let clause = phrases::clause_in(view, reason);
    let because = behind.map_or(String::new(), |behind| {
        match (reason.mechanism, behind.mechanism) {
            // For a partition, it is enough that one instance is down.
            (M::NoConsumer | M::Broker, M::Down) => {
                format!(", because {} has lost an instance", behind.at)
            }
            (M::Redelivery, M::InFlight) => format!(
                ", because instances of {} stop in the middle of a job",
                behind.at
            ),
            _ => format!(", because {}", phrases::clause_in(view, behind)),
        }
    });
    // The call for which those wait that hold the resource.
    let awaited = most(witnesses, |witness| {
        let call = witness
            .behind()
            .iter()
            .find(|link| !matches!(link.what, CauseKind::InVain | CauseKind::Missed))?;
        (call.what == CauseKind::Waiting).then(|| edge::target(&call.at))
    });
    let holder = most(witnesses, |witness| {
        witness.chain.get(witness.root)?.holder()
    });
    let holder =
        holder.filter(|_| reason.mechanism == M::Pool || view.endpoints_in_use(service) > 1);
    let held = match (&holder, &awaited) {
        (Some((endpoint, part)), Some((target, _))) => format!(
            "; {endpoint} holds {}, mostly waiting for {target}",
            share(*part)
        ),
        (Some((endpoint, part)), None) => format!("; {endpoint} holds {}", share(*part)),
        (None, Some((target, part))) => {
            format!("; {} of the holders wait for {target}", share(*part))
        }
        (None, None) => String::new(),
    };
    match reason.mechanism {
        M::Workers
            if view.amount("worker_growth.min", at).is_some()
                && !view.is_saturated(at)
                && most(witnesses, Witness::event_link).is_none() =>
        {
            format!("the thread pool of {at} grows too slowly for its load")
        }
        M::HotInstance if view.has_unknown_instances(at) => format!(
            "callers never learn of the instances that were added to {at}, so the first ones get all the load"
        ),
        // The utilization of a service whose number of workers changes counts the most that it ever has.
        M::Workers if awaited.is_some() || view.has(at, Feature::VaryingWorkers) => {
            format!("the workers of {at} are exhausted{held}")
        }
        M::Workers | M::Cores
            if !view.is_saturated(at)
                && let Some((workload, _)) = most(witnesses, |witness| {
                    View::at(record, witness.window).spike(at)
                }) =>
        {
            phrases::spike(workload, at)
        }
        M::Workers | M::Cores => {
            let holder = holder.map(|(endpoint, part)| {
                format!("; {endpoint} holds {} of its workers", share(part))
            });
            format!("{}{}", load(view, reason), holder.unwrap_or_default())
        }
        M::HotInstance => {
            findings::hot_instance(view, at).map_or(clause, |finding| finding.words)
                + phrases::imbalance(view, at)
                + &held
        }
        M::NodeCores => {
            let node = view
                .saturated_node(at)
                .and_then(|node| Some((node, record.nodes.get(node)?.word("largest.name"))));
            node.map_or(clause, |(node, largest)| format!("{at} waits for the cores of node {node}, which is saturated; {largest} uses most of them"))
        }
        M::Pool if view.is_behind_exclusive(at) => {
            let holder = holder.map_or("those that hold it", |(endpoint, _)| endpoint);
            format!("requests for {at} queue behind an exclusive `hold`, which waits for {holder}")
        }
        M::Pool => format!("{clause}{held}"),
        M::QueueFull
            if let Some(rate) = record
                .series
                .queues
                .get(at)
                .and_then(|queue| view.mean(&queue.acknowledged)) =>
        {
            format!(
                "{clause}, and stops its producers; its consumers finish {} messages a second",
                figure(rate)
            )
        }
        M::Exits if let Some(queue) = view.poisonous_queue(service) => format!(
            "poison messages of {queue} crash the instances of {service} to which they are delivered"
        ),
        M::Partition | M::Prefetch => {
            let busy = match (&awaited, behind) {
                (Some((target, _)), _) => format!("; those ahead wait for {target}"),
                (None, Some(behind)) => format!(
                    "; those ahead spend their time on {}",
                    phrases::time_spent(behind)
                ),
                (None, None) => String::new(),
            };
            let hot =
                backlog::hot_partition(record, at).filter(|_| reason.mechanism == M::Partition);
            let hot = hot
                .zip(backlog::partitions(record, at))
                .map(|((number, part), all)| {
                    format!("; partition {number} of {all} gets {} of them", share(part))
                });
            clause + &hot.unwrap_or_default() + &busy
        }
        M::Deadlock => {
            let cycle = most(witnesses, |witness| {
                let resources = mechanisms(&witness.chain)
                    .into_iter()
                    .filter(|(mechanism, _)| mechanism.role() == Role::Resource);
                let places =
                    Vec::from_iter(resources.map(|(_, position)| &witness.chain[position].at));
                let start = (0..places.len())
                    .find(|first| places[first + 1..].contains(&places[*first]))?;
                let places = places[start..].iter().sorted().dedup();
                Some({ places }.join(", "))
            });
            cycle.map_or(clause, |(cycle, _)| {
                format!("deadlock: the requests that hold {cycle} wait for the same in turn")
            })
        }
        M::StaleEndpoints
            if let Some(finding) = findings::kept_in_registry(&View::at_end(record), service) =>
        {
            finding.words
        }
        M::StaleEndpoints | M::InFlight | M::PacketLoss
            if view.lost_leader(service).next().is_some()
                && let Some(failover) = failover(view, service) =>
        {
            format!("{failover}; {clause}")
        }

        M::Failover => failover(view, at).unwrap_or(clause),
        M::NoEndpoints if let Some(behind) = behind => format!(
            "{clause}, because its probes fail: {}",
            phrases::clause(behind)
        ),
        M::Poison if backlog::partitions(record, at).is_some() => {
            let longest = record
                .queues
                .get(at)
                .and_then(|queue| queue.mean("time_ms.max"));
            clause
                + &longest.map_or(String::new(), |ms| {
                    format!(
                        ", which block their partitions; the others wait up to {}",
                        duration(ms)
                    )
                })
        }
        M::InDoubt => {
            let times = record
                .transactions
                .values()
                .filter_map(|transaction| transaction.mean("in_doubt_ms.max"));
            let time = times
                .reduce(f64::max)
                .map(|ms| format!(" for up to {}", duration(ms)));
            let coordinator = behind
                .map(|coordinator| format!(", since its coordinator {} went down", coordinator.at));
            clause + &time.unwrap_or_default() + &coordinator.unwrap_or_default()
        }
        M::CircuitBreaker | M::TrialCalls | M::Throttle | M::Ejection if behind.is_some() => {
            clause + " after the fault is over"
        }
        M::Backoff | M::Redelivery | M::NoConsumer | M::Broker => clause + &because,
        M::OutOfMemory if behind.is_some_and(|behind| behind.mechanism == M::Leak) => {
            clause + " because of a leak"
        }
        M::OutOfMemory => {
            clause
                + &awaited.map_or(String::new(), |(target, _)| {
                    format!(" while their requests wait for {target}")
                })
        }
        M::CannotStart => {
            findings::stuck(&View::at_end(record), service).map_or(clause, |finding| finding.words)
        }
        M::Restarts | M::Exits | M::Leak | M::Connections => {
            let label = most(witnesses, |witness| {
                Some(witness.chain[witness.root].due_to.as_ref()?.label.clone())
            });
            match (reason.mechanism, label) {
                (_, None) => clause,
                (M::Restarts, Some((label, _))) => format!("the {label} restarts its instances"),
                (M::Exits, Some((label, _))) => format!("{clause} ({label})"),
                (_, Some((label, _))) => label,
            }
        }
        _ => clause,
    }
}

/// How the demand on a service compares with what it can serve.
fn load(view: &View<'_>, reason: &Reason) -> String {
    let service = &reason.at;
    let requests = |view: &View<'_>| {
        view.demand(service) * view.windows.len() as f64 * view.record.series.window_s
    };
    // An overload builds up at first; the rest may be the time in which its backlog drains.
    let mut onset = view.clone();
    onset.windows.end = view.windows.start + view.windows.len().div_ceil(3);
    let view = if requests(&onset) >= MIN_REQUESTS {
        &onset
    } else {
        view
    };
    let (has_rates, before) = (requests(view) >= MIN_REQUESTS, view.before());
    let utilization = view
        .of(service, |series| series.utilization_of_up())
        .unwrap_or(0.0);
    let capacity = view.of(service, |series| &series.completed).unwrap_or(0.0) / utilization;
    let (demand, usual) = (view.demand(service), before.demand(service));
    // A circuit breaker can keep the mean utilization of an overloaded service low.
    let is_overloaded = has_rates && capacity > 0.0 && demand > capacity;
    let mut words = if is_overloaded {
        format!(
            "{service} is saturated: it can serve about {} of {} req/s",
            figure(capacity),
            figure(demand)
        )
    } else if utilization >= SATURATED && demand < LOW_UTILIZATION * capacity {
        format!("{service} works off an earlier backlog")
    } else if utilization >= SATURATED {
        format!(
            "{service} is saturated: its utilization is {}",
            share(utilization)
        )
    } else {
        let resource = if reason.mechanism == M::Cores {
            "cores"
        } else {
            "workers"
        };
        format!(
            "requests queue for the {resource} of {service}, whose mean utilization is {}",
            share(utilization)
        )
    };
    if has_rates && usual > 0.0 && demand >= MIN_LOAD_FACTOR * usual {
        words += &format!(", after its load rose from {} req/s", figure(usual));
    }
    let slowdown = work(view, service)
        .zip(work(&before, service))
        .map(|(now, usual)| now / usual);
    if let Some(slowdown) = slowdown.filter(|slowdown| has_rates && *slowdown >= MIN_SLOWDOWN) {
        words += &format!(
            ", as its work takes {} times as long as before",
            figure(slowdown)
        );
    }
    if let Some((up, all)) = view.instances_up(service) {
        words += &format!(", with {} of {} instances up", count(up), count(all));
    } else if !is_overloaded && utilization < SATURATED && view.has(service, Feature::BlindBalancer)
    {
        words += "; its balancer ignores the load of the instances";
    }
    words
}

/// The work per completed request, in seconds of the whole service; `None` if its size changes, or work is wasted.
fn work(view: &View<'_>, service: &str) -> Option<f64> {
    let completed = view.of(service, |series| &series.completed)?;
    let utilization = view.of(service, |series| &series.utilization)?;
    let is_fixed = view.of(service, |series| &series.instances).is_none()
        && !view.has(service, Feature::VaryingWorkers);
    let is_useful =
        view.of(service, |series| &series.wasted).unwrap_or(0.0) < (1.0 - SATURATED) * utilization;
    (is_fixed && is_useful && completed > 0.0).then(|| utilization / completed)
}

/// How a service was without a leader, and what ended that.
fn failover(view: &View<'_>, service: &str) -> Option<String> {
    let (group, record) = (view.record.groups.get(service)?, view.record);
    let is_standby = view.has(service, Feature::Standby);
    let end = match (group.count("elections"), is_standby) {
        _ if view
            .leaderless(service)
            .any(|span| span.to_s >= record.simulated_s && span.from_s < view.end_s()) =>
        {
            "the run ends"
        }
        (0, _) => "the same one is back",
        (_, true) => "a standby is promoted",
        (_, false) => "another is elected",
    };
    let role = if is_standby { "primary" } else { "leader" };
    Some(format!(
        "{service} has no {role} for {}, until {end}",
        duration(1e3 * view.leaderless_s(service)?)
    ))
}

/// What becomes of the transactions of a lost coordinator, if that lasts for most of its absence.
fn open_transactions(view: &View<'_>, coordinator: &str) -> Option<String> {
    let own = view
        .record
        .transactions
        .iter()
        .filter(|(step, _)| edge::service(step) == coordinator);
    let states = [
        ("longest_in_doubt_ms", "in doubt, with their keys locked,"),
        ("longest_half_done_ms", "half done"),
    ];
    own.cartesian_product(states)
        .find_map(|((_, step), (key, state))| {
            let longest = step
                .mean(key)
                .filter(|ms| *ms >= MAJORITY * 1e3 * (view.end_s() - view.start_s()))?;
            Some(format!(
                "; its transactions stay {state} for up to {}",
                duration(longest)
            ))
        })
}

/// A factor without holders.
pub(super) fn plain(record: &RunRecord, reason: Reason, share: f64, words: String) -> Factor {
    Factor {
        assumed: assumed(record, &reason),
        mechanism: reason.mechanism,
        at: reason.at,
        share,
        holder: None,
        behind: None,
        words,
    }
}

/// Whether an overload lasts only because of the retries of a call: all events are over, and the calls are as many as before.
pub(super) fn is_kept_by_retries(
    record: &RunRecord,
    call: &str,
    witnesses: &[&Witness<'_>],
) -> bool {
    let windows = core_windows(witnesses.iter().copied(), FIGURES_MARGIN);
    let view = View { record, windows };
    let calls = |view: &View<'_>| view.mean(&record.series.edges[call].calls).unwrap_or(0.0);
    let events = &record.causes.events;
    let has_cause = |link: &&Cause| link.what == CauseKind::Missed || link.due_to.is_some();
    !events.is_empty()
        && events.iter().all(|span| span.to_s <= view.start_s())
        && calls(&view) < MIN_LOAD_FACTOR * calls(&view.before())
        && most(witnesses, |witness| {
            witness.chain.iter().any(has_cause).then_some(())
        })
        .is_none()
}

/// The mechanisms between a root cause and the users, and the retries and the wasted work that add to its load.
pub(super) fn made_worse(
    record: &RunRecord,
    root: &Factor,
    witnesses: &[&Witness<'_>],
) -> Vec<Factor> {
    let total: f64 = witnesses.iter().map(|witness| witness.weight).sum();
    let on_the_way = witnesses.iter().flat_map(|witness| {
        let steps = mechanisms(&witness.chain)
            .into_iter()
            .filter(|&(mechanism, position)| {
                let is_at_root = witness.chain[position].at == root.at;
                match mechanism.role() {
                    _ if mechanism == M::AbandonedWork => {
                        is_at_root && root.mechanism.grows_with_load()
                    }
                    Role::Resource => {
                        position < witness.root && !(is_at_root && mechanism == M::Workers)
                    }
                    Role::Reaction => position < witness.root && mechanism != M::Redelivery,
                    _ => false,
                }
            });
        let reasons =
            steps.map(|(mechanism, position)| Reason::new(mechanism, &witness.chain[position].at));
        reasons
            .sorted()
            .dedup()
            .map(|reason| (reason, witness.weight / total))
    });
    let factor = |reason, part: f64, words| plain(record, reason, part * root.share, words);
    let mut factors = Vec::new();
    for (reason, part) in ranked(on_the_way)
        .into_iter()
        .filter(|(_, part)| *part >= MIN_WORSE_SHARE)
    {
        let clause = phrases::clause_in(&View::whole(record), &reason);
        let words = match reason.mechanism {
            M::Workers => format!(
                "the workers of {} are exhausted while they wait for it",
                reason.at
            ),
            M::CircuitBreaker | M::TrialCalls | M::Throttle | M::Ejection => {
                format!("{clause} ({} of them)", share(part * root.share))
            }
            _ => clause,
        };
        factors.push(factor(reason, part, words));
    }
    let view = View {
        record,
        windows: core_windows(witnesses.iter().copied(), FIGURES_MARGIN),
    };
    let upstream = view.upstream(edge::callee(&root.at));
    let calls = record
        .series
        .edges
        .keys()
        .filter(|call| upstream.contains(edge::callee(call)));
    let retried = calls.filter_map(|call| Some((call, view.attempts(call)?)));
    if let Some((call, attempts)) = retried.max_by(|a, b| a.1.total_cmp(&b.1))
        && attempts >= MIN_LOAD_FACTOR
        && root.mechanism.grows_with_load()
    {
        let words = format!(
            "{} makes {} attempts per call to {}",
            edge::caller(call),
            figure(attempts),
            edge::target(call)
        );
        let reason = Reason::new(M::Retries, call);
        factors.insert(factors.len().min(MAX_WORSE - 1), factor(reason, 1.0, words));
    }
    factors.truncate(MAX_WORSE);
    factors
}

/// The paths of the assumed values that set a mechanism.
fn assumed(record: &RunRecord, Reason { mechanism, at }: &Reason) -> Vec<String> {
    let keys: &[&str] = match mechanism {
        M::Workers | M::HotInstance => &["workers", "instances", "threading", "queue", "endpoints"],
        M::Cores | M::CpuThrottling | M::NodeCores => {
            &["cores", "instances", "quota", "cpu_share", "endpoints"]
        }
        M::SelfTime | M::Wait | M::Errors => &["endpoints"],
        M::Pool | M::Deadlock => &["pools", "workers"],
        M::LoadShedding | M::RateLimit => &["admission"],
        M::StaleEndpoints | M::NoEndpoints => &["discovery"],
        M::Down | M::ColdStart | M::CannotStart | M::Restarts => {
            &["instances", "startup", "liveness"]
        }
        M::OutOfMemory | M::MemoryPressure => &["memory"],
        M::Failover | M::Replication => &["replication"],
        _ => &[],
    };
    let mut places = Vec::from_iter(
        keys.iter()
            .map(|key| format!("services.{}.{key}", edge::callee(at))),
    );
    let policy = View::whole(record)
        .call(at)
        .and_then(|call| call.policy.as_ref());
    places.extend(policy.map(|policy| format!("policies.{policy}")));
    places.extend(
        record
            .queues
            .contains_key(at)
            .then(|| format!("queues.{at}")),
    );
    places.extend((*mechanism == M::NodeCores).then(|| "zones".to_owned()));
    places.extend(matches!(mechanism, M::Network | M::PacketLoss).then(|| "network".to_owned()));
    let is_within = |path: &str, place: &String| {
        path.strip_prefix(place)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let paths = record
        .assumptions
        .iter()
        .flat_map(|ranges| &ranges.values)
        .map(|value| &value.path);
    paths
        .filter(|path| places.iter().any(|place| is_within(path, place)))
        .cloned()
        .collect()
}
