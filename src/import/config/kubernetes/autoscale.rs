//! HorizontalPodAutoscaler (autoscaling/v1, v2, and the betas between them).

use super::super::notation::FlowMap;
use super::super::tree::Node;
use super::Manifests;
use crate::distribution::digits;
use crate::system::{Origin, Service, Sourced, System};

impl Manifests {
    pub(super) fn add_autoscaler(&self, scaler: &Node, system: &mut System) {
        let place = scaler.location();
        let named = target(scaler).unwrap_or_default();
        let found = self.workloads.iter().find(|known| known.name == named);
        let name = match found {
            Some(workload) => self.service_of(workload).0,
            None if self.workloads.is_empty() => crate::names::service(named),
            None => {
                let text = format!("scales `{named}`, which does not exist: it does nothing");
                system.note(place, text);
                return;
            }
        };
        let spec = scaler.get("spec");
        let Some(max) = spec.get("maxReplicas").integer() else {
            return;
        };
        let share = cpu_target(spec, system);
        let min = spec.get("minReplicas").integer().unwrap_or(1).max(1);
        let max = max.max(min);
        let service = system.service(&name);
        let (utilization, comment) = of_cores(share, service);
        let origin = Origin::Declared(format!("{place}{comment}"));
        // Kubernetes immediately changes the number to be within these bounds.
        match &mut service.instances {
            Some(known) if (min..=max).contains(&known.value) => {}
            known => {
                let least = known
                    .as_ref()
                    .map_or(min, |known| known.value.clamp(min, max));
                *known = Some(Sourced::new(least, scaler.origin()));
            }
        }
        let utilization = digits((utilization * 100.0).clamp(0.1, 100.0));
        let behavior = FlowMap::default()
            .with_some("up", rules(spec.at("behavior.scaleUp")))
            .with_some("down", rules(spec.at("behavior.scaleDown")));
        let keys = FlowMap::new("min", min)
            .with("max", max)
            .with("utilization", format!("{utilization}%"))
            .with_some("behavior", behavior.non_empty());
        service.set("autoscale", keys, origin);
    }
}

/// The name of the workload that an autoscaler scales.
pub(super) fn target(scaler: &Node) -> Option<&str> {
    scaler.at("spec.scaleTargetRef.name").text()
}

/// The target for the CPU, as a share of the request; other targets are only noted.
fn cpu_target(spec: &Node, system: &mut System) -> f64 {
    let mut share = spec.get("targetCPUUtilizationPercentage").number();
    for metric in spec.get("metrics").items() {
        // `ContainerResource` has its resource under another key.
        let resource = metric.get("resource").or(metric.get("containerResource"));
        let name = resource.get("name").text();
        let what = name.or(metric.get("type").text()).unwrap_or("?");
        // autoscaling/v2beta1 has the target beside the name.
        let utilization = resource.at("target.averageUtilization").number();
        let utilization = utilization.or(resource.get("targetAverageUtilization").number());
        match (what, utilization) {
            ("cpu", Some(target)) => share = Some(target),
            _ => system.note_at(
                metric,
                format!("scales by {what}, which a model does not have"),
            ),
        }
    }
    share.unwrap_or(80.0) / 100.0
}

/// Converts a CPU target: Kubernetes states it as a share of the requested CPU, the model as a share of all cores.
fn of_cores(share: f64, service: &mut Service) -> (f64, String) {
    let request = service.requested.as_ref().map(|known| known.value);
    let limit = service.cores.as_ref().map(|known| known.value);
    match (request, limit) {
        (Some(request), Some(limit)) if request != limit => {
            let comment = format!(
                "; {}% of the request are {}% of the limit",
                digits(share * 100.0),
                digits(share * request / limit * 100.0)
            );
            (share * request / limit, comment)
        }
        (_, Some(_)) => (share, String::new()),
        (Some(request), None) => {
            let cores = request.ceil().max(1.0);
            let why = "no CPU limit is set: the CPU request is used";
            service.cores = Some(Sourced::new(cores, Origin::assumed(why)));
            let comment = format!("; {}% of the request", digits(share * 100.0));
            (share * request / cores, comment)
        }
        (None, None) => (share, String::new()),
    }
}

/// The rules of `behavior` for one direction.
fn rules(rules: &Node) -> Option<FlowMap> {
    let policy = |policy: &Node| {
        let unit = match policy.get("type").text() {
            Some("Percent") => "percent",
            _ => "instances",
        };
        let value = policy.get("value").integer().unwrap_or(1).max(1);
        let period = policy.get("periodSeconds").integer().unwrap_or(15).max(1);
        format!("{{{unit}: {value}, period: {period}s}}")
    };
    let policies: Vec<String> = rules.get("policies").items().iter().map(policy).collect();
    let policies = (!policies.is_empty()).then(|| format!("[{}]", policies.join(", ")));
    let window = rules.get("stabilizationWindowSeconds").integer();
    let select = match rules.get("selectPolicy").text() {
        Some("Min") => Some("min"),
        Some("Disabled") => Some("disabled"),
        _ => None,
    };
    FlowMap::default()
        .with_some("stabilization", window.map(|window| format!("{window}s")))
        .with_some("policies", policies)
        .with_some("select", select)
        .non_empty()
}
