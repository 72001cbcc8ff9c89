//! Runs that hardly end: work that goes round in a cycle, and more events than anyone would wait for.

use super::flow::peak_offered_rate;
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::language::endless_calls::{Followed, cycles};
use crate::syntax::quantity::parse_duration;
use crate::syntax::tree::Node;

/// So many requests take a quarter of an hour or more.
const MAX_REQUESTS: f64 = 1e10;
/// No study needs a timer that fires so often in one run.
const MAX_REPEATS: f64 = 1e9;

/// Warns of the cycles that the reader accepts, because a run of them can finish.
pub(super) fn work(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    if model.queues.is_empty() && model.fallback_calls.is_empty() {
        return;
    }
    for cycle in cycles(model, Followed::Fallbacks) {
        let (rule, what) = if cycle.has_fallback() {
            (&rules::FALLBACK_CYCLE, "in an outage, this call")
        } else {
            (&rules::MESSAGE_CYCLE, "this message")
        };
        let message = format!("{what} never ends: {}", cycle.names(model));
        out.warn(rule, &cycle.last().path, message, None);
    }
}

/// Warns of the workloads and the timers that cause billions of events.
pub(super) fn events(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let duration = graph.model.run.duration;
    for workload in &graph.model.workloads {
        let requests =
            peak_offered_rate(&workload.source, duration).unwrap_or(0.0) * duration.as_secs_f64();
        if requests >= MAX_REQUESTS {
            let message = format!(
                "this workload sends up to {} requests in a run",
                billions(requests)
            );
            let path = format!("workloads.{}", workload.name);
            out.warn(&rules::TOO_MANY_EVENTS, &path, message, None);
        }
    }
    let sections = out.sources.tree.iter().flat_map(Node::entries);
    // The `every` of a workload is counted above, and scenarios are checked by themselves.
    for (key, section) in
        sections.filter(|(key, _)| !["workloads", "scenarios", "decisions"].contains(&&*key.text))
    {
        timers(section, &key.text, duration.as_nanos() as f64, out);
    }
}

/// Goes through the text, in which all timers that repeat have names of a few kinds.
fn timers(node: &Node, path: &str, duration_ns: f64, out: &mut Warnings<'_>) {
    const ENDINGS: [&str; 6] = [
        "interval",
        "every",
        "heartbeat",
        "refresh",
        "loop_wait",
        "mtbf",
    ];
    if ENDINGS.iter().any(|ending| path.ends_with(ending))
        && let Ok(interval) = parse_duration(node.text())
        && !interval.is_zero()
    {
        let repeats = duration_ns / interval.as_nanos() as f64;
        if repeats >= MAX_REPEATS {
            let message = format!("this timer fires {} times in a run", billions(repeats));
            out.warn(&rules::TOO_MANY_EVENTS, path, message, None);
        }
    }
    for (key, value) in node.entries() {
        timers(value, &format!("{path}.{}", key.text), duration_ns, out);
    }
    for (index, item) in node.items().iter().enumerate() {
        timers(item, &format!("{path}.{index}"), duration_ns, out);
    }
}

fn billions(count: f64) -> String {
    format!("{:.0} billion", count / 1e9)
}
