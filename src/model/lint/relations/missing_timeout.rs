//! A blocking call without a timeout keeps its worker while the callee hangs. In the end such calls have all workers, and
//! requests that do not need the callee wait too. Where all requests need it, a timeout would save none of them.
//!
//! ```yaml
//! services:
//!   web: {workers: 16, endpoints: {page: [compute: 5ms], order: [call: db.query]}}
//!   db: {workers: 16, endpoints: {query: [compute: 2ms]}}
//! workloads:
//!   users: {target: web.page, arrivals: {poisson: {rate: 10/s}}}
//!   buyers: {target: web.order, arrivals: {poisson: {rate: 2/s}}}
//! ```

use super::{Conflict, Rule, round_up};
use crate::lint::answer::Answers;
use crate::lint::flow::Flow;
use crate::lint::format::format_ns;
use crate::lint::graph::{Graph, Op};
use crate::lint::layers::max_concurrent_calls;
use crate::lint::outages::Outages;
use crate::lint::tails::Tail;
use crate::lint::timeouts::{gets_deadline, patience_ns, timeout_ns};
use crate::types::{Abandoned, Service, ServiceId, Source, Threading};
use crate::{CallKind, Caller, late_without_slo_after};
use clock::Duration;
use policy::config::LayerConfig;
use sorted::Order;
use std::cell::LazyCell;
use std::collections::BTreeMap;

pub(super) const RULE: Rule = Rule {
    problem: "Blocking calls without a timeout can take all workers, so that requests stall which do not need the callee",
    fix: "add a `timeout`, and a `bulkhead` if calls that wait for it would still take most workers",
};

/// Rarer calls do not take all workers even in an outage of two hours.
const MAX_FILL_TIME_S: f64 = 7200.0;

/// The advice leaves the rest of the workers, and of the time for which callers wait, to other work.
const MAX_SHARE: f64 = 0.5;

/// A small pool that rejects requests this soon acts as a bulkhead.
const MAX_BULKHEAD_WAIT: Duration = Duration::from_secs(1);

/// The calls without a timeout from one service to another.
#[derive(Default)]
struct Calls {
    /// Each with the endpoint that makes it.
    sites: Vec<(usize, usize)>,
    per_second: f64,
}

/// Warns once for each service, of the callee that would take its workers first.
pub(super) fn check(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    outages: &Outages<'_>,
) -> Vec<Conflict> {
    let model = graph.model;
    let (has_deadline, patience) = (gets_deadline(graph), patience_ns(graph, |_| true));
    let crowds = LazyCell::new(|| crowds(graph));
    let slowest = LazyCell::new(|| Tail::P99_9.of_endpoints(graph));
    let conflicts = model
        .services
        .iter()
        .enumerate()
        .filter_map(|(id, service)| {
            if service.threading != Threading::Blocking || model.is_external(id) {
                return None;
            }
            let mut by_callee = BTreeMap::<ServiceId, Calls>::new();
            for endpoint in graph.endpoints_of(id) {
                if has_deadline[endpoint]
                    || service.server.abandoned == Abandoned::Cancel
                        && patience[endpoint].is_finite()
                {
                    continue;
                }
                let mut rates = BTreeMap::<ServiceId, f64>::new();
                for site in unbounded_calls(graph, service, &graph.endpoints[endpoint].ops) {
                    let callee = graph.service_of(&graph.sites[site]);
                    by_callee
                        .entry(callee)
                        .or_default()
                        .sites
                        .push((site, endpoint));
                    *rates.entry(callee).or_default() += flow.carried[site];
                }
                for (callee, rate) in rates {
                    // A request holds one worker, however many calls it makes.
                    by_callee.entry(callee).or_default().per_second +=
                        rate.min(flow.rates[endpoint]);
                }
            }
            by_callee.remove(&id);
            let workers = f64::from(service.workers)
                * f64::from(service.instances.min(service.max_serving()));
            let is_crowded = |calls: &Calls| {
                calls
                    .sites
                    .iter()
                    .any(|(_, endpoint)| crowds[*endpoint] >= workers)
            };
            let mut harmful = Vec::from_iter(
                (by_callee.into_iter())
                    .filter(|(_, calls)| {
                        calls.per_second * MAX_FILL_TIME_S >= workers || is_crowded(calls)
                    })
                    .filter_map(|(callee, calls)| {
                        Some((
                            &model.services[callee].name,
                            calls,
                            outages.bystander(callee, id, true)?,
                        ))
                    }),
            );
            harmful.order_by(|a, b| b.1.per_second.total_cmp(&a.1.per_second));
            let ((callee, calls, bystander), others) = harmful.split_first()?;

            let (mut timeout, mut busy, mut attempts) = (0.0_f64, 0.0, 1);
            for &(site, endpoint) in &calls.sites {
                let (call, usual) = (&graph.sites[site], answers.attempt[site].typical);
                let generous =
                    round_up(late_without_slo_after(usual).as_nanos() as f64).as_nanos() as f64;
                // However impatient callers are, a healthy call must not time out.
                timeout = timeout
                    .max(generous.min(MAX_SHARE * patience[endpoint]))
                    .max(usual + slowest[call.target]);
                busy += flow.carried[site] * usual / 1e9 / workers;
                attempts = attempts.max(call.policy.map_or(1, |policy| {
                    model.policies[policy].max_attempts(graph.instances_called(call))
                }));
            }
            let mut layers = format!("timeout: {}", format_ns(timeout));
            if is_crowded(calls)
                || calls.per_second * attempts as f64 * timeout / 1e9 > MAX_SHARE * workers
            {
                let permits =
                    (f64::from(service.workers) * (busy + MAX_SHARE * (1.0 - busy))).ceil();
                if permits < f64::from(service.workers) {
                    layers.insert_str(0, &format!("bulkhead: {{max_concurrent: {permits}}}, "));
                }
            }
            let mut help = advice(graph, calls, [&service.name, callee], &layers, timeout);
            if !others.is_empty() {
                let names = Vec::from_iter(others.iter().map(|(name, ..)| format!("`{name}`")));
                help += &format!("; its calls to {} need a timeout too", names.join(", "));
            }
            let when = if is_crowded(calls) {
                String::new()
            } else {
                format!(" in about {}", round_up(1e9 * workers / calls.per_second))
            };
            let (_, endpoint) = calls.sites[0];
            let message = format!(
                "`{}` calls `{callee}` without a timeout: if that hangs, such calls take all \
             workers ({workers}){when}, and `{}` stalls even where it does not need `{callee}`",
                graph.name(endpoint),
                graph.name(*bystander)
            );
            let path = Caller::Endpoint(graph.endpoints[endpoint].target).path(model);
            Some(Conflict {
                rule: &RULE,
                path,
                message,
                help,
                fixes: Vec::new(),
            })
        });
    conflicts.collect()
}

