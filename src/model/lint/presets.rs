//! Presets that differ from their software in just the situation that a model has. `docs/presets.md` lists the differences.

use super::answer::Answers;
use super::graph::Graph;
use super::warnings::Warnings;
use crate::types::{CrashMode, FaultKind, Model, Place, PolicyId, ServiceId, Target};
use crate::{call_sites, effective_layers, timeline};
use policy::Outcome;
use policy::config::{LayerConfig, PolicyConfig};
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
        let written = effective_layers(model, &policy.name).unwrap_or_default();
        let has_other_callee = |(caller, target): &&Call| {
            caller.is_some()
                && calls
                    .iter()
                    .any(|other| other.0 == *caller && other.1.service != target.service)
        };
        for (index, layer) in policy.config.layers.iter().enumerate() {
            let difference = match (layer, preset(&written[index])) {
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
                (LayerConfig::Retry(retry), Some("finagle"))
                    if written[index]["retry"].get("implementation").is_none() =>
                {
                    let is_nack = |call: &&Call| {
                        retry.retry_on.contains(Outcome::Rejected)
                            && fails_with(model, call.1.service, Outcome::Rejected)
                    };
                    let fails_fast = calls.iter().find(|call| goes_down(model, call.1.service));
                    (calls.iter().find(is_nack).map(callee).map(plain_503))
                        .or(fails_fast.map(callee).map(fail_fast))
                }
                (LayerConfig::Retry(_), None)
                    if is_httpclient_without_resets(&policy.config, index) =>
                {
                    let resets = |call: &&Call| {
                        crashes(call) || fails_with(model, call.1.service, Outcome::Unavailable)
                    };
                    calls.iter().find(resets).map(callee).map(reset_get)
                }
                _ => None,
            };
            if let Some((message, help)) = difference {
                out.preset_differs(&path, message, help);
            }
        }
    }
    super::software::check(model, out);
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
        FaultKind::Stop {
            place: Place::Instance(service, Place::LEADER),
            ..
        } => vec![service],
        FaultKind::Crash {
            place,
            mode: CrashMode::Refuse,
        }
        | FaultKind::Stop { place, .. }
        | FaultKind::Drain { place } => model
            .instances_at(place)
            .into_iter()
            .map(|(service, ..)| service)
            .collect(),
        FaultKind::CrashLeader {
            service,
            mode: CrashMode::Refuse,
            ..
        } => vec![service],
        _ => Vec::new(),
    });
    hit.collect()
}

/// Whether an `errors` fault gives the requests of a service this outcome.
fn fails_with(model: &Model, service: ServiceId, outcome: Outcome) -> bool {
    model.faults.iter().any(|fault| {
matches!(fault.kind, FaultKind::Errors { place, outcome: own, .. } if own == outcome && instances_of(model, service, place) > 0)
    })
}

/// Whether one fault crashes all instances of a service.
fn goes_down(model: &Model, service: ServiceId) -> bool {
    let all = model.services[service].instances as usize;
    model.faults.iter().any(|fault| {
        let place = fault.kind.place().filter(|_| fault.kind.takes_down());
        place.is_some_and(|place| instances_of(model, service, place) >= all)
    })
}

fn instances_of(model: &Model, service: ServiceId, place: Place) -> usize {
    let all = model.instances_at(place).into_iter();
    all.filter(|(of, ..)| *of == service).count()
}

fn is_httpclient_without_resets(policy: &PolicyConfig, index: usize) -> bool {
    let repeats = |layer: &LayerConfig| matches!(layer, LayerConfig::Retry(retry) if retry.retry_on.contains(Outcome::Unavailable));
    policy.layers[index] == PolicyConfig::apache_httpclient().layers[0]
        && !policy.layers.iter().any(repeats)
}

fn reset_get(callee: &str) -> (String, &'static str) {
    (
        format!(
            "if these calls are GETs, HttpClient repeats one whose connection to `{callee}` is reset; the model does not"
        ),
        "for requests other than POST and PATCH, add `retry: {attempts: 2, retry_on: [unavailable]}` after the preset",
    )
}

fn plain_503(callee: &str) -> (String, &'static str) {
    (
        format!(
            "the model retries every rejection by `{callee}`; Finagle retries only nacks, not a plain 503, and stops \
             sending while most responses are nacks"
        ),
        "unless the server is Finagle, too, set `retry.retry_on=[unavailable]`",
    )
}

fn fail_fast(callee: &str) -> (String, &'static str) {
    (
        format!(
            "the model calls `{callee}` as soon as it is back; Finagle fails fast until it next reconnects, which \
             took 16 s more after an outage of 30 s"
        ),
        "expect a longer outage, unless the client has `noFailFast`",
    )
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

/// A run does not repeat this one, since no model can say that the mesh has turned locality off.
pub(super) fn istio_across_zones(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let services = graph.model.services.iter().enumerate();
    for (id, service) in
        services.filter(|(_, service)| service.balancing.outlier_ejection.is_some())
    {
        let path = format!("services.{}", service.name);
        let keys = out.sources.json(&path).unwrap_or_default();
        let is_istio = [&keys, &keys["balancer"]]
            .iter()
            .any(|keys| keys["outlier_ejection"]["preset"] == "istio");
        let is_local = keys["balancer"] == "priority" || keys["balancer"].get("priority").is_some();
        if is_istio && !is_local && service.max_replicas() > 1 && graph.model.zones_of(id).len() > 1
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
