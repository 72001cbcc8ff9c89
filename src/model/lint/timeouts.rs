//! Timeouts that do not fit: the work behind them, each other, or the retries of the callee.

use super::answer::Answers;
use super::flow::Flow;
use super::format::{figure, format_ns};
use super::graph::{CallSite, Caller, Graph};
use super::layers::{hedged_for, retry};
use super::rules;
use super::warnings::Warnings;
use crate::types::{Abandoned, CrashMode, FaultKind, Place, Threading};
use policy::Outcome;
use policy::config::{Backoff, Jitter, LayerConfig, RetryConfig, Span};

/// Warns of timeouts below the mean time of a call; once for each policy and callee.
pub(super) fn too_short(graph: &Graph<'_>, answers: &Answers, out: &mut Warnings<'_>) {
    let mut found = Vec::new();
    for (index, site) in graph.sites.iter().enumerate() {
        let Some(limit) = shortest_timeout(graph, site) else {
            continue;
        };
        let attempt = answers.attempt[index];
        // The fastest of n exponential copies takes an nth of the mean.
        let first = attempt.least + (attempt.typical - attempt.least) / limit.copies;
        if first > limit.ns || attempt.least > limit.ns {
            found.push(index);
        }
    }
    let key = |site: &CallSite| [0, 0, policy_number(site.policy), site.target];
    for sites in graph.grouped(found, &key) {
        let site = &graph.sites[sites[0]];
        let Some(limit) = shortest_timeout(graph, site) else {
            continue;
        };
        let (callee, attempt) = (graph.name(site.target), answers.attempt[sites[0]]);
        let mut others = others(&sites);
        if graph.model.config.iter().any(|it| !it.pushes.is_empty()) {
            others += ", before any config change";
        }
        let message = if attempt.least > limit.ns && !limit.sampled {
            format!(
                "the timeout of {} always fires: `{callee}` needs about {} even at its fastest{others}",
                format_ns(limit.ns),
                format_ns(attempt.least)
            )
        } else {
            format!(
                "the timeout of {}{} is shorter than the {} that `{callee}` needs on average{others}",
                if limit.sampled { "about " } else { "" },
                format_ns(limit.ns),
                format_ns(attempt.typical)
            )
        };
        let help = format!("raise `{}`, or reduce the work of `{callee}`", limit.path);
        let path = format!("{}.policy", site.path);
        out.warn(&rules::TIMEOUT_TOO_SHORT, &path, message, help);
    }
}

/// Warns of timeouts inside of shorter ones.
pub(super) fn never_fire(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for policy in &graph.model.policies {
        let mut outside: Option<clock::Duration> = None;
        for (index, layer) in policy.config.layers.iter().enumerate() {
            let Some(time) = layer.constant_timeout() else {
                continue;
            };
            match outside {
                Some(shorter) if shorter <= time => out.warn(
                    &rules::TIMEOUT_NEVER_FIRES,
                    &format!("policies.{}.{index}.timeout", policy.name),
                    format!(
                        "this timeout of {time} never fires: an outer one fires after {shorter}"
                    ),
                    format!("make it shorter than {shorter}, or remove it"),
                ),
                // The call goes on after it, until an inner timeout ends it.
                _ if layer.detaches() => outside = None,
                _ => outside = Some(time),
            }
        }
    }
}

/// Warns of callers that give up while the callee still retries or waits, so that its work is wasted; once for
/// each pair of policies.
pub(super) fn caller_gives_up_first(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let longest_calls = longest_calls(graph);
    let gets_deadline = gets_deadline(graph);
    let mut found = Vec::new();
    for (index, site) in graph.sites.iter().enumerate() {
        let (Some(limit), Some((longest, _))) =
            (shortest_timeout(graph, site), longest_calls[site.target])
        else {
            continue;
        };
        let callee = &graph.model.services[graph.service_of(site)];
        // With `cancel` or a deadline, the callee stops when its caller gives up.
        if longest > limit.ns
            && callee.server.abandoned != Abandoned::Cancel
            && !gets_deadline[site.target]
        {
            found.push(index);
        }
    }
    let key = |site: &CallSite| {
        let culprit =
            longest_calls[site.target].and_then(|(_, culprit)| graph.sites[culprit].policy);
        [0, 0, policy_number(site.policy), policy_number(culprit)]
    };
    for sites in graph.grouped(found, &key) {
        let site = &graph.sites[sites[0]];
        let (Some(limit), Some((longest, culprit))) =
            (shortest_timeout(graph, site), longest_calls[site.target])
        else {
            continue;
        };
        let culprit = &graph.sites[culprit];
        let by = match culprit.caller {
            Caller::Endpoint(endpoint) => graph.name(endpoint),
            Caller::Workload(_) => graph.name(site.target),
        };
        let below = longest_calls[culprit.target].map(|(time, _)| time);
        let (goes_on, how) = match call_duration(graph, culprit, below).retries {
            None => ("wait for", String::new()),
            Some((attempts, each, pauses)) => {
                let pauses = if pauses > 0.0 {
                    format!(" and {} of back-off", format_ns(pauses))
                } else {
                    String::new()
                };
                let how = format!(": {attempts} attempts of {}{pauses}", format_ns(each));
                ("retry", how)
            }
        };
        let (callee, gives_up) = (graph.name(site.target), format_ns(limit.ns));
        let (call, longest) = (graph.name(culprit.target), format_ns(longest));
        let message = format!(
            "the caller gives up on `{callee}` after {gives_up}, but `{by}` may {goes_on} `{call}` for \
             {longest}{how}{}",
            others(&sites)
        );
        let policy = culprit.policy.filter(|_| site.policy != culprit.policy);
        let help = match policy {
            Some(policy) => format!(
                "reduce the attempts or timeouts of `policies.{}`, or raise `{}` above {longest}",
                graph.model.policies[policy].name, limit.path
            ),
            None => format!(
                "give the inner call its own policy, with less time than `{}`",
                limit.path
            ),
        };
        let path = format!("{}.policy", site.path);
        out.warn(&rules::CALLER_GIVES_UP_FIRST, &path, message, help);
    }
}

