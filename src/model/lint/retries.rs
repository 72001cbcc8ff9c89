//! Retries at several levels: how many attempts one request can become.

use super::format::figure;
use super::graph::{CallSite, Caller, Graph};
use super::layers::{hedge_runs, retry, retry_runs};
use super::rules;
use super::warnings::Warnings;
use policy::config::{HedgeDelay, LayerConfig};
use policy::{Outcome, OutcomeSet};

/// More attempts than this at the end of a path are reported.
const LIMIT: f64 = 8.0;

/// How many calls of a path a message shows.
const MAX_HOPS: usize = 12;

/// A larger number of attempts counts as infinite.
const MAX: f64 = 1e15;

/// By endpoint: the attempts below it, and the call that causes most of them. Calls that lead back are not
/// followed.
type WorstAmplification = Vec<Option<(f64, usize)>>;

/// The number of attempts that a call can become while everything fails.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Attempts {
    /// All of them.
    total: f64,
    /// Those whose failure the caller sees, so that its own retries multiply them.
    visible: f64,
}

/// Warns of the worst path of each workload, and of each call whose failures a fallback hides.
pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let worst = worst(graph);
    let reached = graph.reached(&|_| true);
    let mut reported = vec![false; graph.sites.len()];
    for (start, site) in graph.sites.iter().enumerate() {
        let attempts = attempts(graph, site, below(graph, &worst, site));
        let begins = match site.caller {
            Caller::Workload(_) => true,
            Caller::Endpoint(caller) => reached[caller] && attempts.visible < attempts.total,
        };
        if !begins || attempts.total <= LIMIT + 1e-9 {
            continue;
        }
        let path = path(graph, &worst, start);
        let Some(&(first, _)) = path.first() else {
            continue;
        };
        if out.is_full() || std::mem::replace(&mut reported[first], true) {
            continue;
        }
        let mut text = graph.caller_name(graph.sites[first].caller);
        for (site, runs) in path.iter().take(MAX_HOPS) {
            text.push_str(" → ");
            text.push_str(&graph.name(graph.sites[*site].target));
            if *runs > 1.0 {
                text.push_str(&format!(" (×{})", figure(*runs)));
            }
        }
        if path.len() > MAX_HOPS {
            text.push_str(&format!(" → {} more calls", path.len() - MAX_HOPS));
        }
        let hedged = path.iter().any(|(site, _)| {
            let layers = graph.layers(&graph.sites[*site]);
            layers.iter().any(|l| matches!(l, LayerConfig::Hedge(_)))
        });
        let what = if hedged {
            "retries and hedges"
        } else {
            "retries"
        };
        let is_one_level = path.iter().filter(|(_, runs)| *runs > 1.0).count() == 1;
        let path = format!("{}.policy", graph.sites[first].path);
        let total = figure(attempts.total);
        let message =
            format!("{what} multiply to at most {total} attempts while everything fails: {text}");
        let help =
            is_one_level.then(|| "allow fewer attempts, or limit them with a `budget`".to_owned());
        out.warn(&rules::RETRIES_MULTIPLY, &path, message, help);
    }
}

/// The calls of the worst path that begins with this one, each with its factor; without those before the
/// first factor above 1.
fn path(graph: &Graph<'_>, worst: &WorstAmplification, start: usize) -> Vec<(usize, f64)> {
    let mut path = Vec::new();
    let mut next = Some(start);
    while let Some(index) = next {
        let site = &graph.sites[index];
        let count = |attempts: Attempts| {
            if index == start {
                attempts.total
            } else {
                attempts.visible
            }
        };
        let below = below(graph, worst, site);
        let (whole, alone) = (
            count(attempts(graph, site, below)),
            count(attempts(graph, site, 1.0)),
        );
        // If the calls below are not multiplied, and fewer than the retries here, the path ends.
        let goes_on = whole > alone;
        let runs = if goes_on {
            count(attempts(graph, site, 2.0)) / 2.0
        } else {
            alone
        };
        path.push((index, runs));
        next = worst[site.target].filter(|_| goes_on).map(|(_, next)| next);
    }
    let first = path.iter().position(|(_, runs)| *runs > 1.0);
    path.drain(..first.unwrap_or(0));
    path
}

fn worst(graph: &Graph<'_>) -> WorstAmplification {
    let mut worst: WorstAmplification = vec![None; graph.endpoints.len()];
    for &endpoint in &graph.order {
        for index in graph.endpoints[endpoint].sites.clone() {
            let site = &graph.sites[index];
            let visible = attempts(graph, site, below(graph, &worst, site)).visible;
            if visible > worst[endpoint].map_or(1.0, |(most, _)| most) {
                worst[endpoint] = Some((visible, index));
            }
        }
    }
    worst
}

/// What one attempt of a call becomes below it.
fn below(graph: &Graph<'_>, worst: &WorstAmplification, site: &CallSite) -> f64 {
    let back = matches!(site.caller, Caller::Endpoint(caller) if graph.leads_back(caller, site));
    worst[site.target]
        .filter(|_| !back)
        .map_or(1.0, |(most, _)| most)
}

fn attempts(graph: &Graph<'_>, site: &CallSite, below: f64) -> Attempts {
    let (mut total, mut visible) = (1.0, below);
    let mut has_timeout = false;
    for layer in graph.layers(site).iter().rev() {
        let (runs, multiplies) = match layer {
            LayerConfig::Timeout(_) => {
                has_timeout = true;
                continue;
            }
            LayerConfig::Fallback(fallback) => {
                let failures = [Outcome::Error, Outcome::Timeout, Outcome::Unavailable];
                if failures.iter().all(|kind| fallback.on.contains(*kind)) {
                    total = visible.max(total);
                    visible = 1.0;
                }
                continue;
            }
            LayerConfig::Hedge(hedge) => {
                // Copies are sent after a time, whether the call fails or not.
                let after_time = hedge.delay != HedgeDelay::OnFailure;
                (
                    hedge_runs(hedge),
                    after_time || is_retried(hedge.hedge_on, has_timeout),
                )
            }
            _ => match retry(layer) {
                Some(retry) => (
                    retry_runs(retry, graph.instances_called(site)),
                    is_retried(retry.retry_on, has_timeout),
                ),
                None => continue,
            },
        };
        visible = if multiplies {
            (visible * runs).min(MAX)
        } else {
            visible.max(runs)
        };
    }
    Attempts {
        total: visible.max(total),
        // The caller does not see the failure of an optional call.
        visible: if site.optional { 1.0 } else { visible },
    }
}

/// Whether a failure below leads to another attempt: it is an error here, unless this caller has given up
/// first.
fn is_retried(on: OutcomeSet, has_timeout: bool) -> bool {
    on.contains(Outcome::Error) || has_timeout && on.contains(Outcome::Timeout)
}
