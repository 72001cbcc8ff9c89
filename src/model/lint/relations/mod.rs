//! Settings that are each reasonable, and together turn an ordinary fault or operation into an incident.
//!
//! One file has a rule's reason, example, condition and fix. `study/tests/study/relations` runs variants of each example
//! with and without its fix. `check` shows the conflicts, and the search for fixes takes its amounts from them.

mod connection_limit;
mod deep_probe;
mod fast_redelivery;
mod idle_connections;
mod missing_timeout;
mod old_primary;
mod short_grace;
mod short_pre_stop;

use super::answer::Answers;
use super::flow::Flow;
use super::graph::Graph;
use super::outages::Outages;
use super::rules::Rule;
use crate::disruptions_of;
use crate::syntax::set::Set;
use crate::types::{Discovery, Model, ServiceId, Strategy};
use clock::Duration;

/// Settings that do not fit each other.
#[derive(Clone, Debug)]
pub struct Conflict {
    rule: &'static Rule,
    /// The key at which it is shown.
    pub path: String,
    /// What goes wrong, with the numbers.
    pub message: String,
    pub(super) help: String,
    /// Changes of which each resolves it, the best first.
    pub fixes: Vec<Vec<Set>>,
}

impl Conflict {
    fn new(rule: &'static Rule, path: String, message: String, fixes: Vec<Vec<Set>>) -> Self {
        let written = |sets: &Vec<Set>| {
            Vec::from_iter(sets.iter().map(|set| format!("`{set}`"))).join(" and ")
        };
        let help = format!(
            "set {}",
            Vec::from_iter(fixes.iter().map(written)).join(", or ")
        );
        Self {
            rule,
            path,
            message,
            help,
            fixes,
        }
    }

    /// Whether `check --strict` lets it pass. The manual names the rules that fail a build.
    pub(super) fn is_advisory(&self) -> bool {
        ![
            short_pre_stop::RULE,
            deep_probe::LIVENESS,
            old_primary::READ_ONLY,
        ]
        .contains(self.rule)
    }
}

/// The conflicts between the settings of a model.
pub fn conflicts(model: &Model) -> Vec<Conflict> {
    Graph::apply(model, |graph| {
        let answers = Answers::new(graph);
        check(graph, &answers, &Flow::new(graph, &answers))
    })
}

/// Those about the connections of pools, which are found without following any call.
pub fn pool_conflicts(model: &Model) -> Vec<Conflict> {
    [
        connection_limit::check(model, |_, _| 0.0),
        idle_connections::check(model),
    ]
    .concat()
}

pub(super) fn check(graph: &Graph<'_>, answers: &Answers, flow: &Flow) -> Vec<Conflict> {
    let outages = Outages::new(graph, answers);
    let in_use = |service, pool| super::pools::in_use(graph, answers, flow, service, pool);
    [
        connection_limit::check(graph.model, in_use),
        idle_connections::check(graph.model),
        old_primary::check(graph),
        short_pre_stop::check(graph.model),
        short_grace::check(graph),
        fast_redelivery::check(graph, &outages),
        deep_probe::liveness(graph, &outages),
        deep_probe::readiness(graph, &outages),
        missing_timeout::check(graph, answers, flow, &outages),
    ]
    .concat()
}

/// The path of a key of a service.
fn path(model: &Model, service: ServiceId, key: &str) -> String {
    format!("services.{}.{key}", model.services[service].name)
}

fn set(model: &Model, service: ServiceId, key: &str, value: impl ToString) -> Set {
    Set::new(path(model, service, key), value.to_string())
}

/// Rounds nanoseconds up to a time that one would write: whole seconds, and whole minutes from two on.
fn round_up(ns: f64) -> Duration {
    let unit = if ns > 120e9 { 60e9 } else { 1e9 };
    Duration::from_nanos_f64((ns / unit).ceil().max(1.0) * unit)
}

/// Whether the model has an autoscaler, a deployment or a drain that stops instances of a service.
fn is_stopped(model: &Model, service: ServiceId) -> bool {
    let autoscale = model.services[service].autoscale.as_ref();
    autoscale.is_some_and(|scale| !scale.metrics.is_empty() || model.config.is_some())
        || (model.deployments.iter())
            .any(|own| own.service == service && own.strategy != Strategy::BlueGreen)
        || disruptions_of(model, service).next().is_some()
}

/// The strategies of a service's deployments, and its usual one.
fn strategies(model: &Model, service: ServiceId) -> impl Iterator<Item = Strategy> {
    let deployments = model
        .deployments
        .iter()
        .filter(move |own| own.service == service);
    let usual = model.services[service].lifecycle.reconciler.strategy;
    deployments.map(|own| own.strategy).chain(usual)
}

/// Whether the callers of a service keep the addresses from its name until a connection fails, as gRPC does.
fn resolves_on_failure(model: &Model, service: ServiceId) -> bool {
    let channel = model.services[service].balancing.grpc();
    matches!(model.services[service].discovery, Discovery::Dns { .. })
        && channel.is_some_and(|channel| channel.resolution_interval.is_some())
}