/// Says how to limit these calls. A `read` takes no policy, so its timeout is that of a `try`.
fn advice(
    graph: &Graph<'_>,
    calls: &Calls,
    [caller, callee]: [&str; 2],
    layers: &str,
    timeout_ns: f64,
) -> String {
    let targets = calls
        .sites
        .iter()
        .map(|(site, _)| graph.sites[*site].target);
    let reads = targets.filter(|it| !graph.is_written(*it)).count();
    let mut parts = Vec::new();
    if reads < calls.sites.len() {
        parts.push(format!(
            "give the calls from `{caller}` to `{callee}` a policy that ends in `[{layers}]`"
        ));
    }
    if reads > 0 {
        let timeout = format_ns(timeout_ns);
        parts.push(format!(
            "put each `read` from `{callee}` into a `try` with `timeout: {timeout}`"
        ));
    }
    parts.join(", and ")
}

/// The calls among these steps for which all workers of a service may wait without a limit.
fn unbounded_calls(graph: &Graph<'_>, service: &Service, ops: &[Op]) -> Vec<usize> {
    let within = |ops: &Vec<Op>| unbounded_calls(graph, service, ops);
    let calls = ops.iter().flat_map(|op| match op {
        Op::Call(site) if !is_bounded(graph, service, *site) => vec![*site],
        Op::Parallel { branches, require } if *require == branches.len() => {
            branches.iter().flat_map(within).collect()
        }
        Op::Choose(alternatives) => alternatives
            .iter()
            .flat_map(|(_, ops)| within(ops))
            .collect(),
        Op::Try {
            timeout, fallback, ..
        } if *timeout < Duration::MAX.as_nanos() as f64 => within(fallback),
        Op::Hold { pool, .. }
            if service.pools[*pool].size < service.workers
                && service.pools[*pool].max_wait <= MAX_BULKHEAD_WAIT =>
        {
            Vec::new()
        }
        Op::Try { ops, .. } | Op::Hold { ops, .. } | Op::Repeat { ops, .. } | Op::Sequence(ops) => {
            within(ops)
        }
        _ => Vec::new(),
    });
    calls.collect()
}

/// Whether something ends a call to an unresponsive service, or keeps some workers from making it. gRPC's `keepalive` does
/// not, as pings are answered while a handler hangs, and a response to any other call keeps the connection open.
fn is_bounded(graph: &Graph<'_>, service: &Service, site: usize) -> bool {
    let site = &graph.sites[site];
    let spares_workers = graph.layers(site).iter().any(|layer| match layer {
        LayerConfig::Bulkhead(bulkhead) if bulkhead.max_wait.is_none() => {
            bulkhead.max_concurrent.saturating_add(bulkhead.queue) < service.workers
        }
        // An adaptive limit stays near the usual concurrency.
        LayerConfig::ConcurrencyLimit(_) => true,
        other => max_concurrent_calls(other).is_some_and(|limit| limit < service.workers),
    });
    timeout_ns(graph, site).is_finite()
        || spares_workers
        // A transaction has timeouts of its own.
        || site.kind != CallKind::Direct
}

/// By endpoint: the requests that `closed` and `batch` workloads may have there at once.
fn crowds(graph: &Graph<'_>) -> Vec<f64> {
    let mut crowds = vec![0.0; graph.endpoints.len()];
    for workload in &graph.model.workloads {
        if let Source::Closed { users: size, .. } | Source::Batch { size, .. } = workload.source {
            let mut reached = vec![false; crowds.len()];
            graph.spread(vec![graph.endpoint(workload.target)], &mut reached);
            for (crowd, _) in crowds
                .iter_mut()
                .zip(reached)
                .filter(|(_, is_reached)| *is_reached)
            {
                *crowd += f64::from(size);
            }
        }
    }
    crowds
}
