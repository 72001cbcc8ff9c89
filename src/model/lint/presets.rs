//! Presets that differ from their software in just the situation that a model has. `docs/presets.md` lists the differences.

use super::answer::Answers;
use super::graph::Graph;
use super::warnings::Warnings;
use crate::internal::{call_sites, layers_in, mean_time_ns, timeline};
use crate::types::{CrashMode, FaultKind, Model, PolicyId, ServiceId, Target};
use policy::Outcome;
use policy::config::LayerConfig;
use serde_json::Value as Json;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

/// The calling service, unless it is a workload, and the endpoint that it calls.
type Call = (Option<ServiceId>, Target);

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let answers = LazyCell::new(|| Answers::new(graph));
    let crashing = LazyCell::new(|| crashing_services(model));
    let disturbed = LazyCell::new(|| {
        BTreeSet::from_iter(timeline(model).iter().filter_map(|event| event.target))
    });
    let crashes = |(_, target): &&Call| crashing.contains(&target.service);
    let may_fail = |call: &&Call| {
        crashes(call)
            || disturbed.contains(&call.1.service)
            || answers.of[graph.endpoint(call.1)].ok < 1.0
    };
    let callee = |(_, target): &Call| model.services[target.service].name.as_str();
    for (policy, calls) in calls_by_policy(model) {
        let policy = &model.policies[policy];
        let path = format!("policies.{}", policy.name);
        let written = layers_in(model, out.sources, &policy.name).unwrap_or_default();
        let has_other_callee = |(caller, target): &&Call| {
            caller.is_some()
                && calls
                    .iter()
                    .any(|other| other.0 == *caller && other.1.service != target.service)
        };
        for (index, layer) in policy.config.layers.iter().enumerate() {
            let difference = match (&layer.config, preset(&written[index])) {
                (LayerConfig::Retry(retry), Some(name @ ("istio" | "haproxy")))
                    if retry.attempts > 1
                        && retry.retry_on.contains(Outcome::Unavailable)
                        && !retry.retry_on.contains(Outcome::Rejected) =>
                {
                    let difference = if name == "istio" {
                        dead_application
                    } else {
                        broken_connection
                    };
                    calls.iter().find(crashes).map(callee).map(difference)
                }
                (LayerConfig::Retry(_), Some("aws_legacy" | "aws_standard_2026"))
                    if out
                        .sources
                        .value(&format!("{path}.{index}.retry.attempts"))
                        .is_none() =>
                {
                    calls.iter().find(may_fail).map(callee).map(dynamodb)
                }
                (LayerConfig::CircuitBreaker(_), Some("dotnet")) => calls
                    .iter()
                    .filter(may_fail)
                    .find(has_other_callee)
                    .map(callee)
                    .map(shared_breaker),
                _ => None,
            };
            if let Some((message, help)) = difference {
                out.preset_differs(&path, message, help);
            }
        }
    }
    late_deletes(model, out);
}

fn preset(layer: &Json) -> Option<&str> {
    layer
        .as_object()?
        .values()
        .find_map(|settings| settings["preset"].as_str())
}

fn calls_by_policy(model: &Model) -> BTreeMap<PolicyId, Vec<Call>> {
    let mut calls = BTreeMap::<_, Vec<_>>::new();
    for site in call_sites(model).iter() {
        if let Some(policy) = site.policy {
            calls
                .entry(policy)
                .or_default()
                .push((site.caller.service(), site.target));
        }
    }
    calls
}

/// The services that lose a process while its machine still responds.
fn crashing_services(model: &Model) -> BTreeSet<ServiceId> {
    let hit = model.faults.iter().flat_map(|fault| match fault.kind {
        FaultKind::Crash {
            place,
            mode: CrashMode::Refuse,
        } => model
            .instances_at(place)
            .into_iter()
            .map(|(service, ..)| service)
            .collect(),
        FaultKind::CrashLeader {
            service,
            mode: CrashMode::Refuse,
        } => vec![service],
        _ => Vec::new(),
    });
    hit.collect()
}

fn dead_application(callee: &str) -> (String, &'static str) {
    (
        format!(
            "the model retries the calls that a crash of `{callee}` fails; over HTTP its sidecar responds with 503, \
             which Istio does not retry by default"
        ),
        "unless the calls use gRPC, set `retry.attempts=1` to see the crash; if `retryOn` has 503, add \
         `rejected_by_callee` to `retry_on`",
    )
}

fn broken_connection(callee: &str) -> (String, &'static str) {
    (
        format!(
            "the model retries the requests that `{callee}` is serving when it crashes; by default, HAProxy retries \
             only those that it has not sent"
        ),
        "expect these requests to fail, unless `retry-on` has `empty-response`",
    )
}

fn dynamodb(callee: &str) -> (String, &'static str) {
    (
        format!(
            "if `{callee}` is DynamoDB, the AWS SDK makes more attempts than this preset, with shorter pauses"
        ),
        "set `attempts`; docs/presets.md has the values for DynamoDB and for other services",
    )
}

fn shared_breaker(callee: &str) -> (String, &'static str) {
    (
        format!(
            "the model has a circuit breaker for each callee; if the handler is added in `ConfigureHttpClientDefaults`, \
             .NET has one for all, and failures of `{callee}` also stop the other calls"
        ),
        "add the handler to each HttpClient, and give each callee its own policy in the model",
    )
}

fn late_deletes(model: &Model, out: &mut Warnings<'_>) {
    for queue in model
        .queues
        .iter()
        .filter(|queue| queue.redeliver_at_timeout)
    {
        let is_late = |consumer: &&Target| {
            mean_time_ns(model, **consumer) > queue.ack_timeout.as_nanos() as f64
        };
        if let Some(consumer) = queue.consumers.iter().find(is_late) {
            let message = format!(
                "the model ignores the late acknowledgements of `{}`; SQS still deletes a message that no other \
                 worker has received since",
                model.target_name(*consumer)
            );
            let help = "if no worker is idle, raise `ack_timeout` above the handler's time to get the result of SQS";
            out.preset_differs(&format!("queues.{}", queue.name), message, help);
        }
    }
}

/// A run does not repeat this one, since no model can say that the mesh has turned locality off.
pub(super) fn istio_across_zones(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let services = graph.model.services.iter().enumerate();
    for (id, service) in services.filter(|(_, service)| service.outlier_ejection.is_some()) {
        let path = format!("services.{}", service.name);
        let keys = out.sources.json(&path).unwrap_or_default();
        let is_istio = [&keys, &keys["balancer"]]
            .iter()
            .any(|keys| keys["outlier_ejection"]["preset"] == "istio");
        let is_local = keys["balancer"] == "priority" || keys["balancer"].get("priority").is_some();
        if is_istio
            && !is_local
            && service.max_instances() > 1
            && graph.model.zones_of(id).len() > 1
        {
            let message = format!(
                "the model spreads calls of `{}` over all zones; with `outlierDetection`, Istio keeps them in the \
                 caller's zone",
                service.name
            );
            out.preset_differs(
                &path,
                message,
                "use the balancer `priority`, unless `localityLbSetting.enabled` is false",
            );
        }
    }
}
