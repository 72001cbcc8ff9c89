//! Circuit breakers that rarely see enough calls to open.

use super::flow::{Flow, peak_offered_rate};
use super::format::{figure, rate};
use super::graph::{Caller, Graph};
use super::layers::{retry, retry_runs};
use super::rules;
use super::warnings::Warnings;
use policy::config::{LayerConfig, Scope, Window};

/// Warns of breakers whose time window holds fewer calls than they need. Windows of calls always fill. Breakers
/// behind closed workloads and batches are left out, because their rates are not known.
pub(super) fn check(graph: &Graph<'_>, flow: &Flow, out: &mut Warnings<'_>) {
    let duration = graph.model.run.duration;
    let unknown = graph.reached(&|source| peak_offered_rate(source, duration).is_none());
    for channel in &flow.channels {
        let site = &graph.sites[channel.sites[0]];
        let is_unknown = channel
            .sites
            .iter()
            .any(|&site| match graph.sites[site].caller {
                Caller::Endpoint(endpoint) => unknown[endpoint],
                Caller::Workload(workload) => {
                    peak_offered_rate(&graph.model.workloads[workload].source, duration).is_none()
                }
            });
        if is_unknown {
            continue;
        }
        for (index, layer) in graph.layers(site).iter().enumerate() {
            let LayerConfig::CircuitBreaker(breaker) = layer else {
                continue;
            };
            let Window::Time { length, .. } = breaker.window else {
                continue;
            };
            let minimum_calls = breaker.minimum_calls;
            let service = graph.service_of(site);
            let target = &graph.model.services[service];
            let by = f64::from(graph.callers(site));
            let to = match breaker.scope {
                Scope::Service => 1.0,
                Scope::Instance => f64::from(target.instances),
            };
            let calls = channel.entering[index];
            let expected = calls / (by * to) * length.as_secs_f64();
            // While calls fail, it also sees the retries outside of it.
            let outer = graph.layers(site)[..index].iter();
            let runs: f64 = outer
                .filter_map(|it| Some(retry_runs(retry(it)?, graph.instances_called(site))))
                .product();
            // If there are no calls at all, the endpoint is reported as unused.
            if calls == 0.0 || runs * expected >= f64::from(minimum_calls) {
                continue;
            }
            let split = match (by > 1.0, to > 1.0) {
                (false, false) => String::new(),
                (true, false) => format!(", from {by} callers with a breaker each"),
                (false, true) => format!(", which has {to} instances with a breaker each"),
                (true, true) => {
                    format!(", from {by} callers with a breaker for each of {to} instances")
                }
            };
            let name = site
                .policy
                .map_or("", |policy| &graph.model.policies[policy].name);
            let (seen, rate, target) = (figure(expected), rate(calls), &target.name);
            let message = format!(
                "the circuit breaker of `{name}` rarely opens: it needs {minimum_calls} calls in its window of \
                 {length}, and sees {seen} on average ({rate} to `{target}`{split})"
            );
            let path = format!("{}.policy", site.path);
            out.warn(&rules::BREAKER_RARELY_OPENS, &path, message, None);
        }
    }
}
