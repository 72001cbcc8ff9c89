//! Where an export may add what manifests leave out.

use super::Workload;
use super::pods::{main_container, spec};
use crate::document::Sites;
use system::{Addition, System};

const CONTAINER: [(&str, &str); 4] = [
    ("cores", "resources.limits.cpu: {fraction}"),
    ("memory.limit", "resources.limits.memory: {MiB}Mi"),
    ("requests.cpu", "resources.requests.cpu: {fraction}"),
    ("requests.memory", "resources.requests.memory: {MiB}Mi"),
];
const DEPLOYMENT: [(&str, &str); 6] = [
    (
        "strategy.rolling.max_surge",
        "strategy.rollingUpdate.maxSurge: {}",
    ),
    (
        "strategy.rolling.max_surge",
        "strategy.rollingUpdate.maxSurge: {%}%",
    ),
    (
        "strategy.rolling.max_unavailable",
        "strategy.rollingUpdate.maxUnavailable: {}",
    ),
    (
        "strategy.rolling.max_unavailable",
        "strategy.rollingUpdate.maxUnavailable: {%}%",
    ),
    ("min_ready", "minReadySeconds: {s}"),
    ("progress_deadline", "progressDeadlineSeconds: {s}"),
];
const PROBE: [(&str, &str); 3] = [
    ("interval", "periodSeconds: {s}"),
    ("timeout", "timeoutSeconds: {s}"),
    ("failures", "failureThreshold: {}"),
];
const WINDOW: [(&str, &str); 1] = [("stabilization", "stabilizationWindowSeconds: {s}")];

/// A probe is not added: no file says what it would ask for.
pub(super) fn add(workload: &Workload<'_>, system: &mut System) {
    let (name, main) = (&workload.service, main_container(workload));
    if !matches!(&*workload.object.kind, "Pod" | "DaemonSet") {
        let replicas = ("instances", "spec.replicas: {}");
        system.allow_keys(name, &workload.object.node, &[replicas]);
    }
    if workload.object.kind == "Deployment" {
        system.allow_below(
            name,
            &workload.object.node,
            ["rollout.", "spec."],
            &DEPLOYMENT,
        );
    }
    system.allow_keys(name, main, &CONTAINER);
    let [ready, live] = ["readinessProbe", "livenessProbe"].map(|key| main.get(key));
    system.allow_below(name, ready, ["discovery.kubernetes.readiness.", ""], &PROBE);
    system.allow_keys(name, ready, &[("startup", "initialDelaySeconds: {s}")]);
    system.allow_below(name, live, ["liveness.", ""], &PROBE);
    if main.at("lifecycle.preStop").file().is_empty() {
        let sleep = ("shutdown.pre_stop", "lifecycle.preStop.sleep.seconds: {s}");
        system.allow_keys(name, main, &[sleep]);
    }
    let grace = ("shutdown.grace", "terminationGracePeriodSeconds: {s}");
    system.allow_keys(name, spec(workload), &[grace]);
    let Some(scaler) = workload.scaler.as_ref().map(|scaler| &scaler.object.node) else {
        return add_autoscaler(workload, system);
    };
    match scaler.get("apiVersion").peek() {
        version if version.starts_with("keda.sh/") => {
            let bounds = [
                ("autoscale.min", "spec.minReplicaCount: {}"),
                ("autoscale.max", "spec.maxReplicaCount: {}"),
            ];
            return system.allow_keys(name, scaler, &bounds);
        }
        "autoscaling/v2" | "autoscaling/v2beta2" => {
            let up = ["autoscale.behavior.up.", "spec.behavior.scaleUp."];
            let down = ["autoscale.behavior.down.", "spec.behavior.scaleDown."];
            system.allow_below(name, scaler, up, &WINDOW);
            system.allow_below(name, scaler, down, &WINDOW);
        }
        "autoscaling/v1" => {
            let target = ("autoscale.cpu", "spec.targetCPUUtilizationPercentage: {%}");
            system.allow_keys(name, scaler, &[target]);
        }
        _ => {}
    }
    system.allow_keys(name, scaler, &[("autoscale.min", "spec.minReplicas: {}")]);
}

/// An export changes the other numbers of a new autoscaler afterwards.
fn add_autoscaler(workload: &Workload<'_>, system: &mut System) {
    let (object, kind, name) = (
        &workload.object.node,
        &*workload.object.kind,
        workload.name(),
    );
    let namespace = object.at("metadata.namespace").peek();
    let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.');
    let is_plain = name.chars().chain(namespace.chars()).all(is_plain);
    if system.sites.is_none() || !is_plain || !matches!(kind, "Deployment" | "StatefulSet") {
        return;
    }
    let namespace = match namespace {
        "" => String::new(),
        own => format!("\n  namespace: {own}"),
    };
    let text = format!(
        "---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {name}{namespace}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: {kind}, name: {name}}}
  metrics:
  - type: Resource
    resource: {{name: cpu, target: {{type: AverageValue, averageValue: 100m}}}}
  maxReplicas: {{}}"
    );
    system.allow(
        &workload.service,
        &[object],
        Addition::Document,
        &[("autoscale.max", &text)],
    );
}