/// Warns of a fallback behind a timeout that holds more workers than there are, if a fault silences the whole callee.
pub(super) fn late_fallbacks(graph: &Graph<'_>, flow: &Flow, out: &mut Warnings<'_>) {
    for (site, calls) in graph.sites.iter().zip(&flow.carried) {
        let (Caller::Endpoint(endpoint), [fallback, _]) = (site.caller, graph.layers(site)) else {
            continue;
        };
        let (LayerConfig::Fallback(_), Some(limit)) = (fallback, shortest_timeout(graph, site))
        else {
            continue;
        };
        let is_silenced = graph.model.faults.iter().any(|fault| match fault.kind {
            FaultKind::Pause { place }
            | FaultKind::Crash {
                place,
                mode: CrashMode::Blackhole,
            } => place == Place::Service(graph.service_of(site)),
            _ => false,
        });
        let caller = &graph.model.services[graph.endpoints[endpoint].target.service];
        let workers = f64::from(caller.workers) * f64::from(caller.max_serving());
        // Little's law. The branches of a `parallel` share a worker.
        let needed = calls * limit.ns / 1e9;
        if is_silenced
            && caller.threading == Threading::Blocking
            && needed > workers
            && !site.path.contains(".parallel.")
        {
            let message = format!(
                "while `{}` is unresponsive, each call waits {} for its fallback: `{}` then needs {} workers, and has {workers}",
                graph.name(site.target),
                format_ns(limit.ns),
                caller.name,
                figure(needed),
            );
            out.warn(
                &rules::FALLBACK_TOO_LATE,
                &format!("{}.policy", site.path),
                message,
                None,
            );
        }
    }
}

/// By endpoint: whether a deadline is propagated to it.
pub(super) fn gets_deadline(graph: &Graph<'_>) -> Vec<bool> {
    let has_deadline =
        |site: &&CallSite| graph.layers(site).iter().any(|layer| layer.is_deadline());
    let targets = graph
        .sites
        .iter()
        .filter(has_deadline)
        .map(|site| site.target);
    let mut reached = vec![false; graph.endpoints.len()];
    graph.spread(targets.collect(), &mut reached);
    reached
}

/// The shortest timeout around one attempt of a call; infinite without one.
pub(super) fn timeout_ns(graph: &Graph<'_>, site: &CallSite) -> f64 {
    shortest_timeout(graph, site).map_or(f64::INFINITY, |limit| limit.ns)
}

/// By endpoint: how long the most patient of its callers waits for it; 0 if no workload that `counts` reaches it.
pub(super) fn patience_ns(graph: &Graph<'_>, counts: impl Fn(usize) -> bool) -> Vec<f64> {
    let mut patience = vec![0.0_f64; graph.endpoints.len()];
    let workloads = (0..graph.model.workloads.len()).filter(|workload| counts(*workload));
    let steps = graph
        .order
        .iter()
        .rev()
        .flat_map(|endpoint| graph.endpoints[*endpoint].sites.clone());
    for site in workloads.chain(steps).map(|site| &graph.sites[site]) {
        let above = match site.caller {
            Caller::Endpoint(endpoint) if site.kind.queue().is_none() => patience[endpoint],
            _ => f64::INFINITY,
        };
        patience[site.target] = patience[site.target].max(above.min(timeout_ns(graph, site)));
    }
    patience
}

/// The number of a policy, from 1, or 0 for none.
fn policy_number(policy: Option<usize>) -> usize {
    policy.map_or(0, |policy| policy + 1)
}

/// How many other calls have the same warning.
fn others(sites: &[usize]) -> String {
    match sites.len() - 1 {
        0 => String::new(),
        1 => " (and for 1 more call)".to_owned(),
        n => format!(" (and for {n} more calls)"),
    }
}

/// A timeout around a call.
struct Limit {
    ns: f64,
    sampled: bool,
    /// The maximum number of copies by a hedge inside of it.
    copies: f64,
    path: String,
}

