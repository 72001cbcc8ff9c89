//! Services that need each other to start.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::{StartupSteps, Step, Target};
use policy::config::LayerConfig;

/// Warns of services that stay down once all of them are.
pub(super) fn cycle(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let starts = startable(graph);
    let stuck = |service: &usize| !starts[*service];
    let stuck: Vec<usize> = (0..starts.len()).filter(stuck).collect();
    let Some(&first) = stuck.first() else {
        return;
    };
    let names: Vec<String> = stuck
        .iter()
        .map(|&service| format!("`{}`", model.services[service].name))
        .collect();
    let message = match &names[..] {
        [name] => {
            format!(
                "{name} needs itself at startup: once all its instances are down, none can start"
            )
        }
        _ => format!(
            "once {} are all down, none of them can start, because each needs another",
            names.join(", ")
        ),
    };
    let path = format!("services.{}.startup", model.services[first].name);
    out.warn(&rules::STARTUP_CYCLE, &path, message, None);
}

/// By service: whether it can start although all are down. Repeated until nothing changes, as each service that
/// starts may allow others to.
fn startable(graph: &Graph<'_>) -> Vec<bool> {
    let services = &graph.model.services;
    let mut starts: Vec<bool> = services
        .iter()
        .map(|s| s.lifecycle.startup_steps.is_none())
        .collect();
    let mut answers = vec![false; graph.endpoints.len()];
    let mut changed = starts.contains(&false);
    while std::mem::take(&mut changed) {
        for &at in &graph.order {
            let Target { service, endpoint } = graph.endpoints[at].target;
            let shape = &services[service];
            let prepares = |start: &StartupSteps| succeeds(graph, &start.steps, &answers);
            starts[service] |= shape.lifecycle.startup_steps.as_ref().is_some_and(prepares);
            let steps = &shape.endpoints[endpoint].steps;
            if !answers[at] && starts[service] && succeeds(graph, steps, &answers) {
                answers[at] = true;
                changed = true;
            }
        }
    }
    starts
}

/// Whether all calls are answered that these steps always make.
fn succeeds(graph: &Graph<'_>, steps: &[Step], answers: &[bool]) -> bool {
    let is_fallback = |layer: &LayerConfig| matches!(layer, LayerConfig::Fallback(_));
    steps.iter().all(|step| match step {
        Step::Call {
            target,
            policy,
            optional,
            ..
        } => {
            *optional
                || answers[graph.endpoint(*target)]
                || graph.model.layers(*policy).iter().any(is_fallback)
        }
        _ => true,
    })
}