/// The shortest timeout around one attempt.
fn shortest_timeout(graph: &Graph<'_>, site: &CallSite) -> Option<Limit> {
    let name = &graph.model.policies[site.policy?].name;
    let layers = graph.layers(site);
    let timeouts = layers.iter().enumerate().filter_map(|(index, layer)| {
        let LayerConfig::Timeout(time) = layer else {
            return None;
        };
        Some((
            graph.span(time.after),
            matches!(time.after, Span::Sampled(_)),
            index,
        ))
    });
    let several = timeouts.clone().count() > 1;
    let (ns, sampled, index) = timeouts.min_by(|a, b| a.0.total_cmp(&b.0))?;
    let inside = layers[index + 1..].iter();
    let copies = inside.filter_map(|layer| match layer {
        LayerConfig::Hedge(hedge) => Some(f64::from(hedge.attempts)),
        _ => None,
    });
    let copies = copies.fold(1.0, f64::max);
    let key = if layers[index].is_deadline() {
        "deadline"
    } else {
        "timeout"
    };
    let index = if several {
        format!("{index}.")
    } else {
        String::new()
    };
    let path = format!("policies.{name}.{index}{key}");
    Some(Limit {
        ns,
        sampled,
        copies,
        path,
    })
}

/// By endpoint: the longest time that one of its calls can last, or a call below one without a timeout; and
/// which call that is. Calls that lead back are not followed.
fn longest_calls(graph: &Graph<'_>) -> Vec<Option<(f64, usize)>> {
    let mut longest_calls: Vec<Option<(f64, usize)>> = vec![None; graph.endpoints.len()];
    for &endpoint in &graph.order {
        for index in graph.endpoints[endpoint].sites.clone() {
            let site = &graph.sites[index];
            let below = longest_calls[site.target].filter(|_| !graph.leads_back(endpoint, site));
            let lasting = call_duration(graph, site, below.map(|(time, _)| time));
            let Some(time) = lasting.time else { continue };
            // Without a timeout here, the callee's own calls decide how long it lasts.
            let culprit = match below {
                Some((below, culprit)) if below >= time => culprit,
                _ => index,
            };
            if longest_calls[endpoint].is_none_or(|(longest, _)| time > longest) {
                longest_calls[endpoint] = Some((time, culprit));
            }
        }
    }
    longest_calls
}

/// How long a call can last.
#[derive(Clone, Copy, Debug, Default)]
struct CallDuration {
    /// If a timeout limits it, here or below.
    time: Option<f64>,
    /// The attempts of the outermost retry that can follow a timeout, the time of each, and the sum of back-offs.
    retries: Option<(u32, f64, f64)>,
}

/// How long a call can last without an answer; `below` is how long the callee's own calls can last.
fn call_duration(graph: &Graph<'_>, site: &CallSite, below: Option<f64>) -> CallDuration {
    let mut bounded = false;
    let (mut time, mut retries) = (below, None);
    for layer in graph.layers(site).iter().rev() {
        let each = time.unwrap_or(0.0);
        if let LayerConfig::Timeout(timeout) = layer {
            let limit = graph.span(timeout.after);
            if !bounded || limit < each {
                (time, retries, bounded) = (Some(limit), None, true);
            }
        } else if !bounded {
            continue;
        } else if let LayerConfig::Hedge(hedge) = layer
            && hedged_for(hedge, each) > each
        {
            (time, retries) = (Some(hedged_for(hedge, each)), None);
        } else if let Some(retry) = retry(layer)
            && let attempts @ 2.. = retry.attempts_at(graph.instances_called(site))
            && retry.retry_on.contains(Outcome::Timeout)
        {
            let pauses = pauses(retry, attempts);
            time = Some(f64::from(attempts) * each + pauses);
            retries = Some((attempts, each, pauses));
        }
    }
    CallDuration { time, retries }
}

/// The sum of the back-offs between so many attempts, at their longest.
pub(super) fn pauses(retry: &RetryConfig, attempts: u32) -> f64 {
    let (initial, max) = match retry.backoff {
        Backoff::Constant(delay) => (ns(delay), f64::INFINITY),
        Backoff::Linear { initial, max, .. } | Backoff::Exponential { initial, max, .. } => {
            (ns(initial), ns(max))
        }
    };
    let mut sum = 0.0;
    let mut growing = 1.0;
    let retries = attempts - 1;
    for n in 0..retries.saturating_sub(retry.moves_last_attempt.into()) {
        let delay = match retry.backoff {
            Backoff::Constant(_) => initial,
            Backoff::Linear { increment, .. } => initial + f64::from(n) * ns(increment),
            Backoff::Exponential { factor, .. } => initial * libm::pow(factor, f64::from(n)),
        };
        growing *= 3.0;
        sum += match retry.jitter {
            Jitter::None | Jitter::Full | Jitter::Equal | Jitter::UpToNext => delay.min(max),
            // At most 1.25 for constant and linear back-offs, and about 2.1 for exponential ones.
            Jitter::Polly => (delay * 2.1).min(max),
            Jitter::Decorrelated => (initial * growing).min(max),
            Jitter::Ratio(ratio) => delay.min(max) * (1.0 + ratio),
        };
    }
    sum
}

fn ns(duration: clock::Duration) -> f64 {
    duration.as_nanos() as f64
}
